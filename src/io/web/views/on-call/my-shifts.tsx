/** Lists the next shifts of a person: on their page, and for the signed-in person at the top of the On call view. */

import type { ScheduleDetails } from '#service/api/schedules.ts';
import { Mark } from '../../components/mark.tsx';
import { useData } from '../../core/data.ts';
import { linkTo } from '../../core/router.ts';
import { momentText } from '../../core/time.ts';
import { shiftsOf } from './data.ts';
import { periodsOnCall } from './periods.ts';
import { useShowMore } from './show-more.tsx';

/** Shifts that begin within this many weeks are listed. */
const WEEKS = 5;
/** Shifts are loaded for one more week, so that the last listed shift has its real end. */
const LOADED_MS = (WEEKS + 1) * 7 * 86_400_000;
const LISTED_MS = WEEKS * 7 * 86_400_000;
const SHIFTS_PER_SCHEDULE_MAX = 2;

/** Whether a person is in a rotation of the schedule, or has an override that has not ended at the time `now`. */
export function hasShifts(schedule: ScheduleDetails, person: string | null, now: string): boolean {
  return (
    person !== null &&
    (schedule.people.includes(person) ||
      schedule.overrides.some((each) => each.people.includes(person) && each.endsAt > now))
  );
}

interface MyShiftsProps {
  readonly title: string;
  readonly person: string;
  /** The schedules in which the person has shifts. */
  readonly schedules: readonly ScheduleDetails[];
  /** The time of the server's answer about the schedules. */
  readonly now: string;
}

export function MyShifts({ schedules, title, ...props }: MyShiftsProps) {
  const [shown, more] = useShowMore(schedules, 4, 'schedule');
  return (
    <section class="card my-shifts" aria-labelledby="my-shifts">
      <h2 id="my-shifts">{title}</h2>
      {schedules.length === 0 && (
        <p class="soft">
          <bdi>{props.person}</bdi> is in no schedule.
        </p>
      )}
      <ul>
        {shown.map((schedule) => (
          <ShiftsIn key={schedule.name} schedule={schedule} {...props} />
        ))}
      </ul>
      {more}
    </section>
  );
}

function ShiftsIn({
  now,
  person,
  schedule,
}: Omit<MyShiftsProps, 'schedules' | 'title'> & { readonly schedule: ScheduleDetails }) {
  const from = Date.parse(now);
  const to = from + LOADED_MS;
  const { value, problem } = useData(
    shiftsOf(schedule, { from: now, to: new Date(to).toISOString() }),
  );
  const own =
    value &&
    periodsOnCall(value, person)
      .filter(({ startsAt }) => Date.parse(startsAt) < from + LISTED_MS)
      .slice(0, SHIFTS_PER_SCHEDULE_MAX);
  return (
    <li>
      <a href={linkTo(['on-call', schedule.name])}>
        <bdi>{schedule.name}</bdi>
      </a>
      {problem !== null && <span class="soft">{problem}</span>}
      {own?.length === 0 && <span class="soft">no shift in the next {WEEKS} weeks</span>}
      {own?.map(({ endsAt, startsAt }, i) => {
        const until = Date.parse(endsAt) < to ? `until ${momentText(endsAt)}` : '';
        return Date.parse(startsAt) <= from ? (
          <Mark key={startsAt} tone="info" icon="person">
            {`on call now ${until}`.trim()}
          </Mark>
        ) : (
          <span key={startsAt}>
            {`${i > 0 ? 'then ' : ''}from ${momentText(startsAt)}`}{' '}
            <span class="until">{until}</span>
          </span>
        );
      })}
    </li>
  );
}
