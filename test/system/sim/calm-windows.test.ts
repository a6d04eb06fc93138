/** Under random faults, windows that change in place give the same states as windows that are copied. */

import { afterAll, beforeAll, expect } from 'vitest';
import { COMMANDS } from '../../../src/io/replay/recording/fold.ts';
import { decodeBatch, encodeBatch } from '../../../src/log/codec.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { record, temporaryFolder } from '../../io/cli/recording.ts';
import { writeJournal } from '../../io/replay/journal/journals.ts';
import { thorough } from '../../support/thorough.ts';
import { inProcess } from '../blackbox/in-process.ts';
import { runCalmWindows } from './calm-windows.ts';
import { seedsFrom, testSeeds } from './seeds.ts';

const SEEDS = thorough(seedsFrom(1, 30), [2]);
const CONDITIONS = ['window changed in place', 'snapshot compared', 'backup and dry run compared'];

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

testSeeds(
  'snapshots, backups, dry runs and verify agree with a fold that copies',
  { seeds: SEEDS, conditions: CONDITIONS },
  async (seed) => {
    freezeStates(false);
    const batches = [];
    let at = 0;
    // An empty batch takes the place of each entry of Raft, because commands refer to entries by their index.
    const { coverage, problem } = await runCalmWindows(seed, ({ data, type }) => {
      if (type === COMMANDS) at = decodeBatch(data).at;
      batches.push(type === COMMANDS ? data : encodeBatch({ at, commands: [] }));
    });

    expect(problem).toBeNull();

    const folder = await temporaryFolder();
    const snapshotsAt = [1, 2, 3, 4].map((quarter) => Math.floor((batches.length * quarter) / 4));
    await (await record(folder, { batches, snapshotsAt })).close();
    await writeJournal(folder, batches);
    const verified = await inProcess('verify', folder);
    expect(verified).toMatchObject({ code: 0 });
    return coverage;
  },
);
