/** Prometheus rules for scenarios: sketches of their configuration, and evaluations as a monitor appends them. */

import type { Config } from '../../src/commands/config/config.ts';
import type { RuleGroup } from '../../src/commands/config/rule-groups.ts';
import type { Evaluation } from '../../src/commands/input/evaluation.ts';
import { fingerprint, labelsFrom } from '../../src/commands/labels.ts';
import { indexRules } from '../../src/projections/fold/sources/prometheus/definitions.ts';
import type { State } from '../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../src/projections/fold/state/store/interruptible.ts';
import {
  evaluationCommands,
  type RuleOutcome,
} from '../../src/projections/views/prometheus/changes.ts';
import { span } from './scenario-config.ts';

export interface RuleSketch {
  readonly name?: string;
  /** Tells rules with one name apart. */
  readonly id?: string;
  readonly expr?: string;
  readonly for?: string;
  readonly keepFiringFor?: string;
}

/** One monitor with one group; a rule is named `Down` by default. */
export function ruleMonitors(
  interval: string,
  ...sketches: readonly RuleSketch[]
): Config['monitors'] {
  const rules = sketches.map(({ name = 'Down', ...sketch }) => ({
    id: fingerprint([name, sketch.id ?? '']),
    name,
    expr: sketch.expr ?? 'up == 0',
    forMs: span(sketch.for ?? '0s'),
    keepFiringMs: span(sketch.keepFiringFor ?? '0s'),
    labels: [],
    annotations: [],
  }));
  const intervalMs = span(interval);
  const place = { id: fingerprint(['hosts', '']), name: 'hosts', file: 'rules.yml' };
  const group: RuleGroup = { ...place, intervalMs, queryOffsetMs: 0, limit: 0, rules };
  const monitor = { name: 'prom', intervalMs, timeoutMs: 1_000, settings: '{}' };
  return [{ ...monitor, type: 'prometheus', ruleGroups: [group] }];
}

/** The value for each `instance`, or an error. */
export type RuleResultSketch = Readonly<Record<string, number | string>> | string;

/** An evaluation of the first group of a state, with a result for each of its first rules. */
export function evaluationOf(
  state: State,
  at: number,
  ...results: readonly RuleResultSketch[]
): readonly Evaluation[] {
  const [group] = indexRules(state.config?.command.config ?? { monitors: [] }).groups.values();
  if (group === undefined) throw new Error('the configuration has no rule group');
  const rules = group.rules.map(({ id, name }, i): RuleOutcome => {
    const result = results[i] ?? {};
    const alerts = Object.entries(typeof result === 'string' ? {} : result).map(
      ([instance, value]) => {
        const labels = labelsFrom(Object.entries({ alertname: name, instance }));
        const annotations = ['summary', `{{ $value }} is ${value}`];
        return [fingerprint(labels), { labels, annotations, value: String(value) }] as const;
      },
    );
    const error = typeof result === 'string' ? result : null;
    return {
      rule: id,
      error,
      tookMs: 2,
      generatorUrl: 'http://prom/graph',
      alerts: new Map(alerts),
    };
  });
  return runToCompletion(
    evaluationCommands(state, { group: group.id, at, isAnswered: true, rules }),
  );
}
