/**
 * The table of groups. A group records which alerts are notified together, when its next tick is, and what each
 * integration last received.
 */

import type { Labels } from '#commands/labels.ts';
import type { EscalationChange, Muted, Reason } from '#commands/notifications/decisions.ts';
import type { Receipt } from '#commands/notifications/delivery.ts';
import type { Statement } from '#commands/on-call/acks.ts';
import { compareStrings } from '../store/compare-strings.ts';
import { sortInterruptibly } from '../store/interruptible.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section, type StoredForm } from './layout.ts';

export interface Group {
  /** The group key as Alertmanager writes it, such as `{}/{team="x"}:{alertname="y"}`. */
  readonly text: string;
  /**
   * The Alertmanager group key under which the group was notified before a reload changed `text`. Notifications keep
   * using this key.
   */
  readonly formerText?: string;
  /** The index of the group's route in a depth-first walk of the routing tree. */
  readonly route: number;
  readonly receiver: string;
  /** Present only in the group of a page by hand or a reassignment: the name of the paged policy, schedule or person. */
  readonly pageTo?: string;
  /** Present in the group of a reassignment. Only this group escalates a reassigned alert. */
  readonly isReassignment?: true;
  readonly labels: Labels;
  /** The fingerprints of the group's alerts, without duplicates and in no particular order. */
  readonly alerts: readonly string[];
  readonly createdAt: number;
  /** The time of the group's next tick. The decision for that tick carries this time. */
  readonly nextFlush: number;
  /**
   * The time of the next regular tick. Present only while `nextFlush` is an extra tick: see `alerts/missed-ticks.ts`.
   */
  readonly regularTick?: number;
  /** True once the group has had its first tick. From then on, new alerts wait for the next tick. */
  readonly flushed: boolean;
  /** The last notification that each integration received, by integration key. */
  readonly told: Readonly<Record<string, LastNotified>>;
  /** Each integration's attempts with an unknown outcome, by integration key. Absent if there are none. */
  readonly doubts?: Readonly<Record<string, UncertainDelivery>>;
  /** The ids of the notifications that have no final outcome yet, by integration key. */
  readonly owed: Readonly<Record<string, string>>;
  /** The resolved alerts that leave the group once all notifications of the last decision are delivered. */
  readonly leaving: readonly string[];
  /** The last decision about the group, kept to explain why it did or did not notify. */
  readonly last: LastFlush | null;
  /**
   * The group's running or paused escalation, if any. A paused escalation keeps the group's row alive after all its
   * alerts have left.
   */
  readonly escalation?: Escalation;
  /** The holds that acknowledgements have begun. An expired hold stays until the next tick. Absent if there are none. */
  readonly ackHolds?: readonly AckHold[];
  /**
   * The delivery deadline of each integration, by key: if it has not delivered by then, its fallback is notified. 0
   * once the deadline was missed. This field and the following ones are absent when empty.
   */
  readonly deadlines?: Readonly<Record<string, number>>;
  /**
   * The time that each integration had left until its deadline when the alerts stopped firing. A paused deadline also
   * keeps the group's row alive.
   */
  readonly pausedDeadlines?: Readonly<Record<string, PausedDeadline>>;
  /** The integrations that are or were notified as a fallback, by integration key. */
  readonly fallbacks?: Readonly<Record<string, ActiveFallback>>;
  /**
   * What is collected for the digest of each integration. No resolved alert leaves the group while anything is collected.
   */
  readonly held?: Readonly<Record<string, Held>>;
  /**
   * The alerts that a reload has routed to other groups, and whose resolution this group still owes. While there are
   * any, the group exists even if `alerts` is empty.
   */
  readonly departed?: readonly string[];
  /**
   * Present if all integrations are owed the resolutions of the `departed` alerts, whatever their settings. It is set
   * when an edit takes the alert of a check out of the group.
   */
  readonly owesEnds?: true;
  /**
   * The `group_interval` of a group whose route a reload has removed, and that is kept only to send owed resolutions.
   * Such a group has `route` 0.
   */
  readonly formerIntervalMs?: number;
}

