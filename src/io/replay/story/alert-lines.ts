/**
 * Writes the lines of a history that say that an alert fired or resolved. If an edit replaced the alert, the lines say
 * so, because that is neither a new problem nor a recovery.
 */

import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import { timeText } from '../../lib/time/time-text.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import { alertName } from './names.ts';
import { OF_EDIT, type LineContent } from './story-lines.ts';

const NAMES_MAX = 3;

/** Lists the first few alerts by name and fingerprint, and counts the rest. */
export function alertsText(fingerprints: readonly string[], state: State | null): string {
  // The list is empty only for the successors of a replaced alert, when they are not known yet.
  if (fingerprints.length === 0) return 'the alerts of a new query, which was not polled yet';
  const names = fingerprints.slice(0, NAMES_MAX).map((key) => {
    const labels = state === null ? undefined : get(state.alerts, key)?.labels;
    return labels === undefined ? `[${key}]` : `${alertName(labels)} [${key}]`;
  });
  const more = fingerprints.length - names.length;
  return names.join(', ') + (more > 0 ? ` and ${more} more` : '');
}

export function firingLine(event: EventOf<'firing'>, state: State | null): LineContent {
  const { at, check, pushedBy, replaces, startsAt } = event;
  if (replaces !== undefined) {
    const text = `fires after an edit, in place of ${alertsText(replaces, state)}`;
    return { what: 'firing', text, key: OF_EDIT };
  }
  const began = startsAt !== 0 && startsAt < at ? `; it began at ${timeText(startsAt)}` : '';
  const text = check === null ? `fires, pushed by ${pushedBy ?? 'somebody'}${began}` : 'fires';
  return { what: 'firing', text, key: 'fires' };
}

export function endLine(
  { cause, replacedBy }: EventOf<'resolved'>,
  state: State | null,
): LineContent {
  if (replacedBy === undefined) return { what: 'resolved', text: `resolved: ${cause}` };
  const text = `replaced by an edit; its problem goes on as ${alertsText(replacedBy, state)}`;
  return { what: 'resolved', text, key: OF_EDIT };
}
