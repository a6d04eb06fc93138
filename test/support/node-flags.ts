/** The flags of Node.js for the workers of vitest, and for the programs that tests start. */

import path from 'node:path';

/** Later versions of Node.js do not have the flag `--interrupt-budget`. */
const hasBudgetFlag = process.version.startsWith('v20.');

/**
 * Node.js 20 spends up to a third of a test's processor time on optimizing functions that the test hardly calls again.
 * This flag lets a function run longer before it is optimized.
 */
export const OPTIMIZE_LATER = hasBudgetFlag ? ['--interrupt-budget=1500000'] : [];

const preload = (name: string) =>
  `--require ${JSON.stringify(path.join(import.meta.dirname, name))}`;

const QUICK_START = [
  '--experimental-vm-modules',
  preload('code-cache.cjs'),
  preload('optimize-later.cjs'),
];

/** In this environment, each process of Node.js sets the same flag, however it is started, and reuses compiled code. */
export const QUICK_START_ENV = hasBudgetFlag
  ? { NODE_OPTIONS: [process.env['NODE_OPTIONS'] ?? '', ...QUICK_START].join(' ').trim() }
  : {};
