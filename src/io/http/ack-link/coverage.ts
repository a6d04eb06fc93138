/** What a link covers: the alerts of its group that fired when its message was decided, and still do; and the successors of the alerts that an edit has replaced. */

import { canAcknowledgeInDip } from '../../../projections/on-call/acks.ts';
import { suspendedAck } from '../../../projections/on-call/dips.ts';
import type { Group, State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { entries, get } from '../../../projections/store/table.ts';
import type { Ack } from '../../../projections/tables/acks.ts';
import { nameHash, type AckLink } from '../../lib/ack-links.ts';
import { ackInForce, firingAmong, notifiedAndTried } from '../../queries/acks.ts';

export interface Coverage {
  /** The person or receiver that the message was sent to. */
  readonly author: string;
  readonly alerts: readonly string[];
  /** All of `alerts` began before this log index. */
  readonly before: number;
  /** Whether an edit has replaced an alert of the message, and its problem may go on. */
  readonly hasReplaced: boolean;
  /** Resolved alerts of the message whose return an escalation waits for. An answer covers them too. */
  readonly inDip: readonly string[];
  /** An acknowledgement that covers a resolved alert of the message if that alert returns. */
  readonly waitingAck: Ack | undefined;
  /** Whether an alert of the message has resolved and fires again, as an occurrence that the link does not cover. */
  readonly hasFiredAgain: boolean;
  /** How many alerts of the group fire without an acknowledgement, and are not covered by the link. */
  readonly newer: number;
  /** Whether an escalation of the group runs. */
  readonly isEscalating: boolean;
  /** The people and receivers that the escalation of the group has reached, and the people and receivers that it has only tried. */
  readonly reached: readonly string[];
  readonly tried: readonly string[];
  /** Whether an escalation of the group is paused, and waits for one of `inDip`. */
  readonly isPaused: boolean;
}

/** The author after a reload has removed the addressee, and the row of the notification is gone. */
const FORMER_RECIPIENT = 'a former recipient';

export function* coverageOf(state: State, now: number, link: AckLink): Steps<Coverage> {
  const byId = get(state.notifications, link.notification);
  // After a restore from a backup, ids are used again.
  const isSame =
    byId !== undefined &&
    nameHash(byId.groupText) === link.group &&
    // Not the name of the addressee, which a reload may have changed.
    Math.ceil(byId.decidedAt / 1_000) * 1_000 === link.decidedAt;
  const row = isSame ? byId : undefined;
  const known = row === undefined ? undefined : get(state.groups, row.group);
  const withKey =
    known !== undefined && (known.formerText ?? known.text) === row?.groupText
      ? [known]
      : yield* groupsOf(state, link);
  const hasMoved = withKey.length === 0 || withKey.some((each) => each.formerText !== undefined);
  // After a merge, the group has alerts that were no part of the message.
  const listed = hasMoved ? row?.firing : undefined;
  const groups = [...new Set(withKey.concat(yield* escalatingGroupsOf(state, listed ?? [])))];
  // The row still names the alerts after a reload has put them into other groups.
  const members = [...groups.flatMap(({ alerts }) => alerts), ...(row?.firing ?? [])];
  const departed = groups.flatMap((group) => group.departed ?? []);
  const own = yield* firingAmong(state, now, listed ?? members, link.index);
  const { before, firing, hasReplaced } = yield* successorsOf(
    state,
    [...(listed ?? members), ...departed],
    link.index,
  );
  const alerts = new Set([...own, ...firing]);
  const notified = row?.firing ?? groups.flatMap(({ escalation }) => escalation?.alerts ?? []);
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
    if (canAcknowledgeInDip(alert, link.index, now)) inDip.push(key);
    yield;
  }
  const uncovered = new Set<string>();
  let newer = 0;
  for (const key of yield* firingAmong(state, now, members)) {
    yield;
    if (alerts.has(key)) continue;
    uncovered.add(key);
    if (ackInForce(state, now, key) === undefined) newer++;
  }
  const [reached, tried] = [new Set<string>(), new Set<string>()];
  for (const group of groups) {
    const names = notifiedAndTried(group);
    for (const name of names.notified) reached.add(name);
    for (const name of names.tried ?? []) tried.add(name);
    yield;
  }
  return {
    reached: [...reached],
    tried: [...tried].filter((name) => !reached.has(name)),
    inDip,
    waitingAck,
    isPaused: inDip.some((key) => paused.has(key)),
    hasFiredAgain: row?.firing.some((key) => uncovered.has(key)) === true,
    newer,
    isEscalating: groups.some(
      ({ escalation }) => escalation !== undefined && escalation.pause === undefined,
    ),
    author: row?.receiver ?? (yield* addresseeOf(state, link)),
    alerts: [...alerts],
    before,
    hasReplaced,
  };
}

/** The firing successors of the members that began before the log index of a link, also after further edits. */
function* successorsOf(
  state: State,
  members: readonly string[],
  index: number,
): Steps<Pick<Coverage, 'before' | 'hasReplaced'> & { readonly firing: readonly string[] }> {
  const successors = new Set<string>();
  for (const key of members) {
    const { firedIndex = 0, replacedBy = [] } = get(state.alerts, key) ?? {};
    if (firedIndex < index) for (const each of replacedBy) yield void successors.add(each);
    yield;
  }
  const firing: string[] = [];
  let before = index;
  // The iteration reaches the successors that it adds.
  for (const key of successors) {
    const alert = get(state.alerts, key);
    for (const each of alert?.replacedBy ?? []) yield void successors.add(each);
    yield;
    if (alert?.resolved !== false) continue;
    firing.push(key);
    before = Math.max(before, (alert.firedIndex ?? 0) + 1);
  }
  return { before, firing, hasReplaced: successors.size > 0 };
}

function* escalatingGroupsOf(state: State, alerts: readonly string[]): Steps<readonly Group[]> {
  const found: Group[] = [];
  for (const fingerprint of alerts) {
    for (const key of get(state.alerts, fingerprint)?.groups ?? []) {
      const group = get(state.groups, key);
      if (group?.escalation !== undefined) found.push(group);
    }
    yield;
  }
  return found;
}

/** By text, because a reload changes the keys of groups. */
function* groupsOf(state: State, link: AckLink): Steps<readonly Group[]> {
  const found: Group[] = [];
  for (const [, group] of entries(state.groups)) {
    if (nameHash(group.formerText ?? group.text) === link.group) found.push(group);
    yield;
  }
  return found;
}

function* addresseeOf(state: State, link: AckLink): Steps<string> {
  for (const { name } of state.config?.command.config.receivers ?? []) {
    if (nameHash(name) === link.addressee) return name;
    yield;
  }
  return FORMER_RECIPIENT;
}
