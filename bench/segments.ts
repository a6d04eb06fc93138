/**
 * Measures segments that are packed by series, on six hours of the ordinary load. It compares their size with segments that
 * are only compressed, and the time to read them with the last release. Each time is the median of the ratios of several
 * pairs of runs. The run fails if a figure misses its target, or if the two builds give different answers.
 *
 * `--pairs=N` sets the number of pairs, `--only=WORD` selects the rows with that word, and `--hours=N` sets the length
 * of the log. With `--all-vary`, every series varies. `--dir=FOLDER` keeps the logs, which take 20 minutes to write.
 */

import path from 'node:path';
import { parseArgs } from 'node:util';
import { DAY_MS, MINUTE_MS } from '../src/io/base/lib/time/durations.ts';
import { timeText } from '../src/io/base/lib/time/time-text.ts';
import { firstTimeIn } from '../src/io/replay/recording/first-entry.ts';
import { endOf } from '../src/io/replay/recording/range.ts';
import { openRecording } from '../src/io/replay/recording/recording.ts';
import { openSnapshotStore } from '../src/io/storage/snapshots/open.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { buildFromGit, LAST_RELEASE } from '../test/released/from-git.ts';
import { inScratch, percentile } from './cluster/process.ts';
import { BUNDLED_MAIN, REGRESSION_MAX } from './cluster/program.ts';
import { ONE_SERIES } from './past/ordinary-hour.ts';
import { run, type Run } from './replay/timed-run.ts';
import { CHECKS, previewDay, writeDay } from './segments/day-preview.ts';
import { closedBytesIn, directoriesIn, made, type Directories } from './segments/directories.ts';
import { firstPlot, restart } from './segments/on-node.ts';

const BYTES_TARGET = 0.65;
/** A killed node has up to this much log after its last snapshot. It reaches into a closed segment. */
const UNSAVED_MS = 10 * MINUTE_MS;

/** The log times of the first entry, of the first entry of the open segment, and of the last entry. */
type Times = Readonly<Record<'firstAt' | 'openAt' | 'lastAt', number>>;

interface Row {
  readonly what: string;
  /** A gain over the last release that is still owed. Without it, the guard against regressions applies. */
  readonly target?: number;
  readonly measure: (main: string, directory: string, times: Times) => Promise<Run> | Run;
}

const ROWS: readonly Row[] = [
  {
    what: 'log --series',
    target: 0.52,
    measure: (main, directory) => withoutStart(main, 'log', directory, '--series', ONE_SERIES),
  },
  {
    what: 'a first plot',
    target: 0.69,
    measure: (main, directory, { firstAt, lastAt }) =>
      firstPlot(
        main,
        directory,
        `series=${ONE_SERIES}&from=${timeText(firstAt)}&to=${timeText(lastAt)}`,
      ),
  },
  {
    what: 'replay --prove',
    measure: (main, directory) => withoutStart(main, 'replay', directory, '--prove'),
  },
  {
    what: 'a restart',
    measure: (main, directory, { lastAt }) =>
      restart(main, directory, (copy) => dropSnapshotsAfter(copy, lastAt - UNSAVED_MS)),
  },
];

const TEXT = { type: 'string' } as const;
const { values } = parseArgs({
  options: { pairs: TEXT, only: TEXT, dir: TEXT, hours: TEXT, 'all-vary': { type: 'boolean' } },
  strict: false,
});
const pairs = Number(values.pairs ?? 3);
const hours = Number(values.hours ?? 6);
if (!Number.isInteger(pairs) || pairs < 1 || !(hours >= 0.5)) {
  process.stderr.write('--pairs needs a whole number from 1, and --hours a number from 0.5\n');
  process.exit(2);
}
const isChosen = (what: string): boolean => what.includes(String(values.only ?? ''));

freezeStates(false);
await inScratch(async (scratch) => {
  const folder = path.resolve(String(values.dir ?? scratch));
  const rows = ROWS.filter(({ what }) => isChosen(what));
  printRow('', 'MEASURED', 'OTHER', 'BUILD', 'RATIO', 'TARGET');
  if (isChosen('bytes') || rows.length > 0) {
    const isAllVarying = values['all-vary'] === true;
    const directories = await directoriesIn(folder, { hours, isAllVarying });
    const times = await timesOf(directories.original);
    if (isChosen('bytes')) await compareBytes(directories, times);
    for (const row of rows) await compare(row, directories, times);
  }
  if (isChosen('preview')) await previewDays(await made(path.join(folder, 'day'), writeDay));
});

async function timesOf(directory: string): Promise<Times> {
  const opened = await openRecording(directory);
  if (!opened.ok) throw new Error(opened.message);
  const { recording } = opened;
  const firstAt = (await firstTimeIn(recording, {})) ?? 0;
  const openAt = (await firstTimeIn(recording, { from: recording.segments.at(-1) ?? 1 })) ?? 0;
  const { at: lastAt } = await endOf(recording);
  await recording.close();
  return { firstAt, openAt, lastAt };
}

