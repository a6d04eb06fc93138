/**
 * Compares the processor time of questions about an hour of the ordinary load with the last release. Each figure is the median
 * of the ratios of several pairs of runs. The run fails if a figure misses its target, or if the two builds give different answers.
 *
 * `--pairs=N` sets the number of pairs, `--only=WORD` selects the rows with that word, and `--dir=FOLDER` keeps the hour.
 */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { buildFromGit, LAST_RELEASE } from '../test/released/from-git.ts';
import { inScratch, percentile, progress } from './cluster/process.ts';
import { BUNDLED_MAIN, REGRESSION_MAX } from './cluster/program.ts';
import { LATE_AT, ONE_SERIES, writeOrdinaryHour } from './past/ordinary-hour.ts';
import { run, type Run } from './replay/timed-run.ts';

interface Row {
  readonly what: string;
  readonly measure: (main: string, hour: string) => Run;
}

const TEXT = { type: 'string' } as const;
const { values } = parseArgs({ options: { pairs: TEXT, only: TEXT, dir: TEXT }, strict: false });
const PAIRS = Number(values.pairs ?? 3);

const ALERT_FILTER = ['--alert', `series=${ONE_SERIES}`];
const ROWS: readonly Row[] = [
  { what: 'replay --no-prove', measure: command('replay', '--no-prove') },
  {
    what: 'replay --no-prove of one alert',
    measure: command('replay', '--no-prove', ...ALERT_FILTER),
  },
  { what: 'replay --prove', measure: command('replay', '--prove') },
  { what: 'verify', measure: command('verify') },
  {
    what: 'explain of a resolved alert',
    measure: command('explain', ONE_SERIES, '--to', new Date(LATE_AT).toISOString()),
  },
  {
    what: 'tune with three values',
    measure: command('tune', '--check', 'HighLoad', '--above', '88,93,98'),
  },
];

if (!Number.isInteger(PAIRS) || PAIRS < 1) {
  process.stderr.write('--pairs needs a whole number from 1, such as --pairs=3\n');
  process.exit(2);
}
const released = await inScratch((folder) =>
  buildFromGit(process.cwd(), LAST_RELEASE, () => folder),
);
if (released === null)
  console.log(`skipped: the git history of this checkout lacks ${LAST_RELEASE}`);
else {
  await inScratch(async (folder) => {
    const hour = path.resolve(String(values.dir ?? path.join(folder, 'data')));
    if (!existsSync(hour)) {
      progress('writing an hour of the ordinary load');
      await writeOrdinaryHour(hour);
    }
    printRow('PROCESSOR SECONDS', 'MEASURED', LAST_RELEASE, 'RATIO', 'TARGET');
    for (const row of ROWS) {
      if (row.what.includes(String(values.only ?? ''))) compare(row, released, hour);
    }
  });
}

function command(name: string, ...args: readonly string[]): Row['measure'] {
  return (main, hour) => run(main, [name, hour, ...args]);
}

function compare(row: Row, theirMain: string, hour: string): void {
  const { what } = row;
  const target = REGRESSION_MAX;
  const pairs: (readonly [ours: Run, theirs: Run])[] = [];
  for (let i = 0; i < PAIRS; i++) {
    const theirs = (): Run => row.measure(theirMain, hour);
    // The builds take turns at beginning a pair.
    const early = i % 2 === 0 ? null : theirs();
    pairs.push([row.measure(BUNDLED_MAIN, hour), early ?? theirs()]);
  }
  const median = (of: (ours: number, theirs: number) => number): number =>
    percentile(
      pairs.map(([ours, theirs]) => of(ours.seconds, theirs.seconds)),
      0.5,
    );
  const seconds = median((ours) => ours);
  const ratio = median((ours, theirs) => ours / theirs);
  const isSame = pairs.every(([ours, theirs]) => ours.answer === theirs.answer);
  const verdict = `≤ ${target}${ratio > target ? ' MISSED' : ''}${isSame ? '' : ', ANSWERS DIFFER'}`;
  printRow(
    what,
    seconds.toFixed(1),
    median((_, theirs) => theirs).toFixed(1),
    ratio.toFixed(2),
    verdict,
  );
  console.log(
    JSON.stringify({ bench: 'past', release: LAST_RELEASE, what, seconds, ratio, target }),
  );
  if (ratio > target || !isSame) process.exitCode = 1;
}

function printRow(what: string, ...cells: readonly string[]): void {
  console.log([what.padEnd(34), ...cells.map((cell) => cell.padEnd(10))].join(' ').trimEnd());
}
