/**
 * Real data directories for the tools: the log of a scenario written by the log, snapshots of its
 * states written by the snapshot store, on a real disk.
 */

import { cpSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Writable } from 'node:stream';
import { beforeAll, onTestFinished } from 'vitest';
import { toLogEntry } from '../../../src/io/daemon/node/consensus/entries.ts';
import { hex } from '../../../src/io/daemon/node/storage/restore.ts';
import { brotliCompressor } from '../../../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { createRealDisk } from '../../../src/io/storage/disk/real-disk.ts';
import { openSnapshotStore } from '../../../src/io/storage/snapshots/open.ts';
import { packBySeries as packSegment } from '../../../src/log/by-series/encode.ts';
import { decodeBatch } from '../../../src/log/codec.ts';
import type { Disk, DiskFile, Repacked } from '../../../src/log/disk.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import type { Log } from '../../../src/log/log.ts';
import { openLog } from '../../../src/log/open-log.ts';
import { unpack } from '../../../src/log/packed.ts';
import { decodeHeader } from '../../../src/log/segment-header.ts';
import { scanSegment } from '../../../src/log/segment.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { reducerVersionOf } from '../../../src/projections/fold/state/reducers.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { EMPTY_CONFIG, encodeConfState } from '../../../src/raft/confchange.ts';

export async function temporaryFolder(): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-cli-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

/**
 * Lets tests share a costly folder. The returned function calls `write` only the first time, and gives each caller its
 * own copy of the folder. Call `copiesOf` outside of a test.
 */
export function copiesOf(write: (folder: string) => Promise<unknown>): () => Promise<string> {
  let original = '';
  let written: Promise<unknown> | undefined;
  beforeAll(async () => {
    original = await mkdtemp(path.join(tmpdir(), 'tocsin-cli-'));
    return () => rm(original, { recursive: true, force: true });
  });
  return async () => {
    await (written ??= write(original));
    const copy = await temporaryFolder();
    cpSync(original, copy, { recursive: true });
    return copy;
  };
}

interface RecordingSketch {
  /** Encoded batches: the entry at index 1 first. */
  readonly batches: readonly Uint8Array[];
  /** Indexes at which a snapshot is taken. */
  readonly snapshotsAt?: readonly number[];
  /** Indexes at which the log has a change of the membership in place of the batch. */
  readonly membershipAt?: readonly number[];
  readonly segmentBytesMax?: number;
  readonly clusterId?: string;
  /** Takes the log instead of the directory. */
  readonly logDisk?: Disk;
  /** The reducer version that the snapshots record. The default is the version of the state. */
  readonly reducerVersion?: number;
  /** States to store instead of the real one at an index, as a wrong fold would. */
  readonly disturb?: (state: State, index: number) => State;
}

/** Writes a data directory; the log is left open for the test to prune or grow. */
export async function record(folder: string, sketch: RecordingSketch): Promise<Log> {
  const { batches, snapshotsAt = [], disturb = (state) => state } = sketch;
  const log = await logIn(folder, sketch);
  const opened = await openSnapshotStore({ folder: path.join(folder, 'snapshots') });
  if (!opened.ok) throw new Error(opened.message);
  const projection = new Projection(INITIAL_STATE);
  let waiting: LogEntry[] = [];
  const append = async (): Promise<void> => {
    await log.append({ entries: waiting });
    waiting = [];
  };
  for (const [i, data] of batches.entries()) {
    const index = i + 1;
    const isMembership = sketch.membershipAt?.includes(index) === true;
    const confState = { ...EMPTY_CONFIG, voters: [log.identity.nodeId] };
    waiting.push(
      isMembership
        ? toLogEntry({ term: 1, index, type: 'config', data: encodeConfState(confState) })
        : { term: 1, index, type: 1, data },
    );
    // An append never spans segments, so small segments need small appends.
    if (sketch.segmentBytesMax !== undefined) await append();
    if (snapshotsAt.every((each) => each < index)) continue;
    const batch = decodeBatch(data);
    if (!isMembership) projection.apply(index, batch);
    // So the snapshots come from a fold that copies every window.
    const state = projection.keep();
    if (!snapshotsAt.includes(index)) continue;
    if (waiting.length > 0) await append();
    const chain = await log.chainAt(index);
    if (chain === undefined) throw new Error(`no chain at ${index}`);
    await opened.store.save(disturb(state, index), {
      reducerVersion: sketch.reducerVersion ?? reducerVersionOf(state),
      clusterId: log.identity.clusterId,
      index,
      term: 1,
      at: batch.at,
      chain: hex(chain),
      config: { index: 0, confState },
    });
  }
  if (waiting.length > 0) await append();
  await opened.store.close();
  return log;
}

