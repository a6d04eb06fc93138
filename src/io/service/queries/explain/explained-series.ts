/**
 * Says what one state knows about a series that has no alert: whether the series has arrived, and which checks match it.
 * The history tools add what the log knows about its readings.
 */

import { editDistance, EDITED_LENGTH_MAX } from '#base/lib/text/edit-distance.ts';
import { normalSeriesName } from '#base/lib/text/series-name.ts';
import { shellQuoted } from '#base/lib/text/text.ts';
import { durationText } from '#base/lib/time/durations.ts';
import type { Check } from '#commands/config/config.ts';
import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import type { Matcher } from '#commands/matchers.ts';
import { compileFormula, type Formula } from '#fold/sources/conditions/formula.ts';
import { NOT_READ, readTimeOf } from '#fold/sources/series/read-times.ts';
import { seriesIdIn, seriesTotal } from '#fold/sources/series/series-ids.ts';
import { hasRule } from '#state/fold-rules.ts';
import { exclusionOf, globOfCheck } from '#state/match/exclusions.ts';
import { globMatches, parseGlob, type Glob } from '#state/match/glob.ts';
import { ownerOf, owns, shardOf } from '#state/match/ownership.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { isPlain, levelsOf, type AnyCheck } from '#views/conditions/check-of-alert.ts';
import { termText, thresholdText } from '../checks/formula-text.ts';
import { distanceTo } from '../checks/pattern-distance.ts';
import { firstSeries, nearestSeries } from '../checks/series-search.ts';
import { TopN } from '../top-n.ts';
import {
  checksIn,
  definedNames,
  exactValue,
  nearestDefinedName,
  type Configured,
} from './defined-names.ts';
import type { ExplainedChecks } from './explained-checks.ts';

/** The most checks that an answer describes, and the most similar names that it suggests. */
export const SERIES_CHECKS_MAX = 10;
const SUGGESTIONS_MAX = 3;

/** A name with a path or with tags, and without the characters of a sentence, a pattern or a matcher. */
const LIKE_A_SERIES = /^[^\s*?()[\]{}"]+[.;][^\s*?()[\]{}"]+$/;

export const NEVER_ARRIVED =
  'it has never arrived, or was forgotten, which happens after series_expiry without a reading';

export interface AskedSeries {
  readonly name: string;
  /** If the query names a check too, the answer is only about the checks with this name. */
  readonly check?: string | undefined;
}

/**
 * Returns the series that a query is about, or null. A bare word is read as the name of an alert, but users give the name
 * of a series in the same way. `whole` is the same state with its series, or null if the series are not known.
 */
export function* askedSeries(
  matchers: readonly Matcher[],
  state: Configured,
  whole: State | null,
): Interruptible<AskedSeries | null> {
  const series = exactValue(matchers, 'series');
  const word = exactValue(matchers, 'alertname');
  if (series !== undefined) {
    // An alert with another name than any check may have been pushed with the label `series`.
    const isOfCheck = word === undefined || checksIn(state).some(({ name }) => name === word);
    return isOfCheck ? { name: normalSeriesName(series) ?? series, check: word } : null;
  }
  if (word === undefined || matchers.length > 1) return null;
  const name = normalSeriesName(word) ?? word;
  if (whole !== null && (yield* seriesIdIn(whole, name)) >= 0) return { name };
  if (definedNames(state).includes(word)) return null;
  if (LIKE_A_SERIES.test(name)) return { name };
  const checks = yield* checksMatching(state, { name });
  if (checks.flatMap(globsOf).some(({ literal }) => literal === name)) return { name };
  return whole === null ? null : yield* onlySeriesWith(whole, word);
}

/** Returns the series that has `word` as an element or as the value of a tag, if no other series contains the word. */
function* onlySeriesWith(state: State, word: string): Interruptible<AskedSeries | null> {
  const { count, items } = yield* firstSeries(state, { glob: null, text: word.toLowerCase() }, 1);
  const name = count === 1 ? items[0]?.name : undefined;
  return name?.split(/[.;=]/).includes(word) === true ? { name } : null;
}

