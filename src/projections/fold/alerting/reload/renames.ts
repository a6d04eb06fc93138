/**
 * Updates the rows that refer to an integration, receiver, person, schedule or escalation policy, after a reload or a
 * definition has moved, renamed or removed it. `pairing.ts` detects these changes.
 *
 * The record of past notifications stays with the destination that received them. This applies only if on-call is
 * configured. Otherwise an integration is identified by its receiver's name and its position, as in Alertmanager.
 */

import { castDraft } from 'immer';
import type { Config } from '#commands/config/config.ts';
import type { Reach, Verdict } from '#commands/notifications/decisions.ts';
import { withRenamedOverridePeople } from '#commands/on-call/overrides.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import type { Group, Notification, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { DigestWindow } from '#state/tables/digests.ts';
import type { OnCallContext } from '#state/tables/notifications.ts';
import type { Transaction } from '#state/transaction.ts';
import type { GivenUp } from '#state/transitions.ts';
import { endSessionsOfDeletedPeople } from '../../admin/cluster/sessions.ts';
import { withdrawNotice } from '../notifications/notices.ts';
import { replaceNotification } from '../notifications/notifications.ts';
import { followHoldAuthors } from '../on-call/ack-holds.ts';
import { digestTimer } from '../on-call/digest-windows.ts';
import { directoryOf, receiverOfKey } from '../on-call/directory.ts';
import { withPart } from '../on-call/group-parts.ts';
import { endLinksOfDeletedPeople } from '../on-call/schedules/calendar-links.ts';
import { renameOverrides } from '../on-call/schedules/overrides.ts';
import { renameWatches } from '../on-call/schedules/watches.ts';
import {
  detachNotification,
  owedSteps,
  withDoubts,
  withOpenAlertsDue,
  withStepsDue,
} from './notified.ts';
import { newKey, newName, NOTHING_CHANGED, pairingOf, type Pairing } from './pairing.ts';
import { renamePages } from './renamed-pages.ts';
import { renumberSteps } from './renumbered-steps.ts';
import { withReplacements } from './replaced-integrations.ts';

const INTEGRATION_GONE: GivenUp = { cause: 'integration gone', replacedBy: null };

/**
 * Pairs the configuration `before` with the current configuration of `state`. The result reports no changes unless one
 * of the two uses on-call.
 */
export function* pairingSince(
  state: Pick<State, 'config' | 'reducers'>,
  before: Config | undefined,
): Interruptible<Pairing> {
  const { config } = configOf(state).command;
  if (before === undefined || !hasRule(state, 'pairedReloads')) return NOTHING_CHANGED;
  if (!directoryOf(before).isInUse && !directoryOf(config).isInUse) return NOTHING_CHANGED;
  return yield* pairingOf(before, config);
}

/**
 * Applies renames to groups, digests, notifications, acknowledgements, overrides, calendar links and pages, ends the
 * sessions and calendar links of deleted people, and returns the pairing. Call this after the new configuration is applied, but before the
 * alerts are regrouped.
 */
export function* followRenames(
  tx: Transaction,
  before: Config | undefined,
): Interruptible<Pairing> {
  const pairing = yield* pairingSince(tx, before);
  yield* renumberSteps(tx, pairing);
  yield* applyRenames(tx, pairing);
  if (before === undefined) return pairing;
  yield* renamePages(tx, before, pairing);
  yield* endSessionsOfDeletedPeople(tx, before);
  yield* endLinksOfDeletedPeople(tx, before);
  return pairing;
}

function* applyRenames(tx: Transaction, pairing: Pairing): Interruptible<void> {
  const { integrations, policies, receivers, schedules } = pairing;
  if (integrations.size + policies.size + receivers.size + schedules.size === 0) return;
  for (const row of tx.walk('groups')) {
    yield;
    if (row === undefined) continue;
    renameGroup(tx, pairing, ...row);
    followHoldAuthors(tx, row[0], pairing.receivers);
  }
  yield* renameDigests(tx, pairing);
  for (const row of tx.walk('notifications')) {
    yield* tx.yieldWithTimers('attemptTimers');
    if (row !== undefined) renameNotification(tx, pairing, ...row);
  }
  if (receivers.size + schedules.size === 0) return;
  yield* renameOverrides(tx, schedules, receivers);
  yield* renameCalendarLinks(tx, pairing);
  yield* renameWatches(tx, pairing);
  yield* renameAuthors(tx, pairing);
}

/** Only its author can change an acknowledgement, so the author must follow the rename of a person. */
function* renameAuthors(tx: Transaction, { receivers }: Pairing): Interruptible<void> {
  for (const [fingerprint, ack] of tx.entries('acks')) {
    yield;
    const author = receivers.get(ack.author);
    if (author !== undefined) tx.update('acks', fingerprint, (row) => void (row.author = author));
  }
}

