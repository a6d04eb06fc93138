/** What all of PagerDuty's REST routes have in common: references, times, zones and pages. */

import { z } from 'zod';
import { isZoneName } from '#base/lib/time/zone-database.ts';
import { uniqueBy } from '#state/store/collections.ts';
import type { Member } from '../account.ts';
import { audited, type Audited } from '../fields.ts';
import type { Note } from '../notes.ts';
import { itemsThatFit } from '../pagination.ts';
import type { Teams } from '../teams.ts';
import type { Query, Source } from '../vendor.ts';

/** One run of the reader. Each part of the reader adds to `notes` and `teams`. */
export interface Reading {
  readonly source: Source;
  readonly notes: Note[];
  readonly teams: Teams;
}

export const text = z.string().nullish();
export const number = z.number().nullish();

/** A time in ISO 8601, parsed into epoch milliseconds. */
export const time = z.string().transform(Date.parse).pipe(z.number('expected a time'));

/** A list that counts as empty if it is absent or null. */
export function listOf<T>(item: z.ZodType<T>): z.ZodType<T[]> {
  return z
    .array(item)
    .nullish()
    .transform((items) => items ?? []);
}

/** The fields that an item has in common with a reference to the item. */
export const reference = z.object({ id: z.string(), type: text, name: text, summary: text });

export type Reference = z.infer<typeof reference>;

/** The field `teams` of an item. Teams decide no page, so the item is still imported if the field has another form. */
export const teams = listOf(reference.transform(named)).catch([]);

/** Like `audited`, with the harmless fields that any item of PagerDuty may have. */
export function auditedItem<T extends object>(
  title: string,
  schema: z.ZodType<T>,
  harmless = '',
): z.ZodType<T & Audited> {
  return audited(title, schema, `summary self html_url deleted_at teams privilege ${harmless}`);
}

export function named({ id, name, summary }: Reference): Member {
  return { id, name: name || summary || id };
}

export function pathTo(collection: string, { id }: { readonly id: string }): string {
  return `${collection}/${encodeURIComponent(id)}`;
}

const PAGE_SIZE = 100;

/** PagerDuty refuses a request whose `offset` and `limit` add up to more than this. */
const MAX_LISTED = 10_000;

interface List<T> {
  readonly path: string;
  /** The field of the answer that holds the items. */
  readonly field: string;
  readonly item: z.ZodType<T>;
  readonly query?: Query;
}

/** Reads all pages of a list. Returns null if the list is optional, and the plan or the token lacks it. */
export async function readList<T extends Reference>(
  { source, notes }: Reading,
  { path, field, item, query }: List<T>,
  need: 'required' | 'optional',
): Promise<T[] | null> {
  const schema = z.object({ [field]: z.array(z.unknown()), more: z.boolean().nullish() });
  const items: unknown[] = [];
  const result = (): T[] => uniqueBy(itemsThatFit(source, item, path, items), ({ id }) => id);
  while (items.length < MAX_LISTED) {
    const limit = Math.min(PAGE_SIZE, MAX_LISTED - items.length);
    const paging = { ...query, limit: String(limit), offset: String(items.length) };
    const page =
      need === 'optional' && items.length === 0
        ? await source.getIfAllowed(schema, path, paging)
        : await source.get(schema, path, paging);
    if (page === null) return null;
    const found = page[field] as unknown[];
    items.push(...found);
    if (page['more'] !== true) return result();
    if (found.length === 0) break;
  }
  notes.push({
    level: 'action',
    text: 'PagerDuty has more items in these lists than it hands out. The remaining items are not imported, so add them by hand.',
    subject: null,
    detail: `${path}, after ${items.length} items`,
  });
  return result();
}

/** Older schedules name their zone as Ruby on Rails does. This table has the names that are not the city of a zone. */
const RAILS_NAMES: Readonly<Record<string, string>> = {
  'America/New_York': 'Eastern Time (US & Canada)',
  'America/Chicago': 'Central Time (US & Canada)',
  'America/Denver': 'Mountain Time (US & Canada)',
  'America/Los_Angeles': 'Pacific Time (US & Canada)',
  'America/Halifax': 'Atlantic Time (Canada)',
  'America/Phoenix': 'Arizona',
  'America/Juneau': 'Alaska',
  'America/Sao_Paulo': 'Brasilia',
  'Pacific/Honolulu': 'Hawaii',
  'Pacific/Auckland': 'Wellington',
  'Europe/London': 'Edinburgh',
  'Europe/Zurich': 'Bern',
  'Europe/Kyiv': 'Kyiv',
  'Africa/Johannesburg': 'Pretoria',
  'Asia/Kolkata': 'Chennai|Kolkata|Mumbai|New Delhi',
  'Asia/Shanghai': 'Beijing',
  'Asia/Tokyo': 'Osaka|Sapporo',
  'Australia/Sydney': 'Canberra',
};

/** Returns the IANA name of a zone that PagerDuty names, or null if the zone is unknown. */
export function ianaZone(name: string): string | null {
  if (isZoneName(name)) return name;
  const city = `/${name.replaceAll(' ', '_')}`;
  return (
    Object.entries(RAILS_NAMES).find(([, names]) => names.split('|').includes(name))?.[0] ??
    Intl.supportedValuesOf('timeZone').find((zone) => zone.endsWith(city)) ??
    null
  );
}
