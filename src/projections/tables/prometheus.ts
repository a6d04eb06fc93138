/**
 * The state of Prometheus rules: a row for each group and rule that was evaluated, and one for each label set that is
 * pending or firing.
 *
 * A *rule time* is the time of an evaluation without the intervals that the rule has lost in gaps.
 */

import type { ReplicaStatus } from '../../commands/evaluation.ts';
import { labelsText, type Labels } from '../../commands/labels.ts';
import type { SortedList } from '../store/sorted-list.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

export interface RuleGroupRow {
  /** The `at` of its last evaluation. */
  readonly evaluatedAt: number;
  readonly isAnswered: boolean;
}

export interface RuleRow {
  /** The `at` of its last evaluation. */
  readonly evaluatedAt: number;
  /** The same as a rule time. */
  readonly clock: number;
  /** Whether the last command said that the result continues. */
  readonly hasMore: boolean;
  /** Why the last evaluation had no result. */
  readonly error: string | null;
  readonly tookMs: number;
  readonly generatorUrl: string;
  /** The listening time at which the last result was folded. */
  readonly resultAt: number;
  /** Its time in `foldTimers` while it has label sets, or 0. It may be early. */
  readonly wakeAt: number;
  /** Its keys in `labelSets`. */
  readonly sets: SortedList<string>;
  /** All replicas, if some of them had no part in the last result. */
  readonly replicas?: readonly ReplicaStatus[];
  /** Present from a reload that may have changed the labels of its alerts, until their successors are known. */
  readonly edit?: RuleEdit;
}

export interface RuleEdit {
  /** The log time of the reload. */
  readonly at: number;
  /** The names of the labels that the rule or its monitor now sets in another way. */
  readonly changedLabels: readonly string[];
  /** The `sets` of the rule at the reload. */
  readonly formerSets: SortedList<string>;
}

/** The labels of an alert, with each rule that gives them. */
export interface LabelSet {
  readonly labels: Labels;
  /** At least one, in the order in which they began. The first that fires gives the alert its annotations. */
  readonly alerts: readonly RuleAlert[];
}

/** A label set as one rule has it. */
export interface RuleAlert {
  readonly rule: string;
  /** `deferred` waits for capacity. */
  readonly phase: 'pending' | 'deferred' | 'firing';
  /** The `at` of the first evaluation that had it. */
  readonly activeAt: number;
  /** The same as a rule time. */
  readonly since: number;
  /** The rule time of the first evaluation without it; null while it is in the result. */
  readonly absentSince: number | null;
  /** Expanded text. */
  readonly annotations: Labels;
  /** As the API of Prometheus writes it. */
  readonly value: string;
  /** The replicas whose last result lacked it; absent for none. */
  readonly lackedBy?: readonly string[];
}

/** By the id of the group. */
export const RULE_GROUPS = { ...keyed<RuleGroupRow>(), counted: 'never', section: null } as const;

/** By the id of the rule. */
export const ALERTING_RULES = {
  ...keyed<RuleRow>(),
  counted: 'with rows',
  section: section(
    'ALERTING RULES',
    ({ alertingRules }: { readonly alertingRules: Table<RuleRow> }) => entries(alertingRules),
    [
      { title: 'ID', cell: ([id]) => id },
      { title: 'EVALUATED', cell: ([, row], timeText) => timeText(row.evaluatedAt) },
      { title: 'LABEL-SETS', cell: ([, { sets }]) => String(sets.flat().length) },
      { title: 'ERROR', cell: ([, { error }]) => error ?? '' },
    ],
  ),
} as const;

/** By the fingerprint of the labels. */
export const LABEL_SETS = {
  ...keyed<LabelSet>(),
  counted: 'with rows',
  section: section('LABEL SETS', alertsOfRules, [
    { title: 'RULE', cell: ({ rule }) => rule },
    { title: 'STATE', cell: ({ phase }) => phase },
    { title: 'ACTIVE', cell: ({ activeAt }, timeText) => timeText(activeAt) },
    { title: 'VALUE', cell: ({ absentSince, value }) => (absentSince === null ? value : '') },
    { title: 'LABELS', cell: ({ labels }) => labelsText(labels) },
  ]),
} as const;

function* alertsOfRules({
  labelSets,
}: {
  readonly labelSets: Table<LabelSet>;
}): Generator<RuleAlert & Pick<LabelSet, 'labels'>> {
  for (const [, { alerts, labels }] of entries(labelSets)) {
    yield* alerts.map((alert) => ({ ...alert, labels }));
  }
}