function keepsDestination({ integrations }: Pairing, key: string): boolean {
  const paired = integrations.get(key);
  return paired !== null && paired?.hasNewDestination !== true;
}

/**
 * Returns a copy of a per-integration record that uses the new integration keys. It leaves out removed integrations,
 * and integrations whose old key `keeps` rejects.
 */
function rekeyByIntegration<Value>(
  pairing: Pairing,
  record: Readonly<Record<string, Value>> = {},
  keeps: (key: string) => boolean = () => true,
): Record<string, Value> {
  return Object.fromEntries(
    Object.entries(record).flatMap(([former, value]) => {
      const key = newKey(pairing, former);
      return key === null || !keeps(former) ? [] : [[key, value] as const];
    }),
  );
}

/** Writes directly, because the `with…` helpers return copies. */
function renameGroup(tx: Transaction, pairing: Pairing, key: string, group: Group): void {
  if (!isConcerned(pairing, group)) return;
  const isSame = (integration: string): boolean => keepsDestination(pairing, integration);
  const owed = rekeyByIntegration(pairing, group.owed, isSame);
  const kept = new Set(Object.values(owed));
  const dropped = Object.entries(group.owed).filter(([, id]) => !kept.has(id));
  const droppedSteps = owedSteps(tx, Object.fromEntries(dropped));
  for (const [, id] of dropped) detachNotification(tx, id, INTEGRATION_GONE);
  const fallbacks = Object.entries(rekeyByIntegration(pairing, group.fallbacks)).map(
    ([integration, each]) =>
      [
        integration,
        { ...each, standsFor: newKey(pairing, each.standsFor) ?? each.standsFor },
      ] as const,
  );
  let after: Group = {
    ...withDoubts(group, rekeyByIntegration(pairing, group.doubts, isSame)),
    receiver: newName(pairing.receivers, group.receiver),
    told: rekeyByIntegration(pairing, group.told, isSame),
    owed,
    // A dropped notification may have listed resolved alerts. Keep them in the group until the next tick decides about
    // them again.
    leaving: dropped.length === 0 ? group.leaving : [],
    last: group.last && {
      ...group.last,
      verdicts: group.last.verdicts.flatMap((each) => renamedVerdict(pairing, each) ?? []),
    },
  };
  after = withPart(after, 'deadlines', rekeyByIntegration(pairing, group.deadlines));
  after = withPart(after, 'pausedDeadlines', rekeyByIntegration(pairing, group.pausedDeadlines));
  after = withPart(after, 'fallbacks', Object.fromEntries(fallbacks));
  after = withPart(after, 'held', rekeyByIntegration(pairing, group.held));
  if (group.escalation !== undefined) {
    const { name, reached } = group.escalation;
    const escalation = {
      ...group.escalation,
      name: newName(pairing.policies, name),
      reached: reached.flatMap((each) => renamedReach(pairing, each) ?? []),
      // Changing `index` makes the fold ignore any decision that still uses the old names.
      index: tx.index,
    };
    const redirected = reached.map((each) => each.integration).filter((each) => !isSame(each));
    const newKeys = (keys: readonly string[]): readonly string[] =>
      keys.flatMap((each) => newKey(pairing, each) ?? []);
    after = withOpenAlertsDue(tx, { ...after, escalation }, newKeys(redirected));
    const refused = reached
      .filter(({ isOffCall, status }) => status === 'refused' && isOffCall !== true)
      .map((each) => each.integration)
      .filter((each) => !isSame(each));
    after = withStepsDue(tx, after, newKeys([...droppedSteps, ...refused]));
    after = withReplacements(tx, after, pairing, { reached, droppedSteps });
  }
  tx.put('groups', key, after);
}

/** Whether a group refers to anything that was renamed, moved or removed. */
function isConcerned(pairing: Pairing, group: Group): boolean {
  const { deadlines, doubts, escalation, fallbacks, held, last, owed, receiver, told } = group;
  const { integrations, policies, receivers, schedules } = pairing;
  const isChanged = ({ integration }: Pick<Reach, 'integration'>): boolean =>
    integrations.has(integration);
  return (
    receivers.has(receiver) ||
    policies.has(escalation?.name ?? '') ||
    escalation?.reached.some((each) => isChanged(each) || schedules.has(each.schedule ?? '')) ===
      true ||
    last?.verdicts.some(isChanged) === true ||
    [told, owed, doubts, deadlines, group.pausedDeadlines, fallbacks, held].some((record = {}) =>
      Object.keys(record).some((key) => integrations.has(key)),
    )
  );
}

function renamedSchedule<Via extends Pick<Reach, 'schedule'>>(pairing: Pairing, via: Via): Via {
  return via.schedule === null
    ? via
    : { ...via, schedule: newName(pairing.schedules, via.schedule) };
}

function renamedReach(pairing: Pairing, reach: Reach): Reach | null {
  const integration = newKey(pairing, reach.integration);
  return integration === null ? null : { ...renamedSchedule(pairing, reach), integration };
}

