/** Turns ids into names that people can read: alerts, silences, causes of muting, escalation steps and integrations. */

import { counted } from '#base/lib/text/counted.ts';
import { listText } from '#base/lib/text/message-words.ts';
import { durationText } from '#base/lib/time/durations.ts';
import { spanText } from '#base/lib/time/time-text.ts';
import { integrationKey } from '#commands/config/config.ts';
import { labelPairs, labelsText, labelValue, type Labels } from '#commands/labels.ts';
import type { Verdict } from '#commands/notifications/decisions.ts';
import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import { routingOf } from '#state/match/routing.ts';
import type { AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { OnCallContext } from '#state/tables/notifications.ts';
import { noticeText } from '#views/shift-notice-text.ts';

/** Returns an alert as PromQL writes it, with the name in front: `HighCpu{series="servers.a.cpu"}`. */
export function alertName(labels: Labels): string {
  const name = labelValue(labels, 'alertname');
  const rest = [...labelPairs(labels)].filter(([label]) => label !== 'alertname').flat();
  return rest.length === 0 && name !== '' ? name : `${name}${labelsText(rest)}`;
}

const NAMES_MAX = 3;

/** Lists the first few alerts by name and fingerprint, and counts the rest. */
export function alertsText(
  fingerprints: readonly string[],
  state: AlertingState | null,
  withIds = true,
): string {
  // The list is empty only for the successors of a replaced alert, when they are not known yet.
  if (fingerprints.length === 0) return 'the alerts of a new query, which was not polled yet';
  const names = fingerprints.slice(0, NAMES_MAX).map((key) => {
    const labels = state === null ? undefined : get(state.alerts, key)?.labels;
    if (labels === undefined) return `[${key}]`;
    return withIds ? `${alertName(labels)} [${key}]` : alertName(labels);
  });
  return listText(names, fingerprints.length);
}

/**
 * Joins causes of muting, as {@link causeName} describes them, into a phrase that can follow "is": `inhibited by
 * DatacenterDown and muted by silence 2a6e1f00 of alice`.
 */
export function mutedPhrase(causes: readonly string[]): string {
  return causes
    .map((cause) => (/^(?:inhibited by|outside of) /.test(cause) ? cause : `muted by ${cause}`))
    .join(' and ');
}

/**
 * Describes a cause of muting that a decision recorded, such as `silence:ID`. `state` is the state after the decision.
 */
export function causeName(recorded: string, state: AlertingState | null): string {
  const colon = recorded.indexOf(':');
  const kind = recorded.slice(0, colon);
  const subject = recorded.slice(colon + 1);
  switch (kind) {
    case 'silence': {
      const silence = state === null ? undefined : get(state.silences, subject);
      if (silence === undefined) return `silence ${subject}`;
      const why = silence.comment === '' ? '' : ` (${silence.comment})`;
      return `${silenceName(subject, silence.createdBy)}${why}`;
    }
    case 'inhibited': {
      const alert = state === null ? undefined : get(state.alerts, subject);
      return `inhibited by ${alert === undefined ? subject : alertName(alert.labels)}`;
    }
    case 'interval':
      return subject.startsWith('outside ')
        ? `outside of time interval ${subject.slice('outside '.length)}`
        : `time interval ${subject}`;
    default:
      return recorded;
  }
}

/** The number of characters shown of a silence's id. They are enough to select the silence (`silence:2a6e1f00`). */
const ID_CHARACTERS = 8;

export function silenceName(id: string, createdBy: string): string {
  return `silence ${id.slice(0, ID_CHARACTERS)} of ${createdBy}`;
}

/** Like {@link spanText}, for sentences that JSON also has. Those sentences give milliseconds in place of `<1s`. */
export function roundedSpan(ms: number): string {
  return ms < 1_000 ? durationText(ms) : spanText(ms);
}

/** Returns `step 2` in the first round of an escalation, and `step 1 of round 2` in later rounds. */
export function stepName({
  round,
  step,
}: {
  readonly round: number;
  readonly step: number;
}): string {
  return round === 1 ? `step ${step}` : `step ${step} of round ${round}`;
}

/** Names the escalation step that led to an integration, and the schedule if the step named one. */
export function viaText(via: NonNullable<Verdict['via']>): string {
  return via.schedule === null ? stepName(via) : `${stepName(via)}, on call in ${via.schedule}`;
}

/**
 * Returns the reason of a decision. If an escalation step or a fallback led to the integration, that follows in
 * parentheses.
 */
export function reasonText({
  fallbackFor,
  reason,
  via,
}: {
  readonly reason: string;
  readonly fallbackFor?: string | undefined;
  readonly via?: Verdict['via'];
}): string {
  if (via !== undefined) return `${reason} (${viaText(via)})`;
  return fallbackFor === undefined ? reason : `${reason} (${contextText({ fallbackFor })})`;
}

/**
 * Describes the escalation step, fallback or digest that a notification belongs to. Returns an empty string for an
 * ordinary notification.
 */
export function contextText({
  digest,
  fallbackFor,
  isQuiet,
  person,
  round = 1,
  schedule,
  shift,
  step,
}: OnCallContext = {}): string {
  return [
    ...(shift === undefined ? [] : [noticeText(shift, person, schedule).replaceAll('\n', ' ')]),
    ...(step === undefined ? [] : [viaText({ round, step, schedule: schedule ?? null })]),
    ...(fallbackFor === undefined ? [] : [`in place of ${fallbackFor}`]),
    ...(digest === undefined ? [] : [counted(digest.groups, 'group')]),
    ...(isQuiet === true ? ['low urgency'] : []),
  ].join(', ');
}

/** Returns the labels in a group key, which begins with the route. The label `alertname` is shown by its value alone. */
export function groupName(key: string): string {
  const at = key.indexOf('}:{');
  // The labels of a page by hand are mostly its random id.
  if (key.startsWith(`alertname="${PAGE_ALERT_NAME}"`, at + 3)) return 'a page by hand';
  return at < 0 ? '' : key.slice(at + 3, -1).replace(/^alertname="([^"\\]*)"/, '$1');
}

/** Returns the receiver's name in an integration key: `web` for `web/webhook[0]`. */
export function receiverOf(integration: string): string {
  const end = integration.lastIndexOf('/');
  return end < 0 ? integration : integration.slice(0, end);
}

/**
 * Returns the name to show for an integration: the name of its receiver if the receiver has no other integration, or
 * else the integration key.
 */
export function integrationName(integration: string, state: AlertingState | null): string {
  const receiver = receiverOf(integration);
  const config = state?.config?.command.config;
  if (config === undefined) return integration;
  const integrations = routingOf(config).receivers.get(receiver)?.integrations ?? [];
  const keys = integrations.map((each) => integrationKey(receiver, each));
  return keys.length === 1 && keys[0] === integration ? receiver : integration;
}

/** The reasons that people read in other words than the log and the JSON have, because a stored reason cannot change. */
const READABLE_REASONS: ReadonlyMap<string, string> = new Map([
  // The log says `anyone` although other channels may have been notified.
  ['resolved before anyone was told', 'resolved before this channel was told'],
  ['resolved notices are off for this integration', 'resolved notices are off for this channel'],
  ['this build has no such integration', 'this build has no such type of channel'],
  ['the receiver has no integrations', 'the receiver has no channels'],
]);

/** Words the reason of a decision about one integration. */
export function readableReason(reason: string): string {
  return READABLE_REASONS.get(reason) ?? reason;
}
