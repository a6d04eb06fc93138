/**
 * Looks up host names for outgoing connections. It uses the system's resolver, so the hosts file applies.
 *
 * All connections that wait for the same name share one lookup. A lookup cannot be cancelled, and libuv lets lookups
 * occupy half of the threads that also write the log. With one lookup per connection, a dead name server would cause an
 * endless queue.
 *
 * If a lookup was slow, its result is cached. The next connection uses the cached result at once, while the name is
 * looked up again in the background.
 */

import dns, { type LookupAddress, type LookupOptions } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { TemporaryValues } from '../temporary-values.ts';

/** Only the result of a lookup that took longer than this is cached. A healthy resolver is faster. */
const SLOW_MS = 500;

/** How long the result of a slow lookup is cached. This exceeds the pause between two attempts or polls. */
const KEPT_MS = 5 * 60_000;

const NAMES_MAX = 1_024;

type Addresses = readonly LookupAddress[];
type Resolve = (name: string, options: LookupOptions) => Promise<Addresses>;

/** Wraps `resolve` with the sharing and caching described above. `now` returns milliseconds. */
export function sharedLookUp(resolve: Resolve, now: () => number): LookupFunction {
  const running = new Map<string, Promise<Addresses>>();
  const slow = new TemporaryValues<Addresses>(NAMES_MAX);
  const ask = async (key: string, name: string, options: LookupOptions): Promise<Addresses> => {
    const startedAt = now();
    try {
      const addresses = await resolve(name, options);
      slow.forget(key);
      if (now() - startedAt > SLOW_MS) slow.keep(key, addresses, now() + KEPT_MS);
      return addresses;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOTFOUND') slow.forget(key);
      throw error;
    }
  };
  return (name, options, respond) => {
    const key = `${name} ${options.family ?? 0}`;
    let answer = running.get(key);
    if (answer === undefined) {
      running.set(key, (answer = ask(key, name, options)));
      const end = (): boolean => running.delete(key);
      answer.then(end, end);
    }
    Promise.resolve(slow.get(key, { now }) ?? answer).then(
      (addresses) => {
        const [first] = addresses;
        if (options.all === true || first === undefined) respond(null, [...addresses]);
        else respond(null, first.address, first.family);
      },
      (error: NodeJS.ErrnoException) => respond(error, []),
    );
  };
}

/** The function to pass as the `lookup` option of `net.connect`. */
export const lookUp: LookupFunction = sharedLookUp(
  (name, options) =>
    new Promise((resolve, reject) => {
      dns.lookup(name, { ...options, all: true }, (error, addresses) =>
        error === null ? resolve(addresses) : reject(error),
      );
    }),
  () => performance.now(),
);
