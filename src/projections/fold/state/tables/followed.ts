/**
 * The table of notifications that a service has accepted and whose status the leader polls, keyed by notification id.
 */

import type { Receipt } from '#commands/notifications/delivery.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

/**
 * The most notifications whose status is polled at once. Beyond that, an accepted notification is not polled and stays
 * unconfirmed.
 */
export const FOLLOWED_MAX = 4_096;

export interface Followed {
  readonly acceptedAt: number;
  /** Identifies the message at the service. Absent if the service's response had no id. */
  readonly receipt?: Receipt;
}

export const FOLLOWED = {
  ...keyed<Followed>(),
  counted: 'with rows',
  section: section(
    'FOLLOWED NOTIFICATIONS',
    ({ followed }: { readonly followed: Table<Followed> }) => entries(followed),
    [
      { title: 'ID', cell: ([id]) => id },
      { title: 'ACCEPTED', cell: ([, { acceptedAt }], timeText) => timeText(acceptedAt) },
    ],
  ),
} as const;
