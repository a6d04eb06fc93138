/**
 * The valid names of series, and the normalized form of a name with tags.
 *
 * Promise: `cpu;host=a;dc=b` and `cpu;dc=b;host=a` are the same series, as is
 * `cpu{host="a",dc="b"}`, and so are `n2..a.b` and `n2.a.b`.
 * The rules for tags are Graphite's ("Graphite Tag Support", section Carbon); a tag twice
 * is refused because Graphite would silently keep either.
 */

import { LIMITS } from '../../commands/limits.ts';
import { withPlainDots } from '../../commands/series-path.ts';
import { compareStrings } from '../../projections/store/compare-strings.ts';

/** The name with plain dots and its tags sorted by key, or null for an invalid name. */
export function normalSeriesName(name: string): string | null {
  if (!isPrintable(name)) return null;
  const plain = withPlainDots(withCarbonTags(name));
  if (plain === '') return null;
  if (!plain.includes(';')) return plain;
  const [path = '', ...tags] = plain.split(';');
  if (path === '' || !tags.every((tag) => TAG.test(tag))) return null;
  const keys = tags.map(tagKey);
  if (new Set(keys).size < keys.length) return null;
  return [path, ...tags.sort((a, b) => compareStrings(tagKey(a), tagKey(b)))].join(';');
}

/**
 * The name of a series from a monitor: a series name, or an expression over several (a target, an
 * alias), which is used unchanged.
 */
export function monitorSeriesName(name: string): string | null {
  const normal = normalSeriesName(name);
  if (normal !== null) return normal;
  const plain = withPlainDots(name);
  return isPrintable(name) && plain !== '' && !plain.startsWith(';') ? plain : null;
}

/** One tag of OpenMetrics, whose value may have escaped quotes and backslashes. */
const QUOTED_TAG = /([^=;]+)="((?:\\["\\]|[^"\\;])+)"(?:,|$)/gy;

/** `cpu{host="a"}` as `cpu;host=a`. Carbon reads both, and keeps any other name with braces as it is. */
function withCarbonTags(name: string): string {
  const [, path, tags] = (name.endsWith('"}') && /^([^{;]+)\{([^{]+)\}$/.exec(name)) || [];
  if (path === undefined || tags === undefined) return name;
  const found = [...tags.matchAll(QUOTED_TAG)];
  if (found.map(([whole]) => whole).join('') !== tags) return name;
  const texts = found.map(([, key, value = '']) => `${key}=${value.replace(/\\(.)/g, '$1')}`);
  return [path, ...texts].join(';');
}

/** Whether a name can be stored and shown unchanged: non-empty text without control characters. */
function isPrintable(name: string): boolean {
  return name !== '' && name.length <= LIMITS.seriesName && !UNPRINTABLE.test(name);
}

/** Control, format, private-use and line-separator characters, and lone surrogates. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Co}\p{Cs}\p{Zl}\p{Zp}]/u;

/** A key of ASCII without `!`, `^` and `=`, and a value that does not start with `~`. */
const TAG = /^[^=!^\P{ASCII}]+=[^~]/u;

function tagKey(tag: string): string {
  return tag.slice(0, tag.indexOf('='));
}
