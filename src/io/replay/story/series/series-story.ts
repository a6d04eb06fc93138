/**
 * Explains a series that raised no alert in a range: whether its readings arrived, which checks matched it, and how near
 * it came to their thresholds. The checks come from the journal, and the readings from the log.
 */

import { printable } from '#base/lib/text/characters.ts';
import { countedWithCommas } from '#base/lib/text/counted.ts';
import { numberText } from '#base/lib/text/evaluation-text.ts';
import { shellQuoted } from '#base/lib/text/text.ts';
import { timeText, timeTextIn } from '#base/lib/time/time-text.ts';
import { PREVIEW_LIMITS } from '#base/ports/preview.ts';
import { heartbeatsOf } from '#fold/sources/heartbeats/definitions.ts';
import type { SeriesStory } from '#service/api/stories.ts';
import type { Configured } from '#service/queries/explain/defined-names.ts';
import {
  absenceLines,
  checkText,
  hasArrived,
  nearMissLines,
  NEVER_ARRIVED,
  noCheckText,
  type AskedSeries,
} from '#service/queries/explain/explained-series.ts';
import type { State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { integrationOfSeries } from '#state/tables/failures.ts';
import { Inputs } from '../../preview/inputs.ts';
import type { HistoryReader } from '../../reader/reader.ts';
import { snapshotTables } from '../../reader/state-at.ts';
import type { Range } from '../../recording/point.ts';
import type { Recording } from '../../recording/recording.ts';
import { touches } from '../../recording/unknown.ts';
import { isInRange } from '../../timeline/run.ts';
import { Nearness } from './nearness.ts';
import { periodsOf } from './periods.ts';
import { newestPartOf, scanReadings, type Scanned } from './scan.ts';

export interface SeriesOptions {
  readonly range: Range;
  /** Whether to read the readings of the whole range, however long that takes. */
  readonly isFull?: boolean | undefined;
  /** The time zone of the sentences. The default is UTC. */
  readonly zone?: string | undefined;
  /** `pass` names the pass over the log, for the progress bar. */
  readonly onProgress: (index: number, pass?: string) => void;
}

type TimeOf = (at: number) => string;

interface Arrivals {
  readonly readings: {
    count: number;
    firstAt: number;
    lastAt: number;
    min: number;
    max: number;
    last: number;
  } | null;
  /** The log time of the first entry that was searched, if the search has left out the start of the range. */
  readonly searchedFrom: number | null;
  /** A sentence for each reason why further readings may have arrived. */
  readonly doubts: readonly string[];
}

/** `reader` has read the range. `end` is the state at its end, or null if the log does not have that state. */
export async function seriesStory(
  asked: AskedSeries,
  reader: HistoryReader,
  end: State | null,
  options: SeriesOptions,
): Promise<SeriesStory> {
  const { name } = asked;
  const { recording } = reader;
  const { onProgress, range } = options;
  const wallOf = (at: number): string => timeText(recording.clock.wallTimeOf(at));
  const timeOf: TimeOf = (at) => timeTextIn(recording.clock.wallTimeOf(at), options.zone ?? null);
  const { more, periods } = await periodsOf(recording, asked, {
    range,
    onProgress: (index) => onProgress(index, 'checks'),
  });
  const all = periods.map((period) => new Nearness(period, name));
  const state = end ?? reader.state;
  const { doubts, readings, searchedFrom } =
    state !== null && isMadeByTocsin(state, name)
      ? {
          readings: null,
          searchedFrom: null,
          doubts: ['Tocsin computes this series itself, so the log has no readings of it'],
        }
      : await measure(name, all, reader, { ...options, timeOf });
  const checks = all.map((each) => {
    const { nearest, period } = each;
    return {
      name: period.compiled.check.name,
      from: period.from && wallOf(period.from.at),
      to: period.to && wallOf(period.to.at),
      nearest: nearest && {
        value: nearest.value,
        at: wallOf(nearest.at),
        distance: nearest.distance,
      },
      lines: checkLines(each, readings !== null, timeOf),
    };
  });
  const outside =
    readings === null && end !== null ? await outsideLines(name, end, reader, options) : [];
  const partly = reader.unknown.length > 0 ? 'the known part of this range' : 'this range';
  const lines = [
    arrivalText(name, { doubts, readings, searchedFrom }, timeOf),
    ...doubts,
    ...outside.slice(0, 1),
    ...checks.flatMap((each) => each.lines),
    ...(more > 0
      ? [
          `${countedWithCommas(more, 'other check or version', 'other checks or versions')} matched it too`,
        ]
      : []),
    ...(checks.length === 0 && state !== null
      ? [`${noCheckText(asked, 'matched')} in ${partly}`]
      : []),
    ...(state === null ? [] : runToCompletion(nearMissLines(state, asked, checks.length > 0))),
    ...outside.slice(1),
    ...(readings === null
      ? []
      : [`To list the readings, an admin can run: tocsin log --series ${shellQuoted(name)}`]),
  ];
  return {
    name,
    hasArrived: readings !== null || (doubts.length > 0 ? null : false),
    readings: readings && {
      ...readings,
      firstAt: wallOf(readings.firstAt),
      lastAt: wallOf(readings.lastAt),
    },
    searchedFrom: searchedFrom === null ? null : wallOf(searchedFrom),
    checks: checks.map(({ lines: _lines, ...check }) => check),
    lines: lines.map(printable),
  };
}

/** Whether the fold makes the readings of a series: from failed deliveries, or from the pings of a heartbeat. */
function isMadeByTocsin(state: Configured, name: string): boolean {
  const [, heartbeat] = /^(.+)\.duration_ms$/.exec(name) ?? [];
  return integrationOfSeries(name) !== null || heartbeatsOf(state).has(heartbeat ?? '');
}

/** Reads the readings of a series in the range, and gives them to each of `all`. */
async function measure(
  name: string,
  all: readonly Nearness[],
  { cursor, endsAtInLog: endsAt, recording }: HistoryReader,
  { isFull, onProgress, range, timeOf }: SeriesOptions & { readonly timeOf: TimeOf },
): Promise<Arrivals> {
  const newest = isFull === true ? null : await newestPartOf(recording, range);
  const beginsAt = range.from?.kind === 'time' ? range.from.at : (cursor.first?.at ?? 0);
  const warmUpMs = Math.max(0, ...all.map((each) => each.warmUpMs));
  const isWarmed = range.from !== null && warmUpMs > 0;
  const from =
    newest ?? (isWarmed ? ({ kind: 'time', at: beginsAt - warmUpMs } as const) : range.from);
  const inputs = all.some(({ computed }) => computed !== null) ? new Inputs(0) : null;
  let readings = null as Arrivals['readings'];
  let foldedAt = 0;
  let ownAt = 0;
  const take = (row: Scanned): void => {
    const { at } = row;
    const isOwn = 'series' in row && row.series === name;
    // A poll brings several points at once. Each gets an entry of its own, so that the value after each point is seen.
    foldedAt = Math.max(at, foldedAt + Number(isOwn && foldedAt === ownAt));
    if (isOwn) ownAt = foldedAt;
    if ('lead' in row) inputs?.addEvent(foldedAt, { kind: 'command', command: row.lead });
    else
      inputs?.addReading(
        foldedAt,
        inputs.positionOf(row.series, at),
        row.value,
        row.ownTime,
        row.isPolled,
      );
    if (!isInRange(range, row.index, at) || ('series' in row && !isOwn)) return;
    for (const each of all) each.take(row);
    if ('lead' in row) return;
    const { count = 0, firstAt = at, max = row.value, min = row.value } = readings ?? {};
    const extremes = { min: Math.min(min, row.value), max: Math.max(max, row.value) };
    readings = { count: count + 1, firstAt, lastAt: at, ...extremes, last: row.value };
  };
  const isWanted = (series: string): boolean =>
    series === name || all.some(({ needs }) => needs(series));
  let reached = 0;
  const report = (index: number): void => onProgress((reached = index), 'readings');
  const scan = await scanReadings(
    recording,
    { from, to: range.to },
    { isWanted, take, onProgress: report },
  );
  const lacksStart = ({ cause }: { readonly cause: string }): boolean => cause === 'before the log';
  // A window is not full until the readings of its whole length have been read.
  const isCold =
    newest !== null || scan.unknown.some(lacksStart) || recording.exportedFrom !== null;
  const deadlineMs = performance.now() + PREVIEW_LIMITS.totalMs;
  for (const each of all) {
    const { from: began, to: ended } = each.period;
    const fullAt = isCold ? (scan.firstAt ?? 0) + each.warmUpMs : 0;
    const to = ended?.at ?? endsAt;
    each.endSilence(to);
    if (inputs === null) continue;
    const measuredFrom = Math.max(beginsAt, began?.at ?? 0, fullAt);
    await each.compute(inputs, measuredFrom, {
      from: measuredFrom - each.warmUpMs,
      to: ended === null ? Math.max(to, foldedAt) : to,
      checkpoint: recording.checkpoint,
      isLate: () => {
        report(reached);
        return performance.now() > deadlineMs;
      },
    });
  }
  const unknown = [
    ...scan.unknown.filter((each) => touches(range, each)),
    // The search begins early to fill windows, so it may not notice that the range lies after the log.
    ...cursor.unknown.filter(({ cause }) => cause === 'after the log'),
  ];
  const isLost = unknown.some(lacksStart);
  const searchedFrom = newest !== null || isLost ? scan.firstAt : null;
  const hasEntries = scan.firstAt !== null && scan.firstAt <= endsAt;
  const doubts = [
    newest !== null &&
      `Only the readings since ${timeOf(scan.firstAt ?? 0)} were searched, because the log is large. For earlier readings, give --to, or add --full`,
    newest === null &&
      isLost &&
      `The log does not have the readings ${hasEntries ? `before ${timeOf(scan.firstAt ?? 0)}` : 'of this range'}`,
    (scan.hasUnnamed || !unknown.every(lacksStart)) &&
      'The log lacks a part of this range, or is damaged there',
  ];
  return { readings, searchedFrom, doubts: doubts.filter((each) => each !== false) };
}

function arrivalText(name: string, { doubts, readings }: Arrivals, timeOf: TimeOf): string {
  if (readings === null)
    return doubts.length === 0
      ? `No reading of the series ${name} arrived in this range`
      : `No reading of the series ${name} was found, but it is not known whether one arrived in this range`;
  const { count, firstAt, last, lastAt, max, min } = readings;
  if (count === 1)
    return `1 reading of the series ${name} arrived, at ${timeOf(lastAt)}: ${numberText(last)}`;
  const values = `lowest ${numberText(min)}, highest ${numberText(max)}, last ${numberText(last)}`;
  return `${countedWithCommas(count, 'reading')} of the series ${name} arrived, from ${timeOf(firstAt)} to ${timeOf(lastAt)}: ${values}`;
}

function checkLines(nearness: Nearness, hasReadings: boolean, timeOf: TimeOf): readonly string[] {
  const { alertsSentence, period } = nearness;
  const since = period.from === null ? '' : ` from ${timeOf(period.from.at)}`;
  const until = period.to === null ? '' : ` until ${timeOf(period.to.at)}`;
  const sentences = [
    ...(hasReadings && !nearness.hasReadings ? ['No reading was found in that time'] : []),
    ...nearness.sentences(timeOf),
    ...(alertsSentence === null ? [] : [alertsSentence]),
  ];
  const verb = since + until === '' ? 'matches' : 'matched';
  return [
    `${checkText(period.compiled)} ${verb} the series${since}${until}`,
    ...sentences.map((each) => `  ${each}`),
  ];
}

/**
 * For a series of which no reading was found: the first line says whether it has arrived at another time. Further lines
 * help to find a series that has not.
 */
async function outsideLines(
  name: string,
  end: State,
  { lastRead, recording }: HistoryReader,
  { onProgress, range }: SeriesOptions,
): Promise<readonly string[]> {
  if (runToCompletion(hasArrived(end, name)))
    return ['Tocsin still knew the series at the end of the range, so it has arrived earlier'];
  if (range.to !== null && (await arrivesAfter(recording, name, lastRead.index, onProgress)))
    return ['The series has arrived after this range'];
  const unknown = `Tocsin did not know the series at the end of the range: ${NEVER_ARRIVED}`;
  return [unknown, ...runToCompletion(absenceLines(end, name))];
}

/** Whether a series has had a reading after the entry `index`, according to the newest snapshot and the log after it. */
async function arrivesAfter(
  recording: Recording,
  name: string,
  index: number,
  onProgress: SeriesOptions['onProgress'],
): Promise<boolean> {
  const manifest = recording.manifests.findLast((each) => each.index > index);
  const state =
    manifest && (await snapshotTables(recording, manifest, ['series', 'readTimes', 'reducers']));
  let hasReading = state ? runToCompletion(hasArrived(state, name)) : false;
  if (hasReading) return true;
  const from = { kind: 'index', index: manifest?.index ?? index } as const;
  await scanReadings(
    recording,
    { from, to: null },
    {
      isWanted: (series) => series === name,
      take: (row) => (hasReading ||= 'series' in row),
      onProgress,
    },
  );
  return hasReading;
}
