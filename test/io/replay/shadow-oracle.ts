/**
 * The oracle of what-ifs: a production node and a shadow with another configuration get the same input. What the
 * shadow decided must be what a what-if predicts from the log of the other one alone.
 */

import type { Command } from '../../../src/commands/command.ts';
import type { ApplyConfig, Config, Route } from '../../../src/commands/config/config.ts';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { BelievedClock } from '../../../src/io/replay/recording/believed-clock.ts';
import { Fold } from '../../../src/io/replay/recording/fold.ts';
import type { Recording } from '../../../src/io/replay/recording/recording.ts';
import { IdealReceivers } from '../../../src/io/replay/what-if/receivers.ts';
import {
  differencesOf,
  type Differences,
} from '../../../src/io/replay/what-if/results/differences.ts';
import { Episodes } from '../../../src/io/replay/what-if/results/episodes.ts';
import { Messages, type WhatIfMessage } from '../../../src/io/replay/what-if/results/messages.ts';
import { WhatIf } from '../../../src/io/replay/what-if/what-if.ts';
import { brotliCompressor } from '../../../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { loadEntries, readLog } from '../../../src/log/read-log.ts';
import {
  check,
  config,
  inhibit,
  matchers,
  receiver,
  route,
} from '../../support/scenario-config.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { EPOCH_MS, SimulatedCluster } from '../../support/simulator/cluster.ts';
import type { Host } from '../../support/simulator/host.ts';
import { witness } from '../../system/sim/cluster-by-hand.ts';

const SERIES = 12;
const SENDERS: ReadonlySet<string> = new Set(['webhook', 'slack']);
/** Inputs that come at the very end have their notifications behind it. */
const CALM_MS = 60_000;

export interface OracleResult {
  /** Messages of the shadow, and those that were predicted. */
  readonly sent: number;
  readonly predicted: number;
  /** At a distance of so many milliseconds at most. */
  readonly differences: Differences;
  /** By how much predictions were off, in milliseconds, ascending. */
  readonly offMs: readonly number[];
  readonly fault: string | null;
}

/** Runs both for `lengthMs` of virtual time, and predicts the shadow. */
export async function predictShadow(
  seed: number,
  lengthMs: number,
  toleranceMs: number,
): Promise<OracleResult> {
  const random = new SeededRandom(seed);
  const usual = randomConfig(random);
  const other = randomConfig(random);
  const production = await begin(seed, usual);
  const shadow = await begin(seed, other);
  await play([production, shadow], random, lengthMs);
  const run = await predicted(recordingOf(production.host), other);
  const actual = await messagesOf(recordingOf(shadow.host));
  const scope = { endsAt: Infinity, range: { from: 0, to: EPOCH_MS + lengthMs }, toleranceMs };
  const differences = differencesOf(actual, run.messages.b, scope);
  return {
    sent: actual.length,
    predicted: run.messages.b.length,
    differences,
    offMs: offMs(actual, run.messages.b),
    fault: run.fault,
  };
}

interface Running {
  readonly cluster: SimulatedCluster;
  readonly host: Host;
}

async function begin(seed: number, model: Config): Promise<Running> {
  const options = {
    seed,
    config: model,
    founder: NEWEST_BUILD,
    snapshotEntries: 1_000_000,
    segmentBytesMax: 1 << 24,
    receivers: { answer: { status: 200 } },
  };
  const modules = { digest: nodeDigest, localTimeIn, witness: witness() };
  const cluster = new SimulatedCluster(options, modules);
  const host = cluster.addHost('n1', true);
  await cluster.time.until(cluster.boot(host));
  await cluster.time.runUntil(5_000);
  return { cluster, host };
}

/** The same readings, alerts and silences at the same instants of both worlds. */
async function play(
  both: readonly Running[],
  random: SeededRandom,
  lengthMs: number,
): Promise<void> {
  const values = Array.from({ length: SERIES }, () => 70 + random.next() * 20);
  let silences = 0;
  // All waits are whole seconds: input that came with them would meet the ticks that follow from it.
  for (let second = 6; second < lengthMs / 1_000; second++) {
    const atMs = second * 1_000 + Math.floor(random.next() * 1_000);
    for (const { cluster } of both) await cluster.time.runUntil(atMs);
    for (const [i, value] of values.entries()) {
      const next = value + (random.next() - 0.5) * 12;
      values[i] = Math.min(100, Math.max(60, next));
    }
    // A series falls silent now and then.
    const read = values
      .map((value, i) => ({ name: `servers.${i}.cpu`, value }))
      .filter(() => random.next() > 0.02);
    for (const running of both) observe(running, read);
    if (random.next() < 0.1) propose(both, pushed(random));
    if (random.next() < 0.02) propose(both, silence(random, `s-${++silences}`, EPOCH_MS + atMs));
  }
  for (const { cluster } of both) await cluster.time.runUntil(lengthMs + CALM_MS);
}

function observe(
  { host }: Running,
  readings: readonly { readonly name: string; readonly value: number }[],
): void {
  const { node } = host.process ?? {};
  if (node === undefined) throw new Error('the node has ended');
  const names: string[] = [];
  const ids = readings.map(({ name }) => {
    const id = node.seriesId(name);
    return id < 0 ? -names.push(name) : id;
  });
  const values = Float64Array.from(readings.map(({ value }) => value));
  node.offer(
    { kind: 'observe', source: 'carbon', names, ids: Int32Array.from(ids), values },
    () => undefined,
  );
}

