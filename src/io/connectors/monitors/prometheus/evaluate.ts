/**
 * Evaluates one Prometheus rule group. All replicas are queried in parallel. Each gets the rules one after the other,
 * with the same evaluation time.
 *
 * A slow replica delays the results of the others only by a short wait, and never delays the next evaluation. Its
 * responses still count if they arrive before the next evaluation.
 */

import { SECOND_MS } from '#base/lib/time/durations.ts';
import { runInTurns } from '#base/lib/turns.ts';
import type { Clock } from '#base/ports/system.ts';
import type { AlertingRule } from '#commands/config/rule-groups.ts';
import type { ReplicaStatus } from '#commands/input/evaluation.ts';
import type { GroupOutcome, RuleOutcome } from '#views/prometheus/changes.ts';
import { evaluateRule, type RuleEvaluation } from './evaluate-rule.ts';
import { mergedOutcome, type Reply } from './merge.ts';
import type { QueryResult, Replica } from './replica.ts';

export interface GroupEvaluation extends RuleEvaluation {
  /** The time of the evaluation in log time. */
  readonly at: number;
  /** When the next evaluation is due, on the monotonic clock. */
  readonly nextMs: number;
  /** The status of the replicas before this evaluation, by the id of the rule. */
  readonly statuses: ReadonlyMap<string, readonly ReplicaStatus[]>;
  readonly signal: AbortSignal;
}

/**
 * After this many unanswered queries in a row, a replica that has used up the interval gets no further query in this
 * evaluation.
 */
const UNANSWERED_MAX = 3;
/**
 * Once one replica has finished, the others get this long to make it into the same log entry, but at most a quarter of
 * the interval.
 */
const WAIT_MS_MAX = SECOND_MS;

/** The work of one replica in one evaluation. */
interface Run {
  readonly replica: Replica;
  readonly controller: AbortController;
  /** The replica's replies so far, by rule id. */
  readonly replies: Map<string, Reply>;
  isAnswered: boolean;
}

export class GroupEvaluator {
  readonly #replicas: readonly Replica[];
  /**
   * For a replica that was interrupted, the index of the rule with which it begins the next evaluation. Otherwise a
   * slow replica would never reach the last rules.
   */
  readonly #resumesAt = new Map<Replica, number>();

  constructor(replicas: readonly Replica[]) {
    this.#replicas = replicas;
  }

  /**
   * Yields the outcome of the group. If a replica is slow, the first outcome has the rules that already have a result,
   * and a second outcome has the remaining rules and any rule to which that replica added a result.
   */
  async *evaluate(evaluation: GroupEvaluation): AsyncGenerator<GroupOutcome> {
    const { at, clock, group, nextMs, signal } = evaluation;
    const runs = this.#replicas.map((replica): Run => {
      return { replica, controller: new AbortController(), replies: new Map(), isAnswered: false };
    });
    const interrupt = (): void => runs.forEach(({ controller }) => controller.abort());
    const resultCount = ({ id }: AlertingRule): number =>
      runs.filter(({ replies }) => typeof replies.get(id)?.result === 'object').length;
    signal.addEventListener('abort', interrupt);
    try {
      const running = runs.map((run) => this.#run(run, evaluation));
      const all = Promise.all(running);
      await Promise.race([all, ...running.map(async (run) => ((await run) ? undefined : all))]);
      if (await endsWithin(all, clock, Math.min(WAIT_MS_MAX, group.intervalMs / 4))) {
        yield await outcomeOf(at, group.rules, runs, evaluation);
        return;
      }
      const early = new Map(group.rules.map((rule) => [rule, resultCount(rule)]));
      // A rule without a result is left out for now. It has not failed while some replica may still respond.
      const decided = group.rules.filter((rule) => early.get(rule) !== 0);
      yield await outcomeOf(at, decided, runs, evaluation);
      if (!(await endsWithin(all, clock, Math.max(0, nextMs - clock.monotonicMs())))) interrupt();
      await all;
      const late = group.rules.filter(
        (rule) => early.get(rule) === 0 || early.get(rule) !== resultCount(rule),
      );
      // `at + 1`, because the fold accepts only an evaluation that is newer than the previous one.
      if (late.length > 0) yield await outcomeOf(at + 1, late, runs, evaluation);
    } finally {
      signal.removeEventListener('abort', interrupt);
      interrupt();
    }
  }

  /** Evaluates the group's rules against one replica. Resolves to whether any rule got a result. */
  async #run(run: Run, evaluation: GroupEvaluation): Promise<boolean> {
    const { clock, group } = evaluation;
    const { controller, replica, replies } = run;
    const dueMs = clock.monotonicMs() + group.intervalMs;
    let unanswered: QueryResult[] = [];
    const query = async (expression: string, timeMs: number): Promise<QueryResult> => {
      const last = unanswered.length >= UNANSWERED_MAX ? unanswered.at(-1) : undefined;
      if (last !== undefined && clock.monotonicMs() > dueMs) return last;
      const queried = await replica.query(expression, timeMs, controller.signal);
      if (queried.ok || queried.isAnswered) [run.isAnswered, unanswered] = [true, []];
      else unanswered.push(queried);
      return queried;
    };
    const first = this.#resumesAt.get(replica) ?? 0;
    this.#resumesAt.delete(replica);
    for (const [i, rule] of [
      ...group.rules.slice(first),
      ...group.rules.slice(0, first),
    ].entries()) {
      const startMs = clock.monotonicMs();
      const evaluated = await evaluateRule(rule, evaluation, { link: replica.link, query });
      const tookMs = Math.round(clock.monotonicMs() - startMs);
      if (!controller.signal.aborted)
        replies.set(rule.id, { ...evaluated, replica: replica.id, tookMs });
      else {
        // Resume at the interrupted rule. If that was the first rule, it has had the whole interval, so resume at the
        // next.
        this.#resumesAt.set(replica, (first + Math.max(1, i)) % group.rules.length);
        break;
      }
    }
    return [...replies.values()].some(({ result }) => typeof result === 'object');
  }
}

async function outcomeOf(
  at: number,
  rules: readonly AlertingRule[],
  runs: readonly Run[],
  { clock, group, statuses }: GroupEvaluation,
): Promise<GroupOutcome> {
  const outcomes: RuleOutcome[] = [];
  for (const { id } of rules) {
    const replies = runs.map(({ replica, replies: given }) => {
      const result = `${replica.host}: no answer before the next evaluation`;
      return given.get(id) ?? { replica: replica.id, result, tookMs: 0 };
    });
    outcomes.push(await runInTurns(clock, mergedOutcome(id, replies, statuses.get(id) ?? [])));
  }
  return { group: group.id, at, isAnswered: runs.some((run) => run.isAnswered), rules: outcomes };
}

function endsWithin(work: Promise<unknown>, clock: Clock, ms: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const cancel = clock.after(ms, () => resolve(false));
    work.finally(cancel).then(() => resolve(true), reject);
  });
}
