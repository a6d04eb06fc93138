/** The cards that say who is on call in a schedule, now and next. */

import { useState } from 'preact/hooks';
import type { ScheduleDetails } from '#service/api/schedules.ts';
import { Button } from '../../components/button.tsx';
import { Icon } from '../../components/icon.tsx';
import { Mark } from '../../components/mark.tsx';
import { UnreachableOnCall } from '../../components/notifications/unreachable.tsx';
import { dayOf, daysAfter, startOf } from '../../core/days.ts';
import { linkTo, route } from '../../core/router.ts';
import { momentText, now } from '../../core/time.ts';
import { PeopleLinks } from './names.tsx';
import { OverrideDialog, type Draft } from './override-dialog.tsx';

/** A cover is proposed for the rest of a shift that ends within this time, and otherwise only for the rest of the day. */
const PROPOSED_MS_MAX = 14 * 86_400_000;

interface ScheduleCardsProps {
  readonly label: string;
  readonly schedules: readonly ScheduleDetails[];
  /** The names of all people. */
  readonly people: readonly string[];
  /** The schedule whose calendar is shown. */
  readonly chosen?: ScheduleDetails | undefined;
  readonly offersCover: boolean;
}

export function ScheduleCards({
  chosen,
  label,
  offersCover,
  people,
  schedules,
}: ScheduleCardsProps) {
  const [draft, setDraft] = useState<(Draft & { readonly name: string }) | null>(null);
  const covered = schedules.find(({ name }) => name === draft?.name);
  const cover = ({ name, until }: ScheduleDetails): void => {
    const start = Math.floor(now.peek() / 60_000) * 60_000;
    const end = until === null ? Infinity : Date.parse(until);
    const part = [start, Math.min(end, startOf(daysAfter(dayOf(start), 1)))] as const;
    setDraft({ name, part, span: end - start > PROPOSED_MS_MAX ? part : [start, end] });
  };
  return (
    <>
      <ul class="duties" aria-label={label}>
        {schedules.map((each) => (
          <ScheduleCard
            key={each.name}
            schedule={each}
            isChosen={each === chosen}
            onCover={offersCover ? () => cover(each) : null}
          />
        ))}
      </ul>
      {draft && covered && (
        <OverrideDialog
          {...draft}
          schedule={covered}
          people={people}
          onClose={() => setDraft(null)}
        />
      )}
    </>
  );
}

interface ScheduleCardProps {
  readonly schedule: ScheduleDetails;
  readonly isChosen: boolean;
  readonly onCover: (() => void) | null;
}

function ScheduleCard({ schedule, isChosen, onCover }: ScheduleCardProps) {
  const { name, next, override, peopleOnCall, until } = schedule;
  const q = route.value.query.get('q');
  const isGapNext = peopleOnCall.length > 0 && until !== null && next?.startsAt !== until;
  return (
    <li class={peopleOnCall.length === 0 ? 'card tone-bad' : 'card'}>
      <a class="soft" href={linkTo(['on-call', name], q ? { q } : {})} aria-current={isChosen}>
        <bdi>{name}</bdi>
      </a>
      <strong>
        <Icon name={peopleOnCall.length === 0 ? 'warning' : 'person'} />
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
      {onCover && (
        <div class="changes">
          <Button needs="silence" onClick={onCover}>
            Cover a shift
          </Button>
        </div>
      )}
    </li>
  );
}
