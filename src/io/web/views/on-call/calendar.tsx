/** Shows five weeks of one schedule as a grid of days, or on a phone as a list of shifts. Past shifts cannot be chosen. */

import { computed } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { ScheduleDetails } from '#service/api/schedules.ts';
import { mayChange } from '../../components/account/may-change.ts';
import { Button } from '../../components/button.tsx';
import { DownloadLink } from '../../components/download.tsx';
import { Icon } from '../../components/icon.tsx';
import { Problem } from '../../components/notices.tsx';
import { resource } from '../../core/api.ts';
import { dayOf, daysAfter, dayText, hourText, mondayOf, startOf } from '../../core/days.ts';
import { useKeys } from '../../core/keys.ts';
import { pastPoint } from '../../core/past.ts';
import { route, setQuery } from '../../core/router.ts';
import { momentText, now, zoneName } from '../../core/time.ts';
import { useShifts } from './calendar-shifts.ts';
import { Names } from './names.tsx';
import { OverrideDialog, type Draft } from './override-dialog.tsx';
import { Overrides } from './overrides.tsx';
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
  // A page that shows an earlier state has only the schedule of that time, which cannot tell what was served before.
  const canGoBack = pastPoint === null || page > 0;
  const from = startOf(daysAfter(first, -MARGIN_DAYS));
  const to = startOf(daysAfter(first, DAYS + MARGIN_DAYS));
  const { problem, refresh, shifts } = useShifts(schedule, { from, to, present });
  useEffect(() => {
    const top = heading.current?.getBoundingClientRect().top ?? 0;
    if (isAsked && top > innerHeight * 0.7) heading.current?.scrollIntoView();
  }, [isAsked, shifts.length === 0]);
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
    { keys: 'k', does: 'Earlier weeks', run: () => canGoBack && setPage(page - 1) },
    { keys: 'n', does: 'New override', run: editFreely },
  ]);
  // Each person, and each set of people who share a shift, has a tone.
  const names = [
    ...new Set([...schedule.people, ...shifts.map(({ shift }) => shift.people.join())]),
  ];
  const dayItem = (day: string) => {
    const dayStart = startOf(day);
    const dayEnd = startOf(daysAfter(day, 1));
    const own = shifts.filter(({ end, start }) => start < dayEnd && end > dayStart);
    return (
      <li key={day} aria-current={day === today ? 'date' : undefined}>
        <h3>{dayText(day)}</h3>
        {own.slice(0, SHIFTS_PER_DAY_MAX).map(({ shift, start, end, isServed }) => {
          const { away, override, people, unknown } = shift;
          // Until the past has arrived, the running shift is cut at the present, which is not its real start.
          const begins =
            start >= dayStart && !(start === shifts[0]?.start && page === 0 && end > present);
          const isOver = isServed || Math.min(end, dayEnd) <= now.peek();
          // A phone lists a shift once. The running shift is listed today, where it can be chosen.
          const isListed =
            start <= present && present < end && unknown !== true && page === 0
              ? day === today
              : start >= dayStart || day === first;
          const tone =
            people.length === 0 ? 'bad gap' : TONES[names.indexOf(people.join()) % TONES.length];
          const classes = [
            unknown ? 'shift unknown' : `shift tone-${tone}`,
            isListed && 'listed',
            people.length > 1 && 'shared',
          ];
          const part = [Math.max(start, dayStart, present), Math.min(end, dayEnd)] as const;
          // Offer the whole shift only if both of its ends are known. Otherwise one click could override an open-ended
          // period, so offer only this day.
          const isWhole = end < to && (start > from || from <= present);
          const span = isWhole ? ([Math.max(start, present), end] as const) : part;
          const Element = isOver ? 'p' : 'button';
          return (
            <Element
              key={start}
              class={classes.filter(Boolean).join(' ')}
              {...(unknown && { title: 'The history does not say who was on call' })}
              {...(!isOver && { type: 'button', onClick: () => edit({ shift, span, part }) })}
            >
              {people.length === 0 && <Icon name={unknown ? 'question' : 'warning'} />}
              {begins && <span>{hourText(start)}</span>}
              <Names people={people} nobody={unknown ? 'unknown' : 'nobody'} />
              {away && <bdi class="soft">for {away.map((each) => each.person).join(', ')}</bdi>}
              {override !== undefined && !away && (
                <span title="Override">
                  <Icon name="edit" />
                  <span class="hidden-text">override</span>
                </span>
              )}
              <span class="until">{end < to ? `until ${momentText(end)}` : 'from then on'}</span>
            </Element>
          );
        })}
        {own.length > SHIFTS_PER_DAY_MAX && (
          <p class="soft small">and {own.length - SHIFTS_PER_DAY_MAX} more</p>
        )}
      </li>
    );
  };
  const years = [...new Set([first, daysAfter(first, DAYS - 1)].map((day) => day.slice(0, 4)))];
  // The plain calendar has only the last four weeks, so a page of the past downloads its own weeks.
  const bound = (days: number): string => new Date(startOf(daysAfter(first, days))).toISOString();
  const weeks = page < 0 ? { from: bound(0), to: bound(DAYS) } : {};
  const feed = resource('/schedules/{name}/calendar.ics', { name: schedule.name, query: weeks });
  return (
    <section class="card">
      <div class="bar">
        <h2 ref={heading}>
          <bdi>{schedule.name}</bdi>
        </h2>
        <span class="soft small">
          Times in {zoneName()}.
          {page < 0 ? (
            ` Shifts of ${years.join(' and ')}, as they were served.`
          ) : (
            <span class="changes"> Choose a shift to give it to somebody else.</span>
          )}
        </span>
        <span class="end weeks">
          <Button disabled={page === 0} onClick={() => setPage(0)}>
            Today
          </Button>
          <Button
            icon="up"
            name="Earlier weeks"
            disabled={!canGoBack}
            onClick={() => setPage(page - 1)}
          />
          <Button icon="down" name="Later weeks" onClick={() => setPage(page + 1)} />
          <DownloadLink
            kind="plain"
            path={feed}
            file={`${schedule.name}.ics`}
            title="Download the shifts as an iCalendar file"
          >
            Download
          </DownloadLink>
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
      <Problem message={problem} onRetry={refresh} />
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
