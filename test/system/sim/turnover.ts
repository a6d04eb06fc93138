/** Scenarios in which machines come and go, and nobody runs a command. The seed chooses the machines and the timing. */

import { LawBroken } from '../../support/simulator/checker.ts';
import type { Program } from '../../support/simulator/process.ts';
import { nodeOf, Turnover } from '../../support/simulator/turnover.ts';

const MINUTE = 60_000;

export const SCENARIOS = {
  async 'two of five die, and two new names replace them after a minute'(run: Turnover) {
    const [a, b, ...rest] = await run.form(5);
    await run.kill(a, b);
    const diedAtMs = run.cluster.time.nowMs;
    const arrived = await run.arrive(2);
    for (const host of arrived) await run.expectReady(host);
    await run.expectMembersFor(diedAtMs + 55_000 - run.cluster.time.nowMs, 7);
    await run.expectVoters([...rest, ...arrived], 20_000);
  },

  async 'a successor counts once, also for the next leader'(run: Turnover) {
    const [a, b, ...rest] = await run.form(5);
    await run.kill(a, b);
    const [first] = await run.arrive(1);
    await run.until('one member is removed', () => run.members()?.length === 5, 70_000);
    await run.moveLeadershipTo(first);
    await run.expectMembersFor(1.5 * MINUTE, 5);
    await run.expectVoters([...rest, first, ...(await run.arrive(1))]);
  },

  async 'successors that lead in turns remove their predecessors'(run: Turnover) {
    const [a, b, ...rest] = await run.form(5);
    await run.kill(a, b);
    const arrived = await run.arrive(2);
    for (const leader of [...arrived, ...arrived]) {
      await run.moveLeadershipTo(leader);
      await run.pass(10_000);
    }
    await run.expectVoters([...rest, ...arrived], 20_000);
  },

  async 'each old machine is stopped as soon as the last new machine is ready'(run: Turnover) {
    const arrived = [];
    for (const old of await run.form(3)) {
      await run.stop(old);
      await run.pass(1_500);
      arrived.push(...(await run.arrive(1)));
      await run.expectReady(arrived.at(-1)!, 70_000);
    }
    await run.expectVoters(arrived);
  },

  async 'a successor that has died replaces nobody'(run: Turnover) {
    const [a, b] = await run.form(7);
    await run.kill(a, b);
    await run.kill(...(await run.arrive(1)));
    await run.expectMembersFor(1.5 * MINUTE, 8);
  },

  async 'a reboot after growing removes nobody'(run: Turnover) {
    const [a, b, c] = await run.form(3);
    const arrived = await run.arrive(2);
    await run.pass(10_000);
    await run.kill(a, b);
    await run.expectMembersFor(9 * MINUTE, 5);
    await run.restart(a, b);
    await run.expectVoters([a, b, c, ...arrived]);
  },

  async 'two new machines start just before two old machines stop'(run: Turnover) {
    const [a, b, c] = await run.form(3);
    const arrived = await run.arrive(2);
    await run.pass(MINUTE);
    await run.stop(a);
    await run.stop(b);
    await run.expectVoters([c, ...arrived], 10.5 * MINUTE);
  },

  async 'members that joined long before a silence replace nobody'(run: Turnover) {
    const [a, b] = await run.form(5);
    await run.pass(10.5 * MINUTE);
    await run.kill(a, b);
    await run.expectMembersFor(10.5 * MINUTE, 5);
  },

  async 'of two voters, a stopping member hands its vote back'(run: Turnover) {
    const [a, b] = await run.form(2);
    await run.stop(a);
    await run.expectEverythingNotified();
    await run.restart(a);
    await run.expectVoters([a, b]);
  },

  async 'a silent member stays until three voters remain'(run: Turnover) {
    const [a, b] = await run.form(2);
    await run.stop(a);
    await run.pass(3_000);
    const first = await run.arrive(1);
    await run.expectMembersFor(1.5 * MINUTE, 3);
    await run.expectVoters([b, ...first, ...(await run.arrive(1))]);
  },

  async 'of an even number of voters, a silent voter is removed without a successor'(
    run: Turnover,
  ) {
    const [a, ...rest] = await run.form(4);
    await run.kill(a);
    await run.expectVoters(rest, 70_000);
  },

  async 'members that are cut off say so, and keep their votes'(run: Turnover) {
    const [a, b, ...rest] = await run.form(5);
    run.cutOff(a, b);
    await run.expectCalmFor(9_500, [a, b, ...rest]);
    await run.expectTrouble('no-leader', [a, b], 6_000);
    await run.expectCalmFor(1.5 * MINUTE, rest);
    run.cluster.network.heal();
    await run.expectTrouble(null, [a, b], 5_000);
    await run.expectVoters([a, b, ...rest]);
  },

  async 'a member that hears the leader, but is not heard, says so'(run: Turnover) {
    const hosts = await run.form(3);
    const leader = await run.leader();
    const mute = hosts.find((host) => host !== leader)!;
    for (const { nodeId } of hosts) run.cluster.network.cut(mute.nodeId, nodeId);
    await run.expectTrouble('no-leader', [mute], 20_000);
    run.cluster.network.heal();
    await run.expectTrouble(null, [mute], 5_000);
  },

  async 'members that were replaced while they were cut off stay out, and say so'(run: Turnover) {
    const [a, b, ...rest] = await run.form(5);
    run.cutOff(a, b);
    await run.pass(6_000);
    const voters = [...rest, ...(await run.arrive(2))];
    await run.expectVoters(voters, 70_000);
    run.cluster.network.heal();
    await run.expectTrouble('removed', [a, b]);
    await run.kill(a);
    await run.restart(a);
    await run.expectTrouble('removed', [a]);
    await run.expectMembersFor(20_000, 5);
  },

  async 'a member that asks to join just after its removal stays out'(run: Turnover) {
    const hosts = await run.form(3);
    const leader = await run.leader();
    const gone = hosts.find((host) => host !== leader)!;
    const { time } = run.cluster;
    await time.until(nodeOf(leader).changeMembership({ op: 'remove', node: gone.nodeId }));
    gone.isAdmitted = false;
    await time.until(run.cluster.admit(gone, leader));
    if (gone.isAdmitted) throw new LawBroken('a removed member stays out', gone.name);
    await run.expectTrouble('removed', [gone], 5_000);
  },
} satisfies Record<string, (run: Turnover) => Promise<void>>;

export type ScenarioName = keyof typeof SCENARIOS;

export const SCENARIO_NAMES = Object.keys(SCENARIOS) as ScenarioName[];

/** Returns the first seed for which {@link problemOfTurnover} plays the scenario. */
export function firstSeedOf(name: ScenarioName): number {
  return SCENARIO_NAMES.indexOf(name) + 1;
}

/** Plays the scenario of `seed`. Returns the law that it has broken, or null. */
export function problemOfTurnover(seed: number): Promise<string | null> {
  return play(SCENARIOS[SCENARIO_NAMES[(seed - 1) % SCENARIO_NAMES.length]], seed);
}

export async function play(
  scenario: (run: Turnover) => Promise<void>,
  seed: number,
  programOf?: (name: string) => Program | undefined,
): Promise<string | null> {
  const run = new Turnover(seed, programOf);
  try {
    await scenario(run);
    await run.expectEverythingNotified();
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}