/** A real directory whose syncs do nothing. Syncs are costly, and no recording has to survive a crash of the machine. */
async function diskWithoutSyncs(directory: string): Promise<Disk> {
  const disk = await createRealDisk({ directory });
  const sync = (): Promise<void> => Promise.resolve();
  const withoutSync = (file: DiskFile): DiskFile => Object.assign(file, { sync });
  return {
    ...disk,
    open: (name) => disk.open(name).then(withoutSync),
    create: (name) => disk.create(name).then(withoutSync),
    syncDirectory: sync,
  };
}

async function logIn(
  folder: string,
  { segmentBytesMax, clusterId = 'cluster', logDisk }: RecordingSketch,
): Promise<Log> {
  const disk = logDisk ?? (await diskWithoutSyncs(path.join(folder, 'log')));
  const result = await openLog(
    {
      clusterId,
      nodeId: 'node-1',
      create: true,
      ...(segmentBytesMax === undefined ? {} : { segmentBytesMax }),
    },
    { disk, ...CODEC, repack: repackAnySize },
  );
  if (!result.ok) throw new Error(result.refusal.message);
  const { log } = result;
  onTestFinished(() => log.close());
  return log;
}

const CODEC = { digest: nodeDigest, compressor: brotliCompressor };

/** Packs a segment by series even if that makes it larger, as it does with the small segments of tests. */
async function repackAnySize(file: Uint8Array): Promise<Repacked> {
  const decoded = decodeHeader(file, nodeDigest);
  const { image } = await unpack(file, CODEC);
  if (!decoded.ok) throw new Error(decoded.what);
  const { header } = decoded;
  const scan = await scanSegment(image, header, CODEC);
  return { outcome: 'repacked', bytes: await packSegment({ header, image, scan }, CODEC) };
}

/** Compresses the closed segments, and packs the chosen segments by series. Returns the names of the files by series. */
export async function packBySeries(
  log: Log,
  isChosen: (sequence: number) => boolean = () => true,
): Promise<readonly string[]> {
  await log.compressClosed();
  for (const { sequence } of log.segments()) if (isChosen(sequence)) await log.repack(sequence);
  return log.segments().flatMap(({ file, isBySeries }) => (isBySeries ? [file] : []));
}

/** Changes one byte in the middle of the nth segment; returns the name of its file. */
export async function flipByte(folder: string, nth: number): Promise<string> {
  const names = (await readdir(folder)).filter((name) => name.endsWith('.log')).sort();
  const name = names[nth];
  if (name === undefined) throw new Error(`there are only ${names.length} segments`);
  const bytes = await readFile(path.join(folder, name));
  const middle = Math.floor(bytes.length / 2);
  bytes.writeUInt8(bytes.readUInt8(middle) ^ 0x10, middle);
  await writeFile(path.join(folder, name), bytes);
  return name;
}

/** A stream that records what is written to it. */
export class Captured extends Writable {
  readonly isTTY: boolean;
  text = '';

  constructor({ isTTY = false } = {}) {
    super({ decodeStrings: false });
    this.isTTY = isTTY;
  }

  get lines(): readonly string[] {
    return this.text.split('\n').slice(0, -1);
  }

  override _write(chunk: string, _encoding: string, done: () => void): void {
    this.text += chunk;
    done();
  }
}

/** A reader that reads one chunk and closes the stream, as `head` does. */
export class Leaving extends Writable {
  pieces = 0;

  override _write(_chunk: unknown, _encoding: string, done: (error?: Error) => void): void {
    this.pieces++;
    done(this.pieces > 1 ? Object.assign(new Error('write EPIPE'), { code: 'EPIPE' }) : undefined);
  }
}
