/**
 * Moves escalations that are waiting for resolved alerts to fire again, after a definition of the API has changed the
 * routes of these alerts.
 *
 * If such an alert fires again, it finds its escalation in its new group, provided that the new route has the same
 * policy. The old group still sends the resolutions that it owes.
 */

import { hasRule } from '#state/fold-rules.ts';
import { configOf, routesOfAlert, routingOf } from '#state/match/routing.ts';
import type { Alert, Group, LastNotified } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { Escalation } from '#state/tables/groups.ts';
import type { Transaction } from '#state/transaction.ts';
import { isExpectedToReturn } from '../on-call/dips.ts';
import { recipientOf } from '../on-call/directory.ts';
import { withoutOwedSteps } from '../on-call/escalation-ends.ts';
import { withPart } from '../on-call/group-parts.ts';
import { ensureGroup, settleEmptied } from './continuations.ts';
import { mergeEscalations } from './merges.ts';
import { noteMove } from './moves.ts';
import { withoutEscalationPart } from './shares.ts';
import { storeAndReview } from './successor-escalations.ts';

/**
 * Moves the escalations that wait for any of `alerts`, which are all alerts of the changed definitions, by fingerprint.
 */
export function* moveDips(
  tx: Transaction,
  alerts: ReadonlyMap<string, Alert>,
): Interruptible<void> {
  if (!hasRule(tx, 'movedGroups') || configOf(tx).command.config.escalations === undefined) return;
  const isInDip = (each: string): boolean => isExpectedToReturn(alerts.get(each), tx.at);
  const waiting = yield* tx.selected(
    'groups',
    ({ escalation }) => escalation?.alerts.some(isInDip) === true,
  );
  const touched: string[] = [];
  // Sort the keys, because members iterate over a table in different orders.
  for (const key of yield* sortInterruptibly([...waiting.keys()], compareStrings))
    yield* moveFrom(tx, key, isInDip, touched);
  for (const key of touched) {
    yield;
    settleEmptied(tx, key);
  }
}

/**
 * Moves the escalation of group `key` to the new groups of its briefly resolved alerts. Adds the groups that may end up
 * without alerts to `touched`.
 */
function* moveFrom(
  tx: Transaction,
  key: string,
  isInDip: (fingerprint: string) => boolean,
  touched: string[],
): Interruptible<void> {
  const group = tx.get('groups', key);
  if (group?.escalation === undefined) return;
  const { escalation } = group;
  const routing = routingOf(configOf(tx).command.config);
  const alertsByGroup = new Map<string, string[]>([[key, []]]);
  for (const fingerprint of escalation.alerts) {
    yield;
    const alert = isInDip(fingerprint) ? tx.get('alerts', fingerprint) : undefined;
    const nodes = (alert === undefined ? [] : routesOfAlert(routing, alert)).filter(
      ({ route }) => route.escalation === escalation.name,
    );
    const node = nodes.find(({ index }) => index === group.route) ?? nodes[0];
    const target = alert && node ? ensureGroup(tx, node, alert.labels, touched) : key;
    if (alertsByGroup.get(target)?.push(fingerprint) === undefined)
      alertsByGroup.set(target, [fingerprint]);
  }
  const staying = alertsByGroup.get(key) ?? [];
  alertsByGroup.delete(key);
  if (alertsByGroup.size === 0) return;
  const unsent = yield* unsentResolutionsOf(tx, group, escalation);
  for (const [target, alerts] of alertsByGroup) {
    yield;
    noteMove(tx, key, target, { ...escalation, alerts });
    yield* adoptEscalation(tx, target, group, { ...escalation, alerts }, unsent);
  }
  const rest =
    staying.length === 0
      ? withoutOwedSteps(tx, withoutEscalationPart(group))
      : { ...group, escalation: { ...escalation, alerts: staying, index: tx.index } };
  storeAndReview(tx, key, rest);
  touched.push(key);
}

/**
 * For each integration that the escalation has notified, the alerts whose resolution it was not sent and will not be
 * sent.
 */
type UnsentResolutions = ReadonlyMap<string, ReadonlySet<string>>;

function* unsentResolutionsOf(
  tx: Transaction,
  { told }: Group,
  { reached }: Escalation,
): Interruptible<UnsentResolutions> {
  const unsent = new Map<string, ReadonlySet<string>>();
  for (const { integration } of reached) {
    yield;
    if (told[integration] === undefined) continue;
    const { firing, leftUntold = [] } = told[integration];
    const recipient = recipientOf(configOf(tx).command.config, integration);
    const getsResolutions = recipient?.integration.sendResolved === true;
    unsent.set(integration, new Set(getsResolutions ? leftUntold : leftUntold.concat(firing)));
  }
  return unsent;
}

/**
 * Merges the escalation `moved` into group `key`. For each integration that is not sent the resolution of an alert, the
 * alert is recorded in `leftUntold`.
 */
function* adoptEscalation(
  tx: Transaction,
  key: string,
  former: Group,
  moved: Escalation,
  unsent: UnsentResolutions,
): Interruptible<void> {
  const before = tx.get('groups', key) as Group;
  const all = before.escalation === undefined ? [moved] : [moved, before.escalation];
  const escalation = (yield* mergeEscalations(tx, all)) ?? moved;
  const told: Record<string, LastNotified> = { ...before.told };
  for (const [integration, alerts] of unsent) {
    const last = told[integration] ?? { at: tx.at, firing: [], resolved: [], notification: '' };
    const leftUntold = (last.leftUntold ?? []).concat(
      moved.alerts.filter((each) => alerts.has(each)),
    );
    told[integration] = { ...last, ...(leftUntold.length > 0 && { leftUntold }) };
  }
  const paused = { ...former.pausedDeadlines, ...before.pausedDeadlines };
  storeAndReview(tx, key, withPart({ ...before, told, escalation }, 'pausedDeadlines', paused));
}
