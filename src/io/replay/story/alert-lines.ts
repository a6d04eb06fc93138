/**
 * Writes the lines of a history that say that an alert fired or resolved. If a successor replaced the alert, the lines
 * say so, because that is neither a new problem nor a recovery.
 */

import type { Config } from '../../../commands/config/config.ts';
import { checkOfAlert, levelsOf } from '../../../projections/conditions/check-of-alert.ts';
import { isShortOfRecover } from '../../../projections/match/checks.ts';
import type { AlertingState } from '../../../projections/state.ts';
import type { AlertLimit } from '../../../projections/transitions.ts';
import { timeText } from '../../lib/time/time-text.ts';
import { comparedValueText, thresholdText } from '../../queries/checks/formula-text.ts';
import { unrecoveredIn } from '../../queries/wording/endings.ts';
import { alertsText } from '../../queries/wording/names.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import { EDIT_KEY, type LineContent } from './story-lines.ts';
import { closedText, endAtIntakeText, forgottenText } from '../timeline/events/alerts.ts';

/** The parts of the state before the range that the first lines of a history need. */
export interface Beginning {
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
  if (event.isPage) return { what: 'firing', text: 'fires as a page by hand', key: 'fires' };
  if (replaces !== undefined) {
    const cause = hasRisen ? 'a rise of the severity' : 'an edit';
    const text = `fires after ${cause}, in place of ${alertsText(replaces, state)}`;
    return { what: 'firing', text, key: EDIT_KEY };
  }
  const fires = isAgain ? 'fires again' : 'fires';
  if (intake !== undefined) {
    const text = `${fires}, opened through the intake ${intake.name} with the id ${JSON.stringify(intake.id)}`;
    return { what: 'firing', text, key: 'fires' };
  }
  const began = startsAt !== 0 && startsAt < at ? `; it began at ${timeText(startsAt)}` : '';
  const text =
    check === null
      ? `${fires}, pushed by ${pushedBy ?? 'somebody'}${began}`
      : fires + sustainedText(event, state);
  return { what: 'firing', text, key: 'fires' };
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
  if (forgottenBy !== undefined)
    return { what: 'resolved', text: `ended without a recovery: ${forgottenText(forgottenBy)}` };
  if (closedBy !== undefined) return { what: 'resolved', text: `closed: ${closedText(closedBy)}` };
  if (replacedBy === undefined) {
    const isUnrecovered =
      unrecoveredIn(state, event.fingerprint) !== undefined ||
      (event.intake !== undefined && cause !== 'pushed');
    const ending = isUnrecovered ? 'ended without a recovery' : 'resolved';
    return { what: 'resolved', text: `${ending}: ${endAtIntakeText(event) ?? cause}` };
  }
  const text = `${replacedText(hasRisen)}; its problem goes on as ${alertsText(replacedBy, state)}`;
  return { what: 'resolved', text, key: EDIT_KEY };
}

export function replacedText(hasRisen: boolean | undefined): string {
  return hasRisen === true ? 'replaced after a rise of its severity' : 'replaced by an edit';
}
