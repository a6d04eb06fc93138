/**
 * Restores the ticks of groups after the second fold (B) has replaced the recorded configuration.
 *
 * A reload restarts all ticks. But if B has a different configuration from the beginning, no reload really happened. So
 * B's groups keep the recorded ticks, as far as their routes allow.
 */

import { configOf, routeOfGroup } from '#state/match/routing.ts';
import type { Group, KeptState, State } from '#state/state.ts';
import { changedTable, entries } from '#state/store/table.ts';
import { changedTimers, type TimerChange } from '#state/store/timers.ts';
import { sameGroupIn } from './same-group.ts';

/** Returns the state `b` at the time `at`, with the ticks that its groups have in `a`. */
export function withTicksOf(a: State, b: KeptState, at: number): KeptState {
  if (a.config === null || b.config === null || configOf(a) === configOf(b)) return b;
  const groups: (readonly [key: string, row: Group])[] = [];
  const timers: TimerChange[] = [];
  // oxlint-disable-next-line walks/interruptible -- runs once for each what-if, and does not block a node
  for (const [key, group] of entries(b.groups)) {
    const recorded = sameGroupIn(a, b, { key, group })?.group;
    if (recorded === undefined) continue;
    const inA = routeOfGroup(a, recorded).route;
    const inB = routeOfGroup(b, group).route;
    const nextFlush = recorded.flushed
      ? recorded.nextFlush - inA.groupIntervalMs + inB.groupIntervalMs
      : recorded.nextFlush - inA.groupWaitMs + inB.groupWaitMs;
    const { createdAt, flushed } = recorded;
    const row = { ...group, createdAt, flushed, nextFlush: Math.max(at, nextFlush) };
    groups.push([key, row]);
    timers.push({ key, at: group.nextFlush, set: false }, { key, at: row.nextFlush, set: true });
  }
  return {
    ...b,
    groups: changedTable(b.groups, groups),
    flushTimers: changedTimers(b.flushTimers, timers),
  };
}
