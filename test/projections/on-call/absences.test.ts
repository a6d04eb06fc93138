/** Absences and `backs_up` in the fold: who is paged, and who gets which shift notice. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { ABSENCES, type SetOverride } from '../../../src/commands/on-call/overrides.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { storedIn } from '../../../src/projections/fold/alerting/on-call/schedules/overrides.ts';
import {
  listShifts,
  peopleAt,
  rosterOf,
} from '../../../src/projections/fold/alerting/on-call/schedules/shifts.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { noticeText } from '../../../src/projections/views/shift-notice-text.ts';
import { receiver } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { override, rotation } from '../../support/schedules.ts';
import { A, scenarioOf, MINUTE, onCall, person, policy, START, toPeople } from './scenario.ts';

const HOUR = 60 * MINUTE;
const EVERYBODY = ['ana', 'ben', 'cy', 'dan'];
const hour = (count: number): number => START + count * HOUR;

/** Ana, ben and cy take shifts of an hour from 0:00 on, and the next of them is the backup. Dan has no turn. */
function team(more: Partial<Config> = {}, shiftNoticeMs?: number): Config {
  const turns = (...people: string[]) => [rotation({ people, start: START, shiftMs: HOUR })];
  const people = EVERYBODY.map((name) => ({
    ...person(name),
    ...(shiftNoticeMs && { shiftNoticeMs }),
  }));
  return onCall({
    receivers: [receiver('team'), ...people],
    schedules: [
      { name: 'primary', zone: 'UTC', rotations: turns('ana', 'ben', 'cy') },
      { name: 'secondary', zone: 'UTC', rotations: turns('ben', 'cy', 'ana'), backsUp: 'primary' },
    ],
    ...policy(['primary'], ['secondary']),
    ...more,
  });
}

function away(who: string, cover: string, from: number, to: number): SetOverride {
  const absence = { person: who, startsAt: hour(from), endsAt: hour(to) };
  const row = override(`${who}-away-${from}`, cover, absence.startsAt, absence.endsAt);
  return { ...row, schedule: ABSENCES, absence, coveredShifts: [] };
}

/** Returns who was paged, and when. */
const paged = (scenario: Scenario) =>
  toPeople(scenario).map((line) => line.split(' ', 2).join(' '));

const notices = (scenario: Scenario) =>
  [...entries(scenario.state.notifications)]
    .flatMap(([, { onCall: { person: to, schedule, shift } = {} }]) =>
      shift === undefined
        ? []
        : noticeText(shift, to, schedule).replaceAll(/Mon 2026-01-05 | \(UTC\)/g, ''),
    )
    .sort();

it('pages the cover, and then somebody else as the backup', () => {
  const scenario = scenarioOf(team())
    .append(away('ana', 'ben', 0, 1))
    .push(A)
    .at('15:00');
  expect(paged(scenario)).toEqual(['0:00 ben', '10:00 cy']);
});

it('pages the cover at once if the absence begins in an incident, and the person if it is ended', () => {
  const scenario = scenarioOf(team())
    .push(A)
    .at('1:00')
    .append(away('ana', 'dan', 0, 1))
    .at('2:00');
  expect(paged(scenario)).toEqual(['0:00 ana', '1:00 dan']);
  const back = scenarioOf(team())
    .append(away('ana', 'dan', 0, 1))
    .push(A)
    .at('1:00');
  back.append({ kind: 'cancelOverride', schedule: ABSENCES, id: 'ana-away-0' }).at('2:00');
  expect(paged(back)).toEqual(['0:00 dan', '1:00 ana']);
});

it('pages the cover in a step that names the absent person', () => {
  const scenario = scenarioOf(team(policy(['ana'], ['cy']))).append(away('ana', 'dan', 0, 1));
  expect(paged(scenario.push(A).at('25:00'))).toEqual(['0:00 dan', '10:00 cy', '20:00 dan']);
});

it('hands such a step over when the absence is entered, and when it ends', () => {
  const scenario = scenarioOf(team(policy(['ana'], ['cy']))).push(A);
  scenario.at('1:00').append(away('ana', 'dan', 0, 1 / 12));
  expect(paged(scenario.at('9:00'))).toEqual(['0:00 ana', '1:00 dan', '5:00 ana']);
});

it('tells the cover of a later step of a new alert, also in the next round', () => {
  const scenario = scenarioOf(team(policy(['cy'], ['ana']))).append(away('ana', 'dan', 0, 1));
  scenario.push(A).at('21:30').push({ alertname: 'B' }, { from: '21:30' }).at('25:00');
  expect(paged(scenario).slice(-2).toSorted()).toEqual(['24:00 cy', '24:00 dan']);
});

