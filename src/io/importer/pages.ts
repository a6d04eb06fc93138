/** Reads a list whose pages each link to the next page. The `Source` ends the import if the links never end. */

import type { z } from 'zod';
import type { Query, Source } from './vendor.ts';

export interface Page<T> {
  readonly items: readonly T[];
  /** The link to the next page. The last page has none. */
  readonly next: string | null | undefined;
}

/** Returns the schema that reads one page of a vendor's list, whose items fit `item`. */
type PageSchema = <T>(item: z.ZodType<T>) => z.ZodType<Page<T>>;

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

/** Returns the functions that read the lists of one vendor. */
export function listReaders(pageOf: PageSchema): ListReaders {
  return {
    list: async (source, item, path, query) => {
      const schema = pageOf(item);
      return withLaterPages(source, schema, await source.get(schema, path, query));
    },
    listIfAllowed: async (source, item, path, query) => {
      const schema = pageOf(item);
      const first = await source.getIfAllowed(schema, path, query);
      return first && withLaterPages(source, schema, first);
    },
  };
}

async function withLaterPages<T>(
  source: Source,
  schema: z.ZodType<Page<T>>,
  first: Page<T>,
): Promise<T[]> {
  const pages = [first];
  for (let page = first; page.next; pages.push(page)) page = await source.get(schema, page.next);
  return pages.flatMap(({ items }) => items);
}
