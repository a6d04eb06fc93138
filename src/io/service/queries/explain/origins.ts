/** Describes the source of an alert that was not pushed: a check, a heartbeat, an intake, a rule or a silent sender. */

import { counted } from '#base/lib/text/counted.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Condition } from '#commands/config/config.ts';
import { labelValue, sameLabels, type Labels } from '#commands/labels.ts';
import { valueOf } from '#fold/alerting/alerts/values.ts';
import { gapSummary } from '#fold/alerting/on-call/schedules/gap-alert.ts';
import { checksByName } from '#fold/sources/conditions/check-census.ts';
import { ruleIndexOf, type ConfiguredRule } from '#fold/sources/prometheus/definitions.ts';
import { alertLabels } from '#state/match/checks.ts';
import type { Alert, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { awaitsEvaluation, ruleStatus } from '#views/prometheus/views.ts';
import type { EvaluationAnswer } from '../../api/evaluations.ts';
import type { ExplainedAlert } from '../../api/notifications.ts';
import { limitsOf } from '../checks/formula-text.ts';
import { senderText } from '../shards/senders.ts';
import { heartbeatStatus } from '../sources/heartbeats.ts';
import { intakeAlertText } from './intakes.ts';

/**
 * Returns the source of an alert, or null if the alert was pushed. `evaluation` is the evaluation of the alert's
 * instance if an expression check raised it.
 */
export function originOf(
  state: State,
  fingerprint: string,
  alert: Alert,
  evaluation: EvaluationAnswer | null,
): ExplainedAlert['origin'] {
  const { labels, origin } = alert;
  if (origin === null) return null;
  const { check, kind = 'check' } = origin;
  const isOfCheck = kind === 'check' || kind === 'expression';
  const series = isOfCheck ? labelValue(labels, 'series') : '';
  const known = {
    check,
    kind,
    series,
    value: valueOf(state, alert) ?? origin.value,
    limits: null,
  } as const;
  if (evaluation !== null) {
    const level = evaluation.levels.find((each) => each.fingerprint === fingerprint);
    return { ...known, limits: level?.limits ?? null, text: level?.text, evaluation };
  }
  if (kind === 'heartbeat') return { ...known, text: heartbeatText(state, check) };
  if (kind === 'intake') return { ...known, text: intakeAlertText(state, alert, origin) };
  if (kind === 'sender') return { ...known, text: senderText(state, labelValue(labels, 'shard')) };
  if (kind === 'schedule') {
    const schedule = labelValue(labels, 'schedule');
    const gap = get(state.scheduleWatches, schedule)?.gap;
    return {
      ...known,
      text: gap ? gapSummary(schedule, gap.period) : `The schedule ${schedule} has no near gap`,
    };
  }
  if (kind === 'trouble') return { ...known, text: labelValue(alert.annotations, 'summary') };
  if (kind === 'rule') return { ...known, text: labelSetText(state, fingerprint) };
  const condition = plainCondition(state, check, labels);
  return { ...known, limits: condition && limitsOf(condition) };
}

/**
 * Returns the condition of the plain check called `name` whose alert has these labels, or null if there is no such
 * check.
 */
export function plainCondition(state: State, name: string, labels: Labels): Condition | null {
  const series = labelValue(labels, 'series');
  for (const each of checksByName(state).get(name) ?? []) {
    if ('glob' in each && sameLabels(alertLabels(each.check, series), labels)) {
      return each.check.condition;
    }
  }
  return null;
}

/** Describes a heartbeat's status in one sentence. Returns undefined if no heartbeat has this name. */
export function heartbeatText(state: State, name: string): string | undefined {
  const status = heartbeatStatus(state, name);
  if (status === null) return undefined;
  const { dueAt, firesAt, lastPingAt, reason } = status;
  const ping = lastPingAt === null ? 'it has had no ping' : `its last ping was at ${lastPingAt}`;
  const outage =
    get(state.heartbeats, name)?.awaitedRun === undefined
      ? ''
      : `. Tocsin may have missed a ping during its own outage, and waits for the run at ${dueAt}`;
  return reason === null
    ? `The heartbeat ${name} is ${status.state}: ${ping}, and it fires at ${firesAt ?? dueAt} without one${outage}`
    : `The heartbeat ${name} is down (${reason}): ${ping}, and only a success resolves it`;
}

export function ruleText(state: State, { group, monitor, rule }: ConfiguredRule): string {
  const subject = `The rule ${rule.name} (monitor ${monitor}, group ${group.name})`;
  const row = ruleStatus(state, rule.id);
  if (row === undefined) return `${subject} has not been evaluated yet`;
  if (awaitsEvaluation(row))
    return `${subject} was edited, and keeps its alerts until its first result`;
  const at = timeText(row.evaluatedAt);
  if (row.error !== null) return `${subject} failed at ${at}, which changes no alert: ${row.error}`;
  const count = row.sets.reduce((sum, { length }) => sum + length, 0);
  return `${subject} had ${counted(count, 'active alert')} at ${at}: ${rule.expr}`;
}

function labelSetText(state: State, fingerprint: string): string | undefined {
  const alert = get(state.labelSets, fingerprint)?.alerts.find(({ phase }) => phase === 'firing');
  const placed = ruleIndexOf(state).rules.get(alert?.rule ?? '');
  if (alert === undefined || placed === undefined) return undefined;
  const own =
    alert.absentSince === null
      ? `Its value is ${alert.value}`
      : 'It is no longer in the result, and keep_firing_for holds it';
  return `${own}. ${ruleText(state, placed)}`;
}
