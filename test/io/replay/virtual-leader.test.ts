/**
 * The leader in virtual time against the production node on the simulator: the same input, whatever its order, gives
 * the same decisions, attempts and outcomes at the same time, but for syncs of the disk.
 */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Batch, Command } from '../../../src/commands/command.ts';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import type { AppliedEntry } from '../../../src/io/base/ports/node.ts';
import {
  delivering,
  downDuring,
  type Outage,
  type Outcomes,
} from '../../../src/io/replay/what-if/outcome-models.ts';
import { EntryLimitReached, VirtualLeader } from '../../../src/io/replay/what-if/virtual-leader.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import type { Transition } from '../../../src/projections/fold/state/transitions.ts';
import {
  check,
  config,
  interval,
  matchers,
  receiver,
  route,
} from '../../support/scenario-config.ts';
import { NEW_CLUSTER } from '../../support/scenario-fold.ts';
import { EPOCH_MS, SimulatedCluster } from '../../support/simulator/cluster.ts';
import { thorough } from '../../support/thorough.ts';
import { witness } from '../../system/sim/cluster-by-hand.ts';

const NODE = 'n1';
/** What the simulated disk and the simulated receivers take. */
const COMMIT_MS = 1;
const ANSWER_MS = 7;
const PLAY_MS = 6 * 60_000;

const CONFIG = config({
  checks: [
    check({ series: 'servers.*.cpu', for: '20s', labels: { severity: 'critical' } }),
    check({ name: 'Silent', series: 'servers.*.cpu', missing: '1m' }),
  ],
  receivers: [receiver('team', true, false), receiver('chat')],
  timeIntervals: [interval('early', { times: [[0, 6]] })],
  route: route({
    wait: '5s',
    interval: '30s',
    repeat: '2m',
    by: ['alertname'],
    routes: [
      route({
        to: 'chat',
        when: ['severity=critical'],
        wait: '0s',
        interval: '20s',
        repeat: '90s',
      }),
      route({ when: ['alertname=Pushed'], by: 'all', interval: '10s', mute: ['early'] }),
    ],
  }),
});

const APPLIED: Command = {
  kind: 'config',
  origin: 'tocsin.yml',
  source: '',
  externalUrl: null,
  config: CONFIG,
};
const PUSHED = pushed('Other', 'a');

interface Input {
  readonly atMs: number;
  readonly command: Command;
}

const series = fc.constantFrom('servers.a.cpu', 'servers.b.cpu', 'servers.c.cpu');
const reading = fc.tuple(series, fc.constantFrom(50, 95)).map((pair) => observed(...pair));
const push = fc
  .constantFrom('Pushed', 'Other')
  .chain((name) => fc.constantFrom('a', 'b').map((host) => pushed(name, host)));
const silence = fc
  .tuple(fc.constantFrom('HighCpu', 'Pushed', 'Other'), fc.uuid(), fc.nat(PLAY_MS))
  .map(([name, freshId, forMs]): Command => {
    const startsAt = EPOCH_MS;
    const endsAt = EPOCH_MS + 1_000 + forMs;
    const said = { createdBy: 'ann', comment: '', annotations: [] };
    const about = matchers(`alertname=${name}`);
    return { kind: 'silence', id: '', freshId, matchers: about, startsAt, endsAt, ...said };
  });
/** Another order of routes, which moves alerts to other groups. */
const REORDERED: Command = {
  ...APPLIED,
  config: { ...CONFIG, route: { ...CONFIG.route, routes: CONFIG.route.routes.toReversed() } },
};
const reload = fc.constantFrom(APPLIED, REORDERED);
const atMs = fc.integer({ min: 0, max: PLAY_MS - 1 });
const inputs = fc
  .array(
    fc.record({
      atMs,
      command: fc.oneof(
        { weight: 8, arbitrary: reading },
        { weight: 4, arbitrary: push },
        { weight: 1, arbitrary: silence },
        { weight: 1, arbitrary: reload },
      ),
    }),
    { minLength: 1, maxLength: 40 },
  )
  .map((all) => all.toSorted((a, b) => a.atMs - b.atMs));
