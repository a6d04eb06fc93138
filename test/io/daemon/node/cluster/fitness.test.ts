/** Which member can lead: laws that hold for any figures that members report. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Fitness } from '../../../../../src/io/base/ports/status.ts';
import {
  FAILED_TRANSFER_PAUSE_MS,
  TRANSFER_PAUSE_MS,
  isSettled,
  mayTransfer,
  chooseSuccessor,
  fitnessProblems,
  type Candidate,
  type TransferDecision,
} from '../../../../../src/io/daemon/node/cluster/fitness.ts';

const FIT: Fitness = {
  syncMs: 2,
  lagMs: 0,
  descriptorsFree: 1_000,
  unreachable: [],
  heapPercent: null,
};

const KEYS = ['a/webhook[0]', 'a/webhook[1]', 'b/webhook[0]', 'c/webhook[0]', 'd/webhook[0]'];

/** Figures near the limits, where rules interact, and far from them. */
const figure = fc.oneof(fc.integer({ min: 0, max: 1_100 }), fc.integer({ min: 0, max: 100_000 }));
const fitness: fc.Arbitrary<Fitness> = fc.record({
  syncMs: fc.option(figure),
  lagMs: figure,
  descriptorsFree: fc.option(fc.oneof(fc.integer({ min: 0, max: 80 }), figure)),
  unreachable: fc.subarray(KEYS),
  heapPercent: fc.option(fc.integer({ min: 0, max: 100 })),
});

function candidates(all: readonly Fitness[]): readonly Candidate[] {
  return all.map((each, i) => ({ node: `n${i}`, fitness: each }));
}

