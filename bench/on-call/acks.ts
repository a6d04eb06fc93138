/**
 * Compares the processor time of acknowledging one alert in a large group and in a small group.
 *
 * Each size has a node of its own, on which every group has paged two people. A turn acknowledges the oldest alerts of one
 * group singly, then most of the others at once and unmeasured, and then the newest alerts singly. The sizes take turns, so
 * that a change in the speed of the machine affects them alike.
 */

import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, type Member } from '../cluster/members.ts';
import { inScratch, mainThreadMs, percentile, until } from '../cluster/process.ts';

const SMALL = 100;
const LARGE = 10_000;
const RATIO_MAX = 2;
/** A turn measures this many acknowledgements at the start of its group, and as many at the end. */
const ACKS = 45;
const MEASURED_TURNS = 3;
const ALERTS_PER_PUSH = 500;
/** The node gets this long to finish the work that is not measured, such as a snapshot. */
const SETTLE_MS = 1_000;

let pages = 0;

function configuration(url: string): string {
  const step = 'steps: [{notify: [ana, ben], wait: 1h}]';
  return `receivers: [{name: nobody}]
people: [{name: ana, webhook_configs: [{url: '${url}'}]}, {name: ben, webhook_configs: [{url: '${url}'}]}]
escalations: [{name: plain, ack_hold: 0s, ${step}}, {name: held, ack_hold: 1h, ${step}}]
route:
  receiver: nobody
  group_by: [alertname]
  group_wait: 3s
  group_interval: 1h
  routes: [{matchers: ['policy="plain"'], escalation: plain}, {matchers: ['policy="held"'], escalation: held}]
`;
}

async function post(url: string, body: unknown): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  const answer = await fetch(url, { method: 'POST', headers, body: JSON.stringify(body) });
  const text = await answer.text();
  if (!answer.ok) throw new Error(`${url} answered ${answer.status}: ${text}`);
}

/** Fires a new group, and returns the main thread's time for one acknowledgement in it, in milliseconds. */
async function costOf(node: Member, size: number, policy: string, turn: number): Promise<number> {
  const { child, url } = node;
  const alertname = `${policy}${turn}`;
  const pagesBefore = pages;
  const now = Date.now();
  const alerts = Array.from({ length: size }, (_, i) => ({
    labels: { alertname, policy, host: `web-${i}` },
    startsAt: new Date(now - size + i).toISOString(),
    endsAt: new Date(now + 3_600_000).toISOString(),
  }));
  for (let first = 0; first < size; first += ALERTS_PER_PUSH)
    await post(`${url}/api/v2/alerts`, alerts.slice(first, first + ALERTS_PER_PUSH));
  await until(() => pages >= pagesBefore + 2);
  const listing = await fetch(`${url}/api/v2/alerts?filter=alertname="${alertname}"`);
  const fingerprints = ((await listing.json()) as { fingerprint: string; startsAt: string }[])
    .toSorted((a, b) => Date.parse(a.startsAt) - Date.parse(b.startsAt))
    .map(({ fingerprint }) => fingerprint);
  const acknowledge = (named: readonly string[]): Promise<void> =>
    post(`${url}/tocsin/v1/acks`, { alerts: named, author: 'ana' });
  const msOfSingle = async (named: readonly string[]): Promise<number> => {
    await sleep(SETTLE_MS);
    const before = mainThreadMs(child);
    for (const each of named) await acknowledge([each]);
    return mainThreadMs(child) - before;
  };
  const earlyMs = await msOfSingle(fingerprints.slice(0, ACKS));
  await acknowledge(fingerprints.slice(ACKS, -ACKS - 1));
  // The last alert stays open, so that the escalation goes on.
  const lateMs = await msOfSingle(fingerprints.slice(-ACKS - 1, -1));
  return (earlyMs + lateMs) / (2 * ACKS);
}

/** Prints the medians of the turns for one policy. Returns whether their ratio meets the target. */
async function compare(small: Member, large: Member, policy: string): Promise<boolean> {
  const turns: (readonly [smallMs: number, largeMs: number])[] = [];
  for (let turn = 0; turn <= MEASURED_TURNS; turn++)
    turns.push([
      await costOf(small, SMALL, policy, turn),
      await costOf(large, LARGE, policy, turn),
    ]);
  // In the first turn V8 compiles.
  const [smallMs = 0, largeMs = 0] = ([0, 1] as const).map((size) =>
    percentile(
      turns.slice(1).map((turn) => turn[size]),
      0.5,
    ),
  );
  const ratio = largeMs / smallMs;
  console.log(
    `one acknowledgement, policy ${policy}: ${smallMs.toFixed(2)} ms among ${SMALL} alerts, ` +
      `${largeMs.toFixed(2)} ms among ${LARGE}, ratio ${ratio.toFixed(2)}`,
  );
  console.log(JSON.stringify({ bench: 'on-call', acks: { policy, smallMs, largeMs, ratio } }));
  return ratio <= RATIO_MAX;
}

/** Measures the build `main` without and with `ack_hold`. Returns whether both ratios meet the target. */
export async function compareAcks(main: string): Promise<boolean> {
  const server = http.createServer((request, response) => {
    void json(request).then((body) => {
      // A notice of an acknowledgement has no step.
      if ((body as { tocsin?: { step?: number } }).tocsin?.step === 1) pages++;
      response.end();
    });
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const config = configuration(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  const withNode = (use: (node: Member) => Promise<boolean>): Promise<boolean> =>
    inScratch(async (folder) => {
      const cluster = await Cluster.start(folder, config, [], 1, main);
      try {
        return await use(await cluster.leader());
      } finally {
        await cluster.stop();
      }
    });
  const results: boolean[] = [];
  for (const policy of ['plain', 'held'])
    results.push(await withNode((small) => withNode((large) => compare(small, large, policy))));
  return !results.includes(false);
}
