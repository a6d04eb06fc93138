/** Declares the known facts of a story, against which tools can be checked. Times are in epoch milliseconds. */

export type LabelMap = Readonly<Record<string, string>>;

/** One firing of one alert. */
export interface Firing {
  readonly source: 'push' | 'check' | 'intake' | 'heartbeat';
  fingerprint: string;
  labels: LabelMap;
  /** 0 until the alert fires. */
  firedAt: number;
  /** Null if the alert still fires. */
  resolvedAt: number | null;
  acknowledged: { readonly by: string; readonly at: number; readonly comment: string } | null;
  /** The messages with a sound that listed the alert as firing. `at` is when the person's channel accepted one. */
  readonly pages: { readonly person: string; readonly at: number }[];
}

export interface Ledger {
  readonly beginsAt: number;
  readonly endsAt: number;
  readonly busyFrom: number;
  /** The members of each team at the end. */
  readonly teams: Readonly<Record<string, readonly string[]>>;
  readonly departures: readonly Departure[];
  /** The number of ordinary incidents that have ended, and an evenly spread sample of them. */
  readonly incidentCount: number;
  readonly incidents: readonly Firing[];
  /** An incident that escalated to the secondary 80 days before the end. In a short story, it is near the beginning. */
  readonly oldIncident: Firing;
  /** All firings of one alert, which are spread over the whole story. */
  readonly fiveFirings: readonly Firing[];
  readonly alwaysFiring: Firing;
  /** `firings` has the first alert of each team in the storm. */
  readonly storm: { readonly alerts: number; readonly firings: readonly Firing[] };
}

export interface Departure {
  readonly person: string;
  readonly successor: string;
  readonly team: string;
  /** When the person was deleted. */
  readonly at: number;
}
