/**
 * A *life* is a few hours of a company with four teams. The generator writes a life, the player plays it on the
 * product and keeps a ledger, and the oracle compares the ledger with the life.
 *
 * Every time is in milliseconds since midnight, UTC.
 */

export const SECOND = 1_000;
export const MINUTE = 60 * SECOND;
export const HOUR = 60 * MINUTE;

/** Every event happens at a multiple of this duration. Whatever changes who is on call happens at a whole minute. */
export const TICK = 5 * SECOND;

/** The first team, which is the catch-all and owns the intake. */
export const CATCH_ALL = 'platform';

/** The hours in which a team without a night shift is on call. */
export const WORKING_HOURS: Period = { from: 9 * HOUR, until: 17 * HOUR };

/** A period includes `from`, and excludes `until`. */
export interface Period {
  readonly from: number;
  readonly until: number;
}

export const isDuring = ({ from, until }: Period, at: number): boolean => from <= at && at < until;

export interface Team {
  readonly name: string;
  /** The members of the team, in the order of their turns. The first member is the primary when the life begins. */
  readonly people: readonly string[];
  /** The time of the weekly change of shifts. It may be after the end of the life. */
  readonly changeOfShifts: number;
  readonly hasNightShift: boolean;
  /** Whether step 1 of the team's policy also names the team's chat. */
  readonly hasChat: boolean;
  /** Whether the team is new, and nobody has set up their phone. ntfy accepts its messages, and nobody hears them. */
  readonly isUnheard: boolean;
}

export type Channel = 'push' | 'SMS' | 'call';
export const CHANNELS: readonly Channel[] = ['push', 'SMS', 'call'];

export type Role = 'primary' | 'secondary';

/** What is really wrong. Only the generator and the oracle know which alerts have the same problem. */
export interface Problem {
  readonly source: 'Prometheus' | 'check' | 'intake';
  /** The `alertname`, or the summary of an intake's alerts. */
  readonly name: string;
  /** The team whose label or intake the alerts have. */
  readonly team: string;
  /** The word that tells this problem from other problems with the same name, such as `staging`. A label need not have it. */
  readonly variant?: string;
}

/** One problem on one machine. */
export interface Alert {
  readonly problem: Problem;
  /** The host or the pod. Two alerts are on the same machine only if their problems have the same name. */
  readonly machine: string;
  /** The labels that say where the problem is. The alert of a check has only `series`, and an intake's alert has none. */
  readonly labels: Readonly<Record<string, string>>;
  /** The periods in which the alert fires, in order. The time between two periods is a dip. */
  readonly firings: readonly Period[];
  /** The `dedup_key` of an intake's alert. The default is the name of the machine. */
  readonly dedupKey?: string;
  /** The warning that an intake gets under the same `dedup_key` before the first firing. A warning need not page. */
  readonly warning?: { readonly at: number; readonly summary: string };
}

export interface Absence extends Period {
  readonly kind: 'absence';
  readonly person: string;
  readonly cover: string;
}

export interface Override extends Period {
  readonly kind: 'override';
  readonly team: string;
  readonly role: Role;
  readonly person: string;
  readonly cancelledAt?: number;
}

/** Somebody saves other turns in the setup's step Team. The first of `people` takes the running shift. */
export interface Edit {
  readonly kind: 'edit';
  readonly team: string;
  readonly people: readonly string[];
}

/** The services refuse every message to these channels of a person, from the event's time on. */
export interface Refusal {
  readonly kind: 'refusal';
  readonly person: string;
  readonly channels: readonly Channel[];
  readonly until: number;
}

/**
 * The newest page that names `problem` is answered by the person who got it: with the button, the code or the key. A
 * page on `channel` is preferred. Nothing happens if no recent page names the problem.
 */
export interface Answer {
  readonly kind: 'answer';
  readonly problem: Problem;
  readonly channel: Channel;
}

/** Somebody asks to give the firing alerts of a problem to another team. Tocsin may refuse that. */
export interface Reassignment {
  readonly kind: 'reassignment';
  readonly problem: Problem;
  readonly to: string;
}

type Happening = Absence | Override | Edit | Refusal | Answer | Reassignment | { kind: 'restart' };

/** `at` is the time at which somebody does something. An absence or an override may begin later. */
export type Event = Happening & { readonly at: number };

export interface Life extends Period {
  readonly seed: number;
  readonly teams: readonly Team[];
  /** Whether the file groups by `[alertname, job]`, as many files of Alertmanager do. Otherwise it groups by `alertname`. */
  readonly groupsByJob: boolean;
  /** The people who have given no phone number, and so get only push messages. */
  readonly withoutNumber: readonly string[];
  readonly alerts: readonly Alert[];
  /** The events, in order of time. */
  readonly events: readonly Event[];
}

export function eventsOf<Kind extends Event['kind']>(
  { events }: Pick<Life, 'events'>,
  kind: Kind,
): readonly Extract<Event, { kind: Kind }>[] {
  return events.filter((each): each is Extract<Event, { kind: Kind }> => each.kind === kind);
}

/** A message that Tocsin has handed to a service. */
export interface Message {
  readonly at: number;
  /** The person, or the name of a team's chat. */
  readonly to: string;
  readonly channel: Channel | 'chat';
  readonly text: string;
  /** Whether the message has arrived and wakes its reader. */
  readonly isPage: boolean;
  readonly isRefused: boolean;
  /** Present for a push message that makes no sound. */
  readonly isSilent?: true;
}

/** What the people of a life have seen. Each list is in order of time. */
export interface Ledger {
  readonly messages: readonly Message[];
  readonly answers: readonly {
    readonly at: number;
    readonly page: Message;
    readonly reply: string;
  }[];
  readonly reassignments: readonly (Reassignment & {
    readonly at: number;
    readonly isAccepted: boolean;
  })[];
}
