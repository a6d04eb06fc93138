/**
 * Compares the processor time of acknowledging a storm with and without `ack_hold`.
 *
 * One node has two policies, which differ only in `ack_hold`. Each storm has 10,000 alerts of an intake in one group. The
 * policies take turns, so that a change in the speed of the machine affects them alike.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '../cluster/members.ts';
import { inScratch, percentile } from '../cluster/process.ts';
import { usageOf } from '../push/requests.ts';
import { Client, JSON_HEADERS, KEY } from './senders.ts';

const RATIO_MAX = 1.5;
const ALERTS = 10_000;
const ALERTS_PER_REQUEST = 500;
const MEASURED_TURNS = 5;
/** The node gets this long to finish the work that follows a request, such as a snapshot. */
const SETTLE_MS = 1_000;

/** Each turn has its own intakes, because an acknowledgement begins holds only in a group that has none. */
const TURNS = Array.from(
  { length: 1 + MEASURED_TURNS },
  (_, turn) => [`held${turn}`, `plain${turn}`] as const,
);

function intakeOf(name: string): string {
  const route = `{escalation: ${name.replace(/\d+$/, '')}, group_by: [intake], group_wait: 1h}`;
  return `{name: ${name}, key: ${KEY}${name}, routes: [${route}]}`;
}

/** No group is decided during the run, because decisions would add the same time to both sides. */
const CONFIG = `
route: {receiver: nobody}
receivers: [{name: nobody}]
escalations:
  - {name: held, ack_hold: 1h, steps: [{notify: [nobody]}]}
  - {name: plain, steps: [{notify: [nobody]}]}
intakes: [${TURNS.flat().map(intakeOf).join(', ')}]
`;

/** Prints the medians of the turns. Returns whether the ratio meets the target. */
export function compareAcks(): Promise<boolean> {
  return inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, CONFIG, [], 1);
    const client = new Client(cluster.members[0]?.url ?? '', 1);
    try {
      const turns: (readonly [heldMs: number, plainMs: number])[] = [];
      for (const [held, plain] of TURNS)
        turns.push([await costOf(cluster, client, held), await costOf(cluster, client, plain)]);
      // In the first turn V8 compiles.
      const medianOf = (figure: (held: number, plain: number) => number): number =>
        percentile(
          turns.slice(1).map((turn) => figure(...turn)),
          0.5,
        );
      const heldMs = medianOf((held) => held);
      const plainMs = medianOf((_, plain) => plain);
      const ratio = medianOf((held, plain) => held / plain);
      console.log('ALERTS  WITH ACK_HOLD MS  WITHOUT MS  RATIO');
      const times = heldMs.toFixed(0).padEnd(18) + plainMs.toFixed(0).padEnd(12);
      console.log(`${`${ALERTS}`.padEnd(8)}${times}${ratio.toFixed(2)}`);
      console.log(JSON.stringify({ bench: 'intakes', acks: { heldMs, plainMs, ratio } }));
      return ratio <= RATIO_MAX;
    } finally {
      await client.close();
      await cluster.stop();
    }
  });
}

/** Opens the alerts of an intake, and returns the processor time of acknowledging them by a filter, in milliseconds. */
async function costOf(cluster: Cluster, client: Client, intake: string): Promise<number> {
  const requestOf = (path: string, body: object) => ({
    path,
    headers: JSON_HEADERS,
    body: JSON.stringify(body),
  });
  const sendAll = (status: string): Promise<void> =>
    client.send(ALERTS / ALERTS_PER_REQUEST, (n) => {
      const alerts = Array.from({ length: ALERTS_PER_REQUEST }, (_, i) => {
        return { status, labels: { host: `web-${n}-${i}` } };
      });
      return requestOf(`/in/webhook/${KEY}${intake}`, { alerts });
    });
  await sendAll('firing');
  await sleep(SETTLE_MS);
  const before = usageOf(cluster.members).ms;
  await client.send(1, () =>
    requestOf('/tocsin/v1/acks', { filter: `{intake="${intake}"}`, author: 'ana' }),
  );
  const costMs = usageOf(cluster.members).ms - before;
  await sendAll('resolved');
  return costMs;
}
