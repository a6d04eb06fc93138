/**
 * Evaluates the groups of Prometheus rule files and records each evaluation in the log. `<name>.up` is whether some URL
 * answered, `<name>.failing_rules` the number of rules with an error, both over all groups of the monitor.
 *
 * Promise: while a group has pending alerts its evaluations are whole intervals apart, whichever member makes them, so
 * `for` ends on time.
 */

import { merge, Observable } from 'rxjs';
import type { Monitor } from '../../../commands/config.ts';
import type { ReplicaStatus } from '../../../commands/evaluation.ts';
import type { RuleGroup } from '../../../commands/rule-groups.ts';
import {
  activeSets,
  alertOfRule,
  groupStatus,
  ruleStatus,
} from '../../../projections/prometheus/views.ts';
import { isFailing } from '../../../projections/prometheus/replicas.ts';
import { hasRule } from '../../../projections/rules.ts';
import type { State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { finishedInTurns } from '../../lib/turns.ts';
import type { Clock } from '../../ports/system.ts';
import type { MonitorContext, MonitorType } from '../monitor-type.ts';
import type { PollResult } from '../polling.ts';
import type { GroupOutcome, RuleOutcome } from '../../../projections/prometheus/changes.ts';
import { GroupEvaluator } from './evaluate.ts';
import { record } from './record.ts';
import { replicasOf, type Replica } from './replica.ts';
import {
  firstEvaluationAt,
  isInSlot,
  LATE_MS_MAX,
  nextEvaluationAt,
  slotsOf,
  type Slots,
} from './schedule.ts';
import { prometheusSchema, storedSettings } from './schema.ts';

export const prometheusMonitor: MonitorType = { schema: prometheusSchema, run };

function run(monitor: Monitor, context: MonitorContext): Observable<PollResult> {
  const groups = (monitor.ruleGroups ?? []).map(
    (group) =>
      new Observable<PollResult>((subscriber) => {
        const controller = new AbortController();
        const report = (result: PollResult): void => subscriber.next(result);
        runGroup(monitor, group, context, controller.signal, report).catch((error: unknown) =>
          subscriber.error(error),
        );
        return () => controller.abort();
      }),
  );
  return merge(...groups);
}

async function runGroup(
  monitor: Monitor,
  group: RuleGroup,
  context: MonitorContext,
  signal: AbortSignal,
  report: (result: PollResult) => void,
): Promise<void> {
  const { clock, node } = context;
  const settings = storedSettings.parse(JSON.parse(monitor.settings));
  const urls = replicasOf(settings, group, context);
  const evaluator = new GroupEvaluator(urls);
  const lastIn = (state: State): number => groupStatus(state, group.id)?.evaluatedAt ?? 0;
  const slots = slotsOf(group);
  const started = { at: node.time().at, lastAt: lastIn(node.view().state) };
  const groupCount = groupsOf(node.view().state, monitor.name).length;
  /** By the id of the rule. Before the state can hold them, a member that takes over counts failures from zero. */
  const remembered = new Map<string, readonly ReplicaStatus[]>();
  let triedAt = 0;
  while (!signal.aborted) {
    const { state } = node.view();
    const lastAt = Math.max(triedAt, lastIn(state));
    const isSettled = lastAt === 0 || isInSlot(slots, lastAt);
    const own = isSettled ? slots : await finishedInTurns(clock, slotsAfter(state, group, lastAt));
    if (signal.aborted) return;
    const now = node.time();
    const firstAt = firstEvaluationAt(own, groupCount, lastAt, started.at);
    const isFirst = lastAt === started.lastAt && now.at - firstAt <= LATE_MS_MAX;
    const at = isFirst ? firstAt : nextEvaluationAt(own, lastAt, now.at);
    if (at > now.at) {
      // Log time can step, and another member may evaluate meanwhile.
      await sleep(clock, Math.min(at - now.at, LATE_MS_MAX / 2), signal);
      continue;
    }
    triedAt = at;
    const statusOf = (id: string): readonly ReplicaStatus[] | undefined =>
      hasRule(state, 'ruleReplicas') ? ruleStatus(state, id)?.replicas : remembered.get(id);
    const outcomes = evaluator.evaluate({
      group,
      at,
      timeMs: at + now.offsetMs,
      nextMs: clock.monotonicMs() + at + group.intervalMs - now.at,
      externalLabels: settings.external_labels,
      externalUrl: state.config?.command.externalUrl?.replace(/\/+$/, '') ?? null,
      activeAtOf: (rule, key) => {
        const activeAt = alertOfRule(state, rule, key)?.activeAt;
        return activeAt === undefined ? undefined : activeAt + now.offsetMs;
      },
      statuses: new Map(group.rules.map(({ id }) => [id, statusOf(id) ?? []])),
      clock,
      signal,
    });
    const errors = new Map<string, string | null>();
    for await (const outcome of outcomes) {
      const wasReported = errors.size === group.rules.length;
      for (const { error, replicas = [], rule } of (await record(outcome, context, signal)).rules) {
        errors.set(rule, error);
        if (error === null) remembered.set(rule, replicas);
      }
      if (wasReported || errors.size < group.rules.length) continue;
      const result = resultOf(monitor.name, group, { ...outcome, errors }, node.view().state);
      report({ ...result, problem: result.problem ?? replicaProblem(group, outcome.rules, urls) });
    }
  }
}

/** A group that was last evaluated outside its slots, as at its start, moves to them once no alert is pending. */
function* slotsAfter(state: State, group: RuleGroup, lastAt: number): Steps<Slots> {
  const { intervalMs, rules } = group;
  for (const { id } of rules) {
    for (const { phase } of activeSets(state, id)) {
      if (phase === 'pending') return { intervalMs, offsetMs: lastAt % intervalMs };
      yield;
    }
  }
  return slotsOf(group);
}

function groupsOf({ config }: State, monitor: string): readonly RuleGroup[] {
  return config?.command.config.monitors.find(({ name }) => name === monitor)?.ruleGroups ?? [];
}

interface Recorded extends Pick<GroupOutcome, 'at' | 'isAnswered'> {
  /** By the id of the rule; null for a rule with a result. */
  readonly errors: ReadonlyMap<string, string | null>;
}

/** Other groups of the monitor may run on other members, so their results are taken from the state. */
function resultOf(name: string, group: RuleGroup, outcome: Recorded, state: State): PollResult {
  const others = groupsOf(state, name).filter(({ id }) => id !== group.id);
  const isUp =
    outcome.isAnswered ||
    others.some(({ id, intervalMs }) => {
      const status = groupStatus(state, id);
      // The answer to a slow group says nothing about the present.
      const sinceAt = outcome.at - 2 * Math.min(intervalMs, group.intervalMs);
      return status !== undefined && status.isAnswered && status.evaluatedAt > sinceAt;
    });
  const failingElsewhere = others
    .flatMap(({ rules }) => rules)
    .filter(({ id }) => (ruleStatus(state, id)?.error ?? null) !== null);
  const errors = group.rules.flatMap((rule) => {
    const error = outcome.errors.get(rule.id) ?? null;
    return error === null ? [] : [`rule ${rule.name}: ${error}`];
  });
  const [problem] = errors;
  return {
    readings: [
      [`${name}.up`, Number(isUp)],
      [`${name}.failing_rules`, failingElsewhere.length + errors.length],
    ],
    problem: problem === undefined ? null : `group ${group.name}: ${problem}`,
  };
}

/** Names the first replica that fails while another gives results. */
function replicaProblem(
  group: RuleGroup,
  outcomes: readonly RuleOutcome[],
  urls: readonly Replica[],
): string | null {
  for (const { replicaErrors, replicas, rule } of outcomes) {
    const failing = replicas?.find(isFailing);
    if (failing === undefined) continue;
    const link = urls.find(({ id }) => id === failing.id)?.link;
    const name = group.rules.find(({ id }) => id === rule)?.name;
    return `group ${group.name}: rule ${name}: the replica ${link} gives no result: ${replicaErrors?.get(failing.id)}`;
  }
  return null;
}

function sleep(clock: Clock, delayMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      cancel();
      signal.removeEventListener('abort', wake);
      resolve();
    };
    const cancel = clock.after(delayMs, wake);
    signal.addEventListener('abort', wake);
  });
}
