/**
 * Compares the processor time of an event with the processor time of a pushed alert in a request of its own.
 *
 * Two nodes have the same configuration, so both alerts take the same route and get a group of their own. The pushed
 * alert has the labels and annotations that the event gives. The nodes take turns, so that a change in the speed of the
 * machine affects them alike. Each figure is the median of these turns.
 *
 * With `--release=COMMIT`, the second node runs that release, and both nodes get the same events, and then the same pushes.
 */

import { Cluster } from '../cluster/members.ts';
import { inScratch, percentile } from '../cluster/process.ts';
import { BUNDLED_MAIN, programToMeasure, REGRESSION_MAX } from '../cluster/program.ts';
import { usageOf } from '../push/requests.ts';
import { Client, JSON_HEADERS, KEY, TRIGGERS, type Request } from './senders.ts';

const RATIO_MAX = { toPush: 1.2, toRelease: REGRESSION_MAX };
/** A single tool uses one connection. Many connections share their log entries, so the event's own work counts more. */
const CONNECTIONS = [1, 24];
const MEASURED_TURNS = 7;
/** Turns that are not measured, in which V8 compiles and the heaps grow. */
const WARM_UP_TURNS = 5;
const PHASES = ['new', 'repeated'] as const;
/** The id of the alert from which the pushed alerts are copied. */
const PATTERN_ID = 'PATTERN';
const HOUR_MS = 3_600_000;

/** No group is decided during the run, because decisions would add the same time to both sides. */
const CONFIG = `
route: {receiver: nobody, group_by: [intake, intake_id], group_wait: 1h}
receivers: [{name: nobody}]
intakes: [{name: zabbix, key: ${KEY}, max_open: 1000000}]
`;

type Format = keyof typeof TRIGGERS | 'push';

interface Side {
  readonly cluster: Cluster;
  readonly client: Client;
  readonly requestOf: (id: string, round: number) => Request;
}

/** Prints a table with a JSON line for each of its rows. Returns whether all ratios meet the target. */
export async function compareCosts(requestsPerTurn: number, toRelease: boolean): Promise<boolean> {
  console.log(
    `FORMAT     CONNECTIONS  PHASE     ${toRelease ? 'OWN US    RELEASE US' : 'EVENT US  PUSHED US '} RATIO`,
  );
  const other = await programToMeasure();
  const formats: readonly Format[] = ['pagerduty', 'opsgenie', 'push'];
  let isMet = true;
  for (const format of formats.filter((each) => toRelease || each !== 'push')) {
    for (const connections of CONNECTIONS) {
      const traffic = { format, connections, count: requestsPerTurn, toRelease };
      const turns = await withNode(BUNDLED_MAIN, (first) =>
        withNode(other, (second) => takeTurns([first, second], traffic)),
      );
      for (const phase of PHASES) {
        const medianOf = (figure: (turn: Turn) => number): number =>
          percentile(turns[phase].map(figure), 0.5);
        const eventUs = medianOf(([us]) => us);
        const pushedUs = medianOf(([, us]) => us);
        const ratio = medianOf(([event, pushed]) => event / pushed);
        const names = format.padEnd(11) + `${connections}`.padEnd(13) + phase.padEnd(10);
        const times = eventUs.toFixed(0).padEnd(10) + pushedUs.toFixed(0).padEnd(11);
        console.log(`${names}${times}${ratio.toFixed(2)}`);
        const cost = { format, connections, phase, eventUs, pushedUs, ratio };
        console.log(JSON.stringify({ bench: 'intakes', toRelease, cost }));
        isMet &&= ratio <= RATIO_MAX[toRelease ? 'toRelease' : 'toPush'];
      }
    }
  }
  return isMet;
}

/** The processor time of one request, in microseconds. */
type Turn = readonly [eventUs: number, pushedUs: number];

interface Traffic {
  readonly format: Format;
  readonly connections: number;
  readonly count: number;
  readonly toRelease: boolean;
}

async function takeTurns(
  [first, second]: readonly [Cluster, Cluster],
  { connections, count, format, toRelease }: Traffic,
): Promise<Record<(typeof PHASES)[number], readonly Turn[]>> {
  const sideOf = (cluster: Cluster, requestOf: Side['requestOf']): Side => ({
    cluster,
    client: new Client(urlOf(cluster), connections),
    requestOf,
  });
  const events = sideOf(first, TRIGGERS[format === 'push' ? 'pagerduty' : format]);
  const pushOf = await pushesLike(events);
  const own = format === 'push' ? { ...events, requestOf: pushOf } : events;
  const other = sideOf(second, toRelease ? own.requestOf : pushOf);
  const turns = { new: [] as Turn[], repeated: [] as Turn[] };
  for (let turn = 0; turn < WARM_UP_TURNS + MEASURED_TURNS; turn++) {
    for (const [round, phase] of PHASES.entries()) {
      const measure = async ({ client, cluster, requestOf }: Side): Promise<number> => {
        const before = usageOf(cluster.members).ms;
        await client.send(count, (n) => requestOf(String(turn * count + n), round));
        return ((usageOf(cluster.members).ms - before) * 1_000) / count;
      };
      const times = [await measure(own), await measure(other)] as const;
      if (turn >= WARM_UP_TURNS) turns[phase].push(times);
    }
  }
  await Promise.all([own.client.close(), other.client.close()]);
  return turns;
}

/** Returns a function that builds the push of the alert that an event gives. A repeat has a later end, as in Prometheus. */
async function pushesLike({ client, cluster, requestOf }: Side): Promise<Side['requestOf']> {
  await client.send(1, () => requestOf(PATTERN_ID, 0));
  const answer = await fetch(`${urlOf(cluster)}/api/v2/alerts`);
  const [alert] = (await answer.json()) as readonly Readonly<Record<string, unknown>>[];
  if (alert === undefined) throw new Error('an event has opened no alert');
  const { annotations, generatorURL, labels, startsAt } = alert;
  const bodies = PHASES.map((_, round) => {
    const endsAt = new Date(Date.now() + (round + 1) * HOUR_MS).toISOString();
    return JSON.stringify([{ annotations, endsAt, startsAt, generatorURL, labels }]);
  });
  return (id, round) => {
    const body = bodies[round]?.replaceAll(PATTERN_ID, id) ?? '';
    return { path: '/api/v2/alerts', headers: JSON_HEADERS, body };
  };
}

function urlOf({ members }: Cluster): string {
  return members[0]?.url ?? '';
}

function withNode<Result>(
  main: string,
  use: (cluster: Cluster) => Promise<Result>,
): Promise<Result> {
  return inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, CONFIG, [], 1, main);
    try {
      return await use(cluster);
    } finally {
      await cluster.stop();
    }
  });
}
