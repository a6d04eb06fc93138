/**
 * A simulated cluster at work whose members get hostile frames, and what must hold of it afterwards.
 *
 * Promise: one seed gives one attack, so that it can be repeated, also against a mutant.
 */

import * as fc from 'fast-check';
import type { Wire } from '../../../src/commands/schema.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { StateDiffers } from '../../../src/io/daemon/node/storage/roots.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { decodeCanonical } from '../../../src/log/codec.ts';
import { CommittedConflict } from '../../../src/raft/follower.ts';
import { SimulatedCluster } from '../../support/simulator/cluster.ts';
import type { Host } from '../../support/simulator/host.ts';
import { alert, witness } from './cluster-by-hand.ts';
import {
  mutated,
  mutation,
  readdressed,
  type CapturedFrame,
  type Mutation,
} from './hostile-frames.ts';
import { CONFIG } from './runs.ts';

/** By the number of their kind: all that there are. */
export const KINDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 11, 12, 13, 14, 15, 16, 17, 20];
const RAFT = 1;
const ROOT = 11;
const FRAMES_OF_A_KIND = 12;

/** A cluster at work, with what its members have sent each other, by the kind of frame. */
export interface Scene {
  readonly cluster: SimulatedCluster;
  readonly frames: ReadonlyMap<number, readonly CapturedFrame[]>;
  readonly failures: Error[];
  /** The entries that consensus gave them to fold. */
  readonly entries: Accounts;
  /** The roots of their states, as they sent them. */
  readonly roots: Accounts;
}

/** What members say about each index of the log, and whether two have said different things about one. */
class Accounts {
  readonly #known = new Map<number, string>();
  differ = false;

  add(index: number, account: string): void {
    const known = this.#known.get(index) ?? account;
    this.#known.set(index, known);
    if (known !== account) this.differ = true;
  }
}

interface Attack {
  readonly kind: number;
  readonly which: number;
  readonly mutation: Mutation;
  /** To whom; by default to whom it was sent. */
  readonly to: number | null;
  readonly from: 'its sender' | 'another member' | 'a stranger';
  readonly pauseMs: number;
}

function attacksFrom(...from: readonly Attack['from'][]): fc.Arbitrary<Attack[]> {
  const attack = fc.record({
    // Messages of consensus can do the most harm.
    kind: fc.oneof(fc.constant(RAFT), fc.constantFrom(...KINDS), fc.constantFrom(...KINDS)),
    which: fc.nat(FRAMES_OF_A_KIND - 1),
    mutation,
    to: fc.option(fc.nat(2)),
    from: fc.constantFrom(...from),
    pauseMs: fc.constantFrom(0, 0, 0, 1, 20, 300),
  });
  return fc.array(attack, { minLength: 150, maxLength: 200 });
}

/** Frames of a node that is no member. */
export const STRANGE = attacksFrom('a stranger');
/** Frames of members, and some of a non-member. */
export const MIXED = attacksFrom('its sender', 'its sender', 'another member', 'a stranger');

/** Why a cluster does not withstand non-members, or null. The leader must lead on. */
export async function problemWithStrangers(
  attacks: readonly Attack[],
  seed: number,
): Promise<string | null> {
  const scene = await workingCluster(seed);
  const before = leadershipOf(scene);
  const thrown = await strike(scene, attacks);
  if (thrown !== null) return thrown;
  await scene.cluster.time.run(2_000);
  const [failure] = scene.failures;
  if (failure !== undefined) return `a non-member ends a member: ${failure.message}`;
  const after = leadershipOf(scene);
  if (after !== before) return `a non-member changes leadership: ${before}, then ${after}`;
  return (await isServed(scene)) ? null : 'a non-member stops the work of the cluster';
}

/**
 * Why a cluster does not withstand its own members, or null. Only a conflict of what is committed ends one, or a state that
 * differs from that of the others: because a false entry had the term of the true one, or because a member lied about its root.
 */
export async function problemWithMembers(
  attacks: readonly Attack[],
  seed: number,
): Promise<string | null> {
  const scene = await workingCluster(seed);
  const thrown = await strike(scene, attacks);
  if (thrown !== null) return thrown;
  await scene.cluster.time.run(30_000);
  // The same entries must give the same state, whatever frames come.
  if (scene.roots.differ && !scene.entries.differ) return 'members fold the same log differently';
  const failure = scene.failures.find(
    (error) => !(error instanceof CommittedConflict || error instanceof StateDiffers),
  );
  if (failure !== undefined) return `a frame ends a member: ${failure.message}`;
  // A false commit index may have stopped one of three members, and a single one cannot lead.
  if (scene.failures.length > 0 || (await isServed(scene))) return null;
  return 'frames of members stop the work of the cluster';
}

/** The attack of a seed: odd seeds are of non-members. */
export async function problemOfSeed(seed: number): Promise<string | null> {
  const isStrange = seed % 2 === 1;
  const [attacks = []] = await fc.sample(fc.noBias(isStrange ? STRANGE : MIXED), {
    seed,
    numRuns: 1,
  });
  return isStrange ? problemWithStrangers(attacks, seed) : problemWithMembers(attacks, seed);
}

