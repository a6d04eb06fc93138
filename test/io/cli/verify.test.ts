/** `tocsin verify`, and the data directories of several members read as one record. */

import { readdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { replay } from '../../../src/io/cli/history/replay.ts';
import { verifyCommand } from '../../../src/io/cli/history/verify.ts';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { Scenario } from '../../support/scenario.ts';
import { Captured, flipByte, record, temporaryFolder } from './recording.ts';

function busyScenario(last = 'end'): Scenario {
  const scenario = new Scenario();
  for (let i = 0; i < 12; i++)
    scenario.push({ alertname: 'Down', host: `h${i}` }).at(`${i + 1}:00`);
  return scenario.push({ alertname: last });
}

const SMALL = { segmentBytesMax: 1_000 };

async function run(...args: readonly string[]) {
  const stdout = new Captured();
  const stderr = new Captured();
  let exit = -1;
  const command = verifyCommand({ stdout, stderr, finish: (code) => (exit = code) });
  await command.exitOverride().parseAsync(args, { from: 'user' });
  return { exit, stdout: stdout.text, stderr: stderr.text };
}

async function folders(count: number): Promise<readonly string[]> {
  return Promise.all(Array.from({ length: count }, temporaryFolder));
}

async function replayed(directory: string) {
  const stdout = new Captured();
  const stderr = new Captured();
  const args = { from: null, to: null, alert: null, format: 'table', color: false } as const;
  const code = await replay({ directory, ...args }, { stdout, stderr });
  return { code, lines: stdout.lines, talk: stderr.text };
}

describe('tocsin verify', () => {
  it('finds one record in the logs of three members, whatever their segments and snapshots', async () => {
    const [a = '', b = '', c = ''] = await folders(3);
    const { log } = busyScenario();
    await record(a, { batches: log, snapshotsAt: [5, 10] });
    await record(b, { batches: log, snapshotsAt: [10], ...SMALL });
    await record(c, { batches: log.slice(0, -3) });
    const { exit, stdout } = await run(a, b, c);
    expect(exit).toBe(0);
    expect(stdout).toContain(`3 directories, one record: entries 1 to ${log.length - 3}, chain `);
    expect(stdout).toContain('root hashes are equal at 1 of 2 snapshots');
  });

  it('says that one directory compares no members, and ignores the variables of a client', async () => {
    vi.stubEnv('TOCSIN_URL', 'ftp://x');
    onTestFinished(() => void vi.unstubAllEnvs());
    const [a = ''] = await folders(1);
    await record(a, { batches: busyScenario().log });
    const { exit, stdout } = await run(a);
    expect(exit).toBe(0);
    expect(stdout).toContain('\nno members were compared');
  });

  it('names the first entry that differs', async () => {
    const [a = '', b = ''] = await folders(2);
    const { log } = busyScenario();
    await record(a, { batches: log });
    await record(b, { batches: busyScenario('another').log, snapshotsAt: [log.length] });
    const { exit, stdout } = await run(a, b);
    expect(exit).toBe(1);
    expect(stdout).toMatch(/not one record: entry \d+ is the first that differs/);
  });

  it('does not report the uncommitted end of a partitioned member as a difference', async () => {
    const [a = '', b = ''] = await folders(2);
    await record(a, { batches: busyScenario().log });
    await record(b, { batches: busyScenario('another').log });
    const { exit, stdout } = await run(a, b, '-o', 'json');
    expect(exit).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      schema: 'tocsin.verify/1',
      isOneRecord: true,
      stores: [{ partsAt: null }, { isUncommitted: true }],
    });
  });

  it('names states that differ although the logs are equal', async () => {
    const [a = '', b = ''] = await folders(2);
    const { log } = busyScenario();
    await record(a, { batches: log, snapshotsAt: [5] });
    const disturb = () => busyScenario().state;
    await record(b, { batches: log, snapshotsAt: [5], disturb });
    const { exit, stdout } = await run(a, b);
    expect(exit).toBe(1);
    expect(stdout).toContain('the states at 5 differ: ');
  });

  it('finds damage, and checks one directory by itself', async () => {
    const [a = ''] = await folders(1);
    await record(a, { batches: busyScenario().log, ...SMALL });
    expect((await run(a)).exit).toBe(0);
    await flipByte(path.join(a, 'log'), 1);
    const { exit, stdout } = await run(a);
    expect(exit).toBe(5);
    expect(stdout).toMatch(/missing: .* lacks entries \d+ to \d+/);
    expect(stdout).toContain('1 directory, 1 damaged: the record is not proven');
    expect(stdout).not.toContain('one record');
  });
});

describe('several directories as one', () => {
  it('gives each entry that any member still has, proven by the hash chain', async () => {
    const [a = '', b = '', c = ''] = await folders(3);
    const sketch = { batches: busyScenario().log, snapshotsAt: [4, 12] };
    await record(a, sketch);
    await record(b, { ...sketch, ...SMALL });
    await record(c, { ...sketch, segmentBytesMax: 1_500 });
    const whole = await replayed(a);
    expect(whole.code).toBe(0);
    await flipByte(path.join(b, 'log'), 2);
    await flipByte(path.join(c, 'log'), 0);
    const segments = (await readdir(path.join(c, 'log'))).filter((name) => name.endsWith('.log'));
    await rm(path.join(c, 'log', segments.sort()[2] ?? ''));
    expect((await replayed(b)).code).toBe(5);
    const joined = await replayed(`${b},${c}`);
    expect(joined.code).toBe(0);
    expect(joined.lines).toEqual(whole.lines);
    expect(joined.talk).toMatch(/healed: .* lacks entries \d+ to \d+: they are taken from/);
  });

  it('takes nothing from a log that is not the same record', async () => {
    const [a = '', b = ''] = await folders(2);
    await record(a, { batches: busyScenario().log, ...SMALL });
    const other = new Scenario({ startsAt: '2026-02-02T00:00:00Z' });
    for (let i = 0; i < 20; i++)
      other.push({ alertname: 'Other', host: `h${i}` }).at(`${i + 1}:00`);
    await record(b, { batches: other.log.slice(0, 12) });
    await flipByte(path.join(a, 'log'), 2);
    const joined = await replayed(`${a},${b}`);
    expect(joined.code).toBe(5);
    expect(joined.lines.join('\n')).not.toContain('Other');
  });

  it('has the snapshots of all of them', async () => {
    const [a = '', b = ''] = await folders(2);
    await record(a, { batches: busyScenario().log, snapshotsAt: [4] });
    await record(b, { batches: busyScenario().log, snapshotsAt: [8] });
    const stdout = new Captured();
    const stderr = new Captured();
    let exit = -1;
    const command = snapshotCommand({ stdout, stderr, finish: (code) => (exit = code) });
    await command.exitOverride().parseAsync(['ls', `${a},${b}`], { from: 'user' });
    expect(stdout.lines.map((line) => line.split(' ')[0])).toEqual(['INDEX', '8', '4']);
    expect(exit).toBe(0);
  });

  it('refuses directories of different clusters', async () => {
    const [a = '', b = ''] = await folders(2);
    await record(a, { batches: busyScenario().log });
    await record(b, { batches: busyScenario().log, clusterId: 'other' });
    expect(await replayed(`${a},${b}`)).toMatchObject({ code: 1, lines: [] });
  });
});
