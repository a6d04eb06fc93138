/**
 * `flush`: the decision about one group at one of its ticks: notify these integrations and not
 * those, each with its reason.
 *
 * `tick` is the flush time that the decision uses up. The fold ignores a decision whose tick is no
 * longer the group's next one, so two leaders in a row cannot decide twice.
 */

import { LIMITS } from './limits.ts';
import { flag, list, oneOf, optional, record, text, time, whole, type TypeOf } from './schema.ts';

/** Why an integration is notified. The first five are the texts that Alertmanager 0.33 puts into a webhook. */
export const NOTIFY_REASONS = [
  'first notification',
  'new alerts added',
  'some alerts resolved',
  'all alerts resolved',
  'repeat interval elapsed',
  'escalation step',
  'hand-over',
  'fallback',
  'digest',
] as const;

/** Why an integration is not notified. */
export const WITHHOLD_REASONS = [
  'nothing new, repeat interval not elapsed',
  'every alert is muted',
  'resolved before anyone was told',
  'resolved notices are off for this integration',
  'the last notification is still being sent',
  'this build has no such integration',
  'every alert is acknowledged',
  'nobody is on call',
  'held for the digest',
  'every alert was replaced, and its successor still fires',
  'every alert is stale or acknowledged',
] as const;

export type Reason = (typeof NOTIFY_REASONS)[number] | (typeof WITHHOLD_REASONS)[number];

export function isNotifyReason(reason: Reason): boolean {
  return (NOTIFY_REASONS as readonly Reason[]).includes(reason);
}

const fingerprints = list(text(16), LIMITS.alertsPerGroup);

/** The integrations that one escalation remembers; beyond them it forgets the first. */
export const REACHED_MAX = 4_096;
export const VERDICTS_MAX = LIMITS.integrationsPerReceiver + 2 * REACHED_MAX;

const name = text(LIMITS.name);
const ordinal = whole(1, Number.MAX_SAFE_INTEGER);

/** The step that named an integration, and the schedule through which it did. Rounds and steps count from 1. */
const via = { round: ordinal, step: ordinal, schedule: optional(name) };

const reachSchema = record(
  {
    integration: text(LIMITS.integrationKey),
    ...via,
    /** `waiting`: its turn in the ladder has not come yet. `refused`: for good, since it was last notified. */
    status: oneOf(['waiting', 'notified', 'refused']),
    /** When its ladder notifies it next; 0 for never. */
    dueAt: time,
  },
  {
    /** True if its person is no longer on call, or no longer in the policy. It then gets only resolutions. */
    isOffCall: flag,
    /** True if the notification at `dueAt` is no step, and only says that an alert has returned. */
    isDueForReturn: flag,
  },
);

/** An integration that an escalation has reached. */
export type Reach = TypeOf<typeof reachSchema>;

const escalationChangeSchema = record(
  {
    /** The `index` of the escalation that the leader saw; 0 for none. */
    basedOn: time,
    /** Whether it begins anew, after the end of the escalation that ran. */
    isStart: flag,
    /** The running escalation from here on; null for its end or its pause. */
    next: optional(
      record(
        {
          name,
          round: ordinal,
          /** The last one taken. */
          step: ordinal,
          nextAt: time,
          reached: list(reachSchema, REACHED_MAX),
        },
        {
          /** When a leader must look at the escalation before its next step, as at a change of shifts. */
          reviewAt: time,
        },
      ),
    ),
  },
  {
    /** True if the escalation pauses, or stays paused. */
    isPause: flag,
  },
);

export type EscalationChange = TypeOf<typeof escalationChangeSchema>;

const verdictSchema = record(
  {
    /** `receiver/type[n]`, as {@link integrationKey} writes it. */
    integration: text(LIMITS.integrationKey),
    notify: flag,
    reason: oneOf([...NOTIFY_REASONS, ...WITHHOLD_REASONS]),
  },
  {
    via: record(via),
    /** True if a step, a ladder or a hand-over reaches it now; absent if a tick decides what it is still owed. */
    isReached: flag,
    /** The integration that it stands in for. */
    fallbackFor: text(LIMITS.integrationKey),
    /** True if it counts towards the limit of a digest. */
    isCounted: flag,
    /** True if it holds a group for a digest, and the leader saw that group held already. */
    wasHeld: flag,
  },
);

export type Verdict = TypeOf<typeof verdictSchema>;

const mutedSchema = record({
  fingerprint: text(16),
  /** Each cause in the form of `causeText` (causes.ts), such as `silence:<id>`. */
  by: list(text(2 * LIMITS.name), LIMITS.causesPerAlert),
});

export type Muted = TypeOf<typeof mutedSchema>;

export const flushSchema = record(
  {
    /** The key of the group's row, which begins with the position of its route. */
    group: text(LIMITS.groupKey),
    tick: time,
    firing: fingerprints,
    resolved: fingerprints,
    muted: list(mutedSchema, LIMITS.alertsPerGroup),
    verdicts: list(verdictSchema, VERDICTS_MAX),
  },
  {
    /** True if `tick` is the time of the group's second timer, which leaves its ticks as they are. */
    isOffTick: flag,
    /** Absent if the group has no escalation before and after. */
    escalation: escalationChangeSchema,
    /** The integrations whose deadlines pass with it; absent without any. */
    overdue: list(text(LIMITS.integrationKey), VERDICTS_MAX),
  },
);

export type Flush = { readonly kind: 'flush' } & TypeOf<typeof flushSchema>;

/** What one digest has at most; the other groups follow in the next one. */
export const DIGEST_GROUPS_MAX = 32_768;
export const DIGEST_ALERTS_MAX = 131_072;

export const digestSchema = record({
  integration: text(LIMITS.integrationKey),
  /** The end of the window, which it uses up. */
  tick: time,
  /** A group without alerts has nothing to tell any more. */
  groups: list(
    record({ group: text(LIMITS.groupKey), firing: fingerprints, resolved: fingerprints }),
    DIGEST_GROUPS_MAX,
  ),
});

/** The decision at the end of a digest's window. */
export type Digest = { readonly kind: 'digest' } & TypeOf<typeof digestSchema>;
