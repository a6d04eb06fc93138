/** The cards that say who is on call in a schedule, now and next. */

import type { ScheduleDetails } from '../../../service/api/schedules.ts';
import { Icon } from '../../components/icon.tsx';
import { Mark } from '../../components/mark.tsx';
import { UnreachableOnCall } from '../../components/notifications/unreachable.tsx';
import { momentText } from '../../core/days.ts';
import { linkTo } from '../../core/router.ts';
import { PeopleLinks } from './names.tsx';

interface ScheduleCardProps {
  readonly schedule: ScheduleDetails;
  readonly isChosen: boolean;
  readonly query: URLSearchParams;
}

export function ScheduleCard({
  schedule: { name, next, override, peopleOnCall, person, until },
  isChosen,
  query,
}: ScheduleCardProps) {
  const isGapNext = person !== null && until !== null && next?.startsAt !== until;
  return (
    <li class={person === null ? 'card tone-bad' : 'card'}>
      <a class="soft" href={linkTo(['on-call', name], query)} aria-current={isChosen}>
        <bdi>{name}</bdi>
      </a>
      <strong>
        <Icon name={person === null ? 'warning' : 'person'} />
        <PeopleLinks people={peopleOnCall} nobody="Nobody" />
        {override !== null && <span class="count">override</span>}
      </strong>
      <span>{until === null ? 'with no end in sight' : `until ${momentText(until)}`}</span>
      {isGapNext && (
        <Mark tone="bad" icon="warning">
          then nobody
        </Mark>
      )}
      {next !== null && (
        <span class="soft">
          next <PeopleLinks people={next.people} />
          {isGapNext && `, from ${momentText(next.startsAt)}`}
        </span>
      )}
      <UnreachableOnCall schedule={name} />
    </li>
  );
}
