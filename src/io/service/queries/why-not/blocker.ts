/**
 * Defines `Blocker`, the reason why a receiver is not notified of an alert, with its stage and its text. It is the
 * answer of `explain --why-not`, the API, `tocsin test` and what-if.
 *
 * For each new kind of blocker, the compiler requires a row in {@link STAGES} and a text.
 */

import { counted } from '#base/lib/text/counted.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { subscriptionOfReceiver } from '#commands/config/subscriptions.ts';
import { matcherText } from '#commands/matchers.ts';
import { causeFrom } from '#commands/notifications/causes.ts';
import type { Reason } from '#commands/notifications/decisions.ts';
import { UNDELIVERED_DETAIL } from '#commands/notifications/delivery.ts';
import { isWaitingForBundle } from '#fold/alerting/bundles/bundles.ts';
import { REASSIGNED_RECEIVER } from '#state/match/page-routes.ts';
import type { AlertingState, LastNotified, Notification } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { AlertLimit } from '#state/transitions.ts';
import type { WaitsFor } from '../../api/stories.ts';
import { causeName, mutedPhrase, readableReason } from '../wording/names.ts';
import { waitingText } from '../wording/waiting.ts';

/**
 * The kinds are listed in the order of the pipeline, from the reading to the receiver. Times are epoch milliseconds.
 */
export type Blocker =
  | { readonly kind: 'not firing' }
  /** `firesAt` is null if the time at which the alert fires depends on further readings. */
  | {
      readonly kind: 'pending';
      readonly firesAt: number | null;
      readonly waitsFor?: WaitsFor | undefined;
    }
  /**
   * The alert waits for capacity. `limit` is null if capacity is available again and the alert only waits for its turn.
   */
  | { readonly kind: 'deferred'; readonly limit: AlertLimit | null }
  | { readonly kind: 'resolved'; readonly at: number }
  /** An edit or a rise of the severity ended the alert. The alerts named in `successors` now report the same problem. */
  | { readonly kind: 'replaced'; readonly successors: string; readonly hasRisen?: true | undefined }
  /** The query asks about a resolved notification, but the alert has not resolved. */
  | { readonly kind: 'still firing' }
  /**
   * The check fires with other labels than the query expects. `labels` lists the differing labels, such as `team="db"`.
   */
  | { readonly kind: 'other labels'; readonly labels: Names; readonly receivers: Names }
  | { readonly kind: 'no route'; readonly receivers: Names }
  | { readonly kind: 'no integrations'; readonly receiver: string }
  | { readonly kind: 'muted'; readonly causes: Names }
  | { readonly kind: 'withheld'; readonly reason: string; readonly decidesAt?: number }
  /**
   * Only an escalation step or a fallback leads to the receiver. If `decidesAt` is set, `why` ends with the event that
   * is due at that time.
   */
  | {
      readonly kind: 'not reached';
      readonly receiver: string;
      readonly why: string;
      /** Present if the step or round that may notify the receiver has not come. */
      readonly awaitsStep?: true;
      readonly decidesAt?: number;
    }
  | {
      readonly kind: 'notified';
      readonly at: number;
      /** The log entry and the reason of the notification, in words. */
      readonly detail?: string;
      readonly isBeforeRange?: true;
      readonly isQuiet?: boolean;
      /** Whether the notification reported the end of the alert. */
      readonly isEnding?: boolean;
    }
  | { readonly kind: 'group wait'; readonly decidesAt?: number }
  /** `waitsUntil` is present if the notification waits for a bundle. */
  | {
      readonly kind: 'queued';
      readonly decidedAt: number;
      readonly waitsUntil?: number | undefined;
    }
  /** A service accepted the notification at `at`, but has not reported that it reached a person. */
  | { readonly kind: 'unconfirmed'; readonly at: number }
  | {
      /** A `failed` notification is retried. A `refused` notification is not tried again until the next decision. */
      readonly kind: 'failed' | 'refused';
      readonly decidedAt?: number;
      readonly tries: number;
      readonly lastResult: string;
    }
  /** Only the history of an alert can show these kinds. `text` comes from a line of that history. */
  | {
      readonly kind: 'breach ended' | 'given up' | 'no leader' | 'not known';
      readonly text: string;
    };

/** A blocker that counts the failed attempts to deliver an alert to one receiver. */
export type Failures = Extract<Blocker, { readonly tries: number }>;

type Names = readonly string[];

/**
 * The value of `stage` for each kind of blocker, in the JSON of `explain` and of what-if. {@link stageOf} has the
 * exceptions.
 */
