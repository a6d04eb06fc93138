/** The OnCall account of a small company. Its rotations began in 2025, and its overrides lie in the year after `NOW`. */

import type { MockAccount } from './mock.ts';

/** A time at which to import the example. */
export const NOW = Date.parse('2027-01-12T09:30:00Z');

const HOUR = 3_600;
const DAY = 24 * HOUR;
const WEEKDAYS = ['MO', 'TU', 'WE', 'TH', 'FR'];

export const EXAMPLE: MockAccount = {
  token: '5f1c0de7a9b34c2d8e6f5f1c0de7a9b34c2d8e6f5f1c0de7a9b34c2d8e6f0a1b',
  pageSize: 4,
  users: [
    {
      id: 'UANA',
      username: 'ana',
      email: 'ana@example.com',
      slackId: 'U0ANA',
      teams: ['TPLATFORM'],
      rules: ['notify_by_slack', 300, 'notify_by_sms', 300, 300, 'notify_by_phone_call'],
      importantRules: ['notify_by_phone_call'],
    },
    {
      id: 'UBEN',
      username: 'ben',
      email: 'ben@example.com',
      teams: ['TPLATFORM'],
      rules: ['notify_by_mobile_app', 'notify_by_email'],
      importantRules: ['notify_by_mobile_app_critical', 'notify_by_email'],
    },
    {
      id: 'UCHLOE',
      username: 'chloe@example.com',
      email: 'chloe@example.com',
      teams: ['TPLATFORM'],
    },
    {
      id: 'UDEV',
      username: 'dev',
      email: 'dev@example.com',
      rules: ['notify_by_email', 900, 'notify_by_sms'],
      importantRules: ['notify_by_phone_call'],
    },
    { id: 'UEMMA', username: 'emma', email: 'emma@example.com', rules: ['notify_by_email'] },
    {
      id: 'UFARID',
      username: 'farid',
      email: 'farid@example.com',
      rules: ['notify_by_telegram'],
      importantRules: ['notify_by_sms', 'notify_by_email'],
    },
  ],
  schedules: [
    {
      id: 'SPLATFORM',
      name: 'Platform primary',
      type: 'web',
      time_zone: 'Europe/Berlin',
      slackGroup: 'S0ONCALL',
      shifts: [
        // An edit in the web interface ends a shift, and adds its successor.
        {
          id: 'OOLD',
          type: 'rolling_users',
          level: 1,
          start: '2025-01-06T08:00:00',
          until: '2025-06-04T13:12:45',
          duration: 7 * DAY,
          frequency: 'weekly',
          week_start: 'MO',
          rolling_users: [['UANA'], ['UGONE']],
        },
        {
          id: 'OWEEKLY',
          type: 'rolling_users',
          level: 1,
          start: '2025-06-02T08:00:00',
          rotation_start: '2025-06-04T13:12:45',
          duration: 7 * DAY,
          frequency: 'weekly',
          week_start: 'MO',
          rolling_users: [['UANA'], ['UBEN'], ['UCHLOE']],
          start_rotation_from_user_index: 1,
        },
        {
          id: 'OWEDDING',
          type: 'override',
          start: '2027-03-26T17:00:00',
          duration: 3 * DAY,
          users: ['UDEV'],
        },
      ],
      swaps: [
        {
          swap_start: '2027-01-04T08:00:00.000000Z',
          swap_end: '2027-01-25T08:00:00.000000Z',
          beneficiary: 'UBEN',
          benefactor: 'UEMMA',
        },
        {
          swap_start: '2027-08-02T08:00:00.000000Z',
          swap_end: '2027-08-23T08:00:00.000000Z',
          beneficiary: 'UBEN',
          benefactor: null,
        },
      ],
    },
    {
      id: 'SDATABASE',
      name: 'Databases',
      type: 'calendar',
      time_zone: 'America/New_York',
      shifts: [
        {
          id: 'OBASE',
          type: 'rolling_users',
          start: '2025-02-04T09:00:00',
          duration: 14 * DAY,
          frequency: 'weekly',
          interval: 2,
          week_start: 'MO',
          rolling_users: [['UDEV'], ['UEMMA']],
        },
        {
          id: 'OOFFICE',
          type: 'rolling_users',
          level: 1,
          start: '2025-02-06T09:00:00',
          duration: 8 * HOUR,
          frequency: 'daily',
          by_day: WEEKDAYS,
          rolling_users: [['UDEV'], ['UEMMA'], ['UBEN', 'UCHLOE']],
        },
        {
          id: 'OSHADOW',
          type: 'recurrent_event',
          level: 1,
          start: '2025-02-04T13:00:00',
          duration: 6 * HOUR,
          frequency: 'weekly',
          week_start: 'MO',
          by_day: ['TU', 'TH'],
          users: ['UANA'],
        },
        {
          id: 'OMIGRATION',
          type: 'single_event',
          level: 2,
          start: '2027-05-15T20:00:00',
          duration: 10 * HOUR,
          users: ['UDEV', 'UEMMA'],
        },
      ],
    },
    {
      id: 'SSUPPORT',
      name: 'Follow the sun',
      type: 'calendar',
      time_zone: 'UTC',
      shifts: [
        {
          id: 'OEUROPE',
          type: 'rolling_users',
          time_zone: 'Europe/Lisbon',
          start: '2025-03-03T07:00:00',
          duration: 12 * HOUR,
          frequency: 'daily',
          rolling_users: [['UANA'], ['UBEN']],
        },
        {
          id: 'OPACIFIC',
          type: 'rolling_users',
          time_zone: 'America/Los_Angeles',
          start: '2025-03-03T10:00:00',
          duration: 14 * HOUR,
          frequency: 'daily',
          rolling_users: [['UDEV'], ['UEMMA']],
        },
      ],
    },
  ],
  slackGroups: [{ id: 'GONCALL', slackId: 'S0ONCALL', handle: 'platform-oncall' }],
  chains: [
    {
      id: 'FCRITICAL',
      name: 'Platform critical',
      steps: [
        {
          type: 'notify_on_call_from_schedule',
          notify_on_call_from_schedule: 'SPLATFORM',
          important: true,
        },
        { type: 'wait', duration: 900 },
        { type: 'notify_team_members', team_to_notify: 'TPLATFORM', important: false },
        { type: 'notify_persons', persons_to_notify: ['UFARID'], important: true },
        { type: 'wait', duration: 1_800 },
        { type: 'repeat_escalation' },
      ],
    },
    {
      id: 'FDATABASE',
      name: 'Databases',
      steps: [
        {
          type: 'notify_on_call_from_schedule',
          notify_on_call_from_schedule: 'SDATABASE',
          important: false,
        },
        { type: 'wait', duration: 300 },
        { type: 'wait', duration: 300 },
        { type: 'notify_user_group', group_to_notify: 'GONCALL', important: false },
      ],
    },
    {
      id: 'FSUPPORT',
      name: 'Support',
      steps: [
        { type: 'wait', duration: 300 },
        {
          type: 'notify_on_call_from_schedule',
          notify_on_call_from_schedule: 'SSUPPORT',
          important: false,
        },
      ],
    },
  ],
  integrations: [
    {
      id: 'CPROMETHEUS',
      name: 'Prometheus',
      type: 'alertmanager',
      key: 'pRoMeThEuS0123456789abcde',
      chain: 'FCRITICAL',
      hasHeartbeat: true,
      slackChannel: 'C0ALERTS',
      routes: [
        {
          routing_regex: '{{ payload.commonLabels.team == "db" }}',
          escalation_chain_id: 'FDATABASE',
        },
        {
          routing_type: 'regex',
          routing_regex: '"severity": "(info|none)"',
          escalation_chain_id: null,
        },
      ],
    },
    {
      id: 'CSCRIPTS',
      name: 'Backup scripts',
      type: 'formatted_webhook',
      key: 'sCrIpTs0123456789abcdefgh',
      chain: 'FDATABASE',
    },
    {
      id: 'CMAIL',
      name: 'Support mailbox',
      type: 'inbound_email',
      key: 'mAiLbOx0123456789abcdefgh',
      chain: 'FSUPPORT',
    },
    {
      id: 'CDIRECT',
      name: 'Direct paging (Platform team)',
      type: 'direct_paging',
      key: 'dIrEcT0123456789abcdefghi',
      chain: null,
    },
  ],
};
