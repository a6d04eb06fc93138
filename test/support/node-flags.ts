/** The flags of Node.js for the workers of vitest, and for the programs that tests start. */

/**
 * Node.js 20 spends much of a test's processor time on optimizing functions that the test hardly calls again. This flag
 * lets a function run longer before it is optimized. Later versions of Node.js do not have the flag.
 */
export const OPTIMIZE_LATER = process.version.startsWith('v20.')
  ? ['--interrupt-budget=1500000']
  : [];

/**
 * The long run starts each daemon without flags of Node.js, as users do. This file does not import `thorough`, because
 * every test that starts a daemon would then count as a test with a long form.
 */
export const DAEMON_NODE_FLAGS = process.env['TOCSIN_TEST_LONG'] === '1' ? [] : OPTIMIZE_LATER;
