/**
 * Reads the newest reading and the last hour of several series, in one pass over the end of the log.
 *
 * The work is bounded at any rate of readings, so a busy log yields fewer points. A repeated query reads only the
 * entries added since the previous query.
 */

import { HOUR_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import type { RecentQuery, RecentReadings } from '#service/api/history.ts';
import type { Recording } from '../recording/recording.ts';
import type { ReadingsHandler } from './entry-readings.ts';
import { takeReadings } from './segment-readings.ts';

const RANGE_MS = HOUR_MS;
const STEP_MS = 15 * SECOND_MS;
/**
 * Segments are read newest first. No further segment is opened after this many readings, or after `SEGMENTS_MAX`
 * segments. The readings of other series count too, except in a segment by series, where they are not read.
 */
const READINGS_MAX = 10_000_000;
const SEGMENTS_MAX = 16;
/** The number of queries whose results are cached. */
const KEPT_MAX = 8;

interface Reading {
  /**
   * The first index of the part of the log in which the reading was found. Parts are read newest first, so this index
   * is needed to tell which of two readings is newer.
   */
  readonly range: number;
  readonly at: number;
  readonly value: number;
}

interface Found {
  last: Reading | null;
  /** The last reading in each time bucket, keyed by the number of the bucket. */
  readonly steps: Map<number, Reading>;
}

interface Kept {
  readonly untilIndex: number;
  readonly found: readonly Found[];
}

interface Present {
  readonly appliedIndex: number;
  /** The current log time. */
  readonly now: number;
}

export class RecentReader {
  readonly #kept = new Map<string, Kept>();

  /** Returns the recent readings of each series in the query. `onProgress` may throw to cancel the query. */
  async read(
    recording: Recording,
    query: RecentQuery,
    { appliedIndex, now }: Present,
    onProgress: () => void,
  ): Promise<readonly RecentReadings[]> {
    const key = JSON.stringify(query);
    const { found, untilIndex } = this.#kept.get(key) ?? {
      untilIndex: 0,
      found: query.series.map((): Found => ({ last: null, steps: new Map() })),
    };
    // An equal query that runs at the same time must not write to the same results.
    this.#kept.delete(key);
    let count = 0;
    const collectorOf = collectors(query, found, now);
    const names = new Set(query.series.map(({ name }) => name));
    const readSeries = recording.selectSeries({
      ids: () => query.series.map(({ id }) => id).filter((id) => id >= 0),
      hasName: (name) => names.has(name),
    });
    let lastIndex = appliedIndex;
    for (const first of recording.segments.toReversed().slice(0, SEGMENTS_MAX)) {
      if (lastIndex <= untilIndex || count >= READINGS_MAX) break;
      const range = { firstIndex: Math.max(first, untilIndex + 1), lastIndex };
      const collect = collectorOf(range.firstIndex);
      const take: ReadingsHandler = (at, length, ...columns) => {
        count += length;
        collect(at, length, ...columns);
      };
      const { fromAt } = await takeReadings(
        { recording, readSeries },
        range,
        () => take,
        onProgress,
      );
      lastIndex = first - 1;
      if (fromAt > 0 && fromAt < now - RANGE_MS && found.every(({ last }) => last !== null)) break;
    }
    this.#kept.set(key, { untilIndex: appliedIndex, found });
    const [oldest = ''] = this.#kept.keys();
    if (this.#kept.size > KEPT_MAX) this.#kept.delete(oldest);
    return found.map((each, i) => columnsOf(query.series[i]?.name ?? '', each, now));
  }
}

/**
 * Returns a function that creates the handler for one part of the log. The handlers write to `found`. Reading a part
 * twice does no harm.
 */
function collectors(
  { series }: RecentQuery,
  found: readonly Found[],
  now: number,
): (range: number) => ReadingsHandler {
  const byName = new Map(series.map(({ name }, i) => [name, i]));
  // For each series id, 1 plus its position in `series`. An array is faster than a map for millions of look-ups.
  const byId = new Uint16Array(Math.max(0, ...series.map(({ id }) => id + 1)));
  for (const [i, { id }] of series.entries()) if (id >= 0) byId[id] = i + 1;
  return (range) =>
    (at, count, ids, values, { generation = 0, names = [] }) => {
      for (let i = 0; i < count; i++) {
        const id = ids[i] as number;
        if (id >= byId.length) continue;
        const position =
          id >= 0 ? (byId[id] as number) - 1 : (byName.get(names[-1 - id] ?? '') ?? -1);
        if (position < 0) continue;
        // A reading from an earlier generation belongs to the series that had the id before.
        if (id >= 0 && generation < (series[position]?.generation ?? 0)) continue;
        const own = found[position] as Found;
        const reading = { range, at, value: values[i] as number };
        if (range >= (own.last?.range ?? 0)) own.last = reading;
        const step = Math.floor(at / STEP_MS);
        if (at >= now - RANGE_MS && range >= (own.steps.get(step)?.range ?? 0))
          own.steps.set(step, reading);
      }
    };
}

function columnsOf(series: string, { last, steps }: Found, now: number): RecentReadings {
  for (const [step, { at }] of steps) if (at < now - RANGE_MS) steps.delete(step);
  const points = [...steps.values()].sort((a, b) => a.at - b.at);
  return {
    series,
    last: last && { at: last.at, value: last.value },
    at: points.map(({ at }) => at),
    values: points.map(({ value }) => value),
  };
}
