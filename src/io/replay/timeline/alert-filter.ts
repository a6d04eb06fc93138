/**
 * Parses `--alert`, and filters a timeline for the events that concern the alerts it names. The filter collects the
 * matching alerts as they appear, and the definition of each event decides whether the event concerns one of them.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { normalSeriesName } from '#base/lib/text/series-name.ts';
import { fingerprint, labelValue, type Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { parseMatchers } from '#config/matcher-text.ts';
import { matchesAll } from '#state/match/matching.ts';
import type { AlertingState } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';
import type { SelectedAlerts } from './event-definition.ts';
import { labelsInKey } from './recorded-lookup.ts';
import { definitionOf, type TimelineEvent } from './timeline-event.ts';

/** The value of `--alert`: a fingerprint, or matchers on labels. */
export type AlertQuery =
  | { readonly kind: 'fingerprint'; readonly fingerprint: string }
  | {
      readonly kind: 'matchers';
      readonly matchers: readonly Matcher[];
      /** The query also selects the alerts of the series that has exactly this name. */
      readonly series?: string;
      /** The query selects no alert whose fingerprint is not in this set. */
      readonly among?: ReadonlySet<string>;
    };

/** Lists print a fingerprint in square brackets, and an alert as `HighCpu{host="a"}`. Both may be copied. */
const FINGERPRINT = /^\[?([0-9a-f]{16})\]?$/i;
const NAME_AND_LABELS = /^([\w.:-]+)\{(.+)\}$/s;

/** A bare word means the name of an alert, as in amtool. */
const NAME = /^[\w.:-]+$/;

