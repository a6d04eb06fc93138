/**
 * Collects the decisions of one log, to notify or to withhold, together with their alerts.
 *
 * Memory grows with the number of distinct decisions, not with the length of the log. Consecutive decisions that
 * withhold the same alerts for the same reason are merged. So are repeated decisions to send the same undelivered
 * content, because the receiver gets it once. Decisions in an unknown part of the log are ignored, because their effect
 * is unknown.
 */

import { labelsText, type Labels } from '#commands/labels.ts';
import type { State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import { entries, get } from '#state/store/table.ts';
import { contentKey, type Message, type Span } from '../messages/message.ts';
import { labelsTextInKey } from '../timeline/recorded-lookup.ts';
import type { Replay } from '../timeline/run.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';

type DecisionEvent = Extract<TimelineEvent, { readonly what: 'notify' | 'withhold' }>;

/** A decision about one integration of one group. */
export interface Decision extends Message, Pick<DecisionEvent, 'what' | 'muted' | 'unrecovered'> {
  /** The labels of the group: `{alertname="HighCpu"}`. */
  readonly group: string;
  /** The time of the last of the consecutive decisions that were merged into this one. */
  readonly until: number;
  /** The number of consecutive decisions that were merged into this one. */
  readonly times: number;
  /**
   * For each alert in `firing` and `resolved`, the time during which it fired. `from` is -Infinity if it fired before
   * the replay began.
   */
  readonly episodes: readonly Span[];
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

export class Decisions {
  /** The decisions to notify. */
  readonly notifications: Decision[] = [];
  /** The labels of the alerts that were seen, by fingerprint. */
  readonly labels = new Map<string, Labels>();
  /** All decisions that mention an alert, in log order, keyed by integration and fingerprint. */
  readonly #naming = new Map<string, Decision[]>();
  readonly #groups = new Map<string, string>();
  /** For each integration of a group, the last decision if that decision withheld. */
  readonly #withheld = new Map<string, Mutable<Decision>>();
  /** For each integration of a group, the last decision to notify, until it is delivered. */
  readonly #undelivered = new Map<string, Mutable<Decision>>();
  /** For each undelivered notification id, its key in {@link #undelivered}. */
  readonly #owed = new Map<string, string>();
  /** The latest episode of each alert. */
  readonly #episodes = new Map<string, Mutable<Span>>();

  /**
   * Records the undelivered messages in the state before the range. Otherwise a tick that repeats such a message would
   * count as a new message.
   */
  begin(state: State): void {
    const rows = [...entries(state.notifications)].sort(
      ([, a], [, b]) => a.decidedAt - b.decidedAt,
    );
    for (const [id, row] of rows) {
      const { decidedAt: at, firing, integration, reason, resolved, status } = row;
      const key = nameOf(integration, row.group);
      if (row.carries !== undefined) continue;
      this.#undelivered.delete(key);
      if (status === 'delivered' || status === 'unconfirmed' || status === 'replaced') continue;
      const episodes = [...firing, ...resolved].map((fingerprint) => this.#episodeOf(fingerprint));
      const about = { integration, reason, firing, resolved, muted: [], episodes };
      const taken = { index: Number.parseInt(id, 10), decidedAt: at, until: at, times: 1 };
      this.#undelivered.set(key, {
        what: 'notify',
        group: labelsText(row.groupLabels),
        ...taken,
        ...about,
      });
      this.#owed.set(id, key);
    }
  }

  /** Reads a replay to its end. */
  async read(run: Replay): Promise<void> {
    for await (const event of run.events()) this.#take(event, run);
  }

  /**
   * Returns the decision nearest in time that is about the notification's integration and mentions one of its alerts;
   * null if there is none.
   */
  nearest({ integration, group, decidedAt: at, firing, resolved }: Decision): Decision | null {
    let nearest: Decision | null = null;
    let leastMs = Infinity;
    for (const fingerprint of [...firing, ...resolved]) {
      for (const decision of this.#naming.get(nameOf(integration, fingerprint)) ?? []) {
        const distanceMs = Math.max(decision.decidedAt - at, at - decision.until, 0);
        // On a tie, prefer the decision of the notification's own group to that alert's other groups.
        const isNearer =
          distanceMs < leastMs || (distanceMs === leastMs && decision.group === group);
        if (!isNearer) continue;
        nearest = decision;
        leastMs = distanceMs;
      }
    }
    return nearest;
  }

  #take(event: TimelineEvent, run: Replay): void {
    if (event.effectUnknown === true) return;
    switch (event.what) {
      case 'firing':
        this.labels.set(event.fingerprint, event.labels);
        this.#episodes.set(event.fingerprint, { from: event.at, to: Infinity });
        return;
      case 'resolved':
        this.labels.set(event.fingerprint, event.labels);
        this.#episodeOf(event.fingerprint).to = event.at;
        return;
      case 'notify':
      case 'withhold':
        this.#onDecision(event, run);
        return;
      case 'replaced':
        this.#owed.delete(event.notification);
        return;
      case 'accepted':
        this.#onDelivered(event.notification);
        return;
      case 'outcome':
        if (event.result === 'delivered') this.#onDelivered(event.notification);
        return;
      default:
    }
  }

  #onDelivered(notification: string): void {
    const key = this.#owed.get(notification);
    if (key !== undefined) this.#undelivered.delete(key);
    this.#owed.delete(notification);
  }

  #onDecision(event: DecisionEvent, run: Replay): void {
    const { what, index, at, integration, reason, firing, resolved, muted } = event;
    const group = this.#groupLabels(event.group, run);
    // Use the group's key and not its labels: two routes may have groups with the same labels, and each group notifies
    // separately.
    const key = nameOf(integration, event.group);
    const episodes = [...firing, ...resolved].map((fingerprint) => this.#episodeOf(fingerprint));
    if (what === 'notify') this.#owed.set(event.notification ?? '', key);
    const waiting = (what === 'notify' ? this.#undelivered : this.#withheld).get(key);
    if (waiting !== undefined && isSame(waiting, event, episodes)) {
      waiting.until = at;
      waiting.times++;
      return;
    }
    const named = [...firing, ...resolved, ...muted.map(({ fingerprint }) => fingerprint)];
    for (const fingerprint of named) this.#learn(fingerprint, run);
    const { unrecovered = [] } = event;
    const about = { integration, reason, firing, resolved, unrecovered, muted, episodes };
    const decision = { what, index, decidedAt: at, until: at, times: 1, group, ...about };
    for (const fingerprint of new Set(named)) {
      const name = nameOf(integration, fingerprint);
      addToList(this.#naming, name, decision);
    }
    if (what === 'notify') {
      this.notifications.push(decision);
      this.#undelivered.set(key, decision);
      this.#withheld.delete(key);
    } else {
      this.#withheld.set(key, decision);
    }
  }

  #episodeOf(fingerprint: string): Mutable<Span> {
    const known = this.#episodes.get(fingerprint);
    if (known !== undefined) return known;
    const episode = { from: -Infinity, to: Infinity };
    this.#episodes.set(fingerprint, episode);
    return episode;
  }

  /** Looks up the labels of an alert in the state. No event has them if the alert fired before the replay began. */
  #learn(fingerprint: string, { state }: Replay): void {
    if (state === null || this.labels.has(fingerprint)) return;
    const alert = get(state.alerts, fingerprint);
    if (alert !== undefined) this.labels.set(fingerprint, alert.labels);
  }

  #groupLabels(key: string, { state }: Replay): string {
    const known = this.#groups.get(key);
    if (known !== undefined) return known;
    const row = state === null ? undefined : get(state.groups, key);
    const labels = row === undefined ? labelsTextInKey(key) : labelsText(row.labels);
    this.#groups.set(key, labels);
    return labels;
  }
}

function nameOf(integration: string, what: string): string {
  return `${integration} ${what}`;
}

/**
 * Returns whether decision `b` repeats the earlier decision `a`. An undelivered message stays the same message even if
 * its reason changes. A decision to withhold repeats only if the reason is also the same.
 */
function isSame(a: Decision, b: DecisionEvent, episodes: readonly Span[]): boolean {
  if (a.what === 'withhold') {
    const content = ({ reason, firing, resolved, muted }: Decision | DecisionEvent): string =>
      JSON.stringify([reason, firing, resolved, muted]);
    return content(a) === content(b);
  }
  const before = new Set(a.episodes);
  return episodes.every((episode) => before.has(episode)) && contentKey(a) === contentKey(b);
}
