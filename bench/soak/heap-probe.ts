/** Runs inside the measured node, and answers each message with the memory use of the main thread. */

import { isMainThread } from 'node:worker_threads';

if (isMainThread) process.on('message', () => process.send?.(process.memoryUsage()));
