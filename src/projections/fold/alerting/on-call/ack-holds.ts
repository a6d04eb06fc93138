/**
 * Begins and ends holds. Under a policy with `ack_hold`, an acknowledgement by hand covers the incident for a bounded
 * time: it begins a hold, which acknowledges the alike alerts of the group that fire later. The leader decides which
 * alerts those are. Here, `likenessOf` only sorts the answers of people: an answer to an alert with the likeness of a
 * running hold joins or ends that hold, so that further acknowledgements do not prolong it.
 *
 * A hold is stored in the row of its group, and needs no timer: the acknowledgement of each held alert expires at the
 * end of the hold, and the alert then escalates like any alert whose acknowledgement has expired.
 */

import type { Flush } from '#commands/notifications/decisions.ts';
import { statementOf } from '#commands/on-call/acks.ts';
import { hasRule } from '#state/fold-rules.ts';
import { groupOf } from '#state/match/routing.ts';
import type { Alert, Group } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { AckHold } from '#state/tables/groups.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import type { Transaction } from '#state/transaction.ts';
import { isOccurrenceBefore } from './acks.ts';
import {
  directoryOf,
  escalatesIn,
  escalatingRoutesOf,
  hasPerson,
  policyOfGroup,
} from './directory.ts';
import { lastStepOf } from './escalations.ts';
import {
  holdAlert,
  holdOf,
  likenessKey,
  likenessOf,
  releaseAlert,
  reviewAllHeld,
  reviewHeld,
  runningHolds,
  type GroupsAt,
  type Likeness,
} from './held-alerts.ts';
import { mutedAmong, scheduleExtraTick, wake } from './pauses.ts';

/** The most holds in one group. A further acknowledgement covers only its own alerts. */
export const ACK_HOLDS_MAX = 256;

/** The alike alerts of one group that a command names. */
interface AlikeAlerts extends Likeness {
  readonly alerts: Set<string>;
}

/**
 * Sorts the alerts of a command by the key of each group that has a policy, and then by {@link likenessKey}. In a storm
 * at an intake, each alert has its own likeness.
 */
function* alikeByGroup(
  tx: Transaction,
  alerts: Iterable<string>,
): Interruptible<ReadonlyMap<string, ReadonlyMap<string, AlikeAlerts>>> {
  const byGroup = new Map<string, Map<string, AlikeAlerts>>();
  if (tx.config === null || !directoryOf(tx.config.command.config).hasAckHolds) return byGroup;
  for (const fingerprint of alerts) {
    yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert === undefined || alert.page !== undefined) continue;
    const likeness = likenessOf(tx, alert);
    const alikeKey = likenessKey(likeness);
    for (const node of escalatingRoutesOf(tx, alert)) {
      const { key } = groupOf(node, alert.labels);
      const named = byGroup.get(key) ?? new Map<string, AlikeAlerts>();
      byGroup.set(key, named);
      const alike = named.get(alikeKey);
      if (alike === undefined) named.set(alikeKey, { ...likeness, alerts: new Set([fingerprint]) });
      else alike.alerts.add(fingerprint);
    }
  }
  return byGroup;
}

/** Indexes the holds of one group by {@link likenessKey}. Of alike holds, the first counts. */
function byLikeness<Hold extends AckHold>(holds: readonly Hold[]): Map<string, Hold> {
  return new Map(holds.map((hold) => [likenessKey(hold), hold] as const).reverse());
}

/**
 * Begins the holds for the acknowledgements of one command, which are keyed by fingerprint. A running hold goes on, but
 * follows a take-over, and a change of the acknowledgement that began it.
 */
