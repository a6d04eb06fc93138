/** The routes of intakes: the answers of each vendor, keys, refusals, and members that are behind. */

import { createHash } from 'node:crypto';
import { request } from 'node:http';
import { describe, expect, it, vi } from 'vitest';
import type { Intake } from '../../../../../src/commands/input/intakes.ts';
import { OPEN } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import { REFUSAL_INTERVAL_MS } from '../../../../../src/io/daemon/http/intakes/refusals.ts';
import { urgentUnder } from '../../../../../src/io/daemon/http/server/urgent.ts';
import { keyHashOf } from '../../../../../src/io/base/lib/key-hash.ts';
import { heartbeatStatus } from '../../../../../src/io/service/queries/sources/heartbeats.ts';
import { intake, KEY, mapping } from '../../../connectors/intakes/fixtures.ts';
import { config } from '../../../../support/scenario-config.ts';
import { openDesk, type Desk } from '../harness.ts';
import {
  ALERTS,
  ENQUEUE,
  genie,
  GENIE_KEY,
  lastRefusal,
  open,
  openAlerts,
  openIds,
  pagerDutyEvent,
  WEBHOOK,
} from './desk.ts';

const TOKEN = 'token-of-admin-0123456789';
const tokenHash = createHash('sha256').update(TOKEN).digest('hex');
const WEB = { ...OPEN, tokens: new Map([[tokenHash, { name: 'a', scopes: ['admin' as const] }]]) };
const BEHIND = { ok: false, code: 'not-leader', message: 'there is no leader' } as const;

function configure({ node }: Desk, intakes: readonly Intake[]): void {
  const file = { origin: 'tocsin.yml', source: '', externalUrl: null };
  node.fold([{ kind: 'config', ...file, config: config({ intakes }) }]);
}

/** Lets `change` happen after the server has looked up the intake, and before the events are folded. */
function beforeNextCommit(desk: Desk, change: () => void): void {
  vi.spyOn(desk.node, 'propose').mockImplementationOnce((commands) => {
    change();
    return Promise.resolve(desk.node.fold(commands));
  });
}

describe("PagerDuty's route", () => {
  it('opens, acknowledges and closes an alert, and answers as PagerDuty does', async () => {
    const desk = await open();
    const answer = await desk.post(ENQUEUE, pagerDutyEvent('trigger', 42));
    expect(answer.status).toBe(202);
    expect(answer.json()).toEqual({
      status: 'success',
      message: 'Event processed',
      dedup_key: '42',
    });
    await desk.post(`${ENQUEUE}/`, pagerDutyEvent('acknowledge', '42'));
    expect([openIds(desk), desk.node.view().state.acks.size]).toEqual([['42'], 1]);
    for (const _ of ['first', 'second'])
      expect((await desk.post(ENQUEUE, pagerDutyEvent('resolve', '42'))).status).toBe(202);
    expect(openIds(desk)).toEqual([]);
  });

  it.each([undefined, 'x'.repeat(300), 'x'.repeat(5_000)])(
    'answers with a dedup_key that closes the alert (%#)',
    async (id) => {
      const desk = await open();
      const { json } = await desk.post(ENQUEUE, pagerDutyEvent('trigger', id));
      expect(openIds(desk)).toHaveLength(1);
      await desk.post(
        ENQUEUE,
        pagerDutyEvent('resolve', (json() as { dedup_key: string }).dedup_key),
      );
      expect(openIds(desk)).toEqual([]);
    },
  );

  it('takes the key from the header X-Routing-Key if the body has none', async () => {
    const desk = await open();
    const post = (header: string, event: object) => {
      const headers = { 'x-routing-key': header };
      return desk.request(ENQUEUE, { method: 'POST', headers, body: JSON.stringify(event) });
    };
    await post(KEY, { ...pagerDutyEvent('trigger', 'header'), routing_key: undefined });
    await post('another', pagerDutyEvent('trigger', 'body'));
    expect(openIds(desk)).toEqual(['body', 'header']);
  });

  it('records the refusal of half a body that shows its key', async () => {
    const desk = await open();
    const half = JSON.stringify(pagerDutyEvent('trigger')).slice(0, -9);
    expect((await desk.post(ENQUEUE, half)).status).toBe(400);
    expect(lastRefusal(desk)).toContain('not JSON');
  });

  it('puts the reason of a refusal where Zabbix reads it', async () => {
    const desk = await open();
    const answer = await desk.post(ENQUEUE, pagerDutyEvent('resolve'));
    expect([answer.status, answer.json()]).toMatchObject([
      400,
      { status: 'invalid event', errors: [expect.stringContaining('dedup_key is missing')] },
    ]);
    for (const body of ['[]', 'null', 'routing_key=1', ''])
      expect((await desk.post(ENQUEUE, body)).status).toBe(400);
  });
});

