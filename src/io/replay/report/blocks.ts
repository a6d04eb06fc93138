/** The building blocks of a report that all formats share: sections with tables, sentences and diffs. */

import type { LaneGroup } from './lanes.ts';
import type { Tick } from './times.ts';

export type Tone = 'good' | 'bad' | 'warn' | 'soft';

/** The parts of a whole, such as the stages of a notification's latency. */
export interface Shares {
  readonly title: string;
  /** Each `fraction` is relative to the largest total in the table's column. */
  readonly parts: readonly { readonly name: string; readonly fraction: number }[];
}

export type Cell =
  | string
  | { readonly text: string; readonly tone?: Tone; readonly shares?: Shares };

export interface Table {
  readonly kind: 'table';
  readonly columns: readonly string[];
  readonly rows: readonly (readonly Cell[])[];
  /** A sentence about the rows that are left out; empty if none are. */
  readonly more: string;
}

export type Block =
  | Table
  | { readonly kind: 'text'; readonly text: string; readonly tone?: Tone }
  | { readonly kind: 'code'; readonly text: string }
  /** Text written by a user. Its line breaks are kept. */
  | { readonly kind: 'notes'; readonly text: string }
  /** Collapsed at first, if the format supports it. */
  | { readonly kind: 'details'; readonly title: string; readonly blocks: readonly Block[] }
  | { readonly kind: 'diff'; readonly lines: readonly string[] };

export interface Section {
  readonly id: string;
  readonly title: string;
  readonly blocks: readonly Block[];
}

export interface Figure {
  readonly name: string;
  readonly value: string;
  readonly note: string;
  readonly tone: Tone;
}

/** The content of a report, ready to be printed in any format. */
export interface Sheet {
  readonly title: string;
  /** The start, the end and the length of the range. */
  readonly subtitle: string;
  readonly figures: readonly Figure[];
  readonly ticks: readonly Tick[];
  readonly lanes: readonly LaneGroup[];
  readonly sections: readonly Section[];
  readonly footer: string;
}
