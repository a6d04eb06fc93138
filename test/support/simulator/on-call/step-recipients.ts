/**
 * Works out whom each step of the first policy must notify. It evaluates the schedules itself, and trusts no row of an
 * escalation. A person counts only while they are on call by every clock that a leader may believe, and have been so for
 * long enough that a decision in flight knew it.
 */

import type { Config } from '../../../../src/commands/config/config.ts';
import type { LocalTimeIn } from '../../../../src/projections/fold/alerting/muting/muting.ts';
import { peopleOnCall } from '../../../../src/projections/fold/alerting/on-call/schedules/on-call-now.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import type { SimulatedCluster } from '../cluster.ts';
import { believedTimes, HAND_OVER_MS } from './off-call-law.ts';

/** Returns the settings of the named receivers' integrations that a step notifies at once. */
export function integrationsOf(config: Config, names: readonly string[] = []): readonly string[] {
  const ofPolicy = config.escalations?.[0]?.urgency ?? 'high';
  return config.receivers
    .filter(({ name }) => names.includes(name))
    .flatMap(({ integrations }) =>
      integrations
        .filter(({ afterMs, urgency = ofPolicy }) => afterMs === undefined && urgency === ofPolicy)
        .map(({ settings }) => settings),
    );
}

export class StepRecipients {
  readonly #cluster: SimulatedCluster;
  readonly #localTimeIn: LocalTimeIn;
  /** For each step, the integrations of its people on call, each with the log time since which its person is on call. */
  #since: readonly ReadonlyMap<string, number>[] = [];
  /** The log times of the previous entry and of this entry. */
  #times: readonly [number, number] = [0, 0];

  constructor(cluster: SimulatedCluster, localTimeIn: LocalTimeIn) {
    [this.#cluster, this.#localTimeIn] = [cluster, localTimeIn];
  }

  /** Call it with the state after each entry. Without that state, nobody is known to be on call. */
  follow(at: number, state: State | undefined): void {
    this.#times = [this.#times[1], at];
    const config = state?.config?.command.config;
    if (state === undefined || config === undefined) return void (this.#since = []);
    const times = believedTimes(this.#cluster, at).flatMap((time) => [time, time + HAND_OVER_MS]);
    this.#since = (config.escalations?.[0]?.steps ?? []).map(({ notify }, i) => {
      const people = (config.schedules ?? [])
        .filter(({ name }) => notify.includes(name))
        .flatMap((schedule) =>
          times
            .map((time) => peopleOnCall(state, schedule, Math.floor(time), this.#localTimeIn))
            .reduce((all, others) => all.filter((each) => others.includes(each))),
        );
      return new Map(
        integrationsOf(config, people).map((each) => [each, this.#since[i]?.get(each) ?? at]),
      );
    });
  }

  /** Returns the settings of the integrations that a step must notify through its schedules. The first step is 0. */
  scheduledIn(step: number): readonly string[] {
    const settled = this.#times[0] - HAND_OVER_MS;
    return [...(this.#since[step] ?? [])].flatMap(([each, since]) =>
      since <= settled ? each : [],
    );
  }

  isOnCall(settings: string): boolean {
    return this.#since.some((step) => step.has(settings));
  }
}
