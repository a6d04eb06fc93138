/** The result of converting an account: definitions, overrides, and what the report says about them. */

import type { Period } from './account.ts';
import type { Note, SubjectKind } from './notes.ts';

/** An item of the configuration, with the keys that the file has. */
export type Definition = { readonly name: string } & Readonly<Record<string, unknown>>;

/** The name in Tocsin of each item that is written, by the vendor's id. `team` is absent if no team is written. */
export type Names = Readonly<Record<Exclude<SubjectKind, 'team'>, ReadonlyMap<string, string>>> & {
  readonly team?: ReadonlyMap<string, string>;
};

export interface Override extends Period {
  readonly schedule: string;
  /** Everybody who is on call during the override. The list may be empty. */
  readonly people: readonly string[];
}

/** The first time at which a schedule puts other people on call than the vendor does. */
export interface Difference {
  readonly at: number;
  readonly vendor: readonly string[];
  readonly tocsin: readonly string[];
}

export interface Verdict {
  /** The schedule's name in Tocsin. */
  readonly schedule: string;
  readonly zone: string;
  /** The time that was compared. */
  readonly range: Period;
  /** How many shifts the vendor has in that time. */
  readonly shifts: number;
  /** Null if the translated rotations agree with the vendor. */
  readonly difference: Difference | null;
  /** Says why there is no translation, if there is none. */
  readonly untranslatable?: string;
}

/** Tells the user how to point one tool or job at Tocsin. */
export interface UrlChange {
  readonly kind: 'intake' | 'heartbeat';
  /** The name in Tocsin. */
  readonly name: string;
  /** The tool that sends the alerts of an intake. Absent for a heartbeat. */
  readonly tool?: string;
  readonly oldUrl: string;
  /** The path below Tocsin's address, with `KEY` in place of a key. */
  readonly path: string;
  /** Whether the tool needs a new key too. */
  readonly hasNewKey: boolean;
  readonly advice?: string;
}

export interface Conversion {
  /** The sections of the file for `tocsin definition apply`. */
  readonly definitions: Readonly<
    Record<
      'people' | 'time_intervals' | 'schedules' | 'escalations' | 'intakes' | 'heartbeats',
      readonly Definition[]
    >
  > & { readonly teams?: readonly Definition[] };
  readonly names: Names;
  /** The vendor's name of each item, by the section and by the item's name in Tocsin. */
  readonly vendorNames?: Readonly<
    Partial<Record<keyof Conversion['definitions'], ReadonlyMap<string, string>>>
  >;
  readonly overrides: readonly Override[];
  readonly verdicts: readonly Verdict[];
  readonly urlChanges: readonly UrlChange[];
  /** The keys of `global` that the configuration file needs before the people can be applied. */
  readonly globalKeys: readonly string[];
  /** The notes of the reader and of the writer. */
  readonly notes: readonly Note[];
}
