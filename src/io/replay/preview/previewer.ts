/**
 * Previews a check: finds the range in the log, reads the inputs, and runs the check on them.
 *
 * A preview stays within `PREVIEW_LIMITS`, and its warnings say what is missing from the answer. The inputs of the last
 * preview are cached, because the check editor asks again each time a threshold changes.
 *
 * The log can only be read forwards. So a preview that runs out of time starts again, on the newest part of its range.
 */

import { warningFields, worded } from '#base/lib/text/form-messages.ts';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { patternsOf, PREVIEW_LIMITS, type PreviewQuery } from '#base/ports/preview.ts';
import { labelPairs } from '#commands/labels.ts';
import type { Preview } from '#service/api/preview.ts';
import type { ProblemParts } from '#service/api/problems.ts';
import { estimateText } from '#service/queries/checks/note-texts.ts';
import { globMatches } from '#state/match/glob.ts';
import { snapshotTables } from '../reader/state-at.ts';
import { parseRange, rangeIn } from '../reader/written-range.ts';
import type { Checkpoint } from '../recording/checkpoints.ts';
import type { Point } from '../recording/point.ts';
import { entryUpTo } from '../recording/range.ts';
import type { Recording } from '../recording/recording.ts';
import { FoldingReader } from './folding-reader.ts';
import { inhibitorsOf, sourceMatchersOf } from './inhibitors.ts';
import { Inputs } from './inputs.ts';
import { newestPartFrom } from './newest-part.ts';
import { plotOf } from './plot.ts';
import { PreviewRun, RefusedCheck } from './preview-run.ts';
import { startFor, type Bounds, type Reader } from './reader.ts';
import { Scanner } from './scanner.ts';

/**
 * Cached inputs are reused for a range that starts up to this much later. A relative range such as `-12h` starts a
 * little later with each request.
 */
const REUSED_MS = 10 * MINUTE_MS;
/**
 * The largest log that is folded just to find inhibiting alerts: about two seconds of work. With a larger log, the
 * preview ignores inhibition and warns about it.
 */
const FOLDED_MAX = { entries: 100_000, readings: 5_000_000, series: 100_000 } as const;

export interface PreviewMoment {
  readonly appliedIndex: number;
  /** The current log time. `offsetMs` is how far the users' clock is ahead of log time. */
  readonly now: number;
  readonly offsetMs: number;
  /** The latest time at which a leader is known to have been listening. */
  readonly listenedAt: number;
  /** Returns the milliseconds since the preview began. It throws if the preview was cancelled. */
  readonly elapsedMs: () => number;
  readonly checkpoint?: Checkpoint;
}

export type PreviewResult =
  | { readonly ok: true; readonly preview: Preview }
  | {
      readonly ok: false;
      readonly status: 400 | 410 | 503;
      readonly message: string;
      readonly parts?: ProblemParts;
    };

type Refusal = Extract<PreviewResult, { readonly ok: false }>;

interface Span {
  readonly from: number;
  readonly to: number;
}

type Attempt = PreviewResult & {
  /** Set if the attempt ran out of time, while it was reading the log or while it was running the check. */
  readonly lateIn?: 'reading' | 'running' | undefined;
};

export class Previewer {
  /** The start of the last range that was shortened. A repeated query begins there, and so finds the cached inputs. */
  #shortened: { readonly key: string; readonly from: number; readonly until: number } | null = null;
  #cached: { readonly key: string; readonly reader: Reader } | null = null;

  /** `recording` must end with the entry at `moment.appliedIndex`. */
  async preview(
    recording: Recording,
    query: PreviewQuery,
    moment: PreviewMoment,
  ): Promise<PreviewResult> {
    const span = await spanOf(recording, query, moment);
    if ('ok' in span) return span;
    const key = JSON.stringify([
      patternsOf(query.definition).map(({ text }) => text),
      query.from,
      query.to,
    ]);
    const known = this.#shortened;
    const { to } = span;
    let from =
      known?.key === key && moment.now < known.until ? Math.max(known.from, span.from) : span.from;
    let spentMs = 0;
    const timed = { ...moment, elapsedMs: (): number => moment.elapsedMs() - spentMs };
    for (let attempts = 1; ; attempts++) {
      const { lateIn, ...result } = await this.#attempt(recording, query, { from, to }, timed);
      if (!result.ok) return result;
      const canRetry = lateIn !== undefined && attempts < PREVIEW_LIMITS.attempts;
      const next = canRetry ? await laterStart(recording, result.preview, to, lateIn) : null;
      if (next === null) return from === span.from ? result : shortened(result.preview);
      from = next;
      this.#shortened = { key, from, until: moment.now + REUSED_MS };
      spentMs = moment.elapsedMs();
    }
  }

