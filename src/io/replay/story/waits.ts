/**
 * Finds out what one firing of an alert waited for until a notification was decided: a route, the end of a silence,
 * an inhibition or a time interval, `group_wait`, or `group_interval`.
 *
 * Decisions alone do not show that. They happen only at the ticks of a group, and muting begins and ends between ticks.
 */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import type { Labels } from '#commands/labels.ts';
import { causeFrom } from '#commands/notifications/causes.ts';
import { mutingIntervalsOf } from '#fold/alerting/muting/muting.ts';
import { receiverOf } from '#service/queries/wording/names.ts';
import { matchesAll } from '#state/match/matching.ts';
import { configOf, integrationsOf, routeOfGroup, routingOf } from '#state/match/routing.ts';
import type { AlertingState } from '#state/state.ts';
import { entries, get } from '#state/store/table.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import type { Span, StageClock } from './stage-clock.ts';

/** The most minutes of one wait that are compared with time intervals: a week. Earlier minutes count as not muted. */
const MINUTES_MAX = 10_080;
/** The most silences, and the most inhibitions, that are remembered for one firing. Beyond it, the oldest is dropped. */
const MUTINGS_MAX = 1_000;

export class Waits {
  readonly #fingerprint: string;
  readonly #labels: Labels;
  readonly #firedAt: number;
  /** For each receiver that a reload added or gave its first channel after the alert fired, the time of that reload. */
  readonly routedSince = new Map<string, number>();
  /** The receivers of the alert's groups that have no channel, so that no route leads to anybody through them. */
  readonly #withoutChannel = new Set<string>();
  /** For each group, when its `group_wait` was over. From then on, the alert waits for `group_interval`. */
  readonly #intervalFrom = new Map<string, number>();
  /** When each matching silence holds, by the id of the silence. */
  readonly #silences = new Map<string, Span>();
  /** The table from which `#silences` was last read. */
  #silenceTable: AlertingState['silences'] | undefined;
  /** For each alert that inhibits this alert now, since when it does, by fingerprint. */
  readonly #inhibitors = new Map<string, number>();
  readonly #pastInhibitions: Span[] = [];
  /** The time of the last decision that found the alert not inhibited. */
  #uninhibitedAt = 0;

  constructor(fingerprint: string, labels: Labels, firedAt: number) {
    this.#fingerprint = fingerprint;
    this.#labels = labels;
    this.#firedAt = firedAt;
  }

