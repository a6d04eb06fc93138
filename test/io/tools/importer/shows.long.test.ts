/**
 * For each vendor: after the import, a sender with its old key pages exactly the people whom the vendor's mock names for
 * that minute. The times lie around hand-overs, before and after changes of the clocks, and within overrides.
 */

import { describe, expect, it } from 'vitest';
import { Leaping } from '../../../support/leaping-clock.ts';
import { hasTool } from '../../../support/tools.ts';
import { scratch } from '../../../system/blackbox/program.ts';
import * as onCallExample from './oncall/example.ts';
import * as onCall from './oncall/mock.ts';
import * as opsgenieExample from './opsgenie/example.ts';
import * as opsgenie from './opsgenie/mock.ts';
import * as pagerDutyExample from './pagerduty/example.ts';
import * as pagerDuty from './pagerduty/mock.ts';
import { moveIn, SENDERS, type Move, type Sender } from './support/move-in.ts';

interface Show extends Move {
  readonly importedAt: number;
  readonly sender: Sender;
  /** Who is on call in the schedule that the sender's policy pages first. */
  readonly onCallAt: (instant: number) => readonly string[];
  readonly times: readonly string[];
}

const OPSGENIE_ACCOUNT = opsgenieExample.exampleAccount();

const SHOWS: readonly Show[] = [
  {
    vendor: 'opsgenie',
    mock: opsgenie.opsgenieMock(OPSGENIE_ACCOUNT),
    token: OPSGENIE_ACCOUNT.token,
    importedAt: opsgenieExample.NOW,
    sender: SENDERS.opsgenie(opsgenieExample.KEYS.prometheus),
    onCallAt: (instant) => opsgenie.onCallAt(OPSGENIE_ACCOUNT, 's-platform', instant),
    times: [
      // An override of one of two rotations.
      '2027-01-25T12:00Z',
      // The shift changes on Mondays at 09:00 in London, where the clocks change on 28 March and 31 October.
      '2027-03-22T08:55Z',
      '2027-03-22T09:01Z',
      '2027-03-29T07:55Z',
      '2027-03-29T08:01Z',
      '2027-11-01T08:55Z',
      '2027-11-01T09:01Z',
    ],
  },
  {
    vendor: 'pagerduty',
    mock: pagerDuty.mockPagerDuty(pagerDutyExample.EXAMPLE),
    token: pagerDutyExample.EXAMPLE.token,
    importedAt: pagerDutyExample.NOW,
    sender: SENDERS.pagerduty(pagerDutyExample.KEYS.checkout),
    onCallAt: (instant) => pagerDuty.onCallAt(pagerDutyExample.EXAMPLE, 'PPRIMARY', instant),
    times: [
      // An override that was in force during the import.
      '2027-01-12T15:00Z',
      // The shift changes on Mondays at 10:00 in New York, where the clocks change on 14 March and 7 November.
      '2027-03-08T14:55Z',
      '2027-03-08T15:01Z',
      '2027-03-15T13:55Z',
      '2027-03-15T14:01Z',
      '2027-11-08T14:55Z',
      '2027-11-08T15:01Z',
    ],
  },
  {
    vendor: 'oncall',
    mock: onCall.onCallMock(onCallExample.EXAMPLE),
    token: onCallExample.EXAMPLE.token,
    importedAt: onCallExample.NOW,
    sender: SENDERS.oncall('sCrIpTs0123456789abcdefgh'),
    onCallAt: (instant) => onCall.onCallAt(onCallExample.EXAMPLE, 'SDATABASE', instant),
    times: [
      // The office rotation begins at 09:00 in New York, where the clocks change on 14 March and 7 November.
      '2027-03-11T13:55Z',
      '2027-03-11T14:01Z',
      '2027-03-17T12:55Z',
      '2027-03-17T13:01Z',
      // A single shift of two people, at a higher level.
      '2027-05-16T02:00Z',
      '2027-11-09T13:55Z',
      '2027-11-09T14:01Z',
    ],
  },
];

describe.skipIf(!hasTool('faketime'))(
  'with libfaketime for the time of the import and the node',
  () => {
    it.for(SHOWS)('an old key of $vendor pages the people whom the vendor names', async (show) => {
      const clock = new Leaping(await scratch(), 'node');
      const setClock = (at: number): void => clock.leap(Math.round((at - Date.now()) / 1_000));
      setClock(show.importedAt);
      const moved = await moveIn({ ...show, env: await clock.env() });

      const teams = new Set<string>();
      for (const time of show.times) {
        await moved.restart(() => setClock(Date.parse(time)));
        const expected = show.onCallAt(Date.parse(time)).toSorted();
        expect([time, await moved.paged(show.sender, expected.length)]).toEqual([time, expected]);
        teams.add(expected.join());
      }

      // The times must be worth the test: somebody is always on call, and not always the same people.
      expect(teams).not.toContain('');
      expect(teams.size).toBeGreaterThanOrEqual(3);
    });
  },
);
