/** The Review view. It shows the incidents, interruptions and hours on call of a period, beside the period before. */

import { useRef } from 'preact/hooks';
import type { Review as Answer, ReviewPeriod } from '#service/api/review.ts';
import { Button } from '../../../components/button.tsx';
import { Help } from '../../../components/help.tsx';
import { Empty, Loading, Outages, Problem } from '../../../components/notices.tsx';
import { submitWith } from '../../../components/submit.ts';
import { resource } from '../../../core/api.ts';
import { useData } from '../../../core/data.ts';
import { dayOf, daysAfter, dayText, hourText, mondayOf } from '../../../core/days.ts';
import { setQuery, type Route } from '../../../core/router.ts';
import { momentText, now, zoneName } from '../../../core/time.ts';
import { SectionHead } from '../../definitions/section.tsx';
import { Days, Hours } from './charts.tsx';
import { incidentsLink } from './links.ts';
import type { ReviewProps } from './parts.tsx';
import './review.css';
import { Alerts, Availability, People, Summary, Teams } from './tables.tsx';

/** A period as the URL has it. `to` is the day after its last day. Without both, the period is the last 30 days. */
interface Dates {
  readonly from: string | null;
  readonly to: string | null;
}

/** The most unknown times that are listed for each period. */
const UNKNOWN_SHOWN = 3;

export function Review({ query }: Route) {
  const [from = null, to = null, team = null] = ['from', 'to', 'team'].map((it) => query.get(it));
  const path = resource('/history/review', {
    query: { by: 'incident', from, to, team, days_tz: zoneName() },
  });
  const { isOld, problem, refresh, value: review } = useData(path);
  const teams = review?.teams?.flatMap((row) => row.team ?? []) ?? [];
  return (
    <div class="page review">
      <SectionHead view="Incidents" tab="review">
        <span class="end">
          <Help page="review" />
        </span>
      </SectionHead>
      <div class="bar periods">
        <div class="choice wraps" role="group" aria-label="Period">
          {Object.entries(presetsOn(dayOf(now.peek()))).map(([title, dates]) => (
            <button
              key={title}
              type="button"
              aria-pressed={dates.from === from && dates.to === to}
              onClick={() => setQuery({ ...dates })}
            >
              {title}
            </button>
          ))}
        </div>
        {review !== null && (
          <OwnDates
            key={review.periods.current.from + review.periods.current.to}
            {...review.periods.current}
          />
        )}
        {(teams.length > 0 || team !== null) && (
          <label class="field">
            <span>Team</span>
            <select
              class="input"
              value={team ?? ''}
              onChange={({ currentTarget }) => setQuery({ team: currentTarget.value })}
            >
              <option value="">All teams</option>
              {[...new Set([...teams, ...(team === null ? [] : [team])])].map((name) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </label>
        )}
      </div>
      <Problem message={problem} onRetry={refresh} />
      {review === null || isOld ? problem === null && <Loading /> : <Sections review={review} />}
    </div>
  );
}

/** Returns the periods to offer on a day, by their titles. */
function presetsOn(today: string): Readonly<Record<string, Dates>> {
  const [year = 0, month = 0] = today.split('-').map(Number);
  const firstOf = (monthsAgo: number): string =>
    new Date(Date.UTC(year, month - 1 - monthsAgo)).toISOString().slice(0, 10);
  const intoQuarter = (month - 1) % 3;
  return {
    '30 days': { from: null, to: null },
    'Last week': { from: daysAfter(mondayOf(today), -7), to: mondayOf(today) },
    'Last month': { from: firstOf(1), to: firstOf(0) },
    'Last quarter': { from: firstOf(intoQuarter + 3), to: firstOf(intoQuarter) },
  };
}

function OwnDates({ days }: ReviewPeriod) {
  const first = useRef<HTMLInputElement>(null);
  const last = useRef<HTMLInputElement>(null);
  const show = (): void =>
    setQuery({ from: first.current?.value ?? '', to: daysAfter(last.current?.value ?? '', 1) });
  return (
    <form class="dates" onSubmit={submitWith(show)}>
      <label class="field">
        <span>First day</span>
        <input ref={first} class="input" type="date" required defaultValue={days[0]?.day} />
      </label>
      <label class="field">
        <span>Last day</span>
        <input ref={last} class="input" type="date" required defaultValue={days.at(-1)?.day} />
      </label>
      <Button type="submit">Show</Button>
    </form>
  );
}

function Sections({ review }: ReviewProps) {
  const { periods, summary } = review;
  if (summary.current === null) {
    return (
      <Empty title="This period is unknown">
        Nothing is known from {periodText(periods.current)}: {periods.current.unknown[0]?.reason}.
      </Empty>
    );
  }
  return (
    <>
      <p>
        <strong>{periodText(periods.current)}</strong>
        <span class="soft">
          {summary.previous === null
            ? `. The period before is unknown: ${periods.previous.unknown[0]?.reason}.`
            : `, compared with ${periodText(periods.previous)}`}
        </span>
      </p>
      {summary.previous !== null && <UnknownTimes {...periods.previous} />}
      <UnknownTimes {...periods.current} />
      <Outages outages={periods.current.outages} />
      <DominantDay review={review} which="current" />
      <DominantDay review={review} which="previous" />
      <Summary review={review} />
      <Teams review={review} />
      <Availability review={review} />
      <Days review={review} />
      <Alerts review={review} />
      <Hours review={review} />
      <People review={review} />
    </>
  );
}

function DominantDay({ review, which }: ReviewProps & { readonly which: keyof Answer['periods'] }) {
  const { days, dominantDay } = review.periods[which];
  const day = days.find((each) => each.day === dominantDay);
  if (day === undefined) return null;
  return (
    <p class="caveat tone-calm">
      <a href={incidentsLink(review, day, {})}>{dayText(day.day)}</a> had{' '}
      {day.incidents?.toLocaleString('en')} of the{' '}
      {review.summary[which]?.incidents.toLocaleString('en')} incidents of{' '}
      {which === 'current' ? 'this period' : 'the period before'}, so the medians and the scale of
      the daily chart mostly reflect that day.
    </p>
  );
}

function UnknownTimes({ unknown }: ReviewPeriod) {
  if (unknown.length === 0) return null;
  const parts = unknown.map((part) => `${periodText(part)} (${part.reason})`);
  const more = parts.length > UNKNOWN_SHOWN ? `; and ${parts.length - UNKNOWN_SHOWN} more` : '';
  return (
    <p class="caveat tone-warn">
      Unknown: {parts.slice(0, UNKNOWN_SHOWN).join('; ')}
      {more}. A figure with a + lacks this time.
    </p>
  );
}

/** Formats a period. If it consists of whole days, the text names its first and its last day. */
function periodText(period: Pick<ReviewPeriod, 'from' | 'to'>): string {
  const from = Date.parse(period.from);
  const to = Date.parse(period.to);
  if (hourText(from) === '00:00' && hourText(to) === '00:00')
    return `${momentText(from, 'day')} to ${momentText(Math.max(from, to - 1), 'day')}`;
  return `${momentText(from)} to ${momentText(to)}`;
}
