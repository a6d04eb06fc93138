/** Describes an account at Opsgenie for the mock. Most fields are as in Opsgenie's API, and the mock serves them as they are. */

type Fields = Readonly<Record<string, unknown>>;

export interface Reference {
  /** `user`, `team`, `schedule`, `escalation` or `none`. */
  readonly type: string;
  readonly id?: string;
  readonly name?: string;
  readonly username?: string;
}

export interface Window {
  readonly startDay?: string;
  readonly startHour: number;
  readonly startMin: number;
  readonly endDay?: string;
  readonly endHour: number;
  readonly endMin: number;
}

export type TimeRestriction =
  | { readonly type: 'time-of-day'; readonly restriction: Window }
  | { readonly type: 'weekday-and-time-of-day'; readonly restrictions: readonly Window[] };

export interface MockRotation {
  readonly id: string;
  readonly startDate: string;
  readonly endDate?: string | null;
  readonly type: 'hourly' | 'daily' | 'weekly';
  readonly length: number;
  readonly participants: readonly Reference[];
  readonly timeRestriction?: TimeRestriction | null;
}

export interface MockOverride {
  readonly user: Reference;
  readonly startDate: string;
  readonly endDate: string;
  /** Empty if the override is for all rotations. */
  readonly rotations: readonly { readonly id: string }[];
}

export interface MockSchedule {
  readonly id: string;
  readonly name: string;
  readonly timezone: string;
  readonly enabled: boolean;
  readonly rotations: readonly MockRotation[];
  readonly overrides?: readonly MockOverride[];
  readonly ownerTeam?: object;
}

export interface MockUser {
  readonly id: string;
  readonly username: string;
  readonly fullName: string;
  readonly blocked?: boolean;
  readonly role?: Fields;
  readonly contacts?: readonly Fields[];
  readonly rules?: readonly (Fields & { readonly id: string; readonly steps: readonly Fields[] })[];
}

export interface MockTeam {
  readonly id: string;
  readonly name: string;
  readonly members: readonly { readonly user: Reference; readonly role: string }[];
  readonly routingRules: readonly Fields[];
  readonly notificationPolicies?: readonly Fields[];
}

export interface MockAccount {
  readonly token: string;
  /** The mock's present, in epoch milliseconds. A timeline calls the time before it `historical`. */
  readonly now: number;
  readonly users: readonly MockUser[];
  readonly teams: readonly MockTeam[];
  readonly schedules: readonly MockSchedule[];
  readonly escalations: readonly Fields[];
  readonly integrations: readonly (Fields & {
    readonly id: string;
    readonly ownerTeam?: Fields;
    readonly apiKey?: string;
  })[];
  readonly heartbeats: readonly Fields[];
  readonly forwardings?: readonly {
    readonly fromUser: Reference;
    readonly toUser: Reference;
    readonly startDate: string;
    readonly endDate: string;
  }[];
  readonly alertPolicies?: readonly Fields[];
  /** The actions of advanced integrations, by the id of the integration. */
  readonly actions?: Readonly<Record<string, Fields>>;
  readonly maintenance?: readonly Fields[];
  /** The real service shows the key of an integration only when the integration is created. */
  readonly revealsKeys?: boolean;
  /** Paths that match get 403, as if the plan or the key did not include them. */
  readonly forbidden?: RegExp;
}
