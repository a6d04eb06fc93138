/** The table of acknowledgements, keyed by the fingerprint of the alert. A row is removed when its alert resolves. */

import type { Statement } from '#commands/on-call/acks.ts';
import { entries, type Table } from '../../store/table.ts';
import type { LastStep } from '../groups.ts';
import { keyed, section } from '../layout.ts';

export interface Ack extends Statement {
  readonly at: number;
  /**
   * When the acknowledgement expires, which is also the time of its timer in `foldTimers`; 0 if it lasts until the
   * alert resolves.
   */
  readonly expiresAt: number;
  /**
   * Present if the author gave a duration. The acknowledgement then applies again if the alert resolves and soon fires
   * again: see `on-call/dips.ts`.
   */
  readonly outlastsDips?: true;
  /**
   * How far the alert had escalated, with one item for each policy. If a person asks for the next step, the escalation
   * continues from there. Absent if no step was taken.
   */
  readonly lastSteps?: readonly LastStep[];
  /** Present if a hold has acknowledged the alert in the name of `author`. `expiresAt` is then the end of the hold. */
  readonly isHeld?: true;
  /** The acknowledged alert that the leader has found this held alert to be like. Its hold covers this alert. */
  readonly heldLike?: string;
  /** The former author, if `author` has taken the alert over. */
  readonly takenFrom?: string;
}

export const ACKS = {
  ...keyed<Ack>(),
  counted: 'with rows',
  section: section('ACKNOWLEDGEMENTS', ({ acks }: { readonly acks: Table<Ack> }) => entries(acks), [
    { title: 'ALERT', cell: ([fingerprint], _, names) => names.alert(fingerprint) },
    { title: 'AUTHOR', cell: ([, ack]) => ack.author },
    { title: 'AT', cell: ([, ack], timeText) => timeText(ack.at) },
    { title: 'EXPIRES', cell: ([, ack], timeText) => timeText(ack.expiresAt) },
    { title: 'COMMENT', cell: ([, ack]) => ack.comment },
  ]),
} as const;
