/**
 * Node.js loads this file before each program that a short test starts, and before that program's child processes.
 * `node-flags.ts` says why the flag helps. `NODE_OPTIONS` does not accept the flag itself.
 */

require('node:v8').setFlagsFromString('--interrupt-budget=1500000');