/** What a member threw at a frame, or null. */
async function strike(scene: Scene, attacks: readonly Attack[]): Promise<string | null> {
  const { time } = scene.cluster;
  for (const attack of attacks) {
    const { kind, which } = attack;
    const frames = scene.frames.get(kind) ?? [];
    const frame = frames[which % Math.max(1, frames.length)];
    try {
      if (frame !== undefined) deliver(scene, attack, frame);
    } catch (error) {
      return `a frame of kind ${kind} makes a member throw: ${(error as Error).message}`;
    }
    await time.run(attack.pauseMs);
  }
  return null;
}

/** As the transport gives a frame to its node: with the node and the start that made the connection. */
function deliver({ cluster }: Scene, attack: Attack, frame: CapturedFrame): void {
  const hosts = [...cluster.hosts.values()];
  const to = attack.to === null ? frame.to : (hosts[attack.to]?.nodeId ?? frame.to);
  const target = hosts.find(({ nodeId }) => nodeId === to);
  const [from, incarnation] = connectionOf(attack, frame, hosts);
  // One in four keeps the names of those that really sent it, and to whom.
  const isAddressed = attack.which % 4 !== 0;
  const bytes = isAddressed ? readdressed(frame.bytes, [from, incarnation], to) : frame.bytes;
  target?.process?.node.onFrame(from, mutated(bytes, attack.mutation), incarnation);
}

function connectionOf(
  { from, which }: Attack,
  { bytes }: CapturedFrame,
  hosts: readonly Host[],
): readonly [node: string, incarnation: number] {
  const [, , sender, life] = decodeCanonical(bytes) as [number, string, string, number];
  if (from === 'a stranger') return ['n9', life];
  if (from === 'its sender') return [sender, life];
  return [hosts[which % hosts.length]?.nodeId ?? sender, life];
}

/** Who leads, and the term of each member: the same leader may have been elected again. */
function leadershipOf({ cluster }: Scene): string {
  const statuses = cluster.living().map(({ name, process }) => {
    const term = process?.node.raftStatus().term;
    return `${name} ${process?.node.isServing() === true ? 'leads' : 'follows'} in term ${term}`;
  });
  return statuses.join(', ');
}

/** Whether what a client pushes is committed. A member may have had another one removed. */
export async function isServed({ cluster }: Scene): Promise<boolean> {
  let isCommitted = false;
  const isMember = ({ process }: Host): boolean => process?.node.ready() === true;
  const { node } = cluster.living().find(isMember)?.process ?? {};
  void node?.propose([alert('afterwards')]).then(({ ok }) => {
    isCommitted = ok;
  });
  await cluster.time.run(10_000);
  return isCommitted;
}

/**
 * Three members; one came last and needed a snapshot, one was started again, all were asked for something, and
 * for a while none reached a receiver.
 */
export async function workingCluster(seed: number): Promise<Scene> {
  const failures: Error[] = [];
  const frames = new Map<number, CapturedFrame[]>();
  const entries = new Accounts();
  const roots = new Accounts();
  const cluster = new SimulatedCluster(
    { seed, config: CONFIG, snapshotEntries: 20, segmentBytesMax: 1 << 14 },
    {
      digest: nodeDigest,
      localTimeIn,
      witness: witness({
        effect: (_, effect) => {
          if (effect.type !== 'apply') return;
          for (const { index, term, type, data } of effect.entries) {
            entries.add(index, `${term} ${type} ${Buffer.from(data).toString('base64')}`);
          }
        },
        failed: (_, error) => failures.push(error),
      }),
    },
  );
  const { network, time } = cluster;
  network.onSent = (to, frame) => {
    const [kind, body] = (decodeCanonical(frame) as Wire[]).slice(6) as [number, Wire];
    if (kind === ROOT) roots.add(...(body as [index: number, root: string]));
    const known = frames.get(kind) ?? [];
    // The newest are of most use: they are of the term and the start that count.
    frames.set(kind, [...known, { to, bytes: frame.slice() }].slice(-FRAMES_OF_A_KIND));
  };
  const founder = cluster.addHost('n1', true);
  await time.until(cluster.boot(founder));
  await time.run(500);
  for (let i = 0; i < 60; i++) {
    void founder.process?.node.propose([alert(`A${i}`)]);
    await time.run(20);
  }
  for (const name of ['n2', 'n3']) {
    const host = cluster.addHost(name);
    await time.until(cluster.admit(host, founder));
    await time.until(cluster.boot(host));
    await time.run(3_000);
  }
  const [second] = [...cluster.hosts.values()].slice(1);
  if (second === undefined) throw new Error('three members were started');
  cluster.kill(second);
  await time.until(cluster.boot(second));
  await time.run(2_000);
  for (const { process } of cluster.hosts.values()) {
    const { node } = process ?? {};
    for (let i = 0; i < 15; i++) {
      void node?.propose([alert(`B${i}`)]);
      await time.run(20);
    }
    void node?.changeMembership({ op: 'remove', node: 'n7' });
  }
  // A leader that reaches no receiver asks whether another member would.
  for (const host of cluster.hosts.values()) host.way = 'refused';
  await time.run(5_000);
  for (const host of cluster.hosts.values()) host.way = 'open';
  await time.run(3_000);
  return { cluster, frames, failures, entries, roots };
}
