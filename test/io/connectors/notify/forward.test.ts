/** The requests of `forward_configs`, against Tocsin's API, Alertmanager, and servers that fail. */

import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { senderOf } from '../../../../src/commands/input/senders.ts';
import { fingerprint, labelsFrom } from '../../../../src/commands/labels.ts';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import type { ForwardedAlert } from '../../../../src/io/base/ports/notifier.ts';
import type { Clock } from '../../../../src/io/base/ports/system.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { redactSecrets } from '../../../../src/io/config/redact.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { ALERTMANAGER, hasTool } from '../../../support/tools.ts';
import { startAlertmanager } from '../../daemon/http/alertmanager/oracle.ts';
import { NOON, openHarness } from '../../daemon/http/harness.ts';

function read(item: string, more = '') {
  const source = `route: {receiver: up}\nreceivers:\n- name: up\n  forward_configs: [${item}]\n${more}`;
  return readConfig(source, { file: 'c.yml' });
}

function pusher(urls: readonly string[], more = '', clock: Clock = patientClock) {
  const config = read(`{urls: ${JSON.stringify(urls)}, ${more}}`);
  if (!config.ok) throw new Error(JSON.stringify(config.problems));
  const settings = config.command.config.receivers[0]?.integrations[0]?.settings ?? '';
  const notifiers = createNotifiers({ version: '0.1.0' }, { clock, zones: timeZones });
  onTestFinished(() => notifiers.close());
  return (
    alerts: readonly ForwardedAlert[],
    clusterId = 'cluster-2',
    externalUrl = 'http://b.example',
  ) => {
    const confirm = async () => ({ isFresh: () => true });
    const forwarding = { alerts, sender: 'b', clusterId, externalUrl, confirm };
    const { signal } = new AbortController();
    return notifiers.byType.get('forward')?.forward?.(settings, forwarding, signal);
  };
}

function alert(severity: string, others: Partial<ForwardedAlert> = {}): ForwardedAlert {
  const labels = labelsFrom(Object.entries({ alertname: 'Cpu', severity }));
  return {
    fingerprint: fingerprint(labels),
    labels,
    annotations: ['summary', '{{ $value }} {{ "{{ 1 }}" }}'],
    generatorUrl: '',
    startsAt: NOON - 1_000,
    endsAt: 0,
    resolved: false,
    value: 95,
    livesMs: 240_000,
    ...others,
  };
}

type Reply = number | readonly [status: number, text: string];

/** Answers with a status, with the reply for the body, or never. */
async function server(
  reply: Reply | ((body: string) => Reply) | null,
  onRequest = (): void => undefined,
) {
  const got: { readonly path: string; readonly body: string }[] = [];
  const listening = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      got.push({ path: request.url ?? '', body });
      onRequest();
      if (reply === null) return;
      const chosen = typeof reply === 'function' ? reply(body) : reply;
      const [status, text = request.headers.authorization] =
        typeof chosen === 'number' ? [chosen] : chosen;
      response.writeHead(status).end(text);
    });
  });
  await new Promise<void>((resolve) => listening.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => listening.close().closeAllConnections());
  return { got, url: `http://127.0.0.1:${(listening.address() as AddressInfo).port}` };
}

interface Listed {
  readonly annotations: Readonly<Record<string, string>>;
  readonly generatorURL: string;
  readonly labels: Readonly<Record<string, string>>;
}

const AT_NOON: Clock = { ...patientClock, now: () => NOON };

test('Tocsin takes them as they are, and a higher level inhibits a lower one', async () => {
  const harness = await openHarness();
  const warning = alert('warning', { higher: ['critical'] });
  await pusher([harness.url], '', AT_NOON)([warning, alert('critical')]);
  const listed = (await harness.get('/api/v2/alerts?active=false')).json() as Listed[];
  expect(listed).toMatchObject([
    {
      labels: { alertname: 'Cpu', severity: 'warning' },
      annotations: { summary: '95 {{ 1 }}' },
      startsAt: new Date(warning.startsAt).toISOString(),
      endsAt: new Date(NOON + 240_000).toISOString(),
      status: { inhibitedBy: [alert('critical').fingerprint] },
    },
  ]);
  expect(listed[0]?.generatorURL).toContain(`http://b.example/#/alerts/${warning.fingerprint}?`);
  expect(senderOf(listed[0]?.generatorURL ?? '')).toBe('b');
});

