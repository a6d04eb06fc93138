/**
 * Measures how much noise alerts made: how often and how long they fired, which flapped, how many notifications they
 * caused, and how many of those were needless.
 *
 * Memory grows with the rows of the answer and with the alerts that fire at the same time, not with the length of the
 * log.
 */

import { HOUR_MS } from '#base/lib/time/durations.ts';
import { offsetAt } from '#base/lib/time/zone.ts';
import type { Route } from '#commands/config/config.ts';
import { fingerprint, labelValue, type Labels } from '#commands/labels.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { STILL_SENDING } from '#fold/alerting/alerts/missed-ticks.ts';
import { receiverOf } from '#service/queries/wording/names.ts';
import { routesOfLabels, routingOf } from '#state/match/routing.ts';
import type { AlertingState } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { entries, get } from '#state/store/table.ts';
import { checkOfAlert, isPlain } from '#views/conditions/check-of-alert.ts';
import { isNight, zoneOfPerson } from './messages/nights.ts';
import { pageKey } from './messages/pages.ts';
import { sectionsOf, type Question } from './reader/question.ts';
import type { HistoryReader } from './reader/reader.ts';
import type { IsOfTeam } from './shifts/past-owners.ts';
import { continuesFiring } from './timeline/events/alerts.ts';
import { labelsInKey } from './timeline/recorded-lookup.ts';
import type { EventOf, TimelineEvent } from './timeline/timeline-event.ts';

/** What the rows are grouped by: `check`, `receiver`, `person`, `hour`, or the name of any label. */
export type Dimension = string;

/** Counts that are shown only if the range has notifications to people or acknowledgements. */
interface PeopleCounts {
  /**
   * The number of decisions that notified a person of a firing alert. A decision counts once, however many integrations
   * delivered it.
   */
  pages: number;
  nightPages: number;
  /** The number of firings that were acknowledged. */
  acks: number;
  /** The median time from firing to acknowledgement; null if nothing was acknowledged. */
  ackMedianMs: number | null;
}

export interface NoiseRow extends Partial<PeopleCounts> {
  /** The value of each dimension; empty for a label that an alert does not have. */
  readonly by: Readonly<Record<Dimension, string>>;
  firings: number;
  /** The median duration of a firing; null if no firing has resolved. */
  medianMs: number | null;
  /**
   * The number of firings that began soon after the alert had resolved: within its group interval, or within three
   * times the duration of the previous firing.
   */
  flaps: number;
  /**
   * The `for` duration with which the check would not have fired for any of the flaps. Null if nothing flapped, or if a
   * longer `for` would not help.
   */
  quietForMs: number | null;
  /** The number of notifications that were delivered. A bundle counts once, here and in the other columns. */
  notified: number;
  /** The number of messages whose first attempt failed. Further attempts with the same content are not counted. */
  failed: number;
  /** The number of attempts that got no answer, so the receiver may have been notified. */
  uncertain: number;
  /** The number of notifications delivered after all the alerts that they reported as firing had resolved. */
  needless: number;
  /** The number of notifications delivered between 22:00 and 7:00. */
  asleep: number;
}

/** The most rows. Further rows are added up in a single row whose values are `…`. */
const ROWS_MAX = 10_000;
/**
 * The most decisions remembered in `#paged`; a full set is cleared. Old decisions are not needed, because the
 * integrations of one decision deliver close together.
 */
const PAGED_MAX = 100_000;
const FLAP_DURATION_FACTOR = 3;

interface Episode {
  readonly firedAt: number;
  /** When the alert resolved; 0 while it fires. */
  endedAt: number;
  /** Whether this episode began soon after the previous episode of the same alert. */
  readonly isFlap: boolean;
  /** Whether this episode began before the range. */
  readonly isCarried: boolean;
  isAcknowledged?: boolean;
  /** Whether only one team is counted, and the alert has not belonged to that team so far. */
  isForeign: boolean;
}

interface RowTotals {
  readonly row: NoiseRow;
  readonly durations: Sample;
  readonly people: Pick<PeopleCounts, 'acks' | 'nightPages' | 'pages'>;
  readonly untilAck: Sample;
}

