/** The moments at which a refresh must not be answered from memory, or at which its remembered end needs care. */

import { get } from '../../../../src/projections/fold/state/store/table.ts';
import type { Host } from '../../../support/simulator/host.ts';
import { nodeOf, type Sender, type World } from './world.ts';

const VALID_MS = 60_000;
/** Longer than any member waits before it writes a remembered end. */
const WRITTEN_MS = 17_000;

/** Returns a sender whose alert has fired and was repeated once, a second ago. */
async function repeated(
  world: World,
  name = 'Down',
  validMs = VALID_MS,
  url = '',
): Promise<Sender> {
  const sender = world.sender(name, validMs, url);
  for (let i = 0; i < 2; i++) {
    await world.until(world.fire(sender, world.hosts));
    await world.run(1_000);
  }
  return sender;
}

/** Repeats the alert to one member. Returns whether the member has answered from memory. */
async function repeat(world: World, sender: Sender, host: Host): Promise<boolean> {
  const before = world.remembered;
  await world.until(world.fire(sender, [host]));
  return world.remembered > before;
}

async function remember(world: World, sender: Sender, host: Host): Promise<void> {
  world.require(await repeat(world, sender, host), 'a harmless refresh is answered from memory');
}

function requireStored(world: World, sender: Sender, hosts: readonly Host[] = world.hosts): void {
  for (const row of hosts.map((host) => world.rowAt(host, sender))) {
    const isStored = row?.resolved === false && row.endsAt === sender.alert.endsAt;
    world.require(isStored, `the last push is stored: ${JSON.stringify(row)}`);
  }
}

/** Returns a sender that has just resolved its alert. The first follower lags: it has not heard of that, and still trusts its leader. */
async function resolvedUnseen(world: World): Promise<Sender> {
  const [leader, follower] = world.hosts;
  const sender = await repeated(world);
  world.cluster.network.cut(leader.nodeId, follower.nodeId);
  await world.until(world.resolve(sender, [leader]));
  await world.run(300);
  return sender;
}

