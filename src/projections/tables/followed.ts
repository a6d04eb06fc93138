/** The notifications that a service has accepted, and whose status the leader polls; by notification id. */

import type { Receipt } from '../../commands/delivery.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

/** With this many rows, a further accepted notification is not followed, and stays unconfirmed. */
export const FOLLOWED_MAX = 4_096;

export interface Followed {
  readonly acceptedAt: number;
  /** Names the message at the service. Absent if the answer of the service had no id. */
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
