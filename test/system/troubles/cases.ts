/** The situations that several tests of troubles share. */

import { expect } from 'vitest';
import { lines, MINUTE, Watch } from './watch.ts';

export const WATCHDOG = { alertname: 'Watchdog', severity: 'none' };
export const REFUSED = {
  kind: 'refused-sender',
  since: 0,
  isCritical: true,
  problem: 'n1 refuses alerts from Prometheus at 10.0.0.7, which sends no credentials.',
  consequence: 'Nobody is notified of what a refused sender reports.',
  remedy: 'Give it a token.',
} as const;

export const passes = async (watch: Watch, ms: number) => lines(await watch.pass(ms));

export async function withLostPrometheus(sections = ''): Promise<Watch> {
  const watch = await Watch.start(sections);
  const stop = watch.every(MINUTE, () => watch.pushes(WATCHDOG));
  expect(await passes(watch, 5 * MINUTE)).toEqual([]);
  stop();
  return watch;
}