/** A series with tags, such as `cpu;host=a`, would otherwise be read as a matcher on the label `cpu;host`. */
const TAGGED_SERIES = /^[^\s=!{",;]+;[^\s=!{",;]+=[^~"]/;

const HINT =
  'write a name such as HighCpu, matchers such as alertname="HighCpu",team=~"web|db", or a fingerprint';

export function parseAlertQuery(text: string): Parsed<AlertQuery> {
  const [, key] = FINGERPRINT.exec(text) ?? [];
  if (key !== undefined) return good({ kind: 'fingerprint', fingerprint: key.toLowerCase() });
  const series = TAGGED_SERIES.test(text) ? normalSeriesName(text) : null;
  if (series !== null)
    return good({ kind: 'matchers', matchers: [{ name: 'series', op: '=', value: series }] });
  const [, name, labels] = NAME_AND_LABELS.exec(text) ?? [];
  if (name !== undefined) return parseAlertQuery(`{alertname="${name}",${labels}}`);
  const parsed = parseStrictly(NAME.test(text) ? `alertname=${JSON.stringify(text)}` : text);
  return parsed.ok ? good({ kind: 'matchers', matchers: parsed.value }) : parsed;
}

/** Returns whether `text` is meant as matchers or as a whole fingerprint. Other words are a name, such as `cpu;host=a`. */
export function isSelector(text: string): boolean {
  const hasBracesOfName = /^(?!\s*\{[^{}]*\}\s*$)[^=~{}]*(?:\{[^=~{}]+\}[^=~{}]*)+(?:;.*)?$/.test(
    text,
  );
  return (
    !hasBracesOfName &&
    /^\s*(?:$|"[^"]*"\s*[=!]|[^\s=!{;]*(?:\{|\s*(?:=|![=~])))|^\[?[0-9a-f]{16}\]?$/i.test(text)
  );
}

/** Matches a matcher within other words, as in `HighCpu {host="a"}`. Read as a name, such a slip would select nothing. */
const HAS_MATCHER = /^[^;]*(?:[=~]\s*"|[{,]\s*\w+\s*(?:=|![=~]))/;

/** Like {@link parseAlertQuery}, but also takes any name of an alert or of a series, whatever characters it has. */
export function parseAlertOrSeries(text: string): Parsed<AlertQuery> {
  const parsed =
    isSelector(text) || HAS_MATCHER.test(text) || !/[\p{L}\d]/u.test(text)
      ? parseAlertQuery(text)
      : good<AlertQuery>({
          kind: 'matchers',
          matchers: [{ name: 'alertname', op: '=', value: text }],
        });
  return parsed.ok && parsed.value.kind === 'matchers'
    ? good({ ...parsed.value, series: text })
    : parsed;
}

/** Whether a query selects the alert with these labels. `key` is the fingerprint of the alert, if it is known. */
export function isSelectedBy(query: AlertQuery, labels: Labels, key?: string): boolean {
  if (query.kind === 'fingerprint') return query.fingerprint === (key ?? fingerprint(labels));
  if (query.among?.has(key ?? fingerprint(labels)) === false) return false;
  return matchesAll(query.matchers, labels) || labelValue(labels, 'series') === query.series;
}

/**
 * Parses a list of matchers one by one, so that an error can give a position. It is stricter than the parser for
 * configuration files, which accepts an unclosed brace and treats an empty list as matching everything. Here both
 * mistakes would silently show the events of other alerts.
 */
export function parseStrictly(text: string): Parsed<readonly Matcher[]> {
  const opens = text.search(/\S/);
  const closes = text.trimEnd().length - 1;
  const isOpened = text[opens] === '{';
  const isClosed = closes > opens && text[closes] === '}';
  if (isOpened && !isClosed) return badAt(opens, 'this brace is not closed');
  const [from, to] = isOpened ? [opens + 1, closes] : [0, text.length];
  const matchers: Matcher[] = [];
  for (const part of partsOf(text, from, to)) {
    const isLast = part.end === to;
    if (part.text.trim() === '' && isLast && matchers.length > 0) break;
    if (part.text.trim() === '') return badAt(part.start, 'a matcher is expected');
    const start = part.start + part.text.search(/\S/);
    const parsed = parseMatchers(part.text, false);
    if (!parsed.ok) return badAt(start, parsed.message, parsed.hint);
    const [matcher] = parsed.value;
    if (matcher === undefined || isAmbiguous(part.text, matcher)) {
      const quoted = 'put names and values that hold { } = ~ or quotes into double quotes';
      return badAt(start, `cannot read ${part.text.trim()} as one matcher`, quoted);
    }
    matchers.push(matcher);
  }
  return good(matchers);
}

/**
 * Returns whether an unquoted part has characters that Alertmanager's classic parser accepts, but that are usually a
 * mistake.
 */
function isAmbiguous(text: string, { value }: Matcher): boolean {
  const bare = text.replace(/"(?:[^"\\]|\\[^])*"/g, '""');
  return /[{}'`]/.test(bare) || (!bare.includes('"') && /^[=~]/.test(value));
}

function badAt(offset: number, message: string, hint = HINT): Parsed<never> {
  return bad(`at character ${offset + 1}: ${message}`, hint === '' ? HINT : hint);
}

interface Part {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** Splits at the commas that are outside double quotes. */
function* partsOf(text: string, from: number, to: number): Generator<Part> {
  let start = from;
  let isQuoted = false;
  for (let at = from; at < to; at++) {
    const character = text[at];
    if (character === '\\') at++;
    else if (character === '"') isQuoted = !isQuoted;
    else if (character === ',' && !isQuoted) {
      yield { text: text.slice(start, at), start, end: at };
      start = at + 1;
    }
  }
  yield { text: text.slice(start, to), start, end: to };
}

type Verdict = 'yes' | 'no' | 'maybe';

/**
 * Selects the events of the alerts that match a query. It must see the timeline from its beginning, to learn which
 * alerts match.
 */
export class AlertFilter implements SelectedAlerts {
  readonly #query: AlertQuery;
  readonly #neededTexts: readonly string[];
  /** The alerts that matched so far, by fingerprint. */
  readonly #alerts = new Map<string, Labels>();
  /**
   * Matching alerts that are known only from a part of the log without a state, or from the snapshot at the end of that
   * part.
   */
  readonly #foreseen = new Map<string, Labels>();
  /** The matching alerts of intakes, each as the name of its intake and its id. */
  readonly #aliases = new Set<string>();
  /** True if a part of the log without a state has a decision or an attempt about a matching alert. */
  hasRecorded = false;

  constructor(query: AlertQuery) {
    this.#query = query;
    this.#neededTexts =
      query.kind === 'fingerprint'
        ? [query.fingerprint]
        : query.matchers.flatMap(({ op, value }) =>
            op === '=' && value ? JSON.stringify(value) : [],
          );
  }

  /** The matching alerts that were found so far, by fingerprint. */
  get alerts(): ReadonlyMap<string, Labels> {
    return this.#alerts;
  }

  /** How many alerts were found. */
  get size(): number {
    return this.#alerts.size;
  }

  /**
   * Selects the matching alerts of the state at which reading begins. An unfinished notification can outlast its alerts, so
   * these alerts count too. A state from the journal lacks their labels, and `removedAlerts` supplies them.
   */
  begin(state: AlertingState, removedAlerts: readonly Labels[] = []): void {
    for (const labels of removedAlerts) this.select(labels);
    for (const [key, { labels }] of entries(state.alerts)) this.select(labels, key);
    for (const [, { alerts }] of entries(state.notifications))
      for (const each of alerts) this.select(each.labels, each.fingerprint);
  }

  /**
   * Notes the matching alerts of the snapshot at the end of a part without a state. So the silences in that part can be
   * matched against them.
   */
  foresee(state: AlertingState): void {
    for (const [key, { labels }] of entries(state.alerts)) {
      if (this.matches(key, labels)) this.#foreseen.set(key, labels);
    }
  }

  /**
   * Selects the matching alerts that an entry fires. It is for callers that have transitions but no timeline events.
   */
  take(transitions: readonly Transition[]): void {
    for (const each of transitions) {
      if (each.kind === 'firing') this.select(each.labels, each.fingerprint);
    }
  }

  includes(event: TimelineEvent): boolean {
    return definitionOf(event).concerns(event, this);
  }

  /**
   * Decides whether an event from a part without a state concerns a matching alert. Call it for events that {@link
   * includes} has rejected. If the labels of an alert are unknown, the labels of its group are used, and the answer can
   * be `maybe`.
   */
  classifyRecorded(event: TimelineEvent, labelsOf: (key: string) => Labels | undefined): Verdict {
    if (!('firing' in event)) return 'no';
    if (event.group === '') return 'maybe';
    const muted = 'muted' in event ? event.muted.map((each) => each.fingerprint) : [];
    let groupVerdict: Verdict | null = null;
    for (const key of [...event.firing, ...event.resolved, ...muted]) {
      const labels = labelsOf(key);
      if (labels === undefined) groupVerdict ??= this.#classifyGroup(labelsInKey(event.group));
      else if (this.matches(key, labels)) this.#foreseen.set(key, labels);
      if (groupVerdict !== 'yes' && !this.#foreseen.has(key)) continue;
      this.hasRecorded = true;
      return 'yes';
    }
    return groupVerdict ?? 'no';
  }

  #classifyGroup(labels: Labels): Verdict {
    if (this.#query.kind === 'fingerprint') return 'no';
    const { matchers } = this.#query;
    const decidable = matchers.filter(({ name }) => labelValue(labels, name) !== '');
    if (!matchesAll(decidable, labels)) return 'no';
    return decidable.length === matchers.length ? 'yes' : 'maybe';
  }

  /** Returns a filter with the same query that has not selected any alert yet. */
  fresh(): AlertFilter {
    return new AlertFilter(this.#query);
  }

  /** Returns false if `json`, which has the fingerprint and the labels of an alert, lacks a text that the query needs. */
  mayMatchJson(json: string): boolean {
    const series = this.#query.kind === 'matchers' ? this.#query.series : undefined;
    if (series !== undefined && json.includes(JSON.stringify(series))) return true;
    return this.#neededTexts.every((text) => json.includes(text));
  }

  /** Like {@link mayMatchJson}, for JSON that has only the labels of an alert. */
  mayMatchLabelsIn(json: string): boolean {
    return this.#query.kind === 'fingerprint' || this.mayMatchJson(json);
  }

  /** Whether the query matches an alert. Unlike {@link select}, this does not remember the alert. */
  matches(key: string | undefined, labels: Labels): boolean {
    return isSelectedBy(this.#query, labels, key);
  }

  select(labels: Labels, known?: string): boolean {
    if (!this.matches(known, labels)) return false;
    this.#alerts.set(known ?? fingerprint(labels), labels);
    return true;
  }

  selectWithAlias(labels: Labels, alias: string): boolean {
    if (this.select(labels)) this.#aliases.add(alias);
    return this.#aliases.has(alias);
  }

  hasAny(fingerprints: readonly string[]): boolean {
    return fingerprints.some(
      (key) =>
        this.#alerts.has(key) ||
        (this.#query.kind === 'fingerprint' && this.#query.fingerprint === key),
    );
  }

  hasName(name: string): boolean {
    const matchers = this.#query.kind === 'matchers' ? this.#query.matchers : [];
    const ofName = matchers.filter((matcher) => matcher.name === 'alertname');
    if (ofName.length > 0) return matchesAll(ofName, ['alertname', name]);
    return this.isMatchedBy([{ name: 'alertname', op: '=', value: name }]);
  }

  isMatchedBy(matchers: readonly Matcher[]): boolean {
    const all = [...this.#alerts.values(), ...this.#foreseen.values()];
    return all.some((labels) => matchesAll(matchers, labels));
  }
}