export const STAGES = {
  'not firing': { explain: 'not firing', whatIf: 'check' },
  pending: { explain: 'not firing', whatIf: 'check' },
  deferred: { explain: 'not firing', whatIf: 'check' },
  'breach ended': { explain: 'not firing', whatIf: 'check' },
  resolved: { explain: 'not firing', whatIf: 'check' },
  replaced: { explain: 'not firing', whatIf: 'check' },
  'still firing': { explain: 'waiting', whatIf: 'check' },
  'other labels': { explain: 'not firing', whatIf: 'check' },
  'no route': { explain: 'no route', whatIf: 'route' },
  'no integrations': { explain: 'receiver', whatIf: 'route' },
  muted: { explain: 'muted', whatIf: 'mute' },
  withheld: { explain: 'waiting', whatIf: 'group' },
  'not reached': { explain: 'escalation', whatIf: 'group' },
  notified: { explain: 'notified', whatIf: 'group' },
  'group wait': { explain: 'waiting', whatIf: 'group' },
  'no leader': { explain: 'no leader', whatIf: 'group' },
  'not known': { explain: 'not known', whatIf: 'group' },
  queued: { explain: 'waiting', whatIf: 'receiver' },
  unconfirmed: { explain: 'receiver', whatIf: 'receiver' },
  failed: { explain: 'receiver', whatIf: 'receiver' },
  refused: { explain: 'receiver', whatIf: 'receiver' },
  'given up': { explain: 'given up', whatIf: 'receiver' },
} as const satisfies Record<Blocker['kind'], { explain: string; whatIf: string }>;

/** The reasons to withhold whose stage is not `waiting`. */
const WITHHELD_STAGES: Readonly<Record<string, 'escalation' | 'receiver'>> = {
  'every alert is acknowledged': 'escalation',
  'nobody is on call': 'escalation',
  'this build has no such integration': 'receiver',
};

/**
 * Returns the `stage` of a blocker for `explain`. Only a silence, an inhibition or a time interval has the stage
 * `muted`.
 */
export function stageOf(blocker: Blocker): (typeof STAGES)[Blocker['kind']]['explain'] {
  const ofReason = blocker.kind === 'withheld' ? WITHHELD_STAGES[blocker.reason] : undefined;
  return ofReason ?? STAGES[blocker.kind].explain;
}

interface Wording {
  /** The name of the alert. Pass it if the reader would not know which alert is meant. */
  readonly alert?: string;
  readonly time?: (at: number) => string;
}

export function blockerText(blocker: Blocker, { alert, time = timeText }: Wording = {}): string {
  const subject = alert ?? 'the alert';
  const is = alert === undefined ? '' : `${alert} is `;
  switch (blocker.kind) {
    case 'not firing':
      return `${subject} does not fire`;
    case 'pending': {
      const { firesAt, waitsFor } = blocker;
      return is + waitingText(firesAt === null ? null : time(firesAt), null, waitsFor);
    }
    case 'deferred':
      return is + waitingText(null, blocker.limit);
    case 'resolved':
      return `${subject} was resolved at ${time(blocker.at)}`;
    case 'replaced':
      return `${blocker.hasRisen ? 'a rise of its severity' : 'an edit'} has replaced ${subject} by ${blocker.successors}`;
    case 'still firing':
      return `${subject} still fires`;
    case 'other labels': {
      const labels = blocker.labels.join(', ') || 'fewer labels';
      return `${subject} fires with ${labels}, and goes to ${blocker.receivers.join(', ') || 'nobody'}`;
    }
    case 'no route':
      return `no route leads there: ${subject} goes to ${blocker.receivers.join(', ') || 'nobody'}`;
    case 'no integrations':
      return `${blocker.receiver} has no channels`;
    case 'muted':
      return `${subject} is ${mutedPhrase(blocker.causes)}`;
    case 'withheld':
      return `not sent: ${readableReason(blocker.reason)}`;
    case 'not reached':
      return `${blocker.receiver} was not reached: ${shortBlockerText(blocker, time)}`;
    case 'notified':
      return `the receiver was ${notifiedText(blocker, time)}${blocker.detail === undefined ? '' : `, ${blocker.detail}`}`;
    case 'group wait':
      return blocker.decidesAt === undefined
        ? `${subject} waits for group_wait or for the next tick of its group`
        : `${subject} waits for the next tick of its group at ${time(blocker.decidesAt)}`;
    case 'queued':
      return blocker.waitsUntil === undefined
        ? `decided at ${time(blocker.decidedAt)}, not delivered yet`
        : `decided at ${time(blocker.decidedAt)}, and waits for a bundle until ${time(blocker.waitsUntil)}`;
    case 'unconfirmed':
      return `tried at ${time(blocker.at)}: the service has accepted the message, and its delivery is unconfirmed`;
    case 'refused':
    case 'failed': {
      const { decidedAt, lastResult, tries } = blocker;
      const decided = decidedAt === undefined ? '' : `decided at ${time(decidedAt)}, `;
      return `${decided}${counted(tries, 'attempt')} failed: ${lastResult}`;
    }
    case 'breach ended':
    case 'given up':
    case 'no leader':
    case 'not known':
      return blocker.text;
  }
}

/**
 * Returns the text of a blocker for the web interface, which shows no ids and no terms of the configuration file. The
 * text follows "was not notified: ". For the kind `notified`, it follows "was".
 */
