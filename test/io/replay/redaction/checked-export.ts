/** Exports a log with `--redact` or `--no-secrets`, and checks all that a redacted export promises. */

import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { expect } from 'vitest';
import { exportCommand } from '../../../../src/io/cli/history/export.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { record, temporaryFolder } from '../../cli/recording.ts';
import { ask } from '../incident.ts';
import { replayOf } from './replayed.ts';

/** The histories put one of these marks into each text and each number that a redacted export must hide. */
const PRIVATE = /privat|7654321/i;
/** The texts of the histories that are no names: free text, addresses, keys, phone numbers and errors. */
const SECRET =
  /privat words|127\.0\.0\.1|7654321|privat-(?:key|link|id)|@example|\/\/privat|\/privat\.yml|privat:1|busy for privat|: privat"|"privat"/;

interface ExportSketch {
  /** The index of the first entry to export. */
  readonly from: number;
  readonly snapshotsAt?: readonly number[];
  /** Gives `--keep alertname,severity`. The export then has private texts, so nothing is searched for. */
  readonly keepsLabels?: boolean;
  /** Gives `--no-secrets` instead of `--redact`. */
  readonly keepsNames?: boolean;
}

/** Returns the decoded states and entries of the export. */
export async function checkExport(
  { log }: Pick<Scenario, 'log'>,
  { from, keepsLabels = false, keepsNames = false, snapshotsAt = [] }: ExportSketch,
): Promise<string> {
  const node = await temporaryFolder();
  const out = path.join(await temporaryFolder(), 'export');
  await record(node, { batches: log, snapshotsAt });
  const keep = keepsLabels ? ['--keep', 'alertname,severity'] : [];
  const how = keepsNames ? ['--no-secrets'] : ['--redact', ...keep];
  const flags = ['--from', String(from), ...how, '--out', out];
  const { code, talk } = await ask(exportCommand, node, ...flags);
  expect(code === 0 ? 'exported' : `from ${from}: ${talk}`).toBe('exported');

  const original = await replayOf(node, from);
  const redacted = await replayOf(out, from);
  expect(original.entries).toHaveLength(log.length - from + 1);
  for (const [i, entry] of original.entries.entries()) expect(redacted.entries[i]).toEqual(entry);
  expect(redacted.stories).toEqual(original.stories);

  const decoded = redacted.texts.join('\n');
  if (keepsLabels) return decoded;
  const texts = [...redacted.texts];
  for (const file of await readdir(out, { recursive: true, withFileTypes: true })) {
    if (file.isFile()) texts.push(await readFile(path.join(file.parentPath, file.name), 'latin1'));
  }
  expect(texts.flatMap((text) => leakIn(text, keepsNames ? SECRET : PRIVATE))).toEqual([]);
  return decoded;
}

/** Returns the first private text with its surroundings, or an empty list. */
function leakIn(text: string, mark: RegExp): readonly string[] {
  const at = text.search(mark);
  return at < 0 ? [] : [text.slice(Math.max(0, at - 80), at + 40)];
}
