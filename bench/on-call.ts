/**
 * `npm run bench -- on-call [--groups=10000] [--wait=25] [--chat]` makes many groups escalate at once, on three members with
 * 1,000 people and 200 schedules.
 *
 * It measures how late the second step of each group is decided, and how late its message arrives. The run fails if a
 * step is lost, repeated or decided over 1 s late, if a stall exceeds 100 ms, or if there is an election.
 *
 * It then measures one acknowledgement in a small and in a large group: see `on-call/acks.ts`. Last, it acknowledges a
 * large incident: see `on-call/incident.ts`. `--only=steps`, `--only=acks` or `--only=incident` runs one of the three parts.
 *
 * `--release=COMMIT` measures that release in place of this checkout.
 *
 * With `--chat`, 100 more groups have a message with buttons in Slack, and each is acknowledged while the second steps
 * fall due. The run then also fails if a reply takes over 1 s, or if an edit exceeds the rate that Slack allows.
 */

import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { SlackMock } from '../test/io/daemon/answers/chat/slack-mock.ts';
import { Cluster } from './cluster/members.ts';
import { pressAll, type PressFigures } from './cluster/presses.ts';
import { cpuSeconds, inScratch, percentile, until } from './cluster/process.ts';
import { programToMeasure } from './cluster/program.ts';
import { onThisMachine } from './cluster/yardstick.ts';
import { compareAcks } from './on-call/acks.ts';
import { measureIncident } from './on-call/incident.ts';
import { stallsSince } from './storm/stalls.ts';

const { values: flags } = parseArgs({
  options: {
    groups: { type: 'string', default: '10000' },
    wait: { type: 'string', default: '25' },
    only: { type: 'string' },
    chat: { type: 'boolean', default: false },
  },
  strict: false,
});
const GROUPS = Number(flags.groups);
const WAIT_MS = 1_000 * Number(flags.wait);
const LAST_WAIT_MS = 3_600_000;
const PEOPLE = 1_000;
const SCHEDULES = 200;
const ZONES = ['Europe/Berlin', 'America/New_York', 'Asia/Kolkata', 'Australia/Sydney'];
const ALERTS_PER_PUSH = 500;
const LATE_MS_MAX = onThisMachine(1_000);
const STALL_MS_MAX = onThisMachine(100);
const CHAT_GROUPS = 100;
const REPLY_MS_MAX = onThisMachine(1_000);

const slack = flags.chat === true ? await new SlackMock().start() : undefined;
if (slack !== undefined) slack.postsPerMinute = CHAT_GROUPS;

interface About {
  readonly groupLabels: { readonly alertname: string };
}

/** By step, when the message of each group arrived. */
const arrivals = [new Map<string, number>(), new Map<string, number>()] as const;
let repeated = 0;