test('a cluster ignores an alert that comes back to it', async () => {
  const harness = await openHarness();
  const between = await server(200);
  await pusher([between.url])([alert('warning')], harness.node.status().clusterId);
  const [{ generatorURL }] = JSON.parse(between.got[0]?.body ?? '') as [Listed];
  const back = alert('warning', { generatorUrl: generatorURL, value: null });
  expect(await pusher([harness.url], '', AT_NOON)([back])).toMatchObject({ result: 'delivered' });
  expect((await harness.get('/api/v2/alerts')).json()).toEqual([]);
});

test.skipIf(!hasTool(ALERTMANAGER))('Alertmanager takes alerts and ends', async () => {
  const config = 'route: {receiver: none}\nreceivers: [{name: none}]';
  const url = `http://${await startAlertmanager(config, ALERTMANAGER)}`;
  const listed = async () => (await (await fetch(`${url}/api/v2/alerts`)).json()) as Listed[];
  const push = pusher([url]);
  const pushed = ['no URL', 'http://p.example', 'http://p.example/%zz', 'http://p.example/g?a=1#b'];
  const all = [
    alert('warning', { higher: ['critical'] }),
    ...pushed.map((generatorUrl) => alert(generatorUrl, { generatorUrl, value: null })),
  ];
  expect(await push(all)).toMatchObject({ result: 'delivered' });
  expect((await listed()).map(({ generatorURL }) => senderOf(generatorURL))).toEqual(
    all.map(() => 'b'),
  );
  await push(all.map((each) => ({ ...each, resolved: true, endsAt: NOON })));
  expect(await listed()).toEqual([]);
});

test('the next URL follows a failure, and the one that works is remembered', async () => {
  const clock = new HandClock(NOON);
  const silent = await server(null, () => clock.advance(3_000));
  const all = [silent, await server(503), await server(429), await server(200)];
  const urls = all.map(({ url }) => url);
  const push = pusher(urls, '', clock);
  expect(await push([alert('warning')])).toMatchObject({ result: 'delivered' });
  await push([alert('warning')]);
  expect(all.map(({ got }) => got.length)).toEqual([1, 1, 1, 2]);
});

test.skipIf(!hasTool('prometheus-alertmanager'))(
  'Alertmanager 0.25 gets every alert whose labels it allows',
  async () => {
    const config = 'route: {receiver: none}\nreceivers: [{name: none}]';
    const url = `http://${await startAlertmanager(config)}`;
    const spare = await server(200);
    const push = pusher([url, spare.url]);
    const annotations = ['1st', 'a', 'runbook-url', 'b', 'runbook_url', 'c', 'größe', 'd'];
    const all = [
      alert('names', { annotations }),
      ...[
        'http://${HOST}/graph',
        'http://a`b/',
        'grafana://host',
        'grafana://h%41/',
        'http://u^{}:p|@[::1]:9090/a b?c d#e f',
        'http://bücher.example/ü',
      ].map((generatorUrl) => alert(generatorUrl, { generatorUrl, value: null })),
    ];
    expect(await push(all, 'c', 'http://${SELF}')).toMatchObject({ result: 'delivered' });
    const badLabel = alert('label', { labels: ['data-center', 'a'] });
    expect(await push([badLabel, alert('beside', { annotations })])).toMatchObject({
      result: 'rejected',
      detail: expect.stringContaining('data-center') as string,
    });
    const listed = (await (await fetch(`${url}/api/v2/alerts`)).json()) as Listed[];
    expect(listed.map(({ generatorURL }) => senderOf(generatorURL)).join('')).toBe('b'.repeat(8));
    expect(listed.find(({ labels }) => labels['severity'] === 'beside')?.annotations).toEqual({
      _1st: 'a',
      runbook_url_2: 'b',
      runbook_url: 'c',
      gr__e: 'd',
    });
    expect(spare.got).toEqual([]);
  },
);

