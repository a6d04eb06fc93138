/**
 * Sends the ordinary load in real time. 2,000 hosts each write 15 readings every 10 seconds. The hosts are spread evenly
 * over time and over the connections. The timestamps have a second of jitter, and one point in a hundred is lost.
 * Prometheus repeats 200 alerts once a minute.
 */

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { MINUTE_MS, SECOND_MS } from '../../src/io/base/lib/time/durations.ts';
import type { Member } from '../cluster/members.ts';
import { pause } from '../cluster/process.ts';
import type { Receiver } from '../storm/receiver.ts';
import { isLost, jitterSeconds } from './jitter.ts';
import { CollectdValues, type ValueOptions } from './values.ts';

export const HOSTS = 2_000;
/** Each host has five series of each kind: with a window, with a plain check, and without a check. */
export const METRICS = ['load', 'cpu', 'net'].flatMap((kind) =>
  [0, 1, 2, 3, 4].map((i) => `${kind}.${i}`),
);
export const INTERVAL_MS = 10 * SECOND_MS;
export const READINGS_PER_SECOND = (HOSTS * METRICS.length * SECOND_MS) / INTERVAL_MS;
/**
 * On every 16th host, one series is above its threshold at every fourth reading, and never fires. So one reading in
 * 1,000 begins a breach.
 */
const HOVERING_EVERY = 16;
const HOVERING_METRIC = METRICS.indexOf('cpu.0');
/** This many rounds with past timestamps fill the windows of five minutes. */
const PAST_ROUNDS = 32;
const ALERTS = 200;
/** A new series fires this often. The period does not divide a second, so the probes meet every phase of a batch. */
const PROBE_EVERY_MS = 7_310;

export function configFor(receiver: Pick<Receiver, 'url'>): string {
  return `
route: {receiver: hook, group_by: ['...'], group_wait: 0s}
receivers: [{name: hook, webhook_configs: [{url: '${receiver.url}'}]}]
checks:
  - {name: HighLoad, series: 'hosts.*.load.*', value: 'avg(series, 5m)', above: 90, for: 5m}
  - {name: HighCpu, series: 'hosts.*.cpu.*', above: 90, for: 5m}
  - {name: Probe, series: 'probes.*', above: 90}
`;
}

/** The values of all hosts. They are like collectd's values, and stay below the thresholds. */
export class HostValues {
  readonly #values: CollectdValues;

  constructor(options?: ValueOptions) {
    this.#values = new CollectdValues(HOSTS * METRICS.length, options);
  }

  /** Returns the next value of each metric of a host. */
  next(host: number, round: number): readonly number[] {
    return METRICS.map((_, i) => {
      const value = this.#values.next(host * METRICS.length + i);
      const isSpike =
        i === HOVERING_METRIC && host % (4 * HOVERING_EVERY) === (round % 4) * HOVERING_EVERY;
      return isSpike ? 95 : value;
    });
  }
}

/** The system that gets the load. */
export interface Destination {
  /** The address of each connection. The hosts take the connections in turn. */
  readonly carbon: readonly string[];
  /** Each of these servers gets all pushed alerts. */
  readonly urls: readonly string[];
  /** The name of a host's series. `metric` is one of {@link METRICS}. */
  seriesName(host: number, metric: string): string;
  /** The name must contain `probes.` and the probe's number. */
  probeName(probe: number): string;
  /** How many readings the system has taken so far. It rejects if the system has dropped any. */
  readings(): Promise<number>;
}

/** Spreads the load over the members of a cluster of Tocsin. By default, each host has its own connection. */
export function toMembers(members: readonly Member[], connections = HOSTS): Destination {
  const memberOf = (connection: number): Member => members[connection % members.length] as Member;
  return {
    carbon: Array.from({ length: connections }, (_, i) => memberOf(i).addresses.carbon),
    urls: members.map(({ url }) => url),
    seriesName: (host, metric) => `hosts.host-${host}.${metric}`,
    probeName: (probe) => `probes.${probe}`,
    async readings() {
      const dropped = await Promise.all(
        members.map((member) => member.metric('tocsin_observations_dropped_total')),
      );
      if (dropped.some((count) => count > 0)) throw new Error('a member has dropped readings');
      const applied = members.map((member) => member.metric('tocsin_observations_applied_total'));
      return Math.min(...(await Promise.all(applied)));
    },
  };
}

export class OrdinaryLoad {
  /** For each probe, the milliseconds from its reading to its webhook. */
  readonly latenciesMs: number[] = [];
  readonly #to: Destination;
  readonly #sockets: Socket[] = [];
  readonly #values = new HostValues();
  /** When the first round after the past rounds is due, by the wall clock and by `performance.now()`. */
  readonly #began = { at: Date.now(), atMs: performance.now() };
  #isStopped = false;
  #probes = 0;
  #hasMajority = true;
  #sent = 0;

