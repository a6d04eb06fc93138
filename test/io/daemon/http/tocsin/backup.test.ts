/** Backups over HTTP: one at a time, at the pace of the client, and only for this machine. */

import { Hono } from 'hono';
import { describe, expect, it } from 'vitest';
import type { HttpEnv } from '../../../../../src/io/daemon/http/env.ts';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import type { HttpModules } from '../../../../../src/io/daemon/http/modules.ts';
import { backupRoute } from '../../../../../src/io/daemon/http/tocsin/backup.ts';
import {
  BACKUP_KEY_FILE_HEADER,
  BACKUP_KEY_HEADER,
} from '../../../../../src/io/service/api/backup-key.ts';
import { HandClock } from '../../../../support/hand-clock.ts';

const KEY = { file: '/data/backup.key', value: 'a'.repeat(64) };
const SHOWN = { [BACKUP_KEY_HEADER]: KEY.value };

/** An endless state, in parts of half a slice; counts the encoded parts. */
function harness() {
  const clock = new HandClock(0);
  const encoded = { bytes: 0 };
  function* endless(): Generator<Uint8Array> {
    for (;;) {
      const part = new Uint8Array(HTTP_LIMITS.backupSliceBytes / 2);
      encoded.bytes += part.length;
      yield part;
    }
  }
  const recorded: unknown[] = [];
  const node = {
    keptView: () => ({}),
    status: () => ({ clusterId: 'c', nodeId: 'node-1', name: 'n1' }),
    record: (request: unknown) => recorded.push(request),
  };
  const app = new Hono<HttpEnv>();
  app.use((c, next) => {
    c.set('actor', { kind: 'user', name: 'ann' });
    return next();
  });
  app.get(
    '/',
    backupRoute({ backup: endless, backupKey: KEY, clock, node } as unknown as HttpModules),
  );
  const get = async (remoteAddress: string, headers: Record<string, string> = SHOWN) =>
    app.request('/', { headers }, { incoming: { socket: { remoteAddress } } });
  return { clock, encoded, get, recorded };
}

describe('GET /tocsin/v1/backup', () => {
  it('encodes no more than the client reads', async () => {
    const { encoded, get } = harness();
    const answer = await get('127.0.0.1');
    const reader = answer.body?.getReader();
    for (let i = 0; i < 5; i++) await reader?.read();
    expect(encoded.bytes).toBeLessThanOrEqual(7 * HTTP_LIMITS.backupSliceBytes);
    await reader?.cancel();
  });

  it('is recorded with its actor, and only when it is sent', async () => {
    const { get, recorded } = harness();
    await get('10.0.0.7');
    expect(recorded).toEqual([]);
    await get('127.0.0.1');
    const actor = { kind: 'user', name: 'ann' };
    expect(recorded).toEqual([{ action: 'backup', subject: 'node-1', detail: 'n1', actor }]);
  });

  it('makes one at a time, and the next one after a client has disconnected', async () => {
    const { get } = harness();
    const first = await get('::1');
    expect((await get('127.0.0.1')).status).toBe(503);
    await first.body?.cancel();
    expect((await get('127.0.0.1')).status).toBe(200);
  });

  it('disconnects a client that stops reading', async () => {
    const { clock, get } = harness();
    const first = await get('::ffff:127.0.0.1');
    const reader = first.body?.getReader();
    await reader?.read();
    clock.advance(HTTP_LIMITS.backupPatienceMs);
    await expect(reader?.closed).rejects.toThrow('stopped reading');
    expect((await get('127.0.0.1')).status).toBe(200);
  });

  it.each([
    ['another machine', '10.0.0.7', SHOWN],
    ['a proxy on this machine', '127.0.0.1', { ...SHOWN, 'x-forwarded-for': '10.0.0.7' }],
    ['another kind of proxy', '127.0.0.1', { ...SHOWN, via: '1.1 proxy' }],
    ['an unknown sender', '', SHOWN],
  ])('is refused to %s', async (_, address, headers) => {
    const { encoded, get } = harness();
    const answer = await get(address, headers);
    expect(answer.status).toBe(403);
    expect(await answer.json()).toContain('on the machine of the member');
    expect(encoded.bytes).toBe(0);
  });

  it('is refused to clients behind a proxy on this machine that adds no header', async () => {
    const { encoded, get } = harness();
    // By default nginx forwards a request with the headers of its client, from a loopback address.
    for (const headers of [
      {},
      { [BACKUP_KEY_HEADER]: 'b'.repeat(64) },
      { [BACKUP_KEY_HEADER]: 'a' },
    ]) {
      const answer = await get('127.0.0.1', headers);
      expect(answer.status).toBe(403);
      expect(answer.headers.get(BACKUP_KEY_FILE_HEADER)).toBe('/data/backup.key');
      expect(await answer.json()).not.toContain(KEY.value);
    }
    expect(encoded.bytes).toBe(0);
  });
});