test.each<[number, (body: string) => boolean, string | undefined]>([
  [413, (body) => body.length > 2_000, 'DROP TABLE x'],
  [403, (body) => body.includes('DROP TABLE'), undefined],
  [422, (body) => body.includes('odd.example'), 'DROP TABLE x'],
  [400, (body) => body.includes('odd.example'), 'DROP TABLE x'],
])('after %i for one alert, all alerts arrive', async (status, isRefused, start) => {
  const { got, url } = await server((body) => (isRefused(body) ? status : 200));
  const annotations = ['text', `DROP TABLE ${'x'.repeat(5_000)}`];
  const odd = alert('odd', { annotations, generatorUrl: 'http://odd.example', value: null });
  const others = Array.from({ length: 9 }, (_, i) => alert(`s${i}`));
  expect(await pusher([url])(others.toSpliced(4, 0, odd))).toMatchObject({ result: 'delivered' });
  const taken = got.flatMap(({ body }) => (isRefused(body) ? [] : (JSON.parse(body) as Listed[])));
  expect(taken).toHaveLength(10);
  expect(taken.filter((each) => each.annotations['summary'] === '95 {{ 1 }}')).toHaveLength(9);
  const arrived = taken.find(({ labels }) => labels['severity'] === 'odd');
  expect(arrived?.annotations['text']?.slice(0, 12)).toBe(start);
});

test('an alert that is refused in every form is given up, and no other URL is asked', async () => {
  const picky = await server((body) => (body.includes('"odd"') ? [422, 'no'] : 200));
  const spare = await server(200);
  const result = await pusher([picky.url, spare.url])([alert('odd'), alert('good')]);
  expect(result).toMatchObject({ result: 'rejected', status: 422, refusedAlerts: 'all' });
  expect(picky.got.filter(({ body }) => /^(?!.*"odd").*"good"/.test(body))).toHaveLength(1);
  expect(spare.got).toEqual([]);
});

test.each<[number, string]>([
  [400, 'Client sent an HTTP request to an HTTPS server.'],
  [422, '{"message":"unknown tenant"}'],
  [200, '<!doctype html><title>Sign in</title>'],
])('%i %s is not about the alerts, so the next URL gets them', async (status, text) => {
  const wrong = await server([status, text]);
  const good = await server(200);
  const alone = await pusher([wrong.url])([alert('warning')]);
  expect([alone?.result === 'delivered', alone?.refusedAlerts]).toEqual([false, undefined]);
  await pusher([wrong.url, good.url])([alert('warning')]);
  expect(good.got).toMatchObject([{ body: expect.stringContaining('warning') as string }]);
});

test('401 is final when all URLs answer it, and is reported without the password', async () => {
  const locked = await server(401);
  const url = locked.url.replace('//', '//user:S3CR3T@');
  const result = await pusher([url])([alert('warning')]);
  expect(result).toMatchObject({ result: 'rejected', status: 401 });
  expect(result?.detail).not.toContain(btoa('user:S3CR3T'));
  expect(redactSecrets(`forward_configs: [{urls: ['${url}']}]`)).not.toContain('S3CR3T');
});

test.each(['/am', '/am/', '/am/api/v2/alerts'])('%s is a base URL', async (path) => {
  const { got, url } = await server(200);
  await pusher([url + path])([alert('warning')]);
  expect(got).toMatchObject([{ path: '/am/api/v2/alerts' }]);
});

test('large alerts are split into bodies below a mebibyte', async () => {
  const { got, url } = await server(200);
  const annotations = ['text', 'x'.repeat(60_000)];
  await pusher([url])(Array.from({ length: 30 }, (_, i) => alert(`s${i}`, { annotations })));
  expect(got.flatMap(({ body }) => JSON.parse(body) as unknown[])).toHaveLength(30);
  expect(Math.max(...got.map(({ body }) => body.length))).toBeLessThan(2 ** 20);
});

test.each([
  ['{}', '', 'has no urls'],
  ["{urls: ['http://a']}", '  digest: {limit: 1, per: 1h}', 'cannot have a digest'],
  ["{urls: ['http://a']}", 'delivery_failures: {receiver: up}', 'only forwards'],
])('the reader objects to %s %s', (item, more, message) => {
  expect(JSON.stringify(read(item, more))).toContain(message);
});
