/**
 * Names for ids: the creator and comment of a silence, the inhibiting alert, the receiver of an
 * integration.
 */

import { integrationKey } from '../../../commands/config.ts';
import type { Verdict } from '../../../commands/decisions.ts';
import { labelPairs, labelsText, labelValue, type Labels } from '../../../commands/labels.ts';
import { routingOf } from '../../../projections/match/routing.ts';
import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import type { OnCallContext } from '../../../projections/tables/notifications.ts';
import { counted } from '../../lib/text/counted.ts';
import { durationText } from '../../lib/time/durations.ts';

/** `HighCpu{series="servers.a.cpu"}`: the name in front, as PromQL writes it. */
export function alertName(labels: Labels): string {
  const name = labelValue(labels, 'alertname');
  const rest = [...labelPairs(labels)].filter(([label]) => label !== 'alertname').flat();
  return rest.length === 0 && name !== '' ? name : `${name}${labelsText(rest)}`;
}

/** What a decision records of a cause (`silence:ID`) in words; the state is the one after the decision. */
export function causeName(recorded: string, state: State | null): string {
  const colon = recorded.indexOf(':');
  const [kind, subject] = [recorded.slice(0, colon), recorded.slice(colon + 1)];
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

/** The beginning of an id, which is enough to find it again (`silence:2a6e1f00`). */
const ID_CHARACTERS = 8;

export function silenceName(id: string, createdBy: string): string {
  return `silence ${id.slice(0, ID_CHARACTERS)} of ${createdBy}`;
}

/** A duration of a second or more is rounded to seconds. */
export function roundedSpan(ms: number): string {
  return durationText(ms < 1_000 ? ms : Math.round(ms / 1_000) * 1_000);
}

/** `step 2`, and after the first round `step 1 of round 2`. */
export function stepName({
  round,
  step,
}: {
  readonly round: number;
  readonly step: number;
}): string {
  return round === 1 ? `step ${step}` : `step ${step} of round ${round}`;
}

/** The step that named an integration, and the schedule through which it did. */
export function viaText(via: NonNullable<Verdict['via']>): string {
  return via.schedule === null ? stepName(via) : `${stepName(via)}, on call in ${via.schedule}`;
}

/** The reason of a decision, with the step or the missed deadline that has led to its integration. */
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

/** Why a notification goes beyond the receiver of its route; empty if it does not. */
export function contextText({
  digest,
  fallbackFor,
  round = 1,
  schedule,
  step,
}: OnCallContext = {}): string {
  return [
    ...(step === undefined ? [] : [viaText({ round, step, schedule: schedule ?? null })]),
    ...(fallbackFor === undefined ? [] : [`in place of ${fallbackFor}`]),
    ...(digest === undefined ? [] : [counted(digest.groups, 'group')]),
  ].join(', ');
}

/** The receiver of an integration `web/webhook[0]`. */
export function receiverOf(integration: string): string {
  const end = integration.lastIndexOf('/');
  return end < 0 ? integration : integration.slice(0, end);
}

/** An integration by the name of its receiver, where it is the only one; other names stay. */
export function integrationName(integration: string, state: State | null): string {
  const receiver = receiverOf(integration);
  const config = state?.config?.command.config;
  if (config === undefined) return integration;
  const integrations = routingOf(config).receivers.get(receiver)?.integrations ?? [];
  const keys = integrations.map((each) => integrationKey(receiver, each));
  return keys.length === 1 && keys[0] === integration ? receiver : integration;
}
