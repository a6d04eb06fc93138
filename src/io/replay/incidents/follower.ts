/**
 * Turns timeline events and their annexes into firings, incidents and pages. It needs a state only at the start, and after
 * an unknown part. Its memory holds the open incidents, and the firings and pages of the last two days.
 */

import type { IncidentAddress } from '#base/lib/text/incident-id.ts';
import { incidentOfRequest } from '#base/lib/text/responder-summary.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import type { Config } from '#commands/config/config.ts';
import { labelValue } from '#commands/labels.ts';
import { causeFrom } from '#commands/notifications/causes.ts';
import { DIP_MS_MAX, dipEndOf } from '#fold/alerting/on-call/dips.ts';
import { escalatingRoutesOf } from '#fold/alerting/on-call/directory.ts';
import type { Alert, AlertingState } from '#state/state.ts';
import { entries, get } from '#state/store/table.ts';
import { hasTemplates } from '#state/tables/alerts.ts';
import type { Annex } from '../journal/annexes.ts';
import type { AlertFilter } from '../timeline/alert-filter.ts';
import { continuesFiring } from '../timeline/events/alerts.ts';
import { joinsCatchAll } from '../timeline/events/on-call.ts';
import type { EventOf, TimelineEvent } from '../timeline/timeline-event.ts';
import { isUnknownPart } from '../timeline/unknown-events.ts';
import { fitOf, isTestPage, PAGES_MAX, type Firing } from './firing.ts';
import { Grouping, splitByMuting } from './grouping.ts';
import { homeOf, routeOfKey } from './home.ts';
import { FIRINGS_MAX, type Incident } from './incident.ts';
import { SentPages, type SentPage } from './sent-pages.ts';

/**
 * A firing is complete this long after its end, and a page this long after it was sent. Until then, the alert may
 * return from a dip, and a service may confirm a page. After a longer dip, the alert returns as a carried firing.
 */
const SETTLE_MS = DAY_MS;
/** The most reassignments, notes and fingerprints of one firing. It keeps its newest notes, and the first of the others. */
const LIMITS = { reassignments: 100, notes: 100, fingerprints: 100 } as const;

export interface Listeners {
  /** Selects the alerts whose firings are wanted. Null selects all alerts. */
  readonly alertFilter: AlertFilter | null;
  /** Whether the carried firings and incidents are wanted too. Following them to their end may take long. */
  readonly wantsCarried?: boolean;
  /** Whether each firing of a check gets its `origin`, which keeps the configuration of its time in memory. */
  readonly wantsOrigins?: boolean;
  /** Called once with each firing of the range, when it is complete. The firings come in no particular order. */
  readonly onFiring?: (firing: Firing) => void;
  /**
   * Called once with each incident of which an alert has fired in the range, when the incident is complete. With this
   * listener, the reading begins on the day before the range, and a firing from that day is not carried.
   */
  readonly onIncident?: (incident: Incident) => void;
  /** Called with each page by hand that has added a responder, also before and after the range. */
  readonly onResponder?: (page: Firing) => void;
  /** In place of the range, selects the firings whose incidents are wanted. It is asked whenever an alert fires. */
  readonly selects?: (firing: Firing, isInRange: boolean) => boolean;
  /** Called once with each page of the range that was not rejected, oldest first, whenever its alerts began. */
  readonly onPage?: (page: SentPage) => void;
}

interface Followed {
  readonly firing: Firing;
  /** Absent if incidents are not wanted, and for a page that adds a responder. */
  incident?: Incident;
  /** The policies of high urgency with which the firing can begin an escalation. A reassignment adds none. */
  readonly urgentPolicies: string[];
  /** Whether the alert has fired at any time of the range. It has not if the range began in its dip. */
  isInRange: boolean;
  /** Whether the alert has been able to page, or may have been. Muting then changes nothing about the firing. */
  wasUnmuted: boolean;
}

export class IncidentFollower {
  /** The configuration that gives a firing its home. The reader keeps it current. */
  config: Config | undefined;
  readonly #listeners: Listeners;
  /** Null if incidents are not wanted. */
  readonly #grouping: Grouping | null;
  /** The wanted incidents that are not complete yet. */
  readonly #wanted = new Set<Incident>();
  /** The firings for whose sake an incident is wanted. */
  readonly #selected = new WeakSet<Firing>();
  /** The latest firing of each alert, by fingerprint. */
  readonly #latest = new Map<string, Followed>();
  /** The firings that are not complete yet, also if their alert has fired again. */
  readonly #incomplete = new Set<Followed>();
  readonly #pages = new SentPages();
  /** The pages that have added a responder to an incident that is not complete yet, each with the address that it names. */
  readonly #responders = new Map<Firing, IncidentAddress>();
  /** The time at which the range has begun; Infinity while the day before the range is read. */
  #rangeBeganAt: number;
  /** The time at which the range has ended; Infinity until then. */
  #rangeEndedAt = Infinity;
  /** The time at which the current unknown part began; null outside of such a part. */
  #lostAt: number | null = null;
  #hasBegun = false;
  #sweptAt = 0;

