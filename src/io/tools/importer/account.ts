/**
 * The neutral model of an account at a vendor. The reader of each vendor fills it, and one writer turns it into
 * definitions. Ids and names are the vendor's, and may contain any character. Times are epoch milliseconds.
 */

import type { Note, SubjectKind } from './notes.ts';

export interface Account {
  /** The people who can be paged. Deleted and blocked users are not among them. */
  readonly people: readonly Person[];
  readonly schedules: readonly Schedule[];
  readonly policies: readonly Policy[];
  readonly heartbeats: readonly Heartbeat[];
  readonly intakes: readonly Intake[];
  /** Absent if the account has no teams. */
  readonly teams?: readonly Team[];
  /** What the reader has approximated or dropped. */
  readonly notes: readonly Note[];
}

/** Names a user of the vendor. If no person of the account has the id, the writer reports the name as missing. */
export interface Member {
  readonly id: string;
  /** Any text by which a colleague recognises the user. It is the id if the vendor gives nothing better. */
  readonly name: string;
}

export interface Team {
  readonly id: string;
  readonly name: string;
  /** The people who are members, and the items that the team owns, alone or with other teams. */
  readonly items: readonly { readonly kind: SubjectKind; readonly id: string }[];
}

export interface Person {
  readonly id: string;
  /** The full name. Two people may have the same. */
  readonly name: string;
  /** The user name, which is often an e-mail address. */
  readonly login: string;
  readonly email: string | null;
  readonly slackId?: string;
  /** How the vendor notifies the person of a new alert. */
  readonly rules: readonly NotificationRule[];
  readonly shiftReminders?: readonly ShiftReminder[];
  /** The methods by which the vendor tells the person that an alert is closed. */
  readonly resolutionMethods?: readonly Method[];
}

export interface ShiftReminder {
  readonly method: Method;
  /** The time from the reminder to the start of the shift. It is 0 for "just before". */
  readonly aheadMs: number;
}

/** `app` is a push message of the vendor's app. `chat` is a direct message in Slack, Telegram or Teams. */
export const METHODS = ['email', 'sms', 'call', 'app', 'chat'] as const;

export type Method = (typeof METHODS)[number];

export interface NotificationRule {
  readonly method: Method;
  /** An e-mail address, or a phone number in the form +15005550006. Null if the vendor does not reveal it. */
  readonly address: string | null;
  /** The time since the person was first paged for the alert. */
  readonly afterMs: number;
  /** Absent if the rule applies to alerts of any urgency. */
  readonly urgency?: 'high' | 'low';
}

export interface Period {
  readonly from: number;
  readonly to: number;
}

export interface Shift extends Period {
  readonly people: readonly Member[];
}

export interface Schedule {
  readonly id: string;
  readonly name: string;
  /** The IANA time zone whose clock the changes of shifts follow. */
  readonly zone: string;
  /** By priority, as in Tocsin's own schedules. */
  readonly rotations: readonly Rotation[];
  /** Says why `rotations` cannot express the schedule, as in "its shifts repeat monthly". */
  readonly untranslatable?: string;
  /**
   * The shifts as the vendor has computed them, including its overrides. They cover `range`, and may reach beyond it.
   * Where shifts overlap, the people of all of them are on call. Where there is no shift, nobody is.
   */
  readonly computed: { readonly range: Period; readonly shifts: readonly Shift[] };
  /**
   * The overrides that have not ended, and whatever else replaces people for a while, such as swaps. Within the
   * computed range, only their times count: the computed shifts say who is on call then.
   */
  readonly overrides: readonly Shift[];
}

/** Returns everybody who has a turn or a computed shift in the schedule. A user may occur many times. */
export function membersOf({ computed, rotations }: Schedule): readonly Member[] {
  return [
    ...rotations.flatMap(({ turns }) => turns.flat()),
    ...computed.shifts.flatMap(({ people }) => people),
  ];
}

