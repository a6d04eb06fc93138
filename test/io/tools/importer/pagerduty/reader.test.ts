/** Tests how people, policies and services are read from PagerDuty. */

import { beforeAll, describe, expect, it } from 'vitest';
import type { Account } from '../../../../../src/io/tools/importer/account.ts';
import { converted } from '../write/accounts.ts';
import { EXAMPLE, KEYS } from './example.ts';
import type { MockService } from './mock.ts';
import { notesAbout, read, refusing, withId } from './reading.ts';

const MINUTE = 60_000;
const YEAR = 365 * 24 * 60 * MINUTE;
const ONLY_PEOPLE = { schedules: [], policies: [], services: [] };

let example: Account;
beforeAll(async () => {
  example = await read();
});

describe('the people of PagerDuty', () => {
  it('have their notification rules, with urgency and full phone numbers', () => {
    expect(withId(example.people, 'PDORA')).toEqual({
      id: 'PDORA',
      name: 'Dóra Müller',
      login: 'dora@example.com',
      email: 'dora@example.com',
      rules: [
        { method: 'app', address: null, afterMs: 0, urgency: 'high' },
        { method: 'sms', address: '+4915112345678', afterMs: 0, urgency: 'high' },
        { method: 'call', address: '+4915112345678', afterMs: 5 * MINUTE, urgency: 'high' },
        { method: 'email', address: 'dora@example.com', afterMs: 0, urgency: 'low' },
      ],
      shiftReminders: [],
    });
  });

  it('have their reminders before a shift, and the other messages are reported', async () => {
    const refused = await read({ schedules: [], services: [] }, refusing(/handoff/));

    expect(withId(example.people, 'PGUS').shiftReminders).toEqual([
      { method: 'email', aheadMs: 1440 * MINUTE },
      { method: 'app', aheadMs: 0 },
    ]);
    expect(notesAbout(example, 'end of a shift')).toEqual(['dropped: Gus Lindqvist']);
    expect(notesAbout(example, 'status updates')).toEqual(['dropped']);
    expect(notesAbout(refused, 'read the handoff')).toContain('dropped: Gus Lindqvist');
  });

  it('include a stakeholder only if a policy or a schedule names the stakeholder', async () => {
    const policies = [{ id: 'P1', name: 'Boss', levels: [{ targets: ['PHAL'], minutes: 5 }] }];

    const named = await read({ ...ONLY_PEOPLE, policies });

    expect(example.people.map(({ id }) => id)).not.toContain('PHAL');
    expect(notesAbout(example, 'Stakeholders')).toEqual(['dropped: Hal Weiss']);
    expect(named.people.map(({ id }) => id)).toContain('PHAL');
  });

  it('get a note for an unknown contact method, and for a blocked number', async () => {
    const phone = { country_code: 1, address: '5005550006', blacklisted: true };
    const rules = [
      ['pigeon', 0, 'high'],
      ['sms', 0, 'high'],
    ] as const;

    const account = await read({
      ...ONLY_PEOPLE,
      users: [{ id: 'P1', name: 'Al', email: 'al@example.com', phone, rules }],
    });

    expect(account.people[0]?.rules.map(({ method }) => method)).toEqual(['sms']);
    expect(notesAbout(account, 'does not know')).toEqual(['action: Al: pigeon_contact_method']);
    expect(notesAbout(account, 'has blocked')).toEqual(['action: Al: +15005550006']);
  });

  it('are read page by page up to the 10,000 that PagerDuty lists, and the rest is reported', async () => {
    const users = Array.from({ length: 10_001 }, (_, i) => ({
      id: `P${i}`,
      name: 'Al',
      email: `${i}@example.com`,
      rules: [],
    }));

    const account = await read({ ...ONLY_PEOPLE, users });

    expect(account.people.map(({ id }) => id)).toEqual(users.slice(0, 10_000).map(({ id }) => id));
    expect(notesAbout(account, 'more items')).toEqual(['action: /users, after 10000 items']);
  });
});

describe('the policies of PagerDuty', () => {
  it('have a step for each level, and one round more than their loops', () => {
    expect(withId(example.policies, 'PPLATFORM')).toMatchObject({
      rounds: 3,
      urgency: 'high',
      steps: [
        { targets: [{ kind: 'schedule', id: 'PPRIMARY' }], waitMs: 15 * MINUTE },
        { targets: [{ kind: 'schedule', id: 'PSECOND' }], waitMs: 15 * MINUTE },
        { targets: [{ kind: 'person', id: 'PGUS', name: 'Gus Lindqvist' }], waitMs: 30 * MINUTE },
      ],
    });
    expect(withId(example.policies, 'PDATABASES').steps.at(-1)?.waitMs).toBeNull();
  });

  it('page every target of a round-robin level, and say so', () => {
    expect(withId(example.policies, 'PDATABASES').steps[2]?.targets).toHaveLength(2);
    expect(notesAbout(example, 'round robin')).toEqual(['approximated: Databases: level 3']);
  });

  it('do not wait at a level whose target is deleted or unknown', async () => {
    const levels = ['PANA', 'PIDA', 'PTEAM', 'PBEN'].map((target) => ({
      targets: [target],
      minutes: 5,
    }));

    const account = await read({
      ...ONLY_PEOPLE,
      policies: [{ id: 'P1', name: 'Ops', loops: 1, levels }],
    });

    expect(account.policies[0]?.steps.map(({ waitMs }) => waitMs)).toEqual([
      5 * MINUTE,
      0,
      0,
      5 * MINUTE,
    ]);
    expect(notesAbout(account, 'neither a user')).toEqual([
      'action: Ops: level 3: PTEAM (team_reference)',
    ]);
  });

  it('get a copy that does not escalate, if a service has low urgency', () => {
    const low = example.policies.filter(({ urgency }) => urgency === 'low');

    const { steps } = withId(example.policies, 'PDATABASES');
    expect(low).toMatchObject([
      { id: 'PDATABASES/low', steps: steps.map(({ targets }) => ({ targets, waitMs: YEAR })) },
      { id: 'PPAYMENTS/low' },
    ]);
  });
});

