/** What the why panel says of one group: its heading, and its notifications without repetition. */

import type {
  ExplainedAlert,
  ExplainedGroup,
  NotificationAnswer,
} from '../../../../api/notifications.ts';

export type Verdict =
  | 'silenced'
  | 'inhibited'
  | 'muted'
  | 'no integration'
  | 'notified'
  | 'notified in part'
  | 'not delivered'
  | 'refused'
  | 'held'
  | 'waiting';

/** Routes with the same matchers give their groups the same text. */
export function isOfGroup(notification: NotificationAnswer, of: ExplainedGroup): boolean {
  const { group, integration, onCall, receiver } = notification;
  const isOwn = receiver === of.receiver || of.further?.includes(integration) === true;
  // A digest is about several groups.
  if (onCall?.digest !== undefined) return isOwn;
  const isByStep = of.policy !== undefined && onCall?.escalation === of.policy;
  return group === of.group && (isOwn || isByStep || onCall?.fallbackFor !== undefined);
}

/** What holds for this alert now; the group may owe notifications that are about others. */
export function verdictOf(alert: ExplainedAlert, group: ExplainedGroup): Verdict {
  if (alert.silencedBy.length > 0) return 'silenced';
  if (alert.inhibitedBy.length > 0) return 'inhibited';
  if (group.mutedBy.length > 0) return 'muted';
  if (group.integrations.length === 0) return 'no integration';
  const own = alert.notifications.filter(
    (each) => isOfGroup(each, group) && each.firing.includes(alert.fingerprint),
  );
  const states = group.integrations.map((key) => {
    if (group.told.some(({ asFiring, integration }) => integration === key && asFiring)) {
      return 'delivered';
    }
    // Those before the start are about an earlier firing, unless they are still under way.
    return own.findLast(
      ({ decidedAt, integration, status }) =>
        integration === key &&
        status !== 'replaced' &&
        (status === 'owed' || status === 'trying' || (decidedAt ?? '') >= (alert.startsAt ?? '')),
    )?.status;
  });
  if (states.every((state) => state === 'delivered')) return 'notified';
  if (states.includes('delivered')) return 'notified in part';
  if (states.includes('owed') || states.includes('trying')) return 'not delivered';
  if (states.includes('rejected')) return 'refused';
  const isHeld = group.last?.verdicts.some(({ reason }) => reason === 'held for the digest');
  return isHeld ? 'held' : 'waiting';
}

/** Notifications to one integration that follow each other and fared alike. */
export interface Run {
  readonly first: NotificationAnswer;
  readonly last: NotificationAnswer;
  readonly count: number;
  readonly tries: number;
  readonly isUncertain: boolean;
  /** The newest answer, which a notification that was just decided does not have yet. */
  readonly lastResult: string;
}

/** Takes and returns the oldest decision first. */
export function runsOf(notifications: readonly NotificationAnswer[]): readonly Run[] {
  const runs: Run[] = [];
  const open = new Map<string, number>();
  for (const each of notifications) {
    const { integration, lastResult, tries, uncertain } = each;
    const place = open.get(integration) ?? runs.length;
    const run = runs[place];
    if (run === undefined || kindOf(run.last) !== kindOf(each)) {
      open.set(integration, runs.length);
      runs.push({ first: each, last: each, count: 1, tries, isUncertain: uncertain, lastResult });
      continue;
    }
    runs[place] = {
      first: run.first,
      last: each,
      count: run.count + 1,
      tries: run.tries + tries,
      isUncertain: run.isUncertain || uncertain,
      lastResult: lastResult === '' ? run.lastResult : lastResult,
    };
  }
  return runs;
}

function kindOf({ onCall, reason, status }: NotificationAnswer): string {
  return status === 'delivered' ? `${reason} ${onCall?.step}` : 'undelivered';
}
