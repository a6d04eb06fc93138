/** A leap of log time deletes no override and no absence for a day, and none at all if the clock is corrected. */

import { expect, it } from 'vitest';
import { clockDetail } from '../../../src/commands/cluster/clock-records.ts';
import { ABSENCES } from '../../../src/commands/on-call/overrides.ts';
import { hasOverridesInGrace } from '../../../src/projections/fold/alerting/on-call/schedules/overrides.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { span } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { override } from '../../support/schedules.ts';
import { onCall } from './scenario.ts';

const BOTH = ['away', 'swap'];

/** Ana is away, and Cy has an override, both for a week. */
function withOverrides(reducers = REDUCERS_MAX): Scenario {
  const scenario = new Scenario({ reducers, config: onCall() });
  const startsAt = scenario.now;
  const endsAt = scenario.now + span('7d');
  const absence = { person: 'ana', startsAt, endsAt };
  return scenario.append(
    {
      ...override('away', 'ben', startsAt, endsAt),
      schedule: ABSENCES,
      absence,
      coveredShifts: [],
    },
    override('swap', 'cy', startsAt, endsAt),
  );
}

const startsLater = (scenario: Scenario, text: string): Scenario =>
  scenario.dies().wait(text).leads('node-1');

/** Records that log time is this far ahead of the wall clock. */
const recordsClock = (scenario: Scenario, ahead: string): Scenario =>
  scenario.append({
    kind: 'admin',
    action: 'acceptClock',
    subject: 'node-1',
    detail: clockDetail('n1', -span(ahead)),
  });

const stored = ({ state }: Scenario): string[] =>
  [...entries(state.overrides)].flatMap(([, { list }]) => list.map(({ id }) => id)).sort();

it('keeps them for one day after a leap, however often the node restarts', () => {
  const scenario = startsLater(withOverrides(), '365d');
  const endsAt = scenario.now + span('1d');
  expect(runToCompletion(hasOverridesInGrace(scenario.state, endsAt))).toBe(true);
  expect(stored(startsLater(scenario.wait('5h').restarts(), '18h'))).toEqual(BOTH);
  expect(stored(scenario.wait('1h'))).toEqual([]);
});

it('deletes them at their own time once the clock is corrected', () => {
  const scenario = recordsClock(startsLater(withOverrides(), '365d').wait('15s'), '365d');
  expect(stored(scenario.wait('36d'))).toEqual(BOTH);
  expect(stored(scenario.wait('1d'))).toEqual([]);
});

it('keeps them if the clock goes wrong again, although log time does not leap then', () => {
  const scenario = recordsClock(startsLater(withOverrides(), '365d'), '365d').wait('2d');
  recordsClock(recordsClock(scenario, '0s').wait('23h'), '365d');
  expect(stored(scenario.wait('2d'))).toEqual(BOTH);
});

it('does not keep them for years because a clock was years behind for a moment', () => {
  const scenario = recordsClock(withOverrides(), '9000d').wait('1m');
  expect(stored(recordsClock(scenario, '0s').wait('37d'))).toEqual([]);
});

it('keeps nothing longer after a downtime in which nothing has expired', () => {
  const scenario = startsLater(withOverrides(), '3d');
  const endsAt = scenario.now + span('1d');
  expect(runToCompletion(hasOverridesInGrace(scenario.state, endsAt))).toBe(false);
  expect(stored(scenario.wait('34d'))).toEqual([]);
});

it('before reducer version 13, neither a clock record nor a leap keeps them', () => {
  const scenario = recordsClock(withOverrides(12), '1h');
  expect(stored(startsLater(scenario, '365d'))).toEqual([]);
});
