/** What a route takes from its parent. The reader of the file and the fold of definitions must agree on it. */

import type { Route } from './config.ts';

export type Inherited = Pick<
  Route,
  | 'receiver'
  | 'escalation'
  | 'groupBy'
  | 'groupByAll'
  | 'groupWaitMs'
  | 'groupIntervalMs'
  | 'repeatIntervalMs'
>;

/** What a route sets itself. An empty escalation is none, and `...` in `groupBy` means all labels. */
export type Overrides = Partial<Omit<Inherited, 'groupByAll'>>;

export function inherited(parent: Inherited, own: Overrides): Inherited {
  const groupByAll = own.groupBy?.includes('...') ?? parent.groupByAll;
  const escalation = own.escalation ?? parent.escalation ?? '';
  return {
    ...(escalation !== '' && { escalation }),
    receiver: own.receiver ?? parent.receiver,
    groupBy: groupByAll ? [] : (own.groupBy ?? parent.groupBy),
    groupByAll,
    groupWaitMs: own.groupWaitMs ?? parent.groupWaitMs,
    groupIntervalMs: own.groupIntervalMs ?? parent.groupIntervalMs,
    repeatIntervalMs: own.repeatIntervalMs ?? parent.repeatIntervalMs,
  };
}
