/**
 * The command `evaluation` records one evaluation of a group of Prometheus rules. The member that polls the group
 * appends it. The command holds only the differences between the query results and the state, so a label set that it
 * does not mention is unchanged.
 *
 * Each evaluation names the previous evaluation, so the fold ignores a duplicate or an outdated command. An evaluation
 * that is too large for one command continues in further commands with the same `at`.
 */

import { GROUP_RULES_MAX, ruleId } from '../config/rule-groups.ts';
import { annotationsSchema, labelsSchema } from '../labels.ts';
import { LIMITS } from '../limits.ts';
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
} from '../schema.ts';

/** The maximum number of label sets in the result of one rule. With a larger result, the rule fails with an error. */
export const RULE_ALERTS_MAX = 50_000;

const fingerprint = hexText(16);
/** The value of a sample as the API of Prometheus formats it, which includes `NaN`, `+Inf` and `-Inf`. */
const value = text(32);

/** The maximum number of URLs (replicas of Prometheus) of one monitor. */
export const REPLICAS_MAX = 16;

/** The id of a replica is a fingerprint of its URL, so the id stays the same if a reload reorders the URLs. */
const replicaId = hexText(16);

const replicaSchema = record({
  id: replicaId,
  /** The number of consecutive evaluations in which this replica returned no result although another replica did. */
  failures: whole(0, Number.MAX_SAFE_INTEGER),
});

export type ReplicaStatus = TypeOf<typeof replicaSchema>;

const replicaFields = {
  /** The ids of the replicas whose last result did not have this label set; absent if there are none. */
  lackedBy: list(replicaId, REPLICAS_MAX),
};

const appearedSchema = record(
  {
    /** The labels of the alert, with `alertname` and the external labels. */
    labels: labelsSchema,
    /** The annotations with their templates already expanded. */
    annotations: annotationsSchema,
    value,
  },
  replicaFields,
);

const updatedSchema = record(
  {
    fingerprint,
    /** Null if the annotations have not changed. */
    annotations: optional(annotationsSchema),
    value,
  },
  replicaFields,
);

const ruleResultSchema = record(
  {
    rule: ruleId,
    /** Why the rule has no result, or null if the rule is healthy. With an error, the lists below are empty. */
    error: optional(text(LIMITS.detail)),
    tookMs: span,
    /** The link to the query on the replica that answered; null if the link has not changed. */
    generatorUrl: optional(text(LIMITS.labelValue)),
    /**
     * The label sets that were not in the previous result. They are new, or were only kept firing by `keep_firing_for`.
     */
    appeared: list(appearedSchema, RULE_ALERTS_MAX),
    /** The label sets of the previous result whose value, annotations or replicas have changed. */
    updated: list(updatedSchema, RULE_ALERTS_MAX),
    /** The fingerprints of the label sets that were in the previous result and are not in this result. */
    vanished: list(fingerprint, RULE_ALERTS_MAX),
    /**
     * True if the lists continue in the next command. The fold then does not evaluate `for` and `keep_firing_for` yet.
     */
    hasMore: flag,
  },
  {
    /** The status of every replica. Only present if some replicas returned a result and others did not. */
    replicas: list(replicaSchema, REPLICAS_MAX),
  },
);

export type RuleResult = TypeOf<typeof ruleResultSchema>;

export const evaluationSchema = record({
  group: ruleId,
  /**
   * The log time of the evaluation. Results of a slow replica follow in a command whose `at` is one millisecond later.
   */
  at: time,
  /**
   * The `at` of the group's previous evaluation, in the state with which the results were compared; 0 if there was
   * none. In a command that continues an evaluation, it equals `at`.
   */
  previousAt: time,
  /** True if at least one replica answered at least one query. */
  isAnswered: flag,
  /**
   * The results in the order of the group's rules. A rule appears in only one command of an evaluation, unless
   * `hasMore` is set.
   */
  results: list(ruleResultSchema, GROUP_RULES_MAX),
});

export type Evaluation = { readonly kind: 'evaluation' } & TypeOf<typeof evaluationSchema>;
