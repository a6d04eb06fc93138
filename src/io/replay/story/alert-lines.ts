/**
 * Writes the lines of a history that say that an alert fired or resolved. If a successor replaced the alert, the lines
 * say so, because that is neither a new problem nor a recovery.
 */

import { timeText } from '#base/lib/time/time-text.ts';
import type { Config } from '#commands/config/config.ts';
import { comparedValueText, thresholdText } from '#service/queries/checks/formula-text.ts';
import { unrecoveredIn } from '#service/queries/wording/endings.ts';
import { alertsText } from '#service/queries/wording/names.ts';
import { actionSentence, firedSentence, worded } from '#service/queries/wording/sentences.ts';
import { isShortOfRecover } from '#state/match/checks.ts';
import type { AlertingState } from '#state/state.ts';
import type { AlertLimit } from '#state/transitions.ts';
import { checkOfAlert, levelsOf } from '#views/conditions/check-of-alert.ts';
import { causeText } from '../timeline/events/alerts.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import { EDIT_KEY, type LineContent } from './story-lines.ts';

/** The parts of the state before the range that the first lines of a history need. */
export interface Beginning {
  /** Says why the breach has no event. */
  readonly note: string;
  /** The index of the entry before the range. */
  readonly index: number;
  readonly limit: AlertLimit | null;
  readonly config: Config | undefined;
}

/** `isAgain` says that the history already has a firing of the alert. */
export function firingLine(
  event: EventOf<'firing'>,
  state: AlertingState | null,
  isAgain: boolean,
): LineContent {
  const { at, check, hasRisen, intake, pushedBy, replaces, startsAt } = event;
  const fired = firedSentence(isAgain);
  const line = { what: 'firing', key: 'fires' } as const;
  // The next line says who has paged whom.
  if (event.isPage) return { ...line, text: `${fired} as a page by hand`, isDetail: true };
  if (replaces !== undefined) {
    const sentence = `it fired after ${hasRisen ? 'a rise of the severity' : 'an edit'}`;
    const details = `in place of ${alertsText(replaces, state)}`;
    return { ...line, ...worded(sentence, { details }), key: EDIT_KEY, isIrregular: true };
  }
  if (intake !== undefined) {
    const details = `opened through the intake ${intake.name} with the id ${JSON.stringify(intake.id)}`;
    return { ...line, ...worded(fired, { details }) };
  }
  if (check !== null) return { ...line, text: fired + sustainedText(event, state) };
  const began = startsAt !== 0 && startsAt < at ? `; it began at ${timeText(startsAt)}` : '';
  return { ...line, ...worded(fired, { details: `pushed by ${pushedBy ?? 'somebody'}${began}` }) };
}

/** Explains a firing at a value that only `recover` has kept in breach. Returns the empty string for any other firing. */
function sustainedText({ labels, value }: EventOf<'firing'>, state: AlertingState | null): string {
  const found = checkOfAlert(state?.config?.command.config, labels);
  const threshold = (found && levelsOf(found.check)[found.level]?.threshold) ?? null;
  if (threshold === null || value === null) return '';
  if (!isShortOfRecover(threshold, value)) return '';
  const shown = comparedValueText(value, threshold);
  return `, although ${shown} is not ${thresholdText(threshold)}: a pending breach lasts until the value passes \`recover\``;
}

export function resolvedLine(event: EventOf<'resolved'>, state: AlertingState | null): LineContent {
  const { cause, closedBy, forgottenBy, hasRisen, replacedBy } = event;
  if (closedBy !== undefined)
    return { what: 'resolved', text: actionSentence(closedBy, 'closed it'), isIrregular: true };
  if (replacedBy === undefined) {
    const isUnrecovered =
      forgottenBy !== undefined ||
      unrecoveredIn(state, event.fingerprint) !== undefined ||
      (event.intake !== undefined && cause !== 'pushed');
    if (isUnrecovered)
      return {
        what: 'resolved',
        text: `it ended without a recovery: ${causeText(event)}`,
        isIrregular: true,
      };
    return { what: 'resolved', ...worded('it resolved', { details: causeText(event) }) };
  }
  const details = `its problem goes on as ${alertsText(replacedBy, state)}`;
  const sentence = `it was ${replacedText(hasRisen)}`;
  return { what: 'resolved', ...worded(sentence, { details }), key: EDIT_KEY, isIrregular: true };
}

export function replacedText(hasRisen: boolean | undefined): string {
  return hasRisen === true ? 'replaced after a rise of its severity' : 'replaced by an edit';
}
