/**
 * Power fails at every single operation of the disk, and each legal part of the unsynced data is
 * lost. Afterwards everything that was acknowledged is there, every notification has arrived, and a
 * repeated one is marked as a possible duplicate.
 */

import { describe, expect, test } from 'vitest';
import { labelValue } from '../../../../../src/commands/labels.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { openAttempts } from '../../../../../src/projections/views/views.ts';
import { check, config, route, span } from '../../../../support/scenario-config.ts';
import type { ReceivedNotification } from '../../../../support/simulator/receivers.ts';
import type { DiskOperation, Loss } from '../../../../support/simulator/simulated-disk.ts';
import { thorough } from '../../../../support/thorough.ts';
import { pushed, World, type WorldOptions } from '../world.ts';

const CPU = 'HighCpu(servers.a.cpu)';

/** Short times, so that a whole scenario takes seconds. */
const QUICK: WorldOptions = {
  config: config({
    route: route({ wait: '2s', interval: '7s', repeat: '1h' }),
    checks: [check({ series: 'servers.*.cpu', above: 90, recover: 80, for: '1s' })],
    resolveTimeoutMs: span('1d'),
  }),
  tickMs: 1_000,
  snapshotEntries: 11,
  segmentBytesMax: 2_048,
};

/** What clients and receivers know, independent of the node. */
interface Witness {
  /** Names of alerts whose push was answered with ok. */
  readonly acknowledged: Set<string>;
  /** How often the power has failed. */
  crashes: number;
}

/**
 * Six seconds over the threshold, then in order; two pushes. Readings continue during crashes, as
 * real monitors do.
 */
async function live(
  world: World,
  witness: Witness,
  untilMs: number,
  isOver = (): boolean => false,
): Promise<void> {
  while (world.time.nowMs < untilMs && !isOver()) {
    const second = Math.floor(world.time.nowMs / 1_000);
    void world.node.propose([world.observe({ 'servers.a.cpu': second < 6 ? 95 : 50 })]);
    if (second === 1 || second === 4) push(world, witness, `P${second}`);
    await world.time.runUntil((second + 1) * 1_000);
  }
}

function push(world: World, { acknowledged }: Witness, alertname: string): void {
  void world.node
    .propose([pushed(world.clock.now(), { alertname })])
    .then(({ ok }) => ok && acknowledged.add(alertname));
}

const STORY_MS = 13_000;
/** Long enough for a tick of every group and the back-off of an attempt. */
const AFTERMATH_MS = 12_000;

/** Operations that change something. It makes no difference where between them power fails. */
const CHANGING: ReadonlySet<DiskOperation['kind']> = new Set([
  'create',
  'rename',
  'remove',
  'syncDirectory',
  'write',
  'truncate',
  'sync',
]);

describe('a crash', () => {
  test('at any operation of the disk loses nothing acknowledged and no notification', async () => {
    let crashes = 0;
    const stride = thorough(1, 3);
    for (let at = 1, tried = 0; crashes === tried; at += stride) {
      const some: Loss = at % 4 === 0 ? { kind: 'nothing' } : { kind: 'random', seed: at };
      const all: Loss = { kind: 'everything' };
      const losses = thorough([all, some], [at % 2 === 0 ? some : all]);
      for (const loss of losses) {
        if (await survives(at, loss)) crashes++;
      }
      tried += losses.length;
    }
    expect(crashes).toBeGreaterThan(100 / stride);
  });

  test('between the notification of an alert and that of its end repeats neither', async () => {
    for (const end of ['kill', 'powerCut'] as const) {
      const world = await new World(QUICK).start();
      await world.reading('servers.a.cpu', 95);
      await world.wait('5s');
      await world[end]().start();
      await world.reading('servers.a.cpu', 50);
      await world.wait('1m');
      expect(world.notified()).toEqual([
        '0:03 team | first notification | firing HighCpu(servers.a.cpu)',
        '0:10 team | all alerts resolved | resolved HighCpu(servers.a.cpu)',
      ]);
    }
  });

  test('between a notification and its answer repeats it, marked, with the same key', async () => {
    const world = await new World(QUICK).start();
    await world.reading('servers.a.cpu', 95);
    await world.time.runUntil(3_000);
    expect(world.receivers.notifications).toHaveLength(1);
    await world.kill().start();
    await world.wait('1s');
    expect(world.notified(1)).toEqual([
      '0:03.286 team | first notification | firing HighCpu(servers.a.cpu) | may be a duplicate',
    ]);
    expect(world.receivers.notifications.map(({ idempotencyKey }) => idempotencyKey)).toEqual([
      'cluster-1/6.0',
      'cluster-1/6.0',
    ]);
  });

  test('and another crash while the next process starts lose nothing either', async () => {
    for (let at = 20; at <= 80; at += thorough(12, 36)) {
      for (let again = 1; again <= 16; again += 3) {
        await survives(at, { kind: 'random', seed: at }, again);
      }
    }
  });
});

