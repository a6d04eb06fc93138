/**
 * From a reading to a notification and to the end of the alert: which notifications are sent, with
 * times in milliseconds.
 */

import { describe, expect, test } from 'vitest';
import { check, config, receiver, route } from '../../../../support/scenario-config.ts';
import { thorough } from '../../../../support/thorough.ts';
import { World } from '../world.ts';

const WATCHED = config({
  checks: [check({ series: 'servers.*.cpu', above: 90, recover: 80, for: '1m' })],
});

describe('a reading over the threshold', () => {
  test('notifies after `for` and group_wait, and once more when the alert ends', async () => {
    const world = await new World({ config: WATCHED }).start();
    await world.wait('10s');
    await world.reading('servers.a.cpu', 95);
    // `for` ends at 1:10, group_wait at 1:40.
    await world.time.runUntil(99_999);
    expect(world.notified()).toEqual([]);
    await world.time.runUntil(200_000);
    expect(world.notified()).toEqual([
      '1:40 team | first notification | firing HighCpu(servers.a.cpu)',
    ]);

    await world.reading('servers.a.cpu', 70);
    await world.wait('10m');
    // The ticks of the group are 1:40, 6:40, 11:40.
    expect(world.notified(1)).toEqual([
      '6:40 team | all alerts resolved | resolved HighCpu(servers.a.cpu)',
    ]);
  });

  test('leaves exactly the readings, decisions, attempts and outcomes in the log', async () => {
    const world = await new World({ config: WATCHED }).start();
    await world.reading('servers.a.cpu', 95);
    await world.wait('2m');
    const entries = await world.entries(4);
    expect(entries.map(({ at, kinds }) => [at - (entries[0]?.at ?? 0), ...kinds])).toEqual([
      [0, 'observe'],
      // While `for` runs, the log must show after a restart until when a node listened.
      [10_000, 'clock'],
      [20_000, 'clock'],
      [30_000, 'clock'],
      [40_000, 'clock'],
      [50_000, 'clock'],
      [60_000, 'clock'],
      [90_000, 'flush', 'attempt'],
      [90_001, 'outcome'],
    ]);
  });

  test('notifies nobody when the series recovers before `for` has passed', async () => {
    const world = await new World({ config: WATCHED }).start();
    await world.reading('servers.a.cpu', 95);
    await world.wait('59s');
    await world.reading('servers.a.cpu', 80);
    await world.wait('10m');
    expect(world.notified()).toEqual([]);
  });
});

describe('a time without events', () => {
  test('appends nothing and writes nothing when nothing is due', async () => {
    const world = await new World({ config: WATCHED }).start();
    await world.reading('servers.a.cpu', 50);
    const { lastIndex } = world.node.status();
    const writes = world.operations.get('write');

    await world.wait(thorough('6h', '70m'));

    expect(world.node.status().lastIndex).toBe(lastIndex);
    expect(world.operations.get('write')).toBe(writes);
  });

  test('wakes the node for its ticks, one heartbeat round a minute, and one check an hour', async () => {
    const world = await new World({ config: WATCHED }).start();
    await world.push({ alertname: 'Down' });
    await world.wait('10m');
    const fired = world.clock.timersFired;
    const hours = thorough(4, 1);
    await world.wait(`${hours}h`);
    // Ten ticks a second, sixty rounds an hour, and the group's own tick every five minutes.
    const ticks = hours * 3_600 * 10;
    expect(world.clock.timersFired - fired - ticks).toBeLessThanOrEqual(hours * (60 + 12 + 1));
  });

  test('repeats a notification whose alert still fires, at the first tick after repeat_interval', async () => {
    const alwaysOn = config({ route: route({ repeat: '1h' }), resolveTimeoutMs: 1e9 });
    const world = await new World({ config: alwaysOn }).start();
    await world.push({ alertname: 'Down' });
    await world.wait('75m');
    // It was delivered at 0:30.001, so the tick of 1:00:30 is a millisecond early.
    expect(world.notified()).toEqual([
      '0:30 team | first notification | firing Down',
      '1:05:30 team | repeat interval elapsed | firing Down',
    ]);
  });
});

describe('a start delay', () => {
  test('delays flushes, and nothing else', async () => {
    const world = await new World({ config: WATCHED, startDelayMs: 90_000 }).start();
    await world.push({ alertname: 'Down' });
    await world.time.runUntil(89_999);
    expect(world.notified()).toEqual([]);
    await world.wait('1s');
    expect(world.notified()).toEqual(['1:30 team | first notification | firing Down']);
  });

  test('does not delay notifications that were owed before the restart', async () => {
    const world = await new World({ config: WATCHED, startDelayMs: 90_000 }).start();
    world.receivers.usually('team/webhook[0]', { status: 503 });
    await world.push({ alertname: 'Down' });
    await world.wait('2m');
    world.receivers.usually('team/webhook[0]', { status: 200 });
    const tried = world.receivers.notifications.length;
    await world.kill().start();
    await world.wait('31s');
    expect(world.notified(tried)).toHaveLength(1);
  });
});

