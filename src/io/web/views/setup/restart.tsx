/** Says how to start the node again with further flags. */

import type { StartCommand } from '../../../service/api/forms.ts';
import { Command } from '../../components/command.tsx';
import { isSample } from '../../core/setup.ts';
import { restartText, type Flags } from './addresses.ts';

interface RestartProps {
  readonly started: StartCommand | undefined;
  readonly flags: Flags;
}

const INSTRUCTIONS = {
  shell: 'Stop Tocsin with Ctrl-C, and start it again with this command.',
  systemd:
    'Add these flags to the service, and restart it. With the Debian package, they go into ARGS in /etc/default/tocsin.',
  container:
    'Start the container again with these flags, and publish the port. A URL must have the address of the host, not of the container.',
};

export function Restart({ flags, started }: RestartProps) {
  if (isSample(started)) {
    return (
      <p>
        The sample company is meant for this machine only. Start Tocsin without{' '}
        <code>--sample</code>, and this step shows the command that opens it to other machines.
      </p>
    );
  }
  const isShell = started?.by === 'shell';
  return (
    <>
      <p>
        {started === undefined ? 'Start Tocsin again with these flags.' : INSTRUCTIONS[started.by]}{' '}
        {isShell &&
          started.variables.length > 0 &&
          `Set ${started.variables.join(', ')} as before. `}
        Nothing is lost, and this page continues by itself.
      </p>
      <Command name={isShell ? 'the command' : 'the flags'} text={restartText(started, flags)} />
    </>
  );
}
