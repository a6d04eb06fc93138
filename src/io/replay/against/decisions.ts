/**
 * The decisions of one log: its notifications, the withheld ones, and their alerts.
 *
 * Promise: bounded by what was decided, not by the log. Decisions that withhold the same for the same
 * reason at tick after tick are one, from the first to the last of them; so are repeated decisions
 * about the same content until it is delivered, because the receiver gets it once. Nothing is taken
 * from where the state is not known: whether it took effect is not known either.
 */

import { labelsText, type Labels } from '../../../commands/labels.ts';
import type { State } from '../../../projections/state.ts';
import { entries, get } from '../../../projections/store/table.ts';
import { contentKey, type Message, type Span } from '../messages/message.ts';
import { labelsTextInKey } from '../recording/recorded-lookup.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import type { Replay } from '../recording/run.ts';

type DecisionEvent = Extract<TimelineEvent, { readonly what: 'notify' | 'withhold' }>;

/** A decision about one integration of one group. */
export interface Decision extends Message, Pick<DecisionEvent, 'what' | 'muted'> {
  /** The labels of the group: `{alertname="HighCpu"}`. */
  readonly group: string;
  /** When it was taken for the last time in a row. */
  readonly until: number;
  /** How often it was taken in a row. */
  readonly times: number;
  /** When each alert of `firing` and `resolved` fired; from -Infinity if it began before the replay. */
  readonly episodes: readonly Span[];
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

export class Decisions {
  /** Decisions to notify. */
  readonly notifications: Decision[] = [];
  /** The labels of the alerts that were seen, by fingerprint. */
  readonly labels = new Map<string, Labels>();
  /** All decisions that name an alert, by integration and fingerprint, in their order. */
  readonly #naming = new Map<string, Decision[]>();
  readonly #groups = new Map<string, string>();
  /** The last decision about an integration of a group, if it withheld. */
  readonly #withheld = new Map<string, Mutable<Decision>>();
  /** The last decision to notify an integration of a group, as long as it is not delivered. */
  readonly #undelivered = new Map<string, Mutable<Decision>>();
  /** The key in {@link #undelivered} of each notification that is still owed. */
  readonly #owed = new Map<string, string>();
  /** The latest episode of each alert. */
  readonly #episodes = new Map<string, Mutable<Span>>();

  /** Takes the messages that are not delivered in the state before a range: a tick that repeats one makes no new one. */
  begin(state: State): void {
    const rows = [...entries(state.notifications)].sort(
      ([, a], [, b]) => a.decidedAt - b.decidedAt,
    );
    for (const [id, row] of rows) {
      const { decidedAt: at, firing, integration, reason, resolved, status } = row;
      const key = nameOf(integration, row.group);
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
   * The decision that is nearest in time and names one of the notification's alerts to its
   * integration.
   */
  nearest({ integration, group, decidedAt: at, firing, resolved }: Decision): Decision | null {
    let nearest: Decision | null = null;
    let leastMs = Infinity;
    for (const fingerprint of [...firing, ...resolved]) {
      for (const decision of this.#naming.get(nameOf(integration, fingerprint)) ?? []) {
        const distanceMs = Math.max(decision.decidedAt - at, at - decision.until, 0);
        // At one instant the group itself says more than others that hold the same alert.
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
        this.#decided(event, run);
        return;
      case 'replaced':
        this.#owed.delete(event.notification);
        return;
      case 'accepted':
        this.#delivered(event.notification);
        return;
      case 'outcome':
        if (event.result === 'delivered') this.#delivered(event.notification);
        return;
      default:
    }
  }

  #delivered(notification: string): void {
    const key = this.#owed.get(notification);
    if (key !== undefined) this.#undelivered.delete(key);
    this.#owed.delete(notification);
  }

  #decided(event: DecisionEvent, run: Replay): void {
    const { what, index, at, integration, reason, firing, resolved, muted } = event;
    const group = this.#groupLabels(event.group, run);
    // The key, since two routes may have groups of the same labels, and each sends its own.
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
    const about = { integration, reason, firing, resolved, muted, episodes };
    const decision = { what, index, decidedAt: at, until: at, times: 1, group, ...about };
    for (const fingerprint of new Set(named)) {
      const name = nameOf(integration, fingerprint);
      const known = this.#naming.get(name);
      if (known === undefined) this.#naming.set(name, [decision]);
      else known.push(decision);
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

  /** An alert that fired before the replay began is known to the state only. */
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
 * Whether a decision says once more what one before it said. What is still to be delivered stays the
 * same message when the reason is another by now; what is withheld does not.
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
