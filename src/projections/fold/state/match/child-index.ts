/** Finds the routes in a long list that may match an alert, without testing each route. */

import type { Labels } from '#commands/labels.ts';
import type { Interruptible } from '../store/interruptible.ts';
import { CandidateIndex } from './candidate-index.ts';
import { NeedCounts, needsOf, type Needs } from './demands.ts';
import { PREPARED_PER_YIELD, type RouteNode } from './route-nodes.ts';

/** Returns the children that may match these labels, in their original order. */
export type ChildIndex = (labels: Labels) => readonly RouteNode[];

/** The fewest children for which a lookup structure is built. Fewer are faster to test one by one. */
export const INDEXED_MIN = 16;

export function* indexOf(children: readonly RouteNode[]): Interruptible<ChildIndex> {
  const all: (readonly [RouteNode, Needs])[] = [];
  const counts = new NeedCounts();
  for (const child of children) {
    const needs = needsOf(child.route.matchers);
    counts.add(needs);
    if (all.push([child, needs]) % PREPARED_PER_YIELD === 0) yield;
  }
  const index = new CandidateIndex<RouteNode[]>(counts, () => []);
  for (const [i, [child, { demands, guards }]] of all.entries()) {
    if (i % PREPARED_PER_YIELD === 0) yield;
    index.slotOf(counts.rarestOf(demands), guards).push(child);
  }
  return (labels) => {
    const [first = [], ...others] = index.find(labels);
    return others.length === 0 ? first : first.concat(...others).sort((a, b) => a.index - b.index);
  };
}
