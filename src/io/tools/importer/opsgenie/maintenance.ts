/** Finds the maintenance windows in which Opsgenie turns an integration off. */

import type { Period } from '../account.ts';
import type { AddNote } from '../notes.ts';
import type { Download } from './download.ts';

/**
 * Returns the running and future windows of each integration, by the integration's id. A window without an end gets the
 * end of the imported year. Reports each window that does anything else, such as turning a policy on.
 */
export function maintenanceOf(
  { maintenance, year }: Download,
  note: AddNote,
): ReadonlyMap<string, readonly Period[]> {
  const windows = new Map<string, Period[]>();
  for (const { description, id, rules, status, time } of maintenance ?? []) {
    const period = { from: time?.startDate ?? year.from, to: time?.endDate ?? year.to };
    if (status === 'past' || status === 'cancelled' || period.to <= year.from) continue;
    const turnedOff = rules.filter(
      ({ entity, state }) => entity.type === 'integration' && state !== 'enabled',
    );
    for (const { entity } of turnedOff)
      windows.set(entity.id, [...(windows.get(entity.id) ?? []), period]);
    if (turnedOff.length === 0 || turnedOff.length < rules.length)
      note(
        'action',
        'A maintenance window turns policies on or off, or Opsgenie did not show what the window does. The window is not imported, so alerts page during it. Add a silence for the alerts that it should keep quiet.',
        description || id,
      );
  }
  return windows;
}