function propose(both: readonly Running[], command: Command): void {
  for (const { host } of both) void host.process?.node.propose([command]);
}

function pushed(random: SeededRandom): Command {
  const names = ['Disk', 'InstanceDown', 'DatacenterDown'];
  const labels = labelsFrom([
    ['alertname', names[Math.floor(random.next() * names.length)] ?? ''],
    ['host', String(Math.floor(random.next() * 4))],
    ['team', random.next() < 0.5 ? 'web' : 'db'],
  ]);
  const alert = { labels, annotations: [], startsAt: 0, endsAt: 0, generatorUrl: '' };
  return { kind: 'alerts', source: 'client', alerts: [alert] };
}

function silence(random: SeededRandom, freshId: string, at: number): Command {
  return {
    kind: 'silence',
    id: '',
    freshId,
    matchers: matchers(random.next() < 0.5 ? 'team=web' : 'alertname=HighCpu'),
    startsAt: at,
    endsAt: at + 10_000 + Math.floor(random.next() * 60_000),
    createdBy: 'somebody',
    comment: '',
    annotations: [],
  };
}

/** Other thresholds, waits, routes, inhibitions, and series that must exist. */
function randomConfig(random: SeededRandom): Config {
  const pick = <Item>(...items: readonly Item[]): Item =>
    items[Math.floor(random.next() * items.length)] as Item;
  const times = {
    wait: pick('1s', '2s', '7s'),
    interval: pick('5s', '11s', '20s'),
    repeat: pick('30s', '90s', '1h'),
  };
  const first: Route[] =
    random.next() < 0.5 ? [] : [route({ ...times, to: 'chat', when: ['team=db'] })];
  return config({
    resolveTimeoutMs: pick(15_000, 40_000),
    route: route({
      ...times,
      to: 'team',
      by: pick(['alertname'], ['alertname', 'team'], ['team']),
      routes: [
        ...first,
        route({ ...times, to: 'web', when: ['team=web'], by: pick(['alertname'], ['host']) }),
      ],
    }),
    receivers: [receiver('team'), receiver('web'), receiver('chat', random.next() < 0.7)],
    inhibitRules:
      random.next() < 0.5
        ? []
        : [inhibit('alertname=DatacenterDown', 'alertname=InstanceDown', 'team')],
    checks: [
      ...(random.next() < 0.5
        ? []
        : [check({ name: 'Gone', series: 'never.seen', missing: pick('20s', '50s') })]),
      check({
        above: pick(88, 90, 93),
        recover: pick(80, 85, 88),
        for: pick('0s', '2s', '5s', '13s'),
        labels: { team: pick('web', 'db') },
      }),
      ...(random.next() < 0.5 ? [] : [check({ name: 'Silent', missing: pick('3s', '6s') })]),
    ],
  });
}

/** The log of a simulated host, as the tools open one on a disk. */
function recordingOf({ disk }: Host): Recording {
  const modules = { disk, digest: nodeDigest, compressor: brotliCompressor };
  return {
    logFolder: 'log',
    read: (range) => readLog(range, modules),
    load: (range) => loadEntries(range, modules),
    selectSeries: () => () => Promise.resolve(null),
    exportedFrom: null,
    exportedLeader: null,
    clock: new BelievedClock(),
    unrecorded: [],
    directories: [],
    lastIndex: Infinity,
    commitIndex: () => Promise.resolve(0),
    healed: new Set(),
    clusterId: null,
    segments: [1],
    manifests: [],
    snapshots: null,
    problems: [],
    remarks: [],
    notes: [],
    close: () => Promise.resolve(),
  };
}

/** A what-if over a recording under another configuration, with receivers as a shadow has them. */
export async function predicted(recording: Recording, model: Config): Promise<WhatIf> {
  const command: ApplyConfig = {
    kind: 'config',
    origin: 'b',
    source: '',
    externalUrl: null,
    config: model,
  };
  const run = new WhatIf(
    recording,
    {
      wanted: [{ kind: 'config', command, from: null, text: 'b' }],
      from: -Infinity,
      to: Infinity,
      warmUpMs: 0,
      toleranceMs: 0,
      integrationTypes: SENDERS,
      onProgress: () => undefined,
    },
    { localTimeIn, receivers: new IdealReceivers() },
  );
  await run.run();
  return run;
}

/** What the leaders of a recording decided to say, and delivered. */
export async function messagesOf(recording: Recording): Promise<readonly WhatIfMessage[]> {
  const fold = new Fold();
  const episodes = new Episodes();
  const messages = new Messages(episodes, () => 0);
  for await (const item of recording.read({})) {
    const folded = item.kind === 'entry' ? fold.entry(item.entry) : null;
    if (folded === null || fold.state === null) continue;
    const { batch, index, transitions } = folded;
    episodes.take(batch.at, transitions);
    messages.take({ after: fold.state, at: batch.at, index, transitions, isModelled: false });
  }
  return messages.all;
}

/** How far each predicted message was from that of the shadow, of those that were delivered in both. */
function offMs(
  actual: readonly WhatIfMessage[],
  predictedOnes: readonly WhatIfMessage[],
): readonly number[] {
  const range = { from: 0, to: Infinity };
  const { differences, same } = differencesOf(actual, predictedOnes, {
    endsAt: Infinity,
    range,
    toleranceMs: -1,
  });
  if (same > 0) throw new Error('with this tolerance every pair is listed');
  return differences
    .flatMap(({ deltaMs }) => (deltaMs === null ? [] : [Math.abs(deltaMs)]))
    .sort((a, b) => a - b);
}
