/**
 * Refuses a configuration in which a person has no channel although a schedule, a step, an override, an absence or an open
 * page by hand names that person. Routes and fallbacks need no check, because they cannot name a person.
 */

import { lacksChannels, type Config } from '#commands/config/config.ts';
import { ABSENCES, OVERRIDE_KEEP_MS } from '#commands/on-call/overrides.ts';
import type { Alert } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import { directoryOf, isPersonIn } from '../../alerting/on-call/directory.ts';
import { absentPerson } from '../../alerting/on-call/schedules/stand-ins.ts';
import { peopleNamedBy } from '../../alerting/on-call/without-channels.ts';
import { titleOf } from './references.ts';

/** Read access to the rows that can name a person, either in a state or in a transaction. */
export interface DutiesView {
  /** The present log time. */
  readonly now: number;
  readonly overrides: () => Iterable<
    readonly [key: string, { readonly list: readonly Override[] }]
  >;
  readonly alerts: () => Iterable<readonly [fingerprint: string, Alert]>;
}

/** Returns why the configuration cannot change from `before` to `after`, or null if everybody who needs a channel has one. */
export function* refusalIfChannelNeeded(
  view: DutiesView,
  before: Config,
  after: Config,
): Interruptible<string | null> {
  const people = new Set(after.receivers.filter(lacksChannels).map(({ name }) => name));
  if (people.size === 0) return null;
  const ofConfig = yield* neededByConfig(after, people);
  // The fold has stored no override for a person who had no channel before, so most changes walk no table.
  for (const { name } of before.receivers.filter(lacksChannels)) people.delete(name);
  if (ofConfig !== null || people.size === 0) return ofConfig;
  const pageable = [...people].filter(
    (person) => isPersonIn(before, person) && !directoryOf(before).policies.has(person),
  );
  return (yield* neededByOverride(view, people)) ?? (yield* neededByPage(view, new Set(pageable)));
}

function* neededByConfig(
  config: Config,
  people: ReadonlySet<string>,
): Interruptible<string | null> {
  for (const { name, rotations } of config.schedules ?? []) {
    yield;
    const person = rotations.flatMap((each) => each.people.flat()).find((each) => people.has(each));
    if (person !== undefined)
      return refusalText(
        person,
        titleOf('schedules', name),
        'take the person out of that schedule',
      );
  }
  for (const { name, steps } of config.escalations ?? []) {
    yield;
    const person = steps.flatMap(({ notify }) => notify).find((each) => people.has(each));
    if (person !== undefined)
      return refusalText(
        person,
        titleOf('escalations', name),
        'take the person out of that policy',
      );
  }
  return null;
}

function* neededByOverride(
  view: DutiesView,
  people: ReadonlySet<string>,
): Interruptible<string | null> {
  // Sort the rows, because members iterate over a table in different orders.
  const rows = yield* sortInterruptibly([...view.overrides()], ([a], [b]) => compareStrings(a, b));
  for (const [key, { list }] of rows) {
    yield;
    for (const override of list.filter(({ forgetAt }) => forgetAt - OVERRIDE_KEEP_MS > view.now)) {
      const person = peopleNamedBy(override).find((each) => people.has(each));
      if (person === undefined) continue;
      const [noun, owner] =
        key === ABSENCES
          ? ['absence', JSON.stringify(absentPerson(override))]
          : ['override', titleOf('schedules', key)];
      return refusalText(person, `the ${noun} ${override.id} of ${owner}`, `cancel that ${noun}`);
    }
  }
  return null;
}

function* neededByPage(
  view: DutiesView,
  people: ReadonlySet<string>,
): Interruptible<string | null> {
  if (people.size === 0) return null;
  const paged = new Set<string>();
  for (const [, { page, resolved }] of view.alerts()) {
    yield;
    if (page !== undefined && !resolved) paged.add(page.to);
  }
  const person = [...people].find((each) => paged.has(each));
  return person === undefined
    ? null
    : refusalText(person, 'an open page by hand', 'close that page');
}

function refusalText(person: string, duty: string, fix: string): string {
  return `${titleOf('people', person)} needs a channel, because ${duty} names this person: give the person a channel, or first ${fix}`;
}
