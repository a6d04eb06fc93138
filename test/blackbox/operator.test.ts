/** What a node tells its operator when something is refused or not known. */

import { expect, it } from 'vitest';
import { configFile, isReady, scratch, start, tocsin, until, type Daemon } from './program.ts';

const CONFIG = "route: {receiver: nobody, group_by: ['...']}\nreceivers: [{name: nobody}]\n";

function alerts(count: number): readonly object[] {
  return Array.from({ length: count }, (_, i) => ({ labels: { alertname: `A${i}` } }));
}

function logged({ log }: Daemon, text: string): readonly unknown[] {
  return log.filter((line) => line.includes(text)).map((line): unknown => JSON.parse(line));
}

async function metric(daemon: Daemon, name: string): Promise<number> {
  const text = await (await fetch(daemon.url('/metrics'))).text();
  return Number(new RegExp(`^${name} (\\S+)`, 'm').exec(text)?.[1]);
}

it('a refusal by max_alerts is logged with the limit, the count and the remedy', async () => {
  const folder = await scratch();
  const config = await configFile(folder, `max_alerts: 2\n${CONFIG}`);
  const daemon = await start({ config, dataDir: `${folder}/data` });
  await until(() => isReady(daemon));

  expect((await daemon.post('/api/v2/alerts', alerts(5))).status).toBe(429);

  await until(() => logged(daemon, 'input refused').length > 0);
  expect(logged(daemon, 'input refused')).toMatchObject([
    { limit: 'max_alerts', count: 3, hint: expect.stringContaining('raise max_alerts') as string },
  ]);
});

it('a start whose file is refused does not count as a successful reload', async () => {
  // given
  const folder = await scratch();
  const options = { config: await configFile(folder, CONFIG), dataDir: `${folder}/data` };
  const first = await start(options);
  await until(
    async () => (await metric(first, 'tocsin_config_last_reload_success_timestamp_seconds')) > 0,
  );
  expect((await first.post('/api/v2/alerts', alerts(3))).status).toBe(200);
  await first.kill('SIGTERM');
  // when
  const twice = CONFIG.replace(']}', '], routes: [{continue: true}, {continue: true}]}');
  await configFile(folder, `max_alerts: 4\n${twice}`);
  const again = await start(options);
  await until(() => logged(again, 'the running one stays').length > 0);
  // then
  for (const program of ['tocsin', 'alertmanager']) {
    expect(await metric(again, `${program}_config_last_reload_successful`)).toBe(0);
    expect(await metric(again, `${program}_config_last_reload_success_timestamp_seconds`)).toBe(0);
  }
});

it('tocsin status shows a refused reload and its problem, until one succeeds', async () => {
  const folder = await scratch();
  const daemon = await start({
    config: await configFile(folder, CONFIG),
    dataDir: `${folder}/data`,
  });
  const status = async (): Promise<string> =>
    (await tocsin('status', '--url', daemon.url(''))).stdout;

  await configFile(folder, CONFIG.replace('receiver: nobody', 'receiver: noboby'));
  expect((await daemon.post('/-/reload', {})).status).toBe(400);
  expect(await status()).toMatch(
    /: the last reload was refused at 20.*\n {2}.*:1:\d+: route.receiver: .*"noboby"/,
  );

  await configFile(folder, CONFIG);
  expect((await daemon.post('/-/reload', {})).status).toBe(200);
  expect(await status()).not.toContain('reload');
});
