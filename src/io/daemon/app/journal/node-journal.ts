/**
 * Owns the journal of a running node: it starts and stops the live recording and the rounds of the repair, and reports
 * their state. No fault of the journal stops the node.
 */

import path from 'node:path';
import { realPace } from '#base/lib/event-loop-yield.ts';
import { LogLimiter } from '#base/lib/log-limiter.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import { within } from '#base/lib/time/within.ts';
import type { FoldFollower, NodeHandle } from '#base/ports/node.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { decodeBatch } from '#log/codec.ts';
import type { Log } from '#log/log.ts';
import { readLog } from '#log/read-log.ts';
import type { EntryPosition } from '#replay/journal/chunks.ts';
import { stretchesOf, type Stretch } from '#replay/journal/stretches.ts';
import { brotliCompressor } from '#storage/disk/compressor.ts';
import { nodeDigest } from '#storage/disk/digest.ts';
import { createReadOnlyDisk } from '#storage/disk/real-disk.ts';
import type { History } from '../../http/history-port.ts';
import { entryTypeOf } from '../../node/consensus/entries.ts';
import type { ConfigThread } from '../config/config-thread.ts';
import { REBUILD_PATH } from '../history/protocol.ts';
import { oldGenerationLimit } from '../process/heap.ts';
import { journalQueueBytes } from '../process/memory-shares.ts';
import { JournalFolder } from './folder.ts';
import { dayBytesOf, journalBytesOf } from './limits.ts';
import { LiveRecorder, type LiveOptions } from './live.ts';
import { Repair, ROUND_MS, type Coverage, type RepairOptions } from './repair.ts';

/** The longest waits for the journal: of a reader for the newest entries, and of a clean stop. */
const WAIT_MS = { flush: 500, close: 2_000 } as const;
/** The first round waits for the node to be ready, because a copy from a member is cheaper than a fold. */
const READY = { pollMs: 250, waitMs: 15_000 } as const;
/** The most memory that entries may retain while they wait to be recorded. Further entries are left to the repair. */
const QUEUE_BYTES_MAX = 256 * 1024 * 1024;

export interface JournalStatus extends Coverage {
  /** The oldest entry of the log; null if it is not known yet. */
  readonly logFrom: EntryPosition | null;
}

interface Options extends RepairOptions {
  readonly memoryLimitBytes?: number | null;
}

export interface NodeJournalModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly node: Pick<NodeHandle, 'ready' | 'status' | 'time' | 'view'>;
}

interface Parts {
  readonly log: Log;
  readonly folder: JournalFolder;
  readonly live: LiveRecorder;
  readonly repair: Repair;
}

const UNKNOWN: Coverage = {
  reach: null,
  bytes: 0,
  holes: [],
  isRepairPending: true,
  isShortened: false,
};

export class NodeJournal {
  /**
   * Copies files of other members that cover all or part of a hole, and returns whether it has copied any. It must skip
   * the files that end before the hole's `fromAt`, which have expired. Calls never overlap.
   */
  fetchFromMembers: (hole: Stretch) => Promise<boolean> = () => Promise.resolve(false);
  /** Whether the node's readiness still waits for a copy of the journal from the other members. */
  isAwaited: () => boolean = () => false;
  readonly #options: Options;
  readonly #modules: NodeJournalModules;
  readonly #configThread: Pick<ConfigThread, 'ask'>;
  readonly #warnings: LogLimiter;
  readonly #stopping = new AbortController();
  #parts: Parts | null = null;
  #history: History | null = null;
  #logFrom: EntryPosition | null = null;
  #rounds: Promise<void> = Promise.resolve();
  /** The number of requests for a round so far, and how many of them the latest complete round has served. */
  #requests = { made: 0, served: 0 };
  #wake: () => void = () => undefined;

