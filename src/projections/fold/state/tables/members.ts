/** The table of the cluster's members, keyed by node id. It also has the most recently removed members. */

import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

export interface Member {
  readonly name: string;
  readonly peer: string;
  readonly http: string;
  readonly version: string;
  readonly reducersMax: number;
  readonly configHash: string;
  /** When the member was first recorded in the log. */
  readonly since: number;
  /** True once the member was removed. It can never rejoin under this id. */
  readonly removed: boolean;
  /** When the member was removed, or 0. */
  readonly removedAt: number;
}

/** A single node that was never part of a cluster has no rows here, so a count of 0 is not printed. */
export const MEMBERS = {
  ...keyed<Member>(),
  counted: 'with rows',
  section: section(
    'MEMBERS',
    ({ members }: { readonly members: Table<Member> }) => entries(members),
    [
      { title: 'NAME', cell: ([, { name }]) => name },
      { title: 'PEER', cell: ([, { peer }]) => peer },
      { title: 'VERSION', cell: ([, { version }]) => version },
      { title: 'JOINED', cell: ([, { since }], timeText) => timeText(since) },
      { title: 'REMOVED', cell: ([, { removedAt }], timeText) => timeText(removedAt) },
      { title: 'ID', cell: ([id]) => id },
    ],
  ),
} as const;
