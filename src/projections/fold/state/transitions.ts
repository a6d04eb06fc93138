/**
 * Defines transitions. A transition records one change that a reducer made, with the ids involved, the actor and the
 * reason. Timelines, streams, metrics and logs read transitions instead of deriving changes from commands or states.
 *
 * A transition is never an input of the fold. A command that has no effect causes only an `ignored` transition. A
 * silence that reaches its scheduled end causes no transition, because nothing is folded at that time.
 */

import type { Actor } from '#commands/actor.ts';
import type { CredentialAction } from '#commands/cluster/accounts.ts';
import type { Admin, AdminAction } from '#commands/cluster/admin.ts';
import type { Command } from '#commands/command.ts';
import type { Check, Config } from '#commands/config/config.ts';
import type { DefinitionKind } from '#commands/config/definitions.ts';
import type { Ping } from '#commands/input/heartbeats.ts';
import type { IntakeFormat } from '#commands/input/intakes.ts';
import type { Lost } from '#commands/input/losses.ts';
import type { SetPollers } from '#commands/input/polls.ts';
import type { ForgottenBy } from '#commands/input/series.ts';
import type { Labels } from '#commands/labels.ts';
import type { Flush, Reason } from '#commands/notifications/decisions.ts';
import type { FinalOutcome, Outcome } from '#commands/notifications/delivery.ts';
import type { LonePage, LonePages } from '#commands/notifications/lone-pages.ts';
import type { Obstacle, ReportObstacle } from '#commands/notifications/obstacles.ts';
import type { NoteStatement } from '#commands/on-call/acks.ts';
import type { AddLateNote, WithdrawNote } from '#commands/on-call/amendments.ts';
import type { ClosedBy } from '#commands/on-call/pages.ts';
import type { Notification, Silence } from './state.ts';
import type { PageByHand } from './tables/alerts.ts';
import type { Escalation, Pause } from './tables/groups.ts';
import type { LastEvent } from './tables/intakes.ts';
import type { Ack } from './tables/on-call/acks.ts';
import type { CalendarLink } from './tables/on-call/calendar-links.ts';
import type { Override } from './tables/on-call/overrides.ts';

export type Transition =
  | LeaderBegan
  | ListeningGap
  | ConfigApplied
  | DefinitionChanged
  | Administered
  | SilenceSet
  | SilenceEnded
  | SeriesForgotten
  | BreachBegan
  | BreachEnded
  | AlertDeferred
  | PendingChanged
  | Pinged
  | HeartbeatOverdue
  | IntakeEventTaken
  | IntakeRefused
  | SenderChanged
  | AlertHeld
  | RuleHealthChanged
  | AlertFired
  | AlertResolved
  | AlertDropped
  | AckChanged
  | StepRequested
  | Noted
  | AddLateNote
  | WithdrawNote
  | ReassignmentChanged
  | CatchAllChanged
  | PageChanged
  | OverrideChanged
  | CalendarLinkChanged
  | EscalationChanged
  | Decided
  | NotificationChanged
  | CommandIgnored
  | SetPollers
  | PollChanged
  | ConnectionChanged
  | (ReportObstacle & { readonly obstacle: Obstacle })
  | LonePageSent
  | Lost;

/** A member has tried to send a page without a majority. */
interface LonePageSent {
  readonly kind: 'lonePage';
  readonly node: string;
  readonly page: LonePage;
}

/** Returns a transition for each page, so that readers can work through a large command in slices. */
export function lonePagesSent({ node, pages }: LonePages): readonly LonePageSent[] {
  return pages.map((page) => ({ kind: 'lonePage', node, page }));
}

/** A monitor began to fail, fails for another reason, or has recovered. */
interface PollChanged {
  readonly kind: 'poll';
  readonly monitor: string;
  /** The name of the Prometheus rule group, or empty if the change concerns no rule group. */
  readonly group: string;
  readonly node: string;
  readonly problem: string | null;
}

export interface LeaderBegan {
  readonly kind: 'leader';
  readonly node: string;
  /** When the previous leader was last known to be active; 0 if the log was empty. */
  readonly previousAt: number;
  /** How long the cluster had no leader, excluding jumps of log time. */
  readonly leaderlessMs: number;
}

/** No node was listening for so long that the timeouts for readings and pushed alerts start again. */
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
  /** `taken over` means that a reload has claimed a definition of the API, so the file owns it now. */
  readonly change: 'created' | 'changed' | 'deleted' | 'taken over';
  /** Present with `taken over` if the file's definition differs from the definition that the API had. */
  readonly isReplaced?: true;
  readonly actor: Actor | null;
}

