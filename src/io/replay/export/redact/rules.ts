/** Evaluations and the tables of Prometheus rules with pseudonyms. Values stay, as those of readings do. */

import type { Evaluation } from '../../../../commands/evaluation.ts';
import {
  EMPTY_LIST,
  withItem,
  type SortedList,
} from '../../../../projections/store/sorted-list.ts';
import type { LabelSet, RuleRow } from '../../../../projections/tables/prometheus.ts';
import type { Pseudonyms } from './pseudonyms.ts';

/** An error may quote the query, a URL and labels. */
function errorIn(error: string | null): string | null {
  return error === null ? null : 'redacted';
}

export function evaluationIn(command: Evaluation, names: Pseudonyms): Evaluation {
  return {
    ...command,
    group: names.fingerprint(command.group),
    results: command.results.map((result) => ({
      ...result,
      rule: names.fingerprint(result.rule),
      error: errorIn(result.error),
      generatorUrl: null,
      appeared: result.appeared.map(({ labels, value }) => ({
        labels: names.labels(labels),
        annotations: [],
        value,
      })),
      updated: result.updated.map(({ fingerprint, value }) => ({
        fingerprint: names.fingerprint(fingerprint),
        annotations: null,
        value,
      })),
      vanished: result.vanished.map((key) => names.fingerprint(key)),
    })),
  };
}

export function ruleRowIn(row: RuleRow, names: Pseudonyms): RuleRow {
  const sets = row.sets
    .flat()
    .reduce<SortedList<string>>((all, key) => withItem(all, names.fingerprint(key)), EMPTY_LIST);
  return { ...row, error: errorIn(row.error), generatorUrl: '', sets };
}

export function labelSetIn({ alerts, labels }: LabelSet, names: Pseudonyms): LabelSet {
  return {
    labels: names.labels(labels),
    alerts: alerts.map((alert) => ({
      ...alert,
      rule: names.fingerprint(alert.rule),
      annotations: [],
    })),
  };
}
