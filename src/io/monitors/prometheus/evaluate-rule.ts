/** One rule at one replica, as that Prometheus would evaluate it: the query, `limit`, and the templates with their queries. */

import type { Labels } from '../../../commands/labels.ts';
import { LIMITS } from '../../../commands/limits.ts';
import type { AlertingRule, RuleGroup } from '../../../commands/rule-groups.ts';
import type { RuleOutcome } from '../../../projections/prometheus/changes.ts';
import { RuleAlerts } from '../../lib/rule-alerts.ts';
import { timeZones } from '../../lib/time/template-zones.ts';
import { finishedInTurns } from '../../lib/turns.ts';
import type { Clock } from '../../ports/system.ts';
import { TEMPLATE_LIMITS } from '../../template/limits.ts';
import {
  answerOf,
  queryLink,
  type QueryAnswer,
  type Sample,
} from '../../template/prometheus/functions.ts';
import type { Queried } from './replica.ts';

export interface RuleEvaluation {
  readonly group: RuleGroup;
  /** On the wall clock. */
  readonly timeMs: number;
  readonly externalLabels: Labels;
  /** For `$externalURL`; null for the URL that answered. */
  readonly externalUrl: string | null;
  /** Since when a rule has a label set, on the wall clock. */
  readonly activeAtOf: (rule: string, fingerprint: string) => number | undefined;
  readonly clock: Clock;
}

export interface QueriedReplica {
  readonly link: string;
  readonly query: (expression: string, timeMs: number) => Promise<Queried>;
}

export interface ReplicaResult extends Pick<RuleOutcome, 'alerts' | 'generatorUrl'> {
  /** Whether a query of a template failed, so that an annotation shows its error. */
  readonly hasFailedText: boolean;
}

/** What a replica gives for a rule. */
export interface Evaluated {
  /** A text is an error. */
  readonly result: ReplicaResult | string;
  /** The alerts in its answer, if the error is that the answer is incomplete. */
  readonly incomplete?: ReplicaResult['alerts'];
}

export async function evaluateRule(
  rule: AlertingRule,
  evaluation: RuleEvaluation,
  replica: QueriedReplica,
): Promise<Evaluated> {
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

/** The alerts of a rule, or its error. */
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
    const stop = await finishedInTurns(clock, made.add(samples, expansion));
    if (stop === null) break;
    if ('error' in stop) return stop.error;
    // As in Prometheus, `query_offset` does not apply to the queries of templates.
    const answer = await query(stop.query, timeMs);
    // Otherwise the error would become the value of a label, and so resolve the alert.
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
