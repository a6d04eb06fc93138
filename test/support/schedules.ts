/** People, rotations and overrides for tests of schedules. */

import type { Receiver } from '../../src/commands/config/config.ts';
import {
  OVERRIDE_KEEP_MS,
  overridePeopleFields,
  type SetOverride,
} from '../../src/commands/on-call/overrides.ts';
import type { CreateCalendarLink, Rotation } from '../../src/commands/on-call/schedules.ts';
import { receiver, span } from './scenario-config.ts';

/** The receiver `team`, and three people. */
export const PEOPLE: readonly Receiver[] = [
  receiver('team'),
  ...['ana', 'ben', 'cy'].map((name) => ({ ...receiver(name), isPerson: true as const })),
];

/** Weeks of ana and ben from Monday 5 January 2026 at 09:00, unless the argument says otherwise. */
export function rotation(more: Partial<Rotation> = {}): Rotation {
  return {
    people: ['ana', 'ben'],
    start: Date.parse('2026-01-05T09:00Z'),
    end: null,
    shiftMs: span('7d'),
    muteIntervals: [],
    activeIntervals: [],
    ...more,
  };
}

/** Returns an override for the schedule `primary`. */
export function override(
  id: string,
  people: string | readonly string[],
  startsAt: number,
  endsAt: number,
): SetOverride {
  const rest = { forgetAt: endsAt + OVERRIDE_KEEP_MS, author: 'ana', comment: '' };
  return {
    kind: 'override',
    schedule: 'primary',
    id,
    ...overridePeopleFields([people].flat()),
    startsAt,
    endsAt,
    ...rest,
  };
}

export function calendarLink(id: string, person: string | null = null): CreateCalendarLink {
  return { kind: 'calendarLink', id, schedule: 'primary', person, author: 'ana', comment: 'phone' };
}

/** Returns the commands that issue a code for a new channel of `person`, and that try the code once. */
export function triedCode(person: string) {
  const code = { person, id: 'code-1', user: person, version: 1, sealed: '', endsAt: 0 };
  return [
    { kind: 'issueCode', ...code, type: 'sms', to: '+15005550009' },
    { kind: 'tryCode', person, id: 'code-1', attempt: 'try-1' },
  ] as const;
}
