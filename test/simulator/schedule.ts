/**
 * The schedule of faults of a simulated cluster, generated from a seed before the run.
 *
 * Promise: the same seed gives the same list, and leaving out actions does not change the others,
 * so that a failure can be reduced to the relevant actions. Whether an action can apply is decided
 * at its time.
 */

import { SeededRandom } from '../../src/io/lib/seeded-random.ts';

/** The first kinds of actions. This list never changes, so that known seeds give the same runs. */
export const FIRST_ACTIONS = [
  'kill',
  'power cut',
  'crash at a write',
  'all lose power',
  'freeze',
  'clock step',
  'partition',
  'one way cut',
  'bridge partition',
  'bad weather',
  'slow disk',
  'disk error',
  'bit rot',
  'wipe',
  'grow',
  'shrink',
  'transfer',
] as const;

/** Later kinds use separate random numbers, and do not change the first list. */
const LATER_ACTIONS = ['upgrade', 'downgrade', 'snapshot rot'] as const;
/** The latest kinds, in the same way. */
const LAST_ACTIONS = ['put back'] as const;

/** Restores the files of a leader from an older copy. Also with separate random numbers. */
const LEADER_ACTIONS = ['put back leader'] as const;

/**
 * Gray faults: a member runs but cannot do the work of a leader. Also with separate random numbers.
 */
export const GRAY_ACTIONS = ['lost egress', 'slow syncs', 'descriptors gone'] as const;

/**
 * All receivers fail at once. Only runs that request these kinds have them, and they have no
 * others.
 */
export const RECEIVER_ACTIONS = [
  'receivers down',
  'receivers throttle',
  'receivers answer garbage',
  'receivers slow',
] as const;

export const ACTIONS = [
  ...FIRST_ACTIONS,
  ...LATER_ACTIONS,
  ...LAST_ACTIONS,
  ...LEADER_ACTIONS,
  ...GRAY_ACTIONS,
] as const;

export type ActionKind = (typeof ACTIONS)[number] | (typeof RECEIVER_ACTIONS)[number];

export interface Action {
  readonly atMs: number;
  readonly kind: ActionKind;
  /** Numbers from 0 to 1, which each action uses in its own way. */
  readonly who: number;
  readonly how: number;
  /** The duration, for actions that have one. */
  readonly lastsMs: number;
}

/** The weight of each kind. */
const WEIGHTS: Readonly<Record<ActionKind, number>> = {
  kill: 6,
  'power cut': 5,
  'crash at a write': 5,
  'all lose power': 1,
  freeze: 4,
  'clock step': 2,
  partition: 6,
  'one way cut': 4,
  'bridge partition': 2,
  'bad weather': 4,
  'slow disk': 3,
  'disk error': 2,
  'bit rot': 3,
  wipe: 2,
  grow: 3,
  shrink: 2,
  transfer: 4,
  upgrade: 5,
  downgrade: 2,
  'snapshot rot': 3,
  'put back': 1,
  'put back leader': 1,
  'lost egress': 3,
  'slow syncs': 2,
  'descriptors gone': 1,
  'receivers down': 2,
  'receivers throttle': 2,
  'receivers answer garbage': 1,
  'receivers slow': 2,
};

/** Actions of the later list for each one of the first. */
const LATER_SHARE = 0.5;
/**
 * Rare, because each suspends all others for seconds, and most of them cannot apply to the state of
 * the cluster.
 */
const LAST_SHARE = 0.15;
const GRAY_SHARE = 0.25;
const RECEIVER_SHARE = 0.2;

export interface ScheduleOptions {
  readonly seed: number;
  readonly lengthMs: number;
  /** Actions of the first list in ten seconds, on average. */
  readonly perTenSeconds: number;
}

/** The actions of the first list, then those of the later lists, each in the order of time. */
export function scheduleOf({ seed, lengthMs, perTenSeconds }: ScheduleOptions): readonly Action[] {
  const count = Math.round((lengthMs / 10_000) * perTenSeconds);
  return [
    ...drawn(FIRST_ACTIONS, count, { seed: seed ^ 0x5eed, lengthMs }),
    ...drawn(LATER_ACTIONS, Math.round(count * LATER_SHARE), { seed: seed ^ 0x1a7e, lengthMs }),
    ...drawn(LAST_ACTIONS, Math.round(count * LAST_SHARE), { seed: seed ^ 0x0bac, lengthMs }),
    ...drawn(LEADER_ACTIONS, Math.round(count * LAST_SHARE), { seed: seed ^ 0x1ead, lengthMs }),
    ...drawn(GRAY_ACTIONS, Math.round(count * GRAY_SHARE), { seed: seed ^ 0x62a7, lengthMs }),
    ...drawn(RECEIVER_ACTIONS, Math.round(count * RECEIVER_SHARE), {
      seed: seed ^ 0x4ec1,
      lengthMs,
    }),
  ];
}

function drawn(
  kinds: readonly ActionKind[],
  count: number,
  { seed, lengthMs }: Pick<ScheduleOptions, 'seed' | 'lengthMs'>,
): readonly Action[] {
  const random = new SeededRandom(seed);
  const actions = Array.from({ length: count }, (): Action => ({
    atMs: Math.floor(random.next() * lengthMs),
    kind: pick(kinds, random.next()),
    who: random.next(),
    how: random.next(),
    lastsMs: Math.floor(100 + random.next() ** 2 * 8_000),
  }));
  return actions.toSorted((a, b) => a.atMs - b.atMs);
}

function pick(kinds: readonly ActionKind[], share: number): ActionKind {
  let left = share * kinds.reduce((sum, kind) => sum + WEIGHTS[kind], 0);
  for (const kind of kinds) {
    left -= WEIGHTS[kind];
    if (left < 0) return kind;
  }
  return 'kill';
}

/**
 * The retention of members: half of all clusters have such a low limit that they drop history all
 * the time.
 */
export function historyOf(seed: number): { segmentBytesMax: number; retentionBytes?: number } {
  const isSmall = new SeededRandom(seed ^ 0x4157).next() < 0.5;
  return isSmall ? { segmentBytesMax: 4_096, retentionBytes: 50_000 } : { segmentBytesMax: 16_384 };
}
