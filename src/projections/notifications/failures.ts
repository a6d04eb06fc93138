/**
 * The projection of integrations that fail: since when, with which answer, and their Retry-After.
 * It is also a series of readings for checks: that is how the cluster notifies one receiver about
 * another (`delivery_failures` of the configuration).
 *
 * Promise: a row exists from the first failed attempt to the next delivery, and goes with its integration.
 */

import { integrationKey, type Config } from '../../commands/config.ts';
import { UNDELIVERED_DETAIL, type Outcome } from '../../commands/delivery.ts';
import { expressionChecksOf } from '../conditions/compiled-checks.ts';
import { checksOf, checksOfSeries } from '../match/checks.ts';
import type { Pairing } from '../reload/pairing.ts';
import { hasRule } from '../rules.ts';
import { integrationsOf, routingOf } from '../match/routing.ts';
import { observeOwn } from '../series/series.ts';
import type { Failure, Notification, State } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import { get } from '../store/table.ts';
import { FAILURES_SERIES, integrationOfSeries } from '../tables/failures.ts';
import type { Transaction } from '../transaction.ts';

/** Records the outcome of an attempt. */
export function noteAttempt(
  tx: Transaction,
  { integration, receiver, lastResult }: Notification,
  { result, retryAfterMs = 0 }: Outcome,
): void {
  if (!hasRule(tx, 'failures')) return;
  const before = tx.get('failures', integration);
  if (result === 'delivered') {
    if (before !== undefined) recovered(tx, integration, before);
    return;
  }
  if (result === 'accepted') {
    // The service works again. That does not show that a phone which was off is on again.
    const isPhoneOff = before?.lastResult.startsWith(`rejected: ${UNDELIVERED_DETAIL}`) === true;
    if (before !== undefined && !isPhoneOff) recovered(tx, integration, before);
    return;
  }
  if (!isConfigured(tx, receiver, integration)) return;
  // The first failure creates the row.
  const count = (before?.count ?? 0) + 1;
  const failure: Failure = {
    since: count === 1 ? tx.at : (before?.since ?? tx.at),
    count,
    lastResult,
    lastAt: tx.at,
    isDown: result !== 'rejected',
    quietUntil: Math.max(before?.quietUntil ?? 0, retryAfterMs === 0 ? 0 : tx.at + retryAfterMs),
  };
  tx.put('failures', integration, failure);
  read(tx, integration, count);
}

/** Moves the failures of paired integrations, and removes the integrations that a new configuration does not have. Call when it is applied. */
export function* forgetFailures(
  tx: Transaction,
  { receivers }: Config,
  pairing: Pairing,
): Steps<void> {
  if (tx.base.failures.size === 0) return;
  yield* moveFailures(tx, pairing);
  const known = new Set(
    receivers.flatMap(({ name, integrations }) =>
      integrations.map((each) => integrationKey(name, each)),
    ),
  );
  for (const [integration] of tx.entries('failures')) {
    yield;
    if (known.has(integration)) continue;
    tx.remove('failures', integration);
    read(tx, integration, 0);
  }
}

/** A failure follows its integration. All rows are removed before any is stored, because two integrations may have swapped their keys. */
function* moveFailures(tx: Transaction, { integrations }: Pairing): Steps<void> {
  const counts = new Map<string, number>();
  const moved: (readonly [key: string, failure: Failure])[] = [];
  for (const [former, paired] of integrations) {
    yield;
    const failure = tx.get('failures', former);
    if (failure === undefined || paired?.key === former) continue;
    tx.remove('failures', former);
    counts.set(former, 0);
    if (paired !== null) moved.push([paired.key, failure]);
  }
  for (const [key, failure] of moved) {
    yield tx.put('failures', key, failure);
    counts.set(key, failure.count);
  }
  for (const [key, count] of counts) yield read(tx, key, count);
}

/**
 * Attempts that were running when the receiver sent a Retry-After may succeed; the Retry-After
 * still applies.
 */
function recovered(tx: Transaction, integration: string, before: Failure): void {
  if (before.quietUntil <= tx.at) tx.remove('failures', integration);
  else if (before.count > 0) tx.put('failures', integration, { ...before, count: 0 });
  if (before.count > 0) read(tx, integration, 0);
}

/**
 * Passes the number of failures to the checks on this series; without such a check the series has
 * no name.
 */
function read(tx: Transaction, integration: string, count: number): void {
  const name = `${FAILURES_SERIES};integration=${integration}`;
  const plain = checksOfSeries(checksOf(tx.config, tx.facts), name);
  if (plain.length + expressionChecksOf(tx).feedsOf(name).length > 0) observeOwn(tx, name, count);
}

/** Whether a series has the failures of an integration that fails now: its readings are in no command. */
export function countsFailures(state: Pick<State, 'failures'>, series: string): boolean {
  const integration = integrationOfSeries(series);
  return integration !== null && get(state.failures, integration) !== undefined;
}

function isConfigured(tx: Transaction, receiver: string, integration: string): boolean {
  if (tx.config === null) return false;
  return integrationsOf(routingOf(tx.config.command.config), receiver).some(
    (each) => integrationKey(receiver, each) === integration,
  );
}
