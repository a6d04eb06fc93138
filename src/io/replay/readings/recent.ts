/**
 * The newest reading and the last hour of some series, from one pass over the end of the log.
 *
 * Promise: the work is bounded for any rate of readings, so a busy log gives fewer points. A repeated query reads only
 * the entries since the last one.
 */

import type { RecentQuery, RecentReadings } from '../../api/history.ts';
import { HOUR_MS, SECOND_MS } from '../../lib/time/durations.ts';
import type { Recording } from '../recording/recording.ts';
import { takeReadings, type Take } from './segment-readings.ts';

const RANGE_MS = HOUR_MS;
const STEP_MS = 15 * SECOND_MS;
/** No earlier segment is begun after so many readings of all series, or so many segments. */
const READINGS_MAX = 10_000_000;
const SEGMENTS_MAX = 16;
/** Queries whose results are kept. */
const KEPT_MAX = 8;

interface Reading {
  /** The first index of the range that had it. It orders readings, because ranges are read newest first. */
  readonly range: number;
  readonly at: number;
  readonly value: number;
}

interface Found {
  last: Reading | null;
  /** The last reading of each step, by its number. */
  readonly steps: Map<number, Reading>;
}

interface Kept {
  readonly untilIndex: number;
  readonly found: readonly Found[];
}

interface Present {
  readonly appliedIndex: number;
  /** Log time. */
  readonly now: number;
}

export class RecentReader {
  readonly #kept = new Map<string, Kept>();

  /** What `onProgress` throws ends the reading. */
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
    let count = 0;
    const collectorOf = collectors(query, found, now);
    let lastIndex = appliedIndex;
    for (const first of recording.segments.toReversed().slice(0, SEGMENTS_MAX)) {
      if (lastIndex <= untilIndex || count >= READINGS_MAX) break;
      const range = { firstIndex: Math.max(first, untilIndex + 1), lastIndex };
      const collect = collectorOf(range.firstIndex);
      const take: Take = (at, length, ...columns) => {
        count += length;
        collect(at, length, ...columns);
      };
      const { fromAt } = await takeReadings(recording, range, () => take, onProgress);
      lastIndex = first - 1;
      if (fromAt > 0 && fromAt < now - RANGE_MS && found.every(({ last }) => last !== null)) break;
    }
    this.#kept.delete(key);
    this.#kept.set(key, { untilIndex: appliedIndex, found });
    const [oldest = ''] = this.#kept.keys();
    if (this.#kept.size > KEPT_MAX) this.#kept.delete(oldest);
    return found.map((each, i) => columnsOf(query.series[i]?.name ?? '', each, now));
  }
}

/** The result gives the collector of a range. A range may come twice, which changes nothing. */
function collectors(
  { expiryMs, series }: RecentQuery,
  found: readonly Found[],
  now: number,
): (range: number) => Take {
  const byName = new Map(series.map(({ name }, i) => [name, i]));
  // Positions in `series` from 1, by id: faster than a map for each of millions of readings.
  const byId = new Uint16Array(Math.max(0, ...series.map(({ id }) => id + 1)));
  for (const [i, { id }] of series.entries()) if (id >= 0) byId[id] = i + 1;
  return (range) => (at, count, ids, values, names) => {
    for (let i = 0; i < count; i++) {
      const id = ids[i] as number;
      if (id >= byId.length) continue;
      const position =
        id >= 0 ? (byId[id] as number) - 1 : (byName.get(names[-1 - id] ?? '') ?? -1);
      if (position < 0) continue;
      // The earlier series of a reused id was forgotten after `series_expiry` without a reading.
      if (id >= 0 && series[position]?.isReused === true && at <= now - expiryMs) continue;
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
