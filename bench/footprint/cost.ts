/** Runs the ordinary load on a cluster, and measures what it costs each member. */

import { readFileSync } from 'node:fs';
import { DAY_MS, SECOND_MS } from '../../src/io/base/lib/time/durations.ts';
import type { Member } from '../cluster/members.ts';
import { cpuSeconds, pause, percentile } from '../cluster/process.ts';
import { writtenBytes } from '../soak/usage.ts';
import type { Receiver } from '../storm/receiver.ts';
import { OrdinaryLoad, READINGS_PER_SECOND, toMembers } from './load.ts';

/** `cores` is the sum of all members. The next three figures are from the member that needed the most. */
export interface Cost {
  readonly cores: number;
  readonly syncsPerSecond: number;
  /** What the kernel counts as `write_bytes`: whole blocks, each time that they become dirty. */
  readonly gbWrittenPerDay: number;
  /** The mean of one sample a second. */
  readonly residentMb: number;
  /** The median time from a reading that fires to its webhook. */
  readonly latencyMs: number;
}

interface Counters {
  readonly cpuSeconds: number;
  readonly syncs: number;
  readonly bytesWritten: number;
  readonly readings: number;
}

/** V8 compiles the path of an entry only after many entries, and the heap takes time to find its size. */
export const WARM_UP_MS = 60 * SECOND_MS;

export async function costOfLoad(
  members: readonly Member[],
  receiver: Receiver,
  measureMs: number,
): Promise<Cost> {
  const load = await OrdinaryLoad.start(toMembers(members), receiver);
  try {
    await pause(WARM_UP_MS);
    load.latenciesMs.length = 0;
    const before = await Promise.all(members.map(countersOf));
    const beganMs = performance.now();
    const residentMb = await meanResidentMb(members, measureMs);
    const after = await Promise.all(members.map(countersOf));
    const seconds = (performance.now() - beganMs) / SECOND_MS;
    const rates = (key: keyof Counters): readonly number[] =>
      after.map((counters, i) => (counters[key] - (before[i]?.[key] ?? NaN)) / seconds);
    const readingsPerSecond = Math.min(...rates('readings'));
    if (!(readingsPerSecond > 0.98 * READINGS_PER_SECOND)) {
      throw new Error(
        `a member has applied only ${Math.round(readingsPerSecond)} readings a second`,
      );
    }
    return {
      cores: rates('cpuSeconds').reduce((sum, each) => sum + each),
      syncsPerSecond: Math.max(...rates('syncs')),
      gbWrittenPerDay: (Math.max(...rates('bytesWritten')) * DAY_MS) / SECOND_MS / 1e9,
      residentMb: Math.max(...residentMb),
      latencyMs: percentile(load.latenciesMs, 0.5),
    };
  } finally {
    load.stop();
  }
}

async function countersOf(member: Member): Promise<Counters> {
  return {
    cpuSeconds: cpuSeconds(member.child),
    bytesWritten: writtenBytes(member.child),
    syncs: await member.metric('tocsin_append_seconds_count'),
    readings: await member.metric('tocsin_observations_applied_total'),
  };
}

export async function meanResidentMb(
  members: readonly Pick<Member, 'child'>[],
  ms: number,
): Promise<readonly number[]> {
  const samples = Math.round(ms / SECOND_MS);
  let sums = members.map(() => 0);
  for (let sample = 0; sample < samples; sample++) {
    await pause(SECOND_MS);
    const before = sums;
    sums = members.map((member, i) => (before[i] ?? 0) + residentKib(member));
  }
  return sums.map((kib) => (kib * 1_024) / samples / 1e6);
}

function residentKib({ child }: Pick<Member, 'child'>): number {
  return Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1]);
}
