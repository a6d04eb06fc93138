/**
 * Runs a test. The production reducers fold its inputs, and a virtual leader decides and notifies in virtual time.
 *
 * The same test always gives the same run, to the millisecond. Nothing is sent, and nothing waits for real time.
 */

import type { Command } from '#commands/command.ts';
import type { ApplyConfig, Config } from '#commands/config/config.ts';
import { fingerprint, type Labels } from '#commands/labels.ts';
import { seriesExpiryMs } from '#decisions/series-expiry.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { Projection } from '#fold/projection.ts';
import { durationReading } from '#fold/sources/heartbeats/heartbeats.ts';
import { pendingChangeOf } from '#replay/checks/pending-changes.ts';
import {
  delivering,
  downDuring,
  type ModelledAttempt,
  type Outcomes,
} from '#replay/what-if/outcome-models.ts';
import { VirtualLeader, type VirtualLog } from '#replay/what-if/virtual-leader.ts';
import { causeText } from '#service/queries/why-not/blocker.ts';
import { receiverOf } from '#service/queries/wording/names.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import { REDUCERS_MAX } from '#state/reducers.ts';
import type { Notification, NotifiedAlert, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';
import type { StateView } from '#views/sources/source.ts';
import { ExpectedTroubles } from './expected-troubles.ts';
import { ExpiringSeries } from './expiring-series.ts';
import { ackCommands, inputsOf } from './inputs.ts';
import type { PipelineTest } from './pipeline-test.ts';
import { RuleEvaluations } from './rule-results.ts';

/** The results of a run. All times are in milliseconds since the start of the test. */
export interface Run {
  /** The delivered notifications, in the order of their arrival. */
  readonly notifications: readonly SentNotification[];
  readonly decisions: readonly Decision[];
  /** Notifications that were decided and not delivered by the end of the run. */
  readonly undelivered: readonly Notification[];
  readonly fired: readonly Fired[];
  /** The labels of the alerts that were still pending at the end of the run. */
  readonly pending: readonly Labels[];
  /** The state at the end of the run. */
  readonly end: StateView;
}

/** One notification that an integration received. */
export interface SentNotification {
  readonly atMs: number;
  readonly integration: string;
  readonly receiver: string;
  readonly reason: string;
  readonly firing: readonly Labels[];
  readonly resolved: readonly Labels[];
  /** Identifies the decision. All notifications that one decision caused have the same value. */
  readonly decision: string;
}

/** The decision to notify one integration about one group, or to withhold the notification. */
export interface Decision {
  readonly atMs: number;
  /** The key of the group. */
  readonly group: string;
  readonly integration: string;
  readonly receiver: string;
  readonly notify: boolean;
  readonly reason: string;
  /** The labels of the firing alerts that are not muted. */
  readonly firing: readonly Labels[];
  readonly muted: readonly MutedAlert[];
  /** The causes of all muted alerts, in words. */
  readonly mutedBy: readonly string[];
}

export interface MutedAlert {
  readonly labels: Labels;
  /** The causes as the decision records them, such as `silence:#1`. */
  readonly causes: readonly string[];
}

export interface Fired {
  readonly atMs: number;
  readonly labels: Labels;
  /** When the alert resolved, and the last state in which it fired. Null while it fires. */
  ended: { readonly atMs: number; readonly before: State } | null;
}

const NODE = 'test';
/**
 * The maximum number of entries between two inputs. It is enough for a group that ticks every five minutes for a year,
 * which takes a few seconds to run.
 */
const ENTRIES_MAX = 100_000;

/** Runs a test and returns its results. Throws `EntryLimitReached` if the test would take too long. */
export function runTest(
  test: PipelineTest,
  config: ApplyConfig,
  { localTimeIn }: { readonly localTimeIn: LocalTimeIn },
): Run {
  const { endMs, startAt } = test;
  const log = new RecordedLog(startAt);
  const leader = new VirtualLeader(
    { node: NODE, integrationTypes: typesIn(config.config), entriesMax: ENTRIES_MAX },
    { log, localTimeIn, outcomes: log.noting(outcomesOf(test)) },
  );
  // Begin the log as a new cluster does.
  log.append(startAt, [
    { kind: 'lead', node: NODE, previousAt: 0 },
    { kind: 'reducers', version: REDUCERS_MAX },
  ]);
  // A test has no shards. A shard would refuse the readings of the series that other shards own.
  const { shard: _shard, ...whole } = config.config;
  const applied = { ...config, config: whole };
  log.append(startAt, [test.hasBundles ? applied : withoutBundles(applied)]);
  leader.start(startAt);
  const evaluations = new RuleEvaluations(test, config.config);
  const expiring = new ExpiringSeries(seriesExpiryMs(log.state));
  const troubles = new ExpectedTroubles(test);
  /**
   * Advances virtual time. On the way it evaluates Prometheus rules, forgets expired series, and looks for troubles. What
   * is due at exactly `untilMs` waits until after the inputs of that time.
   */
  const advanceTo = (untilMs: number): void => {
    const nextAt = (): number =>
      Math.min(startAt + evaluations.nextMs, expiring.nextAt, troubles.nextAt);
    for (let at = nextAt(); at < startAt + untilMs; at = nextAt()) {
      leader.advanceTo(at);
      if (at === expiring.nextAt) log.append(at, [expiring.take(log)]);
      else if (at === startAt + evaluations.nextMs) log.append(at, evaluations.take(log.state));
      else {
        const report = troubles.take({ state: log.state, now: at, localTimeIn });
        if (report !== null) log.append(at, [report]);
      }
    }
    leader.advanceTo(startAt + untilMs);
  };
  for (const { acks = [], atMs, commands } of inputsOf(test)) {
    if (atMs > endMs) break;
    advanceTo(atMs);
    log.append(startAt + atMs, commands);
    const durations = log.appendDurations(startAt + atMs, commands);
    expiring.note(startAt + atMs, [...commands, ...durations]);
    const now = startAt + atMs;
    for (const action of acks)
      log.append(now, ackCommands(action, { state: log.state, now, localTimeIn }));
    if (acks.length > 0) expiring.reviewKept(now);
  }
  advanceTo(endMs + 1);
  return log.run(endMs);
}

function withoutBundles(command: ApplyConfig): ApplyConfig {
  const receivers = command.config.receivers.map((each) =>
    each.isPerson === true ? { ...each, sendsSingly: true } : each,
  );
  return { ...command, config: { ...command.config, receivers } };
}

function typesIn({ receivers }: Config): ReadonlySet<string> {
  return new Set(receivers.flatMap(({ integrations }) => integrations.map(({ type }) => type)));
}

/**
 * Returns the model of how receivers respond. The latency of a listed integration overrides the latency of its
 * receiver.
 */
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

/** Folds the entries of a run, and collects the results. */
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

  /**
   * Appends the readings with the durations of jobs, as a node does after a ping that ends a run. `commands` are the
   * commands of the last entry. Returns the commands that it has appended.
   */
  appendDurations(at: number, commands: readonly Command[]): readonly Command[] {
    const readings = commands.flatMap((command) =>
      command.kind === 'ping' ? (durationReading(this.state, command, this.#index) ?? []) : [],
    );
    if (readings.length === 0) return [];
    const names = readings.map(({ series }) => series);
    const ids = Int32Array.from(readings, (_, i) => -1 - i);
    const values = Float64Array.from(readings, ({ value }) => value);
    const appended = [{ kind: 'observe', source: 'test', names, ids, values } as const];
    this.append(at, appended);
    return appended;
  }

  /** Wraps `outcomes` so that each delivered notification is recorded. */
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
    const { integration, reason, receiver } = notification;
    const alerts = sentAlertsOf(this.state, notification);
    const labelsOf = (isResolved: boolean): readonly Labels[] =>
      alerts.filter(({ resolved }) => resolved === isResolved).map(({ labels }) => labels);
    return {
      atMs: at - this.#startAt,
      integration,
      receiver,
      reason,
      firing: labelsOf(false),
      resolved: labelsOf(true),
      // A notification id is the index of its entry, a dot and a counter. Only the index identifies the decision.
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
        if (row.carries !== undefined) return;
        if (row.status === 'owed' || row.status === 'trying') this.#open.set(id, row);
        else this.#open.delete(id);
        return;
      }
      default:
    }
  }
}

/** Returns the alerts of a message whose attempt is running. A bundle has all the alerts that it names or counts. */
export function sentAlertsOf(state: State, row: Notification): readonly NotifiedAlert[] {
  if (row.carries === undefined) return row.alerts;
  const listed = new Set([...row.firing, ...(row.unnamed ?? [])]);
  const isQuiet = row.onCall?.isQuiet === true;
  return row.carries
    .flatMap((id) => get(state.notifications, id)?.alerts ?? [])
    .filter(({ fingerprint, resolved }) => isQuiet || resolved || listed.delete(fingerprint));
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
    // With these two reasons, `integration` is not an integration key, so take the receiver from the group.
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
