/**
 * Exports a range of the log as a small data directory, which holds the state before the range and the entries of the
 * range.
 *
 * The export has every entry of the range, or it fails. Without redaction it has the same hash chain and the same state
 * roots as the cluster, so `tocsin verify` accepts both as copies of one log.
 */

import { decodeBatch } from '#log/codec.ts';
import { GENESIS, type LogEntry } from '#log/entry.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { KeptState } from '#state/state.ts';
import { PageHashes, rootOf } from '#storage/snapshots/root.ts';
import { stateAt } from '../reader/state-at.ts';
import { firstEntryIn } from '../recording/first-entry.ts';
import { COMMANDS, Fold } from '../recording/fold.ts';
import { leaderAt } from '../recording/leader-at.ts';
import type { Point, Range } from '../recording/point.ts';
import { entryUpTo } from '../recording/range.ts';
import { recordedState, type ManifestHead, type Recording } from '../recording/recording.ts';
import { NotExported } from './not-exported.ts';
import type { Redaction } from './redact/redaction.ts';
import { StoreWriter, type Beginning } from './store-writer.ts';

export interface Exported {
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** The indexes of the cluster's snapshots whose state the export could not reproduce by folding the log. */
  readonly differing: readonly number[];
}

export interface ExportOptions {
  readonly range: Range;
  /** The folder to write to. It must be empty. */
  readonly folder: string;
  readonly build: string;
  /** Replaces private names and strings. If it is null, every entry is copied unchanged. */
  readonly redaction: Redaction | null;
  readonly onProgress: (index: number) => void;
}

/** Writes the export. Throws {@link NotExported}, or an error of the file system. */
export async function exportRange(
  recording: Recording,
  { build, folder, onProgress, range, redaction }: ExportOptions,
): Promise<Exported> {
  const { first, last } = await boundsOf(recording, range);
  const beginning = await beginningOf(recording, first);
  const isRedacted = redaction !== null;
  const clusterId = isRedacted ? 'redacted' : (recording.clusterId ?? 'unknown');
  const bounds = { from: first, to: last };
  if (isRedacted) await learn(recording, { beginning, bounds, redaction });
  const start = isRedacted ? redactedBeginning(beginning, redaction) : beginning;
  const writer = await StoreWriter.open({ clusterId, folder }, start);
  try {
    const copy = isRedacted
      ? new RedactedCopy(redaction, writer)
      : new Copy(recording, writer, beginning);
    for await (const entry of entriesOf(recording, bounds)) {
      await copy.take(entry);
      onProgress(entry.index);
    }
    const differing = await copy.end();
    const keepsNames = redaction?.keepsNames === true;
    const leader =
      isRedacted && !keepsNames ? undefined : ((await leaderAt(recording, first)) ?? undefined);
    const about = { firstIndex: first, lastIndex: last, clusterId, leader, build };
    await writer.close({
      schema: 'tocsin.export/1',
      ...about,
      isRedacted,
      ...(keepsNames && { keepsNames }),
    });
    return { firstIndex: first, lastIndex: last, differing };
  } catch (error) {
    await writer.abandon();
    throw error;
  }
}

interface Learning {
  readonly beginning: Beginning;
  readonly bounds: { readonly from: number; readonly to: number };
  readonly redaction: Redaction;
}

/**
 * The first pass of a redacted export, which collects every name in the range. A pattern is redacted as the list of the
 * names that it matches, so all names must be known before anything is written.
 */
async function learn(
  recording: Recording,
  { beginning: { previous, state }, bounds, redaction }: Learning,
): Promise<void> {
  const fold = new Fold();
  fold.resumeFrom(previous.index, state ?? INITIAL_STATE);
  redaction.learnState(state ?? INITIAL_STATE);
  for await (const entry of entriesOf(recording, bounds)) {
    const folded = fold.entry(entry);
    if (folded !== null) redaction.learn(folded);
  }
}

/**
 * Returns the redacted start of the export. The hash chain starts afresh, because the original chain hashes unredacted
 * entries.
 */
function redactedBeginning({ at, previous, state }: Beginning, redaction: Redaction): Beginning {
  const redacted = redaction.begin(state ?? INITIAL_STATE, previous.index);
  const point = { ...previous, chain: GENESIS.chain };
  return { previous: point, state: state === null ? null : redacted, at };
}

class RedactedCopy {
  readonly #redaction: Redaction;
  readonly #writer: StoreWriter;
  #at = 0;

  constructor(redaction: Redaction, writer: StoreWriter) {
    this.#redaction = redaction;
    this.#writer = writer;
  }

  async take(entry: LogEntry): Promise<void> {
    await this.#writer.append(this.#redaction.entry(entry));
    if (entry.type === COMMANDS) this.#at = decodeBatch(entry.data).at;
  }

