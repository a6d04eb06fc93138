/**
 * Computes the commands that the leader should append next (clock entries for due timers, decisions and attempts), and
 * when it must check again.
 *
 * The result is a pure function of the state, the time, and the attempts that the process is running. It is empty if
 * nothing is due. The node and the test scenarios both use this file, so they behave alike.
 */

import type { Command } from '#commands/command.ts';
import { bytesOf, ENTRY_BYTES, ENTRY_COMMANDS } from '#commands/entry-size.ts';
import type { Attempt } from '#commands/notifications/delivery.ts';
import { bundleKeyOf, isWaitingForBundle } from '#fold/alerting/bundles/bundles.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import {
  AttemptQueue,
  type DueAttemptsOptions,
  type SendLimits,
} from '#fold/alerting/notifications/attempt-queue.ts';
import { canEscalate } from '#fold/alerting/on-call/directory.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import type { State } from '#state/state.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import { existing, get } from '#state/store/table.ts';
import { nextTimer } from '#state/store/timers.ts';
import { hasPending } from '#state/time/gaps.ts';
import { notificationId } from '#state/transaction.ts';
import { decide, type DecideOptions } from './decide.ts';
import { dueSchedules, type NextCronTime } from './heartbeat-schedules.ts';
import { decideDigests } from './on-call/digest-decisions.ts';
import { dueReviews } from './on-call/schedule-reviews.ts';

/**
 * The most due groups to fetch in one call. If the groups have many alerts, the node's budget of work ends the call
 * earlier, and the next call fetches the rest again.
 */
const GROUPS_MAX = 256;
/**
 * The same limit if the configuration has escalations. A busy leader commits only a few entries of decisions a second,
 * so with the lower limit, thousands of steps that fall due together would be taken seconds late.
 */
const ESCALATING_GROUPS_MAX = 1_024;
/**
 * The default limit of concurrent attempts for one integration. With a higher limit, more attempts share a log entry:
 * under heavy load, 256 costs a fifth less than 64. Alertmanager has no such limit.
 */
export const SENDS_PER_INTEGRATION = 256;
/**
 * The limit of concurrent attempts for all integrations together. It is raised to twice the limit for one integration
 * if that is higher.
 */
const SENDS_MAX = 1_024;

/** Returns the limits of concurrent attempts. `most` is the highest total that the process can sustain. */
export function sendLimits(
  perIntegration: number = SENDS_PER_INTEGRATION,
  most = Infinity,
): SendLimits {
  return { perIntegration, total: Math.min(most, Math.max(2 * perIntegration, SENDS_MAX)) };
}
/**
 * While a breach is pending or a reading is awaited, the leader appends an entry at least this often. After a restart,
 * the time of the last entry then shows when the cluster stopped listening.
 */
const SIGN_OF_LIFE_MS = 10_000;

export interface NextOptions extends Pick<DecideOptions, 'onOmitted' | 'startBudget'> {
  /** The name of this node, which is recorded in each attempt. */
  readonly node: string;
  /** The integration types that this build can send. */
  readonly integrationTypes: ReadonlySet<string>;
  readonly localTimeIn: LocalTimeIn;
  readonly nextCronTime: NextCronTime;
  /** One integration key for each attempt that this process is running. */
  readonly underWay: readonly string[];
  /** The queue of attempts, which should be reused from one call to the next. If omitted, a new queue is built. */
  readonly queue?: AttemptQueue;
  readonly limits?: SendLimits;
  /** The time of the last applied entry. */
  readonly appliedAt: number;
  /** No decision is made before this time. */
  readonly holdUntil: number;
}

/**
 * Returns the commands to append now. Due timers come first, because a decision must see the effect of every timer up
 * to its tick. Work that was already due at the last entry does not wait for later timers. Otherwise it could starve:
 * while many alerts expire, another timer falls due during every commit.
 */
export function* nextCommandsInterruptibly(
  state: State,
  now: number,
  options: NextOptions,
): Interruptible<readonly Command[]> {
  const { appliedAt, holdUntil } = options;
  const deadline = nextTimer(state.foldTimers);
  const needsClock = deadline <= now || owesSignOfLife(state, now, appliedAt);
  const dueBy = needsClock ? Math.min(appliedAt, deadline - 1) : now;
  const groupsMax = canEscalate(state) ? ESCALATING_GROUPS_MAX : GROUPS_MAX;
  const decisions =
    dueBy < holdUntil ? [] : yield* dueDecisions(state, now, { ...options, dueBy, groupsMax });
  const schedules = yield* dueSchedules(state, now, options.nextCronTime);
  const reviews = yield* dueReviews(state, now, options.localTimeIn);
  const due = yield* dueAttempts(state, dueBy, options);
  const attempts = oneForEachBundle(state, withoutEndedShifts(state, now, due, options));
  // Reviews come before attempts, because a review may withdraw a notice. Decisions come first, because
  // `firstAttempts` expects their notifications to get the first ids of the entry.
  const commands = [...schedules, ...decisions, ...reviews, ...attempts];
  return needsClock ? [{ kind: 'clock' }, ...commands] : commands;
}

