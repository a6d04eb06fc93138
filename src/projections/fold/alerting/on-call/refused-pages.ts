/**
 * Sends a refused page again when the obstacle of its integration has ended. Otherwise the person would wait for the
 * next round, which can be hours away. When an obstacle begins, makes the leader review the escalations that it affects.
 */

import { channelTraits } from '#commands/config/channel-traits.ts';
import type { Integration } from '#commands/config/config.ts';
import type { Reach } from '#commands/notifications/decisions.ts';
import { settingsOf } from '#state/config/settings.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Group, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { Transaction } from '#state/transaction.ts';
import { hasObstacle, rowKeyOf } from '../notifications/obstacles.ts';
import { recipientOf } from './directory.ts';
import { updateEscalation } from './group-parts.ts';
import { wake } from './pauses.ts';

/**
 * Wakes each running escalation that has reached an obstructed integration, if this entry has added an obstacle. Its step may
 * have to stop waiting, or its policy may wake nobody any more.
 */
export function* wakeObstructed(tx: Transaction): Interruptible<void> {
  const hasNewObstacle = tx.transitions.some((each) => each.kind === 'obstacle' && !each.isGone);
  if (!hasNewObstacle || !hasRule(tx, 'wakingTeams')) return;
  const isObstructed = ({ integration }: Reach): boolean =>
    hasObstacle(tx, integration, (key) => tx.get('obstacles', key));
  const groups = yield* tx.selected(
    'groups',
    ({ escalation }) =>
      escalation?.pause === undefined && escalation?.reached.some(isObstructed) === true,
  );
  // Sort the keys, because members iterate over a table in different orders.
  for (const key of yield* sortInterruptibly([...groups.keys()], compareStrings))
    yield wake(tx, key);
}

/** Called at the end of an entry that may have ended an obstacle. A paused escalation pages anyway when it resumes. */
export function* resendRefusedPages(tx: Transaction): Interruptible<void> {
  const isDue = ({ dueAt, integration, isOffCall, status }: Reach): boolean =>
    status === 'refused' &&
    dueAt === 0 &&
    isOffCall !== true &&
    hasFailedDuringObstacle(tx.base, integration) &&
    !isStillObstructed(tx, integration);
  const hasDuePage = ({ escalation }: Group): boolean =>
    escalation !== undefined && escalation.pause === undefined && escalation.reached.some(isDue);
  const groups = yield* tx.selected('groups', hasDuePage);
  // Sort the keys, because members iterate over a table in different orders.
  for (const key of yield* sortInterruptibly([...groups.keys()], compareStrings)) {
    yield updateEscalation(tx, key, ({ reached }) => {
      const due = new Set(reached.filter(isDue).map(({ integration }) => integration));
      for (const reach of reached) if (due.has(reach.integration)) reach.dueAt = tx.at;
    });
  }
}

/**
 * Whether an obstacle is known to remain. The fold cannot see the content of a file. So a reload gives refused
 * credentials another try if they are in a file, and their obstacle ends if that try gets through.
 */
function isStillObstructed(tx: Transaction, integration: string): boolean {
  const isReload = tx.config?.index === tx.index && hasRule(tx, 'replacedCredentials');
  const recipient = tx.config && recipientOf(tx.config.command.config, integration);
  const retried =
    isReload && recipient && hasCredentialsInFile(recipient.integration)
      ? rowKeyOf(tx, integration, 'invalid-credentials')
      : undefined;
  return hasObstacle(tx, integration, (key) =>
    key === retried ? undefined : tx.get('obstacles', key),
  );
}

export function hasCredentialsInFile(integration: Integration): boolean {
  const { loginKeys = [] } = channelTraits(integration.type) ?? {};
  return loginKeys.some((name) => (settingsOf(integration)[`${name}_file`] ?? '') !== '');
}

/** Whether an attempt has failed since one of the integration's obstacles began. An earlier refusal had another cause. */
function hasFailedDuringObstacle(state: State, integration: string): boolean {
  const failedAt = get(state.failures, integration)?.lastAt ?? -Infinity;
  return hasObstacle(state, integration, (key) => {
    const row = get(state.obstacles, key);
    return row !== undefined && row.since <= failedAt ? row : undefined;
  });
}
