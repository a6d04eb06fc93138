/** A process with a small heap gets more data than fits: it refuses the excess and continues. */

import { expect, it } from 'vitest';
import { configFile, scratch, start, until, type Daemon } from './program.ts';

const CONFIG = `
max_series: 3
route: {receiver: nobody, group_by: [alertname]}
receivers: [{name: nobody}]
checks: [{name: Hi, series: '*', above: 9}]
`;

/** A hundred new alerts with texts of 60 KB each. */
async function push(daemon: Daemon, round: number): Promise<number> {
  const alerts = Array.from({ length: 100 }, (_, i) => ({
    labels: { alertname: 'Storm', instance: `${round}-${i}` },
    annotations: { description: `${round}-${i} ${'all of the stack '.repeat(3_500)}` },
  }));
  const response = await daemon.post('/api/v2/alerts', alerts);
  await response.arrayBuffer();
  return response.status;
}

async function pushUntilRefused(daemon: Daemon): Promise<void> {
  for (let round = 0; round < 200; round++) {
    const status = await push(daemon, round);
    if (status === 429) return;
    expect(status).toBe(200);
  }
  throw new Error('everything was accepted: the heap is larger than this test expects');
}

it('a heap of 96 MiB refuses with 429 before it is full, and the node restarts with its state', async () => {
  const dataDir = `${await scratch()}/data`;
  const config = await configFile(await scratch(), CONFIG);
  const env = { NODE_OPTIONS: '--max-old-space-size=96' };
  const daemon = await start({ config, dataDir, env });
  await until(async () => (await fetch(daemon.url('/-/ready'))).status === 200);
  await pushUntilRefused(daemon);
  const metrics = await (await fetch(daemon.url('/metrics'))).text();
  expect(metrics).toMatch(/tocsin_state_refused_total\{limit="memory"\} [1-9]/);
  await until(() => daemon.log.join('\n').includes('memory is nearly full: all input is refused'));
  await daemon.kill('SIGKILL');

  const again = await start({ config, dataDir, env });
  await until(async () => (await fetch(again.url('/-/ready'))).status === 200);
  for (let round = 0; round < 5; round++) expect([200, 429]).toContain(await push(again, round));
  expect(await again.kill('SIGTERM')).toBe(0);
}, 120_000);

it('a fourth series is refused by name, and the three that are known are judged on', async () => {
  const config = await configFile(await scratch(), CONFIG);
  const daemon = await start({ config, dataDir: `${await scratch()}/data` });
  const readings = (...names: readonly string[]): Promise<Response> =>
    daemon.post('/tocsin/v1/observations', {
      readings: names.map((series) => ({ series, value: 10 })),
    });
  await until(async () => (await readings('a', 'b', 'c')).status === 200);
  const refused = await readings('d');
  expect(refused.status).toBe(429);
  expect(await refused.text()).toContain('there are at least 3 series already (max_series)');
  await daemon.carbon('a 1\ne 1\n');
  await until(() => daemon.log.some((line) => line.includes('"reason":"max-series"')));
  const alerts = async (): Promise<unknown> => daemon.get('/api/v2/alerts');
  await until(async () => ((await alerts()) as readonly unknown[]).length === 2);
});
