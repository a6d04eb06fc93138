/** The routes under `/ping/`: signals, bodies, credentials and the guards against other sites. */

import { request } from 'node:http';
import { gzipSync } from 'node:zlib';
import { describe, expect, it, vi } from 'vitest';
import { labelValue } from '../../../../src/commands/labels.ts';
import { keyHashOf } from '../../../../src/io/base/lib/key-hash.ts';
import { OPEN } from '../../../../src/io/daemon/http/auth/web-settings.ts';
import type { HttpOptions } from '../../../../src/io/daemon/http/modules.ts';
import type { DefinitionItem, PingAnswer } from '../../../../src/io/service/api/definitions.ts';
import { heartbeatStatus } from '../../../../src/io/service/queries/sources/heartbeats.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { check, heartbeat } from '../../../support/scenario-config.ts';
import { openHarness, type ApiHarness } from './harness.ts';

const KEY = '5bf66975-d4c7-4bf5+bcc8-b8d8a82ea278';
const PING_KEY = 'fqOOd6-F4MMNuCEnzTU01w';
const RUN_A = '11111111-aaaa-4bbb-8ccc-000000000001';
const RUN_B = '22222222-aaaa-4bbb-8ccc-000000000002';
const LONG_NAME = 'a-name-as-long-as-a-key';

const MODEL = {
  heartbeats: [
    heartbeat({ keyHash: keyHashOf(KEY) }),
    heartbeat({ name: LONG_NAME }),
    heartbeat({ name: 'sync', keyHash: keyHashOf(`${PING_KEY}/db-sync`) }),
  ],
  checks: [check({ name: 'Slow', series: 'backup.duration_ms', above: 1_000 })],
};

/** The API lists the heartbeats that the text of the configuration names. */
const SOURCE = 'heartbeats: [{name: backup, interval: 10m, grace: 2m}]';

const open = (options: Partial<HttpOptions> = {}) => openHarness(options, MODEL, undefined, SOURCE);
const stateOf = ({ node }: ApiHarness) => heartbeatStatus(node.view().state, 'backup')?.state;
const alertsOf = ({ node }: ApiHarness) =>
  [...entries(node.view().state.alerts)].map(([, row]) => row);

async function pingsOf(harness: ApiHarness): Promise<readonly PingAnswer[]> {
  const { text } = await harness.get('/tocsin/v1/heartbeats/backup');
  return (JSON.parse(text) as DefinitionItem<'heartbeats'>).status.pings ?? [];
}

