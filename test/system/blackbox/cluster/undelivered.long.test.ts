/** Three real processes, the real ntfy, and a mock of Twilio that reports a lost SMS only after the leader was killed. */

import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { startNtfy } from '../../../support/servers.ts';
import { hasTool } from '../../../support/tools.ts';
import { configFile, leaderOf, scratch, start, together, tocsin, until } from '../program.ts';

/** The start of links. Nothing listens there: the test asks a member for their paths. */
const EXTERNAL = 'http://127.0.0.1:9';

async function portOf(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

it.skipIf(!hasTool('ntfy'))(
  'an SMS that reached nobody uses the fallback across a failover, and every view tells tried from reached',
  { timeout: 180_000 },
  async () => {
    let status = 'sent';
    let posts = 0;
    let body = '';
    const twilio = createServer((request, response) => {
      const isPost = request.method === 'POST';
      if (isPost) posts++;
      request.on('data', (chunk: Buffer) => (body += chunk.toString()));
      response.writeHead(isPost ? 201 : 200, { 'content-type': 'application/json' });
      response.end(
        JSON.stringify({ sid: `SM${'1'.repeat(32)}`, status: isPost ? 'queued' : status }),
      );
    });
    onTestFinished(() => void twilio.close());
    const folder = await scratch();
    const ntfy = await startNtfy();
    const port = await portOf(twilio);
    const config = await configFile(
      folder,
      `route: {receiver: team, group_by: [alertname], group_wait: 0s, escalation: ops}
receivers:
  - {name: team}
  - {name: push, ntfy_configs: [{api_url: '${ntfy}', topic: pager}]}
people:
  - name: ana
    deliver_within: 1h
    fallback: push
    twilio_configs:
      - {api_url: 'http://127.0.0.1:${port}', account_sid: AC${'0'.repeat(32)}, auth_token: t, from: '+15005550006', to: '+15005550009', interactive: false}
escalations: [{name: ops, steps: [{notify: [ana], wait: 1h}]}]`,
    );
    const member = (name: string, ...flags: readonly string[]) =>
      start({
        config,
        dataDir: `${folder}/${name}`,
        name,
        flags: [...flags, '--external-url', EXTERNAL],
      });
    const first = await member('n1');
    const join = ['--join', first.addresses.peer];
    const all = [first, await member('n2', ...join), await member('n3', ...join)];
    await together(all);
    const leader = await leaderOf(all);
    const survivor = all.find((each) => each !== leader) ?? first;
    const read = (path: string) => survivor.getWhenReady(`/tocsin/v1/${path}`);
    const count = async (wanted: string) =>
      ((await read(`notifications?status=${wanted}`)) as readonly unknown[]).length;

    const push = (alertname: string) =>
      fetch(survivor.url('/api/v2/alerts'), {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify([{ labels: { alertname } }]),
      });
    /** The page of the link in the last SMS, the story of an alert, and the steps in the report. */
    const views = async (alertname: string) => {
      const link = new URLSearchParams(body).get('Body')?.split(EXTERNAL)[1]?.split(/\s/)[0];
      const store = `${folder}/n${all.indexOf(survivor) + 1}`;
      const report = (await tocsin('report', store, '-o', 'md')).stdout;
      return {
        page: await (await fetch(survivor.url(link ?? ''))).text(),
        story: (await tocsin('explain', store, alertname)).stdout,
        steps: report
          .split('\n')
          .findLast((line) => /step 1 of the policy .*; (reached|only tried) ana/.test(line)),
      };
    };

    await push('Down');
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
    const lost = await views('Down');
    expect(lost.story).toContain('ana was not reached by SMS');
    expect(lost.story).not.toMatch(/ana was (paged|notified)/);
    for (const text of [lost.page, lost.steps]) {
      expect(text).toMatch(/\btried\b/);
      expect(text).not.toMatch(/\breached\b/);
    }

    [status, body] = ['delivered', ''];
    await push('Slow');
    await until(async () => (await count('delivered')) === 2);
    const arrived = await views('Slow');
    expect(arrived.story).toContain('ana was paged by SMS');
    expect(arrived.story).not.toContain('not reached');
    for (const text of [arrived.page, arrived.steps]) {
      expect(text).toMatch(/\breached\b/);
      expect(text).not.toMatch(/\btried ana\b/);
    }
    // What a script for an earlier release reads of a delivered SMS.
    const result = expect.stringMatching(/^delivered 201: queued as SM1+/) as string;
    expect(await read('notifications?status=delivered')).toContainEqual(
      expect.objectContaining({
        receiver: 'ana',
        lastResult: result,
        attempts: [expect.objectContaining({ result })],
      }),
    );
  },
);