  async #attempt(
    recording: Recording,
    query: PreviewQuery,
    span: Span,
    moment: PreviewMoment,
  ): Promise<Attempt> {
    const isLate = (): boolean => moment.elapsedMs() > PREVIEW_LIMITS.readMs;
    const bounds = { lastIndex: moment.appliedIndex, to: span.to, isLate };
    const reader = await this.#read(recording, query, span.from, bounds);
    if (reader === null) {
      return refusal(410, 'this node has no snapshot from which its log can be read: ask another');
    }
    try {
      return await runPreview(reader, query, span, moment);
    } catch (error) {
      if (!(error instanceof RefusedCheck)) throw error;
      const parts = { problems: [worded(error.message)] };
      return { ...refusal(400, `check: ${error.message}`), parts };
    }
  }

  async #read(
    recording: Recording,
    query: PreviewQuery,
    from: number,
    bounds: Bounds,
  ): Promise<Reader | null> {
    const patterns = patternsOf(query.definition);
    const selects = (name: string): boolean => patterns.some((glob) => globMatches(glob, name));
    const sources = sourceMatchersOf(query);
    const inhibition = sources.length === 0 ? null : [query.name, sources];
    const key = JSON.stringify([patterns.map(({ text }) => text), inhibition]);
    let reader = this.#takeCached(key, from);
    if (reader === null) {
      const start = await startFor(recording, from);
      if (start === null) return null;
      const scanner = new Scanner(start, new Inputs(Math.max(from, start.knownFrom)), selects);
      await scanner.begin(recording, query);
      reader = scanner;
    }
    this.#cached = { key, reader };
    await continueReading(reader, recording, query, bounds);
    if (!(reader instanceof Scanner)) return reader;
    if (!reader.isUncertain && (inhibition === null || !isCheapToFold(reader))) return reader;
    const { inputs, start } = reader;
    const state = await snapshotTables(recording, start.manifest, null);
    if (state === null) throw new Error(`snapshot ${start.manifest?.index} is damaged`);
    const selection = { selects, inhibits: inhibitorsOf(query) };
    const folding = new FoldingReader(start, new Inputs(inputs.from), state, selection);
    this.#cached = { key, reader: folding };
    await continueReading(folding, recording, query, bounds);
    return folding;
  }

  /**
   * Returns the cached reader if it fits this query, or else null. Always clears the cache, so that useless inputs are
   * freed before new inputs are read.
   */
  #takeCached(key: string, from: number): Reader | null {
    const kept = this.#cached;
    this.#cached = null;
    if (kept?.key !== key) return null;
    const { inputs, start } = kept.reader;
    const lateMs = Math.max(from, start.isEarliest ? start.knownFrom : 0) - inputs.from;
    return lateMs >= 0 && lateMs < REUSED_MS ? kept.reader : null;
  }
}

/** Returns the start for the attempt that follows `partial`, or null if a later start would not help. */
async function laterStart(
  recording: Recording,
  partial: Preview,
  to: number,
  lateIn: Attempt['lateIn'],
): Promise<number | null> {
  const from = Date.parse(partial.from);
  const reachedAt = Date.parse(partial.to);
  const next = await newestPartFrom(recording, { from, reachedAt, to });
  // Reading begins at a snapshot, so only a later snapshot shortens it.
  const isShorter =
    lateIn === 'running' || recording.manifests.some(({ at }) => at >= from && at < next);
  return isShorter && next < to ? next : null;
}

function shortened(preview: Preview): PreviewResult {
  const warning = `the whole range would take too long, so the answer begins at ${preview.from}`;
  return {
    ok: true,
    preview: {
      ...preview,
      truncated: true,
      ...warningFields([...(preview.warningParts ?? []), warning]),
    },
  };
}

async function continueReading(
  reader: Reader,
  recording: Recording,
  query: PreviewQuery,
  bounds: Bounds,
): Promise<void> {
  await (reader instanceof Scanner
    ? reader.scan(recording, query, bounds)
    : reader.read(recording, bounds));
}

function isCheapToFold({ index, readings, start }: Scanner): boolean {
  return (
    index - (start.manifest?.index ?? 0) <= FOLDED_MAX.entries &&
    readings <= FOLDED_MAX.readings &&
    start.state.facts.seriesCount <= FOLDED_MAX.series
  );
}

