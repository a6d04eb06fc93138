/** The table of statistics on what each silence has withheld, keyed by the id of the silence. */

import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

export interface Withheld {
  /**
   * The number of alerts that the silence has withheld. An alert is counted again if it is withheld again after it has
   * dropped out of `latest`.
   */
  readonly alerts: number;
  /** The number of group decisions in which the silence withheld at least one alert. */
  readonly decisions: number;
  /**
   * The number of notifications that would have listed a withheld alert. Absent in rows from before reducer version 8.
   */
  readonly notifications?: number;
  readonly firstAt: number;
  readonly lastAt: number;
  /** The alerts that the silence withheld most recently, by fingerprint. */
  readonly latest: Readonly<Record<string, WithheldAlert>>;
}

export interface WithheldAlert {
  /** The alert's labels as a truncated string. They are copied here because the alert itself may be removed. */
  readonly labels: string;
  readonly firstAt: number;
  readonly lastAt: number;
}

/** The count is not printed when it is 0, because reducer versions before 5 store no rows here. */
export const WITHHELD = {
  ...keyed<Withheld>(),
  counted: 'with rows',
  section: section(
    'WITHHELD BY SILENCES',
    ({ withheld }: { readonly withheld: Table<Withheld> }) => entries(withheld),
    [
      { title: 'SILENCE', cell: ([id], _, names) => names.silence(id) },
      { title: 'ALERTS', cell: ([, { alerts }]) => String(alerts) },
      { title: 'DECISIONS', cell: ([, { decisions }]) => String(decisions) },
      { title: 'FIRST', cell: ([, { firstAt }], timeText) => timeText(firstAt) },
      { title: 'LAST', cell: ([, { lastAt }], timeText) => timeText(lastAt) },
    ],
  ),
} as const;
