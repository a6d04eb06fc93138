/**
 * Appends the evaluation of a Prometheus rule group to the log.
 *
 * If the state is at a limit, only new label sets are left out. Existing alerts can then still resolve and free
 * capacity.
 */

import { runInTurns } from '#base/lib/turns.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import {
  evaluationCommands,
  type GroupOutcome,
  type RuleAlert,
  type RuleOutcome,
} from '#views/prometheus/changes.ts';
import { activeSets, groupStatus } from '#views/prometheus/views.ts';
import type { MonitorContext } from '../monitor-type.ts';

/** How often to try to record one evaluation. If all attempts fail, the next evaluation makes up for it. */
const TRIES = 3;

/** Records the outcome, and returns it with an error added to each rule whose result did not fully reach the log. */
export async function record(
  outcome: GroupOutcome,
  { clock, node }: MonitorContext,
  signal: AbortSignal,
): Promise<GroupOutcome> {
  let sent = outcome;
  let refusal = 'other evaluations of the group came between';
  for (let tries = 0; tries < TRIES && !signal.aborted; tries++) {
    const commands = await runInTurns(clock, evaluationCommands(node.view().state, sent));
    let code: string | null = null;
    for (const command of commands) {
      const proposed = await node.propose([command]);
      if (proposed.ok) continue;
      [code, refusal] = [proposed.code, proposed.message];
      break;
    }
    const { state } = node.view();
    // Verify that the evaluation took effect. The commands hold the difference to this member's state, and the fold
    // ignores them if that state was outdated.
    if (code === null && (groupStatus(state, outcome.group)?.evaluatedAt ?? 0) >= outcome.at) {
      const isCut = ({ alerts }: RuleOutcome, i: number): boolean =>
        alerts.size !== sent.rules[i]?.alerts.size;
      return withError(outcome, isCut, `new alerts are left out: ${refusal}`);
    }
    if (code === 'over-limit' || code === 'memory') {
      sent = await runInTurns(clock, withoutNewSets(state, outcome));
    }
  }
  return withError(outcome, () => true, `the evaluation is not recorded: ${refusal}`);
}

function* withoutNewSets(state: State, outcome: GroupOutcome): Interruptible<GroupOutcome> {
  const rules: RuleOutcome[] = [];
  for (const rule of outcome.rules) {
    const alerts = new Map<string, RuleAlert>();
    for (const { fingerprint } of activeSets(state, rule.rule)) {
      const alert = rule.alerts.get(fingerprint);
      if (alert !== undefined) alerts.set(fingerprint, alert);
      yield;
    }
    rules.push({ ...rule, alerts });
  }
  return { ...outcome, rules };
}

function withError(
  outcome: GroupOutcome,
  isAffected: (rule: RuleOutcome, position: number) => boolean,
  error: string,
): GroupOutcome {
  const rules = outcome.rules.map((rule, i) =>
    isAffected(rule, i) ? { ...rule, error: rule.error ?? error } : rule,
  );
  return { ...outcome, rules };
}
