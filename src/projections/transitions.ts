/**
 * Transitions: one record for each change that a reducer made, with its ids, its actor and its
 * reason. Timelines, streams, metrics and logs read them, and derive nothing from commands or
 * states.
 *
 * Promise: a transition is never an input of the fold, and a command without effect causes only an
 * `ignored`. The scheduled end of a silence is not a transition, because nothing is folded then.
 */

import type { Actor } from '../commands/actor.ts';
import type { Admin } from '../commands/admin.ts';
import type { Command } from '../commands/command.ts';
import type { Check, Config } from '../commands/config.ts';
import type { Flush, Reason } from '../commands/decisions.ts';
import type { DefinitionKind } from '../commands/definitions.ts';
import type { FinalOutcome, Outcome } from '../commands/delivery.ts';
import type { Ping } from '../commands/heartbeats.ts';
import type { Lost } from '../commands/losses.ts';
import type { Labels } from '../commands/labels.ts';
import type { SetPollers } from '../commands/polls.ts';
import type { Notification, Silence } from './state.ts';
import type { Ack } from './tables/acks.ts';
import type { Escalation, Pause } from './tables/groups.ts';
import type { CalendarLink } from './tables/calendar-links.ts';
import type { Override } from './tables/overrides.ts';

export type Transition =
  | LeaderBegan
  | ListeningGap
  | ConfigApplied
  | DefinitionChanged
  | Admin
  | SilenceSet
  | SilenceEnded
  | BreachBegan
  | BreachEnded
  | AlertDeferred
  | PendingChanged
  | Pinged
  | HeartbeatOverdue
  | SenderChanged
  | AlertHeld
  | RuleHealthChanged
  | AlertFired
  | AlertResolved
  | AlertDropped
  | AckChanged
  | OverrideChanged
  | CalendarLinkChanged
  | EscalationChanged
  | Decided
  | NotificationChanged
  | CommandIgnored
  | SetPollers
  | PollChanged
  | Lost;

/** A monitor began to fail, fails for another reason, or has recovered. */
interface PollChanged {
  readonly kind: 'poll';
  readonly monitor: string;
  /** The name of its rule group, or empty. */
  readonly group: string;
  readonly node: string;
  readonly problem: string | null;
}

export interface LeaderBegan {
  readonly kind: 'leader';
  readonly node: string;
  /** The time of the last sign of a leader before it; 0 in an empty log. */
  readonly previousAt: number;
  /** How long there was no leader, without steps of log time. */
  readonly leaderlessMs: number;
}

/** A gap so long that monitors and senders get their full time again. */
interface ListeningGap {
  readonly kind: 'gap';
  readonly quietMs: number;
}

interface ConfigApplied {
  readonly kind: 'config';
  readonly origin: string;
  readonly config: Config;
  readonly actor: Actor | null;
}

interface DefinitionChanged {
  readonly kind: 'definition';
  readonly of: DefinitionKind;
  readonly name: string;
  /** `taken over`: a reload has made it the file's. */
  readonly change: 'created' | 'changed' | 'deleted' | 'taken over';
  /** With `taken over`: the file's definition differs from the one that the API had. */
  readonly isReplaced?: true;
  readonly actor: Actor | null;
}

interface SilenceSet {
  readonly kind: 'silence';
  readonly id: string;
  /** The silence that was edited: this one, or the one that it replaces; null for a new one. */
  readonly edits: string | null;
  readonly silence: Silence;
  readonly actor: Actor | null;
}

/** A silence ended before its time. */
interface SilenceEnded {
  readonly kind: 'expired';
  readonly id: string;
  readonly silence: Silence;
  readonly cause: 'by hand' | 'replaced';
  readonly actor: Actor | null;
}

interface BreachBegan {
  readonly kind: 'breach';
  readonly check: Check;
  readonly series: string;
  /** The reading in breach; null when the breach is a missing reading. */
  readonly value: number | null;
  /** When the alert will fire if the breach lasts. */
  readonly firesAt: number;
  /** Present if it began on another shard. */
  readonly isTakenOver?: true;
}

/** A breach ended before its alert fired. */
interface BreachEnded {
  readonly kind: 'recovered';
  readonly check: Check;
  readonly series: string;
}