describe('a ping', () => {
  it('has the signal of its path, with every method and under a prefix', async () => {
    const harness = await open({ prefix: '/ops' });
    for (const [method, path, status, state] of [
      ['GET', 'backup/log', 200, 'new'],
      ['POST', 'backup/start/', 200, 'new'],
      ['GET', 'backup/256', 400, 'new'],
      ['GET', 'backup/-1', 404, 'new'],
      ['GET', 'backup/finish', 404, 'new'],
      ['GET', 'backup/0/0', 404, 'new'],
      ['GET', 'Backup', 404, 'new'],
      ['GET', '%E0%A4%A', 404, 'new'],
      ['GET', '', 404, 'new'],
      ['GET', 'backup?rid=12345', 400, 'new'],
      ['GET', 'backup?rid=', 400, 'new'],
      ['GET', `backup?rid=${RUN_A}0`, 400, 'new'],
      ['GET', `backup?rid=${RUN_A.replaceAll('-', '')}`, 400, 'new'],
      ['GET', 'other?rid=12345', 404, 'new'],
      ['PUT', 'backup/fail', 200, 'down'],
      ['DELETE', 'backup', 200, 'up'],
      ['PATCH', 'backup/1', 200, 'down'],
      ['OPTIONS', 'backup', 200, 'up'],
      ['GET', `${KEY}/backup/fail`, 200, 'down'],
      ['GET', `${KEY}/${LONG_NAME}`, 404, 'down'],
      ['HEAD', 'backup', 200, 'up'],
      ['GET', `${KEY}/fail?rid=${RUN_A}`, 200, 'down'],
      ['POST', 'backup/0', 200, 'up'],
      ['HEAD', `${encodeURIComponent(KEY)}/255`, 200, 'down'],
      ['GET', `${KEY}/?create=1`, 200, 'up'],
    ] as const) {
      const answer = await harness.request(`/ops/ping/${path}`, { method });
      expect([path, answer.status, stateOf(harness)]).toEqual([path, status, state]);
      expect(answer.headers.get('cache-control')).toBe('no-store');
    }
    expect((await harness.get('/ops/ping/backup')).text).toBe('OK');
  });

  it('waits for an instant that it shares with others where there are many heartbeats', async () => {
    const heartbeats = Array.from({ length: 1_000 }, (_, i) => heartbeat({ name: `job${i}` }));
    const harness = await openHarness({}, { heartbeats });
    const after = vi.spyOn(harness.clock, 'after');
    const answer = harness.get('/ping/job7');
    await vi.waitUntil(() => after.mock.calls.some(([ms]) => ms <= 500), 60_000);
    expect(heartbeatStatus(harness.node.view().state, 'job7')?.state).toBe('new');
    harness.clock.advance(500);
    expect((await answer).text).toBe('OK');
    expect(heartbeatStatus(harness.node.view().state, 'job7')?.state).toBe('up');
  });

  it('gives a reading for a success after a start, and none for a failure', async () => {
    const harness = await open();
    for (const end of ['fail', '0']) {
      expect(harness.node.seriesId('backup.duration_ms')).toBe(-1);
      await harness.get('/ping/backup/start');
      harness.clock.advance(1_500);
      await harness.get(`/ping/backup/${end}`);
    }
    expect(alertsOf(harness).find(({ resolved }) => !resolved)?.origin).toMatchObject({
      check: 'Slow',
      value: 1_500,
    });
  });

  it('keeps the beginning of any body', async () => {
    const harness = await open();
    const long = '😀'.repeat(500_000);
    for (const [body, encoding, output] of [
      [long, 'identity', '😀'.repeat(1_000)],
      [gzipSync(long), 'gzip', '😀'.repeat(1_000)],
      [Buffer.from('\uFEFFfüll', 'utf16le'), 'identity', 'füll'],
      [Buffer.from('f\xfcll', 'latin1'), 'identity', 'f\uFFFDll'],
      ['not gzip', 'gzip', ''],
    ] as const) {
      const headers = { 'content-encoding': encoding };
      const answer = await harness.request('/ping/backup/3', { method: 'POST', body, headers });
      const annotations = alertsOf(harness)[0]?.annotations ?? [];
      expect([answer.status, labelValue(annotations, 'output')]).toEqual([200, output]);
    }
  });

  it('keeps the end of any body, and adds it to the alert where the beginning lacks it', async () => {
    const harness = await open();
    const long = `first ${'😀'.repeat(100_000)} last`;
    const end = `${'😀'.repeat(995)} last`;
    for (const [body, encoding, output, annotation] of [
      [long, 'identity', end, end],
      [gzipSync(long), 'gzip', end, end],
      [Buffer.from(`\uFEFF${long}`, 'utf16le'), 'identity', end, end],
      [gzipSync('broken off').subarray(0, -4), 'gzip', 'broken off', ''],
      ['x', 'identity', 'x', ''],
    ] as const) {
      const headers = { 'content-encoding': encoding };
      await harness.request('/ping/backup/fail', { method: 'PUT', body, headers });
      expect((await pingsOf(harness))[0]?.output).toBe(output);
      expect(labelValue(alertsOf(harness)[0]?.annotations ?? [], 'output_end')).toBe(annotation);
    }
  });

  it('is listed with its run, its duration and its output, but not among all heartbeats', async () => {
    const harness = await open();
    for (const path of [
      `/start?rid=${RUN_A.toUpperCase()}`,
      `/start?rid=${RUN_B}`,
      '/log',
      `/0?rid=${RUN_A}`,
    ]) {
      harness.clock.advance(1_000);
      const answer = await harness.request(`/ping/backup${path}`, { method: 'POST', body: path });
      expect(answer.headers.get('ping-body-limit')).toBe('10000');
    }
    expect(await pingsOf(harness)).toMatchObject([
      { kind: 'success', exitStatus: 0, runId: RUN_A, durationMs: 3_000 },
      { kind: 'log', exitStatus: null, runId: null, durationMs: null, output: '/log' },
      { kind: 'start', runId: RUN_B },
      { kind: 'start', runId: RUN_A },
    ]);
    expect((await harness.get('/tocsin/v1/heartbeats')).text).not.toContain('pings');
  });

  it('is 503 without a commit, also for a name that an unready node does not know', async () => {
    const harness = await open();
    harness.node.isReady = false;
    harness.node.refusal = { ok: false, code: 'not-leader', message: 'no leader' };
    expect((await harness.get('/ping/backup')).status).toBe(503);
    expect((await harness.get('/ping/other')).status).toBe(503);
  });
});

