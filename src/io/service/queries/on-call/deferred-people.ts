/**
 * Rewrites the draft of a schedule, so that a new list of people applies from the next change of shifts.
 *
 * The edited rotation keeps its stored people, and ends with its running shift. A new rotation, its continuation,
 * starts then with the new people. If an earlier edit has already added a continuation, that rotation gets the change.
 */

import {
  isEmptyTurn,
  peopleOfTurn,
  type Rotation,
  type Turn,
} from '#commands/on-call/schedules.ts';
import { peopleOfShift, shiftNumber } from '#fold/alerting/on-call/schedules/schedules.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { endOfShift, isInChain, localTimeText } from './moved-shifts.ts';

export interface Deferral {
  /** The rotations to save, with the keys of the file. */
  readonly rotations: readonly object[];
  /** The earliest local time at which a new list of people applies. */
  readonly from: number;
}

/**
 * Returns the rewritten rotations, or null if no list of people needs to wait. `written` has the rotations of `draft`
 * with the keys of the file. `shown` is the present local time of the schedule.
 */
export function* deferNewPeople(
  stored: readonly Rotation[],
  draft: readonly Rotation[],
  written: readonly object[],
  shown: number,
): Interruptible<Deferral | null> {
  const formers = yield* pairRotations(stored, draft);
  const rewritten = written.map((each) => [each]);
  let from = Infinity;
  for (const [i, rotation] of draft.entries()) {
    yield;
    const former = formers.get(rotation);
    if (former === undefined || peopleKey(former) === peopleKey(rotation)) continue;
    if (!isRunning(former, shown) || !isRunning(rotation, shown)) continue;
    if (fillsRunningTurn(former, rotation, shown)) continue;
    const end = endOfShift(rotation, shown);
    const ending = { ...written[i], people: former.people, end: localTimeText(end) };
    if (end === rotation.end) {
      // Several rotations of a chain may have the same people and end together. Each is followed by its own continuation.
      const continuation = continuationOf({ ...former, end }, startingAt(draft, i));
      if (continuation === undefined) continue;
      const people = mergeEdits(former.people, continuation.people, rotation.people);
      const position = draft.indexOf(continuation);
      rewritten[i] = [ending];
      rewritten[position] = [{ ...written[position], people }];
    } else {
      const number = shiftNumber(former, shown);
      // If the running shift keeps its people anyway, the turns go on without a second rotation.
      if (keyOfShift(former, number) === keyOfShift(rotation, number)) continue;
      const next = nextPosition(former.people, number % former.people.length, rotation.people);
      const people = startingAt(rotation.people, next);
      // Without `together`, the continuation of a chain's first rotation would split the chain in two.
      const link = isInChain(rotation, draft) && { together: true };
      rewritten[i] = [ending, { ...written[i], people, start: ending.end, ...link }];
    }
    from = Math.min(from, end);
  }
  return from === Infinity ? null : { rotations: rewritten.flat(), from };
}

/**
 * Maps each rotation of the draft to the stored rotation from which it was edited. Rotations have no names and can be
 * reordered, so the most similar rotations are paired first. A rotation with a new start or shift length has no pair.
 */
function* pairRotations(
  stored: readonly Rotation[],
  draft: readonly Rotation[],
): Interruptible<ReadonlyMap<Rotation, Rotation>> {
  const pairs = new Map<Rotation, Rotation>();
  const unpaired = new Set(stored);
  const wholeKey = (each: Rotation): string => intervalsKey(each) + peopleKey(each);
  for (const detailsOf of [wholeKey, intervalsKey, peopleKey, () => '']) {
    const keys = new Map<Rotation, string>();
    for (const each of [...unpaired, ...draft]) {
      keys.set(each, `${each.start} ${each.shiftMs} ${detailsOf(each)}`);
      yield;
    }
    for (const rotation of draft) {
      yield;
      const former = [...unpaired].find((each) => keys.get(each) === keys.get(rotation));
      if (former === undefined || pairs.has(rotation)) continue;
      pairs.set(rotation, former);
      unpaired.delete(former);
    }
  }
  return pairs;
}