function renamedVerdict(pairing: Pairing, verdict: Verdict): Verdict | null {
  const { fallbackFor, reason, via } = verdict;
  // In a "nobody is on call" verdict, `integration` holds the name of a policy.
  const integration =
    reason === 'nobody is on call'
      ? newName(pairing.policies, verdict.integration)
      : newKey(pairing, verdict.integration);
  if (integration === null) return null;
  return {
    ...verdict,
    integration,
    ...(via && { via: renamedSchedule(pairing, via) }),
    ...(fallbackFor !== undefined && { fallbackFor: newKey(pairing, fallbackFor) ?? fallbackFor }),
  };
}

/**
 * Moves digest windows to the new keys of their integrations. All affected rows are removed before any is stored again,
 * because two integrations may have swapped their keys.
 */
function* renameDigests(tx: Transaction, pairing: Pairing): Interruptible<void> {
  const moved: (readonly [key: string, row: DigestWindow])[] = [];
  for (const former of pairing.integrations.keys()) {
    yield;
    const row = tx.get('digests', former);
    const key = newKey(pairing, former);
    if (row === undefined) continue;
    if (row.endsAt !== 0) tx.clearTimer('flushTimers', digestTimer(former), row.endsAt);
    tx.remove('digests', former);
    if (key !== null) moved.push([key, row]);
    else if (row.owed !== null) replaceNotification(tx, row.owed, INTEGRATION_GONE);
  }
  for (const [key, row] of moved) {
    yield;
    if (row.endsAt !== 0) tx.setTimer('flushTimers', digestTimer(key), row.endsAt);
    tx.put('digests', key, row);
  }
}

/**
 * Updates the names in a notification. Finished notifications are updated too, because their acknowledgement links act
 * in the name of their recipient.
 */
function renameNotification(
  tx: Transaction,
  pairing: Pairing,
  id: string,
  row: Notification,
): void {
  // Another integration may have taken the key of a notice's removed integration, and must not get the notice.
  if (row.expiresAt !== undefined && newKey(pairing, row.integration) === null)
    return withdrawNotice(tx, id);
  const integration = newKey(pairing, row.integration) ?? row.integration;
  const isWaiting = row.status === 'owed';
  if (integration === row.integration && !isWaiting) return;
  // Move the timer by a millisecond, because the attempt queue reads a notification's integration again only when its
  // timer changes.
  const wakeAt = isWaiting && integration !== row.integration ? row.wakeAt + 1 : row.wakeAt;
  if (wakeAt !== row.wakeAt) {
    tx.clearTimer('attemptTimers', id, row.wakeAt);
    tx.setTimer('attemptTimers', id, wakeAt);
  }
  tx.update('notifications', id, (draft) => {
    draft.integration = integration;
    draft.receiver = receiverOfKey(integration);
    draft.wakeAt = wakeAt;
    if (row.onCall) draft.onCall = castDraft(renamedContext(pairing, row.onCall));
  });
}

function renamedContext(pairing: Pairing, context: OnCallContext): OnCallContext {
  const { escalation, fallbackFor, person, reassigned, schedule, shift } = context;
  const override =
    shift?.override &&
    withRenamedOverridePeople(shift.override, (name) => newName(pairing.receivers, name));
  const people = shift?.people?.map((name) => newName(pairing.receivers, name));
  const changes = shift?.changes && {
    ...shift.changes,
    listed: shift.changes.listed.map((each) => ({
      ...each,
      schedule: newName(pairing.schedules, each.schedule),
      other: each.other && newName(pairing.receivers, each.other),
    })),
  };
  return {
    ...context,
    ...(shift && changes && { shift: { ...shift, changes } }),
    ...(shift && override && { shift: { ...shift, override } }),
    ...(shift && people && { shift: { ...shift, people } }),
    ...(escalation !== undefined && { escalation: newName(pairing.policies, escalation) }),
    ...(reassigned && {
      reassigned: { ...reassigned, to: newName(pairing.policies, reassigned.to) },
    }),
    ...(schedule !== undefined && { schedule: newName(pairing.schedules, schedule) }),
    ...(person !== undefined && { person: newName(pairing.receivers, person) }),
    ...(fallbackFor !== undefined && { fallbackFor: newKey(pairing, fallbackFor) ?? fallbackFor }),
  };
}

function* renameCalendarLinks(
  tx: Transaction,
  { receivers, schedules }: Pairing,
): Interruptible<void> {
  for (const [id] of tx.entries('calendarLinks')) {
    yield;
    tx.update('calendarLinks', id, (link) => {
      link.schedule = newName(schedules, link.schedule);
      if (link.person !== null) link.person = newName(receivers, link.person);
      if (hasRule(tx, 'endedCalendarLinks')) link.author = newName(receivers, link.author);
    });
  }
}
