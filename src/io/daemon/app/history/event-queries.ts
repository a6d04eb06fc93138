/** Answers the queries that read the journal: the timeline, and the history of an alert. */

import { timeOrNull, timeText } from '#base/lib/time/time-text.ts';
import { countsAsFailing } from '#fold/alerting/notifications/deliveries.ts';
import { marksIn } from '#replay/journal/extent.ts';
import { loadChunks } from '#replay/journal/files.ts';
import { newestIn, type Newest } from '#replay/reader/newest.ts';
import { journalOf, stretchesIn, type ListedJournal } from '#replay/reader/plan.ts';
import { sectionsOf, type Question } from '#replay/reader/question.ts';
import { HistoryReader } from '#replay/reader/reader.ts';
import type { Range } from '#replay/recording/point.ts';
import { earliestKnown } from '#replay/recording/range.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { explain } from '#replay/story/explain.ts';
import { AlertFilter, parseAlertOrSeries } from '#replay/timeline/alert-filter.ts';
import { parseEventKinds } from '#replay/timeline/event-filter.ts';
import { eventJson } from '#replay/timeline/event-json.ts';
import {
  detailText,
  EVENT_KINDS,
  textsOfEvent,
  type TimelineEvent,
} from '#replay/timeline/timeline-event.ts';
import { isUnknownPart } from '#replay/timeline/unknown-events.ts';
import { get } from '#state/store/table.ts';
import { refused, type QueryContext } from './past.ts';

/** The default and the maximum number of events in one answer. */
const LIMITS = { eventsDefault: 1_000, eventsMax: 100_000 } as const;

export async function story(
  recording: Recording,
  { asked, query, range }: Work,
): Promise<Response> {
  const text = query.get('alert') ?? '';
  const alert = parseAlertOrSeries(text);
  if (!alert.ok) return refused(400, `alert=${text}: ${alert.message} (hint: ${alert.hint})`);
  const wrong = flagProblem(query, ['quick']);
  if (wrong !== null) return wrong;
  const days = query.get('days');
  if (days !== null && !/^[1-9]\d*$/.test(days))
    return refused(400, 'days must be a whole number from 1');
  const { stories } = await explain(recording, {
    query: alert.value,
    text,
    range,
    whyNot: query.get('why-not'),
    isQuick: query.get('quick') === 'true',
    daysMax: days === null ? undefined : Number(days),
    onProgress: asked.onProgress,
  });
  return Response.json(stories);
}

export async function timeline(
  recording: Recording,
  { asked, query, range }: Work,
): Promise<Response> {
  const text = query.get('alert');
  const alert = text === null ? null : parseAlertOrSeries(text);
  if (alert?.ok === false) {
    return refused(400, `alert=${text}: ${alert.message} (hint: ${alert.hint})`);
  }
  const asksFor = query.get('what');
  const kinds = asksFor === null ? null : parseEventKinds(asksFor);
  if (kinds?.ok === false)
    return refused(400, `what=${asksFor}: ${kinds.message} (hint: ${kinds.hint})`);
  const without = query.get('without');
  const hidden = without === null ? null : parseEventKinds(without);
  if (hidden?.ok === false)
    return refused(400, `without=${without}: ${hidden.message} (hint: ${hidden.hint})`);
  const wrong = flagProblem(query, ['newest', 'texts', 'quick']);
  if (wrong !== null) return wrong;
  const limit = Number(query.get('limit') ?? LIMITS.eventsDefault);
  if (!Number.isInteger(limit) || limit < 1 || limit > LIMITS.eventsMax) {
    return refused(400, `limit must be a number from 1 to ${LIMITS.eventsMax}`);
  }
  const alertFilter = alert === null ? null : new AlertFilter(alert.value);
  const wanted = new Set(
    EVENT_KINDS.filter(
      (what) => kinds?.value.has(what) !== false && hidden?.value.has(what) !== true,
    ),
  );
  const question: Listed = {
    range,
    alertFilter,
    journal: await journalOf(recording),
    tables: alertFilter === null ? ['failures'] : ['failures', 'alerts'],
    // The filter learns of its alerts from breaches and firings.
    sections: sectionsOf(
      alertFilter === null ? [...wanted, 'leader'] : [...wanted, 'leader', 'breach', 'firing'],
    ),
    isQuick: query.get('quick') === 'true',
    onProgress: asked.onProgress,
  };
  const hasTexts = query.get('texts') === 'true';
  const listing: Listing = {
    limit,
    isNewestFirst: query.get('newest') === 'true',
    wantsBreaches: wanted.has('breach'),
    rowOf(event, reader) {
      if (!wanted.has(event.what)) return undefined;
      const failingSince = failingSinceOf(event, reader);
      return () => {
        const texts = hasTexts && { ...textsOfEvent(event), failingSince };
        return `${JSON.stringify({ ...eventJson(event), ...texts })}\n`;
      };
    },
  };
  const body = ReadableStream.from(pieces(lines(recording, question, listing)));
  return new Response(body, { headers: { 'Content-Type': 'application/x-ndjson' } });
}