/** What {@link Noise} needs of the journal. */
export const NOISE_NEEDS: Pick<Question, 'sections' | 'tables'> = {
  tables: ['config', 'alerts', 'acks', 'notifications'],
  sections: sectionsOf(
    [
      'firing',
      'resolved',
      'ack',
      'outcome',
      'replaced',
      'withhold',
      'leader',
      'reassigned',
      'rerouted',
    ],
    ['repeats', 'routine.sample', 'routine.withhold'],
  ),
};

export class Noise {
  readonly #dimensions: readonly Dimension[];
  readonly #zone: string | null;
  readonly #isOfTeam: IsOfTeam | undefined;
  readonly #rows = new Map<string, RowTotals>();
  /** The latest episode of each alert that may still flap, by fingerprint. */
  readonly #episodes = new Map<string, Episode>();
  /** For each integration of a group, the content of the message that it has failed to deliver so far. */
  readonly #failing = new Map<string, string>();

  /** The recent decisions that have already been counted in `pages`, keyed by person, group and log index. */
  readonly #paged = new Set<string>();
  /** The rows in which the bundle of the last outcome has been counted. The outcomes of one bundle follow each other. */
  #bundle = { id: '', counted: new Set<RowTotals>(), paged: new Set<RowTotals>() };
  #hasPeople = false;
  /** When old episodes were last forgotten. To do so at each resolution would cost the square of a storm. */
  #forgotAt = 0;

  /**
   * `zone` is the time zone for hours and nights. If it is null, a person's nights follow the zone of their schedule,
   * and everything else uses UTC. With `isOfTeam`, only the alerts and pages of that team are counted.
   */
  constructor(dimensions: readonly Dimension[], zone: string | null, isOfTeam?: IsOfTeam) {
    this.#dimensions = dimensions;
    this.#zone = zone;
    this.#isOfTeam = isOfTeam;
  }

