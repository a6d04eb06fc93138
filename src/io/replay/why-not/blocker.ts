/**
 * Why a receiver is not notified of an alert: the typed answer of `explain --why-not`, the API, `tocsin test` and
 * what-if, with its stage and its text.
 *
 * Promise: the compiler requires a row of {@link STAGES} and a text for each kind that is added here.
 */

import { causeFrom } from '../../../commands/causes.ts';
import type { Reason } from '../../../commands/decisions.ts';
import { matcherText } from '../../../commands/matchers.ts';
import type { LastNotified, Notification, State } from '../../../projections/state.ts';
import { UNDELIVERED_DETAIL } from '../../../commands/delivery.ts';
import { get } from '../../../projections/store/table.ts';
import type { AlertLimit } from '../../../projections/transitions.ts';
import type { WaitsFor } from '../../api/stories.ts';
import { counted } from '../../lib/text/counted.ts';
import { timeText } from '../../lib/time/time-text.ts';
import { causeName } from '../story/names.ts';
import { waitingText } from '../story/waiting.ts';

/** In the order of the pipeline, from the reading to the receiver. Times are epoch milliseconds. */
export type Blocker =
  | { readonly kind: 'not firing' }
  /** `firesAt` is null if that depends on further readings. */
  | {
      readonly kind: 'pending';
      readonly firesAt: number | null;
      readonly waitsFor?: WaitsFor | undefined;
    }
  /** `limit` is null when none is reached any more. */
  | { readonly kind: 'deferred'; readonly limit: AlertLimit | null }
  | { readonly kind: 'resolved'; readonly at: number }
  /** An edit has ended it, and its problem goes on in the alerts that `successors` names. */
  | { readonly kind: 'replaced'; readonly successors: string }
  /** The notification in question is about its end. */
  | { readonly kind: 'still firing' }
  /** Its check gives it other labels; `labels` are those that differ, as `team="db"`. */
  | { readonly kind: 'other labels'; readonly labels: Names; readonly receivers: Names }
  | { readonly kind: 'no route'; readonly receivers: Names }
  | { readonly kind: 'no integrations'; readonly receiver: string }
  | { readonly kind: 'muted'; readonly causes: Names }
  | { readonly kind: 'withheld'; readonly reason: string; readonly decidesAt?: number }
  /** Only a step or a deadline leads to the receiver. `why` ends with what is due at `decidesAt`. */
  | {
      readonly kind: 'not reached';
      readonly receiver: string;
      readonly why: string;
      readonly decidesAt?: number;
    }
  | { readonly kind: 'notified'; readonly at: number; readonly detail?: string }
  | { readonly kind: 'group wait'; readonly decidesAt?: number }
  | { readonly kind: 'queued'; readonly decidedAt: number }
  /** A service has accepted the notification at `at`, and has not reported that it reached somebody. */
  | { readonly kind: 'unconfirmed'; readonly at: number }
  | {
      /** After `refused` no further attempt is made until the next decision. */
      readonly kind: 'failed' | 'refused';
      readonly decidedAt?: number;
      readonly tries: number;
      readonly lastResult: string;
    }
  /** Only a history shows these, and its line says why. */
  | {
      readonly kind: 'breach ended' | 'given up' | 'no leader' | 'not known';
      readonly text: string;
    };

/** The attempts at one receiver that did not deliver an alert. */
export type Failures = Extract<Blocker, { readonly tries: number }>;

type Names = readonly string[];

/** The `stage` of each kind in the JSON documents of `explain` and of what-if; see also {@link stageOf}. */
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

/** The stage of a reason to withhold, unless the alert only waits. */
const WITHHELD_STAGES: Readonly<Record<string, 'escalation' | 'receiver'>> = {
  'every alert is acknowledged': 'escalation',
  'nobody is on call': 'escalation',
  'this build has no such integration': 'receiver',
};

/** The `stage` of a blocker for `explain`. Only a silence, an inhibition or a time interval is `muted`. */
export function stageOf(blocker: Blocker): (typeof STAGES)[Blocker['kind']]['explain'] {
  const ofReason = blocker.kind === 'withheld' ? WITHHELD_STAGES[blocker.reason] : undefined;
  return ofReason ?? STAGES[blocker.kind].explain;
}

