/** Clients of HTTP: alerts pushed by many at once, and single writes whose way to commit is timed. */

import { Pool } from 'undici';
import { pause } from './process.ts';

const ALERTS = 10_240;

export interface Traffic {
  readonly alertsPerRequest: number;
  /** Connections to each server, each with one request in flight. */
  readonly connections: number;
  readonly token?: string;
  /** Each push ends this long after its request was made. Without it, the first push ends in an hour, and each round a minute later. */
  readonly validMs?: number;
}

/** Prometheus repeats an alert once a minute, and sets its end four such intervals ahead. */
export const PROMETHEUS_VALID_MS = 4 * 60_000;

/** Enough to keep a server busy. Prometheus itself uses one connection, and sends at most 256 alerts in a request. */
const BUSY_TRAFFIC: Traffic = { alertsPerRequest: 64, connections: 24 };

const HEADERS = { 'content-type': 'application/json', 'user-agent': 'Prometheus/3.0.0' };

/** An alert as Prometheus sends it: names in order, ten labels and three annotations. */
function alertOf(n: number, endsAt: number): object {
  const host = `web-${n}`;
  return {
    annotations: {
      description:
        `The 99th percentile of the latency of ${host} has been above 500 ms for more than ` +
        '10 minutes, and is now 812 ms.',
      runbook_url: 'https://runbooks.example.com/latency/high',
      summary: `latency of ${host} is high`,
    },
    endsAt: new Date(endsAt + (n % 100)).toISOString(),
    startsAt: new Date(startedAt).toISOString(),
    generatorURL:
      'http://prometheus.example.com:9090/graph?g0.expr=histogram_quantile%280.99%2C+' +
      'rate%28http_request_duration_seconds_bucket%5B5m%5D%29%29+%3E+0.5&g0.tab=1',
    labels: {
      alertname: `HighLatency${n % 100}`,
      cluster: `prod-${n % 7}`,
      container: 'web',
      instance: `${host}.eu-west-1.example.com:9100`,
      job: 'node',
      namespace: 'shop',
      pod: `${host}-7d9f8b6c5-x${n % 97}`,
      region: 'eu-west-1',
      severity: 'page',
      team: 'shop-platform',
    },
  };
}

const startedAt = Date.now();

export interface PushFigures {
  /** Alerts that were not there before, accepted a second. */
  readonly fresh: number;
  /** The same ones again. */
  readonly refreshed: number;
}

/** Pushes alerts over API v2 to all of `urls` at once; an alert counts once all have answered 200. */
export async function measurePushes(urls: readonly string[], ms: number): Promise<PushFigures> {
  const pushes = new Pushes(urls);
  pushes.prepare({ from: 0, count: 2 * ALERTS });
  // The first alerts of a process are pushed while V8 compiles, and cost several times as much.
  await pushes.push({ from: ALERTS, count: ALERTS });
  const freshMs = await timed(() => pushes.push({ from: 0, count: ALERTS }));
  const startedAtMs = performance.now();
  const untilMs = startedAtMs + ms;
  let pushed = 0;
  for (let round = 1; performance.now() < untilMs; round++) {
    pushed += await pushes.push({ from: 0, count: ALERTS, round, untilMs });
  }
  const refreshed = (pushed * 1_000) / (performance.now() - startedAtMs);
  await pushes.close();
  return { fresh: (ALERTS * 1_000) / freshMs, refreshed };
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startedAtMs = performance.now();
  await work();
  return performance.now() - startedAtMs;
}

export interface PushedRange {
  /** The number of the first alert, and how many: whole requests. */
  readonly from: number;
  readonly count: number;
  /** How often they were pushed before. */
  readonly round?: number;
  /** No request begins after this, by `performance.now()`. */
  readonly untilMs?: number;
}

/** Clients that push each numbered alert to all servers at once, as Prometheus does. */
export class Pushes {
  readonly #traffic: Traffic;
  readonly #pools: readonly Pool[];
  /** By the round and the number of the first alert, until they are sent. */
  readonly #bodies = new Map<string, Buffer>();

  constructor(urls: readonly string[], traffic = BUSY_TRAFFIC) {
    this.#traffic = traffic;
    this.#pools = urls.map((url) => new Pool(url, { connections: traffic.connections }));
  }

  /** Makes the requests beforehand, which takes time of the same cores. */
  prepare({ count, from, round = 0 }: PushedRange): void {
    const { alertsPerRequest } = this.#traffic;
    for (let n = from; n < from + count; n += alertsPerRequest) {
      this.#bodies.set(`${round}/${n}`, bodyOf(n, round, this.#traffic));
    }
  }

  /** Pushes each alert, as many requests at a time as there are connections; gives their number. */
  async push({ count, from, round = 0, untilMs = Infinity }: PushedRange): Promise<number> {
    const { alertsPerRequest, connections, token } = this.#traffic;
    let next = from;
    const worker = async (): Promise<void> => {
      while (next < from + count && performance.now() <= untilMs) {
        const key = `${round}/${next}`;
        const body = this.#bodies.get(key) ?? bodyOf(next, round, this.#traffic);
        this.#bodies.delete(key);
        next += alertsPerRequest;
        await Promise.all(this.#pools.map((pool) => post(pool, body, token)));
      }
    };
    await Promise.all(Array.from({ length: connections }, worker));
    return next - from;
  }

  async close(): Promise<void> {
    await Promise.all(this.#pools.map((pool) => pool.destroy()));
  }
}

function bodyOf(first: number, round: number, { alertsPerRequest, validMs }: Traffic): Buffer {
  const endsAt =
    validMs === undefined ? startedAt + 3_600_000 + round * 60_000 : Date.now() + validMs;
  const alerts = Array.from({ length: alertsPerRequest }, (_, i) => alertOf(first + i, endsAt));
  return Buffer.from(JSON.stringify(alerts));
}

async function post(pool: Pool, body: Buffer, token?: string): Promise<void> {
  const answer = await pool.request({
    path: '/api/v2/alerts',
    method: 'POST',
    headers: token === undefined ? HEADERS : { ...HEADERS, authorization: `Bearer ${token}` },
    body,
  });
  await answer.body.dump();
  if (answer.statusCode !== 200) throw new Error(`answered ${answer.statusCode}`);
}

/** Writes one reading and waits for the answer; true when it is committed. */
export async function writeOne(pool: Pool): Promise<boolean> {
  const answer = await pool.request({
    path: '/tocsin/v1/observations',
    method: 'POST',
    body: 'bench.probe 1\n',
  });
  await answer.body.dump();
  return answer.statusCode === 200;
}

/** Between two of these writes: often enough to see, seldom enough not to be a load. */
const PROBE_EVERY_MS = 20;

/** How long single writes take to be committed, in ms; each goes to another member. */
export async function probe(urls: readonly string[], ms: number): Promise<readonly number[]> {
  const pools = urls.map((url) => new Pool(url, { connections: 8 }));
  const tookMs: number[] = [];
  const probes: Promise<void>[] = [];
  const endMs = performance.now() + ms;
  for (let i = 0; performance.now() < endMs; i++) {
    const pool = pools[i % pools.length];
    if (pool === undefined) break;
    const startedAtMs = performance.now();
    probes.push(
      writeOne(pool).then((isCommitted) => {
        if (isCommitted) tookMs.push(performance.now() - startedAtMs);
      }),
    );
    await pause(PROBE_EVERY_MS);
  }
  await Promise.all(probes);
  await Promise.all(pools.map((pool) => pool.destroy()));
  return tookMs;
}
