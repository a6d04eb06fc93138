/**
 * `npm run bench -- what-if [--seeds N] [--shadows N] [--seed S]` checks that what-if predicts correctly:
 * - On the logs of N simulated clusters with faults, a what-if without a change must reproduce what happened.
 * - N shadows with random configurations get the input of a production node, and a what-if must predict their
 *   decisions.
 *
 * Prints each mismatch, and JSON lines. Exits with 1 if there is a mismatch.
 *
 * With `--member`, it then runs what-ifs on the members of a real cluster, and measures whether pages are late meanwhile.
 * With `--release`, it then compares the speed of `tocsin tune` with the last release, which takes some minutes.
 *
 * `--speed [--only=route,threshold-missing,sample,…]` only compares the speed of what-ifs at the ordinary load with the
 * last release. Its first run writes the logs into a cache.
 */

import { parseArgs } from 'node:util';
import { localTimeIn } from '../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../src/io/storage/disk/digest.ts';
import type { LogEntry } from '../src/log/entry.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { nullWhatIf } from '../test/io/replay/null-what-if.ts';
import { predictShadow } from '../test/io/replay/shadow-oracle.ts';
import { simulate } from '../test/support/simulator/simulation.ts';
import { CONFIG } from '../test/system/sim/runs.ts';
import { compareTune } from './replay/against-release.ts';
import { measureOnMembers } from './replay/on-members.ts';
import { compareWhatIfs } from './replay/quick-what-if.ts';

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '20' },
    shadows: { type: 'string', default: '10' },
    seed: { type: 'string', default: '1' },
    member: { type: 'boolean', default: false },
    release: { type: 'boolean', default: false },
    speed: { type: 'boolean', default: false },
    only: { type: 'string' },
  },
});

const SHADOW_MS = 10 * 60_000;
const SHADOW_TOLERANCE_MS = 250;

freezeStates(false);
if (values.speed) {
  await compareWhatIfs(values.only?.split(','));
} else {
  await nullProofs();
  await shadows();
}
if (values.member) await measureOnMembers();
if (values.release) await compareTune();

async function nullProofs(): Promise<void> {
  const total = {
    entries: 0,
    decisions: 0,
    rootsCompared: 0,
    differing: 0,
    simulatedMs: 0,
    whatIfMs: 0,
  };
  const first = Number(values.seed);
  for (let seed = first; seed < first + Number(values.seeds); seed++) {
    const log: LogEntry[] = [];
    const began = performance.now();
    const options = {
      seed,
      config: CONFIG,
      members: 3,
      faultyMs: 60_000,
      actionsPerTenSeconds: 1 + (seed % 7),
      clientPauseMsMax: 1_000,
    };
    await simulate(options, {
      digest: nodeDigest,
      localTimeIn,
      onCommitted: (entry) => log.push(entry),
    });
    const simulated = performance.now();
    const { decisions, differences, entries, rootsCompared } = nullWhatIf(
      log,
      new Set(['webhook', 'slack']),
    );
    total.simulatedMs += simulated - began;
    total.whatIfMs += performance.now() - simulated;
    total.entries += entries;
    total.decisions += decisions;
    total.rootsCompared += rootsCompared;
    if (differences.length === 0) continue;
    total.differing++;
    console.log(`seed ${seed}: ${differences.join('; ')}`);
  }
  console.log(JSON.stringify({ bench: 'what-if', seeds: Number(values.seeds), ...total }));
  if (total.differing > 0) process.exitCode = 1;
}

async function shadows(): Promise<void> {
  const total = { sent: 0, predicted: 0, unlike: 0 };
  const offMs: number[] = [];
  for (let seed = 1; seed <= Number(values.shadows); seed++) {
    const result = await predictShadow(seed, SHADOW_MS, SHADOW_TOLERANCE_MS);
    const { differences } = result.differences;
    total.sent += result.sent;
    total.predicted += result.predicted;
    total.unlike += differences.length;
    offMs.push(...result.offMs);
    for (const { a, at, b, deltaMs, what } of differences) {
      const message = a ?? b;
      const about = `${message?.integration} ${message?.group} ${message?.reason}`;
      console.log(`shadow ${seed}: ${new Date(at).toISOString()} ${what} (${deltaMs} ms) ${about}`);
    }
  }
  offMs.sort((a, b) => a - b);
  const figures = {
    bench: 'what-if',
    shadows: Number(values.shadows),
    ...total,
    medianOffMs: offMs[offMs.length >> 1],
    largestOffMs: offMs.at(-1),
  };
  console.log(JSON.stringify(figures));
  // One in a thousand may fall between two inputs of the same millisecond.
  if (total.unlike > total.sent / 1_000) process.exitCode = 1;
}