/** Converts the range of the query to log time. Neither end is later than now. */
async function spanOf(
  recording: Recording,
  query: PreviewQuery,
  { now, offsetMs }: PreviewMoment,
): Promise<Span | Refusal> {
  const texts = { from: query.from, to: query.to };
  const written = parseRange(texts, { now: now + offsetMs, zone: null });
  const range = written.ok ? await rangeIn(recording, written.value.range) : written;
  if (!range.ok) {
    const hint = range.hint === '' ? '' : ` (hint: ${range.hint})`;
    return refusal(400, `${range.message.replaceAll('--', '')}${hint}`);
  }
  const timeOf = async (point: Point): Promise<number> =>
    point.kind === 'time' ? point.at : ((await entryUpTo(recording, point))?.at ?? 0);
  const from = range.value.from === null ? 0 : await timeOf(range.value.from);
  const to = range.value.to === null ? now : await timeOf(range.value.to);
  if (from > Math.max(now, now + offsetMs)) {
    return refusal(400, `from is in the future: the current time is ${timeText(now)}`);
  }
  return { from: Math.min(from, now), to: Math.min(to, now) };
}

async function runPreview(
  reader: Reader,
  query: PreviewQuery,
  span: Span,
  { appliedIndex, checkpoint, elapsedMs, listenedAt }: PreviewMoment,
): Promise<Attempt> {
  const { inputs, start } = reader;
  const from = Math.max(span.from, start.knownFrom);
  let truncation = truncationOf(reader, span.to, appliedIndex);
  if (truncation !== null && truncation.at < from) {
    const advice = 'use a narrower pattern or a later from, or try again';
    return refusal(
      inputs.full === null ? 503 : 400,
      `${truncation.why} before the range: ${advice}`,
    );
  }
  const to = truncation?.at ?? span.to;
  const options = { query, checkpoint, before: start.state, from, to: Math.min(to, listenedAt) };
  const lateAfter = (ms: number) => (): boolean => elapsedMs() > ms;
  const run = await new PreviewRun(inputs, {
    ...options,
    isLate: lateAfter(PREVIEW_LIMITS.totalMs),
  }).run();
  const isReadLate = truncation !== null && inputs.full === null && !reader.isAtHole;
  const isRunLate = run.limit !== null && elapsedMs() > PREVIEW_LIMITS.totalMs;
  const lateIn = isReadLate ? 'reading' : isRunLate ? 'running' : undefined;
  if (run.limit !== null) truncation = { why: limitText(run.limit), at: Math.max(from, run.at) };
  const isInhibitionIgnored = reader instanceof Scanner && sourceMatchersOf(query).length > 0;
  const warnings = [
    ...query.warnings,
    from > span.from && `this node has no readings before ${timeText(from)}`,
    truncation !== null && `${truncation.why}, so the answer ends at ${timeText(truncation.at)}`,
    run.resolutionMs > 0 &&
      `the range has many readings, so they were evaluated in steps of ${Math.ceil(run.resolutionMs / 1_000)} s: a shorter range is exact`,
    run.estimatedMs > 0 && estimateText(run.estimatedMs),
    run.firings.some(({ endsAt }) => endsAt !== null) &&
      !run.hasDecidedAlert &&
      'nobody would have been notified, because no alert lasted as long as the group_wait of its route',
    isInhibitionIgnored &&
      'inhibition by other alerts is not considered, because the log of this range is too large',
  ];
  const isEmpty = to < from;
  const preview: Preview = {
    series: isEmpty ? 0 : run.series.size,
    alerts: (isEmpty ? [] : run.firings).map(({ endsAt, labels, startsAt, value }) => ({
      labels: Object.fromEntries(labelPairs(labels)),
      value,
      startsAt: timeText(startsAt),
      endsAt: endsAt === null ? null : timeText(endsAt),
    })),
    notifications: Object.fromEntries(isEmpty ? [] : run.notifications),
    from: timeText(Math.min(from, to)),
    to: timeText(truncation?.at ?? to),
    truncated: truncation !== null,
    ...warningFields(warnings.filter((each) => each !== false)),
  };
  if (query.plot !== true || isEmpty) return { ok: true, preview, lateIn };
  const plot = await plotOf(run, inputs, {
    ...options,
    to: run.limit === null ? options.to : Math.max(from, run.at),
    isLate: lateAfter(PREVIEW_LIMITS.withPlotMs),
  });
  return { ok: true, preview: { ...preview, plot }, lateIn };
}

/** Returns why and when the inputs end before the range does, or null if they cover the whole range. */
function truncationOf(
  { at, index, inputs: { full }, isAtHole }: Reader,
  to: number,
  appliedIndex: number,
): { readonly why: string; readonly at: number } | null {
  if (full !== null) return full.at > to ? null : { why: limitText(full.what), at: full.at - 1 };
  if (at > to || index >= appliedIndex) return null;
  const why = isAtHole
    ? `entry ${index + 1} of the log is missing or damaged`
    : limitText(`${PREVIEW_LIMITS.readMs / 1_000} s for reading the log`);
  return { why, at };
}

function limitText(limit: string): string {
  return `the preview reached its limit of ${limit}`;
}

function refusal(status: Refusal['status'], message: string): Refusal {
  return { ok: false, status, message };
}
