/**
 * Checks passwords against bcrypt hashes, and hashes new passwords.
 *
 * bcrypt is slow by design, so it runs in a worker thread, and its results are cached. Both the queue and the cache are
 * bounded. The cache never holds a password, only a digest that is keyed with a secret of this process.
 */

import { createHmac, randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';
import { Worker } from 'node:worker_threads';
import { HTTP_LIMITS } from '../limits.ts';

/**
 * The result of a check. `busy` means that the password was not checked, because the queue is full or the thread ended.
 */
export type PasswordResult = 'right' | 'wrong' | 'busy';

/** A client that has shown a session or an invitation is `proven`. It never waits behind a flood of guesses. */
export type Lane = 'proven' | 'anonymous';

/** The result of a comparison, a new hash, or null if the thread has not done the job. */
type Answer = boolean | string | null;

interface Job {
  /** Without `hash`, the thread hashes the password. */
  readonly request: { readonly password: string; readonly hash?: string };
  readonly resolve: (answer: Answer) => void;
}

/** The cost of new hashes. It must be the cost of {@link NOBODY}. */
const COST = 10;

/**
 * The source of the worker thread. It is inline, because the path of a separate file would differ after the build.
 * Inline source must be CommonJS.
 */
const THREAD = `
const { parentPort, workerData } = require('node:worker_threads');
const { compareSync, hashSync } = require(workerData);
parentPort.on('message', ({ password, hash }) => {
  parentPort.postMessage(hash === undefined ? hashSync(password, ${COST}) : compareSync(password, hash));
});
`;

/** A dummy hash with the usual cost. Checking against it makes an unknown user name take as long as a known one. */
const NOBODY = '$2b$10$X0h1gDsPszWURQaxFh.zoubFi6DXncSjhoQNJgRrnGs7EsimhC7zG';

export class Passwords {
  readonly #key = randomBytes(32);
  readonly #right = new DigestCache();
  readonly #wrong = new DigestCache();
  readonly #underWay = new Map<string, Promise<PasswordResult>>();
  readonly #queues: Readonly<Record<Lane, Job[]>> = { proven: [], anonymous: [] };
  /** The queue whose first job is in the thread. */
  #running: Job[] | null = null;
  #thread: Worker | null = null;

  /**
   * Returns the cached result for these credentials, `under-way` if they are being checked, or null if they are new.
   */
  known(
    user: string,
    password: string,
    hash: string | undefined,
  ): 'right' | 'wrong' | 'under-way' | null {
    const digest = this.#digestOf(user, password, hash ?? NOBODY);
    if (hash !== undefined && this.#right.has(digest)) return 'right';
    if (this.#wrong.has(digest)) return 'wrong';
    return this.#underWay.has(digest) ? 'under-way' : null;
  }

  /**
   * Checks a password. Concurrent calls with the same credentials share one check. Pass undefined as `hash` if the user
   * does not exist. Never rejects.
   */
  compare(
    user: string,
    password: string,
    hash: string | undefined,
    lane: Lane = 'anonymous',
  ): Promise<PasswordResult> {
    const digest = this.#digestOf(user, password, hash ?? NOBODY);
    const underWay = this.#underWay.get(digest);
    if (underWay !== undefined) return underWay;
    const asked = this.#ask({ password, hash: hash ?? NOBODY }, lane).then(
      (isRight): PasswordResult => {
        this.#underWay.delete(digest);
        if (isRight === null) return 'busy';
        const isUser = isRight === true && hash !== undefined;
        (isUser ? this.#right : this.#wrong).add(digest);
        return isUser ? 'right' : 'wrong';
      },
    );
    this.#underWay.set(digest, asked);
    return asked;
  }

  /** Resolves to a salted hash, or to null if the thread is too busy. Call it only for a proven client. */
  async hash(password: string): Promise<string | null> {
    const hash = await this.#ask({ password }, 'proven');
    return typeof hash === 'string' ? hash : null;
  }

  async close(): Promise<void> {
    await this.#thread?.terminate();
  }

  /** Runs bcrypt in the thread. Resolves to null if the queue is full or the thread ends. */
  #ask(request: Job['request'], lane: Lane): Promise<Answer> {
    const queue = this.#queues[lane];
    if (queue.length >= HTTP_LIMITS.passwordChecks) return Promise.resolve(null);
    return new Promise((resolve) => {
      queue.push({ request, resolve });
      this.#runNext();
    });
  }

  #runNext(): void {
    const queue = [this.#queues.proven, this.#queues.anonymous].find(({ length }) => length > 0);
    if (this.#running !== null || queue === undefined) return;
    this.#running = queue;
    this.#thread ??= this.#startThread();
    this.#thread.postMessage(queue[0]?.request);
  }

  #startThread(): Worker {
    const thread = new Worker(THREAD, {
      eval: true,
      execArgv: [],
      workerData: createRequire(import.meta.url).resolve('bcryptjs'),
      resourceLimits: { maxOldGenerationSizeMb: 64 },
    });
    thread.unref();
    thread.on('message', (answer: Answer) => {
      this.#running?.shift()?.resolve(answer);
      this.#running = null;
      this.#runNext();
    });
    // After an error the thread exits, and the next check starts a new one.
    thread.on('error', () => undefined);
    thread.on('exit', () => {
      this.#thread = null;
      this.#running = null;
      for (const queue of Object.values(this.#queues))
        for (const job of queue.splice(0)) job.resolve(null);
    });
    return thread;
  }

  #digestOf(user: string, password: string, hash: string): string {
    const parts = JSON.stringify([user, password, hash]);
    return createHmac('sha256', this.#key).update(parts).digest('base64');
  }
}

/** A bounded set of digests, from which the least recently used is evicted. */
export class DigestCache {
  readonly #digests = new Set<string>();

  has(digest: string): boolean {
    if (!this.#digests.delete(digest)) return false;
    this.#digests.add(digest);
    return true;
  }

  add(digest: string): void {
    this.#digests.add(digest);
    for (const oldest of this.#digests) {
      if (this.#digests.size <= HTTP_LIMITS.passwordsRemembered) break;
      this.#digests.delete(oldest);
    }
  }
}
