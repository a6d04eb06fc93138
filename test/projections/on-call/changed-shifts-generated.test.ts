/**
 * Plays random edits, overrides, absences, leavers, renames and failovers, and compares each person's notices with an
 * oracle. The oracle shares no code with Tocsin: it works out who is on call in each half of a day, by the manual's rules.
 */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { ABSENCES } from '../../../src/commands/on-call/overrides.ts';
import type { Scenario } from '../../support/scenario.ts';
import { override, rotation } from '../../support/schedules.ts';
import { thorough } from '../../support/thorough.ts';
import { company, noticesOf, scenarioWithPhones, withPhone } from './changed-shifts-team.ts';
import { START } from './scenario.ts';

const SLOT_MS = 12 * 3_600_000;
const EIGHT_WEEKS = 112;
const SLOTS_IN_SIGHT = 400;
const IDS = ['ana', 'ben', 'cy', 'dan', 'eve', 'fay'];
const SCHEDULES = ['primary', 'backup', 'other'];

/** An override, or an absence of the person `away`. Its times are slots. */
interface Entry {
  readonly id: string;
  readonly schedule: string;
  readonly person: string;
  readonly away?: string;
  readonly from: number;
  readonly to: number;
  readonly despite: readonly string[];
}

/** The company as the oracle sees it. People and schedules have ids, and `names` has the names that differ from the id. */
interface World {
  people: string[];
  turns: Record<string, { people: string[]; slots: number }>;
  entries: Entry[];
  names: Record<string, string>;
}

const runningIn = ({ entries }: World, schedule: string, slot: number) =>
  entries.filter((each) => each.schedule === schedule && each.from <= slot && slot < each.to);
const absenceOf = (world: World, person: string, slot: number) =>
  runningIn(world, ABSENCES, slot).findLast(({ away }) => away === person);

function coverOf(
  world: World,
  person: string,
  slot: number,
  despite: readonly string[] = [],
): string {
  for (let name = person, steps = 0; steps <= IDS.length; steps++) {
    const absence = absenceOf(world, name, slot);
    if (absence === undefined || despite.includes(absence.id)) return name;
    if (!world.people.includes(absence.person)) break;
    name = absence.person;
  }
  return person;
}

/** Returns who is on call before `backs_up` applies, who is relieved by an override, and the turns from this turn on. */
function seatOf(world: World, schedule: string, slot: number) {
  const turns = world.turns[schedule];
  if (turns === undefined) return undefined;
  const turn = Math.floor(slot / turns.slots) % turns.people.length;
  const queue = [...turns.people.slice(turn), ...turns.people.slice(0, turn)];
  const overrides = runningIn(world, schedule, slot).filter(({ person }) =>
    world.people.includes(person),
  );
  const [regular = '', newest] = [queue[0], overrides.at(-1)];
  const relieved = (newest ? [regular, ...overrides.map(({ person }) => person)] : [])
    .flatMap((each) => [each, coverOf(world, each, slot)])
    .filter((each) => each !== newest?.person);
  return {
    person: coverOf(world, newest?.person ?? regular, slot, newest?.despite),
    relieved,
    queue,
  };
}

function onCall(world: World, schedule: string, slot: number): string | undefined {
  const own = seatOf(world, schedule, slot);
  const primary = seatOf(world, 'primary', slot);
  if (schedule !== 'backup' || own === undefined || own.person !== primary?.person)
    return own?.person;
  const unavailable = [own.person, ...own.relieved, ...primary.relieved];
  return (
    own.queue.find((each) => !unavailable.includes(each) && !absenceOf(world, each, slot)) ??
    own.person
  );
}

const nameIn = ({ names }: World, id: string): string => names[id] ?? id;

/** Returns the periods that a person has gained or lost, which begin within eight weeks of the slot `now`. */
function differenceOf(before: World, after: World, person: string, now: number) {
  return SCHEDULES.flatMap((schedule) => {
    const signAt = (slot: number): number =>
      Number(onCall(after, schedule, slot) === person) -
      Number(onCall(before, schedule, slot) === person);
    const periods = [];
    for (let from = now; from <= now + EIGHT_WEEKS; from++) {
      const sign = signAt(from);
      if (sign === 0 || (from > now && signAt(from - 1) === sign)) continue;
      let to = from;
      while (to < SLOTS_IN_SIGHT && signAt(to) === sign) to++;
      const name = nameIn(after, schedule);
      periods.push({
        schedule: name,
        isGained: sign > 0,
        from,
        to: to === SLOTS_IN_SIGHT ? null : to,
      });
    }
    return periods;
  });
}

function configOf(world: World): Config {
  const schedules = Object.entries(world.turns).map(([id, { people, slots }]) => ({
    name: nameIn(world, id),
    zone: 'UTC',
    rotations: [
      rotation({
        people: people.map((each) => nameIn(world, each)),
        start: START - SCHEDULES.indexOf(id) * people.length * slots * SLOT_MS,
        shiftMs: slots * SLOT_MS,
      }),
    ],
    ...(id === 'backup' && { backsUp: nameIn(world, 'primary') }),
  }));
  return company(
    world.people.map((id) => withPhone(nameIn(world, id), id)),
    schedules,
  );
}