/** Runs a command, and leaves out the time in which the program loads that command. */
function withoutStart(main: string, command: string, ...args: readonly string[]): Run {
  const whole = run(main, [command, ...args]);
  const start = run(main, [command, '--help']);
  const elapsedSeconds = whole.elapsedSeconds - start.elapsedSeconds;
  return { answer: whole.answer, seconds: whole.seconds - start.seconds, elapsedSeconds };
}

async function dropSnapshotsAfter(directory: string, at: number): Promise<void> {
  const opened = await openSnapshotStore({ folder: path.join(directory, 'snapshots') });
  if (!opened.ok) throw new Error(opened.message);
  const { good } = await opened.store.list();
  await opened.store.drop(good.filter((each) => each.at > at).map(({ index }) => index));
  await opened.store.close();
}

async function compareBytes({ bySeries, original }: Directories, times: Times): Promise<void> {
  const days = (times.openAt - times.firstAt) / DAY_MS;
  const gbADay = async (directory: string): Promise<number> =>
    (await closedBytesIn(directory)) / days / 1e9;
  const ours = await gbADay(bySeries);
  const theirs = await gbADay(original);
  const row = {
    what: 'bytes of closed segments, GB a day',
    against: 'compressed',
    target: BYTES_TARGET,
  };
  report(row, { ours, theirs, ratio: ours / theirs, isSame: true });
}

async function compare(row: Row, { bySeries }: Directories, times: Times): Promise<void> {
  const { measure, what } = row;
  const against = LAST_RELEASE;
  const theirMain = await inScratch((folder) => buildFromGit(process.cwd(), against, () => folder));
  if (theirMain === null)
    return console.log(`${what}: the git history of this checkout lacks ${against}`);
  const runs: (readonly [ours: Run, theirs: Run])[] = [];
  for (let i = 0; i < pairs; i++) {
    // The builds take turns at beginning a pair.
    const early = i % 2 === 0 ? null : await measure(theirMain, bySeries, times);
    const ours = await measure(BUNDLED_MAIN, bySeries, times);
    runs.push([ours, early ?? (await measure(theirMain, bySeries, times))]);
  }
  const isSame = runs.every(([ours, theirs]) => ours.answer === theirs.answer);
  report(
    { against, target: row.target ?? REGRESSION_MAX, what: `${what}, processor seconds` },
    { ...mediansOf(runs, 'seconds'), isSame },
  );
  if (runs[0]?.[0].elapsedSeconds === undefined) return;
  const { ours, ratio, theirs } = mediansOf(runs, 'elapsedSeconds');
  printRow(
    `${what}, elapsed seconds`,
    ours.toFixed(2),
    theirs.toFixed(2),
    against,
    ratio.toFixed(3),
  );
}

function mediansOf(
  runs: readonly (readonly [ours: Run, theirs: Run])[],
  key: 'elapsedSeconds' | 'seconds',
): Record<'ours' | 'ratio' | 'theirs', number> {
  const median = (of: (ours: number, theirs: number) => number): number =>
    percentile(
      runs.map(([ours, theirs]) => of(ours[key] ?? 0, theirs[key] ?? 0)),
      0.5,
    );
  return {
    ours: median((ours) => ours),
    theirs: median((_, theirs) => theirs),
    ratio: median((ours, theirs) => ours / theirs),
  };
}

function report(
  {
    against,
    target,
    what,
  }: { readonly against: string; readonly target: number; readonly what: string },
  {
    isSame,
    ours,
    ratio,
    theirs,
  }: Readonly<Record<'ours' | 'ratio' | 'theirs', number>> & { readonly isSame: boolean },
): void {
  const verdict = `≤ ${target}${ratio > target ? ' MISSED' : ''}${isSame ? '' : ', ANSWERS DIFFER'}`;
  printRow(what, ours.toFixed(2), theirs.toFixed(2), against, ratio.toFixed(3), verdict);
  console.log(JSON.stringify({ bench: 'segments', what, against, ours, theirs, ratio, target }));
  if (ratio > target || !isSame) process.exitCode = 1;
}

async function previewDays(directory: string): Promise<void> {
  for (const [name, check] of Object.entries(CHECKS)) {
    const found = await previewDay(directory, check);
    const what = `a day's preview of ${name}, processor seconds`;
    printRow(
      what,
      found.processorSeconds.toFixed(1),
      '',
      '',
      '',
      found.isWhole ? 'whole' : 'SHORTENED',
    );
    console.log(JSON.stringify({ bench: 'segments', what, ...found }));
    if (!found.isWhole) process.exitCode = 1;
  }
}

function printRow(what: string, ...cells: readonly string[]): void {
  console.log([what.padEnd(54), ...cells.map((cell) => cell.padEnd(10))].join(' ').trimEnd());
}
