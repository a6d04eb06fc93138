/** A small company's account at Opsgenie, and the functions with which tests describe other accounts. */

import type {
  MockAccount,
  MockRotation,
  MockUser,
  Reference,
  TimeRestriction,
} from './description.ts';

export const user = (name: string): Reference => ({
  type: 'user',
  id: `u-${name}`,
  username: `${name}@example.com`,
});
export const team = (name: string): Reference => ({ type: 'team', id: `t-${name}`, name });
export const schedule = (name: string): Reference => ({
  type: 'schedule',
  id: `s-${name}`,
  name: `${name}_schedule`,
});
export const escalation = (name: string): Reference => ({
  type: 'escalation',
  id: `e-${name}`,
  name: `${name}_escalation`,
});
export const NONE: Reference = { type: 'none' };

/** Returns the fields `id` and `name` of the item that a reference names. */
export const named = ({ id = '', name = '' }: Reference): { id: string; name: string } => ({
  id,
  name,
});

export const step = (
  method: string,
  to: string,
  minutes = 0,
  enabled = true,
): Record<string, unknown> => ({
  contact: { method, to },
  sendAfter: { timeAmount: minutes, timeUnit: 'minutes' },
  enabled,
});

/** Returns a user who has rules for new alerts, closed alerts and shifts. A new alert sends an e-mail, and then takes `steps`. */
export function person(
  name: string,
  fullName: string,
  ...steps: Record<string, unknown>[]
): MockUser {
  const username = `${name}@example.com`;
  const all = [step('email', username), ...steps];
  const rule = { name: 'New Alert', order: 1, enabled: true, criteria: { type: 'match-all' } };
  return {
    id: `u-${name}`,
    username,
    fullName,
    contacts: all.map(({ contact }) => ({ ...(contact as object), status: { enabled: true } })),
    rules: [
      { ...rule, id: 'new', actionType: 'create-alert', steps: all },
      {
        ...rule,
        id: 'closed',
        name: 'Closed Alert',
        actionType: 'closed-alert',
        steps: [step('email', username)],
      },
      {
        ...rule,
        id: 'start',
        name: 'Schedule Start',
        actionType: 'schedule-start',
        notificationTime: ['1-hour-ago'],
        schedules: [],
        steps: [step('email', username)],
      },
    ],
  };
}

export const rule = (
  minutes: number,
  recipient: Reference,
  notifyType = 'default',
  condition = 'if-not-acked',
): object => ({
  condition,
  notifyType,
  delay: { timeAmount: minutes, timeUnit: 'minutes' },
  recipient,
});

/** Returns a routing rule for the alerts that meet all conditions. Without conditions, it is the default rule. */
export const routingRule = (
  notify: Reference,
  ...conditions: object[]
): Record<string, unknown> => ({
  name: conditions.length === 0 ? 'Default Routing Rule' : `To ${notify.name ?? 'no one'}`,
  isDefault: conditions.length === 0,
  criteria:
    conditions.length === 0 ? { type: 'match-all' } : { type: 'match-all-conditions', conditions },
  notify,
});

export const condition = (
  field: string,
  operation: string,
  expectedValue: string,
  not = false,
): object => ({
  field,
  operation,
  expectedValue,
  not,
});

export const rotation = (
  id: string,
  type: MockRotation['type'],
  startDate: string,
  participants: readonly Reference[],
): MockRotation => ({
  id,
  type,
  length: 1,
  startDate,
  participants,
});

export const daily = (startHour: number, endHour: number): TimeRestriction => ({
  type: 'time-of-day',
  restriction: { startHour, startMin: 0, endHour, endMin: 0 },
});

export const weekly = (
  ...windows: (readonly [string, number, string, number])[]
): TimeRestriction => ({
  type: 'weekday-and-time-of-day',
  restrictions: windows.map(([startDay, startHour, endDay, endHour]) => ({
    startDay,
    startHour,
    startMin: 0,
    endDay,
    endHour,
    endMin: 0,
  })),
});

const WORKDAYS = ['monday', 'tuesday', 'wednesday', 'thursday', 'friday'];

/** The time of the example if a test gives none: a Wednesday, before the clocks change in spring. */
export const NOW = Date.parse('2027-01-13T12:34:56Z');

/** The keys that the example's tools send. */
export const KEYS = {
  prometheus: '11111111-1111-4111-8111-111111111111',
  scripts: '22222222-2222-4222-8222-222222222222',
  cloudWatch: '33333333-3333-4333-8333-333333333333',
};

