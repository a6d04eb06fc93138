/** Explains in a sentence why an expected notification was not sent during a test. */

import { durationText } from '#base/lib/time/durations.ts';
import { fingerprint, type Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { explainedChecks } from '#service/queries/explain/explained-checks.ts';
import { blockerText, deliveryBlocker, type Blocker } from '#service/queries/why-not/blocker.ts';
import { firstBlocker } from '#service/queries/why-not/first-blocker.ts';
import { receiverOf } from '#service/queries/wording/names.ts';
import type { State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { alertsText, isNamed } from './alert-patterns.ts';
import type { ExpectedNotification, PipelineTest } from './pipeline-test.ts';
import type { Run } from './run-test.ts';

/** How many of the latest firings of the expected alerts are examined. Examining one may read a whole group. */
const FIRINGS_MAX = 100;

export function whyNotNotified(
  { firing, to }: ExpectedNotification,
  { run, test }: { readonly test: PipelineTest; readonly run: Run },
): string {
  const time = (at: number): string => durationText(at - test.startAt);
  const isMeant = (labels: Labels): boolean => firing === null || isNamed(firing, labels);
  const isReceiver = run.end.state.config?.command.config.receivers.some(({ name }) => name === to);
  const target =
    to === null || isReceiver === true
      ? { receiver: to, integration: null }
      : { receiver: receiverOf(to), integration: to };
  const blockerOf = (labels: Labels, state = run.end.state): Blocker => {
    const alerts = [{ fingerprint: fingerprint(labels), labels, resolved: false }];
    const view = { state, seriesId: (name: string) => run.end.seriesId(name) };
    return firstBlocker(view, { ...target, alerts }).blocker;
  };

  const undelivered = run.undelivered.find(
    ({ integration, receiver }) => to === null || to === receiver || to === integration,
  );
  if (undelivered !== undefined) return blockerText(deliveryBlocker(undelivered), { time });
  const [fired] = run.fired
    .filter(({ labels }) => isMeant(labels))
    .slice(-FIRINGS_MAX)
    .map((each) => ({ ...each, blocker: blockerOf(each.labels, each.ended?.before) }))
    .sort((a, b) => rankOf(a.blocker) - rankOf(b.blocker));
  if (fired !== undefined) {
    const { atMs, blocker, ended, labels } = fired;
    const until = ended === null ? '' : ` until ${durationText(ended.atMs)}`;
    return `${alertsText([labels])} fired from ${durationText(atMs)}${until}; ${blockerText(blocker, { time })}`;
  }
  const pending = run.pending.find(isMeant);
  if (pending !== undefined) {
    return `at the end, ${blockerText(blockerOf(pending), { alert: alertsText([pending]), time })}`;
  }
  const others = run.fired.map(({ labels }) => labels);
  const what =
    others.length === 0 ? 'no alert fired' : `it did not fire; fired: ${alertsText(others)}`;
  const seen = seenAtEnd(firing?.[0]?.matchers ?? [], run.end.state, test.startAt + test.endMs);
  return seen === null ? what : `${what}; at the end: ${seen}`;
}

/**
 * Describes the values that the expression check of an expected alert sees at the end. Returns null if the alert has no
 * expression check.
 */
function seenAtEnd(matchers: readonly Matcher[], state: State, at: number): string | null {
  const [check] = runToCompletion(explainedChecks(state, matchers, at)).checks;
  const all = state.config?.command.config.expressionChecks ?? [];
  if (check === undefined || !all.some(({ name }) => name === check.name)) return null;
  const [instance] = check.instances;
  if (instance === undefined || check.status.unmatched !== undefined) return check.text;
  return instance.name === '' ? instance.text : `${instance.name}: ${instance.text}`;
}

/**
 * Ranks blockers so that the most informative sorts first. An alert that was notified explains least, and an alert that
 * is routed elsewhere only a little more.
 */
function rankOf({ kind }: Blocker): number {
  return ['no route', 'notified'].indexOf(kind);
}
