/**
 * Node.js loads this file before each program that a short test starts, and before that program's child processes.
 * `node-flags.ts` says why the flag helps. `NODE_OPTIONS` does not accept the flag itself.
 */

// Node.js ships compiled code for its own modules, and V8 rejects that code once a flag has changed. So the modules that
// every command needs are loaded first.
for (const name of ['crypto', 'fs/promises', 'net', 'os', 'readline', 'stream', 'tty', 'zlib'])
  require(`node:${name}`);

require('node:v8').setFlagsFromString('--interrupt-budget=1500000');
