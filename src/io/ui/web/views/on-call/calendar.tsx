/** Shows five weeks of one schedule as a grid of days. On a phone it becomes a list of shifts. */

import { computed } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { ListedShift, ScheduleDetails } from '../../../../api/schedules.ts';
import { mayChange } from '../../components/account/may-change.ts';
import { Button } from '../../components/button.tsx';
import { downloadWithToken } from '../../components/download.ts';
import { Icon } from '../../components/icon.tsx';
import { Problem } from '../../components/notices.tsx';
import { serverUrl, withQuery } from '../../core/address.ts';
import { useData } from '../../core/data.ts';
import { useKeys } from '../../core/keys.ts';
import { route, setQuery } from '../../core/router.ts';
import { now, zoneName } from '../../core/time.ts';
import {
  dayOf,
  daysAfter,
  dayText,
  hourText,
  momentText,
  mondayOf,
  startOf,
} from '../../core/days.ts';
import { Names } from './names.tsx';
import { OverrideDialog, type Draft } from './override-dialog.tsx';
import { Overrides, pathOf } from './overrides.tsx';
import { SubscribeDialog } from './subscribe.tsx';

const DAYS = 35;
/**
 * Shifts are loaded for this many days before and after the visible weeks, so that the shifts at the edges are
 * complete.
 */
const MARGIN_DAYS = 14;
const SHIFTS_PER_DAY_MAX = 25;
const TONES = ['info', 'good', 'warn', 'calm'] as const;
const MINUTE_MS = 60_000;

const minute = computed(() => Math.floor(now.value / MINUTE_MS) * MINUTE_MS);

interface CalendarProps {
  readonly schedule: ScheduleDetails;
  readonly people: readonly string[];
  /** Whether the URL names this schedule. The calendar is then scrolled into view. */
  readonly isAsked: boolean;
}

