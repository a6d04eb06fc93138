/** Says in the step Team whom a page would reach with the edited turns. */

import type { ListedShift } from '#service/api/schedules.ts';
import { Time } from '../../components/time/time.tsx';
import { namesText } from '../../core/names.ts';
import { lengthText } from '../definitions/sentences.ts';
import type { Step } from './own.ts';
import type { Team } from './team.ts';

export function peopleOf(shift: ListedShift | undefined): string {
  return namesText(shift?.people ?? []);
}

interface OutcomeProps {
  readonly team: Team;
  readonly stored: Team | null;
  /** The steps of the policy after the two schedules. */
  readonly laterSteps: readonly Step[];
  /** The running shifts of the primary and the secondary schedule. */
  readonly running: readonly (ListedShift | undefined)[];
}

/** Says what a page would do now, and whether saving gives the running shift to somebody else. */
export function Outcome({ laterSteps, running, stored, team }: OutcomeProps) {
  const [now] = team.turns.people;
  const before = stored?.turns.people[0] ?? now;
  const wait = lengthText(team.wait);
  const [first, second = first] = running;
  const whom = (shift: ListedShift | undefined) => (
    <>
      <bdi>{peopleOf(shift)}</bdi>
      {shift?.override !== undefined && (
        <>
          {' '}
          (an override that ends <Time at={shift.endsAt} />)
        </>
      )}
    </>
  );
  return (
    <p class="outlook" role="status">
      A page goes to {whom(first)}
      {peopleOf(second) !== peopleOf(first) && (
        <>
          , after {wait} to {whom(second)}
        </>
      )}
      {laterSteps.map(({ notify = [] }, i) => (
        <span key={i}>
          , then to <bdi>{namesText(notify)}</bdi>
        </span>
      ))}
      , and repeats until acknowledged.
      {stored === null &&
        ' An acknowledgement holds the same alert on alike hosts for up to an hour.'}
      {before !== now && (
        <strong>
          {' '}
          Saving takes the running shift from <bdi>{before}</bdi>.
        </strong>
      )}
    </p>
  );
}
