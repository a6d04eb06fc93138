/**
 * Follows the acknowledgements and escalation steps of one alert. It writes their lines in the alert's history, and
 * explains why a person was not reached.
 */

import type { Config, Route } from '#commands/config/config.ts';
import { escalatesIn } from '#fold/alerting/on-call/directory.ts';
import { newKey, newName, type Pairing } from '#fold/alerting/reload/pairing.ts';
import type { Blocker } from '#service/queries/why-not/blocker.ts';
import {
  reachedOf,
  unnamedBlocker,
  unreachedBlocker,
  type EscalationProgress,
  type Reached,
} from '#service/queries/why-not/unreached.ts';
import { receiverOf, stepName } from '#service/queries/wording/names.ts';
import { ackEndSentence, noteWords, worded } from '#service/queries/wording/sentences.ts';
import { routingOf } from '#state/match/routing.ts';
import type { AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import {
  movedText,
  pausedText,
  resumedText,
  stepSentence,
  stepText,
  stoppedText,
} from '../timeline/events/escalations.ts';
import { ackWords, escalateText, pageText, reassignmentText } from '../timeline/events/on-call.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import type { LineContent } from './story-lines.ts';

export type OnCallEvent = EventOf<
  | 'ack'
  | 'unack'
  | 'escalate'
  | 'noted'
  | 'reassigned'
  | 'rerouted'
  | 'page'
  | 'close'
  | 'step'
  | 'paused'
  | 'resumed'
  | 'moved'
  | 'stopped'
>;

export function onCallText(event: OnCallEvent): string {
  switch (event.what) {
    case 'ack':
      return ackWords(event).text;
    case 'unack':
      return ackEndSentence(event);
    case 'escalate':
      return escalateText(event);
    case 'noted':
      return noteWords(event).text;
    case 'reassigned':
    case 'rerouted':
      return reassignmentText(event);
    case 'page':
    case 'close':
      return pageText(event);
    case 'step':
      return `escalation ${event.escalation}: ${stepText(event)}`;
    case 'paused':
      return `escalation ${event.escalation} ${pausedText(event)}`;
    case 'resumed':
      return `escalation ${event.escalation} ${resumedText(event)}`;
    case 'moved':
      return `escalation ${event.escalation} ${movedText(event)}`;
    case 'stopped':
      return `escalation ${event.escalation} ${stoppedText(event)}`;
  }
}

/** The first step is a detail, because the pages that follow it say the same. */
function stepLine(event: EventOf<'step'>): LineContent {
  const details = `${stepName(event)} of the policy ${event.escalation}`;
  const isDetail = event.round === 1 && event.step === 1;
  return { what: 'escalation', ...worded(`it ${stepSentence(event)}`, { details }), isDetail };
}

export class EscalationTrail {
  #config: Config | undefined;
  #routes: readonly Route[] = [];
  #last: EscalationProgress['last'] = null;
  /** The people and receivers that the escalation has reached, keyed by name and schedule. */
  readonly #reached = new Map<string, Reached>();
  #integrations: EscalationProgress['integrations'] = [];
  #ack: EscalationProgress['ack'];
  #reassigned: EscalationProgress['reassigned'];
  /** The last step of each policy. An alert that is with its catch-all escalates under two policies at once. */
  readonly #lastByPolicy = new Map<string | undefined, EscalationProgress['last']>();
  #isWithCatchAll = false;
  /** The comment of the last acknowledgement in the history. */
  #comment = '';

  /** Starts a new episode of the alert, with the acknowledgement and the escalation that `state` has for it. */
  begin(state: AlertingState, fingerprint: string): void {
    this.#last = null;
    this.#lastByPolicy.clear();
    this.#isWithCatchAll = false;
    this.#reached.clear();
    this.#integrations = [];
    this.#ack = get(state.acks, fingerprint);
    this.#reassigned = get(state.alerts, fingerprint)?.reassigned;
    this.observe(state, fingerprint);
  }

  /**
   * Reads from the state what no event reports: shift changes, integrations delayed by `after`, and people who have
   * gone off call.
   */
  observe(state: AlertingState | null, fingerprint: string): void {
    const alert = state === null ? undefined : get(state.alerts, fingerprint);
    if (state === null || alert?.resolved !== false) return;
    this.#isWithCatchAll = alert.isWithCatchAll === true;
    const running = alert.groups
      .flatMap((key) => get(state.groups, key) ?? [])
      .flatMap((group) => (escalatesIn(alert, group) ? (group.escalation ?? []) : []))
      .filter(({ pause }) => pause === undefined);
    if (running.length === 0) return;
    this.#last = running[0] ?? null;
    for (const each of running) this.#lastByPolicy.set(each.name, each);
    this.#integrations = running.flatMap(({ reached }) => reached);
    this.#note(running.flatMap(reachedOf));
  }

  /** Records the routes that the alert takes while it fires. */
  routed(config: Config, routes: readonly Route[]): void {
    [this.#config, this.#routes] = [config, routes];
  }

  /** Applies a configuration's renames of people, schedules and integrations. */
  renamed(pairing: Pairing): void {
    const reached = [...this.#reached.values()].map(({ name, schedule }) => ({
      name: newName(pairing.receivers, name),
      schedule: schedule === null ? null : newName(pairing.schedules, schedule),
    }));
    this.#reached.clear();
    this.#note(reached);
    this.#integrations = this.#integrations.flatMap((reach) => {
      const integration = newKey(pairing, reach.integration);
      return integration === null ? [] : [{ ...reach, integration }];
    });
  }

  /** Records an event and returns its line. */
  take(event: OnCallEvent): LineContent {
    if (event.what === 'ack') {
      // A person who changes the duration of an acknowledgement sends its comment again.
      const isRepeated = this.#ack?.author === event.author && this.#comment === event.comment;
      [this.#ack, this.#comment] = [event, event.comment];
      return { what: 'acknowledged', ...ackWords(isRepeated ? { ...event, comment: '' } : event) };
    }
    if (event.what === 'unack') {
      // After a resolution, the acknowledgement still explains why later steps reached nobody.
      if (!['suspended', 'resolved'].includes(event.cause)) this.#ack = undefined;
      // For the other causes, another line says what has happened.
      const isDetail = !['by hand', 'expired', 'hold ended'].includes(event.cause);
      return { what: 'acknowledged', text: onCallText(event), isDetail };
    }
    if (event.what === 'noted') return { what: 'note', ...noteWords(event) };
    if (event.what === 'reassigned') this.#reassigned = { author: event.author, to: event.policy };
    else if (event.what === 'rerouted') this.#reassigned = undefined;
    if (event.what === 'step') {
      this.#last = event;
      this.#lastByPolicy.set(event.escalation, event);
      this.#note(event.reached);
      return stepLine(event);
    }
    if (event.what === 'resumed') {
      this.#last = event;
    } else if (
      'cause' in event &&
      ['inhibited', 'muted', 'reassigned', 'reload'].includes(event.cause ?? '')
    ) {
      this.#last = null;
    }
    return { what: 'escalation', text: onCallText(event), isDetail: 'escalation' in event };
  }

  /**
   * Returns why the escalation has not reached `asked`, a receiver or one of its integrations. Returns null if the
   * alert's routes have no escalation or fallback that could explain it.
   */
  blocker(asked: string, hasResolved: boolean): Blocker | null {
    const config = this.#config;
    if (config === undefined) return null;
    const name = routingOf(config).receivers.has(asked) ? asked : receiverOf(asked);
    const course = {
      reached: [...this.#reached.values()],
      integrations: this.#integrations,
      ack: this.#ack,
      hasResolved,
      reassigned: this.#reassigned,
    };
    const chosen = this.#reassigned && routingOf(config).pages.reassignment(this.#reassigned.to, 0);
    const all = [...(chosen ? [chosen.route] : []), ...this.#routes].flatMap(
      (route) =>
        unreachedBlocker(
          config,
          route,
          { asked, name },
          { ...course, last: this.#lastOf(route) },
        ) ?? [],
    );
    const unnamed = this.#routes.flatMap(
      (route) => unnamedBlocker(config, route, name, course.reached) ?? [],
    );
    return all[0] ?? unnamed[0] ?? null;
  }

  /** Returns the last step that the policy of a route has taken, or null if no escalation is running. */
  #lastOf({ escalation }: Route): EscalationProgress['last'] {
    if (!this.#isWithCatchAll || this.#last === null) return this.#last;
    // A team's policy that never started has found nobody in any step, so all its steps count as passed.
    return this.#lastByPolicy.get(escalation) ?? { ...this.#last, round: Infinity };
  }

  /** Whether no escalation is running and nobody has acknowledged the alert. */
  get isIdle(): boolean {
    return this.#last === null && this.#ack === undefined;
  }

  #note(reached: readonly Reached[]): void {
    for (const each of reached) this.#reached.set(`${each.name}/${each.schedule ?? ''}`, each);
  }
}
