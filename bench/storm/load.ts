/** Generates a storm through API v2, by sending many alerts or silences as fast as they are accepted. */

import { Pool } from 'undici';

/** Prometheus sends at most 256 in one request, and most requests hold fewer. */
const ALERTS_PER_REQUEST = 64;
const CONNECTIONS = 24;
const JSON_BODY = { 'content-type': 'application/json' };
/** A request that finds no leader is sent again, as Prometheus does. */
const RETRY_MS = 50;

const share = process.argv.find((arg) => arg.startsWith('--share='))?.slice('--share='.length);
/** The size of a storm, as a fraction of its full size. `--share=10` runs a tenth, which suits a busy machine. */
const SHARE = Number(share ?? 100) / 100;

/** As many as a storm of the wanted size has in place of `count`. */
export function scaled(count: number): number {
  return Math.max(1, Math.round(count * SHARE));
}

export interface StormAlerts {
  readonly count: number;
  readonly groups: number;
  /** Each url gets every alert, as from Prometheus; otherwise one of them gets it. */
  readonly isToAll?: true;
}

/** Pushes them to all urls at once; answers when the last one was accepted, in ms of `performance.now`. */
export async function pushAlerts(
  urls: readonly string[],
  { count, groups, isToAll }: StormAlerts,
): Promise<number> {
  const requests = Math.ceil(count / ALERTS_PER_REQUEST);
  const bodyOf = (request: number): object => {
    const first = request * ALERTS_PER_REQUEST;
    const length = Math.min(ALERTS_PER_REQUEST, count - first);
    return Array.from({ length }, (_, i) => alertOf(first + i, groups));
  };
  const targets = isToAll ? urls.map((url) => [url]) : [urls];
  const connections = CONNECTIONS / targets.length;
  await Promise.all(
    targets.map((each) => postAll(each, '/api/v2/alerts', requests, bodyOf, connections)),
  );
  return performance.now();
}

function alertOf(n: number, groups: number): object {
  return {
    labels: {
      alertname: `HighLatency${n % groups}`,
      instance: `web-${n}:9100`,
      job: 'node',
      service: `service-${n % 100}`,
      severity: n % 10 === 0 ? 'critical' : 'warning',
    },
    annotations: {
      summary: `latency of web-${n} is high`,
      runbook: 'https://wiki.example.com/runbooks/latency',
    },
    generatorURL: 'http://prometheus:9090/graph?g0.expr=x',
  };
}

/**
 * Silences that match none of the alerts above, as users and their tools create them: half of them
 * name an alert and an instance, a quarter an alert and an expression, and a quarter has an
 * expression alone.
 */
export async function postSilences(
  urls: readonly string[],
  count: number,
  matchersOf = silenceMatchers,
): Promise<void> {
  const startsAt = new Date().toISOString();
  const endsAt = new Date(Date.now() + 3_600_000).toISOString();
  await postAll(urls, '/api/v2/silences', count, (n) => ({
    matchers: matchersOf(n),
    startsAt,
    endsAt,
    createdBy: 'bench',
    comment: 'storm',
  }));
}

function silenceMatchers(n: number): readonly object[] {
  const alert = matcher('alertname', `HighLatency${n % 100}`, false);
  const gone = matcher('instance', `(gone|left)-${n}[.:].*`, true);
  if (n % 4 === 0) return [gone];
  if (n % 4 === 1) return [gone, alert];
  return [alert, matcher('instance', `gone-${n}:9100`, false)];
}

/** Matchers that match none of the alerts either, and demand no exact value or one that all alerts have. */
export function inexactMatchers(n: number): readonly object[] {
  const shapes = [
    [matcher('instance', `gone-${n}`, false, false), matcher('job', 'node', false, false)],
    [matcher('instance', `.*(web|gone${n})-.*`, true, false)],
    [matcher('instance', `.*-${n}:80.*`, true)],
    [matcher('instance', `(?i)WEB-${n}:80.*`, true)],
    [matcher('instance', `[a-z]+-${n}:[0-8]+`, true)],
    [matcher('job', 'node', false), matcher('instance', `.*${n}x.*`, true)],
  ];
  return shapes[n % shapes.length] ?? [];
}

function matcher(name: string, value: string, isRegex: boolean, isEqual = true): object {
  return { name, value, isRegex, isEqual };
}

async function postAll(
  urls: readonly string[],
  path: string,
  count: number,
  bodyOf: (n: number) => object,
  connections = CONNECTIONS,
): Promise<void> {
  const pools = urls.map((url) => new Pool(url, { connections: connections / urls.length }));
  let next = 0;
  const worker = async (pool: Pool): Promise<void> => {
    while (next < count) {
      const body = JSON.stringify(bodyOf(next++));
      while (!(await post(pool, path, body))) {
        await new Promise((resolve) => {
          setTimeout(resolve, RETRY_MS);
        });
      }
    }
  };
  await Promise.all(
    pools.flatMap((pool) => Array.from({ length: connections / pools.length }, () => worker(pool))),
  );
  await Promise.all(pools.map((pool) => pool.destroy()));
}

async function post(pool: Pool, path: string, body: string): Promise<boolean> {
  const answer = await pool.request({ path, method: 'POST', headers: JSON_BODY, body });
  const text = await answer.body.text();
  if (answer.statusCode === 503 || answer.statusCode === 429) return false;
  if (answer.statusCode !== 200) throw new Error(`${path} answered ${answer.statusCode}: ${text}`);
  return true;
}