export function shortBlockerText(blocker: Blocker, time = timeText): string {
  const at =
    'decidesAt' in blocker && blocker.decidesAt !== undefined
      ? ` at ${time(blocker.decidesAt)}`
      : '';
  switch (blocker.kind) {
    case 'no route':
      return `no route of this alert leads there; the alert goes to ${blocker.receivers.map(receiverText).join(', ') || 'nobody'}`;
    case 'no integrations':
      return `${receiverText(blocker.receiver)} has no channel`;
    case 'muted':
      return `the alert is ${mutedPhrase(blocker.causes.map(withoutSilenceId))}`;
    case 'withheld':
      return readableReason(blocker.reason);
    case 'not reached':
      return blocker.why + at;
    case 'notified':
      return notifiedText(blocker, time);
    case 'group wait':
      return `the alert waits for the next message of its group${at}`;
    default:
      return blockerText(blocker, { time });
  }
}

function notifiedText(
  { at, isBeforeRange, isQuiet }: Extract<Blocker, { readonly kind: 'notified' }>,
  time: (at: number) => string,
): string {
  const how = isQuiet === true ? ' by a quiet message, which pages nobody' : '';
  return `notified at ${time(at)}${how}${isBeforeRange ? ', before the range' : ''}`;
}

function receiverText(name: string): string {
  if (name === REASSIGNED_RECEIVER) return 'a reassignment';
  const subscription = subscriptionOfReceiver(name);
  return subscription === undefined ? name : `the subscription ${subscription}`;
}

/** Removes the id from a result of {@link causeText}. */
function withoutSilenceId(cause: string): string {
  return cause.replace(/^silence [0-9a-f-]{36}/, 'silence');
}

/** Returns the time at which a blocker may lift by itself, or undefined if waiting does not lift it. */
export function waitsUntil(blocker: Blocker | undefined): number | undefined {
  if (blocker?.kind === 'pending') return blocker.firesAt ?? undefined;
  return blocker !== undefined && 'decidesAt' in blocker ? blocker.decidesAt : undefined;
}

type DecisionReason = Reason | 'the receiver has no integrations';

/** The reasons to withhold that come from on-call features: acknowledgements, schedules and digests. */
export const ON_CALL_REASONS: readonly DecisionReason[] = [
  'every alert is acknowledged',
  'nobody is on call',
  'held for the digest',
];

/** The reasons to withhold that explain a missing notification. The other reasons only say that nothing is new. */
export const BLOCKING_REASONS: ReadonlySet<DecisionReason> = new Set<DecisionReason>([
  'resolved before anyone was told',
  'this build has no such integration',
  'the receiver has no integrations',
  'every alert is stale or acknowledged',
  ...ON_CALL_REASONS,
]);

/** Returns the blocker for a decision that has one of the {@link BLOCKING_REASONS}. */
export function withheldBlocker(reason: DecisionReason, receiver: string): Blocker {
  return reason === 'the receiver has no integrations'
    ? { kind: 'no integrations', receiver }
    : { kind: 'withheld', reason };
}

/** Returns the blocker for a muted alert. `causes` are in the form that decisions record, such as `silence:ID`. */
export function mutedBlocker(causes: readonly string[], state: AlertingState | null): Blocker {
  return { kind: 'muted', causes: causes.map((cause) => causeText(cause, state)) };
}

/**
 * Describes a cause of muting. Unlike `causeName`, it gives a silence's whole id, and the matchers that show why the
 * silence applies.
 */
export function causeText(recorded: string, state: AlertingState | null): string {
  const cause = causeFrom(recorded);
  const isSilence = cause?.kind === 'silence' && state !== null;
  const silence = isSilence ? get(state.silences, cause.subject) : undefined;
  if (silence === undefined) return causeName(recorded, state);
  const comment = silence.comment === '' ? '' : ` (${silence.comment})`;
  const matchers = silence.matchers.map(matcherText).join(', ');
  return `silence ${cause?.subject} of ${silence.createdBy}${comment} on ${matchers}`;
}

/** Returns the blocker for a notification that is queued or being sent. */
export function deliveryBlocker(row: Notification): Blocker {
  const { decidedAt, lastResult, status, tries } = row;
  if (lastResult === '')
    return {
      kind: 'queued',
      decidedAt,
      ...(isWaitingForBundle(row) && { waitsUntil: row.waitsUntil }),
    };
  return { kind: 'failed', decidedAt, tries: status === 'trying' ? tries - 1 : tries, lastResult };
}

/**
 * Returns the blocker for a notification that a service has accepted but not confirmed, or has reported as undelivered.
 */
export function unconfirmedBlocker(
  state: AlertingState,
  { at, notification, unconfirmed }: LastNotified,
): Blocker {
  if (unconfirmed?.isUndelivered !== true) return { kind: 'unconfirmed', at };
  const lastResult = get(state.notifications, notification)?.lastResult ?? UNDELIVERED_DETAIL;
  return { kind: 'refused', tries: 1, lastResult };
}
