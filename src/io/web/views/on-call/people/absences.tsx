/** Lists the absences that have not ended, and cancels an absence. */

import type { ListedAbsence, OnCallAnswer } from '#service/api/schedules.ts';
import { Button } from '../../../components/button.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { showError } from '../../../components/show-error.ts';
import { Time } from '../../../components/time/time.tsx';
import { call } from '../../../core/request.ts';
import { PeopleLinks } from '../names.tsx';
import { useShowMore } from '../show-more.tsx';

export function cancelAbsence({ id, person }: Pick<ListedAbsence, 'id' | 'person'>): void {
  call('DELETE /people/{name}/away/{id}', { name: person, id }).then(
    () => showMessage('The absence is cancelled.'),
    showError,
  );
}

interface AbsencesProps {
  readonly title: string;
  /** By default, the absences of all people are listed. */
  readonly person?: string;
  readonly onCall: OnCallAnswer;
}

export function Absences({ onCall, person, title }: AbsencesProps) {
  const absences = onCall.absences?.filter((each) => each.person === (person ?? each.person)) ?? [];
  const [shown, more] = useShowMore(absences, 5, 'absence');
  if (absences.length === 0) return null;
  return (
    <section class="card overrides" aria-label={title}>
      <h2>{title}</h2>
      <ul>
        {shown.map((absence) => (
          <li key={absence.id}>
            <p>
              {person === undefined && (
                <strong>
                  <PeopleLinks people={[absence.person]} />{' '}
                </strong>
              )}
              <Time at={absence.startsAt} as="minute" /> to <Time at={absence.endsAt} as="minute" />
              {absence.cover !== null && <bdi class="soft">, covered by {absence.cover}</bdi>}
            </p>
            <span class="changes">
              <Button needs="silence" onClick={() => cancelAbsence(absence)}>
                Cancel absence
              </Button>
            </span>
          </li>
        ))}
      </ul>
      {more}
    </section>
  );
}
