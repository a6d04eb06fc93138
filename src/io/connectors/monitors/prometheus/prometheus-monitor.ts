/**
 * The `prometheus` monitor. It evaluates the groups of Prometheus rule files, and records each evaluation in the log.
 *
 * It also reports two series over all its groups: `<name>.up` says whether any URL answered, and `<name>.failing_rules`
 * is the number of rules with an error.
 *
 * While a group has pending alerts, its evaluations are a whole number of intervals apart, whichever member runs them.
 * So a rule's `for` ends on time.
 */

import { merge, Observable } from 'rxjs';
import { pause } from '#base/lib/time/within.ts';
import { runInTurns } from '#base/lib/turns.ts';
import type { Monitor } from '#commands/config/config.ts';
import type { RuleGroup } from '#commands/config/rule-groups.ts';
import { isFailing } from '#fold/sources/prometheus/replicas.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { GroupOutcome, RuleOutcome } from '#views/prometheus/changes.ts';
import { activeSets, alertOfRule, groupStatus, ruleStatus } from '#views/prometheus/views.ts';
import type { MonitorContext, MonitorType } from '../monitor-type.ts';
import type { PollResult } from '../polling.ts';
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
  let triedAt = 0;
  while (!signal.aborted) {
    const { state } = node.view();
    const lastAt = Math.max(triedAt, lastIn(state));
    const isSettled = lastAt === 0 || isInSlot(slots, lastAt);
    const own = isSettled ? slots : await runInTurns(clock, slotsAfter(state, group, lastAt));
    if (signal.aborted) return;
    const now = node.time();
    const firstAt = firstEvaluationAt(own, groupCount, lastAt, started.at);
    const isFirst = lastAt === started.lastAt && now.at - firstAt <= LATE_MS_MAX;
    const at = isFirst ? firstAt : nextEvaluationAt(own, lastAt, now.at);
    if (at > now.at) {
      // Sleep only briefly and then recompute, because log time can jump and another member may evaluate the group
      // meanwhile.
      await pause(Math.min(at - now.at, LATE_MS_MAX / 2), signal, clock).catch(() => undefined);
      continue;
    }
    triedAt = at;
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
      statuses: new Map(group.rules.map(({ id }) => [id, ruleStatus(state, id)?.replicas ?? []])),
      clock,
      signal,
    });
    const errors = new Map<string, string | null>();
    for await (const outcome of outcomes) {
      const wasReported = errors.size === group.rules.length;
      for (const { error, rule } of (await record(outcome, context, signal)).rules)
        errors.set(rule, error);
      if (wasReported || errors.size < group.rules.length) continue;
      const result = resultOf(monitor.name, group, { ...outcome, errors }, node.view().state);
      report({ ...result, problem: result.problem ?? replicaProblem(group, outcome.rules, urls) });
    }
  }
}

/**
 * Returns the slots for a group whose last evaluation was outside its regular slots, as happens at its start. While an
 * alert is pending, the group keeps the phase of that evaluation. Afterwards it returns to its regular slots.
 */
function* slotsAfter(state: State, group: RuleGroup, lastAt: number): Interruptible<Slots> {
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
  /** The error of each rule, by rule id. Null for a rule that has a result. */
  readonly errors: ReadonlyMap<string, string | null>;
}

/**
 * Returns the monitor's own readings after an evaluation of `group`. Its other groups may run on other members, so
 * their results are read from the state.
 */
function resultOf(name: string, group: RuleGroup, outcome: Recorded, state: State): PollResult {
  const others = groupsOf(state, name).filter(({ id }) => id !== group.id);
  const isUp =
    outcome.isAnswered ||
    others.some(({ id, intervalMs }) => {
      const status = groupStatus(state, id);
      // Only a recent response counts. The last response to a group with a long interval says nothing about the present.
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

/** Returns a message about the first replica that fails while another gives results, or null if there is none. */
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
