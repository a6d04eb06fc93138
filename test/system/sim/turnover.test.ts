/** The membership looks after itself without a list of peers, also beside members of earlier releases. */

import path from 'node:path';
import { describe, expect, test, type TestContext } from 'vitest';
import { releasedBuild } from '../../released/builds.ts';
import { importFromBuild } from '../../released/modules.ts';
import { SEED } from '../../support/seed.ts';
import type { Program } from '../../support/simulator/process.ts';
import { thorough } from '../../support/thorough.ts';
import { play, SCENARIO_NAMES, SCENARIOS, type ScenarioName } from './turnover.ts';

const PATIENCE = { timeout: 600_000 };
const SEEDS = Array.from({ length: thorough(4, 1) }, (_, i) => SEED + i);
/** Only the long suite has these scenarios. */
const SLOW: readonly ScenarioName[] = ['a long time without a leader forgets nobody'];

test.for(SCENARIO_NAMES.filter((name) => thorough(true, !SLOW.includes(name))))(
  '%s',
  PATIENCE,
  async (name) => {
    for (const seed of SEEDS) expect(await play(SCENARIOS[name], seed), `seed ${seed}`).toBeNull();
  },
);

/** The node of a release itself, on the simulated disk and network. */
async function releasedProgram(skip: TestContext['skip'], commit = '044f716f'): Promise<Program> {
  const dist = path.resolve(await releasedBuild(commit, skip), '../../..');
  return importFromBuild(dist, [
    'io/daemon/node/node',
    'io/daemon/node/storage/open',
    'io/storage/snapshots/store',
  ]);
}

describe('beside members of 0.6.0', () => {
  test(
    'they lose their votes in a partition, and their leader gives the votes back',
    PATIENCE,
    async ({ skip }) => {
      const released = await releasedProgram(skip, '9b162487b');
      const problem = await play(
        async (run) => {
          const hosts = await run.form(5);
          const ours = hosts.find(({ program }) => program === undefined)!;
          const [a, b, c, d] = hosts.filter((host) => host !== ours);
          await run.moveLeadershipTo(ours);
          run.cutOff(a, b);
          await run.expectVoters([ours, c, d], 70_000, [a, b]);
          await run.moveLeadershipTo(c);
          await run.expectAway([a, b], [ours]);
          run.cluster.network.heal();
          await run.expectVoters(hosts);
        },
        SEED,
        (name) => (name === 'n5' ? undefined : released),
      );
      expect(problem).toBeNull();
    },
  );

  test(
    'their leader keeps two dead voters, and the next leader takes the votes',
    PATIENCE,
    async ({ skip }) => {
      const released = await releasedProgram(skip, '9b162487b');
      const problem = await play(
        async (run) => {
          const hosts = await run.form(5);
          const ours = hosts.find(({ program }) => program === undefined)!;
          const [a, b, c, d] = hosts.filter((host) => host !== ours);
          await run.moveLeadershipTo(c);
          await run.kill(a, b);
          await run.expectVotersFor(70_000, hosts);
          await run.moveLeadershipTo(ours);
          await run.expectVoters([ours, c, d], 10_000, [a, b]);
          await run.restart(a);
          await run.expectVoters([ours, a, c, d], 15_000, [b]);
        },
        SEED,
        (name) => (name === 'n5' ? undefined : released),
      );
      expect(problem).toBeNull();
    },
  );
});

describe('beside members of 0.5.0', () => {
  test(
    'their leader takes the vote of a stopping member, and gives it back',
    PATIENCE,
    async ({ skip }) => {
      const released = await releasedProgram(skip);
      const problem = await play(
        async (run) => {
          const hosts = await run.form(2);
          const stopping = hosts.find(({ program }) => program === undefined)!;
          await run.stop(stopping);
          await run.expectEverythingNotified();
          await run.restart(stopping);
          await run.expectVoters(hosts);
        },
        SEED,
        (name) => (name === 'n1' ? undefined : released),
      );
      expect(problem).toBeNull();
    },
  );

  test('a member learns from their refusal that it was removed', PATIENCE, async ({ skip }) => {
    const released = await releasedProgram(skip);
    const problem = await play(
      async (run) => {
        const hosts = await run.form(4);
        const gone = hosts.find(({ program }) => program === undefined)!;
        run.cutOff(gone);
        await run.until('the member is removed', () => run.members()?.length === 3, 70_000);
        await run.pass(3_000);
        run.cluster.network.heal();
        await run.expectTrouble('removed', [gone]);
      },
      SEED,
      (name) => (name === 'n4' ? undefined : released),
    );
    expect(problem).toBeNull();
  });
});
