/**
 * Evaluates the groups of Prometheus rule files and records each evaluation in the log. `<name>.up` is whether some URL
 * answered, `<name>.failing_rules` the number of rules with an error, both over all groups of the monitor.
 *
 * Promise: the evaluations of a group are whole intervals apart, whichever member makes them, so `for` ends on time.
 */

import { merge, Observable } from 'rxjs';
import type { Monitor } from '../../../commands/config.ts';
import type { RuleGroup } from '../../../commands/rule-groups.ts';
import { groupStatus, ruleStatus } from '../../../projections/prometheus/views.ts';
import type { State } from '../../../projections/state.ts';
import { MINUTE_MS, SECOND_MS } from '../../lib/time/durations.ts';
import type { Clock } from '../../ports/system.ts';
import type { MonitorContext, MonitorType } from '../monitor-type.ts';
import type { PollResult } from '../polling.ts';
import type { GroupOutcome } from '../../../projections/prometheus/changes.ts';
import { evaluateGroup } from './evaluate.ts';
import { record } from './record.ts';
import { Replicas } from './replicas.ts';
import { prometheusSchema, storedSettings } from './schema.ts';

export const prometheusMonitor: MonitorType = { schema: prometheusSchema, run };

/** New groups are evaluated soon, but not all in the same millisecond. */
const FIRST_MS_MAX = SECOND_MS;
/** An evaluation that was missed for longer would judge old data, so the schedule begins anew. */
const LATE_MS_MAX = MINUTE_MS;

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
  const { clock, node, random } = context;
  const settings = storedSettings.parse(JSON.parse(monitor.settings));
  const replicas = new Replicas(settings, monitor.timeoutMs, context);
  const firstAt = Math.ceil(
    node.time().at + random.next() * Math.min(group.intervalMs, FIRST_MS_MAX),
  );
  let triedAt = 0;
  while (!signal.aborted) {
    const { state } = node.view();
    const now = node.time();
    const lastAt = Math.max(triedAt, groupStatus(state, group.id)?.evaluatedAt ?? 0);
    const at = lastAt === 0 ? firstAt : nextEvaluationAt(lastAt, group.intervalMs, now.at);
    if (at > now.at) {
      // Log time can step, and another member may evaluate meanwhile.
      await sleep(clock, Math.min(at - now.at, LATE_MS_MAX / 2), signal);
      continue;
    }
    triedAt = at;
    const outcome = await evaluateGroup({
      group,
      at,
      timeMs: at + now.offsetMs,
      externalLabels: settings.external_labels,
      externalUrl: state.config?.command.externalUrl?.replace(/\/+$/, '') ?? null,
      replicas,
      clock,
      signal,
    });
    const recorded = await record(outcome, context, signal);
    report(resultOf(monitor.name, group, recorded, node.view().state));
  }
}

/** The next time of the schedule, or the latest one that has passed. */
function nextEvaluationAt(lastAt: number, intervalMs: number, now: number): number {
  const at = lastAt + Math.max(1, Math.floor((now - lastAt) / intervalMs)) * intervalMs;
  return now - at > LATE_MS_MAX ? Math.floor(now) : at;
}

/** Other groups of the monitor may run on other members, so their results are taken from the state. */
function resultOf(name: string, group: RuleGroup, outcome: GroupOutcome, state: State): PollResult {
  const monitor = state.config?.command.config.monitors.find((each) => each.name === name);
  const others = (monitor?.ruleGroups ?? []).filter(({ id }) => id !== group.id);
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
  const errors = outcome.rules.flatMap(({ error }, i) =>
    error === null ? [] : [`rule ${group.rules[i]?.name}: ${error}`],
  );
  const [problem] = errors;
  return {
    readings: [
      [`${name}.up`, Number(isUp)],
      [`${name}.failing_rules`, failingElsewhere.length + errors.length],
    ],
    problem: problem === undefined ? null : `group ${group.name}: ${problem}`,
  };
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
