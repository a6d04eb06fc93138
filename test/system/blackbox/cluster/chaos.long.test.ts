/** `tocsin chaos` with a storm of alerts, with members that are replaced, and with a lost majority. */

import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { scratch, tocsin, until } from '../program.ts';
import { begun, LIMIT_MS, logOf, tablesOf } from './chaos.ts';

it('--storm: 2,000 alerts at once are all notified', { timeout: LIMIT_MS }, async () => {
  const folder = await scratch();
  const calm = ['--nodes', '1', '--for', '1h', '--faults', 'none', '--dir', folder];
  const command = begun('--storm', ...calm, '-o', 'json');
  let stdout = '';
  command.stdout?.on('data', (chunk: Buffer) => (stdout += chunk.toString()));
  await until(async () => (await logOf(folder, 'node1')).includes('"msg":"listening"'));
  // The alerts follow the last silence, and the end of the run waits for their answers.
  await until(async () => (await tablesOf(folder)).silences >= 500);

  command.kill('SIGINT');
  const [code] = (await once(command, 'close')) as [number];

  const verdict = JSON.parse(stdout) as { alerts: { acknowledged: number } };
  expect(verdict).toMatchObject({ isClean: true, alerts: { lost: [] }, pages: { lost: [] } });
  expect(verdict.alerts.acknowledged).toBeGreaterThanOrEqual(2_000);
  expect(code).toBe(0);
});

it(
  'replace destroys a member with its data, and nothing is lost',
  { timeout: LIMIT_MS },
  async () => {
    const folder = await scratch();
    const faults = ['--faults', 'replace', '--every', '4s', '--for', '1h', '--alerts', '2'];
    const command = begun(...faults, '--dir', folder, '--keep', '-o', 'json');
    let stdout = '';
    let stderr = '';
    command.stdout?.on('data', (chunk: Buffer) => (stdout += chunk.toString()));
    command.stderr?.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
    // The run ends during the second replacement, whose new member begins with a snapshot.
    await until(() => stderr.includes('start node5') || command.exitCode !== null);

    command.kill('SIGINT');
    const [code] = (await once(command, 'close')) as [number];

    expect(stderr).toMatch(/node4 has replaced node\d.*destroy/s);
    expect(JSON.parse(stdout)).toMatchObject({ problems: [], faults: { replace: 2 } });
    expect((await readdir(folder)).filter((name) => /^node\d$/.test(name))).toHaveLength(3);
    expect(code).toBe(0);
  },
);

it('a replacement is finished even if --for ends first', { timeout: LIMIT_MS }, async () => {
  const command = begun('--faults', 'replace', '--every', '2s', '--for', '8s', '--alerts', '2');
  let output = '';
  for (const stream of [command.stdout, command.stderr])
    stream?.on('data', (chunk: Buffer) => (output += chunk.toString()));

  const [code] = (await once(command, 'close')) as [number];

  expect(output).toMatch(/node4 .*replaced node\d.*healing/s);
  expect(code).toBe(0);
});

it('lose-majority: the survivor pages for each new alert', { timeout: LIMIT_MS }, async () => {
  const faults = ['--faults', 'lose-majority', '--every', '2s', '--for', '8s', '--alerts', '2'];
  const { code, stdout, stderr } = await tocsin('chaos', ...faults, '-o', 'json');

  expect(stderr).toMatch(/kill -9 all but node\d.*start node\d, node\d.*healing/s);
  const verdict = JSON.parse(stdout) as { withoutMajority: { pages: number } };
  expect(verdict).toMatchObject({ problems: [], faults: { 'lose-majority': 1 } });
  // Two alerts begin in each of the 35 seconds.
  expect(verdict.withoutMajority.pages).toBeGreaterThan(60);
  expect(code).toBe(0);
});
