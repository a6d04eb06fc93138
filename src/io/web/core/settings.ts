/**
 * The settings that this browser stores for its user: the theme, the time zone and the author's name. None of them is a
 * secret.
 */

import { effect, signal, type Signal } from '@preact/signals';

const KEY = 'tocsin.';

/**
 * Returns a signal whose value is persisted in the browser. A stored value that is not in `allowed` is replaced by
 * `initial`.
 */
export function persistedSignal<T extends string>(
  name: string,
  initial: T,
  allowed?: readonly T[],
): Signal<T> {
  const stored = readStored(KEY + name) as T | null;
  const isGood = stored !== null && (allowed?.includes(stored) ?? true);
  const setting = signal(isGood ? stored : initial);
  effect(() => writeStored(KEY + name, setting.value));
  return setting;
}

/** The colour scheme. `auto` follows the operating system. */
export const theme = persistedSignal('theme', 'auto', ['auto', 'light', 'dark'] as const);

export const zone = persistedSignal('zone', 'local', ['local', 'utc'] as const);

/** The name under which this user creates silences and other changes. */
export const author = persistedSignal<string>('author', '');

effect(() => {
  if (theme.value === 'auto') delete document.documentElement.dataset['theme'];
  else document.documentElement.dataset['theme'] = theme.value;
});

/** Returns a stored setting, or null. If the browser denies storage, settings last only while the page is open. */
function readStored(key: string): string | null {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

function writeStored(key: string, value: string): void {
  try {
    localStorage.setItem(key, value);
  } catch {
    // The browser denies storage, so the setting lasts only while the page is open.
  }
}
