/**
 * The part of a `Source` that is the same for the vendor and for saved responses. It gives each request one spelling,
 * limits the number of requests, and reads items a few at a time.
 */

import type { z } from 'zod';
import { withCommas } from '#base/lib/text/counted.ts';
import { MINUTE_MS, YEAR_MS } from '#base/lib/time/durations.ts';
import { ImportFailure, type Query, type Source, type Vendor } from '../vendor.ts';
import { Gaps } from './gaps.ts';

/** How many requests are under way at once. More would gain little, because the vendor's rate limit sets the pace. */
export const CONCURRENT_MAX = 4;
/** An import fails after this many requests. An account with 2,000 people needs about 10,000. */
const REQUESTS_MAX = 200_000;
/** An import fails after following this many links to a next page of one list. Such links loop, or never end. */
const PAGES_MAX = 2_000;

/** Tells the user how an import is going. */
export interface Progress {
  /** Reports that `done` of `total` items have been read. */
  count(title: string, done: number, total: number): void;
  say(line: string): void;
}

/** Where the responses come from. A request is a path below the address of the API, with its query. */
export interface VendorResponses {
  readonly apiUrl: string;
  readonly fetchedAt: number;
  readonly gaps?: Gaps;
  /** Returns the parsed response. Returns null only if `mayBeRefused` is set and there is no usable response. */
  parsed<T>(schema: z.ZodType<T>, request: string, mayBeRefused: boolean): Promise<T | null>;
}

/** Returns the address to which requests are appended: `url` without its query, its final slash and the API's version. */
export function apiUrlOf(vendor: Pick<Vendor, 'name'>, url: URL): string {
  const version = vendor.name === 'oncall' ? /\/api(?:\/v1)?$/ : /\/v\d$/;
  return url.origin + withoutFinalSlash(url.pathname).replace(version, '');
}

export function sourceOver(answers: VendorResponses, progress?: Progress): Source {
  const requests = new Requests(answers.apiUrl);
  const from = answers.fetchedAt - (answers.fetchedAt % MINUTE_MS);
  return {
    year: { from, to: from + YEAR_MS },
    gaps: answers.gaps ?? new Gaps(),
    get: async <T>(schema: z.ZodType<T>, target: string, query?: Query) =>
      (await answers.parsed(schema, requests.add(target, query), false)) as T,
    getIfAllowed: async (schema, target, query) =>
      answers.parsed(schema, requests.add(target, query), true),
    each: (title, items, read) =>
      readEach(items, read, (done) => progress?.count(title, done, items.length)),
  };
}

class Requests {
  /** The path in the address of the API, such as `/oncall`. It may be empty. */
  readonly #prefix: string;
  /** For each path that the reader has asked for, how many links to a next page of that path were followed. */
  readonly #pagesByPath = new Map<string, number>();
  #count = 0;

  constructor(apiUrl: string) {
    this.#prefix = withoutFinalSlash(new URL(apiUrl).pathname);
  }

  /** Counts a request, and returns its path and query. `target` is a path, or the vendor's link to a next page. */
  add(target: string, query: Query = {}): string {
    const isLink = /^https?:\/\//i.test(target);
    const url = URL.parse(isLink ? target : `http://vendor/${target.replace(/^\//, '')}`);
    if (url === null) throw new ImportFailure(`the link to a next page is no URL: ${target}`);
    for (const [name, values] of Object.entries(query)) {
      url.searchParams.delete(name);
      for (const value of [values].flat()) url.searchParams.append(name, value);
    }
    const path = isLink ? this.#pathOfLink(url.pathname) : url.pathname;
    const list = withoutFinalSlash(path);
    const pages = (this.#pagesByPath.get(list) ?? 0) + (isLink ? 1 : 0);
    this.#pagesByPath.set(list, pages);
    if (pages > PAGES_MAX) {
      throw new ImportFailure(
        `the list ${list} does not end: after ${withCommas(PAGES_MAX)} pages, its link to the next page still leads to ${path}${url.search}`,
      );
    }
    if (++this.#count > REQUESTS_MAX) {
      throw new ImportFailure(
        `the import does not end: it has made ${withCommas(REQUESTS_MAX)} requests, the last for ${path}`,
      );
    }
    return path + url.search;
  }

  /**
   * Removes the prefix from the path of a link. Behind a reverse proxy, a link may have another prefix than `--api-url`
   * or none. So the result is the longest end of the path that the reader has asked for before, as the first page.
   */
  #pathOfLink(path: string): string {
    for (const { index } of path.matchAll(/\/(?=.)/g)) {
      if (this.#pagesByPath.has(withoutFinalSlash(path.slice(index)))) return path.slice(index);
    }
    return path.startsWith(`${this.#prefix}/`) ? path.slice(this.#prefix.length) : path;
  }
}

/** Calls `read` for each item, a few at a time. After a failure, it begins no further item. */
async function readEach<Item, T>(
  items: readonly Item[],
  read: (item: Item) => Promise<T>,
  onDone: (done: number) => void,
): Promise<readonly T[]> {
  const results: T[] = [];
  // All workers take from this one generator. A worker that fails closes the generator for the others too.
  const waiting = (function* () {
    yield* items.entries();
  })();
  let done = 0;
  if (items.length > 0) onDone(done);
  const work = async (): Promise<void> => {
    for (const [i, item] of waiting) {
      results[i] = await read(item);
      onDone(++done);
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_MAX }, work));
  return results;
}

function withoutFinalSlash(path: string): string {
  return path.replace(/\/+$/, '');
}