/**
 * Returns the due digests if there are any, and otherwise the due group decisions. Digests go first and alone, because
 * ending a digest window changes which notifications the next decisions hold back.
 */
function* dueDecisions(
  state: State,
  now: number,
  options: DecideOptions,
): Interruptible<readonly Command[]> {
  const digests = yield* decideDigests(state, now, options);
  return digests.length > 0 ? digests : yield* decide(state, now, options);
}

function* dueAttempts(
  state: State,
  now: number,
  { node, underWay, queue = new AttemptQueue(), limits = sendLimits() }: NextOptions,
): Interruptible<readonly Attempt[]> {
  yield* queue.updateInterruptibly(state);
  return queue.due(state, now, { node, underWay, limits });
}

/**
 * Leaves out each page to a person whose shift has ended since the group's last decision. Such a page waits for the
 * group's next decision, which is due and may hand it over. That decision can be late, for example after a failover.
 */
function withoutEndedShifts(
  state: State,
  now: number,
  attempts: readonly Attempt[],
  { localTimeIn }: NextOptions,
): readonly Attempt[] {
  const onCall = new OnCallNow(state, now, localTimeIn);
  return attempts.filter(({ notification }) => {
    const { firing, group, onCall: via, receiver } = existing(state.notifications, notification);
    if (via?.schedule === undefined || firing.length === 0) return true;
    const { nextAt = Infinity, pause, reviewAt } = get(state.groups, group)?.escalation ?? {};
    // `reviewAt` is absent if the next step comes before the change of shifts.
    const decidesAt = reviewAt ?? (pause === undefined ? nextAt : Infinity);
    return decidesAt > now || onCall.people(via.schedule).includes(receiver);
  });
}

/** Keeps the first attempt among the notifications that wait for the same bundle. It takes the other notifications along. */
function oneForEachBundle(state: State, attempts: readonly Attempt[]): readonly Attempt[] {
  const bundles = new Set<string>();
  return attempts.filter(({ notification }) => {
    const row = existing(state.notifications, notification);
    return !isWaitingForBundle(row) || bundles.size < bundles.add(bundleKeyOf(row)).size;
  });
}

/** Like {@link nextCommandsInterruptibly}, but runs to completion without yielding. Used by test scenarios and tools. */
export function nextCommands(state: State, now: number, options: NextOptions): readonly Command[] {
  return runToCompletion(nextCommandsInterruptibly(state, now, options));
}

/**
 * Given the log index of an entry, returns the first attempt of each notification that the entry's decisions create.
 */
export type FirstAttempts = (index: number) => readonly Attempt[];

/**
 * Prepares attempts to append to the same entry as the decisions in `commands`, which saves the notifications one
 * commit (docs/internals/adr/0036). Returns null if the attempts need a later entry. `commands` must be the result of
 * {@link nextCommandsInterruptibly} for `state` and `queue`.
 *
 * Either all notifications of the entry get an attempt or none does. The fold numbers the notifications and skips
 * outdated decisions, so an attempt may end up starting a different notification of the entry than was planned.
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
 * Returns the time at which something next falls due if nothing is appended before, or Infinity. Attempts that are
 * already due but could not start are ignored: they wait for an outcome, which is itself an entry.
 */
export function nextWakeAt(
  state: State,
  now: number,
  { holdUntil, queue = new AttemptQueue() }: Pick<NextOptions, 'holdUntil' | 'queue'>,
): number {
  const flush = Math.max(nextTimer(state.flushTimers), holdUntil);
  const deadline = Math.min(
    nextTimer(state.foldTimers),
    nextTimer(state.scheduleTimers),
    nextTimer(state.reviewTimers),
  );
  return Math.min(deadline, flush, queue.update(state).next(now));
}

/** Whether the leader must append an entry just to record that it is still listening. */
export function owesSignOfLife(state: State, now: number, appliedAt: number): boolean {
  if (now - appliedAt < SIGN_OF_LIFE_MS) return false;
  // Heartbeats, the alerts of intakes and expression checks exclude gaps from all their durations, so they always need
  // to know when a gap began.
  if (state.heartbeats.size + state.intakeAlerts.size > 0) return true;
  if (hasMissingCheck(state)) return true;
  return state.config?.command.config.expressionChecks !== undefined || hasPending(state.breaches);
}

function hasMissingCheck({ config }: State): boolean {
  const checks = config?.command.config.checks;
  if (checks === undefined) return false;
  const found = withMissing.get(checks) ?? checks.some((each) => each.condition.kind === 'missing');
  withMissing.set(checks, found);
  return found;
}

/** Caches whether a list of checks has a `missing` check, because the leader asks at every tick. */
const withMissing = new WeakMap<object, boolean>();
