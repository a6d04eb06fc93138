/**
 * `evaluation`: one evaluation of a group of Prometheus rules, appended by the member that polls the group. It has the
 * difference between the results and the state, so a label set that it does not name is as present as it was before.
 *
 * Promise: a repeated or overtaken evaluation changes nothing, because it names the evaluation that it follows. One that
 * is too large for a command continues in further ones with the same `at`.
 */

import { annotationsSchema, labelsSchema } from './labels.ts';
import { LIMITS } from './limits.ts';
import { GROUP_RULES_MAX, ruleId } from './rule-groups.ts';
import {
  flag,
  hexText,
  list,
  optional,
  record,
  span,
  text,
  time,
  whole,
  type TypeOf,
} from './schema.ts';

/** Label sets in the result of one rule; a larger result is an error of the rule. */
export const RULE_ALERTS_MAX = 50_000;

const fingerprint = hexText(16);
/** As the API of Prometheus writes it, so also `NaN`, `+Inf` and `-Inf`. */
const value = text(32);

/** The URLs of one monitor. */
export const REPLICAS_MAX = 16;

/** A fingerprint of the URL, so that it survives a reload that reorders the URLs. */
const replicaId = hexText(16);

const replicaSchema = record({
  id: replicaId,
  /** The evaluations in a row in which it gave no result while another replica gave one. */
  failures: whole(0, Number.MAX_SAFE_INTEGER),
});

export type ReplicaStatus = TypeOf<typeof replicaSchema>;

const ofReplicas = {
  /** The replicas whose last result lacked the label set; absent for none. */
  lackedBy: list(replicaId, REPLICAS_MAX),
};

const appearedSchema = record(
  {
    /** The labels of the alert, with `alertname` and the external labels. */
    labels: labelsSchema,
    /** Expanded: final text, never a template. */
    annotations: annotationsSchema,
    value,
  },
  ofReplicas,
);

const updatedSchema = record(
  {
    fingerprint,
    /** Null if they have not changed. */
    annotations: optional(annotationsSchema),
    value,
  },
  ofReplicas,
);

const ruleResultSchema = record(
  {
    rule: ruleId,
    /** Why the rule has no result; its lists are then empty. Null for a healthy rule. */
    error: optional(text(LIMITS.detail)),
    tookMs: span,
    /** The query at the URL that answered; null if it has not changed. */
    generatorUrl: optional(text(LIMITS.labelValue)),
    /** Label sets that the last result lacked: new ones, and those that `keep_firing_for` holds. */
    appeared: list(appearedSchema, RULE_ALERTS_MAX),
    /** Label sets of the last result with another value, other annotations or other replicas. */
    updated: list(updatedSchema, RULE_ALERTS_MAX),
    /** Label sets of the last result that this one lacks. */
    vanished: list(fingerprint, RULE_ALERTS_MAX),
    /** The lists continue in the next command, so `for` and `keep_firing_for` are not judged yet. */
    hasMore: flag,
  },
  {
    /** All replicas, if some gave a result and others did not. */
    replicas: list(replicaSchema, REPLICAS_MAX),
  },
);

export type RuleResult = TypeOf<typeof ruleResultSchema>;

export const evaluationSchema = record({
  group: ruleId,
  /** The time of the evaluation, in log time. The results of a slow replica follow with one millisecond more. */
  at: time,
  /**
   * The `at` of the group's last evaluation in the state that the results were compared with; 0 without one. It equals
   * `at` in a continuation.
   */
  previousAt: time,
  /** Whether some URL answered some query. */
  isAnswered: flag,
  /** In the order of the group. A rule is in at most one command of the evaluation, or with `hasMore` in several. */
  results: list(ruleResultSchema, GROUP_RULES_MAX),
});

export type Evaluation = { readonly kind: 'evaluation' } & TypeOf<typeof evaluationSchema>;