export function* beginHolds(tx: Transaction, acks: ReadonlyMap<string, Ack>): Interruptible<void> {
  const isForLeader = hasRule(tx, 'decidedHolds');
  const changed = new Map<Group, readonly AckHold[]>();
  for (const [key, named] of yield* alikeByGroup(tx, acks.keys())) {
    const group = tx.get('groups', key);
    const policy = group && policyOfGroup(tx, group);
    if (group === undefined || group.alerts.length === 0 || policy?.ackHoldMs === undefined)
      continue;
    const holds = [...runningHolds(tx, group)];
    const running = byLikeness(holds);
    const begun: AckHold[] = [];
    let hasNewTerms = false;
    for (const [alikeKey, alike] of named) {
      yield;
      const hold = running.get(alikeKey);
      if (hold === undefined && holds.length + begun.length >= ACK_HOLDS_MAX) continue;
      const { alerts, ...likeness } = alike;
      const own = [...alerts].map((each) => acks.get(each) as Ack);
      const first = own[0] as Ack;
      const { author, expiresAt: ackExpiresAt, lastSteps: recorded = [] } = first;
      const terms = { ...statementOf(first), ackExpiresAt };
      if (hold === undefined) {
        const { escalation } = group;
        const lastSteps =
          escalation === undefined
            ? recorded.filter(({ name }) => name === policy.name)
            : [lastStepOf(escalation)];
        const times = { since: tx.at, until: tx.at + policy.ackHoldMs };
        begun.push({
          ...likeness,
          ...terms,
          ...times,
          begunBy: [...alerts],
          announced: [],
          lastSteps,
          ...(isForLeader && { isNew: true }),
        });
        continue;
      }
      const isTakenOver = own.some(({ takenFrom }) => takenFrom === hold.author);
      const known = new Set(hold.begunBy.filter((each) => alerts.has(each)));
      const isEdited = hold.author === author && known.size > 0;
      hasNewTerms ||= isTakenOver || isEdited;
      const begunBy = hasRule(tx, 'holdsEndWithAcks')
        ? hold.begunBy.concat([...alerts.difference(known)])
        : isTakenOver
          ? [...alerts]
          : hold.begunBy;
      holds[holds.indexOf(hold)] = { ...hold, ...((isTakenOver || isEdited) && terms), begunBy };
    }
    setHolds(tx, key, [...holds, ...begun]);
    if (!isForLeader) changed.set(group, begun);
    else if (hasNewTerms) changed.set(group, []);
    // The hold may cover all open alerts of the escalation, which must then end now, and not at its next step.
    if (isForLeader && begun.length > 0 && hasGrownSinceStep(tx, group)) wake(tx, key);
  }
  // An alert is held only if all its groups hold it, so all holds must be stored first.
  const isAnnounced = announcedBySteps(tx);
  for (const [{ alerts }, begun] of changed) {
    yield* reviewHeld(tx, alerts);
    if (begun.length === 0) continue;
    const begunHolds = byLikeness(begun);
    // Sort the alerts, because their order in a group differs between members.
    for (const fingerprint of yield* sortInterruptibly(alerts, compareStrings)) {
      yield;
      const alert = tx.get('alerts', fingerprint);
      if (alert?.resolved !== false || tx.get('acks', fingerprint) !== undefined) continue;
      if (begunHolds.has(likenessKey(likenessOf(tx, alert))) && !isAnnounced(fingerprint, alert))
        holdAlert(tx, fingerprint, alert);
    }
  }
}

/** Whether the newest alert of the group's escalation has joined the escalation since the last step. */
function hasGrownSinceStep(tx: Transaction, { escalation }: Group): boolean {
  const newest = tx.get('alerts', escalation?.alerts.at(-1) ?? '');
  return escalation?.stepIndex !== undefined && !isOccurrenceBefore(newest, escalation.stepIndex);
}

/**
 * Returns a test of whether a step has announced an alert. A hold leaves such an alert open, because the author has
 * seen it in the page, and has chosen not to acknowledge it.
 */
export function announcedBySteps(tx: GroupsAt): (fingerprint: string, alert: Alert) => boolean {
  const escalated = new Map<string, ReadonlySet<string>>();
  return (fingerprint, alert) =>
    alert.groups.some((key) => {
      const escalation = tx.get('groups', key)?.escalation;
      if (escalation === undefined) return false;
      const alerts = escalated.get(key) ?? new Set(escalation.alerts);
      escalated.set(key, alerts);
      return (
        alerts.has(fingerprint) &&
        isOccurrenceBefore(alert, escalation.stepIndex ?? escalation.index)
      );
    });
}

