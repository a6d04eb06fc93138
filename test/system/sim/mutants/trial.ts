/**
 * Runs inside a copy of the sources, with or without a mutant: `trial.js FIRST LAST ATTACK` runs one seed
 * after the other until one fails, prints a line for each, and then the problem as JSON, or null. The attack
 * is `faults` (of machines and networks), `frames` (hostile ones), `stops` (of a leader that sends), `on-call`
 * (faults during escalations), `edits` (faults during edits of what fires), `windows` (faults while windows change in place),
 * `turnover` (machines that come and go), `alone` (members without a majority) or `refreshes` (pushes that are answered
 * from memory).
 * A program of its own, because a mutant may hang.
 */

import { writeSync } from 'node:fs';
import { freezeStates } from '../../../../src/projections/fold/state/transaction.ts';
import { problemOfAlone } from '../alone/runs.ts';
import { runCalmWindows } from '../calm-windows.ts';
import { problemOfSeed } from '../frame-attack.ts';
import { runOnCall } from '../on-call.ts';
import { problemOfRefreshes } from '../refreshes/runs.ts';
import { runRelabelled } from '../relabelled.ts';
import { runCluster } from '../runs.ts';
import { problemOfStop } from '../stopped-leader.ts';
import { problemOfTurnover } from '../turnover.ts';

/** The seed that caught the mutant, and the first line of its problem. */
export interface Detection {
  readonly seed: number;
  readonly reason: string;
}

const [, , first = '1', last = '200', attack = 'faults'] = process.argv;

process.stdout.write(JSON.stringify(await firstDetection()));

async function firstDetection(): Promise<Detection | null> {
  freezeStates(false);
  for (let seed = Number(first); seed <= Number(last); seed++) {
    // The lab ends a process that begins no new seed for too long.
    writeSync(1, `${seed}\n`);
    const problem = await problemOf(seed);
    if (problem !== null) return { seed, reason: problem.split('\n')[0] ?? '' };
  }
  return null;
}

async function problemOf(seed: number): Promise<string | null> {
  if (attack === 'frames') return problemOfSeed(seed);
  if (attack === 'alone') return problemOfAlone(seed);
  if (attack === 'refreshes') return problemOfRefreshes(seed);
  if (attack === 'turnover') return problemOfTurnover(seed);
  if (attack === 'windows') return (await runCalmWindows(seed)).problem;
  if (attack === 'on-call') return (await runOnCall(seed)).problem;
  if (attack === 'edits') return (await runRelabelled(seed)).problem;
  return attack === 'stops' ? problemOfStop(seed) : (await runCluster({ seed })).problem;
}