/** When the process is killed; another one begins a second later. */
const kill = fc.option(atMs, { nil: undefined });
const outage = fc
  .tuple(fc.constantFrom('team', 'chat'), fc.nat(PLAY_MS), fc.nat(PLAY_MS))
  .map(([name, a, b]) => ({ receiver: name, from: Math.min(a, b), until: Math.max(a, b) }));

/**
 * How much later a node may be: its decision, its attempt and the outcome are entries, and each of them may wait for
 * the sync of an input and for its own. The virtual leader is the only one who writes.
 */
const SYNCS_MS = 6 * COMMIT_MS;

test('any input gives what a node does, but for syncs of its disk', async () => {
  let count = 0;
  await fc.assert(
    fc.property(
      inputs,
      fc.option(outage, { nil: undefined }),
      kill,
      async (given, down, killMs) => {
        const real = beforeRace(await simulated(given, { down, killMs }));
        const lines = linesOf(real.entries);
        expect(apart(lines, replayed(real))).toEqual([]);
        count += lines.length;
      },
    ),
    // Each run takes half a second: to shrink a counterexample would take minutes.
    { numRuns: thorough(300, 8), endOnFailure: true },
  );
  expect(count).toBeGreaterThan(100);
});

test('an input that a node has not applied yet counts for a virtual decision only', async () => {
  const given = [
    { atMs: 0, command: observed('servers.a.cpu', 50) },
    { atMs: 100_000, command: REORDERED },
    { atMs: 100_001, command: observed('servers.a.cpu', 50) },
  ];
  const real = await simulated(given, { down: undefined, killMs: undefined });
  expect(apart(linesOf(real.entries), replayed(real)).join()).toContain('all alerts resolved');
  const before = beforeRace(real);
  expect(linesOf(before.entries).join()).toContain('delivered');
  expect(apart(linesOf(before.entries), replayed(before))).toEqual([]);
});

test('an input whose sync ends at a tick is such a race too', async () => {
  const given = [
    { atMs: 0, command: observed('servers.a.cpu', 95) },
    { atMs: 39_999, command: observed('servers.a.cpu', 50) },
  ];
  const real = await simulated(given, { down: undefined, killMs: undefined });
  expect(apart(linesOf(real.entries), replayed(real))).not.toEqual([]);
  const before = beforeRace(real);
  expect(linesOf(before.entries).join()).toContain('delivered');
  expect(apart(linesOf(before.entries), replayed(before))).toEqual([]);
});

/** Checks that the virtual leader differs from the node in this run, but not before the race. */
function expectRace(real: SimulatedRun): void {
  expect(apart(linesOf(real.entries), replayed(real))).not.toEqual([]);
  const before = beforeRace(real);
  expect(linesOf(before.entries).join()).toContain('trying');
  expect(apart(linesOf(before.entries), replayed(before))).toEqual([]);
}

const FIRST_PUSH: Input = { atMs: 0, command: PUSHED };

/** Returns a push whose group has its first tick at this time. */
function pushWithTickAt(tickMs: number): Input {
  return { atMs: tickMs - CONFIG.route.groupWaitMs, command: pushed('Later', 'a') };
}

// A node puts a first attempt into the entry of its decision. The virtual leader appends that attempt one sync later.
test.for([
  { race: 'a kill just after a tick', tickMs: 25_000, killMs: 25_001 },
  {
    race: 'an outage that begins just after a tick',
    tickMs: 25_000,
    down: { receiver: 'team', from: 25_002, until: 30_000 },
  },
  { race: 'a tick just before the end of the run', tickMs: PLAY_MS - 1 },
])('$race is a race too', async ({ down, killMs, tickMs }) => {
  expectRace(await simulated([FIRST_PUSH, pushWithTickAt(tickMs)], { down, killMs }));
});