/** A breach has lasted, and its alert fires only when the state has capacity for it. */
interface AlertDeferred {
  readonly kind: 'deferred';
  readonly check: Check;
  readonly series: string;
  readonly limit: AlertLimit;
}

/** The same three for an alert that belongs to no plain check; `check` is the name of what raises it. */
export type PendingChanged = { readonly check: string; readonly labels: Labels } & (
  | {
      readonly kind: 'alertPending';
      readonly value: number | null;
      /** When it will fire if the breach lasts; null if that depends on further readings. */
      readonly firesAt: number | null;
      readonly isTakenOver?: true;
    }
  | { readonly kind: 'alertCleared' }
  | { readonly kind: 'alertDeferred'; readonly limit: AlertLimit }
);

interface Pinged extends Ping {
  /** Those of the heartbeat's alert. */
  readonly labels: Labels;
  /** For an end after a start: how long the job ran. */
  readonly durationMs: number | null;
}

export const SENDER_CHANGES = [
  'expected',
  'up',
  'down',
  'retired',
  'goodbye',
  'forgotten',
  'expired',
] as const;

export type SenderChange = (typeof SENDER_CHANGES)[number];

interface SenderChanged {
  readonly kind: 'sender';
  readonly sender: string;
  readonly change: SenderChange;
}

/** A forwarded alert did not expire, because its sender could not refresh it or because it may be moving. */
interface AlertHeld {
  readonly kind: 'held';
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly sender: string;
  /** Present if the sender is not silent, and the alert waits for another shard to raise it. */
  readonly isMoving?: true;
}

/** A heartbeat went down because no ping came in time. */
interface HeartbeatOverdue {
  readonly kind: 'overdue';
  readonly heartbeat: string;
  readonly labels: Labels;
  readonly reason: 'late' | 'overrun';
  /** When the grace began: when the ping was due, or the job started. */
  readonly dueAt: number;
  readonly graceMs: number;
  /** 0 for never. */
  readonly lastPingAt: number;
}

/** A Prometheus rule began to fail, or has a result again. */
interface RuleHealthChanged {
  readonly kind: 'ruleHealth';
  readonly monitor: string;
  readonly group: string;
  readonly rule: string;
  /** Null when it has recovered. */
  readonly error: string | null;
}

/** The limit that defers an alert. */
export type AlertLimit = 'max_alerts' | 'memory';

interface AlertFired {
  readonly kind: 'firing';
  readonly fingerprint: string;
  readonly labels: Labels;
  /** The name of its check; null for a pushed alert. */
  readonly check: string | null;
  /**
   * The reading that began the breach; null for a pushed alert, and when the breach is a missing
   * reading.
   */
  readonly value: number | null;
  /** Who pushed it; null for the alert of a check. */
  readonly pushedBy: string | null;
  /** Its start, according to its sender. */
  readonly startsAt: number;
  /** The annotations of a check are templates, which are rendered when they are shown. */
  readonly annotations: Labels;
  readonly generatorUrl: string;
}

interface AlertResolved {
  readonly kind: 'resolved';
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly cause: ResolvedCause;
  /** Who pushed its end; null for every other cause. */
  readonly pushedBy: string | null;
  /** The fingerprints of its successors; only for the cause `replaced`. */
  readonly replacedBy?: readonly string[];
}

/** Why an alert has ended. Only the first two causes say that its problem is over. */
export type ResolvedCause =
  /** Its source has evaluated current data, and found no breach. */
  | 'recovered'
  /** Its client has pushed its end. */
  | 'pushed'
  /** Its client has not pushed it again in time, its rule has had no result for `series_expiry`, or its replicas fail. */
  | 'expired'
  /** A person has removed or narrowed its definition. */
  | 'check changed'
  /** An edit has given it other labels, and the problem goes on in its successors. */
  | 'replaced'
  | RemovalCause;

/** Why a source ends an alert that has no successor. */
export type EndCause = Exclude<ResolvedCause, 'pushed' | 'replaced'>;

/** Why a series is removed. An alert that is `released` to another shard is removed with it, and no end is notified. */
export type RemovalCause = 'series forgotten' | 'released';

