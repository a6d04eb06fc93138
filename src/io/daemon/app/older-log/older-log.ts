/**
 * Owns the older log of a running node: the copies of the entries before the node's own log. In the background, it
 * makes copies of the node's former log, and fetches the rest from other members, newest first. It keeps the copies
 * within the limits of retention.
 *
 * Raft and the node's own stores never see a copy. No fault here stops the node, or delays its readiness.
 */

import { performance } from 'node:perf_hooks';
import { LogLimiter } from '#base/lib/log-limiter.ts';
import { DAY_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { timeOrNull } from '#base/lib/time/time-text.ts';
import { pause, unlessAborted } from '#base/lib/time/within.ts';
import type {
  OlderLogKeeper,
  OlderLogLimits,
  OlderLogPeers,
  OlderLogPiece,
  OlderLogRequest,
} from '#base/ports/older-log.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { HistoryRange, OlderLogReach } from '#service/api/status.ts';
import { hex } from '../../node/storage/restore.ts';
import type { diskSpaceOf } from '../journal/limits.ts';
import { Copies, type Copy } from './copies.ts';
import { CopyFetcher, type FetchModules, type Gap } from './fetch.ts';
import {
  FormerLog,
  type FormerLogModules,
  type FormerPiece,
  type PieceStart,
} from './former-log.ts';
import { OlderLogServer, type OwnData } from './serve.ts';

/** How often the node looks for work. Looking reads no file. */
const ROUND_MS = 500;
/** The wait before a gap is tried again. It doubles with each attempt that brings nothing, unless a member is silent. */
const RETRY = { firstMs: 2_000, maxMs: 5 * MINUTE_MS } as const;
/** The wait before the former log is copied again after an error. */
const FORMER_RETRY_MS = 30_000;
/** The files of each copy are verified after a start, and then this often. */
const SCRUB_MS = DAY_MS;
/** A copy takes at most about this part of the size in `--retention`, so that retention can delete in small steps. */
const COPY_PART = 1 / 32;
/**
 * After each step the copy rests for `factor` times the length of that step, multiplied by how busy the event loop was
 * during the previous rest. So a quiet node copies at nearly full speed, and a saturated node a ninth of the time.
 */
const REST = { factor: 8, minMs: 10, maxMs: 10_000 } as const;
/** A copy is fetched only if it leaves this much of the disk free, in multiples of the space that the journal leaves. */
const RESERVES_TO_FETCH = 4;

const SILENT_MEMBER = 'a member that may have it is down, or does not answer';

/** An attempt that brought no copy, for the gap that ends at `to`. */
interface Failure {
  readonly to: number;
  readonly waitMs: number;
  readonly dueAtMs: number;
  /** Null if every member lacks the entry `to`. */
  readonly problem: string | null;
  /** The members that have said that they lack the entry `to`, in this attempt or in an earlier attempt. */
  readonly lacking: ReadonlySet<string>;
}

export interface OlderLogModules
  extends Pick<FetchModules, 'storeSegment'>, Pick<FormerLogModules, 'storeFormer'> {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly diskSpace: () => ReturnType<typeof diskSpaceOf>;
}

export class OlderLog implements OlderLogKeeper {
  readonly #retentionBytes: number;
  readonly #modules: OlderLogModules;
  readonly #copies: Copies;
  readonly #warnings: LogLimiter;
  readonly #stopping = new AbortController();
  #node: { own: OwnData; peers: () => OlderLogPeers; server: OlderLogServer } | null = null;
  #former: FormerLog | null = null;
  /** Null unless the latest attempt to copy the former log has failed. */
  #formerFailure: { readonly problem: string; readonly dueAtMs: number } | null = null;
  #rounds: Promise<void> = Promise.resolve();
  /** Null until the node's retention has run for the first time. */
  #limits: OlderLogLimits | null = null;
  /** Entries up to this index are not fetched, because retention would delete them. */
  #unwantedUpTo = 0;
  #failure: Failure | null = null;
  /** How much longer the grace period of a leap lasts. Null unless that period keeps something from being deleted. */
  #graceLeftMs: number | null = null;
  /** When each copy is verified next, in monotonic milliseconds. */
  readonly #scrubAtMs = new WeakMap<Copy, number>();
  #pace = { stepFromMs: 0, busyPart: 0 };

  constructor(
    options: { readonly dataDirectory: string; readonly retentionBytes: number },
    modules: OlderLogModules,
  ) {
    this.#retentionBytes = options.retentionBytes;
    this.#modules = modules;
    this.#copies = new Copies(options.dataDirectory, modules.logger);
    this.#warnings = new LogLimiter(modules);
  }

  /** Lists the copies on the disk, and starts the background work. */
  async open(own: OwnData, peers: () => OlderLogPeers): Promise<void> {
    await this.#copies.load(own.log.identity.clusterId).catch((error: Error) => this.#warn(error));
    this.#node = { own, peers, server: new OlderLogServer(own, this.#copies, this.#modules.clock) };
    this.#former = new FormerLog(own, {
      copies: this.#copies,
      storeFormer: (order) =>
        unlessAborted(this.#modules.storeFormer(order), this.#stopping.signal),
      rest: () => this.#rest(),
    });
    this.#rounds = this.#runRounds(own, peers);
  }

  /** Ends the background work. An unfinished copy is deleted. */
  close(): Promise<void> {
    this.#stopping.abort();
    return this.#rounds;
  }

  async serve(member: string, request: OlderLogRequest): Promise<OlderLogPiece> {
    return this.#node?.server.serve(member, request) ?? { size: 0, bytes: new Uint8Array(0) };
  }

  async retain(limits: OlderLogLimits): Promise<void> {
    this.#limits = limits;
    await this.#deleteExcess(limits).catch((error: Error) => this.#warn(error));
  }

  bytes(): number {
    return bytesOf(this.#pieces());
  }

  /** Reads no file. `ownFromAt` is the log time of the first entry of the node's own log, or 0 if it is unknown. */
  reach(ownFromAt: number): OlderLogReach {
    const log = this.#node?.own.log;
    const failure = this.#failure?.to === this.#gap()?.to ? this.#failure : null;
    const hasOthers = (this.#node?.peers().members().length ?? 0) > 0;
    const hasFormer = (this.#former?.all.length ?? 0) > 0;
    const problem = (hasFormer ? this.#formerFailure?.problem : null) ?? failure?.problem;
    return {
      ...(log && this.#limits && { logRanges: this.#ranges(log, ownFromAt) }),
      olderLogBytes: this.bytes(),
      isCopyingLog: hasFormer || (hasOthers && this.#gap() !== null && failure === null),
      ...(this.#graceLeftMs !== null && { keptAfterLeapMs: this.#graceLeftMs }),
      ...(problem && { logCopyProblem: problem }),
    };
  }

  /** Returns the unbroken ranges that can be replayed. Each begins at the first entry, or after a snapshot. */
  #ranges(log: OwnData['log'], ownFromAt: number): HistoryRange[] {
    const { firstIndex, lastIndex } = log;
    const runs: Pick<Copy, 'firstAt' | 'firstIndex' | 'lastAt' | 'lastIndex'>[] = [];
    for (const piece of [
      ...this.#copies.all,
      { firstIndex, lastIndex, firstAt: ownFromAt, lastAt: 0 },
    ]) {
      const before = runs.at(-1)?.lastIndex === piece.firstIndex - 1 ? runs.pop() : undefined;
      runs.push({ ...piece, ...before, lastIndex: piece.lastIndex, lastAt: piece.lastAt });
    }
    const snapshots = this.#snapshots();
    return runs.flatMap((run) => {
      const base =
        run.firstIndex === 1
          ? { index: 0, at: run.firstAt }
          : snapshots.find(({ index }) => index >= run.firstIndex - 1 && index <= run.lastIndex);
      if (base === undefined) return [];
      const from = timeOrNull(base.at);
      const to = timeOrNull(run.lastAt);
      return { fromIndex: base.index + 1, toIndex: run.lastIndex, from, to };
    });
  }

  /** Returns the snapshots of the copies and the node's own snapshots, oldest first. */
  #snapshots(): readonly { readonly index: number; readonly at: number }[] {
    const copied = this.#copies.all.flatMap(({ snapshots }) => snapshots);
    return [...copied, ...(this.#limits?.snapshots ?? [])].sort((a, b) => a.index - b.index);
  }

  /** Returns the copies and the former segments that are no copies yet, oldest first. */
  #pieces(): readonly (Copy | FormerPiece)[] {
    const former = this.#former?.all ?? [];
    return [...this.#copies.all, ...former].sort((a, b) => a.firstIndex - b.firstIndex);
  }

  /** Returns the bytes that the older log may take. They grow at once when a snapshot restarts the node's own log. */
  #bytesMax(): number {
    return (this.#limits?.bytesMax ?? 0) - (this.#node?.own.log.bytes ?? 0);
  }

  /** Returns the index up to which entries are not needed for any state after the log time `expiredAt`. */
  #expiredUpTo(expiredAt: number): number {
    const { all } = this.#copies;
    // As in the node's own log, the history begins at the newest snapshot that is older than the age limit.
    const base = this.#snapshots().findLast(({ at }) => at <= expiredAt);
    // No later state can be folded from a copy that ends at a gap, so such a copy need not wait for that snapshot.
    const beforeGap = all.findLast(({ lastAt, lastIndex }, i) => {
      const next = all[i + 1] ?? this.#node?.own.log;
      return lastAt > 0 && lastAt <= expiredAt && next?.firstIndex !== lastIndex + 1;
    });
    return Math.max(base?.index ?? 0, beforeGap?.lastIndex ?? 0);
  }

  async #deleteExcess({ expiredAt, grace, toFree }: OlderLogLimits): Promise<void> {
    await this.#former?.refresh();
    const expiredUpTo = this.#expiredUpTo(expiredAt);
    const pieces = this.#pieces();
    if (grace === null) this.#unwantedUpTo = Math.max(this.#unwantedUpTo, expiredUpTo);
    const hasExpired = pieces.some(({ lastIndex }) => lastIndex <= expiredUpTo);
    this.#reportGrace(grace !== null && (grace.savesOwnData || hasExpired) ? grace.leftMs : null);
    if (pieces.length === 0) return;
    const mayGoUpTo = toFree === undefined ? 0 : this.#expiredUpTo(toFree.keptFromAt);
    let lackingBytes = toFree?.bytes ?? 0;
    let bytes = bytesOf(pieces);
    for (const piece of pieces) {
      if (bytes > this.#bytesMax())
        this.#unwantedUpTo = Math.max(this.#unwantedUpTo, piece.lastIndex);
      const givesWay = lackingBytes > 0 && piece.lastIndex <= mayGoUpTo;
      if (piece.lastIndex > this.#unwantedUpTo && !givesWay) return;
      await ('folder' in piece ? this.#copies.remove(piece) : this.#former?.remove(piece));
      [bytes, lackingBytes] = [bytes - piece.bytes, lackingBytes - piece.bytes];
      const { firstIndex, lastIndex } = piece;
      this.#modules.logger.debug('copy of the older log deleted', { firstIndex, lastIndex });
    }
  }

  #reportGrace(leftMs: number | null): void {
    if (leftMs !== null && this.#graceLeftMs === null)
      this.#modules.logger.warn('old data kept: the clock has leapt forward by over a day', {
        leftMs,
        hint: 'after a downtime that long, do nothing; otherwise correct the clock within a day, or the old log, snapshots, overrides and absences are deleted',
      });
    this.#graceLeftMs = leftMs;
  }

  /** Returns the newest gap that retention would keep, or null if there is none. `next` is the copy after the gap. */
  #gap(): { readonly from: number; readonly to: number; readonly next: Copy | null } | null {
    const log = this.#node?.own.log;
    // If a node has deleted the start of its own log, its retention has no room for anything older.
    if (log === undefined || log.isPruned) return null;
    let to: number = log.firstIndex - 1;
    let next: Copy | null = null;
    for (const copy of [...this.#copies.all.toReversed(), null]) {
      const from = (copy?.lastIndex ?? 0) + 1;
      if (from <= to) return to > this.#unwantedUpTo ? { from, to, next } : null;
      [to, next] = [(copy?.firstIndex ?? 1) - 1, copy];
    }
    return null;
  }

  async #runRounds(own: OwnData, peers: () => OlderLogPeers): Promise<void> {
    const { clock } = this.#modules;
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      this.#pace.stepFromMs = clock.monotonicMs();
      const hasWorked = await this.#round(own, peers).catch((error: Error) => this.#warn(error));
      await (hasWorked ? this.#rest() : pause(ROUND_MS, signal, clock)).catch(() => undefined);
    }
  }

  /** Makes, fetches or verifies one copy. Returns false if there was nothing to do. */
  async #round({ log }: OwnData, peers: () => OlderLogPeers): Promise<boolean> {
    // The log of a new member is empty until the leader's snapshot has arrived.
    if (this.#limits === null || this.#former === null || log.lastIndex === 0) return false;
    const { firstIndex } = log;
    const previousChain = hex((await log.chainAt(firstIndex - 1)) ?? new Uint8Array(0));
    await this.#former.refresh();
    await this.#discardContradictions({ firstIndex, previousChain });
    if (log.firstIndex !== firstIndex) return true;
    const nowMs = this.#modules.clock.monotonicMs();
    const gap = peers().members().length > 0 ? this.#gapToFetch(previousChain) : null;
    const failure = this.#failure?.to === gap?.to ? this.#failure : null;
    const isFormerDue = (this.#formerFailure?.dueAtMs ?? 0) <= nowMs;
    const former = isFormerDue ? this.#former.all.at(-1) : undefined;
    // The entries that the node has missed are the newest, so they are fetched before most of the former log is copied.
    const isGapNewer = gap !== null && failure === null && gap.from > (former?.firstIndex ?? 0);
    if (former !== undefined && !isGapNewer) {
      await this.#copyFormer({ firstIndex, previousChain });
    } else if (gap !== null && (failure === null || failure.dueAtMs <= nowMs)) {
      await this.#fill(gap, log.identity.clusterId, peers());
    } else {
      return this.#scrub(nowMs);
    }
    await this.retain(this.#limits);
    const { all } = this.#copies;
    if (this.#gap() === null && all.length > 0 && this.#former.all.length === 0)
      this.#modules.logger.info('older log copied', {
        firstIndex: all[0]?.firstIndex,
        bytes: bytesOf(all),
      });
    return true;
  }

  /** Returns null if there is no gap, or if retention has not yet reported the snapshot at the end of the gap. */
  #gapToFetch(chainBeforeOwnLog: string): Gap | null {
    const gap = this.#gap();
    if (gap === null) return null;
    const { from, next, to } = gap;
    const toAt = next?.firstAt ?? this.#snapshots().find(({ index }) => index >= to)?.at;
    const chain = next?.previousChain ?? chainBeforeOwnLog;
    return toAt === undefined ? null : { from, to, toAt, chain };
  }

  async #copyFormer(own: PieceStart): Promise<void> {
    try {
      await this.#former?.copyNewest(own, this.#retentionBytes * COPY_PART);
      this.#formerFailure = null;
    } catch (error) {
      const dueAtMs = this.#modules.clock.monotonicMs() + FORMER_RETRY_MS;
      this.#formerFailure = { problem: (error as Error).message, dueAtMs };
      this.#warn(error as Error);
      await this.#copies.abandon();
    }
  }

  /** Discards the copies that the node's own log overlaps, or whose hash chain the next piece does not continue. */
  async #discardContradictions(own: PieceStart): Promise<void> {
    let next = own;
    for (const copy of this.#copies.all.toReversed()) {
      const isJoined = copy.lastIndex === next.firstIndex - 1;
      if (copy.lastIndex >= next.firstIndex) await this.#copies.remove(copy);
      else if (isJoined && copy.lastChain !== next.previousChain)
        await this.#copies.discard(copy, 'it does not lead into the log of this node');
      else next = copy;
    }
  }

  async #scrub(nowMs: number): Promise<boolean> {
    const copy = this.#copies.all.findLast((each) => (this.#scrubAtMs.get(each) ?? 0) <= nowMs);
    if (copy === undefined) return false;
    this.#scrubAtMs.set(copy, nowMs + SCRUB_MS);
    await this.#copies.scrub(copy);
    return true;
  }

  /** Fetches the newest copy of a gap from the first member that can supply it. */
  async #fill(gap: Gap, clusterId: string, peers: OlderLogPeers): Promise<void> {
    const { clock, storeSegment } = this.#modules;
    const { signal } = this.#stopping;
    const modules: FetchModules = {
      clusterId,
      copies: this.#copies,
      askOlderLog: (member, request) => unlessAborted(peers.askOlderLog(member, request), signal),
      storeSegment: (order) => unlessAborted(storeSegment(order), signal),
      rest: () => this.#rest().then(() => this.#checkDisk(0)),
    };
    const before = this.#failure?.to === gap.to ? this.#failure : null;
    const members = peers.members();
    const lacking = new Set(before?.lacking);
    let problem: string | null = null;
    for (const member of members) {
      try {
        const fetcher = new CopyFetcher(member, gap, modules);
        const plan = await fetcher.plan(Math.floor(this.#retentionBytes * COPY_PART));
        if (plan === 'lacking') lacking.add(member);
        if (typeof plan === 'string') continue;
        // Copies before the gap do not count, because they are older, and retention deletes them first.
        const newer = this.#copies.all.filter(({ firstIndex }) => firstIndex > gap.to);
        if (bytesOf(newer) + plan.bytes > this.#bytesMax()) {
          this.#unwantedUpTo = Math.max(this.#unwantedUpTo, gap.to);
        } else {
          await this.#checkDisk(plan.bytes);
          await fetcher.fetch(plan);
        }
        this.#failure = null;
        return;
      } catch (error) {
        problem = (error as Error).message;
        this.#warn(error as Error, member);
        await this.#copies.abandon();
      }
    }
    const isWaiting = problem === null && members.some((member) => !lacking.has(member));
    if (isWaiting) problem = SILENT_MEMBER;
    const waitedMs = isWaiting ? 0 : (before?.waitMs ?? 0);
    const waitMs = Math.min(RETRY.maxMs, Math.max(RETRY.firstMs, 2 * waitedMs));
    this.#failure = { to: gap.to, waitMs, dueAtMs: clock.monotonicMs() + waitMs, problem, lacking };
  }

  async #checkDisk(bytes: number): Promise<void> {
    const { freeBytes, reserveBytes } = await this.#modules.diskSpace();
    if (freeBytes - bytes < RESERVES_TO_FETCH * reserveBytes || this.#limits?.isDiskShort === true)
      throw new Error('the disk is nearly full: enlarge it, or lower the size in --retention');
  }

  async #rest(): Promise<void> {
    const { clock } = this.#modules;
    const stepMs = clock.monotonicMs() - this.#pace.stepFromMs;
    const restMs = Math.min(REST.maxMs, REST.minMs + stepMs * REST.factor * this.#pace.busyPart);
    const before = performance.eventLoopUtilization();
    await pause(restMs, this.#stopping.signal, clock);
    const { utilization } = performance.eventLoopUtilization(before);
    this.#pace = { stepFromMs: clock.monotonicMs(), busyPart: utilization || 0 };
  }

  #warn({ message: problem }: Error, member?: string): void {
    if (!this.#stopping.signal.aborted)
      this.#warnings.warn('older log not copied', { ...(member && { member }), problem });
  }
}

function bytesOf(pieces: readonly Pick<Copy, 'bytes'>[]): number {
  return pieces.reduce((sum, { bytes }) => sum + bytes, 0);
}
