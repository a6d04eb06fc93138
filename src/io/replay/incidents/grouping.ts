/**
 * Decides which incident a firing joins. It decides when the firing begins, so incidents never merge. Whether an alert is
 * muted shows only later, so {@link splitByMuting} regroups a complete incident with muted alerts.
 * docs/reference/history-reference.md has the rules for users.
 */

import { DAY_MS, HOUR_MS } from '#base/lib/time/durations.ts';
import { DIP_MS_MAX } from '#fold/alerting/on-call/dips.ts';
import type { Firing } from './firing.ts';
import type { Home } from './home.ts';
import type { Incident } from './incident.ts';
import { endOf } from './members.ts';

/** An alert that fires again within this time rejoins its own incident. */
const RETURN_MS = DIP_MS_MAX;
/** An incident takes new alerts for this long after its newest alert began. Returns do not count. */
const JOIN_MS = HOUR_MS;
/**
 * At midnight UTC, an incident of this age stops taking new alerts. So the incident of a new alert never depends on more
 * than the previous day, and a reading need not begin earlier.
 */
const AGE_MS_MAX = 12 * HOUR_MS;

/** A firing this soon after the start of a reading may belong to an incident from before that start. */
export const UNCERTAIN_MS = RETURN_MS + JOIN_MS;

/** Returns the time from which to read, so that each alert that begins at `at` or later gets its incident. */
export function leadInOf(at: number): number {
  return (Math.floor(at / DAY_MS) - 1) * DAY_MS;
}

interface Open {
  readonly incident: Incident;
  /** The firings that may still change. */
  readonly incomplete: Set<Firing>;
  /** The firing that was last seen to go on. It saves a search through a storm. */
  witness: Firing;
  lastBegunAt: number;
  readonly closesAt: number;
}

export class Grouping {
  /** An incident that begins before this time may be the rest of an earlier incident. */
  readonly #certainFrom: number;
  readonly #newestByHome = new Map<string, Open>();
  readonly #byFiring = new Map<Firing, Open>();
  /** The latest firing of each alert, also under the fingerprints that the alert had before an edit. */
  readonly #byAlert = new Map<string, Firing>();

  /** `readsFrom` is the time at which the reading begins, or -Infinity for the start of the history. */
  constructor(readsFrom: number) {
    this.#certainFrom = readsFrom + UNCERTAIN_MS;
  }

  /**
   * Adds a firing that has just begun, and returns its incident. `replaces` names the alerts that an edit has replaced
   * with this alert.
   */
  add(firing: Firing, home: Home, replaces: readonly string[]): Incident {
    const { fingerprint, seenAt, timedFrom } = firing;
    const at = Math.max(seenAt, timedFrom ?? 0);
    const own = this.#ownIncident([...replaces, fingerprint], at);
    // If the replaced alert is not known, neither is the incident of its successor.
    const isCarried = replaces.length > 0 || seenAt < this.#certainFrom;
    const newest = replaces.length > 0 ? undefined : this.#newestByHome.get(home.key);
    return this.#join(own ?? this.#place(firing, at, home, newest, isCarried), firing);
  }

  /**
   * Adds a firing that began before the reading, or in an unknown part. Only its sender says when it began, so that time
   * gives no id. Add such firings in the order of that time.
   */
  carry(firing: Firing, home: Home): Incident {
    const { fingerprint, seenAt, startedAt } = firing;
    const at = Math.min(startedAt, seenAt);
    const own = this.#ownIncident([fingerprint], at);
    const newest = this.#newestByHome.get(home.key);
    return this.#join(own ?? this.#place(firing, at, home, newest, true), firing);
  }

