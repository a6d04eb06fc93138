/**
 * Builds the answer of `GET /rules/metrics`: the series that Prometheus itself would write for the alerts of its rules.
 *
 * Any version of Prometheus can scrape the answer: label names use only the classic character set, and no series occurs
 * twice.
 */

import { fingerprint, labelPairs, labelsFrom, type Labels } from '#commands/labels.ts';
import { quotedLabelText } from '#commands/matchers.ts';
import type { State } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import type { RuleAlert } from '#state/tables/prometheus.ts';

/**
 * Yields the answer in pieces, and `undefined` where other work may run. `offsetMs` is how far the wall clock is ahead
 * of log time.
 */
export function* ruleMetricsText(state: State, offsetMs: number): Generator<string | void> {
  yield* family(state, 'ALERTS', 'Pending and firing alerts of rules.', (alerts) => {
    const isFiring = alerts.some(({ phase }) => phase === 'firing');
    return { own: [['alertstate', isFiring ? 'firing' : 'pending']], value: 1 };
  });
  yield* family(state, 'ALERTS_FOR_STATE', 'When each alert began, in Unix seconds.', (alerts) => {
    const activeAt = alerts.reduce((first, each) => Math.min(first, each.activeAt), Infinity);
    return { own: [], value: Math.floor((activeAt + offsetMs) / 1_000) };
  });
}

interface Sample {
  /** Labels to add. They override labels of the alert that have the same name. */
  readonly own: readonly (readonly [string, string])[];
  readonly value: number;
}

function* family(
  state: State,
  name: string,
  help: string,
  sampleOf: (alerts: readonly RuleAlert[]) => Sample,
): Generator<string | void> {
  yield `# HELP ${name} ${help}\n# TYPE ${name} gauge\n`;
  const written = new Set<string>();
  for (const [, set] of entries(state.labelSets)) {
    const { own, value } = sampleOf(set.alerts);
    const classic = Array.from(
      labelPairs(set.labels),
      ([label, text]) => [classicName(label), text] as const,
    );
    const labels = labelsFrom(new Map([...classic, ...own]));
    const key = fingerprint(labels);
    yield written.has(key) ? undefined : `${name}{${pairsText(labels)}} ${value}\n`;
    written.add(key);
  }
}

function classicName(name: string): string {
  return name.replace(/^\d|\W/gu, '_').replace(/^__name__$/, '_name_');
}

function pairsText(labels: Labels): string {
  return Array.from(labelPairs(labels), ([name, value]) => {
    return `${name}=${quotedLabelText(value)}`;
  }).join(',');
}
