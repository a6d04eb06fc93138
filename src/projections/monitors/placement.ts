/**
 * Which members poll a monitor.
 *
 * Promise: all members compute the same from the same state. When a member is lost, only its own monitors and rule
 * groups move; when one is added, only those move that it takes.
 */

import type { Monitor } from '../../commands/config.ts';
import type { Pollers } from '../../commands/polls.ts';
import type { State } from '../state.ts';
import { textHash } from '../store/text-hash.ts';

/** What the placement depends on. */
export interface Placement {
  readonly leader: string | null;
  /** Undefined until a leader has recorded them. */
  readonly pollers: Pollers | undefined;
}

interface Index {
  readonly byName: ReadonlyMap<string, Monitor>;
  readonly needsPollers: boolean;
}

const NONE: readonly Monitor[] = [];
const indexes = new WeakMap<readonly Monitor[], Index>();

function indexOf({ config }: Pick<State, 'config'>): Index {
  const all = config?.command.config.monitors ?? NONE;
  const index = indexes.get(all) ?? {
    byName: new Map(all.map((monitor) => [monitor.name, monitor])),
    needsPollers: all.some(({ pollFrom }) => pollFrom !== undefined),
  };
  indexes.set(all, index);
  return index;
}

/** The monitors of the applied configuration, by name. */
export function monitorsOf(state: Pick<State, 'config'>): ReadonlyMap<string, Monitor> {
  return indexOf(state).byName;
}

/** Whether a monitor runs on other members than the leader. */
export function needsPollers(state: Pick<State, 'config'>): boolean {
  return indexOf(state).needsPollers;
}

/** The names of the members that poll a monitor or some of its rule groups, sorted. */
export function membersOf(monitor: Monitor, placement: Placement): readonly string[] {
  const keys = monitor.ruleGroups?.map(({ id }) => id) ?? [monitor.name];
  return [...new Set(keys.flatMap((key) => pollersOf(monitor, key, placement)))].sort();
}

/** The monitors that a member polls, each with only the rule groups that it evaluates. */
export function shareOf(
  member: string,
  monitors: Iterable<Monitor>,
  placement: Placement,
): readonly Monitor[] {
  return [...monitors].flatMap((monitor) => {
    const isOwn = (key: string): boolean => pollersOf(monitor, key, placement).includes(member);
    if (monitor.ruleGroups === undefined) return isOwn(monitor.name) ? [monitor] : [];
    const ruleGroups = monitor.ruleGroups.filter(({ id }) => isOwn(id));
    return ruleGroups.length === 0 ? [] : [{ ...monitor, ruleGroups }];
  });
}

function pollersOf(
  { pollFrom }: Monitor,
  key: string,
  { leader, pollers }: Placement,
): readonly string[] {
  if (pollFrom === undefined) return leader === null ? [] : [leader];
  if (pollers === undefined) return [];
  return pollFrom === 'all'
    ? [...pollers.voters, ...pollers.learners]
    : rendezvous(key, pollers.voters);
}

/** The member with the highest weight for the key; none of none. */
function rendezvous(key: string, members: readonly string[]): readonly string[] {
  const keyHash = mixed(textHash(key));
  let chosen: readonly string[] = [];
  let highest = -1;
  for (const member of members) {
    const weight = mixed(keyHash ^ mixed(textHash(member)));
    if (weight > highest) [chosen, highest] = [[member], weight];
  }
  return chosen;
}

/** The finalizer of MurmurHash3: FNV alone gives similar names similar hashes. */
function mixed(hash: number): number {
  const first = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return (second ^ (second >>> 16)) >>> 0;
}
