/** Several nodes without data agree on who creates their cluster. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type {
  BootstrapRequest,
  BootstrapVote,
} from '../../../../../src/io/base/ports/membership.ts';
import {
  bootstrapRound,
  NO_VOTE,
  voteOn,
  type BootstrapRecord,
} from '../../../../../src/io/daemon/node/peer-list/bootstrap.ts';

/** Nodes that keep their votes; `arrives` decides which messages between them are lost. */
function nodes(ids: readonly string[], arrives: () => boolean) {
  const records = new Map<string, BootstrapRecord>();
  const vote = (nodeId: string, request: BootstrapRequest): BootstrapVote => {
    const record = voteOn(records.get(nodeId) ?? NO_VOTE, request);
    records.set(nodeId, record);
    return { nodeId, ...record };
  };
  const ask = async (
    self: string,
    request: BootstrapRequest,
  ): Promise<readonly BootstrapVote[]> => {
    const votes = [vote(self, request)];
    for (const other of ids) {
      // Rounds of several nodes interleave at each request.
      await Promise.resolve();
      if (other === self || !arrives()) continue;
      const answer = vote(other, request);
      if (arrives()) votes.push(answer);
    }
    return votes;
  };
  return (self: string, number: number) =>
    bootstrapRound(number, {
      self,
      ask: (request) => ask(self, request),
      size: () => ids.length,
    });
}

it('three nodes that start at once choose the same one', async () => {
  const round = nodes(['a', 'b', 'c'], () => true);
  const { creator } = await round('b', 1);
  expect(creator).toBe('b');
  expect((await round('a', 2)).creator).toBe('b');
  expect((await round('c', 3)).creator).toBe('b');
});

it('a node that reaches no majority of its list creates no cluster', async () => {
  const round = nodes(['a', 'b', 'c'], () => false);
  expect((await round('a', 1)).creator).toBeNull();
});

it('whatever messages are lost, and in whatever order nodes ask, no two nodes are chosen', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 5 }),
      fc.iterator(fc.boolean(), { minLength: Infinity }),
      fc.array(fc.nat({ max: 4 }), { minLength: 1, maxLength: 12 }),
      async (size, arrivals, order) => {
        const ids = ['a', 'b', 'c', 'd', 'e'].slice(0, size);
        const round = nodes(ids, () => arrivals.next().value);
        let number = 0;
        const outcomes: (string | null)[] = [];
        // Two rounds at a time, so that each comes between the requests of the other.
        for (let i = 0; i < order.length; i += 2) {
          number++;
          const pair = order.slice(i, i + 2).map((each) => ids[each % size] ?? 'a');
          const ended = await Promise.all([...new Set(pair)].map((self) => round(self, number)));
          outcomes.push(...ended.map(({ creator }) => creator));
        }
        const chosen = new Set(outcomes.filter((creator) => creator !== null));
        expect(chosen.size).toBeLessThanOrEqual(1);
      },
    ),
    { numRuns: 2_000 },
  );
});