describe("Opsgenie's routes", () => {
  it('answer the lookup of a request with the alias', async () => {
    const desk = await open();
    for (const [alias, alertId] of [
      ['ü/1', 'ü/1'],
      [undefined, 'fresh-1'],
    ]) {
      const created = await genie(desk, `${ALERTS}/`, { message: 'Disk full', alias });
      const { requestId, result } = created.json() as Record<string, string>;
      expect([created.status, result]).toEqual([202, 'Request will be processed']);
      const found = await genie(desk, `${ALERTS}/requests/${requestId}`, undefined, 'GET');
      expect(found.json()).toMatchObject({ data: { success: true, isSuccess: true, alertId } });
    }
    expect((await genie(desk, `${ALERTS}/requests/1`, undefined, 'GET')).status).toBe(404);
  });

  it.each([
    ['db/disk', 'db/disk/close/'],
    ['db/disk', 'db%2Fdisk/close?identifierType=alias'],
    ['/var/log', '/var/log/close'],
    ['http://a/b/', 'http://a/b//close'],
    ['disk 90%', 'disk%2090%/close'],
    ['a%2Fb', 'a%252Fb/close'],
    ['a/close', 'a/close/close'],
    ['requests', 'requests/close'],
    ['Y3B1Om5pbA==', 'Y3B1Om5pbA==/close'],
    ['ü?#', '%C3%BC%3F%23/close'],
    ['a'.repeat(64), `/${'a'.repeat(64)}/close`],
    [` ${'x'.repeat(512)} `, `%20${'x'.repeat(512)}%20/close`],
  ])('close an alert whose alias is unusual (%#)', async (alias, path) => {
    const desk = await open();
    await genie(desk, ALERTS, { message: 'Disk full', alias });
    expect(openIds(desk)).toHaveLength(1);
    expect((await genie(desk, `${ALERTS}/${path}`)).status).toBe(202);
    expect(openIds(desk)).toEqual([]);
  });

  it('acknowledge, take back, update and add notes', async () => {
    const desk = await open();
    await genie(desk, ALERTS, { message: 'Disk full', alias: 'a' });
    await genie(desk, `${ALERTS}/a/acknowledge`, { user: 'ann' });
    expect(desk.node.view().state.acks.size).toBe(1);
    await genie(desk, `${ALERTS}/a/unacknowledge`, {});
    expect(desk.node.view().state.acks.size).toBe(0);
    await genie(desk, `${ALERTS}/a/message`, { message: 'Disk very full' }, 'PUT');
    await genie(desk, `${ALERTS}/a/description`, { description: '99%' }, 'PUT');
    expect((await genie(desk, `${ALERTS}/a/notes`, { note: 'OK' })).status).toBe(202);
    await genie(desk, `${ALERTS}/a/acknowledge`, { user: 'ann', note: 'x'.repeat(25_000) });
    const [{ notes }] = (await desk.get('/tocsin/v1/alerts/details')).json();
    expect(notes).toMatchObject([
      { text: 'OK' },
      { author: 'ann', text: expect.stringMatching(/^x{900}/) },
    ]);
    expect(openAlerts(desk)[0]?.annotations).toEqual({
      summary: 'Disk very full',
      description: '99%',
    });
    for (const path of ['a/snooze', 'close', '/close'])
      expect((await genie(desk, `${ALERTS}/${path}`, {})).status).toBe(400);
  });

  it('take the key from the query, or as a password', async () => {
    const desk = await open();
    await desk.post(`${ALERTS}?apiKey=${KEY}`, { message: 'm', alias: 'query' });
    const headers = { authorization: `Basic ${btoa(`anyone:${KEY}`)}` };
    await desk.request(ALERTS, {
      method: 'POST',
      headers,
      body: '{"message":"m","alias":"basic"}',
    });
    expect(openIds(desk)).toEqual(['basic', 'query']);
  });
});