  /** The rows of the answer, with the most pages first. Rows with equally many pages are ranked by notifications, and then by firings. */
  get rows(): readonly NoiseRow[] {
    const rows = [...this.#rows.values()].map(({ durations, people, row, untilAck }) => ({
      ...row,
      medianMs: durations.median,
      ...(this.#hasPeople && { ...people, ackMedianMs: untilAck.median }),
    }));
    // When grouping by person, drop the row that collects everything that concerns no person.
    const isOfPeople = this.#hasPeople && this.#dimensions.includes('person');
    return rows
      .filter(({ by }) => !isOfPeople || by['person'] !== '')
      .sort(
        (a, b) =>
          (b.pages ?? 0) - (a.pages ?? 0) ||
          b.notified - a.notified ||
          b.firings - a.firings ||
          compareDimensions(a, b),
      );
  }

  /**
   * Records the alerts in the state at the start of the range. They may resolve and fire again inside the range, which
   * is a flap.
   */
  begin(state: AlertingState): void {
    for (const [key, { endsAt, labels, replacedBy, resolved, startsAt }] of entries(state.alerts)) {
      if (replacedBy !== undefined) continue;
      const isForeign = this.#isForeign(labels, state, startsAt);
      const episode = { firedAt: startsAt, endedAt: resolved ? endsAt : 0, isForeign };
      const isAcknowledged = get(state.acks, key) !== undefined;
      this.#episodes.set(key, { ...episode, isFlap: false, isCarried: true, isAcknowledged });
    }
  }

  take(event: TimelineEvent, reader: HistoryReader): void {
    const { state } = reader;
    switch (event.what) {
      case 'firing':
        this.#onFiring(event, state);
        return;
      case 'resolved':
        this.#onResolved(event, state);
        return;
      case 'ack':
        this.#onAck(event, state);
        return;
      case 'reassigned':
      case 'rerouted': {
        const episode = this.#episodes.get(event.fingerprint);
        if (!episode?.isForeign || !this.#isOfTeam?.([event.policy], episode.firedAt)) return;
        episode.isForeign = false;
        if (!episode.isCarried) this.#countFiring(episode, event.labels, state);
        return;
      }
      case 'outcome':
        if (event.integration !== '') this.#onOutcome(event, reader);
        return;
      case 'withhold':
        // A tick that waits for the failing message does not end that message.
        if (event.reason !== STILL_SENDING) this.#failing.delete(destinationKey(event));
        return;
      case 'replaced':
        if (event.replacedBy === null) this.#failing.delete(destinationKey(event));
        return;
      default:
    }
  }

  #onFiring(event: EventOf<'firing'>, state: AlertingState | null): void {
    const { at, fingerprint, labels, replaces = [] } = event;
    const isForeign = this.#isForeign(labels, state, at);
    if (continuesFiring(event)) {
      // The former alert may have ended already, if the edit had to wait for the first result of a new query.
      const former = replaces
        .map((key) => this.#episodes.get(key))
        .find((each) => each?.endedAt === 0) ?? {
        firedAt: at,
        endedAt: 0,
        isFlap: false,
        isCarried: true,
        isForeign,
      };
      const isAcknowledged = state !== null && get(state.acks, fingerprint) !== undefined;
      this.#episodes.set(fingerprint, { ...former, isAcknowledged });
      return;
    }
    const before = this.#episodes.get(fingerprint);
    const isFlap =
      before !== undefined &&
      at - before.endedAt <=
        Math.max(
          FLAP_DURATION_FACTOR * (before.endedAt - before.firedAt),
          intervalOf(labels, state),
        );
    const episode = { firedAt: at, endedAt: 0, isFlap, isCarried: false, isForeign };
    this.#episodes.set(fingerprint, episode);
    if (!isForeign) this.#countFiring(episode, labels, state);
  }

  #countFiring({ firedAt, isFlap }: Episode, labels: Labels, state: AlertingState | null): void {
    for (const { row } of this.#rowsOf([labels], this.#receiversOf(labels, state), firedAt)) {
      row.firings++;
      if (isFlap) row.flaps++;
    }
  }

  #isForeign(labels: Labels, state: AlertingState | null, at: number): boolean {
    if (this.#isOfTeam === undefined) return false;
    const policies = routesTaken(labels, state).flatMap(({ escalation }) => escalation ?? []);
    return !this.#isOfTeam(policies, at);
  }

  #onResolved(
    { at, cause, fingerprint, labels }: EventOf<'resolved'>,
    state: AlertingState | null,
  ): void {
    if (cause === 'replaced') this.#episodes.delete(fingerprint);
    const episode = this.#episodes.get(fingerprint);
    if (episode === undefined) return;
    episode.endedAt = at;
    if (episode.isCarried || episode.isForeign) return;
    const lastedMs = at - episode.firedAt;
    const forMs = forOf(labels, state);
    for (const { durations, row } of this.#rowsOf(
      [labels],
      this.#receiversOf(labels, state),
      episode.firedAt,
    )) {
      durations.add(lastedMs);
      if (!episode.isFlap || forMs === undefined) continue;
      // A breach that ends before `for` has elapsed never fires.
      const quietMs = Math.ceil((forMs + lastedMs + 1) / 1_000) * 1_000;
      row.quietForMs = Math.max(row.quietForMs ?? 0, quietMs);
    }
    if (this.#episodes.size > ROWS_MAX && at >= this.#forgotAt + HOUR_MS) this.#forget(at);
  }

  #onAck(event: EventOf<'ack'>, state: AlertingState | null): void {
    const { at, author, fingerprint, isHeld, isRestored, labels } = event;
    const episode = this.#episodes.get(fingerprint);
    if (state === null || episode === undefined || episode.isAcknowledged === true) return;
    // A hold is no acknowledgement, but a person may still acknowledge the held alert.
    if (isHeld === true || episode.isForeign) return;
    episode.isAcknowledged = true;
    if (isRestored === true) return;
    this.#hasPeople = true;
    for (const { people, untilAck } of this.#rowsOf(
      [labels],
      this.#receiversOf(labels, state),
      at,
      author,
    )) {
      people.acks++;
      untilAck.add(Math.max(0, at - episode.firedAt));
    }
  }

  /** Returns true unless another integration of the person has already delivered the same decision. */
  #isNewPage(event: EventOf<'outcome'>, person: string): boolean {
    const key = pageKey(event, person);
    if (this.#paged.has(key)) return false;
    if (this.#paged.size >= PAGED_MAX) this.#paged.clear();
    this.#paged.add(key);
    return true;
  }

  /** Forgets the episodes that ended over an hour ago, because their alerts are unlikely to flap. */
  #forget(at: number): void {
    this.#forgotAt = at;
    for (const [fingerprint, { endedAt }] of this.#episodes) {
      if (endedAt !== 0 && endedAt < at - HOUR_MS) this.#episodes.delete(fingerprint);
    }
  }

  #onOutcome(event: EventOf<'outcome'>, reader: HistoryReader): void {
    const { at, firing, group, integration, resolved, result } = event;
    const destination = destinationKey(event);
    const sent =
      reader.state === null ? undefined : get(reader.state.notifications, event.notification);
    // A notice is no noise of any alert.
    if (isNotice(sent?.reason ?? '')) return;
    const content =
      result === 'delivered' ? null : `${firing.toSorted().join()} ${resolved.toSorted().join()}`;
    const isFirstFailure = content !== null && this.#failing.get(destination) !== content;
    if (content === null) this.#failing.delete(destination);
    else this.#failing.set(destination, content);
    // Return early for repeated failures, which no row counts. A receiver may be down for thousands of attempts.
    if (!isFirstFailure && result !== 'delivered' && result !== 'unknown') return;
    const labels = [...firing, ...resolved].flatMap((fingerprint) => {
      const known = reader.labelsOf(fingerprint);
      return known === undefined ? [] : [known];
    });
    if (labels.length === 0) labels.push(labelsInKey(group));
    const isNeedless =
      firing.length > 0 && firing.every((each) => (this.#episodes.get(each)?.endedAt ?? 0) !== 0);
    const { state } = reader;
    const page = reader.annexOf(event)?.page;
    if (page !== undefined && this.#isOfTeam?.([page.policy ?? []].flat(), at) === false) return;
    const own = labels.filter((each) => page !== undefined || !this.#isForeign(each, state, at));
    const { person, schedule } = page ?? sent?.onCall ?? {};
    const config = state?.config?.command.config;
    const zone =
      this.#zone ??
      page?.zone ??
      (person === undefined ? 'UTC' : zoneOfPerson(config, person, schedule));
    const isAsleep = isNight(at, zone);
    const isPage =
      page !== undefined && result === 'delivered' && this.#isNewPage(event, page.person);
    this.#hasPeople ||= person !== undefined;
    if (event.bundle !== this.#bundle.id)
      this.#bundle = { id: event.bundle ?? '', counted: new Set(), paged: new Set() };
    const { counted, paged } = this.#bundle;
    for (const totals of this.#rowsOf(own, [receiverOf(integration)], at, person)) {
      const { people, row } = totals;
      // A bundle is one message and one page, however many notifications it carries.
      if (isPage && !paged.has(totals)) {
        paged.add(totals);
        people.pages++;
        if (isAsleep) people.nightPages++;
      }
      if (counted.has(totals)) continue;
      counted.add(totals);
      if (isFirstFailure) row.failed++;
      if (result === 'unknown') row.uncertain++;
      if (result !== 'delivered') continue;
      row.notified++;
      if (isNeedless) row.needless++;
      if (isAsleep) row.asleep++;
    }
  }

  /** Routing an alert costs more than counting it, so it is routed only if the rows are by receiver. */
  #receiversOf(labels: Labels, state: AlertingState | null): readonly string[] {
    return this.#dimensions.includes('receiver') ? receiversOf(labels, state) : [''];
  }

  /** Returns the rows in which an event counts: one row for each distinct combination of dimension values. */
  #rowsOf(
    all: readonly Labels[],
    receivers: readonly string[],
    at: number,
    person?: string,
  ): readonly RowTotals[] {
    const found = new Map<string, RowTotals>();
    for (const labels of all) {
      for (const receiver of this.#dimensions.includes('receiver') ? receivers : ['']) {
        const values = this.#dimensions.map(
          (dimension) =>
            (dimension === 'person' ? person : undefined) ??
            this.#valueOf(dimension, labels, receiver, at),
        );
        const key = JSON.stringify(values);
        if (!found.has(key)) found.set(key, this.#rowOf(key, values));
      }
    }
    return [...found.values()];
  }

  #valueOf(dimension: Dimension, labels: Labels, receiver: string, at: number): string {
    switch (dimension) {
      case 'check':
        return labelValue(labels, 'alertname');
      case 'receiver':
        return receiver;
      case 'hour':
        return `${new Date(at + offsetAt(at, this.#zone ?? 'UTC')).toISOString().slice(0, 13)}:00`;
      case 'host':
        return labelValue(labels, 'host') || labelValue(labels, 'instance');
      default:
        return labelValue(labels, dimension);
    }
  }

  #rowOf(key: string, values: readonly string[]): RowTotals {
    const known = this.#rows.get(key);
    if (known !== undefined) return known;
    if (this.#rows.size >= ROWS_MAX && !values.includes('…')) {
      const rest = values.map(() => '…');
      return this.#rowOf(JSON.stringify(rest), rest);
    }
    const by = Object.fromEntries(this.#dimensions.map((name, i) => [name, values[i] ?? '']));
    const counts = {
      firings: 0,
      flaps: 0,
      notified: 0,
      failed: 0,
      uncertain: 0,
      needless: 0,
      asleep: 0,
    };
    const kept = {
      row: { by, ...counts, medianMs: null, quietForMs: null },
      durations: new Sample(),
      people: { pages: 0, nightPages: 0, acks: 0 },
      untilAck: new Sample(),
    };
    this.#rows.set(key, kept);
    return kept;
  }
}

