/**
 * Turns timeline events and their annexes into incidents and pages. It needs a state only at the start, and after an
 * unknown part. Its memory holds the open incidents, and the incidents and pages of the last two days.
 */

import { DAY_MS } from '#base/lib/time/durations.ts';
import { labelValue } from '#commands/labels.ts';
import { DIP_MS_MAX, dipEndOf } from '#fold/alerting/on-call/dips.ts';
import { escalatingRoutesOf } from '#fold/alerting/on-call/directory.ts';
import type { Alert, AlertingState } from '#state/state.ts';
import { entries, get } from '#state/store/table.ts';
import { hasTemplates } from '#state/tables/alerts.ts';
import type { Annex } from '../journal/annexes.ts';
import type { AlertFilter } from '../timeline/alert-filter.ts';
import { joinsCatchAll } from '../timeline/events/on-call.ts';
import type { EventOf, TimelineEvent } from '../timeline/timeline-event.ts';
import { isUnknownPart } from '../timeline/unknown-events.ts';
import { isTestPage, type Incident } from './incident.ts';
import { SentPages, type SentPage } from './sent-pages.ts';

/**
 * An incident is complete this long after its end, and a page this long after it was sent. Until then, the alert may
 * return from a dip, and a service may confirm a page. After a longer dip, the alert returns as a carried incident.
 */
const SETTLE_MS = DAY_MS;
/** The most pages, reassignments and notes of one incident. It keeps its first pages and reassignments, and its newest notes. */
const LIMITS = { pages: 1_000, reassignments: 100, notes: 100 } as const;

export interface IncidentListeners {
  /** Selects the alerts whose incidents are wanted. Null selects all alerts. */
  readonly alertFilter: AlertFilter | null;
  /** Whether `onIncident` also gets the carried incidents. Following them to their end may take long. */
  readonly wantsCarried?: boolean;
  /** Called once with each incident, when it is complete. The incidents come in no particular order. */
  readonly onIncident: (incident: Incident) => void;
  /** Called once with each page of the range that was not rejected, oldest first, whenever its alerts began. */
  readonly onPage?: (page: SentPage) => void;
}

interface Followed {
  readonly incident: Incident;
  /** The policies of high urgency with which the firing can begin an escalation. A reassignment adds none. */
  readonly urgentPolicies: string[];
  /** Whether the alert has fired at any time of the range. It has not if the range began in its dip. */
  isInRange: boolean;
}

export class IncidentFollower {
  readonly #listeners: IncidentListeners;
  /** The latest incident of each alert, by fingerprint. */
  readonly #latest = new Map<string, Followed>();
  /** The incidents that are not complete yet, also if their alert has fired again. */
  readonly #incomplete = new Set<Followed>();
  readonly #pages = new SentPages();
  /** The numbers of the running escalations, by the key of their group. */
  readonly #escalations = new Map<string, number>();
  #escalationCount = 0;
  /** The time at which the range has ended; Infinity until then. */
  #rangeEndedAt = Infinity;
  /** The time at which the current unknown part began; null outside of such a part. */
  #lostAt: number | null = null;
  #hasBegun = false;
  #sweptAt = 0;

  constructor(listeners: IncidentListeners) {
    this.#listeners = listeners;
  }

  /** Whether the range has ended, and no later event can change its incidents and pages. */
  get isDone(): boolean {
    return this.#incomplete.size === 0 && this.#sweptAt > this.#rangeEndedAt + SETTLE_MS;
  }

