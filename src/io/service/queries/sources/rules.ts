/**
 * Builds the answer of `GET /rules`: the configured Prometheus rules with their state.
 *
 * The answer depends only on the state and the time, so every member gives the same answer. It is produced one alert at
 * a time.
 */

import { timeOrNull, timeText } from '#base/lib/time/time-text.ts';
import type { AlertingRule, RuleGroup } from '#commands/config/rule-groups.ts';
import { isRuleStale } from '#decisions/stale-rule-alerts.ts';
import type { State } from '#state/state.ts';
import type { RuleRow } from '#state/tables/prometheus.ts';
import {
  activeSets,
  awaitsEvaluation,
  groupStatus,
  ruleStatus,
  type ActiveSet,
} from '#views/prometheus/views.ts';
import { labelsObject } from '#views/views.ts';
import type { RuleAlertAnswer, RuleAnswer, RuleGroupAnswer } from '../../api/rules.ts';

/** Filters for the rules. An empty set selects all. */
export interface RulesQuery {
  readonly names: ReadonlySet<string>;
  readonly groups: ReadonlySet<string>;
  readonly files: ReadonlySet<string>;
  readonly wantsAlertingRules: boolean;
  readonly wantsAlerts: boolean;
}

/** The zero time of Go, which clients of Prometheus expect. */
const NEVER = '0001-01-01T00:00:00Z';

/** Yields the JSON in pieces, and `undefined` where other work may run. */
export function* rulesText(state: State, now: number, query: RulesQuery): Generator<string | void> {
  const selects = (wanted: ReadonlySet<string>, name: string): boolean =>
    wanted.size === 0 || wanted.has(name);
  const monitors = query.wantsAlertingRules ? (state.config?.command.config.monitors ?? []) : [];
  yield '{"status":"success","data":{"groups":[';
  let count = 0;
  for (const { name: monitor, ruleGroups = [] } of monitors) {
    for (const group of ruleGroups) {
      yield;
      if (!selects(query.groups, group.name) || !selects(query.files, group.file)) continue;
      const rules = group.rules.filter(({ name }) => selects(query.names, name));
      if (rules.length === 0) continue;
      yield `${comma(count++)}${openJsonObject(groupJson(state, monitor, group))},"rules":[`;
      for (const [i, rule] of rules.entries()) {
        yield comma(i);
        yield* ruleText(state, now, rule, query.wantsAlerts);
      }
      yield ']}';
    }
  }
  yield ']}}';
}

function groupJson(
  state: State,
  monitor: string,
  group: RuleGroup,
): Omit<RuleGroupAnswer, 'rules'> {
  const { file, id, intervalMs, limit, name, rules } = group;
  const tookMs = rules.reduce((sum, rule) => sum + (ruleStatus(state, rule.id)?.tookMs ?? 0), 0);
  return {
    name,
    file,
    monitor,
    interval: intervalMs / 1_000,
    limit,
    lastEvaluation: timeOrNull(groupStatus(state, id)?.evaluatedAt ?? 0) ?? NEVER,
    evaluationTime: tookMs / 1_000,
  };
}

function* ruleText(
  state: State,
  now: number,
  rule: AlertingRule,
  wantsAlerts: boolean,
): Generator<string | void> {
  const row = ruleStatus(state, rule.id);
  const staleness = isRuleStale(state, rule.id, now) ? ({ stale: true } as const) : {};
  const failingReplicas = row?.replicas?.filter(({ failures }) => failures > 0).length;
  const head: Omit<RuleAnswer, 'alerts' | 'state'> = {
    type: 'alerting',
    name: rule.name,
    query: rule.expr,
    duration: rule.forMs / 1_000,
    keepFiringFor: rule.keepFiringMs / 1_000,
    labels: labelsObject(rule.labels),
    annotations: labelsObject(rule.annotations),
    health: healthOf(row),
    lastError: row?.error ?? '',
    lastEvaluation: timeOrNull(row?.evaluatedAt ?? 0) ?? NEVER,
    evaluationTime: (row?.tookMs ?? 0) / 1_000,
    ...staleness,
    ...(failingReplicas === undefined ? {} : { failingReplicas }),
  };
  yield `${openJsonObject(head)},"alerts":[`;
  let highest: RuleAnswer['state'] = 'inactive';
  let count = 0;
  for (const set of activeSets(state, rule.id)) {
    if (highest !== 'firing') highest = stateOf(set);
    yield wantsAlerts
      ? comma(count++) + JSON.stringify({ ...alertJson(set, row as RuleRow), ...staleness })
      : undefined;
  }
  yield `],"state":"${highest}"}`;
}

function healthOf(row: RuleRow | undefined): RuleAnswer['health'] {
  if (row !== undefined && row.error !== null) return 'err';
  return row === undefined || awaitsEvaluation(row) ? 'unknown' : 'ok';
}

function stateOf({ phase }: ActiveSet): RuleAlertAnswer['state'] {
  return phase === 'firing' ? phase : 'pending';
}

function alertJson(set: ActiveSet, { clock, evaluatedAt }: RuleRow): RuleAlertAnswer {
  const { absentSince, activeAt, annotations, labels, value } = set;
  return {
    labels: labelsObject(labels),
    annotations: labelsObject(annotations),
    state: stateOf(set),
    activeAt: timeText(activeAt),
    // A gap postpones the end of `keep_firing_for`, so this time moves forward by the same amount.
    ...(absentSince === null
      ? {}
      : { keepFiringSince: timeText(evaluatedAt - (clock - absentSince)) }),
    value: withExponent(value),
  };
}

/** Formats a number like Go's `FormatFloat(v, 'e', -1, 64)`, which writes at least two digits in the exponent. */
function withExponent(value: string): string {
  const number = Number(value);
  return Number.isFinite(number) ? number.toExponential().replace(/e([+-])(\d)$/, 'e$10$2') : value;
}

function openJsonObject(value: object): string {
  return JSON.stringify(value).slice(0, -1);
}

function comma(position: number): string {
  return position === 0 ? '' : ',';
}
