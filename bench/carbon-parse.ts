/**
 * Measures the cost of turning the bytes of a carbon stream into an `observe` command, for each reading. The baseline
 * is a bare loop that splits the text and looks the names up in a `Map`. Prints one JSON line for each case.
 *
 * In the first case the series arrive in the same order in every round, as they do from real senders. In the second
 * case their order changes, which is the worst case for the series table.
 */

import type { Ingest } from '../src/io/base/ports/ingest.ts';
import type { Clock, Logger } from '../src/io/base/ports/system.ts';
import { CarbonLines } from '../src/io/connectors/monitors/carbon/carbon-lines.ts';
import { SeriesTable } from '../src/io/connectors/monitors/carbon/series-table.ts';
import { IngestCounters } from '../src/io/connectors/monitors/ingest-counters.ts';
import { ReadingBatch } from '../src/io/connectors/monitors/reading-batch.ts';

const SERIES = 100_000;
const ROUNDS = 10;
/** What a socket hands over at once. */
const CHUNK_BYTES = 65_536;

const names = Array.from(
  { length: SERIES },
  (_, i) => `servers.web-${i % 1_000}.cpu.core${Math.floor(i / 1_000)}.user`,
);
const inOrder = stream((i) => i);
/** A stride without a common divisor visits every series once. */
const outOfOrder = stream((i) => (i * 31_337) % SERIES);

const parser = carbonParser();
const bare = bareLoop();
parser(inOrder);
bare(inOrder);

for (const [order, chunks] of [
  ['kept', inOrder],
  ['changed', outOfOrder],
] as const) {
  const bareNs = nsPerReading(() => bare(chunks));
  const carbonNs = nsPerReading(() => parser(chunks));
  const ratio = round(bareNs / carbonNs);
  const figures = { carbonNs: round(carbonNs), bareLoopNs: round(bareNs), ratio };
  console.log(JSON.stringify({ bench: 'carbon-parse', series: SERIES, order, ...figures }));
}

/** One reading of every series, in chunks that cut lines anywhere. */
function stream(nth: (i: number) => number): readonly Buffer[] {
  const lines = names.map(
    (_, i) => `${names[nth(i)]} ${(i % 1_000) / 10} 1700000${100 + (i % 900)}\n`,
  );
  const bytes = Buffer.from(lines.join(''));
  const count = Math.ceil(bytes.length / CHUNK_BYTES);
  return Array.from({ length: count }, (_, i) =>
    bytes.subarray(i * CHUNK_BYTES, (i + 1) * CHUNK_BYTES),
  );
}

function carbonParser(): (chunks: readonly Buffer[]) => void {
  const ids = new Map(names.map((name, id) => [name, id]));
  const clock: Clock = { now: () => 0, monotonicMs: () => 0, after: () => () => {} };
  const ingest: Ingest = {
    seriesId: (name) => ids.get(name) ?? -1,
    seriesGeneration: () => 0,
    propose: () => Promise.reject(new Error('nothing is proposed here')),
    offer: () => true,
  };
  const silent = (): void => {};
  const logger: Logger = { debug: silent, info: silent, warn: silent, error: silent };
  const ingestCounters = new IngestCounters({ clock, logger });
  const batch = new ReadingBatch({ source: 'carbon' }, { clock, ingest, ingestCounters });
  const lines = new CarbonLines(
    { lateAfterMs: 0 },
    { table: new SeriesTable(), batch, ingestCounters, clock },
  );
  return (chunks) => {
    for (const chunk of chunks) lines.read(chunk);
    batch.flush();
  };
}

/** The obvious way, without any check: it sets the scale. */
function bareLoop(): (chunks: readonly Buffer[]) => void {
  const ids = new Map(names.map((name, id) => [name, id]));
  const idColumn = new Int32Array(SERIES);
  const valueColumn = new Float64Array(SERIES);
  return (chunks) => {
    let rest = '';
    let count = 0;
    for (const chunk of chunks) {
      const lines = (rest + chunk.toString()).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) {
        const [name = '', value] = line.split(' ');
        idColumn[count] = ids.get(name) ?? -1;
        valueColumn[count] = Number(value);
        count++;
      }
    }
  };
}

/** The median of some rounds, so that neither a warm-up nor a neighbour decides. */
function nsPerReading(run: () => void): number {
  const rounds = Array.from({ length: ROUNDS }, () => {
    const startMs = performance.now();
    run();
    return ((performance.now() - startMs) * 1e6) / SERIES;
  });
  return rounds.sort((a, b) => a - b)[ROUNDS / 2] ?? NaN;
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}
