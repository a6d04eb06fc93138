/**
 * Measures, by the number of checks, how fast the fold learns new series names, and how fast it evaluates the first
 * reading of each series after a reload that changes the checks. The figures are processor time of a fold in memory,
 * without codec and disk. STEP MS is the longest time between two yields to the event loop.
 *
 * Then compares both rates with the last release, which is built from the git history. Each ratio is the median of seven
 * pairs of runs, and the builds take turns at beginning a pair.
 *
 * With `--over-limit`, starts the program on more than 2^24 names instead.
 */

import path from 'node:path';
import { buildFromGit, LAST_RELEASE } from '../test/released/from-git.ts';
import { inScratch, percentile } from './cluster/process.ts';
import { loadFold, measure, type Fold } from './series/measure.ts';
import { overLimit } from './series/over-limit.ts';

const CHECKS = [1, 100, 1_000, 10_000];
const COMPARED_CHECKS = [100, 10_000];
const PAIRS = 7;

if (process.argv.includes('--over-limit')) {
  await overLimit();
} else {
  const ours = await loadFold('dist');
  console.log('CHECKS   NAMES/S   STEP MS   RELOAD MS   STEP MS   FIRST READINGS/S   STEP MS');
  for (const checks of CHECKS) printCosts(ours, checks);
  const main = await inScratch((folder) => buildFromGit(process.cwd(), LAST_RELEASE, () => folder));
  if (main === null) {
    console.log(`skipped: the git history of this checkout lacks ${LAST_RELEASE}`);
  } else {
    // The main file is dist/io/bundle/main.js.
    const theirs = await loadFold(path.join(main, '../../..'));
    for (const checks of COMPARED_CHECKS) printRatios(ours, theirs, checks);
  }
}

function printCosts(fold: Fold, checks: number): void {
  const { first, learnt, reload } = measure(fold, checks);
  const ofNames = [checks, learnt.perSecond, learnt.stepMs];
  const figures = [...ofNames, reload.ms, reload.stepMs, first.perSecond, first.stepMs];
  const widths = [9, 10, 10, 12, 10, 19, 0];
  console.log(figures.map((each, i) => each.toFixed(0).padEnd(widths[i] ?? 0)).join(''));
  console.log(JSON.stringify({ bench: 'series', checks, learnt, reload, first }));
}

function printRatios(ourFold: Fold, theirFold: Fold, checks: number): void {
  const pairs = Array.from({ length: PAIRS }, (_, pair) => {
    const early = pair % 2 === 0 ? null : measure(theirFold, checks);
    const ours = measure(ourFold, checks);
    const theirs = early ?? measure(theirFold, checks);
    return { ours, theirs };
  });
  const medianRatio = (phase: 'learnt' | 'first'): number =>
    percentile(
      pairs.map(({ ours, theirs }) => ours[phase].perSecond / theirs[phase].perSecond),
      0.5,
    );
  const namesRatio = medianRatio('learnt');
  const firstRatio = medianRatio('first');
  console.log(
    `${checks} checks, against ${LAST_RELEASE}: ${namesRatio.toFixed(2)} × the rate of new names, ` +
      `${firstRatio.toFixed(2)} × the rate of first readings`,
  );
  const about = { bench: 'series', release: LAST_RELEASE, checks };
  console.log(JSON.stringify({ ...about, namesRatio, firstRatio, pairs }));
}
