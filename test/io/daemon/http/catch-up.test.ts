/** A member that is behind refuses a change only as the leader would, or with 503. Its reads stay local. */

import { describe, expect, it, vi } from 'vitest';
import type { Command } from '../../../../src/commands/command.ts';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { keyHashOf } from '../../../../src/io/base/lib/key-hash.ts';
import { DEFAULT_STATE_LIMITS } from '../../../../src/projections/fold/state/state-limits.ts';
import { config, heartbeat } from '../../../support/scenario-config.ts';
import { openHarness, type ApiHarness } from './harness.ts';

const KEY = '5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278';

/** Each route of the server with one of these methods, with a name for each parameter that the state lacks. */
function requestsOf(harness: ApiHarness, isWanted: (method: string) => boolean) {
  return [...new Set(harness.routes())]
    .map((route) => route.replace(/:\w+/g, 'unknown').split(' ') as [string, string])
    .filter(([method]) => isWanted(method));
}

/** A request to Opsgenie's routes without any key is refused whatever the state is, so it gets an unknown key. */
const withKey = (path: string): string =>
  path.startsWith('/in/') ? `${path}?apiKey=${KEY}` : path;

/** The member folds these commands only when it asks the leader. */
function missed({ node }: ApiHarness, commands: readonly Command[]): void {
  vi.spyOn(node, 'linearizableRead').mockImplementationOnce(() => {
    node.fold(commands);
    return Promise.resolve(null);
  });
}

function configured(model: Parameters<typeof config>[0], more = {}): Command {
  const file = { origin: 'tocsin.yml', source: '', externalUrl: null };
  return { kind: 'config', ...file, config: config(model), ...more };
}

describe('without a leader', () => {
  /** Their answers to an empty object do not depend on the state. */
  const STATELESS = ['/api/v2/alerts', '/tocsin/v1/observations', '/-/reload'];
  /** A test of a channel changes nothing, so it needs no leader. */
  const TEST = '/tocsin/v1/me/channels/test';
  /** A what-if only reads the history. */
  const WHAT_IF = '/tocsin/v1/history/what-if';
  /**
   * A caller must hear a sentence, so this route answers with 200. test/io/daemon/answers/phone tests it without a
   * leader.
   */
  const SPOKEN = '/ack/unknown/call';

  it('every change is answered with 503 and Retry-After', async () => {
    const harness = await openHarness();
    harness.node.isReady = false;
    const changes = requestsOf(harness, (method) => method !== 'GET');
    expect(changes.length).toBeGreaterThan(30);
    for (const [method, path] of changes.filter(
      ([, each]) => ![...STATELESS, SPOKEN, TEST, WHAT_IF].includes(each),
    )) {
      const { headers, status } = await harness.request(withKey(path), {
        method,
        body: '{"labels": 1}',
      });
      expect([method, path, status, headers.get('Retry-After')]).toEqual([method, path, 503, '1']);
    }
  });

  it('a receiver can be tested, and an unknown route is still unknown', async () => {
    const harness = await openHarness();
    harness.node.isReady = false;
    expect((await harness.post('/tocsin/v1/receivers/team/test', {})).status).toBe(200);
    expect((await harness.post('/tocsin/v1/nothing', {})).status).toBe(404);
  });

  it('a reload that the cluster cannot apply now is answered with 503', async () => {
    const harness = await openHarness();
    harness.reloaded = { ok: false, message: 'no leader', isTemporary: true };
    const { headers, status } = await harness.post('/-/reload', '');
    expect([status, headers.get('Retry-After')]).toEqual([503, '1']);
  });
});

describe('a member that is behind', () => {
  it.each(['backup', KEY])('accepts the ping /ping/%s of a new heartbeat', async (target) => {
    const harness = await openHarness();
    missed(harness, [configured({ heartbeats: [heartbeat({ keyHash: keyHashOf(KEY) })] })]);
    expect((await harness.get(`/ping/${target}`)).status).toBe(200);
    expect((await harness.get('/ping/other')).status).toBe(404);
  });

  it('does not report a full table that has free capacity on the leader', async () => {
    const harness = await openHarness();
    harness.node.isLeading = false;
    harness.node.refusal = { ok: false, code: 'over-limit', message: 'the table is full' };
    const push = () => harness.post('/api/v2/alerts', [{ labels: { alertname: 'New' } }]);
    expect((await push()).status).toBe(503);
    expect((await harness.post('/tocsin/v1/observations', 'new.series 1')).status).toBe(503);

    const alert = { annotations: [], startsAt: 0, endsAt: 0, generatorUrl: '' };
    missed(harness, [
      configured({}, { limits: { ...DEFAULT_STATE_LIMITS, maxAlerts: 1 } }),
      {
        kind: 'alerts',
        source: '',
        alerts: [{ ...alert, labels: labelsFrom([['alertname', 'Old']]) }],
      },
    ]);
    expect((await push()).status).toBe(429);
  });

  it('does not ask the leader for a read, a push or the ping of a known heartbeat', async () => {
    const harness = await openHarness({}, { heartbeats: [heartbeat()] });
    const asked = vi.spyOn(harness.node, 'linearizableRead');
    const reads = requestsOf(harness, (method) => method === 'GET').map(([, path]) => path);
    for (const path of reads.filter(
      (each) => !/^\/(ping|ack|calendar|in|integrations)\/|\/events$/.test(each),
    )) {
      await harness.get(path);
    }
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'New' } }]);
    await harness.post('/tocsin/v1/observations', 'new.series 1');
    await harness.post('/ping/backup', '');
    expect(asked).not.toHaveBeenCalled();
  });
});
