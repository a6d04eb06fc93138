/** Parses the terms of a search for incidents. The API and the command line use the same terms. */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { zoneNamed } from '#base/lib/time/zone.ts';
import { labelsFrom } from '#commands/labels.ts';
import { broadLikenessOf, type Likeness } from '#fold/alerting/on-call/held-alerts.ts';
import { INCIDENT_ANSWERS, INCIDENT_ENDINGS } from '#service/api/incidents.ts';
import { REDUCERS_MAX } from '#state/reducers.ts';
import { parseAlertQuery, parseStrictly, type AlertQuery } from '../timeline/alert-filter.ts';

/** The default and the maximum number of incidents in one answer, and the most words of a search. */
const LIMITS = { incidentsDefault: 100, incidentsMax: 1_000, words: 100 } as const;

/**
 * An incident is found if one of its firings meets all terms, but `isUrgent`, `answer`,
 * `hasEnded` and `endings` are about the whole incident. An empty list and undefined select everything.
 */
export interface SearchTerms {
  /** The words, in lower case. */
  readonly words: readonly string[];
  readonly alerts: readonly AlertQuery[];
  readonly like: Likeness | undefined;
  /** An incident needs only one of these people, and one of these policies. */
  readonly people: readonly string[];
  readonly policies: readonly string[];
  readonly isUrgent: boolean;
  readonly answer: (typeof INCIDENT_ANSWERS)[number] | undefined;
  readonly hasEnded: boolean | undefined;
  readonly endings: readonly string[];
  /** The hours from 0 to 23, and the weekdays from 1 for Monday to 7, in which a page was sent. */
  readonly hours: readonly number[];
  readonly weekdays: readonly number[];
  /** The time zone of hours and weekdays; undefined for the zone of each paged person. */
  readonly zone: string | undefined;
  readonly limit: number;
}

/**
 * Parses the terms from the parameters of `GET /history/incidents`. An error begins with the parameter and its value;
 * `nameOf` gives the name under which the user knows that parameter.
 */
export function parseSearchTerms(
  query: URLSearchParams,
  nameOf: (parameter: string) => string = (parameter) => parameter,
): Parsed<SearchTerms> {
  const problems: Parsed<never>[] = [];
  function all<Value>(name: string, parse: (text: string) => Parsed<Value>): readonly Value[] {
    return query.getAll(name).flatMap((text) => {
      if (text === '') return [];
      const parsed = parse(text);
      if (parsed.ok) return [parsed.value];
      problems.push(bad(`${nameOf(name)}=${text}: ${parsed.message}`, parsed.hint));
      return [];
    });
  }
  // `by` has only one value, so it is checked, but selects nothing.
  all('by', oneOf(['incident']));
  const terms = {
    words: all('text', parseWords).flat(),
    alerts: [...all('fingerprint', parseFingerprint), ...all('filter', parseAlertQuery)],
    like: all('like', parseLikeness).at(-1),
    people: all('person', good),
    policies: all('policy', good),
    isUrgent: all('urgency', oneOf(['high'])).length > 0,
    answer: all('answer', oneOf(INCIDENT_ANSWERS)).at(-1),
    hasEnded: all('ended', oneOf(['true', 'false']))
      .map((text) => text === 'true')
      .at(-1),
    endings: all('ending', oneOf(INCIDENT_ENDINGS)),
    hours: all('hour', numbersBetween(0, 23, 'write for example 3, 8-17 or 22-7')).flat(),
    weekdays: all('weekday', numbersBetween(1, 7, 'Monday is 1; write for example 1-5')).flat(),
    zone: all('tz', parseZone).at(-1),
    limit: all('limit', parseLimit).at(-1) ?? LIMITS.incidentsDefault,
  };
  return problems[0] ?? good(terms);
}

/** Removes straight quotes, and the curly quotes that a phone types. A search ignores them. */
export function withoutQuotes(text: string): string {
  return text.replaceAll(/["“”„]/g, '');
}

/** Splits a text at its spaces. A phrase in quotes counts as one word. */
function parseWords(text: string): Parsed<readonly string[]> {
  const words = (text.toLowerCase().match(/(?:["“„][^"“”]*["“”]|\S)+/g) ?? []).map(withoutQuotes);
  return words.length <= LIMITS.words
    ? good(words)
    : bad('there are too many words', `write at most ${LIMITS.words}`);
}

function parseFingerprint(text: string): Parsed<AlertQuery> {
  const parsed = parseAlertQuery(text);
  return parsed.ok && parsed.value.kind === 'fingerprint'
    ? parsed
    : bad('this is no fingerprint', 'a fingerprint has 16 hexadecimal digits');
}

function parseLikeness(text: string): Parsed<Likeness> {
  const parsed = parseStrictly(text);
  if (!parsed.ok) return parsed;
  if (parsed.value.some(({ op }) => op !== '='))
    return bad('these are no labels', 'write for example {alertname="DiskFull",env="prod"}');
  const labels = labelsFrom(parsed.value.map(({ name, value }) => [name, value]));
  return good(broadLikenessOf(NEWEST_RULES, { labels }));
}

/** A search compares all incidents by their name, severity and environment, whenever they happened. */
export const NEWEST_RULES = { reducers: { version: REDUCERS_MAX, since: 0 } };

function oneOf<const Word extends string>(words: readonly Word[]): (text: string) => Parsed<Word> {
  return (text) => {
    const word = words.find((each) => each === text);
    return word === undefined ? bad('unknown value', `write ${words.join(' or ')}`) : good(word);
  };
}

/** Returns a parser for a list of numbers and ranges. A range includes both ends, and may wrap around, as in `22-7`. */
function numbersBetween(min: number, max: number, hint: string) {
  return (text: string): Parsed<readonly number[]> => {
    const numbers: number[] = [];
    for (const part of text.split(',')) {
      const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(part.trim()) ?? [];
      const from = Number(first);
      const to = Number(last);
      if (![from, to].every((each) => each >= min && each <= max))
        return bad(`numbers from ${min} to ${max} are expected`, hint);
      for (let each = from; each !== to; each = each === max ? min : each + 1) numbers.push(each);
      numbers.push(to);
    }
    return good([...new Set(numbers)]);
  };
}

function parseZone(text: string): Parsed<string> {
  const zone = zoneNamed(text);
  return zone === null ? bad('unknown time zone', 'write for example Europe/Berlin') : good(zone);
}

function parseLimit(text: string): Parsed<number> {
  return /^[1-9]\d*$/.test(text) && Number(text) <= LIMITS.incidentsMax
    ? good(Number(text))
    : bad(`a number from 1 to ${LIMITS.incidentsMax} is expected`, 'narrow the search to see more');
}
