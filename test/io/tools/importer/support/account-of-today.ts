/** A small account at Opsgenie whose overrides lie around the real time, for tests with a node on the real clock. */

import type { MockAccount, MockOverride } from '../opsgenie/description.ts';
import { exampleAccount, named, NONE, rotation, schedule, user } from '../opsgenie/example.ts';

export const HOUR_MS = 3_600_000;
export const THIS_HOUR = Math.floor(Date.now() / HOUR_MS) * HOUR_MS;
export const inHours = (hours: number): string =>
  new Date(THIS_HOUR + hours * HOUR_MS).toISOString();

/**
 * Ana and Ben are always on call together. An override replaces Ana, and an override without a name replaces both with nobody.
 * Its times are hours from `THIS_HOUR`.
 */
export function accountWith(
  ...overrides: (readonly [name: string | null, from: number, to: number])[]
): MockAccount {
  const example = exampleAccount(Date.now());
  const rotations = ['ana', 'ben'].map((name) =>
    rotation(name, 'weekly', '2024-01-01T09:00:00Z', [user(name)]),
  );
  const listed = overrides.map(([name, from, to]): MockOverride => ({
    user: name === null ? NONE : user(name),
    startDate: inHours(from),
    endDate: inHours(to),
    rotations: name === null ? [] : [{ id: 'ana' }],
  }));
  return {
    ...example,
    schedules: [
      {
        ...named(schedule('platform')),
        timezone: 'UTC',
        enabled: true,
        rotations,
        overrides: listed,
      },
    ],
    teams: example.teams.slice(0, 1),
    escalations: example.escalations.slice(0, 1),
    integrations: example.integrations.slice(0, 1),
    forwardings: [],
  };
}
