/**
 * Folds Prometheus rules: their evaluations, their changes in a reload, and the expiry of alerts whose rule gets no
 * results.
 *
 * Only an evaluation can fire an alert. A rule that has label sets always has a timer, so its alerts resolve eventually
 * even if no further evaluation arrives.
 */

import type { Evaluation, RuleResult } from '#commands/input/evaluation.ts';
import { hasRule } from '#state/fold-rules.ts';
import { alertsPerYield } from '#state/match/routing.ts';
import { stateLimitsOf } from '#state/state-limits.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { LargeMap } from '#state/store/large-map.ts';
import { EMPTY_LIST, itemsOf } from '#state/store/sorted-list.ts';
import type { RuleRow } from '#state/tables/prometheus.ts';
import { listeningTime } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import type { EndCause } from '#state/transitions.ts';
import { duringEdit } from '../../alerting/life-cycle/successors.ts';
import { ruleIndexOf, type ConfiguredRule, type RuleIndex } from './definitions.ts';
import { editOf, continuationsOf } from './edited-rules.ts';
import { RuleLabelSets } from './label-sets.ts';
import { clockAt } from './rule-time.ts';
import { settleEdit } from './succession.ts';

/**
 * An evaluation whose time is further in the future than this is ignored. Otherwise it would make all later evaluations
 * look outdated until that time.
 */
const AHEAD_MAX_MS = 60_000;

export function ruleTimer(id: string): string {
  return `rule:${id}`;
}

/**
 * Folds an `evaluation` command, which has the results of one Prometheus rule group. An outdated command is ignored.
 */
export function* evaluate(tx: Transaction, command: Evaluation): Interruptible<void> {
  const { at, group: id, isAnswered, previousAt, results } = command;
  const { groups, rules } = ruleIndexOf(tx);
  const group = groups.get(id);
  const ignore = (why: string): void =>
    tx.note({ kind: 'ignored', command: 'evaluation', subject: group?.name ?? id, why });
  if (group === undefined) return ignore('no such rule group');
  const evaluatedAt = tx.get('ruleGroups', id)?.evaluatedAt ?? 0;
  if (previousAt !== evaluatedAt || at < evaluatedAt) return ignore('it is outdated');
  if (at > tx.at + AHEAD_MAX_MS) return ignore('its time is in the future');
  let hasEffect = at > evaluatedAt;
  for (const result of results) {
    yield;
    const configured = rules.get(result.rule);
    const row = tx.get('alertingRules', result.rule);
    if (configured?.group !== group || (row !== undefined && !isNewer(at, row))) continue;
    hasEffect = true;
    yield* foldResult(tx, configured, row ?? newRow(at), at, result);
  }
  if (hasEffect) tx.put('ruleGroups', id, { evaluatedAt: at, isAnswered });
  else ignore('it is outdated');
}

function isNewer(at: number, { evaluatedAt, hasMore }: RuleRow): boolean {
  return at > evaluatedAt || (at === evaluatedAt && hasMore);
}

function newRow(at: number): RuleRow {
  const unset = { tookMs: 0, generatorUrl: '', resultAt: 0, wakeAt: 0 };
  return { evaluatedAt: at, clock: at, hasMore: false, error: null, ...unset, sets: EMPTY_LIST };
}

function* foldResult(
  tx: Transaction,
  configured: ConfiguredRule,
  before: RuleRow,
  at: number,
  result: RuleResult,
): Interruptible<void> {
  const { error, hasMore, tookMs } = result;
  const { replicas: replicasBefore, ...others } = before;
  const replicas = error === null ? result.replicas : replicasBefore;
  const row: RuleRow = {
    ...others,
    ...(replicas === undefined ? {} : { replicas }),
    evaluatedAt: at,
    clock: clockAt(tx.facts, configured, before, at),
    hasMore,
    error,
    tookMs,
    generatorUrl: result.generatorUrl ?? before.generatorUrl,
    resultAt: error === null ? listeningTime(tx.facts, tx.at) : before.resultAt,
  };
  if ((error === null) !== (before.error === null)) {
    const { group, monitor, rule } = configured;
    tx.note({ kind: 'ruleHealth', monitor, group: group.name, rule: rule.name, error });
  }
  if (error !== null) return store(tx, configured, row);
  const alerts = new RuleLabelSets(tx, configured, row);
  yield* forEach(tx, result.vanished, (key) => alerts.vanish(key));
  yield* forEach(tx, result.updated, (each) => alerts.update(each.fingerprint, each));
  yield* forEach(tx, result.appeared, (each) => alerts.appear(each));
  if (!hasMore && row.edit !== undefined)
    yield* duringEdit(tx, settleEdit(tx, configured, alerts, row.edit));
  if (!hasMore) yield* forEach(tx, itemsOf(alerts.row.sets), (key) => alerts.evaluate(key));
  store(tx, configured, alerts.row);
}

