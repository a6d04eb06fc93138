/**
 * Simulates the evaluations of Prometheus rules during a test. Tocsin does not run PromQL, so the test says what each
 * query returns. Labels and annotations are then built from these results as a monitor builds them.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { RuleAlerts } from '#base/lib/rule-alerts.ts';
import { timeZones } from '#base/lib/time/template-zones.ts';
import type { Command } from '#commands/command.ts';
import type { Config } from '#commands/config/config.ts';
import type { AlertingRule, RuleGroup } from '#commands/config/rule-groups.ts';
import { labelsText, type Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { missingName } from '#config/nearest.ts';
import { indexRules, type ConfiguredRule } from '#fold/sources/prometheus/definitions.ts';
import { matchesAll } from '#state/match/matching.ts';
import type { State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { evaluationCommands, type RuleOutcome } from '#views/prometheus/changes.ts';
import type { PipelineTest, TestResult } from './pipeline-test.ts';
import { isIn } from './test-times.ts';

/** The maximum total number of group evaluations in one test. So many take a few seconds. */
export const EVALUATIONS_MAX = 100_000;

interface RuleName {
  readonly rule: string;
  readonly group?: string | undefined;
  /** Matchers on the labels of the rule. */
  readonly where?: readonly Matcher[] | undefined;
}

/**
 * Returns the rule that a test's result refers to. If several rules differ only in their queries, it returns the first
 * of them.
 */
export function ruleNamed(
  config: Config,
  { group, rule, where = [] }: RuleName,
): Parsed<ConfiguredRule> {
  const all = [...indexRules(config).rules.values()];
  const named = all.filter((each) => each.rule.name === rule);
  if (named.length === 0) {
    const { hint, message } = missingName('rule', rule, [
      ...new Set(all.map((each) => each.rule.name)),
    ]);
    return bad(message, hint);
  }
  const meant = named.filter(
    (each) => (group ?? each.group.name) === each.group.name && matchesAll(where, each.rule.labels),
  );
  const textsOf = (rules: readonly ConfiguredRule[]): readonly string[] => [
    ...new Set(rules.map((each) => `${labelsText(each.rule.labels)} in ${each.group.name}`)),
  ];
  const [first] = meant;
  if (first !== undefined && textsOf(meant).length === 1) return good(first);
  const message =
    first === undefined ? 'no rule with this name fits' : 'several rules have this name';
  return bad(message, `choose by where and group among: ${textsOf(named).join('; ')}`);
}

type Results = Pick<PipelineTest, 'results' | 'endMs'>;

function groupsOf({ results }: Results): readonly RuleGroup[] {
  return [...new Set(results.map(({ group }) => group))];
}

export function evaluationCount(test: Results): number {
  return groupsOf(test).reduce((sum, { intervalMs }) => sum + test.endMs / intervalMs, 0);
}

/**
 * Evaluates the rule groups for which a test has results: at the start of the test, and then at each group's interval.
 */
export class RuleEvaluations {
  readonly #test: PipelineTest;
  readonly #config: Config;
  readonly #groups: readonly RuleGroup[];
  #nextMs: number;

  constructor(test: PipelineTest, config: Config) {
    this.#test = test;
    this.#config = config;
    this.#groups = groupsOf(test);
    this.#nextMs = this.#groups.length === 0 ? Infinity : 0;
  }

  /** The time of the next evaluation, in milliseconds since the start of the test. */
  get nextMs(): number {
    return this.#nextMs;
  }

  /** Returns the commands for the evaluations at `nextMs`, and advances `nextMs`. */
  take(state: State): readonly Command[] {
    const atMs = this.#nextMs;
    const after = ({ intervalMs }: RuleGroup): number => atMs - (atMs % intervalMs) + intervalMs;
    this.#nextMs = Math.min(...this.#groups.map(after));
    const present = this.#test.results.filter((result) => isIn(result.at, atMs));
    const at = this.#test.startAt + atMs;
    return this.#groups
      .filter(({ intervalMs }) => atMs % intervalMs === 0)
      .flatMap((group) => {
        const rules = group.rules.map((rule) => {
          const own = present.filter((result) => result.rule.id === rule.id);
          return this.#outcomeOf(rule, own, at);
        });
        return runToCompletion(
          evaluationCommands(state, { group: group.id, at, isAnswered: true, rules }),
        );
      });
  }

  #outcomeOf(rule: AlertingRule, results: readonly TestResult[], nowMs: number): RuleOutcome {
    const empty = { rule: rule.id, error: null, tookMs: 0, generatorUrl: null, alerts: new Map() };
    const [first] = results;
    if (first === undefined) return empty;
    const error = results.find((result) => result.error !== null)?.error;
    if (error !== undefined) return { ...empty, error };
    const { limit } = first.group;
    if (limit > 0 && results.length > limit)
      return { ...empty, error: `exceeded limit of ${limit}` };
    const monitor = this.#config.monitors.find(({ name }) => name === first.monitor);
    const settings = JSON.parse(monitor?.settings ?? '') as { readonly external_labels: Labels };
    const made = new RuleAlerts(rule, settings.external_labels);
    const answers = new Map<string, string>();
    const expansion = { answers, externalUrl: '', nowMs, zones: timeZones };
    for (;;) {
      const stop = runToCompletion(made.add(results, expansion));
      if (stop === null) return { ...empty, alerts: made.alerts };
      if ('error' in stop) return { ...empty, error: stop.error };
      answers.set(stop.query, 'a test runs no query');
    }
  }
}
