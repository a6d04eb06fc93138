/** The verdict of `tocsin chaos --config` can fail, holds at the user's limits, and sees past destroyed members. */

import { readdir, rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Ledger } from '../../../../src/io/cli/chaos/ledger.ts';
import { PROBE_SERIES } from '../../../../src/io/cli/chaos/probes.ts';
import { command, scratch, start, together, until, type Daemon } from '../program.ts';
import { PLAIN, shadowRun, written } from './chaos-config.ts';
import { LIMIT_MS } from './chaos.ts';

type Run = Awaited<ReturnType<typeof shadowRun>>;

async function untilApplied(run: Run, index: number): Promise<void> {
  await until(async () => {
    const status = JSON.parse((await run.ask('/tocsin/v1/status')) || '{}') as {
      appliedIndex?: number;
    };
    return (status.appliedIndex ?? 0) >= index;
  });
}

it(
  'a cluster that forgets acknowledged input is not clean: exit 1',
  { timeout: LIMIT_MS },
  async () => {
    const run = await shadowRun(await written({ 'tocsin.yml': PLAIN }), 1, '--faults', 'none');
    await untilApplied(run, 30);

    // The command restarts its only member, which then begins with an empty log.
    const { stdout: pid } = await command('pgrep', '-P', `${run.pid}`, '-f', 'node1');
    process.kill(Number(pid), 'SIGSTOP');
    await rm(`${run.directory}/node1`, { recursive: true });
    process.kill(Number(pid), 'SIGKILL');
    await untilApplied(run, 30);
    const { code, report } = await run.end();

    expect(report.problems[0]).toMatch(/lost.*probe \d/);
    expect(report.probes.lost.length).toBeGreaterThan(10);
    expect(report.probes.lost.length).toBeLessThan(report.probes.acknowledged);
    expect(code).toBe(1);
  },
);

it('limits that refuse all further input lose no probe', { timeout: LIMIT_MS }, async () => {
  const config = await written({ 'tocsin.yml': `${PLAIN}max_alerts: 1\nmax_series: 1\n` });
  const run = await shadowRun(config, 1, '--faults', 'none');
  await untilApplied(run, 30);

  expect(await run.ask('/tocsin/v1/observations', [{ series: 'own', value: 1 }])).toBe('');
  await untilApplied(run, 60);
  const { code, report } = await run.end();

  expect(report).toMatchObject({ problems: [], traffic: { alerts: 0, notifications: 0 } });
  expect(report.probes.acknowledged).toBe(report.probes.sent);
  expect(code).toBe(0);
});

it(
  'every member is replaced, on the same ports, and no probe is lost',
  { timeout: LIMIT_MS },
  async () => {
    const config = await written({ 'tocsin.yml': PLAIN });
    // With this seed, the first three faults hit the three first members.
    const run = await shadowRun(config, 3, '--faults', 'replace', '--every', '4s', '--seed', '2');
    expect(await run.ask('/tocsin/v1/observations', [{ series: 'own', value: 1 }])).not.toBe('');

    await run.says('node6 has replaced');
    const names = await Promise.all(
      [0, 1, 2].map(
        async (i) =>
          (JSON.parse(await run.ask('/tocsin/v1/status', undefined, i)) as { name: string }).name,
      ),
    );
    const { code, report } = await run.end();

    expect(names.toSorted()).toEqual(['node4', 'node5', 'node6']);
    expect(report).toMatchObject({ problems: [], traffic: { readings: { push: 1 } } });
    expect(code).toBe(0);
    expect(await readdir(run.directory)).toEqual([]);
  },
);

it(
  'the log of a destroyed member counts only if the present log descends from it',
  { timeout: LIMIT_MS },
  async () => {
    const folder = await scratch();
    const config = await written({ 'tocsin.yml': PLAIN });
    const node = (name: string, ...flags: readonly string[]): Promise<Daemon> =>
      start({ config, dataDir: `${folder}/${name}`, name, flags });
    const log = (name: string) => ({ name, dataDirectory: `${folder}/${name}` });
    const probe = async (daemon: Daemon, value: number): Promise<number> => {
      const init = { method: 'POST', body: JSON.stringify([{ series: PROBE_SERIES, value }]) };
      return ((await daemon.getWhenReady('/tocsin/v1/observations', init)) as { index: number })
        .index;
    };
    const old = await node('old');
    const stranger = await node('stranger');
    const firstIndex = await probe(old, 1);
    // A node takes a snapshot at its first entry in each minute. After two snapshots, a new member gets no older entry.
    const snapshots = new Set<number>();
    await until(async () => {
      await old.carbon('other 1\n');
      await sleep(3_000);
      const { snapshotIndex } = (await old.get('/tocsin/v1/status')) as { snapshotIndex: number };
      if (snapshotIndex > firstIndex) snapshots.add(snapshotIndex);
      return snapshots.size === 2;
    });
    const successor = await node('new', '--join', old.addresses.peer);
    await together([old, successor]);
    const index = await probe(successor, 2);
    await until(async () => (await probe(stranger, 9)) > index);
    await Promise.all([old, stranger, successor].map((each) => each.kill('SIGKILL')));
    const ledger = new Ledger();

    expect(await ledger.read(index, log('new'))).toMatchObject({ index, problems: [] });
    await ledger.readDestroyed(log('stranger'));
    expect([...ledger.probes]).toEqual([2]);
    await ledger.readDestroyed(log('old'));
    expect([...ledger.probes]).toEqual([2, 1]);
  },
);
