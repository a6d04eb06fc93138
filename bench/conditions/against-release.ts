/**
 * Compares the fold's processor time for a reading with the last release, which is built from the git history. Both folds
 * get the same points, in one process. Each ratio is the median of five pairs of turns.
 */

import path from 'node:path';
import { runToCompletion } from '../../src/projections/fold/state/store/interruptible.ts';
import { buildFromGit, LAST_RELEASE } from '../../test/released/from-git.ts';
import { inScratch, percentile } from '../cluster/process.ts';
import { loadFold } from '../series/measure.ts';
import { History, type Build, type Senders } from './history.ts';

interface Row {
  readonly name: string;
  readonly value: string;
  readonly series: number;
  /** The points of each series that fill its window. */
  readonly fillingSteps: number;
  readonly senders: Senders;
  /** The highest ratio to the last release that passes. */
  readonly target: number;
}

const PAIRS = 5;
/** A turn begins with a snapshot, after which each window is copied once. Ten minutes of points follow. */
const STEPS_PER_TURN = 60;

const JITTER: Senders = { losesPoints: false, sendsSpikes: false, swapsRounds: false };
const LOSSES: Senders = { ...JITTER, losesPoints: true };
const SHORT = { value: 'avg(series, 5m)', series: 10_000, fillingSteps: 40 };
const LONG = { series: 1_000, fillingSteps: 370 };

const ROWS: readonly Row[] = [
  { ...SHORT, name: 'avg(5m), jitter', senders: JITTER, target: 0.3 },
  { ...SHORT, name: 'avg(5m), jitter and lost points', senders: LOSSES, target: 0.5 },
  {
    ...LONG,
    name: 'avg(1h), jitter and lost points',
    value: 'avg(series, 1h)',
    senders: LOSSES,
    target: 0.25,
  },
  {
    ...LONG,
    name: 'percentile(95, 1h), jitter, lost points and spikes',
    value: 'percentile(series, 95, 1h)',
    senders: { ...LOSSES, sendsSpikes: true },
    target: 0.15,
  },
];

export async function compareWithRelease(): Promise<void> {
  const main = await inScratch((folder) => buildFromGit(process.cwd(), LAST_RELEASE, () => folder));
  if (main === null)
    return console.log(`skipped: the git history of this checkout lacks ${LAST_RELEASE}`);
  // The main file is dist/io/bundle/main.js.
  const released = await loadFold(path.join(main, '../../..'));
  printCells(`NS A READING, NODE.JS ${process.versions.node}`, [
    'MEASURED',
    LAST_RELEASE,
    'RATIO',
    'TARGET',
  ]);
  for (const row of ROWS) compare(row, released);
}

function compare(row: Row, released: Build): void {
  const { name, target } = row;
  const ours = filled(row);
  const theirs = filled(row, released);
  const pairs = Array.from({ length: PAIRS }, (_, pair) => {
    // The builds take turns at beginning a pair.
    const early = pair % 2 === 0 ? null : nsOfTurn(theirs);
    return { ours: nsOfTurn(ours), theirs: early ?? nsOfTurn(theirs) };
  });
  const medianOf = (figureOf: (pair: (typeof pairs)[number]) => number): number =>
    percentile(pairs.map(figureOf), 0.5);
  const ns = medianOf((pair) => pair.ours);
  const releaseNs = medianOf((pair) => pair.theirs);
  const ratio = medianOf((pair) => pair.ours / pair.theirs);
  const isMet = ratio <= target;
  if (!isMet) process.exitCode = 1;
  const verdict = `at most ${target}${isMet ? '' : ': MISSED'}`;
  printCells(name, [ns.toFixed(0), releaseNs.toFixed(0), ratio.toFixed(2), verdict]);
  const about = { bench: 'conditions', release: LAST_RELEASE, node: process.versions.node, name };
  console.log(JSON.stringify({ ...about, ns, releaseNs, ratio, target, isMet }));
}

function filled({ fillingSteps, senders, series, value }: Row, build?: Build): History {
  const history = new History({ value, above: 90 }, series, build);
  history.senders = senders;
  runToCompletion(history.create());
  runToCompletion(history.read(fillingSteps));
  return history;
}

function nsOfTurn(history: History): number {
  // Neither build must pay for the garbage of the other.
  globalThis.gc?.();
  history.projection.keep();
  return history.nsPerReading(STEPS_PER_TURN * history.series);
}

function printCells(name: string, cells: readonly string[]): void {
  console.log(
    name.padEnd(54) +
      cells
        .map((each) => each.padEnd(11))
        .join('')
        .trimEnd(),
  );
}