  /** Notes that an edit has given a firing another fingerprint. */
  rename(firing: Firing): void {
    if (this.#byFiring.has(firing)) this.#byAlert.set(firing.fingerprint, firing);
  }

  /** Notes that a firing can no longer change. Returns its incident if the incident has no other such firing. */
  complete(firing: Firing): Incident | undefined {
    const open = this.#byFiring.get(firing);
    if (open === undefined) return undefined;
    const { incident, incomplete } = open;
    const { end } = firing;
    this.#byFiring.delete(firing);
    for (const key of [...firing.fingerprints, firing.fingerprint])
      if (this.#byAlert.get(key) === firing) this.#byAlert.delete(key);
    incomplete.delete(firing);
    if (incident.end !== null && (end === null || end.at >= incident.end.at)) incident.end = end;
    if (incomplete.size > 0) return undefined;
    incident.end = endOf(incident);
    if (this.#newestByHome.get(incident.home.key) === open)
      this.#newestByHome.delete(incident.home.key);
    return incident;
  }

  /** Returns the incident in which one of the alerts fires, or has ended a short time before `at`. */
  #ownIncident(fingerprints: readonly string[], at: number): Open | undefined {
    for (const key of fingerprints) {
      const earlier = this.#byAlert.get(key);
      // A firing that goes on under another fingerprint does not hold its former labels for ever.
      if (earlier === undefined || (earlier.fingerprint !== key && key === fingerprints.at(-1)))
        continue;
      if (at < (earlier.end?.at ?? Infinity) + RETURN_MS) return this.#byFiring.get(earlier);
    }
    return undefined;
  }

  /** Returns the newest incident of the home if it takes an alert that begins at `at`, and otherwise a new incident. */
  #place(
    firing: Firing,
    at: number,
    home: Home,
    newest: Open | undefined,
    isCarried: boolean,
  ): Open {
    if (newest !== undefined && takesNewAlert(newest, at)) {
      newest.lastBegunAt = Math.max(newest.lastBegunAt, at);
      return newest;
    }
    // `complete` moves the end forward from here.
    const end = { at: -Infinity, cause: 'unknown' } as const;
    const open = {
      incident: { home, first: firing, isCarried, firings: [], responders: [], end },
      incomplete: new Set<Firing>(),
      witness: firing,
      lastBegunAt: at,
      closesAt: (Math.floor((at + AGE_MS_MAX) / DAY_MS) + 1) * DAY_MS,
    };
    this.#newestByHome.set(home.key, open);
    return open;
  }

  #join(open: Open, firing: Firing): Incident {
    const { incident } = open;
    const { first } = incident;
    const isTied = firing.seenAt === first.seenAt && firing.timedFrom === first.timedFrom;
    if (isTied && firing.fingerprint < first.fingerprints[0]) incident.first = firing;
    incident.firings.push(firing);
    open.incomplete.add(firing);
    open.witness = firing;
    this.#byFiring.set(firing, open);
    this.#byAlert.set(firing.fingerprint, firing);
    return incident;
  }
}

/**
 * Groups the firings of a complete incident again, if one of them was muted at first. Such a firing then counts from its
 * `timedFrom`. The firings that were muted throughout form incidents of their own, so that they neither begin nor prolong
 * an incident that has paged somebody.
 */
export function splitByMuting(incident: Incident): readonly Incident[] {
  const { firings, home, isCarried } = incident;
  if (isCarried || firings.every((each) => each.timedFrom === each.startedAt)) return [incident];
  const muted = firings.filter(({ timedFrom }) => timedFrom === null);
  const others = firings
    .filter(({ timedFrom }) => timedFrom !== null)
    .sort((a, b) => (a.timedFrom ?? 0) - (b.timedFrom ?? 0));
  return [others, muted].flatMap((some) => {
    const grouping = new Grouping(-Infinity);
    for (const firing of some) grouping.add(firing, home, []);
    return some.flatMap((firing) => grouping.complete(firing) ?? []);
  });
}

function takesNewAlert(open: Open, at: number): boolean {
  const stillFires = ({ end }: Firing): boolean => end === null || end.at > at;
  if (at >= open.closesAt || at > open.lastBegunAt + JOIN_MS) return false;
  if (stillFires(open.witness)) return true;
  for (const firing of open.incomplete) {
    if (!stillFires(firing)) continue;
    open.witness = firing;
    return true;
  }
  return false;
}