export interface Rotation {
  /** The people of each turn, in order. A turn may have several people, or nobody. */
  readonly turns: readonly (readonly Member[])[];
  /** An instant at which the first turn begins. It may lie before or after `from`, like PagerDuty's virtual start. */
  readonly firstTurnAt: number;
  /** The length of a turn, on the clock of the schedule. */
  readonly turnMs: number;
  /** When the rotation applies. `to` is null if it never ends. */
  readonly from: number;
  readonly to: number | null;
  /** Absent if the rotation applies at all hours. */
  readonly hours?: Hours;
  /** Whether the rotation is on call together with the rotation before it. */
  readonly together: boolean;
}

/** The hours of each week in which something applies. */
export interface Hours {
  readonly zone: string;
  /**
   * `startMinute` counts from Monday 00:00 on the clock of `zone`. Windows may overlap, and may run past midnight and
   * past the end of the week.
   */
  readonly windows: readonly { readonly startMinute: number; readonly minutes: number }[];
}

export interface Policy {
  readonly id: string;
  readonly name: string;
  /** The time from the alert to the first step. */
  readonly firstDelayMs: number;
  readonly steps: readonly Step[];
  /** How often the vendor takes all the steps before it gives up. Null if it never does. */
  readonly rounds: number | null;
  readonly urgency: 'high' | 'low';
  /** The time after which the vendor pages again for an acknowledged alert. Absent if the vendor never does. */
  readonly ackTimeoutMs?: number;
}

export interface Step {
  readonly targets: readonly Target[];
  /** The time until the next step or round. With 0, the writer joins this step and the next. Null if nothing follows. */
  readonly waitMs: number | null;
}

export type Target =
  | ({ readonly kind: 'person' } & Member)
  | {
      readonly kind: 'schedule';
      readonly id: string;
      readonly name: string;
      /** With 1, the target is whoever has the next turn. With -1, it is whoever had the turn before. */
      readonly turnedBy?: 1 | -1;
    };

/** Sends the alerts that meet all conditions to a policy. At any time, the first route that matches then applies. */
export interface Route {
  readonly conditions: readonly Condition[];
  /** Absent if the route matches at all hours. */
  readonly hours?: Hours;
  /** The id of a policy. Null pages nobody. */
  readonly policy: string | null;
}

/** A matcher on a label that an intake gives its alerts. A regular expression must match the whole value. */
export interface Condition {
  readonly label: string;
  readonly operator: '=' | '!=' | '=~' | '!~';
  readonly value: string;
  /** The template over the body that gives the intake's alerts this label. Absent if they have the label anyway. */
  readonly template?: string;
}

/** Returns the labels that an intake must add to its alerts, so that its routes can test them. */
export function labelsFor(routes: readonly Pick<Route, 'conditions'>[]): Record<string, string> {
  const conditions = routes.flatMap((route) => route.conditions);
  return Object.fromEntries(
    conditions.flatMap(({ label, template }) =>
      template === undefined ? [] : [[label, template]],
    ),
  );
}

export interface Heartbeat {
  readonly id: string;
  /** The name in the URL that the job pings. */
  readonly name: string;
  /** The id of the intake whose name the heartbeat must have, because the job pings by that intake's URL. */
  readonly intake?: string;
  /** Null if the vendor does not reveal the interval. */
  readonly intervalMs: number | null;
  readonly severity?: string;
  /** Plain text for the alert. */
  readonly summary?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly routes: readonly Route[];
}

export interface Intake {
  readonly id: string;
  readonly name: string;
  /** The tool that sends the alerts, in the vendor's words, such as "Prometheus". */
  readonly tool: string;
  /** Null if the vendor does not reveal the key. */
  readonly key: string | null;
  /** Where the tool sends today, with `KEY` in place of the key. */
  readonly oldUrl: string;
  /** Where the tool must send, below Tocsin's address, with `KEY` in place of the key. */
  readonly path: string;
  /** A sentence on what else must change in the tool, if a new URL is not enough. */
  readonly advice?: string;
  readonly severity?: string;
  /** Templates over the body, as in the key `labels` of an intake. */
  readonly labels?: Readonly<Record<string, string>>;
  readonly closeAfterMs?: number;
  /** The running and future maintenance windows, in which the vendor pages nobody for the intake's alerts. */
  readonly maintenance?: readonly Period[];
  /** True if the intake pages nobody on purpose. The reader then has a note that says why. */
  readonly isQuiet?: boolean;
  readonly routes: readonly Route[];
}
