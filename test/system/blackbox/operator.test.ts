/** What a node tells its operator when something is refused or not known. */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { longIt } from '../../support/long.ts';
import { thorough } from '../../support/thorough.ts';
import { inProcess } from './in-process.ts';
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

longIt('a start whose file is refused does not count as a successful reload', async () => {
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
    (await inProcess('status', '--url', daemon.url(''))).stdout;

  await configFile(folder, CONFIG.replace('receiver: nobody', 'receiver: noboby'));
  expect((await daemon.post('/-/reload', {})).status).toBe(400);
  expect(await status()).toMatch(
    /: the last reload of --config was refused at 20.*\n {2}.*:1:\d+: route.receiver: .*"noboby"/,
  );

  await configFile(folder, CONFIG);
  expect((await daemon.post('/-/reload', {})).status).toBe(200);
  expect(await status()).not.toContain('reload');
});

longIt(
  'tocsin status shows a refused --web-config, also beside a refused configuration',
  async () => {
    const folder = await scratch();
    const web = `${folder}/web.yml`;
    await writeFile(web, 'http_server_config: {http2: true}\n');
    const daemon = await start({
      config: await configFile(folder, CONFIG),
      dataDir: `${folder}/data`,
      flags: ['--web-config', web],
    });
    await until(() => isReady(daemon));
    const status = async (): Promise<string> =>
      (await inProcess('status', '--url', daemon.url(''))).stdout;
    const ofWeb =
      /: the last reload of --web-config was refused at 20.*\n {2}.*web.yml:1:\d+: .*htp2/;

    await writeFile(web, 'http_server_config: {htp2: true}\n');
    expect((await daemon.post('/-/reload', {})).status).toBe(400);
    expect(await (await fetch(daemon.url('/tocsin/v1/status'))).json()).toMatchObject({
      failedReloads: [{ file: 'web-config', result: 'refused' }],
    });
    expect(await status()).toMatch(ofWeb);
    expect(await status()).not.toContain('the last reload of --config was');

    await configFile(folder, CONFIG.replace('receiver: nobody', 'receiver: noboby'));
    expect(await (await daemon.post('/-/reload', {})).text()).toMatch(/noboby.*htp2/s);
    expect(await status()).toMatch(ofWeb);
    expect(await status()).toContain('the last reload of --config was refused');

    await configFile(folder, CONFIG);
    await writeFile(web, 'http_server_config: {http2: true}\n');
    expect((await daemon.post('/-/reload', {})).status).toBe(200);
    expect(await status()).not.toContain('reload');
  },
);

it('a reload that refuses one of two files says which file it has applied, with the warnings', async () => {
  const folder = await scratch();
  const web = `${folder}/web.yml`;
  const withShiftOf = (person: string): string => `route: {receiver: nobody}
receivers: [{name: nobody}]
people:
  - {name: ana, webhook_configs: [{url: 'http://127.0.0.1:1'}]}
  - {name: ben, webhook_configs: [{url: 'http://127.0.0.1:1'}]}
schedules: [{name: web, rotations: [{people: [${person}], start: 2020-01-06T09:00, shift: 1w}]}]`;
  await writeFile(web, 'http_server_config: {http2: true}\n');
  const config = await configFile(folder, withShiftOf('ana'));
  const daemon = await start({ config, dataDir: `${folder}/data`, flags: ['--web-config', web] });
  await until(() => isReady(daemon));
  const run = (command: string) => inProcess(command, '--url', daemon.url(''));

  await writeFile(web, 'http_server_config: {htp2: true}\n');
  await configFile(folder, withShiftOf('ben'));
  const { code, stderr } = await run('reload');
  expect(code).toBe(1);
  expect(stderr.trimEnd().split('\n')).toEqual([
    `error: ${daemon.url('')} refused one of its two files:`,
    `  applied: ${config} (--config)`,
    expect.stringMatching(/warning: .* moves the running shift .* from "ana" to "ben"/),
    `  refused: ${web} (--web-config)`,
    expect.stringContaining('htp2'),
    expect.stringContaining('cannot start again'),
  ]);
  expect((await run('status')).stdout).toMatch(
    /--web-config was refused.*\n.*htp2.*\n.*cannot start again.*\n {2}--config was not refused/,
  );

  await configFile(folder, withShiftOf('carl'));
  expect((await run('reload')).stderr).toMatch(/refused the reload:\n {2}refused: .*refused: /s);
  expect((await run('status')).stdout).not.toContain('was not refused');

  await writeFile(web, 'http_server_config: {http2: true}\n');
  expect((await run('reload')).stderr).toMatch(
    /one of its two files:\n {2}refused: .*"carl".*applied: \S+ \(--web-config\)\n$/s,
  );
});

it('attempts that were open at a kill give one line, which says that their outcome is unknown', async () => {
  // given a receiver that never answers
  let requests = 0;
  const server = createServer(() => requests++).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const folder = await scratch();
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const config = await configFile(
    folder,
    `route: {receiver: team, group_by: ['...'], group_wait: 0s}
receivers: [{name: team, webhook_configs: [{url: '${url}'}]}]`,
  );
  const first = await start({ config, dataDir: `${folder}/data` });
  await first.post('/api/v2/alerts', alerts(5));
  await until(() => requests === 5);
  // when
  await first.kill('SIGKILL');
  const again = await start({ config, dataDir: `${folder}/data` });
  await until(() => requests === 10 && logged(again, 'outcome unknown').length > 0);
  // then
  expect(logged(again, 'not delivered')).toEqual([]);
  expect(logged(again, 'outcome unknown')).toMatchObject([{ count: 5 }]);
});

const MISTYPED = [
  ['start', '--confg', '--config'],
  ['template render', '--template.txt', '--template.text'],
  ['bisect', '--expct', '--expect'],
  ['tune', '--chek', '--check'],
  ['export', '--outt', '--out'],
] as const;

it.each(MISTYPED.slice(0, thorough(Infinity, 2)))(
  'tocsin %s names the mistyped flag %s, and not the one that is missing',
  async (words, typed, meant) => {
    const { code, stderr } = await tocsin(...words.split(' '), typed, 'x');
    expect(stderr).toContain(`unknown option '${typed}'\n(Did you mean ${meant}?)`);
    expect(code).toBe(2);
  },
);

it('a required flag that is left out is named', async () => {
  const { code, stderr } = await tocsin('alert', 'note', 'x');
  expect(stderr).toContain("required option '--text <text>' not specified");
  expect(code).toBe(2);
});