export const SITUATIONS: Readonly<Record<string, (world: World) => Promise<void>>> = {
  async 'one entry writes the ends that all members remember'(world) {
    const sender = await repeated(world);
    await world.run(3_000);
    const { index } = nodeOf(world.hosts[0]).view();
    await world.until(world.fire(sender, world.hosts));
    world.require(world.remembered === 3, 'each member answers from memory');
    await world.run(WRITTEN_MS);
    requireStored(world, sender);
    world.require(nodeOf(world.hosts[0]).view().index === index + 1, 'one entry is written');
  },

  async 'a follower writes an end that only it has heard, also after an election'(world) {
    const [leader, follower, third] = world.hosts;
    const sender = await repeated(world);
    await world.run(8_000);
    await remember(world, sender, follower);
    world.cluster.kill(leader);
    await world.run(WRITTEN_MS);
    requireStored(world, sender, [follower, third]);
  },

  async 'the first repeat of each firing is stored before its answer'(world) {
    const [leader] = world.hosts;
    const sender = await repeated(world);
    await world.until(world.resolve(sender, [leader]));
    for (let i = 0; i < 2; i++) {
      await world.run(1_000);
      await repeat(world, sender, leader);
      requireStored(world, sender, [leader]);
    }
  },

  async 'a repeat may be 29 seconds late after the end before it was lost'(world) {
    const [, follower] = world.hosts;
    // With a repeat every 10 s, the stored end has 15, 29.5 and 30.5 s more left than the extension.
    for (const validMs of [35_000, 49_500, 50_500]) {
      const sender = await repeated(world, `Valid${validMs}`, validMs);
      await world.run(9_000);
      const isRemembered = await repeat(world, sender, follower);
      const nextAt = world.now() + 10_000 + (validMs > 40_000 ? 29_000 : 20_000);
      await world.restart([follower]);
      await world.run(nextAt - world.now());
      await world.until(world.resolve(sender, world.hosts));
      world.require(isRemembered === validMs > 50_000, `the margin is 30 s: ${validMs}`);
    }
  },

  async 'the pushes of a watchdog and of a forwarding shard are stored before their answer'(world) {
    const [leader] = world.hosts;
    for (const [name, url] of [['Watchdog'], ['Forwarded', 'http://a/#tocsin-sender=a']]) {
      const sender = await repeated(world, name, VALID_MS, url);
      await repeat(world, sender, leader);
      requireStored(world, sender, [leader]);
    }
  },

  async 'a member without a leader does not answer from memory'(world) {
    const sender = await repeated(world);
    world.isolate(world.hosts[1]);
    await world.run(4_000);
    const isAccepted = await world.until(world.fire(sender, [world.hosts[1]]));
    world.require(!isAccepted, 'a member without a leader accepts nothing');
  },

  async 'a resolution reaches only another member'(world) {
    const [leader, follower, third] = world.hosts;
    const sender = await repeated(world);
    await remember(world, sender, follower);
    await world.run(500);
    await world.until(world.resolve(sender, [third]));
    await world.run(WRITTEN_MS);
    world.require(world.rowAt(leader, sender)?.resolved === true, 'the alert stays resolved');
  },

  async 'a resolution closely follows a refresh at a member whose log time is ahead'(world) {
    const [leader, follower] = world.hosts;
    // The leader slows log time down by 730 ms. A follower takes over the first 500 ms, and tolerates the rest.
    for (const { clock } of world.hosts) clock.stepWall(-730);
    await world.run(110_000);
    const sender = await repeated(world);
    await remember(world, sender, follower);
    await world.run(20);
    await world.until(world.resolve(sender, [leader], -730));
    await world.run(WRITTEN_MS);
    world.require(world.rowAt(leader, sender)?.resolved === true, 'the alert stays resolved');
  },

  async 'a resolution by a clock that is ahead reaches only another member'(world) {
    const [leader, follower] = world.hosts;
    const sender = await repeated(world);
    await remember(world, sender, leader);
    await world.run(1_000);
    await world.until(world.resolve(sender, [follower], 600));
    await world.run(50);
    await world.until(nodeOf(leader).stop());
    await world.run(4_000);
    world.require(world.rowAt(follower, sender)?.resolved === true, 'the alert resolves');
  },

  async 'a lagging member takes a new firing for a refresh'(world) {
    const sender = await resolvedUnseen(world);
    await remember(world, sender, world.hosts[1]);
    world.cluster.network.heal();
    await world.run(2_000);
    requireStored(world, sender);
  },

  async 'a lagging member stores a new firing with a new start before its answer'(world) {
    const [leader, follower] = world.hosts;
    const sender = await resolvedUnseen(world);
    const answer = world.fire(sender, [follower], { startsAt: world.now() });
    world.cluster.network.heal();
    await world.until(answer);
    requireStored(world, sender, [leader]);
  },

  async 'a lagging member stops before it has seen that its refresh was a new firing'(world) {
    const [leader, follower] = world.hosts;
    const sender = await resolvedUnseen(world);
    await remember(world, sender, follower);
    world.cluster.network.heal();
    await world.until(nodeOf(follower).stop());
    requireStored(world, sender, [leader]);
  },

  async 'a firing follows a resolution that is not committed yet'(world) {
    const [leader] = world.hosts;
    const sender = await repeated(world);
    const resolution = { ...sender.alert, endsAt: world.now() };
    sender.phase = 'resolving';
    const answers = [resolution, { ...resolution, endsAt: world.now() + VALID_MS }].map((alert) =>
      nodeOf(leader).propose([{ kind: 'alerts', source: 'Prometheus', alerts: [alert] }]),
    );
    await world.until(Promise.all(answers));
    world.require(world.rowAt(leader, sender)?.resolved === false, 'the later push counts');
  },

  async 'a stop writes the remembered ends'(world) {
    const [leader, follower, third] = world.hosts;
    const sender = await repeated(world);
    for (const host of [leader, follower]) {
      await remember(world, sender, host);
      await world.until(nodeOf(host).stop());
      await world.restart([host]);
      await world.run(6_000);
      requireStored(world, sender, [third]);
    }
  },

  async 'a remembered end does not cut short the time that an outage grants'(world) {
    const [leader, follower, third] = world.hosts;
    const sender = await repeated(world);
    await remember(world, sender, follower);
    await world.restart([leader, third], 45_000);
    await world.run(30_000);
    world.require(world.rowAt(leader, sender)?.resolved === false, 'the alert outlasts the outage');
  },

  async 'a member that is alone gives the remembered ends to its copy'(world) {
    const [leader, follower] = world.hosts;
    const sender = await repeated(world, 'Down', 4 * VALID_MS);
    await remember(world, sender, follower);
    world.isolate(follower);
    await world.run(1_000);
    const { endsAt } = sender.alert;
    await world.until(world.resolve(sender, [leader]));
    await world.run(35_000);
    const state = nodeOf(follower).pagingCopy()?.view().state;
    world.require(
      (state && get(state.alerts, sender.key))?.endsAt === endsAt,
      'the copy has the end',
    );
    // The hand-over must not bring the alert back.
    world.cluster.network.heal();
    await world.run(WRITTEN_MS);
  },
};
