/**
 * Answers the history thread's queries that do not ask for an earlier state: the timeline, the history of an alert, the
 * readings of a series, and the preview of a check.
 *
 * Entries beyond the node's applied index at the time of the query are not shown.
 */

import type { Parsed } from '#base/lib/parsed.ts';
import { warningFields } from '#base/lib/text/form-messages.ts';
import { HOUR_MS, MINUTE_MS, parseDuration } from '#base/lib/time/durations.ts';
import { NOTED_FIRINGS_PATH } from '#base/ports/noted-firings.ts';
import { Previewer } from '#replay/preview/previewer.ts';
import { withTimes } from '#replay/reader/times.ts';
import { parseRange, rangeIn, type WrittenRange } from '#replay/reader/written-range.ts';
import { readingsOf, type ReadingsOptions } from '#replay/readings/readings.ts';
import { RecentReader } from '#replay/readings/recent.ts';
import { identityOf } from '#replay/readings/series-identity.ts';
import { withCheckpoints } from '#replay/recording/checkpoints.ts';
import type { Point, Range } from '#replay/recording/point.ts';
import { entryUpTo } from '#replay/recording/range.ts';
import { limitedTo, type Recording } from '#replay/recording/recording.ts';
import { touches } from '#replay/recording/unknown.ts';
import { unknownText } from '#replay/timeline/unknown-events.ts';
import {
  HISTORY_PATHS,
  INCIDENT_ALERTS_PATH,
  INCIDENT_PATH,
  RECENT_READINGS_PATH,
  type ReadingsAnswer,
  type RecentQuery,
} from '#service/api/history.ts';
import type { HistoryQuery } from '../../http/history-port.ts';
import { story, timeline, type Work } from './event-queries.ts';
import { incident, incidentAlerts } from './incident.ts';
import { incidents } from './incidents.ts';
import { notedFirings } from './noted-firings.ts';
import { pages } from './pages.ts';
import { refused, type QueryContext } from './past.ts';
import { behindOf, type HistorySettings } from './protocol.ts';
import { review } from './review.ts';
import { SharedRecording } from './shared-recording.ts';
import { shifts } from './shifts.ts';

const LIMITS = {
  /** The default and the maximum number of steps in a plot. A screen has fewer pixels than the maximum. */
  stepsDefault: 400,
  stepsMax: 5_000,
} as const;

/** The length of a plot without `from`. */
const PLOT_MS_DEFAULT = 3 * HOUR_MS;

type Query = URLSearchParams;

export class HistoryQueries {
  readonly #recording: SharedRecording;
  readonly #answers = new Map<string, (recording: Recording, work: Work) => Promise<Response>>([
    [HISTORY_PATHS.readings, (recording, work) => this.#readings(recording, work)],
    [RECENT_READINGS_PATH, (recording, work) => this.#recentReadings(recording, work)],
    [HISTORY_PATHS.shifts, shifts],
    [HISTORY_PATHS.timeline, timeline],
    [HISTORY_PATHS.incidents, incidents],
    [INCIDENT_PATH, incident],
    [INCIDENT_ALERTS_PATH, incidentAlerts],
    [NOTED_FIRINGS_PATH, notedFirings],
    [HISTORY_PATHS.explain, story],
    [HISTORY_PATHS.pages, pages],
    [HISTORY_PATHS.review, review],
  ]);
  /** Caches what earlier queries for readings have learned about each segment. */
  readonly #segments = { begins: new Map(), found: new Map() } satisfies Partial<ReadingsOptions>;
  readonly #recent = new RecentReader();
  readonly #previewer = new Previewer();

  constructor(settings: HistorySettings) {
    this.#recording = new SharedRecording(settings.dataDirectory);
  }

  /**
   * Answers a query, or returns null if `path` is not handled here. Rejects only if `onProgress` throws or files cannot
   * be read.
   */
  async answer(path: string, query: Query, asked: QueryContext): Promise<Response | null> {
    const answer = this.#answers.get(path);
    if (answer === undefined) return null;
    const opened = await this.#open(asked);
    if (opened instanceof Response) return opened;
    const applied = limitedTo(opened, asked.present.appliedIndex);
    // The node asks for recent readings itself, very often, and in log time.
    const isInternal = path === RECENT_READINGS_PATH;
    const texts = { from: query.get('from') ?? undefined, to: query.get('to') ?? undefined };
    const { now, offsetMs } = asked.present;
    const written = parseRange(texts, { now: now + offsetMs, zone: null });
    if (!written.ok) return refusedRange(written);
    const isPlot = path === HISTORY_PATHS.readings;
    const { from, to } = written.value.range;
    // A plot without `from` covers only the hours before its end. A review also reads the period before its range.
    const end = to === null || to.kind === 'next' ? ({ kind: 'time', at: now } as const) : to;
    const start = from ?? (isPlot ? end : null);
    const recording = isInternal
      ? applied
      : await withTimes(applied, {
          behind: behindOf(asked.present),
          range: path === HISTORY_PATHS.review ? undefined : { from: start, to },
          readsOnlyLog: isPlot,
        });
    const range = await rangeOf(recording, written.value.range, asked);
    return range instanceof Response ? range : answer(recording, { asked, query, range });
  }

