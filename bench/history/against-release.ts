/** Compares the processor time of the list of incidents and of the review with the last release. */

import { execFileSync } from 'node:child_process';
import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { backupFor } from '../../src/io/daemon/app/journal/backups.ts';
import { listJournal } from '../../src/io/replay/journal/files.ts';
import type { Installation } from '../../src/io/tools/sample/installation.ts';
import { INITIAL_STATE } from '../../src/projections/fold/state/initial.ts';
import { buildFromGit, LAST_RELEASE, RELEASES } from '../../test/released/from-git.ts';
import { inScratch, percentile, progress } from '../cluster/process.ts';
import { askNode } from './costs.ts';
import { incidentQuestions, type RouteQuestion } from './questions.ts';
import { withNode, type RunningNode } from './running-node.ts';

export interface Compared {
  readonly what: string;
  /** The median processor seconds of this build and of the release. NaN if an answer was wrong. */
  readonly ours: number;
  readonly theirs: number;
}

/** Runs a node of each build on its own copy, and asks them in turns. Returns nothing if git lacks the release. */
export async function comparedWithRelease(
  cached: Installation,
  rounds: number,
): Promise<readonly Compared[]> {
  const main = await inScratch((folder) => buildFromGit(process.cwd(), LAST_RELEASE, () => folder));
  if (main === null) {
    progress(`skipped: the git history of this checkout lacks ${LAST_RELEASE}`);
    return [];
  }
  return inScratch(async (folder) => {
    await backUpJournal(cached, `${folder}/backup`);
    const restored = (name: string): Installation => {
      const dataDir = `${folder}/${name}`;
      execFileSync(process.execPath, [main, 'restore', `${folder}/backup`, dataDir], {
        stdio: 'pipe',
      });
      return { ...cached, folder, dataDir };
    };
    const questions = incidentQuestions(cached.ledger);
    return withNode(restored('ours'), (ours) =>
      withNode(restored('theirs'), (theirs) => compare(ours, theirs, questions, rounds), { main }),
    );
  });
}

/** Writes a backup with the installation's journal and an empty state, because the release cannot read a newer state. */
async function backUpJournal({ dataDir, ledger }: Installation, file: string): Promise<void> {
  const newest = (await listJournal([dataDir])).files.at(-1);
  if (newest === undefined) throw new Error(`${dataDir} has no journal`);
  const reducers = { ...INITIAL_STATE.reducers, version: RELEASES[LAST_RELEASE].reducers };
  const view = {
    state: { ...INITIAL_STATE, reducers },
    index: newest.reach.index,
    term: 1,
    at: ledger.endsAt,
  };
  const journal = { dataDirectory: dataDir, flush: () => Promise.resolve() };
  await pipeline(backupFor(view, newest.clusterId, journal), createWriteStream(file));
}

async function compare(
  ours: RunningNode,
  theirs: RunningNode,
  questions: readonly RouteQuestion[],
  rounds: number,
): Promise<readonly Compared[]> {
  const rows: Compared[] = [];
  for (const question of questions) {
    progress(question.what);
    // Without this parameter, release 0.7.0 counts firings.
    const path = `${question.path}&by=incident`;
    const secondsOf = async (node: RunningNode): Promise<number> => {
      const { failure, seconds, text } = await askNode(node, { path });
      return failure === null && question.shows.every((each) => text.includes(each))
        ? seconds
        : NaN;
    };
    const times = { ours: [] as number[], theirs: [] as number[] };
    for (let round = 0; round <= rounds; round++) {
      times.theirs.push(await secondsOf(theirs));
      times.ours.push(await secondsOf(ours));
    }
    // The first round only warms the nodes up.
    const median = ([, ...all]: readonly number[]): number =>
      all.some(Number.isNaN) ? NaN : percentile(all, 0.5);
    rows.push({ what: question.what, ours: median(times.ours), theirs: median(times.theirs) });
  }
  return rows;
}
