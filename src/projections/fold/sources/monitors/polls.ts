/**
 * Folds the status of monitors: which members can poll, and the last result of each monitor.
 *
 * A monitor's row is removed with the monitor, and a failure is removed with the rule group or member that it concerns.
 * A failure keeps its start time when its error changes, or when the monitor moves to another member.
 */

import type { Monitor } from '#commands/config/config.ts';
import type { ReportedPoll, ReportPolls, SetPollers } from '#commands/input/polls.ts';
import { monitorsOf, needsPollers } from '#state/config/placement.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { POLL_FAILURES_MAX, type PollFailure, type PollRow } from '#state/tables/polls.ts';
import type { Transaction } from '#state/transaction.ts';

export function* setPollers(tx: Transaction, command: SetPollers): Interruptible<void> {
  tx.facts = { ...tx.facts, pollers: { voters: command.voters, learners: command.learners } };
  tx.note(command);
  yield* prunePolls(tx);
}

/**
 * Records a poll if the `source` of some readings is a monitor. So a poll that returns readings needs no separate
 * command.
 */
export function notePoll(tx: Transaction, source: string): void {
  if (!monitorsOf(tx).has(source) || !hasRule(tx, 'pollResults')) return;
  tx.put('polls', source, { polledAt: tx.at, failures: tx.get('polls', source)?.failures ?? [] });
}

export function reportPolls(tx: Transaction, { node, results }: ReportPolls): void {
  for (const result of results) {
    const { part, problem } = result;
    const monitor = monitorsOf(tx).get(result.monitor);
    if (monitor === undefined || !isPartOf(monitor, part, tx)) continue;
    const row = tx.get('polls', monitor.name);
    let failures = row?.failures ?? [];
    if (pollChange(row, result) !== null) {
      failures = withResult(failures, result, tx.at);
      const group = monitor.ruleGroups?.find(({ id }) => id === part)?.name ?? '';
      tx.note({ kind: 'poll', monitor: monitor.name, group, node, problem });
    }
    tx.put('polls', monitor.name, { polledAt: tx.at, failures });
  }
}

/**
 * Returns what a poll's result would change in the monitor's row: `health` if a part starts or stops failing, `text` if
 * only the error message changes, or null.
 */
export function pollChange(
  row: PollRow | undefined,
  { part, problem }: ReportedPoll,
): 'health' | 'text' | null {
  const failures = row?.failures ?? [];
  const known = failures.find((each) => each.part === part);
  if (known === undefined) {
    return problem === null || failures.length >= POLL_FAILURES_MAX ? null : 'health';
  }
  if (problem === null) return 'health';
  return problem === known.problem ? null : 'text';
}

function withResult(
  failures: readonly PollFailure[],
  { part, problem }: ReportedPoll,
  at: number,
): readonly PollFailure[] {
  if (problem === null) return failures.filter((each) => each.part !== part);
  return failures.some((each) => each.part === part)
    ? failures.map((each) => (each.part === part ? { ...each, problem } : each))
    : [...failures, { part, problem, since: at }];
}

/** Drops the recorded pollers and results that no longer apply. Call this after a configuration was applied. */
export function* reloadPolls(tx: Transaction): Interruptible<void> {
  const { pollers, ...facts } = tx.facts;
  if (pollers !== undefined && !needsPollers(tx)) tx.facts = facts;
  yield* prunePolls(tx);
}

function* prunePolls(tx: Transaction): Interruptible<void> {
  for (const entry of tx.walk('polls')) {
    yield;
    if (entry === undefined) continue;
    const [name, row] = entry;
    const monitor = monitorsOf(tx).get(name);
    if (monitor === undefined) {
      tx.remove('polls', name);
      continue;
    }
    const failures = row.failures.filter(({ part }) => isPartOf(monitor, part, tx));
    if (failures.length === 0 && isEdited(tx, monitor)) {
      tx.remove('polls', name);
      continue;
    }
    if (failures.length < row.failures.length)
      tx.update('polls', name, (draft) => void (draft.failures = failures));
  }
}

/**
 * Whether this entry has changed the type or the settings of a monitor. An earlier success then says nothing about its
 * health.
 */
function isEdited(tx: Transaction, { name, settings, type }: Monitor): boolean {
  const before = monitorsOf(tx.base).get(name);
  if (before === undefined || !hasRule(tx, 'editedPolls')) return false;
  return before.type !== type || before.settings !== settings;
}

function isPartOf(monitor: Monitor, part: string, { facts }: Pick<State, 'facts'>): boolean {
  if (monitor.ruleGroups !== undefined) return monitor.ruleGroups.some(({ id }) => id === part);
  if (monitor.pollFrom !== 'all') return part === '';
  const { voters = [], learners = [] } = facts.pollers ?? {};
  return voters.includes(part) || learners.includes(part);
}
