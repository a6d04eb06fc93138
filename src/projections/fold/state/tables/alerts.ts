/**
 * The table of firing and resolved alerts, keyed by fingerprint. Pending alerts are not in this table: they are stored
 * as breaches.
 */

import type { LastResort } from '#commands/cluster/troubles.ts';
import type { ForgottenBy } from '#commands/input/series.ts';
import { labelsText, type Labels } from '#commands/labels.ts';
import type { ClosedBy } from '#commands/on-call/pages.ts';
import { entries, type Table } from '../store/table.ts';
import type { ByClientClock } from '../time/client-time.ts';
import type { LastStep } from './groups.ts';
import { keyed, section } from './layout.ts';
import type { Ack } from './on-call/acks.ts';

export interface Alert extends ByClientClock {
  readonly labels: Labels;
  /** The annotations as the check or the client wrote them. The annotations of a check may contain templates. */
  readonly annotations: Labels;
  readonly generatorUrl: string;
  /** The check or other source that raised the alert; null for a pushed alert and for a page by hand. */
  readonly origin: Origin | null;
  /** Present only on a page by hand. This field, not the labels, makes the alert go to the paged person. */
  readonly page?: PageByHand;
  /** Present while a person's choice of a policy replaces the policies of the alert's routes. */
  readonly reassigned?: Reassignment;
  /** Present while no catch-all yields the alert, because its team could not be reached: see `on-call/work/catch-alls.ts`. */
  readonly isWithCatchAll?: true;
  /** Present on an alert about Tocsin itself whose own routes have reached nobody: see `on-call/last-resort.ts`. */
  readonly lastResort?: LastResort;
  /** Present on a resolved alert that has notes or is reassigned. Both continue if the alert fires again before this time. */
  readonly continuesUntil?: number;
  readonly startsAt: number;
  /**
   * When the alert resolved. For a firing pushed alert, when it expires unless it is pushed again. 0 if that is not
   * known.
   */
  readonly endsAt: number;
  /** True when `endsAt` was filled in from `resolve_timeout`. */
  readonly endsByTimeout: boolean;
  readonly resolved: boolean;
  /**
   * Present on a firing alert whose source has fallen silent: the log time at which it would have expired. It fires on only
   * because nobody has answered its page: see `alerts/unreported.ts`.
   */
  readonly unreportedSince?: number;
  /** Present on a firing pushed alert whose `endsAt` is a recovery by a clock that is ahead: see `alerts/pushed-ends.ts`. */
  readonly isRecovering?: true;
  /**
   * Present on an alert that is resolved without a recovery. It has `expired` if its pushes, its readings or the results
   * of its rule stopped, or if it is a test page that nobody acknowledged. It was `edited` if a change of the
   * configuration ended it. It was `forgotten` if a person forgot its series, and `closed` if a person closed the alert
   * of an intake, or a request for help.
   */
  readonly unrecovered?: 'expired' | 'edited' | 'forgotten' | 'closed';
  /** Present if `unrecovered` is `forgotten`. */
  readonly forgottenBy?: ForgottenBy;
  /** Present if `unrecovered` is `closed`. */
  readonly closedBy?: ClosedBy;
  readonly updatedAt: number;
  /**
   * The time of the alert's timer in `foldTimers`, or 0 if it has none. The timer may be earlier than necessary; the
   * row is checked again when it fires.
   */
  readonly wakeAt: number;
  /** The keys of the groups that contain the alert. */
  readonly groups: readonly string[];
  /**
   * The log index at which this occurrence began. It is stored only if the configuration has escalations or fallbacks,
   * whose steps and links must tell occurrences apart.
   */
  readonly firedIndex?: number;
  /** Present on a resolved alert whose escalation or acknowledgement continues if the alert fires again soon. */
  readonly dip?: Dip;
  /** Present if the last acknowledgement of this occurrence has ended by expiring. */
  readonly expiredAck?: Pick<Ack, 'author' | 'expiresAt' | 'isHeld'>;
  /** The author whom the next flush tells that their acknowledgement has run out, or that the alert has resolved. */
  readonly ackEndOwedTo?: string;
  /** Present if this occurrence began while the resolved row of the previous occurrence was still kept. */
  readonly hasReturned?: true;
  /** Present if the alert began to fire in a group with a hold, until the leader has decided whether a hold covers it. */
  readonly mayBeHeld?: true;
  /** How often the alert has fired again since it first resolved under an acknowledgement. Absent before that resolution. */
  readonly returnsSinceAck?: number;
  /** When the sender of an intake last reported a new or worse problem. The alert is news to whoever was told earlier. */
  readonly renewedAt?: number;
  /** Present on a resolved alert of an intake: its last `senderRank`. A return with a higher rank pages. */
  readonly senderRank?: number;
  /** Present on a resolved alert of an intake: the last `members` of its sender's group. A return with another member pages. */
  readonly senderMembers?: readonly string[];
  /** Present on a firing alert that has paused an escalation by inhibiting its alerts. */
  readonly hasPausedEscalation?: true;
  /**
   * The number of groups that still owe this alert's resolution although a reload has routed it out of them. Absent if
   * 0.
   */
  readonly awaitedBy?: number;
  /**
   * The other sources that fire the same labels: see `life-cycle/shared-alerts.ts`. This field and the following ones
   * are absent when empty.
   */
  readonly others?: readonly SourceContent[];
  /**
   * The sources that fired this occurrence and then stopped, while another source kept it firing. Null stands for a
   * client's push.
   */
  readonly formerOrigins?: readonly (Origin | null)[];
  /**
   * If an edit has replaced this alert, the fingerprints of its successors, until they have resolved: see
   * `life-cycle/successors.ts`.
   */
  readonly replacedBy?: readonly string[];
  /**
   * The fingerprints of the successors of one of the alert's sources. Set when an edit has changed that source while
   * another source kept this alert firing.
   */
  readonly continuedIn?: readonly string[];
  /**
   * Until this log time, `replacedBy` also lists possible successors: alerts that could not be evaluated at the time of
   * the edit and may still fire.
   */
  readonly undecidedUntil?: number;
  /**
   * The name of an edited check whose series do not exist yet. The alerts that this check fires before `undecidedUntil`
   * become the successors.
   */
  readonly awaitedCheck?: string;
  /**
   * The fingerprints of the alerts that this alert has replaced. Their resolution is not notified until this alert
   * resolves.
   */
  readonly replaces?: readonly string[];
}