describe('a member takes the place of the leader', () => {
  test('never while the leader has no problem, whatever the others report', async () => {
    await fc.assert(
      fc.property(fitness, fc.array(fitness), (own, others) => {
        fc.pre(fitnessProblems(own).length === 0);
        expect(chooseSuccessor(own, candidates(others))).toBeNull();
      }),
    );
  });

  test('never when all report the same: a receiver that is down for all members moves nothing', async () => {
    await fc.assert(
      fc.property(fitness, fc.integer({ min: 1, max: 6 }), (own, count) => {
        expect(chooseSuccessor(own, candidates(Array<Fitness>(count).fill(own)))).toBeNull();
      }),
    );
  });

  test('never from one to the other and back while their figures do not change', async () => {
    await fc.assert(
      fc.property(fitness, fitness, (a, b) => {
        const there = chooseSuccessor(a, [{ node: 'b', fitness: b }]);
        const back = chooseSuccessor(b, [{ node: 'a', fitness: a }]);
        expect(there === null || back === null).toBe(true);
      }),
    );
  });

  test('never in a cycle: a chain of transfers ends before a member leads twice', async () => {
    await fc.assert(
      fc.property(fc.array(fitness, { minLength: 2, maxLength: 7 }), (all) => {
        let leader = 0;
        const led = new Set<number>();
        for (;;) {
          expect(led.has(leader)).toBe(false);
          led.add(leader);
          const others = candidates(all).filter(({ node }) => node !== `n${leader}`);
          const decision = chooseSuccessor(all[leader] ?? FIT, others);
          if (decision === null) return;
          leader = Number(decision.to.slice(1));
        }
      }),
      { numRuns: 1_000 },
    );
  });

  test('only if it has no more unreachable receivers than the leader, and no other problem', async () => {
    await fc.assert(
      fc.property(fitness, fc.array(fitness, { minLength: 1 }), (own, others) => {
        const decision = chooseSuccessor(own, candidates(others));
        if (decision === null) return;
        const chosen = others[Number(decision.to.slice(1))] ?? FIT;
        expect(chosen.unreachable.length).toBeLessThanOrEqual(own.unreachable.length);
        expect(fitnessProblems(own)).toEqual(expect.arrayContaining([...fitnessProblems(chosen)]));
        expect(fitnessProblems(own)).toContain(decision.because);
      }),
    );
  });

  test('whatever the order in which the others have answered', async () => {
    await fc.assert(
      fc.property(fitness, fc.array(fitness, { minLength: 2, maxLength: 6 }), (own, others) => {
        const all = candidates(others);
        expect(chooseSuccessor(own, all.toReversed())).toEqual(chooseSuccessor(own, all));
      }),
    );
  });

  const TROUBLES: readonly (readonly [
    trouble: string,
    Partial<Fitness>,
    TransferDecision['because'],
  ])[] = [
    ['cannot reach a receiver', { unreachable: KEYS.slice(0, 1) }, 'receivers'],
    ['syncs in half a second', { syncMs: 500 }, 'disk'],
    ['has no descriptors left', { descriptorsFree: 0 }, 'descriptors'],
    ['is half a second late', { lagMs: 500 }, 'event loop'],
  ];
  test.for(TROUBLES)('that %s, if it does not have the same problem', ([, trouble, because]) => {
    const own = { ...FIT, ...trouble };
    expect(fitnessProblems(own)).toEqual([because]);
    expect(chooseSuccessor(own, [{ node: 'b', fitness: FIT }])).toEqual({ to: 'b', because });
  });

  test('that cannot reach one more receiver, beside receivers that are down for all', () => {
    const other = { ...FIT, unreachable: KEYS.slice(0, 2) };
    const own = { ...FIT, unreachable: KEYS.slice(0, 3) };
    expect(chooseSuccessor(own, [{ node: 'b', fitness: other }])?.to).toBe('b');
  });

  test('never for a problem of which it has no figures of its own', () => {
    const unknown = { ...FIT, syncMs: null, descriptorsFree: null };
    const of = (own: Partial<Fitness>): TransferDecision | null =>
      chooseSuccessor({ ...FIT, ...own }, [{ node: 'b', fitness: unknown }]);
    expect(of({ syncMs: 5_000 })).toBeNull();
    expect(of({ descriptorsFree: 0 })).toBeNull();
    expect(of({ unreachable: KEYS })).toEqual({ to: 'b', because: 'receivers' });
  });

  test('when each cannot reach different receivers, only if it misses at most half as many', () => {
    const missing = (own: number, other: number): TransferDecision | null =>
      chooseSuccessor({ ...FIT, unreachable: KEYS.slice(0, own) }, [
        { node: 'b', fitness: { ...FIT, unreachable: KEYS.slice(-other) } },
      ]);
    expect(missing(2, 1)).not.toBeNull();
    expect(missing(3, 2)).toBeNull();
    expect(missing(1, 1)).toBeNull();
    expect(missing(5, 5)).toBeNull();
  });

  test('the member with the fewest problems', () => {
    const own = { ...FIT, unreachable: KEYS };
    const decision = chooseSuccessor(own, [
      { node: 'a', fitness: { ...FIT, unreachable: KEYS.slice(0, 1) } },
      { node: 'b', fitness: { ...FIT, syncMs: 200 } },
      { node: 'c', fitness: FIT },
    ]);
    expect(decision?.to).toBe('c');
  });
});

describe('a transfer waits', () => {
  test('for a minute after the last one, and for a quarter of it after a transfer that failed', async () => {
    await fc.assert(
      fc.property(fc.nat(120_000), fc.nat(120_000), (sinceTransferMs, sinceFailureMs) => {
        const may = mayTransfer({ sinceTransferMs, sinceFailureMs });
        if (sinceTransferMs < TRANSFER_PAUSE_MS) expect(may).toBe(false);
        if (sinceFailureMs < FAILED_TRANSFER_PAUSE_MS) expect(may).toBe(false);
        const isLong = Math.min(sinceTransferMs, sinceFailureMs) >= TRANSFER_PAUSE_MS;
        if (isLong) expect(may).toBe(true);
      }),
    );
    expect(TRANSFER_PAUSE_MS).toBe(60_000);
  });

  test('for a second measurement where a connection failed; figures of disks are already medians', () => {
    const decision = (because: TransferDecision['because']): TransferDecision => ({
      to: 'b',
      because,
    });
    expect(isSettled(decision('receivers'), [])).toBe(false);
    expect(isSettled(decision('receivers'), [null])).toBe(false);
    expect(isSettled(decision('receivers'), [decision('disk')])).toBe(false);
    expect(isSettled(decision('receivers'), [{ to: 'c', because: 'receivers' }])).toBe(true);
    for (const because of ['disk', 'descriptors', 'event loop'] as const) {
      expect(isSettled(decision(because), [])).toBe(true);
    }
  });
});
