/**
 * Decodes a large page of notifications one alert at a time. The page stores a copy of each alert's strings, which were
 * shared in memory. Decoding all copies at once could exceed the heap in which the state was folded.
 *
 * The result equals the result of `decodeCanonical`, provided that `share` returns an equal alert.
 */

import { MalformedCommand } from '#commands/schema.ts';
import { decodeCanonical } from '#log/codec.ts';
import { itemEnd, tokenBytes, tokenProblem } from '#log/tokens.ts';
import type { NotifiedAlert } from '#state/state.ts';

/** Throws {@link MalformedCommand}. */
export function decodeNotifications(
  bytes: Uint8Array,
  share: (alert: NotifiedAlert) => NotifiedAlert,
): object {
  const problem = tokenProblem(bytes, []);
  if (problem !== null) throw new MalformedCommand('bytes', problem);
  const alertOf = (item: Uint8Array): NotifiedAlert =>
    share(decodeCanonical(item) as NotifiedAlert);
  return mapOf(bytes, (row) =>
    mapOf(row, (field, name) =>
      name === 'alerts' ? Array.from(itemsOf(field), alertOf) : decodeCanonical(field),
    ),
  );
}

function mapOf(bytes: Uint8Array, decode: (value: Uint8Array, key: string) => unknown): object {
  const items = [...itemsOf(bytes)];
  const entries: (readonly [string, unknown])[] = [];
  for (let i = 0; i + 1 < items.length; i += 2) {
    const key = String(decodeCanonical(items[i] as Uint8Array));
    entries.push([key, decode(items[i + 1] as Uint8Array, key)]);
  }
  return Object.fromEntries(entries);
}

/** Yields the encoded items of a list, or the keys and values of a map. `bytes` must have passed `tokenProblem`. */
function* itemsOf(bytes: Uint8Array): Generator<Uint8Array> {
  for (let at = tokenBytes(bytes, 0); at < bytes.length;) {
    const end = itemEnd(bytes, at);
    yield bytes.subarray(at, end);
    at = end;
  }
}
