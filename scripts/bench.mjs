/**
 * `npm run bench [-- NAME … --FLAG …]` runs the benchmarks in bench/ one after the other, each in its own process, and
 * prints their tables. Their JSON lines are also written to bench/results.jsonl. Flags are passed to every benchmark.
 *
 * Nothing else should run on the machine meanwhile. Compare figures only within one run.
 */

import { spawn } from 'node:child_process';
import { appendFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { ensureBenchTools, PATH, pythonPath } from './debian-tools.mjs';
import { compiledManifest } from './layers.mjs';
import { ensureBuilt, ensureInstalled, root, run } from './prepare.mjs';

const results = path.join(root, 'bench/results.jsonl');

await ensureInstalled();
await ensureBuilt();
const { code, output } = await run([
  process.execPath,
  'node_modules/typescript-7/bin/tsc',
  '-p',
  'tsconfig.bench.json',
]);
if (code !== 0) {
  process.stderr.write(output);
  process.exit(1);
}
// The program reads its version and its layers beside its sources.
writeFileSync(path.join(root, 'dist-bench/package.json'), compiledManifest());
const known = readdirSync(path.join(root, 'bench'))
  .filter((file) => file.endsWith('.ts'))
  .map((file) => file.slice(0, -3));
const words = process.argv.slice(2);
const firstFlag = words.findIndex((word) => word.startsWith('--'));
const names = firstFlag < 0 ? words : words.slice(0, firstFlag);
const flags = words.slice(names.length);
// The whole job comes first. `targets` only runs other benchmarks.
const all = new Set(['whole-job', ...known.filter((name) => name !== 'targets')]);
const wanted = names.length > 0 ? names : [...all];
const unknown = wanted.find((name) => !known.includes(name));
if (unknown !== undefined) {
  process.stderr.write(`there is no bench ${unknown}; there are ${known.join(', ')}\n`);
  process.exit(2);
}
for (const sentence of await ensureBenchTools()) process.stderr.write(`${sentence}\n`);
rmSync(results, { force: true });
for (const [place, name] of wanted.entries()) {
  process.stderr.write(`\n[${place + 1}/${wanted.length}] ${name}\n`);
  process.stdout.write(`${name}, on Node.js ${process.versions.node}\n`);
  await measure(name);
}

function measure(name) {
  const file = path.join(root, 'dist-bench/bench', `${name}.js`);
  const child = spawn(process.execPath, ['--expose-gc', file, ...flags], {
    cwd: root,
    env: {
      ...process.env,
      PATH,
      PYTHONPATH: [process.env.PYTHONPATH, pythonPath].filter(Boolean).join(':'),
    },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  createInterface({ input: child.stdout }).on('line', (line) => {
    process.stdout.write(`${line}\n`);
    if (!line.startsWith('{')) return;
    appendFileSync(
      results,
      `${JSON.stringify({ ...JSON.parse(line), node: process.versions.node })}\n`,
    );
  });
  return new Promise((resolve) => {
    child.on('close', (code) => {
      if (code !== 0) process.exitCode = 1;
      resolve();
    });
  });
}
