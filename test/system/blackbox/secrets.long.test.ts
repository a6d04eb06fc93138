/** A node with a secret in every secret key shows none of them: not to the scope `read`, not in a tool, and not in its log. */

import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import path from 'node:path';
import { text as bodyOf } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { NODE_TOOLS } from '../../../src/io/cli/node-tools.ts';
import { HOSTED_GRAPHITE_ROUTES } from '../../../src/io/daemon/http/hosted-graphite/scopes.ts';
import { FORM_KINDS } from '../../../src/io/service/api/forms.ts';
import { TOCSIN_API } from '../../../src/io/service/api/operation.ts';
import { ALERTMANAGER_PAST, OPERATIONS } from '../../../src/io/service/api/operations.ts';
import { PLANTED, plantedItems, type Planted } from '../../io/config/planted-secrets.ts';
import { journalText } from '../../support/journal-files.ts';
import { listenOnNewPort } from '../../support/listen.ts';
import { inProcess } from './in-process.ts';
import { configFile, isReady, scratch, start, until } from './program.ts';

const TOKENS = { read: 'a-token-that-reads', admin: 'a-token-that-administers' };

/** Refuses every request, and quotes it in the answer, as some services do. */
async function echoingMock(): Promise<string> {
  const server = createServer((request, response) => {
    void bodyOf(request).then(
      (body) => response.writeHead(400).end(`${request.url} ${request.rawHeaders.join()} ${body}`),
      () => response.destroy(),
    );
  });
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${await listenOnNewPort(server)}/`;
}

/** Pushover has a fixed address, so no alert is routed to it. */
function isRouted({ path: [section, list] }: Planted): boolean {
  return section === 'receivers' && list !== 'pushover_configs';
}

it('no route of the scope read, no tool and no log line shows a planted secret', async () => {
  const folder = await scratch();
  const mock = await echoingMock();
  const planted = plantedItems(mock);
  const itemsOf = (section: string) =>
    planted.filter((each) => each.section === section).map(({ item }) => item);
  const routes = planted
    .filter(isRouted)
    .map(({ item }) => ({ receiver: item['name'], continue: true }));
  const graphite = itemsOf('hosted_graphite');
  const whole = {
    templates: ['own.tmpl'],
    route: { receiver: 'nobody', group_wait: '0s', routes },
    receivers: [{ name: 'nobody' }, ...itemsOf('receivers')],
    monitors: itemsOf('monitors'),
    heartbeats: itemsOf('heartbeats'),
    intakes: itemsOf('intakes'),
    hosted_graphite: Object.assign({}, ...graphite) as object,
  };
  const files = {
    'own.tmpl': `{{ define "own" }}${PLANTED}-template{{ end }}`,
    'rules.yml': 'groups: [{name: a, interval: 1s, rules: [{alert: Rule, expr: up}]}]',
    ...TOKENS,
    'web.yml': stringify({
      tokens: Object.keys(TOKENS).map((name) => ({ name, scopes: [name], token_file: name })),
    }),
    'admin.yml': `authorization: {credentials: ${TOKENS.admin}}`,
    'client.yml': `authorization: {credentials: ${TOKENS.read}}`,
  };
  for (const [name, text] of Object.entries(files)) await writeFile(path.join(folder, name), text);
  const least = { route: { receiver: 'nobody' }, receivers: [{ name: 'nobody' }] };
  const config = await configFile(folder, stringify(least));
  const dataDir = path.join(folder, 'data');
  const flags = ['--web-config', path.join(folder, 'web.yml')];
  const daemon = await start({ config, dataDir, flags });
  await until(() => isReady(daemon));
  const ask = (scope: keyof typeof TOKENS, where: string, init: RequestInit = {}) =>
    fetch(daemon.url(where), { ...init, headers: { authorization: `Bearer ${TOKENS[scope]}` } });
  const change = async (method: string, where: string, body: unknown = {}): Promise<void> => {
    const answer = await ask('admin', where, { method, body: JSON.stringify(body) });
    expect(answer.ok, `${where}: ${await answer.text()}`).toBe(true);
  };

  // Keys of `global` exclude each other, so each gets a configuration of its own.
  for (const file of [...itemsOf('global').map((global) => ({ ...least, global })), whole]) {
    await configFile(folder, stringify(file));
    await change('POST', '/-/reload');
  }
  const defined = planted.filter(
    ({ path: keys, section }) =>
      /^(receivers|monitors|heartbeats|intakes)$/.test(section) &&
      keys[1] !== 'prometheus' &&
      (keys[2] !== 'http_config' || /^(webhook_configs|http)$/.test(keys[1] ?? '')),
  );
  for (const { item, section } of defined) {
    const own = JSON.stringify(item).replace('"item-', '"api-').replaceAll('-secret-', '-api-');
    const body = JSON.parse(own) as { name: string };
    await change('PUT', `${TOCSIN_API}/${section}/${body.name}`, body);
  }
  await change('PUT', `${TOCSIN_API}/receivers/hook`, { webhook_configs: [{ url: mock }] });
  const printing = { receiver: 'hook', continue: true, labels: { own: '{{ template "own" }}' } };
  await change('PUT', `${TOCSIN_API}/checks/Load`, {
    series: 'load',
    above: 1,
    routes: [printing],
  });
  // The routes that show one item are asked for the name `Load`.
  await change('PUT', `${TOCSIN_API}/definitions/people/Load`, {
    webhook_configs: [{ url: `${mock}${PLANTED}-person` }],
  });
  await change('PUT', `${TOCSIN_API}/definitions/escalations/Load`, {
    steps: [{ notify: ['Load'] }],
  });
  await change('PUT', `${TOCSIN_API}/definitions/subscriptions/Load`, {
    matchers: ['team="nobody"'],
    escalation: 'Load',
  });
  await change('PUT', `${TOCSIN_API}/definitions/teams/Load`, { people: ['Load'] });
  const channel = { type: 'webhook', description: 'hosted', destination: mock + PLANTED };
  await change('POST', '/v2/notifications/', channel);
  await daemon.carbon('load 2\n');
  let notifications: { id: string; lastResult: string }[] = [];
  await until(async () => {
    const answer = await ask('read', `${TOCSIN_API}/notifications?limit=1000`);
    notifications = (await answer.json()) as typeof notifications;
    expect(notifications).toBeInstanceOf(Array);
    const tried = notifications.filter(({ lastResult }) => lastResult !== '');
    return tried.length >= routes.filter((_, i) => !isForward(planted.filter(isRouted)[i])).length;
  });

  const leaks: string[] = [];
  const inspect = (source: string, text: string): void => {
    const found = text.match(new RegExp(`.{0,80}${PLANTED}.{0,20}`, 'g')) ?? [];
    leaks.push(...found.slice(0, 3).map((each) => `${source}: ${each}`));
  };
  const ids = notifications.map(({ id }) => id);
  const paths = [
    ...OPERATIONS.filter(({ method, scope }) => method === 'GET' && scope === 'read').map(
      (each) => TOCSIN_API + each.path,
    ),
    ...HOSTED_GRAPHITE_ROUTES.filter(([method]) => method === 'GET').map((each) => `/v2${each[1]}`),
    ...ALERTMANAGER_PAST,
    '/api/v2/status',
    '/metrics',
    '/status',
  ].filter((each) => !each.endsWith('/events'));
  const query = '?alert=alertname=Load&filter=a=b&check=Load&series=load&limit=1000&texts=true';
  const since = new Date(Date.now() - 3_600_000).toISOString();
  const listed = await ask('read', '/tocsin/v1/history/incidents?by=incident');
  const { incidents } = (await listed.json()) as { incidents: { id: string }[] };
  const incidentIds = incidents.map(({ id }) => id);
  const answered = new Set<string>();
  for (const pattern of paths) {
    const own = planted
      .filter(({ section }) => pattern.includes(`/${section}/`))
      .map(({ item }) => String(item['name']));
    const kinds = pattern.endsWith('{kind}') ? FORM_KINDS : [];
    const names = [
      'Load',
      ...incidentIds,
      ...kinds,
      ...own,
      ...own.map((name) => name.replace('item', 'api')),
    ];
    const targets = /[{:]/.test(pattern)
      ? (pattern.endsWith('/message') ? ids : names).map((id) => pattern.replace(/\{\w+\}|:id/, id))
      : ['', query, `${query}&at=now`, '?first=100', '?check=Load', `?from=${since}`].map(
          (each) => pattern + each,
        );
    for (const target of targets) {
      const answer = await ask('read', target);
      if (answer.ok) answered.add(pattern);
      inspect(target, await answer.text());
    }
  }
  // These routes show items that this node does not have. The tools below use /history/output.
  // A token is no person, so test/io/daemon/http/me checks the secrets of /me.
  const unused = /schedules\/|time_intervals\/|silences?\/\{|:id|\/output$|\/me\//;
  expect.soft(paths.filter((each) => !answered.has(each) && !unused.test(each))).toEqual([]);

  const remote = ['--url', daemon.url(''), '--web-client-config', path.join(folder, 'client.yml')];
  const asAdmin = remote.with(-1, path.join(folder, 'admin.yml'));
  expect((await inProcess('log', ...remote)).stderr).toContain('needs the scope admin');
  const versions = Array.from(itemsOf('global'), (_, i) => `config:${i + 2}`);
  const onData = [
    ['replay', '--full'],
    ['explain', 'Load', '--full'],
    ['message', ids[0] ?? ''],
    ['log'],
    ['noise'],
    ['incidents'],
    ['review'],
    ['report'],
    ['report', incidentIds[0] ?? ''],
    ['what-if', '--set', 'checks.Load.above=0.5'],
    ['tune', '--check', 'Load', '--above', '0.25,0.5'],
    ['config log'],
    ['config show'],
    ['config diff', 'config:1', 'latest'],
    ['snapshot ls'],
    ['snapshot show', 'now'],
    ['snapshot show', 'now', '-o', 'wide'],
    ['snapshot show', 'now', '--table', 'config,definitions,notifications'],
    ['snapshot diff', 'config:1', 'now'],
  ];
  expect(new Set(onData.map(([tool = '']) => tool.split(' ')[0]))).toEqual(NODE_TOOLS);
  const clients = ['status', 'definition ls', 'definition export', 'alert ls'];
  const runs = [
    ...onData.flatMap(([tool = '', ...rest]) => [
      [...tool.split(' '), dataDir, ...rest],
      [
        ...tool.split(' '),
        ...rest,
        ...(['log', 'what-if', 'tune'].includes(tool) ? asAdmin : remote),
        ...(/^config [sd]/.test(tool) ? [] : ['-o', 'json']),
      ],
    ]),
    ...versions.map((version) => ['config', 'diff', dataDir, 'config:1', version]),
    ...clients.map((tool) => [...tool.split(' '), ...remote]),
    ['check', 'config', config],
    ['export', dataDir, '--redact', '--out', path.join(folder, 'export')],
  ];
  for (const args of runs) {
    const { code, stderr, stdout } = await inProcess(...args);
    // The default period of a review begins before this node's history.
    const expected = args[0] === 'review' ? [0, 3] : [0];
    expect.soft(expected, `${args.join(' ')}: ${stderr.slice(0, 300)}`).toContain(code);
    inspect(args.join(' '), stdout + stderr);
  }
  const exported = await inProcess('snapshot', 'show', path.join(folder, 'export'), '-o', 'json');
  inspect('the redacted export', exported.stdout);
  inspect('the log', daemon.log.join('\n'));
  await daemon.kill('SIGTERM');
  const journal = await journalText(dataDir);
  expect(journal).toContain('"what":"outcome"');
  inspect('the journal', journal);
  expect(leaks).toEqual([]);
  // This test takes over four minutes, and more than twice as long on a busy machine.
}, 1_200_000);

function isForward(planted: Planted | undefined): boolean {
  return planted?.path[1] === 'forward_configs';
}