describe('the services of PagerDuty', () => {
  const service = (
    settings: MockService['settings'],
    more: Partial<MockService> = {},
  ): MockService => ({
    id: 'PS',
    name: 'Shop',
    policy: 'PPAYMENTS',
    integrations: [{ name: 'API', type: 'events_api_v2', key: KEYS.checkout }],
    ...(settings && { settings }),
    ...more,
  });
  const readService = (...given: Parameters<typeof service>): Promise<Account> =>
    read({ schedules: [], services: [service(...given)] });

  it('give an intake for each integration, with its key and its new URL', () => {
    expect(example.intakes.map(({ name, key, path }) => [name, key, path])).toEqual([
      ['Checkout Prometheus', KEYS.checkout, '/in/pagerduty/v2/enqueue'],
      ['Checkout Amazon CloudWatch', KEYS.cloudWatch, '/in/webhook/KEY'],
      ['Postgres', KEYS.database, '/in/pagerduty/v2/enqueue'],
      ['Nightly reports Cron', KEYS.reports, '/in/pagerduty/v2/enqueue'],
      ['Nightly reports Email', null, '/in/webhook/KEY'],
      ['Network', KEYS.nagios, '/in/pagerduty/v2/enqueue'],
      ['Old shop', KEYS.legacy, '/in/webhook/KEY'],
      ['Refunds', KEYS.support, '/in/pagerduty/v2/enqueue'],
    ]);
  });

  it.each([
    ['PCHECKOUT/PCHECKOUTI0', 'service_key'],
    ['PCHECKOUT/PCHECKOUTI1', 'SNS'],
    ['PREPORTS/PREPORTSI1', 'no e-mail'],
    ['PNETWORK/PNETWORKI0', 'Events API v1'],
    ['PLEGACY/PLEGACYI0', 'mapping'],
  ])('advise on %s, for which a new URL is not enough', (id, words) => {
    expect(withId(example.intakes, id).advice).toContain(words);
  });

  it('need attention if their tool does not send the Events API v2', () => {
    expect(notesAbout(example, 'may not be enough')).toEqual([
      'action: Checkout Amazon CloudWatch',
      'action: Network',
      'action: Nightly reports Email',
    ]);
  });

  it('route by severity if their urgency follows the severity', () => {
    expect(withId(example.intakes, 'PPOSTGRES/PPOSTGRESI0').routes).toEqual([
      {
        conditions: [{ label: 'severity', operator: '=~', value: 'info|warning' }],
        policy: 'PDATABASES/low',
      },
      { conditions: [], policy: 'PDATABASES' },
    ]);
  });

  it.each([
    ['high', 'low', ['PPAYMENTS']],
    ['low', 'high', ['PPAYMENTS']],
    ['severity_based', 'high', ['PPAYMENTS']],
    ['severity_based', 'low', ['PPAYMENTS/low', 'PPAYMENTS']],
    ['low', 'severity_based', ['PPAYMENTS/low', 'PPAYMENTS']],
    ['low', 'low', ['PPAYMENTS/low']],
  ])(
    'take the higher of %s in support hours and %s outside, if the hours are not shown',
    async (during, outside, policies) => {
      const incident_urgency_rule = {
        type: 'use_support_hours',
        during_support_hours: { type: 'constant', urgency: during },
        outside_support_hours: { type: 'constant', urgency: outside },
      };

      const account = await readService({ incident_urgency_rule });

      expect(account.intakes[0]?.routes.map(({ policy }) => policy)).toEqual(policies);
      expect(notesAbout(account, 'support hours')).toEqual(['action: Shop']);
    },
  );

  it('page nobody if they are disabled', () => {
    expect(withId(example.intakes, 'PLEGACY/PLEGACYI0').routes).toEqual([
      { conditions: [], policy: null },
    ]);
    expect(notesAbout(example, 'disabled')).toEqual(['approximated: Old shop']);
  });

  it('keep their timeout for resolving', () => {
    expect(withId(example.intakes, 'PREPORTS/PREPORTSI0').closeAfterMs).toBe(240 * MINUTE);
  });

  it('give their policy the shortest of their timeouts for acknowledgements', async () => {
    const services = [
      service({ acknowledgement_timeout: 3600 }),
      service({ acknowledgement_timeout: 600 }, { id: 'PT', name: 'Till' }),
      service({}, { id: 'PU', name: 'Users' }),
    ];

    const account = await read({ services });

    expect(withId(account.policies, 'PPAYMENTS').ackTimeoutMs).toBe(10 * MINUTE);
    expect(withId(account.policies, 'PPLATFORM').ackTimeoutMs).toBeUndefined();
    expect(notesAbout(account, 'ack_timeout')).toEqual([
      'approximated: Shop: 10m',
      'approximated: Users: 10m',
    ]);
    expect(JSON.stringify(converted(account))).toContain('"ack_timeout":"10m"');
    expect(JSON.stringify(converted(account))).toContain('"ack_timeout":"never"');
  });

  it('report their grouping, their pauses and their own rules', async () => {
    const settings = {
      alert_grouping_parameters: { type: 'time' },
      auto_pause_notifications_parameters: { enabled: true },
    };

    const account = await readService(settings, {
      orchestrationRules: [{ actions: { suppress: true } }],
    });

    for (const words of ['group_by', 'group_wait', 'have orchestration rules']) {
      expect(notesAbout(account, words)).toHaveLength(1);
      expect(notesAbout(example, words)).toEqual([]);
    }
  });

  it('get an intake without having an integration, if global keys may feed them', async () => {
    const parts = { schedules: [], services: [service({}, { integrations: [] })] };

    const fed = await read(parts);
    const unfed = await read({ ...parts, orchestrations: [] });

    expect(fed.intakes).toMatchObject([
      { name: 'Shop', key: null, routes: [{ policy: 'PPAYMENTS' }] },
    ]);
    expect(unfed.intakes).toEqual([]);
    expect(notesAbout(unfed, 'no integration')).toEqual(['dropped: Shop']);
  });
});

