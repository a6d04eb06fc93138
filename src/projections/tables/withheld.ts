/** What each silence has withheld, by the id of the silence. */

import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

export interface Withheld {
  /**
   * Alerts that it has withheld. An alert counts again when it is withheld again after it was
   * dropped from `latest`.
   */
  readonly alerts: number;
  /** Decisions in which it withheld an alert; each is about one group. */
  readonly decisions: number;
  /** Notifications that would have named a withheld alert. Absent in a row from before version 8. */
  readonly notifications?: number;
  readonly firstAt: number;
  readonly lastAt: number;
  /** The alerts that it withheld last, by fingerprint. */
  readonly latest: Readonly<Record<string, WithheldAlert>>;
}

export interface WithheldAlert {
  /** Its labels as text, truncated: the alert itself may be removed. */
  readonly labels: string;
  readonly firstAt: number;
  readonly lastAt: number;
}

/** Versions of the fold before 5 keep none, so a count of 0 is left out. */
export const WITHHELD = {
  ...keyed<Withheld>(),
  counted: 'with rows',
  section: section(
    'WITHHELD BY SILENCES',
    ({ withheld }: { readonly withheld: Table<Withheld> }) => entries(withheld),
    [
      { title: 'SILENCE', cell: ([id]) => id },
      { title: 'ALERTS', cell: ([, { alerts }]) => String(alerts) },
      { title: 'DECISIONS', cell: ([, { decisions }]) => String(decisions) },
      { title: 'FIRST', cell: ([, { firstAt }], timeText) => timeText(firstAt) },
      { title: 'LAST', cell: ([, { lastAt }], timeText) => timeText(lastAt) },
    ],
  ),
} as const;
