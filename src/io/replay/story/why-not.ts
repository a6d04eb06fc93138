/**
 * Explains why a receiver was not notified of an alert during a range of the log.
 *
 * If the alert still fires in a group of that receiver, `groupBlocker` gives the answer, as it does for the API. The
 * history adds what a state does not have: earlier notifications and attempts, resolved alerts, and unknown parts of
 * the log.
 */

import { causeText } from '#commands/notifications/causes.ts';
import type { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { Story } from '#service/api/stories.ts';
import {
  blockerText,
  mutedBlocker,
  shortBlockerText,
  stageOf,
  type Blocker,
  type Failures,
} from '#service/queries/why-not/blocker.ts';
import { groupBlocker } from '#service/queries/why-not/first-blocker.ts';
import type { Replacement } from '#service/queries/why-not/replacement.ts';
import { yieldedBlocker } from '#service/queries/why-not/unreached.ts';
import { alertsText, integrationName, receiverOf } from '#service/queries/wording/names.ts';
import { breachText } from '#service/queries/wording/waiting.ts';
import type { AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { EscalationTrail } from './escalation-trail.ts';
import type { Line } from './story-lines.ts';

/** The state at the end of a range, and what mutes alerts in that state. */
export interface RangeEnd {
  readonly state: AlertingState;
  readonly now: number;
  readonly suppressions: Suppressions;
}

interface AlertHistory extends Replacement {
  readonly fingerprint: string;
  readonly end: RangeEnd | null;
  readonly isFiring: boolean;
  readonly breach: Story['breach'];
  readonly receivers: readonly string[];
  readonly trail: EscalationTrail;
  readonly resolvedAt: number | null;
  /** When the receiver was notified of the alert before the range; undefined if it was not. */
  readonly notifiedAt: number | undefined;
}

const ONLY_LONE: Blocker = {
  kind: 'no leader',
  text: 'the alert fired only on a member without a majority, which recorded no page to this receiver',
};

export function whyNot(
  receiver: string,
  lines: readonly Line[],
  history: AlertHistory,
): Omit<NonNullable<Story['whyNot']>, 'receiver'> {
  const blocker = blockerIn(receiver, lines, history);
  return {
    stage: stageOf(blocker),
    kind: blocker.kind,
    ...(blocker.kind === 'not reached' && blocker.awaitsStep && { awaitsStep: true }),
    text: blockerText(blocker),
    shortText: shortBlockerText(blocker),
  };
}

function blockerIn(receiver: string, lines: readonly Line[], history: AlertHistory): Blocker {
  const { breach, isFiring, notifiedAt, receivers, resolvedAt, trail } = history;
  const own = lines.filter(
    (line) => line.receiver === receiver || line.receiver.startsWith(`${receiver}/`),
  );
  // A page answers the question better than an earlier quiet message does.
  const notified = (own.find(isPage) ?? own.find(({ what }) => what === 'notified'))?.blocker;
  if (notified !== undefined) return notified;
  const unknown = lines.find(({ what }) => what === 'not known');
  if (unknown !== undefined)
    return {
      kind: 'not known',
      text: `whether the receiver was notified is not known: ${unknown.text}`,
    };
  if (notifiedAt !== undefined) return { kind: 'notified', at: notifiedAt, isBeforeRange: true };
  // A member without a majority has seen the alert fire, even if the cluster has not.
  if (!isFiring && lines.some(({ sentAloneBy }) => sentAloneBy))
    return own.findLast(({ sentAloneBy }) => sentAloneBy)?.blocker ?? ONLY_LONE;
  if (!isFiring) return breachBlocker(breach);
  const isRouted = receivers.some((name) => receiver === name || receiver.startsWith(`${name}/`));
  trail.observe(history.end?.state ?? null, history.fingerprint);
  const unreached = isRouted ? null : trail.blocker(receiver, resolvedAt !== null);
  const known = presentBlocker(receiver, own, history) ?? pastBlocker(own, resolvedAt, isRouted);
  if (known !== undefined && known.kind !== 'group wait') return known;
  const yielded = isRouted ? null : yieldedIn(history, receiver);
  if (yielded !== null) return yielded;
  if (!isRouted && unreached === null) return { kind: 'no route', receivers };
  const isAwaited =
    unreached?.kind === 'group wait' || (unreached?.kind === 'not reached' && unreached.awaitsStep);
  const muted = isAwaited ? presentMuting(history) : undefined;
  if (muted !== undefined) return muted;
  // Muting and "nobody is on call" are recorded for the group and not for each person, so search the lines of all
  // receivers. The escalation of a group may run for its other alerts, while nobody hears of this alert.
  const isStopped = trail.isIdle || !lines.some(({ what }) => what === 'notified');
  const held =
    unreached !== null && isStopped ? lines.findLast(stopsEscalation)?.blocker : undefined;
  if (held !== undefined) return held;
  if (history.replacedBy !== undefined)
    return {
      kind: 'replaced',
      hasRisen: history.hasRisen,
      successors: alertsText(history.replacedBy, history.end?.state ?? null),
    };
  if (unreached !== null && unreached.kind !== 'group wait') return unreached;
  const leaderless = lines.findLast(({ what }) => what === 'no leader');
  return leaderless === undefined
    ? (known ?? { kind: 'group wait' })
    : { kind: 'no leader', text: leaderless.text };
}

/** Returns the blocker if, at the end of the range, only a subscription that yields the alert leads to the receiver. */
function yieldedIn({ end, fingerprint, receivers }: AlertHistory, asked: string): Blocker | null {
  const config = end?.state.config;
  const alert = end && get(end.state.alerts, fingerprint);
  if (!config || !alert) return null;
  return yieldedBlocker(
    config.command.config,
    alert,
    receivers,
    asked.replace(/\/\w+\[\d+\]$/, ''),
  );
}

/**
 * Returns the blocker in the state at the end of the range. Returns undefined unless the alert then fires in a group of
 * the receiver.
 */
function presentBlocker(
  asked: string,
  own: readonly Line[],
  { end, fingerprint }: AlertHistory,
): Blocker | undefined {
  const alert = end === null ? undefined : get(end.state.alerts, fingerprint);
  if (end === null || alert?.resolved !== false) return undefined;
  const { state, suppressions } = end;
  const group = alert.groups
    .flatMap((key) => get(state.groups, key) ?? [])
    .find(({ receiver }) => receiver === asked || receiver === receiverOf(asked));
  if (group === undefined) return undefined;
  const integration = asked === group.receiver ? null : asked;
  const blocker = groupBlocker(state, group, { fingerprint, resolved: false }, integration, {
    causes: suppressions.inRoute(fingerprint, alert.labels, group.route).map(causeText),
    failuresOf: (key) =>
      failuresIn(own.filter(({ receiver }) => receiver === integrationName(key, state))),
  });
  // The journal records no routine ticks in a group's row, so the row's next tick may have passed.
  const hasPassed = 'decidesAt' in blocker && (blocker.decidesAt ?? Infinity) < end.now;
  if (hasPassed && blocker.kind === 'withheld') return { kind: 'withheld', reason: blocker.reason };
  return hasPassed ? { kind: 'group wait' } : blocker;
}

/** Returns the blocker if the alert is muted in all its groups at the end of the range. No step will then page anybody for it. */
function presentMuting({ end, fingerprint }: AlertHistory): Blocker | undefined {
  const alert = end && get(end.state.alerts, fingerprint);
  if (end === null || alert?.resolved !== false) return undefined;
  const routes = alert.groups.flatMap((key) => get(end.state.groups, key)?.route ?? []);
  const causes = end.suppressions.inAllOf(fingerprint, alert.labels, routes).map(causeText);
  return causes.length === 0 ? undefined : mutedBlocker(causes, end.state);
}

/** Returns the last blocker from the time when the alert was firing, or else the first blocker after it resolved. */
function pastBlocker(
  own: readonly Line[],
  resolvedAt: number | null,
  isRouted: boolean,
): Blocker | undefined {
  const blocked = own.filter(({ blocker }) => blocker !== undefined);
  const whileFiring = blocked.filter(({ at }) => at <= (resolvedAt ?? Infinity));
  const last =
    whileFiring.findLast(({ what }) => what !== 'given up' && what !== 'owed') ??
    whileFiring[0] ??
    // A reload may route a resolved alert to the receiver. If no route led there while the alert fired, the missing
    // route is the answer.
    (isRouted ? blocked[0] : undefined);
  return last?.blocker !== undefined && 'tries' in last.blocker ? failuresIn(own) : last?.blocker;
}

/** Adds up the failed attempts in these lines. The result has the receiver's answer to the last attempt. */
function failuresIn(lines: readonly Line[]): Failures | undefined {
  let all: Failures | undefined;
  for (const { blocker, times } of lines.toSorted((a, b) => a.untilIndex - b.untilIndex)) {
    if (blocker !== undefined && 'tries' in blocker)
      all = { ...blocker, tries: (all?.tries ?? 0) + times };
  }
  return all;
}

/** Whether the line reports the delivery of a message that is not quiet, and is about the firing alert. */
function isPage({ blocker }: Line): boolean {
  return blocker?.kind === 'notified' && blocker.isQuiet !== true && blocker.isEnding !== true;
}

function stopsEscalation({ blocker }: Line): boolean {
  return (
    blocker?.kind === 'muted' ||
    (blocker?.kind === 'withheld' && blocker.reason === 'nobody is on call')
  );
}

function breachBlocker(breach: Story['breach']): Blocker {
  if (breach === null) return { kind: 'not firing' };
  if (breach.state === 'ended') return { kind: 'breach ended', text: breachText(breach) };
  const { firesAt, limit, state, waitsFor } = breach;
  if (state === 'deferred') return { kind: 'deferred', limit };
  return { kind: 'pending', firesAt: firesAt === null ? null : Date.parse(firesAt), waitsFor };
}
