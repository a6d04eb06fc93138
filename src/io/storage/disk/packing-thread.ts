/**
 * Packs closed segments by series in a worker thread. Each segment gets a new thread, so the memory for packing is
 * given back between two segments.
 *
 * The thread gets the bytes of a file, and returns bytes. It touches no file, so it may be ended at any moment.
 */

import { Worker } from 'node:worker_threads';
import type { Repacked } from '#log/disk.ts';
import { plainBytesOf } from '#log/packed.ts';
import { nodeDigest } from './digest.ts';

const MIB = 1024 * 1024;
/** The limits of the thread's heap. A segment that needs more keeps its earlier packing. Buffers are not in the heap. */
const HEAP_LIMITS = { maxOldGenerationSizeMb: 512, maxYoungGenerationSizeMb: 8 } as const;
/** Packing takes at most about this much memory for the thread itself, and for each byte of the plain segment. */
const MEMORY = { threadBytes: 32 * MIB, perPlainByte: 12 } as const;

export class PackingThread {
  readonly #program: URL;
  readonly #freeBytes: () => number;
  #thread: Worker | null = null;
  #isClosed = false;

  /** `program` is the script of the thread. `freeBytes` returns how much more memory the process may use. */
  constructor(program: URL, freeBytes: () => number) {
    this.#program = program;
    this.#freeBytes = freeBytes;
  }

  /** Packs one file, and resolves when the thread has ended. Never rejects. It takes over the buffer of `file`. */
  async repack(file: Uint8Array): Promise<Repacked> {
    const neededBytes = MEMORY.threadBytes + MEMORY.perPlainByte * plainBytesOf(file, nodeDigest);
    if (this.#isClosed || this.#thread !== null) return { outcome: 'postponed' };
    const lackingBytes = neededBytes - this.#freeBytes();
    if (lackingBytes > 0) return { outcome: 'postponed', lackingBytes };
    const repacked = await this.#run(file).catch(failedWith);
    this.#thread = null;
    return repacked;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#thread?.terminate();
  }

  #run(file: Uint8Array): Promise<Repacked> {
    return new Promise((resolve) => {
      const thread = new Worker(this.#program, {
        workerData: file,
        transferList: [file.buffer as ArrayBuffer],
        resourceLimits: HEAP_LIMITS,
        // The thread takes no options of the process. V8 still applies `--max-old-space-size` to every thread.
        execArgv: [],
      });
      this.#thread = thread;
      // This stays the result if `close` ends the thread.
      let result: Repacked = { outcome: 'postponed' };
      thread.on('message', (message: Repacked) => (result = message));
      thread.on('error', (error) => (result = failedWith(error)));
      thread.on('exit', () => resolve(result));
    });
  }
}

function failedWith(error: unknown): Repacked {
  return { outcome: 'failed', problem: `the worker thread failed: ${(error as Error).message}` };
}
