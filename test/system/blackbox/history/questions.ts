/** Asks a real node about its past, through a route or a command. */

import { inProcess } from '../in-process.ts';
import type { Daemon } from '../program.ts';

/** Ana is always on call, and each alert pages her at once. */
export function onCallConfig(url: string): string {
  return `
route: {receiver: nobody, escalation: ops, group_by: [alertname], group_wait: 0s}
receivers: [{name: nobody}]
people: [{name: ana, webhook_configs: [{url: '${url}'}]}]
schedules: [{name: primary, rotations: [{people: [ana], start: '2020-01-06T09:00', shift: 1w}]}]
escalations: [{name: ops, steps: [{notify: [primary], wait: 30m}]}]
checks: [{name: Busy, series: '*.cpu', above: 90}]
`;
}

/**
 * `question` is a route below `/tocsin/v1`, or a command line. `code` is the HTTP status or the exit code. `text` has
 * the body with the header `Tocsin-Unknown`, or stdout with stderr.
 */
export async function ask(node: Daemon, question: string): Promise<{ code: number; text: string }> {
  if (question.startsWith('/')) {
    const answer = await fetch(node.url(`/tocsin/v1${question}`));
    const text = (await answer.text()) + (answer.headers.get('Tocsin-Unknown') ?? '');
    return { code: answer.status, text };
  }
  const { code, stderr, stdout } = await inProcess(...question.split(' '), '--url', node.url(''));
  return { code: code ?? -1, text: stdout + stderr };
}
