/** Defines an incident: the alerts of one group that began to fire together. Times are epoch milliseconds. */

import { incidentAddress } from '#base/lib/text/incident-id.ts';
import type { Firing } from './firing.ts';
import type { Home } from './home.ts';

export interface Incident {
  readonly home: Home;
  /** The firing that began the incident. Of several at the same instant, it is the firing with the lowest fingerprint. */
  first: Firing;
  /** Whether the incident began before what was read. `first` is then only the earliest firing that is known, and may not be among `firings`. */
  readonly isCarried: boolean;
  /** The firings in the order in which they joined. */
  readonly firings: Firing[];
  /** The pages by hand that have added a responder, up to a day after the incident's end. Oldest first. */
  readonly responders: Firing[];
  /** When the last firing ended, with the cause that `endOf` chooses. Null while an alert fires. */
  end: Firing['end'];
}

/**
 * Limits the memory of an incident whose alerts flap for days. From this number of firings on, an alert that returns
 * continues its last firing, as after a dip.
 */
export const FIRINGS_MAX = 50_000;

/** Returns the id of an incident, or null if the incident began before what was read. */
export function idOf(incident: Incident): string | null {
  return incident.isCarried ? null : addressOf(incident);
}

/** Returns an address that opens the incident. It is the id, unless the incident began before what was read. */
export function addressOf({ first }: Incident): string {
  return incidentAddress(first.seenAt, first.fingerprints[0]);
}
