/**
 * Keeps a person or receiver in a running escalation when an edit removes an integration that the escalation has reached.
 * The integrations that it has not reached yet take over, as if the removed integration had got a new destination.
 */

import { integrationKey } from '#commands/config/config.ts';
import { REACHED_MAX, type Reach } from '#commands/notifications/decisions.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import type { Group } from '#state/state.ts';
import type { Transaction } from '#state/transaction.ts';
import { receiverOfKey } from '../on-call/directory.ts';
import { withOpenAlertsDue } from './notified.ts';
import { newKey, newName, type Pairing } from './pairing.ts';

/** The escalation before the edit, with the old keys. */
interface Before {
  readonly reached: readonly Reach[];
  /** The integrations whose undelivered step the edit has dropped. */
  readonly droppedSteps: readonly string[];
}

/** `group` already has the new keys. */
export function withReplacements(
  tx: Transaction,
  group: Group,
  pairing: Pairing,
  { droppedSteps, reached: before }: Before,
): Group {
  const { escalation } = group;
  const removed = before.filter(
    ({ integration, isOffCall }) => isOffCall !== true && newKey(pairing, integration) === null,
  );
  if (escalation === undefined || removed.length === 0) return group;
  const { receivers } = routingOf(configOf(tx).command.config);
  const now = escalation.pause?.since ?? tx.at;
  const known = new Map(escalation.reached.map((reach) => [reach.integration, reach]));
  const added: string[] = [];
  for (const { integration: former, round, schedule, step } of removed) {
    const own = removed.filter((each) => receiverOfKey(each.integration) === receiverOfKey(former));
    const waiting = own.filter(({ status }) => status === 'waiting');
    const isStepOwed =
      waiting.length === own.length || own.some((each) => isUndelivered(each, droppedSteps));
    const name = newName(pairing.receivers, receiverOfKey(former));
    const via = { round, step, schedule: schedule && newName(pairing.schedules, schedule) };
    for (const each of receivers.get(name)?.integrations ?? []) {
      const integration = integrationKey(name, each);
      const reach = known.get(integration);
      // The edit may also have taken the delay from an integration that is still waiting.
      if (reach?.status === 'waiting' && each.afterMs === undefined && isStepOwed)
        known.set(integration, { ...reach, dueAt: now });
      if (reach !== undefined) continue;
      const delayedUntil = each.afterMs && (waiting[0]?.dueAt ?? now + each.afterMs);
      const dueAt = delayedUntil || (isStepOwed ? now : 0);
      known.set(integration, {
        integration,
        ...via,
        status: dueAt === 0 ? 'notified' : 'waiting',
        dueAt,
      });
      added.push(integration);
    }
  }
  const reached = [...known.values()].slice(-REACHED_MAX);
  return withOpenAlertsDue(tx, { ...group, escalation: { ...escalation, reached } }, added);
}

/** Whether a step's page to this integration was rejected, was dropped, or is waiting to be sent again. */
function isUndelivered({ dueAt, integration, status }: Reach, dropped: readonly string[]): boolean {
  if (status === 'waiting') return false;
  return status === 'refused' || dueAt !== 0 || dropped.includes(integration);
}
