/** Decides whether a notification came at night, for `noise` and what-if. */

import { offsetAt } from '#base/lib/time/zone.ts';
import type { Config } from '#commands/config/config.ts';

const NIGHT = { from: 22, to: 7 } as const;

export function isNight(at: number, zone: string): boolean {
  const hour = new Date(at + offsetAt(at, zone)).getUTCHours();
  return hour >= NIGHT.from || hour < NIGHT.to;
}

/**
 * Returns the time zone in which to evaluate a person's nights. It is the zone of the schedule that reached the person;
 * failing that, of the first schedule that lists them; failing that, of the first schedule. Without any schedule it is
 * UTC.
 */
export function zoneOfPerson(
  config: Config | undefined,
  person: string,
  schedule: string | undefined,
): string {
  const all = config?.schedules ?? [];
  const own =
    all.find(({ name }) => name === schedule) ??
    all.find(({ rotations }) => rotations.some(({ people }) => people.flat().includes(person))) ??
    all[0];
  return own?.zone ?? 'UTC';
}
