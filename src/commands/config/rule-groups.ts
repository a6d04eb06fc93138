/**
 * The model of the alerting rules in Prometheus rule files. In the configuration, these rules belong to a `prometheus`
 * monitor.
 */

import { annotationsSchema } from '../labels.ts';
import { LIMITS } from '../limits.ts';
import { flag, hexText, list, record, span, text, whole, type TypeOf } from '../schema.ts';

/** The maximum number of rule groups in one monitor, and of alerting rules in one group. */
export const RULE_GROUPS_MAX = 4_096;
export const GROUP_RULES_MAX = 4_096;

/** The id of a group or a rule is a fingerprint, which is unique within the configuration. */
export const ruleId = hexText(16);

const alertingRuleSchema = record({
  /**
   * The id is a hash of the names of the monitor, the group and the rule, and of the rule's labels. If several rules
   * agree in all of these, their position among each other is hashed too. After a reload, a rule with the same id
   * counts as the same rule.
   */
  id: ruleId,
  /** The value of the key `alert` in the rule file. */
  name: text(LIMITS.name),
  expr: text(LIMITS.labelValue),
  forMs: span,
  keepFiringMs: span,
  /**
   * The labels of the group, overridden by the labels of the rule. The values are templates. An empty value removes
   * that label from the sample.
   */
  labels: annotationsSchema,
  /** The values are templates. */
  annotations: annotationsSchema,
});

export type AlertingRule = TypeOf<typeof alertingRuleSchema>;

export const ruleGroupSchema = record(
  {
    /**
     * The id is a hash of the names of the monitor and the group, and of the group's position among groups with the
     * same name.
     */
    id: ruleId,
    name: text(LIMITS.name),
    /** The path of the rule file. A relative path starts at the folder of the configuration file. */
    file: text(LIMITS.seriesName),
    /** The group's evaluation interval, or the monitor's interval if the group sets none. */
    intervalMs: span,
    queryOffsetMs: span,
    /** The maximum number of alerts of one rule; 0 means no limit. */
    limit: whole(0, Number.MAX_SAFE_INTEGER),
    /** The alerting rules in the order of the file. There is at least one. */
    rules: list(alertingRuleSchema, GROUP_RULES_MAX),
  },
  {
    /** True if a response that the server marks as partial is accepted as a result. */
    allowsPartial: flag,
    /** Extra parameters for each query, encoded as a URL query string. */
    params: text(LIMITS.labelValue),
  },
);

export type RuleGroup = TypeOf<typeof ruleGroupSchema>;
