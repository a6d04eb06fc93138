/**
 * Which receiver, person, schedule, policy and integration of a new configuration is which of the former configuration.
 *
 * Promise: a pure function of the two configurations. Where two receivers or people are equally likely, neither counts as
 * renamed: a notification too many costs less than a notification that is withheld from a new person.
 */

import {
  integrationKey,
  type Config,
  type Integration,
  type Receiver,
  type Route,
} from '../../commands/config.ts';
import type { EscalationPolicy, OnCallSchedule } from '../../commands/on-call.ts';
import type { Steps } from '../store/steps.ts';
import { destinationOf } from './destinations.ts';

/** The new name by the former name, only for what was renamed. */
export type Renames = ReadonlyMap<string, string>;

export interface PairedIntegration {
  readonly key: string;
  readonly hasNewDestination: boolean;
}

export interface Pairing {
  /** Receivers and people. */
  readonly receivers: Renames;
  readonly schedules: Renames;
  readonly policies: Renames;
  /** By former key, each integration that has another key or destination; null for a removed integration. */
  readonly integrations: ReadonlyMap<string, PairedIntegration | null>;
}

export const NOTHING_CHANGED: Pairing = {
  receivers: new Map(),
  schedules: new Map(),
  policies: new Map(),
  integrations: new Map(),
};

export function newName(renames: Renames, name: string): string {
  return renames.get(name) ?? name;
}

/** The key of an integration in the new configuration; null if the integration was removed. */
export function newKey({ integrations }: Pairing, key: string): string | null {
  const paired = integrations.get(key);
  return paired === undefined ? key : (paired?.key ?? null);
}

export function* pairingOf(before: Config, after: Config): Steps<Pairing> {
  const uses = { before: yield* usesIn(before), after: yield* usesIn(after) };
  const paired = yield* pairReceivers(before.receivers, after.receivers, uses);
  const receivers = renamesOf(paired);
  const schedules = renamesOf(yield* pairSchedules(before, after, receivers, uses));
  const names = new Map([...receivers, ...schedules]);
  const policies = renamesOf(yield* pairPolicies(before, after, names));
  const integrations = new Map<string, PairedIntegration | null>();
  for (const receiver of before.receivers) {
    yield;
    const successor = paired.get(receiver);
    if (successor !== receiver) yield* pairIntegrations(receiver, successor, integrations);
  }
  return { receivers, schedules, policies, integrations };
}

type Side = 'before' | 'after';

/** Pairs the items of a former list with the items of a new list, in passes from the surest evidence to the weakest. */
class Pairs<Item> {
  readonly found = new Map<Item, Item>();
  readonly #unpaired: Readonly<Record<Side, Set<Item>>>;

  constructor(before: readonly Item[], after: readonly Item[]) {
    this.#unpaired = { before: new Set(before), after: new Set(after) };
  }

  /** Pairs unpaired items that share a key, in the order of their lists. */
  *by(
    keysOf: (item: Item, side: Side) => readonly string[],
    accepts: (former: Item, item: Item) => boolean = () => true,
  ): Steps<void> {
    const { after, before } = this.#unpaired;
    if (before.size === 0 || after.size === 0) return;
    const byKey = new Map<string, Item[]>();
    // In reverse, so that the first item of each key is at the end of its list.
    for (const item of [...after].reverse()) {
      yield;
      for (const key of keysOf(item, 'after')) append(byKey, key, item);
    }
    for (const former of before) {
      yield;
      for (const key of keysOf(former, 'before')) {
        const items = byKey.get(key) ?? [];
        const item = items.at(-1);
        if (item === undefined || !after.has(item) || !accepts(former, item)) continue;
        items.pop();
        this.found.set(former, item);
        before.delete(former);
        after.delete(item);
        break;
      }
    }
  }
}

