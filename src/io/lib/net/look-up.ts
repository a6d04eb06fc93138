/**
 * Looks up host names for outgoing connections, with the system's resolver and so with its hosts file.
 *
 * Promise: a name has one look-up at a time, however many connections wait for it. The resolver
 * cannot be cancelled, and libuv gives it half of the threads that also write the log, so a look-up
 * for each connection would queue without end behind a dead name server. An answer that was slow is
 * used at once the next time, while the name is looked up again.
 */

import dns, { type LookupAddress, type LookupOptions } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { TemporaryValues } from '../temporary-values.ts';

/** A healthy resolver answers sooner, and nothing of it is kept. */
const SLOW_MS = 500;

/** How long a slow answer is used: longer than the pause between two attempts or polls. */
const KEPT_MS = 5 * 60_000;

const NAMES_MAX = 1_024;

type Addresses = readonly LookupAddress[];
type Resolve = (name: string, options: LookupOptions) => Promise<Addresses>;

/** `now` is in milliseconds. */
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
  return (name, options, tell) => {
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
        if (options.all === true || first === undefined) tell(null, [...addresses]);
        else tell(null, first.address, first.family);
      },
      (error: NodeJS.ErrnoException) => tell(error, []),
    );
  };
}

/** For the option `lookup` of `net.connect`. */
export const lookUp: LookupFunction = sharedLookUp(
  (name, options) =>
    new Promise((resolve, reject) => {
      dns.lookup(name, { ...options, all: true }, (error, addresses) =>
        error === null ? resolve(addresses) : reject(error),
      );
    }),
  () => performance.now(),
);
