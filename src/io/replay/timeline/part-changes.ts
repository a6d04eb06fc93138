/**
 * Says in a person's words how the parts of a definition have changed: its rotations, steps, members and channels. The
 * settings of a channel or a monitor may hold secrets, so only their keys are named.
 */

import { listText } from '#base/lib/text/message-words.ts';
import type { Integration } from '#commands/config/config.ts';
import { labelPairs, type Labels } from '#commands/labels.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { peopleOfTurn, type Rotation } from '#commands/on-call/schedules.ts';
import { settingsOf } from '#state/config/settings.ts';
import { optionalDuration, rotationKeys } from '../file-keys.ts';

/** The most names that one phrase lists. Further names are only counted. */
const NAMED_MAX = 8;

type Phrases = readonly string[];
type Fields = Readonly<Record<string, unknown>>;
type Step = EscalationPolicy['steps'][number];

/** For each field that has its own wording, the function that describes the difference between two of its values. */
export const PART_CHANGES: Readonly<Record<string, (before: never, after: never) => Phrases>> = {
  rotations: rotationChanges,
  steps: stepChanges,
  integrations: channelChanges,
  people: (before: Phrases, after: Phrases) => nameChanges(before, after, 'the members'),
  settings: (before: string, after: string) =>
    keyChanges(settingsOf({ settings: before }), settingsOf({ settings: after }), 'the setting '),
  annotations: (before?: Labels, after?: Labels) =>
    keyChanges(fieldsOf(before), fieldsOf(after), 'the annotation '),
  params: () => ['new params'],
  parts: () => ['new times'],
  text: () => ['new text'],
  key: () => ['new key'],
};

function rotationChanges(before: readonly Rotation[], after: readonly Rotation[]): Phrases {
  const turnsText = ({ people }: Rotation): string =>
    names(people.map((turn) => peopleOfTurn(turn).join(' + ') || 'nobody'));
  return itemChanges(before, after, [({ start }) => start, () => ''], {
    added: (now, number) =>
      `added rotation ${number} from ${rotationKeys(now).start}, with ${turnsText(now)}`,
    removed: (old, number) => `removed rotation ${number}, with ${turnsText(old)}`,
    changed(old, now, number) {
      const of = after.length === 1 ? '' : ` of rotation ${number}`;
      const ofPeople = nameChanges(old.people.flat(), now.people.flat(), `the turns${of}`);
      const isReordered = ofPeople.length === 0 && textOf(old.people) !== textOf(now.people);
      const a: Fields = rotationKeys(old);
      const b: Fields = rotationKeys(now);
      // The form of the turns moves the start to the running shift. That alone changes no shift.
      const isRestarted = ofPeople.length > 0 && (now.start - old.start) % now.shiftMs === 0;
      const keys = changedKeys(a, b).filter(
        (key) => key !== 'people' && !(key === 'start' && isRestarted),
      );
      const valueText = (value: unknown): string =>
        [value ?? []].flat().map(String).join(', ') || 'none';
      return [
        ...(isReordered ? [`the turns${of} are now ${turnsText(now)}`] : ofPeople),
        ...keys.map(
          (key) =>
            `${key} ${valueText(a[key])} → ${valueText(b[key])}${after.length === 1 ? '' : ` in rotation ${number}`}`,
        ),
      ];
    },
  });
}

function stepChanges(before: readonly Step[], after: readonly Step[]): Phrases {
  const waitText = ({ waitMs }: Step): string => optionalDuration(waitMs) ?? 'the repeat_interval';
  return itemChanges(before, after, [({ notify }) => notify, () => ''], {
    added: ({ notify }, number) => `added step ${number}, which notifies ${names(notify)}`,
    removed: ({ notify }, number) => `removed step ${number}, which notified ${names(notify)}`,
    changed: (old, now, number) => [
      ...nameChanges(old.notify, now.notify, `step ${number}`),
      ...(old.waitMs === now.waitMs
        ? []
        : [`step ${number} now waits ${waitText(now)} instead of ${waitText(old)}`]),
    ],
  });
}

