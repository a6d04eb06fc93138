/** Searches the incidents of a range. It keeps only the newest matching incidents, and counts the others. */

import { ENDINGS_BY_CAUSE } from '#base/lib/text/endings.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import { labelPairs } from '#commands/labels.ts';
import { areAlike, broadLikenessOf } from '#fold/alerting/on-call/held-alerts.ts';
import type { FoundIncidents, IncidentAnswer } from '#service/api/incidents.ts';
import { matchesAll } from '#state/match/matching.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Question } from '../reader/question.ts';
import type { HistoryReader } from '../reader/reader.ts';
import type { Recording } from '../recording/recording.ts';
import type { IsOfTeam } from '../review/past-owners.ts';
import { AlertFilter } from '../timeline/alert-filter.ts';
import { unknownText } from '../timeline/unknown-events.ts';
import { answerOf, durationMsOf, textsOf, type Firing } from './firing.ts';
import { readFirings } from './read-firings.ts';
import { NEWEST_RULES, type SearchTerms } from './search-terms.ts';
import type { SentPage } from './sent-pages.ts';

/** The most pages and notes of one incident in an answer. */
const LISTED = { pages: 100, notes: 20 } as const;

/** Returns the matching incidents, and the reader of the range. */
export async function searchIncidents(
  recording: Recording,
  terms: SearchTerms,
  question: Pick<Question, 'isQuick' | 'onProgress' | 'range'>,
  isOfTeam?: IsOfTeam,
): Promise<{ readonly found: FoundIncidents; readonly reader: HistoryReader }> {
  const { to } = question.range;
  const endsAt = to?.kind === 'time' ? recording.clock.wallTimeOf(to.at) : Infinity;
  const durationsMs: number[] = [];
  let [newest, count] = [[] as Firing[], 0];
  const reader = await readFirings(recording, {
    ...question,
    alertFilter: alertFilterOf(terms),
    wantsCarried: !terms.isUrgent,
    onFiring(incident) {
      if (isOfTeam?.(incident.policies, incident.startedAt) === false) return;
      if (!meetsTerms(incident, terms, endsAt)) return;
      count++;
      const durationMs = durationMsOf(incident);
      if (durationMs !== null) durationsMs.push(durationMs);
      if (newest.push(incident) >= 2 * terms.limit) newest = newestOf(newest, terms.limit);
    },
  });
  const found = {
    incidents: newestOf(newest, terms.limit).map(jsonOf),
    count,
    medianMs: Float64Array.from(durationsMs).sort()[Math.floor(durationsMs.length / 2)] ?? null,
    unknown: reader.unknown.map(unknownText),
    ...(reader.outages.length > 0 && { outages: reader.outages }),
  };
  return { found, reader };
}

/** Returns a filter with which the reader skips the days on which no wanted alert occurs. It may select too much. */
function alertFilterOf({ alerts: [first], like }: SearchTerms): AlertFilter | null {
  if (first !== undefined) return new AlertFilter(first);
  if (like === undefined) return null;
  const matchers = [{ name: 'alertname', op: '=', value: like.alertname } as const];
  return new AlertFilter({ kind: 'matchers', matchers });
}

function newestOf(incidents: readonly Firing[], limit: number): Firing[] {
  return incidents
    .toSorted((a, b) => b.startedAt - a.startedAt || compareStrings(a.fingerprint, b.fingerprint))
    .slice(0, limit);
}

/** `endsAt` is the end of the range. The words are compared last, because that renders templates. */
function meetsTerms(incident: Firing, terms: SearchTerms, endsAt: number): boolean {
  const { end, fingerprint, isUrgent, labels, pages, policies } = incident;
  const { alerts, answer, hasEnded, hours, like, weekdays } = terms;
  if (terms.isUrgent && !isUrgent) return false;
  if (answer !== undefined && answer !== answerOf(incident)) return false;
  if (hasEnded !== undefined && hasEnded !== (end !== null)) return false;
  if (!isAnyWanted(policies, terms.policies) || !isAnyWanted(peopleOf(incident), terms.people))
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
    pages.some((page) => page.at <= endsAt && isWantedPage(page, terms));
  return isSelected && hasWantedPage && hasWords(incident, terms.words);
}

/** Whether one of `values` is in `wanted`. An empty `wanted` accepts everything. */
function isAnyWanted<Value>(values: readonly Value[], wanted: readonly Value[]): boolean {
  return wanted.length === 0 || values.some((value) => wanted.includes(value));
}

function peopleOf({ acknowledged, lastOwner, notes, pages }: Firing): readonly string[] {
  const owners = [acknowledged?.by ?? [], lastOwner ?? []].flat();
  return [...owners, ...pages.map(({ person }) => person), ...notes.map(({ author }) => author)];
}

function isWantedPage(page: SentPage, { hours, people, weekdays, zone }: SearchTerms): boolean {
  const { minuteOfDay, weekday } = localTimeIn(page.at, zone ?? page.zone);
  return (
    isAnyWanted([page.person], people) &&
    isAnyWanted([Math.floor(minuteOfDay / 60)], hours) &&
    // `localTimeIn` counts Sunday as 0.
    isAnyWanted([weekday || 7], weekdays)
  );
}

function hasWords(incident: Firing, words: readonly string[]): boolean {
  if (words.length === 0) return true;
  const text = [
    ...Object.values(textsOf(incident)),
    ...Array.from(labelPairs(incident.labels), ([name, value]) => `${name}=${value}`),
    ...incident.notes.map((note) => note.text),
  ]
    .join('\n')
    .toLowerCase();
  return words.every((word) => text.includes(word));
}

function jsonOf(incident: Firing): IncidentAnswer {
  const { acknowledged, dips, end, fingerprint, isCarried, isUrgent, lastOwner } = incident;
  const { labels, notes, pages, policies, startedAt } = incident;
  return {
    fingerprint,
    labels: Object.fromEntries(labelPairs(labels)),
    ...textsOf(incident),
    startedAt: timeText(startedAt),
    isCarried,
    endedAt: end === null || end.cause === 'unknown' ? null : timeText(end.at),
    ending: end && endingOf(end.cause),
    dips,
    policies,
    isUrgent,
    answer: answerOf(incident),
    acknowledged: acknowledged && { at: timeText(acknowledged.at), by: acknowledged.by },
    lastOwner,
    pages: pages.slice(0, LISTED.pages).map(({ at, person, result }) => ({
      at: timeText(at),
      person,
      result: result === 'delivered' ? result : 'unconfirmed',
    })),
    notes: notes
      .slice(-LISTED.notes)
      .map(({ at, author, text }) => ({ at: timeText(at), author, text })),
  };
}

function endingOf(cause: NonNullable<Firing['end']>['cause']): string {
  return cause === 'replaced' || cause === 'unknown' ? cause : ENDINGS_BY_CAUSE[cause];
}
