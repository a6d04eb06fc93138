/** The alert `TocsinScheduleGap`: when it fires, and what resolves it. */

import { describe, expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { labelValue } from '../../../src/commands/labels.ts';
import type { OnCallSchedule } from '../../../src/commands/on-call/schedules.ts';
import { config, route } from '../../support/scenario-config.ts';
import type { Scenario } from '../../support/scenario.ts';
import { override, PEOPLE, rotation } from '../../support/schedules.ts';
import { scenarioOf, MINUTE, START } from './scenario.ts';

const HOUR = 60 * MINUTE;
const UNTIL_TEN = rotation({ start: START, end: START + 10 * HOUR, shiftMs: HOUR });
const FROM_TWELVE = rotation({ start: START + 12 * HOUR });

/** Returns a configuration whose schedule has a gap from 10:00 to 12:00, and warns 3 hours before. */
function watched(more: Partial<OnCallSchedule> = {}): Config {
  const rotations = [UNTIL_TEN, FROM_TWELVE];
  return config({
    route: route({ wait: '0s', interval: '30m', repeat: '24h' }),
    receivers: PEOPLE,
    schedules: [{ name: 'primary', zone: 'UTC', gapWarningMs: 3 * HOUR, rotations, ...more }],
  });
}

const changes = (scenario: Scenario) => scenario.timeline('firing', 'resolved');
const FIRES = '7:00:00 firing TocsinScheduleGap(primary)';

describe('the alert for a gap', () => {
  it('fires warn_before ahead of the gap, names its times, and resolves at its end', () => {
    const scenario = scenarioOf(watched()).at('11:00:00');
    expect(labelValue(scenario.firing()[0]?.texts.annotations ?? [], 'summary')).toBe(
      'Nobody is on call in the schedule primary from Mon 2026-01-05 10:00 until Mon 2026-01-05 12:00 (UTC)',
    );
    expect(changes(scenario.at('20:00:00'))).toEqual([
      FIRES,
      '12:00:00 resolved TocsinScheduleGap(primary): recovered',
    ]);
    expect(scenario.notifications).toHaveLength(2);
  });

  it('fires for a time in which all rotations are on an empty turn', () => {
    const rotations = [
      rotation({ people: ['ana', 'ben', [], []], start: START, shiftMs: 4 * HOUR }),
      rotation({
        people: [[], [], [], [], 'cy', [], 'cy', 'cy'],
        start: START,
        shiftMs: 2 * HOUR,
        together: true,
      }),
    ];
    expect(changes(scenarioOf(watched({ rotations })).at('13:00:00'))).toEqual([
      FIRES,
      '12:00:00 resolved TocsinScheduleGap(primary): recovered',
    ]);
  });

  it('fires for an override with nobody', () => {
    const scenario = scenarioOf(watched({ rotations: [rotation({ start: START })] }));
    scenario.append(override('a', [], START + 10 * HOUR, START + 12 * HOUR));
    expect(changes(scenario.at('8:00:00'))).toEqual([FIRES]);
  });

  it('resolves when overrides fill the gap, and fires again when one of them is cancelled', () => {
    const scenario = scenarioOf(watched()).at('8:00:00');
    scenario.append(override('a', 'cy', START + 10 * HOUR, START + 11 * HOUR)).at('8:10:00');
    scenario.append(override('b', 'cy', START + 11 * HOUR, START + 12 * HOUR)).at('8:20:00');
    scenario.append({ kind: 'cancelOverride', schedule: 'primary', id: 'a' });
    expect(changes(scenario)).toEqual([
      FIRES,
      '8:10:00 resolved TocsinScheduleGap(primary): recovered',
      '8:20:00 firing TocsinScheduleGap(primary)',
    ]);
  });

  it('goes on through a long outage, a restart and a reload', () => {
    const scenario = scenarioOf(watched())
      .at('7:10:00')
      .dies()
      .at('9:00:00')
      .leads('node-2')
      .restarts();
    expect(changes(scenario.config(watched()).at('11:00:00'))).toEqual([FIRES]);
    expect(scenario.notifications).toHaveLength(1);
  });

  it('goes on if another gap is near when the first gap ends', () => {
    const rotations = [UNTIL_TEN, { ...FROM_TWELVE, end: START + 13 * HOUR }];
    expect(changes(scenarioOf(watched({ rotations })).wait('1d'))).toEqual([FIRES]);
  });

  it('is not notified as resolved when its schedule is renamed', () => {
    const scenario = scenarioOf(watched()).at('8:00:00');
    scenario.config(watched({ name: 'first' })).at('11:00:00');
    expect(scenario.firing().map(({ labels }) => labels['schedule'])).toEqual(['first']);
    expect(scenario.notified().filter((line) => line.includes('resolved'))).toEqual([]);
  });

  it('ends as an edit, not as a recovery, when the key is removed', () => {
    const scenario = scenarioOf(watched()).at('8:00:00');
    const schedules = [{ name: 'primary', zone: 'UTC', rotations: [UNTIL_TEN, FROM_TWELVE] }];
    scenario.config({ ...watched(), schedules });
    expect(changes(scenario)[1]).toBe('8:00:00 resolved TocsinScheduleGap(primary): check changed');
    expect(scenario.state.scheduleWatches.size).toBe(0);
  });
});
