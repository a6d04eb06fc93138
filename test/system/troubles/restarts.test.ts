/** Troubles outlive a process, and only a configuration that uses Tocsin's own features raises them. */

import { describe, expect, test } from 'vitest';
import { passes, REFUSED, withLostPrometheus } from './cases.ts';
import { HOUR, MINUTE, Watch } from './watch.ts';

describe('a new process', () => {
  test('neither repeats nor ends a trouble that goes on', async () => {
    const watch = await withLostPrometheus();
    watch.troubles = [{ ...REFUSED, kind: 'backup-failed', isCritical: false }];
    expect(await passes(watch, 12 * MINUTE)).toHaveLength(2);
    const known = watch.troubles;
    watch.troubles = [];
    watch.restart(MINUTE);
    expect(await passes(watch, 2 * MINUTE)).toEqual([]);
    watch.troubles = known;
    expect(await passes(watch, 8 * MINUTE)).toEqual([]);
    expect(watch.harness.node.view().state.troubles.size).toBe(2);
  });

  test('still knows of a source that stopped before the restart', async () => {
    const watch = await withLostPrometheus();
    await watch.pass(6 * MINUTE);
    watch.restart(MINUTE);
    expect(await passes(watch, 6 * MINUTE)).toEqual([expect.stringMatching(/^ana page.*Watchdog/)]);
  });
});

test.each([
  ["only Alertmanager's keys", '', 0],
  ['a key of Tocsin', 'ack_timeout: 1h', 1],
  ['trouble_alerts: false', 'ack_timeout: 1h\ntrouble_alerts: false', 0],
])('a file with %s', async (_, sections, count) => {
  const watch = await Watch.withoutSetup();
  watch.loadFile(`route: {receiver: team}\nreceivers: [{name: team}]\n${sections}`);
  watch.troubles = [REFUSED];
  await watch.pass(10 * MINUTE);
  expect(watch.harness.node.view().state.alerts.size).toBe(count);
});

test('a step of the clock makes no trouble due', async () => {
  const watch = await Watch.start();
  watch.troubles = [{ ...REFUSED, isCritical: false }];
  await watch.pass(MINUTE);
  const { clock } = watch.harness;
  const previousAt = clock.now();
  clock.advance(HOUR);
  watch.fold({ kind: 'lead', node: 'n1', previousAt, stepMs: HOUR });
  expect(await passes(watch, 3 * MINUTE)).toEqual([]);
  expect(await passes(watch, 3 * MINUTE)).toEqual([expect.stringMatching(/^ana quiet/)]);
});
