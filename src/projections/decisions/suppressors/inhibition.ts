/**
 * The suppressor for inhibition. A firing alert mutes other alerts according to the inhibition rules, and also mutes
 * the lower levels of its own check.
 */

import type { Labels } from '#commands/labels.ts';
import {
  activeTargetsOf,
  canBeEqual,
  inhibitionRulesOf,
  type InhibitionRules,
} from './inhibition-rules.ts';
import { sourcesOf, type Sources } from './inhibition-sources.ts';
import { higherLevels } from './levels.ts';
import type { CausesOfAlert, Suppressor } from './suppressor.ts';

const NOTHING: CausesOfAlert = { lookInto: () => [], of: () => [] };

/** The subject of each cause is the fingerprint of an inhibiting alert. */
export const inhibitionSuppressor: Suppressor = {
  kind: 'inhibition',
  scope: 'alert',
  *prepare({ state }) {
    const config = state.config?.command.config;
    if (config === undefined) return NOTHING;
    const byLevel: CausesOfAlert = {
      ...NOTHING,
      of: (key, labels) => higherLevels(state, key, labels),
    };
    if (config.inhibitRules.length === 0) return byLevel;
    const all = yield* inhibitionRulesOf(config, state.reducers.version);
    const sources = yield* sourcesOf(state.alerts, all);
    const rules = { ...all, targets: yield* activeTargetsOf(all, sources.counts) };
    return {
      *lookInto(labels) {
        yield* rules.targets.lookInto(labels);
        yield* rules.sources.lookInto(labels);
      },
      of(key, labels) {
        const byRule = inhibitorsOf(rules, sources, labels);
        const higher = byLevel.of(key, labels).filter((each) => !byRule.includes(each));
        return higher.length === 0 ? byRule : [...higher, ...byRule];
      },
    };
  },
};

/**
 * Returns the fingerprints of the firing alerts that inhibit an alert with these labels: for each rule that applies,
 * the lowest fingerprint. A label in `equal` that both alerts lack counts as equal. As in Alertmanager, an alert that
 * matches both sides of a rule is not inhibited by another such alert, and so not by itself.
 */
function inhibitorsOf(rules: InhibitionRules, sources: Sources, labels: Labels): readonly string[] {
  const targeting = rules.targets
    .matching(labels)
    .filter((rule) => canBeEqual(rules, rule, labels));
  if (targeting.length === 0) return [];
  const sourcing = new Set(rules.sources.matching(labels));
  // A rule without a firing source mutes nothing.
  return targeting.flatMap((rule) => sources.first(rule, labels, sourcing.has(rule.sources)) ?? []);
}
