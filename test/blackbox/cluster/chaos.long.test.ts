/** `tocsin chaos --storm` as its users run it. */

import { once } from 'node:events';
import { expect, it } from 'vitest';
import { scratch, until } from '../program.ts';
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
