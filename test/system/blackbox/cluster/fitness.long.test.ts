/**
 * A real leader that cannot work: its outgoing connections fail, it has no file descriptors left,
 * or its disk is slow. Another member takes over, and notifications continue.
 */

import { spawn } from 'node:child_process';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { hasTool } from '../../../support/tools.ts';
import {
  command,
  configFile,
  members,
  Receiver,
  scratch,
  start,
  together,
  until,
  type Daemon,
} from '../program.ts';

/** Each member sends through its own proxy, which is the receiver and records what came by it. */
const CONFIG = `
route: { receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1s }
receivers:
  - name: team
    webhook_configs:
      - url: http://receiver.example/hook
        http_config: { proxy_from_environment: true }
`;
const PATIENCE_MS = 120_000;
const PUSH_EVERY_MS = 250;

interface Member {
  readonly daemon: Daemon;
  readonly name: string;
  readonly receiver: Receiver;
}

async function three(): Promise<readonly Member[]> {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const nodes: Member[] = [];
  for (const name of ['n1', 'n2', 'n3']) {
    const receiver = await Receiver.listen();
    const [first] = nodes;
    const flags = first === undefined ? [] : ['--join', first.daemon.addresses.peer];
    const env = { http_proxy: receiver.url, HTTP_PROXY: receiver.url, no_proxy: '', NO_PROXY: '' };
    const daemon = await start({ config, dataDir: path.join(folder, name), name, flags, env });
    nodes.push({ daemon, name, receiver });
  }
  await together(nodes.map(({ daemon }) => daemon));
  return nodes;
}

async function leaderOf(nodes: readonly Member[]): Promise<Member | undefined> {
  for (const { daemon } of nodes) {
    const leader = (await members(daemon)).find(({ role }) => role === 'leader');
    if (leader !== undefined) return nodes.find(({ name }) => name === leader.name);
  }
  return undefined;
}

/** The leader first. */
async function ranked(nodes: readonly Member[]): Promise<readonly [Member, Member, Member]> {
  let leader: Member | undefined;
  await until(async () => (leader = await leaderOf(nodes)) !== undefined);
  const [a, b] = nodes.filter((member) => member !== leader);
  if (leader === undefined || a === undefined || b === undefined) throw new Error('three');
  return [leader, a, b];
}

/** Waits until they name another leader: a member hears of its successor some time after that one has begun. */
async function successorOf(leader: Member, nodes: readonly Member[]): Promise<Member> {
  let successor = leader;
  await until(async () => (successor = (await leaderOf(nodes)) ?? leader) !== leader);
  return successor;
}

/** Pushes alerts through a member until the test ends or stops it. */
function pushing({ daemon }: Member): () => void {
  let count = 0;
  let isOver = false;
  const push = async (): Promise<void> => {
    while (!isOver) {
      const alertname = `A${count++}`;
      await daemon.post('/api/v2/alerts', [{ labels: { alertname } }]).catch(() => undefined);
      await new Promise((resolve) => setTimeout(resolve, PUSH_EVERY_MS));
    }
  };
  void push();
  const stop = (): void => void (isOver = true);
  onTestFinished(stop);
  return stop;
}

async function metric({ daemon }: Member, line: string): Promise<number> {
  const text = await (await fetch(daemon.url('/metrics'))).text();
  return Number(
    text
      .split('\n')
      .find((each) => each.startsWith(line))
      ?.split(' ')
      .at(-1) ?? 'NaN',
  );
}

test(
  'a leader whose outgoing connections fail transfers leadership to a member that can send',
  async () => {
    const nodes = await three();
    const [leader, ...others] = await ranked(nodes);
    const stop = pushing(others[0]);
    await until(() => leader.receiver.notifications.length > 3);
    expect(others.flatMap(({ receiver }) => receiver.notifications)).toEqual([]);

    const cutAtMs = performance.now();
    await leader.receiver.close();
    await until(() => others.some(({ receiver }) => receiver.notifications.length > 0));
    const flowingMs = performance.now() - cutAtMs;

    const successor = await successorOf(leader, nodes);
    expect(successor.receiver.notifications.length).toBeGreaterThan(0);
    expect(await metric(leader, 'tocsin_leadership_transfers_total{reason="receivers"}')).toBe(1);
    console.log(
      `outgoing connections cut: notifications continue after ${Math.round(flowingMs)} ms`,
    );

    // Each member shows it, after five seconds at most, because nodes report it at that interval.
    await until(async () => {
      const seen = `tocsin_member_unreachable_integrations{member="${leader.name}"}`;
      return (await metric(others[0], seen)) === 1 || (await metric(others[1], seen)) === 1;
    });
    expect(await (await fetch(others[0].daemon.url('/status'))).text()).toContain('Fitness');
    stop();
    await until(async () => (await metric(others[0], 'tocsin_notifications{status="owed"}')) === 0);
  },
  PATIENCE_MS,
);

