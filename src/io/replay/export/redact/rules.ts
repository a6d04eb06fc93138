/** Evaluations and the tables of Prometheus rules with pseudonyms. Values stay, as those of readings do. */

import type { Evaluation, RuleResult } from '../../../../commands/evaluation.ts';
import {
  EMPTY_LIST,
  withItem,
  type SortedList,
} from '../../../../projections/store/sorted-list.ts';
import type { LabelSet, RuleAlert, RuleRow } from '../../../../projections/tables/prometheus.ts';
import type { Pseudonyms } from './pseudonyms.ts';

/** An error may quote the query, a URL and labels. */
function errorIn(error: string | null): string | null {
  return error === null ? null : 'redacted';
}

function replicasIn(
  { replicas }: Pick<RuleResult, 'replicas'>,
  names: Pseudonyms,
): Pick<RuleResult, 'replicas'> {
  if (replicas === undefined) return {};
  return {
    replicas: replicas.map(({ failures, id }) => ({ id: names.fingerprint(id), failures })),
  };
}

function lackingIn(
  lackedBy: readonly string[] | undefined,
  names: Pseudonyms,
): Pick<RuleAlert, 'lackedBy'> {
  return lackedBy === undefined ? {} : { lackedBy: lackedBy.map((id) => names.fingerprint(id)) };
}

export function evaluationIn(command: Evaluation, names: Pseudonyms): Evaluation {
  return {
    ...command,
    group: names.fingerprint(command.group),
    results: command.results.map((result) => ({
      ...result,
      ...replicasIn(result, names),
      rule: names.fingerprint(result.rule),
      error: errorIn(result.error),
      generatorUrl: null,
      appeared: result.appeared.map(({ labels, lackedBy, value }) => ({
        ...lackingIn(lackedBy, names),
        labels: names.labels(labels),
        annotations: [],
        value,
      })),
      updated: result.updated.map(({ fingerprint, lackedBy, value }) => ({
        ...lackingIn(lackedBy, names),
        fingerprint: names.fingerprint(fingerprint),
        annotations: null,
        value,
      })),
      vanished: result.vanished.map((key) => names.fingerprint(key)),
    })),
  };
}

export function ruleRowIn(row: RuleRow, names: Pseudonyms): RuleRow {
  const keysIn = (keys: SortedList<string>): SortedList<string> =>
    keys
      .flat()
      .reduce<SortedList<string>>((all, key) => withItem(all, names.fingerprint(key)), EMPTY_LIST);
  const { edit, error, sets } = row;
  return {
    ...row,
    ...replicasIn(row, names),
    ...(edit === undefined ? {} : { edit: { ...edit, formerSets: keysIn(edit.formerSets) } }),
    error: errorIn(error),
    generatorUrl: '',
    sets: keysIn(sets),
  };
}

export function labelSetIn({ alerts, labels }: LabelSet, names: Pseudonyms): LabelSet {
  return {
    labels: names.labels(labels),
    alerts: alerts.map((alert) => ({
      ...alert,
      ...lackingIn(alert.lackedBy, names),
      rule: names.fingerprint(alert.rule),
      annotations: [],
    })),
  };
}