  async end(): Promise<readonly number[]> {
    const state = this.#redaction.keep();
    if (state !== null) await this.#writer.snapshot(state, this.#at);
    return [];
  }
}

/**
 * Copies entries unchanged. It also folds them, to write a snapshot wherever the cluster took one, and another at the
 * end.
 */
class Copy {
  readonly #fold = new Fold();
  readonly #hashes = new PageHashes();
  readonly #recorded: ReadonlyMap<number, ManifestHead>;
  readonly #writer: StoreWriter;
  readonly #differing: number[] = [];
  #savedAt = 0;

  constructor(recording: Recording, writer: StoreWriter, { previous, state }: Beginning) {
    this.#recorded = new Map(recording.manifests.map((manifest) => [manifest.index, manifest]));
    this.#writer = writer;
    this.#fold.resumeFrom(previous.index, state ?? INITIAL_STATE);
  }

  async take(entry: LogEntry): Promise<void> {
    await this.#writer.append(entry);
    try {
      this.#fold.entry(entry);
    } catch {
      // An entry that this build cannot fold, such as one from a newer build, is still copied. No snapshot can be
      // written after it.
      return;
    }
    const recorded = this.#recorded.get(entry.index);
    const state = recorded && this.#fold.keep();
    if (recorded === undefined || !state) return;
    const { reducerVersion, root } = recorded;
    if (rootOf(state, this.#hashes, reducerVersion) === root) {
      await this.#writer.snapshot(state, this.#fold.tally.lastAt, reducerVersion);
      this.#savedAt = entry.index;
    } else {
      this.#differing.push(entry.index);
    }
  }

  async end(): Promise<readonly number[]> {
    const state = this.#fold.keep();
    const { tally } = this.#fold;
    if (state !== null && tally.lastIndex > this.#savedAt) {
      await this.#writer.snapshot(state, tally.lastAt);
    }
    return this.#differing;
  }
}

async function* entriesOf(
  recording: Recording,
  range: { readonly from: number; readonly to: number },
): AsyncGenerator<LogEntry> {
  let next = range.from;
  for await (const item of recording.read(range)) {
    if (item.kind !== 'entry') continue;
    if (item.entry.index !== next) throw missing(next, item.entry.index - 1);
    next++;
    yield item.entry;
  }
  if (next <= range.to) throw missing(next, range.to);
}

function missing(from: number, to: number): NotExported {
  return new NotExported(
    `${from === to ? `entry ${from} is` : `entries ${from} to ${to} are`} missing or damaged: name the directories of other members, too, ` +
      'separated by commas, or a range without them',
  );
}

/** Returns the indexes of the first and the last entry of a range. */
async function boundsOf(
  recording: Recording,
  { from, to }: Range,
): Promise<{ readonly first: number; readonly last: number }> {
  const begins = recording.segments[0] ?? 1;
  const before = from === null ? null : await entryBefore(recording, from);
  const first = Math.max(begins, from?.kind === 'index' ? from.index : (before ?? 0) + 1);
  const end = await entryUpTo(recording, to ?? { kind: 'index', index: Number.MAX_SAFE_INTEGER });
  if (end === null || end.index < first) throw new NotExported('the range contains no log entries');
  return { first, last: end.index };
}

/** Returns the index of the last entry before a point, or null if there is no such entry. */
async function entryBefore(recording: Recording, from: Point): Promise<number | null> {
  if (from.kind === 'index') return from.index - 1;
  return (await entryUpTo(recording, { kind: 'time', at: from.at - 1 }))?.index ?? null;
}

async function beginningOf(recording: Recording, first: number): Promise<Beginning> {
  if (first === 1) return { previous: GENESIS, state: null, at: 0 };
  const manifest = recording.manifests.find(({ index }) => index === first - 1);
  if (manifest !== undefined) {
    const state = await recordedState(recording, manifest, new PageHashes());
    const { at, chain, index, term } = manifest;
    const previous = { index, term, chain: Buffer.from(chain, 'hex') };
    if (typeof state !== 'string') return { previous, state, at };
  }
  const previous = await firstEntryIn(recording, { from: first - 1, to: first - 1 });
  const found =
    previous === null ? null : await stateAt(recording, { kind: 'index', index: first - 1 });
  if (previous !== null && found !== null) return { previous, ...timed(found) };
  const known = recording.manifests.find(({ index }) => index >= first);
  const hint = known === undefined ? '' : ` (hint: --from ${known.index + 1} begins where it is)`;
  throw new NotExported(`the state before entry ${first} is not known${hint}`);
}

function timed({ at, state }: { readonly at: number; readonly state: KeptState }) {
  return { at, state };
}
