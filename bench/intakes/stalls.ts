/**
 * Measures the longest stall of a real node's event loop while many alerts of an intake are opened, notified, read,
 * deferred, edited and ended. Each alert has its own group. `storm/watch.ts` says what counts as a stall.
 */

import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { Pool } from 'undici';
import { Cluster, type Member } from '../cluster/members.ts';
import { inScratch, pause } from '../cluster/process.ts';
import { writeOne } from '../cluster/pushes.ts';
import { onThisMachine } from '../cluster/yardstick.ts';
import { Receiver } from '../storm/receiver.ts';
import { stallsSince } from '../storm/stalls.ts';
import { Client, KEY, TRIGGERS } from './senders.ts';

const STALL_MS_MAX = onThisMachine(100);
const CONNECTIONS = 64;
/** So many alerts are open for each deferred alert. */
const OPEN_PER_DEFERRED = 10;
/** Longer than the pause between two retries of the deferred alerts. */
const RETRY_WAIT_MS = 12_000;
/** The time after each part, in which the node decides and sends what the part has caused. */
const AFTERMATH_MS = 3_000;
/** The run fails if the node has not finished a part after this long. */
const PART_MS_MAX = 600_000;

interface Settings {
  /** The name of the intake. Null removes the intake. */
  readonly name: string | null;
  readonly closeAfter: string;
  readonly repeatInterval: string;
  readonly maxAlerts: number;
}

const FIRST: Settings = {
  name: 'zabbix',
  closeAfter: '30d',
  repeatInterval: '4h',
  maxAlerts: 1_000_000,
};

function configOf(url: string, { closeAfter, maxAlerts, name, repeatInterval }: Settings): string {
  const routes = `[{receiver: team, repeat_interval: ${repeatInterval}}]`;
  const intake = `{name: ${name}, key: ${KEY}, max_open: 1000000, close_after: ${closeAfter}, routes: ${routes}}`;
  return `
max_alerts: ${maxAlerts}
route: {receiver: nobody}
receivers: [{name: nobody}, {name: team, webhook_configs: [{url: '${url}'}]}]
intakes: [${name === null ? '' : intake}]
`;
}

/** Prints a table with a JSON line for each of its rows. Returns whether all stalls meet the target. */
export async function measureStalls(alerts: number): Promise<boolean> {
  console.log(`${`WITH ${alerts} OPEN ALERTS`.padEnd(36)}SECONDS  STALL MS  COLLECTION MS`);
  const receiver = await Receiver.start();
  try {
    // An expiry and a removal both end all alerts, so each needs a node of its own.
    const first = await withNode(receiver, async (node) => {
      await node.part('open and notify', () => node.open(alerts));
      await node.part('repeat each trigger', () => node.trigger(0, alerts));
      await node.part('list alerts, groups and metrics', () => node.read());
      await node.part('take a snapshot', () => node.nextSnapshot());
      await node.part('reload with another route', () => node.reload({ repeatInterval: '3h' }));
      await node.part('defer a further tenth', async () => {
        await node.reload({ maxAlerts: alerts });
        await node.trigger(alerts, Math.ceil(alerts / OPEN_PER_DEFERRED));
        await pause(RETRY_WAIT_MS);
      });
      await node.part('fire the deferred alerts', async () => {
        await node.reload({ maxAlerts: FIRST.maxAlerts });
        await node.waitFor(() => receiver.groups.size >= alerts + alerts / OPEN_PER_DEFERRED);
      });
      await node.part('let all alerts expire', () => node.end({ closeAfter: '1s' }));
    });
    receiver.groups.clear();
    const second = await withNode(receiver, async (node) => {
      await node.open(alerts);
      await node.part('rename the intake', () => node.reload({ name: 'monitoring' }));
      await node.part('remove the intake', () => node.end({ name: null }));
    });
    return first && second;
  } finally {
    receiver.stop();
  }
}

