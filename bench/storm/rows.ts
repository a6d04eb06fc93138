/** Lists the storms that are measured. To add a storm, add a row to {@link STORMS}. */

import { Pool } from 'undici';
import { metricOf } from '../cluster/members.ts';
import { pause, until } from '../cluster/process.ts';
import { inexactMatchers, postSilences, pushAlerts, scaled, type StormAlerts } from './load.ts';
import { breachesAmongNames, learnAll, underLoad, whileNamesArrive } from './names.ts';
import { SLOW_PATH } from './receiver.ts';
import { whileAllSend } from './senders.ts';
import type { StormFigures, System } from './system.ts';

export interface Storm {
  readonly what: string;
  /** What `ms` is, and how long it may take on the reference machine. */
  readonly measures: string;
  readonly msMax: number;
  readonly config: (webhook: string) => string;
  /** Alertmanager has nothing like it. */
  readonly isOursAlone?: true;
  /** The number of members of the Tocsin cluster. The default is three. */
  readonly members?: 1 | 3;
  /** The number of Alertmanagers with which Tocsin is compared. The default is one. */
  readonly alertmanagers?: 3;
  /** Not measured. */
  readonly prepare?: (system: System) => Promise<void>;
  readonly run: (system: System) => Promise<StormFigures>;
}

const GROUP_WAIT_MS = 1_000;
/** After this the benchmark does not wait for the rest. */
const GIVE_UP_MS = 40_000;

const NOTIFIED = 'last accepted push to last webhook, less group_wait';
const PROBED = 'from the reading to the webhook, p99';
const PROBES = 150;