/** Returns false when the scenario ended before the operation. */
async function survives(at: number, loss: Loss, again?: number): Promise<boolean> {
  const story = `operation ${at}, ${JSON.stringify(loss)}${again === undefined ? '' : `, ${again}`}`;
  const world = new World(QUICK);
  const witness: Witness = { acknowledged: new Set(), crashes: 0 };
  if (!(await diesAt(at, world, witness, STORY_MS))) return false;
  world.powerCut(loss);
  if (again !== undefined && (await diesAt(again, world, witness, world.time.nowMs + 2_000))) {
    world.powerCut({ kind: 'random', seed: again });
  }
  await world.start();
  const complaints = lossesOf(world, witness);
  await live(world, witness, Math.max(world.time.nowMs, STORY_MS) + AFTERMATH_MS);
  complaints.push(
    ...missingNotifications(world, witness),
    ...wrongRepeats(world.receivers.notifications, witness),
  );
  expect({ story, complaints }).toEqual({ story, complaints: [] });
  return true;
}

/** Runs until the changing operation with this number, at which power fails. */
async function diesAt(
  at: number,
  world: World,
  witness: Witness,
  untilMs: number,
): Promise<boolean> {
  let count = 0;
  let isDead = false;
  world.trouble({
    fault: ({ kind }) => {
      if (!CHANGING.has(kind) || ++count !== at) return undefined;
      isDead = true;
      witness.crashes++;
      world.clock.kill();
      return { kind: 'power-off' };
    },
  });
  try {
    await world.start();
  } catch (error) {
    // A process that crashes while it starts never resolves its promise.
    if (!isDead) throw error;
  }
  await live(world, witness, untilMs, () => isDead);
  return isDead;
}

/** Pushes that were acknowledged and that the node no longer has. */
function lossesOf(world: World, { acknowledged }: Witness): string[] {
  const known = new Set(
    [...entries(world.state.alerts)].map(([, { labels }]) => labelValue(labels, 'alertname')),
  );
  return [...acknowledged].filter((name) => !known.has(name)).map((name) => `${name} is lost`);
}

/** Notifications that are missing. */
function missingNotifications(world: World, { acknowledged }: Witness): string[] {
  const { notifications } = world.receivers;
  const notified = new Set(notifications.flatMap((notification) => notification.firing));
  const owed = openAttempts(world.state).map(({ id }) => `notification ${id} is left open`);
  const missing = [...acknowledged, CPU].filter((name) => !notified.has(name));
  const last = notifications.findLast((notification) =>
    [...notification.firing, ...notification.resolved].includes(CPU),
  );
  return [
    ...owed,
    ...missing.map((name) => `no notification about ${name}`),
    ...(last?.resolved.includes(CPU) === true ? [] : [`no notification about the end of ${CPU}`]),
  ];
}

/** A repeated notification is marked, has the same key, and occurs only after a crash. */
function wrongRepeats(
  notifications: readonly ReceivedNotification[],
  { crashes }: Witness,
): string[] {
  const byContent = new Map<string, ReceivedNotification[]>();
  for (const notification of notifications) {
    const content = JSON.stringify([
      notification.integration,
      notification.firing,
      notification.resolved,
    ]);
    byContent.set(content, [...(byContent.get(content) ?? []), notification]);
  }
  return [...byContent].flatMap(([content, [first, ...again]]) => [
    ...(again.length > crashes ? [`${content} was sent ${again.length + 1} times`] : []),
    ...again.flatMap(({ uncertain, idempotencyKey: key }) => [
      ...(uncertain ? [] : [`${content} was repeated without a mark`]),
      ...(key === first?.idempotencyKey ? [] : [`${content} was repeated under another key`]),
    ]),
  ]);
}