export interface Work {
  readonly asked: QueryContext;
  readonly query: URLSearchParams;
  readonly range: Range;
}

/** A question whose files are listed. */
type Listed = Question & { readonly journal: ListedJournal };

interface Listing {
  readonly limit: number;
  readonly isNewestFirst: boolean;
  readonly wantsBreaches: boolean;
  /** Returns a function that writes the line of an event, or undefined if the event is not wanted. */
  readonly rowOf: (event: TimelineEvent, reader: HistoryReader) => (() => string) | undefined;
}

function flagProblem(query: URLSearchParams, names: readonly string[]): Response | null {
  const wrong = names.find((name) => !/^(true|false)$/.test(query.get(name) ?? 'true'));
  return wrong === undefined ? null : refused(400, `${wrong} must be true or false`);
}

/**
 * For a failed attempt, returns since when its integration has failed, which may be before the range. Returns undefined
 * for other events, and if the state is unknown.
 */
function failingSinceOf(event: TimelineEvent, { state }: HistoryReader): string | undefined {
  if (event.what !== 'outcome' || event.result === 'delivered' || state === null) return undefined;
  const failure = get(state.failures, event.integration);
  return failure !== undefined && countsAsFailing(failure) ? timeText(failure.since) : undefined;
}

type Ending = Omit<Newest<never>, 'rows'>;

async function* lines(
  recording: Recording,
  question: Listed,
  listing: Listing,
): AsyncGenerator<string> {
  const read = listing.isNewestFirst ? newestFirst : oldestFirst;
  const {
    breachesLeftOut,
    lastIndex: index,
    more,
    outages,
    ...rest
  } = yield* read(recording, question, listing);
  const unknown = [...rest.unknown, ...routineNotes(recording, question)];
  const reach = await reachOf(recording, question.journal);
  const leftOut = listing.wantsBreaches && breachesLeftOut > 0 && { breachesLeftOut };
  yield `${JSON.stringify({ what: 'end', index, unknown, more, reach, ...leftOut, ...(outages.length > 0 && { outages }) })}\n`;
}

async function* newestFirst(
  recording: Recording,
  question: Question,
  { limit, rowOf }: Listing,
): AsyncGenerator<string, Ending> {
  const found = await newestIn(recording, question, limit, rowOf);
  for (const line of found.rows) yield line();
  return found;
}

async function* oldestFirst(
  recording: Recording,
  question: Question,
  { limit, rowOf }: Listing,
): AsyncGenerator<string, Ending> {
  const reader = new HistoryReader(recording, question);
  const unknown: string[] = [];
  const ending = (more: boolean): Ending => {
    const { cursor, lastRead, outages } = reader;
    return {
      lastIndex: lastRead.index,
      unknown,
      outages,
      breachesLeftOut: cursor.breachesLeftOut,
      more,
    };
  };
  let count = 0;
  for await (const events of reader.runs()) {
    for (const event of events) {
      if (isUnknownPart(event)) unknown.push(detailText(event));
      const line = rowOf(event, reader);
      if (line === undefined) continue;
      if (count++ >= limit) return ending(true);
      yield line();
    }
  }
  return ending(false);
}

/** Returns a sentence if the question asks for routine events that the journal has dropped to save space. */
function routineNotes(
  { clock }: Recording,
  { journal, range, sections }: Listed,
): readonly string[] {
  if (!sections.has('routine.ping') && !sections.has('routine.withhold')) return [];
  const last = stretchesIn(journal, range).findLast(({ file }) => file?.detail === 'no routine');
  if (last === undefined) return [];
  return [
    `before ${timeText(clock.wallTimeOf(last.toAt))}, the journal no longer has successful pings and decisions without news`,
  ];
}

/** Returns how far back the journal and the log reach. */
async function reachOf(
  recording: Recording,
  { files: [oldest] }: ListedJournal,
): Promise<Record<'journalFrom' | 'logFrom', string | null>> {
  const chunks = await (oldest && loadChunks(oldest, (name) => name === 'counts').catch(() => []));
  return recording.clock.inWallTime({
    journalFrom: timeOrNull(marksIn(chunks ?? [])[0]?.at ?? oldest?.base.at ?? 0),
    logFrom: timeOrNull((await earliestKnown(recording))?.at ?? 0),
  });
}

const PIECE_CHARACTERS = 64 * 1024;

async function* pieces(texts: AsyncIterable<string>): AsyncGenerator<Uint8Array> {
  const utf8 = new TextEncoder();
  let piece = '';
  for await (const text of texts) {
    piece += text;
    if (piece.length < PIECE_CHARACTERS) continue;
    yield utf8.encode(piece);
    piece = '';
  }
  yield utf8.encode(piece);
}
