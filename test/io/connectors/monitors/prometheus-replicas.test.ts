/** The URLs of a `prometheus` monitor are as safe as several Prometheus that push to one Alertmanager. */

import { once } from 'node:events';
import { describe, expect, test, vi } from 'vitest';
import { failingReplicas } from '../../../../src/io/daemon/metrics/replica-gauges.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import {
  failure,
  marked,
  objectOf,
  rules,
  server,
  vector,
  world,
  type Reply,
} from './prometheus-world.ts';

const has = (...names: readonly string[]): Reply =>
  vector(...names.map((n) => [{ n }, '1'] as const));
const DOWN: Reply = [502, ''];

type Replies = readonly [a: Reply | Promise<Reply>, b: Reply | Promise<Reply>];

async function pair(settings: object = {}, group: object = { rules: rules('q') }) {
  let replies: Replies = [has(), has()];
  const a = await server(() => replies[0]);
  const b = await server(() => replies[1]);
  const made = await world({ url: [a.url, b.url], ...settings }, group);
  let poller = made.poller();
  let waitMs = 0;
  /** Evaluations with these replies; gives the alerts that fire after the last. */
  const evaluates = async (first: Reply, second: Reply, count = 1) => {
    replies = [first, second];
    for (let i = 0; i < count; i++, waitMs = 10_000) await poller.after(waitMs);
    return made.firing();
  };
  const handOver = (): void => {
    poller.stop();
    poller = made.poller();
  };
  const replyWith = (...given: Replies): void => void (replies = given);
  return { ...made, a, b, evaluates, handOver, replyWith, after: (ms: number) => poller.after(ms) };
}

describe('two replicas', () => {
  test('any replica begins an alert, and a replica that comes back empty ends none', async () => {
    const { evaluates } = await pair({});
    expect(await evaluates(has('1'), has('2'))).toEqual(['1', '2']);
    expect(await evaluates(has('1', '2'), has('1', '2'))).toEqual(['1', '2']);
    expect(await evaluates(DOWN, has('1', '2'))).toEqual(['1', '2']);
    expect(await evaluates(has(), has('1', '2'), 6)).toEqual(['1', '2']);
    expect(await evaluates(has(), has('2'))).toEqual(['2']);
  });

  test.for<Reply>([
    DOWN,
    [429, 'busy'],
    [200, '<html>'],
    failure(422, 'no'),
    marked({ isPartial: true }),
    has('2', '3', '4'),
    has('2', '2'),
  ])('a replica that answers %j keeps its alerts for four intervals', async (reply) => {
    const { evaluates, results } = await pair({}, { limit: 2, rules: rules('q') });
    await evaluates(has('1'), has());
    expect(await evaluates(reply, has('5'), 4)).toEqual(['1', '5']);
    expect(results()).toMatchObject([{ error: null }]);
    expect(await evaluates(reply, has('5'))).toEqual(['5']);
  });

  test('an alert goes on while the incomplete answer of its replica has it', async () => {
    const { evaluates } = await pair({});
    const incomplete = (...names: readonly string[]): Reply => [206, has(...names)?.[1]];
    await evaluates(has(), has('1', '2'));
    expect(await evaluates(has(), incomplete('1', '3'), 6)).toEqual(['1']);
    expect(await evaluates(has(), incomplete())).toEqual([]);
  });

  test('time in which no replica answers does not count', async () => {
    const { evaluates } = await pair({});
    await evaluates(has('1'), has('1'));
    await evaluates(DOWN, DOWN, 8);
    expect(await evaluates(has(), DOWN, 4)).toEqual(['1']);
    expect(await evaluates(has(), has('1'))).toEqual(['1']);
    expect(await evaluates(has(), DOWN, 4)).toEqual(['1']);
  });

  test('a reload that reorders or renames the URLs ends nothing', async () => {
    const { a, b, evaluates, handOver, reload } = await pair({});
    await evaluates(has(), has('1'));
    for (const url of [
      [b.url, a.url],
      [a.url, `${b.url}/renamed`],
    ]) {
      await reload({ url });
      handOver();
      expect(await evaluates(has(), DOWN, 2)).toEqual(['1']);
    }
    expect(await evaluates(has(), has())).toEqual([]);
  });

  test('a replica that hangs holds back no result and no evaluation', async () => {
    const { a, after, b, clock, firing, node, replyWith } = await pair(
      { timeout: null },
      { rules: rules('q', 'r') },
    );
    replyWith(null, has('1'));
    const timers = vi.spyOn(clock, 'after');
    const waits = () => timers.mock.calls.filter(([ms]) => ms === 1_000).length;
    for (const round of [1, 2]) {
      const hangs = once(a.http, 'silent');
      clock.advance(round === 1 ? 0 : 9_000);
      await hangs;
      await expect.poll(waits).toBe(round);
      expect(await after(1_000)).toEqual({
        problem: round === 1 ? null : expect.stringContaining(a.url),
        'p.up': 1,
        'p.failing_rules': 0,
      });
      expect(firing()).toEqual(['1', '1']);
    }
    expect(b.asked).toHaveLength(4);
    expect(node.evaluations).toHaveLength(2);
    // The rule that it hangs on does not keep it from the others.
    expect(a.asked.map(({ query }) => query)).toEqual(['q', 'r']);
  });

  test('a slow replica still begins an alert', async () => {
    const { after, clock, firing, replyWith } = await pair({ timeout: null });
    let answer: (reply: Reply) => void = () => undefined;
    replyWith(has(), new Promise((resolve) => (answer = resolve)));
    const timers = vi.spyOn(clock, 'after');
    clock.advance(0);
    await expect.poll(() => timers.mock.calls.some(([ms]) => ms === 1_000)).toBe(true);
    await after(1_000);
    answer(has('1'));
    await expect.poll(() => firing()).toEqual(['1']);
  });
});