interface SilenceSet {
  readonly kind: 'silence';
  readonly id: string;
  /**
   * The id of the silence that the client edited. It equals `id` for an update in place, and is the old id if this
   * silence replaces another. Null for a new silence.
   */
  readonly edits: string | null;
  readonly silence: Silence;
  readonly actor: Actor | null;
}

/** A silence was ended before its scheduled end. */
interface SilenceEnded {
  readonly kind: 'expired';
  readonly id: string;
  readonly silence: Silence;
  readonly cause: 'by hand' | 'replaced';
  readonly actor: Actor | null;
}

/** A person has forgotten `count` series. `subject` is the pattern, or words that name the alert of these series. */
interface SeriesForgotten extends ForgottenBy {
  readonly kind: 'seriesForgotten';
  readonly subject: string;
  readonly count: number;
}

interface BreachBegan {
  readonly kind: 'breach';
  readonly check: Check;
  readonly series: string;
  /** The reading that began the breach; null if the breach is that readings are missing. */
  readonly value: number | null;
  /** When the alert will fire if the breach lasts. */
  readonly firesAt: number;
  /** Present if the breach began on another shard and was handed over. */
  readonly isTakenOver?: true;
}

/** A breach ended before its alert fired. */
interface BreachEnded {
  readonly kind: 'recovered';
  readonly check: Check;
  readonly series: string;
}

/** A breach has lasted for `for`, but its alert must wait until the state has capacity for it. */
interface AlertDeferred {
  readonly kind: 'deferred';
  readonly check: Check;
  readonly series: string;
  readonly limit: AlertLimit;
}

/**
 * An alert became pending, cleared before it fired, or was deferred. These transitions are for all sources except plain
 * checks. `check` is the name of the source.
 */
export type PendingChanged = { readonly check: string; readonly labels: Labels } & (
  | {
      readonly kind: 'alertPending';
      readonly value: number | null;
      /** When the alert will fire if the breach lasts; null if that depends on further readings. */
      readonly firesAt: number | null;
      readonly isTakenOver?: true;
    }
  | { readonly kind: 'alertCleared' }
  | { readonly kind: 'alertDeferred'; readonly limit: AlertLimit }
);

interface Pinged extends Ping {
  /** The labels of the heartbeat's alert. */
  readonly labels: Labels;
  /** How long the job ran, if this ping ends a run whose start was reported. Otherwise null. */
  readonly durationMs: number | null;
}

/** An event of an intake was folded. The transitions of its alert follow. */
interface IntakeEventTaken extends Omit<LastEvent, 'at'> {
  readonly kind: 'intakeEvent';
  readonly intake: string;
  /** The labels of the open alert with the event's id. If there is no such alert, the labels of the event. */
  readonly labels: Labels;
}