  /** Notes which groups of the alert are past their `group_wait`. Call it when the alert has joined groups at `at`. */
  onJoined(state: AlertingState | null, at: number): void {
    if (state === null) return;
    for (const key of get(state.alerts, this.#fingerprint)?.groups ?? []) {
      const group = get(state.groups, key);
      if (group !== undefined) this.#noteChannels(state, group.receiver, at);
      if (group?.flushed !== true || this.#intervalFrom.has(key)) continue;
      // A group that was kept without alerts starts with `group_wait` again.
      const { groupWaitMs } = routeOfGroup(state, group).route;
      const startsAgain = group.alerts.length === 1 && group.nextFlush === at + groupWaitMs;
      if (!startsAgain && group.createdAt !== at) this.#intervalFrom.set(key, 0);
    }
  }

  #noteChannels(state: AlertingState, receiver: string, at: number): void {
    const channels = integrationsOf(routingOf(configOf(state).command.config), receiver);
    if (channels.length === 0) this.#withoutChannel.add(receiver);
    else if (this.#withoutChannel.delete(receiver)) this.routedSince.set(receiver, at);
  }

  /** Ends the inhibition by each alert that no longer fires in `state`. */
  endInhibitions(state: AlertingState, at: number): void {
    for (const inhibitor of this.#inhibitors.keys())
      if (get(state.alerts, inhibitor)?.resolved !== false) this.#endInhibition(inhibitor, at);
  }

  /**
   * Returns a copy of the episode's clock for one integration. Returns null while the alert is pending or deferred,
   * because notifications sent then are about the previous firing.
   */
  clockFor(integration: string, episode: StageClock | null): StageClock | null {
    if (episode === null || ['for', 'deferred'].includes(episode.stage)) return null;
    const clock = episode.copy();
    const routedSince = this.routedSince.get(receiverOf(integration));
    if (routedSince !== undefined) clock.reroute(routedSince);
    return clock;
  }

  /** Names the time that `clock` has waited until a decision. `causes` are the decision's causes for muting the alert. */
  onDecision(
    { at, group, tickAt }: EventOf<'notify' | 'withhold'>,
    causes: readonly string[],
    clock: StageClock | null,
    state: AlertingState | null,
  ): void {
    const intervalFrom = this.#intervalFrom.get(group) ?? at;
    this.#intervalFrom.set(group, intervalFrom);
    if (state === null) return;
    this.#readInhibitors(causes, state, at);
    clock?.splitWaits(at, tickAt, ({ from, until }) => {
      this.#readSilences(state);
      const muted = [
        ...this.#silences.values(),
        ...this.#pastInhibitions,
        ...[...this.#inhibitors.values()].map((since) => ({ from: since, until })),
        ...minutesInTimeIntervals(state, group, { from, until }),
      ];
      const late = { from: Math.min(until, Math.max(from, intervalFrom)), until };
      return {
        mutedMs: coveredMs({ from, until }, muted),
        groupIntervalMs: until - late.from - coveredMs(late, muted),
      };
    });
  }

  #readInhibitors(causes: readonly string[], state: AlertingState, at: number): void {
    const named = causes
      .flatMap((cause) => causeFrom(cause) ?? [])
      .flatMap(({ kind, subject }) => (kind === 'inhibition' ? [subject] : []));
    // An inhibition can also end because its rule was removed.
    for (const inhibitor of this.#inhibitors.keys())
      if (!named.includes(inhibitor)) this.#endInhibition(inhibitor, at);
    if (named.length === 0) this.#uninhibitedAt = at;
    for (const inhibitor of named) {
      if (this.#inhibitors.has(inhibitor)) continue;
      const alert = get(state.alerts, inhibitor);
      const since = alert === undefined ? at : logTimeOf(alert.startsAt, alert);
      this.#inhibitors.set(inhibitor, Math.max(since, this.#uninhibitedAt));
    }
  }

  #endInhibition(inhibitor: string, until: number): void {
    this.#pastInhibitions.push({ from: this.#inhibitors.get(inhibitor) ?? until, until });
    if (this.#pastInhibitions.length > MUTINGS_MAX) this.#pastInhibitions.shift();
    this.#inhibitors.delete(inhibitor);
  }

  /** Reads the matching silences. The state also has the silences that have ended, with the time of their end. */
  #readSilences({ silences }: AlertingState): void {
    if (silences === this.#silenceTable) return;
    this.#silenceTable = silences;
    for (const [id, silence] of entries(silences)) {
      const until = logTimeOf(silence.endsAt, silence);
      if (until <= this.#firedAt || !matchesAll(silence.matchers, this.#labels)) continue;
      this.#silences.set(id, { from: logTimeOf(silence.startsAt, silence), until });
      const [oldest = ''] = this.#silences.keys();
      if (this.#silences.size > MUTINGS_MAX) this.#silences.delete(oldest);
    }
  }
}

/** Yields each minute of the span in which a time interval mutes the route of the group with this key. */
function* minutesInTimeIntervals(state: AlertingState, key: string, span: Span): Generator<Span> {
  const group = get(state.groups, key);
  if (group === undefined) return;
  const { config } = configOf(state).command;
  const node = routeOfGroup(state, group);
  const start = Math.max(span.from, span.until - MINUTES_MAX * MINUTE_MS);
  for (let from = start - (start % MINUTE_MS); from < span.until; from += MINUTE_MS) {
    if (mutingIntervalsOf(config, node, from, localTimeIn).length > 0)
      yield { from, until: from + MINUTE_MS };
  }
}

/** Returns how many milliseconds of `whole` lie in at least one of `spans`. */
function coveredMs(whole: Span, spans: readonly Span[]): number {
  let sum = 0;
  let reached = whole.from;
  for (const { from, until } of spans.toSorted((a, b) => a.from - b.from)) {
    const end = Math.min(until, whole.until);
    sum += Math.max(0, end - Math.max(from, reached));
    reached = Math.max(reached, end);
  }
  return sum;
}
