/** Groups by their key: which alerts are notified together, when, and what integrations received last. */

import type { EscalationChange, Muted, Reason } from '../../commands/decisions.ts';
import type { Receipt } from '../../commands/delivery.ts';
import type { Labels } from '../../commands/labels.ts';
import { compareStrings } from '../store/compare-strings.ts';
import { sorted } from '../store/steps.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section, type StoredForm } from './layout.ts';

export interface Group {
  /** The key as Alertmanager writes it: `{}/{team="x"}:{alertname="y"}`. */
  readonly text: string;
  /** The key under which it was notified before a reload changed `text`. Its notifications keep that key. */
  readonly formerText?: string;
  /** The index of its route in the tree, depth first. */
  readonly route: number;
  readonly receiver: string;
  readonly labels: Labels;
  /** Fingerprints of its alerts, each once, in no order that means anything. */
  readonly alerts: readonly string[];
  readonly createdAt: number;
  /** Its next tick, which the decision for it names. */
  readonly nextFlush: number;
  /** The tick after it, while `nextFlush` is one that some integrations have missed; see `missed-ticks.ts`. */
  readonly regularTick?: number;
  /** True after its first flush, when new alerts wait for the next tick. */
  readonly flushed: boolean;
  /** The last notification of each integration, by integration key. */
  readonly told: Readonly<Record<string, LastNotified>>;
  /** The uncertain deliveries of each integration, by integration key; absent without any. */
  readonly doubts?: Readonly<Record<string, UncertainDelivery>>;
  /** Notifications of the last flush that have no final outcome yet, by integration key. */
  readonly owed: Readonly<Record<string, string>>;
  /** Resolved alerts that are removed once all of the last flush is delivered. */
  readonly leaving: readonly string[];
  /** The last decision, for explanations. */
  readonly last: LastFlush | null;
  /** Running or paused; absent without one. A pause keeps the row of a group whose alerts have all left. */
  readonly escalation?: Escalation;
  /** By integration key, when it falls back unless it delivers; 0 once it has. Absent without any, like all that follow. */
  readonly deadlines?: Readonly<Record<string, number>>;
  /** By integration key, what was left of its deadline when the alerts stopped firing. This too keeps the row of the group. */
  readonly pausedDeadlines?: Readonly<Record<string, PausedDeadline>>;
  /** The integrations that stand in for another one, or once did. */
  readonly fallbacks?: Readonly<Record<string, StandIn>>;
  /** What waits for the digest of each integration. No resolved alert leaves meanwhile. */
  readonly held?: Readonly<Record<string, Held>>;
  /** Alerts that a reload has routed elsewhere, and whose ends are still owed. With them `alerts` may be empty. */
  readonly departed?: readonly string[];
  /** Present if every integration is owed the ends in `departed`, because an edit has taken an alert of a check out of the group. */
  readonly owesEnds?: true;
  /** The `group_interval` of a group that a reload has removed, and that only waits for ends. Its `route` is 0. */
  readonly formerIntervalMs?: number;
}

interface PausedDeadline {
  readonly leftMs: number;
  /** From this time on, the next deadline has its full length again. */
  readonly until: number;
}

interface StandIn {
  readonly standsFor: string;
  /** True until it has delivered. */
  readonly isOwed: boolean;
}

interface Held {
  /** The alerts that were firing when a notification was held. */
  readonly alerts: readonly string[];
  /** What a digest that is not delivered yet says of the group. */
  readonly sent?: Pick<LastNotified, 'notification' | 'firing' | 'resolved'>;
}

export interface Escalation extends NonNullable<EscalationChange['next']> {
  /** The alerts that it has notified, also those in a dip, which may have left the group. */
  readonly alerts: readonly string[];
  /** The log index of its last change. An alert that has fired again since is not one of `alerts`. */
  readonly index: number;
  /** When it began. Present only if its group had notified before, so that those deliveries do not count as its own. */
  readonly startedAt?: number;
  /** Absent while it runs. During a pause, `nextAt` and each `dueAt` stay as they were when the pause began. */
  readonly pause?: Pause;
}

export interface Pause {
  readonly cause: 'resolved' | 'inhibited';
  readonly since: number;
  /** The escalation ends unless it has resumed by this time. */
  readonly until: number;
  /** Whether the group has had a tick during the pause. Until then, any open alert of the group resumes the escalation. */
  readonly hasTicked: boolean;
}

export interface LastNotified {
  readonly at: number;
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
  /** Alerts of earlier notifications whose end it is still owed: see `on-call/announced.ts`. Absent without any. */
  readonly unresolved?: readonly string[];
  /** Alerts of an escalation that have left the group in a dip, without this integration being told of their end. */
  readonly leftUntold?: readonly string[];
  /** The id of the notification. */
  readonly notification: string;
  /** The receipt of its receiver, which identifies the message; absent without one. */
  readonly receipt?: Receipt;
  /** Present while a service has only accepted the notification, and after it has reached nobody. */
  readonly unconfirmed?: Unconfirmed;
}

/** What a service has accepted for an integration since its last confirmed delivery. */
export interface Unconfirmed {
  /** The ids of the accepted notifications, the oldest first. */
  readonly notifications: readonly string[];
  /** The alerts that these notifications list as firing, and that no confirmed delivery has listed. */
  readonly alerts: readonly string[];
  /** When a delivery was last confirmed; 0 for never. */
  readonly deliveredAt: number;
  /** Present if the last of these notifications has reached nobody. */
  readonly isUndelivered?: true;
}

/** Attempts with an unknown outcome since the last delivery. */
export interface UncertainDelivery {
  /** The notification of the last such attempt. */
  readonly notification: string;
  /** Alerts that each of these attempts notified as firing. */
  readonly surely: readonly string[];
  /** Alerts that any of them notified as firing. */
  readonly maybe: readonly string[];
  /** An escalation has reached the integration since, so what follows is no copy of that notification. */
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

/** So many fingerprints are sorted in under a millisecond. */
const SORTED_AT_ONCE = 1_024;

/**
 * Alerts are stored as the keys of an object, each with 1. The fold has a list, because an entry copies all alerts
 * of each group that one joins: a list of a thousand takes 2 µs, an object 200.
 */
const form: StoredForm<Group> = {
  stored: (group, underKeys) => ({
    ...group,
    alerts: underKeys({ keys: group.alerts.toSorted(), rows: group.alerts.map(() => 1) }),
  }),
  *prepared(group) {
    if (group.alerts.length <= SORTED_AT_ONCE) return group;
    return { ...group, alerts: yield* sorted(group.alerts, compareStrings) };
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
