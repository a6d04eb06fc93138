/**
 * Refuses a Node.js that is too old, before it meets syntax that it cannot parse. The scripts of
 * package.json preload this file; src/io/cli/main.ts has the same rule for the built program.
 */

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`Tocsin needs Node.js 26 or newer; this is ${process.version}.`);
  process.exit(1);
}
