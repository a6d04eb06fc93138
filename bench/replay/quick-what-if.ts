/**
 * Compares the processor time of `what-if` and `tune` with the last release, which is built from the git history. Each
 * figure is without the start: the time for a shorter range is subtracted. The run fails if the two builds find
 * different notifications.
 */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../src/io/base/lib/time/durations.ts';
import { timeText } from '../../src/io/base/lib/time/time-text.ts';
import { filesOf, readInstallation } from '../../src/io/tools/sample/installation.ts';
import { buildFromGit, importFromBuild, LAST_RELEASE } from '../../test/released/from-git.ts';
import { inScratch } from '../cluster/process.ts';
import { made } from '../segments/directories.ts';
import { BEGINS_AT, CACHE, ordinaryHours, SNAPSHOT_AT } from './ordinary-week.ts';
import { runBeside, type Run } from './timed-run.ts';

const MAIN = path.resolve('dist/io/bundle/main.js');
const HOURS = 2.25;
/** This build's figure is a small difference of two long runs, so it is the median of several turns. */
const TURNS = 5;
/** The range ends before the newest segment, which is not packed by series. A week has 1,340 segments, and only one such. */
const ENDS_AT = BEGINS_AT + HOURS * HOUR_MS - 14 * MINUTE_MS;

const whatIf = (...settings: readonly string[]): readonly string[] => [
  'what-if',
  '--warm-up=0s',
  '--output=json',
  ...settings.map((setting) => `--set=${setting}`),
];
const ROUTE = whatIf('route.group_wait=45s');

/** The command lines, without the directory and the range. */
const CASES = [
  { name: 'route', target: 0.08, args: ROUTE },
  { name: 'policy', target: 0.08, args: whatIf('escalations.urgent.steps[0].wait=8m') },
  { name: 'threshold', target: 0.15, args: whatIf('checks.Load.above=86') },
  { name: 'tune', target: 0.15, args: ['tune', '--check=Load', '--above=86,95,100'] },
];

interface Measured {
  readonly what: string;
  readonly target: number;
  readonly args: readonly string[];
  /** The command line for the last release, if it differs. The answers are then not compared. */
  readonly releasedArgs?: readonly string[];
  readonly from: number;
  /** The ends of the shorter range and of the whole range. */
  readonly ends: readonly [number, number];
}

/** `only` names the cases to run, such as `route`, `route-missing` or `sample`. */
export async function compareWhatIfs(only: readonly string[] | undefined): Promise<void> {
  const released = await inScratch((folder) =>
    buildFromGit(process.cwd(), LAST_RELEASE, () => folder),
  );
  if (released === null)
    return console.log(`skipped: the git history of this checkout lacks ${LAST_RELEASE}`);
  for (const hasMissing of [false, true]) {
    for (const { args, name, target } of CASES) {
      const what = hasMissing ? `${name}-missing` : name;
      if (only?.includes(what) === false) continue;
      const directory = await ordinaryHours(HOURS, hasMissing);
      // The start lasts until each `missing` timer was due once. `tune` starts with the log, where all series are new.
      const startedAt = SNAPSHOT_AT + (name === 'tune' ? 45 : 12) * MINUTE_MS;
      const range = { from: SNAPSHOT_AT + MINUTE_MS, ends: [startedAt, ENDS_AT] as const };
      await compare(released, {
        what,
        target: hasMissing ? 2 * target : target,
        args: [...args, directory],
        ...range,
      });
    }
  }
  if (only?.includes('sample') === false) return;
  const folder = await releasedSample(released);
  const to = (await readInstallation(folder)).ledger.endsAt;
  const range = { from: to - 7 * DAY_MS, ends: [to - 7 * DAY_MS + MINUTE_MS, to] as const };
  const { configFile, dataDir } = filesOf(folder);
  const edited = path.join(folder, 'edited.yml');
  const source = await readFile(configFile, 'utf8');
  await writeFile(edited, source.replace(/^route:\n/m, '$&  group_wait: 45s\n'));
  // The last release has no `plan`, so it runs the what-if of the same edit.
  const releasedArgs = ['what-if', dataDir, '--set=route.group_wait=45s'];
  const args = ['plan', dataDir, edited];
  await compare(released, { what: 'sample', target: 0.3, args, releasedArgs, ...range });
}

/** The last release writes the sample, because it cannot read a log with the newest reducer version. */
function releasedSample(released: string): Promise<string> {
  return made(path.join(CACHE, 'sample'), async (folder) => {
    const { writeSample } = await importFromBuild<{
      writeSample: (folder: string, port: number) => Promise<unknown>;
    }>(path.resolve(released, '../../..'), ['io/tools/sample/sample']);
    await writeSample(folder, 1);
  });
}

/** Runs the shorter and the whole range at the same time, so that a change of the machine's speed affects both starts alike. */
async function figuresOf(
  main: string,
  args: readonly string[],
  { ends, from }: Measured,
): Promise<Figures> {
  const [start, whole] = (await Promise.all(
    ends.map((end) =>
      runBeside(main, [...args, `--from=${timeText(from)}`, `--to=${timeText(end)}`], [0, 1, 3]),
    ),
  )) as [Run, Run];
  return {
    seconds: whole.seconds - start.seconds,
    startSeconds: start.seconds,
    answer: whole.answer,
  };
}

async function compare(released: string, measured: Measured): Promise<void> {
  const { args, releasedArgs, target, what } = measured;
  const theirs = await figuresOf(released, releasedArgs ?? args, measured);
  const turns: Figures[] = [];
  while (turns.length < TURNS) turns.push(await figuresOf(MAIN, args, measured));
  const ours = turns.toSorted((a, b) => a.seconds - b.seconds)[TURNS >> 1] as Figures;
  const ratio = ours.seconds / theirs.seconds;
  const times = `${ours.seconds.toFixed(2)} s, in ${LAST_RELEASE} ${theirs.seconds.toFixed(2)} s`;
  console.log(`${what}: ${times}: ratio ${ratio.toFixed(3)} (target: ${target})`);
  console.log(`  the turns: ${turns.map((each) => each.seconds.toFixed(2)).join(', ')} s`);
  console.log(
    `  the start: ${ours.startSeconds.toFixed(1)} s, in ${LAST_RELEASE} ${theirs.startSeconds.toFixed(1)} s`,
  );
  const { seconds, startSeconds } = ours;
  console.log(
    JSON.stringify({ bench: 'quick-what-if', what, seconds, startSeconds, ratio, target }),
  );
  if (releasedArgs !== undefined || gistOf(ours.answer) === gistOf(theirs.answer)) return;
  console.log(`the answers differ:\n${gistOf(ours.answer)}\n${gistOf(theirs.answer)}`);
  process.exitCode = 1;
}

interface Figures {
  readonly seconds: number;
  readonly startSeconds: number;
  readonly answer: string;
}

/** Returns the table of `tune`, or the time and the kind of each difference that `what-if` has found. */
function gistOf(answer: string): string {
  if (!answer.startsWith('{')) return answer;
  const { pages } = JSON.parse(answer) as { pages: readonly { at: string; what: string }[] };
  return pages.map(({ at, what }) => `${at} ${what}`).join('\n');
}