test('an answer that arrives as a retry begins is a race too', async () => {
  const faults = { down: { receiver: 'chat', from: 0, until: 30_000 }, killMs: undefined };
  // The second reading is being synced at the tick, so the node and the virtual leader retry at the same time.
  const given = [0, 20_000].map((at) => ({ atMs: at, command: observed('servers.a.cpu', 95) }));
  const alone = await simulated(given, faults);
  const startAt = alone.endAt - PLAY_MS;
  const retry = alone.entries.find(
    ({ batch }) => batch.at > startAt + 26_000 && batch.commands[0]?.kind === 'attempt',
  );
  const tickMs = (retry?.batch.at ?? 0) - startAt - ANSWER_MS;
  const real = await simulated([...given, pushWithTickAt(tickMs)], faults);
  expectRace(real);
});

test('an attempt that a leader left behind is unknown, and its notification is sent again', () => {
  const log = new FoldedLog();
  const leader = leaderOf(log, delivering(1_000));
  log.append(1_000, [APPLIED]);
  leader.start(1_000);
  log.append(1_000, [PUSHED]);
  leader.advanceTo(6_500);
  leader.stop();
  leader.advanceTo(10_000);
  const before = linesOf(log.entries).length;
  log.append(10_000, [{ kind: 'lead', node: 'n2', previousAt: 6_500 }]);
  leader.start(10_000);
  leader.advanceTo(12_000);
  expect(linesOf(log.entries).slice(before)).toEqual([
    '9000 team/webhook[0] owed 1 unknown: the leadership of node n1 ended before it recorded the result of the attempt',
    '9000 team/webhook[1] owed 1 unknown: the leadership of node n1 ended before it recorded the result of the attempt',
    '9001 team/webhook[0] trying 2 try 2 by n1',
    '9001 team/webhook[1] trying 2 try 2 by n1',
    '10002 team/webhook[0] delivered 2 delivered 200',
    '10002 team/webhook[1] delivered 2 delivered 200',
  ]);
});

test('what the caller takes over is left, and the rest is done', () => {
  const log = new FoldedLog();
  const left = new Set<string>();
  const leader = new VirtualLeader(
    { node: NODE, integrationTypes: new Set(['webhook']) },
    {
      log,
      localTimeIn,
      outcomes: delivering(),
      leaves: ({ key, table }) => table === 'flushTimers' && left.has(key),
    },
  );
  log.append(1_000, [APPLIED]);
  leader.start(1_000);
  log.append(1_000, [PUSHED]);
  for (const [group] of entries(log.state.groups)) left.add(group);
  leader.advanceTo(20_000);
  expect(linesOf(log.entries)).toEqual([]);
  left.clear();
  leader.advanceTo(20_001);
  expect(linesOf(log.entries)).toContain('19000 team/webhook[0] first notification');
});

test('entries that follow each other without a pause delay no notification', () => {
  const log = new FoldedLog();
  const leader = leaderOf(log, delivering());
  log.append(1_000, [APPLIED, PUSHED]);
  leader.start(1_000);
  for (let at = 5_900; at < 6_500; at += COMMIT_MS) {
    leader.advanceTo(at);
    log.append(at, [PUSHED]);
  }
  const [deliveredAt] = timesByText(linesOf(log.entries)).get(
    'team/webhook[0] delivered 1 delivered 200',
  ) ?? [Infinity];
  expect(deliveredAt).toBeLessThanOrEqual(CONFIG.route.groupWaitMs + SYNCS_MS);
});

test('a leader that would never end is stopped', () => {
  const log = new FoldedLog();
  const leader = leaderOf(log, delivering(), 5);
  log.append(1_000, [APPLIED, PUSHED]);
  leader.start(1_000);
  expect(() => leader.advanceTo(Date.parse('2030-01-01'))).toThrow(EntryLimitReached);
});

