/**
 * Implements the log with one queue of appends, one active segment, and background maintenance.
 *
 * Appends that arrive during a sync share the next sync. After a failed append the contents of the disk are unknown, so
 * every later append is refused with the same LogFailed. If compressing, packing or deleting a closed segment fails,
 * only that call rejects, because the segment is still whole.
 */

import { ActiveSegment } from './active-segment.ts';
import { AppendQueue, contentOf, type RenewedAs, type Waiting } from './append-queue.ts';
import { appendBytes, checkAppend, cutsLog, type Append, type Expected } from './append.ts';
import {
  describeSegments,
  entriesOf,
  findSegment,
  itemAt,
  lastIndexes,
  loadClosed,
  missingFile,
  pointAt,
  type LoadedSegment,
  type SegmentRef,
} from './closed-segment.ts';
import { compressing, repackedFile, writePacked, writeRepacked } from './compression.ts';
import { LogDamaged, LogFailed } from './damage.ts';
import type { LogModules, Repacked } from './disk.ts';
import type { DurableMark, DurablePosition } from './durable-mark.ts';
import type { HardState, LogEntry, LogIdentity, LogPoint, TermRun } from './entry.ts';
import { listFormer, retireSegments, type FormerSegment } from './former-segments.ts';
import type { Tail } from './group.ts';
import { checkMarkRises, checkSegments, checkSuffix } from './invariants.ts';
import type { CompressionReport, Log, SegmentInfo } from './log.ts';
import type { QuarantinedFile } from './quarantine.ts';
import type { OpenedLog } from './recovery.ts';
import { createSegment, removeSegments } from './segment-file.ts';
import { HEADER_BYTES, type SegmentHeader } from './segment-header.ts';
import { noteTerm } from './segment.ts';
import { isSameVote, writeVoteRecord, type Vote } from './vote-record.ts';

export class SegmentedLog implements Log {
  #identity: LogIdentity;
  readonly quarantined: readonly QuarantinedFile[];
  readonly #segmentBytesMax: number;
  readonly #modules: LogModules;
  readonly #mark: DurableMark;
  /** The segments in the order of writing. The last is the active segment. */
  #segments: SegmentRef[];
  #active: ActiveSegment;
  #tail: Tail;
  /** The term and vote in the vote record. */
  #vote: Vote;
  /** Terms are known for the entries after this point. */
  #base: LogPoint;
  #runs: TermRun[];
  #expected: Expected;
  readonly #queue = new AppendQueue();
  #isWriting = false;
  #writing: Promise<void> = Promise.resolve();
  /** The position in the durable mark, once this process has written it. */
  #marked: DurablePosition | undefined;
  #isMarking = false;
  #marking: Promise<void> = Promise.resolve();
  /** Serializes pruning, compression and the removal of segments. */
  #upkeep: Promise<unknown> = Promise.resolve();
  /** The closed segment that was read last. A follower that catches up reads a segment in many small pieces. */
  #loaded: LoadedSegment | undefined;
  #failure: LogFailed | undefined;
  #isClosed = false;

  constructor(
    recovered: OpenedLog,
    options: LogIdentity & {
      readonly segmentBytesMax: number;
      readonly quarantined: readonly QuarantinedFile[];
    },
    modules: LogModules,
  ) {
    const { segments, active, tail, base, runs, mark, vote } = recovered;
    this.#identity = { clusterId: options.clusterId, nodeId: options.nodeId };
    this.quarantined = options.quarantined;
    this.#segmentBytesMax = options.segmentBytesMax;
    this.#modules = modules;
    this.#segments = [...segments];
    this.#active = new ActiveSegment(active.header, active, modules.digest);
    this.#tail = tail;
    this.#vote = vote;
    this.#base = base;
    this.#runs = runs;
    this.#expected = tail;
    this.#mark = mark;
    this.#checkInvariants();
  }

  get identity(): LogIdentity {
    return this.#identity;
  }

