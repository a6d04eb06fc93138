/**
 * Runs a test: applies its inputs with the reducers of production, and a leader in virtual time
 * decides and notifies.
 *
 * Promise: the same test gives the same run, to the millisecond. Nothing is sent, and no real time passes.
 */

import type { Command } from '../../commands/command.ts';
import type { ApplyConfig, Config } from '../../commands/config.ts';
import { fingerprint, type Labels } from '../../commands/labels.ts';
import { durationReading } from '../../projections/heartbeats/heartbeats.ts';
import { INITIAL_STATE } from '../../projections/initial.ts';
import type { LocalTimeIn } from '../../projections/suppressors/muting.ts';
import { Projection } from '../../projections/projection.ts';
import { REDUCERS_MAX } from '../../projections/reducers.ts';
import { get } from '../../projections/store/table.ts';
import type { Notification, State } from '../../projections/state.ts';
import type { Transition } from '../../projections/transitions.ts';
import {
  delivering,
  downDuring,
  type ModelledAttempt,
  type Outcomes,
} from '../replay/what-if/outcome-models.ts';
import { VirtualLeader, type VirtualLog } from '../replay/what-if/virtual-leader.ts';
import { receiverOf } from '../queries/wording/names.ts';
import { causeText } from '../queries/why-not/blocker.ts';
import { pendingChangeOf } from '../replay/checks/pending-changes.ts';
import type { StateView } from '../../projections/sources/source.ts';
import { ackCommands, inputsOf } from './inputs.ts';
import type { PipelineTest } from './pipeline-test.ts';
import { RuleEvaluations } from './rule-results.ts';

/** The results of a run. All times are in milliseconds since the start of the test. */
export interface Run {
  /** In the order in which they arrived. */
  readonly notifications: readonly SentNotification[];
  readonly decisions: readonly Decision[];
  /** Notifications that were decided and not delivered by the end of the run. */
  readonly undelivered: readonly Notification[];
  readonly fired: readonly Fired[];
  /** The alerts of breaches that had not fired by the end of the run. */
  readonly pending: readonly Labels[];
  /** The state at the end of the run. */
  readonly end: StateView;
}

/** One message that a receiver got. */
export interface SentNotification {
  readonly atMs: number;
  readonly integration: string;
  readonly receiver: string;
  readonly reason: string;
  readonly firing: readonly Labels[];
  readonly resolved: readonly Labels[];
  /** The same for the messages of one decision. */
  readonly decision: string;
}

/** What was decided about an integration. */
export interface Decision {
  readonly atMs: number;
  /** The key of its group. */
  readonly group: string;
  readonly integration: string;
  readonly receiver: string;
  readonly notify: boolean;
  readonly reason: string;
  /** The labels of the alerts that fire and are not held back. */
  readonly firing: readonly Labels[];
  readonly muted: readonly MutedAlert[];
  /** The causes of all muted alerts, in words. */
  readonly mutedBy: readonly string[];
}

export interface MutedAlert {
  readonly labels: Labels;
  /** As they are recorded: `silence:#1`. */
  readonly causes: readonly string[];
}

export interface Fired {
  readonly atMs: number;
  readonly labels: Labels;
  /** When it was resolved, and the last state in which it fired; null while it fires. */
  ended: { readonly atMs: number; readonly before: State } | null;
}

const NODE = 'test';
/**
 * The most entries between two inputs: enough for groups that are checked every five minutes for a
 * year, which takes some seconds.
 */
const ENTRIES_MAX = 100_000;

/** Throws `EntryLimitReached` for a test that would take too long. */
export function play(
  test: PipelineTest,
  config: ApplyConfig,
  { localTimeIn }: { readonly localTimeIn: LocalTimeIn },
): Run {
  const { endMs, startAt } = test;
  const log = new RecordedLog(startAt);
  const leader = new VirtualLeader(
    { node: NODE, senders: typesIn(config.config), entriesMax: ENTRIES_MAX },
    { log, localTimeIn, outcomes: log.noting(outcomesOf(test)) },
  );
  // The start of a new cluster.
  log.append(startAt, [
    { kind: 'lead', node: NODE, previousAt: 0 },
    { kind: 'reducers', version: REDUCERS_MAX },
  ]);
  log.append(startAt, [config]);
  leader.start(startAt);
  const evaluations = new RuleEvaluations(test, config.config);
  /** At one time, evaluations come after the other inputs. */
  const advanceTo = (untilMs: number): void => {
    while (evaluations.nextMs < untilMs) {
      const at = startAt + evaluations.nextMs;
      leader.advanceTo(at);
      log.append(at, evaluations.take(log.state));
    }
    leader.advanceTo(startAt + untilMs);
  };
  for (const { acks = [], atMs, commands } of inputsOf(test, (name) => log.seriesId(name))) {
    if (atMs > endMs) break;
    advanceTo(atMs);
    log.append(startAt + atMs, commands);
    log.appendDurations(startAt + atMs, commands);
    for (const action of acks) log.append(startAt + atMs, ackCommands(action, log.state));
  }
  advanceTo(endMs + 1);
  return log.run(endMs);
}

function typesIn({ receivers }: Config): ReadonlySet<string> {
  return new Set(receivers.flatMap(({ integrations }) => integrations.map(({ type }) => type)));
}

