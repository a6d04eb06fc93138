/**
 * The entry point of the worker thread that packs one closed segment by series, and then ends. See
 * src/io/storage/disk/packing-thread.ts.
 */

import { setPriority } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import { repack } from '#log/by-series/repack.ts';
import { blockingCompressor } from '#storage/disk/compressor.ts';
import { nodeDigest } from '#storage/disk/digest.ts';

/** The nice value of this thread. Nothing waits for packing, so it gives way to the node and to history queries. */
const NICE = 15;

try {
  // On Linux this sets the priority of this thread only.
  if (process.platform === 'linux') setPriority(0, NICE);
} catch {
  // The thread also works without a lower priority.
}

/**
 * glibc gives a freed buffer back to the system for certain only if it has over 32 MiB. With smaller buffers, a node
 * would keep about 100 MB after each packing. The part of a buffer that is never used takes no memory.
 */
const RETURNED_BYTES_MIN = 33 * 1024 * 1024;
const allocate = (bytes: number): ArrayBuffer =>
  new ArrayBuffer(Math.max(bytes, RETURNED_BYTES_MIN));

const codec = { digest: nodeDigest, compressor: blockingCompressor, allocate };
const repacked = await repack(workerData as Uint8Array, codec);
const transferred = repacked.outcome === 'repacked' ? [repacked.bytes.buffer as ArrayBuffer] : [];
parentPort?.postMessage(repacked, transferred);