it('pages the absent person of a step if the cover has no channel', () => {
  const receivers = [receiver('team'), person('ana'), { ...person('dan'), integrations: [] }];
  const scenario = scenarioOf(team({ receivers, schedules: [], ...policy(['ana']) }));
  scenario.append(away('ana', 'dan', 0, 1));
  expect(paged(scenario.push(A).at('5:00'))).toEqual(['0:00 ana']);
});

it('pages the next backup at once if an override takes the backup in an incident', () => {
  const scenario = scenarioOf(team()).push(A).at('11:00');
  scenario.append(override('o', 'ben', hour(0), hour(1))).at('12:00');
  expect(paged(scenario)).toContain('11:00 cy');
});

it('tells the backup who steps in, and tells nobody twice of one shift', () => {
  const scenario = scenarioOf(team({}, MINUTE)).at('30:00');
  scenario.append(override('o', 'ben', hour(0.5), hour(0.75))).at('31:00');
  expect(notices(scenario)).toEqual([
    'New override: ben is on call in primary from 00:30 until 00:45.',
    'New override: ben takes over in primary from 00:30 until 00:45. The shifts of ana in that time do not apply.',
    'Schedule changed: ben is no longer on call in secondary from 00:30 until 00:45.',
    'Schedule changed: cy is now on call in secondary from 00:30 until 00:45.',
  ]);
});

it('reminds the cover of a shift, and not the person who is away', () => {
  const scenario = scenarioOf(team({}, 5 * MINUTE))
    .append(away('ben', 'dan', 1, 2))
    .at('56:00');
  expect(notices(scenario)).toEqual([
    'Upcoming shift: cy is on call in secondary from 01:00 until 02:00.',
    'Upcoming shift: dan is on call in primary from 01:00 until 02:00.',
  ]);
});

it('tells the cover of a covered shift, and both people when the absence is ended', () => {
  const shift = { id: 's', schedule: 'primary', person: 'dan', startsAt: hour(0), endsAt: hour(1) };
  const scenario = scenarioOf(team({}, MINUTE)).at('1:00');
  scenario.append({ ...away('ana', 'dan', 0, 1), coveredShifts: [shift] }).at('2:00');
  scenario.append({ kind: 'cancelOverride', schedule: ABSENCES, id: 'ana-away-0' }).at('3:00');
  expect(notices(scenario)).toEqual([
    'New override: dan is on call in primary from 00:00 until 01:00.',
    'New override: dan takes over in primary from 00:00 until 01:00. The shifts of ana in that time do not apply.',
    'Override cancelled: dan no longer takes over in primary from 00:00 until 01:00.',
    'Override cancelled: dan no longer takes over in primary from 00:00 until 01:00. The shifts of ana in that time apply again.',
  ]);
});

it('loses no page and repeats no notice if the upgrade is finalized in an incident', () => {
  const [primary] = team().schedules ?? [];
  const schedules = primary ? [{ ...primary, announce: { people: true, receiver: null } }] : [];
  const config = team({ schedules, ...policy(['primary'], ['cy']) }, MINUTE);
  const scenario = new Scenario({ config, reducers: 11 }).at('1:00');
  const absence = { person: 'ana', startsAt: hour(0), endsAt: hour(1) };
  scenario
    .append({ ...override('o', 'dan', hour(0), hour(1)), absence })
    .at('2:00')
    .push(A)
    .at('3:00');
  scenario.append({ kind: 'reducers', version: 12 }).at('4:00').config(config).at('13:00');
  expect(paged(scenario).filter((line) => !line.startsWith('1:00'))).toEqual([
    '2:00 dan',
    '12:00 cy',
  ]);
  expect(notices(scenario)).toHaveLength(2);
});

it('lists shifts that agree with who is on call at each instant', async () => {
  const name = fc.constantFrom(...EVERYBODY);
  const kind = fc.constantFrom('primary', 'secondary', ABSENCES);
  const change = fc.tuple(kind, name, name, fc.nat(20), fc.integer({ min: 1, max: 12 }));
  const config = team();
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 6 }), (changes) => {
      const scenario = scenarioOf(config);
      for (const [i, [schedule, who, other, start, length]] of changes.entries()) {
        const from = start / 4;
        const to = (start + length) / 4;
        const command =
          schedule === ABSENCES
            ? away(other, who, from, to)
            : override('', who, hour(from), hour(to));
        scenario.append({ ...command, schedule, id: `c${i}` });
      }
      for (const schedule of config.schedules ?? []) {
        const roster = rosterOf(config, schedule, storedIn(scenario.state), localTimeIn);
        for (const { endsAt, people, startsAt } of runToCompletion(
          listShifts(roster, START, hour(8)),
        ) ?? [])
          for (let at = startsAt; at < endsAt; at += HOUR / 4)
            expect(peopleAt(roster, at)).toEqual(people);
      }
    }),
    { numRuns: 60 },
  );
});
