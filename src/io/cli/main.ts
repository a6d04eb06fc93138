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

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
// Node.js 21 and 22.0 are rejected because they lack `URL.parse`.
if (major > 22 || (major === 22 && minor >= 1) || (major === 20 && minor >= 19)) {
  void import('./dispatch.ts');
} else {
  process.stderr.write(
    `Tocsin needs Node.js 20.19 or a later LTS release; this is ${process.version}.\n`,
  );
  process.exitCode = 1;
}
