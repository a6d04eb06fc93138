/** The notice that says how a person's shifts have changed: when it is sent, on which channels, and what it says. */

import { expect, it } from 'vitest';
import { ALL_SCHEDULES, type Rotation } from '../../../src/commands/on-call/schedules.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { reviewOf } from '../../../src/projections/decisions/on-call/schedule-reviews.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { noticeText } from '../../../src/projections/views/shift-notice-text.ts';
import { receiver } from '../../support/scenario-config.ts';
import { define, put } from '../../support/scenario-definitions.ts';
import type { Scenario } from '../../support/scenario.ts';
import { override, rotation } from '../../support/schedules.ts';
import { company, noticesOf, scenarioWithPhones, withPhone } from './changed-shifts-team.ts';
import { MINUTE, START } from './scenario.ts';

const HOUR = 60 * MINUTE;
const DAY = 1_440 * MINUTE;
const PEOPLE = ['ana', 'ben', 'cy'].map((name) => withPhone(name));

/** Returns a schedule in which ana and ben take weeks, from Monday 5 January at 0:00 on. */
const schedule = (turns: Partial<Rotation> = {}, name = 'primary') => ({
  name,
  zone: 'UTC',
  rotations: [rotation({ start: START, ...turns })],
});
const team = (turns: Partial<Rotation> = {}) => company(PEOPLE, [schedule(turns)]);
const onDay = (day: number, id = `o${day}`) =>
  override(id, 'cy', START + day * DAY, START + (day + 1) * DAY);
const cancel = (id: string) => ({ kind: 'cancelOverride', schedule: 'primary', id }) as const;

/** Returns each notice with the seconds after which it was sent. */
const told = (scenario: Scenario, isBrief = false) =>
  noticesOf(scenario).map(
    ({ at, person, schedule: name, shift }) =>
      `${(at - START) / 1_000} ${person}: ${noticeText(shift, person, name, { now: at, isBrief, isOnCallAt: () => false })}`,
  );
const firstLines = (scenario: Scenario) => told(scenario).map((text) => text.split('\n')[0]);

it('tells a single change in one sentence, after two minutes without a further change', () => {
  expect(told(scenarioWithPhones(team()).append(onDay(2)).wait('1h'))).toEqual([
    '120 cy: New shift: you are on call in primary from Wed 7 Jan 00:00 until Thu 8 Jan 00:00 (UTC), in place of ana.',
    '120 ana: You are no longer on call in primary from Wed 7 Jan 00:00 until Thu 8 Jan 00:00 (UTC); cy takes over.',
  ]);
});

it('tells a change of who is on call now within seconds, and so a change that begins during the wait', () => {
  for (const startsAt of [START, START + MINUTE]) {
    const scenario = scenarioWithPhones(team()).append(override('o', 'cy', startsAt, START + HOUR));
    expect(noticesOf(scenario.wait('10m')).map(({ at }) => at - START)).toEqual([5_000, 5_000]);
  }
});

it('waits at most ten minutes for somebody who keeps editing', () => {
  const scenario = scenarioWithPhones(team());
  for (let i = 0; i < 12; i++) scenario.append(onDay(1 + 14 * i)).wait('55s');
  expect(firstLines(scenario)).toEqual([
    '600 cy: Your shifts have changed: 11 new.',
    '600 ana: Your shifts have changed: 11 no longer yours.',
  ]);
  expect(told(scenario)[0]?.split('\n').slice(10)).toEqual([
    'New: primary from Tue 12 May 00:00 until Wed 13 May 00:00, in place of ana.',
    'And 1 more: see your calendar.',
  ]);
  expect(told(scenario, true)[0]?.split('\n').slice(1)).toEqual([
    'New: primary from Tue 6 Jan 00:00 until Wed 7 Jan 00:00 (UTC).',
    'New: primary from Tue 20 Jan 00:00 until Wed 21 Jan 00:00.',
    'And 9 more: see your calendar.',
  ]);
});

it('says nothing of changes that are undone during the wait', () => {
  const scenario = scenarioWithPhones(team()).append(onDay(2));
  scenario.config(team({ people: ['ana', 'ben', 'cy'] })).wait('1m');
  expect(told(scenario.append(cancel('o2')).config(team()).wait('1h'))).toEqual([]);
});

it('tells the changes once after a restart and a failover during the wait, under the latest names', () => {
  const scenario = scenarioWithPhones(team()).append(onDay(2)).wait('1m').restarts().dies();
  const people = [withPhone('anna', 'ana'), ...PEOPLE.slice(1)];
  scenario.config(company(people, [schedule({ people: ['anna', 'ben'] }, 'first')]));
  expect(told(scenario.leads('node-2').wait('1h'))).toEqual([
    expect.stringMatching(/cy: New shift: .* in first .* in place of anna/),
    expect.stringMatching(/anna: You are no longer on call in first/),
  ]);
});

