/** Tracks how far an alert has come towards one integration during one episode. */

import { counted } from '#base/lib/text/counted.ts';
import { isUnconfirmedAlert } from '#fold/alerting/notifications/followed.ts';
import { isQuiet } from '#fold/alerting/on-call/urgency.ts';
import type { Unrecovered } from '#service/api/stories.ts';
import { BLOCKING_REASONS, withheldBlocker } from '#service/queries/why-not/blocker.ts';
import { reasonWithoutRecovery, unrecoveredIn } from '#service/queries/wording/endings.ts';
import {
  integrationName,
  readableReason,
  receiverOf,
  roundedSpan,
} from '#service/queries/wording/names.ts';
import {
  deliverySentence,
  failureSentence,
  recipientWords,
  worded,
} from '#service/queries/wording/sentences.ts';
import { configOf, integrationsOf, routesOfAlert, routingOf } from '#state/match/routing.ts';
import type { Alert, AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import {
  answerText,
  BUNDLE_WAIT,
  deliveryKindOf,
  endingSentence,
  failureText,
  nothingSent,
  pendingSentence,
} from '../timeline/message-sentences.ts';
import { briefText, type EventOf, type TimelineEvent } from '../timeline/timeline-event.ts';
import type { StageClock } from './stage-clock.ts';
import { UNSHOWN_KEY, type Line, type LineContent, type StoryLines } from './story-lines.ts';

export interface Progress {
  readonly receiver: string;
  /** How the alert had ended without a recovery when the last notification was decided. */
  unrecovered?: Unrecovered | undefined;
  /**
   * Measures the latency of the first notification. Null once that is delivered, or if the start of the episode is
   * unknown.
   */
  clock: StageClock | null;
  isNotified: boolean;
  /**
   * Whether the integration was notified of the alert or of its resolution since the alert last fired. Unlike
   * `isNotified`, it stays true while a new breach is pending.
   */
  knowsOfLastFiring?: boolean;
  /**
   * Whether the notification waited for an escalation step, a fallback deadline or a digest, or for its person to join
   * the incident. No latency is shown then, because a latency has no stage for these waits.
   */
  hasWaited?: boolean;
  /** The last line about this integration. Further events that say the same are counted in it. */
  open: Line | null;
  /** The notification that has been decided and not yet delivered. */
  owed: {
    readonly at: number;
    readonly index: number;
    readonly reason: string;
    /** Present once `reason` also says how long the notification has waited. */
    readonly reasonWithoutWait?: string;
    readonly waitsUntil?: number | undefined;
  } | null;
  /** The ids of the notifications that have failed since the last delivery. */
  readonly failed: Set<string>;
  /** For each notification that a service has accepted but not confirmed, its reason and its line, by notification id. */
  accepted?: Map<string, { readonly reason: string; readonly line: Line }>;
}

/** The alert of the history, and the state after an event. The state is null if it is unknown. */
interface AlertInState {
  readonly fingerprint: string;
  readonly state: AlertingState | null;
}

export function newProgress(receiver: string, clock: StageClock | null): Progress {
  return { receiver, clock, isNotified: false, open: null, owed: null, failed: new Set() };
}

/**
 * Whether an integration's first notification is decided only after another integration was notified of the alert. That
 * happens to a person who takes the alert over, for example.
 */
export function joinsLate(progress: Progress, all: ReadonlyMap<string, Progress>): boolean {
  // A decision that replaces an undelivered notification does not change when the person joined.
  if (progress.owed !== null) return progress.hasWaited === true;
  return [...all.values()].some(({ isNotified }) => isNotified);
}

/** Stands for the reason of a notification whose decision is before the range, or in a thin file of the journal. */
const UNKNOWN_REASON = 'the reason is not known';

/** Records that a service has accepted the owed notification, and adds the line that says so. */
export function noteAccepted(
  lines: StoryLines,
  progress: Progress,
  event: EventOf<'accepted'>,
  state: AlertingState | null,
): void {
  const reason = progress.owed?.reason ?? UNKNOWN_REASON;
  const line = addReceiverLine(lines, progress, event, {
    what: 'unconfirmed',
    ...worded(briefText(event, { state }), { details: `${reason}; ${event.detail}` }),
    blocker: { kind: 'unconfirmed', at: event.at },
  });
  (progress.accepted ??= new Map()).set(event.notification, { line, reason });
  progress.owed = null;
}

/**
 * Adds a line about a receiver. If the last line about that receiver says the same, counts a repetition in that line
 * instead.
 */
export function addReceiverLine(
  lines: StoryLines,
  progress: Progress,
  position: TimelineEvent,
  content: LineContent,
): Line {
  const { open, receiver } = progress;
  const key = content.key ?? content.text;
  const isPlain = (content.latency ?? null) === null && (open?.latency ?? null) === null;
  if (
    open !== null &&
    open.what === content.what &&
    open.key === key &&
    isPlain &&
    lines.canRepeat(open)
  ) {
    lines.repeat(open, position);
    return open;
  }
  progress.open = lines.add(position, { ...content, receiver });
  return progress.open;
}

/** Adds a line for a decision not to notify, if the decision has kept news of the alert from the integration. */
export function noteWithheld(
  lines: StoryLines,
  progress: Progress,
  event: EventOf<'notify' | 'withhold'>,
  { fingerprint, state }: AlertInState,
): void {
  const { reason } = event;
  if (!BLOCKING_REASONS.has(reason)) return;
  // A resolved alert stays in its group until every integration has taken the resolution. Meanwhile, each tick records
  // this reason for the integrations that already have the resolution.
  if (reason === 'resolved before anyone was told' && progress.knowsOfLastFiring === true) return;
  const blocker = withheldBlocker(reason, progress.receiver);
  addReceiverLine(lines, progress, event, {
    what: 'held back',
    text: `${nothingSent(event.integration, state)}: ${readableReason(reason)}`,
    blocker,
    ...(blocker.kind === 'no integrations' &&
      isTakenElsewhere(fingerprint, state) && { key: UNSHOWN_KEY }),
  });
}

/** Whether a policy or a subscription takes the alert. Its route to a receiver without a channel is then no news. */
function isTakenElsewhere(fingerprint: string, state: AlertingState | null): boolean {
  const alert = state === null ? undefined : get(state.alerts, fingerprint);
  if (state === null || alert === undefined) return false;
  const routing = routingOf(configOf(state).command.config);
  return routesOfAlert(routing, alert).some(
    ({ route: { escalation, receiver, subscription } }) =>
      escalation !== undefined ||
      (subscription !== undefined && integrationsOf(routing, receiver).length > 0),
  );
}

/** Records that a decision owes a notification to the integration. `reason` is the worded reason of the decision. */
export function noteOwed(
  progress: Progress,
  { at, index, resolved, waitsUntil }: EventOf<'notify' | 'withhold'>,
  { fingerprint, state }: AlertInState,
  reason: string,
): void {
  const hasUnrecovered = resolved.some((each) => unrecoveredIn(state, each) !== undefined);
  progress.unrecovered = unrecoveredIn(state, fingerprint);
  progress.owed = {
    at,
    index,
    reason: hasUnrecovered ? reasonWithoutRecovery(reason) : reason,
    waitsUntil,
  };
}

/** Adds to the reason of the owed notification how long it has waited, and which bundle carries it in this attempt. */
export function noteBundle(
  progress: Progress,
  { at, bundle }: EventOf<'attempt'>,
  { fingerprint, state }: AlertInState,
): void {
  const { owed } = progress;
  if (owed === null || (bundle ?? owed.waitsUntil) === undefined) return;
  const row = state === null ? undefined : get(state.notifications, bundle ?? '');
  const size = Object.values(row?.onCall?.bundle?.counts ?? {}).reduce(
    (sum, each) => sum + each,
    0,
  );
  const carrier = `in bundle ${bundle}${size === 0 ? '' : ` of ${counted(size, 'alert')}`}`;
  const naming = row?.unnamed?.includes(fingerprint) ? ', which only counted this alert' : '';
  const how =
    bundle === undefined ? 'for a bundle, and was sent alone' : `and left ${carrier}${naming}`;
  const { reasonWithoutWait = owed.reason } = owed;
  const reason = `${reasonWithoutWait}; it waited ${roundedSpan(at - owed.at)} ${how}`;
  progress.owed = { ...owed, reason, reasonWithoutWait };
}

/** Records the outcome of an attempt, and adds the line that says so. */
export function noteOutcome(
  lines: StoryLines,
  progress: Progress,
  event: EventOf<'outcome'>,
  alert: AlertInState,
): void {
  const { notification, result } = event;
  const acceptedFor = progress.accepted?.get(notification);
  progress.accepted?.delete(notification);
  // The line about the acceptance already says that the delivery is unconfirmed.
  if (acceptedFor !== undefined && result === 'unknown') return;
  // The line about the outcome takes the place of the line about the acceptance.
  if (acceptedFor?.line.times === 1) acceptedFor.line.isDetail = true;
  const recipient = recipientWords(event.integration, alert.state);
  // A service that has accepted the message later reports that it has reached nobody. That is no rejection of the message.
  const why = (acceptedFor && answerText(event)) || failureText(event, alert.state);
  const reason = acceptedFor?.reason ?? progress.owed?.reason ?? UNKNOWN_REASON;
  // If the service had accepted this notification earlier, `owed` now refers to a later notification and must stay.
  if (acceptedFor === undefined && (result === 'delivered' || result === 'rejected'))
    progress.owed = null;
  switch (result) {
    case 'delivered': {
      const line = noteDelivered(progress, event, alert, reason);
      const receipt = acceptedFor === undefined ? '' : '; reached, as the service confirms';
      return void addReceiverLine(lines, progress, event, { ...line, text: line.text + receipt });
    }
    case 'rejected': {
      const text = failureSentence(recipient, result, why);
      const line = addReceiverLine(lines, progress, event, { what: 'refused', text });
      const lastResult = `${acceptedFor === undefined ? 'not reached' : 'tried'}: ${why}`;
      line.blocker = { kind: 'refused', tries: line.times, lastResult };
      return;
    }
    case 'retry':
    case 'unknown': {
      const what = result === 'retry' ? 'not reached' : 'no answer';
      const lastResult = `${result === 'retry' ? 'not reached' : 'may have got it'}: ${why}`;
      const text = failureSentence(recipient, result, why);
      progress.failed.add(notification);
      const line = addReceiverLine(lines, progress, event, { what, text, key: what });
      const tries = `${line.times} tries of ${counted(progress.failed.size, 'notification')}`;
      if (line.times > 1) [line.text, line.textWithoutTries] = [`${text} (${tries})`, text];
      line.blocker = { kind: 'failed', tries: line.times, lastResult };
    }
  }
}

/** Records a delivery, and returns the line that says so. */
function noteDelivered(
  progress: Progress,
  { at, firing, index, integration, notification }: EventOf<'outcome'>,
  { fingerprint, state }: AlertInState,
  reason: string,
): LineContent {
  const isFirst = firing.includes(fingerprint) && !progress.isNotified;
  const latency =
    isFirst && progress.hasWaited !== true ? (progress.clock?.latencyAt(at) ?? null) : null;
  const ending = progress.unrecovered ?? 'resolved';
  const isEnding = !firing.includes(fingerprint);
  progress.knowsOfLastFiring = true;
  progress.isNotified ||= isFirst;
  if (isFirst) progress.clock = null;
  progress.failed.clear();
  const detail = `with entry ${index} (${reason})${isEnding ? `, as ${ending}` : ''}`;
  const row = state === null ? undefined : get(state.notifications, notification);
  const blocker = {
    kind: 'notified',
    at,
    detail,
    isQuiet: row !== undefined && isQuiet(row),
    isEnding,
  } as const;
  const recipient = recipientWords(integration, state);
  const sentence = isEnding
    ? endingSentence(recipient, ending)
    : deliverySentence(recipient, deliveryKindOf(row));
  // Such a message reports a change of other alerts in the group, and only lists this alert again.
  const isDetail = !isFirst && !isEnding && row?.reason === 'some alerts resolved';
  return { what: 'notified', ...worded(sentence, { details: reason }), isDetail, latency, blocker };
}

/**
 * Returns when each receiver and integration was last notified of the current firing of an alert, according to `state`.
 */
export function notifiedTimes(
  state: AlertingState,
  fingerprint: string,
  alert: Alert,
): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  for (const group of alert.groups.flatMap((key) => get(state.groups, key) ?? [])) {
    for (const [integration, told] of Object.entries(group.told)) {
      const { at, firing } = told;
      if (at < alert.startsAt || !firing.includes(fingerprint)) continue;
      if (isUnconfirmedAlert(told, fingerprint)) continue;
      times.set(integration, at).set(receiverOf(integration), at);
    }
  }
  return times;
}

/**
 * Yields a line for each integration whose notification has been decided, but has neither been delivered nor failed.
 */
export function* owedLines(
  byIntegration: ReadonlyMap<string, Progress>,
  state: AlertingState | null,
): Generator<readonly [Pick<Line, 'at' | 'index'>, LineContent]> {
  for (const [integration, { failed, owed }] of byIntegration) {
    if (owed === null || failed.size > 0) continue;
    const receiver = integrationName(integration, state);
    const { at: decidedAt, reason, waitsUntil } = owed;
    const stage = waitsUntil === undefined ? 'has not been delivered yet' : BUNDLE_WAIT;
    const sentence = pendingSentence(integration, state, stage);
    const texts = worded(sentence, { details: reason });
    yield [
      owed,
      { what: 'owed', receiver, ...texts, blocker: { kind: 'queued', decidedAt, waitsUntil } },
    ];
  }
}
