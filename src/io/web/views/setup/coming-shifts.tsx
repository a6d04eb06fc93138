/** The calendar that saving the step Team would give: who is on call from when, and who is the backup. */

import type { ListedShift } from '#service/api/schedules.ts';
import { Mark } from '../../components/mark.tsx';
import { Note } from '../../components/signs.tsx';
import '../../components/table.css';
import { namesText } from '../../core/names.ts';
import { linkTo } from '../../core/router.ts';
import { momentText } from '../../core/time.ts';

interface Props {
  /** The shifts of the primary and of the secondary schedule. Null while the server is asked. */
  readonly shifts: readonly (readonly ListedShift[])[] | null;
  /** The name of the secondary schedule. */
  readonly secondary: string;
}

export function ComingShifts({ secondary: name, shifts }: Props) {
  // The times of the API are in UTC, and have one format, so they compare as text.
  const starts = [...new Set(shifts?.flat().map(({ startsAt }) => startsAt))].sort();
  const now =
    shifts
      ?.map(([first]) => first?.startsAt ?? '')
      .sort()
      .at(-1) ?? '';
  const rows = starts
    .filter((start) => start >= now)
    .map((start) => ({
      start,
      running: (shifts ?? []).map((list) => list.findLast(({ startsAt }) => startsAt <= start)),
    }));
  const alone = rows.find(({ running }) => lacksBackup(running));
  const table = (
    <table class="table coming" aria-label="The resulting calendar" aria-busy={shifts === null}>
      <thead>
        <tr>
          <th>From</th>
          <th>On call</th>
          <th>Backup</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(({ running: [primary, secondary], start }, i) => (
          <tr key={start}>
            <td>{i === 0 ? 'Now' : momentText(start)}</td>
            <td>
              <Who shift={primary} />
            </td>
            <td>
              <Who shift={secondary} />{' '}
              {lacksBackup([primary, secondary]) && (
                <Mark tone="warn" icon="warning">
                  no backup
                </Mark>
              )}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
  if (alone === undefined) return table;
  return (
    <>
      {table}
      <Note tone="warn">
        <bdi>{namesText(alone.running[0]?.people ?? [])}</bdi> has no backup{' '}
        {alone === rows[0] ? 'now' : `from ${momentText(alone.start)}`}. Add a person to the turns,
        or{' '}
        <a href={linkTo(['on-call', name], { override: 'new' })}>
          add an override in <bdi>{name}</bdi>
        </a>
        .
      </Note>
    </>
  );
}

/** Whether the secondary schedule has only people who are on call in the primary schedule too. */
function lacksBackup([primary, secondary]: readonly (ListedShift | undefined)[]): boolean {
  return secondary?.people.every((name) => primary?.people.includes(name)) === true;
}

function Who({ shift }: { readonly shift: ListedShift | undefined }) {
  return (
    <>
      <bdi>{namesText(shift?.people ?? [])}</bdi>
      {shift?.away !== undefined ? (
        <bdi class="soft"> (for {namesText(shift.away.map(({ person }) => person))})</bdi>
      ) : (
        shift?.override !== undefined && <span class="soft"> (override)</span>
      )}
    </>
  );
}
