/**
 * Refreshes that are answered from memory, with the real Prometheus at its default resend delay: no alert resolves
 * while members are killed. It prints the share of refreshes that were answered from memory, for each rule interval.
 */

import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { listenOnNewPort } from '../../../support/listen.ts';
import { freePort } from '../../../support/ports.ts';
import { startPrometheus } from '../../../support/servers.ts';
import { hasTool } from '../../../support/tools.ts';
import { inProcess } from '../in-process.ts';
import { until } from '../program.ts';
import { Outage, type Member } from './outage.ts';
import { written } from './sharded.ts';

const INTERVALS = ['15s', '30s', '1m', '5m'];
/** Prometheus evaluates each group at a phase of its own, so the kills meet the pushes at many moments. */
const GROUPS_PER_INTERVAL = 6;
const KILLS = 20;
/** All kills together take longer than the 20 minutes for which a push of the slowest rule is valid. */
const BETWEEN_KILLS_MS = 61_000;
/** How long a kill waits for a refresh that only its victim remembers. */
const RISK_WAIT_MS = 30_000;

const NAMES = INTERVALS.flatMap((interval) =>
  Array.from({ length: GROUPS_PER_INTERVAL }, (_, i) => ({
    interval,
    name: `Every${interval}${i}`,
    to: i % 2 === 0 ? 'all' : 'one',
  })),
);

/** Whether an alert is pushed to all members, or to one member as through a load balancer. */
type Reach = 'all' | 'one';

interface Posted {
  readonly labels: { readonly alertname: string; readonly interval: string; readonly to: Reach };
}

/** One alert of one request that a member has accepted. `number` counts the member's pushes of that alert from 1. */
interface Answered {
  readonly interval: string;
  readonly to: Reach;
  readonly number: number;
  readonly isFromMemory: boolean;
}

async function answeredFromMemory(member: Member): Promise<number> {
  const metrics = await (await fetch(member.url('/metrics'))).text();
  return Number(/^tocsin_alerts_answered_from_memory_total (\d+)$/m.exec(metrics)?.[1]);
}

let lastPush: Promise<unknown> = Promise.resolve();

/** Pushes after all earlier pushes have ended, so that the member's counter tells how this push was answered. */
function pushInTurn(member: Member, alerts: readonly Posted[]) {
  const push = lastPush.then(async () => {
    const before = await answeredFromMemory(member);
    const { status } = await member.post('/api/v2/alerts', alerts);
    return { status, isFromMemory: (await answeredFromMemory(member)) > before };
  });
  lastPush = push.catch(() => undefined);
  return push;
}

/** Starts a proxy that passes the alerts with the reach `to` to a member, and notes how each was answered. Returns its address. */
async function proxyTo(current: () => Member, to: Reach, answered: Answered[]): Promise<string> {
  const pushes = new Map<string, number>();
  const pass = async (alerts: readonly Posted[]): Promise<number> => {
    if (alerts.length === 0) return 200;
    const member = current();
    for (const { labels } of alerts)
      pushes.set(labels.alertname, (pushes.get(labels.alertname) ?? 0) + 1);
    const { isFromMemory, status } = await pushInTurn(member, alerts);
    for (const { alertname, interval } of status === 200 ? alerts.map(({ labels }) => labels) : [])
      answered.push({ interval, to, number: pushes.get(alertname) ?? 0, isFromMemory });
    return status;
  };
  const server = createServer((request, response) => {
    void text(request)
      .then((body) => pass((JSON.parse(body) as Posted[]).filter(({ labels }) => labels.to === to)))
      .catch(() => 502)
      .then((status) => response.writeHead(status).end());
  });
  onTestFinished(() => server.close().closeAllConnections());
  return `127.0.0.1:${await listenOnNewPort(server)}`;
}

function shareOf(answered: readonly Answered[]): string {
  const count = answered.filter(({ isFromMemory }) => isFromMemory).length;
  return `${count} of ${answered.length} (${Math.round((100 * count) / answered.length)} %)`;
}

function printShares(answered: readonly Answered[]): void {
  for (const interval of INTERVALS) {
    const refreshes = answered.filter((each) => each.interval === interval && each.number > 1);
    const later = refreshes.filter(({ number }) => number > 2);
    console.log(
      `rule interval ${interval}: ${shareOf(refreshes)} refreshes were answered from memory, and ${shareOf(later)} after the first repeat`,
    );
  }
}

it.runIf(hasTool('prometheus'))(
  `no alert of Prometheus resolves through ${KILLS} kills`,
  { timeout: 3_600_000 },
  async () => {
    const outage = await Outage.open();
    const { members, receiver } = outage;
    const answered: Answered[] = [];
    const targets: string[] = [];
    for (const i of members.keys())
      targets.push(await proxyTo(() => members[i] as Member, 'all', answered));
    // Some alerts reach only the member that is killed next, so that a kill does lose their remembered ends.
    let next = 0;
    targets.push(await proxyTo(() => members[next] as Member, 'one', answered));
    const groups = NAMES.map(({ interval, name, to }) => ({
      name,
      interval,
      rules: [{ alert: name, expr: 'vector(1)', labels: { interval, to } }],
    }));
    await startPrometheus(
      `127.0.0.1:${await freePort()}`,
      `rule_files: ['${await written(JSON.stringify({ groups }))}']
alerting: {alertmanagers: [{static_configs: [{targets: ${JSON.stringify(targets)}}]}]}`,
      // The default of Prometheus.
      '1m',
    );

    let losses = 0;
    const startedAt = Date.now();
    for (let kill = 0; kill < KILLS; kill++) {
      await sleep(Math.max(0, startedAt + (kill + 1) * BETWEEN_KILLS_MS - Date.now()));
      const seen = answered.length;
      const isAtRisk = ({ isFromMemory, to }: Answered): boolean => isFromMemory && to === 'one';
      const waitsUntil = Date.now() + RISK_WAIT_MS;
      await until(() => answered.slice(seen).some(isAtRisk) || Date.now() > waitsUntil);
      if (answered.slice(seen).some(isAtRisk)) losses++;
      // A long outage extends all alerts, which would hide a loss. So only the last kill takes all members.
      const victims = kill === KILLS - 1 ? [...members] : [members[next] as Member];
      next = (next + 1) % members.length;
      await outage.kill(...victims);
      await outage.bringBack(...victims);
    }
    await sleep(BETWEEN_KILLS_MS / 2);

    printShares(answered);
    console.log(
      `${losses} of ${KILLS} kills came just after a refresh that only their victim remembered`,
    );
    expect(losses).toBeGreaterThan(KILLS / 4);
    expect(receiver.notifications.filter(({ status }) => status !== 'firing')).toEqual([]);
    expect(new Set(outage.pages())).toEqual(new Set(NAMES.map(({ name }) => `firing ${name}`)));
    // An alert that fires again before its group's next flush would leave no trace at the receiver.
    const dataDir = `${outage.folder}/${members[0]?.name}`;
    const { stdout } = await inProcess(
      'replay',
      dataDir,
      '--what',
      'firing,resolved',
      '-o',
      'jsonl',
    );
    expect(stdout.match(/"(?:firing|resolved)"/g)).toEqual(NAMES.map(() => '"firing"'));
    const intervals = answered.filter((each) => each.isFromMemory).map((each) => each.interval);
    // A restart makes a member forget which alerts were repeated, and each member restarts between two pushes of the slowest rule.
    expect(intervals).toEqual(expect.arrayContaining(['15s', '30s']));
  },
);
