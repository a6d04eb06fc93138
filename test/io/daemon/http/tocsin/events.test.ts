/** The event stream, for web pages that follow a cluster and that reconnect. */

import { describe, expect, it } from 'vitest';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import { reloadEventSchema } from '../../../../../src/io/service/api/events.ts';
import { EventReader } from '../../../../support/event-reader.ts';
import { inhibit, interval, route } from '../../../../support/scenario-config.ts';
import { NOON, openHarness, type ApiHarness } from '../harness.ts';

const listen = (harness: ApiHarness, query = '', headers: Readonly<Record<string, string>> = {}) =>
  EventReader.open(`${harness.url}/tocsin/v1/events${query}`, headers);

const down = (instance: string) => ({ labels: { alertname: 'Down', instance } });

async function streamsOf(harness: ApiHarness): Promise<number> {
  const { text } = await harness.get('/metrics');
  return Number(/^tocsin_http_event_streams (\d+)$/m.exec(text)?.[1]);
}

/** Log indexes of all lines of some events. */
const indexesOf = (events: readonly { readonly events: readonly { readonly index: number }[] }[]) =>
  events.flatMap(({ events: lines }) => lines.map(({ index }) => index));

describe('GET /tocsin/v1/events', () => {
  it('begins with the present state, then names what changed, with the events of a replay', async () => {
    const harness = await openHarness();
    const page = await listen(harness);
    expect(await page.applied()).toMatchObject({ index: 1, member: 'n1', events: [] });
    await harness.post('/api/v2/alerts', [down('a')]);
    const event = await page.applied();
    expect(event).toMatchObject({ index: 2, term: 1, at: NOON, alerts: 1, groups: 1, omitted: 0 });
    const [fingerprint = ''] = event.changed.alerts ?? [];
    expect(fingerprint).toMatch(/^[0-9a-f]{16}$/);
    expect(event.changed).toMatchObject({ silences: [], notifications: [], config: false });
    const detail = expect.stringContaining(`[${fingerprint}]`) as unknown;
    expect(event.events).toEqual([
      { index: 2, at: NOON, what: 'firing', who: 'Down{instance="a"}', detail },
    ]);
  });

  it('one event has what changed within a second', async () => {
    const harness = await openHarness();
    const page = await listen(harness);
    await page.applied();
    harness.clock.advance(1_000);
    await harness.post('/api/v2/alerts', [down('a')]);
    await harness.post('/api/v2/alerts', [down('b')]);
    await harness.post('/api/v2/alerts', [down('c')]);
    expect((await page.applied()).changed.alerts).toHaveLength(1);
    harness.clock.advance(HTTP_LIMITS.collectMs);
    const event = await page.applied();
    expect(event.index).toBe(4);
    expect(event.changed.alerts).toHaveLength(2);
    expect(indexesOf([event])).toEqual([3, 4]);
  });

  it('an alert that is pushed again without a change is not reported; new texts are', async () => {
    const harness = await openHarness();
    await harness.post('/api/v2/alerts', [down('a')]);
    const page = await listen(harness);
    await page.applied();
    harness.clock.advance(1_000);
    await harness.post('/api/v2/alerts', [down('a')]);
    harness.clock.advance(1_000);
    await harness.post('/api/v2/alerts', [{ ...down('a'), annotations: { summary: 'worse' } }]);
    const event = await page.applied();
    expect(event).toMatchObject({ index: 4, events: [] });
    expect(event.changed.alerts).toHaveLength(1);
  });

  it.each(['header', 'query'])(
    'a client that reconnects with an index (%s) misses nothing',
    async (by) => {
      const harness = await openHarness();
      const first = await listen(harness);
      await first.applied();
      await harness.post('/api/v2/alerts', [down('a')]);
      const { index } = await first.applied();
      await first.leave();
      harness.clock.advance(1_000);
      for (const instance of ['b', 'c', 'd'])
        await harness.post('/api/v2/alerts', [down(instance)]);
      const again = await (by === 'header'
        ? listen(harness, '', { 'last-event-id': String(index) })
        : listen(harness, `?after=${index}`));
      const event = await again.applied();
      expect(event.changed.alerts).toHaveLength(3);
      expect(indexesOf([event])).toEqual([3, 4, 5]);
    },
  );

  it('a client that reconnects after changes were dropped is asked to read everything again', async () => {
    const harness = await openHarness();
    for (let i = 0; i < HTTP_LIMITS.changesKept + 10; i++) {
      harness.clock.advance(HTTP_LIMITS.collectMs);
      const at = NOON + i;
      harness.node.fold([{ kind: 'lead', node: `n${i}`, previousAt: at }]);
    }
    const page = await listen(harness, '?after=2');
    const event = await page.next();
    expect(event).toMatchObject({ event: 'reload' });
    expect(reloadEventSchema.parse(event?.data).why).toContain('are no longer retained');
    harness.clock.advance(1_000);
    await harness.post('/api/v2/alerts', [down('a')]);
    expect((await page.applied()).changed.alerts).toHaveLength(1);
  });

  it('a member that is behind repeats nothing, and reports when it does not catch up', async () => {
    const harness = await openHarness();
    const caughtUp = await listen(harness, '?after=3');
    const waiting = await listen(harness, '?after=900');
    harness.clock.advance(1_000);
    for (const instance of ['a', 'b', 'c']) await harness.post('/api/v2/alerts', [down(instance)]);
    harness.clock.advance(HTTP_LIMITS.collectMs);
    expect(indexesOf([await caughtUp.applied()])).toEqual([4]);
    harness.clock.advance(HTTP_LIMITS.heartbeatMs);
    const event = await waiting.next();
    expect(event).toMatchObject({ id: '4', event: 'reload' });
    expect(reloadEventSchema.parse(event?.data).why).toContain(
      'not reached the requested entry 900',
    );
  });

  it('an invalid index is refused', async () => {
    const harness = await openHarness();
    expect(await harness.get('/tocsin/v1/events?after=soon')).toMatchObject({ status: 400 });
  });

  it('a stream without events shows at intervals that it works, and the last index', async () => {
    const harness = await openHarness();
    const page = await listen(harness);
    await page.applied();
    harness.node.fold([{ kind: 'clock' }]);
    harness.clock.advance(HTTP_LIMITS.heartbeatMs);
    expect(await page.applied()).toMatchObject({ index: 2, events: [], changed: { alerts: [] } });
    harness.clock.advance(HTTP_LIMITS.heartbeatMs);
    expect(await page.applied()).toMatchObject({ index: 2 });
  });

  it('ends when the server closes, and the close does not wait for it', async () => {
    const harness = await openHarness();
    const page = await listen(harness);
    await page.next();
    const closing = harness.close();
    expect(await page.next()).toBeNull();
    await closing;
    expect(harness.node.listenerCount).toBe(0);
  });

  it('a client that does not read is disconnected', async () => {
    const harness = await openHarness();
    const page = await listen(harness);
    await page.next();
    // More than the socket and the queue can hold, in one turn of the event loop, so that no client
    // can read in between.
    for (let i = 0; (await streamsOf(harness)) > 0 && i < 100; i++) {
      for (let n = 0; n < 100; n++) {
        harness.clock.advance(HTTP_LIMITS.collectMs);
        const command = { kind: 'lead', node: `n${i}-${n}`, previousAt: NOON } as const;
        harness.node.fold([command, command, command, command, command, command]);
      }
    }
    expect(await streamsOf(harness)).toBe(0);
    let ended = false;
    while (!ended) ended = (await page.next().catch(() => null)) === null;
  });

  it('one client too many has to wait; HEAD opens no stream', async () => {
    const harness = await openHarness({
      connectionLimits: { connectionsPerAddress: HTTP_LIMITS.connections },
    });
    const listeners = await Promise.all(
      Array.from({ length: HTTP_LIMITS.eventClients }, () => listen(harness)),
    );
    expect(await harness.get('/tocsin/v1/events')).toMatchObject({ status: 503 });
    await listeners[0]?.leave();
    await expect.poll(() => streamsOf(harness)).toBe(HTTP_LIMITS.eventClients - 1);
    const head = await harness.request('/tocsin/v1/events', { method: 'HEAD' });
    expect(head).toMatchObject({ status: 200, text: '' });
    expect(await streamsOf(harness)).toBe(HTTP_LIMITS.eventClients - 1);
  });
});

