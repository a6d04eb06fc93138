/** Plays the users of a node in real time: the hosts of the fleet, Prometheus, and a person who has the tab Events open. */

import { connect } from 'node:net';
import { MINUTE_MS, SECOND_MS } from '../../src/io/base/lib/time/durations.ts';
import { pause } from '../cluster/process.ts';
import { isLost, jitterSeconds } from '../footprint/jitter.ts';
import { CollectdValues } from '../footprint/values.ts';
import { HIDDEN } from '../history/questions.ts';
import type { RunningNode } from '../history/running-node.ts';

const FLEET_METRICS = ['cpu', 'memory', 'disk'];
const FLEET_INTERVAL_MS = 10 * SECOND_MS;
/** The readings of one interval arrive evenly, in this many writes. */
const FLEET_WRITES = 100;
const POD_ALERT_EVERY_MS = 15 * SECOND_MS;
/** The web interface asks this often whether anything needs attention. */
const POLL_MS = 5 * SECOND_MS;
/** History loads only when the person refreshes it, or chooses another range or tab. The person does so this often. */
const REFRESH_MS = 30 * SECOND_MS;
/** The person reloads the whole page after this many refreshes. */
const REFRESHES_PER_PAGE = 10;
const TIMELINE = `history/timeline?without=${HIDDEN}&limit=5000&newest=true&texts=true&quick=true`;
const HISTORY_QUERIES = [
  `${TIMELINE}&from=-24h`,
  `${TIMELINE}&from=-1h`,
  'history/incidents?from=-30d&limit=50',
  `${TIMELINE}&from=-24h`,
  `${TIMELINE}&from=-1y`,
];

export class Load {
  /** The requests and connections that have failed, each with its reason. */
  readonly failures: string[] = [];
  readings = 0;
  readonly #node: Pick<RunningNode, 'carbonPort' | 'url'>;
  readonly #stopping = new AbortController();

  /** Starts the load. Each of the `series` reports every 10 seconds. */
  constructor(node: Pick<RunningNode, 'carbonPort' | 'url'>, series: number) {
    this.#node = node;
    this.#sendFleet(series);
    void this.#repeat(POD_ALERT_EVERY_MS, (round) => this.#pushPodAlert(round));
    void this.#repeat(POLL_MS, () => this.#request('tocsin/v1/attention'));
    this.#keepHistoryOpen();
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Sends values like collectd's for the fleet of the aged installation. They stay below every threshold. */
  #sendFleet(series: number): void {
    const values = new CollectdValues(series, { isAllWatched: true });
    const { signal } = this.#stopping;
    const socket = connect({ host: '127.0.0.1', port: this.#node.carbonPort, signal });
    socket.on('error', (error) => this.#noteFailure(error));
    void this.#repeat(FLEET_INTERVAL_MS / FLEET_WRITES, (round) => {
      const turn = Math.floor(round / FLEET_WRITES);
      const part = round % FLEET_WRITES;
      const from = Math.floor((part * series) / FLEET_WRITES);
      const to = Math.floor(((part + 1) * series) / FLEET_WRITES);
      const seconds = Math.floor(Date.now() / SECOND_MS);
      let lines = '';
      for (let i = from; i < to; i++) {
        const host = Math.floor(i / FLEET_METRICS.length);
        if (isLost(i, turn)) continue;
        const time = seconds + jitterSeconds(host, turn);
        lines += `fleet.host-${host}.${FLEET_METRICS[i % FLEET_METRICS.length]} ${values.next(i)} ${time}\n`;
        this.readings++;
      }
      socket.write(lines);
    });
  }

  /** Fires an alert for a pod that never returns. The alert ends after two minutes. */
  #pushPodAlert(round: number): Promise<void> {
    const severity = round % 10 === 0 ? 'critical' : 'warning';
    const labels = { alertname: 'PodCrashLooping', pod: `api-${round}`, team: 'search', severity };
    return this.#request('api/v2/alerts', {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify([{ labels, endsAt: new Date(Date.now() + 2 * MINUTE_MS) }]),
    });
  }

  #keepHistoryOpen(): void {
    let page = new AbortController();
    void this.#repeat(REFRESH_MS, async (round) => {
      if (round % REFRESHES_PER_PAGE === 0) {
        page.abort();
        page = new AbortController();
        void this.#followEvents(page.signal);
        for (const path of ['', 'tocsin/v1/access', 'tocsin/v1/setup']) await this.#request(path);
      }
      await this.#request(`tocsin/v1/${HISTORY_QUERIES[round % HISTORY_QUERIES.length]}`);
    });
  }

  async #followEvents(signal: AbortSignal): Promise<void> {
    try {
      await this.#request('tocsin/v1/events', { headers: { accept: 'text/event-stream' }, signal });
      throw new Error('the node has ended the event stream');
    } catch (error) {
      if (!signal.aborted) this.#noteFailure(error);
    }
  }

  /** Reads the whole answer, and discards it. Rejects unless the status is a success. */
  async #request(path: string, options?: RequestInit): Promise<void> {
    const response = await fetch(`${this.#node.url}/${path}`, options);
    if (!response.ok) throw new Error(`/${path}: ${response.status} ${await response.text()}`);
    await response.body?.pipeTo(new WritableStream());
  }

  /** Runs `act` at a fixed rate until the load stops. After a slow round, the next rounds catch up. */
  async #repeat(everyMs: number, act: (round: number) => void | Promise<void>): Promise<void> {
    const beganMs = performance.now();
    for (let round = 0; !this.#stopping.signal.aborted; round++) {
      try {
        await act(round);
      } catch (error) {
        this.#noteFailure(error);
      }
      await pause(Math.max(0, beganMs + (round + 1) * everyMs - performance.now()));
    }
  }

  #noteFailure(error: unknown): void {
    if (!this.#stopping.signal.aborted) this.failures.push(String(error));
  }
}
