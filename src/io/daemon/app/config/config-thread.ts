/**
 * Reads configurations in a worker thread. A file with a thousand receivers takes seconds to parse, and a leader that
 * blocks for that long loses its leadership.
 *
 * The thread handles one request at a time, and equal requests that are waiting share one answer. If the thread fails,
 * only the current request is rejected. The thread exits when it has been idle for a while.
 */

import { Worker } from 'node:worker_threads';
import type { Clock } from '#base/ports/system.ts';
import {
  answerTo,
  type Answers,
  type ConfigAnswer,
  type ConfigRequest,
  type Subjects,
} from './config-answers.ts';

export const CONFIG_THREAD_LIMITS = {
  /** The heap limit of the thread in megabytes: about twenty times what the largest configuration needs. */
  heapMb: 1_024,
  /** The limit of its young generation in megabytes. A larger one adds 20 MB to the node's peak, and saves no time. */
  youngMb: 12,
  /** The thread is ended after this time without a request. */
  idleMs: 10_000,
  /**
   * A text with up to this many characters is parsed on the main thread. That takes milliseconds, whereas the
   * start of the thread takes a fifth of a second of a core.
   */
  shortTextMax: 4_096,
} as const;

interface Job {
  readonly request: ConfigRequest;
  readonly answer: Promise<Answers[keyof Answers]>;
  readonly resolve: (value: Answers[keyof Answers]) => void;
  readonly reject: (error: Error) => void;
}

export class ConfigThread {
  readonly #program: URL | null;
  readonly #clock: Pick<Clock, 'after'>;
  readonly #waiting: Job[] = [];
  #running: Job | null = null;
  #thread: Worker | null = null;
  #redactedAhead: { readonly source: string; readonly text: string } | null = null;
  #stopIdling: () => void = () => undefined;

  /**
   * `program` is the script that the thread runs. If it is null, requests run on the main thread and block the event
   * loop.
   */
  constructor(program: URL | null, clock: Pick<Clock, 'after'>) {
    this.#program = program;
    this.#clock = clock;
  }

  /**
   * Redacts a text on the main thread, and keeps the result for later requests. Call it only at startup, while nothing
   * else needs the event loop. The journal needs that result at every start, which would otherwise start the thread.
   */
  async redactAhead(source: string): Promise<void> {
    const answer = await answerTo({ kind: 'redact', about: source });
    if ('value' in answer) this.#redactedAhead = { source, text: answer.value as string };
  }

  /** Sends a request to the thread and returns its answer. Rejects if the thread fails. */
  ask<Kind extends keyof Answers>(kind: Kind, about: Subjects[Kind]): Promise<Answers[Kind]> {
    if (kind === 'redact' && about === this.#redactedAhead?.source)
      return Promise.resolve(this.#redactedAhead.text as Answers[Kind]);
    // Share the answer only with a waiting request. The running request may have read the file before it changed.
    const same = this.#waiting.find(
      ({ request }) => request.kind === kind && request.about === about,
    );
    const job = same ?? jobOf({ kind, about } as ConfigRequest);
    if (same === undefined) this.#waiting.push(job);
    this.#next();
    return job.answer as Promise<Answers[Kind]>;
  }

  async close(): Promise<void> {
    this.#stopIdling();
    const error = new Error('node is shutting down');
    for (const job of this.#waiting.splice(0)) job.reject(error);
    this.#running?.reject(error);
    await this.#thread?.terminate();
  }

  #next(): void {
    if (this.#running !== null) return;
    this.#stopIdling();
    const job = this.#waiting.shift();
    if (job === undefined) {
      const { idleMs } = CONFIG_THREAD_LIMITS;
      this.#stopIdling = this.#clock.after(idleMs, () => this.#dropThread());
      return;
    }
    this.#running = job;
    if (this.#program === null || isQuick(job.request)) {
      void answerTo(job.request).then((answer) => this.#answered(answer));
      return;
    }
    this.#thread ??= this.#start(this.#program);
    this.#thread.postMessage(job.request);
  }

  #answered(answer: ConfigAnswer): void {
    const job = this.#running;
    this.#running = null;
    if ('error' in answer) job?.reject(new Error(answer.error));
    else job?.resolve(answer.value);
    this.#next();
  }

  #start(program: URL): Worker {
    const thread = new Worker(program, {
      resourceLimits: {
        maxOldGenerationSizeMb: CONFIG_THREAD_LIMITS.heapMb,
        maxYoungGenerationSizeMb: CONFIG_THREAD_LIMITS.youngMb,
      },
      // The thread takes no options of the process. V8 still applies `--max-old-space-size` to every thread.
      execArgv: [],
    });
    thread.unref();
    thread.on('message', (answer: ConfigAnswer) => this.#answered(answer));
    thread.on('error', ({ message }: Error) => this.#lost(thread, message));
    thread.on('exit', () => this.#lost(thread, 'worker thread exited'));
    return thread;
  }

  /** Terminates the thread. A request that arrives while the thread is still exiting starts a new thread. */
  #dropThread(): void {
    const thread = this.#thread;
    this.#thread = null;
    void thread?.terminate();
  }

  #lost(thread: Worker, why: string): void {
    if (this.#thread !== thread) return;
    this.#thread = null;
    const job = this.#running;
    this.#running = null;
    job?.reject(new Error(`failed to read the configuration: ${why}`));
    if (this.#waiting.length > 0) this.#next();
  }
}

/** Whether a request is about a short text without a YAML anchor. Aliases of an anchor can make a short text large. */
function isQuick({ about }: ConfigRequest): boolean {
  if (typeof about !== 'string') return false;
  return about.length <= CONFIG_THREAD_LIMITS.shortTextMax && !about.includes('&');
}

function jobOf(request: ConfigRequest): Job {
  let resolve: Job['resolve'] = () => undefined;
  let reject: Job['reject'] = () => undefined;
  const answer = new Promise<Answers[keyof Answers]>((onValue, onError) => {
    resolve = onValue;
    reject = onError;
  });
  return { request, answer, resolve, reject };
}