export const STORMS: Readonly<Record<string, Storm>> = {
  'silences-apart': {
    what: '5,000 silences that match nothing, 2,000 alerts in 200 groups',
    measures: NOTIFIED,
    msMax: 1_000,
    config: notifying,
    prepare: ({ urls }) => postSilences(urls, scaled(5_000)),
    run: (system) => notified(system, { count: scaled(2_000), groups: scaled(200) }),
  },
  'silences-inexact': {
    what: 'the same with silences that demand no exact value: !=, !~, .*x.*, (?i), classes',
    measures: NOTIFIED,
    msMax: 1_000,
    config: notifying,
    prepare: ({ urls }) => postSilences(urls, scaled(5_000), inexactMatchers),
    run: (system) => notified(system, { count: scaled(2_000), groups: scaled(200) }),
  },
  silences: {
    what: '1,000 silences, 10,000 alerts in 1,000 groups',
    measures: NOTIFIED,
    msMax: 2_000,
    config: notifying,
    prepare: ({ urls }) => postSilences(urls, scaled(1_000)),
    run: (system) => notified(system, { count: scaled(10_000), groups: scaled(1_000) }),
  },
  inhibition: {
    what: '100 inhibition rules, 10,000 alerts in 1,000 groups',
    measures: NOTIFIED,
    msMax: 2_000,
    config: (webhook) => notifying(webhook) + inhibitRules(100),
    run: (system) => notified(system, { count: scaled(10_000), groups: scaled(1_000) }),
  },
  groups: {
    what: '10,000 groups fire at once on one node',
    measures: NOTIFIED,
    msMax: 4_000,
    members: 1,
    config: notifying,
    run: (system) => notified(system, { count: scaled(10_000), groups: scaled(10_000) }),
  },
  'groups-three': {
    what: '10,000 groups fire at once on three members, each of which gets every alert',
    measures: NOTIFIED,
    msMax: 8_000,
    alertmanagers: 3,
    config: notifying,
    run: (system) =>
      notified(system, { count: scaled(10_000), groups: scaled(10_000), isToAll: true }),
  },
  'slow-receiver': {
    what: '10,000 groups fire at once on one node, and 1,000 more for a receiver that takes 5 s',
    measures: `${NOTIFIED} of the fast receiver`,
    msMax: 4_400,
    members: 1,
    config: (webhook) => `
route:
  receiver: team
  group_by: [alertname]
  group_wait: 1s
  group_interval: 5m
  routes: [{receiver: slow, matchers: ['severity="critical"']}]
receivers:
  - {name: team, webhook_configs: [{url: '${webhook}'}]}
  - {name: slow, webhook_configs: [{url: '${webhook}${SLOW_PATH}'}]}
`,
    // One alert in ten is critical.
    run: (system) =>
      notified(system, { count: scaled(11_000), groups: scaled(11_000) }, scaled(9_900)),
  },
  regroup: {
    what: 'reload with another group_by, 100,000 alerts',
    measures: 'reload',
    msMax: 5_000,
    config: () => silent('alertname'),
    prepare: async ({ urls }) => {
      await pushAlerts(urls, { count: scaled(100_000), groups: scaled(1_000) });
    },
    run: (system) => reloaded(system, silent('service')),
  },
  checks: {
    what: 'reload with 10,000 checks',
    measures: 'reload',
    msMax: 10_000,
    isOursAlone: true,
    config: probed,
    run: (system) => reloaded(system, probed(system.receiver.url, scaled(10_000))),
  },
  missing: {
    what: 'reload with a `missing` check for 300,000 series',
    measures: 'reload',
    msMax: 10_000,
    isOursAlone: true,
    members: 1,
    config: () => silent('alertname'),
    prepare: (system) => learnAll(system, scaled(300_000)),
    run: (system) =>
      reloaded(
        system,
        `${silent('alertname')}checks: [{name: Gone, series: 'dc.*.cpu.*', missing: 1h}]`,
      ),
  },
  reads: {
    what: '8 × GET /api/v2/alerts at once, 100,000 alerts',
    measures: 'the slowest of them',
    msMax: 10_000,
    config: () => silent('alertname'),
    prepare: async ({ urls }) => {
      await pushAlerts(urls, { count: scaled(100_000), groups: scaled(1_000) });
    },
    run: ({ urls: [url = ''] }) => readAtOnce(url, 8, scaled(100_000)),
  },
  'one-group': {
    what: 'a snapshot while a notification about 100,000 alerts is owed',
    measures: 'until the snapshot is taken',
    msMax: GIVE_UP_MS,
    isOursAlone: true,
    members: 1,
    config: () => silent('alertname'),
    prepare: async ({ urls }) => {
      await pushAlerts(urls, { count: scaled(100_000), groups: 1 });
    },
    run: snapshotWhileOwed,
  },
  senders: {
    what: '500 carbon connections send 100,000 new names at once, and then 1,500,000 readings',
    measures: 'until all are applied',
    msMax: GIVE_UP_MS,
    isOursAlone: true,
    config: probed,
    run: (system) => whileAllSend(system, 500),
  },
  names: {
    what: '150 readings fire on one node, while new names of series arrive as fast as they are learnt',
    measures: PROBED,
    msMax: 100,
    isOursAlone: true,
    members: 1,
    config: probed,
    run: (system) => whileNamesArrive(system, PROBES),
  },
  readings: {
    what: '150 readings fire among 800,000 a second, 1,001 checks',
    measures: PROBED,
    msMax: 1_000,
    isOursAlone: true,
    config: probed,
    run: (system) => underLoad(system, PROBES, () => bulkReadings(system)),
  },
  'readings-few': {
    what: 'the same with 7 notifications a second in place of 33',
    measures: PROBED,
    msMax: 1_000,
    isOursAlone: true,
    config: probed,
    run: (system) => underLoad(system, PROBES, () => bulkReadings(system), 140),
  },
  'readings-names': {
    what: '150 readings fire among 800,000 a second, while 100,000 new names are learnt',
    measures: PROBED,
    msMax: 1_000,
    isOursAlone: true,
    config: probed,
    prepare: bulkReadings,
    run: (system) => whileNamesArrive(system, PROBES, scaled(100_000)),
  },
  breach: {
    what: 'new series breach and alerts are pushed among 800,000 readings a second, while 100,000 names are learnt',
    measures: 'from the first reading to the webhook, p99',
    msMax: 1_000,
    isOursAlone: true,
    config: probed,
    prepare: bulkReadings,
    run: (system) => breachesAmongNames(system, scaled(100_000)),
  },
  'readings-single': {
    what: 'as readings-names on one node, which shares the cores with no other member',
    measures: PROBED,
    msMax: 100,
    isOursAlone: true,
    members: 1,
    config: probed,
    prepare: bulkReadings,
    run: (system) => whileNamesArrive(system, PROBES, scaled(100_000)),
  },
};

function bulkReadings({ sendReadings }: System): Promise<void> {
  return sendReadings(scaled(100_000), scaled(800_000));
}

