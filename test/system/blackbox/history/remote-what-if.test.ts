/** `plan`, `what-if` and `tune` with `--url`, on a running cluster, with the token of a CI job. */

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { HistoryThread } from '../../../../src/io/daemon/app/history/history-thread.ts';
import { openHarness } from '../../../io/daemon/http/harness.ts';
import { FILE, recorded, scenarioWith } from '../../../io/replay/incident.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { inProcess } from '../in-process.ts';
import { configFile, leaderOf, Receiver, scratch, start, together, until } from '../program.ts';

const fileOf = (receiver: string, above: number, more = ''): string => `
route: {receiver: team, group_wait: 0s}
receivers: [{name: team, webhook_configs: [{${receiver}}]}]
checks: [{name: Hot, series: 'rack.*', above: ${above}}]
${more}`;

async function notified(inbox: Receiver, url: string, headers = {}): Promise<void> {
  const push = { method: 'POST', body: 'rack.a 95', headers };
  await until(async () => (await fetch(`${url}/tocsin/v1/observations`, push)).ok);
  await until(async () => {
    const answer = await fetch(`${url}/tocsin/v1/notifications`, { headers });
    return inbox.notifications.length === 1 && (await answer.text()).includes('"delivered"');
  });
}

/** On a member, the range of a plan ends now. In a data directory, it ends with the last entry. */
function withoutEnd<Answer extends { readonly stdout: string }>(answer: Answer): Answer {
  return { ...answer, stdout: answer.stdout.replace(/ to [\d-]+ [\d:]+Z,/, ',') };
}

it('a token with the scope what-if gets the answer of the data directory, and a token with read does not', async () => {
  const folder = await scratch();
  const inbox = await Receiver.listen();
  const tokens = ['what-if', 'read', 'admin'].map((name) => {
    return { name, scopes: [name], sha256: createHash('sha256').update(name).digest('hex') };
  });
  await writeFile(`${folder}/web.yml`, JSON.stringify({ tokens }));
  for (const { name } of tokens)
    await writeFile(`${folder}/${name}.yml`, `authorization: {credentials: ${name}}`);
  const config = await configFile(folder, fileOf(`url: '${inbox.url}'`, 90));
  const dataDir = `${folder}/n1`;
  const n1 = await start({ config, dataDir, flags: ['--web-config', `${folder}/web.yml`] });
  await notified(inbox, n1.url(''), { authorization: 'Bearer admin' });
  await mkdir(`${folder}/checkout`);
  const changed = `${folder}/checkout/new.yml`;
  await writeFile(changed, fileOf('url_file: only-in-production', 99, 'templates: ["*.tmpl"]'));
  await writeFile(`${folder}/checkout/a.tmpl`, '{{ define "a" }}text{{ end }}');
  const ask = (token: string, ...args: readonly string[]) =>
    inProcess(...args, '--url', n1.url(''), '--web-client-config', `${folder}/${token}.yml`);

  for (const [code, tool, ...flags] of [
    [1, 'what-if', '--config', changed, '--fail-if-lost'],
    [1, 'what-if', `--config=${changed}@2020-01-01T00:00:00Z`, '-o', 'csv'],
    [0, 'what-if', '--set', 'checks.Hot.above=91'],
    [2, 'what-if', '--set', 'route.receiver=nobody'],
    [2, 'what-if', '--config', `${folder}/missing.yml`],
    [1, 'plan', changed],
    [0, 'plan', config, '--base', changed, '-o', 'md'],
    [2, 'plan', `${folder}/missing.yml`],
    [0, 'tune', '--check', 'Hot', '--above', '80,99'],
  ] as const) {
    const remote = await ask('what-if', tool, ...flags);
    const local = await inProcess(tool, dataDir, ...flags);
    expect(withoutEnd(remote)).toEqual({ ...withoutEnd(local), code });
  }
  expect(await ask('read', 'what-if', '--set', 'checks.Hot.above=91')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('scope what-if is required'),
  });
  expect(await ask('read', 'plan', config)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('scope what-if is required'),
  });
  expect((await ask('what-if', 'what-if', '--sett', 'a=b')).code).toBe(2);
  expect((await ask('what-if', 'replay')).stdout).toContain('Hot');
  expect(inbox.notifications).toHaveLength(1);
});

it('a follower answers, and the leader only if no follower can', async () => {
  const folder = await scratch();
  const inbox = await Receiver.listen();
  const config = await configFile(folder, fileOf(`url: '${inbox.url}'`, 90));
  const n1 = await start({ config, dataDir: `${folder}/n1` });
  const flags = ['--join', n1.addresses.peer];
  const n2 = await start({ config, dataDir: `${folder}/n2`, name: 'n2', flags });
  await together([n1, n2]);
  await notified(inbox, n1.url(''));
  const [leader, follower] = (await leaderOf([n1, n2])) === n1 ? [n1, n2] : [n2, n1];
  const ask = (...urls: readonly string[]) =>
    inProcess('what-if', '--set', 'checks.Hot.above=99', '--url', urls.join());

  // This server answers as a follower does that is not ready.
  const unready = createServer((_, response) => response.writeHead(503).end());
  await once(unready.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void unready.close());

  const byFollower = await ask(leader.url(''), follower.url(''));
  const byLeader = await ask(
    `http://127.0.0.1:${(unready.address() as AddressInfo).port}`,
    leader.url(''),
  );

  expect(byFollower.stderr).toContain(`the answer comes from ${follower.url('')}`);
  expect(byLeader.stderr).toContain(`the answer comes from ${leader.url('')}`);
  expect(byLeader).toMatchObject({ code: 1, stdout: byFollower.stdout });
});

it('a what-if ends when its client leaves, and the next what-if gets its turn', async () => {
  const scenario = scenarioWith(FILE.replace('group_interval: 1m', 'group_interval: 1d'));
  scenario.readings({ 'servers.a.cpu': 95 });
  // A what-if can stop only between entries. Growing pauses make months from few entries, and still let it stop soon.
  for (let i = 0; i < 75; i++)
    scenario.wait(`${Math.ceil(1.21 ** i)}s`).readings({ 'servers.a.cpu': 95 });
  const harness = await openHarness();
  const dataDirectory = await recorded(scenario);
  const log = (): void => undefined;
  const thread = new HistoryThread(
    new URL('../../../../dist/io/bundle/history-thread.js', import.meta.url),
    { dataDirectory, classicNames: false, version: '' },
    {
      // This clock stands still, so no timeout can end the what-if or its thread.
      clock: new HandClock(0),
      logger: { debug: log, info: log, warn: log, error: log },
      counters: { historyAsked: log },
      present: () => ({
        appliedIndex: scenario.log.length,
        now: 0,
        offsetMs: 0,
        status: harness.node.status(),
      }),
    },
  );
  onTestFinished(() => thread.close());
  harness.askHistory = (...asked) => thread.ask(...asked);
  const ask = (...args: readonly string[]) =>
    fetch(`${harness.url}/tocsin/v1/history/what-if?progress=true`, {
      method: 'POST',
      body: JSON.stringify({ args: ['what-if', ...args] }),
    });

  // Ten ticks a second for months take hours to simulate.
  const endless = await ask('--set=route.group_interval=100ms');
  let heard = '';
  // Leaving the loop closes the connection.
  for await (const bytes of endless.body) {
    heard += Buffer.from(bytes).toString();
    if (heard.includes('"progress"')) break;
  }
  const next = await ask('--set=checks.HighCpu.above=91', '--to=2026-01-05T00:30:00Z');

  expect(heard).not.toContain('"exit"');
  expect(await next.text()).toContain('nothing would differ');
});
