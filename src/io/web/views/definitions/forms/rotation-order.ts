/**
 * Moves and removes the items of a list, so that the same rotations stay on call together.
 *
 * The key `together` joins a rotation to the rotation before it. A *group* is a rotation without that key, and all
 * rotations that are joined to it. In any other list, each item is a group of its own.
 */

import { withKey } from '../editor/draft.ts';
import { isMap } from '../words.ts';

function isJoined(item: unknown): boolean {
  return isMap(item) && item['together'] === true;
}

function groupsOf<Item>(items: readonly Item[]): readonly (readonly Item[])[] {
  const starts = items.flatMap((item, i) => (i > 0 && isJoined(item) ? [] : i));
  return starts.map((start, i) => items.slice(start, starts[i + 1]));
}

/** Returns the item with or without the key `together`. */
function joined(item: unknown, isWanted: boolean): unknown {
  return isMap(item) && isJoined(item) !== isWanted
    ? withKey(item, 'together', isWanted || undefined)
    : item;
}

/** Returns the items that `isKept` selects. If a group loses its first rotation, the next rotation begins the group. */
export function keptItems(
  items: readonly unknown[],
  isKept: (position: number) => boolean,
): readonly unknown[] {
  let position = 0;
  return groupsOf(items).flatMap((group) =>
    group.filter(() => isKept(position++)).map((item, i) => joined(item, i > 0)),
  );
}

/**
 * Moves the item at `position` up, and returns the list and the item's new position. The first rotation of a group takes
 * its group along, past the whole group before it. Any other rotation moves within its group.
 */
export function movedUp(
  items: readonly unknown[],
  position: number,
): readonly [items: readonly unknown[], position: number] {
  const above = items[position - 1];
  const own = items[position];
  if (isJoined(own)) {
    const swapped = [joined(own, position > 1 && isJoined(above)), joined(above, true)];
    return [items.toSpliced(position - 1, 2, ...swapped), position - 1];
  }
  const passed = groupsOf(items.slice(0, position)).at(-1) ?? [];
  const [moved = []] = groupsOf(items.slice(position));
  const start = position - passed.length;
  const groups = [moved, passed].flatMap((group) => group.map((item, i) => joined(item, i > 0)));
  return [items.toSpliced(start, groups.length, ...groups), start];
}
