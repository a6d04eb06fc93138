/**
 * What a leader appends next: timers, decisions, attempts; and when it has to check again.
 *
 * Promise: a pure function of the state, the time and the running attempts of the process. If
 * nothing is due, the result is empty. The node and the test scenarios both use it, so they behave
 * alike.
 */

import type { Command } from '../commands/command.ts';
import {
  AttemptQueue,
  type DueAttemptsOptions,
  type SendLimits,
} from './notifications/attempt-queue.ts';
import type { Attempt } from '../commands/delivery.ts';
import { bytesOf, ENTRY_BYTES, ENTRY_COMMANDS } from '../commands/entry-size.ts';
import { decide, type DecideOptions } from './decide.ts';
import { dueSchedules, type NextCronTime } from './heartbeats/schedules.ts';
import { decideDigests } from './on-call/digest-decisions.ts';
import { hasPending } from './time/gaps.ts';
import type { LocalTimeIn } from './suppressors/muting.ts';
import type { State } from './state.ts';
import { finished, type Steps } from './store/steps.ts';
import { existing } from './store/table.ts';
import { nextTimer } from './store/timers.ts';
import { notificationId } from './transaction.ts';
import { hasRule } from './rules.ts';

/**
 * Due groups that are searched at once: with many alerts a turn of a node decides fewer, and
 * searches again.
 */
const GROUPS_MAX = 256;
/**
 * The default number of concurrent attempts for one integration. A higher number lets more of them
 * share an entry of the log: with many notifications 256 cost a fifth less than 64. Alertmanager
 * has no such limit.
 */
export const SENDS_PER_INTEGRATION = 256;
/** Attempts of all integrations together, unless a single one may have more than half of them. */
const SENDS_MAX = 1_024;

/** `most` is what the process can have under way at all. */
export function sendLimits(
  perIntegration: number = SENDS_PER_INTEGRATION,
  most = Infinity,
): SendLimits {
  return { perIntegration, total: Math.min(most, Math.max(2 * perIntegration, SENDS_MAX)) };
}
/**
 * While a breach is pending or a reading is awaited, the log gets an entry at least this often, because after a restart the
 * last entry shows since when no node has listened.
 */
const SIGN_OF_LIFE_MS = 10_000;

export interface NextOptions extends Pick<DecideOptions, 'onOmitted' | 'startBudget'> {
  /** The name of the node, which the attempts carry. */
  readonly node: string;
  /** Integration types that this build can send. */
  readonly senders: ReadonlySet<string>;
  readonly localTimeIn: LocalTimeIn;
  readonly nextCronTime: NextCronTime;
  /** The integration of each running attempt of this process. */
  readonly underWay: readonly string[];
  /** The queue of attempts, reused from one call to the next; created when left out. */
  readonly queue?: AttemptQueue;
  readonly limits?: SendLimits;
  /** The time of the last entry. */
  readonly appliedAt: number;
  /** No flush before this time. */
  readonly holdUntil: number;
}

/**
 * Timers first, because a decision needs a state in which every deadline up to its tick has taken
 * effect. What was due at the last entry does not wait for later deadlines: when many alerts end,
 * another one passes during each commit.
 */
export function* nextCommandsInSteps(
  state: State,
  now: number,
  options: NextOptions,
): Steps<readonly Command[]> {
  const { appliedAt, holdUntil } = options;
  const deadline = nextTimer(state.foldTimers);
  const needsClock = deadline <= now || owesSignOfLife(state, now, appliedAt);
  const dueBy = needsClock ? Math.min(appliedAt, deadline - 1) : now;
  const decisions =
    dueBy < holdUntil
      ? []
      : yield* dueDecisions(state, now, { ...options, dueBy, groupsMax: GROUPS_MAX });
  const schedules = yield* dueSchedules(state, now, options.nextCronTime);
  const commands = [...schedules, ...decisions, ...(yield* dueAttempts(state, dueBy, options))];
  return needsClock ? [{ kind: 'clock' }, ...commands] : commands;
}

