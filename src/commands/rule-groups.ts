/** The model of the alerting rules in Prometheus rule files, as a `prometheus` monitor has them in the configuration. */

import { annotationsSchema } from './labels.ts';
import { LIMITS } from './limits.ts';
import { flag, hexText, list, record, span, text, whole, type TypeOf } from './schema.ts';

/** Groups of one monitor, and alerting rules of one group. */
export const RULE_GROUPS_MAX = 4_096;
export const GROUP_RULES_MAX = 4_096;

/** The id of a group or a rule: a fingerprint, unique in the configuration. */
export const ruleId = hexText(16);

const alertingRuleSchema = record({
  /**
   * Made of the names of monitor, group and rule, the labels, and the position among the rules in which all these are
   * equal. A rule with the same id is the same rule after a reload.
   */
  id: ruleId,
  /** The key `alert`. */
  name: text(LIMITS.name),
  expr: text(LIMITS.labelValue),
  forMs: span,
  keepFiringMs: span,
  /** Templates: those of the group, replaced by the rule's own. An empty one removes the label of a sample. */
  labels: annotationsSchema,
  /** Templates. */
  annotations: annotationsSchema,
});

export type AlertingRule = TypeOf<typeof alertingRuleSchema>;

export const ruleGroupSchema = record(
  {
    /** Made of the names of monitor and group, and the position among the groups of that name. */
    id: ruleId,
    name: text(LIMITS.name),
    /** The path of its file, relative to the configuration unless it is absolute. */
    file: text(LIMITS.seriesName),
    /** Its own, or that of the monitor. */
    intervalMs: span,
    queryOffsetMs: span,
    /** The most alerts of one rule; 0 for any number. */
    limit: whole(0, Number.MAX_SAFE_INTEGER),
    /** At least one, in the order of the file. */
    rules: list(alertingRuleSchema, GROUP_RULES_MAX),
  },
  {
    /** True if an answer that is marked as incomplete counts as a result. */
    allowsPartial: flag,
    /** Further parameters of each query, encoded as in a URL. */
    params: text(LIMITS.labelValue),
  },
);

export type RuleGroup = TypeOf<typeof ruleGroupSchema>;