describe('a key', () => {
  it('can be the ping key and the slug of healthchecks', async () => {
    const harness = await open();
    for (const [path, status, state] of [
      [PING_KEY, 404, 'new'],
      [`${PING_KEY}/sync`, 404, 'new'],
      [`${PING_KEY}0/db-sync`, 404, 'new'],
      [`${PING_KEY}/db-sync/256`, 400, 'new'],
      [`${PING_KEY}/db-sync/fail`, 200, 'down'],
      [`${PING_KEY}/db-sync?create=1`, 200, 'up'],
    ] as const) {
      const answer = await harness.get(`/ping/${path}`);
      const found = heartbeatStatus(harness.node.view().state, 'sync')?.state;
      expect([path, answer.status, found]).toEqual([path, status, state]);
    }
  });

  it('is replaced only by the scope push, also with other methods than GET and POST', async () => {
    const tokens = new Map([
      [keyHashOf('pusher'), { name: 'job', scopes: ['push'] as const }],
      [keyHashOf('reader'), { name: 'wall', scopes: ['read'] as const }],
    ]);
    const harness = await open({ web: { ...OPEN, tokens } });
    const put = async (token: string) =>
      (
        await harness.request('/ping/backup', {
          method: 'PUT',
          headers: { authorization: `Bearer ${token}` },
        })
      ).status;
    expect([await put('wrong'), await put('reader'), stateOf(harness)]).toEqual([401, 403, 'new']);
    expect([await put('pusher'), stateOf(harness)]).toEqual([200, 'up']);
  });

  it('answers the preflight of a browser, which is no ping', async () => {
    const harness = await open();
    const headers = { origin: harness.url, 'access-control-request-method': 'PUT' };
    for (const path of [KEY, 'backup']) {
      const answer = await harness.request(`/ping/${path}`, { method: 'OPTIONS', headers });
      expect([answer.status, stateOf(harness)]).toEqual([200, 'new']);
    }
  });

  it('replaces the credential that a name needs', async () => {
    const tokens = new Map([[keyHashOf('token'), { name: 'job', scopes: ['push'] as const }]]);
    const harness = await open({ web: { ...OPEN, tokens } });
    const statuses = (headers: Record<string, string>) =>
      Promise.all(
        ['backup', LONG_NAME, KEY, `${KEY}0`].map(
          async (path) => (await harness.request(`/ping/${path}`, { headers })).status,
        ),
      );
    expect(await statuses({})).toEqual([401, 401, 200, 404]);
    expect(await statuses({ authorization: 'Bearer token' })).toEqual([200, 200, 200, 404]);
  });

  it.each([
    [{ host: 'hc.example.com' }, 421],
    [{ 'sec-fetch-site': 'cross-site' }, 403],
    [{ origin: 'https://other.example.com' }, 403],
  ])('passes with %j, unlike a name', async (headers, refusal) => {
    const harness = await open();
    const status = (path: string) =>
      new Promise((resolve, reject) => {
        request(`${harness.url}/ping/${path}`, { headers, agent: false }, (answer) =>
          resolve(answer.resume().statusCode),
        )
          .on('error', reject)
          .end();
      });
    expect([await status('backup'), stateOf(harness)]).toEqual([refusal, 'new']);
    expect([await status(KEY), stateOf(harness)]).toEqual([200, 'up']);
  });
});
