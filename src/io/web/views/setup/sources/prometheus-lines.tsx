/** The lines for prometheus.yml. They always have a token, so that requiring a login later cuts off no alerts. */

import { signal } from '@preact/signals';
import type { SetupProgress } from '../../../../service/api/forms.ts';
import type { CreatedToken } from '../../../../service/api/people/accounts.ts';
import { Button } from '../../../components/button.tsx';
import { Command } from '../../../components/command.tsx';
import { Help } from '../../../components/help.tsx';
import { Problem } from '../../../components/notices.tsx';
import { access } from '../../../core/access.ts';
import { messageOf } from '../../../core/data.ts';
import { isPortOpen } from '../../definitions/accounts/logins.ts';
import { request } from '../../definitions/editor/requests.ts';
import { prometheusLines, TOKEN_FILE } from '../addresses.ts';
import { TextField, useAction } from '../parts.tsx';
import { LocalCommand } from '../restart.tsx';

/** The token that this page has made, and the token that the user has pasted. Both outlast a visit to another step. */
const made = signal<CreatedToken | null>(null);
const pasted = signal('');

const NAMES_TRIED_MAX = 50;

/** Makes a token under the first free name. An earlier token stays, because another Prometheus may use it. */
async function makeToken(): Promise<void> {
  for (let n = 1; made.value === null; n++) {
    const body = { name: n === 1 ? 'prometheus' : `prometheus-${n}`, scopes: ['push'] };
    made.value = await request<CreatedToken>('POST', 'tocsin/v1/tokens', { body }).catch(
      (error: unknown) => {
        if (n < NAMES_TRIED_MAX && messageOf(error).includes('exists already')) return null;
        throw error;
      },
    );
  }
}

interface PrometheusLinesProps {
  readonly progress: SetupProgress;
  /** The address at which Prometheus reaches the node. */
  readonly url: string;
}

export function PrometheusLines({ progress, url }: PrometheusLinesProps) {
  const { isBusy, problem, run } = useAction();
  const lines = (token: string | null) => (
    <>
      <p>
        Add this to <code>prometheus.yml</code>, and reload Prometheus. If the file already lists{' '}
        <code>alertmanagers</code>, add this item to the list.
      </p>
      <Command name="the lines for Prometheus" text={prometheusLines(url, token)} />
    </>
  );
  if (access.value === null) return null;
  if (isPortOpen()) {
    return (
      <>
        <p>
          Give Prometheus a token now, so that its alerts still arrive once Tocsin asks for a login.
          Run this on the machine of Tocsin:
        </p>
        <LocalCommand
          name="the command for the token"
          progress={progress}
          words={['token', 'add', 'prometheus', '--scope', 'push']}
        />
        <TextField
          label="The token that it prints"
          value={pasted.value}
          onInput={(text) => (pasted.value = text)}
        />
        {lines(pasted.value.trim() || 'PASTE_THE_TOKEN_HERE')}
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
  if (made.value !== null) {
    return (
      <>
        {lines(made.value.token)}
        <p>
          These lines have the new token <bdi>{made.value.name}</bdi>.{' '}
          <strong>Copy them now: the token is not shown again.</strong>
        </p>
        <div>
          <Button onClick={() => (made.value = null)}>Hide the token</Button>
        </div>
      </>
    );
  }
  return (
    <>
      <p>
        Prometheus needs a token to send alerts. Any token that you have made before keeps working.
      </p>
      <Problem message={problem} />
      <div>
        <Button icon="plus" disabled={isBusy} onClick={() => run(makeToken)}>
          Make a token and show the lines
        </Button>
      </div>
    </>
  );
}
