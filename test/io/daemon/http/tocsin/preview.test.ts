/** `POST /preview` up to the history thread. */

import { describe, expect, it, vi } from 'vitest';
import type { HistoryQuery } from '../../../../../src/io/daemon/http/history-port.ts';
import { openHarness } from '../harness.ts';

const PATH = '/tocsin/v1/preview';
const check = { series: 'a.*', above: 1 };

describe('POST /preview', () => {
  it('names the key of each mistake', async () => {
    const harness = await openHarness();
    for (const [body, message] of [
      [[], 'the body must be'],
      [{ check }, 'from: must be a point'],
      [{ from: '-1h' }, 'check: must be one item'],
      [{ check, from: '-1h', until: 'now' }, 'until: unknown key'],
      [{ check: { ...check, above: 'high' }, from: '-1h' }, 'check: above: '],
      [{ check: { ...check, name: [1] }, from: '-1h' }, 'check: name: '],
      [{ check: { ...check, routes: [{ receiver: 'x' }] }, from: '-1h' }, 'routes[0].receiver: '],
    ] as const) {
      const response = await fetch(harness.url + PATH, {
        method: 'POST',
        body: JSON.stringify(body),
      });
      expect([response.status, await response.json()]).toEqual([
        400,
        expect.objectContaining({ detail: expect.stringContaining(message) }),
      ]);
    }
  });

  it('waits for an entry that is committed and that the member has not applied', async () => {
    const harness = await openHarness();
    const { node } = harness;
    const committed = node.view().index + 1;
    vi.spyOn(node, 'linearizableRead').mockImplementation(async () => {
      await node.propose([{ kind: 'clock' }]);
      return null;
    });
    harness.askHistory = ({ preview }) =>
      Promise.resolve({ ok: false, status: 503, message: `up to ${preview?.index}` });
    const response = await fetch(harness.url + PATH, {
      method: 'POST',
      body: JSON.stringify({ check, from: 1 }),
    });
    expect(await response.json()).toEqual({ detail: `up to ${committed}` });
  });

  it('needs no name, and is cancelled when its client leaves', async () => {
    const client = new AbortController();
    let left: (query: HistoryQuery) => void = () => undefined;
    const cancelled = new Promise<HistoryQuery>((resolve) => (left = resolve));
    const harness = await openHarness();
    harness.askHistory = async (query: HistoryQuery, gone: AbortSignal) => {
      gone.addEventListener('abort', () => left(query));
      client.abort();
      await cancelled;
      return { ok: false, status: 503, message: 'cancelled' } as const;
    };
    const body = JSON.stringify({ check, from: 1 });
    const asked = fetch(harness.url + PATH, { method: 'POST', body, signal: client.signal });
    await expect(asked).rejects.toThrow('aborted');
    expect((await cancelled).preview).toMatchObject({ name: 'Preview', from: '1' });
  });
});
