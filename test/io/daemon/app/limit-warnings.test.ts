/** A flood of refusals gives few log lines, and they count all of them. */

import { expect, it } from 'vitest';
import { LimitWarnings } from '../../../../src/io/daemon/app/limit-warnings.ts';
import { HandClock } from '../../../support/hand-clock.ts';

it('each limit is logged at once, then as a sum each minute, and at the stop', () => {
  const clock = new HandClock(0);
  const lines: unknown[] = [];
  const warnings = new LimitWarnings(clock, {
    warn: (_, fields = {}) => void lines.push([fields['limit'], fields['count']]),
  });

  for (let i = 0; i < 100; i++) warnings.note('max_alerts', 2);
  warnings.note('memory', 1);
  expect(lines.splice(0)).toEqual([
    ['max_alerts', 2],
    ['memory', 1],
  ]);

  clock.advance(60_000);
  warnings.note('max_alerts', 5);
  expect(lines.splice(0)).toEqual([['max_alerts', 198]]);

  warnings.stop();
  clock.advance(600_000);
  expect(lines).toEqual([['max_alerts', 5]]);
});
