/** `tocsin snapshot show DIR POINT`: the state at any point of the log, proved by its root hash. */

import { readdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { PageHashes, rootOf } from '../../../src/io/storage/snapshots/root.ts';
import { decodeBatch } from '../../../src/log/codec.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { Scenario } from '../../support/scenario.ts';
import { Captured, record, temporaryFolder } from './recording.ts';

function busyScenario(): Scenario {
  const scenario = new Scenario();
  for (let i = 0; i < 6; i++) scenario.push({ alertname: 'Down', host: `h${i}` }).at(`${i + 1}:00`);
  return scenario;
}

/** The root hash after each entry, the first one at index 1. */
function rootsOf({ log }: Scenario): readonly string[] {
  const projection = new Projection(INITIAL_STATE);
  return log.map((bytes, i) => {
    projection.apply(i + 1, decodeBatch(bytes));
    return rootOf(projection.state, new PageHashes());
  });
}

const show = (...args: readonly string[]) => snapshot('show', ...args);

async function snapshot(...args: readonly string[]) {
  const stdout = new Captured();
  const stderr = new Captured();
  let exit = -1;
  const command = snapshotCommand({ stdout, stderr, finish: (code) => (exit = code) });
  await command.exitOverride().parseAsync(args, { from: 'user' });
  return { exit, stdout: stdout.text, stderr: stderr.text };
}

describe('tocsin snapshot show at a point of the log', () => {
  it('has the root hash of that entry, with or without a snapshot before it', async () => {
    const scenario = busyScenario();
    const folder = await temporaryFolder();
    await record(folder, { batches: scenario.log, snapshotsAt: [4] });
    const roots = rootsOf(scenario);
    for (const index of [1, 3, 5, scenario.log.length]) {
      const shown = await show(folder, String(index));
      expect(shown.exit).toBe(0);
      expect(shown.stdout).toContain(roots[index - 1]);
    }
    expect((await show(folder, '3', '--verbose')).stderr).toContain(
      'from the beginning of the log',
    );
    expect((await show(folder, '7')).stderr).toContain('from the snapshot at 4');
    expect((await show(folder, '3')).stderr).toContain(
      'is proved by the whole log before it and the snapshot at 4',
    );
    expect((await show(folder, '7')).stderr).toContain('no snapshot after 7 proves its state');
  });

  it('reads a time as the last entry up to it', async () => {
    const scenario = busyScenario();
    const folder = await temporaryFolder();
    await record(folder, { batches: scenario.log, snapshotsAt: [4] });
    const at = decodeBatch(scenario.log[5] ?? new Uint8Array()).at;
    const last = scenario.log.findLastIndex((bytes) => decodeBatch(bytes).at <= at);
    const shown = await show(folder, new Date(at).toISOString());
    expect(shown.stdout).toContain(rootsOf(scenario)[last]);
    expect(await show(folder, '2020-01-01')).toMatchObject({ exit: 3, stdout: '' });
    expect(await show(folder, '999')).toMatchObject({ exit: 2, stdout: '' });
  });

  it('compares any two points, and says how a time was read', async () => {
    const scenario = busyScenario();
    const folder = await temporaryFolder();
    await record(folder, { batches: scenario.log, snapshotsAt: [4] });
    const diffed = await snapshot('diff', folder, '2026-01-05T00:03:10', 'latest', '--tz', 'UTC');
    expect(diffed).toMatchObject({ exit: 0 });
    expect(diffed.stdout).toContain('Down on h3: firing → ended');
    const json = await snapshot('diff', folder, '1', '3', '-o', 'json');
    expect(JSON.parse(json.stdout).changes).toContainEqual(
      expect.objectContaining({ change: 'added', table: 'alerts' }),
    );
    expect((await show(folder, '2026-01-05T00:03')).stderr).toContain(
      'is read as 2026-01-05T00:03:00.000Z; --tz reads local times',
    );
  });
});

describe('a data directory with a log and without snapshots', () => {
  it('has the state of each of its entries, folded from the first one', async () => {
    const scenario = busyScenario();
    const folder = await temporaryFolder();
    await record(folder, { batches: scenario.log });
    await rm(path.join(folder, 'snapshots'), { recursive: true });
    const roots = rootsOf(scenario);
    const shown = await show(folder, '3');
    expect(shown).toMatchObject({ exit: 0, stdout: expect.stringContaining(roots[2] ?? '-') });
    expect(shown.stderr).toContain('states are computed from the log alone');
    expect((await show(folder)).stdout).toContain(roots.at(-1));
    expect((await snapshot('diff', folder, '1', '3')).stdout).toContain('ok → firing');
    expect(await show(folder, 'previous')).toMatchObject({ exit: 1, stdout: '' });
    expect((await show(folder, '2020-01-01')).stderr).toContain(
      'the first known state is at entry 1',
    );
  });

  it('says so where the store is there and cannot be read', async () => {
    const scenario = busyScenario();
    const folder = await temporaryFolder();
    await record(folder, { batches: scenario.log, snapshotsAt: [4] });
    const store = path.join(folder, 'snapshots');
    for (const file of await readdir(store))
      if (file !== 'NEWEST') await rm(path.join(store, file));
    const shown = await show(folder, '3');
    expect(shown).toMatchObject({ exit: 5, stdout: expect.stringContaining('ROOT') });
    expect(shown.stderr).toMatch(/^damaged: .*snapshots/m);
  });
});
