/** A node starts on the data of a release without steps, in which checks with windows fire or are pending. */

import { setTimeout as pause } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { EvaluationAnswer } from '../../src/io/service/api/evaluations.ts';
import { hasTool } from '../support/tools.ts';
import type { Daemon } from '../system/blackbox/program.ts';
import { rowsOf, StoredData } from './stored-data.ts';
import { FIRING_WINDOWS, INTERVAL_MS, pointsAt } from './windows.ts';

it.skipIf(!hasTool('faketime')).for(['58267eae', 'bbe85f4c'])(
  'no receiver hears of the upgrade from %s to steps',
  { timeout: 600_000 },
  async (release) => {
    // Given the data of the release. Release 0.2.0 did not have every kind of condition.
    const stored = await StoredData.unpack(release);
    const { pager, recorded } = stored;
    const conditions = FIRING_WINDOWS.filter((name) => recorded.firing.includes(name));
    const firing = [...conditions, 'Defined'].toSorted();
    const pending = conditions.map((name) => `${name}For`);
    const told = (status: string) =>
      pager.notifications
        .filter((each) => each.status === status)
        .map(({ groupLabels }) => groupLabels['alertname'] ?? '')
        .toSorted();

    // When a node starts on that data, and gets points until each check has closed several steps.
    const node = await stored.start();
    const startedAt = stored.now();
    const sendPoints = async (healedAtSeconds?: number): Promise<void> => {
      await pause(INTERVAL_MS - (stored.now() % INTERVAL_MS));
      await node.carbon(pointsAt(Math.round(stored.now() / 1_000), healedAtSeconds));
    };
    for (const name of [...firing, ...pending]) {
      const closedAt = async () => Date.parse((await sickInstance(node, name)).step?.endsAt ?? '');
      while (!((await closedAt()) > startedAt + 2 * INTERVAL_MS)) await sendPoints();
    }

    // Then the pending alerts keep the start of their wait, and a written `stale_after` keeps the value of `limit`.
    for (const name of pending) {
      const breach = rowsOf(recorded.timeline).find(({ check }) => check === name);
      expect(await sickInstance(node, name)).toMatchObject({
        check: name,
        state: 'pending',
        levels: [{ since: breach.at }],
      });
    }
    expect((await sickInstance(node, 'Quota')).value).toBe(0.95);
    expect([told('firing'), told('resolved')]).toEqual([['Owed'], []]);

    // And the true recoveries arrive.
    const healedAtSeconds = Math.floor(stored.now() / 1_000);
    while (told('resolved').length < firing.length) await sendPoints(healedAtSeconds);
    expect([told('firing'), told('resolved')]).toEqual([['Owed'], firing]);
    expect(await node.kill('SIGTERM')).toBe(0);
    expect(await stored.tocsin('verify', stored.dataDir)).toMatchObject({ code: 0 });
  },
);

/** Returns the instance of a check that includes the host `sick`. */
async function sickInstance(daemon: Daemon, check: string): Promise<EvaluationAnswer> {
  const search = check.startsWith('Fleet') ? '' : '&search=sick';
  const answer = await daemon.getWhenReady(`/tocsin/v1/instances?check=${check}${search}`);
  return (answer as { readonly instances: readonly [EvaluationAnswer] }).instances[0];
}
