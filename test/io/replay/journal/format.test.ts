/**
 * Journals that were written in format 1 stay readable. Each folder of `format-1` has the journal of the longest pinned
 * log in the file of that name. A folder `NAME.COMMIT` was written by that release, from a log of its own; the other
 * folders belong to logs of 575f8a6d. Never write these folders again.
 */

import { cpSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { verifyJournal } from '../../../../src/io/replay/verify/journal.ts';
import { LOGS, readLogs } from '../../../released/pinned-logs.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { ALL, answersOf, dropUnfired, recordingOf } from './journals.ts';

const PINNED = path.join(import.meta.dirname, 'format-1');

it.each(readdirSync(PINNED))('the pinned journal %s answers as a replay does', async (name) => {
  const [file, release = '575f8a6d'] = name.split('.');
  const logs = readLogs(path.join(LOGS, release, `${file}.msgpack.br`));
  const { entries } = logs.reduce((a, b) => (b.entries.length > a.entries.length ? b : a));
  const recorded = recordingOf(entries, [path.join(PINNED, name)]);

  expect(await verifyJournal(recorded, true)).toMatchObject({
    comparedEntries: entries.length,
    damages: [],
    differences: [],
  });
  expect(await answersOf(recorded, ALL)).toEqual(await answersOf(recordingOf(entries), ALL));

  // Retention can drop the breaches of such a journal too.
  const copy = await temporaryFolder();
  cpSync(path.join(PINNED, name), copy, { recursive: true });
  await dropUnfired(copy);
  expect(await verifyJournal(recordingOf(entries, [copy]), true)).toMatchObject({
    comparedEntries: entries.length,
    damages: [],
    differences: [],
  });
});
