/** Works out the addresses and the lines that the user pastes into other programs. */

import type { Reach, SetupProgress, StartCommand } from '#service/api/forms.ts';
import { isLocalUrl, shellWord } from '../definitions/node-url.ts';

/** Flags with their values, under the names of `tocsin start`. */
export type Flags = Readonly<Partial<Record<'--http' | '--external-url' | '--carbon', string>>>;

/** Returns the flags with which other machines reach the node at `machine`, and with which its links lead to it. */
export function openingFlags(reach: Reach, machine = reach.machine): Flags {
  const url = new URL(reach.externalUrl);
  if (reach.linkProblem === 'url') url.host = `${machine ?? 'this-machine'}:${reach.httpPort}`;
  return {
    ...(reach.isHttpLocal && { '--http': `:${reach.httpPort}` }),
    '--external-url': url.href.replace(/\/+$/, ''),
  };
}

const ALERTMANAGER_FLAGS: Readonly<Record<string, string>> = {
  '--http': '--web.listen-address',
  '--external-url': '--web.external-url',
};

/**
 * Returns the command that started the node, with `flags` in place of their earlier values. Returns only the flags if no
 * shell started the node. With `addsAccounts`, the node asks for a login after the restart.
 */
export function restartText(
  started: StartCommand | undefined,
  flags: Flags,
  addsAccounts = false,
): string {
  const words = started?.words ?? [];
  const isAlertmanager = words.slice(1, 3).includes('alertmanager');
  const added = new Map(
    Object.entries(flags).map(([name, value]) => [
      (isAlertmanager && ALERTMANAGER_FLAGS[name]) || name,
      value,
    ]),
  );
  const kept = words.filter(
    (word, i) => !added.has(word.split('=')[0] ?? '') && !added.has(words[i - 1] ?? ''),
  );
  const text = (all: readonly string[]): string => all.map(shellWord).join(' ');
  const more = [...added, addsAccounts ? ['--accounts'] : []].flat();
  if (started?.by !== 'shell') return text(more);
  // In another directory, the node would not find its data, and would start empty.
  return `cd ${shellWord(started.directory)} && ${text([...kept, ...more])}`;
}

/** Returns how to call `tocsin` on the node's machine, as a user who can read the node's data directory. */
function programText(started: StartCommand | undefined): string {
  if (started === undefined) return 'tocsin';
  const { by, directory, words } = started;
  if (by === 'systemd') return 'sudo -u tocsin tocsin';
  if (by === 'container') return 'docker exec tocsin tocsin';
  const end = words.findIndex((word) => ['start', 'demo', 'alertmanager'].includes(word));
  if (end < 1 || words[0] === 'tocsin') return 'tocsin';
  const program = words[0] === 'npm' ? ['node', 'dist/io/bundle/main.js'] : words.slice(0, end);
  return `cd ${shellWord(directory)} && ${program.map(shellWord).join(' ')}`;
}

/** Returns a command of `tocsin` that reaches the node through loopback. `pageUrl` is the node's URL in the browser. */
export function localCommandText(
  { reach, started }: Pick<SetupProgress, 'reach' | 'started'>,
  pageUrl: string,
  words: readonly string[],
): string {
  const { hostname, pathname, port, protocol } = new URL(pageUrl);
  // An invitation's link has the host of this URL, and its session is valid only for that host.
  const host = isLocalUrl(pageUrl) ? hostname : '127.0.0.1';
  // At another port, the browser talks to a proxy, whose TLS says nothing about the node.
  const scheme = port === `${reach?.httpPort}` ? protocol : 'http:';
  const url = `${scheme}//${host}:${reach?.httpPort ?? port}${pathname.replace(/\/+$/, '')}`;
  return `${programText(started)} ${[...words, '--url', url].map(shellWord).join(' ')}`;
}

/** The file in which the setup suggests that Prometheus keeps its token. */
export const TOKEN_FILE = '/etc/prometheus/tocsin.token';

/** Returns the section `alerting` of prometheus.yml. If `token` is null, Prometheus reads it from {@link TOKEN_FILE}. */
export function prometheusLines(url: string, token: string | null): string {
  const { hostname, pathname, port, protocol } = new URL(url);
  const isSecure = protocol === 'https:';
  const prefix = pathname.replace(/\/+$/, '');
  return [
    'alerting:',
    '  alertmanagers:',
    '    - static_configs:',
    `        - targets: [${JSON.stringify(`${hostname}:${port || (isSecure ? 443 : 80)}`)}]`,
    ...(isSecure ? ['      scheme: https'] : []),
    ...(prefix === '' ? [] : [`      path_prefix: ${JSON.stringify(prefix)}`]),
    '      authorization:',
    token === null
      ? `        credentials_file: ${TOKEN_FILE}`
      : `        credentials: ${JSON.stringify(token)}`,
  ].join('\n');
}
