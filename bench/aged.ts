/**
 * `npm run bench -- aged [--days=N] [--busy-hours=H] [--out=FOLDER] …` writes the aged installation into the cache, and
 * copies it to `--out`. docs/internals/correctness.md describes the installation and the other flags.
 */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { NODE_NAME } from '../src/io/tools/sample/installation.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { cachedInstallation, copyInstallation } from './aged/cache.ts';
import { readAgedFlags, refuse } from './aged/flags.ts';

const { isFresh, options, own } = readAgedFlags(['out']);
const out = own('out');
if (out !== undefined && existsSync(out)) refuse(`--out: ${out} exists; name a new folder`);

freezeStates(false);
const cached = await cachedInstallation(options, isFresh);
const { folder, ledger } =
  out === undefined ? cached : await copyInstallation(cached, path.resolve(out));
const { endsAt, incidentCount } = ledger;
const { system, user } = process.cpuUsage();
const cpuSeconds = (system + user) / 1e6;

console.log(
  `${options.days} days with ${incidentCount} incidents, until ${new Date(endsAt).toISOString()}`,
);
console.log(
  out === undefined
    ? `${folder} is the cache. Add --out=FOLDER for a copy on which a node may run.`
    : `To start a node: cd ${folder} && tocsin start --config tocsin.yml --name ${NODE_NAME}`,
);
console.log(
  JSON.stringify({ bench: 'aged', ...options, endsAt, folder, incidentCount, cpuSeconds }),
);
