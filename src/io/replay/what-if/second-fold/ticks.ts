/**
 * The ticks of groups after another configuration was put in the place of the recorded one.
 *
 * A reload starts all ticks anew. Where B has another configuration from the beginning there was no reload, so the
 * groups of both sides go on with the same ticks, as far as their routes allow.
 */

import { configOf, routeOfGroup } from '../../../../projections/match/routing.ts';
import type { Group, State } from '../../../../projections/state.ts';
import { changedTable, entries } from '../../../../projections/store/table.ts';
import { changedTimers, type TimerChange } from '../../../../projections/store/timers.ts';
import { sameGroupIn } from './same-group.ts';

/** The state `b` at `at`, with the ticks that its groups have in `a`. */
export function withTicksOf(a: State, b: State, at: number): State {
  if (a.config === null || b.config === null || configOf(a) === configOf(b)) return b;
  const groups: (readonly [key: string, row: Group])[] = [];
  const timers: TimerChange[] = [];
  // oxlint-disable-next-line walks/in-steps -- once, by a tool
  for (const [key, group] of entries(b.groups)) {
    const recorded = sameGroupIn(a, b, { key, group })?.group;
    if (recorded === undefined) continue;
    const [inA, inB] = [routeOfGroup(a, recorded).route, routeOfGroup(b, group).route];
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