  /** Takes the state at the time `at`, which is the start of the range or the end of an unknown part. */
  begin(state: AlertingState, at: number): void {
    if (this.#hasBegun && this.#lostAt === null) return;
    this.#endLost(state);
    this.#hasBegun = true;
    if (this.#rangeEndedAt < Infinity) return;
    // Carried incidents are followed even if they are not wanted, so that a return from a dip begins no incident.
    const { alertFilter } = this.#listeners;
    for (const [key, alert] of entries(state.alerts)) {
      if (this.#latest.get(key)?.incident.end === null || alert.replacedBy !== undefined) continue;
      if (alert.resolved && dipEndOf(alert) <= at) continue;
      if (alertFilter?.matches(key, alert.labels) !== false) this.#carry(key, alert, state);
    }
  }

  /** Notes that the range has ended. Later events only complete the incidents of the range. */
  endRange(at: number): void {
    this.#rangeEndedAt = at;
  }

  /** Passes all remaining incidents and pages to the listeners. */
  finish(): void {
    this.#endLost(null);
    this.#sweep(Infinity);
    for (const followed of this.#incomplete) this.#complete(followed);
  }

  take(event: TimelineEvent, annex: Annex | undefined): void {
    if (event.at >= this.#sweptAt + SETTLE_MS) this.#sweep(event.at);
    switch (event.what) {
      case 'firing':
        return this.#onFiring(event, annex ?? {});
      case 'resolved': {
        const incident = this.#latest.get(event.fingerprint)?.incident;
        if (incident?.end === null) incident.end = { at: event.at, cause: event.cause };
        return;
      }
      case 'ack':
        return this.#onAck(event, annex ?? {});
      case 'noted': {
        // A late note may be about an earlier incident, so `readIncidents` adds it.
        const incident = event.isLate ? undefined : this.#latest.get(event.fingerprint)?.incident;
        return incident && addNote(incident, event);
      }
      case 'reassigned':
        return this.#onReassigned(event);
      case 'rerouted': {
        const { cause, fingerprint, policy } = event;
        const policies = this.#latest.get(fingerprint)?.incident.policies;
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

  #onFiring(event: EventOf<'firing'>, { isAfterDip, policies = [] }: Annex): void {
    const { annotations, at, fingerprint, hasRisen, labels, value } = event;
    const alert = { fingerprint, labels, source: { annotations, value } };
    // A rise of the severity is a new problem, whereas an edit only gives the same problem other labels.
    const replaces = hasRisen ? [] : (event.replaces ?? []);
    let followed = this.#followedAmong(replaces).find(
      ({ incident: { end } }) => end === null || end.cause === 'replaced',
    );
    if (followed !== undefined) this.#latest.delete(followed.incident.fingerprint);
    else if (isAfterDip || isBackAfterAck(this.#latest.get(fingerprint)?.incident, at)) {
      followed = this.#latest.get(fingerprint);
      if (followed !== undefined) followed.incident.dips++;
    }
    if (followed === undefined) {
      this.#latest.delete(fingerprint);
      const isCarried = isAfterDip === true || replaces.length > 0;
      if (this.#rangeEndedAt < Infinity) return;
      followed = this.#add({ ...alert, startedAt: at, isCarried });
    }
    const { incident, urgentPolicies } = followed;
    Object.assign(incident, alert, { end: null });
    followed.isInRange ||= this.#rangeEndedAt === Infinity;
    this.#latest.set(fingerprint, followed);
    for (const { name, urgency } of policies) {
      if (incident.policies.includes(name)) continue;
      incident.policies.push(name);
      if (urgency !== 'low' && !incident.isCarried) urgentPolicies.push(name);
    }
  }

  #onEscalation(event: EventOf<'step' | 'paused' | 'stopped'>): void {
    const { alerts, escalation, group, round, step, what } = event;
    // The end of the group's previous escalation may lie in an unknown part.
    if (what === 'step' && round === 1 && step === 1) this.#escalations.delete(group);
    for (const { incident, urgentPolicies } of this.#followedAmong(alerts))
      if (urgentPolicies.includes(escalation)) this.#joinEscalation(incident, group);
    if (what === 'stopped') this.#escalations.delete(group);
  }

  /** Notes that the group's escalation, which has high urgency, has the incident's alert. */
  #joinEscalation(incident: Incident, group: string): void {
    incident.isUrgent = true;
    if (incident.escalation !== null) return;
    incident.escalation = this.#escalations.get(group) ?? this.#escalationCount++;
    this.#escalations.set(group, incident.escalation);
  }

  #onAck(event: EventOf<'ack'>, { isSilenced }: Annex): void {
    const { at, author, comment, isHeld, isRestored } = event;
    const { incident, urgentPolicies = [] } = this.#latest.get(event.fingerprint) ?? {};
    if (incident === undefined) return;
    incident.lastOwner = author;
    if (isHeld) {
      incident.isHeld ||= incident.acknowledged === null;
      incident.isUrgent ||= urgentPolicies.length > 0 && !isSilenced;
    } else if (!isRestored) {
      incident.acknowledged ??= { at, by: author };
      const reassignment = incident.reassignments.at(-1);
      if (reassignment !== undefined) reassignment.acknowledgedAt ??= at;
      addComment(incident, { ...event, text: comment });
    }
  }

  #onReassigned({ at, fingerprint, policy }: EventOf<'reassigned' | 'rerouted'>): void {
    const followed = this.#latest.get(fingerprint);
    if (followed === undefined) return;
    const { policies, reassignments } = followed.incident;
    if (reassignments.length >= LIMITS.reassignments) return;
    const isNewPolicy = !policies.includes(policy);
    if (isNewPolicy) policies.push(policy);
    reassignments.push({ at, policy, isNewPolicy, acknowledgedAt: null });
  }

  #onPage(event: EventOf<'accepted' | 'outcome'>, about: NonNullable<Annex['page']>): void {
    const page = this.#pages.take(event, about);
    if (page === undefined) return;
    for (const { incident, urgentPolicies } of this.#followedAmong(event.firing)) {
      // Only a policy of high urgency pages, and it may have been created or renamed since the firing. But a warning
      // that pages only because somebody has reassigned it begins no incident of high urgency.
      const isReassigned = incident.reassignments.length > 0;
      const canBegin = isReassigned ? urgentPolicies.length > 0 : !incident.isCarried;
      if (about.policy !== undefined && canBegin) this.#joinEscalation(incident, event.group);
      const { pages } = incident;
      if (pages.length < LIMITS.pages && pages.lastIndexOf(page) < 0) pages.push(page);
    }
  }

  #followedAmong(fingerprints: readonly string[]): readonly Followed[] {
    return fingerprints.flatMap((key) => this.#latest.get(key) ?? []);
  }

  #add(
    start: Pick<Incident, 'fingerprint' | 'isCarried' | 'labels' | 'source' | 'startedAt'>,
  ): Followed {
    const answers = { isUrgent: false, isHeld: false, acknowledged: null, lastOwner: null };
    const lists = { policies: [], pages: [], notes: [], reassignments: [] };
    const incident = { ...start, end: null, dips: 0, escalation: null, ...answers, ...lists };
    const followed = { incident, urgentPolicies: [], isInRange: false };
    this.#latest.set(start.fingerprint, followed);
    if (!start.isCarried || this.#listeners.wantsCarried === true) this.#incomplete.add(followed);
    return followed;
  }

  /** Adds the incident of an alert that fires, or is in a dip, in a state. */
  #carry(fingerprint: string, alert: Alert, state: AlertingState): void {
    const { annotations, labels, origin, resolved, startsAt: startedAt } = alert;
    const source = { annotations, value: hasTemplates(origin) ? origin.value : null };
    const followed = this.#add({ fingerprint, labels, source, startedAt, isCarried: true });
    const { incident } = followed;
    followed.isInRange = !resolved;
    if (resolved) incident.end = { at: alert.endsAt, cause: 'recovered' };
    const routes = state.config === null ? [] : escalatingRoutesOf(state, alert);
    incident.policies.push(...new Set(routes.flatMap(({ route }) => route.escalation ?? [])));
    const ack = get(state.acks, fingerprint) ?? alert.dip?.suspended?.ack;
    if (ack === undefined) return;
    const { at, author, comment, isHeld = false } = ack;
    Object.assign(incident, { isHeld, lastOwner: author });
    if (isHeld) return;
    incident.acknowledged = { at, by: author };
    addComment(incident, { at, author, text: comment, actor: null, fingerprint });
  }

  /** Ends the incidents that have not outlasted an unknown part. `state` is the state after that part, if it is known. */
  #endLost(state: AlertingState | null): void {
    const at = this.#lostAt;
    if (at === null) return;
    this.#lostAt = null;
    for (const { incident } of this.#incomplete) {
      if (incident.end !== null) continue;
      const alert = state === null ? undefined : get(state.alerts, incident.fingerprint);
      const lastKnownAt = Math.max(at, incident.startedAt);
      if (alert?.resolved !== false || alert.startsAt > lastKnownAt)
        incident.end = { at: lastKnownAt, cause: 'unknown' };
    }
  }

  /** Passes on the incidents and pages that are complete at the time `at`. */
  #sweep(at: number): void {
    this.#sweptAt = at;
    for (const page of this.#pages.closeBefore(at - SETTLE_MS))
      if (page.at <= this.#rangeEndedAt) this.#listeners.onPage?.(page);
    const hasSettled = ({ incident: { end } }: Followed): boolean =>
      end !== null && end.at < at - SETTLE_MS;
    for (const [key, followed] of this.#latest) if (hasSettled(followed)) this.#latest.delete(key);
    for (const followed of this.#incomplete) if (hasSettled(followed)) this.#complete(followed);
  }

  #complete(followed: Followed): void {
    this.#incomplete.delete(followed);
    const { incident, isInRange } = followed;
    incident.pages = incident.pages.filter(({ result }) => result !== 'rejected');
    incident.isUrgent &&= !isTestPage(
      incident.labels,
      labelValue(incident.source.annotations, 'summary'),
    );
    if (isInRange) this.#listeners.onIncident(incident);
  }
}

/**
 * Whether an alert that fires at the time `at` returns from a dip of an acknowledged incident. The state records no such
 * dip if the acknowledgement had no duration, and the alert escalates again. For people it is still the same problem.
 */
function isBackAfterAck(incident: Incident | undefined, at: number): boolean {
  if (incident === undefined || incident.end === null || incident.lastOwner === null) return false;
  const { at: endedAt, cause } = incident.end;
  return ['recovered', 'pushed', 'expired'].includes(cause) && at < endedAt + DIP_MS_MAX;
}

function addNote({ notes }: Incident, note: Incident['notes'][number]): void {
  if (notes.push(note) > LIMITS.notes) notes.shift();
}

/** Adds the comment of an acknowledgement as a note, but only once. The acknowledgement of a successor repeats it. */
function addComment(incident: Incident, note: Incident['notes'][number]): void {
  const { author, text } = note;
  const isKnown = incident.notes.some((each) => each.author === author && each.text === text);
  if (text !== '' && !isKnown) addNote(incident, note);
}
