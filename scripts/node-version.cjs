/**
 * Refuses a Node.js that is too old, before it meets syntax that it cannot parse. The scripts of
 * package.json preload this file; src/io/cli/main.ts has the same rule for the built program.
 */

const [major, minor] = process.versions.node.split('.').map(Number);
if (!(major > 22 || (major === 22 && minor >= 1) || (major === 20 && minor >= 19))) {
  console.error(`Tocsin needs Node.js 20.19 or a later LTS release; this is ${process.version}.`);
  process.exit(1);
}