const edit = fc.record({
  kind: fc.constantFrom(
    'turns',
    'override',
    'override',
    'absence',
    'absence',
    'cancel',
    'leaver',
    'delete',
    'rename',
    'reload',
    'failover',
  ),
  schedule: fc.constantFrom(...SCHEDULES),
  people: fc.shuffledSubarray(IDS, { minLength: 3, maxLength: 5 }),
  slots: fc.constantFrom(7, 14, 14, 28),
  ahead: fc.oneof(fc.constant(0), fc.nat(70)),
});
type Edit = typeof edit extends fc.Arbitrary<infer Value> ? Value : never;

/** Makes one edit, both in the scenario and in the oracle's world. */
function apply(scenario: Scenario, world: World, each: Edit, now: number): void {
  const { ahead, kind, schedule, slots } = each;
  const people = each.people.filter((id) => world.people.includes(id));
  const [person = '', away = ''] = people;
  const id = `e${scenario.log.length}`;
  if (people.length < 2) return;
  if (kind === 'failover') return void scenario.dies().leads(`node-${scenario.log.length}`);
  if (kind === 'cancel') {
    const [entry] = world.entries.splice(ahead % Math.max(1, world.entries.length), 1);
    if (entry)
      scenario.append({
        kind: 'cancelOverride',
        schedule: nameIn(world, entry.schedule),
        id: entry.id,
      });
    return;
  }
  if (kind === 'override' || kind === 'absence') {
    const from = now + ahead;
    const to = now + ahead + slots;
    const span = { startsAt: START + from * SLOT_MS, endsAt: START + to * SLOT_MS };
    const command = override(id, nameIn(world, person), span.startsAt, span.endsAt);
    const despite = world.entries.filter((one) => one.away === person).map((one) => one.id);
    if (kind === 'override') {
      world.entries.push({ id, schedule, person, from, to, despite });
      return void scenario.append({ ...command, schedule: nameIn(world, schedule) });
    }
    world.entries.push({ id, schedule: ABSENCES, person, away, from, to, despite: [] });
    const absence = { person: nameIn(world, away), ...span };
    return void scenario.append({ ...command, schedule: ABSENCES, absence, coveredShifts: [] });
  }
  if (kind === 'turns') world.turns[schedule] = { people, slots };
  if (kind === 'delete') delete world.turns['other'];
  if (kind === 'rename')
    world.names[slots === 14 && schedule in world.turns ? schedule : person] = id;
  if (kind === 'leaver') {
    world.people = world.people.filter((one) => one !== person);
    for (const turns of Object.values(world.turns))
      turns.people = turns.people.map((one) => (one === person ? away : one));
  }
  scenario.config(configOf(world));
}

it('tells each person exactly how their eight weeks differ, and tells nobody else', async () => {
  const round = fc.record({
    edits: fc.array(edit, { minLength: 1, maxLength: 4 }),
    pause: fc.nat(3),
  });
  const seen = { told: 0, untold: 0 };
  await fc.assert(
    fc.property(fc.array(round, { minLength: 3, maxLength: 6 }), (rounds) => {
      const turns = {
        primary: { people: ['ana', 'ben', 'cy'], slots: 14 },
        backup: { people: ['ben', 'cy', 'ana'], slots: 14 },
      };
      const world: World = { people: [...IDS], turns, entries: [], names: {} };
      const scenario = scenarioWithPhones(configOf(world)).wait('1h');
      for (const { edits, pause } of rounds) {
        const before = structuredClone(world);
        const first = scenario.notifications.length;
        const slotOf = (at: number): number => Math.floor((at - START) / SLOT_MS);
        const now = slotOf(scenario.now);
        for (const each of edits) apply(scenario.wait('1s'), world, each, now);
        const notices = noticesOf(scenario.wait('15m'), first);

        const expected = world.people
          .map((id) => ({
            person: nameIn(world, id),
            periods: differenceOf(before, world, id, now),
          }))
          .filter(({ periods }) => periods.length > 0);
        expect(notices.map(({ person }) => person).toSorted()).toEqual(
          expected.map(({ person }) => person).toSorted(),
        );
        for (const { periods, person } of expected) {
          const {
            gained,
            listed = [],
            lost,
          } = notices.find((each) => each.person === person)?.shift.changes ?? {};
          const told = listed.map(({ isGained, period: { end, start }, schedule }) => ({
            schedule,
            isGained,
            from: slotOf(start.at),
            to: end && (end.at - START) / SLOT_MS,
          }));
          const gainedCount = periods.filter(({ isGained }) => isGained).length;
          expect([gained, lost]).toEqual([gainedCount, periods.length - gainedCount]);
          expect(periods).toEqual(expect.arrayContaining(told));
          const starts = periods.map(({ from }) => from).toSorted((a, b) => a - b);
          expect(told.map(({ from }) => from)).toEqual(starts.slice(0, 10));
        }
        seen.told += expected.length;
        seen.untold += world.people.length - expected.length;
        // The eight weeks slide, and nobody hears of that.
        const later = scenario.notifications.length;
        for (let i = 0; i < pause; i++) expect(noticesOf(scenario.wait('12h'), later)).toEqual([]);
      }
    }),
    { numRuns: thorough(200, 15) },
  );
  expect(Math.min(seen.told, seen.untold)).toBeGreaterThan(30);
});
