/** Words a shift notice. Messages, the history and the web interface all take their words from here. */

import { peopleOfOverride } from '#commands/on-call/overrides.ts';
import { namesText } from '#fold/alerting/on-call/schedules/names-text.ts';
import {
  localText,
  periodText,
  periodTextWithoutZone,
} from '#fold/alerting/on-call/schedules/period-text.ts';
import type { ShiftNotice } from '#state/tables/notifications.ts';

/** The most changes that a brief notice lists, so that an SMS has at most two segments. */
const BRIEF_CHANGES_MAX = 2;

/** What is known about the person who reads a notice as a message. */
export interface ShiftReader {
  /** The time of the notice. */
  readonly now: number;
  /** Whether the channel wants a short text, which lists fewer changes. */
  readonly isBrief: boolean;
  readonly isOnCallAt: (schedule: string, at: number) => boolean;
}

type Changes = NonNullable<ShiftNotice['changes']>;

/**
 * Returns the text of a notice to `person` about `schedule`. Only the kind `changed` can have several lines. Without a
 * `reader`, the other kinds have the text that webhooks get.
 */
export function noticeText(
  shift: ShiftNotice,
  person = '',
  schedule = '',
  reader?: ShiftReader,
): string {
  const when = `in ${schedule} ${periodText(shift.period, reader ? 'screen' : 'iso')}`;
  const substitutes = shift.override === undefined ? [] : peopleOfOverride(shift.override);
  const takesOver = substitutes.length === 1 ? 'takes over' : 'take over';
  switch (shift.kind) {
    case 'changed':
      return shift.changes === undefined ? '' : changesText(shift.changes, reader);
    case 'upcoming':
      return `Upcoming shift: ${person} is on call ${when}.`;
    case 'started': {
      const { people = [] } = shift;
      return `Shift started: ${namesText(people)} ${people.length === 1 ? 'is' : 'are'} on call ${when}.`;
    }
    case 'gained':
      return `Schedule changed: ${person} is now on call ${when}.`;
    case 'lost':
      return `Schedule changed: ${person} is no longer on call ${when}.`;
    case 'override': {
      const colleagues = substitutes.filter((each) => each !== person);
      const together = colleagues.length === 0 ? '' : `, together with ${namesText(colleagues)}`;
      return `New override: ${person} is on call ${when}${together}.`;
    }
    case 'relieved':
      if (substitutes.length === 0)
        return `New override: nobody is on call ${when}. The shifts of ${person} in that time do not apply.`;
      // The period is the override's period. The person may be on call for only a part of it.
      return `New override: ${namesText(substitutes)} ${takesOver} ${when}. The shifts of ${person} in that time do not apply.`;
    case 'cancelled':
      return `Override cancelled: ${person} no longer takes over ${when}.`;
    case 'restored':
      if (substitutes.length === 0)
        return `Override cancelled: the shifts of ${person} apply again ${when}.`;
      return `Override cancelled: ${namesText(substitutes)} no longer ${takesOver} ${when}. The shifts of ${person} in that time apply again.`;
  }
}

/** A change that puts the reader on call now comes first, and then a change that takes the reader off call now. */
function changesText({ gained, listed, lost }: Changes, reader: ShiftReader | undefined): string {
  const { isBrief = false, now = -Infinity } = reader ?? {};
  const isSingle = gained + lost === 1;
  const running = listed
    .filter(({ period: { end, start } }) => start.at <= now && now < (end?.at ?? Infinity))
    .sort((a, b) => Number(b.isGained) - Number(a.isGained));
  const shown = [...new Set([...running, ...listed])].slice(
    0,
    isBrief ? BRIEF_CHANGES_MAX : undefined,
  );
  const hasOneZone = new Set(shown.map(({ period }) => period.zone)).size === 1;
  const lines = shown.map(({ isGained, other, period, schedule }, i) => {
    const zone = i > 0 && hasOneZone ? '' : ` (${period.zone})`;
    const when = `${schedule} ${periodTextWithoutZone(period, 'screen')}${zone}`;
    const hasOther = other !== null && (isSingle || !isBrief);
    const inPlaceOf = hasOther ? `, in place of ${other}` : '';
    const takesOver = hasOther ? `; ${other} takes over` : '';
    if (i < running.length) {
      const { end } = period;
      const until =
        end === null ? 'until further notice' : `until ${localText(end, 'screen')}${zone}`;
      if (!isGained)
        return `You are no longer on call in ${schedule}, from now ${until}${takesOver}.`;
      // The new time on call may lead straight into a shift that the reader already had.
      const goesOn = end !== null && reader?.isOnCallAt(schedule, end.at) === true;
      return `You are on call now in ${schedule}, ${goesOn ? 'at least ' : ''}${until}${inPlaceOf}.`;
    }
    if (isGained)
      return `${isSingle ? 'New shift: you are on call in' : 'New:'} ${when}${inPlaceOf}.`;
    return `${isSingle ? 'You are no longer on call in' : 'No longer yours:'} ${when}${takesOver}.`;
  });
  if (isSingle) return lines.join('');
  const counts = [
    ...(gained > 0 ? [`${gained} new`] : []),
    ...(lost > 0 ? [`${lost} no longer yours`] : []),
  ];
  const unlisted = gained + lost - shown.length;
  const rest = unlisted > 0 ? [`And ${unlisted} more: see your calendar.`] : [];
  const total = `Your shifts have changed: ${counts.join(', ')}.`;
  return [...lines.toSpliced(running.length, 0, total), ...rest].join('\n');
}