test('what does not fit into one entry is spread over several, as a node does it', () => {
  const log = new FoldedLog();
  const leader = leaderOf(log, delivering());
  const team = config({
    receivers: [receiver('team', true, true, true, true, true)],
    route: route({ wait: '0s', by: 'all' }),
  });
  log.append(1_000, [{ ...APPLIED, config: team }]);
  leader.start(1_000);
  const hosts = Array.from({ length: 256 }, (_, i) => `h${i}`);
  log.append(
    1_000,
    hosts.map((host) => pushed('Down', host)),
  );
  leader.advanceTo(2_000);
  const sizes = log.entries.map(({ batch }) => batch.commands.length);
  expect(Math.max(...sizes)).toBe(1_024);
  const delivered = linesOf(log.entries).filter((line) => line.includes(' delivered '));
  expect(delivered).toHaveLength(5 * hosts.length);
});

interface SimulatedRun {
  readonly entries: readonly AppliedEntry[];
  readonly outages: readonly Outage[];
  readonly killedAt: number;
  readonly endAt: number;
}

function observed(name: string, value: number): Command {
  const ids = Int32Array.of(-1);
  return { kind: 'observe', source: 'test', names: [name], ids, values: Float64Array.of(value) };
}

function pushed(alertname: string, host: string): Command {
  const labels = labelsFrom(Object.entries({ alertname, host }));
  const alert = { labels, annotations: [], startsAt: 0, endsAt: 0, generatorUrl: '' };
  return { kind: 'alerts', source: 'client', alerts: [alert] };
}

/** What a node of its own makes of the input. */
async function simulated(
  given: readonly Input[],
  { down, killMs }: { readonly down: Outage | undefined; readonly killMs: number | undefined },
): Promise<SimulatedRun> {
  const applied: AppliedEntry[] = [];
  const cluster = new SimulatedCluster(
    {
      seed: 1,
      config: CONFIG,
      snapshotEntries: 100_000,
      segmentBytesMax: 1 << 20,
      receivers: { answer: { status: 200, afterMs: ANSWER_MS } },
    },
    {
      digest: nodeDigest,
      localTimeIn,
      witness: witness({
        // A process that starts folds the log again.
        applied: (_, entry) => {
          if (entry.index > (applied.at(-1)?.index ?? 0)) applied.push(entry);
        },
      }),
    },
  );
  const { receivers, time } = cluster;
  const host = cluster.addHost(NODE, true);
  await time.until(cluster.boot(host));
  await time.run(1_000);
  const start = time.nowMs;
  const startAt = cluster.wallMs();
  const setAnswer = (name: string, status: number): void => {
    for (const place of [0, 1]) {
      receivers.usually(`${name}/webhook[${place}]`, { status, afterMs: ANSWER_MS });
    }
  };
  if (down !== undefined) {
    time.after(down.from, () => setAnswer(down.receiver, 503));
    time.after(down.until, () => setAnswer(down.receiver, 200));
  }
  for (const { atMs, command } of given) {
    time.after(atMs, () => void host.process?.node.propose([command]));
  }
  if (killMs !== undefined) {
    time.after(killMs, () => cluster.kill(host));
    time.after(killMs + 1_000, () => void cluster.boot(host));
  }
  await time.runUntil(start + PLAY_MS);
  const outages =
    down === undefined ? [] : [{ ...down, from: startAt + down.from, until: startAt + down.until }];
  const killedAt = killMs === undefined ? Infinity : startAt + killMs;
  return { entries: applied, outages, killedAt, endAt: startAt + PLAY_MS };
}

const OF_LEADER: ReadonlySet<Command['kind']> = new Set(['flush', 'attempt', 'outcome', 'clock']);

/**
 * Returns the run up to its first race. In a race, a sync of the disk determines which of two events comes first. Both
 * orders are correct, and they lead to different runs.
 *
 * The virtual leader acts up to `SYNCS_MS` earlier or later than the node. So a kill, and the start or the end of an
 * outage, race with each event that is so near to them. For the same reason, no event may be near the end of the run.
 */
function beforeRace(run: SimulatedRun): SimulatedRun {
  const startAt = run.entries[0]?.batch.at ?? 0;
  const lines = [...linesOf(run.entries), ...replayed(run)];
  const eventTimes = lines.map((line) => startAt + timed(line).atMs);
  const hasEventNear = (at: number): boolean =>
    eventTimes.some((each) => Math.abs(each - at) <= SYNCS_MS);
  const faults = [run.killedAt, ...run.outages.flatMap(({ from, until }) => [from, until])];
  const races = [firstDecisionRace(run), firstAnswerRace(run), ...faults.filter(hasEventNear)];
  let endAt = Math.min(run.endAt, ...races);
  while (hasEventNear(endAt)) endAt--;
  return { ...run, endAt, entries: run.entries.filter(({ batch }) => batch.at < endAt) };
}

