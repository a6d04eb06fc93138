/** The table of the allowances that are not full, or that remember a problem or a notice, keyed by the key of a person's integration. */

import { entries, type Table } from '../../store/table.ts';
import { keyed, section } from '../layout.ts';

/** How many messages an integration may still send singly and at once. Both times are log times. */
export interface Allowance {
  /** When the integration will have regained its whole allowance. */
  readonly fullAt: number;
  /** When the integration last sent a single message or a bundle. */
  readonly lastAt: number;
  /** Only for pages: the problems that the integration has named in the last hour, the oldest first. */
  readonly named?: readonly NamedProblem[];
  /** Only for pages: how long after `lastAt` a page without news leaves. Absent while that is a minute. */
  readonly pauseMs?: number;
}

export interface NamedProblem {
  /** A hash of the problem's key: see `bundles/problems.ts`. */
  readonly problem: string;
  readonly at: number;
}

/** An allowance that is absent is full. */
export interface Allowances {
  readonly pages?: Allowance;
  /** The allowance for quiet messages about alerts, and for resolutions. */
  readonly quiet?: Allowance;
  /** The id of the newest paced notice of each reason: see `notifications/paced-notices.ts`. */
  readonly notices?: { readonly acknowledged?: string; readonly reassigned?: string };
  /** When the row is removed, which is also the time of its timer in `foldTimers`. */
  readonly wakeAt: number;
}

export const ALLOWANCES = {
  ...keyed<Allowances>(),
  counted: 'with rows',
  section: section(
    'ALLOWANCES',
    ({ allowances }: { readonly allowances: Table<Allowances> }) => entries(allowances),
    [
      { title: 'INTEGRATION', cell: ([key]) => key },
      {
        title: 'FULL-AT',
        cell: ([, { pages, quiet }], timeText) =>
          timeText(Math.max(pages?.fullAt ?? 0, quiet?.fullAt ?? 0)),
      },
    ],
  ),
} as const;
