/** Reconstructs the command with which the user started this process, so that the setup can show how to restart it. */

import path from 'node:path';
import type { StartCommand } from '#service/api/forms.ts';

/** The variable in which `tocsin demo` passes its own command to the node, as a JSON list of words. */
export const DEMO_COMMAND = 'DEMO_OF_TOCSIN';

type Process = Pick<NodeJS.Process, 'argv' | 'argv0' | 'cwd' | 'env' | 'pid'>;

/** Returns the words of the command, as the user would type them. */
export function commandWords({ argv, argv0, env }: Process): readonly string[] {
  const [, script = '', ...args] = argv;
  const ofDemo = env[DEMO_COMMAND];
  if (ofDemo !== undefined) return JSON.parse(ofDemo) as string[];
  if (env['npm_lifecycle_event'] === 'start' && args[0] === 'demo')
    return ['npm', 'start', '--', ...args.slice(1)];
  // A shell sets `_` to the program that it runs, which may be a script that starts Node.js.
  const program = [env['_'] ?? '', script].find((each) => path.basename(each) === 'tocsin');
  if (program === undefined) return [argv0, script, ...args];
  if (env['npm_command'] === 'exec') return ['npx', 'tocsin', ...args];
  const isOnPath = env['PATH']?.split(path.delimiter).includes(path.dirname(program)) === true;
  return [isOnPath ? 'tocsin' : program, ...args];
}

export function startCommand(own: Process): StartCommand {
  const isService = own.env['SYSTEMD_EXEC_PID'] === `${own.pid}`;
  return {
    by: own.pid === 1 ? 'container' : isService ? 'systemd' : 'shell',
    directory: directoryOf(own),
    words: commandWords(own),
    variables: Object.keys(own.env).filter((name) => name.startsWith('TOCSIN_')),
  };
}

function directoryOf(own: Process): string {
  try {
    return own.cwd();
  } catch {
    // The directory has been deleted, so the node cannot depend on it.
    return '/';
  }
}
