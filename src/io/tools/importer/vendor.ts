/** What the importer needs to know of a vendor, and what the vendor's reader gets in return. */

import type { z } from 'zod';
import type { Account, Period } from './account.ts';
import type { Gaps } from './source/gaps.ts';

export interface Vendor {
  /** The name of the subcommand. */
  readonly name: 'opsgenie' | 'pagerduty' | 'oncall';
  /** The name that people know. */
  readonly title: string;
  /** The addresses of the vendor's API, as a hint for `--api-url`. */
  readonly urlHint: string;
  /** Returns why an address is not this vendor's API, if the address alone shows that. Otherwise returns null. */
  readonly problemOfUrl?: (url: URL) => string | null;
  /** Where to get a token that can read everything, as a hint after a refusal. */
  readonly tokenHint: string;
  /** The vendor's rate limit. The importer sends no more than this. */
  readonly requestsPerMinute: number;
  readonly headers: (token: string) => Readonly<Record<string, string>>;
  /**
   * Reads the account. It runs in the same way against the vendor and against saved responses, so its requests may depend
   * only on `source.year` and on earlier responses.
   */
  readonly read: (source: Source) => Promise<Account>;
}

export type Query = Readonly<Record<string, string | readonly string[]>>;

/** Serves GET requests from the vendor or from saved responses. A failure rejects with {@link ImportFailure}. */
export interface Source {
  /** The year for which schedules are verified. It begins at the whole minute at which the fetch first started. */
  readonly year: Period;
  /** Knows what could not be read. The requests of a reader must not depend on it, because a fetch does not fill it. */
  readonly gaps: Pick<Gaps, 'isHidden' | 'leaveOut'>;
  /**
   * Returns the response, parsed by `schema`. `target` is a path below the API's address, or the vendor's link to a next
   * page. Only the path and the query of a link are used, so the token never goes to another host.
   */
  get<T>(schema: z.ZodType<T>, target: string, query?: Query): Promise<T>;
  /**
   * Like `get`, but returns null if the vendor refuses the request, if the response does not fit, or if an earlier
   * version has not saved a response. Use it for everything that an import can do without, and write a note.
   */
  getIfAllowed<T>(schema: z.ZodType<T>, target: string, query?: Query): Promise<T | null>;
  /** Calls `read` for each item, a few at a time, and shows the progress under `title`. Keeps the order of the items. */
  each<Item, T>(
    title: string,
    items: readonly Item[],
    read: (item: Item) => Promise<T>,
  ): Promise<readonly T[]>;
}

/** Ends an import. The message says what went wrong and how to go on, and never contains the token. */
export class ImportFailure extends Error {
  /** Whether the same command may succeed later, as after a timeout. */
  readonly isTemporary: boolean;

  constructor(message: string, isTemporary = false) {
    super(message);
    this.isTemporary = isTemporary;
  }
}