export interface ParsedExpressionCheck {
  readonly check: ExpressionCheck;
  readonly formula: Formula;
}

export type ParsedCheck = { readonly check: Check; readonly glob: Glob } | ParsedExpressionCheck;

function parsedCheck(check: AnyCheck): ParsedCheck | null {
  if (isPlain(check)) return { check, glob: globOfCheck(check) };
  const compiled = compileFormula(check);
  return compiled.ok ? { check, formula: compiled.formula } : null;
}

export function globsOf(parsed: ParsedCheck | null): readonly Glob[] {
  if (parsed === null) return [];
  return 'glob' in parsed ? [parsed.glob] : parsed.formula.inputs.map(({ glob }) => glob);
}

/** Returns the checks that match a series. `others` remembers the checks that do not, for the next configuration. */
export function* checksMatching(
  state: Configured,
  asked: AskedSeries,
  others = new WeakSet<AnyCheck>(),
): Interruptible<readonly ParsedCheck[]> {
  const found: ParsedCheck[] = [];
  for (const check of checksIn(state)) {
    if (others.has(check) || (asked.check ?? check.name) !== check.name) continue;
    yield;
    const parsed = parsedCheck(check);
    if (parsed !== null && globsOf(parsed).some((glob) => globMatches(glob, asked.name)))
      found.push(parsed);
    else others.add(check);
  }
  return found;
}

/** Names a check with what makes it fire: `The check DiskFull (avg(series, 5m) above 95, for 1m)`. */
export function checkText(compiled: ParsedCheck): string {
  const { check } = compiled;
  const thresholds = levelsOf(check).flatMap(({ severity, threshold }) =>
    threshold === null
      ? []
      : thresholdText(threshold) + (severity === null ? '' : ` is ${severity}`),
  );
  const parts = [thresholds.join(', ')];
  if ('formula' in compiled) {
    const { check: own, formula } = compiled;
    if (own.value !== null && thresholds.length > 0)
      parts[0] = `${termText(formula, formula.value)} ${parts[0]}`;
    if (formula.when !== null) parts.push(`when ${termText(formula, formula.when)}`);
    if (own.among !== null) parts.push(`for ${own.among.count} of ${own.among.readings}`);
  }
  if (check.forMs > 0) parts.push(`for ${durationText(check.forMs)}`);
  return `The check ${check.name} (${parts.filter((each) => each !== '').join(', ')})`;
}

/** Whether a series has had a reading since it was last forgotten. A `missing` check lists a series without one. */
export function* hasArrived(state: State, name: string): Interruptible<boolean> {
  const id = yield* seriesIdIn(state, name);
  return id >= 0 && (!hasRule(state, 'readTimes') || readTimeOf(state, id) !== NOT_READ);
}

/**
 * Returns a line for each check that excludes the series. If `isMatched` is false and no check excludes the series, returns
 * a line with the patterns that nearly match it.
 */
export function* nearMissLines(
  state: Configured,
  { check, name }: AskedSeries,
  isMatched: boolean,
): Interruptible<readonly string[]> {
  const excluding: string[] = [];
  const near = new TopN<{ readonly text: string; readonly distance: number }>(
    SUGGESTIONS_MAX,
    (a, b) => a.distance - b.distance,
  );
  for (const each of checksIn(state)) {
    yield;
    const own = each.name;
    if (check !== undefined && own !== check) continue;
    for (const glob of globsOf(parsedCheck(each))) {
      const pattern = glob.text;
      const exclusion = exclusionOf(glob, name);
      if (exclusion !== undefined)
        excluding.push(`The check ${own} excludes the series ${name} by the pattern ${exclusion}`);
      const distance = isMatched ? Infinity : distanceTo(glob)(name);
      if (distance === Infinity) continue;
      // Many patterns differ from a name in one part. Among these, the pattern with the fewest edits comes first.
      const edits = editDistance(name.slice(-EDITED_LENGTH_MAX), pattern.slice(-EDITED_LENGTH_MAX));
      near.offer({ text: `${pattern} (${own})`, distance: distance + edits / EDITED_LENGTH_MAX });
    }
  }
  const patterns = near.items().map(({ text }) => text);
  if (excluding.length > 0 || patterns.length === 0)
    return [...new Set(excluding)].slice(0, SERIES_CHECKS_MAX);
  return [`Similar patterns of checks: ${patterns.join(', ')}`];
}

