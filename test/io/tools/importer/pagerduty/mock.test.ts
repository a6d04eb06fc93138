/** Checks the mock against PagerDuty's documents, because the reader's tests rely on the mock. */

import { describe, expect, it } from 'vitest';
import type { MockAnswer } from '../support/vendor-server.ts';
import { EXAMPLE } from './example.ts';
import { mockPagerDuty, onCallAt, type MockAccount } from './mock.ts';

function get(account: MockAccount, target: string, token = account.token): MockAnswer {
  const { pathname: path, searchParams: query, origin } = new URL(target, 'http://127.0.0.1');
  const headers = { authorization: `Token token=${token}` };
  return mockPagerDuty(account)({ method: 'GET', path, query, headers, origin });
}

describe('the mock of PagerDuty', () => {
  it("computes the final schedule of the example in PagerDuty's schema", () => {
    const restrictions = [{ at: '08:00', hours: 9 }];
    const layers = [
      {
        users: ['PANA'],
        start: '2015-11-06T21:00',
        virtualStart: '2015-11-06T20:00',
        turnHours: 24,
        restrictions,
      },
    ];
    const account = {
      ...EXAMPLE,
      schedules: [{ id: 'P1', name: 'Daily', zone: 'America/New_York', layers }],
    };

    const { body } = get(
      account,
      '/schedules/P1?time_zone=America/New_York&since=2015-11-10T05:00Z&until=2015-11-11T05:00Z',
    );

    const entry = {
      start: '2015-11-10T08:00:00-05:00',
      end: '2015-11-10T17:00:00-05:00',
      user: { id: 'PANA' },
    };
    expect(body).toMatchObject({
      schedule: { final_schedule: { rendered_schedule_entries: [entry] } },
    });
  });

  it("shows restrictions in the caller's zone, and the winning layer first", () => {
    const weekend = (start_time_of_day: string): object => ({
      schedule: {
        schedule_layers: [{ restrictions: [{ start_day_of_week: 5, start_time_of_day }] }, {}, {}],
      },
    });

    expect(get(EXAMPLE, '/schedules/PDATA').body).toMatchObject(weekend('09:00:00'));
    expect(get(EXAMPLE, '/schedules/PDATA?time_zone=Europe/Berlin').body).toMatchObject(
      weekend('18:00:00'),
    );
  });

  it('changes shifts at the same local time after the clocks have changed', () => {
    expect(onCallAt(EXAMPLE, 'PPRIMARY', Date.parse('2027-03-22T13:59Z'))).toEqual([
      'ana@example.com',
    ]);
    expect(onCallAt(EXAMPLE, 'PPRIMARY', Date.parse('2027-03-22T14:00Z'))).toEqual([
      'ben@example.com',
    ]);
  });

  it('refuses a wrong token, and a page beyond 10,000 items', () => {
    expect(get(EXAMPLE, '/users', 'wrong').status).toBe(401);
    expect(get(EXAMPLE, '/users?offset=9901&limit=100').status).toBe(400);
  });
});