describe('the reader of PagerDuty', () => {
  it('names the tools with global keys', async () => {
    const account = await read({
      ...ONLY_PEOPLE,
      rulesets: [{ id: 'R1', name: 'Default Global' }],
    });

    expect(notesAbout(account, 'Global keys')).toEqual([
      'action: the event orchestration "Shared monitoring", with keys for Datadog, Sentry',
      'action: the ruleset "Default Global"',
    ]);
  });

  it('reads the same account if pages are short, and users and services come without their details', async () => {
    const account = await read({}, ({ path, query }) => {
      if (path === '/users' || path === '/services') query.delete('include[]');
      if (query.has('limit')) query.set('limit', '2');
      return undefined;
    });

    expect(account).toEqual(example);
  });

  it('reads the policies and services of a plan without round robin and auto-pause', async () => {
    const account = await read({}, (request) =>
      /strategies|auto_pause/.test(request.query.toString()) ? refusing(/./)(request) : undefined,
    );

    expect(account.policies).toEqual(example.policies);
    expect(account.intakes).toEqual(example.intakes);
  });

  it('gives an account that converts into definitions whose schedules all agree', () => {
    const { definitions, verdicts } = converted(example);

    expect(verdicts.map(({ difference }) => difference)).toEqual(EXAMPLE.schedules.map(() => null));
    expect(definitions.intakes).toContainEqual({
      name: 'postgres',
      key: KEYS.database,
      routes: [
        { matchers: ['severity=~"info|warning"'], escalation: 'databases-low-urgency' },
        { escalation: 'databases' },
      ],
    });
    expect(definitions.escalations).toContainEqual(
      expect.objectContaining({ name: 'payments', steps: [{ notify: ['payments'], wait: '10m' }] }),
    );
  });

  it.each([
    [/^\/services/, 403, 'read the services', 'action'],
    [/^\/event_orchestrations/, 402, 'read these settings', 'dropped: event orchestrations'],
    [
      /^\/event_orchestrations\/services/,
      403,
      'read these settings',
      'dropped: the orchestration rules of services',
    ],
    [/^\/rulesets/, 404, 'read these settings', 'dropped: rulesets'],
    [/^\/maintenance_windows/, 403, 'read these settings', 'dropped: maintenance windows'],
    [
      /^\/users\/PANA\/notif/,
      403,
      'how these people are notified',
      'action: Ana Sousa: /users/PANA/notification_rules',
    ],
  ])('reports that %s was answered with %i', async (path, status, words, note) => {
    const account = await read({ schedules: [] }, (request) => {
      if (request.path === '/users') request.query.delete('include[]');
      return refusing(path, status)(request);
    });

    expect(notesAbout(account, words)).toEqual([note]);
  });

  it('fails if a later page is refused, and if the token is wrong', async () => {
    const halfWay = read({ schedules: [] }, (request) => {
      request.query.set('limit', '3');
      return request.query.get('offset') === '3' ? refusing(/^\/services/)(request) : undefined;
    });

    await expect(halfWay).rejects.toThrow('/services');
    await expect(read({ token: `not ${EXAMPLE.token}` })).rejects.toThrow('API Access Keys');
  });
});
