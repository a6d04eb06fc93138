/** A company that has used PagerDuty for some years. All of its schedules can be translated exactly. */

import type { MockAccount, MockUser } from './mock.ts';

/** The time of the import. The clocks change on 2027-03-14 in New York, and on 2027-03-28 in Berlin. */
export const NOW = Date.parse('2027-01-12T14:00:00Z');

export const KEYS = {
  checkout: 'a1'.repeat(16),
  cloudWatch: 'b2'.repeat(16),
  database: 'c3'.repeat(16),
  reports: 'd4'.repeat(16),
  nagios: 'e5'.repeat(16),
  legacy: 'f6'.repeat(16),
  support: '07'.repeat(16),
};

function responder(id: string, name: string, country_code: number, address: string): MockUser {
  return {
    id,
    name,
    email: `${id.slice(1).toLowerCase()}@example.com`,
    phone: { country_code, address },
    rules: [
      ['push_notification', 0, 'high'],
      ['sms', 0, 'high'],
      ['phone', 5, 'high'],
      ['email', 0, 'low'],
    ],
  };
}

const WORKDAYS = [1, 2, 3, 4, 5];

export const EXAMPLE: MockAccount = {
  token: 'u+example-token-of-pagerduty',
  callerZone: 'America/Los_Angeles',
  users: [
    responder('PANA', 'Ana Sousa', 1, '5005550006'),
    responder('PBEN', 'Ben Okafor', 1, '5005550007'),
    responder('PCHEN', 'Chen Wei', 1, '5005550008'),
    responder('PDORA', 'Dóra Müller', 49, '15112345678'),
    responder('PEMIL', 'Emil Novak', 44, '7700900123'),
    {
      id: 'PFAY',
      name: 'Fay Brandt',
      email: 'fay@example.com',
      rules: [['push_notification', 0, 'high']],
    },
    {
      id: 'PGUS',
      name: 'Gus Lindqvist',
      email: 'gus@example.com',
      role: 'admin',
      handoffs: [
        ['email', 1440, 'both'],
        ['push_notification', 0, 'oncall'],
        ['sms', 2880, 'offcall'],
      ],
    },
    { id: 'PHAL', name: 'Hal Weiss', email: 'hal@example.com', role: 'read_only_user' },
    { id: 'PIDA', name: 'Ida Left', email: 'ida@example.com', isDeleted: true },
  ],
  schedules: [
    {
      id: 'PPRIMARY',
      name: 'Platform Primary',
      zone: 'America/New_York',
      layers: [
        {
          users: ['PIDA', 'PANA'],
          start: '2024-02-05T10:00',
          end: '2025-11-03T11:42:17',
          turnHours: 168,
        },
        {
          users: ['PANA', 'PBEN', 'PCHEN'],
          start: '2025-11-03T11:42:17',
          virtualStart: '2024-02-05T10:00',
          turnHours: 168,
        },
      ],
      overrides: [
        { user: 'PGUS', start: '2026-12-24T10:00', end: '2026-12-27T10:00' },
        { user: 'PDORA', start: '2027-01-11T18:00', end: '2027-01-13T09:00' },
        { user: 'PEMIL', start: '2027-03-13T10:00', end: '2027-03-15T10:00' },
      ],
    },
    {
      id: 'PSECOND',
      name: 'Platform Secondary',
      zone: 'America/New_York',
      zoneName: 'Eastern Time (US & Canada)',
      layers: [
        {
          users: ['PBEN', 'PCHEN', 'PANA'],
          start: '2025-11-03T10:00',
          virtualStart: '2024-02-05T10:00',
          turnHours: 168,
        },
        // A summer rotation that has not begun yet.
        {
          users: ['PGUS', 'PFAY'],
          start: '2027-07-01T00:00',
          end: '2027-09-01T00:00',
          virtualStart: '2027-07-05T10:00',
          turnHours: 336,
        },
      ],
    },
    {
      id: 'PDATA',
      name: 'Databases (EU)',
      zone: 'Europe/Berlin',
      layers: [
        { users: ['PDORA', 'PEMIL'], start: '2026-01-05T09:00', turnHours: 168 },
        {
          users: ['PEMIL', 'PFAY', 'PDORA'],
          start: '2026-01-05T22:00',
          turnHours: 24,
          restrictions: [{ at: '22:00', hours: 8 }],
        },
        {
          users: ['PFAY', 'PGUS'],
          start: '2026-01-09T18:00',
          turnHours: 168,
          restrictions: [{ day: 5, at: '18:00', hours: 63 }],
        },
      ],
    },
    {
      id: 'POFFICE',
      name: 'Office hours',
      zone: 'Europe/Berlin',
      layers: [
        {
          users: ['PFAY', 'PEMIL'],
          start: '2026-06-01T08:30',
          turnHours: 168,
          restrictions: WORKDAYS.map((day) => ({ day, at: '08:30', hours: 9 })),
        },
      ],
    },
    {
      id: 'PPAY',
      name: 'Payments',
      zone: 'America/New_York',
      events: [
        {
          members: ['PCHEN', 'PANA'],
          start: '2026-10-05T09:00',
          end: '2026-10-12T09:00',
          rule: 'RRULE:FREQ=WEEKLY',
        },
        {
          members: ['PBEN', null, 'PGUS'],
          start: '2026-10-05T09:00',
          end: '2026-10-05T17:00',
          rule: 'RRULE:FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR',
          shiftsPerMember: 5,
        },
      ],
      overrides: [
        { user: 'PDORA', start: '2027-02-02T09:00', end: '2027-02-04T09:00', event: 0 },
        { user: 'PEMIL', start: '2027-11-26T00:00', end: '2027-11-27T00:00' },
      ],
    },
  ],
  policies: [
    {
      id: 'PPLATFORM',
      name: 'Platform',
      loops: 2,
      levels: [
        { targets: ['PPRIMARY'], minutes: 15 },
        { targets: ['PSECOND'], minutes: 15 },
        { targets: ['PGUS'], minutes: 30 },
      ],
    },
    {
      id: 'PDATABASES',
      name: 'Databases',
      levels: [
        { targets: ['POFFICE'], minutes: 10 },
        { targets: ['PDATA'], minutes: 20 },
        { targets: ['PDORA', 'PGUS'], minutes: 30, isRoundRobin: true },
      ],
    },
    { id: 'PPAYMENTS', name: 'Payments', loops: 9, levels: [{ targets: ['PPAY'], minutes: 10 }] },
  ],
  services: [
    {
      id: 'PCHECKOUT',
      name: 'Checkout',
      policy: 'PPLATFORM',
      integrations: [
        { name: 'Prometheus', type: 'events_api_v2', key: KEYS.checkout, vendor: 'Prometheus' },
        {
          name: 'Amazon CloudWatch',
          type: 'aws_cloudwatch',
          key: KEYS.cloudWatch,
          vendor: 'Amazon CloudWatch',
        },
      ],
      settings: { acknowledgement_timeout: 1800 },
    },
    {
      id: 'PPOSTGRES',
      name: 'Postgres',
      policy: 'PDATABASES',
      integrations: [{ name: 'Events API V2', type: 'events_api_v2', key: KEYS.database }],
      settings: { incident_urgency_rule: { type: 'constant', urgency: 'severity_based' } },
    },
    {
      id: 'PREPORTS',
      name: 'Nightly reports',
      policy: 'PDATABASES',
      integrations: [
        { name: 'Cron', type: 'events_api_v2', key: KEYS.reports },
        { name: 'Email', type: 'generic_email', key: 'reports@example.pagerduty.com' },
      ],
      settings: {
        incident_urgency_rule: { type: 'constant', urgency: 'low' },
        auto_resolve_timeout: 14_400,
      },
    },
    {
      id: 'PNETWORK',
      name: 'Network',
      policy: 'PPLATFORM',
      integrations: [{ name: 'Nagios', type: 'generic_events_api', key: KEYS.nagios }],
    },
    {
      id: 'PLEGACY',
      name: 'Old shop',
      policy: 'PPLATFORM',
      integrations: [{ name: 'Pingdom', type: 'pingdom', key: KEYS.legacy, vendor: 'Pingdom' }],
      settings: { status: 'disabled' },
    },
    {
      id: 'PREFUNDS',
      name: 'Refunds',
      policy: 'PPAYMENTS',
      integrations: [{ name: 'Events API V2', type: 'events_api_v2', key: KEYS.support }],
      settings: {
        incident_urgency_rule: {
          type: 'use_support_hours',
          during_support_hours: { type: 'constant', urgency: 'high' },
          outside_support_hours: { type: 'constant', urgency: 'low' },
        },
        support_hours: {
          type: 'fixed_time_per_day',
          time_zone: 'America/New_York',
          days_of_week: WORKDAYS,
          start_time: '09:00:00',
          end_time: '17:00:00',
        },
      },
    },
  ],
  orchestrations: [{ id: 'b02e973d', name: 'Shared monitoring', tools: ['Datadog', 'Sentry'] }],
  maintenanceWindows: [
    {
      id: 'PWINDOW',
      start_time: '2027-02-06T22:00:00+01:00',
      end_time: '2027-02-07T02:00:00+01:00',
      services: [{ id: 'PPOSTGRES', type: 'service_reference', summary: 'Postgres' }],
    },
  ],
};