  constructor(
    options: Options,
    modules: NodeJournalModules,
    configThread: Pick<ConfigThread, 'ask'>,
  ) {
    this.#configThread = configThread;
    this.#options = options;
    this.#modules = modules;
    this.#warnings = new LogLimiter(modules);
  }

  /**
   * Starts the journal, and returns the follower for the node's fold, which begins after `start`. It waits only for the
   * newest files, however old the journal is. `canCatchUp` says whether the cluster has other members.
   */
  async open(log: Log, start: LiveOptions['start'], canCatchUp: boolean): Promise<FoldFollower> {
    const { clock, logger, node } = this.#modules;
    const { dataDirectory, memoryLimitBytes, retentionBytes } = this.#options;
    const folder = new JournalFolder(dataDirectory, { clock, log, logger });
    const newest = await this.#orWarn(folder.setAsideContradictions(start.index + 1, canCatchUp));
    const next = stretchesOf(newest ?? []).find(
      ({ file, to }) => file === null && to > start.index,
    );
    const live = new LiveRecorder(
      {
        start,
        recordedIndex: (next?.from ?? 1) - 1,
        queueBytesMax: Math.min(
          QUEUE_BYTES_MAX,
          journalQueueBytes(oldGenerationLimit(), memoryLimitBytes),
        ),
        dataDirectory,
        clusterId: log.identity.clusterId,
        dayBytesMax: dayBytesOf(retentionBytes),
        chainAt: (index) => log.chainAt(index).catch(() => undefined),
        redact: (source) => this.#configThread.ask('redact', source),
      },
      {
        clock,
        leaderOf: (term) => (node.status().term === term ? node.status().leader : null),
        onProblem: (problem) =>
          this.#warn('journal interrupted; the hole will be repaired', problem),
        onHole: () => this.#requestRound(),
      },
    );
    const repair = new Repair(this.#options, {
      clock,
      folder,
      live,
      log,
      logger,
      now: () => node.time().at,
      fetchFromMembers: (hole) => this.fetchFromMembers(hole),
      rebuild: (order) => this.inBackground(REBUILD_PATH, order),
      onProblem: (message, problem) => this.#warn(message, problem),
    });
    this.#parts = { log, folder, live, repair };
    this.#rounds = this.#runRounds(this.#parts, canCatchUp);
    logger.info('journal opened', {
      retentionDays: this.#options.journalRetentionMs / DAY_MS,
      bytesMax: journalBytesOf(retentionBytes),
      hint: 'the history of alerts and pages is kept this long, also after the log is deleted; --journal-retention shortens it',
    });
    return live;
  }

  /** Lets the repair use the history thread. Returns a history whose queries first wait for {@link flush}. */
  attach(history: History): History {
    this.#history = history;
    return {
      ask: async (query, gone, onState) => {
        // An entry that is applied during the flush would look like a hole, and the query would fold the log for it.
        const { at: appliedAt, index: appliedIndex } = this.#modules.node.view();
        await this.flush();
        return history.ask({ ...query, until: { appliedIndex, appliedAt } }, gone, onState);
      },
    };
  }

  /** Runs a background job in the history thread, and returns its result. Rejects if the job fails, or the node stops. */
  async inBackground(jobPath: string, order: object): Promise<unknown> {
    const url = `${jobPath}?order=${encodeURIComponent(JSON.stringify(order))}`;
    // Each query adds a listener to its signal, so each query gets a signal of its own.
    const gone = AbortSignal.any([this.#stopping.signal]);
    const answer = await this.#history?.ask({ url, isBackground: true }, gone);
    if (answer === undefined) return undefined;
    if (!answer.ok) throw new Error(answer.message);
    const result: unknown = await new Response(answer.body).json();
    if (answer.status !== 200) throw new Error(String(result));
    return result;
  }

  /** Reads no file. The end of `reach` is current, and the rest is as the latest round of the repair has found it. */
  status(): JournalStatus {
    const { live, repair } = this.#parts ?? {};
    const coverage = repair?.coverage ?? UNKNOWN;
    let { reach } = coverage;
    if (live?.flushed && live.flushed.index > (reach?.to ?? 0)) {
      const { base, flushed } = live;
      reach = {
        from: base.index + 1,
        fromAt: base.at,
        ...reach,
        to: flushed.index,
        toAt: flushed.at,
      };
    }
    // The log knows the exact time of a cluster's first entry.
    if (reach?.from === 1 && this.#logFrom?.index === 1)
      reach = { ...reach, fromAt: this.#logFrom.at };
    const isRepairPending = coverage.isRepairPending || this.#requests.served < this.#requests.made;
    return { ...coverage, reach, isRepairPending, logFrom: this.#logFrom };
  }

  /** Waits briefly until readers can see every entry that the node has folded so far. Never rejects. */
  async flush(waitMs: number = WAIT_MS.flush): Promise<void> {
    if (this.#parts === null) return;
    await within(this.#parts.live.flush(), waitMs, this.#modules.clock).catch(() => undefined);
  }

  /** Ends the repair. Call it before the history thread is closed. */
  stopRepair(): void {
    this.#stopping.abort();
    this.#wake();
  }

  /** Closes the open file, unless that takes too long. Call it after the node has stopped, and before its log closes. */
  async close(): Promise<void> {
    this.stopRepair();
    const closed = Promise.all([this.#parts?.live.close(), this.#rounds]);
    await within(closed, WAIT_MS.close, this.#modules.clock).catch(() => undefined);
  }

  #requestRound(): void {
    this.#requests.made++;
    this.#wake();
  }

  async #runRounds({ folder, log, repair }: Parts, canCatchUp: boolean): Promise<void> {
    const { signal } = this.#stopping;
    await this.#orWarn(folder.setAsideContradictions(0, canCatchUp));
    for (let waitedMs = 0; waitedMs < READY.waitMs; waitedMs += READY.pollMs) {
      await this.#sleep(READY.pollMs);
      if (this.#modules.node.ready()) break;
    }
    while (!signal.aborted) {
      const { made } = this.#requests;
      await this.flush();
      if (this.#logFrom?.index !== log.firstIndex)
        this.#logFrom = await logStartOf(this.#options.dataDirectory, log.firstIndex).catch(
          () => null,
        );
      const waitMs = await this.#orWarn(repair.round());
      this.#requests.served = made;
      if (made === this.#requests.made) await this.#sleep(waitMs ?? ROUND_MS);
    }
  }

  async #sleep(delayMs: number): Promise<void> {
    if (this.#stopping.signal.aborted) return;
    const woken = new Promise<void>((resolve) => (this.#wake = resolve));
    await woken.finally(this.#modules.clock.after(delayMs, this.#wake));
  }

  /** Returns the result of `work`, or null after a warning if it fails. */
  #orWarn<Result>(work: Promise<Result>): Promise<Result | null> {
    return work.catch((error: Error) => {
      this.#warn('journal not checked', error.message);
      return null;
    });
  }

  #warn(message: string, problem: string): void {
    // A stop cuts the journal's work short on purpose, and the next start repairs the hole.
    if (this.#stopping.signal.aborted) return;
    this.#warnings.warn(message, { problem });
  }
}

/** Returns the log's first index `index`, with the time of its first entry that has commands; null if none has. */
async function logStartOf(dataDirectory: string, index: number): Promise<EntryPosition | null> {
  // The node's own `Log` is not used, because it would keep the whole segment in memory.
  const modules = {
    disk: createReadOnlyDisk({ directory: path.join(dataDirectory, 'log') }),
    digest: nodeDigest,
    compressor: brotliCompressor,
    yieldToEventLoop: () => realPace.pause(),
  };
  for await (const item of readLog({ from: index }, modules)) {
    if (item.kind === 'entry' && entryTypeOf(item.entry) === 'command')
      return { index, at: decodeBatch(item.entry.data).at };
  }
  return null;
}
