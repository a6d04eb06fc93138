/**
 * The charts of the review: incidents by day, and interruptions by weekday and hour. They are made of plain elements, so
 * they follow the theme, and each has its numbers in a table.
 */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { ReviewPeriod } from '#service/api/review.ts';
import { counted } from '../../../core/counted.ts';
import { axisDayText, dayText } from '../../../core/days.ts';
import { go } from '../../../core/router.ts';
import { incidentsLink } from './links.ts';
import { Section, type ReviewProps } from './parts.tsx';

type Day = ReviewPeriod['days'][number];

const WEEKDAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];
const HOURS = Array.from({ length: 24 }, (_, hour) => hour);
const PERIOD_TITLES = { previous: 'The period before', current: 'This period' } as const;

export function Days({ review }: ReviewProps) {
  const { current, previous } = review.periods;
  const most = Math.max(1, ...[...previous.days, ...current.days].map((it) => it.incidents ?? 0));
  const shown = review.summary.previous === null ? ['current'] : ['previous', 'current'];
  const periods = shown as readonly (keyof typeof PERIOD_TITLES)[];
  return (
    <Section
      review={review}
      title="Incidents by day"
      about={`Days are in ${review.zone.replaceAll('_', ' ')}. Choose a day to see its incidents.`}
      tables={{ days: 'CSV' }}
    >
      <div class="daily" role="img" aria-label="A bar for each day. The numbers follow below.">
        <p class="scale">
          <span>{most.toLocaleString('en')}</span>
          <span>0</span>
        </p>
        {periods.map((which) => {
          const { days } = review.periods[which];
          return (
            <div key={which} class={which} style={{ flexGrow: days.length }}>
              <div class="bars">
                {days.map((day) => (
                  <span
                    key={day.day}
                    class={day.isComplete ? undefined : 'unknown'}
                    title={`${dayText(day.day)}: ${incidentsText(day)}`}
                    onClick={() => day.incidents && go(incidentsLink(review, day, {}))}
                  >
                    {(day.incidents ?? 0) > 0 && (
                      <i style={{ height: `${(100 * (day.incidents ?? 0)) / most}%` }} />
                    )}
                  </span>
                ))}
              </div>
              <p class="axis">
                <span>{axisDayText(days[0]?.day ?? '')}</span>
                {days.length > 1 && <span>{axisDayText(days.at(-1)?.day ?? '')}</span>}
              </p>
            </div>
          );
        })}
      </div>
      <p class="legend" aria-hidden="true">
        {periods.map((which) => (
          <span key={which} class={which}>
            {PERIOD_TITLES[which]}
          </span>
        ))}
        {periods.some((which) => review.periods[which].unknown.length > 0) && (
          <span class="unknown">Unknown</span>
        )}
      </p>
      <details>
        <summary>The numbers of each day</summary>
        {periods.toReversed().map((which) => (
          <ul key={which} class="numbers" aria-label={PERIOD_TITLES[which]}>
            {review.periods[which].days.map((day) => (
              <li key={day.day}>
                <span>{dayText(day.day)}</span>{' '}
                {day.incidents ? (
                  <a href={incidentsLink(review, day, {})}>{incidentsText(day)}</a>
                ) : (
                  incidentsText(day)
                )}
              </li>
            ))}
          </ul>
        ))}
      </details>
    </Section>
  );
}

function incidentsText({ incidents, isComplete }: Day): string {
  if (incidents === null) return 'unknown';
  return `${isComplete ? '' : 'at least '}${counted(incidents, 'incident')}`;
}

export function Hours({ review }: ReviewProps) {
  const { current, previous } = review.periods;
  const [which, setWhich] = useState<keyof typeof PERIOD_TITLES>('current');
  const period = review.periods[which];
  // Both periods have one scale, so that their colours can be compared.
  const most = Math.max(1, ...[current, previous].flatMap(({ hours }) => hours?.flat() ?? []));
  const cell = (weekday: number, hour: number) => {
    const count = period.hours?.[weekday]?.[hour] ?? 0;
    const selection = { weekday: String(weekday + 1), hour: String(hour) };
    return (
      <td
        key={`${weekday} ${hour}`}
        class={`level${Math.ceil((4 * count) / most)} ${timeOfDay(weekday, hour)}`}
      >
        {count === 0 ? (
          <span class="hidden-text">0</span>
        ) : (
          <a href={incidentsLink(review, period, selection)}>{count}</a>
        )}
      </td>
    );
  };
  const weekdays = WEEKDAYS;
  const hours = HOURS.map(hourText);
  return (
    <Section
      review={review}
      title="Interruptions by weekday and hour"
      about="Each interruption is at the local time of its person, which is the time zone of their schedule."
      tables={{ hours: 'CSV' }}
    >
      {previous.hours !== null && (
        <div class="choice" role="group" aria-label="Period of the interruptions">
          {(['current', 'previous'] as const).map((each) => (
            <button
              key={each}
              type="button"
              aria-pressed={each === which}
              onClick={() => setWhich(each)}
            >
              {PERIOD_TITLES[each]}
            </button>
          ))}
        </div>
      )}
      {/* A phone has no space for 24 columns, so it gets the same table with a column for each weekday. */}
      <Grid shape="wide" rows={weekdays} columns={hours} cell={cell} />
      <Grid shape="tall" rows={hours} columns={weekdays} cell={(hour, day) => cell(day, hour)} />
      <Legend />
    </Section>
  );
}

export function Legend({ hasPrevious = false }: { readonly hasPrevious?: boolean }) {
  return (
    <p class="legend">
      <span class="sleep">Sleep, 22 to 08</span>
      <span class="other">Other hours</span>
      <span class="working">Working hours, 08 to 18 on weekdays</span>
      {hasPrevious && <span class="previous">{PERIOD_TITLES.previous}</span>}
    </p>
  );
}

interface GridProps {
  readonly shape: 'wide' | 'tall';
  readonly rows: readonly string[];
  readonly columns: readonly string[];
  readonly cell: (row: number, column: number) => ComponentChildren;
}

function Grid({ cell, columns, rows, shape }: GridProps) {
  return (
    <table class={`heat ${shape}`}>
      <caption class="hidden-text">Interruptions by weekday and hour</caption>
      <thead>
        <tr>
          <td />
          {columns.map((title) => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((title, row) => (
          <tr key={title}>
            <th scope="row">{title}</th>
            {columns.map((_, column) => cell(row, column))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function hourText(hour: number): string {
  return String(hour).padStart(2, '0');
}

/** Chooses the colour of an hour. The server counts by the same hours, in `replay/review/interruptions.ts`. */
function timeOfDay(weekday: number, hour: number): string {
  if (hour >= 22 || hour < 8) return 'sleep';
  return weekday < 5 && hour < 18 ? 'working' : 'other';
}
