/** Shows a time within an incident. The head of the page has the incident's date, so most times need none. */

import { dayOf, dayText } from '../../../core/days.ts';
import { clockText, dateTimeText, zoneName } from '../../../core/time.ts';

interface ClockProps {
  readonly at: string;
  /** A time on the day that the reader assumes. A time on any other day is shown with its date. */
  readonly day: string;
}

export function Clock({ at, day }: ClockProps) {
  const ms = Date.parse(at);
  return (
    <time dateTime={at} title={`${dateTimeText(ms)} ${zoneName()}`}>
      {dayOf(ms) !== dayOf(Date.parse(day)) && `${dayText(dayOf(ms))} `}
      {clockText(ms)}
    </time>
  );
}
