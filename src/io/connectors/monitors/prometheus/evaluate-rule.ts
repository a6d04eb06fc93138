/**
 * Evaluates one Prometheus rule against one replica, as that Prometheus would: runs the query, applies `limit`, and
 * expands the templates, which may run further queries.
 *
 * An incomplete answer starts no alert, but it keeps an alert firing if it contains that alert.
 */

import { RuleAlerts } from '#base/lib/rule-alerts.ts';
import { timeZones } from '#base/lib/time/template-zones.ts';
import { runInTurns } from '#base/lib/turns.ts';
import type { Clock } from '#base/ports/system.ts';
import { TEMPLATE_LIMITS } from '#base/template/limits.ts';
import {
  answerOf,
  queryLink,
  type QueryAnswer,
  type Sample,
} from '#base/template/prometheus/functions.ts';
import type { AlertingRule, RuleGroup } from '#commands/config/rule-groups.ts';
import type { Labels } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { RuleOutcome } from '#views/prometheus/changes.ts';
import type { QueryResult } from './replica.ts';

export interface RuleEvaluation {
  readonly group: RuleGroup;
  /** The time of the evaluation on the wall clock, in epoch milliseconds. */
  readonly timeMs: number;
  readonly externalLabels: Labels;
  /** The value of `$externalURL` in templates. If null, the URL of the replica that answered is used. */
  readonly externalUrl: string | null;
  /** Returns the wall-clock time since which a rule has been returning this label set, or undefined if it is new. */
  readonly activeAtOf: (rule: string, fingerprint: string) => number | undefined;
  readonly clock: Clock;
}

export interface QueriedReplica {
  readonly link: string;
  readonly query: (expression: string, timeMs: number) => Promise<QueryResult>;
}

export interface ReplicaResult extends Pick<RuleOutcome, 'alerts' | 'generatorUrl'> {
  /** True if a query in a template failed, so that an annotation contains an error message. */
  readonly hasFailedText: boolean;
}

/** The result of evaluating one rule against one replica. */
export interface RuleResult {
  /** The alerts, or an error message. */
  readonly result: ReplicaResult | string;
  /** Set if the error is that the response is incomplete. It holds the alerts that the partial response does contain. */
  readonly incomplete?: ReplicaResult['alerts'];
}

export async function evaluateRule(
  rule: AlertingRule,
  evaluation: RuleEvaluation,
  replica: QueriedReplica,
): Promise<RuleResult> {
  const queried = await replica.query(
    rule.expr,
    evaluation.timeMs - evaluation.group.queryOffsetMs,
  );
  if (queried.ok) return { result: await alertsOf(rule, queried.samples, evaluation, replica) };
  // Only the labels are needed, so the queries of annotations are not sent.
  const seen = await alertsOf(
    { ...rule, annotations: [] },
    queried.samples ?? [],
    evaluation,
    replica,
  );
  return { result: queried.error, ...(typeof seen === 'object' && { incomplete: seen.alerts }) };
}

/** Returns the alerts for the samples of a rule, or an error message. */
async function alertsOf(
  rule: AlertingRule,
  samples: readonly Sample[],
  { activeAtOf, clock, externalLabels, externalUrl, group, timeMs }: RuleEvaluation,
  { link: url, query }: QueriedReplica,
): Promise<ReplicaResult | string> {
  if (group.limit > 0 && samples.length > group.limit) {
    return `exceeded limit of ${group.limit} with ${samples.length} alerts`;
  }
  const made = new RuleAlerts(rule, externalLabels);
  const answers = new Map<string, QueryAnswer>();
  const expansion = {
    activeAtOf: (key: string) => activeAtOf(rule.id, key),
    answers,
    externalUrl: externalUrl ?? url,
    nowMs: timeMs,
    zones: timeZones,
  };
  let samplesLeft: number = TEMPLATE_LIMITS.ruleQuerySamples;
  let hasFailedText = false;
  for (;;) {
    const stop = await runInTurns(clock, made.add(samples, expansion));
    if (stop === null) break;
    if ('error' in stop) return stop.error;
    // As in Prometheus, `query_offset` does not apply to the queries of templates.
    const answer = await query(stop.query, timeMs);
    // If a label uses a query, the whole rule fails. Otherwise the error would become the label's value, and the
    // existing alert would resolve.
    if (!answer.ok && answer.isBadQuery !== true && isInLabel(rule)) return answer.error;
    hasFailedText ||= !answer.ok;
    if (!answer.ok) answers.set(stop.query, answer.error);
    else if (answer.samples.length > samplesLeft) answers.set(stop.query, TOO_MANY_SAMPLES);
    else {
      samplesLeft -= answer.samples.length;
      answers.set(stop.query, answerOf(answer.samples));
    }
  }
  const link = url + queryLink(rule.expr, 'table');
  const generatorUrl = link.length <= LIMITS.labelValue ? link : url;
  return { alerts: made.alerts, generatorUrl, hasFailedText };
}

function isInLabel({ labels }: AlertingRule): boolean {
  return labels.some((text) => text.includes('{{') && /\bquery\b/.test(text));
}

const TOO_MANY_SAMPLES = `the queries in the templates of one rule can return ${TEMPLATE_LIMITS.ruleQuerySamples} samples in an evaluation`;