  get firstIndex(): number {
    return (this.#segments[0]?.header.previous.index ?? this.#tail.index) + 1;
  }

  get isPruned(): boolean {
    const begunBy = this.#segments[0]?.header.begunBy;
    return begunBy === 'rotation' || begunBy === 'conflict';
  }

  get lastIndex(): number {
    return this.#tail.index;
  }

  get lastTerm(): number {
    return this.#tail.term;
  }

  get lastChain(): Uint8Array {
    return this.#tail.chain.slice();
  }

  get hardState(): HardState {
    return this.#tail.hardState;
  }

  get isHealing(): boolean {
    return this.#active.header.isHealing;
  }

  get failure(): LogFailed | undefined {
    return this.#failure;
  }

  async append(append: Append): Promise<void> {
    this.#checkOpen();
    this.#expected = checkAppend(append, this.#expected);
    await this.#enqueue(append);
  }

  async markHealed(): Promise<void> {
    this.#checkOpen();
    await this.#enqueue({ entries: [] }, { renewedAs: { ...this.#identity, isHealing: false } });
  }

  async markHealing(): Promise<void> {
    this.#checkOpen();
    await this.#enqueue({ entries: [] }, { renewedAs: { ...this.#identity, isHealing: true } });
  }

  async beginEpoch(clusterId: string): Promise<void> {
    this.#checkOpen();
    await this.#enqueue({ entries: [] }, { renewedAs: { clusterId, isHealing: false } });
  }

  async *read(from: number, to: number): AsyncGenerator<LogEntry, void, undefined> {
    for (let index = from; index <= Math.min(to, this.lastIndex);) {
      if (index < this.firstIndex) throw new RangeError(`entry ${index} is no longer kept`);
      const position = findSegment(this.#segments, index);
      const upTo = Math.min(to, itemAt(this.#lastIndexes(), position));
      const entries =
        position === this.#segments.length - 1
          ? await this.#active.read(index, upTo)
          : entriesOf(await this.#load(position), index, upTo);
      for (const entry of entries) {
        yield entry;
        index = entry.index + 1;
      }
    }
  }

  termAt(index: number): number | undefined {
    if (index === this.#base.index) return this.#base.term;
    if (index < this.#base.index || index > this.lastIndex) return undefined;
    return this.#runs.findLast((run) => run.from <= index)?.term;
  }

  termRuns(): readonly TermRun[] {
    return [...this.#runs];
  }

  async chainAt(index: number): Promise<Uint8Array | undefined> {
    if (index < this.firstIndex - 1 || index > this.lastIndex) return undefined;
    if (index === this.lastIndex) return this.lastChain;
    // Prefer the next segment's header, which has the same hash, because a segment that ends at `index` may be damaged.
    const position = Math.max(0, findSegment(this.#segments, index + 1));
    const { previous } = this.#segments[position]?.header ?? this.#active.header;
    if (previous.index === index) return previous.chain.slice();
    if (position === this.#segments.length - 1) return this.#active.chainAt(index);
    return pointAt(await this.#load(position), index).chain.slice();
  }

  segments(): readonly SegmentInfo[] {
    return describeSegments(this.#segments, this.#lastIndexes(), this.#active.end);
  }

  formerSegments(): Promise<readonly FormerSegment[]> {
    return this.#takeTurn(() => listFormer(this.#modules.disk));
  }

  get bytes(): number {
    return this.#segments.slice(0, -1).reduce((sum, { bytes }) => sum + bytes, this.#active.end);
  }

  async prune(beforeIndex: number): Promise<number> {
    return this.#takeTurn(async () => {
      const lasts = this.#lastIndexes();
      const closed = this.#segments.slice(0, -1);
      const firstKept = closed.findIndex((_, i) => itemAt(lasts, i) >= beforeIndex);
      const dropped = firstKept === -1 ? closed : closed.slice(0, firstKept);
      const kept = this.#segments[dropped.length];
      if (kept === undefined || dropped.length === 0) return 0;
      // Record the prune before deleting files. A segment that is missing without such a record counts as damage.
      await this.#enqueue({ entries: [] }, { keptFrom: kept.header.previous.index + 1 });
      // Skip segments that a snapshot has replaced meanwhile. They are retired in a later turn.
      const listed = dropped.filter((segment) => this.#segments.includes(segment));
      this.#segments = this.#segments.filter((segment) => !listed.includes(segment));
      await removeSegments(listed, this.#modules);
      return listed.length;
    });
  }

  async compressClosed(pause?: () => Promise<void>): Promise<CompressionReport> {
    return compressing(this.#modules, pause, async (modules) => {
      const report = { segments: 0, bytesBefore: 0, bytesAfter: 0 };
      // Queue each segment separately, so that a prune need not wait until all are compressed.
      for (const segment of this.#segments.slice(0, -1)) {
        if (segment.packed) continue;
        const bytes = await this.#takeTurn(() => this.#compress(segment, modules));
        if (bytes === undefined) continue;
        report.segments++;
        report.bytesBefore += segment.bytes;
        report.bytesAfter += bytes;
      }
      return report;
    });
  }

  async repack(sequence: number, pause?: () => Promise<void>): Promise<Repacked> {
    const segment = this.#segments.slice(0, -1).find(({ header }) => header.sequence === sequence);
    const result = await repackedFile(segment, this.#modules, pause, (plain, modules) =>
      this.#takeTurn(() => this.#loadFromDisk(this.#segments.indexOf(plain), modules)),
    );
    if (segment === undefined || result.outcome !== 'repacked') return result;
    return this.#takeTurn(async () => {
      // The segment may have been dropped or compressed meanwhile. Writing its file then would bring it back.
      if (this.#isClosed || !this.#segments.includes(segment)) return { outcome: 'postponed' };
      await this.#replace(segment, await writeRepacked(segment, result.bytes, this.#modules));
      return result;
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#upkeep;
    if (!this.#queue.isEmpty) this.#startWriting();
    await this.#writing;
    await this.#upkeep;
    await this.#marking;
    if (this.#failure !== undefined) return;
    await this.#guard(() => this.#mark.close().then(() => this.#active.close()));
  }

  #checkOpen(): void {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#isClosed) throw new Error('the log is closed');
  }

  async #enqueue(
    append: Append,
    { keptFrom, renewedAs }: { readonly keptFrom?: number; readonly renewedAs?: RenewedAs } = {},
  ): Promise<void> {
    const waiting = { append, keptFrom, renewedAs, bytes: appendBytes(append) };
    if (append.sync === false) {
      this.#queue.addWithoutSync({ ...waiting, resolve: ignore, reject: ignore });
      return;
    }
    await new Promise<void>((resolve, reject) => {
      this.#queue.add({ ...waiting, resolve, reject });
      this.#startWriting();
    });
  }

  #startWriting(): void {
    if (this.#isWriting) return;
    this.#isWriting = true;
    this.#writing = this.#writeQueue();
  }

  /** Writes the queued appends. Never rejects, because errors go to the waiting callers. */
  async #writeQueue(): Promise<void> {
    // Wait one microtask, so that appends made in the same turn share the first sync too.
    await Promise.resolve();
    while (!this.#queue.isEmpty) {
      const batch = this.#queue.takeRun();
      const outcome = await this.#guard(() => this.#write(batch)).catch((error: unknown) => ({
        error,
      }));
      for (const { resolve, reject } of batch) {
        if (outcome === undefined) resolve();
        else reject(outcome.error);
      }
    }
    this.#isWriting = false;
  }

  async #write(batch: readonly Waiting[]): Promise<void> {
    const cut = batch.find(({ append }) => cutsLog(append));
    const bytes = batch.reduce((sum, waiting) => sum + waiting.bytes, 0);
    if (cut !== undefined) await this.#cutLog(cut.append);
    else if (batch[0]?.renewedAs !== undefined) await this.#renew(batch[0].renewedAs);
    else if (!this.#active.isEmpty && this.#active.end + bytes > this.#segmentBytesMax) {
      await this.#beginSegment('rotation', this.#tail);
    }
    const content = contentOf(batch, this.#tail);
    if (content === undefined) return;
    if ((content.entries[0]?.term ?? this.lastTerm) < this.lastTerm) {
      throw new Error(
        `term ${this.lastTerm} of entry ${this.lastIndex} may not be followed by less`,
      );
    }
    await this.#noteVote(content.hardState);
    this.#tail = await this.#active.append(content, this.#tail);
    for (const entry of content.entries) noteTerm(this.#runs, entry);
    this.#moveMark();
  }

  /**
   * Changes the cluster id or healing flag. If a crash leaves the old id in the vote record, the next open fixes it.
   */
  async #renew({ clusterId, isHealing }: RenewedAs): Promise<void> {
    const isSame = clusterId === this.#identity.clusterId;
    if (isSame && this.isHealing === isHealing) return;
    this.#identity = { ...this.#identity, clusterId };
    await this.#beginSegment('rotation', this.#tail, { isHealing });
    if (!isSame) await this.#writeVoteRecord(this.#vote);
  }

  /** Writes a new term or vote to the vote record first, so that damage to the log cannot destroy both copies. */
  async #noteVote({ term, vote }: Vote = this.#vote): Promise<void> {
    if (isSameVote(this.#vote, { term, vote })) return;
    await this.#writeVoteRecord({ term, vote });
    this.#vote = { term, vote };
  }

  async #writeVoteRecord({ term, vote }: Vote): Promise<void> {
    const { header, end: offset } = this.#active;
    const position = { sequence: header.sequence, offset };
    const voteRecord = { ...this.#identity, term, vote, position };
    const { digest, disk, witness } = this.#modules;
    const disks = witness === undefined ? [disk] : [disk, witness];
    await Promise.all(disks.map((each) => writeVoteRecord(voteRecord, { disk: each, digest })));
  }

  /** Starts a new segment away from the end of the log, after a conflict or a received snapshot. */
  async #cutLog({ restartAfter, truncateFrom, hardState = this.hardState }: Append): Promise<void> {
    await this.#noteVote(hardState);
    if (restartAfter !== undefined) {
      const keptFrom = restartAfter.index + 1;
      await this.#beginSegment('snapshot', { ...restartAfter, keptFrom, hardState });
    }
    if (truncateFrom === undefined || truncateFrom > this.lastIndex) return;
    const index = truncateFrom - 1;
    const term = this.termAt(index);
    const chain = await this.chainAt(index);
    if (term === undefined || chain === undefined) {
      throw new Error(`entry ${index}, after which the log is to be cut, is not in it`);
    }
    await this.#beginSegment('conflict', { ...this.#tail, index, term, chain, hardState });
  }

  async #beginSegment(
    begunBy: SegmentHeader['begunBy'],
    tail: Tail,
    { isHealing } = { isHealing: this.isHealing },
  ): Promise<void> {
    const { index, term, chain, keptFrom } = tail;
    // Cap the commit index. The header is durable before the entries after it, and a crash may come in between.
    const hardState = { ...tail.hardState, commit: Math.min(tail.hardState.commit, index) };
    const header: SegmentHeader = {
      ...this.#identity,
      begunBy,
      sequence: this.#active.header.sequence + 1,
      previous: { index, term, chain },
      keptFrom,
      hardState,
      isHealing,
    };
    const file = await createSegment(header, this.#modules);
    // There is no `await` from here until the last line, so that no reader sees half of the change.
    const closed = this.#active;
    const before = this.#segments.slice(0, -1);
    before.push({ header: closed.header, packed: false, bytes: closed.end });
    const begun: SegmentRef = { header, packed: false, bytes: HEADER_BYTES };
    if (begunBy === 'snapshot') {
      this.#segments = [begun];
      this.#base = header.previous;
      this.#runs = [];
      const retire = (): Promise<void> => retireSegments(before, this.#modules);
      void this.#takeTurn(() => this.#guard(retire)).catch(ignore);
    } else {
      this.#segments = [...before, begun];
      this.#runs = this.#runs.filter((run) => run.from <= index);
    }
    const content = { file, frames: [], end: HEADER_BYTES };
    this.#active = new ActiveSegment(header, content, this.#modules.digest);
    this.#tail = { ...tail, hardState };
    this.#checkInvariants();
    this.#moveMark();
    await closed.close();
  }

  #checkInvariants(): void {
    checkSegments(this.#segments, this.#tail);
    checkSuffix(this.#base, this.#runs, this.#tail);
  }

  /** Updates the durable mark without delaying an append. */
  #moveMark(): void {
    if (this.#isMarking) return;
    this.#isMarking = true;
    this.#marking = this.#guard(() => this.#followTail()).catch(ignore);
  }

  async #followTail(): Promise<void> {
    let marked: Tail | undefined;
    while (marked !== this.#tail) {
      marked = this.#tail;
      const position = this.#active.durablePosition;
      checkMarkRises(this.#marked, position);
      await this.#mark.write(position);
      this.#marked = position;
    }
    this.#isMarking = false;
  }

  /** Runs a disk operation. If it fails, the log has failed permanently. */
  async #guard<T>(work: () => Promise<T>): Promise<T> {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      return await work();
    } catch (error) {
      this.#failure ??= new LogFailed(this.#modules.disk.directory, this.lastIndex, error);
      this.#queue.rejectAll(this.#failure);
      throw this.#failure;
    }
  }

  #lastIndexes(): number[] {
    const firstIndexes = this.#segments.map(({ header }) => header.previous.index + 1);
    return lastIndexes(firstIndexes, this.lastIndex);
  }

  async #load(position: number): Promise<LoadedSegment> {
    const { sequence } = itemAt(this.#segments, position).header;
    if (this.#loaded?.header.sequence === sequence) return this.#loaded;
    return (this.#loaded = await this.#loadFromDisk(position));
  }

  async #loadFromDisk(position: number, modules = this.#modules): Promise<LoadedSegment> {
    const segment = itemAt(this.#segments, position);
    const upTo = itemAt(this.#lastIndexes(), position);
    const loaded = await loadClosed(segment, upTo, this.#segments.slice(position + 1), modules);
    if (loaded === undefined) return this.#loadAgain(segment);
    if ('what' in loaded) throw new LogDamaged(loaded, this.#modules.disk.directory);
    return loaded;
  }

  /** Handles a file that vanished while it was being opened, because it was compressed or dropped meanwhile. */
  async #loadAgain(gone: SegmentRef): Promise<LoadedSegment> {
    const { sequence, previous } = gone.header;
    const position = this.#segments.findIndex(({ header }) => header.sequence === sequence);
    if (position === -1) throw new RangeError(`entry ${previous.index + 1} is no longer kept`);
    if (this.#segments[position] !== gone) return this.#loadFromDisk(position);
    throw new LogDamaged(missingFile(gone), this.#modules.disk.directory);
  }

  /** Compresses one segment and returns its new size, or undefined if it was dropped meanwhile. */
  async #compress(segment: SegmentRef, modules: LogModules): Promise<number | undefined> {
    const position = this.#segments.indexOf(segment);
    if (position === -1) return undefined;
    const { image } = await this.#loadFromDisk(position, modules);
    if (this.#failure !== undefined) throw this.#failure;
    return this.#replace(segment, await writePacked(segment, image, modules));
  }

  /** Lists the new file of a segment, and removes its plain file. Returns the new size, as `#compress` does. */
  async #replace(segment: SegmentRef, packed: SegmentRef): Promise<number | undefined> {
    const isKept = this.#segments.includes(segment);
    this.#segments = this.#segments.map((each) => (each === segment ? packed : each));
    // If a snapshot replaced the segment meanwhile, remove the new file. The plain file is retired in a later turn.
    if (!segment.packed) await removeSegments([isKept ? segment : packed], this.#modules);
    return isKept ? packed.bytes : undefined;
  }

  async #takeTurn<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#upkeep.then(work);
    this.#upkeep = turn.catch(ignore);
    return turn;
  }
}

function ignore(): void {}