/** Returns the example. Its overrides and its forwarding lie in the weeks after `now`. */
export function exampleAccount(now = NOW): MockAccount {
  const inDays = (days: number): string =>
    new Date((Math.floor(now / 86_400_000) + days) * 86_400_000).toISOString();
  const during = (first: number, last: number) => ({
    startDate: inDays(first),
    endDate: inDays(last),
  });
  const members = (admin: string, ...others: string[]) => [
    { user: user(admin), role: 'admin' },
    ...others.map((name) => ({ user: user(name), role: 'user' })),
  ];
  return {
    token: '99999999-9999-4999-8999-999999999999',
    now,
    revealsKeys: true,
    users: [
      person(
        'ana',
        'Ana Silva',
        step('mobile', 'iPhone'),
        step('sms', '351-912345678', 1),
        step('voice', '351-912345678', 5),
      ),
      person('ben', 'Ben Okafor', step('voice', '44-7700900123', 2)),
      person('chloe', 'Chloé Martin', step('mobile', 'Pixel')),
      person('dev', 'Dev Patel', step('sms', '1-5005550006')),
      person('eve', 'Eve Novak', step('voice', '1-5005550009')),
      { ...person('gus', 'Gus Left'), blocked: true },
    ],
    teams: [
      {
        ...named(team('platform')),
        members: members('ana', 'ben', 'chloe'),
        routingRules: [
          routingRule(NONE, condition('priority', 'equals', 'P5')),
          routingRule(escalation('platform')),
        ],
      },
      {
        ...named(team('payments')),
        members: members('eve', 'dev'),
        routingRules: [
          routingRule(escalation('payments'), condition('priority', 'greater-than', 'P3')),
          routingRule(schedule('payments')),
        ],
      },
    ],
    schedules: [
      {
        ...named(schedule('platform')),
        timezone: 'Europe/London',
        enabled: true,
        rotations: [
          {
            ...rotation('old', 'weekly', '2023-01-02T09:00:00Z', [user('gus')]),
            endDate: '2024-01-01T09:00:00Z',
          },
          rotation('week', 'weekly', '2024-01-01T09:00:00Z', [
            user('ana'),
            user('ben'),
            user('chloe'),
          ]),
          {
            ...rotation('office', 'daily', '2024-07-01T08:00:00Z', [
              user('dev'),
              NONE,
              user('eve'),
            ]),
            timeRestriction: weekly(...WORKDAYS.map((day) => [day, 9, day, 17] as const)),
          },
        ],
        overrides: [
          { user: user('eve'), ...during(10, 13), rotations: [{ id: 'week' }] },
          { user: NONE, ...during(20, 21), rotations: [] },
        ],
      },
      {
        ...named(schedule('payments')),
        timezone: 'America/New_York',
        enabled: true,
        rotations: [
          {
            ...rotation('day', 'weekly', '2025-03-03T13:00:00Z', [user('dev'), user('eve')]),
            length: 2,
            timeRestriction: daily(8, 20),
          },
          {
            ...rotation('night', 'daily', '2025-03-03T13:00:00Z', [user('eve'), user('dev')]),
            timeRestriction: daily(20, 8),
          },
        ],
      },
      {
        ...named(schedule('weekend')),
        timezone: 'Australia/Sydney',
        enabled: true,
        rotations: [
          {
            ...rotation('halves', 'hourly', '2025-05-02T08:00:00Z', [
              team('payments'),
              user('ana'),
              user('ben'),
            ]),
            length: 12,
            timeRestriction: weekly(['friday', 18, 'monday', 6]),
          },
        ],
      },
      {
        ...named(schedule('legacy')),
        timezone: 'UTC',
        enabled: false,
        rotations: [rotation('all', 'weekly', '2020-01-06T00:00:00Z', [user('ana')])],
      },
    ],
    forwardings: [{ fromUser: user('ben'), toUser: user('dev'), ...during(30, 52) }],
    escalations: [
      {
        ...named(escalation('platform')),
        ownerTeam: named(team('platform')),
        rules: [
          rule(0, schedule('platform')),
          rule(5, schedule('platform'), 'next'),
          rule(10, team('platform'), 'all'),
        ],
      },
      {
        ...named(escalation('payments')),
        ownerTeam: named(team('payments')),
        rules: [
          rule(0, schedule('payments')),
          rule(0, schedule('weekend')),
          rule(15, team('payments'), 'admins'),
        ],
        repeat: {
          waitInterval: 10,
          count: 3,
          resetRecipientStates: false,
          closeAlertAfterAll: false,
        },
      },
    ],
    integrations: [
      {
        id: 'i-prometheus',
        name: 'Platform Prometheus',
        type: 'Prometheus',
        enabled: true,
        ownerTeam: named(team('platform')),
        apiKey: KEYS.prometheus,
      },
      {
        id: 'i-scripts',
        name: 'Default API',
        type: 'API',
        enabled: true,
        isGlobal: true,
        responders: [],
        apiKey: KEYS.scripts,
      },
      {
        id: 'i-cloudwatch',
        name: 'Payments CloudWatch',
        type: 'CloudWatch',
        enabled: true,
        ownerTeam: named(team('payments')),
        apiKey: KEYS.cloudWatch,
      },
      {
        id: 'i-mail',
        name: 'Bank mail',
        type: 'Email',
        enabled: true,
        emailAddress: 'bank@example.opsgenie.net',
        responders: [user('eve')],
      },
      { id: 'i-hook', name: 'Audit hook', type: 'Webhook', enabled: true },
      { id: 'i-nagios', name: 'Old Nagios', type: 'NagiosV2', enabled: false },
    ],
    heartbeats: [
      {
        name: 'nightly.backup',
        enabled: true,
        interval: 25,
        intervalUnit: 'hours',
        ownerTeam: named(team('platform')),
        alertMessage: 'The backup has not run',
        alertPriority: 'P2',
        alertTags: ['db', 'backup'],
      },
      { name: 'old-cron', enabled: false, interval: 10, intervalUnit: 'minutes' },
    ],
  };
}