  /** Previews a check. Rejects in the same cases as {@link answer}. */
  async preview(
    query: NonNullable<HistoryQuery['preview']>,
    asked: QueryContext,
  ): Promise<Response> {
    const { onProgress, present } = asked;
    const beganMs = performance.now();
    const opened = await this.#open(asked);
    if (opened instanceof Response) return opened;
    const { appliedAt, offsetMs, status } = present;
    const { index: appliedIndex, now } = query;
    // The previewer refuses a range that cannot be parsed.
    const texts = { from: query.from, to: query.to };
    const written = parseRange(texts, { now: now + offsetMs, zone: null });
    const recording = await withTimes(limitedTo(opened, appliedIndex), {
      range: written.ok ? written.value.range : undefined,
      readsOnlyLog: true,
    });
    const result = await this.#previewer.preview(recording, query, {
      appliedIndex,
      now,
      offsetMs,
      listenedAt: status.leader === null ? appliedAt : now,
      checkpoint: asked.checkpoint,
      elapsedMs: () => {
        onProgress();
        return performance.now() - beganMs;
      },
    });
    if (!result.ok) return refused(result.status, result.message, result.parts);
    const { from, to, warningParts = [] } = result.preview;
    const unknown = unknownIn(recording, Date.parse(from), { kind: 'time', at: Date.parse(to) });
    const preview = recording.clock.inWallTime(result.preview);
    return Response.json({ ...preview, ...warningFields([...warningParts, ...unknown]) });
  }

  async #open({ checkpoint, ended, present }: QueryContext): Promise<Recording | Response> {
    const opened = await this.#recording.until(ended, present.manifests);
    return opened.ok ? withCheckpoints(opened.recording, checkpoint) : refused(503, opened.message);
  }

  async #recentReadings(recording: Recording, { asked, query }: Work): Promise<Response> {
    const wanted = JSON.parse(query.get('query') ?? '') as RecentQuery;
    return Response.json(
      await this.#recent.read(recording, wanted, asked.present, asked.onProgress),
    );
  }

  async #readings(recording: Recording, { asked, query, range }: Work): Promise<Response> {
    const series = query.get('series') ?? '';
    if (series === '') return refused(400, 'series=… is required: give the name of a series');
    const { now, appliedIndex } = asked.present;
    const isOpen = range.to?.kind === 'index' && range.to.index === appliedIndex;
    const to = range.to === null || isOpen ? now : await timeOf(recording, range.to, now);
    const { clock } = recording;
    const from =
      range.from === null
        ? clock.logTimeOf(clock.wallTimeOf(to) - PLOT_MS_DEFAULT)
        : await timeOf(recording, range.from, 0);
    const span = { from: clock.wallTimeOf(from), to: clock.wallTimeOf(to) };
    const step = stepOf(query.get('step'), span.to - span.from);
    if (typeof step === 'string') return refused(400, step);
    const id = Number(query.get('id') ?? -1);
    const known = id < 0 ? null : { id, isReused: query.get('reused') === '1' };
    const { damages, ...columns } = await readingsOf(
      recording,
      { series: await identityOf(recording, series, known, to), from, to, stepMs: step },
      {
        ...this.#segments,
        committedIndex: appliedIndex,
        onProgress: asked.onProgress,
      },
    );
    const unknown = [...unknownIn(recording, from, range.to), ...damages];
    const answer: ReadingsAnswer = {
      series,
      ...span,
      stepMs: step,
      ...columns,
      // An interval may begin before a correction of the clock, so its end determines the offset.
      at: columns.at.map((at) => clock.wallTimeOf(at + step) - step),
      ...(unknown.length > 0 && { unknown }),
    };
    return Response.json(answer);
  }
}

/** Returns the requested range, limited to the entries that the node had applied, or an error response. */
async function rangeOf(
  recording: Recording,
  written: WrittenRange,
  { present }: QueryContext,
): Promise<Range | Response> {
  const range = await rangeIn(recording, written);
  if (!range.ok) return refusedRange(range);
  const { from, to } = range.value;
  const isOpen = to === null || (to.kind === 'time' && to.at >= present.appliedAt);
  return { from, to: isOpen ? { kind: 'index', index: present.appliedIndex } : to };
}

function refusedRange({ hint, message }: Extract<Parsed<never>, { ok: false }>): Response {
  return refused(400, `${message.replaceAll('--', '')}${hint === '' ? '' : ` (hint: ${hint})`}`);
}

/** Returns a sentence for each unrecorded time between the log time `fromAt` and `to`. */
function unknownIn({ clock, unrecorded }: Recording, fromAt: number, to: Point | null): string[] {
  const range = { from: { kind: 'time', at: fromAt }, to } as const;
  return clock.inWallTime(unrecorded.filter((part) => touches(range, part))).map(unknownText);
}

async function timeOf(recording: Recording, point: Point, otherwise: number): Promise<number> {
  if (point.kind === 'time') return point.at;
  return (await entryUpTo(recording, point))?.at ?? otherwise;
}

/** Returns the step in milliseconds, or an error message. */
function stepOf(text: string | null, rangeMs: number): number | string {
  if (text === null) {
    return Math.max(1, Math.ceil(rangeMs / LIMITS.stepsDefault / MINUTE_MS)) * MINUTE_MS;
  }
  const step = parseDuration(text);
  if (!step.ok || step.value < 1) return `step=${text} is not a duration such as 15s or 5m`;
  return rangeMs / step.value > LIMITS.stepsMax
    ? `step=${text} gives more than ${LIMITS.stepsMax} steps: use a larger step`
    : step.value;
}
