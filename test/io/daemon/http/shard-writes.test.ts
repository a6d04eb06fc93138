/** A shard refuses a write that would stop no notification, or warns of it, and names the notifying cluster. */

import { describe, expect, it } from 'vitest';
import { tocsin } from '../../../system/blackbox/program.ts';
import { NOON } from './harness.ts';
import { HOOK, LOAD, openClient } from './hosted-graphite/client.ts';

const NOTIFIER = 'http://127.0.0.1:1/tocsin/';
const FORWARDER = `
route: {receiver: up}
receivers:
  - {name: up, forward_configs: [{urls: ['http://ann:s3cret@127.0.0.1:1/tocsin/api/v2/alerts']}]}
  - {name: direct, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}
`;
const SHARD = `${FORWARDER}shard: {name: a, of: [a, b]}\n`;
const WITH_DIRECT_ROUTE = `${SHARD}delivery_failures: {receiver: direct}\n`;
const CHECK = { series: 'a.*', above: 1 };

function silence(alertname: string): object {
  const [startsAt, endsAt] = [NOON, NOON + 3_600_000].map((at) => new Date(at).toISOString());
  const matchers = [{ name: 'alertname', value: alertname, isRegex: false }];
  return { matchers, startsAt, endsAt, createdBy: 'ann', comment: 'why' };
}

const ack = (alertname: string): object => ({ author: 'ann', filter: `alertname=${alertname}` });
const naming = (text: string): object => ({ warnings: [expect.stringContaining(text)] });
const namingInParts = (text: string): object => ({
  warningParts: [{ detail: expect.stringContaining(text) }],
});

describe('a shard', () => {
  it.each([SHARD, WITH_DIRECT_ROUTE])('refuses what stops no notification', async (file) => {
    const { create, harness, ok, send } = await openClient(file);
    await ok('POST', '/api/v2/alerts', [{ labels: { alertname: 'Cpu' } }]);
    const id = await create('alerts', LOAD);
    for (const [status, method, path, body] of [
      [400, 'POST', '/api/v2/silences', silence('Cpu')],
      [400, 'POST', '/tocsin/v1/import', { silences: [{ ...silence('Cpu'), id }] }],
      [400, 'POST', '/tocsin/v1/acks', ack('Cpu')],
      [400, 'POST', `alerts/${id}/muted/`, { duration: 5 }],
      [404, 'POST', '/tocsin/v1/acks', ack('OfAnotherShard')],
      [404, 'DELETE', `/api/v2/silence/${id}`],
      [404, 'DELETE', '/tocsin/v1/acks/0123456789abcdef'],
      [404, 'GET', '/ping/backup'],
    ] as const) {
      const answer = await send(method, path, body);
      expect([path, answer.status]).toEqual([path, status]);
      expect(answer.jsonOrDetail()).toContain(`shard a, which forwards its alerts`);
      expect(answer.jsonOrDetail()).toContain(` at ${NOTIFIER}. `);
    }
    expect(harness.node.view().state.silences.size).toBe(0);
    expect(await ok('GET', '/tocsin/v1/acks')).toEqual([]);
  });

  it('accepts a silence and an acknowledgement of an alert that it notifies itself', async () => {
    const { ok } = await openClient(WITH_DIRECT_ROUTE);
    const alertname = 'TocsinDeliveryFailing';
    await ok('POST', '/api/v2/alerts', [{ labels: { alertname } }]);
    expect(await ok('POST', '/tocsin/v1/acks', ack(alertname))).toHaveLength(1);
    expect(await ok('POST', '/api/v2/silences', silence(alertname))).toMatchObject(
      naming(NOTIFIER),
    );
  });

  it.each([
    ['PUT', '/tocsin/v1/checks/A', CHECK, 'covers only the series of shard a'],
    ['POST', 'alerts/', LOAD, 'covers only the series of shard a'],
    ['PUT', '/tocsin/v1/heartbeats/a', { interval: '1h', grace: '1m' }, 'Define heartbeats there'],
    ['PUT', '/tocsin/v1/monitors/a', { host: {} }, 'Define monitors there'],
    ['POST', 'notifications/', HOOK, 'Define receivers there'],
  ])('warns of %s %s', async (method, path, body, warning) => {
    const answer = await (await openClient(SHARD)).send(method, path, body);
    expect(answer.status).toBe(201);
    // Hosted Graphite's API has its warnings as sentences.
    const expected = path.startsWith('/tocsin') ? namingInParts(warning) : naming(warning);
    expect(answer.json()).toMatchObject(expected);
    expect(answer.text).toContain(NOTIFIER);
  });
});

describe('other clusters', () => {
  it('warn on the command line that a silence does not stop forwarding', async () => {
    const { harness } = await openClient(FORWARDER);
    const added = await tocsin('silence', 'add', 'Cpu', '-c', 'why', '--url', harness.url);
    expect(added.stderr).toMatch(/^warning: this silence does not stop .* http:\/\/127.0.0.1:1\//);
    expect(added.code).toBe(0);
  });

  it('warn of a check only once shards forward to them', async () => {
    const { harness, ok } = await openClient();
    expect(await ok('PUT', '/tocsin/v1/checks/A', CHECK)).not.toHaveProperty('warningParts');
    expect(await ok('POST', '/api/v2/silences', silence('A'))).not.toHaveProperty('warnings');
    const terms = { cluster: '', periodMs: 1e4, refreshMs: 6e4, settleMs: 1, shards: ['a'] };
    harness.node.fold([{ kind: 'sender', sender: 'a', signal: 'alive', terms }]);
    expect(await ok('PUT', '/tocsin/v1/checks/B', CHECK)).toMatchObject(
      namingInParts('the series that only the shards get'),
    );
  });
});
