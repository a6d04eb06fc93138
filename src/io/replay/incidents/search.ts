/** Searches the incidents of a range. It keeps only the newest matches, and counts the others. */

import { localTimeIn } from '#base/lib/time/zone.ts';
import { labelPairs } from '#commands/labels.ts';
import { areAlike, broadLikenessOf } from '#fold/alerting/on-call/held-alerts.ts';
import type { FoundIncidents } from '#service/api/incidents.ts';
import { matchesAll } from '#state/match/matching.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { journalOf } from '../reader/plan.ts';
import type { Question } from '../reader/question.ts';
import type { HistoryReader } from '../reader/reader.ts';
import { timeIn } from '../reader/written-range.ts';
import type { Recording } from '../recording/recording.ts';
import type { IsOfTeam } from '../shifts/past-owners.ts';
import type { Period } from '../shifts/served-shifts.ts';
import type { AlertQuery } from '../timeline/alert-filter.ts';
import { unknownText } from '../timeline/unknown-events.ts';
import { answerToIncident, withResponders } from './combined.ts';
import { answerOf, durationMsOf, endingOf, textsOf, type Firing } from './firing.ts';
import type { Incident } from './incident.ts';
import { findStart } from './lookup.ts';
import { readIncidents } from './read-incidents.ts';
import { incidentRow } from './rows.ts';
import { NEWEST_RULES, withoutQuotes, type SearchTerms } from './search-terms.ts';
import type { SentPage } from './sent-pages.ts';

/**
 * The most listed incidents from before the range whose start is looked up, because each may cost the reading of three days.
 * Further incidents show the start that the sender of their alert gave.
 */
const STARTS_MAX = 50;

/** An incident, with its start, its first answer and its end. */
interface Match extends Pick<
  Firing,
  'acknowledged' | 'end' | 'fingerprint' | 'isHeld' | 'startedAt'
> {
  readonly incident: Incident;
}

/** Returns the matching incidents, and the reader of the range. */
export async function searchIncidents(
  recording: Recording,
  terms: SearchTerms,
  asked: Pick<Question, 'isQuick' | 'onProgress' | 'range'>,
  isOfTeam?: IsOfTeam,
): Promise<{ readonly found: FoundIncidents; readonly reader: HistoryReader }> {
  const question = { ...asked, journal: await journalOf(recording), wantsCarried: !terms.isUrgent };
  const alerts = alertQueryOf(terms);
  const period = await periodOf(recording, asked.range);
  const isMatch = (firing: Firing, incident: Incident): boolean => {
    // The review counts an incident for its own policies, but counts a responder's page for the policy that sent the page.
    const helping = terms.isUrgent ? [] : incident.responders.flatMap(({ policies }) => policies);
    const whole = {
      ...withResponders(firing, incident),
      policies: [...firing.policies, ...helping],
    };
    return (
      isOfTeam?.(firing.policies, firing.startedAt) !== false && meetsTerms(whole, terms, period)
    );
  };

  const matches = new Matches(terms.limit);
  const reader = await readIncidents(recording, {
    ...question,
    alerts,
    onIncident(incident) {
      const { end, firings, first } = incident;
      const { fingerprint, startedAt } = first;
      // The review counts an incident only for the period in which it began.
      if (terms.isUrgent && (startedAt < period.from || !firings.some(({ isUrgent }) => isUrgent)))
        return;
      if (!firings.some((each) => isMatch(each, incident))) return;
      const course = { incident, fingerprint, startedAt, end, ...answerToIncident(incident) };
      if (hasWantedCourse(course, terms)) matches.add(course);
    },
  });
  const listed = matches.newest().map(({ incident }) => incident);
  const { isQuick, journal, onProgress } = question;
  for (const incident of listed.filter(({ isCarried }) => isCarried).slice(0, STARTS_MAX))
    await findStart(recording, incident, { isQuick, journal, onProgress });
  const rows = listed.sort((a, b) => b.first.startedAt - a.first.startedAt).map(incidentRow);
  return { found: matches.found(rows, reader), reader };
}

/** Counts and measures all matches, and keeps the newest matches. */
class Matches {
  readonly #limit: number;
  readonly #durationsMs: number[] = [];
  #kept: Match[] = [];
  #count = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  add(match: Match): void {
    this.#count++;
    const durationMs = durationMsOf(match);
    if (durationMs !== null) this.#durationsMs.push(durationMs);
    if (this.#kept.push(match) >= 2 * this.#limit) this.#kept = this.newest();
  }