it('tells of a changed time interval, in the time zone of the schedule', () => {
  const until = (to: number) => {
    const part = {
      zone: 'UTC',
      times: [{ from: 0, to }],
      weekdays: [],
      daysOfMonth: [],
      months: [],
      years: [],
    };
    const turns = schedule({ people: ['ana'], activeIntervals: ['early'], end: START + DAY });
    const timeIntervals = [{ name: 'early', parts: [part] }];
    return { ...company(PEOPLE, [{ ...turns, zone: 'Europe/Berlin' }]), timeIntervals };
  };
  expect(told(scenarioWithPhones(until(600)).config(until(660)).wait('1h'))).toEqual([
    '120 ana: New shift: you are on call in primary from Mon 5 Jan 11:00 until Mon 5 Jan 12:00 (Europe/Berlin).',
  ]);
});

it('gives each person one notice for a setup that creates schedules one after the other', () => {
  const scenario = scenarioWithPhones(company(PEOPLE, []));
  for (const [name, ...people] of [
    ['primary', 'ana', 'ben'],
    ['backup', 'ben', 'ana'],
  ])
    scenario.append({ ...define(put(schedule({ people }, name))), request: `${name}` }).wait('30s');
  expect(firstLines(scenario.wait('1h'))).toEqual([
    '150 ana: You are on call now in primary, until Mon 12 Jan 00:00 (UTC).',
    '150 ben: You are on call now in backup, until Mon 12 Jan 00:00 (UTC).',
  ]);
});

it('tells the successor of a leaver of the overrides that the successor takes', () => {
  const scenario = scenarioWithPhones(team()).append(define(put(withPhone('dan'))));
  scenario.append({ ...onDay(2), person: 'dan' }).wait('10m');
  const leaves = {
    kind: 'people',
    name: 'dan',
    definition: null,
    expected: null,
    successor: 'cy',
  } as const;
  scenario.append({ ...define(leaves), request: 'leave' });
  expect(told(scenario.wait('1h')).slice(2)).toEqual([
    '720 cy: New shift: you are on call in primary from Wed 7 Jan 00:00 until Thu 8 Jan 00:00 (UTC), in place of dan.',
  ]);
});

it('compares many schedules of hourly shifts one in each log entry, and sends one notice for all of them', () => {
  const hourly = (...people: string[]) =>
    company(
      PEOPLE,
      ['a', 'b', 'c'].map((name, i) =>
        schedule({ people, shiftMs: HOUR, start: START - 2 * i * HOUR }, name),
      ),
    );
  const scenario = scenarioWithPhones(hourly('ana', 'ben')).config(hourly('ana', 'cy')).wait('3m');
  expect(firstLines(scenario)).toEqual([
    '120 cy: Your shifts have changed: 2016 new.',
    '120 ben: Your shifts have changed: 2016 no longer yours.',
  ]);
  const { now, state } = scenario.dies().config(hourly('ana', 'ben')).wait('5s');
  const { comparison } = runToCompletion(reviewOf(state, ALL_SCHEDULES, now, localTimeIn));
  expect(comparison).toMatchObject({ compared: 1, isComplete: false });
});

it('compares nothing after a reload that touches no schedule', () => {
  const scenario = scenarioWithPhones(team()).append(onDay(2)).wait('10m');
  scenario.config(company([...PEOPLE, withPhone('dan')], [schedule()]));
  expect(scenario.state.scheduleWatches.size).toBe(1);
});

/** Returns a team in which cy has a webhook beside the phone. */
const withWebhook = () =>
  company(
    [
      ...PEOPLE.slice(0, 2),
      {
        ...withPhone('cy'),
        integrations: [...withPhone('cy').integrations, ...receiver('cy').integrations],
      },
    ],
    [schedule()],
  );
const kinds = (scenario: Scenario) =>
  noticesOf(scenario).map(({ channel, shift }) => `${channel} ${shift.kind}`);

it("sends the notice of each override to a person's webhook, and only there", () => {
  expect(kinds(scenarioWithPhones(withWebhook()).append(onDay(2)).wait('1h'))).toEqual([
    'cy/webhook[0] override',
    'cy/ntfy[0] changed',
    'ana/ntfy[0] changed',
  ]);
});

it('sends the former kinds to all channels before reducer version 13', () => {
  const scenario = scenarioWithPhones(withWebhook(), 12).append(onDay(2));
  scenario.config({ ...withWebhook(), schedules: [schedule({ people: ['ana', 'cy'] })] });
  expect(kinds(scenario.wait('1h')).toSorted()).toEqual([
    'ana/ntfy[0] relieved',
    'cy/ntfy[0] override',
    'cy/webhook[0] override',
  ]);
});

it('tells nobody anything when the upgrade is finalized', () => {
  const scenario = scenarioWithPhones(team(), 12).config(team({ people: ['ana', 'cy'] }));
  expect(told(scenario.append({ kind: 'reducers', version: 13 }).wait('1h'))).toEqual([]);
});
