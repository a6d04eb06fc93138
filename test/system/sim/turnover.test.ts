/** The membership looks after itself without a list of peers, also beside members of release 0.5.0. */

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
/** These scenarios simulate ten minutes or more, and so only the long suite has them. */
const SLOW: readonly ScenarioName[] = [
  'a reboot after growing removes nobody',
  'two new machines start just before two old machines stop',
  'members that joined long before a silence replace nobody',
];

test.for(SCENARIO_NAMES.filter((name) => thorough(true, !SLOW.includes(name))))(
  '%s',
  PATIENCE,
  async (name) => {
    for (const seed of SEEDS) expect(await play(SCENARIOS[name], seed), `seed ${seed}`).toBeNull();
  },
);

/** The node of 0.5.0 itself, on the simulated disk and network. */
async function releasedProgram(skip: TestContext['skip']): Promise<Program> {
  const dist = path.resolve(await releasedBuild('044f716f', skip), '../../..');
  return importFromBuild(dist, [
    'io/daemon/node/node',
    'io/daemon/node/storage/open',
    'io/storage/snapshots/store',
  ]);
}

describe('beside members of 0.5.0', () => {
  test(
    'their leader keeps two dead voters, and the next leader removes them',
    PATIENCE,
    async ({ skip }) => {
      const released = await releasedProgram(skip);
      const problem = await play(
        async (run) => {
          const [a, b, ...rest] = await run.form(5);
          await run.kill(a, b);
          const arrived = await run.arrive(2);
          await run.expectMembersFor(70_000, 7);
          await run.moveLeadershipTo(arrived[1]);
          await run.expectVoters([...rest, ...arrived], 70_000);
        },
        SEED,
        (name) => (name === 'n7' ? undefined : released),
      );
      expect(problem).toBeNull();
    },
  );

  test('they are successors, and stay out once they are replaced', PATIENCE, async ({ skip }) => {
    const released = await releasedProgram(skip);
    const problem = await play(
      async (run) => {
        const hosts = await run.form(5);
        const leader = await run.leader();
        const [a, b, ...rest] = hosts.filter((host) => host !== leader);
        run.cutOff(a, b);
        await run.pass(3_000);
        await run.expectVoters([leader, ...rest, ...(await run.arrive(2))], 70_000);
        run.cluster.network.heal();
        await run.expectMembersFor(20_000, 5);
      },
      SEED,
      (name) => (name === 'n1' ? undefined : released),
    );
    expect(problem).toBeNull();
  });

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
