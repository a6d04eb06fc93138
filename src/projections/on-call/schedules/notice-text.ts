/** Words a shift notice. Messages, the history and the web interface all show the same sentence. */

import type { ShiftNotice } from '../../tables/notifications.ts';
import { periodText } from './period-text.ts';

/** Returns the sentence of a notice to `person` about `schedule`. */
export function noticeText(shift: ShiftNotice, person = '', schedule = ''): string {
  const when = `in ${schedule} ${periodText(shift.period)}`;
  const substitute = shift.override?.person ?? '';
  switch (shift.kind) {
    case 'upcoming':
      return `Upcoming shift: ${person} is on call ${when}.`;
    case 'gained':
      return `Schedule changed: ${person} is now on call ${when}.`;
    case 'lost':
      return `Schedule changed: ${person} is no longer on call ${when}.`;
    case 'override':
      return `New override: ${person} is on call ${when}.`;
    case 'relieved':
      return `New override: ${substitute} takes over from ${person} ${when}.`;
    case 'cancelled':
      return `Override cancelled: ${person} no longer takes over ${when}.`;
    case 'restored':
      return `Override cancelled: ${substitute} no longer takes over ${when}. The shifts of ${person} in that time apply again.`;
  }
}
