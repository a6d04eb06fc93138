/** The calendar that saving the step Team would give: who is on call from when, and who is the backup. */

import type { ListedShift } from '../../../../api/schedules.ts';
import { Mark } from '../../components/mark.tsx';
import '../../components/table.css';
import { momentText } from '../../core/days.ts';
import { namesText } from '../definitions/sentences.ts';

interface Props {
  /** The shifts of the primary and of the secondary schedule. Null while the server is asked. */
  readonly shifts: readonly (readonly ListedShift[])[] | null;
}

export function ComingShifts({ shifts }: Props) {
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
  return (
    <table class="table coming" aria-busy={shifts === null}>
      <caption>The resulting calendar</caption>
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
              {secondary?.people.every((name) => primary?.people.includes(name)) && (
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
}

function Who({ shift }: { readonly shift: ListedShift | undefined }) {
  return (
    <>
      <bdi>{namesText(shift?.people ?? [])}</bdi>
      {shift?.override !== undefined && <span class="soft"> (override)</span>}
    </>
  );
}