test(
  'when nobody can reach the receiver, leadership stays where it is',
  async () => {
    const nodes = await three();
    const [leader, ...others] = await ranked(nodes);
    pushing(others[0]);
    await until(() => leader.receiver.notifications.length > 3);

    await Promise.all(nodes.map(({ receiver }) => receiver.close()));
    const unreachable = (member: Member): Promise<number> =>
      metric(leader, `tocsin_member_unreachable_integrations{member="${member.name}"}`);
    // The others have tested the receiver, with the same result.
    await until(
      async () => (await unreachable(others[0])) === 1 && (await unreachable(others[1])) === 1,
    );

    expect((await leaderOf(nodes))?.name).toBe(leader.name);
    expect(await metric(leader, 'tocsin_leadership_transfers_total{reason="receivers"}')).toBe(0);
  },
  PATIENCE_MS,
);

const prlimit = hasTool('prlimit') ? '' : ' (skipped: there is no prlimit here)';
test.skipIf(prlimit !== '')(
  `a leader without file descriptors transfers leadership to a member that has some${prlimit}`,
  async () => {
    const nodes = await three();
    const [leader, ...others] = await ranked(nodes);
    pushing(others[0]);
    await until(() => leader.receiver.notifications.length > 3);

    // The limit is below the number of open descriptors, so no other can be opened.
    await command('prlimit', '--pid', String(leader.daemon.process.pid), '--nofile=20:20');
    const cutAtMs = performance.now();
    await until(() => others.some(({ receiver }) => receiver.notifications.length > 0));
    console.log(
      `no descriptors: notifications continue after ${Math.round(performance.now() - cutAtMs)} ms`,
    );

    expect(await successorOf(leader, others)).toBeOneOf(others);
  },
  PATIENCE_MS,
);

const strace = await whyNoStrace();
test.skipIf(strace !== '')(
  `a leader whose syncs take half a second transfers leadership to a member with a fast disk${strace}`,
  async () => {
    const nodes = await three();
    const [leader, ...others] = await ranked(nodes);
    pushing(others[0]);
    await until(() => leader.receiver.notifications.length > 3);

    slowSyncs(leader, 500);
    await until(async () => (await leaderOf(others))?.name !== leader.name);
    await until(() => others.some(({ receiver }) => receiver.notifications.length > 3));

    const reasons = ['disk', 'event loop'].map((reason) =>
      metric(leader, `tocsin_leadership_transfers_total{reason="${reason}"}`),
    );
    // Tracing also delays the process.
    expect((await Promise.all(reasons)).reduce((a, b) => a + b)).toBe(1);
  },
  PATIENCE_MS,
);

function slowSyncs({ daemon }: Member, ms: number): void {
  const delay = `inject=fdatasync:delay_exit=${ms * 1_000}`;
  const args = ['-f', '-qq', '-o', '/dev/null', '-e', 'trace=fdatasync', '-e', delay];
  const child = spawn('strace', [...args, '-p', String(daemon.process.pid)], { stdio: 'ignore' });
  onTestFinished(() => void child.kill('SIGKILL'));
}

/** Why syncs cannot be slowed down here; empty when they can. */
async function whyNoStrace(): Promise<string> {
  if (!hasTool('strace')) return ' (skipped: there is no strace here)';
  const sleeping = spawn('sleep', ['60'], { stdio: 'ignore' });
  try {
    const args = ['-qq', '-o', '/dev/null', '-e', 'trace=none', '-p', String(sleeping.pid)];
    const { code, stderr } = await command('timeout', '0.5', 'strace', ...args);
    return code === 124 ? '' : ` (skipped: strace may not attach here: ${stderr.trim()})`;
  } finally {
    sleeping.kill('SIGKILL');
  }
}
