/**
 * Keyboard shortcuts. A view registers its keys with {@link useKeys}. The help dialog lists all registered keys, so
 * every key is documented.
 */

import { signal } from '@preact/signals';
import { useLayoutEffect, useRef } from 'preact/hooks';

export interface Shortcut {
  /** One key such as `j`, `Escape` or `?`, a sequence of two such as `g a`, or `Ctrl+K`, which Cmd+K runs too. */
  readonly keys: string;
  /** The description in the help dialog, such as `Next alert`. */
  readonly does: string;
  readonly run: (event: KeyboardEvent) => void;
}

export interface ShortcutGroup {
  readonly title: string;
  readonly shortcuts: readonly Shortcut[];
}

/** The active shortcuts, the newest last. */
export const shortcutGroups = signal<readonly ShortcutGroup[]>([]);

/** The maximum time between the two keys of a sequence. */
const PAIR_MS = 1_200;
let first = '';
let firstAt = 0;

/**
 * Activates shortcuts while the component is mounted. A key always calls the `run` of the latest render, so `run` may
 * use that render's values.
 */
export function useKeys(title: string, shortcuts: readonly Shortcut[]): void {
  const newest = useRef(shortcuts);
  newest.current = shortcuts;
  // A layout effect registers the keys at once. With a normal effect, a key pressed before the next frame would be
  // lost.
  useLayoutEffect(() => {
    const group: ShortcutGroup = {
      title,
      shortcuts: shortcuts.map((each, index) => ({
        ...each,
        run: (event) => newest.current[index]?.run(event),
      })),
    };
    shortcutGroups.value = [...shortcutGroups.peek(), group];
    return () => {
      shortcutGroups.value = shortcutGroups.peek().filter((each) => each !== group);
    };
  }, [title, shortcuts.map(({ keys }) => keys).join()]);
}

addEventListener('keydown', (event) => {
  // A browser's autofill sends an event that has no key.
  if (event.altKey || event.defaultPrevented || !event.key) return;
  const hasControl = event.ctrlKey || event.metaKey;
  if (hasControl ? event.shiftKey : isTyping(event.target)) return;
  if (document.querySelector('dialog[open]') !== null) return;
  const key = hasControl ? `Ctrl+${event.key.toUpperCase()}` : event.key;
  const pair = event.timeStamp - firstAt < PAIR_MS ? `${first} ${key}` : '';
  const all = shortcutGroups.peek().flatMap(({ shortcuts }) => shortcuts);
  const found =
    all.findLast(({ keys }) => keys === pair) ?? all.findLast(({ keys }) => keys === key);
  first = key;
  firstAt = event.timeStamp;
  if (found === undefined) return;
  event.preventDefault();
  firstAt = 0;
  found.run(event);
});

function isTyping(target: EventTarget | null): boolean {
  return (
    target instanceof HTMLElement &&
    target.matches('input:not([type=checkbox]), textarea, select, [contenteditable]')
  );
}
