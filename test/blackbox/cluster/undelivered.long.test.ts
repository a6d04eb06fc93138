/** Three real processes, the real ntfy, and a mock of Twilio that reports a lost SMS only after the leader was killed. */

import { spawn, spawnSync } from 'node:child_process';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { configFile, leaderOf, scratch, start, together, until } from '../program.ts';

const hasNtfy = spawnSync('ntfy', ['--help']).status === 0;

async function portOf(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

/** Starts ntfy, and returns its URL. */
async function startNtfy(): Promise<string> {
  const placeholder = createServer();
  const address = `127.0.0.1:${await portOf(placeholder)}`;
  await new Promise((resolve) => placeholder.close(resolve));
  const ntfy = spawn('ntfy', ['serve', '--listen-http', address], { stdio: 'ignore' });
  onTestFinished(() => void ntfy.kill());
  const url = `http://${address}`;
  await until(async () => (await fetch(`${url}/v1/health`).catch(() => null))?.ok === true);
  return url;
}

it.skipIf(!hasNtfy)(
  'an SMS that reached nobody uses the fallback across a failover, and its person was only tried',
  { timeout: 180_000 },
  async () => {
    let [status, posts] = ['sent', 0];
    const twilio = createServer((request, response) => {
      const isPost = request.method === 'POST';
      if (isPost) posts++;
      request.resume();
      response.writeHead(isPost ? 201 : 200, { 'content-type': 'application/json' });
      response.end(JSON.stringify({ sid: `SM${'1'.repeat(32)}`, status }));
    });
    onTestFinished(() => void twilio.close());
    const [folder, ntfy, port] = [await scratch(), await startNtfy(), await portOf(twilio)];
    const config = await configFile(
      folder,
      `route: {receiver: team, group_wait: 0s, escalation: ops}
receivers:
  - {name: team}
  - {name: push, ntfy_configs: [{api_url: '${ntfy}', topic: pager}]}
people:
  - name: ana
    deliver_within: 1h
    fallback: push
    twilio_configs:
      - {api_url: 'http://127.0.0.1:${port}', account_sid: AC${'0'.repeat(32)}, auth_token: t, from: '+15005550006', to: '+15005550009'}
escalations: [{name: ops, steps: [{notify: [ana], wait: 1h}]}]`,
    );
    const member = (name: string, ...flags: readonly string[]) =>
      start({ config, dataDir: `${folder}/${name}`, name, flags });
    const first = await member('n1');
    const join = ['--join', first.addresses.peer];
    const all = [first, await member('n2', ...join), await member('n3', ...join)];
    await together(all);
    const leader = await leaderOf(all);
    const survivor = all.find((each) => each !== leader) ?? first;
    const read = (path: string) => survivor.getWhenReady(`/tocsin/v1/${path}`);
    const count = async (wanted: string) =>
      ((await read(`notifications?status=${wanted}`)) as readonly unknown[]).length;

    await fetch(`http://${leader.addresses.http}/api/v2/alerts`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify([{ labels: { alertname: 'Down' } }]),
    });
    await until(async () => (await count('unconfirmed')) === 1);
    await leader.kill('SIGKILL');
    status = 'undelivered';
    await until(async () => (await count('delivered')) === 1);

    expect(await (await fetch(`${ntfy}/pager/json?poll=1`)).text()).toContain('FALLBACK');
    expect([posts, await count('rejected')]).toEqual([1, 1]);
    const onlyTried = { notified: [], tried: ['ana'] };
    expect(await read('escalations')).toMatchObject([onlyTried]);
    expect(await read(`explain?alert=${encodeURIComponent('{alertname="Down"}')}`)).toMatchObject({
      alerts: [{ groups: [{ escalation: onlyTried }] }],
    });
  },
);