describe('a ping', () => {
  it.each([
    ['GET', '/in/opsgenie/v2/heartbeats/db%20backup/ping', 202, 'db_backup'],
    ['PUT', '/in/opsgenie/v2/heartbeats/db.backup/ping/', 202, 'db_backup'],
    ['GET', `/integrations/v1/grafana/${KEY}/heartbeat/`, 200, 'zabbix'],
    ['POST', `${WEBHOOK}/heartbeat`, 200, 'zabbix'],
  ])('with %s %s reaches its heartbeat', async (method, path, status, name) => {
    const desk = await open({}, { web: WEB });
    expect((await genie(desk, path, undefined, method)).status).toBe(status);
    expect(heartbeatStatus(desk.node.view().state, name)?.state).toBe('up');
    expect(openIds(desk)).toEqual([]);
  });

  it('needs a key, and a heartbeat of that name', async () => {
    const desk = await open();
    expect((await desk.get('/in/opsgenie/v2/heartbeats/zabbix/ping')).status).toBe(401);
    expect((await genie(desk, '/in/opsgenie/v2/heartbeats/other/ping')).status).toBe(404);
    expect(lastRefusal(desk)).toContain('no heartbeat');
  });
});

describe('the key', () => {
  it('is the only credential, under a prefix and with a web configuration', async () => {
    const desk = await open({}, { prefix: '/ops/alerts', web: WEB });
    const statuses = [
      await desk.post(`/ops/alerts${ENQUEUE}`, pagerDutyEvent('trigger', 'a')),
      await genie(desk, `/ops/alerts${ALERTS}`, { message: 'm', alias: 'b/1' }),
      await genie(desk, `/ops/alerts${ALERTS}/b/1/acknowledge`),
      await desk.post(`/ops/alerts${WEBHOOK}/`, { alert_uid: 'c' }),
      await desk.post(`/ops/alerts/integrations/v1/webhook/${KEY}/`, { alert_uid: 'd' }),
      await genie(desk, '/ops/alerts/api/v2/alerts', []),
    ].map(({ status }) => status);
    expect(statuses).toEqual([202, 202, 202, 200, 200, 401]);
    expect(openIds(desk)).toEqual(['a', 'b/1', 'c', 'd']);
    expect(urgentUnder('/ops')('POST', `/ops${ALERTS}/?apiKey=1`)).toBe(true);
  });

  it('works under any host name', async () => {
    const desk = await open();
    const headers = { ...GENIE_KEY, host: 'api.opsgenie.example' };
    const status = await new Promise((resolve) => {
      const url = `${desk.url}/in/opsgenie/v2/heartbeats/zabbix/ping`;
      request(url, { headers }, (response) => resolve(response.resume().statusCode)).end();
    });
    expect(status).toBe(202);
  });

  it('gets 401 if it is missing or unknown, and wrong keys throttle nobody', async () => {
    const desk = await open({}, { web: WEB });
    const { index } = desk.node.view();
    for (let i = 0; i < 15; i++) {
      const routing_key = i === 0 ? undefined : `wrong-key-0123456789-${i}`;
      const answers = [
        await desk.post(ENQUEUE, { ...pagerDutyEvent('trigger'), routing_key }),
        await desk.post(`${ALERTS}?apiKey=${routing_key ?? ''}`, { message: 'm' }),
        await desk.post(`/in/webhook/${routing_key ?? ''}`, {}),
      ];
      expect(answers.map(({ status }) => status)).toEqual([401, 401, 401]);
    }
    expect(desk.node.view().index).toBe(index);
    expect((await desk.post(WEBHOOK, {})).status).toBe(200);
  });

  it('is in no answer and no log line, even in a mistyped URL', async () => {
    const desk = await open({}, { prefix: '/ops' });
    const answers = [
      await desk.post(`/ops/in/webhok/${KEY}`, {}),
      await desk.post(`/ops/webhook/${encodeURIComponent(KEY)}/`, {}),
      await desk.post(WEBHOOK, {}),
      await desk.post(`/ops/in/opsgenie/v1/json/${KEY}?apiKey=${KEY}`, {}),
      await desk.get(`/ops${WEBHOOK}`),
      await desk.post(`/ops${ENQUEUE}`, `{"routing_key": ${KEY}}`),
    ];
    vi.spyOn(desk.node, 'propose').mockRejectedValue(new Error('broken'));
    answers.push(await desk.post(`/ops${WEBHOOK}`, {}));
    expect(answers.map(({ status }) => status)).toEqual([404, 404, 404, 404, 405, 400, 500]);
    expect(desk.logged).toContain('request failed');
    expect([...answers.map(({ text }) => text), ...desk.logLines].join()).not.toContain(
      '456789abc',
    );
  });
});

