/** On the logs of every release, `tocsin replay` prints the same timeline from the journal as from a fold of the log. */

import path from 'node:path';
import { it } from 'vitest';
import { expectSameTimelines } from '../io/replay/journal/same-timeline.ts';
import { SEED } from '../support/seed.ts';
import { sampled, thorough } from '../support/thorough.ts';
import { foldWithoutFreezing } from '../system/blackbox/in-process.ts';
import { LOGS, pinnedFiles, readLogs } from './pinned-logs.ts';

/** The short form leaves out the runs of the simulator, which take long. */
const FILES = pinnedFiles().filter((file) => thorough(true, !file.includes('/sim-')));

it.each(sampled(FILES, 24))('the journal of %s has the timeline of its log', async (file) => {
  foldWithoutFreezing();
  const logs = readLogs(path.join(LOGS, file));
  // All logs of all files would take an hour, so the seed chooses some logs of each file.
  for (let seed = SEED; seed < SEED + thorough(2, 1); seed++) {
    const { entries, title } = logs[seed % logs.length]!;
    await expectSameTimelines(entries, { title, seed: seed + entries.length, questions: 4 });
  }
});