export function Calendar({ schedule, people, isAsked }: CalendarProps) {
  const [page, setPage] = useState(0);
  const [draft, setDraft] = useState<Draft | null>(null);
  const [isSubscribing, setSubscribing] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  const present = minute.value;
  const today = dayOf(present);
  const first = daysAfter(mondayOf(today), page * DAYS);
  const from = Math.max(startOf(today), startOf(daysAfter(first, -MARGIN_DAYS)));
  const to = startOf(daysAfter(first, DAYS + MARGIN_DAYS));
  const range = { from: new Date(from).toISOString(), to: new Date(to).toISOString() };
  const { value, isOld, problem } = useData<readonly ListedShift[]>(
    withQuery(`${pathOf(schedule)}/shifts`, range),
    ['config', 'overrides'],
  );
  useEffect(() => {
    const top = heading.current?.getBoundingClientRect().top ?? 0;
    if (isAsked && top > innerHeight * 0.7) heading.current?.scrollIntoView();
  }, [isAsked, value === null]);
  const edit = (next: Draft): void => {
    if (mayChange()) setDraft(next);
  };
  const editFreely = (): void => edit({ span: [present, startOf(daysAfter(today, 1))] });
  // The palette asks for the dialog, or for help with a swap, through this parameter.
  const asked = route.value.query.get('override');
  useEffect(() => {
    if (asked === 'swap') heading.current?.scrollIntoView({ block: 'center' });
    if (asked !== 'new') return;
    setQuery({ override: null }, { replace: true });
    editFreely();
  }, [asked]);
  useKeys('Calendar', [
    { keys: 'j', does: 'Later weeks', run: () => setPage(page + 1) },
    { keys: 'k', does: 'Earlier weeks', run: () => setPage(Math.max(0, page - 1)) },
    { keys: 'n', does: 'New override', run: editFreely },
  ]);
  const shifts = (isOld ? [] : (value ?? []))
    .map((shift) => ({ shift, start: Date.parse(shift.startsAt), end: Date.parse(shift.endsAt) }))
    .filter(({ end }) => end > present);
  // Each person, and each set of people who share a shift, has a tone.
  const names = [
    ...new Set([...schedule.people, ...shifts.map(({ shift }) => shift.people.join())]),
  ];
  const dayItem = (day: string) => {
    const [dayStart, dayEnd] = [startOf(day), startOf(daysAfter(day, 1))];
    const own =
      day < today ? [] : shifts.filter(({ start, end }) => start < dayEnd && end > dayStart);
    return (
      <li key={day} aria-current={day === today ? 'date' : undefined}>
        <h3>{dayText(day)}</h3>
        {own.slice(0, SHIFTS_PER_DAY_MAX).map(({ shift, start, end }) => {
          const { override, person } = shift;
          const begins = start >= dayStart && start > from;
          const isListed = start >= dayStart || day === first;
          const tone =
            person === null ? 'bad gap' : TONES[names.indexOf(shift.people.join()) % TONES.length];
          const part = [Math.max(start, dayStart, present), Math.min(end, dayEnd)] as const;
          // Offer the whole shift only if both of its ends are known. Otherwise one click could override an open-ended
          // period, so offer only this day.
          const isWhole = end < to && (start > from || from <= present);
          const span = isWhole ? ([Math.max(start, present), end] as const) : part;
          return (
            <button
              key={start}
              type="button"
              class={`shift tone-${tone}${isListed ? ' listed' : ''}${shift.people.length > 1 ? ' shared' : ''}`}
              onClick={() => edit({ shift, span, part })}
            >
              {person === null && <Icon name="warning" />}
              {begins && <span>{hourText(start)}</span>}
              <Names people={shift.people} />
              {override !== undefined && (
                <span title="Override">
                  <Icon name="edit" />
                  <span class="hidden-text">override</span>
                </span>
              )}
              <span class="until">{end < to ? `until ${momentText(end)}` : 'from then on'}</span>
            </button>
          );
        })}
        {own.length > SHIFTS_PER_DAY_MAX && (
          <p class="soft small">and {own.length - SHIFTS_PER_DAY_MAX} more</p>
        )}
      </li>
    );
  };
  const feed = `${pathOf(schedule)}/calendar.ics`;
  return (
    <section class="card">
      <div class="bar">
        <h2 ref={heading}>
          <bdi>{schedule.name}</bdi>
        </h2>
        <span class="soft small">
          Times in {zoneName()}.
          <span class="changes"> Choose a shift to give it to somebody else.</span>
        </span>
        <span class="end weeks">
          <Button
            icon="up"
            name="Earlier weeks"
            disabled={page === 0}
            onClick={() => setPage(page - 1)}
          />
          <Button icon="down" name="Later weeks" onClick={() => setPage(page + 1)} />
          <a
            class="button plain"
            href={serverUrl(feed)}
            download={`${schedule.name}.ics`}
            title="Download the shifts as an iCalendar file"
            onClick={(event) => void downloadWithToken(event, feed, `${schedule.name}.ics`)}
          >
            Download
          </a>
          <span class="changes">
            <Button onClick={() => setSubscribing(true)}>Calendar link</Button>
          </span>
          <span class="changes">
            <Button needs="silence" onClick={editFreely}>
              Override
            </Button>
          </span>
        </span>
      </div>
      <Problem message={problem} />
      {asked === 'swap' && (
        <p class="notice tone-info">
          <Icon name="info" />
          To swap two shifts, choose each of them in turn, and give it to the other person.
        </p>
      )}
      <ol class="calendar">
        {Array.from({ length: DAYS }, (_, offset) => dayItem(daysAfter(first, offset)))}
      </ol>
      <Overrides schedule={schedule} present={present} />
      {isSubscribing && (
        <SubscribeDialog
          schedule={schedule}
          people={people}
          onClose={() => setSubscribing(false)}
        />
      )}
      {draft && (
        <OverrideDialog
          {...draft}
          schedule={schedule}
          people={people}
          onClose={() => setDraft(null)}
        />
      )}
    </section>
  );
}
