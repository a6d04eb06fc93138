#!/usr/bin/env node
/**
 * The entry point of `tocsin`. It rejects a Node.js version that is too old, and otherwise loads the program.
 *
 * Node.js 12 must be able to parse this file, so it has no static import and no newer syntax.
 */

// Without a listener, these signals would end the process while the program is still loading. They can be ignored at
// this stage: the node reads its configuration later anyway.
if (['start', 'alertmanager', 'demo'].includes(String(process.argv[2]))) {
  for (const signal of ['SIGHUP', 'SIGUSR2']) process.on(signal, () => undefined);
}

if (Number.parseInt(process.versions.node, 10) >= 26) {
  void import('./dispatch.ts');
} else {
  process.stderr.write(`Tocsin needs Node.js 26 or newer; this is ${process.version}.\n`);
  process.exitCode = 1;
}