/** Ends the holds that the withdrawn acknowledgements of `alerts` had begun. */
export function endHoldsBegunBy(
  tx: Transaction,
  alerts: ReadonlyMap<string, Alert>,
): Interruptible<void> {
  return endHolds(tx, alerts.keys(), ({ begunBy }) => begunBy.some((each) => alerts.has(each)));
}

/** Ends the holds on `alerts` and on their alike alerts. `isEnded` can spare some of these holds. */
export function* endHolds(
  tx: Transaction,
  alerts: Iterable<string>,
  isEnded: (hold: AckHold) => boolean = () => true,
): Interruptible<void> {
  for (const [key, named] of yield* alikeByGroup(tx, alerts)) {
    yield;
    const group = tx.get('groups', key);
    if (group?.ackHolds === undefined) continue;
    const kept = group.ackHolds.filter((hold) => !(named.has(likenessKey(hold)) && isEnded(hold)));
    yield* keepHolds(tx, key, kept);
  }
}

/**
 * Updates the holds of a group after a tick. A hold ends if none of the alerts fires that people have acknowledged, and its
 * held alerts then page. If such an alert has dipped since the last tick, it is held now, and still counts unless it is muted.
 *
 * A silenced alert leaves its hold. The author is not told of it, so it must page when its silence ends.
 */
export function* tickHolds(
  tx: Transaction,
  { firing, group: key, muted }: Flush,
): Interruptible<void> {
  const group = tx.get('groups', key);
  if (group?.ackHolds === undefined) return;
  const listed = new Set(firing);
  const isMuted = new Set(muted.map((each) => each.fingerprint));
  const holds = runningHolds(tx, group).map((hold) => ({ ...hold, announced: [] as string[] }));
  const begunBy = new Set(holds.flatMap((hold) => hold.begunBy));
  const holdsByLikeness = byLikeness(holds);
  const endsWithAcks = hasRule(tx, 'holdsEndWithAcks');
  const alive = new Map<AckHold, string[]>();
  const heldByLeader: string[] = [];
  const { silenced } = yield* mutedAmong(group.alerts, muted);
  // Sort the alerts, because their order in a group differs between members.
  for (const fingerprint of yield* sortInterruptibly(group.alerts, compareStrings)) {
    yield;
    const ack = tx.get('acks', fingerprint);
    const alert = tx.get('alerts', fingerprint);
    if (ack === undefined || alert === undefined || !escalatesIn(alert, group)) continue;
    if (ack.isHeld === true && silenced.has(fingerprint)) releaseAlert(tx, fingerprint);
    if (ack.heldLike !== undefined) heldByLeader.push(fingerprint);
    const hold =
      ack.heldLike === undefined || begunBy.has(fingerprint)
        ? holdsByLikeness.get(likenessKey(likenessOf(tx, alert)))
        : holdOf(tx, holds, alert, ack.heldLike);
    // A new summary can turn a held alert into another problem.
    if (hold === undefined && ack.isHeld === true && hasRule(tx, 'alikeMachines'))
      yield* reviewHeld(tx, [fingerprint]);
    if (hold === undefined || (ack.isHeld === true && isMuted.has(fingerprint))) continue;
    // Without the fold rule, every alert counts that was acknowledged or held since the hold began.
    if (begunBy.has(fingerprint) || (!endsWithAcks && ack.at >= hold.since))
      addToList(alive, hold, fingerprint);
    if (ack.isHeld === true && listed.has(fingerprint)) hold.announced.push(fingerprint);
  }
  const kept = holds
    .filter((hold) => alive.has(hold))
    .map((hold) => (endsWithAcks ? { ...hold, begunBy: alive.get(hold) ?? [] } : hold));
  yield* keepHolds(tx, key, kept);
  // An acknowledged alert may have ended since the leader decided. The alerts that were held like it then page.
  if (kept.flatMap((hold) => hold.begunBy).length < begunBy.size)
    yield* reviewHeld(tx, heldByLeader);
  // The tick of another group may have released the held alerts after this tick was decided.
  const hasEnded = endsWithAcks && kept.length < holds.length;
  if (hasEnded && firing.some((each) => tx.get('acks', each) === undefined))
    scheduleExtraTick(tx, key);
}

