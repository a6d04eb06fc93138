/** Says in the step Team whom a page would reach with the edited turns. */

import type { ListedShift } from '../../../../api/schedules.ts';
import { Time } from '../../components/time/time.tsx';
import { namesText } from '../definitions/sentences.ts';
import type { Team } from './team.ts';

export const waitText = (wait: string): string => wait.replace(/^(\d+)m$/, '$1 minutes');

export function peopleOf(shift: ListedShift | undefined): string {
  return namesText(shift?.people ?? []);
}

/** Returns a warning if the secondary schedule has only people who are on call in the primary schedule too. */
export function ownBackupText([primary, secondary]: readonly (ListedShift | undefined)[]):
  | string
  | null {
  const backups = secondary?.people ?? [];
  if (backups.length === 0 || !backups.every((name) => primary?.people.includes(name))) return null;
  const is = backups.length > 1 ? 'are' : 'is';
  return `${namesText(backups)} ${is} on call and also next in turn, so nobody else is paged.`;
}

interface OutcomeProps {
  readonly team: Team;
  readonly stored: Team | null;
  /** The running shifts of the primary and the secondary schedule. */
  readonly running: readonly (ListedShift | undefined)[];
}

/** Says what a page would do now, and whether saving gives the running shift to somebody else. */
export function Outcome({ running, stored, team }: OutcomeProps) {
  const [now] = team.turns.people;
  const before = stored?.turns.people[0] ?? now;
  const wait = waitText(team.wait);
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
      {peopleOf(second) === peopleOf(first) ? (
        `, and repeats every ${wait} until it is acknowledged.`
      ) : (
        <>
          . Without an answer in {wait}, it goes to the next in turn, {whom(second)}. It repeats
          until one of them acknowledges.
        </>
      )}{' '}
      {stored === null &&
        'For an hour after that, the same alert on further hosts of the same environment causes only quiet messages.'}
      {before !== now && (
        <strong>
          {' '}
          Saving takes the running shift from <bdi>{before}</bdi>.
        </strong>
      )}
    </p>
  );
}