  private constructor(to: Destination) {
    this.#to = to;
  }

  /** Resolves when the windows are full, and the load runs. */
  static async start(to: Destination, receiver: Receiver): Promise<OrdinaryLoad> {
    const load = new OrdinaryLoad(to);
    await load.#connect();
    await load.#fillWindows();
    // The hosts catch up on the time that the filling took. A gap would make every window irregular for five minutes.
    void load.#repeat(
      INTERVAL_MS / HOSTS,
      (turn) => load.#write(turn % HOSTS, PAST_ROUNDS + Math.floor(turn / HOSTS)),
      load.#began.atMs,
    );
    void load.#repeat(MINUTE_MS, () => load.#pushAlerts());
    load.#probe(receiver);
    return load;
  }

  /** Runs `lose`, which ends once the member pages alone. The member closes its connections meanwhile, so the hosts reconnect. */
  async loseMajority(lose: () => Promise<void>): Promise<void> {
    this.#hasMajority = false;
    for (const socket of this.#sockets) socket.on('error', () => undefined);
    await lose();
    for (const socket of this.#sockets.splice(0)) socket.destroy();
    await this.#connect();
  }

  /** How many series have been sent in breach so far. Each of them should page. */
  get probes(): number {
    return this.#probes;
  }

  stop(): void {
    this.#isStopped = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  async #connect(): Promise<void> {
    for (const carbon of this.#to.carbon) {
      const socket = connect({ host: '127.0.0.1', port: Number(carbon.split(':')[1]) });
      this.#sockets.push(socket.setNoDelay());
      socket.on('close', () => {
        if (!this.#isStopped && this.#hasMajority)
          throw new Error(`${carbon} has closed a connection; is the machine busy?`);
      });
      await once(socket, 'connect');
    }
  }

  async #fillWindows(): Promise<void> {
    const before = await this.#to.readings();
    for (let round = 0; round < PAST_ROUNDS; round++) {
      for (let host = 0; host < HOSTS; host++) this.#write(host, round);
      while ((await this.#to.readings()) < before + this.#sent) await pause(100);
    }
  }

  /** Writes a host's readings of a round. Their timestamp is within a second of the time at which they are due. */
  #write(host: number, round: number): void {
    const dueAt = this.#began.at + (round - PAST_ROUNDS + host / HOSTS) * INTERVAL_MS;
    const seconds = Math.floor(dueAt / SECOND_MS) + jitterSeconds(host, round);
    let lines = '';
    for (const [i, value] of this.#values.next(host, round).entries()) {
      if (isLost(host * METRICS.length + i, round)) continue;
      lines += `${this.#to.seriesName(host, METRICS[i] as string)} ${value} ${seconds}\n`;
      this.#sent++;
    }
    this.#sockets[host % this.#to.carbon.length]?.write(lines);
  }

  async #pushAlerts(): Promise<void> {
    const endsAt = new Date(Date.now() + 4 * MINUTE_MS);
    const alerts = Array.from({ length: ALERTS }, (_, i) => ({
      labels: { alertname: 'DiskFilling', instance: `host-${i}`, severity: 'warning' },
      annotations: { summary: `The disk of host-${i} will be full within a day` },
      endsAt,
    }));
    const request = { method: 'POST', headers: { 'content-type': 'application/json' } };
    for (const url of this.#to.urls) {
      const answer = await fetch(`${url}/api/v2/alerts`, {
        ...request,
        body: JSON.stringify(alerts),
      });
      if (!answer.ok && this.#hasMajority)
        throw new Error(`a push was refused: ${await answer.text()}`);
    }
  }

  #probe(receiver: Receiver): void {
    const sentAtMs: number[] = [];
    receiver.onGroup = (groupKey) => {
      const probe = Number(/probes\.(\d+)/.exec(groupKey)?.[1]);
      if (probe >= 0) this.latenciesMs.push(performance.now() - (sentAtMs[probe] ?? NaN));
    };
    void this.#repeat(PROBE_EVERY_MS, (probe) => {
      sentAtMs[probe] = performance.now();
      this.#probes++;
      this.#sockets[probe % this.#to.carbon.length]?.write(`${this.#to.probeName(probe)} 99 -1\n`);
    });
  }

  /** Runs `act` at a fixed rate until the load stops. After a late turn, the next turns catch up. */
  async #repeat(
    everyMs: number,
    act: (turn: number) => void | Promise<void>,
    beganMs = performance.now(),
  ): Promise<void> {
    for (let turn = 0; !this.#isStopped; turn++) {
      await act(turn);
      const restMs = beganMs + (turn + 1) * everyMs - performance.now();
      if (restMs > 0) await pause(restMs);
    }
  }
}