/** A member has refused a request to an intake. */
interface IntakeRefused {
  readonly kind: 'intakeRefusal';
  readonly intake: string;
  readonly format: IntakeFormat;
  readonly reason: string;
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

/**
 * A forwarded alert was kept from expiring, because the cluster that forwards it is silent, or because the alert may be
 * moving to another shard.
 */
interface AlertHeld {
  readonly kind: 'held';
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly sender: string;
  /**
   * Present if the alert is kept because another shard may raise it, rather than because the forwarding cluster is
   * silent.
   */
  readonly isMoving?: true;
}

/** A heartbeat went down because no ping came in time. */
interface HeartbeatOverdue {
  readonly kind: 'overdue';
  readonly heartbeat: string;
  readonly labels: Labels;
  readonly reason: 'late' | 'overrun';
  /** When the grace period began: the time at which the ping was due, or at which the job started. */
  readonly dueAt: number;
  readonly graceMs: number;
  /** The time of the last ping; 0 if there never was one. */
  readonly lastPingAt: number;
}

/** A Prometheus rule began to fail, or has recovered. */
interface RuleHealthChanged {
  readonly kind: 'ruleHealth';
  readonly monitor: string;
  readonly group: string;
  readonly rule: string;
  /** Why the rule fails; null if it has recovered. */
  readonly error: string | null;
}

/** The limit that defers an alert. */
export type AlertLimit = 'max_alerts' | 'memory';

interface AlertFired {
  readonly kind: 'firing';
  readonly fingerprint: string;
  readonly labels: Labels;
  /** The name of the check that raised the alert; null for a pushed alert. */
  readonly check: string | null;
  /** The reading that began the breach. Null for a pushed alert, and if the breach is that readings are missing. */
  readonly value: number | null;
  /** The client that pushed the alert; null for an alert of a check. */
  readonly pushedBy: string | null;
  /** When the alert began, according to its source. */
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
  /** The client that pushed the resolution, or the name of its intake; null unless the cause is `pushed` and the client is known. */
  readonly pushedBy: string | null;
  /** The fingerprints of the alert's successors. Present only if the cause is `replaced`. */
  readonly replacedBy?: readonly string[];
  /** Present if a person has ended the alert by forgetting its series. */
  readonly forgottenBy?: ForgottenBy;
  /** Present if a person has closed the alert of an intake. */
  readonly closedBy?: ClosedBy;
}

/** Why an alert resolved. Only `recovered` and `pushed` mean that the problem is over. */
export type ResolvedCause =
  /** The alert's source evaluated current data and found no breach. */
  | 'recovered'
  /** The client pushed the alert as resolved, or the sender of an intake closed it. */
  | 'pushed'
  /**
   * The client did not push the alert again in time. For a Prometheus rule: it had no result for `series_expiry`, or
   * its replicas fail. For an intake: it had no trigger for `close_after`.
   */
  | 'expired'
  /** A user removed the alert's definition, or changed it so that it no longer produces the alert. */
  | 'check changed'
  /** An edit changed the alert's labels. The problem continues in the successor alerts. */
  | 'replaced'
  /** A person closed a page by hand, or the alert of an intake. */
  | 'closed'
  /** Nobody closed a page by hand within a day, or a test page within one round. */
  | 'page expired'
  | RemovalCause;

/** The causes with which a source can resolve an alert that has no successor. */
export type EndCause = Exclude<ResolvedCause, 'pushed' | 'replaced' | 'closed' | 'page expired'>;

/**
 * Why a series is removed. If it is `released` to another shard, its alerts are removed without a resolved
 * notification.
 */
export type RemovalCause = 'series forgotten' | 'released';

/**
 * A resolved alert was dropped from a group although an integration has not accepted the resolution. That integration
 * may never learn of it.
 */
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
      /** Present if no user acted: the alert fired again, which reinstated its suspended acknowledgement. */
      readonly isRestored?: true;
    }
  | { readonly kind: 'unacknowledged'; readonly cause: AckEndCause }
);

/**
 * Why an acknowledgement ended. `suspended` means that the alert has resolved, and the acknowledgement applies again if
 * the alert fires again soon. `hold ended` means that the hold of a held alert has ended before its time.
 */
export type AckEndCause =
  | 'by hand'
  | 'escalated'
  | 'reassigned'
  | 'expired'
  | 'hold ended'
  | 'resolved'
  | 'suspended';

/** A person has opened or closed a page by hand. `author` is always the person who opened the page. */
type PageChanged = PageByHand & {
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly actor: Actor | null;
} & ({ readonly kind: 'pageOpened' } | { readonly kind: 'pageClosed' });

/** A person has asked for the next escalation step of an alert. */
interface StepRequested {
  readonly kind: 'stepRequested';
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly author: string;
  readonly actor: Actor | null;
}

/** A person has written a note on an alert. The comment of an acknowledgement is reported by `acknowledged` alone. */
type Noted = Omit<StepRequested, 'kind'> &
  NoteStatement & { readonly kind: 'noted' } & Partial<
    Pick<AddLateNote, 'incidentStartedAt' | 'incidentEndedAt'>
  >;

/** A person has given an alert to `policy`, or the routes of the alert apply again. `author` has reassigned the alert. */
type ReassignmentChanged = Omit<StepRequested, 'kind'> & { readonly policy: string } & (
    | { readonly kind: 'reassigned' }
    | { readonly kind: 'reassignmentEnded'; readonly cause: ReassignmentEndCause }
  );

/** An alert has gone to a catch-all beside its team, or has left the catch-all. `policy` is empty if the catch-all has none. */
type CatchAllChanged = Pick<StepRequested, 'fingerprint' | 'labels'> & {
  readonly kind: 'catchAllChanged';
  readonly policy: string;
  readonly cause: CatchAllCause;
};

/** Why an alert has joined its catch-alls, or has left them (`team-reachable`). */
export type CatchAllCause =
  | 'team-unreachable'
  | 'team-unanswered'
  | 'held-with-catch-all'
  | 'team-reachable';