function destinationKey({
  group,
  integration,
}: Pick<EventOf<'outcome'>, 'group' | 'integration'>): string {
  return `${integration} ${group}`;
}

function compareDimensions(a: NoiseRow, b: NoiseRow): number {
  return compareStrings(JSON.stringify(a.by), JSON.stringify(b.by));
}

function receiversOf(labels: Labels, state: AlertingState | null): readonly string[] {
  const receivers = routesTaken(labels, state).map(({ receiver }) => receiver);
  return receivers.length === 0 ? [''] : [...new Set(receivers)];
}

function intervalOf(labels: Labels, state: AlertingState | null): number {
  return Math.max(0, ...routesTaken(labels, state).map(({ groupIntervalMs }) => groupIntervalMs));
}

function routesTaken(labels: Labels, state: AlertingState | null): readonly Route[] {
  if (state === null || state.config === null) return [];
  const row = get(state.alerts, fingerprint(labels));
  return routesOfLabels(routingOf(state.config.command.config), labels, row).map(
    ({ route }) => route,
  );
}

/**
 * A bounded sample from which to compute a median. It keeps every value at first, then every second value, then every
 * fourth, and so on.
 */
class Sample {
  #values: number[] = [];
  #seen = 0;
  #stride = 1;

  get median(): number | null {
    const sorted = this.#values.toSorted((a, b) => a - b);
    return sorted[Math.floor(sorted.length / 2)] ?? null;
  }

  add(value: number): void {
    if (this.#seen++ % this.#stride !== 0) return;
    this.#values.push(value);
    if (this.#values.length <= SAMPLE_MAX) return;
    this.#values = this.#values.filter((_, i) => i % 2 === 0);
    this.#stride *= 2;
  }
}

const SAMPLE_MAX = 1_000;

/**
 * Returns the `for` duration of the alert's check. Returns undefined if the alert has no check, or if a longer `for`
 * would not keep it from firing.
 */
function forOf(labels: Labels, state: AlertingState | null): number | undefined {
  const check = checkOfAlert(state?.config?.command.config, labels)?.check;
  return check === undefined || (!isPlain(check) && check.among !== null) ? undefined : check.forMs;
}
