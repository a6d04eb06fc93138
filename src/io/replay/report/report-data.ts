/**
 * Collects everything that a report shows about a range of the log, in one pass over the timeline.
 *
 * The result depends only on the entries of the range and the state before them, so every member's store gives the same
 * result. Every list has a limit.
 */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { actorText } from '#commands/actor.ts';
import type { ApplyConfig, TimeInterval } from '#commands/config/config.ts';
import { matcherText } from '#commands/matchers.ts';
import { intervalHolds, type LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import type { AppliedConfig, AlertingState } from '#state/state.ts';
import { entries, get } from '#state/store/table.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import { isReload, type HistoryEntry, type Moment } from '../reader/question.ts';
import type { EventOf, TimelineEvent } from '../timeline/timeline-event.ts';
import { ReportedAlerts, type Span } from './alerts.ts';
import { Deferrals } from './deferred.ts';
import { memberChangeOf, type MemberChange } from './member-changes.ts';
import { Notifications } from './notifications.ts';
import { OnCallRows } from './on-call.ts';
import { UnreachedAlerts } from './unreached.ts';
import { UntoldAlerts } from './untold.ts';
import { WithheldNotifications } from './withheld.ts';

export interface ReportedSilence extends Span {
  readonly id: string;
  readonly matchers: readonly string[];
  readonly createdBy: string;
  readonly comment: string;
  /** How the silence ended; empty if it did not end in the range. */
  ending: string;
}

export interface ReportedLeader extends Span {
  readonly node: string;
}

/** Readings that a member received but that never reached the log. */
export interface LostReadings extends Span {
  readonly node: string;
  readonly count: number;
}

export interface AppliedConfiguration {
  readonly index: number;
  readonly at: number;
  readonly by: string;
  /** Sentences about what has changed; null if the state was unknown. */
  readonly changes: readonly string[] | null;
  readonly command: Omit<ApplyConfig, 'kind' | 'actor'>;
  /** The configuration that this configuration replaced; null for the first configuration. */
  readonly before: Omit<ApplyConfig, 'kind' | 'actor'> | null;
}

/** The limits of the lists in a report. Further items are only counted. */
const CONFIGURATIONS_MAX = 50;
const DEFINITIONS_MAX = 1_000;
const SILENCES_MAX = 1_000;
const LEADERS_MAX = 1_000;
const LOST_MAX = 1_000;
const MEMBER_CHANGES_MAX = 1_000;

export class ReportData {
  readonly alerts = new ReportedAlerts();
  readonly notifications = new Notifications();
  readonly withheld = new WithheldNotifications();
  readonly untold = new UntoldAlerts();
  readonly onCall = new OnCallRows();
  readonly deferrals = new Deferrals();
  readonly unreached: UnreachedAlerts;
  readonly silences = new Map<string, ReportedSilence>();
  /** The number of silences beyond the limit. Each edit of such a silence counts again. */
  moreSilences = 0;
  readonly configurations: AppliedConfiguration[] = [];
  /** The number of configurations beyond the limit. */
  moreConfigurations = 0;
  readonly definitions: EventOf<'definition'>[] = [];
  /** The number of changes of definitions beyond the limit. */
  moreDefinitions = 0;
  readonly leaders: ReportedLeader[] = [];
  /** The number of elections beyond the limit. */
  moreLeaders = 0;
  readonly leaderless: Span[] = [];
  /** The total duration of the periods without a leader, including periods beyond the limit. */
  withoutLeaderMs = 0;
  /** How often another node took over as the leader. A node that leads again after its restart is no change. */
  leaderChanges = 0;
  /** The node that was elected last, even if `leaders` is full. */
  #lastElected: string | null = null;
  /** The gaps: periods in which no node listened. */
  readonly gaps: Span[] = [];
  /**
   * The changes of the members, by action and node id. A request that was repeated has only its last record. The
   * changes come from the audit, which records requests. So a request that then failed is listed too, and members that
   * created the cluster together may be missing.
   */
  readonly memberChanges = new Map<string, MemberChange>();
  /** The number of changes of the members beyond the limit. */
  moreMemberChanges = 0;
  readonly lost: LostReadings[] = [];
  /** The number of lost readings that did not fit into `lost`. */
  moreLost = 0;
  /** The events about damage and about unknown parts of the log. */
  readonly problems: TimelineEvent[] = [];
  /** The time of the range's first entry; 0 until that entry is read. */
  beganAt = 0;
  endedAt = 0;
  firstIndex = 0;
  lastIndex = 0;
  /** The configuration of the first known state of the range, if it was applied before the range. */
  inForce: AppliedConfig | null = null;
  /** Whether the first leader took office before the range, so that no event of the range names it. */
  lacksFirstLeader = false;
  /** The configuration in force at the last entry that was read. */
  #command: AppliedConfiguration['command'] | null = null;
  /** The configured time intervals, with the time from which each version of the list applied. */
  readonly #intervals: { readonly at: number; readonly all: readonly TimeInterval[] }[] = [];

  constructor(localTimeIn: LocalTimeIn) {
    this.unreached = new UnreachedAlerts(localTimeIn);
  }

  /** Called with each entry of the range, before its events. */
  entry(entry: HistoryEntry): void {
    const { at, config: command, events, index } = entry;
    this.deferrals.entry(entry);
    this.unreached.entry(entry);
    if (this.firstIndex === 0) {
      this.firstIndex = index;
      this.beganAt = at;
      this.lacksFirstLeader = index > 1 && !events.some(({ what }) => what === 'leader');
    }
    this.lastIndex = index;
    this.endedAt = at;
    if (command === undefined || !isReload(entry)) return;
    this.#noteIntervals(at, command.config.timeIntervals);
    const applied = events.find((event) => event.what === 'config');
    if (applied === undefined) return;
    if (this.configurations.length < CONFIGURATIONS_MAX) {
      const by = actorText(applied.actor);
      const { changes } = applied;
      this.configurations.push({ index, at, by, changes, command, before: this.#command });
    } else {
      this.moreConfigurations++;
    }
    this.#command = command;
  }

  #noteIntervals(at: number, all: readonly TimeInterval[]): void {
    if (all === this.#intervals.at(-1)?.all) return;
    if (this.#intervals.length <= CONFIGURATIONS_MAX + DEFINITIONS_MAX)
      this.#intervals.push({ at, all });
  }

  event(event: TimelineEvent, state: AlertingState | null): void {
    switch (event.what) {
      case 'definition':
        if (this.definitions.length < DEFINITIONS_MAX) this.definitions.push(event);
        else this.moreDefinitions++;
        return;
      case 'breach':
      case 'recovered':
        this.alerts.take(event);
        return;
      case 'firing':
      case 'resolved':
        this.alerts.take(event);
        this.untold.onAlert(event);
        return;
      case 'notify':
        this.notifications.onDecision(event, state);
        this.withheld.onDecision(event, state);
        this.untold.onDecision(event, state);
        return;
      case 'withhold':
        this.withheld.onDecision(event, state);
        this.untold.onDecision(event, state);
        return;
      case 'accepted':
        this.notifications.onAccepted(event, state);
        return;
      case 'outcome':
        this.notifications.onOutcome(event, state);
        if (event.result === 'delivered' && state !== null)
          this.onCall.onDelivered(get(state.notifications, event.notification));
        return;
      case 'replaced':
        this.notifications.onGivenUp(event, state);
        return;
      case 'leader':
        this.#onLeader(event);
        return;
      case 'admin': {
        const change = memberChangeOf(event);
        if (change === null) return;
        if (this.memberChanges.size >= MEMBER_CHANGES_MAX) this.moreMemberChanges++;
        else this.memberChanges.set(`${event.action} ${event.subject}`, change);
        return;
      }
      case 'silence':
        this.#onSilence(event);
        return;
      case 'expired': {
        const silence = this.silences.get(event.id);
        if (silence !== undefined) Object.assign(silence, { to: event.at, ending: event.cause });
        return;
      }
      case 'gap':
        if (event.cause === 'nobody listened') {
          this.gaps.push({ from: event.at - event.quietMs, to: event.at });
        } else {
          this.problems.push(event);
        }
        return;
      case 'lost': {
        const { at, count, node, withinMs } = event;
        if (this.lost.length < LOST_MAX)
          this.lost.push({ from: at - withinMs, to: at, node, count });
        else this.moreLost += count;
        return;
      }
      case 'damage':
      case 'unreadable':
        this.problems.push(event);
        return;
      default:
        this.onCall.take(event);
    }
  }

  /**
   * Records what is in force in `moment`, the state before the entry at time `at`. Called at the start of the range and
   * after each unknown part.
   */
  begin(moment: Moment, at: number): void {
    const before = moment.state;
    if (this.#command === null) this.inForce = before.config;
    this.#command = before.config?.command ?? null;
    this.#noteIntervals(
      this.#intervals.length === 0 ? 0 : at,
      this.#command?.config.timeIntervals ?? [],
    );
    this.alerts.begin(moment, at);
    this.deferrals.begin(moment, at);
    this.unreached.reviewAll(before, at);
    this.notifications.begin(before);
    for (const [id, silence] of entries(before.silences)) {
      if (this.silences.has(id)) continue;
      if (silenceStatus(silence, at) === 'expired') continue;
      if (this.silences.size >= SILENCES_MAX) {
        this.moreSilences++;
        continue;
      }
      this.silences.set(id, {
        id,
        matchers: silence.matchers.map(matcherText),
        createdBy: silence.createdBy,
        comment: silence.comment,
        from: logTimeOf(silence.startsAt, silence),
        to: logTimeOf(silence.endsAt, silence),
        ending: '',
      });
    }
  }

  /**
   * Adds the node that was leader when the range began; null if the log does not show it. Call this after all events.
   */
  addFirstLeader(node: string | null): void {
    if (node === null) return;
    const [next] = this.leaders;
    if (next !== undefined && next.node !== node) this.leaderChanges++;
    const gap = this.leaderless.find(({ to }) => to === next?.from);
    const to = Math.max(this.beganAt, gap?.from ?? next?.from ?? Infinity);
    this.leaders.unshift({ node, from: this.beganAt, to });
  }

  #onLeader({ at, leaderlessMs, node }: Extract<TimelineEvent, { readonly what: 'leader' }>): void {
    this.withoutLeaderMs += leaderlessMs;
    if (this.#lastElected !== null && this.#lastElected !== node) this.leaderChanges++;
    this.#lastElected = node;
    const last = this.leaders.at(-1);
    if (last?.to === Infinity) last.to = at - leaderlessMs;
    if (this.leaders.length >= LEADERS_MAX) {
      this.moreLeaders++;
      return;
    }
    if (leaderlessMs > 0) this.leaderless.push({ from: at - leaderlessMs, to: at });
    this.leaders.push({ node, from: at, to: Infinity });
  }

  #onSilence(event: Extract<TimelineEvent, { readonly what: 'silence' }>): void {
    const { comment, createdBy, edits, endsAt, id, matchers, startsAt } = event;
    if (event.effectUnknown === true) return;
    const replaced = edits === null || edits === id ? undefined : this.silences.get(edits);
    if (replaced !== undefined) Object.assign(replaced, { to: event.at, ending: 'replaced' });
    if (this.silences.size >= SILENCES_MAX && !this.silences.has(id)) {
      this.moreSilences++;
      return;
    }
    this.silences.set(id, {
      id,
      matchers: matchers.map(matcherText),
      createdBy,
      comment,
      from: Math.max(startsAt, edits === id ? (this.silences.get(id)?.from ?? 0) : event.at),
      to: endsAt,
      ending: '',
    });
  }

  /** Returns when each configured time interval was active, by name. `localTimeIn` converts to local time in a zone. */
  intervals(localTimeIn: LocalTimeIn): ReadonlyMap<string, readonly Span[]> {
    const spans = new Map<string, Span[]>();
    const inForce = this.#intervals;
    const stepMs = Math.max(MINUTE_MS, (this.endedAt - this.beganAt) / STEPS_MAX);
    for (const [i, { all, at }] of inForce.entries()) {
      const until = inForce[i + 1]?.at ?? this.endedAt;
      for (const interval of all) {
        const held = spans.get(interval.name) ?? [];
        for (
          let now = Math.max(at, this.beganAt);
          now < until;
          now = (Math.floor(now / stepMs) + 1) * stepMs
        ) {
          if (!intervalHolds(interval, now, localTimeIn)) continue;
          const to = Math.min(until, (Math.floor(now / stepMs) + 1) * stepMs);
          const last = held.at(-1);
          if (last?.to === now) last.to = to;
          else held.push({ from: now, to });
        }
        if (held.length > 0) spans.set(interval.name, held);
      }
    }
    return spans;
  }
}

/** The most points in time at which a time interval is tested. They are a minute apart, or further in a long range. */
const STEPS_MAX = 2_000;
