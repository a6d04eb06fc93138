/** Shows the shifts of one week as a time line, for the calendars that preview a change. */

import type { ListedShift } from '#service/api/schedules.ts';
import { axisDayText, dayOf, daysAfter, dayText, startOf } from '../../core/days.ts';
import { momentText, now } from '../../core/time.ts';
import './week.css';

interface Span {
  /** The names of the people on call, or '' if nobody is. */
  readonly who: string;
  readonly isShared: boolean;
  readonly start: number;
  readonly end: number;
}

export function spanOf(shift: ListedShift): Span {
  return {
    who: shift.people.join(' + '),
    isShared: shift.people.length > 1,
    start: Date.parse(shift.startsAt),
    end: Date.parse(shift.endsAt),
  };
}

interface WeekProps {
  readonly monday: string;
  readonly spans: readonly Span[];
  readonly toneOf: (who: string) => string;
}

/** One week as a time line, with a bar for each shift. */
export function Week({ monday, spans, toneOf }: WeekProps) {
  const from = startOf(monday);
  const to = startOf(daysAfter(monday, 7));
  const today = dayOf(now.peek());
  const percent = (at: number): number => (100 * (at - from)) / (to - from);
  return (
    <div class="week">
      <div class="days" aria-hidden="true">
        {Array.from({ length: 7 }, (_, i) => daysAfter(monday, i)).map((day, i) => (
          <span key={day} class={day === today ? 'today' : undefined}>
            {i === 0 ? axisDayText(day) : dayText(day).split(' ', 2).join(' ')}
          </span>
        ))}
      </div>
      <ol aria-label={`Week of ${dayText(monday)}`}>
        {spans
          .filter(({ end, start }) => start < to && end > from)
          .map(({ end, start, who }) => {
            const left = percent(Math.max(start, from));
            const right = percent(Math.min(end, to));
            const times = `${momentText(Math.max(start, from))} to ${momentText(Math.min(end, to))}`;
            return (
              <li
                key={start}
                class={`tone-${toneOf(who)}`}
                style={{ left: `${left}%`, width: `${right - left}%` }}
                title={`${who || 'Nobody'}: ${times}`}
              >
                <bdi class={right - left < 8 ? 'hidden-text' : undefined}>{who || 'nobody'}</bdi>
                <span class="hidden-text">, {times}</span>
              </li>
            );
          })}
      </ol>
    </div>
  );
}
