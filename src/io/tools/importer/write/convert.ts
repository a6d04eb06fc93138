/**
 * Converts an account of a vendor into definitions that `tocsin definition apply` accepts.
 *
 * The conversion is pure. The same account, secrets and saved names give the same result, in whatever order the
 * vendor lists its items.
 */

import { DEFINITIONS_MAX, TEAMS_MAX } from '#commands/config/definitions.ts';
import { ESCALATIONS_MAX } from '#commands/on-call/escalations.ts';
import { SCHEDULES_MAX } from '#commands/on-call/schedules.ts';
import { uniqueBy } from '#state/store/collections.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Account, Target } from '../account.ts';
import type { Conversion, Definition } from '../conversion.ts';
import { distinctNotes, type Note, type SubjectKind } from '../notes.ts';
import { writeSchedule } from '../schedules/schedules.ts';
import { acceptedDuration } from './acceptance.ts';
import type { RoutedPolicy } from './alert-sources.ts';
import { writeHeartbeats } from './heartbeats.ts';
import { writeIntakes } from './intakes.ts';
import {
  nameAccount,
  NO_SAVED_NAMES,
  notifiedNames,
  savedOrNewNames,
  type Item,
  type NameMap,
  type SavedNames,
} from './names.ts';
import { writePeople } from './people.ts';
import type { PersonTemplate } from './person-template.ts';
import { writePolicy } from './policies.ts';
import { writeTeams } from './teams.ts';

export interface ConvertSettings {
  readonly template: PersonTemplate | null;
  readonly savedNames?: SavedNames;
  /** If true, the account's teams are written too, and own their items. */
  readonly withTeams?: boolean;
  /**
   * Returns the key of an intake, or the `${secret}` of a person. It must return the same value whenever it gets the
   * same kind and id. `name` is the item's name in Tocsin.
   */
  secretFor(kind: 'intake' | 'person', id: string, name: string): string;
}

export function convert(given: Account, settings: ConvertSettings): Conversion {
  const account = inFixedOrder(settings.withTeams === true ? given : { ...given, teams: [] });
  const notes = [...account.notes];
  const { savedNames = NO_SAVED_NAMES } = settings;
  const names = nameAccount(account, savedNames, notes);
  const people = writePeople(account, {
    names: names.person,
    template: settings.template,
    secretFor: (id, name) => settings.secretFor('person', id, name),
    notes,
  });
  const teams = writeTeams(account, { names: { team: names.team, person: people.names }, notes });
  const turnedNames = nameTurnedSchedules(account, names, savedNames);
  const schedules = account.schedules.map((schedule) => {
    const turned = TURNS.flatMap((by) => {
      const name = turnedNames.get(turnedId(schedule.id, by));
      return name === undefined ? [] : [{ by, name }];
    });
    const name = names.schedule.get(schedule.id) ?? '';
    const own = writeSchedule(schedule, { name, people: people.names, turned });
    const owned = (each: Definition): Definition => teams.withTeam('schedule', schedule, each);
    return {
      ...own,
      schedules: own.schedules.map(owned),
      timeIntervals: own.timeIntervals.map(owned),
    };
  });
  const nameOf = (target: Target): string | undefined => {
    if (target.kind === 'person') return people.names.get(target.id);
    if (target.turnedBy === undefined) return names.schedule.get(target.id);
    return turnedNames.get(turnedId(target.id, target.turnedBy));
  };
  const escalations: Definition[] = [];
  const policies = new Map<string, RoutedPolicy>();
  for (const policy of account.policies) {
    const written = writePolicy(policy, { name: names.policy.get(policy.id) ?? '', nameOf, notes });
    if (written !== null) escalations.push(teams.withTeam('policy', policy, written));
    policies.set(policy.id, {
      vendorName: policy.name,
      name: written?.name ?? null,
      firstDelayMs: acceptedDuration(policy.firstDelayMs),
    });
  }
  const timeIntervals = schedules.flatMap((each) => each.timeIntervals);
  const routing = { policies, notes, timeIntervals };
  const intakes = writeIntakes(account.intakes, {
    names: names.intake,
    secretFor: (id, name) => settings.secretFor('intake', id, name),
    ...routing,
  });
  const heartbeats = writeHeartbeats(account.heartbeats, intakes, savedNames, routing);
  const ownedBy = (kind: SubjectKind, items: readonly Item[]) => {
    const byId = new Map(items.map((item) => [item.id, item]));
    return ({ definition, id }: { readonly definition: Definition; readonly id: string }) =>
      teams.withTeam(kind, byId.get(id) ?? { id, name: definition.name }, definition);
  };
  const hasTeams = teams.definitions.length > 0;
  const definitions = {
    people: byName(people.definitions),
    ...(hasTeams && { teams: byName(teams.definitions) }),
    time_intervals: byName(timeIntervals),
    schedules: byName(schedules.flatMap((each) => each.schedules)),
    escalations: byName(escalations),
    intakes: byName(intakes.map(ownedBy('intake', account.intakes))),
    heartbeats: byName(heartbeats.map(ownedBy('heartbeat', account.heartbeats))),
  };
  const written = {
    person: people.names,
    schedule: names.schedule,
    policy: new Map([...names.policy].filter(([id]) => policies.get(id)?.name !== null)),
    intake: names.intake,
    heartbeat: new Map(heartbeats.map(({ definition, id }) => [id, definition.name])),
    ...(hasTeams && { team: names.team }),
  };
  return {
    definitions,
    names: written,
    vendorNames: {
      people: vendorNamesOf(account.people, written.person),
      schedules: vendorNamesOf(account.schedules, written.schedule),
      escalations: vendorNamesOf(account.policies, written.policy),
      intakes: vendorNamesOf(account.intakes, written.intake),
      heartbeats: vendorNamesOf(account.heartbeats, written.heartbeat),
      teams: vendorNamesOf(account.teams ?? [], names.team),
    },
    overrides: schedules.flatMap(({ overrides }) => overrides),
    verdicts: schedules
      .map(({ verdict }) => verdict)
      .sort((a, b) => compareStrings(a.schedule, b.schedule)),
    urlChanges: [intakes, heartbeats].flatMap((all) => byName(all.map((each) => each.urlChange))),
    globalKeys: people.globalKeys,
    notes: distinctNotes([
      ...notes,
      ...schedules.flatMap((each) => each.notes),
      ...notesOnSize(definitions),
    ]),
  };
}