/** Returns whether all parts that `use` has run meet the target. */
function withNode(receiver: Receiver, use: (node: WatchedNode) => Promise<void>): Promise<boolean> {
  return inScratch(async (folder) => {
    await mkdir(path.join(folder, 'stalls'));
    process.env['TOCSIN_BENCH_WATCH'] = path.join(folder, 'stalls');
    const watch = pathToFileURL(path.resolve('dist-bench/bench/storm/watch.js')).href;
    const config = configOf(receiver.url, FIRST);
    const cluster = await Cluster.start(folder, config, [`--import=${watch}`], 1);
    try {
      const node = new WatchedNode(await cluster.leader(), folder, receiver);
      await use(node);
      return node.isTargetMet;
    } finally {
      await cluster.stop();
    }
  });
}

class WatchedNode {
  isTargetMet = true;
  readonly #member: Member;
  readonly #folder: string;
  readonly #receiver: Receiver;
  #settings = FIRST;

  constructor(member: Member, folder: string, receiver: Receiver) {
    this.#member = member;
    this.#folder = folder;
    this.#receiver = receiver;
  }

  /** Runs `work`, and prints the longest stall during the work and its aftermath. */
  async part(name: string, work: () => Promise<void>): Promise<void> {
    const since = Date.now();
    await work();
    const seconds = (Date.now() - since) / 1_000;
    await pause(AFTERMATH_MS);
    const { longestGcMs, longestMs, stack } = stallsSince(path.join(this.#folder, 'stalls'), since);
    const times = seconds.toFixed(1).padEnd(9) + longestMs.toFixed(0).padEnd(10);
    console.log(`${name.padEnd(36)}${times}${longestGcMs.toFixed(0)}`);
    const stall = { name, seconds, longestMs, longestGcMs };
    console.log(JSON.stringify({ bench: 'intakes', stall }));
    if (longestMs <= STALL_MS_MAX) return;
    this.isTargetMet = false;
    for (const frame of stack) console.log(`    ${frame}`);
  }

  async trigger(first: number, count: number): Promise<void> {
    const client = new Client(this.#member.url, CONNECTIONS);
    await client.send(count, (n) => TRIGGERS.opsgenie(String(first + n)));
    await client.close();
  }

  /** Opens alerts, and waits until the receiver has got each of them. */
  async open(count: number): Promise<void> {
    await this.trigger(0, count);
    await this.waitFor(() => this.#receiver.groups.size >= count);
  }

  async read(): Promise<void> {
    for (const route of ['/api/v2/alerts', '/api/v2/alerts/groups', '/metrics'])
      await this.#ask(route);
  }

  /** Waits for the next periodic snapshot. */
  async nextSnapshot(): Promise<void> {
    const snapshots = (): Promise<number> => this.#member.metric('tocsin_snapshot_seconds_count');
    const before = await snapshots();
    await this.waitFor(async () => (await snapshots()) > before);
  }

  async reload(change: Partial<Settings>): Promise<void> {
    this.#settings = { ...this.#settings, ...change };
    const config = configOf(this.#receiver.url, this.#settings);
    await writeFile(path.join(this.#folder, 'tocsin.yml'), config);
    const answer = await fetch(`${this.#member.url}/-/reload`, { method: 'POST' });
    const text = await answer.text();
    if (answer.ok) return;
    if (answer.status !== 503) throw new Error(`the reload was refused: ${text}`);
    // The fold of the reload outlasts the request. A later write is confirmed only after that fold.
    const pool = new Pool(this.#member.url);
    await this.waitFor(() => writeOne(pool));
    await pool.destroy();
  }

  /** Reloads with a change that ends all alerts, and waits until no alert is open. */
  async end(change: Partial<Settings>): Promise<void> {
    await this.reload(change);
    await this.waitFor(async () => (await this.#member.metric('tocsin_intake_open_alerts')) === 0);
  }

  async waitFor(holds: () => boolean | Promise<boolean>): Promise<void> {
    const deadline = Date.now() + PART_MS_MAX;
    while (!(await holds())) {
      if (Date.now() > deadline) throw new Error(`the node has not finished in ${PART_MS_MAX} ms`);
      await pause(500);
    }
  }

  async #ask(route: string): Promise<void> {
    const answer = await fetch(this.#member.url + route);
    if (!answer.ok) throw new Error(`${route} answered ${answer.status}: ${await answer.text()}`);
    await answer.arrayBuffer();
  }
}
