/**
 * Determines which members poll a monitor.
 *
 * All members compute the same placement from the same state. If a member is lost, only its own monitors and rule
 * groups move. If a member is added, only the monitors and rule groups that it takes move.
 */

import type { Monitor } from '#commands/config/config.ts';
import type { Pollers } from '#commands/input/polls.ts';
import type { State } from '../state.ts';
import { textHash } from '../store/text-hash.ts';

/** The inputs of the placement. */
export interface Placement {
  readonly leader: string | null;
  /** The members that can poll. Undefined until a leader has recorded them. */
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

/** Returns the monitors of the applied configuration, by name. */
export function monitorsOf(state: Pick<State, 'config'>): ReadonlyMap<string, Monitor> {
  return indexOf(state).byName;
}

/** Whether any monitor has `poll_from`, and so may run on members other than the leader. */
export function needsPollers(state: Pick<State, 'config'>): boolean {
  return indexOf(state).needsPollers;
}

/** Returns the sorted names of the members that poll a monitor, or that evaluate some of its rule groups. */
export function membersOf(monitor: Monitor, placement: Placement): readonly string[] {
  const keys = monitor.ruleGroups?.map(({ id }) => id) ?? [monitor.name];
  return [...new Set(keys.flatMap((key) => pollersOf(monitor, key, placement)))].sort();
}

/** Returns the monitors that `member` polls. Each has only the rule groups that this member evaluates. */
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

/** Picks one member for `key` by rendezvous hashing. The result is empty if there are no members. */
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

/** The finalizer of MurmurHash3. It is needed because FNV alone gives similar hashes to similar names. */
function mixed(hash: number): number {
  const first = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return (second ^ (second >>> 16)) >>> 0;
}