interface Wording {
  /** The name of the alert, where the reader does not know which one is meant. */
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
      return `an edit has replaced ${subject} by ${blocker.successors}`;
    case 'still firing':
      return `${subject} still fires`;
    case 'other labels': {
      const labels = blocker.labels.join(', ') || 'fewer labels';
      return `${subject} fires with ${labels}, and goes to ${blocker.receivers.join(', ') || 'nobody'}`;
    }
    case 'no route':
      return `no route leads there: ${subject} goes to ${blocker.receivers.join(', ') || 'nobody'}`;
    case 'no integrations':
      return `${blocker.receiver} has no integrations`;
    case 'muted':
      return `withheld: ${blocker.causes.join(', ')}`;
    case 'withheld':
      return `withheld: ${blocker.reason}`;
    case 'not reached': {
      const { decidesAt, receiver, why } = blocker;
      return `${receiver} was not reached: ${why}${decidesAt === undefined ? '' : ` at ${time(decidesAt)}`}`;
    }
    case 'notified':
      return `it was notified at ${time(blocker.at)}${blocker.detail === undefined ? '' : `, ${blocker.detail}`}`;
    case 'group wait':
      return blocker.decidesAt === undefined
        ? 'its group was not decided yet: group_wait, or the next tick'
        : `its group decides at ${time(blocker.decidesAt)}`;
    case 'queued':
      return `decided at ${time(blocker.decidedAt)}, not delivered yet`;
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

/** When time alone may lift a blocker; undefined if it does not. */
export function waitsUntil(blocker: Blocker | undefined): number | undefined {
  if (blocker?.kind === 'pending') return blocker.firesAt ?? undefined;
  return blocker !== undefined && 'decidesAt' in blocker ? blocker.decidesAt : undefined;
}

type DecisionReason = Reason | 'the receiver has no integrations';

/** Reasons to withhold that come from people and promises. */
export const ON_CALL_REASONS: readonly DecisionReason[] = [
  'every alert is acknowledged',
  'nobody is on call',
  'held for the digest',
];

/** Reasons to withhold that say more than that nothing is new. */
export const BLOCKING_REASONS: ReadonlySet<DecisionReason> = new Set<DecisionReason>([
  'resolved before anyone was told',
  'this build has no such integration',
  'the receiver has no integrations',
  'every alert is stale or acknowledged',
  ...ON_CALL_REASONS,
]);

/** For a decision with one of the {@link BLOCKING_REASONS}. */
export function withheldBlocker(reason: DecisionReason, receiver: string): Blocker {
  return reason === 'the receiver has no integrations'
    ? { kind: 'no integrations', receiver }
    : { kind: 'withheld', reason };
}

/** For an alert that a decision has muted; `causes` as it records them, such as `silence:ID`. */
export function mutedBlocker(causes: readonly string[], state: State | null): Blocker {
  return { kind: 'muted', causes: causes.map((cause) => causeText(cause, state)) };
}

/** A cause in words. A silence has its whole id, and its matchers, which say why it applies. */
export function causeText(recorded: string, state: State | null): string {
  const cause = causeFrom(recorded);
  const isSilence = cause?.kind === 'silence' && state !== null;
  const silence = isSilence ? get(state.silences, cause.subject) : undefined;
  if (silence === undefined) return causeName(recorded, state);
  const comment = silence.comment === '' ? '' : ` (${silence.comment})`;
  const matchers = silence.matchers.map(matcherText).join(', ');
  return `silence ${cause?.subject} of ${silence.createdBy}${comment} on ${matchers}`;
}

/** For a notification that is owed or being sent. */
export function deliveryBlocker({ decidedAt, lastResult, status, tries }: Notification): Blocker {
  if (lastResult === '') return { kind: 'queued', decidedAt };
  return { kind: 'failed', decidedAt, tries: status === 'trying' ? tries - 1 : tries, lastResult };
}

/** For a notification that a service has only accepted. */
export function triedBlocker(
  state: State,
  { at, notification, unconfirmed }: LastNotified,
): Blocker {
  if (unconfirmed?.isUndelivered !== true) return { kind: 'unconfirmed', at };
  const lastResult = get(state.notifications, notification)?.lastResult ?? UNDELIVERED_DETAIL;
  return { kind: 'refused', tries: 1, lastResult };
}
