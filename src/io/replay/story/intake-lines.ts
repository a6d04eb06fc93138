/** Writes the lines of a history for the events of an intake that neither fire nor end the alert. */

import { effectText } from '#base/lib/text/intake-effect.ts';
import { isWarning } from '#base/lib/text/refusal-text.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import type { LineContent } from './story-lines.ts';

export type IntakeEvent = EventOf<'intakeEvent' | 'intakeRefusal'>;

/** Returns null if another line of the history says what the event has done. */
export function intakeLine(event: IntakeEvent): LineContent | null {
  const text = textOf(event);
  return text === null ? null : { what: 'intake', text };
}

function textOf(event: IntakeEvent): string | null {
  if (event.what === 'intakeRefusal' && isWarning(event.reason))
    return `a request to its intake was ${event.reason}`;
  if (event.what === 'intakeRefusal')
    return `its intake refused a request, which may have been about another alert: ${event.reason}`;
  const { action, effect } = event;
  const hasNoOtherLine = effect === 'not open' || effect === 'outdated' || effect === 'updated';
  return hasNoOtherLine ? `its sender ${effectText({ action, effect })}` : null;
}