  /** `leadIn` is the time before the range at which the reading begins. Call {@link beginRange} after that part. */
  constructor(listeners: Listeners, leadIn: number | null) {
    this.#listeners = listeners;
    this.#grouping = listeners.onIncident === undefined ? null : new Grouping(leadIn ?? -Infinity);
    this.#rangeBeganAt = leadIn === null ? -Infinity : Infinity;
  }

  /** Whether the range has ended, and no later event can change its firings, incidents and pages. */
  get isDone(): boolean {
    const awaited = this.#grouping === null ? this.#incomplete : this.#wanted;
    return awaited.size === 0 && this.#sweptAt > this.#rangeEndedAt + SETTLE_MS;
  }

  /** Whether {@link begin} would use a state now. */
  get needsState(): boolean {
    return !this.#hasBegun || this.#lostAt !== null;
  }

  /** Takes the state at the time `at`, which is the start of the range or the end of an unknown part. */
  begin(state: AlertingState, at: number): void {
    if (!this.needsState) return;
    this.#endLost(state);
    this.#hasBegun = true;
    this.config = state.config?.command.config ?? this.config;
    if (this.#rangeEndedAt < Infinity) return;
    // Carried firings are followed even if they are not wanted, so that a return from a dip begins no firing.
    const { alertFilter } = this.#listeners;
    const carried = [...entries(state.alerts)].filter(([key, alert]) => {
      if (this.#latest.get(key)?.firing.end === null || alert.replacedBy !== undefined)
        return false;
      if (alert.resolved && (dipEndOf(alert) <= at || this.#latest.get(key)?.incident))
        return false;
      return alertFilter?.matches(key, alert.labels) !== false;
    });
    if (this.#grouping !== null) carried.sort(([, a], [, b]) => a.startsAt - b.startsAt);
    for (const [key, alert] of carried) this.#carry(key, alert, state, at);
  }

  /** Notes that the part before the range has been read. */
  beginRange(at: number): void {
    this.#rangeBeganAt = at;
    // A thin file before the range has no alerts in its state, so the state at the start of the range may add some.
    this.#hasBegun = false;
    for (const followed of this.#incomplete)
      if (followed.firing.end === null) this.#fires(followed);
  }

  /** Notes that the range has ended. Later events only complete the firings of the range. */
  endRange(at: number): void {
    this.#rangeEndedAt = at;
  }

  /** Passes all remaining firings and pages to the listeners. */
  finish(): void {
    this.#endLost(null);
    this.#sweep(Infinity);
    for (const followed of this.#incomplete) this.#complete(followed);
  }

  /** Notes that all events before the time `at` have been taken. */
  advance(at: number): void {
    if (at >= this.#sweptAt + SETTLE_MS) this.#sweep(at);
  }

  take(event: TimelineEvent, annex: Annex | undefined): void {
    this.advance(event.at);
    switch (event.what) {
      case 'firing':
        return this.#onFired(event, annex ?? {});
      case 'resolved': {
        const firing = this.#latest.get(event.fingerprint)?.firing;
        if (firing?.end !== null) return;
        firing.end = { at: event.at, cause: event.cause };
        firing.closedBy = event.closedBy?.author;
        return;
      }
      case 'withhold':
        return this.#onWithheld(event);
      case 'ack':
        return this.#onAck(event, annex ?? {});
      case 'noted': {
        // A late note may be about an earlier firing, so `readFirings` adds it.
        const firing = event.isLate ? undefined : this.#latest.get(event.fingerprint)?.firing;
        return firing && addNote(firing, event);
      }
      case 'reassigned':
        return this.#onReassigned(event);
      case 'rerouted': {
        const { cause, fingerprint, policy } = event;
        const policies = this.#latest.get(fingerprint)?.firing.policies;
        if (joinsCatchAll(cause) && policy !== '' && policies?.includes(policy) === false)
          policies.push(policy);
        return;
      }
      // An alert that joins an escalation after its last step is listed only when the escalation pauses or ends.
      case 'step':
      case 'paused':
      case 'stopped':
        return this.#onEscalation(event);
      case 'accepted':
      case 'outcome':
        return annex?.page && this.#onPage(event, annex.page);
      default:
        if (isUnknownPart(event)) this.#lostAt ??= event.at;
    }
  }

  #onFired(event: EventOf<'firing'>, { isAfterDip, policies = [], whenFired }: Annex): void {
    const { annotations, at, fingerprint, labels, value } = event;
    const alert = { fingerprint, labels, source: { annotations, value } };
    const replaces = continuesFiring(event) ? (event.replaces ?? []) : [];
    let followed = this.#followedAmong(replaces).find(
      ({ firing: { end } }) => end === null || end.cause === 'replaced',
    );
    const previous = this.#latest.get(fingerprint);
    const isReturn = previous !== undefined && hasJustEnded(previous.firing, at);
    if (followed !== undefined) this.#latest.delete(followed.firing.fingerprint);
    else if (previous !== undefined && (isAfterDip || (isReturn && outlastsDip(previous)))) {
      followed = previous;
      followed.firing.dips++;
    }
    if (followed === undefined) {
      this.#latest.delete(fingerprint);
      const isCarried = isAfterDip === true || replaces.length > 0;
      // After the range, a new firing matters only because it may join an incident of the range.
      if (this.#rangeEndedAt < Infinity && this.#grouping === null) return;
      followed = this.#add({ ...alert, startedAt: at, seenAt: at, isCarried });
      // An alert that has paged stays in its incident, even if somebody silences it while it flaps.
      followed.wasUnmuted ||= isReturn && previous.wasUnmuted;
      if (this.#grouping !== null && incidentOfRequest(labels) === null) {
        const home = homeOf(
          this.config,
          labels,
          event.check === null && event.intake === undefined,
        );
        followed.incident = this.#grouping.add(followed.firing, home, replaces);
      }
    }
    const { firing, urgentPolicies } = followed;
    Object.assign(firing, alert, { end: null });
    if (this.#listeners.wantsOrigins && event.check !== null && event.intake === undefined)
      firing.origin ??= { config: this.config, labels, value, inputs: whenFired?.inputs };
    const { fingerprints } = firing;
    if (!fingerprints.includes(fingerprint) && fingerprints.length < LIMITS.fingerprints)
      fingerprints.push(fingerprint);
    this.#grouping?.rename(firing);
    this.#fires(followed);
    this.#latest.set(fingerprint, followed);
    for (const { name, urgency } of policies) {
      if (firing.policies.includes(name)) continue;
      firing.policies.push(name);
      if (urgency !== 'low' && !firing.isCarried) urgentPolicies.push(name);
    }
  }

  /** Notes that an alert fires at the current point of the reading. That may make its firing and its incident wanted. */
  #fires(followed: Followed): void {
    const { firing, incident } = followed;
    const { selects, wantsCarried } = this.#listeners;
    followed.isInRange ||= this.#rangeBeganAt < Infinity && this.#rangeEndedAt === Infinity;
    if (incident === undefined || (incident.isCarried && wantsCarried !== true)) return;
    if (!(selects?.(firing, followed.isInRange) ?? followed.isInRange)) return;
    this.#wanted.add(incident);
    this.#selected.add(firing);
  }

  /**
   * Notes which alerts are muted. Only an alert's home counts, because a time interval may mute only some of its routes.
   * The decisions to notify are not read, because they would make a list a third slower.
   */
  #onWithheld({ at, firing, group, muted }: EventOf<'notify' | 'withhold'>): void {
    const route = routeOfKey(this.config, group);
    if (route === undefined) return;
    const target = route.escalation ?? route.receiver;
    for (const followed of this.#followedAmong(firing))
      if (followed.incident?.home.target === target) unmute(followed, at);
    for (const { by, fingerprint } of muted) {
      const followed = this.#latest.get(fingerprint);
      if (followed?.incident?.home.target !== target || followed.wasUnmuted) continue;
      // Without a policy, no step shows that an earlier tick has notified of the alert. So only its first tick counts.
      const isLater =
        at - followed.firing.seenAt > Math.max(route.groupWaitMs, route.groupIntervalMs);
      if (route.escalation === undefined && isLater) continue;
      // An alert that inhibits another alert of its incident, such as a higher level of a check, pages for both.
      const inhibitors = by.map((cause) => this.#latest.get(causeFrom(cause)?.subject ?? ''));
      if (inhibitors.every((each) => each?.incident === followed.incident)) unmute(followed, at);
      else followed.firing.timedFrom = null;
    }
  }

  #onEscalation({ alerts, at, escalation }: EventOf<'step' | 'paused' | 'stopped'>): void {
    for (const followed of this.#followedAmong(alerts)) {
      const isUrgent = followed.urgentPolicies.includes(escalation);
      followed.firing.isUrgent ||= isUrgent;
      if (isUrgent || followed.incident?.home.target === escalation) unmute(followed, at);
    }
  }

  #onAck(event: EventOf<'ack'>, { isSilenced }: Annex): void {
    const { at, author, comment, isHeld, isRestored } = event;
    const { firing, urgentPolicies = [] } = this.#latest.get(event.fingerprint) ?? {};
    if (firing === undefined) return;
    firing.lastOwner = author;
    if (isHeld) {
      firing.isHeld ||= firing.acknowledged === null;
      firing.isUrgent ||= urgentPolicies.length > 0 && !isSilenced;
    } else if (!isRestored) {
      firing.acknowledged ??= { at, by: author };
      const reassignment = firing.reassignments.at(-1);
      if (reassignment !== undefined) reassignment.acknowledgedAt ??= at;
      addComment(firing, { ...event, text: comment });
    }
  }

  #onReassigned({ at, fingerprint, policy }: EventOf<'reassigned' | 'rerouted'>): void {
    const followed = this.#latest.get(fingerprint);
    if (followed === undefined) return;
    const { policies, reassignments } = followed.firing;
    if (reassignments.length >= LIMITS.reassignments) return;
    const isNewPolicy = !policies.includes(policy);
    if (isNewPolicy) policies.push(policy);
    reassignments.push({ at, policy, isNewPolicy, acknowledgedAt: null });
  }

  #onPage(event: EventOf<'accepted' | 'outcome'>, about: NonNullable<Annex['page']>): void {
    const page = this.#pages.take(event, about);
    if (page === undefined) return;
    for (const followed of this.#followedAmong(event.firing)) {
      const { firing, urgentPolicies } = followed;
      unmute(followed, event.at);
      // Only a policy of high urgency pages, and it may have been created or renamed since the firing. But a warning
      // that pages only because somebody has reassigned it begins no firing of high urgency.
      const isReassigned = firing.reassignments.length > 0;
      const canBegin = isReassigned ? urgentPolicies.length > 0 : !firing.isCarried;
      if (about.policy !== undefined && canBegin) firing.isUrgent = true;
      const { pages } = firing;
      if (pages.length < PAGES_MAX && pages.lastIndexOf(page) < 0) pages.push(page);
    }
  }

  #followedAmong(fingerprints: readonly string[]): readonly Followed[] {
    // This runs for each alert of each page and step, where `flatMap` is slower.
    return fingerprints.map((key) => this.#latest.get(key)).filter((each) => each !== undefined);
  }

  #add(
    start: Pick<Firing, 'fingerprint' | 'isCarried' | 'labels' | 'seenAt' | 'source' | 'startedAt'>,
  ): Followed {
    const answers = { isUrgent: false, isHeld: false, acknowledged: null, lastOwner: null };
    const lists = { policies: [], pages: [], notes: [], reassignments: [] };
    const fingerprints: Firing['fingerprints'] = [start.fingerprint];
    const firing = {
      ...start,
      fingerprints,
      timedFrom: start.startedAt,
      end: null,
      dips: 0,
      ...answers,
      ...lists,
    };
    const followed = { firing, urgentPolicies: [], isInRange: false, wasUnmuted: start.isCarried };
    this.#latest.set(start.fingerprint, followed);
    const address = incidentOfRequest(start.labels);
    if (address !== null) this.#responders.set(firing, address);
    if (this.#grouping !== null || this.#isWanted(firing)) this.#incomplete.add(followed);
    return followed;
  }

  #isWanted({ isCarried }: Firing): boolean {
    return !isCarried || this.#listeners.wantsCarried === true;
  }

  /** Adds the firing of an alert that fires, or is in a dip, in a state. */
  #carry(fingerprint: string, alert: Alert, state: AlertingState, seenAt: number): void {
    const { annotations, labels, origin, resolved, startsAt: startedAt } = alert;
    const source = { annotations, value: hasTemplates(origin) ? origin.value : null };
    const followed = this.#add({ fingerprint, labels, source, startedAt, seenAt, isCarried: true });
    const { firing } = followed;
    if (this.#listeners.wantsOrigins && hasTemplates(origin))
      firing.origin = { config: this.config, labels, value: null, inputs: undefined };
    if (resolved) firing.end = { at: alert.endsAt, cause: 'recovered' };
    if (this.#grouping !== null && incidentOfRequest(labels) === null) {
      const home = homeOf(this.config, labels, origin === null);
      followed.incident = this.#grouping.carry(firing, home);
    }
    if (!resolved) this.#fires(followed);
    const routes = state.config === null ? [] : escalatingRoutesOf(state, alert);
    firing.policies.push(...new Set(routes.flatMap(({ route }) => route.escalation ?? [])));
    const ack = get(state.acks, fingerprint) ?? alert.dip?.suspended?.ack;
    if (ack === undefined) return;
    const { at, author, comment, isHeld = false } = ack;
    Object.assign(firing, { isHeld, lastOwner: author });
    if (isHeld) return;
    firing.acknowledged = { at, by: author };
    addComment(firing, { at, author, text: comment, actor: null, fingerprint });
  }

  /** Ends the firings that have not outlasted an unknown part. `state` is the state after that part, if it is known. */
  #endLost(state: AlertingState | null): void {
    const at = this.#lostAt;
    if (at === null) return;
    this.#lostAt = null;
    for (const { firing } of this.#incomplete) {
      if (firing.end !== null) continue;
      const alert = state === null ? undefined : get(state.alerts, firing.fingerprint);
      const lastKnownAt = Math.max(at, firing.startedAt);
      if (alert?.resolved !== false || alert.startsAt > lastKnownAt)
        firing.end = { at: lastKnownAt, cause: 'unknown' };
    }
  }

  /** Passes on the firings and pages that are complete at the time `at`. */
  #sweep(at: number): void {
    this.#sweptAt = at;
    for (const page of this.#pages.closeBefore(at - SETTLE_MS))
      if (page.at >= this.#rangeBeganAt && page.at <= this.#rangeEndedAt)
        this.#listeners.onPage?.(page);
    const hasSettled = ({ firing: { end } }: Followed): boolean =>
      end !== null && end.at < at - SETTLE_MS;
    for (const [key, followed] of this.#latest) if (hasSettled(followed)) this.#latest.delete(key);
    for (const followed of this.#incomplete) if (hasSettled(followed)) this.#complete(followed);
  }

  #complete(followed: Followed): void {
    this.#incomplete.delete(followed);
    const { firing, isInRange } = followed;
    firing.pages = firing.pages.filter(({ result }) => result !== 'rejected');
    firing.isUrgent &&= !isTestPage(
      firing.labels,
      labelValue(firing.source.annotations, 'summary'),
    );
    firing.isUrgent &&= firing.timedFrom !== null;
    if (isInRange && this.#isWanted(firing)) this.#listeners.onFiring?.(firing);
    if (incidentOfRequest(firing.labels) !== null) this.#listeners.onResponder?.(firing);
    const incident = this.#grouping?.complete(firing);
    if (incident === undefined || !this.#wanted.delete(incident)) return;
    for (const part of splitByMuting(incident)) {
      for (const [page, address] of this.#responders) {
        if (!part.firings.some((each) => fitOf(each, address) <= 1)) continue;
        part.responders.push(page);
        this.#responders.delete(page);
      }
      if (part.firings.some((each) => this.#selected.has(each))) this.#listeners.onIncident?.(part);
    }
  }
}

/** Notes that an alert can page at the time `at`. */
function unmute(followed: Followed, at: number): void {
  followed.wasUnmuted = true;
  followed.firing.timedFrom ??= at;
}

/** Whether a firing has ended so shortly before the time `at` that a return of its alert is the same problem. */
function hasJustEnded({ end }: Firing, at: number): boolean {
  if (end === null) return false;
  return ['recovered', 'pushed', 'expired'].includes(end.cause) && at < end.at + DIP_MS_MAX;
}

/**
 * Whether a firing goes on when its alert returns, although the state has recorded no dip. The state records none after an
 * acknowledgement without a duration, but for people it is still the same problem. A muted alert may flap between the
 * decisions of its group, and must stay muted.
 */
function outlastsDip({ firing: { lastOwner, timedFrom }, incident }: Followed): boolean {
  return lastOwner !== null || timedFrom === null || (incident?.firings.length ?? 0) >= FIRINGS_MAX;
}

function addNote({ notes }: Firing, note: Firing['notes'][number]): void {
  if (notes.push(note) > LIMITS.notes) notes.shift();
}

/** Adds the comment of an acknowledgement as a note, but only once. The acknowledgement of a successor repeats it. */
function addComment(firing: Firing, note: Firing['notes'][number]): void {
  const { author, text } = note;
  const isKnown = firing.notes.some((each) => each.author === author && each.text === text);
  if (text !== '' && !isKnown) addNote(firing, note);
}
