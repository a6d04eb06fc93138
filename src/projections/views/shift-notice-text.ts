/** Words a shift notice. Messages, the history and the web interface all show the same words. */

import { peopleOfOverride } from '#commands/on-call/overrides.ts';
import { namesText } from '#fold/alerting/on-call/schedules/names-text.ts';
import { periodText, periodTextWithoutZone } from '#fold/alerting/on-call/schedules/period-text.ts';
import type { ShiftNotice } from '#state/tables/notifications.ts';

/** The most changes that a brief notice lists, so that an SMS has at most two segments. */
const BRIEF_CHANGES_MAX = 2;

/** Returns the text of a notice to `person` about `schedule`. Only the kind `changed` can have several lines. */
export function noticeText(
  shift: ShiftNotice,
  person = '',
  schedule = '',
  isBrief = false,
): string {
  const when = `in ${schedule} ${periodText(shift.period)}`;
  const substitutes = shift.override === undefined ? [] : peopleOfOverride(shift.override);
  const takesOver = substitutes.length === 1 ? 'takes over' : 'take over';
  switch (shift.kind) {
    case 'changed':
      return shift.changes === undefined ? '' : changesText(shift.changes, isBrief);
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

function changesText(
  { gained, listed, lost }: NonNullable<ShiftNotice['changes']>,
  isBrief: boolean,
): string {
  const isSingle = gained + lost === 1;
  const shown = isBrief ? listed.slice(0, BRIEF_CHANGES_MAX) : listed;
  const hasOneZone = new Set(shown.map(({ period }) => period.zone)).size === 1;
  const lines = shown.map(({ isGained, other, period, schedule }, i) => {
    const when = `${schedule} ${i > 0 && hasOneZone ? periodTextWithoutZone(period) : periodText(period)}`;
    const hasOther = other !== null && (isSingle || !isBrief);
    if (isGained)
      return `${isSingle ? 'New shift: you are on call in' : 'New:'} ${when}${hasOther ? `, in place of ${other}` : ''}.`;
    return `${isSingle ? 'You are no longer on call in' : 'No longer yours:'} ${when}${hasOther ? `; ${other} takes over` : ''}.`;
  });
  if (isSingle) return lines.join('');
  const counts = [
    ...(gained > 0 ? [`${gained} new`] : []),
    ...(lost > 0 ? [`${lost} no longer yours`] : []),
  ];
  const unlisted = gained + lost - shown.length;
  const rest = unlisted > 0 ? [`And ${unlisted} more: see your calendar.`] : [];
  return [`Your shifts have changed: ${counts.join(', ')}.`, ...lines, ...rest].join('\n');
}