/** Lines with times in whole seconds, because the back-off depends on the notification. */
function soon(lines: readonly string[]): readonly string[] {
  return lines.map((line) => line.replace(/\.\d+ /, '… '));
}

describe('a receiver', () => {
  const two = config({
    receivers: [receiver('team'), receiver('other')],
    route: route({ by: 'all', routes: [route({ to: 'other', when: ['to=other'], by: 'all' })] }),
  });

  test('that answers 5xx gets further attempts after 0.5 s, 0.75 s, 1.1 s … up to 30 s', async () => {
    const world = await new World({ config: WATCHED }).start();
    world.receivers.usually('team/webhook[0]', { status: 503 });
    await world.push({ alertname: 'Down' });
    await world.wait('5m');
    const times = world.receivers.notifications.map(({ atMs }) => atMs);
    const pauses = times.slice(1).map((atMs, i) => atMs - (times[i] ?? 0));
    const longest = pauses.map((_, i) => Math.min(30_000, 500 * 1.5 ** i));
    expect(pauses.length).toBeGreaterThan(12);
    // The back-off is shortened by up to half, and rounded.
    for (const [i, ms] of pauses.entries()) {
      expect(ms + 1).toBeGreaterThanOrEqual((longest[i] ?? 0) / 2);
      expect(ms - 1).toBeLessThanOrEqual(longest[i] ?? 0);
    }
    expect(
      new Set(world.receivers.notifications.map(({ idempotencyKey }) => idempotencyKey)).size,
    ).toBe(1);
    expect(world.receivers.notifications.some(({ uncertain }) => uncertain)).toBe(false);
  });

  test('that answers 4xx gets no other attempt before the next tick of the group', async () => {
    const world = await new World({ config: WATCHED }).start();
    world.receivers.next('team/webhook[0]', { status: 400 });
    await world.reading('servers.a.cpu', 95);
    await world.wait('6m');
    expect(world.notified()).toHaveLength(1);
    await world.wait('1m');
    expect(world.notified(1)).toEqual([
      '6:30 team | first notification | firing HighCpu(servers.a.cpu)',
    ]);
  });

  test('that is slow does not delay another one', async () => {
    const world = await new World({ config: two }).start();
    world.receivers.usually('team/webhook[0]', { status: 200, afterMs: 60_000 });
    await world.push(...Array.from({ length: 40 }, (_, i) => ({ alertname: `A${i}` })));
    await world.push({ alertname: 'Down', to: 'other' });
    await world.wait('31s');
    expect(world.notified().filter((line) => line.includes(' other |'))).toEqual([
      '0:30 other | first notification | firing Down(other)',
    ]);
  });

  test('that does not answer, with a thousand notifications waiting for it, does not delay another one', async () => {
    const world = await new World({ config: two }).start();
    world.receivers.usually('team/webhook[0]', 'never');
    await world.push(...Array.from({ length: 1_100 }, (_, i) => ({ alertname: `A${i}` })));
    await world.wait('1s');
    await world.push({ alertname: 'Down', to: 'other' });
    await world.wait('31s');
    expect(world.notified().filter((line) => line.includes(' other |'))).toHaveLength(1);
  });

  test('that does not answer does not delay the second attempt of another one', async () => {
    const world = await new World({ config: two }).start();
    world.receivers.usually('team/webhook[0]', 'never');
    world.receivers.next('other/webhook[0]', { status: 503 });
    await world.push(...Array.from({ length: 40 }, (_, i) => ({ alertname: `A${i}` })));
    await world.push({ alertname: 'Down', to: 'other' });
    await world.wait('31s');
    expect(soon(world.notified()).filter((line) => line.includes(' other |'))).toEqual([
      '0:30 other | first notification | firing Down(other)',
      '0:30… other | first notification | firing Down(other)',
    ]);
  });

  test('that is slow delays no other one', async () => {
    const lastOfOther = async (slowAlerts: number): Promise<number> => {
      const world = await new World({ config: two }).start();
      world.receivers.usually('team/webhook[0]', { status: 200, afterMs: 5_000 });
      await world.push(
        ...Array.from({ length: slowAlerts }, (_, i) => ({ alertname: `A${i}` })),
        ...Array.from({ length: 200 }, (_, i) => ({ alertname: `B${i}`, to: 'other' })),
      );
      await world.wait('40s');
      const others = world.receivers.notifications.filter(
        ({ integration }) => integration === 'other/webhook[0]',
      );
      expect(others).toHaveLength(200);
      return Math.max(...others.map(({ atMs }) => atMs)) - 30_000;
    };
    const alone = await lastOfOther(0);
    // To begin 200 more takes some turns of the event loop; to wait for an answer would take 5 seconds.
    expect(await lastOfOther(200)).toBeLessThanOrEqual(alone + 10);
  });

  test('gets at most the configured number of notifications at once, whatever others get', async () => {
    const names = Array.from({ length: 20 }, (_, i) => `team-${i}`);
    const many = config({
      receivers: [receiver('team'), ...names.map((name) => receiver(name))],
      route: route({
        by: 'all',
        routes: names.map((to) => route({ to, when: [`to=${to}`], by: 'all' })),
      }),
    });
    const world = await new World({ config: many, sendConcurrency: 8 }).start();
    for (const name of names)
      world.receivers.usually(`${name}/webhook[0]`, { status: 200, afterMs: 5_000 });
    const alerts = names.flatMap((to) =>
      Array.from({ length: 20 }, (_, i) => ({ alertname: `A${i}`, to })),
    );
    await world.push(...alerts);
    await world.wait('3m');
    expect(world.receivers.busiest.get('team-7/webhook[0]')).toBe(8);
    expect(world.receivers.busiest.get('all')).toBe(8 * names.length);
    expect(world.receivers.notifications).toHaveLength(alerts.length);
  });

  test('that never answers, and whose attempt does not react to its abort, is abandoned after five minutes', async () => {
    const slowly = config({ route: route({ interval: '7m' }), resolveTimeoutMs: 1e9 });
    const world = await new World({ config: slowly }).start();
    world.receivers.next('team/webhook[0]', 'deaf');
    await world.push({ alertname: 'Down' });
    await world.wait('6m');
    expect(soon(world.notified())).toEqual([
      '0:30 team | first notification | firing Down',
      '5:30 team | first notification | firing Down | may be a duplicate',
    ]);
  });

  test('whose failure arrives at the tick of its group nevertheless gets another attempt', async () => {
    const lasting = config({ resolveTimeoutMs: 1e9 });
    const world = await new World({ config: lasting }).start();
    // Both the answer and the second tick of the group come at 5:30.
    world.receivers.next('team/webhook[0]', { status: 503, afterMs: 300_000 });
    await world.push({ alertname: 'Down' });
    await world.wait('10m');
    expect(soon(world.notified()).map((line) => line.split(' ')[0])).toEqual(['0:30', '5:30']);
  });

  test('that is removed from the configuration while a notification is owed gets none', async () => {
    const world = await new World({ config: two }).start();
    world.receivers.usually('other/webhook[0]', { status: 503 });
    await world.push({ alertname: 'Down', to: 'other' });
    await world.wait('31s');
    const tried = world.receivers.notifications.length;
    const { route: root, receivers } = config();
    await world.propose({
      kind: 'config',
      origin: 'tocsin.yml',
      source: '',
      externalUrl: null,
      config: { ...two, route: root, receivers },
    });
    await world.wait('10m');
    const later = world.notified(tried);
    expect(later.filter((line) => line.includes(' other |'))).toEqual([]);
    expect(later[0]).toContain('team | first notification | firing Down(other)');
  });
});

