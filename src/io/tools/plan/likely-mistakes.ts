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
import { LOUDNESS } from '#replay/messages/loudness.ts';
import { nearestSeries } from '#service/queries/checks/series-search.ts';
import { raisesTroubles } from '#state/config/trouble-alerts.ts';
import { matches } from '#state/match/matching.ts';
import { allRoutes, configOf, routesOf, routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import { isSameData } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import { allChecks, capturesOf, levelsOf } from '#views/conditions/check-of-alert.ts';
import { mutedRoutes } from './muted-routes.ts';
import { changeText, reachOf, reachText, type Reach } from './reach.ts';

/** The most patterns for which a similar series is searched. */
const SEARCHES_MAX = 10;
/** The most names of labels, and the most values of one label, that a new word is compared with. */
const WORDS_MAX = 2_000;

const NO_TROUBLE_ALERTS =
  'Tocsin would no longer alert anybody about its own problems (hint: set trouble_alerts: true)';

export interface Mistakes {
  readonly warnings: readonly string[];
  /** The checks that page and have series now, and that would get a pattern which matches no series. */
  readonly checksLosingSeries: readonly string[];
}

/** `replayed` has the labels of the alerts of the replayed range. */
export function* likelyMistakes(
  before: State,
  after: State,
  replayed: Iterable<Labels>,
): Interruptible<Mistakes> {
  const former = configOf(before).command.config;
  const edited = configOf(after).command.config;
  const was = yield* reachOfSources(before);
  const is = yield* reachOfSources(after);
  const seen = new Words();
  for (const labels of replayed) yield seen.addLabels(labels);
  for (const [, { labels }] of entries(before.alerts)) yield seen.addLabels(labels);
  const unmatched = yield* unmatchedChecks(before, after, was);
  const warnings = [
    ...new Set([
      ...unmatched.warnings,
      ...(yield* misspeltMatchers(former, edited, seen)),
      ...(yield* misspeltLabels(former, edited)),
      ...quieterSources(was, is),
      ...(raisesTroubles(before) && !raisesTroubles(after) ? [NO_TROUBLE_ALERTS] : []),
      ...(yield* mutedRoutes(before, after)),
    ]),
  ];
  return { ...unmatched, warnings };
}

/** Counts the series of `before`, because a `missing` check creates the series that it names. */
function* unmatchedChecks(
  before: State,
  after: State,
  reach: ReachOfSources,
): Interruptible<Mistakes> {
  const checksLosingSeries: string[] = [];
  const warnings: string[] = [];
  const former = checksByName(before);
  for (const [name, checks] of checksByName(after)) {
    const warned = warnings.length;
    for (const compiled of checks) {
      if (former.get(name)?.some(({ check }) => isSameData(check, compiled.check))) continue;
      const count = yield* seriesCountOf(compiled, before.series);
      for (const { glob, pattern } of unmatchedInputs(after, compiled, () => count)) {
        const [nearest] = warnings.length < SEARCHES_MAX ? yield* nearestSeries(before, glob) : [];
        const hint = nearest === undefined ? '' : ` (hint: a similar series is ${nearest})`;
        warnings.push(`the check ${name} matches no series with the pattern ${pattern}${hint}`);
      }
    }
    const pages = reach.get(`the check ${name}`)?.[0]?.loudness === LOUDNESS.wakes;
    if (warnings.length === warned || !pages) continue;
    for (const compiled of former.get(name) ?? []) {
      if (checks.some(({ check }) => isSameData(check, compiled.check))) continue;
      const { byInput } = yield* seriesCountOf(compiled, before.series);
      if (!byInput.includes(0)) checksLosingSeries.push(name);
    }
  }
  return { warnings, checksLosingSeries: [...new Set(checksLosingSeries)] };
}

/** A check, heartbeat, intake or Prometheus rule, with the labels that each of its alerts has. */
interface Source {
  readonly title: string;
  readonly labels: Labels;
  /** The configured item. The levels of a check are several sources with the same item. */
  readonly item: object;
}

function sourcesOf(config: Config): readonly Source[] {
  const source = (
    kind: string,
    item: { readonly name: string },
    labels: Labels,
    severity: string | null = null,
  ): Source => {
    const named = withLabel(labelsFrom(labelPairs(labels)), 'alertname', item.name);
    return {
      item,
      title: `the ${kind} ${item.name}`,
      labels: severity ? withLabel(named, 'severity', severity) : named,
    };
  };
  const rules = config.monitors.flatMap(({ ruleGroups = [] }) =>
    ruleGroups.flatMap((group) => group.rules),
  );
  return [
    ...allChecks(config).flatMap((check) =>
      levelsOf(check).map(({ severity }) => source('check', check, check.labels, severity)),
    ),
    ...(config.heartbeats ?? []).map((each) => source('heartbeat', each, each.labels)),
    ...(config.intakes ?? []).map((each) =>
      source('intake', each, withLabel(each.labels, INTAKE_LABEL, each.name), each.severity),
    ),
    ...rules.map((each) => source('rule', each, each.labels)),
  ];
}

/** For each title, the reach of each item with that title, loudest first. Checks may share a name, and so may rules. */
type ReachOfSources = ReadonlyMap<string, readonly Reach[]>;

function* reachOfSources(state: State): Interruptible<ReachOfSources> {
  const { config } = configOf(state).command;
  const byTitle = new Map<string, Map<object, Reach>>();
  for (const { item, labels, title } of sourcesOf(config)) {
    yield;
    const reach = reachOf(state, routesOf(routingOf(config), labels));
    const loudest = byTitle.getOrInsertComputed(title, () => new Map());
    if (reach.loudness > (loudest.get(item)?.loudness ?? -1)) loudest.set(item, reach);
  }
  const sorted = (all: Iterable<Reach>): Reach[] =>
    [...all].sort((a, b) => b.loudness - a.loudness);
  return new Map(byTitle.entries().map(([title, all]) => [title, sorted(all.values())]));
}

function quieterSources(before: ReachOfSources, after: ReachOfSources): readonly string[] {
  return [...before].flatMap(([title, former]) =>
    former.flatMap((was, i) => {
      const is = after.get(title)?.[i];
      if (is !== undefined)
        return is.loudness < was.loudness ? `the alerts of ${title} ${changeText(was, is)}` : [];
      if (was.loudness < LOUDNESS.wakes) return [];
      return `${title} would be removed or renamed, and it pages now: its alerts go to ${reachText(was)}`;
    }),
  );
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
  const replaced = yield* replacedMatchers(former, edited, known);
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
      if (typo !== null) replaced.delete(matcherText(matcher));
    }
  }
  warnings.push(...replaced.values());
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