describe("a vendor's own path", () => {
  it.each(['/v2', '/ops/v2', '/jsm/ops/integration/v2', '/ops/jsm/ops/integration//v2'])(
    "serves Opsgenie's API at %s, with the key as the only credential",
    async (root) => {
      const desk = await open({}, { prefix: '/ops', web: WEB });
      await genie(desk, `${root}/alerts`, { message: 'm', alias: 'db/1' });
      expect(openIds(desk)).toEqual(['db/1']);
      await genie(desk, `${root}/alerts/db%2F1/close?identifierType=alias`);
      expect(openIds(desk)).toEqual([]);
      expect((await genie(desk, `${root}/heartbeats/zabbix/ping`)).status).toBe(202);
      expect(urgentUnder('/ops')('POST', `${root}/alerts`, GENIE_KEY.authorization)).toBe(true);
    },
  );

  it("serves PagerDuty's API", async () => {
    const desk = await open({}, { prefix: '/ops', web: WEB });
    expect((await desk.post('/v2/enqueue', pagerDutyEvent('trigger', 'a'))).status).toBe(202);
    expect(openIds(desk)).toEqual(['a']);
  });

  it("leaves /v2/alerts without a GenieKey to Hosted Graphite's API, which a GenieKey does not open", async () => {
    const desk = await open({}, { web: WEB });
    const listed = await desk.request('/v2/alerts', {
      headers: { authorization: `Bearer ${TOKEN}` },
    });
    expect([listed.status, listed.json()]).toMatchObject([200, { alerts: [] }]);
    expect((await desk.post(`/v2/alerts?apiKey=${KEY}`, { message: 'm' })).status).toBe(401);
    expect((await genie(desk, '/v2/notifications', undefined, 'GET')).status).toBe(404);
  });
});

