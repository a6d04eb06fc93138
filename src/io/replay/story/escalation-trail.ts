/** The acknowledgements and steps in the history of one alert: their lines, and why somebody was not reached. */

import type { Config, Route } from '../../../commands/config.ts';
import { routingOf } from '../../../projections/match/routing.ts';
import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import { ackText, stepText, stoppedText, unackText } from '../timeline/events/on-call.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import type { Blocker } from '../why-not/blocker.ts';
import {
  reachedOf,
  unnamedBlocker,
  unreachedBlocker,
  type Course,
  type Reached,
} from '../why-not/unreached.ts';
import { receiverOf } from './names.ts';
import type { LineContent } from './story-lines.ts';

export type OnCallEvent = EventOf<'ack' | 'unack' | 'step' | 'stopped'>;

export function onCallText(event: OnCallEvent): string {
  switch (event.what) {
    case 'ack':
      return ackText(event);
    case 'unack':
      return unackText(event);
    case 'step':
      return `escalation ${event.escalation}: ${stepText(event)}`;
    case 'stopped':
      return `escalation ${event.escalation} ${stoppedText(event)}`;
  }
}

export class EscalationTrail {
  #config: Config | undefined;
  #routes: readonly Route[] = [];
  #last: Course['last'] = null;
  /** By name. */
  readonly #reached = new Map<string, Reached>();
  #author: string | undefined;

  /** Begins an occurrence of the alert with what a state has of it. */
  begin(state: State, fingerprint: string): void {
    const groups = get(state.alerts, fingerprint)?.groups ?? [];
    const running = groups.map((key) => get(state.groups, key)?.escalation).find(Boolean);
    this.#last = running ?? null;
    this.#reached.clear();
    this.#note(reachedOf(running));
    this.#author = get(state.acks, fingerprint)?.author;
  }

  /** Called with the routes that the alert takes while it fires. */
  routed(config: Config, routes: readonly Route[]): void {
    [this.#config, this.#routes] = [config, routes];
  }

  /** The line of an event; null for one that the end of the alert implies. */
  take(event: OnCallEvent): LineContent | null {
    if (event.what === 'unack' && event.cause === 'resolved') return null;
    if (event.what === 'ack' || event.what === 'unack') {
      this.#author = event.what === 'ack' ? event.author : undefined;
      return { what: 'acknowledged', text: onCallText(event) };
    }
    if (event.what === 'step') {
      this.#last = event;
      this.#note(event.reached);
    } else if (event.cause === 'muted' || event.cause === 'reload') {
      this.#last = null;
    }
    return { what: 'escalation', text: onCallText(event) };
  }

  /** For a receiver or one of its integrations; null if neither a step nor a fallback leads there. */
  blocker(asked: string, hasResolved: boolean): Blocker | null {
    const config = this.#config;
    if (config === undefined) return null;
    const name = routingOf(config).receivers.has(asked) ? asked : receiverOf(asked);
    const course = {
      last: this.#last,
      reached: [...this.#reached.values()],
      author: this.#author,
      hasResolved,
    };
    const all = this.#routes.flatMap(
      (route) => unreachedBlocker(config, route, { asked, name }, course) ?? [],
    );
    const unnamed = this.#routes.flatMap(
      (route) => unnamedBlocker(config, route, name, course.reached) ?? [],
    );
    return all[0] ?? unnamed[0] ?? null;
  }

  /** Whether no escalation ran at the end, and nobody had acknowledged. */
  get isIdle(): boolean {
    return this.#last === null && this.#author === undefined;
  }

  #note(reached: readonly Reached[]): void {
    for (const each of reached) this.#reached.set(each.name, each);
  }
}
