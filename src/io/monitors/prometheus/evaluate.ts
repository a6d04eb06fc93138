/** One evaluation of a rule group: the rules are queried in their order with one time, and their alerts are made. */

import { LIMITS } from '../../../commands/limits.ts';
import type { Labels } from '../../../commands/labels.ts';
import type { AlertingRule, RuleGroup } from '../../../commands/rule-groups.ts';
import { cutText } from '../../lib/text/cut-labels.ts';
import { timeZones } from '../../lib/time/template-zones.ts';
import { finishedInTurns } from '../../lib/turns.ts';
import type { Clock } from '../../ports/system.ts';
import { TEMPLATE_LIMITS } from '../../template/limits.ts';
import { answerOf, queryLink, type QueryAnswer } from '../../template/prometheus/functions.ts';
import { RuleAlerts } from '../../lib/rule-alerts.ts';
import type { GroupOutcome, RuleOutcome } from '../../../projections/prometheus/changes.ts';
import type { Queried, Replicas } from './replicas.ts';

export interface GroupEvaluation {
  readonly group: RuleGroup;
  /** In log time, and on the wall clock. */
  readonly at: number;
  readonly timeMs: number;
  readonly externalLabels: Labels;
  /** For `$externalURL`; null for the URL that answered. */
  readonly externalUrl: string | null;
  readonly replicas: Pick<Replicas, 'query'>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** An evaluation that has passed its interval sends no further query after so many in a row had no answer. */
const UNANSWERED_MAX = 3;

type Query = (expression: string, timeMs: number) => Promise<Queried>;

export async function evaluateGroup(evaluation: GroupEvaluation): Promise<GroupOutcome> {
  const { at, clock, group, replicas, signal } = evaluation;
  const dueMs = clock.monotonicMs() + group.intervalMs;
  let isAnswered = false;
  let unanswered: Queried[] = [];
  const query: Query = async (expression, timeMs) => {
    const last = unanswered.length >= UNANSWERED_MAX ? unanswered.at(-1) : undefined;
    if (last !== undefined && clock.monotonicMs() > dueMs) return last;
    const queried = await replicas.query(expression, timeMs, signal);
    if (queried.ok || queried.isAnswered) [isAnswered, unanswered] = [true, []];
    else unanswered.push(queried);
    return queried;
  };
  const rules: RuleOutcome[] = [];
  for (const rule of group.rules) {
    if (signal.aborted) break;
    const startMs = clock.monotonicMs();
    const result = await evaluateRule(rule, evaluation, query);
    const head = { rule: rule.id, tookMs: Math.round(clock.monotonicMs() - startMs) };
    const error = typeof result === 'string' ? cutText(result.toWellFormed(), LIMITS.detail) : null;
    const made = typeof result === 'string' ? { generatorUrl: null, alerts: new Map() } : result;
    rules.push({ ...head, error, ...made });
  }
  return { group: group.id, at, isAnswered, rules };
}

/** The alerts of a rule, or its error. */
async function evaluateRule(
  rule: AlertingRule,
  { clock, externalLabels, externalUrl, group, timeMs }: GroupEvaluation,
  query: Query,
): Promise<Pick<RuleOutcome, 'alerts' | 'generatorUrl'> | string> {
  const queried = await query(rule.expr, timeMs - group.queryOffsetMs);
  if (!queried.ok) return queried.error;
  const { samples, url } = queried;
  if (group.limit > 0 && samples.length > group.limit) {
    return `exceeded limit of ${group.limit} with ${samples.length} alerts`;
  }
  const made = new RuleAlerts(rule, externalLabels);
  const answers = new Map<string, QueryAnswer>();
  const expansion = { answers, externalUrl: externalUrl ?? url, nowMs: timeMs, zones: timeZones };
  let samplesLeft: number = TEMPLATE_LIMITS.ruleQuerySamples;
  for (;;) {
    const stop = await finishedInTurns(clock, made.add(samples, expansion));
    if (stop === null) break;
    if ('error' in stop) return stop.error;
    // As in Prometheus, `query_offset` does not apply to the queries of templates.
    const answer = await query(stop.query, timeMs);
    // Otherwise the error would become the value of a label, and so resolve the alert.
    if (!answer.ok && !answer.isAnswered && isInLabel(rule)) return answer.error;
    if (!answer.ok) answers.set(stop.query, answer.error);
    else if (answer.samples.length > samplesLeft) answers.set(stop.query, TOO_MANY_SAMPLES);
    else {
      samplesLeft -= answer.samples.length;
      answers.set(stop.query, answerOf(answer.samples));
    }
  }
  const link = url + queryLink(rule.expr, 'table');
  return { alerts: made.alerts, generatorUrl: link.length <= LIMITS.labelValue ? link : url };
}

function isInLabel({ labels }: AlertingRule): boolean {
  return labels.some((text) => text.includes('{{') && /\bquery\b/.test(text));
}

const TOO_MANY_SAMPLES = `the queries in the templates of one rule can return ${TEMPLATE_LIMITS.ruleQuerySamples} samples in an evaluation`;