export interface PageByHand {
  /** The name of the paged policy, schedule or person. It follows renames, whereas the label `to` never changes. */
  readonly to: string;
  readonly author: string;
  /** Set if the page only tests a phone. */
  readonly isTest?: true;
}

export interface Reassignment {
  /** The name of the policy. It follows renames. */
  readonly to: string;
  readonly author: string;
  /** When the alert was reassigned. This time also identifies the alert's route, so it may be a few milliseconds later. */
  readonly at: number;
  /** The log index of the command. An answer to an earlier page does not cover the alert. */
  readonly index: number;
  /** Whether the policy had high urgency at that time. */
  readonly isUrgent: boolean;
}

/** What continues if a resolved alert fires again soon: see `on-call/dips.ts`. */
export interface Dip {
  /** Until this time an escalation waits for the alert to return; 0 if no escalation waits. */
  readonly awaitedUntil: number;
  /** The acknowledgement that applies again if the alert fires before `until`. */
  readonly suspended?: { readonly ack: Ack; readonly until: number };
  /** Present if a person has unacknowledged or escalated the alert during the dip. It applies until `awaitedUntil`. */
  readonly handBack?: HandBack;
}

/** What a person's Unacknowledge or Escalate during a dip leaves for the return of the alert. */
export interface HandBack {
  /** How far the alert had escalated, with one item for each policy. */
  readonly lastSteps: readonly LastStep[];
  /** Present if the person has asked for the step after `lastSteps`. */
  readonly isStepRequested?: true;
  /** The author who has asked for the next step. */
  readonly requestedBy?: string;
}

/** One source of an alert, with the annotations and URL that this source gives it. */
export interface SourceContent extends Pick<Alert, 'annotations' | 'generatorUrl'> {
  readonly origin: Origin;
}

/** The source of an alert that Tocsin raised itself. */
export interface Origin {
  /** The name of the check, heartbeat, intake or Prometheus rule. */
  readonly check: string;
  /** The id of the series for a plain check; otherwise {@link NO_SERIES}. */
  readonly series: number;
  /**
   * The newest value. For a plain check it is the reading at which the alert fired or resolved; later readings are in
   * the table `values`.
   */
  readonly value: number;
  /** The kind of the source. Absent for a plain check. */
  readonly kind?:
    | 'expression'
    | 'heartbeat'
    | 'rule'
    | 'sender'
    | 'schedule'
    | 'intake'
    | 'trouble';
  /** The severities of the check's levels above this alert's level. Absent if there are none. */
  readonly higher?: readonly string[];
  /**
   * The id of the expression check. It is needed because two checks with the same name can produce the same labels.
   * Stored since reducer version 9.
   */
  readonly checkId?: number;
  /** Only for an intake: the id by which its sender names the alert. */
  readonly intakeId?: string;
}

/**
 * Whether the annotations of an alert from this source are templates. A Prometheus rule has expanded its annotations
 * already. The text of another tool is never rendered, and neither is the text of a trouble, which may quote such a tool.
 */
export function hasTemplates<Source extends { readonly kind?: string }>(
  source: Source | null,
): source is Source {
  return source !== null && !['rule', 'intake', 'trouble'].includes(source.kind ?? '');
}

export const NO_SERIES = -1;

export const ALERTS = {
  ...keyed<Alert>(),
  counted: 'always',
  section: section('ALERTS', ({ alerts }: { readonly alerts: Table<Alert> }) => entries(alerts), [
    { title: 'FINGERPRINT', cell: ([fingerprint]) => fingerprint },
    { title: 'STATUS', cell: ([, alert]) => statusOf(alert) },
    { title: 'STARTS', cell: ([, alert], timeText) => timeText(alert.startsAt) },
    { title: 'ENDS', cell: ([, alert], timeText) => timeText(alert.endsAt) },
    { title: 'GROUPS', cell: ([, alert]) => String(alert.groups.length) },
    { title: 'LABELS', cell: ([, alert]) => labelsText(alert.labels) },
  ]),
} as const;

function statusOf({ replacedBy, resolved }: Alert): string {
  if (replacedBy !== undefined) return 'replaced';
  return resolved ? 'resolved' : 'firing';
}
