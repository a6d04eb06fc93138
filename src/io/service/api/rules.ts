/** The API schemas for the state of Prometheus rules. They have the same shape as `/api/v1/rules` of Prometheus. */

import { z } from 'zod';
import { labels, time, trueOrAbsent } from './common-schemas.ts';
import { inQuery, json, type Operations } from './operation.ts';

const seconds = z.number().describe('In seconds.');
const lastEvaluation = time.describe(
  'The time of the last evaluation. Until the first evaluation, it is a time in the year 1.',
);
const stale = trueOrAbsent.describe(
  'Present if the rule has had no result for four intervals, so that nothing confirms its alerts.',
);

const ruleAlertSchema = z.object({
  labels: labels.describe('The labels of the alert, including the external labels.'),
  annotations: labels,
  state: z.enum(['pending', 'firing']).describe('An alert that waits for capacity is pending.'),
  activeAt: time.describe('The time of the first evaluation that returned the alert.'),
  keepFiringSince: time
    .optional()
    .describe('The time of the first evaluation that no longer returned the alert.'),
  value: z.string().describe('Such as 9.7e+01, NaN or +Inf.'),
  stale,
});

export type RuleAlertAnswer = z.infer<typeof ruleAlertSchema>;

const ruleSchema = z.lazy(() =>
  z.object({
    type: z.literal('alerting'),
    name: z.string(),
    query: z.string(),
    duration: z.number().describe('The `for` of the rule, in seconds.'),
    keepFiringFor: seconds,
    labels,
    annotations: labels,
    health: z.enum(['unknown', 'ok', 'err']),
    lastError: z.string().describe('Empty unless health is err.'),
    lastEvaluation,
    evaluationTime: seconds,
    stale,
    failingReplicas: z
      .number()
      .optional()
      .describe(
        'The number of URLs that did not contribute to the last result. Absent if all did.',
      ),
    alerts: z.array(ruleAlertSchema).readonly(),
    state: z.enum(['inactive', 'pending', 'firing']),
  }),
);

export type RuleAnswer = z.infer<typeof ruleSchema>;

const groupSchema = z.object({
  name: z.string(),
  file: z.string(),
  monitor: z.string().describe('The name of the monitor that evaluates the group.'),
  interval: seconds,
  limit: z.number(),
  lastEvaluation,
  evaluationTime: seconds,
  rules: z.array(ruleSchema).readonly(),
});

export type RuleGroupAnswer = z.infer<typeof groupSchema>;

export const rulesSchema = z.object({
  status: z.literal('success'),
  data: z.object({ groups: z.array(groupSchema).readonly() }),
});

export type RulesAnswer = z.infer<typeof rulesSchema>;

const REPEATED = 'may be given more than once.';

export const RULE_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/rules',
    scope: 'read',
    hasPast: true,
    summary: 'The Prometheus rules with their health and alerts, as Prometheus lists them.',
    parameters: [
      inQuery('type', 'Tocsin has no rules of the type record.', z.enum(['alert', 'record'])),
      inQuery('rule_name[]', `Only rules with this name; ${REPEATED}`),
      inQuery('rule_group[]', `Only groups with this name; ${REPEATED}`),
      inQuery('file[]', `Only groups of this file; ${REPEATED}`),
      inQuery('exclude_alerts', 'Leaves the lists of alerts empty.', z.boolean()),
    ],
    answer: json(rulesSchema),
  },
  metrics: {
    method: 'GET',
    path: '/rules/metrics',
    scope: 'read',
    summary: 'The series ALERTS and ALERTS_FOR_STATE of the rules, for Prometheus to scrape.',
    answer: { 'text/plain': null },
  },
} as const satisfies Operations;