/** What is wrong with the policy to which an alert was reassigned. */
export type ReassignmentEndCause = 'deleted' | 'lowered' | 'unstaffed' | 'unanswered';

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

/** The escalation of a group took a step, paused, resumed, moved to another group, or ended. */
type EscalationChanged = {
  readonly group: string;
  readonly groupLabels: Labels;
  readonly escalation: Escalation;
} &
  // `previous` is the last step that the escalation took before. Its `step` is 0 if the escalation has just started.
  (
    | { readonly kind: 'escalated'; readonly previous: Pick<Escalation, 'round' | 'step'> }
    | { readonly kind: 'escalationPaused'; readonly pause: Pause }
    | { readonly kind: 'escalationResumed' }
    | { readonly kind: 'escalationMoved'; readonly from: string }
    | { readonly kind: 'escalationEnded'; readonly cause: EscalationEndCause }
  );

/**
 * Why an escalation ended: its last open alert was acknowledged, resolved or muted, a reassignment began or ended, or a
 * reload removed its policy or its group.
 */
export type EscalationEndCause = 'acknowledged' | 'resolved' | 'muted' | 'reload' | 'reassigned';

/** The decision about one integration of a group. */
interface Decided {
  readonly kind: 'decision';
  readonly flush: Flush;
  /** The key of the integration, or the name of the receiver if the receiver has no integrations. */
  readonly integration: string;
  readonly notify: boolean;
  readonly reason: Reason | 'the receiver has no integrations';
  /** The id of the notification that the integration is now owed; null if the decision withholds it. */
  readonly notification: string | null;
}

/** A notification was created, an attempt began or ended, or the notification was given up. */
interface NotificationChanged {
  readonly kind: 'notification';
  readonly id: string;
  /** The notification after the change. */
  readonly row: Notification;
  /** A description for people: why the notification is owed, which node attempts it, or what the receiver answered. */
  readonly detail: string;
  /** The outcome, if this transition is the end of an attempt. */
  readonly outcome?: FinalOutcome;
  /**
   * Present if a service has accepted the notification for later delivery. A later transition reports the `outcome`.
   */
  readonly acceptance?: Outcome;
  /**
   * Present if `outcome` is the final status of a notification that a service had accepted. No further attempt follows.
   */
  readonly wasAccepted?: true;
  /** Why the notification was given up. Present if and only if its status is `replaced`. */
  readonly givenUp?: GivenUp;
}

/** Why a notification was given up before it was delivered. */
export interface GivenUp {
  readonly cause: GivenUpCause;
  /**
   * The id of the notification that replaces it. Null if the newer decision sends nothing, and for every cause other
   * than `newer decision`.
   */
  readonly replacedBy: string | null;
}

export type GivenUpCause =
  /** The group was decided again, and the new decision supersedes the notification. */
  | 'newer decision'
  /** The group was decided again, and its receiver no longer has the integration. */
  | 'integration gone'
  /** A reload removed the notification's group. */
  | 'reload'
  /** An attempt failed, and the group had been removed in the meantime. */
  | 'group gone'
  /** The last alerts of the group were dropped, because their resolution could not be delivered for too long. */
  | 'alerts dropped'
  /** The notification belonged to an escalation that has ended. */
  | 'escalation ended'
  /**
   * The notification belonged to an escalation that has paused. If it was a step, it is sent when the escalation
   * resumes.
   */
  | 'escalation paused'
  /** The notification was for a person who is no longer on call. */
  | 'off call'
  /** The notification was a notice that is no longer true, or that could not be delivered in time. */
  | 'notice outdated'
  /** The notification was a waiting notice, and a newer notice names its alerts too. */
  | 'notice merged'
  /** While the notification waited for a bundle, its alerts were acknowledged, resolved or fired again. */
  | 'alerts changed'
  /** The notification is a bundle whose attempt has failed. The notifications that it carried wait again. */
  | 'bundle failed';

/** A command had no effect. */
interface CommandIgnored {
  readonly kind: 'ignored';
  readonly command: Command['kind'];
  /**
   * What the command was about: the id of a group, a notification, a silence or a node, or the source of its readings.
   */
  readonly subject: string;
  readonly why: string;
}

/** A connection for answers went down, or came back if `problem` is null. */
interface ConnectionChanged {
  readonly kind: 'connection';
  readonly integration: string;
  readonly problem: string | null;
}

/** An administrator's request, or a change of an account or of a token. */
export interface Administered extends Omit<Admin, 'action'> {
  readonly action: AdminAction | CredentialAction;
}