function append<Item>(lists: Map<string, Item[]>, key: string, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

interface Named {
  readonly name: string;
}

function renamesOf(pairs: ReadonlyMap<Named, Named>): Renames {
  const renamed = [...pairs].filter(([former, { name }]) => former.name !== name);
  return new Map(renamed.map(([former, { name }]) => [former.name, name]));
}

/** For each name, the routes, rotations, steps and fallbacks that refer to it. */
type Uses = Readonly<Record<Side, ReadonlyMap<string, readonly string[]>>>;

function* usesIn(config: Config): Steps<Uses[Side]> {
  const uses = new Map<string, string[]>();
  const routes: Route[] = [config.route];
  // The iteration reaches the children that it adds.
  for (const route of routes) {
    yield append(uses, route.receiver, `route ${JSON.stringify(route.matchers)}`);
    for (const child of route.routes) routes.push(child);
  }
  for (const { fallback, name } of config.receivers)
    if (fallback !== undefined) append(uses, fallback.receiver, `fallback ${name}`);
  for (const { name, rotations } of config.schedules ?? []) {
    for (const [i, { people }] of rotations.entries())
      yield people.forEach((person, k) => append(uses, person, `shift ${i} ${k} ${name}`));
  }
  for (const { name, steps } of config.escalations ?? []) {
    for (const [i, { notify }] of steps.entries())
      yield notify.forEach((each) => append(uses, each, `step ${i} ${name}`));
  }
  for (const list of uses.values()) yield void list.sort();
  return uses;
}

/**
 * Whether equal content under another name is a rename. It is none if either name is used exactly as before: then two
 * people have swapped their phones, for example, and not their names.
 */
function isRename({ after, before }: Uses, former: Named, item: Named): boolean {
  return [former.name, item.name].every(
    (name) => !before.has(name) || before.get(name)?.join('\n') !== after.get(name)?.join('\n'),
  );
}

function* pairReceivers(
  before: readonly Receiver[],
  after: readonly Receiver[],
  uses: Uses,
): Steps<ReadonlyMap<Receiver, Receiver>> {
  const pairs = new Pairs(before, after);
  const destinations = {
    before: yield* destinationsOf(before),
    after: yield* destinationsOf(after),
  };
  const all = (receiver: Receiver, side: Side): string =>
    destinations[side].all.get(receiver) ?? '';
  const own = (keys: readonly string[], side: Side): readonly string[] =>
    keys.filter((key) => destinations[side].owners.get(key) === 1);
  yield* pairs.by((each, side) => [JSON.stringify([each.name, all(each, side)])]);
  yield* pairs.by(
    (each, side) => own([all(each, side)], side),
    (former, each) => isRename(uses, former, each),
  );
  yield* pairs.by(({ name }) => [name]);
  // Renamed and edited at once.
  yield* pairs.by((each, side) => own(destinationKeysOf(each), side));
  return pairs.found;
}

/** A person is never paired with a receiver by a destination. */
function destinationKeysOf({ integrations, isPerson }: Receiver): readonly string[] {
  const kind = isPerson === true ? 'person' : 'receiver';
  return [...new Set(integrations.map((each) => `${kind} ${destinationOf(each)}`))].sort();
}

interface Destinations {
  /** All destinations of each receiver as one text. */
  readonly all: ReadonlyMap<Receiver, string>;
  /** How many receivers have each such text, and each single destination. */
  readonly owners: ReadonlyMap<string, number>;
}

function* destinationsOf(receivers: readonly Receiver[]): Steps<Destinations> {
  const [all, owners] = [new Map<Receiver, string>(), new Map<string, number>()];
  for (const receiver of receivers) {
    yield;
    const keys = destinationKeysOf(receiver);
    if (keys.length === 0) continue;
    const text = JSON.stringify(keys);
    all.set(receiver, text);
    for (const key of [text, ...keys]) owners.set(key, (owners.get(key) ?? 0) + 1);
  }
  return { all, owners };
}

function* pairSchedules(
  { schedules: before = [] }: Config,
  { schedules: after = [] }: Config,
  people: Renames,
  uses: Uses,
): Steps<ReadonlyMap<OnCallSchedule, OnCallSchedule>> {
  const pairs = new Pairs(before, after);
  // Without the names of time intervals, which the same reload may change.
  const content = ({ rotations, zone }: OnCallSchedule, side: Side): string =>
    JSON.stringify([
      zone,
      rotations.map((each) => [
        each.people.map((name) => (side === 'before' ? newName(people, name) : name)),
        [each.start, each.end, each.shiftMs],
        [each.activeIntervals.length, each.muteIntervals.length],
      ]),
    ]);
  const steps = ({ name }: OnCallSchedule, side: Side): readonly string[] =>
    uses[side].get(name) ?? [];
  yield* pairs.by((each, side) => [content(each, side) + each.name]);
  const isRenamed = (former: Named, each: Named): boolean => isRename(uses, former, each);
  yield* pairs.by((each, side) => [content(each, side) + steps(each, side).join('\n')], isRenamed);
  yield* pairs.by((each, side) => [content(each, side)], isRenamed);
  yield* pairs.by(({ name }) => [name]);
  // Renamed and edited at once: the same steps notify it.
  yield* pairs.by((each, side) =>
    steps(each, side).length === 0 ? [] : [steps(each, side).join('\n')],
  );
  return pairs.found;
}

function* pairPolicies(
  { escalations: before = [] }: Config,
  { escalations: after = [] }: Config,
  names: Renames,
): Steps<ReadonlyMap<EscalationPolicy, EscalationPolicy>> {
  const pairs = new Pairs(before, after);
  const notified = ({ steps }: EscalationPolicy, side: Side): readonly (readonly string[])[] =>
    steps.map(({ notify }) =>
      notify.map((name) => (side === 'before' ? newName(names, name) : name)).sort(),
    );
  const content = (policy: EscalationPolicy, side: Side): string =>
    JSON.stringify([notified(policy, side), policy.steps.map(({ waitMs }) => waitMs)]);
  yield* pairs.by((each, side) => [content(each, side) + each.name]);
  yield* pairs.by((each, side) => [content(each, side)]);
  yield* pairs.by(({ name }) => [name]);
  // Renamed and edited at once: the first step is the same.
  yield* pairs.by((each, side) => [JSON.stringify(notified(each, side)[0] ?? [])]);
  return pairs.found;
}

/** Adds the integrations of `former` that have changed to `changed`. `receiver` is undefined if it was removed. */
function* pairIntegrations(
  former: Receiver,
  receiver: Receiver | undefined,
  changed: Map<string, PairedIntegration | null>,
): Steps<void> {
  const pairs = new Pairs<Integration>(former.integrations, receiver?.integrations ?? []);
  yield* pairs.by((each) => [`${each.afterMs ?? 0} ${destinationOf(each)}`]);
  yield* pairs.by((each) => [destinationOf(each)]);
  const withSameDestination = new Set(pairs.found.keys());
  yield* pairs.by(({ type }) => [type]);
  for (const each of former.integrations) {
    const [formerKey, paired] = [integrationKey(former.name, each), pairs.found.get(each)];
    if (paired === undefined || receiver === undefined) {
      changed.set(formerKey, null);
      continue;
    }
    const key = integrationKey(receiver.name, paired);
    const hasNewDestination = !withSameDestination.has(each);
    if (key !== formerKey || hasNewDestination) changed.set(formerKey, { key, hasNewDestination });
  }
}