describe('an alert whose row stays the same is named', () => {
  /** A page that opens while one alert fires. The result moves the clock until an event names that alert. */
  async function watching(harness: ApiHarness) {
    await harness.post('/api/v2/alerts', [{ ...down('a'), endsAt: new Date(NOON + 3_600_000) }]);
    const [alert] = (await harness.get('/api/v2/alerts')).json() as { fingerprint: string }[];
    const page = await listen(harness);
    await page.applied();
    return async () => {
      for (let beat = 0; beat < 40; beat++) {
        harness.clock.advance(HTTP_LIMITS.heartbeatMs);
        // The answer has its turn after the search that the clock has begun.
        await harness.get('/api/v2/alerts');
        const { changed } = await page.applied();
        if (changed.alerts?.includes(alert?.fingerprint ?? '') === true) return changed;
      }
      return null;
    };
  }

  it('when a silence begins and when it ends, with the silence', async () => {
    const harness = await openHarness();
    await harness.post('/api/v2/silences', {
      matchers: [{ name: 'alertname', value: 'Down', isRegex: false }],
      startsAt: new Date(NOON + 60_000),
      endsAt: new Date(NOON + 120_000),
      createdBy: 'ann',
      comment: 'maintenance',
    });
    const changed = await watching(harness);
    expect((await changed())?.silences).toHaveLength(1);
    expect((await changed())?.silences).toHaveLength(1);
    expect(await changed()).toBeNull();
  });

  it('when a time interval begins and when it ends', async () => {
    const timeIntervals = [interval('lunch', { times: [[721, 722]] })];
    const routes = [route({ when: ['alertname=Down'], mute: ['lunch'] })];
    const changed = await watching(
      await openHarness({}, { timeIntervals, route: route({ routes }) }),
    );
    expect(await changed()).not.toBeNull();
    expect(await changed()).not.toBeNull();
    expect(await changed()).toBeNull();
  });

  it('when another alert inhibits it', async () => {
    const harness = await openHarness(
      {},
      { inhibitRules: [inhibit('alertname=Rack', 'alertname=Down')] },
    );
    const changed = await watching(harness);
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Rack' } }]);
    expect((await changed())?.alerts).toHaveLength(1);
  });
});
