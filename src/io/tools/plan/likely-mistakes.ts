/**
 * Warns of edits that are probably mistakes, although the replayed range may have no alert that shows them: a check that
 * matches no series, a source of alerts that stops waking anybody, and a misspelt label or matcher.
 */

import { editDistance, EDITED_LENGTH_MAX } from '#base/lib/text/edit-distance.ts';
import type { Config } from '#commands/config/config.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelPairs, labelsFrom, withLabel, type Labels } from '#commands/labels.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import { listedValues } from '#config/warnings/escalations.ts';
import {
  checksByName,
  seriesCountOf,
  unmatchedInputs,
} from '#fold/sources/conditions/check-census.ts';
import { nearestSeries } from '#service/queries/checks/series-search.ts';
import { matches } from '#state/match/matching.ts';
import { allRoutes, configOf, routesOf, routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import { isSameData } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import { allChecks, capturesOf, levelsOf } from '#views/conditions/check-of-alert.ts';
import { changeText, reachOf, type Reach } from './reach.ts';

/** The most patterns for which a similar series is searched. */
const SEARCHES_MAX = 10;
/** The most names of labels, and the most values of one label, that a new word is compared with. */
const WORDS_MAX = 2_000;

/** `replayed` has the labels of the alerts of the replayed range. */
export function* likelyMistakes(
  before: State,
  after: State,
  replayed: Iterable<Labels>,
): Interruptible<readonly string[]> {
  const [former, edited] = [configOf(before).command.config, configOf(after).command.config];
  const seen = new Words();
  for (const labels of replayed) yield seen.addLabels(labels);
  for (const [, { labels }] of entries(before.alerts)) yield seen.addLabels(labels);
  return [
    ...new Set([
      ...(yield* unmatchedChecks(before, after)),
      ...(yield* misspeltMatchers(former, edited, seen)),
      ...(yield* misspeltLabels(former, edited)),
      ...(yield* quieterSources(before, after)),
    ]),
  ];
}

/** Counts the series of `before`, because a `missing` check creates the series that it names. */
function* unmatchedChecks(before: State, after: State): Interruptible<readonly string[]> {
  const warnings: string[] = [];
  const former = checksByName(before);
  for (const [name, checks] of checksByName(after)) {
    for (const compiled of checks) {
      if (former.get(name)?.some(({ check }) => isSameData(check, compiled.check))) continue;
      const count = yield* seriesCountOf(compiled, before.series);
      for (const { glob, pattern } of unmatchedInputs(after, compiled, () => count)) {
        const [nearest] = warnings.length < SEARCHES_MAX ? yield* nearestSeries(before, glob) : [];
        const hint = nearest === undefined ? '' : ` (hint: a similar series is ${nearest})`;
        warnings.push(`the check ${name} matches no series with the pattern ${pattern}${hint}`);
      }
    }
  }
  return warnings;
}

/** A check, heartbeat, intake or Prometheus rule, with the labels that each of its alerts has. */
interface Source {
  readonly title: string;
  readonly labels: Labels;
}

function sourcesOf(config: Config): readonly Source[] {
  const source = (
    kind: string,
    name: string,
    labels: Labels,
    severity: string | null = null,
  ): Source => {
    const named = withLabel(labelsFrom(labelPairs(labels)), 'alertname', name);
    return {
      title: `the ${kind} ${name}`,
      labels: severity ? withLabel(named, 'severity', severity) : named,
    };
  };
  const rules = config.monitors.flatMap(({ ruleGroups = [] }) =>
    ruleGroups.flatMap((group) => group.rules),
  );
  return [
    ...allChecks(config).flatMap((check) =>
      levelsOf(check).map(({ severity }) => source('check', check.name, check.labels, severity)),
    ),
    ...(config.heartbeats ?? []).map(({ labels, name }) => source('heartbeat', name, labels)),
    ...(config.intakes ?? []).map(({ labels, name, severity }) =>
      source('intake', name, withLabel(labels, INTAKE_LABEL, name), severity),
    ),
    ...rules.map(({ labels, name }) => source('rule', name, labels)),
  ];
}

function* quieterSources(before: State, after: State): Interruptible<readonly string[]> {
  function* loudestIn(state: State): Interruptible<ReadonlyMap<string, Reach>> {
    const { config } = configOf(state).command;
    const loudest = new Map<string, Reach>();
    for (const { labels, title } of sourcesOf(config)) {
      yield;
      const reach = reachOf(state, routesOf(routingOf(config), labels));
      if (reach.loudness > (loudest.get(title)?.loudness ?? -1)) loudest.set(title, reach);
    }
    return loudest;
  }
  const former = yield* loudestIn(before);
  return [...(yield* loudestIn(after))].flatMap(([title, is]) => {
    const was = former.get(title) ?? is;
    if (is.loudness >= was.loudness) return [];
    return `the alerts of ${title} ${changeText(was, is)}`;
  });
}

function matchersOf(config: Config): readonly Matcher[] {
  return [
    ...allRoutes(routingOf(config)).flatMap(({ route }) => route.matchers),
    ...config.inhibitRules.flatMap((rule) => [...rule.sourceMatchers, ...rule.targetMatchers]),
  ];
}

/** Returns the names of labels in `group_by` and `equal`. */
function groupingLabelsOf(config: Config): ReadonlySet<string> {
  return new Set([
    ...allRoutes(routingOf(config)).flatMap(({ route }) => route.groupBy),
    ...config.inhibitRules.flatMap(({ equal }) => equal),
  ]);
}

/** Finds the words in matchers, `group_by` and `equal` that are new, and almost a word that is in use. */
function* misspeltMatchers(
  former: Config,
  edited: Config,
  known: Words,
): Interruptible<readonly string[]> {
  for (const { labels } of [...sourcesOf(former), ...sourcesOf(edited)])
    yield known.addLabels(labels);
  for (const name of [...allChecks(edited).flatMap(capturesOf), ...groupingLabelsOf(former)])
    known.add(name);
  for (const matcher of matchersOf(former)) yield known.addMatcher(matcher);
  const warnings: string[] = [];
  for (const matcher of matchersOf(edited)) {
    for (const value of valuesOf(matcher)) {
      yield;
      const typo = known.typoIn(matcher.name, value);
      if (typo !== null)
        warnings.push(
          `no known alert has the ${typo.what} of the matcher ${matcherText(matcher)} ${typo.hint}`,
        );
    }
  }
  for (const name of groupingLabelsOf(edited)) {
    yield;
    const typo = known.typoIn(name, '');
    if (typo !== null)
      warnings.push(
        `no known alert has the ${typo.what}, which group_by or equal names ${typo.hint}`,
      );
  }
  return warnings;
}

/** Finds the labels of sources that are new, that no matcher selects, and that are almost a label that is in use. */
function* misspeltLabels(former: Config, edited: Config): Interruptible<readonly string[]> {
  const known = new Words();
  const formerLabels = new Set<string>();
  for (const { labels } of sourcesOf(former)) {
    // The names of alerts are often alike on purpose, so they are compared only with the names in matchers.
    yield known.addLabels(withLabel(labels, 'alertname', ''));
    for (const pair of labelPairs(labels)) formerLabels.add(JSON.stringify(pair));
  }
  const matchers = matchersOf(edited);
  for (const matcher of matchers) yield known.addMatcher(matcher);
  const warnings: string[] = [];
  for (const { labels, title } of sourcesOf(edited)) {
    for (const [name, value] of labelPairs(labels)) {
      yield;
      const typo = formerLabels.has(JSON.stringify([name, value]))
        ? null
        : known.typoIn(name, value);
      const selects = (each: Matcher): boolean =>
        each.name === name && each.op === '=~' && matches(each, value);
      if (typo !== null && !matchers.some(selects))
        warnings.push(`${title} has the ${typo.what}, which no matcher names ${typo.hint}`);
    }
  }
  return warnings;
}

/** Returns the values that a matcher lists, or its regular expression. */
function valuesOf(matcher: Matcher): readonly string[] {
  const op = matcher.op === '=' || matcher.op === '!=' ? '=' : '=~';
  return listedValues({ ...matcher, op }) ?? [matcher.value];
}

/** The names and values of labels that are in use. */
class Words {
  readonly #values = new Map<string, Set<string>>();

  add(name: string, value = ''): void {
    const values = this.#values.getOrInsertComputed(name, () => new Set());
    if (value !== '') values.add(value);
  }

  addLabels(labels: Labels): void {
    for (const [name, value] of labelPairs(labels)) this.add(name, value);
  }

  addMatcher(matcher: Matcher): void {
    for (const value of valuesOf(matcher)) this.add(matcher.name, value);
  }

  /** Describes the name or the value if it is not in use, but almost the same as one that is. */
  typoIn(name: string, value: string): { readonly what: string; readonly hint: string } | null {
    const values = this.#values.get(name);
    if (values?.has(value) === true) return null;
    const [word, others] =
      values === undefined ? [name, this.#values.keys()] : [value, values.values()];
    const meant = others.take(WORDS_MAX).find((other) => isTypo(word, other));
    if (meant === undefined) return null;
    const what = values === undefined ? `label "${name}"` : `${name} "${value}"`;
    return { what, hint: `(hint: did you mean "${meant}"?)` };
  }
}

/** Words that differ only in their numbers, such as `db1` and `db2`, are usually both meant. */
function isTypo(word: string, meant: string): boolean {
  const editsMax = meant.length < 8 ? 1 : 2;
  if (meant.length < 3 || word.length > EDITED_LENGTH_MAX) return false;
  if (Math.abs(word.length - meant.length) > editsMax) return false;
  if (word.replace(/\d/g, '') === meant.replace(/\d/g, '')) return false;
  return editDistance(word.toLowerCase(), meant.toLowerCase()) <= editsMax;
}
