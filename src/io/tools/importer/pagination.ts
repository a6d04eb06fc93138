/**
 * Reads the lists of a vendor. An item that does not fit is reported and left out. If each page links to the next page,
 * the `Source` ends the import when the links never end.
 */

import type { z } from 'zod';
import { isObject } from '#base/lib/text/json-values.ts';
import { parseBody } from './source/response.ts';
import type { Query, Source } from './vendor.ts';

export interface ListPage {
  readonly items: readonly unknown[];
  /** The link to the next page. The last page has none. */
  readonly next: string | null | undefined;
}

/** `Refused` is the result if the vendor refuses the list. It is `never` if a refusal ends the import. */
type ReadList<Refused> = <T>(
  source: Source,
  item: z.ZodType<T>,
  path: string,
  query?: Query,
) => Promise<T[] | Refused>;

interface ListReaders {
  /** Reads all pages of the list at `path`. */
  readonly list: ReadList<never>;
  /** Like `list`, but returns null if the vendor has no such list for this plan, or if the token may not read it. */
  readonly listIfAllowed: ReadList<null>;
}

/** Returns the functions that read the lists of one vendor. `schema` reads one page. */
export function listReaders(schema: z.ZodType<ListPage>): ListReaders {
  const withLaterPages = async (source: Source, first: ListPage): Promise<unknown[]> => {
    const pages = [first];
    for (let page = first; page.next; pages.push(page)) page = await source.get(schema, page.next);
    return pages.flatMap(({ items }) => items);
  };
  return {
    list: async (source, item, path, query) => {
      const first = await source.get(schema, path, query);
      return itemsThatFit(source, item, path, await withLaterPages(source, first));
    },
    listIfAllowed: async (source, item, path, query) => {
      const first = await source.getIfAllowed(schema, path, query);
      return first && itemsThatFit(source, item, path, await withLaterPages(source, first));
    },
  };
}

/** Parses the items of the list at `path`, and reports each item that does not fit. */
export function itemsThatFit<T>(
  source: Source,
  item: z.ZodType<T>,
  path: string,
  listed: readonly unknown[],
): T[] {
  return listed.flatMap((body, index) => {
    const parsed = parseBody(item, { body });
    if (parsed.ok) return [parsed.value];
    const { id, name, username } = isObject(body) ? body : {};
    const known = [name, username, id].find((each) => typeof each === 'string');
    source.gaps.leaveOut(
      `item ${index + 1} of ${path}${known ? ` ("${known}")` : ''}: ${parsed.message}`,
    );
    return [];
  });
}
