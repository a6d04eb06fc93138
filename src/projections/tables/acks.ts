/** Acknowledgements by the fingerprint of their alert. A row ends with the occurrence of its alert. */

import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

export interface Ack {
  readonly author: string;
  readonly comment: string;
  readonly at: number;
  /** Its time in `foldTimers`; 0 if it lasts until the alert resolves. */
  readonly expiresAt: number;
  /** Present if its author gave it a duration: see `on-call/dips.ts`. */
  readonly outlastsDips?: true;
}

export const ACKS = {
  ...keyed<Ack>(),
  counted: 'with rows',
  section: section('ACKNOWLEDGEMENTS', ({ acks }: { readonly acks: Table<Ack> }) => entries(acks), [
    { title: 'FINGERPRINT', cell: ([fingerprint]) => fingerprint },
    { title: 'AUTHOR', cell: ([, ack]) => ack.author },
    { title: 'AT', cell: ([, ack], timeText) => timeText(ack.at) },
    { title: 'EXPIRES', cell: ([, ack], timeText) => timeText(ack.expiresAt) },
    { title: 'COMMENT', cell: ([, ack]) => ack.comment },
  ]),
} as const;
