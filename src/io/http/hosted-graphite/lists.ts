/** The filters and pages of lists. */

import type { Context } from 'hono';
import { compareStrings } from '../../../projections/store/compare-strings.ts';
import type { HttpEnv } from '../env.ts';
import { invalid } from './form.ts';
import type { Item } from './items.ts';

const PAGE_SIZE_MAX = 100;

/** The values of a parameter under any of its names. An empty one is no filter. */
export function valuesOf(c: Context<HttpEnv>, ...names: readonly string[]): readonly string[] {
  return names.flatMap((name) => c.req.queries(name) ?? []).filter((value) => value !== '');
}

/** The wanted values of a field, and those that an item has. */
type Filter<Each> = readonly [wanted: readonly unknown[], of: (item: Each) => unknown];

/** The items that match any filter; all if none has a value. */
export function matchingAny<Each>(items: Iterable<Each>, filters: readonly Filter<Each>[]): Each[] {
  const used = filters.flatMap(([wanted, of]) => {
    const set = new Set(wanted);
    return set.size === 0 ? [] : [(item: Each) => [of(item)].flat().some((each) => set.has(each))];
  });
  return [...items].filter((item) => used.length === 0 || used.some((matches) => matches(item)));
}

/** The page that the query names, in the order of names. */
export function pageOf<Each extends Item>(
  c: Context<HttpEnv>,
  items: readonly Each[],
): { readonly page: readonly Each[]; readonly next: number | false } {
  const number = countOf(c, 'page', 1, Infinity);
  const size = countOf(c, 'max', PAGE_SIZE_MAX, PAGE_SIZE_MAX);
  const sorted = items.toSorted((a, b) => compareStrings(a.name, b.name));
  const page = sorted.slice((number - 1) * size, number * size);
  return { page, next: number * size < items.length && number + 1 };
}

function countOf(c: Context<HttpEnv>, name: string, absent: number, max: number): number {
  const [text = String(absent)] = valuesOf(c, name);
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= max) return Number(text);
  throw invalid(name, `must be a whole number from 1${max === Infinity ? '' : ` to ${max}`}`);
}
