/**
 * Validates and normalizes series names.
 *
 * `cpu;host=a;dc=b`, `cpu;dc=b;host=a` and `cpu{host="a",dc="b"}` are the same series, and so are `n2..a.b` and
 * `n2.a.b`. Tags follow Graphite's rules ("Graphite Tag Support", section Carbon). A name with the same tag twice is
 * rejected, because Graphite would silently keep one of the two.
 */

import { normalizeDots } from '#commands/input/series-path.ts';
import { LIMITS } from '#commands/limits.ts';
import { compareStrings } from '#state/store/compare-strings.ts';

/** Returns the name without redundant dots and with its tags sorted by key, or null if the name is invalid. */
export function normalSeriesName(name: string): string | null {
  if (!isPrintable(name)) return null;
  const plain = normalizeDots(withCarbonTags(name));
  if (plain === '') return null;
  if (!plain.includes(';')) return plain;
  const [path = '', ...tags] = plain.split(';');
  if (path === '' || !tags.every((tag) => TAG.test(tag))) return null;
  const keys = tags.map(tagKey);
  if (new Set(keys).size < keys.length) return null;
  return [path, ...tags.sort((a, b) => compareStrings(tagKey(a), tagKey(b)))].join(';');
}

/**
 * Like {@link normalSeriesName}, for a name that a monitor reports. Such a name may also be a Graphite function call or
 * an alias, which is accepted even if it does not parse as a tagged name.
 */
export function monitorSeriesName(name: string): string | null {
  const normal = normalSeriesName(name);
  if (normal !== null) return normal;
  const plain = normalizeDots(name);
  return isPrintable(name) && plain !== '' && !plain.startsWith(';') ? plain : null;
}

/** Matches one tag in OpenMetrics syntax. Its value may contain escaped quotes and backslashes. */
const QUOTED_TAG = /([^=;]+)="((?:\\["\\]|[^"\\;])+)"(?:,|$)/gy;

/** Converts `cpu{host="a"}` to `cpu;host=a`, as carbon does. Any other name with braces is returned unchanged. */
function withCarbonTags(name: string): string {
  const [, path, tags] = (name.endsWith('"}') && /^([^{;]+)\{([^{]+)\}$/.exec(name)) || [];
  if (path === undefined || tags === undefined) return name;
  const found = [...tags.matchAll(QUOTED_TAG)];
  if (found.map(([whole]) => whole).join('') !== tags) return name;
  const texts = found.map(([, key, value = '']) => `${key}=${value.replace(/\\(.)/g, '$1')}`);
  return [path, ...texts].join(';');
}

/** Whether a name can be stored and shown unchanged: it is not empty or too long, and has no unprintable character. */
function isPrintable(name: string): boolean {
  return name !== '' && name.length <= LIMITS.seriesName && !UNPRINTABLE.test(name);
}

/** Control, format, private-use and line-separator characters, and lone surrogates. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Co}\p{Cs}\p{Zl}\p{Zp}]/u;

/** A valid tag has an ASCII key without `!`, `^` or `=`, and a value that does not start with `~`. */
const TAG = /^[^=!^\P{ASCII}]+=[^~]/u;

function tagKey(tag: string): string {
  return tag.slice(0, tag.indexOf('='));
}
