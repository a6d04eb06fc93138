/** The lines for prometheus.yml. They always have a token, so that requiring a login later cuts off no alerts. */

import { useState } from 'preact/hooks';
import type { SetupProgress } from '#service/api/forms.ts';
import type { CreatedToken } from '#service/api/people/accounts.ts';
import { Button } from '../../../components/button.tsx';
import { Command } from '../../../components/command.tsx';
import { TextField } from '../../../components/fields.tsx';
import { Help } from '../../../components/help.tsx';
import { Problem } from '../../../components/notices.tsx';
import { useAction } from '../../../components/use-action.ts';
import { access } from '../../../core/access.ts';
import { call, hasStatus } from '../../../core/request.ts';
import { isPortOpen } from '../../definitions/accounts/logins.ts';
import { prometheusLines, TOKEN_FILE } from '../addresses.ts';
import { LocalCommand } from '../restart.tsx';

const NAMES_TRIED_MAX = 50;

const WATCHDOG_RULE = `groups:
  - name: watchdog
    rules:
      - alert: Watchdog
        expr: vector(1)
        labels: {severity: none}`;

/** Makes a token under the first name that is free, also in the file. An earlier token stays for its own Prometheus. */
function makeToken(n = 1): Promise<CreatedToken> {
  const body = { name: n === 1 ? 'prometheus' : `prometheus-${n}`, scopes: ['push'] as const };
  return call('POST /tokens', { body }).catch((error: unknown) => {
    if (n < NAMES_TRIED_MAX && hasStatus(error, 409)) return makeToken(n + 1);
    throw error;
  });
}

interface PrometheusLinesProps {
  readonly progress: SetupProgress;
  /** The address at which Prometheus reaches the node. */
  readonly url: string;
}

export function PrometheusLines({ progress, url }: PrometheusLinesProps) {
  const { isBusy, problem, run } = useAction();
  const [made, setMade] = useState<CreatedToken | null>(null);
  const [pasted, setPasted] = useState('');
  const lines = (token: string | null) => (
    <>
      <p>
        Merge this into <code>prometheus.yml</code>.
      </p>
      <Command name="the lines for Prometheus" text={prometheusLines(url, token)} />
      <p>
        Save this rule in a file that <code>rule_files</code> lists, unless you have a{' '}
        <code>Watchdog</code> rule already. Then reload Prometheus. The alert always fires, and
        pages nobody. If it stops arriving for ten minutes, Tocsin pages you.
      </p>
      <Command name="the Watchdog rule" text={WATCHDOG_RULE} />
    </>
  );
  if (access.value === null) return null;
  if (isPortOpen()) {
    // An open port accepts any token, so a mistake would show only after the restart.
    const token = /tocsin_[0-9a-f]{40}/.exec(pasted)?.[0];
    return (
      <>
        <p>To make a token for Prometheus, run this on Tocsin's machine:</p>
        <LocalCommand
          name="the command for the token"
          progress={progress}
          words={['token', 'add', 'prometheus', '--scope', 'push']}
        />
        <TextField
          label="The token that it prints"
          placeholder="Paste it to get the lines for Prometheus"
          value={pasted}
          onInput={setPasted}
        />
        {token !== undefined ? (
          lines(token)
        ) : (
          <details>
            <summary>Connect without a token</summary>
            <p>
              <strong>These lines work only until Tocsin asks for a login.</strong>
            </p>
            {lines('NO_TOKEN_YET')}
          </details>
        )}
      </>
    );
  }
  if (access.value.hasAccounts !== true) {
    return (
      <>
        {lines(null)}
        <p>
          This node asks for credentials. Write a random word of 16 characters or more into{' '}
          <code>{TOKEN_FILE}</code>. Put a copy of that file next to the node's{' '}
          <Help page="web-configuration">web configuration</Help>, and add there:
        </p>
        <Command
          name="the lines for the web configuration"
          text={'tokens:\n  - {name: prometheus, scopes: [push], token_file: tocsin.token}'}
        />
      </>
    );
  }
  if (made !== null) {
    return (
      <>
        {lines(made.token)}
        <p>
          The lines for <code>prometheus.yml</code> have the new token <bdi>{made.name}</bdi>.{' '}
          <strong>Copy them now: the token is not shown again.</strong>
        </p>
      </>
    );
  }
  return (
    <>
      <p>Prometheus needs a token to send alerts. Earlier tokens keep working.</p>
      <Problem message={problem} />
      <div>
        <Button icon="plus" disabled={isBusy} onClick={() => run(() => makeToken().then(setMade))}>
          Make a token and show the lines
        </Button>
      </div>
    </>
  );
}
