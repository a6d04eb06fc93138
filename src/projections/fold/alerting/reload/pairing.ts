/**
 * Pairs the receivers, people, schedules, escalation policies and integrations of a new configuration with their
 * counterparts in the old one, so that renames and reorderings are recognized.
 *
 * The result is a pure function of the two configurations. If two receivers or people match equally well, neither
 * counts as renamed: an extra notification does less harm than a notification that a new person never gets.
 */

import {
  integrationKey,
  type Config,
  type Integration,
  type Receiver,
  type Route,
} from '#commands/config/config.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { peopleOfTurn, type OnCallSchedule } from '#commands/on-call/schedules.ts';
import { fileConfigOf } from '#state/config/lists.ts';
import { addToList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { destinationOf } from './destinations.ts';
import { stepPositions, type StepNames, type StepPositions } from './step-positions.ts';

/** Maps old names to new names. Names that did not change are absent. */
export type Renames = ReadonlyMap<string, string>;

export interface PairedIntegration {
  readonly key: string;
  readonly hasNewDestination: boolean;
}

export interface Pairing {
  /** The renamed receivers and people. */
  readonly receivers: Renames;
  readonly schedules: Renames;
  readonly policies: Renames;
  /** The policies whose steps have moved, by old name. */
  readonly steps: ReadonlyMap<string, StepPositions>;
  /**
   * The integrations whose key or destination has changed, by old key. The value is null if the integration was
   * removed.
   */
  readonly integrations: ReadonlyMap<string, PairedIntegration | null>;
}

export const NOTHING_CHANGED: Pairing = {
  receivers: new Map(),
  schedules: new Map(),
  policies: new Map(),
  steps: new Map(),
  integrations: new Map(),
};

export function newName(renames: Renames, name: string): string {
  return renames.get(name) ?? name;
}

/** Returns the key that an integration has in the new configuration, or null if it was removed. */
export function newKey({ integrations }: Pairing, key: string): string | null {
  const paired = integrations.get(key);
  return paired === undefined ? key : (paired?.key ?? null);
}

/** Returns what was renamed, moved or removed between two configurations. */
export function* pairingOf(before: Config, after: Config): Interruptible<Pairing> {
  const uses = { before: yield* usesIn(before), after: yield* usesIn(after) };
  const paired = yield* pairReceivers(before, after, uses);
  const receivers = renamesOf(paired);
  const schedules = renamesOf(yield* pairSchedules(before, after, receivers, uses));
  const names = new Map([...receivers, ...schedules]);
  const pairedPolicies = yield* pairPolicies(before, after, names);
  const steps = new Map<string, StepPositions>();
  for (const [former, policy] of pairedPolicies) {
    yield;
    const positions = stepPositions(stepNames(former, names), stepNames(policy));
    if (positions !== undefined) steps.set(former.name, positions);
  }
  const integrations = new Map<string, PairedIntegration | null>();
  for (const receiver of before.receivers) {
    yield;
    const successor = paired.get(receiver);
    if (successor !== receiver) yield* pairIntegrations(receiver, successor, integrations);
  }
  return { receivers, schedules, policies: renamesOf(pairedPolicies), steps, integrations };
}

type Side = 'before' | 'after';

/**
 * Pairs the items of an old list with the items of a new list. Call `by` once for each kind of evidence, the strongest
 * first.
 */
class Pairs<Item> {
  readonly found = new Map<Item, Item>();
  readonly #unpaired: Readonly<Record<Side, Set<Item>>>;

  constructor(before: readonly Item[], after: readonly Item[]) {
    this.#unpaired = { before: new Set(before), after: new Set(after) };
  }

  /**
   * Pairs the still unpaired items for which `keysOf` returns a common key. Several items with the same key are paired
   * in list order.
   */
  *by(
    keysOf: (item: Item, side: Side) => readonly string[],
    accepts: (former: Item, item: Item) => boolean = () => true,
  ): Interruptible<void> {
    const { after, before } = this.#unpaired;
    if (before.size === 0 || after.size === 0) return;
    const byKey = new Map<string, Item[]>();
    // Add in reverse order, so that `pop` returns the first item of each key.
    for (const item of [...after].reverse()) {
      yield;
      for (const key of keysOf(item, 'after')) addToList(byKey, key, item);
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

interface Named {
  readonly name: string;
}

function renamesOf(pairs: ReadonlyMap<Named, Named>): Renames {
  const renamed = [...pairs].filter(([former, { name }]) => former.name !== name);
  return new Map(renamed.map(([former, { name }]) => [former.name, name]));
}

/**
 * For the old and the new configuration, maps each name to the routes, rotations, steps and fallbacks that refer to it.
 */
type Uses = Readonly<Record<Side, ReadonlyMap<string, readonly string[]>>>;

function* usesIn(config: Config): Interruptible<Uses[Side]> {
  const uses = new Map<string, string[]>();
  const routes: Route[] = [config.route];
  // This loop also visits the children that it appends.
  for (const route of routes) {
    yield addToList(uses, route.receiver, `route ${JSON.stringify(route.matchers)}`);
    for (const child of route.routes) routes.push(child);
  }
  for (const { fallback, name } of config.receivers)
    if (fallback !== undefined) addToList(uses, fallback.receiver, `fallback ${name}`);
  for (const { name, rotations } of config.schedules ?? []) {
    for (const [i, { people }] of rotations.entries())
      yield people.forEach((turn, k) =>
        peopleOfTurn(turn).forEach((person, place) =>
          addToList(uses, person, `shift ${i} ${k} ${place} ${name}`),
        ),
      );
  }
  for (const { name, steps } of config.escalations ?? []) {
    for (const [i, { notify }] of steps.entries())
      yield notify.forEach((each) => addToList(uses, each, `step ${i} ${name}`));
  }
  for (const list of uses.values()) {
    list.sort();
    yield;
  }
  return uses;
}

/**
 * Whether equal content under a different name really is a rename. It is not if either name is still used exactly as
 * before. For example, two people may have swapped their phones rather than their names.
 */
function isRename({ after, before }: Uses, former: Named, item: Named): boolean {
  return [former.name, item.name].every(
    (name) => !before.has(name) || before.get(name)?.join('\n') !== after.get(name)?.join('\n'),
  );
}

function* pairReceivers(
  before: Config,
  after: Config,
  uses: Uses,
): Interruptible<ReadonlyMap<Receiver, Receiver>> {
  const pairs = new Pairs(before.receivers, after.receivers);
  const destinations = {
    before: yield* destinationsOf(before.receivers),
    after: yield* destinationsOf(after.receivers),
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
  // Only a rename makes the API delete one name and create another name at once.
  const ofApi = { before: receiversOfApi(before), after: receiversOfApi(after) };
  yield* pairs.by((each, side) => (ofApi[side].has(each) ? [all(each, side)] : []));
  // No hand-over would page a new name that only steps use, so what was due to the old name must be kept.
  yield* pairs.by((each, side) => {
    const places = uses[side].get(each.name) ?? [];
    const isOnlyInSteps = places.length > 0 && places.every((place) => place.startsWith('step '));
    return isOnlyInSteps ? [[all(each, side), ...places].join('\n')] : [];
  });
  // Finally, pair receivers that were both renamed and edited, if they share a destination that no other receiver has.
  yield* pairs.by((each, side) => own(destinationKeysOf(each), side));
  return pairs.found;
}

function receiversOfApi(config: Config): ReadonlySet<Receiver> {
  return new Set(config.receivers.slice(fileConfigOf(config).receivers.length));
}

/**
 * Returns the destinations of a receiver as sorted strings. They include whether it is a person, so that a shared
 * destination never pairs a person with a plain receiver.
 */
function destinationKeysOf({ integrations, isPerson }: Receiver): readonly string[] {
  const kind = isPerson === true ? 'person' : 'receiver';
  return [...new Set(integrations.map((each) => `${kind} ${destinationOf(each)}`))].sort();
}

interface Destinations {
  /** All destinations of each receiver, joined into one string. */
  readonly all: ReadonlyMap<Receiver, string>;
  /** The number of receivers that have each joined string, and each single destination. */
  readonly owners: ReadonlyMap<string, number>;
}

function* destinationsOf(receivers: readonly Receiver[]): Interruptible<Destinations> {
  const all = new Map<Receiver, string>();
  const owners = new Map<string, number>();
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
): Interruptible<ReadonlyMap<OnCallSchedule, OnCallSchedule>> {
  const pairs = new Pairs(before, after);
  // Leave out the names of time intervals, because the same reload may rename them.
  const content = ({ rotations, zone }: OnCallSchedule, side: Side): string =>
    JSON.stringify([
      zone,
      rotations.map((each) => [
        each.people.map((turn) =>
          peopleOfTurn(turn)
            .map((name) => (side === 'before' ? newName(people, name) : name))
            .sort(),
        ),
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
  // Finally, pair schedules that were both renamed and edited, if the same steps notify them.
  yield* pairs.by((each, side) =>
    steps(each, side).length === 0 ? [] : [steps(each, side).join('\n')],
  );
  return pairs.found;
}

function stepNames({ steps }: EscalationPolicy, renames: Renames = new Map()): StepNames {
  return steps.map(({ notify }) => notify.map((name) => newName(renames, name)).sort());
}

function* pairPolicies(
  { escalations: before = [] }: Config,
  { escalations: after = [] }: Config,
  names: Renames,
): Interruptible<ReadonlyMap<EscalationPolicy, EscalationPolicy>> {
  const pairs = new Pairs(before, after);
  const notified = (policy: EscalationPolicy, side: Side): StepNames =>
    stepNames(policy, side === 'before' ? names : undefined);
  const content = (policy: EscalationPolicy, side: Side): string =>
    JSON.stringify([notified(policy, side), policy.steps.map(({ waitMs }) => waitMs)]);
  yield* pairs.by((each, side) => [content(each, side) + each.name]);
  yield* pairs.by((each, side) => [content(each, side)]);
  yield* pairs.by(({ name }) => [name]);
  // Finally, pair policies that were both renamed and edited, if their first steps notify the same names.
  yield* pairs.by((each, side) => [JSON.stringify(notified(each, side)[0] ?? [])]);
  return pairs.found;
}

/**
 * Pairs the integrations of the old receiver `former` with the integrations of the new `receiver`, and adds each
 * difference to `changed`. `receiver` is undefined if it was removed.
 */
function* pairIntegrations(
  former: Receiver,
  receiver: Receiver | undefined,
  changed: Map<string, PairedIntegration | null>,
): Interruptible<void> {
  const pairs = new Pairs<Integration>(former.integrations, receiver?.integrations ?? []);
  yield* pairs.by((each) => [`${each.afterMs ?? 0} ${destinationOf(each)}`]);
  yield* pairs.by((each) => [destinationOf(each)]);
  const withSameDestination = new Set(pairs.found.keys());
  yield* pairs.by(({ type }) => [type]);
  for (const each of former.integrations) {
    const formerKey = integrationKey(former.name, each);
    const paired = pairs.found.get(each);
    if (paired === undefined || receiver === undefined) {
      changed.set(formerKey, null);
      continue;
    }
    const key = integrationKey(receiver.name, paired);
    const hasNewDestination = !withSameDestination.has(each);
    if (key !== formerKey || hasNewDestination) changed.set(formerKey, { key, hasNewDestination });
  }
}