describe('a clean stop', () => {
  test('waits for answers of attempts in progress, so that no outcome is unknown', async () => {
    const world = await new World({ config: WATCHED }).start();
    world.receivers.usually('team/webhook[0]', { status: 200, afterMs: 2_000 });
    await world.push({ alertname: 'Down' });
    await world.wait('30s');
    expect(world.receivers.notifications).toHaveLength(1);
    await world.stop();
    expect(world.time.nowMs).toBeGreaterThanOrEqual(32_000);
    await world.start();
    await world.wait('3m');
    expect(world.notified(1)).toEqual([]);
  });

  test('sends a notification whose attempt is being written, so that no outcome is unknown', async () => {
    const world = await new World({ config: WATCHED }).start();
    await world.push({ alertname: 'Down' });
    await world.time.runUntil(29_000);
    // The decision and its attempt take 10 ms to reach the disk.
    world.trouble({ takesMs: ({ kind }) => (kind === 'sync' ? 10 : 0) });
    await world.time.runUntil(30_005);
    expect(world.notified()).toEqual([]);
    await world.stop();
    await world.start();
    await world.wait('4m');
    expect(world.notified()).toEqual(['0:30.010 team | first notification | firing Down']);
  });

  test('does not wait for ever: the next start repeats the notification, marked', async () => {
    const world = await new World({ config: WATCHED }).start();
    world.receivers.next('team/webhook[0]', 'never');
    await world.push({ alertname: 'Down' });
    await world.wait('30s');
    await world.stop();
    expect(world.time.nowMs).toBeLessThan(35_000);
    await world.start();
    await world.wait('1m');
    expect(world.notified(1)).toEqual([
      expect.stringContaining('team | first notification | firing Down | may be a duplicate'),
    ]);
    const [first, second] = world.receivers.notifications;
    expect(second?.idempotencyKey).toBe(first?.idempotencyKey);
    expect(second?.try).toBe(2);
  });

  test('is one stop however often it is requested', async () => {
    const world = await new World({ config: WATCHED }).start();
    await world.push({ alertname: 'Down' });
    await world.time.until(Promise.all([world.node.stop(), world.node.stop()]));
    expect(world.written).toHaveLength(1);
    expect(await world.propose({ kind: 'clock' })).toMatchObject({ ok: false, code: 'stopping' });
  });
});
