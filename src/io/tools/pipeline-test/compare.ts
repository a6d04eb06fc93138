/**
 * Compares the expectations of a test with the results of its run.
 *
 * If `pages` names a receiver, every notification to that receiver must be expected, and any other is a difference.
 * Each difference has the expected notification, the actual notification, and the reason why they differ.
 */

import { durationText } from '#base/lib/time/durations.ts';
import { causeFrom } from '#commands/notifications/causes.ts';
import { alertsText, isNamed, matchExactly, eachMatchesSome } from './alert-patterns.ts';
import { pairItems } from './pairing.ts';
import type { ExpectedNotification, ExpectedWithholding, PipelineTest } from './pipeline-test.ts';
import type { Decision, SentNotification, Run } from './run-test.ts';
import { ALWAYS, isIn, timeRangeText } from './test-times.ts';
import { whyNotNotified } from './why-not.ts';

/** One line of the comparison. */
export interface Comparison {
  /** The expected notification; empty for a notification that the test does not expect. */
  readonly expected: string;
  /** The actual notification; empty when there was none. */
  readonly actual: string;
  /** Why the two notifications differ; empty if they match. */
  readonly problem: string;
}

export interface TestOutcome {
  readonly passed: boolean;
  /** The comparisons for `pages`, grouped by receiver, then for `none`, and then for `withheld`. */
  readonly comparisons: readonly Comparison[];
}

export function compareRun(test: PipelineTest, run: Run): TestOutcome {
  const { none, pages, withheld } = test.expect;
  const receivers = [...new Set(pages.map(({ to }) => to))];
  const comparisons = [
    ...receivers.flatMap((to) => {
      const expected = pages.filter((notification) => notification.to === to);
      return compareNotifications(expected, notificationsTo(run, to), { test, run });
    }),
    ...none.flatMap((notification) => compareNone(notification, run)),
    ...withheld.map((each) => compareWithheld(each, run)),
  ];
  return { passed: comparisons.every(({ problem }) => problem === ''), comparisons };
}

interface FinishedTest {
  readonly test: PipelineTest;
  readonly run: Run;
}

/**
 * Returns the notifications to `to`, which is a receiver, one integration, or null for all receivers. For a receiver, a
 * decision counts once, even if it notified several integrations.
 */
export function notificationsTo(
  { notifications }: Run,
  to: string | null,
): readonly SentNotification[] {
  const isIntegration = notifications.some(({ integration }) => integration === to);
  const own = notifications.filter((notification) => {
    return to === null || notification.receiver === to || notification.integration === to;
  });
  if (isIntegration) return own;
  const first = new Map<string, SentNotification>();
  for (const notification of own) {
    const key = `${notification.receiver} ${notification.decision}`;
    if (!first.has(key)) first.set(key, notification);
  }
  return [...first.values()];
}

function compareNotifications(
  expected: readonly ExpectedNotification[],
  actual: readonly SentNotification[],
  finishedTest: FinishedTest,
): readonly Comparison[] {
  const partners = pairItems(expected, actual, (a, b) => differences(a, b).length === 0);
  const taken = new Set(partners);
  const found = expected.map((notification, i): TimedComparison => {
    const partner = actual[partners[i] ?? -1] ?? nearest(notification, actual, taken);
    if (partner === undefined) {
      const problem = whyNotNotified(notification, finishedTest);
      return {
        atMs: notification.at.from,
        expected: expectedText(notification),
        actual: '',
        problem,
      };
    }
    taken.add(actual.indexOf(partner));
    const problem = differences(notification, partner).join(', ');
    return {
      atMs: partner.atMs,
      expected: expectedText(notification),
      actual: notificationText(partner),
      problem,
    };
  });
  // If the expectations name no receiver, further notifications are not reported as unexpected.
  const isComplete = expected.every(({ to }) => to !== null);
  const others = actual.flatMap((notification, j): readonly TimedComparison[] => {
    if (!isComplete || taken.has(j)) return [];
    const problem = 'not expected';
    return [
      { atMs: notification.atMs, expected: '', actual: notificationText(notification), problem },
    ];
  });
  return [...found, ...others]
    .sort((a, b) => a.atMs - b.atMs)
    .map(({ actual: happened, expected: wanted, problem }) => {
      return { expected: wanted, actual: happened, problem };
    });
}

interface TimedComparison extends Comparison {
  readonly atMs: number;
}

/**
 * Returns the notification that an unmet expectation probably meant: the nearest in time that concerns the expected
 * alerts and differs in only one respect.
 */
function nearest(
  expected: ExpectedNotification,
  actual: readonly SentNotification[],
  taken: ReadonlySet<number>,
): SentNotification | undefined {
  const distance = ({ atMs }: SentNotification): number => Math.abs(atMs - expected.at.from);
  const isMeant = ({ firing, resolved }: SentNotification): boolean =>
    [...firing, ...resolved].some((labels) => isNamed(expected.firing ?? [], labels));
  const isOpen = (expected.firing ?? []).length === 0;
  return actual
    .filter((notification, j) => !taken.has(j) && (isOpen || isMeant(notification)))
    .filter((notification) => differences(expected, notification).length === 1)
    .sort((a, b) => distance(a) - distance(b))[0];
}

