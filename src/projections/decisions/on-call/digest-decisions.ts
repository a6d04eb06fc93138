/**
 * Decides, on the leader, what a digest contains when its window ends: the current alerts of each group that was collected
 * back for it.
 *
 * The result is a pure function of the state and the time, and always fits into one log entry. Groups that do not fit
 * stay collected, and go into another digest as soon as this one is delivered.
 */

import { digestPartBytes, ENTRY_BYTES } from '#commands/entry-size.ts';
import {
  DIGEST_ALERTS_MAX,
  DIGEST_GROUPS_MAX,
  type Digest,
} from '#commands/notifications/decisions.ts';
import { announcedTo, selectionFor, type Selection } from '#fold/alerting/on-call/announced.ts';
import { integrationOfTimer } from '#fold/alerting/on-call/digest-windows.ts';
import { recipientOf } from '#fold/alerting/on-call/directory.ts';
import { recipientsOf } from '#fold/alerting/on-call/fallbacks.ts';
import { isChat } from '#state/config/chats.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import type { Group, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { existing, get } from '#state/store/table.ts';
import { someDue } from '#state/store/timers.ts';
import type { DecideOptions } from '../decide.ts';
import { alertsNow } from '../group-alerts.ts';
import { Suppressions } from '../suppressors/suppressions.ts';

const NOTHING: Selection = { firing: [], resolved: [] };

/** Returns a `digest` command for each window that has ended. Only the first `groupsMax` due timers are examined. */
export function* decideDigests(
  state: State,
  now: number,
  { dueBy = now, groupsMax, localTimeIn, startBudget }: DecideOptions,
): Interruptible<readonly Digest[]> {
  if (state.digests.size === 0) return [];
  const due = someDue(state.flushTimers, dueBy, groupsMax).flatMap(
    ({ key }) => integrationOfTimer(key) ?? [],
  );
  if (due.length === 0) return [];
  const suppressions = yield* Suppressions.at({ state, now, localTimeIn });
  const isEnough = startBudget?.();
  const digests: Digest[] = [];
  for (const integration of due) {
    const digest = yield* digestOf(state, integration, suppressions);
    digests.push(digest);
    let alerts = 0;
    for (const { firing, resolved } of digest.groups) alerts += firing.length + resolved.length;
    if (isEnough?.(alerts) === true) break;
  }
  return digests;
}

function* digestOf(
  state: State,
  integration: string,
  suppressions: Suppressions,
): Interruptible<Digest> {
  const row = existing(state.digests, integration);
  const isSending = get(state.notifications, row.owed ?? '')?.status === 'trying';
  const groups: Digest['groups'][number][] = [];
  let alerts = 0;
  let bytes = 0;
  for (const key of new Set(isSending ? [] : row.groups)) {
    yield;
    const group = get(state.groups, key);
    if (group?.held?.[integration] === undefined) continue;
    const all = yield* heldAlerts(state, group, integration, suppressions);
    const firing = all.firing.slice(0, DIGEST_ALERTS_MAX);
    const resolved = all.resolved.slice(0, DIGEST_ALERTS_MAX - firing.length);
    const part = { group: key, firing, resolved };
    alerts += firing.length + resolved.length;
    bytes += digestPartBytes(part);
    if (alerts > DIGEST_ALERTS_MAX || bytes > ENTRY_BYTES) break;
    if (groups.push(part) === DIGEST_GROUPS_MAX) break;
  }
  return { kind: 'digest', integration, tick: row.endsAt, groups };
}

/**
 * Returns the alerts of a collected group that go into the digest of integration `key`. The selection is empty if the group
 * has nothing left to report.
 */
function* heldAlerts(
  state: State,
  group: Group,
  key: string,
  suppressions: Suppressions,
): Interruptible<Selection> {
  const { config } = configOf(state).command;
  const recipient = recipientOf(config, key);
  if (recipient === undefined) return NOTHING;
  const { alerts, departedResolved } = yield* alertsNow(state, group, suppressions);
  const announced = announcedTo(group, key);
  const held = new Set(group.held?.[key]?.alerts);
  // A chat hears of each alert that has paged its team, also if an acknowledgement has ended the escalation meanwhile.
  const isOwedToChat =
    hasRule(state, 'teamChats') &&
    isChat(recipient.receiver) &&
    alerts.triggering.some((each) => held.has(each) && !announced.has(each));
  const isActive = isOwedToChat || recipientsOf(config, group).has(key);
  const { firing, resolved } = selectionFor(group, key, recipient.receiver, isActive, alerts);
  const ofHeld = [...alerts.resolved, ...departedResolved].filter(
    (each) => held.has(each) || announced.has(each),
  );
  const ends = [...new Set([...resolved, ...ofHeld])];
  const hasNews =
    (isActive && alerts.triggering.length > 0) ||
    (recipient.integration.sendResolved && ends.length > 0) ||
    ofHeld.some((each) => !announced.has(each));
  return hasNews ? { firing, resolved: ends } : NOTHING;
}
