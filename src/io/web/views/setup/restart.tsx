/** Says how to start the node again with further flags. A restart that opens the HTTP port also makes it ask for a login. */

import { useEffect } from 'preact/hooks';
import type { SetupProgress } from '#service/api/forms.ts';
import { knownAuthor } from '../../components/account/author.tsx';
import { interruptedSetup } from '../../components/account/interrupted-setup.ts';
import { Command } from '../../components/command.tsx';
import { serverUrl } from '../../core/address.ts';
import { watchedLink } from '../../core/attention.ts';
import { useData, usePolling } from '../../core/data.ts';
import { hash, linkTo } from '../../core/router.ts';
import { isSample } from '../../core/setup.ts';
import { isPortOpen } from '../definitions/accounts/logins.ts';
import { localCommandText, openingFlags, restartText, type Flags } from './addresses.ts';

interface RestartProps {
  readonly progress: SetupProgress;
  readonly flags: Flags;
}

const INSTRUCTIONS = {
  shell: 'Stop Tocsin, and start it with this command. Your data is kept.',
  systemd:
    'Add these flags to the service, and restart it. With the Debian package, they go into ARGS in /etc/default/tocsin.',
  container:
    'Start the container again with these flags, and publish the port. A URL must have the address of the host, not of the container.',
};

export function Restart({ flags, progress }: RestartProps) {
  const { started } = progress;
  const hasPeers = (useData('/status').value?.members.length ?? 0) > 1;
  if (isSample(started)) {
    return (
      <p>
        The sample company is meant for this machine only. Start Tocsin without{' '}
        <code>--sample</code>, and this step shows the command that opens it to other machines.
      </p>
    );
  }
  const isShell = started?.by === 'shell';
  // The carbon port has no login, and opening it leaves the HTTP port as it is.
  const addsAccounts = isPortOpen() && !('--carbon' in flags);
  const restart = (
    <>
      <p>
        {started === undefined ? 'Start Tocsin again with these flags.' : INSTRUCTIONS[started.by]}{' '}
        {isShell &&
          started.variables.length > 0 &&
          `Set ${started.variables.join(', ')} as before. `}
        {addsAccounts &&
          started?.by === 'container' &&
          'With the Helm chart, set accounts: true in place of --accounts. '}
        {addsAccounts && 'Everybody must then sign in. '}
        {addsAccounts && hasPeers && 'Every member of the cluster needs --accounts.'}
      </p>
      <Command
        name={isShell ? 'the command' : 'the flags'}
        text={restartText(started, flags, addsAccounts)}
      />
    </>
  );
  if (!addsAccounts) return restart;
  return (
    <ol class="numbered restart">
      <FirstAdmin progress={progress} />
      <Senders progress={progress} />
      <li>{restart}</li>
    </ol>
  );
}

type ProgressProps = Pick<RestartProps, 'progress'>;

/** Offers the restart after which colleagues can reach the node, and must sign in. */
export function RequireLogin({ progress, title }: ProgressProps & { readonly title: string }) {
  const { reach } = progress;
  return (
    <details>
      <summary>{title}</summary>
      <Restart progress={progress} flags={reach?.linkProblem ? openingFlags(reach) : {}} />
    </details>
  );
}

function FirstAdmin({ progress }: ProgressProps) {
  const name = knownAuthor();
  const accounts = useData('/accounts');
  usePolling(accounts.refresh);
  const admin = accounts.value?.find(
    ({ person, role, status }) =>
      role === 'admin' && status === 'active' && person === (name || person),
  );
  useEffect(() => {
    interruptedSetup.value = admin === undefined ? hash.peek() : '';
  }, [admin === undefined]);
  if (admin !== undefined)
    return (
      <li>
        Done: <bdi>{admin.person}</bdi> has an admin account.
      </li>
    );
  return (
    <li>
      <p>
        Run this on Tocsin's machine{name === '' && ', with your name as NAME'}, and open the
        printed link to make your account.
      </p>
      <LocalCommand
        name="the command for your account"
        progress={progress}
        words={['invite', name || 'NAME', '--role', 'admin']}
      />
    </li>
  );
}

/** Names the senders that the node would refuse after the restart. */
function Senders({ progress: { pushedAlert } }: ProgressProps) {
  const heartbeats = useData('/definitions/heartbeats').value;
  const hasKeyless = heartbeats?.some(
    ({ definition }) => !(definition['key'] ?? definition['key_file']),
  );
  return (
    <li>
      <p>
        {pushedAlert !== null && (
          <strong>
            Alerts already arrive, such as <bdi>{pushedAlert}</bdi>.{' '}
          </strong>
        )}
        Give any connected Prometheus{' '}
        <a href={linkTo(['setup', 'alerts'], { source: 'prometheus' })}>a token</a>, or its alerts
        will be refused. Grafana and scrapes of <code>/metrics</code> need a token too.
      </p>
      {hasKeyless && (
        <p>
          Give each <a href={watchedLink('heartbeats')}>heartbeat</a> a key, and put the key into
          the URL that its job pings.
        </p>
      )}
    </li>
  );
}

interface LocalCommandProps extends ProgressProps {
  readonly name: string;
  /** The arguments of `tocsin`. */
  readonly words: readonly string[];
}

/** Shows a command that makes credentials. While the port is open, only the node's own machine can make them. */
export function LocalCommand({ name, progress, words }: LocalCommandProps) {
  return (
    <>
      <Command name={name} text={localCommandText(progress, serverUrl(''), words)} />
      {progress.started?.by === 'container' && (
        <p class="small">
          In Kubernetes, replace <code>docker exec tocsin</code> with{' '}
          <code>kubectl exec tocsin-0 --</code>.
          {words[0] === 'invite' &&
            ' If the link does not open, put the address of this page before its #.'}
        </p>
      )}
    </>
  );
}
