/** Describes in sentences what an intake has last got, and how an alert of an intake came about or ended. */

import { counted } from '#base/lib/text/counted.ts';
import { nearestName } from '#base/lib/text/edit-distance.ts';
import { effectText } from '#base/lib/text/intake-effect.ts';
import { refusalText } from '#base/lib/text/refusal-text.ts';
import { durationText } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { INTAKE_ID_LABEL, INTAKE_LABEL } from '#commands/input/intakes.ts';
import type { Matcher } from '#commands/matchers.ts';
import { expiryOf } from '#fold/sources/intakes/open-alerts.ts';
import { intakesOf, openAlertKey } from '#state/config/intakes.ts';
import type { Alert, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { Origin } from '#state/tables/alerts.ts';
import type { LastEvent } from '#state/tables/intakes.ts';
import { replacementOf } from '../why-not/replacement.ts';
import { endCauseText } from '../wording/endings.ts';

/** The most intakes that one answer describes. */
const INTAKES_SHOWN = 10;

const NEVER_CLOSES =
  'The body had no id that Tocsin recognizes, so its sender can never close the alert. Send alert_uid, or give the intake a mapping with id and closed';

/** Returns the last event of an intake as the API shows it: with a warning in place of the mark `hasNewId`. */
export function withWarning({
  hasNewId,
  ...event
}: LastEvent): Omit<LastEvent, 'hasNewId'> & { readonly warning?: string } {
  return hasNewId ? { ...event, warning: NEVER_CLOSES } : event;
}

/** Describes an alert that an intake has opened. `origin` is the intake's origin in that alert. */
export function intakeAlertText(state: State, alert: Alert, origin: Origin): string {
  const { check: name, intakeId = '' } = origin;
  const opened = `The intake ${name} opened this alert for the id ${JSON.stringify(intakeId)}`;
  if (alert.resolved) return `${opened}. Then ${endingText(state, alert, origin)}`;
  const row = get(state.intakeAlerts, openAlertKey(name, intakeId));
  const intake = intakesOf(state).get(name);
  if (row === undefined || intake === undefined) return opened;
  if (alert.unreportedSince !== undefined)
    return `${opened}. Its last trigger came at ${timeText(row.triggeredAt)}`;
  return (
    `${opened}. Its last trigger came at ${timeText(row.triggeredAt)}. It stays open until its sender or a person closes it. ` +
    `Without another trigger, close_after (${durationText(intake.closeAfterMs)}) ends it at ${timeText(expiryOf(state.facts, intake, row))}, unless an unanswered page keeps it firing`
  );
}

function endingText(state: State, alert: Alert, intake: Origin): string {
  const { closedBy, replacedBy, unrecovered } = alert;
  const { hasRisen } = replacementOf(state, alert);
  const cause =
    unrecovered === 'edited' ? 'check changed' : unrecovered === 'expired' ? 'expired' : 'pushed';
  return endCauseText({ cause: replacedBy ? 'replaced' : cause, closedBy, hasRisen, intake });
}

/** Describes the status of an intake. Returns undefined if no intake has this name. */
export function intakeText(state: State, name: string): string | undefined {
  if (!intakesOf(state).has(name)) return undefined;
  const { lastEvent = null, lastRefusal = null, open = 0 } = get(state.intakes, name) ?? {};
  const alerts =
    open === 0
      ? 'no open alert'
      : `${counted(open, 'open alert')}, which the matcher ${INTAKE_LABEL}=${name} selects`;
  const event =
    lastEvent === null
      ? 'It has accepted no event'
      : `Its last event was "${lastEvent.action}" for the id ${JSON.stringify(lastEvent.id)} at ${timeText(lastEvent.at)}: it ${effectText(lastEvent)}`;
  const warning = lastEvent?.hasNewId ? `. ${NEVER_CLOSES}` : '';
  const refusal =
    lastRefusal === null
      ? ''
      : `. At ${timeText(lastRefusal.at)}, a request was ${refusalText(lastRefusal.reason)}`;
  return `The intake ${name} has ${alerts}. ${event}${warning}${refusal}`;
}

/**
 * Describes the intake that the matcher `intake="…"` names. With only `intake_id="…"`, describes the intakes whose last
 * event had that id, or else the first few intakes. Returns no line if the query has neither matcher.
 */
export function* queriedIntakesTexts(
  state: State,
  matchers: readonly Matcher[],
): Interruptible<readonly string[]> {
  const [name, id] = [INTAKE_LABEL, INTAKE_ID_LABEL].map(
    (label) => matchers.find((each) => each.name === label && each.op === '=')?.value,
  );
  if (name === undefined && id === undefined) return [];
  const names = [...intakesOf(state).keys()];
  if (name !== undefined) return [intakeText(state, name) ?? (yield* unknownText(name, names))];
  const withId: string[] = [];
  for (const each of names) {
    yield;
    if (get(state.intakes, each)?.lastEvent?.id === id) withId.push(each);
  }
  const shown = (withId.length > 0 ? withId : names).slice(0, INTAKES_SHOWN);
  return shown.flatMap((each) => intakeText(state, each) ?? []);
}

function* unknownText(name: string, names: readonly string[]): Interruptible<string> {
  for (const each of names) {
    yield;
    if (nearestName(name, [each]) !== null)
      return `No intake is named ${name}; did you mean ${each}?`;
  }
  return `No intake is named ${name}`;
}