/**
 * A hold acknowledges the alerts of its group that the leader finds to be like one of `begunBy`. The fields from `alertname` to `summaryHash` say
 * which further acknowledgements join this hold, and begin none of their own: see `likenessOf` and `on-call/ack-holds.ts`.
 * Before reducer version 14, they also say which alerts are held.
 */
export interface AckHold extends Statement {
  readonly alertname: string;
  readonly severity: string;
  /** Only in reducer version 11: the labels, such as `env`, that name the environment of the alerts, if they have any. */
  readonly environment?: Labels;
  /** Since reducer version 12: the labels of the alerts, without the parts in which alike machines differ. */
  readonly sharedLabels?: Labels;
  /** For the alerts of an intake: a hash of what their sender says is wrong. */
  readonly summaryHash?: string;
  readonly since: number;
  /** When `ack_hold` has passed. */
  readonly until: number;
  /** When the acknowledgement that began the hold expires; 0 if it lasts until its alert resolves. */
  readonly ackExpiresAt: number;
  /**
   * The alerts that people have acknowledged since the hold began, and that every tick since then has found firing. Before
   * reducer version 13: the alerts whose acknowledgement began the hold, or took it over.
   */
  readonly begunBy: readonly string[];
  /** The held alerts that the group's last tick listed as firing. They need no further announcement. */
  readonly announced: readonly string[];
  /** How far the incident had escalated. If a person escalates a held alert, the policy continues from there. */
  readonly lastSteps: readonly LastStep[];
  /** Present until the group's next decision, which may also hold the alerts that were firing when the hold began. */
  readonly isNew?: true;
}

/** The last step that an escalation has taken. `name` is the name of the policy. */
export type LastStep = Pick<Escalation, 'name' | 'round' | 'step' | 'startedAt'>;

interface PausedDeadline {
  readonly leftMs: number;
  /** When the pause expires. After that, the next deadline starts with its full length. */
  readonly until: number;
}

interface ActiveFallback {
  /** The key of the integration that missed its deadline. */
  readonly standsFor: string;
  /** True until the fallback integration has delivered. */
  readonly isOwed: boolean;
}

interface Held {
  /** The alerts that were firing when a notification was collected for the digest. */
  readonly alerts: readonly string[];
  /** The group's alerts in a digest that was created but is not delivered yet. */
  readonly sent?: Pick<LastNotified, 'notification' | 'firing' | 'resolved'>;
}

export interface Escalation extends NonNullable<EscalationChange['next']> {
  /**
   * The alerts that the escalation has notified. This includes alerts that have just resolved and may fire again, even
   * if they have left the group.
   */
  readonly alerts: readonly string[];
  /**
   * The log index of the escalation's last change. If one of `alerts` began a new occurrence after this index, that
   * occurrence does not belong to the escalation.
   */
  readonly index: number;
  /**
   * When the escalation began. Present only if the group had notified before, so that the earlier deliveries do not
   * count for this escalation.
   */
  readonly startedAt?: number;
  /**
   * Present while the escalation is paused. During a pause, `nextAt` and each `dueAt` keep the values that they had
   * when it began.
   */
  readonly pause?: Pause;
  /**
   * Present from the entry in which a person asks for the next step until the decision that takes the step. During
   * that time `step` can be 0, which means that no step was taken yet.
   */
  readonly isStepRequested?: true;
  /** The authors who have asked for a step in this round. Their integrations with `after` are not notified. */
  readonly requestedBy?: readonly string[];
  /** The last step of this round that was taken on request, and who asked for it. */
  readonly requestedStep?: { readonly step: number; readonly author: string };
  /**
   * The log index of the last step. No step has announced an alert that began to fire later. Present only if the policy
   * has `ack_hold`.
   */
  readonly stepIndex?: number;
}

export interface Pause {
  readonly cause: 'resolved' | 'inhibited';
  readonly since: number;
  /** The escalation ends unless it has resumed by this time. */
  readonly until: number;
  /**
   * Whether the group has had a tick during the pause. That decides which alerts resume the escalation: see
   * `resumesForAnyAlert`.
   */
  readonly hasTicked: boolean;
}

