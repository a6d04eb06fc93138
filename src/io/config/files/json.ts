/** Converts settings to JSON with sorted keys, so that equal settings are equal strings in the log. */

import { isFields, Scalar, type Value } from '#base/schema/tree.ts';
import { compareStrings } from '#state/store/compare-strings.ts';

/** Returns JSON in which the keys of every object are sorted by their UTF-16 units. */
export function jsonOf(value: unknown): string {
  return JSON.stringify(value, (_, inner: unknown) => {
    if (typeof inner !== 'object' || inner === null || Array.isArray(inner)) return inner;
    const entries = Object.entries(inner).sort(([a], [b]) => compareStrings(a, b));
    return entries.reduce<Record<string, unknown>>(
      (sorted, [key, each]) => {
        sorted[key] = each;
        return sorted;
      },
      Object.create(null) as Record<string, unknown>,
    );
  });
}

/**
 * Converts a tree of the file to plain values. A scalar becomes a number only if that number prints exactly as it was
 * written. So `-100123` becomes a number, while `007` and `1e3` remain strings, and no key or token is altered.
 */
export function plainOf(value: Value): unknown {
  if (value === null) return null;
  if (value instanceof Scalar) return plainScalar(value);
  if (isFields(value)) {
    const plain = Object.create(null) as Record<string, unknown>;
    for (const [key, each] of Object.entries(value)) plain[key] = plainOf(each);
    return plain;
  }
  return value.map(plainOf);
}

function plainScalar({ text, plain }: Scalar): unknown {
  if (!plain) return text;
  if (text === 'true' || text === 'false') return text === 'true';
  return String(Number(text)) === text && Number.isFinite(Number(text)) ? Number(text) : text;
}
