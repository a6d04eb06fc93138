/**
 * Remembers the keys that this page has just saved, so that it can show each key once. The server never returns a key.
 * The keys are only in memory, and are forgotten when the user leaves the view that shows them.
 */

import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { IntakeStatus } from '#service/api/definitions.ts';
import type { Tool } from './tools.ts';

interface NewKey {
  readonly key: string;
  /** The tool that the user has chosen, if the user has chosen a tool. */
  readonly tool?: Tool | undefined;
  /** The status of the intake under its old key. Its event and its refusal say nothing about the new key. */
  readonly before?: IntakeStatus | undefined;
}

/** The new keys, by the name of their intake. */
export const newKeys = signal<ReadonlyMap<string, NewKey>>(new Map());

/** The heartbeat that this page has just saved with a new key. */
export const newHeartbeatKey = signal<{ readonly name: string; readonly key: string } | null>(null);

export function rememberKey(intake: string, key: NewKey): void {
  newKeys.value = new Map(newKeys.peek()).set(intake, key);
}

/** Forgets all new keys when the calling component leaves the page. */
export function useKeysOnce(): void {
  useEffect(() => () => void (newKeys.value = new Map()), []);
  useEffect(() => () => void (newHeartbeatKey.value = null), []);
}
