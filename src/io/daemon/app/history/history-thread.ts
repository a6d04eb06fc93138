/**
 * Manages the history thread from the node's side. The thread reads the log and the snapshots, and is started by the
 * first query.
 *
 * The thread interleaves the running queries. Each lane has a bounded queue, and each query has a timeout. A thread
 * that fails or does not stop is terminated without affecting the node. The thread has its own heap, which is freed
 * after a while without queries. Under a memory limit, it runs only while the process has memory to spare.
 */

import { Worker } from 'node:worker_threads';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { History, HistoryAnswer, HistoryQuery, QueryState } from '../../http/history-port.ts';
import { LANE_WIDTHS, laneOf, type Lane } from './lanes.ts';
import type { FromThread, HistorySettings, Present, ToThread } from './protocol.ts';

export const HISTORY_LIMITS = {
  /** The most queries that may wait in one lane, and how long each may wait. */
  waiting: 16,
  waitMs: 20_000,
  /**
   * The timeout of one query, including the transfer of its answer. For a query whose state is followed, only the time
   * without any work counts.
   */
  queryMs: 300_000,
  /**
   * A query that has passed no checkpoint for this long is reported as stuck. The thread has a low priority, so on a busy
   * machine its start, or one large entry, can take over ten seconds.
   */
  stuckMs: 60_000,
  /** Replaces both `waitMs` and `queryMs` for a background query. */
  backgroundMs: 3_600_000,
  /** The thread is terminated, with all its queries, if a cancelled query has not stopped after this time. */
  cancelMs: 15_000,
  /** The thread and its cached states are dropped after this time without a query. */
  idleMs: 60_000,
  /** The heap limit of the thread in megabytes. */
  heapMb: 1_024,
  /** The memory that a new thread takes before it has loaded a state. */
  startBytes: 48 * 1024 * 1024,
  /** How often the free memory is checked while the thread exists. */
  memoryMs: 10,
} as const;

interface Job {
  readonly id: number;
  readonly lane: Lane;
  readonly query: HistoryQuery;
  readonly cancelled: Int32Array;
  readonly onState: ((state: QueryState) => void) | undefined;
  /** Resolves the query's promise. Null once the answer has begun. */
  resolve: ((answer: HistoryAnswer) => void) | null;
  body: ReadableStreamDefaultController<Uint8Array> | null;
  isOver: boolean;
  cancelTimer: () => void;
}

type Result = 'answered' | 'refused' | 'given up';

interface Modules {
  readonly clock: Pick<Clock, 'after'>;
  readonly logger: Logger;
  readonly present: () => Present;
  /** Set only if the process has a memory limit. */
  readonly memory?: { readonly heapBytes: number; readonly freeBytes: () => number };
  readonly counters: {
    readonly historyAsked: (result: Result) => void;
  };
}

export class HistoryThread implements History {
  readonly #file: URL;
  readonly #settings: HistorySettings;
  readonly #modules: Modules;
  #waiting: Job[] = [];
  readonly #running = new Map<number, Job>();
  #lastId = 0;
  #thread: Worker | null = null;
  #stopIdling: () => void = () => undefined;

  /** `file` is the script that the thread runs. */
  constructor(file: URL, settings: HistorySettings, modules: Modules) {
    this.#file = file;
    this.#settings = settings;
    this.#modules = modules;
  }

  ask(query: HistoryQuery, gone: AbortSignal, onState?: Job['onState']): Promise<HistoryAnswer> {
    const lane = laneOf(query);
    if (gone.aborted) return Promise.resolve(refusal(503, NOBODY));
    if (countIn(lane, this.#waiting) >= HISTORY_LIMITS.waiting) {
      this.#count(lane, 'refused');
      return Promise.resolve(refusal(429, `${HISTORY_LIMITS.waiting} queries are already queued`));
    }
    return new Promise((resolve) => {
      const job: Job = {
        id: ++this.#lastId,
        lane,
        query,
        cancelled: new Int32Array(new SharedArrayBuffer(4)),
        onState,
        resolve,
        body: null,
        isOver: false,
        cancelTimer: () => undefined,
      };
      const waitMs = lane === 'background' ? HISTORY_LIMITS.backgroundMs : HISTORY_LIMITS.waitMs;
      if (query.isPatient !== true)
        job.cancelTimer = this.#modules.clock.after(waitMs, () => {
          this.#end(job, refusal(503, 'timed out waiting for another query'));
        });
      gone.addEventListener('abort', () => this.#end(job, refusal(503, NOBODY)));
      onState?.('waiting');
      this.#waiting.push(job);
      this.#next();
    });
  }