/** Sorts each list by id. An item that the vendor has listed twice, as on two pages of an answer, is kept once. */
function inFixedOrder(account: Account): Account {
  const byId = <T extends Item>(items: readonly T[]): readonly T[] =>
    uniqueBy(items, ({ id }) => id).sort((a, b) => compareStrings(a.id, b.id));
  return {
    people: byId(account.people),
    schedules: byId(account.schedules),
    policies: byId(account.policies),
    heartbeats: byId(account.heartbeats),
    intakes: byId(account.intakes),
    teams: byId(account.teams ?? []),
    notes: account.notes,
  };
}

function byName<T extends { readonly name: string }>(items: readonly T[]): readonly T[] {
  return items.toSorted((a, b) => compareStrings(a.name, b.name));
}

function vendorNamesOf(items: readonly Item[], names: NameMap): ReadonlyMap<string, string> {
  return new Map(
    items.flatMap(({ id, name }) => {
      const own = names.get(id);
      return own === undefined ? [] : [[own, name] as const];
    }),
  );
}

const TURNS = [1, -1] as const;

function turnedId(schedule: string, by: 1 | -1): string {
  return `${schedule} ${by === 1 ? 'next' : 'previous'}`;
}

/** Returns the names of the turned schedules that the policies need, such as `primary-next`, by {@link turnedId}. */
function nameTurnedSchedules(
  { policies }: Account,
  names: { readonly person: NameMap; readonly schedule: NameMap },
  saved: SavedNames,
): NameMap {
  const wanted = new Map<string, Item & { readonly choices: [string] }>();
  for (const target of policies.flatMap(({ steps }) => steps.flatMap(({ targets }) => targets))) {
    const name = names.schedule.get(target.id);
    if (target.kind !== 'schedule' || target.turnedBy === undefined || name === undefined) continue;
    const suffix = target.turnedBy === 1 ? 'next' : 'previous';
    const id = turnedId(target.id, target.turnedBy);
    wanted.set(id, { id, name: `${target.name} (${suffix} turn)`, choices: [`${name}-${suffix}`] });
  }
  const taken = new Set([
    ...notifiedNames(saved),
    ...names.person.values(),
    ...names.schedule.values(),
  ]);
  return savedOrNewNames('schedule', [...wanted.values()], saved, taken);
}

function notesOnSize(definitions: Conversion['definitions']): readonly Note[] {
  const limits: Readonly<Record<string, number>> = {
    schedules: SCHEDULES_MAX,
    escalations: ESCALATIONS_MAX,
    teams: TEAMS_MAX,
  };
  return Object.entries(definitions).flatMap(([section, { length }]): readonly Note[] => {
    const max = limits[section] ?? DEFINITIONS_MAX;
    if (length <= max) return [];
    const text =
      'The account is larger than one cluster can hold, so "tocsin definition apply" will refuse some items. Remove the items that you do not need from the file of definitions.';
    const detail = `${section} has ${length} items; the limit is ${max}`;
    return [{ level: 'action', text, subject: null, detail }];
  });
}
