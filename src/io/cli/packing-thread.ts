/**
 * The entry point of the worker thread that packs one closed segment by series, and then ends. See
 * src/io/storage/disk/packing-thread.ts.
 */

import { setPriority } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import { repack } from '../../log/by-series/repack.ts';
import { blockingCompressor } from '../storage/disk/compressor.ts';
import { nodeDigest } from '../storage/disk/digest.ts';

/** The nice value of this thread. Nothing waits for packing, so it gives way to the node and to history queries. */
const NICE = 15;

try {
  // On Linux this sets the priority of this thread only.
  if (process.platform === 'linux') setPriority(0, NICE);
} catch {
  // The thread also works without a lower priority.
}

const codec = { digest: nodeDigest, compressor: blockingCompressor };
const repacked = await repack(workerData as Uint8Array, codec);
const transferred = repacked.outcome === 'repacked' ? [repacked.bytes.buffer as ArrayBuffer] : [];
parentPort?.postMessage(repacked, transferred);
