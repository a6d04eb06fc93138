/** The calendar of a schedule that is being edited. The server computes the shifts from the draft. */

import { useState } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { Mark } from '../../../components/mark.tsx';
import { Problem } from '../../../components/notices.tsx';
import { spanOf, Week } from '../../../components/time/week.tsx';
import { messageOf } from '../../../core/data.ts';
import { dayOf, daysAfter, mondayOf, startOf } from '../../../core/days.ts';
import { call, hasStatus } from '../../../core/request.ts';
import { momentText, now, zoneName } from '../../../core/time.ts';
import { useAnswer } from '../editor/use-answer.ts';
import { isMap, type Definition } from '../words.ts';
import { keptItems } from './rotation-order.ts';
import { listOf } from './values.ts';

const WEEKS = 4;
const PAUSE_MS = 250;
const TONES = ['info', 'good', 'warn', 'calm'] as const;
/** The number of shifts that are listed in words below the calendar. */
const LISTED_MAX = 3;

/** Returns the draft without the rows in which no person is chosen yet, or null if it has no person at all. */
export function withoutBlanks(schedule: Definition): Definition | null {
  const filled = listOf(schedule['rotations'])
    .filter(isMap)
    .map((each) => ({ ...each, people: listOf(each['people']).filter((name) => name !== '') }));
  const rotations = keptItems(filled, (i) => filled[i]?.people.length !== 0);
  return rotations.length === 0 ? null : { ...schedule, rotations };
}

export function ShiftsPreview({ schedule }: { readonly schedule: Definition }) {
  const [page, setPage] = useState(0);
  const present = now.peek();
  const first = daysAfter(mondayOf(dayOf(present)), page * WEEKS * 7);
  const from = startOf(first);
  const to = startOf(daysAfter(first, WEEKS * 7));
  const draft = withoutBlanks(schedule);
  const body = {
    schedule: draft ?? {},
    from: new Date(from).toISOString(),
    to: new Date(to).toISOString(),
  };
  const { error, isBusy, value } = useAnswer(draft && JSON.stringify(body), PAUSE_MS, (signal) =>
    call('POST /schedule-preview', { body, signal }),
  );
  const spans = (value ?? []).map(spanOf);
  const coming = spans.filter(({ end }) => end > present);
  const names = [...new Set(coming.map(({ who }) => who))];
  const toneOf = (who: string): string =>
    who === '' ? 'bad gap' : (TONES[names.indexOf(who) % TONES.length] ?? 'calm');
  const gap = coming.find(({ who }) => who === '');
  return (
    <section class="card stack shifts" aria-label="Calendar" aria-busy={isBusy}>
      <div class="bar">
        <h2>Calendar</h2>
        <span class="soft small">Times in {zoneName()}</span>
        <span class="end">
          <Button
            kind="quiet"
            icon="up"
            name="Earlier weeks"
            disabled={page === 0}
            onClick={() => setPage(page - 1)}
          />
          <Button kind="quiet" icon="down" name="Later weeks" onClick={() => setPage(page + 1)} />
        </span>
      </div>
      {draft === null && <p class="soft">Choose a person to see the shifts.</p>}
      {hasStatus(error, 400) ? (
        <p class="notice tone-warn">The shifts cannot be shown: {messageOf(error)}</p>
      ) : (
        <Problem message={error ? messageOf(error) : null} />
      )}
      {Array.from({ length: WEEKS }, (_, week) => (
        <Week key={week} monday={daysAfter(first, week * 7)} spans={coming} toneOf={toneOf} />
      ))}
      <ul class="small" aria-live="polite">
        {coming.slice(0, LISTED_MAX).map(({ end, isShared, start, who }) => (
          <li key={start}>
            <strong>
              <bdi>{who || 'Nobody'}</bdi>
            </strong>{' '}
            {start <= present
              ? `${isShared ? 'are' : 'is'} on call now`
              : `from ${momentText(start)}`}
            {end < to && `, until ${momentText(end)}`}
          </li>
        ))}
      </ul>
      {gap && (
        <p>
          <Mark tone="bad" icon="warning">
            {gap.start <= present ? 'nobody on call now' : `gap from ${momentText(gap.start)}`}
          </Mark>
        </p>
      )}
    </section>
  );
}