/** Calls `act` for each item, yielding regularly, because each call may fire or resolve an alert. */
function* forEach<Item>(
  tx: Transaction,
  items: Iterable<Item>,
  act: (item: Item) => void,
): Interruptible<void> {
  const perYield = alertsPerYield(tx);
  let count = 0;
  for (const item of items) {
    act(item);
    if (++count % perYield === 0) yield* tx.yieldWithTimers('foldTimers');
  }
}

/** Handles the timer of a rule: ends its label sets if it has had no result for too long, or sets the timer again. */
export function* ruleDue(tx: Transaction, id: string): Interruptible<void> {
  const configured = ruleIndexOf(tx).rules.get(id);
  const stored = tx.get('alertingRules', id);
  if (configured === undefined || stored === undefined) return;
  const row = { ...stored, wakeAt: 0 };
  if (expiresAt(tx, configured, row) > tx.at) return store(tx, configured, row);
  const alerts = new RuleLabelSets(tx, configured, row);
  let againAt = Infinity;
  yield* forEach(tx, itemsOf(row.sets), (key) => (againAt = Math.min(againAt, alerts.expire(key))));
  store(tx, configured, alerts.row, againAt);
}

/**
 * Updates the rules after a reload. Each rule's row moves to the rule that continues it. The alerts of rules that were
 * removed are ended.
 */
export function* reloadRules(tx: Transaction, before: RuleIndex): Interruptible<void> {
  const after = ruleIndexOf(tx);
  for (const id of before.groups.keys()) {
    if (!after.groups.has(id) && tx.get('ruleGroups', id) !== undefined)
      tx.remove('ruleGroups', id);
    yield;
  }
  const knowsEdits = hasRule(tx, 'ruleSuccessors');
  const continuations = knowsEdits ? yield* continuationsOf(before, after) : after.rules;
  const moved: (readonly [ConfiguredRule, RuleRow])[] = [];
  for (const [id, last] of before.rules) {
    yield* tx.yieldWithTimers('foldTimers');
    const continuation = continuations.get(id);
    const row = tx.get('alertingRules', id);
    if (row === undefined) continue;
    if (continuation === undefined) {
      store(tx, last, yield* withoutSets(tx, last, row, 'check changed'));
      tx.remove('alertingRules', id);
      continue;
    }
    const edit = knowsEdits ? editOf(last, continuation, row, tx.at) : undefined;
    const kept = edit === undefined ? row : { ...row, edit };
    if (continuation.rule.id === id) {
      store(tx, continuation, kept);
      continue;
    }
    // Two rules can swap their ids, so remove all moving rows before storing any.
    if (row.wakeAt !== 0) tx.clearTimer('foldTimers', ruleTimer(id), row.wakeAt);
    tx.remove('alertingRules', id);
    moved.push([continuation, { ...kept, wakeAt: 0 }]);
  }
  const renamed = new LargeMap<string, true>();
  for (const [continuation, row] of moved) {
    store(tx, continuation, row);
    yield* tx.yieldWithTimers('foldTimers');
    for (const key of itemsOf(row.sets)) {
      yield;
      if (tx.get('labelSets', key) === undefined || renamed.get(key) === true) continue;
      renamed.set(key, true);
      tx.update('labelSets', key, ({ alerts }) => {
        for (const each of alerts) each.rule = continuations.get(each.rule)?.rule.id ?? each.rule;
      });
    }
  }
}

function* withoutSets(
  tx: Transaction,
  configured: ConfiguredRule,
  row: RuleRow,
  cause: EndCause,
): Interruptible<RuleRow> {
  const alerts = new RuleLabelSets(tx, configured, row);
  yield* forEach(tx, itemsOf(row.sets), (key) => alerts.end(key, cause));
  return alerts.row;
}

/**
 * Returns when a rule's label sets expire unless a result arrives first. That takes at least two intervals, so that a
 * healthy rule with a long interval keeps them.
 */
function expiresAt(tx: Transaction, { group }: ConfiguredRule, { resultAt }: RuleRow): number {
  const keptMs = Math.max(stateLimitsOf(tx).seriesExpiryMs, 2 * group.intervalMs);
  return tx.at + resultAt + keptMs - listeningTime(tx.facts, tx.at);
}

/**
 * Stores a rule's row and its timer. A timer that is too early is left in place, so that a normal evaluation moves no
 * timer. The timer is not set before `notBefore`. For speed, each evaluation writes rows directly.
 */
function store(tx: Transaction, configured: ConfiguredRule, row: RuleRow, notBefore = tx.at): void {
  const { id } = configured.rule;
  const dueAt = Math.max(notBefore, expiresAt(tx, configured, row));
  const wakeAt = row.sets.length === 0 ? 0 : Math.min(dueAt, row.wakeAt || Infinity);
  if (wakeAt !== row.wakeAt) {
    if (row.wakeAt !== 0) tx.clearTimer('foldTimers', ruleTimer(id), row.wakeAt);
    if (wakeAt !== 0) tx.setTimer('foldTimers', ruleTimer(id), wakeAt);
  }
  tx.put('alertingRules', id, wakeAt === row.wakeAt ? row : { ...row, wakeAt });
}
