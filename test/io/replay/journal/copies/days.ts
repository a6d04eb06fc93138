/** Journals of many days for the tests of copying. The files are valid, but their only items are random texts. */

import { randomBytes } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { DAY_MS } from '../../../../../src/io/base/lib/time/durations.ts';
import { backupFor } from '../../../../../src/io/daemon/app/journal/backups.ts';
import { FileWriter } from '../../../../../src/io/replay/journal/file-writer.ts';
import { JOURNAL_FORMAT, listJournal } from '../../../../../src/io/replay/journal/files.ts';
import type { Section } from '../../../../../src/io/replay/journal/sections.ts';
import { INITIAL_STATE } from '../../../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../../../../src/projections/fold/state/reducers.ts';
import { scratch } from '../../../../system/blackbox/program.ts';

export const CLUSTER = '5b9e3a52-0000-4000-8000-000000000001';
export const NOW = Date.now();

/** Returns a data directory with one file of ten entries for each day. The last file ends now. */
export async function journalOf(
  days: number,
  dayBytes = 100,
  section: Section = 'routine.ping',
): Promise<string> {
  const directory = await scratch();
  const endOf = (day: number) => ({
    index: 10 * day,
    at: NOW - (days - day) * DAY_MS,
    chain: 'ab',
  });
  for (let i = 0; i < days; i++) {
    const base = endOf(i);
    const reach = endOf(i + 1);
    const day = new Date(reach.at).toISOString().slice(0, 10);
    const head = {
      format: JOURNAL_FORMAT,
      clusterId: CLUSTER,
      leader: null,
      day,
      base,
      reach,
      bytes: 0,
    };
    const file = new FileWriter(path.join(directory, 'journal'), { ...head, detail: 'full' });
    const item = { ...reach, order: 0, tickAt: reach.at };
    file.add({
      ...item,
      section,
      json: `"${randomBytes(dayBytes).toString('base64')}"`,
    });
    await file.close(reach, { ...item, section: 'counts', json: '[10,0]' });
  }
  return directory;
}

export async function rangesIn(directory: string): Promise<readonly string[]> {
  const { files } = await listJournal([directory]);
  return files.map(({ base, reach }) => `${base.index + 1}-${reach.index}`);
}

export async function fileOfDay(directory: string, day: number): Promise<string> {
  const names = (await readdir(path.join(directory, 'journal'))).sort();
  return path.join(directory, 'journal', names[day] as string);
}

export function flipped(bytes: Uint8Array, at = bytes.length - 1): Buffer {
  return Buffer.from(bytes.with(at, (bytes[at] ?? 0) ^ 1));
}

export async function damageDay(directory: string, day: number): Promise<void> {
  const file = await fileOfDay(directory, day);
  await writeFile(file, flipped(await readFile(file)));
}

/** Returns the backup of an empty state at `index`, with the journal of `dataDirectory`. */
export function backupAt(dataDirectory: string, index: number): Promise<Buffer> {
  const view = {
    state: { ...INITIAL_STATE, reducers: { version: REDUCERS_MAX } },
    index,
    term: 1,
    at: NOW,
  };
  return buffer(
    Readable.from(backupFor(view, CLUSTER, { dataDirectory, flush: () => Promise.resolve() })),
  );
}