function channelChanges(before: readonly Integration[], after: readonly Integration[]): Phrases {
  const keysOf = (each: Integration): Fields => ({
    ...settingsOf(each),
    send_resolved: each.sendResolved,
    send_acknowledged: each.sendAcknowledged,
    after: each.afterMs,
    urgency: each.urgency,
  });
  const title = ({ position, type }: Integration): string => `the channel ${type}[${position}]`;
  return itemChanges(
    before,
    after,
    [({ settings, type }) => [type, settings], ({ type }) => type],
    {
      added: (now) => `added ${title(now)}`,
      removed: (old) => `removed ${title(old)}`,
      changed: (old, now) =>
        keyChanges(keysOf(old), keysOf(now), 'the setting ').map(
          (each) => `${each} in ${title(now)}`,
        ),
    },
  );
}

/** Words the changes of one kind of item. `number` is the position of the item, counted from 1. */
interface Wording<Item> {
  readonly added: (now: Item, number: number) => string;
  readonly removed: (old: Item, number: number) => string;
  readonly changed: (old: Item, now: Item, number: number) => Phrases;
}

/** Compares two lists of items without names. Equal items are paired first, and then the items that agree in each of the `traits`. */
function itemChanges<Item>(
  before: readonly Item[],
  after: readonly Item[],
  traits: readonly ((item: Item) => unknown)[],
  { added, changed, removed }: Wording<Item>,
): Phrases {
  const unpaired = new Map(before.entries());
  const formers = new Map<number, Item>();
  for (const traitOf of [(item: Item) => item, ...traits]) {
    const positions = new Map<string | undefined, number[]>();
    for (const [i, item] of unpaired) {
      const trait = textOf(traitOf(item));
      if (positions.get(trait)?.push(i) === undefined) positions.set(trait, [i]);
    }
    for (const [i, item] of after.entries()) {
      const position = formers.has(i) ? undefined : positions.get(textOf(traitOf(item)))?.shift();
      if (position === undefined) continue;
      formers.set(i, before[position] as Item);
      unpaired.delete(position);
    }
  }
  return [
    ...Array.from(unpaired, ([i, old]) => removed(old, i + 1)),
    ...after.flatMap((now, i) => {
      const old = formers.get(i);
      return old === undefined ? added(now, i + 1) : changed(old, now, i + 1);
    }),
  ];
}

function nameChanges(before: Phrases, after: Phrases, place: string): Phrases {
  const old = new Set(before);
  const now = new Set(after);
  const added = [...now].filter((name) => !old.has(name));
  const removed = [...old].filter((name) => !now.has(name));
  return [
    ...(added.length === 0 ? [] : [`added ${names(added)} to ${place}`]),
    ...(removed.length === 0 ? [] : [`removed ${names(removed)} from ${place}`]),
  ];
}

function keyChanges(before: Fields, after: Fields, noun: string): Phrases {
  return changedKeys(before, after).map((key) => {
    const verb =
      before[key] === undefined ? 'added' : after[key] === undefined ? 'removed' : 'changed';
    return `${verb} ${noun}${key.replace(/_ms$/, '')}`;
  });
}

function changedKeys(before: Fields, after: Fields): Phrases {
  return Object.keys({ ...after, ...before }).filter(
    (key) => textOf(before[key]) !== textOf(after[key]),
  );
}

function fieldsOf(labels: Labels = []): Fields {
  return Object.fromEntries(labelPairs(labels));
}

function names(all: Phrases): string {
  return listText(all.slice(0, NAMED_MAX), all.length);
}

/**
 * Returns JSON with sorted keys, because a configuration from a snapshot has its keys in a different order than one
 * from the log.
 */
export function textOf(value: unknown): string | undefined {
  return JSON.stringify(value, (_, each: unknown) => {
    if (typeof each !== 'object' || each === null || Array.isArray(each)) return each;
    return Object.fromEntries(Object.entries(each).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}
