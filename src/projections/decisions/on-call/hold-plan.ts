/**
 * Decides, on the leader, which alerts of a group its holds cover. This is the first part of each decision about the
 * group, so no page leaves for an alert that a hold covers.
 */

import { heldBy, type Flush, type Muted } from '#commands/notifications/decisions.ts';
import { announcedBySteps } from '#fold/alerting/on-call/ack-holds.ts';
import { escalatesIn } from '#fold/alerting/on-call/directory.ts';
import {
  areAlike,
  heldAckOf,
  holdOf,
  isHoldCandidate,
  likenessOf,
  runningHolds,
  type GroupsAt,
} from '#fold/alerting/on-call/held-alerts.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Group, State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { changedTableInterruptibly, existing, get } from '#state/store/table.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import { areSameProblem, profileOf, type Profile } from './alike-alerts.ts';

/** The most alerts that one decision holds, and the most that it releases, so that it fits into an entry. */
const CHANGES_MAX = 32_768;
/** An alert is compared with at most this many acknowledged alerts of its problem. If none of them is alike, it pages. */
const EXAMPLES_MAX = 16;

export interface HoldPlan {
  /** The fields of the decision that say which alerts are held. */
  readonly lists: Pick<Flush, 'held' | 'released'>;
  /** The state with the acknowledgements that the fold will make of `lists`. The rest of the decision reads this state. */
  readonly state: State;
}

interface HoldPlanInput {
  readonly state: State;
  readonly now: number;
  readonly group: Group;
  readonly muted: readonly Muted[];
  readonly isTick: boolean;
}

/** An alert that a person has acknowledged, and with which further alerts are compared. */
interface Example {
  readonly fingerprint: string;
  readonly profile: Profile;
}

/** Returns the alerts that a decision holds or releases. Only a tick releases, so that a short dip ends no hold. */
export function* planHolds(input: HoldPlanInput): Interruptible<HoldPlan> {
  const { group, isTick, now, state } = input;
  if (group.ackHolds === undefined || !hasRule(state, 'decidedHolds')) return { lists: {}, state };
  const groups = groupsAt(state, now);
  const isAnnounced = announcedBySteps(groups);
  let examples: ReadonlyMap<string, readonly Example[]> | undefined;
  const acks = new Map<string, Ack | null>();
  const held = new Map<string, string[]>();
  const released: string[] = [];
  for (const fingerprint of yield* sortInterruptibly(group.alerts, compareStrings)) {
    yield;
    const alert = get(state.alerts, fingerprint);
    const before = get(state.acks, fingerprint);
    if (alert === undefined || !escalatesIn(alert, group)) continue;
    const isUndecided =
      before === undefined
        ? isHoldCandidate(groups, alert) && !isAnnounced(fingerprint, alert)
        : isTick && before.isHeld === true && now < before.expiresAt;
    if (!isUndecided) continue;
    examples ??= yield* examplesOf(input);
    const own = profileOf(alert);
    const ack = (examples.get(own.shared) ?? [])
      .values()
      .filter(({ profile }) => areSameProblem(own, profile))
      .filter((each) => before !== undefined || isHoldCandidate(groups, alert, each.fingerprint))
      .map((each) => heldAckOf(groups, alert, each.fingerprint))
      .find((each) => each !== undefined);
    if (ack?.heldLike === undefined) {
      if (before === undefined || released.length === CHANGES_MAX) continue;
      released.push(fingerprint);
      acks.set(fingerprint, null);
    } else if (ack.heldLike !== before?.heldLike && acks.size - released.length < CHANGES_MAX) {
      addToList(held, ack.heldLike, fingerprint);
      acks.set(fingerprint, ack);
    }
  }
  return {
    lists: {
      held: [...held].map(([like, alerts]) => ({ like, alerts })),
      ...(released.length > 0 && { released }),
    },
    state:
      acks.size === 0
        ? state
        : { ...state, acks: yield* changedTableInterruptibly(state.acks, acks) },
  };
}

/** Returns the open alerts that the next decisions about these groups will hold. */
export function* heldNext(
  state: State,
  now: number,
  groups: readonly Group[],
): Interruptible<ReadonlySet<string>> {
  const held: (readonly string[])[] = [];
  for (const group of groups)
    held.push(heldBy((yield* planHolds({ state, now, group, muted: [], isTick: false })).lists));
  return new Set(held.flat());
}

/** Whether a hold of the group would cover one of these resolved alerts if the alert fired again now. */
export function* wouldHoldAny(
  state: State,
  now: number,
  group: Group,
  alerts: Iterable<string>,
): Interruptible<boolean> {
  const holds = runningHolds(groupsAt(state, now), group);
  if (holds.length === 0) return false;
  const examples = yield* examplesOf({ state, now, group, muted: [], isTick: false });
  for (const fingerprint of alerts) {
    yield;
    const alert = existing(state.alerts, fingerprint);
    const own = profileOf(alert);
    const isHeld = hasRule(state, 'decidedHolds')
      ? examples.get(own.shared)?.some(({ profile }) => areSameProblem(own, profile)) === true
      : holdOf(state, holds, alert, undefined) !== undefined;
    if (isHeld) return true;
  }
  return false;
}

function groupsAt({ config, groups, reducers }: State, now: number): GroupsAt {
  return { config, reducers, at: now, get: (_, key) => get(groups, key) };
}

/**
 * Returns the acknowledged alerts of the group's holds, by the `shared` part of their profiles. A tick leaves out each alert
 * that no longer keeps its hold alive, as `tickHolds` does.
 */
function* examplesOf(input: HoldPlanInput): Interruptible<ReadonlyMap<string, readonly Example[]>> {
  const { group, isTick, muted, now, state } = input;
  const examples = new Map<string, Example[]>();
  const members = new Set(group.alerts);
  const mutedAlerts = new Set(muted.map((each) => each.fingerprint));
  for (const hold of runningHolds(groupsAt(state, now), group)) {
    for (const fingerprint of hold.begunBy) {
      yield;
      const alert = get(state.alerts, fingerprint);
      const ack = get(state.acks, fingerprint);
      // With a new summary, the alert is no longer the problem that the person has acknowledged.
      if (alert === undefined || !areAlike(hold, likenessOf(state, alert))) continue;
      const isAnswered = ack !== undefined && !(ack.isHeld && mutedAlerts.has(fingerprint));
      const isOfGroup = members.has(fingerprint) && escalatesIn(alert, group);
      if (isTick && !(isAnswered && isOfGroup)) continue;
      const profile = profileOf(alert);
      if ((examples.get(profile.shared)?.length ?? 0) < EXAMPLES_MAX)
        addToList(examples, profile.shared, { fingerprint, profile });
    }
  }
  return examples;
}
