/**
 * The connection on which the server reports changes. Views do not use it directly: they read with
 * `useData`, which reads again after each reported change.
 *
 * Promise: no change is missed after a lost connection, and the page knows when its data may be
 * outdated.
 */

import { computed, effect, signal } from '@preact/signals';
import type { AppliedEvent, Changed } from '../../../api/events.ts';
import { withQuery } from './address.ts';
import { learnAccess } from './access.ts';
import { credentials } from './credentials.ts';
import { readEvents, type ServerEvent } from './event-stream.ts';
import { answered } from './request.ts';

export type Topic = keyof Changed;

/** A running server sends an event at least every 5 seconds. */
const SILENT_MS = 15_000;
/** A hidden page closes its connection, because a browser has only six for each host. */
const HIDDEN_MS = 20_000;
const RETRY_MS = 2_000;

const state = signal<'connecting' | 'live' | 'broken'>('connecting');
const last = signal<AppliedEvent | null>(null);
/** Epoch milliseconds by the clock of this browser. */
const heardAt = signal(0);

/** The newest data from the server, or null before the first. */
export const applied = computed(() => last.value);

/** `live`; `connecting` for the first time; `broken`: the shown data may be outdated. */
export const connection = computed(() => state.value);

/** When data last arrived from the server, by the clock of this browser; 0 before that. */
export const lastHeard = computed(() => heardAt.value);

type Listener = (changed: Changed | null) => void;
const listeners = new Set<Listener>();

/** Calls `listener` after each change, with null when everything may have changed. */
export function onChange(listener: Listener): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

let source: AbortController | null = null;
/** Whether an event has come on the present connection. */
let hasHeard = false;
let silence: ReturnType<typeof setTimeout> | undefined;
let hiding: ReturnType<typeof setTimeout> | undefined;

/** Connects to the server for as long as the page is open. */
export function follow(): void {
  // A new sign-in starts a new connection.
  effect(() => {
    if (credentials.value !== 'good') return;
    void connect();
    announce(null);
  });
  document.addEventListener('visibilitychange', () => {
    clearTimeout(hiding);
    if (document.hidden) hiding = setTimeout(disconnect, HIDDEN_MS);
    else if (source === null) void connect();
  });
  addEventListener('online', reconnect);
}

/** Resolves when the connection has ended, and the next one is scheduled. */
async function connect(): Promise<void> {
  disconnect();
  const own = new AbortController();
  source = own;
  hasHeard = false;
  expectMore();
  const path = withQuery('tocsin/v1/events', { after: last.peek()?.index });
  try {
    const headers = { Accept: 'text/event-stream' };
    const stream = await answered(path, { headers }, own.signal);
    void learnAccess();
    await readEvents(stream, (event) => {
      if (!own.signal.aborted) take(event);
    });
  } catch {
    // The connection is lost; the code below sets that status.
  }
  if (own.signal.aborted) return;
  state.value = 'broken';
  clearTimeout(silence);
  if (credentials.peek() === 'good') silence = setTimeout(reconnect, RETRY_MS);
}

function take({ data, name }: ServerEvent): void {
  if (name === 'applied') hear(JSON.parse(data) as AppliedEvent);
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

function hear(next: AppliedEvent): void {
  const before = last.peek();
  const isFirst = !hasHeard;
  hasHeard = true;
  last.value = next;
  heardAt.value = Date.now();
  state.value = 'live';
  expectMore();
  // Data of another cluster at the same address replaces all earlier data.
  const isOther = before !== null && before.clusterId !== next.clusterId;
  // Data that was read before this stream opened may be outdated, and no event says so.
  announce(isOther || isFirst ? null : next.changed);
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
