/**
 * Compares the commands that fold a busy log with the last release, which is built from the git history. Each figure is the
 * processor time of a whole process. The run fails if the two builds print different answers.
 */

import { READINGS_BETWEEN_MAX } from '../../src/io/daemon/node/storage/thinning.ts';
import { buildFromGit, LAST_RELEASE } from '../../test/released/from-git.ts';
import { inScratch } from '../cluster/process.ts';
import { BUNDLED_MAIN, REGRESSION_MAX } from '../cluster/program.ts';
import { minuteText, READINGS_PER_MINUTE, writeBusyLog } from './busy-log.ts';
import { run, type Run } from './timed-run.ts';

/** The minutes between two snapshots after thinning. */
const GAP = Math.floor(READINGS_BETWEEN_MAX / READINGS_PER_MINUTE);
/** The log for the replay has this many of those gaps, which are at least 20 minutes. */
const GAPS = Math.ceil(20 / GAP);

export function compareReplays(): Promise<void> {
  return withBusyLog(1 + GAPS * GAP, (folder, released) => {
    const replay = ['replay', folder, '--to', minuteText(20)];
    report('replay of 20 minutes', run(BUNDLED_MAIN, replay), run(released, replay));
    // The slowest state is the state just before a snapshot.
    const show = ['snapshot', 'show', folder, minuteText(0.99 + GAPS * GAP), '--table', 'alerts'];
    report('slowest past state', run(BUNDLED_MAIN, show), run(released, show));
  });
}

export function compareTune(): Promise<void> {
  return withBusyLog(1 + 2 * GAP, (folder, released) => {
    const tune = ['tune', folder, '--check', 'Check0', '--above', '70,110'];
    report('tune of one check among 30', run(BUNDLED_MAIN, tune), run(released, tune));
  });
}

async function withBusyLog(
  minutes: number,
  use: (folder: string, released: string) => Promise<void> | void,
): Promise<void> {
  const released = await inScratch((folder) =>
    buildFromGit(process.cwd(), LAST_RELEASE, () => folder),
  );
  if (released === null)
    return console.log(`skipped: the git history of this checkout lacks ${LAST_RELEASE}`);
  await inScratch(async (folder) => {
    await writeBusyLog(
      folder,
      minutes,
      Array.from({ length: Math.ceil(minutes / GAP) }, (_, i) => 1 + i * GAP),
    );
    await use(folder, released);
  });
}

function report(what: string, ours: Run, theirs: Run): void {
  const ratio = ours.seconds / theirs.seconds;
  const target = REGRESSION_MAX;
  const times = `${ours.seconds.toFixed(1)} s, in ${LAST_RELEASE} ${theirs.seconds.toFixed(1)} s`;
  console.log(
    `${what}: ${times}: ${ratio.toFixed(2)} times the processor time (target: ≤ ${target})`,
  );
  console.log(JSON.stringify({ bench: 'folds', what, seconds: ours.seconds, ratio, target }));
  if (ours.answer === theirs.answer) return;
  console.log(`the answers differ:\n${ours.answer}\n${theirs.answer}`);
  process.exitCode = 1;
}