  newest(): Match[] {
    return this.#kept
      .toSorted((a, b) => b.startedAt - a.startedAt || compareStrings(a.fingerprint, b.fingerprint))
      .slice(0, this.#limit);
  }

  found(incidents: FoundIncidents['incidents'], reader: HistoryReader): FoundIncidents {
    const sorted = Float64Array.from(this.#durationsMs).sort();
    return {
      incidents,
      count: this.#count,
      medianMs: sorted[Math.floor(sorted.length / 2)] ?? null,
      unknown: reader.unknown.map(unknownText),
      ...(reader.outages.length > 0 && { outages: reader.outages }),
    };
  }
}

/** Returns the times of the range, both included. */
async function periodOf(recording: Recording, { from, to }: Question['range']): Promise<Period> {
  const start = from && (await timeIn(recording, from));
  return {
    from: start?.ok === true ? start.value : -Infinity,
    to: to?.kind === 'time' ? recording.clock.wallTimeOf(to.at) : Infinity,
  };
}

/** Returns a query with which the reader skips the days on which no wanted alert occurs. It may select too much. */
function alertQueryOf({ alerts: [first], like }: SearchTerms): AlertQuery | null {
  if (first !== undefined || like === undefined) return first ?? null;
  return { kind: 'matchers', matchers: [{ name: 'alertname', op: '=', value: like.alertname }] };
}

/** Whether an incident has the wanted answer and the wanted end. */
function hasWantedCourse(course: Match, { answer, endings, hasEnded }: SearchTerms): boolean {
  const { end } = course;
  return (
    (answer === undefined || answer === answerOf(course)) &&
    (hasEnded === undefined || hasEnded === (end !== null)) &&
    isAnyWanted([end === null ? 'none' : endingOf(end.cause)], endings)
  );
}

/** Whether a firing meets the terms about alerts and people. The words are compared last, because that renders templates. */
function meetsTerms(firing: Firing, terms: SearchTerms, { from, to }: Period): boolean {
  const { fingerprint, labels, pages, policies } = firing;
  const { alerts, hours, like, weekdays } = terms;
  if (!isAnyWanted(policies, terms.policies) || !hasWantedPerson(peopleOf(firing), terms))
    return false;
  if (like !== undefined && !areAlike(like, broadLikenessOf(NEWEST_RULES, { labels })))
    return false;
  const isSelected = alerts.every((query) =>
    query.kind === 'matchers'
      ? matchesAll(query.matchers, labels)
      : query.fingerprint === fingerprint,
  );
  const hasWantedPage =
    hours.length + weekdays.length === 0 ||
    pages.some((page) => from <= page.at && page.at <= to && isWantedPage(page, terms));
  return isSelected && hasWantedPage && hasWords(firing, terms.words);
}

/** Whether one of `values` is in `wanted`. An empty `wanted` accepts everything. */
function isAnyWanted<Value>(values: readonly Value[], wanted: readonly Value[]): boolean {
  return wanted.length === 0 || values.some((value) => wanted.includes(value));
}

/** Ignores case, because a phone capitalizes a typed name. */
function hasWantedPerson(
  names: readonly string[],
  { people }: Pick<SearchTerms, 'people'>,
): boolean {
  const lowerCase = (name: string): string => name.toLowerCase();
  return isAnyWanted(names.map(lowerCase), people.map(lowerCase));
}

function peopleOf({ acknowledged, lastOwner, notes, pages }: Firing): readonly string[] {
  const owners = [acknowledged?.by ?? [], lastOwner ?? []].flat();
  return [...owners, ...pages.map(({ person }) => person), ...notes.map(({ author }) => author)];
}

function isWantedPage(page: SentPage, { hours, people, weekdays, zone }: SearchTerms): boolean {
  const { minuteOfDay, weekday } = localTimeIn(page.at, zone ?? page.zone);
  return (
    hasWantedPerson([page.person], { people }) &&
    isAnyWanted([Math.floor(minuteOfDay / 60)], hours) &&
    // `localTimeIn` counts Sunday as 0.
    isAnyWanted([weekday || 7], weekdays)
  );
}

function hasWords(firing: Firing, words: readonly string[]): boolean {
  if (words.length === 0) return true;
  const lines = [
    ...peopleOf(firing),
    ...Object.values(textsOf(firing)),
    ...Array.from(labelPairs(firing.labels), ([name, value]) => `${name}=${value}`),
    ...firing.notes.map((note) => note.text),
  ];
  const text = withoutQuotes(lines.join('\n')).toLowerCase();
  return words.every((word) => text.includes(word));
}