  async close(): Promise<void> {
    this.#stopIdling();
    for (const job of [...this.#waiting, ...this.#running.values()]) {
      this.#end(job, refusal(503, 'node is shutting down'));
    }
    await this.#thread?.terminate();
  }

  /** Starts each waiting query whose lane has room. */
  #next(): void {
    for (const job of this.#waiting) {
      if (countIn(job.lane, [...this.#running.values()]) < LANE_WIDTHS[job.lane]) this.#run(job);
    }
    this.#stopIdling();
    if (this.#running.size > 0) return;
    this.#stopIdling = this.#modules.clock.after(HISTORY_LIMITS.idleMs, () => this.#dropThread());
  }

  #run(job: Job): void {
    if (this.#thread === null && this.#freeBytes() < HISTORY_LIMITS.startBytes) {
      this.#end(job, refusal(503, NO_MEMORY));
      return;
    }
    const { cancelled, id, lane, query } = job;
    this.#waiting = this.#waiting.filter((each) => each !== job);
    this.#running.set(id, job);
    job.cancelTimer();
    const limitMs = lane === 'background' ? HISTORY_LIMITS.backgroundMs : HISTORY_LIMITS.queryMs;
    const hasWorked = new Int32Array(new SharedArrayBuffer(4));
    if (job.onState !== undefined) this.#follow(job, hasWorked, 0);
    else
      job.cancelTimer = this.#modules.clock.after(limitMs, () => {
        const seconds = limitMs / 1_000;
        this.#end(job, refusal(503, `query timed out after ${seconds} s: use a shorter range`));
      });
    const present = { ...this.#modules.present(), ...query.until };
    this.#send({ kind: 'ask', id, query, present, cancelled, hasWorked });
  }

  /** Reports the state of a running query each second, and ends the query if it stays stuck. */
  #follow(job: Job, hasWorked: Int32Array, idleMs: number): void {
    if (idleMs >= HISTORY_LIMITS.queryMs)
      return this.#end(job, refusal(503, `query made no progress for ${idleMs / 1_000} s`));
    job.onState?.(idleMs < HISTORY_LIMITS.stuckMs ? 'working' : 'stuck');
    job.cancelTimer = this.#modules.clock.after(FOLLOW_MS, () => {
      const hasMoved = Atomics.exchange(hasWorked, 0, 0) === 1;
      this.#follow(job, hasWorked, hasMoved ? 0 : idleMs + FOLLOW_MS);
    });
  }

  #count(lane: Lane, result: Result): void {
    if (lane !== 'background') this.#modules.counters.historyAsked(result);
  }

  #send(message: ToThread): void {
    this.#thread ??= this.#start();
    this.#thread.postMessage(message);
  }

  #start(): Worker {
    const heapMb = Math.min(
      HISTORY_LIMITS.heapMb,
      (this.#modules.memory?.heapBytes ?? Infinity) / 2 ** 20,
    );
    const thread = new Worker(this.#file, {
      workerData: this.#settings,
      resourceLimits: { maxOldGenerationSizeMb: heapMb },
      // The thread takes no options of the process. V8 still applies `--max-old-space-size` to every thread.
      execArgv: [],
    });
    thread.unref();
    thread.on('message', (message: FromThread) => {
      if (this.#thread === thread) this.#heard(message);
    });
    thread.on('error', (error: NodeJS.ErrnoException) => {
      this.#modules.logger.warn('history thread failed', { error: error.message });
      const isFull = error.code === 'ERR_WORKER_OUT_OF_MEMORY';
      this.#lost(
        thread,
        isFull ? 'the state at that time exceeds the memory limit' : error.message,
      );
    });
    thread.on('exit', () => this.#lost(thread, 'worker thread exited'));
    if (this.#modules.memory !== undefined) this.#watchMemory(thread);
    return thread;
  }

  #freeBytes(): number {
    return this.#modules.memory?.freeBytes() ?? Infinity;
  }

  /**
   * Terminates the thread if the process runs short of memory. The thread's heap limit does not cover its buffers, and
   * the node may need the memory.
   */
  #watchMemory(thread: Worker): void {
    this.#modules.clock.after(HISTORY_LIMITS.memoryMs, () => {
      if (this.#thread !== thread) return;
      if (this.#freeBytes() > 0) return this.#watchMemory(thread);
      void thread.terminate();
      this.#lost(thread, NO_MEMORY);
    });
  }

  #heard(message: FromThread): void {
    const job = this.#running.get(message.id);
    if (job === undefined) return;
    switch (message.kind) {
      case 'head':
        if (!job.isOver) this.#begin(job, message);
        return;
      case 'piece':
        if (!job.isOver) job.body?.enqueue(message.bytes);
        return;
      case 'end':
        job.cancelTimer();
        this.#running.delete(job.id);
        if (message.error === undefined) closeBody(job);
        this.#end(job, refusal(503, message.error ?? 'worker thread did not respond'));
        this.#next();
    }
  }

  #begin(job: Job, { headers, status }: Extract<FromThread, { readonly kind: 'head' }>): void {
    const body = new ReadableStream<Uint8Array>(
      {
        start: (controller) => {
          job.body = controller;
        },
        pull: () => {
          if (!job.isOver) this.#send({ kind: 'more', id: job.id });
        },
        cancel: () => this.#end(job, refusal(503, NOBODY)),
      },
      { highWaterMark: 1 },
    );
    this.#count(job.lane, 'answered');
    job.resolve?.({ ok: true, status, headers, body });
    job.resolve = null;
  }

  /**
   * Ends a job that is complete, refused or cancelled. `answer` is used only if the job has not been answered in full.
   */
  #end(job: Job, answer: Refusal): void {
    if (job.isOver) return;
    job.isOver = true;
    job.cancelTimer();
    const isWanted = !answer.message.endsWith(NOBODY);
    if (job.resolve !== null) {
      this.#count(job.lane, isWanted ? 'refused' : 'given up');
      job.resolve(answer);
    }
    // Fail the stream, so that a partial answer does not look complete.
    if (isWanted) job.body?.error(new Error(answer.message));
    else closeBody(job);
    this.#waiting = this.#waiting.filter((each) => each !== job);
    if (!this.#running.has(job.id)) return;
    Atomics.store(job.cancelled, 0, 1);
    // Wake the thread, which may be waiting for a request for the next part.
    this.#send({ kind: 'more', id: job.id });
    job.cancelTimer = this.#modules.clock.after(HISTORY_LIMITS.cancelMs, () => this.#endThread());
  }

  /** Terminates the thread. A query that arrives while the thread is still exiting starts a new thread. */
  #dropThread(): void {
    const thread = this.#thread;
    this.#thread = null;
    void thread?.terminate();
  }

  #endThread(): void {
    void this.#thread?.terminate();
  }

  #lost(thread: Worker, why: string): void {
    if (this.#thread !== thread) return;
    this.#thread = null;
    for (const job of this.#running.values()) {
      this.#running.delete(job.id);
      // The timer of a cancelled job would otherwise terminate the next thread.
      job.cancelTimer();
      this.#end(job, refusal(503, why));
    }
    this.#next();
  }
}

const FOLLOW_MS = 1_000;

const NO_MEMORY =
  'the memory limit of this node leaves too little for it: raise the limit, or run the tool on a backup';
const NOBODY = 'query cancelled by the client';

function countIn(lane: Lane, jobs: readonly Job[]): number {
  return jobs.filter((job) => job.lane === lane).length;
}

function closeBody(job: Job): void {
  try {
    job.body?.close();
  } catch {
    // The client has already disconnected.
  }
  job.body = null;
}

type Refusal = Extract<HistoryAnswer, { readonly ok: false }>;

function refusal(status: 429 | 503, why: string): Refusal {
  return { ok: false, status, message: `history query failed: ${why}` };
}