export interface LastNotified {
  readonly at: number;
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
  /**
   * Alerts that earlier notifications listed as firing, and whose resolution the integration is still owed: see
   * `on-call/announced.ts`. Absent if there are none.
   */
  readonly unresolved?: readonly string[];
  /**
   * Alerts of the escalation that have resolved and left the group without this integration being notified of the
   * resolution.
   */
  readonly leftUntold?: readonly string[];
  /** The id of the notification. */
  readonly notification: string;
  /** The receiver's identifier for the message, if it returned one. */
  readonly receipt?: Receipt;
  /**
   * Present while a service has accepted the notification but not confirmed its delivery. It stays if the notification
   * reached nobody.
   */
  readonly unconfirmed?: Unconfirmed;
}

/** The notifications that a service has accepted for an integration since the last confirmed delivery. */
export interface Unconfirmed {
  /** The ids of the accepted notifications, the oldest first. */
  readonly notifications: readonly string[];
  /** The alerts that these notifications list as firing, and that no confirmed delivery has listed. */
  readonly alerts: readonly string[];
  /** When a delivery was last confirmed; 0 if none ever was. */
  readonly deliveredAt: number;
  /** Present if the last of these notifications has reached nobody. */
  readonly isUndelivered?: true;
}

/** An integration's attempts with an unknown outcome since its last delivery. */
export interface UncertainDelivery {
  /** The id of the notification of the last such attempt. */
  readonly notification: string;
  /** The alerts that all of these attempts listed as firing. */
  readonly surely: readonly string[];
  /** The alerts that at least one of these attempts listed as firing. */
  readonly maybe: readonly string[];
  /**
   * Present if an escalation step has reached the integration since. The next notification is then a new message, not a
   * repeat of the uncertain one.
   */
  readonly isSuperseded?: true;
}

export interface LastFlush {
  readonly index: number;
  readonly at: number;
  readonly muted: readonly Muted[];
  readonly verdicts: readonly {
    readonly integration: string;
    readonly notify: boolean;
    readonly reason: Reason;
  }[];
}

/** Up to this many fingerprints are sorted without yielding, which takes under a millisecond. */
const SORTED_AT_ONCE = 1_024;

/**
 * In a snapshot, a group's alerts are the keys of an object whose values are all 1. In memory they are an array,
 * because an entry copies them whenever an alert joins the group: copying a thousand takes 2 µs as an array and 200 µs
 * as an object.
 */
const form: StoredForm<Group> = {
  stored: (group, underKeys) => ({
    ...group,
    alerts: underKeys({ keys: group.alerts.toSorted(), rows: group.alerts.map(() => 1) }),
  }),
  *prepared(group) {
    if (group.alerts.length <= SORTED_AT_ONCE) return group;
    return { ...group, alerts: yield* sortInterruptibly(group.alerts, compareStrings) };
  },
  restored: (stored) => {
    const group = stored as Omit<Group, 'alerts'> & { readonly alerts: object };
    return { ...group, alerts: Object.keys(group.alerts) };
  },
};

export const GROUPS = {
  ...keyed<Group>(form),
  counted: 'always',
  section: section('GROUPS', ({ groups }: { readonly groups: Table<Group> }) => entries(groups), [
    { title: 'GROUP', cell: ([, group]) => group.text },
    { title: 'RECEIVER', cell: ([, group]) => group.receiver },
    { title: 'ALERTS', cell: ([, group]) => String(group.alerts.length) },
    { title: 'NEXT-FLUSH', cell: ([, group], timeText) => timeText(group.nextFlush) },
    { title: 'OWED', cell: ([, group]) => String(Object.keys(group.owed).length) },
    { title: 'LAST', cell: ([, group]) => lastVerdicts(group) },
  ]),
} as const;

function lastVerdicts({ last }: Group): string {
  if (last === null) return '';
  const verdicts = last.verdicts.map(({ integration, reason }) => `${integration}: ${reason}`);
  return `index ${last.index}, ${verdicts.join('; ')}`;
}
