/**
 * Checks that only people who are on call are notified of new alerts.
 *
 * The law is broken if an attempt sends a person a firing alert that is new to them, unless a step names the person
 * directly or they were on call a moment ago. The cover of a named person is on call too. The checker evaluates the
 * schedules itself, and trusts no row of an escalation.
 */

import type { Config } from '../../../../src/commands/config/config.ts';
import { isNotice } from '../../../../src/commands/notifications/decisions.ts';
import { ABSENCES } from '../../../../src/commands/on-call/overrides.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import type { LocalTimeIn } from '../../../../src/projections/fold/alerting/muting/muting.ts';
import { recipientOf } from '../../../../src/projections/fold/alerting/on-call/directory.ts';
import { peopleOnCall } from '../../../../src/projections/fold/alerting/on-call/schedules/on-call-now.ts';
import { overridesOf } from '../../../../src/projections/fold/alerting/on-call/schedules/overrides.ts';
import { configOf, routingOf } from '../../../../src/projections/fold/state/match/routing.ts';
import type { Notification, State } from '../../../../src/projections/fold/state/state.ts';
import { LawBroken } from '../checker.ts';
import type { SimulatedCluster } from '../cluster.ts';

const ON_CALL = 'nobody who is off call gets a new firing alert';

/**
 * How long after the end of a shift an attempt may still begin. The hand-over is a decision in the log, which takes
 * time.
 */
export const HAND_OVER_MS = 2_000;

/** Returns the times that a leader may have believed at an entry: its log time and the true time, each by every clock. */
export function believedTimes(cluster: SimulatedCluster, at: number): readonly number[] {
  const wallMs = cluster.wallMs();
  const errors = new Set([0, ...cluster.living().map(({ clock }) => clock.now() - wallMs)]);
  return [...errors].flatMap((errorMs) => [at + errorMs, wallMs + errorMs]);
}

/**
 * Returns a key for a person that stays the same when a reload changes their name or the order of their integrations.
 */
function identityOf(config: Config, person: string): string {
  const integrations = routingOf(config).receivers.get(person)?.integrations ?? [];
  return integrations
    .map(({ settings }) => settings)
    .sort()
    .join();
}

/** Returns the covers of the absent people whom a step names, and the covers of these covers. */
function coversOfNamed(state: State, at: number): readonly string[] {
  const { escalations = [] } = configOf(state).command.config;
  const named = new Set(escalations.flatMap(({ steps }) => steps.flatMap(({ notify }) => notify)));
  const covers: string[] = [];
  for (const name of named) {
    for (const { absence, endsAt, person, startsAt } of overridesOf(state, ABSENCES)) {
      if (absence?.person !== name || at < startsAt || at >= endsAt) continue;
      covers.push(person);
      named.add(person);
    }
  }
  return covers;
}

export class OffCallLaw {
  readonly #cluster: SimulatedCluster;
  readonly #localTimeIn: LocalTimeIn;
  readonly #count: (condition: string) => void;
  /** For each person, keyed by {@link identityOf}, the log time of the last entry at which they were on call. */
  readonly #onCallAt = new Map<string, number>();
  /** For each integration, keyed by its settings, the alerts that it may know as firing. */
  readonly #known = new Map<string, Set<string>>();
  /** The state after the previous entry. */
  #state: State | undefined;
  /**
   * The log time of the previous entry. The leader may have chosen an attempt that early, because a leader that stalls
   * appends its commands seconds after it has chosen them.
   */
  #previousAt = 0;

  constructor(
    cluster: SimulatedCluster,
    localTimeIn: LocalTimeIn,
    count: (condition: string) => void,
  ) {
    this.#cluster = cluster;
    this.#localTimeIn = localTimeIn;
    this.#count = count;
  }

  /** Called once for each entry, when the first node folds it. */
  applied({ batch, transitions }: AppliedEntry, state: State | undefined): void {
    const before = this.#state;
    if (state?.config?.command.config.escalations === undefined) return;
    this.#state = state;
    const reloads = transitions.flatMap(({ kind }, i) => (kind === 'config' ? [i] : []));
    // Before a reload in this entry, the transitions use the names of the previous state.
    if (before !== undefined && reloads.length > 0)
      this.#check(before, batch.at, transitions.slice(0, reloads[0]));
    this.#check(state, batch.at, transitions.slice(reloads.at(-1) ?? 0));
    this.#previousAt = batch.at;
  }

  #check(state: State, at: number, transitions: AppliedEntry['transitions']): void {
    const { config } = configOf(state).command;
    for (const person of this.#onCall(state, at, 0))
      this.#onCallAt.set(identityOf(config, person), at);
    const named = (config.escalations ?? []).flatMap(({ steps }) =>
      steps.flatMap(({ notify }) => notify),
    );
    for (const transition of transitions) {
      if (transition.kind !== 'notification' || isNotice(transition.row.reason)) continue;
      const person = transition.row.onCall?.person;
      if (person === undefined || named.includes(person)) continue;
      const settings = recipientOf(config, transition.row.integration)?.integration.settings ?? '';
      const known = this.#known.get(settings) ?? new Set<string>();
      this.#known.set(settings, known);
      const { firing, resolved, status } = transition.row;
      if (status === 'trying') this.#onAttempt(state, at, transition.row, known);
      if (status === 'delivered') for (const alert of resolved) known.delete(alert);
      const mayHaveArrived =
        status === 'delivered' ||
        status === 'unconfirmed' ||
        transition.outcome?.result === 'unknown';
      if (mayHaveArrived) for (const alert of firing) known.add(alert);
    }
  }

  #onAttempt(state: State, at: number, row: Notification, known: ReadonlySet<string>): void {
    const { firing, integration, reason, receiver: person } = row;
    const onCallAt = this.#onCallAt.get(identityOf(configOf(state).command.config, person));
    const isOnCall =
      this.#previousAt - (onCallAt ?? -Infinity) <= HAND_OVER_MS ||
      // The believed clock is rounded, so a shift can begin a millisecond before its log time.
      [HAND_OVER_MS, -1].some((agoMs) => this.#onCall(state, at, agoMs).includes(person));
    if (isOnCall) return;
    this.#count('attempt to a person who is off call');
    const alert = firing.find((each) => !known.has(each));
    if (alert !== undefined)
      throw new LawBroken(ON_CALL, `${integration} gets ${alert} (${reason}) at ${at}`);
  }

  /**
   * Returns the people who were on call `agoMs` before an entry, by log time or by any clock that a leader may believe.
   */
  #onCall(state: State, at: number, agoMs: number): readonly string[] {
    return believedTimes(this.#cluster, at).flatMap((time) => [
      ...(state.config?.command.config.schedules ?? []).flatMap((schedule) =>
        peopleOnCall(state, schedule, Math.floor(time - agoMs), this.#localTimeIn),
      ),
      ...coversOfNamed(state, time - agoMs),
    ]);
  }
}
