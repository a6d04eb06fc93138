/** Works out the addresses and the lines that the user pastes into other programs. */

import type { Reach, StartCommand } from '../../../service/api/forms.ts';
import { shellWord } from '../definitions/node-url.ts';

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
 * shell started the node.
 */
export function restartText(started: StartCommand | undefined, flags: Flags): string {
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
  if (started?.by !== 'shell') return text([...added].flat());
  // In another directory, the node would not find its data, and would start empty.
  return `cd ${shellWord(started.directory)} && ${text([...kept, ...[...added].flat()])}`;
}

/** The file in which the setup suggests that Prometheus keeps its token. */
export const TOKEN_FILE = '/etc/prometheus/tocsin.token';

/** Returns the section `alerting` of prometheus.yml. */
export function prometheusLines(url: string, needsToken: boolean): string {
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
    ...(needsToken ? ['      authorization:', `        credentials_file: ${TOKEN_FILE}`] : []),
  ].join('\n');
}
