/** How a what-if compares shift notices, which list no alerts. */

import { expect, test } from 'vitest';
import { differencesOf } from '../../../src/io/replay/what-if/results/differences.ts';

const period = { start: { at: 1e9, offsetMs: 0 }, end: null, zone: 'UTC' };

function noticeIn(schedule: string) {
  return {
    integration: 'ana/webhook/0',
    receiver: 'ana',
    group: 'shift:{}',
    reason: 'shift',
    onCall: { schedule, person: 'ana', shift: { kind: 'upcoming', period } },
    alerts: [],
    episodes: [],
    firing: [],
    resolved: [],
    firingEpisodes: [],
    decidedAt: 5,
    endedAt: 5,
    result: 'delivered',
    failedAt: [],
    because: null,
  };
}

test.each([
  ['primary', 1],
  ['secondary', 0],
])('a notice of "primary" and a notice of "%s" make %i equal pairs', (schedule, same) => {
  const options = { endsAt: 1e9, range: { from: 0, to: 1e9 }, toleranceMs: 1_000 };
  expect(differencesOf([noticeIn('primary')], [noticeIn(schedule)], options).same).toBe(same);
});
