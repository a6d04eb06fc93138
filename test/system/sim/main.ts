/**
 * Runs many simulated clusters and reports the results: the program behind `npm run sim`.
 *
 * A run that fails is repeated with fewer and fewer of its faults, as long as it still fails, and its
 * trace is printed with the seed.
 */

import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { Coverage } from '../../support/simulator/coverage.ts';
import type { SimulationResult } from '../../support/simulator/simulation.ts';
import { runIntakes } from './intakes.ts';
import { runRollout } from './rollouts.ts';
import { runCluster } from './runs.ts';
import { reportOn } from './shortest.ts';
import { runStorm } from './storms.ts';

/** The caller adds up the coverage of several campaigns. */
export { Coverage };

export interface CampaignOptions {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly faultyMs: number;
  readonly print: (line: string) => void;
}

export interface CampaignResult {
  readonly broken: readonly number[];
  readonly coverage: Coverage;
  readonly simulatedMs: number;
}

/** Every so many seeds one is run twice, and must leave the same trace. */
const TWICE_EVERY = 10;

export async function campaign(options: CampaignOptions): Promise<CampaignResult> {
  const { faultyMs, firstSeed, print, seeds } = options;
  const coverage = new Coverage();
  const broken: number[] = [];
  let simulatedMs = 0;
  freezeStates(false);
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const result = await runCluster({ seed, faultyMs });
    simulatedMs += result.simulatedMs;
    coverage.add(result.coverage);
    const problem = result.problem ?? (await differs(result, faultyMs));
    if (problem !== null) {
      broken.push(seed);
      for (const line of await reportOn(result, problem, faultyMs)) print(line);
    }
  }
  return { broken, coverage, simulatedMs };
}

/** Runs one storm for each seed. They have no faults and cover nothing. */
export async function storms(options: Omit<CampaignOptions, 'faultyMs'>): Promise<CampaignResult> {
  const { firstSeed, print, seeds } = options;
  const broken: number[] = [];
  let simulatedMs = 0;
  freezeStates(false);
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const { problem, storm, ...result } = await runStorm(seed);
    simulatedMs += result.simulatedMs;
    if (problem === null) continue;
    broken.push(seed);
    print(`seed ${seed}: ${problem}`);
    print(`  ${JSON.stringify(storm)}`);
    print(`again: npm run sim -- --storm --seed ${seed} --seeds 1`);
  }
  return { broken, coverage: new Coverage(), simulatedMs };
}

/** Runs one sequence of the operator for each seed. */
export async function rollouts(
  options: Omit<CampaignOptions, 'faultyMs'>,
): Promise<CampaignResult> {
  const { firstSeed, print, seeds } = options;
  const coverage = new Coverage();
  const broken: number[] = [];
  let simulatedMs = 0;
  freezeStates(false);
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const { name, problem, trace, ...result } = await runRollout(seed);
    simulatedMs += result.simulatedMs;
    coverage.count(name);
    coverage.count('acknowledged writes', result.writes);
    coverage.count('recoveries and merges', result.reports);
    if (problem === null) continue;
    broken.push(seed);
    print(`seed ${seed} (${name}): ${problem}`);
    for (const line of trace) print(`  ${line}`);
    print(`again: npm run sim -- --rollouts --seed ${seed} --seeds 1`);
  }
  return { broken, coverage, simulatedMs };
}

/** Runs one cluster with intakes for each seed. */
export async function intakes(options: CampaignOptions): Promise<CampaignResult> {
  const { faultyMs, firstSeed, print, seeds } = options;
  const coverage = new Coverage();
  const broken: number[] = [];
  let simulatedMs = 0;
  freezeStates(false);
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const { problem, trace, ...result } = await runIntakes(seed, { faultyMs });
    simulatedMs += result.simulatedMs;
    coverage.add(result.coverage);
    if (problem === null) continue;
    broken.push(seed);
    print(`seed ${seed}: ${problem}`);
    for (const line of trace) print(`  ${line}`);
    print(`again: npm run sim -- --intakes --seed ${seed} --seeds 1 --length ${faultyMs / 1_000}`);
  }
  return { broken, coverage, simulatedMs };
}

async function differs({ seed, traceHash }: SimulationResult, faultyMs: number) {
  if (seed % TWICE_EVERY !== 0) return null;
  const again = await runCluster({ seed, faultyMs });
  if (again.traceHash === traceHash) return null;
  return `the same seed gave two traces: ${traceHash} and ${again.traceHash}`;
}