/** Returns the rotation that starts when `ending` ends, with the same time intervals and some of the same people. */
function continuationOf(ending: Rotation, rotations: readonly Rotation[]): Rotation | undefined {
  const people = new Set(ending.people.flat());
  return rotations.find(
    (each) =>
      each.start === ending.end &&
      intervalsKey(each) === intervalsKey(ending) &&
      each.people.flat().some((person) => people.has(person)),
  );
}

/**
 * Returns the position in `edited` of the turn that follows the running turn, which has the position `running` in
 * `former`. If the edit removes the running turn, the next turn of `former` that remains comes next.
 */
function nextPosition(former: readonly Turn[], running: number, edited: readonly Turn[]): number {
  const positions = new Map([...turnsById(edited).keys()].map((id, i) => [id, i]));
  const [own, ...later] = startingAt([...turnsById(former).keys()], running).map((id) =>
    positions.get(id),
  );
  return own === undefined ? (later.find((each) => each !== undefined) ?? 0) : own + 1;
}

/**
 * Combines two edits of the list `former`. The earlier edit has led to the list `continued`, and the present edit to the
 * list `edited`. The result has the additions and removals of both edits.
 */
function mergeEdits(
  former: readonly Turn[],
  continued: readonly Turn[],
  edited: readonly Turn[],
): readonly Turn[] {
  const old = turnsById(former);
  const earlier = turnsById(continued);
  const present = turnsById(edited);
  const merged = [...earlier.keys()].filter((id) => present.has(id) || !old.has(id));
  const ids = [...present.keys()];
  // If the present edit reorders people, they swap their places in the continuation in the same way.
  const isKept = (id: string): boolean => old.has(id) && earlier.has(id) && present.has(id);
  const reordered = ids.filter(isKept);
  const swaps = new Map([...old.keys()].filter(isKept).map((id, i) => [id, reordered[i]]));
  // An added turn goes before the turn that follows it in the edited list. The first turn follows the last.
  const added = new Map<string | undefined, string[]>();
  let follower = reordered[0];
  for (const id of ids.toReversed()) {
    if (isKept(id)) follower = id;
    else if (!old.has(id) && !earlier.has(id))
      added.set(follower, [id, ...(added.get(follower) ?? [])]);
  }
  return merged
    .map((id) => swaps.get(id) ?? id)
    .flatMap((id) => [...(added.get(id) ?? []), id])
    .concat(added.get(undefined) ?? [])
    .map((id) => present.get(id) ?? earlier.get(id) ?? []);
}

/** Gives each turn an id that it keeps in an edited list: its people, and how many earlier turns have the same people. */
function turnsById(turns: readonly Turn[]): ReadonlyMap<string, Turn> {
  const counts = new Map<string, number>();
  return new Map(
    turns.map((turn) => {
      const key = turnKey(turn);
      const count = counts.get(key) ?? 0;
      counts.set(key, count + 1);
      return [`${key} ${count}`, turn];
    }),
  );
}

function startingAt<Item>(items: readonly Item[], position: number): readonly Item[] {
  return [...items.slice(position), ...items.slice(0, position)];
}

/**
 * Whether an edit writes people into the empty turn that is running, or into a rotation that had nobody. Such an edit
 * applies at once, because waiting could prolong a gap. An edit that only moves the turns does not count.
 */
function fillsRunningTurn(former: Rotation, edited: Rotation, shown: number): boolean {
  if (former.people.every(isEmptyTurn)) return true;
  const isEmptyNow = (each: Rotation): boolean =>
    peopleOfShift(each, shiftNumber(each, shown)).length === 0;
  return former.people.length === edited.people.length && isEmptyNow(former) && !isEmptyNow(edited);
}

function isRunning({ end, start }: Rotation, shown: number): boolean {
  return start <= shown && shown < (end ?? Infinity);
}

function turnKey(turn: Turn): string {
  return JSON.stringify(peopleOfTurn(turn).toSorted());
}

function keyOfShift({ people }: Rotation, number: number): string {
  return turnKey(people[number % people.length] ?? []);
}

function peopleKey({ people }: Rotation): string {
  return people.map(turnKey).join();
}

function intervalsKey({ activeIntervals, muteIntervals }: Rotation): string {
  return JSON.stringify([activeIntervals, muteIntervals]);
}