/** Returns the lines that help to find a series that has not arrived: its shard, and the names that the user may mean. */
export function* absenceLines(state: State, name: string): Interruptible<readonly string[]> {
  const shard = shardOf(state);
  const parsed = parseGlob(name);
  if (shard !== undefined && !owns(shard, name))
    return [`The shard ${ownerOf(shard, name)} owns this series: ask that shard`];
  const nearest = parsed.ok ? yield* nearestSeries(state, parsed.glob) : [];
  const similar = nearest.filter((each) => each !== name);
  const defined = yield* nearestDefinedName(state, name);
  return [
    ...(similar.length > 0 ? [`Similar series that have arrived: ${similar.join(', ')}`] : []),
    ...(defined === null
      ? []
      : [`No check, heartbeat or rule has this name; did you mean ${defined}?`]),
    'If the series is being sent, search the output of each node for "readings dropped", which gives the reason',
  ];
}

export function noCheckText({ check }: AskedSeries, verb: 'matched' | 'matches'): string {
  return `No check ${check === undefined ? '' : `named ${check} `}${verb} the series`;
}

/**
 * Returns the hint of an answer without alerts. `explained` is about the queried name, and `lines` are about the queried
 * series, or null if the query is about no series.
 */
export function* hintOf(
  state: State,
  matchers: readonly Matcher[],
  { checks, hint }: ExplainedChecks,
  lines: readonly string[] | null,
): Interruptible<string> {
  const word = exactValue(matchers, 'alertname');
  const isDefined = checks.length > 0 || definedNames(state).includes(word ?? '');
  if (lines !== null)
    return [...(hint !== '' && (isDefined || word === undefined) ? [hint] : []), ...lines].join(
      '\n',
    );
  if (word === undefined || isDefined || matchers.length > 1) return hint;
  // The word may be a host.
  const { count, items } = yield* firstSeries(
    state,
    { glob: null, text: word.toLowerCase() },
    SUGGESTIONS_MAX,
  );
  if (count === 0)
    return seriesTotal(state.facts) === 0
      ? hint
      : `${hint}\nIf ${word} is a host: no series that Tocsin knows has that word in its name`;
  const near = yield* nearestDefinedName(state, word);
  const more = count > items.length ? ` and ${count - items.length} more` : '';
  const names = items.map(({ name }) => name).join(', ');
  return `No check, heartbeat or rule is named ${word}${near === null ? '' : `; did you mean ${near}?`}\nTo ask about a series, give its whole name. These series contain the word: ${names}${more}`;
}

/** Describes a series from one state alone. */
export function* seriesLines(state: State, asked: AskedSeries): Interruptible<readonly string[]> {
  const { name } = asked;
  const checks = yield* checksMatching(state, asked);
  const isKnown = yield* hasArrived(state, name);
  return [
    isKnown
      ? `Readings of the series ${name} have arrived`
      : `Tocsin does not know the series ${name}: ${NEVER_ARRIVED}`,
    ...checks.slice(0, SERIES_CHECKS_MAX).map((each) => `${checkText(each)} matches the series`),
    ...(checks.length > 0 ? [] : [noCheckText(asked, 'matches')]),
    ...(yield* nearMissLines(state, asked, checks.length > 0)),
    ...(isKnown
      ? [
          `To see how near its readings came to a threshold, run: tocsin explain ${shellQuoted(name)}`,
        ]
      : yield* absenceLines(state, name)),
  ];
}