describe('a member', () => {
  it.each([
    [WEBHOOK, {}, 200],
    [ENQUEUE, pagerDutyEvent('trigger'), 202],
  ])('that does not know the key catches up first, or answers 503: %s', async (path, body, ok) => {
    const desk = await openDesk();
    const read = vi.spyOn(desk.node, 'linearizableRead').mockResolvedValueOnce(BEHIND);
    const refused = await desk.post(path, body);
    expect([refused.status, refused.headers.get('retry-after')]).toEqual([503, '1']);
    read.mockImplementationOnce(() => {
      configure(desk, [intake()]);
      return Promise.resolve(null);
    });
    expect((await desk.post(path, body)).status).toBe(ok);
  });

  it('answers 503 if it cannot commit', async () => {
    const desk = await open();
    desk.node.refusal = BEHIND;
    const answer = await genie(desk, ALERTS, { message: 'm' });
    expect([answer.status, answer.json()]).toMatchObject([
      503,
      { message: expect.stringContaining('no leader') as string },
    ]);
  });

  it('follows an intake that is renamed before the commit', async () => {
    const desk = await open();
    beforeNextCommit(desk, () => configure(desk, [intake({ name: 'renamed' })]));
    expect((await desk.post(WEBHOOK, { title: 'Disk full' })).status).toBe(200);
    expect(openAlerts(desk)).toMatchObject([{ intake: 'renamed' }]);
  });

  it('reports no success for an intake that is removed before the commit', async () => {
    const desk = await open();
    beforeNextCommit(desk, () => configure(desk, []));
    expect((await desk.post(WEBHOOK, { title: 'Disk full' })).status).toBe(401);
  });

  it('reports the success if only the key changes before the commit', async () => {
    const desk = await open();
    beforeNextCommit(desk, () => configure(desk, [intake({ keyHash: keyHashOf('other') })]));
    expect((await desk.post(WEBHOOK, { title: 'Disk full' })).status).toBe(200);
    expect(openIds(desk)).toHaveLength(1);
  });

  it('that follows answers 429 only if the intake is still full after catching up', async () => {
    const desk = await open();
    desk.node.isLeading = false;
    const full = { ok: false, code: 'over-limit', message: 'max_open', leftOut: 1 } as const;
    const propose = vi.spyOn(desk.node, 'propose').mockResolvedValueOnce(full);
    expect((await desk.post(WEBHOOK, {})).status).toBe(200);
    propose.mockResolvedValueOnce(full).mockResolvedValueOnce(full);
    const refused = await desk.post(WEBHOOK, {});
    expect([refused.status, refused.headers.get('retry-after')]).toEqual([429, '60']);
    expect(lastRefusal(desk)).toContain('max_open');
  });
});

describe("UptimeRobot's variables in the query", () => {
  const url = (alertType: number): string =>
    `${WEBHOOK}?monitorID=4&monitorFriendlyName=The%20shop&alertType=${alertType}&alertDetails=Timeout`;

  it.each([
    ['GET', null],
    ['POST', null],
    ['POST', '{"text": "The shop has changed"}'],
  ])('open and close an alert with %s and the body %s', async (method, body) => {
    const desk = await open({}, { web: WEB });
    expect((await desk.request(url(1), { method, body })).status).toBe(200);
    expect(openAlerts(desk)).toMatchObject([
      { id: '4', annotations: { summary: 'The shop is down: Timeout' } },
    ]);
    await desk.request(url(2), { method, body });
    expect(openIds(desk)).toEqual([]);
  });

  it('are the only part of the query that is read', async () => {
    const desk = await open();
    await desk.post(`${WEBHOOK}?alertType=1&token=token-of-a-proxy`, {});
    expect(openAlerts(desk)).toHaveLength(1);
    expect(JSON.stringify(openAlerts(desk))).not.toContain('token-of-a-proxy');
  });

  it('do not replace the fields of the body', async () => {
    const desk = await open();
    await desk.post(url(1), { monitorID: '5' });
    expect(openIds(desk)).toEqual(['5']);
  });

  it('are the only query that opens an alert, and need the key', async () => {
    const desk = await open();
    const answers = [
      await desk.request(`${WEBHOOK}?title=Down`),
      await desk.request(url(1), { method: 'HEAD' }),
      await desk.request(url(1).replace(KEY, 'another')),
      await desk.post(`${WEBHOOK}?title=Down`, ''),
      await desk.post(url(1), '[]'),
    ];
    expect([answers.map(({ status }) => status), openIds(desk)]).toEqual([
      [405, 405, 401, 400, 400],
      [],
    ]);
  });
});