/**
 * Returns the time of the first attempt whose answer races with the start of a later attempt, or Infinity. If the later
 * attempt has started, the outcome waits for the later outcome, so that both share an entry. Otherwise the outcome is
 * appended at once.
 */
function firstAnswerRace({ entries: log }: SimulatedRun): number {
  const starts = log
    .filter(({ batch }) => batch.commands.some(({ kind }) => kind === 'attempt'))
    .map(({ batch }) => batch.at);
  const isRacing = (start: number): boolean =>
    starts.some((later) => Math.abs(later - (start + ANSWER_MS)) <= SYNCS_MS);
  return starts.find(isRacing) ?? Infinity;
}

/**
 * Returns a time before the first decision that races with an input, or with an attempt for the same group. Returns
 * Infinity if no decision races.
 *
 * An input races if it lies between the tick and the entry of the decision, or is being synced at the tick. The log does
 * not say whether the node had applied that input when it decided.
 */
function firstDecisionRace(run: SimulatedRun): number {
  const commands = run.entries.flatMap(({ batch }) =>
    batch.commands.map((command) => ({ at: batch.at, command })),
  );
  const inputTimes = commands
    .filter(({ command }) => !OF_LEADER.has(command.kind))
    .map(({ at }) => at);
  for (const { at, command } of commands) {
    if (command.kind !== 'flush') continue;
    const endAt = Math.max(command.tick, at - SYNCS_MS);
    const isRacing = (input: number): boolean =>
      input === at || (input > endAt && input < at) || input === endAt - COMMIT_MS;
    if (hasAttemptNear(run, command.group, endAt)) return endAt - RACE_MARGIN_MS;
    if (inputTimes.some(isRacing)) return endAt;
  }
  return Infinity;
}

/** A run that ends this long before a tick has no part of an attempt that races with the tick. */
const RACE_MARGIN_MS = ANSWER_MS + 3 * SYNCS_MS;

/**
 * Whether an attempt for an earlier decision of the group is due, begins or ends within a few syncs of the tick. The
 * syncs then determine whether the decision finds that attempt running.
 */
function hasAttemptNear(run: SimulatedRun, group: string, tick: number): boolean {
  return run.entries.some(({ transitions }) =>
    transitions.some((each) => {
      if (each.kind !== 'notification' || each.row.group !== group) return false;
      const { decidedAt, lastAt, wakeAt } = each.row;
      return decidedAt < tick && [lastAt, wakeAt].some((at) => Math.abs(at - tick) <= SYNCS_MS);
    }),
  );
}

/** What the virtual leader makes of the commands that others appended. */
function replayed({ endAt, entries: given, killedAt, outages }: SimulatedRun): readonly string[] {
  const failing = { result: 'retry', status: 503, detail: 'HTTP 503', tookMs: ANSWER_MS } as const;
  const working: Outcomes = () => ({
    ...failing,
    result: 'delivered',
    status: 200,
    detail: 'HTTP 200',
  });
  const isDown = downDuring(outages, working);
  const outcomes: Outcomes = (attempt) =>
    isDown(attempt).result === 'delivered' ? working(attempt) : failing;
  const log = new FoldedLog(given);
  const leader = leaderOf(log, outcomes);
  let isAlive = true;
  const advanceTo = (at: number): void => {
    if (isAlive && at >= killedAt) {
      leader.advanceTo(killedAt);
      leader.stop();
      isAlive = false;
    }
    leader.advanceTo(at);
  };
  for (const { batch } of given) {
    const commands = batch.commands.filter(({ kind }) => !OF_LEADER.has(kind));
    if (commands.length === 0) continue;
    advanceTo(batch.at);
    log.append(batch.at, commands);
    if (commands.some(({ kind }) => kind === 'lead')) leader.start(batch.at);
  }
  advanceTo(endAt);
  return linesOf(log.entries);
}

