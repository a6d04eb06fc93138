/** The table of the codes that verify a person's new channel, keyed by the person's name. No row contains a code. */

import type { IssueCode } from '#commands/on-call/channel-codes.ts';
import { keyed } from '../layout.ts';

/** The newest code of a person. */
export interface ChannelCode extends Omit<IssueCode, 'kind' | 'person'> {
  /** The log times at which the person's recent codes were issued, oldest first. The last time is this code's time. */
  readonly issuedAt: readonly number[];
  /** The ids of the tries of this code that count. */
  readonly attempts: readonly string[];
}

export const CHANNEL_CODES = {
  ...keyed<ChannelCode>(),
  counted: 'with rows',
  section: null,
} as const;
