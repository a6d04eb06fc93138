/** Scenarios in which machines come and go, and nobody runs a command. The seed chooses the machines and the timing. */

import { NEWEST_BUILD, PREVIOUS_BUILD } from '../../support/simulator/builds.ts';
import { LawBroken } from '../../support/simulator/checker.ts';
import { FORGET_AFTER_MS, nodeOf, Turnover } from '../../support/simulator/turnover.ts';

const MINUTE = 60_000;

export const SCENARIOS = {
  async 'a slow reboot among four costs the vote until the member is back'(run: Turnover) {
    const [a, ...rest] = await run.form(4);
    await run.kill(a);
    await run.expectVotersFor(54_000, [a, ...rest]);
    await run.expectVoters(rest, 10_000, [a]);
    await run.expectAway([a], rest);
    await run.restart(a);
    await run.expectVoters([a, ...rest]);
    await run.expectAway([], [a, ...rest]);
    await run.expectReady(a);
  },

  async 'a spare comes and goes, and another member may then fail'(run: Turnover) {
    const [a, b, c] = await run.form(3);
    await run.stop(c);
    const [spare] = await run.arrive(1);
    await run.expectVoters([a, b, spare], 70_000, [c]);
    await run.restart(c);
    await run.expectVoters([a, b, c, spare]);
    await run.stop(spare);
    await run.expectVoters([a, b, c], 70_000, [spare]);
    await run.kill(a);
  },

  async 'five scale in to three, and one of the three reboots'(run: Turnover) {
    const [a, b, c, ...rest] = await run.form(5);
    await run.stop(a);
    await run.pass(run.upTo(20_000));
    await run.stop(b);
    await run.expectVoters([c, ...rest], 70_000, [a, b]);
    await run.kill(c);
    await run.expectAway([a, b], rest);
  },

  async 'one of five keeps its vote'(run: Turnover) {
    const [a, ...rest] = await run.form(5);
    await run.kill(a);
    await run.expectVotersFor(1.5 * MINUTE, [a, ...rest]);
    await run.expectAway([], rest);
  },

  async 'of six, only one of two silent members loses its vote'(run: Turnover) {
    const [a, b, ...rest] = await run.form(6);
    await run.kill(a);
    await run.kill(b);
    await run.expectVoters([b, ...rest], 70_000, [a]);
    await run.expectVotersFor(20_000, [b, ...rest]);
  },

  async 'new members that lead in turns take the votes of the dead'(run: Turnover) {
    const [a, b, ...rest] = await run.form(5);
    await run.kill(a, b);
    const arrived = await run.arrive(2);
    for (const leader of [...arrived, ...arrived]) {
      await run.moveLeadershipTo(leader);
      await run.pass(10_000);
    }
    await run.expectVoters([...rest, ...arrived], 20_000, [a, b]);
  },

  async 'each old machine is stopped as soon as the last new machine is ready'(run: Turnover) {
    const old = await run.form(3);
    const arrived = [];
    for (const host of old) {
      await run.stop(host);
      await run.pass(1_500);
      arrived.push(...(await run.arrive(1)));
      await run.expectReady(arrived.at(-1)!, 70_000);
    }
    await run.expectVoters(arrived, 15_000, old);
  },

  async 'a restarted member waits for a vote to spare, and running members stay ready'(
    run: Turnover,
  ) {
    const [a, b, c, d] = await run.form(4);
    await run.kill(a, b);
    await run.restart(b);
    await run.leader();
    await run.expectReady(c, 3_000);
    await run.expectReady(b, 90_000);
    await run.kill(d);
  },

  async 'a member that stays away is forgotten, and stays out'(run: Turnover) {
    const [a, b, ...rest] = await run.form(5);
    run.cutOff(a, b);
    await run.expectMembersFor(FORGET_AFTER_MS / 2, 5);
    await run.moveLeadershipTo(rest.find((host) => !nodeOf(host).isServing())!);
    await run.expectMembersFor(FORGET_AFTER_MS / 2 - 20_000, 5);
    await run.expectVoters(rest, 30_000);
    run.cluster.network.heal();
    await run.expectTrouble('removed', [a, b]);
    await run.kill(a);
    await run.restart(a);
    await run.expectTrouble('removed', [a]);
  },

  async 'a long time without a leader forgets nobody'(run: Turnover) {
    const [a, ...rest] = await run.form(4);
    await run.kill(a);
    await run.expectVoters(rest, 70_000, [a]);
    run.cutOff(rest[0]);
    run.cutOff(rest[1]);
    await run.pass(FORGET_AFTER_MS);
    run.cluster.network.heal();
    await run.expectMembersFor(30_000, 4);
    await run.restart(a);
    await run.expectVoters([a, ...rest]);
  },

  async 'of two members, a stopped member is never away'(run: Turnover) {
    const [a, b] = await run.form(2);
    await run.stop(a);
    await run.pass(1.5 * MINUTE);
    await run.expectAway([], [b]);
  },

  async 'an upgrade is finalized without the member that is away'(run: Turnover) {
    const [a, ...rest] = await run.form(4, PREVIOUS_BUILD);
    const before = nodeOf(a).status().upgrade.reducerVersion;
    await run.kill(a);
    await run.expectVoters(rest, 70_000, [a]);
    for (const host of rest) {
      await run.stop(host);
      run.cluster.install(host, NEWEST_BUILD);
      await run.restart(host);
      await run.expectReady(host);
    }
    const isFinalized = (): boolean => nodeOf(rest[0]).status().upgrade.reducerVersion > before;
    await run.until('the upgrade is finalized', isFinalized, 1.5 * MINUTE);
  },

  async 'a link that flaps costs no membership'(run: Turnover) {
    const [a, ...rest] = await run.form(4);
    for (const downMs of [70_000, run.upTo(MINUTE), 58_000 + run.upTo(5_000), 70_000]) {
      run.cutOff(a);
      await run.expectMembersFor(downMs, 4);
      run.cluster.network.heal();
      await run.expectMembersFor(1_000 + run.upTo(5_000), 4);
    }
    await run.expectVoters([a, ...rest]);
  },

  async 'a member without a leader names all silent members, and counts no voters'(run: Turnover) {
    const [a, b, c, d] = await run.form(4);
    await run.kill(a);
    await run.expectVoters([b, c, d], 70_000, [a]);
    await run.kill(b, c);
    await run.expectTrouble('no-leader', [d], 20_000);
    const names = [a, b, c].map(({ name }): string => name).toSorted();
    const [{ problem }] = nodeOf(d).troubles();
    if (problem !== `${d.name} has no leader, and no answer from ${names.join(', ')}.`) {
      throw new LawBroken('a member without a leader names the silent members', problem);
    }
    await run.restart(b);
  },

  async 'of two voters, a stopping member hands its vote back'(run: Turnover) {
    const [a, b] = await run.form(2);
    await run.stop(a);
    await run.expectEverythingNotified();
    await run.restart(a);
    await run.expectVoters([a, b]);
  },

  async 'members that are cut off say so, and vote again afterwards'(run: Turnover) {
    const [a, b, ...rest] = await run.form(5);
    run.cutOff(a, b);
    await run.expectCalmFor(9_500, [a, b, ...rest]);
    await run.expectTrouble('no-leader', [a, b], 6_000);
    await run.expectCalmFor(MINUTE, rest);
    await run.expectVoters(rest, 5_000, [a, b]);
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
    await run.pass(20_000);
    const { members } = nodeOf(gone).status();
    const down = members.find(({ health }) => health === 'down');
    if (down !== undefined) throw new LawBroken('a removed member calls nobody down', down.name);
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
): Promise<string | null> {
  const run = new Turnover(seed);
  try {
    await scenario(run);
    await run.expectEverythingNotified();
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}
