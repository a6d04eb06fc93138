/**
 * Folds a new configuration: assigns ids to checks, removes the rows of removed checks, starts the timers of `missing`
 * checks, and routes all alerts again.
 *
 * A check whose labels are unchanged keeps its breaches, whatever else changes. The next reading is evaluated against
 * the new condition.
 */

import type { ApplyConfig, Check, Config } from '#commands/config/config.ts';
import { audit } from '#state/audit.ts';
import { withChatMark } from '#state/config/chats.ts';
import { intakesOf } from '#state/config/intakes.ts';
import { fileConfigOf } from '#state/config/lists.ts';
import { hasRule } from '#state/fold-rules.ts';
import { checkKey, checksOf, recompileChecks, type Checks } from '#state/match/checks.ts';
import { patternKey } from '#state/match/exclusions.ts';
import { shardOf, shardText } from '#state/match/ownership.ts';
import { routingInterruptibly } from '#state/match/routing.ts';
import type { Facts, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { regroup } from '../../alerting/alerts/regroup.ts';
import { forgetFailures } from '../../alerting/notifications/failures.ts';
import { reloadWatches } from '../../alerting/on-call/schedules/watches.ts';
import { followRenames } from '../../alerting/reload/renames.ts';
import {
  compileExpressionChecks,
  expressionCheckKey,
  expressionChecksOf,
} from '../../sources/conditions/compiled-checks.ts';
import { ConditionsReload } from '../../sources/conditions/reload.ts';
import { heartbeatsOf } from '../../sources/heartbeats/definitions.ts';
import { endHeartbeats, reloadHeartbeats } from '../../sources/heartbeats/heartbeats.ts';
import { followIntakes } from '../../sources/intakes/edits.ts';
import { ruleIndexOf } from '../../sources/prometheus/definitions.ts';
import { reloadRules } from '../../sources/prometheus/evaluations.ts';
import { MISSING_TIMER, requireSeries, watch, watchers } from '../../sources/series/series.ts';
import { releaseMoved, requireOwnSeries } from '../../sources/shards/release.ts';
import { followPeople } from '../cluster/accounts.ts';
import { definitionsOf, withDefinitions } from '../definitions/claims.ts';
import { refusalOfFile } from '../definitions/refusals.ts';
import { channelsDetail } from './same-channels.ts';

/** Folds the `config` command. It yields regularly, because a reload may touch every series and every alert. */
export function* applyConfig(tx: Transaction, command: ApplyConfig): Interruptible<void> {
  const { actor, origin, source, externalUrl, limits, routeLabels, templates } = command;
  const file = fileConfigOf(command.config);
  const why = yield* refusalOfFile(definitionsOf(tx), file);
  if (why !== null) return tx.note({ kind: 'ignored', command: 'config', subject: origin, why });
  const before = checksOf(tx.config, tx.facts);
  const expressionsBefore = expressionChecksOf(tx);
  const heartbeatsBefore = heartbeatsOf(tx);
  const intakesBefore = intakesOf(tx);
  const rulesBefore = ruleIndexOf(tx);
  audit(tx, {
    action: 'applyConfig',
    subject: origin,
    detail: channelsDetail(tx, file.receivers),
    actor,
  });
  tx.note({ kind: 'config', origin, config: file, actor: actor ?? null });
  const isResharded = shardText(shardOf(tx)) !== shardText(file.shard);
  if (isResharded) yield* releaseMoved(tx, file.shard);
  const config = withChatMark(tx.reducers.version, yield* withDefinitions(tx, file, command));
  tx.facts = yield* withCheckIds(tx.facts, keysOfChecks(config), hasRule(tx, 'stateLimits'));
  const last = tx.config;
  const applied = {
    origin,
    source,
    externalUrl,
    config,
    ...(templates === undefined ? {} : { templates }),
    ...(limits === undefined ? {} : { limits }),
    ...(routeLabels === undefined ? {} : { routeLabels }),
  };
  tx.config = { index: tx.index, at: tx.at, command: applied };
  tx.isRegroupDue = hasRule(tx, 'successors');
  const checks = yield* recompileChecks(last, tx.config, tx.facts);
  const routing = yield* routingInterruptibly(config);
  const pairing = yield* followRenames(tx, last?.command.config);
  yield* followPeople(tx, [], command.actor);
  yield* endHeartbeats(tx, heartbeatsBefore);
  yield* followIntakes(tx, intakesBefore);
  yield* reloadRules(tx, rulesBefore);
  yield* compileExpressionChecks(tx, expressionsBefore);
  const conditions = new ConditionsReload(tx, { plain: before, expressions: expressionsBefore });
  // `forgetFailures` may fold readings, and that requires the rows of expression checks to match the configuration. So
  // if the checks have changed, it runs after they are updated.
  if (!conditions.hasChanges) yield* forgetFailures(tx, last?.command.config, config, pairing);
  yield* conditions.run();
  if (conditions.hasChanges) yield* forgetFailures(tx, last?.command.config, config, pairing);
  if (isResharded) yield* requireOwnSeries(tx);
  if (isResharded || setsMissingTimers(tx, last?.command.config.checks ?? [], config.checks))
    yield* watchMissing(tx, checks);
  yield* regroup(tx, routing, pairing, last?.command.config);
  yield* reloadHeartbeats(tx, heartbeatsBefore);
  yield* reloadWatches(tx, last?.command.config, pairing);
}

/** The number of checks to process before yielding to the event loop. */
const CHECKS_PER_YIELD = 2_048;

function* keysOfChecks({ checks, expressionChecks = [] }: Config): Generator<string> {
  for (const check of checks) yield checkKey(check);
  for (const check of expressionChecks) yield expressionCheckKey(check);
}

/**
 * Assigns ids to new checks. If `forgetsGone` is true, also drops the ids of removed checks; reducer versions before 4
 * kept them.
 */
function* withCheckIds(
  facts: Facts,
  keys: Iterable<string>,
  forgetsGone: boolean,
): Interruptible<Facts> {
  const { checkIds: before } = facts;
  const checkIds: Record<string, number> = forgetsGone ? {} : { ...before };
  let { nextCheckId } = facts;
  let count = 0;
  for (const key of keys) {
    if (count++ % CHECKS_PER_YIELD === 0) yield;
    if (Object.hasOwn(checkIds, key)) continue;
    checkIds[key] = Object.hasOwn(before, key) ? (before[key] as number) : nextCheckId++;
  }
  return { ...facts, checkIds, nextCheckId };
}

/** Whether a reload that changes the checks from `before` to `after` must reset the `missing` timers of all series. */
export function setsMissingTimers(
  state: Pick<State, 'reducers'>,
  before: readonly Check[],
  after: readonly Check[],
): boolean {
  return !hasRule(state, 'stableMissingTimers') || missingOf(before) !== missingOf(after);
}

/** Returns a string that covers everything on which the timers of `missing` checks depend. */
function missingOf(checks: readonly Check[]): string {
  const missing = checks.filter(({ condition }) => condition.kind === 'missing');
  return JSON.stringify(
    missing.map((each) => [checkKey(each), patternKey(each), each.condition.missingMs]),
  );
}

/**
 * Resets the timers of all series that a `missing` check matches. A pattern without wildcards names a series that must
 * exist, so that series gets a timer even if it has never had a reading.
 */
function* watchMissing(tx: Transaction, checks: Checks): Interruptible<void> {
  const missing = checks.all.filter(({ check }) => check.condition.kind === 'missing');
  if (missing.length === 0 && !(yield* isAnyWatched(tx))) return;
  // Clear all old timers first. Each series gets new timers below, and the old ones would otherwise accumulate.
  yield* tx.clearTimersOf('foldTimers', MISSING_TIMER);
  for (const { glob } of missing) requireSeries(tx, glob.literal);
  for (const row of tx.rows('series')) {
    yield* tx.yieldWithTimers('foldTimers');
    if (row === undefined) continue;
    const [series] = row;
    const watching = watchers(tx, series);
    const isWatched = watching.some(({ check }) => check.condition.kind === 'missing');
    if (isWatched) watch(tx, series, watching);
    else if (tx.rowAt('seen', series) !== undefined) tx.removeRow('seen', series);
  }
}

function* isAnyWatched(tx: Transaction): Interruptible<boolean> {
  for (const row of tx.rows('seen')) {
    if (row !== undefined) return true;
    yield;
  }
  return false;
}
