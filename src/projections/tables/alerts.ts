/** Firing and resolved alerts by fingerprint. Pending ones are breaches. */

import { labelsText, type Labels } from '../../commands/labels.ts';
import type { ByClientClock } from '../time/client-time.ts';
import { entries, type Table } from '../store/table.ts';
import type { Ack } from './acks.ts';
import { keyed, section } from './layout.ts';

export interface Alert extends ByClientClock {
  readonly labels: Labels;
  /** As the check or the sender wrote them; the texts of a check may contain templates. */
  readonly annotations: Labels;
  readonly generatorUrl: string;
  /** Null for a pushed alert. */
  readonly origin: Origin | null;
  readonly startsAt: number;
  /** When it ended or, pushed and firing, when it will unless it is pushed again; 0: not known. */
  readonly endsAt: number;
  /** True when `endsAt` was filled in from `resolve_timeout`. */
  readonly endsByTimeout: boolean;
  readonly resolved: boolean;
  readonly updatedAt: number;
  /**
   * Its time in `foldTimers`, or 0. It may be early: the row is checked again when the timer fires.
   */
  readonly wakeAt: number;
  /** Keys of its groups. */
  readonly groups: readonly string[];
  /** The log index at which this occurrence began; only where steps and links must tell occurrences apart. */
  readonly firedIndex?: number;
  /** Present on a resolved alert whose escalation or acknowledgement goes on if the alert returns soon. */
  readonly dip?: Dip;
  /** Present on a firing alert that has paused an escalation by inhibiting its alerts. */
  readonly hasPausedEscalation?: true;
  /** How many groups list it as departed; absent for none. */
  readonly awaitedBy?: number;
  /** The further sources that fire these labels: see `life-cycle/shared-alerts.ts`. Absent without any, like all that follow. */
  readonly others?: readonly Claim[];
  /** The sources that fired this occurrence and stopped while another source went on; null stands for a push. */
  readonly formerOrigins?: readonly (Origin | null)[];
  /** The fingerprints of its successors, if an edit has replaced it, until they have ended: see `life-cycle/successors.ts`. */
  readonly replacedBy?: readonly string[];
  /** The successors to which an edit has passed one of its sources, while another source went on firing it. */
  readonly continuedIn?: readonly string[];
  /** Until this log time, `replacedBy` lists alerts that could not be evaluated at the edit and may still fire. */
  readonly undecidedUntil?: number;
  /** The name of a check whose series do not exist yet. The alerts that it fires by `undecidedUntil` are the successors. */
  readonly awaitedCheck?: string;
  /** The fingerprints of the replaced alerts that wait for its end. */
  readonly replaces?: readonly string[];
}

/** See `on-call/dips.ts`. */
export interface Dip {
  /** Until this time an escalation waits for the alert to return; 0 if no escalation waits. */
  readonly awaitedUntil: number;
  /** The acknowledgement that holds again if the alert returns before `until`. */
  readonly suspended?: { readonly ack: Ack; readonly until: number };
}

/** What one source says of an alert. */
export interface Claim extends Pick<Alert, 'annotations' | 'generatorUrl'> {
  readonly origin: Origin;
}

/** What has raised an alert that nobody pushed. */
export interface Origin {
  /** The name of its check, heartbeat or rule. */
  readonly check: string;
  /** The series of a plain check, or {@link NO_SERIES}. */
  readonly series: number;
  /** The newest value. For a plain check it is the reading with which it fired or was resolved: see `values.ts`. */
  readonly value: number;
  /** Absent for a plain check. */
  readonly kind?: 'expression' | 'heartbeat' | 'rule' | 'sender';
  /** The severities of the higher levels of its check; absent without any. */
  readonly higher?: readonly string[];
  /** The id of its expression check, because two checks with one name can give the same labels. From version 9 on. */
  readonly checkId?: number;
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
