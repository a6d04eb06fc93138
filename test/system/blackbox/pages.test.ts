/** What open status pages show of a cluster while its members crash. */

import { describe, expect, it } from 'vitest';
import { EventReader } from '../../support/event-reader.ts';
import {
  configFile,
  isReady,
  leaderOf,
  Receiver,
  scratch,
  start,
  together,
  until,
  type Daemon,
} from './program.ts';

async function cluster(): Promise<readonly Daemon[]> {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const config = await configFile(
    folder,
    `
route: {receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1s}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]
`,
  );
  const member = (name: string, ...flags: readonly string[]): Promise<Daemon> =>
    start({ config, dataDir: `${folder}/${name}`, name, flags });
  const n1 = await member('n1');
  const others = [await member('n2', '--join', n1.addresses.peer)];
  others.push(await member('n3', '--join', n1.addresses.peer));
  await together([n1, ...others]);
  return [n1, ...others];
}

async function push(daemons: readonly Daemon[], alertname: string): Promise<void> {
  for (let i = 0; ; i++) {
    const answer = await daemons[i % daemons.length]
      ?.post('/api/v2/alerts', [{ labels: { alertname } }])
      .catch(() => undefined);
    if (answer?.status === 200) return;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

/**
 * Reads the stream until it has reported each of `wanted` as firing; returns all alerts that it
 * reported.
 */
async function firingUntil(
  page: EventReader,
  wanted: string,
): Promise<{ readonly names: readonly string[]; readonly index: number }> {
  const names: string[] = [];
  for (;;) {
    const { events, index } = await page.applied();
    names.push(...events.filter(({ what }) => what === 'firing').map(({ who }) => who));
    if (names.includes(wanted)) return { names, index };
  }
}

/** A member refuses with 503 for a moment after each change of the leader. */
async function open(daemon: Daemon, query = ''): Promise<EventReader> {
  for (;;) {
    await until(() => isReady(daemon));
    try {
      return await EventReader.open(daemon.url(`/tocsin/v1/events${query}`));
    } catch (error) {
      if (!String(error).includes('this node is not ready')) throw error;
    }
  }
}

/** A page that shows its own member as the leader. A pause may change the leader at any time. */
async function pageAtLeader(all: readonly Daemon[]): Promise<readonly [Daemon, EventReader]> {
  for (;;) {
    const daemon = await leaderOf(all);
    const page = await open(daemon);
    const { leader, member } = await page.applied();
    expect(member).toBe(`n${all.indexOf(daemon) + 1}`);
    if (leader === member) return [daemon, page];
    await page.leave();
  }
}

describe('an open status page', () => {
  it('continues at another member when the leader crashes, and shows each alert once', async () => {
    const all = await cluster();
    const [leader, first] = await pageAtLeader(all);
    const [one, other] = all.filter((daemon) => daemon !== leader) as [Daemon, Daemon];
    for (const name of ['A', 'B', 'C']) await push([leader], name);
    const before = await firingUntil(first, 'C');
    await push([leader], 'D');
    leader.process.kill('SIGKILL');
    await push([one, other], 'E');
    const second = await open(one, `?after=${before.index}`);
    await push([other, one], 'F');
    const after = await firingUntil(second, 'F');
    expect([...before.names, ...after.names]).toEqual(['A', 'B', 'C', 'D', 'E', 'F']);
  });
});
