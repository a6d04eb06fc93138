/**
 * The tables of Prometheus rules. There is a row for each rule group and each rule that was evaluated, and for each
 * label set that is pending or firing.
 *
 * A *rule time* is the time of an evaluation, minus the evaluation intervals that the rule missed because no node was
 * running.
 */

import type { ReplicaStatus } from '#commands/input/evaluation.ts';
import { labelsText, type Labels } from '#commands/labels.ts';
import type { SortedList } from '../store/sorted-list.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

export interface RuleGroupRow {
  /** The time (`at`) of the group's last evaluation. */
  readonly evaluatedAt: number;
  readonly isAnswered: boolean;
}

export interface RuleRow {
  /** The time (`at`) of the rule's last evaluation. */
  readonly evaluatedAt: number;
  /** `evaluatedAt` as a rule time, which excludes the evaluations missed during gaps. */
  readonly clock: number;
  /** Whether the last result was split over several commands, and more of them are to come. */
  readonly hasMore: boolean;
  /** Why the last evaluation failed; null if it succeeded. */
  readonly error: string | null;
  readonly tookMs: number;
  readonly generatorUrl: string;
  /** The listening time at which the last result was folded. */
  readonly resultAt: number;
  /**
   * The time of the rule's timer in `foldTimers` while it has label sets, or 0. The timer may be earlier than
   * necessary.
   */
  readonly wakeAt: number;
  /** The keys of the rule's rows in `labelSets`. */
  readonly sets: SortedList<string>;
  /** The status of every Prometheus replica. Present only if some replicas did not contribute to the last result. */
  readonly replicas?: readonly ReplicaStatus[];
  /**
   * Present after a reload that may have changed the labels of the rule's alerts, until the successors of these alerts
   * are known.
   */
  readonly edit?: RuleEdit;
}

export interface RuleEdit {
  /** The log time of the reload. */
  readonly at: number;
  /** The names of the labels that the rule or its monitor sets differently since the reload. */
  readonly changedLabels: readonly string[];
  /** The rule's `sets` at the time of the reload. */
  readonly formerSets: SortedList<string>;
}

/** The labels of one alert, with the state of each Prometheus rule that produces these labels. */
export interface LabelSet {
  readonly labels: Labels;
  /**
   * One item for each rule, in the order in which they became active; never empty. The first item that fires supplies
   * the alert's annotations.
   */
  readonly alerts: readonly RuleAlert[];
}

/** The state of one label set in one Prometheus rule. */
export interface RuleAlert {
  readonly rule: string;
  /** `deferred` means that the alert should fire but waits for capacity. */
  readonly phase: 'pending' | 'deferred' | 'firing';
  /** The time (`at`) of the first evaluation that returned this label set. */
  readonly activeAt: number;
  /** `activeAt` as a rule time, which excludes the evaluations missed during gaps. */
  readonly since: number;
  /**
   * The rule time of the first evaluation that no longer returned this label set; null while the result contains it.
   */
  readonly absentSince: number | null;
  /** The annotations, with their templates already expanded. */
  readonly annotations: Labels;
  /** The sample value, formatted as in the API of Prometheus. */
  readonly value: string;
  /** The replicas whose last result did not contain this label set. Absent if there are none. */
  readonly lackedBy?: readonly string[];
}

/** The last evaluation of each Prometheus rule group, keyed by the id of the group. */
export const RULE_GROUPS = { ...keyed<RuleGroupRow>(), counted: 'never', section: null } as const;

/** The state of each Prometheus rule, keyed by the id of the rule. */
export const ALERTING_RULES = {
  ...keyed<RuleRow>(),
  counted: 'with rows',
  section: section(
    'ALERTING RULES',
    ({ alertingRules }: { readonly alertingRules: Table<RuleRow> }) => entries(alertingRules),
    [
      { title: 'RULE', cell: ([id], _, names) => names.rule(id) },
      { title: 'EVALUATED', cell: ([, row], timeText) => timeText(row.evaluatedAt) },
      { title: 'LABEL-SETS', cell: ([, { sets }]) => String(sets.flat().length) },
      { title: 'ERROR', cell: ([, { error }]) => error ?? '' },
    ],
  ),
} as const;

/** The pending and firing label sets of Prometheus rules, keyed by fingerprint. */
export const LABEL_SETS = {
  ...keyed<LabelSet>(),
  counted: 'with rows',
  section: section('LABEL SETS', alertsOfRules, [
    { title: 'RULE', cell: ({ rule }, _, names) => names.rule(rule) },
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
