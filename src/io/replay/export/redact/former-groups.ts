/**
 * Finds a former group in the redacted state. A former group has lost its route in a reload, and only waits to notify
 * resolutions. Its redacted key cannot be computed, because the reload numbers such groups in an order that depends on
 * their names.
 */

import type { Group, State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { entries } from '#state/store/table.ts';
import type { Pseudonyms } from './pseudonyms.ts';

/** Returns the key in `redacted` of each former group of `original`, by its original key. */
export function redactedFormerKeys(
  original: State,
  redacted: State,
  names: Pseudonyms,
): ReadonlyMap<string, string | undefined> {
  const keysBySignature = new Map<string, string[]>();
  for (const [key, group] of formerGroupsOf(redacted))
    addToList(keysBySignature, signatureOf(group), key);
  // Groups of several routes can have the same signature. Each of them takes its own redacted group.
  const take = (group: Group): string | undefined =>
    keysBySignature.get(signatureOf(group, names))?.shift();
  return new Map(formerGroupsOf(original).map(([key, group]) => [key, take(group)]));
}

function formerGroupsOf({ groups }: State): readonly (readonly [string, Group])[] {
  return [...entries(groups)]
    .filter(([, { formerIntervalMs }]) => formerIntervalMs !== undefined)
    .sort(([a], [b]) => compareStrings(a, b));
}

/** Returns a text that says whom the group notifies of which alerts, and when. With `names`, the text has pseudonyms. */
function signatureOf(group: Group, names?: Pseudonyms): string {
  const { departed = [], formerIntervalMs, labels, nextFlush, owed, receiver, told } = group;
  const integrations = (record: object): readonly string[] =>
    Object.keys(record)
      .map((key) => names?.integration(key) ?? key)
      .sort();
  return JSON.stringify([
    names?.of('receiver', receiver) ?? receiver,
    names?.labels(labels) ?? labels,
    departed.map((key) => names?.fingerprint(key) ?? key).sort(),
    [told, owed].map(integrations),
    [nextFlush, formerIntervalMs],
  ]);
}
