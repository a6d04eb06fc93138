/**
 * Splits the row of a group into shares, one for each group to which its alerts move.
 *
 * Each share has the past notifications, held digests and escalation that concern its alerts. Exactly one share is the
 * primary share. It alone gets what cannot be split: the owed notifications, the receipts and the departed alerts.
 */

import type { Group, LastNotified, UncertainDelivery } from '#state/state.ts';
import { addToList, mapValues } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { withUncertain } from '../notifications/uncertain-deliveries.ts';
import { filterRecord, withPart } from '../on-call/group-parts.ts';
import { owedSteps, withDoubts } from './notified.ts';

export interface Share {
  /** The old row, reduced to the alerts of this share. */
  readonly group: Group;
  readonly isPrimary: boolean;
  /**
   * The integrations that this share must notify again, because their undelivered escalation step went to the primary
   * share.
   */
  readonly stepsDue: readonly string[];
}

/** Returns the share for a group that is not split: the whole row, as the primary share. */
export function wholeShare(group: Group): Share {
  return { group, isPrimary: true, stepsDue: [] };
}

/** Returns the Alertmanager group key that the group's notifications carry. */
export function sentText({ formerText, text }: Group): string {
  return formerText ?? text;
}

/**
 * Splits a group into shares, keyed by new group. `targets` maps fingerprints to the keys of their new groups. All
 * other alerts go to the primary share, whose group is `primaryKey`.
 */
export function* sharesOf(
  tx: Transaction,
  group: Group,
  primaryKey: string,
  targets: ReadonlyMap<string, string>,
): Interruptible<ReadonlyMap<string, Share>> {
  const keys = new Set([primaryKey, ...targets.values()]);
  if (keys.size === 1) return new Map([[primaryKey, wholeShare(group)]]);
  const partOf = yield* partitionLists(
    listsOf(tx, group),
    (alert) => targets.get(alert) ?? primaryKey,
  );
  const stepsDue = owedSteps(tx, group.owed);
  const shares = new Map<string, Share>();
  for (const key of keys) {
    yield;
    const part: Part = (list) => partOf(list, key);
    const own = withAlertsOf(group, part);
    shares.set(
      key,
      key === primaryKey
        ? wholeShare(own)
        : { group: copyOf(tx, own, part), isPrimary: false, stepsDue },
    );
  }
  return shares;
}

/** Filters a list of fingerprints down to the alerts of one share. */
type Part = (list: readonly string[]) => readonly string[];

/** The number of fingerprints to read before yielding to the event loop. */
const ALERTS_PER_YIELD = 4_096;

/**
 * Partitions each of `lists` by target group, and returns a function that looks up one part. Each list is read only
 * once, because a group of ten thousand alerts may split into as many groups.
 */
function* partitionLists(
  lists: Iterable<readonly string[]>,
  targetOf: (alert: string) => string,
): Interruptible<(list: readonly string[], key: string) => readonly string[]> {
  const parts = new Map<readonly string[], Map<string, string[]>>();
  for (const list of new Set(lists)) {
    const byKey = new Map<string, string[]>();
    parts.set(list, byKey);
    for (const [i, alert] of list.entries()) {
      if (i % ALERTS_PER_YIELD === 0) yield;
      addToList(byKey, targetOf(alert), alert);
    }
  }
  return (list, key) => parts.get(list)?.get(key) ?? [];
}

/** Returns all lists of fingerprints that must be partitioned to split the group. */
function listsOf(tx: Transaction, group: Group): readonly (readonly string[])[] {
  const lists: (readonly string[])[] = [];
  const collect: Part = (list) => {
    lists.push(list);
    return list;
  };
  copyOf(tx, withAlertsOf(group, collect), collect);
  return lists;
}

function withAlertsOf(group: Group, part: Part): Group {
  const told = mapValues(group.told, (each): LastNotified => ({
    ...each,
    firing: part(each.firing),
    resolved: part(each.resolved),
    ...(each.unresolved && { unresolved: part(each.unresolved) }),
    ...(each.leftUntold && { leftUntold: part(each.leftUntold) }),
    ...(each.unconfirmed && {
      unconfirmed: { ...each.unconfirmed, alerts: part(each.unconfirmed.alerts) },
    }),
  }));
  const doubts = mapValues(group.doubts, (each): UncertainDelivery => ({
    ...each,
    surely: part(each.surely),
    maybe: part(each.maybe),
  }));
  const held = mapValues(group.held, ({ alerts, sent }) => ({
    alerts: part(alerts),
    ...(sent && { sent: { ...sent, firing: part(sent.firing), resolved: part(sent.resolved) } }),
  }));
  const { escalation } = group;
  return {
    ...withPart(withDoubts(group, doubts), 'held', held),
    alerts: part(group.alerts),
    leaving: [],
    told,
    ...(escalation && { escalation: { ...escalation, alerts: part(escalation.alerts) } }),
  };
}

/**
 * Turns a row into a share that is not the primary share. This share will not get the outcome of a running attempt, so
 * that delivery is recorded as uncertain.
 */
function copyOf(tx: Transaction, group: Group, part: Part): Group {
  const { departed: _departed, owesEnds: _owesEnds, ...rest } = group;
  const doubts = { ...group.doubts };
  for (const [integration, id] of Object.entries(group.owed)) {
    const row = tx.get('notifications', id);
    if (row?.status === 'trying')
      doubts[integration] = withUncertain(doubts[integration], id, { firing: part(row.firing) });
  }
  const held = filterRecord(group.held, (_, { alerts, sent }) =>
    [alerts, sent?.firing ?? [], sent?.resolved ?? []].some((list) => list.length > 0),
  );
  return {
    ...withPart(withDoubts(rest, doubts), 'held', held),
    told: mapValues(group.told, copyLastNotified),
    owed: {},
  };
}

/**
 * Returns a last notification for a share that is not the primary share, without the receipt. Such a share is found
 * through its firing alerts when the final status of an unconfirmed notification arrives. So if it has none, it stops
 * waiting for that status.
 */
function copyLastNotified({ receipt: _receipt, ...told }: LastNotified): LastNotified {
  const { unconfirmed, ...rest } = told;
  return unconfirmed === undefined || told.firing.length > 0 ? told : { ...rest, notification: '' };
}

/** Returns the row with only the integrations that `keeps` selects. The escalation is not changed. */
export function withIntegrations(group: Group, keeps: (key: string) => boolean): Group {
  let after: Group = {
    ...withDoubts(group, filterRecord(group.doubts, keeps)),
    told: filterRecord(group.told, keeps),
    owed: filterRecord(group.owed, keeps),
  };
  after = withPart(after, 'deadlines', filterRecord(group.deadlines, keeps));
  after = withPart(after, 'pausedDeadlines', filterRecord(group.pausedDeadlines, keeps));
  after = withPart(after, 'fallbacks', filterRecord(group.fallbacks, keeps));
  return withPart(after, 'held', filterRecord(group.held, keeps));
}

/** Returns the row without its escalation. Unlike `withoutEscalation`, it moves no timer and records no transition. */
export function withoutEscalationPart(group: Group): Group {
  const { escalation: _escalation, ...rest } = group;
  return rest;
}
