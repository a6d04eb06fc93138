/**
 * Members get frames that no correct member sends, from non-members and from each other. None may throw or
 * end a process; only a conflict with what is committed does that (ADR 7). The cluster must keep
 * working.
 */

import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Wire } from '../../../src/commands/schema.ts';
import { encodeFrame } from '../../../src/io/daemon/node/consensus/wire.ts';
import { decodeCanonical, encodeWire } from '../../../src/log/codec.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { EPOCH_MS } from '../../support/simulator/cluster.ts';
import { thorough } from '../../support/thorough.ts';
import {
  isServed,
  KINDS,
  MIXED,
  problemWithMembers,
  problemWithStrangers,
  STRANGE,
  workingCluster,
} from './frame-attack.ts';

const PATIENCE_MS = 300_000;
/** The search for a smaller attack takes hours, so the first one that succeeds is reported. */
const AS_FOUND = { endOnFailure: true };

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

describe('frames that no correct member sends', () => {
  test(
    'from a non-member change nothing: the leader keeps leadership',
    { timeout: PATIENCE_MS },
    async () => {
      await fc.assert(
        fc.property(STRANGE, fc.nat(1_000), async (attacks, seed) => {
          expect(await problemWithStrangers(attacks, seed)).toBeNull();
        }),
        { ...AS_FOUND, numRuns: thorough(10, 1) },
      );
    },
  );

  test(
    'from members end none of them, and the cluster keeps serving',
    { timeout: PATIENCE_MS },
    async () => {
      await fc.assert(
        fc.property(MIXED, fc.nat(1_000), async (attacks, seed) => {
          expect(await problemWithMembers(attacks, seed)).toBeNull();
        }),
        { ...AS_FOUND, numRuns: thorough(20, 2) },
      );
    },
  );

  test('with the latest possible time move no clock, and a node ignores frames in its own name', async () => {
    const scene = await workingCluster(1);
    const { cluster } = scene;
    const leader = cluster.living().find(({ process }) => process?.node.isServing());
    const [follower] = cluster.living().filter((host) => host !== leader);
    if (leader === undefined || follower === undefined) throw new Error('somebody leads');
    const { nodeId } = leader;
    const incarnation = EPOCH_MS + leader.starts;
    const sender = { clusterId: 'cluster-1', nodeId, incarnation };
    const last = { kind: 'time' as const, at: 2 ** 47 - 1, offsetMs: 0 };
    for (const { nodeId: to, process } of [follower, leader]) {
      // What a correct member would not encode: the frame is changed afterwards.
      const sound = encodeFrame(sender, to, 0, last);
      const wire = 2 ** 47;
      const beyond = withLogTime(sound, wire);
      expect(process?.node.onFrame(nodeId, beyond, incarnation)?.isAbsurd).toBe(true);
      if (to === nodeId) {
        expect(process?.node.onFrame(nodeId, sound, incarnation)?.problem).toContain('itself');
      }
      expect(process?.node.time().at).toBeLessThan(EPOCH_MS + 86_400_000);
    }
    expect(await isServed(scene)).toBe(true);
  });

  test('are made of every kind of frame that there is', async () => {
    const { frames } = await workingCluster(1);
    expect([...frames.keys()].toSorted((a, b) => a - b)).toEqual(KINDS);
  });
});

function withLogTime(frame: Uint8Array, at: number): Uint8Array {
  const wire = decodeCanonical(frame) as Wire[];
  const [, offsetMs = 0] = wire[7] as Wire[];
  return encodeWire([...wire.slice(0, 7), [at, offsetMs]]);
}