/**
 * Finds the edited matchers that select nothing in use, although the matcher before did, however unlike their words are.
 * `used` has the labels of alerts and sources. Returns a warning for the text of each such matcher.
 */
function* replacedMatchers(
  former: Config,
  edited: Config,
  used: Words,
): Interruptible<Map<string, string>> {
  const unpaired = Map.groupBy(matchersOf(former), matcherText);
  const added = matchersOf(edited).filter((each) => !unpaired.get(matcherText(each))?.pop());
  const dropped = [...unpaired.values()].flat();
  const warnings = new Map<string, string>();
  for (const matcher of added) {
    yield;
    if (matcher.value === '' || used.hasValueOf(matcher)) continue;
    const was = dropped.find(
      (each) =>
        (each.name === matcher.name || each.value === matcher.value) && used.hasValueOf(each),
    );
    const text = matcherText(matcher);
    if (was !== undefined)
      warnings.set(
        text,
        `no known alert has a value that the matcher ${text} names (hint: the edits remove ${matcherText(was)}, whose value is in use)`,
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

  /** Whether a value that the matcher names is in use. A negated matcher names the values that it excludes. */
  hasValueOf(matcher: Matcher): boolean {
    const values = this.#values.get(matcher.name) ?? new Set<string>();
    if (valuesOf(matcher).some((value) => values.has(value))) return true;
    if (matcher.op === '=' || matcher.op === '!=') return false;
    return values.values().some((value) => matches(matcher, value) === (matcher.op === '=~'));
  }

  /** Describes a name or a value that is not in use, but is almost the same as a name or a value in use. */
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