/** A resolved alert left a group although an integration has not accepted its end, which it may never get. */
interface AlertDropped {
  readonly kind: 'dropped';
  readonly fingerprint: string;
  readonly labels: Labels;
  /** The key of the group. */
  readonly group: string;
  readonly receiver: string;
}

type AckChanged = {
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly ack: Ack;
  readonly actor: Actor | null;
} & (
  | {
      readonly kind: 'acknowledged';
      /** Present if nobody has acted: the alert has returned, and its suspended acknowledgement holds again. */
      readonly isRestored?: true;
    }
  | { readonly kind: 'unacknowledged'; readonly cause: AckEndCause }
);

/** `suspended`: the alert has resolved, and the acknowledgement holds again if the alert returns soon. */
export type AckEndCause = 'by hand' | 'expired' | 'resolved' | 'suspended';

type OverrideChanged = {
  readonly schedule: string;
  readonly override: Override;
  readonly actor: Actor | null;
} & ({ readonly kind: 'overridden' } | { readonly kind: 'overrideCancelled' });

type CalendarLinkChanged = {
  readonly id: string;
  readonly link: CalendarLink;
  readonly actor: Actor | null;
} & ({ readonly kind: 'calendarLinkCreated' } | { readonly kind: 'calendarLinkRevoked' });

/** A step was taken, or the escalation of a group has paused, resumed, moved or ended. */
type EscalationChanged = {
  readonly group: string;
  readonly groupLabels: Labels;
  readonly escalation: Escalation;
} & (
  | { readonly kind: 'escalated' }
  | { readonly kind: 'escalationPaused'; readonly pause: Pause }
  | { readonly kind: 'escalationResumed' }
  | { readonly kind: 'escalationMoved'; readonly from: string }
  | { readonly kind: 'escalationEnded'; readonly cause: EscalationEndCause }
);

/** What became of its last open alert, or that a reload has taken its policy or its group. */
export type EscalationEndCause = 'acknowledged' | 'resolved' | 'muted' | 'reload';

/** The decision about one integration of a group. */
interface Decided {
  readonly kind: 'decision';
  readonly flush: Flush;
  /** Its key; the name of the receiver where that has no integrations. */
  readonly integration: string;
  readonly notify: boolean;
  readonly reason: Reason | 'the receiver has no integrations';
  /** The notification that is owed from here on; null when it is withheld. */
  readonly notification: string | null;
}

/** A notification is owed, an attempt began or ended, or the notification was given up. */
interface NotificationChanged {
  readonly kind: 'notification';
  readonly id: string;
  /** The notification as it is now. */
  readonly row: Notification;
  /** As text: why it is owed, which node attempts it, or the answer of the receiver. */
  readonly detail: string;
  /** The end of an attempt; absent where this is not about one. */
  readonly outcome?: FinalOutcome;
  /** Present if a service has accepted the notification. The attempt ends later, with `outcome`. */
  readonly acceptance?: Outcome;
  /** Present if `outcome` ends an attempt that a service had accepted. No further attempt follows. */
  readonly wasAccepted?: true;
  /** Set exactly where the status is `replaced`. */
  readonly givenUp?: GivenUp;
}

/** Why a notification was replaced before it was delivered, according to the reducer. */
export interface GivenUp {
  readonly cause: GivenUpCause;
  /** The notification of the newer decision; null if that withholds, and for every other cause. */
  readonly replacedBy: string | null;
}

export type GivenUpCause =
  /** Its group was decided again; the new decision replaces it. */
  | 'newer decision'
  /** Its group was decided again, and its receiver no longer has the integration. */
  | 'integration gone'
  /** A configuration was applied that has no such group any more. */
  | 'reload'
  /** An attempt failed, and its group had been removed meanwhile. */
  | 'group gone'
  /** The last alerts of its group were dropped. */
  | 'alerts dropped'
  /** It was owed by an escalation that has ended. */
  | 'escalation ended'
  /** It was owed by an escalation that has paused. A step is sent when the escalation resumes. */
  | 'escalation paused'
  /** It was owed to a person who is no longer on call. */
  | 'off call';

/** A command had no effect. */
interface CommandIgnored {
  readonly kind: 'ignored';
  readonly command: Command['kind'];
  /** What it was about: the id of a group, a notification, a silence or a node; or whose readings. */
  readonly subject: string;
  readonly why: string;
}
