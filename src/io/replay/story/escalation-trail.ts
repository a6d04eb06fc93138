/** Follows the acknowledgements and escalation steps of one alert. It explains why a person was not reached. */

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
import { receiverOf } from '#service/queries/wording/names.ts';
import { routingOf } from '#state/match/routing.ts';
import type { AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { EventOf, TimelineEvent } from '../timeline/timeline-event.ts';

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

  /** Whether a person has only changed the duration of their acknowledgement, which sends its comment again. */
  repeatsComment({ author, comment }: EventOf<'ack'>): boolean {
    return this.#ack?.author === author && this.#comment === comment;
  }

  take(event: TimelineEvent): void {
    switch (event.what) {
      case 'ack':
        this.#ack = event;
        this.#comment = event.comment;
        return;
      case 'unack':
        // After a resolution, the acknowledgement still explains why later steps reached nobody.
        if (!['suspended', 'resolved'].includes(event.cause)) this.#ack = undefined;
        return;
      case 'reassigned':
      case 'rerouted':
        this.#reassigned =
          event.what === 'reassigned' ? { author: event.author, to: event.policy } : undefined;
        return;
      case 'step':
        this.#last = event;
        this.#lastByPolicy.set(event.escalation, event);
        return this.#note(event.reached);
      case 'resumed':
        this.#last = event;
        return;
      case 'paused':
      case 'stopped':
        if (!['acknowledged', 'resolved'].includes(event.cause)) this.#last = null;
        return;
      default:
    }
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