/** The end of a window goes first and alone: it changes what the next decisions hold. */
function* dueDecisions(
  state: State,
  now: number,
  options: DecideOptions,
): Steps<readonly Command[]> {
  const digests = yield* decideDigests(state, now, options);
  return digests.length > 0 ? digests : yield* decide(state, now, options);
}

function* dueAttempts(
  state: State,
  now: number,
  { node, underWay, queue = new AttemptQueue(), limits = sendLimits() }: NextOptions,
): Steps<readonly Attempt[]> {
  yield* queue.updateInSteps(state);
  return queue.due(state, now, { node, underWay, limits });
}

/** The same without pauses, for scenarios and tools. */
export function nextCommands(state: State, now: number, options: NextOptions): readonly Command[] {
  return finished(nextCommandsInSteps(state, now, options));
}

/** Given the index of an entry, the first attempts of the notifications that its decisions owe. */
export type FirstAttempts = (index: number) => readonly Attempt[];

/**
 * The attempts that may end the entry with `commands`, which saves their notifications a commit (docs/adr/0042); null if
 * they need a later entry. `commands` and `queue` are those of {@link nextCommandsInSteps} for `state`.
 *
 * It is all of them or none. The fold counts the ids, and skips a decision that an earlier entry has outdated, so an attempt
 * may begin another notification of its entry than it was counted for.
 */
export function firstAttempts(
  state: State,
  commands: readonly Command[],
  { node, underWay, queue, limits }: DueAttemptsOptions & { readonly queue: AttemptQueue },
): FirstAttempts | null {
  const flushes = commands.filter((command) => command.kind === 'flush');
  const owed = flushes.flatMap(({ verdicts }) => verdicts.filter(({ notify }) => notify));
  if (owed.length === 0 || commands.length + owed.length > ENTRY_COMMANDS) return null;
  const begun = commands
    .filter((command) => command.kind === 'attempt')
    .map(({ notification }) => existing(state.notifications, notification).integration);
  const hasSlots = queue.beginsAll(state, flushes, { underWay: [...underWay, ...begun], limits });
  if (!hasSlots || bytesOf(commands) > ENTRY_BYTES) return null;
  return (index) =>
    owed.map((_, i) => ({ kind: 'attempt', notification: notificationId(index, i), try: 1, node }));
}

/**
 * When something falls due if nothing is appended before; Infinity for never. Attempts that are due
 * and were not started wait for an outcome, which is an entry.
 */
export function nextWakeAt(
  state: State,
  now: number,
  { holdUntil, queue = new AttemptQueue() }: Pick<NextOptions, 'holdUntil' | 'queue'>,
): number {
  const flush = Math.max(nextTimer(state.flushTimers), holdUntil);
  const deadline = Math.min(nextTimer(state.foldTimers), nextTimer(state.scheduleTimers));
  return Math.min(deadline, flush, queue.update(state).next(now));
}

/** Whether an entry is due only to record that the node listens. */
export function owesSignOfLife(state: State, now: number, appliedAt: number): boolean {
  if (!hasRule(state, 'gaps') || now - appliedAt < SIGN_OF_LIFE_MS) return false;
  // Every duration of an expression check or a heartbeat leaves gaps out.
  if (state.heartbeats.size > 0) return true;
  if (hasRule(state, 'resumedWaits') && hasMissingCheck(state)) return true;
  return state.config?.command.config.expressionChecks !== undefined || hasPending(state.breaches);
}

function hasMissingCheck({ config }: State): boolean {
  const checks = config?.command.config.checks;
  if (checks === undefined) return false;
  const found = withMissing.get(checks) ?? checks.some((each) => each.condition.kind === 'missing');
  withMissing.set(checks, found);
  return found;
}

/** By list of checks, because a leader asks with every tick. */
const withMissing = new WeakMap<object, boolean>();