describe('a refusal', () => {
  it.each([
    ['{"a": 1 # hunter2', 'remove the comment'],
    ['{"a": \u0001}', 'remove the control character'],
    ['{"a": hunter2}', 'put the text in double quotes'],
  ])('of the broken JSON %j names what to correct', async (body, hint) => {
    const { text } = await (await open()).post(WEBHOOK, body);
    expect(text).toContain(`(hint: ${hint})`);
    expect(text).not.toContain('hunter2');
  });

  it('is recorded without the body, at most once in the interval', async () => {
    const desk = await open();
    const before = desk.node.view().index;
    for (const body of ['password=hunter2', '[]', '{"state": "ok"}'])
      expect((await desk.post(WEBHOOK, body)).status).toBe(400);
    expect(desk.node.view().index).toBe(before + 1);
    expect(lastRefusal(desk)).toMatch(/^the body is not JSON, at line 1, column 1/);
    desk.clock.advance(REFUSAL_INTERVAL_MS);
    await desk.post(WEBHOOK, '[]');
    expect(lastRefusal(desk)).toContain('not a JSON object');
  });

  it('names a template that failed, although the alert opens', async () => {
    const desk = await open({ mapping: mapping({ id: '{{ humanizeDuration .id }}' }) });
    expect((await desk.post(WEBHOOK, { id: 'hunter2' })).status).toBe(200);
    expect(openIds(desk)).toEqual(['fresh-1']);
    expect(lastRefusal(desk)).toMatch(/^accepted, but the template mapping\.id failed at line 1/);
    expect(lastRefusal(desk)).not.toContain('hunter2');
  });

  it('stops a notification of the same cluster, but not of another', async () => {
    const desk = await open();
    const post = (cluster: string) =>
      desk.request(WEBHOOK, { method: 'POST', headers: { 'Tocsin-Cluster': cluster }, body: '{}' });
    expect((await post(desk.node.status().clusterId)).status).toBe(400);
    expect([openIds(desk), lastRefusal(desk)]).toEqual([
      [],
      expect.stringContaining('same cluster'),
    ]);
    expect((await post('another')).status).toBe(200);
  });
});

describe('a large body', () => {
  it('is committed in several commands, in its order', async () => {
    const desk = await open();
    const items = Array.from({ length: 600 }, (_, i) => ({ labels: { instance: `host-${i}` } }));
    const before = desk.node.view().index;
    const alerts = [...items, { ...items[0], status: 'resolved' }];
    expect((await desk.post(WEBHOOK, { groupKey: 'g', alerts })).status).toBe(200);
    expect([desk.node.view().index - before, openIds(desk).length]).toEqual([3, 599]);
  });

  it('is not even parsed while the node is short of memory', async () => {
    const desk = await open();
    desk.node.refusal = { ok: false, code: 'memory', message: 'low on memory' };
    expect((await desk.post(WEBHOOK, 'x'.repeat(300_000))).status).toBe(429);
  });

  it('gets 413 beyond a limit', async () => {
    const desk = await open();
    const answer = await desk.post(WEBHOOK, { alerts: Array.from({ length: 32_769 }, () => ({})) });
    expect([answer.status, lastRefusal(desk)]).toEqual([413, expect.stringContaining('32768')]);
  });
});

describe("a sender's text", () => {
  it('stays text in the alert, and is escaped on the status page', async () => {
    const desk = await open({ labels: ['what', '{{ .message }}'] });
    const text = '{{ 1 }} <b>x</b> {{ $labels.intake }}';
    await genie(desk, ALERTS, { message: text, description: text, details: { more: text } });
    expect((await desk.get('/api/v2/alerts')).json()).toMatchObject([
      { labels: { what: text }, annotations: { summary: text, description: text, more: text } },
    ]);
    const page = (await desk.get('/status')).text;
    expect([page.includes('&#60;b&#62;x'), page.includes('<b>x')]).toEqual([true, false]);
  });
});

describe('the metrics', () => {
  it('count requests by intake and result, and the open alerts', async () => {
    const desk = await open();
    for (const body of [{}, {}, []]) await desk.post(WEBHOOK, body);
    await desk.post('/in/webhook/wrong', {});
    expect((await desk.get('/metrics')).text.split('\n')).toEqual(
      expect.arrayContaining([
        'tocsin_intake_requests_total{intake="zabbix",result="accepted"} 2',
        'tocsin_intake_requests_total{intake="zabbix",result="invalid"} 1',
        'tocsin_intake_requests_total{intake="zabbix",result="over-limit"} 0',
        'tocsin_intake_requests_total{intake="",result="unknown-key"} 1',
        'tocsin_intake_open_alerts{intake="zabbix"} 2',
      ]),
    );
  });
});
