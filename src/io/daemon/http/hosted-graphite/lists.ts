/** Filters and paginates the lists of the Hosted Graphite API. */

import type { Context } from 'hono';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { HttpEnv } from '../env.ts';
import { invalid } from './form.ts';
import type { Item } from './items.ts';

const PAGE_SIZE_MAX = 100;

/** Returns the values of a query parameter that has several alternative names. Empty values are dropped. */
export function valuesOf(c: Context<HttpEnv>, ...names: readonly string[]): readonly string[] {
  return names.flatMap((name) => c.req.queries(name) ?? []).filter((value) => value !== '');
}

/** A filter: the wanted values of a field, and a function that returns an item's value or values for that field. */
type Filter<Each> = readonly [wanted: readonly unknown[], of: (item: Each) => unknown];

/** Returns the items that match at least one filter, or all items if no filter has a value. */
export function matchingAny<Each>(items: Iterable<Each>, filters: readonly Filter<Each>[]): Each[] {
  const used = filters.flatMap(([wanted, of]) => {
    const set = new Set(wanted);
    return set.size === 0 ? [] : [(item: Each) => [of(item)].flat().some((each) => set.has(each))];
  });
  return [...items].filter((item) => used.length === 0 || used.some((matches) => matches(item)));
}

/**
 * Sorts the items by name, and returns the page that the parameters `page` and `max` select. `next` is the number of
 * the next page, or false.
 */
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
