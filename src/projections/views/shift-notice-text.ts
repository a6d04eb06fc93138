/** Words a shift notice. Messages, the history and the web interface all show the same sentence. */

import { peopleOfOverride } from '#commands/on-call/overrides.ts';
import { namesText } from '#fold/alerting/on-call/schedules/names-text.ts';
import { periodText } from '#fold/alerting/on-call/schedules/period-text.ts';
import type { ShiftNotice } from '#state/tables/notifications.ts';

/** Returns the sentence of a notice to `person` about `schedule`. */
export function noticeText(shift: ShiftNotice, person = '', schedule = ''): string {
  const when = `in ${schedule} ${periodText(shift.period)}`;
  const substitutes = shift.override === undefined ? [] : peopleOfOverride(shift.override);
  const takesOver = substitutes.length === 1 ? 'takes over' : 'take over';
  switch (shift.kind) {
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
