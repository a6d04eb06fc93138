/** Tells the user, before a page is sent, whether its button Acknowledge can work on a phone. */

import { useState } from 'preact/hooks';
import type { DefinitionItem } from '../../../service/api/definitions.ts';
import type { SetupProgress } from '../../../service/api/forms.ts';
import { Help } from '../../components/help.tsx';
import { Note } from '../../components/signs.tsx';
import { missingScopeMessage } from '../../core/access.ts';
import { isSample } from '../../core/setup.ts';
import { openingFlags } from './addresses.ts';
import { channelsOf } from './cluster.ts';
import { SelectField } from './parts.tsx';
import { Restart } from './restart.tsx';

/** Whether a channel of the person needs the node's address. With `interactive`, Tocsin fetches the answers, except for a call. */
export function needsAddress(person: DefinitionItem): boolean {
  return channelsOf(person).some(
    ({ settings }) => settings['interactive'] !== true || settings['type'] === 'call',
  );
}

interface LinkProblemProps {
  readonly progress: SetupProgress;
  readonly person: DefinitionItem;
}

export function LinkProblem({ person, progress }: LinkProblemProps) {
  const { reach, started } = progress;
  const [machine, setMachine] = useState<string>();
  if (reach === undefined || !needsAddress(person)) return null;
  const url = <code>{reach.externalUrl}</code>;
  if (reach.linkProblem === null) {
    return (
      <Note tone="good">
        <strong>The button Acknowledge is not limited to this machine.</strong> It calls {url}. Your
        phone must reach that address wherever you are on call, so also try it without the Wi-Fi of
        your office.
      </Note>
    );
  }
  const problem = (
    <p>
      <strong>A page can arrive, but its Acknowledge button will not work on your phone.</strong>{' '}
      {reach.linkProblem === 'url' ? (
        <>It leads to {url}, which on a phone is the phone itself.</>
      ) : (
        <>It leads to {url}, but Tocsin accepts connections only from its own machine.</>
      )}
    </p>
  );
  if (missingScopeMessage('admin') !== null)
    return (
      <Note tone="warn">
        {problem}
        <p>Tell an administrator.</p>
      </Note>
    );
  const restart = <Restart flags={openingFlags(reach, machine)} progress={progress} />;
  if (isSample(started)) {
    return (
      <Note tone="warn">
        {problem}
        {restart}
      </Note>
    );
  }
  return (
    <Note tone="warn">
      {problem}
      {reach.linkProblem === 'url' && reach.machines.length > 1 && (
        <SelectField
          label="The address of this machine that your phone can reach"
          value={machine ?? reach.machine ?? ''}
          options={reach.machines.map((each) => [each, each])}
          onInput={setMachine}
        />
      )}
      {restart}
      <p>
        That works while the phone can open this address, as in the same network or VPN. From
        anywhere else, the phone needs a proxy that passes on <code>/ack/</code>, with its URL as{' '}
        <code>--external-url</code>.
      </p>
      <p>
        Slack, Telegram, SMS and Pushover can <Help page="answers">take answers</Help> without any
        address of Tocsin.
      </p>
    </Note>
  );
}
