/**
 * Maintains the event stream on which the server reports changes. Views do not use it directly: they call `useData`,
 * which reloads after each reported change.
 *
 * No change is missed after a lost connection, and the page knows when its data may be outdated.
 */

import { computed, effect, signal } from '@preact/signals';
import type { AppliedEvent, Changed } from '#service/api/events.ts';
import { loadAccess } from './access.ts';
import { resource, serverPath } from './api.ts';
import { credentials } from './credentials.ts';
import { readEvents, type ServerEvent } from './event-stream.ts';
import { fetchResponse, hasAnswered } from './request.ts';

export type Topic = keyof Changed;

/**
 * The connection counts as broken after this much silence. A running server sends an event at least every 5 seconds.
 */
const SILENT_MS = 15_000;
/**
 * A page that is hidden for this long closes its connection, because a browser has only six connections for each host.
 */
const HIDDEN_MS = 20_000;
const RETRY_MS = 2_000;

const state = signal<'connecting' | 'live' | 'broken'>('connecting');
const last = signal<AppliedEvent | null>(null);
/** When the last event arrived, in epoch milliseconds on this browser's clock. */
const heardAt = signal(0);

/** The latest `applied` event from the server, or null before the first. */
export const applied = computed(() => last.value);

/** The troubles of the member that serves this page. */
export const ownTroubles = computed(() => last.value?.troubles);

/**
 * The state of the connection. It is `connecting` only before the first event. `broken` means that the data on the page
 * may be outdated.
 */
export const connection = computed(() => state.value);

/** When the last event arrived, in epoch milliseconds on this browser's clock. 0 before the first event. */
export const lastHeard = computed(() => heardAt.value);

type Listener = (changed: Changed | null) => void;
const listeners = new Set<Listener>();

/**
 * Calls `listener` after each change, with null if everything may have changed. Returns a function that removes the
 * listener.
 */
export function onChange(listener: Listener): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

let source: AbortController | null = null;
/** Whether an event has arrived on the current connection. */
let hasHeard = false;
let silence: ReturnType<typeof setTimeout> | undefined;
let hiding: ReturnType<typeof setTimeout> | undefined;

/** Opens the event stream, and keeps it open for the lifetime of the page. */
export function followChanges(): void {
  // A new sign-in starts a new connection.
  effect(() => {
    if (credentials.value === 'good') {
      void connect();
      announce(null);
    } else if (hasAnswered.peek()) {
      // A proxy leaves an open stream alone when its session ends, but the views can no longer follow the events.
      disconnect();
      state.value = 'broken';
    }
  });
  document.addEventListener('visibilitychange', () => {
    clearTimeout(hiding);
    if (document.hidden) hiding = setTimeout(disconnect, HIDDEN_MS);
    else if (source === null) reconnect();
  });
  addEventListener('online', reconnect);
}

/** Opens one connection and reads its events. When the connection ends, schedules the next attempt and resolves. */
async function connect(): Promise<void> {
  disconnect();
  const own = new AbortController();
  source = own;
  const openedAt = Date.now();
  hasHeard = false;
  expectMore();
  const path = serverPath(resource('/events', { query: { after: last.peek()?.index } }));
  try {
    const headers = { Accept: 'text/event-stream' };
    const stream = await fetchResponse(path, { headers }, own.signal);
    void loadAccess();
    await readEvents(stream, (event) => {
      if (!own.signal.aborted) onEvent(event);
    });
    // The server ends the stream when the user's access changes. Ask again before saying that it does not answer.
    if (!own.signal.aborted && Date.now() - openedAt > RETRY_MS) return void connect();
  } catch {
    // The connection was lost. The code below marks it as broken and schedules a retry.
  }
  if (own.signal.aborted) return;
  state.value = 'broken';
  clearTimeout(silence);
  if (credentials.peek() === 'good') silence = setTimeout(reconnect, RETRY_MS);
}

function onEvent({ data, name }: ServerEvent): void {
  if (name === 'applied') onApplied(JSON.parse(data) as AppliedEvent);
  if (name === 'reload') announce(null);
}

function disconnect(): void {
  clearTimeout(silence);
  source?.abort();
  source = null;
}

function reconnect(): void {
  if (!document.hidden && credentials.peek() === 'good') void connect();
}

function onApplied(next: AppliedEvent): void {
  const before = last.peek();
  const isFirst = !hasHeard;
  hasHeard = true;
  last.value = next;
  heardAt.value = Date.now();
  state.value = 'live';
  expectMore();
  // A different cluster now answers at this address, so all earlier data is invalid.
  const isOther = before !== null && before.clusterId !== next.clusterId;
  // Reload everything after the first event too. Data that was loaded before this stream opened may be outdated, and no
  // event would say so.
  announce(isOther || isFirst ? null : next.changed);
  // The configuration says which person the user is, and which teams the user belongs to.
  if (next.changed.config) void loadAccess();
}

function announce(changed: Changed | null): void {
  for (const listener of listeners) listener(changed);
}

function expectMore(): void {
  clearTimeout(silence);
  silence = setTimeout(() => {
    state.value = 'broken';
    reconnect();
  }, SILENT_MS);
}