function differences(
  expected: ExpectedNotification,
  notification: SentNotification,
): readonly string[] {
  const { at, firing, reason, resolved } = expected;
  const lateMs = notification.atMs - at.to;
  const earlyMs = at.from - notification.atMs;
  return [
    ...(lateMs > 0 ? [`${durationText(lateMs)} too late`] : []),
    ...(earlyMs > 0 ? [`${durationText(earlyMs)} too early`] : []),
    ...(reason === null || reason === notification.reason ? [] : ['another reason']),
    ...(firing === null || matchExactly(firing, notification.firing) ? [] : ['other alerts fire']),
    ...(resolved === null || matchExactly(resolved, notification.resolved)
      ? []
      : ['other alerts are resolved']),
  ];
}

function compareNone(expected: ExpectedNotification, run: Run): readonly Comparison[] {
  const text = `none: ${expectedText(expected)}`;
  const found = notificationsTo(run, expected.to).filter(
    (notification) => differences(expected, notification).length === 0,
  );
  if (found.length === 0) return [{ expected: text, actual: '', problem: '' }];
  return found.map((notification) => {
    return { expected: text, actual: notificationText(notification), problem: 'not allowed' };
  });
}

function compareWithheld(expected: ExpectedWithholding, run: Run): Comparison {
  const { alerts, at, by, to } = expected;
  const standing = decisionsInForce(run, expected);
  const found = standing.find((decision) => isWithheldBy(decision, expected));
  const text = [
    'withheld:',
    to ?? 'anybody',
    ...(by === null ? [] : [`by ${by}`]),
    ...(alerts === null ? [] : [alerts.map((each) => each.text).join(', ')]),
    ...(at === ALWAYS ? [] : [`at ${timeRangeText(at)}`]),
  ].join(' ');
  const shown = found ?? standing.at(-1);
  const actual = shown === undefined ? '' : decisionText(shown);
  const problem = found !== undefined ? '' : shown === undefined ? 'nothing was decided' : 'not so';
  return { expected: text, actual, problem };
}

/**
 * Returns the decisions that hold at some time of the expected range. These were made within the range, or were the
 * latest before it.
 */
function decisionsInForce(
  { decisions }: Run,
  { at, to }: ExpectedWithholding,
): readonly Decision[] {
  const before = new Map<string, Decision>();
  const within: Decision[] = [];
  for (const decision of decisions) {
    const { atMs, group, integration, receiver } = decision;
    if (to !== null && to !== receiver && to !== integration) continue;
    if (atMs < at.from) before.set(`${integration} ${group}`, decision);
    else if (isIn(at, atMs)) within.push(decision);
  }
  return [...before.values(), ...within];
}

function isWithheldBy(decision: Decision, { alerts, by }: ExpectedWithholding): boolean {
  const isOfCause = (text: string): boolean => by === null || causeFrom(text)?.kind === by;
  const muted = decision.muted.filter(({ causes }) => causes.some(isOfCause));
  const isNamed =
    alerts === null ||
    eachMatchesSome(
      alerts,
      muted.map(({ labels }) => labels),
    );
  if (muted.length > 0 && isNamed) return true;
  const isAbout = alerts === null || eachMatchesSome(alerts, decision.firing);
  return !decision.notify && isAbout && decision.reason === by;
}

/** Formats an expectation, such as `1m12s..1m15s db-pager first notification firing DiskLow`. */
function expectedText({ at, firing, reason, resolved, to }: ExpectedNotification): string {
  const named = (all: ExpectedNotification['firing']): string =>
    (all ?? []).map(({ text }) => text).join(', ');
  return [
    ...(at === ALWAYS ? [] : [timeRangeText(at)]),
    to ?? 'anybody',
    ...(reason === null ? [] : [reason]),
    ...(firing === null ? [] : [`firing ${named(firing) || 'none'}`]),
    ...(resolved === null ? [] : [`resolved ${named(resolved) || 'none'}`]),
  ].join(' ');
}

function notificationText({ atMs, firing, reason, receiver, resolved }: SentNotification): string {
  return [
    durationText(atMs),
    receiver,
    reason,
    ...(firing.length === 0 ? [] : [`firing ${alertsText(firing)}`]),
    ...(resolved.length === 0 ? [] : [`resolved ${alertsText(resolved)}`]),
  ].join(' ');
}

/** Formats a decision, such as `1m12s every alert is muted: inhibited by DatacenterDown`. */
function decisionText({ atMs, mutedBy, reason }: Decision): string {
  return `${durationText(atMs)} ${reason}${mutedBy.length === 0 ? '' : `: ${mutedBy.join(', ')}`}`;
}