async function listen(): Promise<string> {
  const server = http.createServer((request, response) => {
    void json(request).then((body) => {
      const { groupLabels, tocsin } = body as About & { tocsin: { step: number } };
      const ofStep = arrivals[tocsin.step - 1];
      if (ofStep?.has(groupLabels.alertname) === false)
        ofStep.set(groupLabels.alertname, Date.now());
      else repeated++;
      response.end();
    });
  });
  await once(server.listen({ host: '127.0.0.1', port: 0, backlog: 4_096 }).unref(), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

function configuration(url: string): string {
  const items = (count: number, item: (i: number) => string): string =>
    Array.from({ length: count }, (_, i) => `\n  - {${item(i)}}`).join('');
  const size = PEOPLE / SCHEDULES;
  const team = (i: number): string =>
    Array.from({ length: size }, (_, k) => `p${i * size + k}`).join(', ');
  const rotation = (i: number): string =>
    `{people: [${team(i)}], start: 2020-01-06T09:00, shift: 1w}`;
  const steps = (i: number): string =>
    `{notify: [s${i}], wait: ${WAIT_MS}ms}, {notify: [s${(i + 1) % SCHEDULES}], wait: ${LAST_WAIT_MS}ms}`;
  const chat = slack === undefined ? '' : `, slack_configs: [{${slack.keys()}}]`;
  return `receivers: [{name: nobody}, {name: chat${chat}}]
people:${items(PEOPLE, (i) => `name: p${i}, webhook_configs: [{url: '${url}'}]`)}
schedules:${items(SCHEDULES, (i) => `name: s${i}, location: ${ZONES[i % ZONES.length]}, rotations: [${rotation(i)}]`)}
escalations:${items(SCHEDULES, (i) => `name: e${i}, steps: [${steps(i)}]`)}
route:
  receiver: nobody
  group_by: [alertname]
  group_wait: 1s
  routes:${items(SCHEDULES, (i) => `matchers: ['team="t${i}"'], escalation: e${i}`)}
  - {matchers: ['team="chat"'], receiver: chat}
`;
}

async function push(url: string, count: number, labelsOf: (i: number) => object): Promise<void> {
  for (let first = 0; first < count; first += ALERTS_PER_PUSH) {
    const alerts = Array.from({ length: Math.min(ALERTS_PER_PUSH, count - first) }, (_, i) => ({
      labels: labelsOf(first + i),
    }));
    const answer = await fetch(`${url}/api/v2/alerts`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(alerts),
    });
    if (!answer.ok) throw new Error(`a push got ${answer.status}: ${await answer.text()}`);
  }
}

/** Presses the buttons in Slack between the first and the last of these times. */
async function pressDuring(times: readonly number[]): Promise<PressFigures | undefined> {
  if (slack === undefined) return undefined;
  const from = Math.min(...times);
  const to = Math.max(...times);
  await until(() => Date.now() >= from);
  return pressAll(slack, slack.messages, Math.max(0, to - Date.now()));
}

/** Waits until all groups have sent a step; returns by group when the next one is due. */
async function afterStep(url: string, step: 1 | 2): Promise<ReadonlyMap<string, number>> {
  const giveUpAt = Date.now() + WAIT_MS + 15_000;
  await until(() => arrivals[step - 1]?.size === GROUPS || Date.now() > giveUpAt);
  const answer = await fetch(`${url}/tocsin/v1/escalations`);
  const running = (await answer.json()) as readonly (About & { step: number; nextAt: string })[];
  return new Map(
    running
      .filter((each) => each.step === step)
      .map(({ groupLabels, nextAt }) => [groupLabels.alertname, Date.parse(nextAt)]),
  );
}

async function measure(cluster: Cluster, notes: string): Promise<void> {
  const { child, url } = await cluster.leader();
  const term = async (): Promise<number> =>
    Math.max(...(await cluster.metrics('tocsin_raft_term')));
  const termBefore = await term();
  const startedAt = Date.now();
  if (slack !== undefined) {
    await push(url, CHAT_GROUPS, (i) => ({ alertname: `c${i}`, team: 'chat' }));
    await slack.until(() => slack.messages.length === CHAT_GROUPS);
  }
  await push(url, GROUPS, (i) => ({ alertname: `a${i}`, team: `t${i % SCHEDULES}` }));
  const due = await afterStep(url, 1);
  const cpuBefore = cpuSeconds(child);
  const [next, pressed] = await Promise.all([afterStep(url, 2), pressDuring([...due.values()])]);
  const lateness = (at: (group: string) => number | undefined): readonly number[] =>
    [...due].map(([group, dueAt]) => (at(group) ?? Infinity) - dueAt);
  // The last wait counts from the decision.
  const decided = lateness((group) => (next.get(group) ?? Infinity) - LAST_WAIT_MS);
  const arrived = lateness((group) => arrivals[1].get(group));
  const { longestMs, stack } = stallsSince(notes, startedAt);
  const figures = {
    groups: due.size,
    dueWithinMs: Math.max(...due.values()) - Math.min(...due.values()),
    decidedP50Ms: percentile(decided, 0.5),
    decidedMaxMs: Math.max(...decided),
    arrivedP50Ms: percentile(arrived, 0.5),
    arrivedMaxMs: Math.max(...arrived),
    leaderCpuMs: Math.round(1_000 * (cpuSeconds(child) - cpuBefore)),
    lost: GROUPS - arrivals[1].size,
    repeated,
    stallMs: Math.round(longestMs),
    elections: (await term()) - termBefore,
    ...pressed,
  };
  for (const [name, value] of Object.entries(figures)) console.log(name.padEnd(14), value);
  console.log(JSON.stringify({ bench: 'on-call', ...figures }));
  if (longestMs > STALL_MS_MAX) console.log('in the longest stall:', ...stack);
  const faults =
    GROUPS - due.size + figures.lost + repeated + figures.elections + (pressed?.limited ?? 0);
  const isSlow = (pressed?.replyMaxMs ?? 0) > REPLY_MS_MAX;
  if (faults > 0 || isSlow || figures.decidedMaxMs > LATE_MS_MAX || longestMs > STALL_MS_MAX)
    process.exitCode = 1;
}

async function measureSteps(main: string, folder: string): Promise<void> {
  const notes = path.join(folder, 'stalls');
  await mkdir(notes);
  process.env['TOCSIN_BENCH_WATCH'] = notes;
  const watch = pathToFileURL(path.resolve('dist-bench/bench/storm/watch.js')).href;
  const cluster = await Cluster.start(
    folder,
    configuration(await listen()),
    [`--import=${watch}`],
    3,
    main,
  );
  try {
    await measure(cluster, notes);
  } finally {
    await cluster.stop();
  }
}

const main = await programToMeasure();
const runs = (part: string): boolean => (flags.only ?? part) === part;
try {
  if (runs('steps')) await inScratch((folder) => measureSteps(main, folder));
} finally {
  slack?.stop();
}
if (runs('acks') && !(await compareAcks(main))) process.exitCode = 1;
if (runs('incident') && !(await measureIncident(main))) process.exitCode = 1;