test('a failing replica does not hold an alert that it never had', async () => {
  const { evaluates } = await pair();
  await evaluates(has('1'), has());
  expect(await evaluates(has('2'), DOWN)).toEqual(['2']);
  expect(await evaluates(has(), DOWN)).toEqual([]);
});

test('the four intervals go on through each hand-over', async () => {
  const { evaluates, handOver } = await pair();
  await evaluates(has('1'), has('1'));
  for (const left of [['1'], ['1'], ['1'], ['1'], []]) {
    handOver();
    expect(await evaluates(has(), DOWN)).toEqual(left);
  }
});

test('a pending alert that is only held keeps its time, and fires when its replica confirms it', async () => {
  const { evaluates } = await pair({}, { rules: [{ alert: 'A', expr: 'q', for: '20s' }] });
  await evaluates(has(), has('1'));
  expect(await evaluates(has(), DOWN, 3)).toEqual([]);
  expect(await evaluates(has(), has('1'))).toEqual(['1']);
});

test('the queries of a template go to the replica that has the sample', async () => {
  const empty = await server(() => vector());
  const full = await server((query) => vector([{}, query === 'q' ? '1' : '7']));
  const annotations = { other: '{{ query "other" | first | value }}' };
  const { alerts, poller } = await world(
    { url: [empty.url, full.url] },
    { rules: [{ alert: 'A', expr: 'q', annotations }] },
  );
  await poller().after(0);
  expect(objectOf(alerts()[0]?.annotations)).toEqual({ other: '7' });
  expect(alerts()[0]?.generatorUrl).toContain(full.url);
});

test('a failing replica is the problem of its monitor and is in the metrics, without its secrets', async () => {
  let reply = DOWN;
  const a = await server(() => has());
  const b = await server(() => reply);
  const { node, poller } = await world(
    { url: [a.url, `${b.url.replace('//', '//me:secret@')}/b?token=secret`] },
    { rules: rules('q') },
  );
  const { after } = poller();
  const shown = async (ms: number) => [
    (await after(ms)).problem,
    runToCompletion(failingReplicas(node.view().state)),
  ];
  expect(await shown(0)).toEqual([null, []]);
  expect(await shown(10_000)).toEqual([
    `group g0: rule A0: the replica ${b.url}/b gives no result: ${new URL(b.url).host}: answered 502`,
    [{ monitor: 'p', url: `${b.url}/b` }],
  ]);
  reply = has();
  expect(await shown(10_000)).toEqual([null, []]);
});
