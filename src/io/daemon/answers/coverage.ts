/**
 * Determines which alerts an acknowledgement link covers.
 *
 * A link covers the alerts that its notification lists and that still fire. It also covers the alerts of its group that
 * were firing but inhibited, such as the warning below a critical alert. It covers no silenced alert, which must page
 * when its silence ends. If an edit of a check has replaced a covered alert, the link covers its successors.
 */

import { nameHash, type AckLink } from '#base/lib/ack-links.ts';
import { endedBy, endingOf, requestEndText, type Ending } from '#base/lib/text/endings.ts';
import { heldNext, wouldHoldAny } from '#decisions/on-call/hold-plan.ts';
import { canAcknowledgeInDip } from '#fold/alerting/on-call/acks.ts';
import { suspendedAck } from '#fold/alerting/on-call/dips.ts';
import { escalatesIn, policyOfGroup } from '#fold/alerting/on-call/directory.ts';
import { mutedAmong } from '#fold/alerting/on-call/pauses.ts';
import { ackInForce, firingAmong, notifiedAndTried } from '#service/queries/on-call/acks.ts';
import type { Group, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import { addresseeOf, notificationOf, type Addressee } from './addressee.ts';
import { alertsOfBundle } from './bundle-parts.ts';

export interface Coverage extends Addressee {
  readonly alerts: readonly string[];
  /** All of `alerts` started to fire before this log index. */
  readonly before: number;
  /** True if an edit has replaced an alert of the notification, so that its problem may continue under other labels. */
  readonly hasReplaced: boolean;
  /**
   * The notification's alerts that are in a dip: they have resolved, but an escalation is waiting to see whether they
   * fire again. An acknowledgement through the link covers them too.
   */
  readonly inDip: readonly string[];
  /**
   * All alerts of the notification that have resolved and may fire again, including `inDip`. Unacknowledge, Escalate
   * and Silence 1h cover them too.
   */
  readonly resolved: readonly string[];
  /** The notification's alerts that a person has reassigned to another policy. No other list has them. */
  readonly reassigned: readonly string[];
  /** How the notification's alerts have ended, if none of them fires. One alert that has not recovered decides. */
  readonly ending: Ending;
  /** The person who has ended that alert, if anybody has. */
  readonly endedBy?: string | undefined;
  /** Why the notification's request for help has ended. Empty for any other notification. */
  readonly requestEnd: string;
  /** An existing acknowledgement that would cover a resolved alert of the notification if that alert fired again. */
  readonly waitingAck: Ack | undefined;
  /** True if an alert of the notification has resolved and fired again. The link does not cover the new occurrence. */
  readonly hasFiredAgain: boolean;
  /** The number of firing alerts in the group that neither the link, an acknowledgement, a hold nor a silence covers. */
  readonly newer: number;
  /** The number of such alerts that the link's bundle has. They are not counted in `newer`. */
  readonly othersInBundle: number;
  /** Whether the group has a running escalation. */
  readonly isEscalating: boolean;
  /**
   * The people and receivers that the group's escalation has reached with a confirmed delivery. `tried` lists the
   * others that it has tried to notify.
   */
  readonly reached: readonly string[];
  readonly tried: readonly string[];
  /** Whether the group's escalation is paused, waiting for one of the alerts in `inDip`. */
  readonly isPaused: boolean;
  /** Whether a hold would take one of the `resolved` alerts if it fired again now. */
  readonly isReturnHeld: boolean;
}

/**
 * Returns the alerts that the message `id` covers even if they have resolved and fired again. The receiver of a route is
 * not notified of a dip between two ticks, so it gets no newer message that a person could answer.
 */
export function stillAnnounced(state: State, id: string): readonly string[] {
  const message = get(state.messages, id);
  const group = message && get(state.groups, message.group);
  if (message === undefined || group === undefined) return [];
  // The recipients of a step get a new message when their step is taken again.
  const { escalation, step } = message.onCall ?? {};
  if (step !== undefined || (escalation !== undefined && message.receiver !== group.receiver))
    return [];
  return Object.values(group.told).find(({ notification }) => notification === id)?.firing ?? [];
}

export function* coverageOf(state: State, now: number, link: AckLink): Interruptible<Coverage> {
  const stored = notificationOf(state, link);
  const isBundle = stored?.carries !== undefined;
  const bundled = isBundle ? yield* alertsOfBundle(state, stored, link) : undefined;
  const row = stored && bundled ? { ...stored, firing: bundled.inPart } : stored;
  const known = row === undefined ? undefined : get(state.groups, row.group);
  const withKey =
    known !== undefined && (known.formerText ?? known.text) === row?.groupText
      ? [known]
      : isBundle
        ? []
        : yield* groupsOf(state, link);
  const hasMoved = withKey.length === 0 || withKey.some((each) => each.formerText !== undefined);
  // If a reload has regrouped the alerts, use the notification's own list. A merged group may have alerts that were not
  // in the message.
  const listed = hasMoved ? row?.firing : undefined;
  const groups = [
    ...new Set(
      withKey.concat(
        yield* pagingGroupsOf(state, listed ?? [], isBundle ? stored.integration : ''),
      ),
    ),
  ];
  // Include the alerts that the notification lists, because a reload may have moved them to other groups.
  const members = [...groups.flatMap(({ alerts }) => alerts), ...(row?.firing ?? [])];
  const departed = groups.flatMap((group) => group.departed ?? []);
  const { inhibited, silenced } = yield* mutedAmong(
    members,
    groups.flatMap(({ last }) => last?.muted ?? []),
  );
  // Without the row of the notification, only the log index of its decision says which alerts it listed.
  const sent =
    row === undefined
      ? members.filter((key) => !silenced.has(key))
      : [...row.firing, ...inhibited.keys()];
  const own = yield* firingAmong(state, now, listed ?? sent, link.index);
  const successors = yield* successorsOf(state, [...(listed ?? members), ...departed], link.index);
  const toldFiring = row === undefined ? [] : stillAnnounced(state, link.notification);
  const announced = yield* firingAmong(state, now, toldFiring);
  const notified = row?.firing ?? groups.flatMap(({ escalation }) => escalation?.alerts ?? []);
  const resolved = new Set([
    ...(yield* resolvedAmong(state, notified, link.index)),
    ...(yield* resolvedAmong(state, [...toldFiring, ...successors.all], Infinity)),
  ]);
  let { before } = successors;
  for (const key of [...announced, ...resolved]) {
    before = Math.max(before, (get(state.alerts, key)?.firedIndex ?? 0) + 1);
    yield;
  }
  const alerts = new Set([...own, ...successors.firing, ...announced]);
  const reassigned = yield* reassignedAmong(state, [...alerts, ...resolved], link, groups);
  for (const key of reassigned) {
    alerts.delete(key);
    resolved.delete(key);
    yield;
  }
  const inDip: string[] = [];
  const paused = new Set(
    groups.flatMap(({ escalation }) =>
      now < (escalation?.pause?.until ?? 0) ? (escalation?.alerts ?? []) : [],
    ),
  );
  let waitingAck: Ack | undefined;
  for (const key of notified) {
    const alert = get(state.alerts, key);
    waitingAck ??= suspendedAck(alert?.dip, now);
    if (canAcknowledgeInDip(alert, link.index, now) && !reassigned.has(key)) inDip.push(key);
    yield;
  }
  const uncovered = new Set<string>();
  const inBundle = new Set(bundled?.all);
  let newer = 0;
  let othersInBundle = 0;
  let soonHeld: ReadonlySet<string> | undefined;
  for (const key of yield* firingAmong(state, now, members.concat([...inBundle]))) {
    yield;
    if (alerts.has(key) || reassigned.has(key)) continue;
    uncovered.add(key);
    if (ackInForce(state, now, key) !== undefined || silenced.has(key)) continue;
    soonHeld ??= yield* heldNext(state, now, groups);
    if (soonHeld.has(key)) continue;
    if (inBundle.has(key)) othersInBundle++;
    else if (groups.some((group) => escalatesIn(get(state.alerts, key), group))) newer++;
  }
  const reached = new Set<string>();
  const tried = new Set<string>();
  let isReturnHeld = false;
  for (const group of groups) {
    isReturnHeld ||= resolved.size > 0 && (yield* wouldHoldAny(state, now, group, resolved));
    const names = notifiedAndTried(group);
    for (const name of names.notified) reached.add(name);
    for (const name of names.tried ?? []) tried.add(name);
    yield;
  }
  return {
    reached: [...reached],
    tried: [...tried].filter((name) => !reached.has(name)),
    inDip,
    resolved: [...resolved],
    reassigned: [...reassigned],
    ...(yield* endingAmong(state, notified)),
    requestEnd: requestEndText(state, notified[0] ?? ''),
    waitingAck,
    isPaused: inDip.some((key) => paused.has(key)),
    isReturnHeld,
    hasFiredAgain: row?.firing.some((key) => uncovered.has(key)) === true,
    newer,
    othersInBundle,
    isEscalating: groups.some(
      ({ escalation }) => escalation !== undefined && escalation.pause === undefined,
    ),
    ...(yield* addresseeOf(state, link)),
    alerts: [...alerts],
    before,
    hasReplaced: successors.hasReplaced,
  };
}

/**
 * Returns the alerts that were reassigned away from the link's message. A message of a route without a policy still
 * covers such an alert. Of all other messages, only the pages of the new policy do.
 */
function* reassignedAmong(
  state: State,
  fingerprints: readonly string[],
  { index }: AckLink,
  groups: readonly Group[],
): Interruptible<ReadonlySet<string>> {
  const found = new Set<string>();
  const hasPolicy = (group: Group): boolean =>
    group.isReassignment === true || policyOfGroup(state, group) !== undefined;
  if (groups.length > 0 && !groups.some(hasPolicy)) return found;
  const isOfNewPolicy = groups.length === 0 || groups.some(({ isReassignment }) => isReassignment);
  for (const key of fingerprints) {
    const { reassigned } = get(state.alerts, key) ?? {};
    if (reassigned !== undefined && (index <= reassigned.index || !isOfNewPolicy)) found.add(key);
    yield;
  }
  return found;
}

function* endingAmong(
  state: State,
  fingerprints: readonly string[],
): Interruptible<Pick<Coverage, 'endedBy' | 'ending'>> {
  let isKnown = fingerprints.length > 0;
  for (const key of fingerprints) {
    const alert = get(state.alerts, key);
    const ending = endingOf(alert);
    if (ending === 'unknown') isKnown = false;
    else if (ending !== 'resolved') return { ending, endedBy: endedBy(alert) };
    yield;
  }
  return { ending: isKnown ? 'resolved' : 'unknown' };
}

/**
 * Filters `fingerprints` to the resolved alerts that began to fire before log index `index`, and that can fire again.
 * Neither a replaced alert nor a page by hand fires again.
 */
function* resolvedAmong(
  state: State,
  fingerprints: readonly string[],
  index: number,
): Interruptible<readonly string[]> {
  const found: string[] = [];
  for (const key of fingerprints) {
    const { firedIndex = 0, page, replacedBy, resolved = false } = get(state.alerts, key) ?? {};
    if (resolved && firedIndex < index && (replacedBy ?? page) === undefined) found.push(key);
    yield;
  }
  return found;
}

/**
 * Finds the alerts that have replaced the `members` which fired before log index `index`, through any number of edits.
 * Returns all successors, and the successors that are firing.
 */
function* successorsOf(
  state: State,
  members: readonly string[],
  index: number,
): Interruptible<
  Pick<Coverage, 'before' | 'hasReplaced'> & Readonly<Record<'all' | 'firing', readonly string[]>>
> {
  const successors = new Set<string>();
  for (const key of members) {
    const { firedIndex = 0, replacedBy = [] } = get(state.alerts, key) ?? {};
    if (firedIndex < index)
      for (const each of replacedBy) {
        successors.add(each);
        yield;
      }
    yield;
  }
  const firing: string[] = [];
  let before = index;
  // Successors that are added during this loop are visited too.
  for (const key of successors) {
    const alert = get(state.alerts, key);
    for (const each of alert?.replacedBy ?? []) {
      successors.add(each);
      yield;
    }
    yield;
    if (alert?.resolved !== false) continue;
    firing.push(key);
    before = Math.max(before, (alert.firedIndex ?? 0) + 1);
  }
  return { all: [...successors], before, firing, hasReplaced: successors.size > 0 };
}

/** Returns the groups of `alerts` that are escalating, or that have notified `integration`. */
function* pagingGroupsOf(
  state: State,
  alerts: readonly string[],
  integration: string,
): Interruptible<readonly Group[]> {
  const found: Group[] = [];
  for (const fingerprint of alerts) {
    for (const key of get(state.alerts, fingerprint)?.groups ?? []) {
      const group = get(state.groups, key);
      if (group !== undefined && (group.escalation ?? group.told[integration]) !== undefined)
        found.push(group);
    }
    yield;
  }
  return found;
}

/** Finds the link's groups by their text, because a reload changes the keys of groups. */
function* groupsOf(state: State, link: AckLink): Interruptible<readonly Group[]> {
  const found: Group[] = [];
  for (const [, group] of entries(state.groups)) {
    if (nameHash(group.formerText ?? group.text) === link.group) found.push(group);
    yield;
  }
  return found;
}
