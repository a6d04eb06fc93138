/**
 * Measures the processor time of each stage of a pushed alert, without HTTP, sockets and the disk. From that it
 * estimates how many alerts a second this machine's cores could take through three members.
 *
 * As in the `push` benchmark, each request has 64 alerts, and the requests are spread evenly over the members. The
 * fastest of several rounds counts, because other work on the machine can only slow a round down. Prints a table and
 * one JSON line.
 */

import { availableParallelism } from 'node:os';
import type { Command } from '../src/commands/command.ts';
import { PostedAlerts, pushCommands } from '../src/io/daemon/http/alertmanager/posted-alerts.ts';
import { nodeDigest } from '../src/io/storage/disk/digest.ts';
import {
  decodeBatch,
  decodeCommands,
  encodeBatch,
  encodeCommands,
  joinBatch,
} from '../src/log/codec.ts';
import { GENESIS } from '../src/log/entry.ts';
import { encodeGroup } from '../src/log/group.ts';
import { Projection } from '../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../src/projections/fold/state/initial.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { configCommand } from '../test/io/daemon/node/world.ts';
import { config, route } from '../test/support/scenario-config.ts';

const ALERTS = 10_240;
const PER_REQUEST = 64;
/** Requests that share an entry under load. */
const PER_ENTRY = 8;
const MEMBERS = 3;
/** Members that forward their requests to the leader. */
const FORWARDED = (MEMBERS - 1) / MEMBERS;
const ROUNDS = 7;
const AT = 1_767_571_200_000;

freezeStates(false);
const bodies = Array.from({ length: ALERTS / PER_REQUEST }, (_, request) =>
  JSON.stringify(
    Array.from({ length: PER_REQUEST }, (__, i) => alertOf(request * PER_REQUEST + i)),
  ),
);
const requests = bodies.map(read);
const entries = Array.from({ length: requests.length / PER_ENTRY }, (_, i) =>
  requests.slice(i * PER_ENTRY, (i + 1) * PER_ENTRY).flat(),
);
const forwarded = requests.map((commands) => encodeBatch({ at: 0, commands }));
const encoded = entries.map((commands) => encodeBatch({ at: AT, commands }));
const batches = encoded.map((data) => decodeBatch(data));
const parts = requests.map((commands) => encodeCommands(commands));

interface Stage {
  readonly name: string;
  /** How many members do it for one alert, on average. */
  readonly members: number;
  readonly us: number;
}

const common: readonly Stage[] = [
  { name: 'read JSON and check it', members: 1, us: usOf(() => bodies.forEach(read)) },
  {
    name: 'encode, where it arrives',
    members: 1,
    us: usOf(() => requests.forEach((commands) => encodeCommands(commands))),
  },
  {
    name: 'decode what was forwarded',
    members: FORWARDED,
    us: usOf(() => forwarded.forEach((data) => decodeCommands(data))),
  },
  {
    name: 'make the entry of them',
    members: 1,
    us: usOf(() => {
      for (let i = 0; i < parts.length; i += PER_ENTRY)
        joinBatch(AT, parts.slice(i, i + PER_ENTRY));
    }),
  },
  { name: 'checksum and chain', members: MEMBERS, us: usOf(() => encoded.forEach(framed)) },
  {
    name: 'decode the entry',
    members: MEMBERS - 1,
    us: usOf(() => encoded.forEach((data) => decodeBatch(data))),
  },
];
const folds = foldCosts();
console.log('STAGE                      MEMBERS   US AN ALERT');
for (const { name, members, us } of [...common, ...folds]) {
  console.log(`${name.padEnd(26)} ${members.toFixed(2).padEnd(9)} ${us.toFixed(2)}`);
}
const limits = folds.map(({ name, members, us }) => {
  const all = common.reduce((sum, stage) => sum + stage.members * stage.us, members * us);
  return { name, alertsPerSecond: Math.round((availableParallelism() * 1e6) / all) };
});
for (const { alertsPerSecond, name } of limits) {
  console.log(`${name}: at most ${alertsPerSecond.toLocaleString('en')}/s on all cores`);
}
console.log(JSON.stringify({ bench: 'alerts', stages: [...common, ...folds], limits }));

/** Processor time for one alert, in microseconds. */
function usOf(run: () => void, rounds = ROUNDS): number {
  let fastest = Infinity;
  for (let round = 0; round < rounds; round++) {
    const before = process.cpuUsage();
    run();
    const { system, user } = process.cpuUsage(before);
    fastest = Math.min(fastest, (user + system) / ALERTS);
  }
  return fastest;
}

function foldCosts(): readonly Stage[] {
  let fresh = Infinity;
  let again = Infinity;
  for (let round = 0; round < ROUNDS; round++) {
    const projection = new Projection(INITIAL_STATE);
    let index = 0;
    const fold = (at: number, commands: readonly Command[]): void => {
      projection.fold(++index, { at, commands });
    };
    fold(AT, [
      { kind: 'reducers', version: 4 },
      configCommand(config({ route: route({ by: ['alertname'] }) })),
    ]);
    const all = (at: number) => (): void => {
      for (const { commands } of batches) fold(at, commands);
    };
    fresh = Math.min(fresh, usOf(all(AT + 1), 1));
    again = Math.min(again, usOf(all(AT + 15_000), 1));
  }
  return [
    { name: 'fold, new', members: MEMBERS, us: fresh },
    { name: 'fold, refreshed', members: MEMBERS, us: again },
  ];
}

function read(body: string): readonly Command[] {
  const posted = new PostedAlerts({
    classicNames: false,
    now: AT,
    resolveTimeoutMs: 300_000,
    over: () => undefined,
  });
  posted.read(JSON.parse(body) as readonly unknown[], 0);
  return [...pushCommands('Prometheus/3.0.0', posted.alerts)];
}

function framed(data: Uint8Array): void {
  const tail = { ...GENESIS, hardState: { term: 1, vote: null, commit: 0 }, keptFrom: 1 };
  const group = { entries: [{ term: 1, index: tail.index + 1, type: 1, data }] };
  encodeGroup(group, { sequence: 1, offset: 4_096, tail }, nodeDigest);
}

function alertOf(n: number): object {
  return {
    labels: {
      alertname: `HighLatency${n % 100}`,
      instance: `web-${n}:9100`,
      job: 'node',
      severity: 'page',
    },
    annotations: { summary: `latency of web-${n} is high` },
    generatorURL: 'http://prometheus:9090/graph?g0.expr=x',
  };
}
