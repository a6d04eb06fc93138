/**
 * Proposes the results of this member's polls to the log, so that every member can show them.
 *
 * Nothing is proposed while the state already has the same results. A failed proposal is retried. If only the message
 * of a problem changes, it is reported at most every few seconds.
 */

import { printable } from '#base/lib/text/characters.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Clock } from '#base/ports/system.ts';
import {
  POLL_PROBLEM_LENGTH_MAX,
  POLL_RESULTS_MAX,
  type ReportedPoll,
} from '#commands/input/polls.ts';
import { pollChange } from '#fold/sources/monitors/polls.ts';
import { get } from '#state/store/table.ts';

export interface PollReportsModules {
  readonly clock: Clock;
  readonly node: Pick<NodeHandle, 'propose' | 'time' | 'view'>;
}

/** Results are collected for this long, so that monitors that fail together share one command. */
const GATHER_MS = 100;
const RETRY_MS = 1_000;
const TEXT_EVERY_MS = 5_000;
/**
 * How often an unchanged result is reported to refresh the time of the last poll. This is needed only for a monitor
 * that logs no readings under its own name.
 */
const TIME_EVERY_MS = 30_000;

export class PollReports {
  readonly #member: string;
  readonly #modules: PollReportsModules;
  /** The results that wait to be proposed. All three maps are keyed by task: a monitor or a rule group. */
  readonly #waiting = new Map<string, ReportedPoll>();
  readonly #reportedAtMs = new Map<string, number>();
  #inFlight = new Map<string, ReportedPoll>();
  #isBusy = false;

  constructor(member: string, modules: PollReportsModules) {
    this.#member = member;
    this.#modules = modules;
  }

  /**
   * Records the result of a poll. `isObserved` is true if the poll logs readings under the monitor's name, from which
   * the fold learns the time of the poll.
   */
  note(key: string, poll: ReportedPoll, isObserved: boolean): void {
    const result = { ...poll, problem: poll.problem === null ? null : storable(poll.problem) };
    if (!this.#isDue(key, result, isObserved)) return void this.#waiting.delete(key);
    this.#waiting.set(key, result);
    this.#reportAfter(GATHER_MS);
  }

  /** Discards the pending results of a task that has stopped on this member. Another member may have newer results. */
  forget(key: string): void {
    this.#waiting.delete(key);
    this.#inFlight.delete(key);
    this.#reportedAtMs.delete(key);
  }

  #isDue(key: string, result: ReportedPoll, isObserved: boolean): boolean {
    const { clock, node } = this.#modules;
    const { state } = node.view();
    const sent = this.#inFlight.get(key);
    if (sent !== undefined) return (sent.problem === null) !== (result.problem === null);
    const row = get(state.polls, result.monitor);
    const change = pollChange(row, result);
    if (change === null)
      return !isObserved && node.time().at - (row?.polledAt ?? 0) > TIME_EVERY_MS;
    const sinceMs = clock.monotonicMs() - (this.#reportedAtMs.get(key) ?? -Infinity);
    return change === 'health' || sinceMs >= TEXT_EVERY_MS;
  }

  #reportAfter(delayMs: number): void {
    if (this.#isBusy || this.#waiting.size === 0) return;
    this.#isBusy = true;
    this.#modules.clock.after(delayMs, () => void this.#report());
  }

  async #report(): Promise<void> {
    const { clock, node } = this.#modules;
    this.#inFlight = new Map([...this.#waiting].slice(0, POLL_RESULTS_MAX));
    for (const key of this.#inFlight.keys()) this.#waiting.delete(key);
    const results = [...this.#inFlight.values()];
    const isDone =
      results.length === 0 ||
      (await node.propose([{ kind: 'polls', node: this.#member, results }])).ok;
    for (const [key, result] of this.#inFlight) {
      if (isDone) this.#reportedAtMs.set(key, clock.monotonicMs());
      else if (!this.#waiting.has(key)) this.#waiting.set(key, result);
    }
    this.#inFlight.clear();
    this.#isBusy = false;
    this.#reportAfter(isDone ? GATHER_MS : RETRY_MS);
  }
}

function storable(problem: string): string {
  return printable(problem).slice(0, POLL_PROBLEM_LENGTH_MAX).toWellFormed();
}