/** Only probes fire. One of a hundred other readings begins or ends a breach. */
function probed(webhook: string, checks = 1_001): string {
  const others = Array.from(
    { length: checks - 2 },
    (_, n) => `  - {name: Host${n}, series: 'dc.host${n}.cpu.*', above: 100}`,
  );
  return `
route: {receiver: team, group_by: [series], group_wait: 0s, group_interval: 5m}
receivers: [{name: team, webhook_configs: [{url: '${webhook}'}]}]
checks:
  - {name: Probe, series: 'probe.*', above: 100}
  - {name: Busy, series: 'servers.*.cpu.*', above: 90, for: 1h}
${others.join('\n')}
`;
}

export function notifying(webhook: string): string {
  return `
route: {receiver: team, group_by: [alertname], group_wait: 1s, group_interval: 5m}
receivers: [{name: team, webhook_configs: [{url: '${webhook}'}]}]
`;
}

/** Nobody is notified: only the groups themselves cost time. */
function silent(groupBy: string): string {
  return `
route: {receiver: nobody, group_by: [${groupBy}], group_wait: 30s, group_interval: 5m}
receivers: [{name: nobody}]
`;
}

/** All have sources and targets, and no target has its source on the same instance. */
function inhibitRules(count: number): string {
  const rules = Array.from({ length: count }, (_, n) => {
    const [source, target] = ['critical', 'warning'].map(
      (severity) => `['severity="${severity}"', 'service="service-${n}"']`,
    );
    return `  - {source_matchers: ${source}, target_matchers: ${target}, equal: [instance]}`;
  });
  return `inhibit_rules:\n${rules.join('\n')}\n`;
}

async function notified(
  { urls, receiver }: System,
  alerts: StormAlerts,
  groups = alerts.groups,
): Promise<StormFigures> {
  const acceptedAtMs = await pushAlerts(urls, alerts);
  const isDone = (): boolean => receiver.groups.size >= groups;
  while (!isDone() && performance.now() < acceptedAtMs + GIVE_UP_MS) await pause(10);
  const ms = Math.max(0, receiver.lastAt() - acceptedAtMs - GROUP_WAIT_MS);
  return { ms: isDone() ? ms : Infinity, done: receiver.groups.size, of: groups };
}

async function reloaded({ reload }: System, config: string): Promise<StormFigures> {
  const startedAtMs = performance.now();
  await reload(config);
  const ms = performance.now() - startedAtMs;
  // Members apply it one after the other.
  await pause(3_000);
  return { ms, done: 1, of: 1 };
}

/** The receiver refuses connections, and readings make a snapshot due. */
async function snapshotWhileOwed({
  reload,
  sendReadings,
  urls: [url = ''],
}: System): Promise<StormFigures> {
  const startedAtMs = performance.now();
  await reload(notifying('http://127.0.0.1:1/').replace('[alertname]', '[]'));
  await until(async () => (await metricOf(url, 'tocsin_delivery_owed')) > 0);
  const snapshots = (): Promise<number> => metricOf(url, 'tocsin_snapshot_seconds_count');
  // The first one may have begun before the decision.
  const wanted = (await snapshots()) + 2;
  await sendReadings(1_000, 1_000_000);
  while ((await snapshots()) < wanted) await pause(250);
  return { ms: performance.now() - startedAtMs, done: 1, of: 1 };
}

async function readAtOnce(url: string, readers: number, alerts: number): Promise<StormFigures> {
  const pool = new Pool(url, { connections: readers });
  const startedAtMs = performance.now();
  const lengths = await Promise.all(
    Array.from({ length: readers }, async () => {
      for (;;) {
        const answer = await pool.request({ path: '/api/v2/alerts', method: 'GET' });
        let bytes = 0;
        for await (const chunk of answer.body) bytes += (chunk as Buffer).length;
        if (answer.statusCode === 200) return bytes;
        // One address may not take all places for requests that read: the last of them wait.
        if (answer.statusCode !== 503) return 0;
      }
    }),
  );
  const ms = performance.now() - startedAtMs;
  await pool.destroy();
  // Every alert takes over 300 bytes.
  const done = lengths.filter((bytes) => bytes > alerts * 300).length;
  return { ms, done, of: readers };
}
