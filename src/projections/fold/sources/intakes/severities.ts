/** Decides whether a repeated trigger is worse than the open alert, whatever words its sender uses for severities. */

import { RANKED_SEVERITIES } from '#commands/input/intakes.ts';
import { fingerprint, labelValue, withLabel, type Labels } from '#commands/labels.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, routesOf, routingOf, type RouteNode } from '#state/match/routing.ts';
import type { Transaction } from '#state/transaction.ts';
import { rankOfSeverity, spellingOf } from '../../alerting/alerts/severity-ranks.ts';
import { policyOf } from '../../alerting/on-call/directory.ts';

/**
 * The most times that unknown words raise an alert on the same routes. Otherwise a sender that gives a score as its
 * severity would page, and add a row, with every trigger.
 */
const UNKNOWN_RISES_MAX = 8;

/** Whether an alert with the labels `after` must replace the open alert, which has the labels `before`. */
export function hasRisen(tx: Transaction, before: Labels, after: Labels): boolean {
  const old = labelValue(before, 'severity');
  const word = labelValue(after, 'severity');
  const rank = RANKED_SEVERITIES.indexOf(old);
  if (rank >= 0 && RANKED_SEVERITIES.indexOf(word) > rank) return true;
  if (!hasRule(tx, 'intakeRenewals')) return false;
  const from = rankOfSeverity(old);
  const to = rankOfSeverity(word);
  const areKnown = from > 0 && to > 0;
  if (areKnown && to < from) return false;
  // The routes decide first, so that no successor takes an alert away from a policy that pages. They may also depend on
  // other labels than the severity.
  const isSame = spellingOf(old) === spellingOf(word);
  const routing = routingOf(configOf(tx).command.config);
  const oldRoutes = routesOf(routing, before);
  const routes = routesOf(
    routing,
    isSame && old !== word ? withLabel(after, 'severity', old) : after,
  );
  const wouldPage = pages(tx, routes);
  if (wouldPage !== pages(tx, oldRoutes)) return wouldPage;
  if (areKnown || isSame) return to > from;
  // An unknown word counts as worse than all but the highest severities.
  if (to > 0 ? to < rankOfSeverity('error') : from >= rankOfSeverity('critical')) return false;
  return routes.some((each) => !oldRoutes.includes(each)) || isNewSeverity(tx, before, word);
}

/** Whether one of the routes has a policy of high urgency. */
function pages(tx: Transaction, routes: readonly RouteNode[]): boolean {
  const { config } = configOf(tx).command;
  return routes.some(
    ({ route: { escalation } }) =>
      escalation !== undefined && policyOf(config, escalation)?.urgency !== 'low',
  );
}

/** Whether the open alert has never had this severity. A return to an earlier severity is a fall. */
function isNewSeverity(tx: Transaction, labels: Labels, word: string): boolean {
  let alert = tx.get('alerts', fingerprint(labels));
  for (let rises = 0; rises < UNKNOWN_RISES_MAX; rises++) {
    if (alert === undefined) return true;
    if (spellingOf(labelValue(alert.labels, 'severity')) === spellingOf(word)) return false;
    alert = tx.get('alerts', alert.replaces?.[0] ?? '');
  }
  return false;
}
