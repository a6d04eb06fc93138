/** How many test files run at once. */

import { availableParallelism } from 'node:os';

/** Tests of processes, clusters and browsers wait for half of their time. */
export const WORKERS = 2 * availableParallelism();
