/** Why a receiver was not notified during a test: the first stage of the pipeline that stopped it, as a sentence. */

import { causeFrom, causeWords } from '../../commands/causes.ts';
import { fingerprint, type Labels } from '../../commands/labels.ts';
import { durationText } from '../lib/time/durations.ts';
import { alertsText, isNamed } from './alert-patterns.ts';
import { matchersText } from './matchers-text.ts';
import type { ExpectedNotification, PipelineTest } from './pipeline-test.ts';
import type { Decision, Run } from './play.ts';

interface Played {
  readonly test: PipelineTest;
  readonly run: Run;
}

export function whyNotNotified(notification: ExpectedNotification, played: Played): string {
  const { run } = played;
  const isMeant = (labels: Labels): boolean =>
    notification.firing === null || isNamed(notification.firing, labels);
  const isTo = ({ integration, receiver }: Pick<Decision, 'integration' | 'receiver'>): boolean =>
    notification.to === null || notification.to === receiver || notification.to === integration;

  const undelivered = run.undelivered.find(isTo);
  if (undelivered !== undefined) {
    const { decidedAtMs, lastResult, tries } = undelivered;
    const what = tries === 0 ? 'not sent yet' : `${tries} tries failed: ${lastResult}`;
    return `decided at ${durationText(decidedAtMs)}, ${what}`;
  }
  const withheld = run.decisions.findLast((decision) => {
    const alerts = [...decision.firing, ...decision.muted.map(({ labels }) => labels)];
    return !decision.notify && isTo(decision) && alerts.some(isMeant);
  });
  if (withheld !== undefined) return withholdingText(withheld, played);
  const fired = run.fired.filter(({ labels }) => isMeant(labels));
  const [first] = fired;
  if (first !== undefined) return whereItWent(first, run);
  const pending = run.pending.find(({ labels }) => isMeant(labels));
  if (pending !== undefined) {
    const { atMs, firesAtMs, labels } = pending;
    const since = `${alertsText([labels])} is in breach since ${durationText(atMs)}`;
    if (firesAtMs === Infinity) return `${since}, and max_alerts leaves no room for its alert`;
    return `${since} and would fire at ${durationText(firesAtMs)}, after the end of the test`;
  }
  const others = run.fired.map(({ labels }) => labels);
  return others.length === 0 ? 'no alert fired' : `it did not fire; fired: ${alertsText(others)}`;
}

function whereItWent({ atMs, labels }: Run['fired'][number], { decisions }: Run): string {
  const key = fingerprint(labels);
  const takers = decisions
    .filter(({ firing, muted }) =>
      [...firing, ...muted.map((each) => each.labels)].some((each) => fingerprint(each) === key),
    )
    .map(({ receiver }) => receiver);
  const fired = `${alertsText([labels])} fired at ${durationText(atMs)}`;
  if (takers.length === 0) return `${fired}, and its group was not decided by the end of the test`;
  return `${fired} and went to ${[...new Set(takers)].join(', ')}`;
}

/**
 * The decisions, and the reasons for muted alerts: `1m12s every alert is muted: silence team="ops"
 * by ann`.
 */
export function withholdingText(decision: Decision, played: Played): string {
  const { atMs, muted, reason } = decision;
  const causes = new Set(muted.flatMap((each) => each.causes));
  const words = [...causes].map((cause) => causeInWords(cause, played));
  const why = words.length === 0 ? '' : `: ${words.join(', ')}`;
  return `${durationText(atMs)} ${reason}${why}`;
}

/** A cause with its subject in the syntax of tests. */
function causeInWords(text: string, { run, test }: Played): string {
  const cause = causeFrom(text);
  if (cause === null) return text;
  if (cause.kind === 'inhibition') {
    const source = run.fired.find(({ labels }) => fingerprint(labels) === cause.subject);
    if (source !== undefined) return `inhibited by ${alertsText([source.labels])}`;
  }
  if (cause.kind === 'silence') {
    const action = test.people[Number(cause.subject.replace('silence-', '')) - 1];
    if (action?.kind === 'silence')
      return `silence ${matchersText(action.matchers)} by ${action.by}`;
  }
  return causeWords(cause);
}
