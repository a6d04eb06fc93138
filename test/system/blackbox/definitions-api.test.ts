/** Definitions of the API on the real program: they page, survive kill -9, follow `global`, and move into the file. */

import path from 'node:path';
import { expect, it } from 'vitest';
import { longIt } from '../../support/long.ts';
import { configFile, isReady, Receiver, scratch, start, tocsin, until } from './program.ts';

it('a check of the API pages, and reloads and starts respect it', async () => {
  const folder = await scratch();
  const hook = await Receiver.listen();
  const head = (user: string, smtp = "smtp_smarthost: '127.0.0.1:1'"): string =>
    `global: {smtp_from: a@example.test, ${smtp}, http_config: {basic_auth: {username: ${user}}}}\n` +
    'route: {receiver: team, group_wait: 0s}\n';
  const TEAM = 'receivers:\n  - {name: team}\n';
  const NIGHT = 'time_intervals: [{name: never}]\n';
  const config = await configFile(folder, head('ann') + NIGHT + TEAM);
  const options = { config, dataDir: path.join(folder, 'data') };
  let daemon = await start(options);
  const put = async (where: string, body: object): Promise<number> => {
    const init = { method: 'PUT', body: JSON.stringify(body) };
    return (await fetch(daemon.url(`/tocsin/v1/${where}`), init)).status;
  };
  const reload = async (text: string): Promise<string> => {
    await configFile(folder, text);
    const answer = await daemon.post('/-/reload', '');
    return answer.ok ? 'applied' : answer.text();
  };
  const item = async (where: string) =>
    (await daemon.getWhenReady(`/tocsin/v1/${where}`)) as { owner: string; version: number };
  const routes = [{ receiver: 'web', mute_time_intervals: ['never'] }];
  expect(await put('receivers/web', { webhook_configs: [{ url: hook.url }] })).toBe(201);
  expect(await put('receivers/mail', { email_configs: [{ to: 'b@example.test' }] })).toBe(201);
  expect(await put('checks/Load', { series: 'load.*', above: 8, routes })).toBe(201);

  expect(await reload(head('ann') + TEAM)).toMatch(/"never.*"Load/);
  expect(await reload(head('ann', 'smtp_hello: a') + NIGHT + TEAM)).toMatch(/"mail.*smarthost/);
  const { version } = await item('receivers/web');
  expect(await reload(head('bob') + NIGHT + TEAM)).toBe('applied');
  await until(async () => (await item('receivers/web')).version > version);
  await daemon.carbon('load.a 9\n');
  await until(() => hook.notifications.length === 1);
  expect(hook.notifications[0]?.headers['authorization']).toBe(`Basic ${btoa('bob:')}`);

  await daemon.kill('SIGKILL');
  await configFile(folder, head('bob') + TEAM);
  daemon = await start(options);
  await until(() => daemon.log.some((line) => /Load.*configuration refused/.test(line)));
  await until(() => isReady(daemon));
  expect(await item('checks/Load')).toMatchObject({ owner: 'api', status: { firing: 1 } });

  const exported = await (await fetch(daemon.url('/tocsin/v1/definitions'))).text();
  const merged = head('bob') + NIGHT + exported.replace('receivers:\n', TEAM);
  const masked = merged.replace("'<secret>'", "'http://127.0.0.1:1/?token=<secret>'");
  expect(await reload(masked)).toMatch(/tocsin.yml:\d+:\d+: receivers.*would replace the secret/);
  expect(await reload(merged.replace('<secret>', hook.url))).toBe('applied');
  expect(await item('checks/Load')).toMatchObject({ owner: 'file', status: { firing: 1 } });
});

longIt(
  'a file that replaces a receiver of the API says so, at a reload and at a start',
  async () => {
    const folder = await scratch();
    const hook = (end: string) => [{ url: `http://127.0.0.1:1/${end}` }];
    const text = (...names: readonly string[]): string => {
      const receivers = ['team', ...names].map((name) => ({ name, webhook_configs: hook('file') }));
      return JSON.stringify({ route: { receiver: 'team' }, receivers });
    };
    const options = {
      config: await configFile(folder, text()),
      dataDir: path.join(folder, 'data'),
    };
    let daemon = await start(options);
    for (const [name, own] of Object.entries({ same: 'file', web: 'hush', db: 'hush' })) {
      await daemon.define(`receivers/${name}`, { webhook_configs: hook(own) });
    }
    await configFile(folder, text('same', 'web'));
    const answer = await daemon.post('/-/reload', '');
    expect([answer.status, await answer.text()]).toEqual([
      200,
      expect.stringMatching(/^OK\nwarning: [^\n]* the receiver "web" of the API[^\n]*\n$/),
    ]);
    await daemon.kill('SIGTERM');
    await configFile(folder, text('same', 'web', 'db'));
    daemon = await start(options);
    await daemon.logged(String.raw`replaced the receiver \"db\"`);
    const [status, log] = await Promise.all([
      tocsin('status', '--url', daemon.url('')),
      tocsin('config', 'log', options.dataDir),
    ]);
    expect(status.stderr).toMatch(/warning: .* replaced the receiver "db"/);
    expect(log.stdout.match(/it was .*/g)).toEqual(
      ['web', 'db'].map(
        (name) => `it was {"name":"${name}","webhook_configs":[{"url":"<secret>"}]}`,
      ),
    );
  },
);

longIt('a reload that strands an override says so in its answer and in the log', async () => {
  const folder = await scratch();
  const text = (...names: readonly string[]): string =>
    JSON.stringify({
      route: { receiver: 'team' },
      receivers: [{ name: 'team' }],
      people: names.map((name) => ({
        name,
        webhook_configs: [{ url: `http://127.0.0.1:1/${name}` }],
      })),
      schedules: [
        {
          name: 'primary',
          rotations: [{ people: ['ana'], start: '2026-01-05T00:00', shift: '1d' }],
        },
      ],
    });
  const config = await configFile(folder, text('ana', 'ben'));
  const daemon = await start({ config, dataDir: path.join(folder, 'data') });
  await daemon.getWhenReady('/tocsin/v1/schedules');
  const override = {
    person: 'ben',
    endsAt: new Date(Date.now() + 3_600_000).toISOString(),
    author: 'ana',
  };
  const created = await daemon.post('/tocsin/v1/schedules/primary/overrides', override);
  expect(created.ok).toBe(true);
  await configFile(folder, text('ana'));
  const answer = await daemon.post('/-/reload', '');
  expect(await answer.text()).toMatch(/^OK\n[^]*warning: the override .* has no person "ben"/);
  await daemon.logged(String.raw`has no person \"ben\"`);
});

it('an edit that moves a running shift says so, by whichever way it comes', async () => {
  const folder = await scratch();
  const people = ['ana', 'ben', 'cem', 'dia'].map((name) => ({
    name,
    webhook_configs: [{ url: `http://127.0.0.1:1/${name}` }],
  }));
  const schedules = (name: string, person: string) => [
    { name, rotations: [{ people: [person], start: '2020-01-06T09:00', shift: '1w' }] },
  ];
  const head = { route: { receiver: 'team' }, receivers: [{ name: 'team' }], people };
  const write = (person: string): Promise<string> =>
    configFile(folder, JSON.stringify({ ...head, schedules: schedules('primary', person) }));
  const options = { config: await write('ana'), dataDir: path.join(folder, 'data') };
  let daemon = await start(options);
  const logged = () =>
    daemon.log.flatMap(
      (line) => /\w+ from \w+ to \w+(?= \(hint)/.exec(line.replaceAll('\\"', '')) ?? [],
    );
  await daemon.getWhenReady('/tocsin/v1/schedules');

  await write('ben');
  expect(await (await daemon.post('/-/reload', '')).text()).toMatch(
    /^OK\nwarning: .*"primary" from "ana" to "ben"/,
  );
  expect(await (await daemon.post('/-/reload', '')).text()).toBe('OK\n');
  await write('cem');
  daemon.process.kill('SIGHUP');
  await until(() => logged().length >= 2);
  expect(logged()).toEqual(['primary from ana to ben', 'primary from ben to cem']);

  await daemon.kill('SIGKILL');
  await write('dia');
  daemon = await start(options);
  await until(() => logged().length > 0 && isReady(daemon));
  await daemon.define('definitions/schedules/second', { ...schedules('second', 'ana')[0] });
  const edit = JSON.stringify({ schedules: schedules('second', 'ben') });
  const file = await configFile(await scratch(), edit);
  const applied = await tocsin('definition', 'apply', file, '--url', daemon.url(''));
  expect(applied.stderr).toMatch(/warning: .*"second" from "ana" to "ben"/);
  await until(() => logged().length >= 2);
  expect(logged()).toEqual(['primary from cem to dia', 'second from ana to ben']);
});

it('a reload that leaves firing alerts without a policy says so, unlike a rename or regrouping', async () => {
  const folder = await scratch();
  const write = (policy: string, matcher: string, groupBy: string): Promise<string> => {
    const routes = [{ matchers: [matcher], escalation: policy, group_by: [groupBy] }];
    const file = {
      route: { receiver: 'team', group_wait: '0s', routes },
      receivers: [{ name: 'team' }],
      people: [{ name: 'ana', webhook_configs: [{ url: 'http://127.0.0.1:1/' }] }],
      escalations: [{ name: policy, steps: [{ notify: ['ana'] }] }],
    };
    return configFile(folder, JSON.stringify(file));
  };
  const config = await write('old', 'severity="critical"', 'host');
  const daemon = await start({ config, dataDir: path.join(folder, 'data') });
  await daemon.getWhenReady('/tocsin/v1/schedules');
  const alerts = ['a', 'b', 'c', 'd', 'e', 'f'].map((host) => ({
    labels: { alertname: 'Down', severity: 'critical', host },
  }));
  await daemon.post('/api/v2/alerts', alerts);
  const reload = async (matcher: string): Promise<string> => {
    await write('ops', matcher, 'alertname');
    return (await daemon.post('/-/reload', '')).text();
  };

  expect(await reload('severity="critical"')).toBe('OK\n');
  expect(await reload('host!="a"')).toMatch(/warning: .*1 firing alert .*"ops".*host="a"/);
  expect(await reload('severity="critcal"')).toMatch(/5 firing alerts .*"ops".*Down.* and 2 more/);
  await daemon.logged('5 firing alerts');
  expect(await reload('severity="critcal"')).toBe('OK\n');
});
