/**
 * On the logs of every release, each tool gives the same answer from the journal as from a replay. The long form takes
 * half of the files here, and the other half in `journal.long.test.ts`.
 */

import path from 'node:path';
import { it } from 'vitest';
import { temporaryFolder } from '../io/cli/recording.ts';
import { sampled, thorough } from '../support/thorough.ts';
import { compare, halfOfFiles, testJournalsOf } from './journal-comparison.ts';
import { LOGS, pinnedFiles, readLogs } from './pinned-logs.ts';

/** The short form leaves out the logs of single guards, and the runs of the simulator, which take long. */
const CANDIDATES = pinnedFiles().filter((file) => !/\/(without|sim)-/.test(file));

/** The area of a file is the first word of its name, such as `heartbeats`. */
const areaOf = (file: string) => path.basename(file).split('-')[0];

/** The short form takes the first file of each area, and every eighth file after it. */
const SAMPLE = [...new Set(CANDIDATES.map(areaOf))].flatMap((area) =>
  sampled(
    CANDIDATES.filter((file) => areaOf(file) === area),
    8,
  ),
);

testJournalsOf(thorough(halfOfFiles(0), SAMPLE));

it('a message counts as failed once if a tick waits for it between two failed attempts', async () => {
  const logs = readLogs(path.join(LOGS, '5502540/notifications-delivery.msgpack.br'));
  const log = logs.find(({ title }) => title.includes('if only the start arrived'));
  await compare(log!, await temporaryFolder());
});