/** The behaviour of a named integration overrides that of its receiver. */
function outcomesOf({ receivers, startAt }: PipelineTest): Outcomes {
  const latencies = new Map(receivers.map(({ latencyMs, name }) => [name, latencyMs]));
  const outages = receivers.flatMap(({ down, name }) =>
    down.map(({ from, to }) => ({ receiver: name, from: startAt + from, until: startAt + to })),
  );
  return downDuring(outages, (attempt) => {
    const { integration, receiver } = attempt.notification;
    return delivering(latencies.get(integration) ?? latencies.get(receiver) ?? 0)(attempt);
  });
}

/** The log of a run, and the collected results. */
class RecordedLog implements VirtualLog {
  readonly #startAt: number;
  readonly #projection = new Projection(INITIAL_STATE);
  #index = 0;
  readonly #sent: SentNotification[] = [];
  readonly #decisions: Decision[] = [];
  readonly #fired: Fired[] = [];
  readonly #open = new Map<string, Notification>();
  readonly #pending = new Map<string, Labels>();
  readonly #firing = new Map<string, Fired>();

  constructor(startAt: number) {
    this.#startAt = startAt;
  }

  get state(): State {
    return this.#projection.state;
  }

  seriesId(name: string): number {
    return this.#projection.seriesId(name);
  }

  append(at: number, commands: readonly Command[]): void {
    const before = this.state;
    for (const transition of this.#projection.apply(++this.#index, { at, commands })) {
      this.#note(transition, at - this.#startAt, before);
    }
  }

  /** The readings that a node appends after the pings among the commands of the last entry. */
  appendDurations(at: number, commands: readonly Command[]): void {
    const readings = commands.flatMap((command) =>
      command.kind === 'ping' ? (durationReading(this.state, command, this.#index) ?? []) : [],
    );
    if (readings.length === 0) return;
    const names = readings.map(({ series }) => series);
    const ids = Int32Array.from(readings, (_, i) => -1 - i);
    const values = Float64Array.from(readings, ({ value }) => value);
    this.append(at, [{ kind: 'observe', source: 'test', names, ids, values }]);
  }

  /** The same outcomes; it also records the delivered messages. */
  noting(outcomes: Outcomes): Outcomes {
    return (attempt) => {
      const outcome = outcomes(attempt);
      if (outcome.result === 'delivered') {
        this.#sent.push(this.#notificationOf(attempt, attempt.at + outcome.tookMs));
      }
      return outcome;
    };
  }

  run(endMs: number): Run {
    return {
      notifications: this.#sent.filter(({ atMs }) => atMs <= endMs).sort((a, b) => a.atMs - b.atMs),
      decisions: this.#decisions,
      undelivered: [...this.#open.values()],
      fired: this.#fired,
      pending: [...this.#pending.values()],
      end: this,
    };
  }

  #notificationOf({ id, notification }: ModelledAttempt, at: number): SentNotification {
    const { alerts, integration, reason, receiver } = notification;
    const labelsOf = (isResolved: boolean): readonly Labels[] =>
      alerts.filter(({ resolved }) => resolved === isResolved).map(({ labels }) => labels);
    return {
      atMs: at - this.#startAt,
      integration,
      receiver,
      reason,
      firing: labelsOf(false),
      resolved: labelsOf(true),
      // An id is the index of the entry and a number within it.
      decision: `${id.slice(0, id.indexOf('.'))} ${notification.group} ${reason}`,
    };
  }

  #note(transition: Transition, atMs: number, before: State): void {
    const change = pendingChangeOf(transition);
    if (change?.kind === 'alertCleared') this.#pending.delete(fingerprint(change.labels));
    else if (change !== null) this.#pending.set(fingerprint(change.labels), change.labels);
    switch (transition.kind) {
      case 'firing': {
        const fired = { atMs, labels: transition.labels, ended: null };
        this.#fired.push(fired);
        this.#firing.set(transition.fingerprint, fired);
        this.#pending.delete(transition.fingerprint);
        return;
      }
      case 'resolved': {
        const fired = this.#firing.get(transition.fingerprint);
        if (fired !== undefined) fired.ended = { atMs, before };
        this.#firing.delete(transition.fingerprint);
        return;
      }
      case 'decision':
        this.#decisions.push(decisionOf(transition, atMs, before));
        return;
      case 'notification': {
        const { id, row } = transition;
        if (row.status === 'owed' || row.status === 'trying') this.#open.set(id, row);
        else this.#open.delete(id);
        return;
      }
      default:
    }
  }
}

function decisionOf(
  { flush, integration, notify, reason }: Extract<Transition, { kind: 'decision' }>,
  atMs: number,
  state: State,
): Decision {
  const { alerts, groups } = state;
  const causes = new Set(flush.muted.flatMap(({ by }) => by));
  const labelsOf = (fingerprint: string): Labels => get(alerts, fingerprint)?.labels ?? [];
  return {
    atMs,
    group: flush.group,
    integration,
    // Two reasons name no integration.
    receiver:
      reason === 'nobody is on call' || reason === 'the receiver has no integrations'
        ? (get(groups, flush.group)?.receiver ?? integration)
        : receiverOf(integration),
    notify,
    reason,
    firing: flush.firing.map(labelsOf),
    muted: flush.muted.map(({ by, fingerprint }) => {
      return { labels: labelsOf(fingerprint), causes: by };
    }),
    mutedBy: [...causes].map((cause) => causeText(cause, state)),
  };
}
