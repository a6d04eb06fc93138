/** The rollouts of these tests: their configuration, and which sequence a seed runs. */

import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { config, route } from '../../support/scenario-config.ts';
import { Rollout, type RolloutResult } from '../../support/simulator/rollouts/rollout.ts';
import { SEQUENCES, type SequenceName } from '../../support/simulator/rollouts/sequences.ts';

export const SEQUENCE_NAMES = Object.keys(SEQUENCES) as readonly SequenceName[];

const CONFIG = config({
  route: route({ by: ['alertname'], wait: '1s', interval: '5m', repeat: '4h' }),
});

export function rollout(name: SequenceName, seed: number, hasFaults = false): Rollout {
  const options = { seed, sequence: SEQUENCES[name], hasFaults, config: CONFIG };
  return new Rollout(options, { digest: nodeDigest, localTimeIn });
}

/** Seeds take the sequences in turn; one round of four has no faults. */
export async function runRollout(seed: number): Promise<RolloutResult & { name: string }> {
  const name = SEQUENCE_NAMES[seed % SEQUENCE_NAMES.length] ?? '1 to 3';
  const hasFaults = Math.floor(seed / SEQUENCE_NAMES.length) % 4 !== 0;
  const result = await rollout(name, seed, hasFaults).run();
  return { ...result, name: hasFaults ? `${name}, with faults` : name };
}
