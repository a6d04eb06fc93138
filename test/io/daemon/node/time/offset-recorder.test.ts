/** The leader appends a clock record when the offset changes, and once a day while it lasts. */

import { expect, it } from 'vitest';
import { DAY_MS, HOUR_MS } from '../../../../../src/io/base/lib/time/durations.ts';
import { OffsetRecorder } from '../../../../../src/io/daemon/node/time/offset-recorder.ts';
import { Scenario } from '../../../../support/scenario.ts';

it('records only the offsets that the slew does not explain, and repeats a lasting offset each day', async () => {
  const scenario = new Scenario();
  const recorded = [] as string[];
  const newLeader = () =>
    new OffsetRecorder('n1', {
      log: { identity: { nodeId: 'id' } },
      state: () => scenario.state,
      proposeOwn(commands) {
        scenario.append(...commands);
        recorded.push(...commands.flatMap((each) => (each.kind === 'admin' ? each.detail : [])));
        return Promise.resolve({ ok: false, code: 'failed', message: 'the result is not read' });
      },
    });
  let leader = newLeader();
  const recordsAfter = async (waitMs: number, offsetMs: number) => {
    leader.check({ at: scenario.until(scenario.now + waitMs).now, offsetMs });
    await Promise.resolve();
    return recorded.splice(0);
  };

  expect(await recordsAfter(DAY_MS, -900)).toEqual([]);
  expect(await recordsAfter(0, -9 * HOUR_MS)).toEqual(['n1: -32400000 ms ahead of log time']);
  leader = newLeader();
  expect(await recordsAfter(0.99 * DAY_MS, -9 * HOUR_MS + 864_000)).toEqual([]);
  expect(await recordsAfter(0.99 * HOUR_MS, -9 * HOUR_MS + 900_000)).toHaveLength(1);
  // Log time stands still while the node is down, so the wall clock may have caught up by the next start.
  leader = newLeader();
  expect(await recordsAfter(0, 0)).toEqual(['n1: 0 ms ahead of log time']);
  expect(await recordsAfter(2 * DAY_MS, 0)).toEqual([]);
});
