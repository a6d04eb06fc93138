/** The history tools read a member's copies of the older log together with its own log. */

import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { replay } from '../../../src/io/cli/history/replay.ts';
import { exportRange } from '../../../src/io/replay/export/export.ts';
import { stateAt } from '../../../src/io/replay/reader/state-at.ts';
import { copiesIn, OLDER_LOG_FOLDER } from '../../../src/io/replay/recording/older-log.ts';
import { openOwnRecording, openRecording } from '../../../src/io/replay/recording/recording.ts';
import { decodeBatch } from '../../../src/log/codec.ts';
import { stagedIncident } from '../../support/staged-incident.ts';
import { inProcess } from '../../system/blackbox/in-process.ts';
import { Captured, copiesOf, flipByte, record } from '../cli/recording.ts';

const { log: LOG } = stagedIncident();
const index = (value: number) => ({ kind: 'index', index: value }) as const;

async function opened(directory: string, open = openRecording) {
  const result = await open(directory);
  if (!result.ok) throw new Error(result.message);
  return result.recording;
}

async function exportInto(folder: string, source: string, from: number, to: number) {
  await mkdir(folder, { recursive: true });
  const recording = await opened(source);
  const range = { from: index(from), to: index(to) };
  await exportRange(recording, { range, folder, build: '', redaction: null, onProgress() {} });
  await recording.close();
}

const oldMember = copiesOf(async (folder) => {
  const log = await record(folder, {
    batches: LOG,
    snapshotsAt: [30, 200, 400],
    segmentBytesMax: 20_000,
  });
  await log.close();
});

const youngMember = copiesOf(async (folder) => {
  await exportInto(folder, await oldMember(), 301, LOG.length);
  await rm(path.join(folder, 'export.json'));
});

/** Returns a member with the whole log, and a member whose own log begins at entry 301 and who has these copies. */
async function members(...copies: readonly (readonly [from: number, to: number])[]) {
  const old = await oldMember();
  const young = await youngMember();
  const copy = (name: string) => path.join(young, OLDER_LOG_FOLDER, name);
  for (const [from, to] of copies) await exportInto(copy(`${from}-${to}`), old, from, to);
  return { old, young, copy };
}

async function replayed(directory: string, from: number | null = null) {
  const stdout = new Captured();
  const stderr = new Captured();
  const range = { from: from === null ? null : index(from), to: null };
  const args = { ...range, alert: null, format: 'jsonl', color: false } as const;
  const code = await replay({ directory, ...args }, { stdout, stderr });
  return { code, events: stdout.lines.slice(0, -1), talk: stderr.text };
}

describe('copies of the older log', () => {
  it('give the replay of the member that had the whole log, although they overlap', async () => {
    const { old, young } = await members([1, 120], [101, 250], [251, 320]);
    for (const from of [null, 110, 260]) {
      const { code, events } = await replayed(young, from);
      expect(events).toEqual((await replayed(old, from)).events);
      expect(code).toBe(0);
    }
    expect((await replayed(young)).talk).toMatch(/; ([6-9]) of \1 root hashes match/);
  });

  it('are reached by tocsin snapshot', async () => {
    const { old, young } = await members([1, 120], [121, 320]);
    const snapshot = async (subcommand: string, ...args: readonly string[]) =>
      (await inProcess('snapshot', subcommand, ...args)).stdout;
    expect(await snapshot('ls', young)).toMatch(/^30 .* good$/m);
    const time = new Date(decodeBatch(LOG[150] as Uint8Array).at).toISOString();
    expect(await snapshot('show', young, time)).toBe(await snapshot('show', old, time));
    const changes = await snapshot('diff', young, '30', time);
    expect(changes).toContain('rows differ');
    expect(changes).toBe(await snapshot('diff', old, '30', time));
  });

  it('give no state for a point in a hole between two copies', async () => {
    const { old, young } = await members([1, 120], [201, 300]);
    const timeOf = (entry: number) =>
      new Date(decodeBatch(LOG[entry - 1] as Uint8Array).at).toISOString();
    for (const point of ['150', timeOf(150)]) {
      const { code, stderr } = await inProcess('snapshot', 'show', young, point);
      expect(stderr).toContain(`the state at ${point} is not known`);
      expect(code).toBe(3);
    }
    const rootAt = async (directory: string, entry: number) => {
      const recording = await opened(directory);
      return (await stateAt(recording, index(entry)).finally(() => recording.close()))?.root;
    };
    for (const entry of [120, 200, 201])
      expect(await rootAt(young, entry)).toBe(await rootAt(old, entry));
  });

  it('can be loaded by segment, and are no part of the own log', async () => {
    const { young } = await members([101, 250], [251, 320]);
    const joined = await opened(young);
    const own = await opened(young, openOwnRecording);
    expect([joined.segments, own.segments]).toEqual([[101, 251, 301], [301]]);
    const indexes: number[] = [];
    (await joined.load({ from: 251, to: 300 }))?.((entry) => indexes.push(entry.index));
    expect([indexes[0], indexes.at(-1)]).toEqual([251, 300]);
    await Promise.all([joined.close(), own.close()]);
  });

  it('are ignored while they are unfinished, and if they belong to another cluster', async () => {
    const { copy, young } = await members([1, 100], [101, 200], [201, 300]);
    await rename(copy('1-100'), copy('1-100.partial'));
    const file = path.join(copy('101-200'), 'export.json');
    const note = JSON.parse(await readFile(file, 'utf8')) as object;
    await writeFile(file, JSON.stringify({ ...note, clusterId: 'another' }));
    expect(await copiesIn(young)).toHaveLength(2);
    const recording = await opened(young);
    expect(recording.segments).toEqual([201, 301]);
    await recording.close();
  });

  it('name a damaged file, which a range after that copy never reads', async () => {
    const { copy, old, young } = await members([1, 200], [201, 300]);
    await flipByte(path.join(copy('1-200'), 'log'), 0);
    const { code, talk } = await replayed(young);
    expect(talk).toContain(`damaged: ${young}/log/../older-log/1-200/log/`);
    expect(code).toBe(5);
    expect((await replayed(young, 302)).code).toBe(0);
    expect((await replayed(`${young},${old}`)).events).toEqual((await replayed(old)).events);
  });

  it('leave an unknown part if retention deletes one while a tool reads', async () => {
    const { copy, young } = await members([1, 200], [201, 300]);
    const recording = await opened(young);
    await rm(copy('1-200'), { recursive: true });
    const { value } = await recording.read({}).next();
    expect(value).toMatchObject({ entry: { index: 201 } });
    await recording.close();
  });
});
