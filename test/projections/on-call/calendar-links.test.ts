/** Secret links to calendars in the fold. */

import { expect, it } from 'vitest';
import { CALENDAR_LINKS_MAX } from '../../../src/commands/on-call/schedules.ts';
import { auditEvents } from '../../../src/projections/fold/state/audit.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { config } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { calendarLink, PEOPLE } from '../../support/schedules.ts';

const open = () => new Scenario({ config: config({ receivers: PEOPLE }) });
const REVOKE = { kind: 'revokeCalendarLink', id: 'a' } as const;

it('a calendar link is revoked by itself, and the audit has both changes', () => {
  const scenario = open().append(
    calendarLink('b'),
    calendarLink('a', 'ben'),
    calendarLink('b', 'cy'),
  );
  scenario.append({ ...REVOKE, actor: { kind: 'user', name: 'cy' } }, REVOKE);
  expect([...entries(scenario.state.calendarLinks)]).toMatchObject([['b', { person: null }]]);
  expect(scenario.timeline('ignored')).toEqual([
    expect.stringContaining('its id is in use'),
    expect.stringContaining('there is no such calendar link'),
  ]);
  const detail = 'the shifts of ben in primary: phone';
  expect(auditEvents(scenario.state, { before: Infinity, limit: 2 })).toMatchObject([
    { action: 'revokeCalendarLink', subject: 'a', detail, actor: { name: 'cy' } },
    { action: 'createCalendarLink', subject: 'a', detail, createdBy: 'ana' },
  ]);
});

it('the limit of calendar links holds within one entry', () => {
  const scenario = open();
  for (let first = 0; first < CALENDAR_LINKS_MAX; first += 999) {
    scenario.append(...Array.from({ length: 999 }, (_, i) => calendarLink(`l${first + i}`)));
  }
  expect(scenario.state.calendarLinks.size).toBe(CALENDAR_LINKS_MAX);
});