/**
 * Follows an edit of people: a hold takes the new name of its author, and ends if the author has left. The held alerts
 * are reviewed at the end of the entry.
 */
export function followHoldAuthors(
  tx: Transaction,
  key: string,
  renames: ReadonlyMap<string, string>,
): void {
  const group = tx.get('groups', key);
  if (group?.ackHolds === undefined) return;
  const holds = group.ackHolds.flatMap((hold) => {
    const author = renames.get(hold.author) ?? hold.author;
    return hasPerson(tx.base, hold.author) && !hasPerson(tx, author) ? [] : { ...hold, author };
  });
  setHolds(tx, key, holds);
}

/**
 * Narrows the running holds when a fold rule changes which alerts are alike. Each hold keeps only the likenesses of the
 * alerts that began it, so all other held alerts page.
 */
export function* narrowHolds(tx: Transaction): Interruptible<void> {
  const holding = yield* tx.selected('groups', ({ ackHolds }) => ackHolds !== undefined);
  for (const [key, group] of holding) {
    const holds: AckHold[] = [];
    for (const hold of group.ackHolds ?? []) holds.push(...(yield* splitByLikeness(tx, hold)));
    setHolds(tx, key, holds.slice(0, ACK_HOLDS_MAX));
  }
  if (holding.size > 0) yield* reviewAllHeld(tx);
}

/**
 * Returns one hold for each likeness of the alerts that began `hold`. If the state has forgotten these alerts, nothing
 * says what the author has acknowledged, and the hold ends. Reducer version 11 keeps such a hold.
 */
function* splitByLikeness(tx: Transaction, hold: AckHold): Interruptible<readonly AckHold[]> {
  const isByMachine = hasRule(tx, 'alikeMachines');
  const { environment: _environment, ...terms } = hold;
  const parts = new Map<string, AckHold & { readonly begunBy: string[] }>();
  for (const fingerprint of hold.begunBy) {
    yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert === undefined) continue;
    const likeness = likenessOf(tx, alert);
    const part = parts.get(likenessKey(likeness));
    // The announced alerts count for the whole group, so one copy of that list is enough.
    const announced = isByMachine && parts.size > 0 ? [] : hold.announced;
    if (part !== undefined) part.begunBy.push(fingerprint);
    else if (parts.size < ACK_HOLDS_MAX)
      parts.set(likenessKey(likeness), {
        ...terms,
        ...likeness,
        announced,
        begunBy: [fingerprint],
      });
  }
  return parts.size === 0 && !isByMachine ? [hold] : [...parts.values()];
}

/**
 * Replaces the holds of a group. Unlike `keepHolds`, it releases no alerts. The row is written directly, because Immer would
 * walk over each alert that the holds list.
 */
export function setHolds(tx: Transaction, key: string, holds: readonly AckHold[]): void {
  const group = tx.get('groups', key) as Group;
  const { ackHolds: before, ...rest } = group;
  if (holds.length > 0) tx.put('groups', key, { ...group, ackHolds: holds });
  else if (before !== undefined) tx.put('groups', key, rest);
}

/** Replaces the holds of a group with `kept`, and releases the alerts of the other holds. */
function* keepHolds(tx: Transaction, key: string, kept: readonly AckHold[]): Interruptible<void> {
  const group = tx.get('groups', key) as Group;
  setHolds(tx, key, kept);
  if (kept.length !== group.ackHolds?.length) yield* reviewHeld(tx, group.alerts);
}
