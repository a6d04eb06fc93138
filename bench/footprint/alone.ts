/**
 * Sends the whole ordinary load to one follower, kills the other two members, and measures the follower while it pages alone.
 * Stalls and memory are measured in separate runs, because the thread that watches for stalls takes memory itself.
 */

import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { ALONE_AFTER_MS } from '../../src/io/base/ports/alone.ts';
import { Cluster, type Member } from '../cluster/members.ts';
import { inScratch, kill, pause, progress, until } from '../cluster/process.ts';
import { BUNDLED_MAIN } from '../cluster/program.ts';
import type { Receiver } from '../storm/receiver.ts';
import { stallsSince, type Stalls } from '../storm/stalls.ts';
import { meanResidentMb, WARM_UP_MS } from './cost.ts';
import { configFor, OrdinaryLoad, toMembers } from './load.ts';

/** The time alone is split into this many periods, so that growth shows. */
const PERIODS = 8;

/** Returns the mean resident memory of the follower in each period. It loses its majority only if `isAlone`. */
export function residentMbOverTime(
  receiver: Receiver,
  measureMs: number,
  isAlone: boolean,
): Promise<readonly number[]> {
  return underLoad(receiver, [], async (member, load, loseMajority) => {
    await pause(WARM_UP_MS);
    await (isAlone ? loseMajority() : pause(ALONE_AFTER_MS));
    const periods: number[] = [];
    while (periods.length < PERIODS) {
      load.latenciesMs.length = 0;
      periods.push(...(await meanResidentMb([member], measureMs / PERIODS)));
      progress(`${periods.at(-1)?.toFixed(0)} MB ${isAlone ? 'alone' : 'with a majority'}`);
    }
    if (load.latenciesMs.length === 0) throw new Error(`${member.name} has stopped paging`);
    return periods;
  });
}

/** Returns the stalls from the loss of the majority until the first page. The member makes its copy in that time. */
export function stallsAlone(receiver: Receiver): Promise<Stalls> {
  return inScratch((notes) => {
    process.env['TOCSIN_BENCH_WATCH'] = notes;
    const watch = pathToFileURL(path.resolve('dist-bench/bench/storm/watch.js')).href;
    return underLoad(receiver, ['--import', watch], async (_member, load, loseMajority) => {
      const since = await loseMajority();
      load.latenciesMs.length = 0;
      await until(() => load.latenciesMs.length > 0);
      return stallsSince(notes, since);
    });
  });
}

/** `loseMajority` resolves, once the member pages alone, to the time at which the other members were dead. */
function underLoad<T>(
  receiver: Receiver,
  nodeFlags: readonly string[],
  measure: (member: Member, load: OrdinaryLoad, loseMajority: () => Promise<number>) => Promise<T>,
): Promise<T> {
  return inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, configFor(receiver), nodeFlags, 3, BUNDLED_MAIN);
    const leader = await cluster.leader();
    const member = cluster.members.find((each) => each !== leader) as Member;
    const load = await OrdinaryLoad.start(toMembers([member]), receiver);
    const loseMajority = async (): Promise<number> => {
      let deadAt = 0;
      await load.loseMajority(async () => {
        for (const other of cluster.members) if (other !== member) await kill(other.child);
        deadAt = Date.now();
        await until(async () => (await member.metric('tocsin_paging_alone')) === 1, 1_000);
        // The carbon port opens a moment later.
        await pause(2_000);
      });
      return deadAt;
    };
    return measure(member, load, loseMajority).finally(() => (load.stop(), cluster.stop()));
  });
}
