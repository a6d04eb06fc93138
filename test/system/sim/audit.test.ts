/** Audit events in clusters whose leaders crash, and whose members join late. */

import { expect, test } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { auditEvents } from '../../../src/projections/fold/state/audit.ts';
import { SimulatedCluster } from '../../support/simulator/cluster.ts';
import { type Host } from '../../support/simulator/host.ts';
import { witness } from './cluster-by-hand.ts';
import { CONFIG } from './runs.ts';

const ANN = { kind: 'user', name: 'ann' } as const;
const BOT = { kind: 'token', name: 'bot' } as const;

test('a request to a follower is recorded with its actor, whichever member leads or starts afterwards', async () => {
  const cluster = await threeMembers();
  const { time } = cluster;
  const [leader, asked, third] = inRoles(cluster);

  const made = await propose(cluster, asked, silence('s1'));
  const { nodeId } = third;
  const removed = await change(cluster, asked, { op: 'remove', node: nodeId, actor: BOT });
  expect([made, removed]).toMatchObject([{ ok: true }, { code: 'ok' }]);
  await time.run(3_000);
  const removal = ['removeMember', nodeId, 'bot'];
  const events = [removal, ['createSilence', 's1', 'ann']];
  expect(eventsOf(asked).slice(0, 2)).toEqual(events);

  // A machine that comes when the log does not reach back that far is sent a snapshot.
  for (let i = 0; i < 30; i++) await propose(cluster, leader, { kind: 'clock' });
  const late = cluster.addHost('n4');
  await time.until(cluster.admit(late, leader));
  await time.until(cluster.boot(late));
  await time.run(5_000);
  expect(late.process?.node.status().firstIndex).toBeGreaterThan(made.ok ? made.index : 0);
  expect(eventsOf(late).slice(0, 3)).toEqual([['addMember', late.nodeId, 'n4'], ...events]);

  cluster.removeHost(third);
  cluster.kill(leader);
  await time.run(5_000);
  const successor = asked.process?.node.isServing() === true ? late : asked;
  const moved = await change(cluster, asked, {
    op: 'transfer',
    node: successor.nodeId,
    actor: ANN,
  });
  expect(moved).toMatchObject({ code: 'ok' });
  await time.until(cluster.boot(leader));
  await time.run(5_000);
  const shown = [leader, asked, late].map((host) => eventsOf(host));
  expect(shown[0]?.slice(0, 4)).toEqual([
    ['transferLeadership', successor.nodeId, 'ann'],
    ['addMember', late.nodeId, 'n4'],
    ...events,
  ]);
  expect(shown).toEqual([shown[0], shown[0], shown[0]]);
});

/** What a host shows, the newest first: action, subject, name of the actor. */
function eventsOf({ process }: Host): readonly (readonly (string | undefined)[])[] {
  const state = process?.node.view().state;
  if (state === undefined) return [];
  const events = auditEvents(state, { before: Infinity, limit: 100 });
  return events.map(({ action, actor, subject }) => [action, subject, actor?.name]);
}

function silence(freshId: string): Command {
  return {
    kind: 'silence',
    id: '',
    freshId,
    matchers: [{ name: 'team', op: '=', value: 'web' }],
    startsAt: 0,
    endsAt: 4e12,
    createdBy: 'bob',
    comment: '',
    annotations: [],
    actor: ANN,
  };
}

async function propose(cluster: SimulatedCluster, { process }: Host, command: Command) {
  if (process === null) throw new Error('it does not run');
  return cluster.time.until(process.node.propose([command]));
}

type Change = Parameters<NonNullable<Host['process']>['node']['changeMembership']>[0];

async function change(cluster: SimulatedCluster, { process }: Host, asked: Change) {
  if (process === null) throw new Error('it does not run');
  return cluster.time.until(process.node.changeMembership(asked));
}

/** The leader and the others. */
function inRoles(cluster: SimulatedCluster): readonly [Host, Host, Host] {
  const living = cluster.living();
  const leader = living.find(({ process }) => process?.node.isServing() === true);
  const [asked, third] = living.filter((host) => host !== leader);
  if (leader === undefined || asked === undefined || third === undefined) {
    throw new Error('there are no three members with a leader');
  }
  return [leader, asked, third];
}

async function threeMembers(): Promise<SimulatedCluster> {
  const cluster = new SimulatedCluster(
    { seed: 1, config: CONFIG, snapshotEntries: 10, segmentBytesMax: 1 << 12 },
    { digest: nodeDigest, localTimeIn, witness: witness() },
  );
  const { time } = cluster;
  const first = cluster.addHost('n1', true);
  await time.until(cluster.boot(first));
  await time.run(1_000);
  for (const name of ['n2', 'n3']) {
    const host = cluster.addHost(name);
    await time.until(cluster.admit(host, first));
    await time.until(cluster.boot(host));
    await time.run(1_000);
  }
  return cluster;
}

test('nodes that ask to join at the same time are each recorded once', async () => {
  const cluster = await threeMembers();
  const [leader] = inRoles(cluster);
  const hosts = ['n4', 'n5', 'n6'].map((name) => cluster.addHost(name));
  // Only one change can be in progress, so the other nodes must ask again.
  for (const _ of hosts) {
    await cluster.time.until(Promise.all(hosts.map((host) => cluster.admit(host, leader))));
    await cluster.time.run(1_000);
  }

  const joins = eventsOf(leader).filter(([action]) => action === 'addMember');
  expect(joins.map(([, , name]) => name ?? '').sort()).toEqual(['n2', 'n3', 'n4', 'n5', 'n6']);
});