function leaderOf(log: FoldedLog, outcomes: Outcomes, entriesMax?: number): VirtualLeader {
  return new VirtualLeader(
    {
      node: NODE,
      integrationTypes: new Set(['webhook']),
      commitMs: COMMIT_MS,
      ...(entriesMax === undefined ? {} : { entriesMax }),
    },
    { log, localTimeIn, outcomes },
  );
}

class FoldedLog {
  readonly entries: { readonly batch: Batch; readonly transitions: readonly Transition[] }[] = [];
  readonly #projection = new Projection(NEW_CLUSTER);
  /** The index of the real entry that decided each tick of a group. */
  readonly #decisionIndexes = new Map<string, number>();

  /** The jitter of retries depends on the index of the decision, so a decision gets the index that it has in `real`. */
  constructor(real: readonly AppliedEntry[] = []) {
    for (const { index, batch } of real.toReversed()) {
      for (const tick of ticksOf(batch)) this.#decisionIndexes.set(tick, index);
    }
  }

  get state(): State {
    return this.#projection.state;
  }

  append(at: number, commands: readonly Command[]): void {
    const batch = { at, commands };
    const index = this.#decisionIndexes.get(ticksOf(batch)[0] ?? '') ?? this.entries.length + 1;
    const transitions = this.#projection.apply(index, batch);
    this.entries.push({ batch, transitions });
  }
}

function ticksOf({ commands }: Batch): readonly string[] {
  return commands.flatMap((each) => (each.kind === 'flush' ? [`${each.tick} ${each.group}`] : []));
}

/** Decisions and what became of notifications, with the milliseconds since the world began. */
function linesOf(log: FoldedLog['entries'] | readonly AppliedEntry[]): readonly string[] {
  const first = log[0]?.batch.at ?? 0;
  return log.flatMap(({ batch, transitions }) =>
    transitions
      .map((each) => textOf(each))
      .filter((text) => text !== '')
      .map((text) => `${batch.at - first} ${text}`)
      .sort(),
  );
}

/** What only one side has, or has at another time; the order within a millisecond is that of timers. */
function apart(real: readonly string[], virtual: readonly string[]): readonly string[] {
  // What a reload overtakes between a decision and its commit has no effect; the virtual leader is never overtaken.
  const effects = real.filter((line) => !timed(line).text.startsWith('ignored'));
  const a = timesByText(effects);
  const b = timesByText(virtual);
  return [...new Set([...a.keys(), ...b.keys()])].flatMap((text) => {
    const ofReal = a.get(text) ?? [];
    const ofVirtual = b.get(text) ?? [];
    const isSame =
      ofReal.length === ofVirtual.length &&
      ofReal.every((at, i) => Math.abs(at - (ofVirtual[i] ?? 0)) <= SYNCS_MS);
    return isSame ? [] : [`${text}: ${ofReal.join(' ')}, and virtually ${ofVirtual.join(' ')}`];
  });
}

function timesByText(lines: readonly string[]): ReadonlyMap<string, readonly number[]> {
  const times = new Map<string, number[]>();
  for (const { atMs: at, text } of lines.map((line) => timed(line))) {
    const known = times.get(text);
    if (known === undefined) times.set(text, [at]);
    else known.push(at);
  }
  return times;
}

function timed(line: string): { readonly atMs: number; readonly text: string } {
  const blank = line.indexOf(' ');
  return { atMs: Number(line.slice(0, blank)), text: line.slice(blank + 1) };
}

function textOf(transition: Transition): string {
  switch (transition.kind) {
    case 'decision':
      return `${transition.integration} ${transition.reason}`;
    case 'notification': {
      const { integration, status, tries } = transition.row;
      return `${integration} ${status} ${tries} ${transition.detail}`;
    }
    case 'ignored':
      return `ignored ${transition.command} ${transition.why}`;
    default:
      return '';
  }
}
