/** How intakes and heartbeats get their keys, names, routes and URLs. */

import { expect, it } from 'vitest';
import { alertTexts } from '../../../../../src/io/base/template/alert-texts.ts';
import { parseMatchers } from '../../../../../src/io/config/matcher-text.ts';
import type { Account, Condition } from '../../../../../src/io/tools/importer/account.ts';
import { convert } from '../../../../../src/io/tools/importer/write/convert.ts';
import {
  accountOf,
  converted,
  heartbeat,
  intake,
  MINUTE,
  noted,
  person,
  policy,
  secretFor,
  step,
} from './accounts.ts';

const TEAM = { people: [person('ana')], policies: [policy('urgent', [step(['ana'], 5)])] };
const withTeam = (parts: Partial<Account>) => converted({ ...TEAM, ...parts });
const isLow: Condition = { label: 'priority', operator: '=~', value: 'P4|P5' };

it('an intake keeps its key, its labels, and its routes up to the first route without conditions', () => {
  const zabbix = intake('1', {
    name: 'Zabbix Prod',
    severity: 'warning',
    labels: { host: '{{ .entity }}' },
    closeAfterMs: 240 * MINUTE,
    advice: 'Edit the script.',
    routes: [
      { conditions: [isLow], policy: null },
      { conditions: [], policy: 'urgent' },
      { conditions: [isLow], policy: 'unknown' },
    ],
  });
  const conversion = withTeam({ intakes: [zabbix] });
  expect(conversion.definitions.intakes).toEqual([
    {
      name: 'zabbix-prod',
      key: zabbix.key,
      severity: 'warning',
      labels: zabbix.labels,
      close_after: '4h',
      routes: [{ matchers: ['priority=~"P4|P5"'], escalation: '' }, { escalation: 'urgent' }],
    },
  ]);
  const { advice, oldUrl, path, tool } = zabbix;
  expect(conversion.urlChanges).toEqual([
    { kind: 'intake', name: 'zabbix-prod', tool, oldUrl, path, hasNewKey: false, advice },
  ]);
  expect(conversion.notes.filter(({ subject }) => subject?.kind === 'intake')).toEqual([]);
});

it.each([
  ['tags', 'a"b\\n\\, c=d}\n\t{{ é'],
  ['details.my "key"', 'x'],
])('the condition on %j reads back as it was', (label, value) => {
  const routes = [{ conditions: [{ label, operator: '!=', value } as const], policy: 'urgent' }];
  const conversion = withTeam({ intakes: [intake('a', { routes })] });
  const written = conversion.definitions.intakes[0]?.['routes'] as [{ matchers: [string] }];
  expect(parseMatchers(written[0].matchers[0], false)).toEqual({
    ok: true,
    value: [{ name: label, op: '!=', value }],
  });
  expect(noted(conversion, 'approximated', 'routing tree')).toEqual(['a']);
});

it('a route or a label that a node would refuse is left out with a note, and the rest stays', () => {
  const routes = [
    { conditions: [{ ...isLow, value: '(?!P1)' }], policy: null },
    { conditions: [isLow], policy: null },
    { conditions: [], policy: 'urgent' },
  ];
  const labels = { intake: 'x', team: 'db' };
  const conversion = withTeam({ intakes: [intake('a', { routes, labels })] });
  expect(conversion.definitions.intakes[0]?.['labels']).toEqual({ team: 'db' });
  expect(conversion.definitions.intakes[0]?.['routes']).toHaveLength(2);
  expect(noted(conversion, 'action', 'is not valid')).toEqual([
    expect.stringContaining('the label intake: '),
    expect.stringContaining('the route priority=~"(?!P1)": '),
  ]);
});

it('with too many routes, the last route stays', () => {
  const many = Array.from({ length: 300 }, (_, n) => ({
    conditions: [{ ...isLow, value: `P${n}` }],
    policy: null,
  }));
  const routes = [...many, { conditions: [], policy: 'urgent' }];
  const conversion = withTeam({ intakes: [intake('a', { routes })] });
  const written = conversion.definitions.intakes[0]?.['routes'] as unknown[];
  expect([written.length, written.at(-1)]).toEqual([256, { escalation: 'urgent' }]);
  expect(noted(conversion, 'action', 'first 255 routes')).toEqual(['a']);
});

it('an intake gets a new key if the old key is unknown, invalid or in use, and no note has a key', () => {
  const keys = ['k'.repeat(20), 'k'.repeat(20), null, 'tiny', '${KEY_OF_THE_TOOL}'];
  const conversion = withTeam({ intakes: keys.map((key, i) => intake(`i${i}`, { key })) });
  expect(conversion.definitions.intakes.map((each) => each['key'])).toEqual([
    keys[0],
    ...['i1', 'i2', 'i3', 'i4'].map((id) => secretFor('intake', id)),
  ]);
  expect(conversion.urlChanges.map(({ hasNewKey }) => hasNewKey)).toEqual([
    false,
    true,
    true,
    true,
    true,
  ]);
  expect(noted(conversion, 'action', 'has a new key')).toHaveLength(4);
  expect(JSON.stringify(conversion.notes)).not.toMatch(/kkkk|tiny|KEY_OF/);
});

it('a saved key is checked like an old key', () => {
  const withKey = (key: string) =>
    convert(accountOf({ ...TEAM, intakes: [intake('a', { key: null }), intake('b')] }), {
      template: null,
      secretFor: () => key,
    });
  expect(withKey('p'.repeat(20)).definitions.intakes[0]?.['key']).toBe('p'.repeat(20));
  expect(() => withKey(intake('b').key ?? '')).toThrow(
    /keys.yml .*"a": the intake "b" has the same key/,
  );
});

it('a heartbeat has the name to which its URL leads, and a note says that it will fire', () => {
  const backup = heartbeat('1', { name: 'DB backup', severity: 'error', labels: { team: 'db' } });
  const conversion = withTeam({ heartbeats: [backup], intakes: [intake('api')] });
  expect(conversion.definitions.heartbeats).toEqual([
    {
      name: 'DB_backup',
      interval: '10m',
      grace: '1m',
      severity: 'error',
      labels: { team: 'db' },
      routes: [{ escalation: 'urgent', group_wait: '0s' }],
    },
  ]);
  expect(conversion.urlChanges[1]).toMatchObject({
    oldUrl: '/v2/heartbeats/DB%20backup/ping',
    path: '/in/opsgenie/v2/heartbeats/DB_backup/ping',
    hasNewKey: false,
  });
  expect(noted(conversion, 'action', 'fires if its job does not ping')).toEqual(['1']);
});

it("without an intake, whose key Opsgenie's URL needs, the job is sent to Tocsin's own URL", () => {
  expect(withTeam({ heartbeats: [heartbeat('sync')] }).urlChanges).toMatchObject([
    { path: '/ping/sync' },
  ]);
});

it('a heartbeat with an unknown interval wakes nobody, and one note asks for the interval', () => {
  const conversion = withTeam({ heartbeats: [heartbeat('sync', { intervalMs: null })] });
  expect(conversion.definitions.heartbeats).toMatchObject([{ interval: '1y' }]);
  expect(conversion.notes.filter(({ subject }) => subject?.kind === 'heartbeat')).toMatchObject([
    { level: 'action', text: expect.stringContaining('until you set its interval') },
  ]);
});

it('the heartbeat of an intake has the name of the intake', () => {
  const conversion = withTeam({
    intakes: [intake('I1', { name: 'Prod Alertmanager' })],
    heartbeats: [heartbeat('H1', { intake: 'I1' })],
  });
  expect(conversion.urlChanges[1]).toMatchObject({
    name: 'prod-alertmanager',
    oldUrl: 'https://oncall.example.com/integrations/v1/webhook/KEY/heartbeat/',
    path: '/integrations/v1/webhook/KEY/heartbeat/',
  });
});

it('if two URLs lead to one name, the heartbeat with exactly that name keeps it', () => {
  const heartbeats = [heartbeat('1', { name: 'db.sync' }), heartbeat('2', { name: 'db_sync' })];
  const conversion = withTeam({ heartbeats, intakes: [intake('api')] });
  expect(Object.fromEntries(conversion.names.heartbeat)).toEqual({
    1: 'db_sync-6b86',
    2: 'db_sync',
  });
  expect(noted(conversion, 'action', 'leads to another heartbeat')).toEqual(['1']);
  expect(conversion.urlChanges.at(-1)?.path).toBe('/in/opsgenie/v2/heartbeats/db_sync-6b86/ping');
});

it.each(['{{ $value }} and {{{ .X }}} {{- "', '{'.repeat(1_024)])(
  'the summary %# of a heartbeat is rendered as the text that it was',
  (summary) => {
    const [written] = withTeam({ heartbeats: [heartbeat('a', { summary })] }).definitions
      .heartbeats;
    const annotations = Object.entries(written?.['annotations'] as Record<string, string>).flat();
    expect(alertTexts({ annotations, labels: [], value: 1 })['summary']).toBe(summary);
  },
);

const hoursFrom = (hour: number) => ({
  zone: 'UTC',
  windows: [{ startMinute: hour * 60, minutes: 60 }],
});

it('routes with hours that need too many routes page during their hours, in addition to the later routes', () => {
  const timed = Array.from({ length: 40 }, (_, n) => ({
    conditions: [{ label: `tag${n}`, operator: '=', value: 'yes' } as const],
    hours: hoursFrom(n),
    policy: n % 2 === 0 ? 'urgent' : null,
  }));
  const conversion = withTeam({
    intakes: [intake('a', { routes: [...timed, { conditions: [], policy: null }] })],
  });
  const written = conversion.definitions.intakes[0]?.['routes'] as unknown[];
  expect([written.length, written[0]]).toEqual([
    21,
    {
      matchers: ['tag0="yes"'],
      escalation: 'urgent',
      active_time_intervals: ['intake.a-hours'],
      continue: true,
    },
  ]);
  expect(conversion.definitions.time_intervals).toHaveLength(20);
  expect(noted(conversion, 'action', 'too many combinations')).toEqual(['a']);
});

it('a route is not written if an earlier route takes all its alerts', () => {
  const isDb: Condition = { label: 'team', operator: '=', value: 'db' };
  const routes = [[isLow], [isLow], [isDb, isLow], [isDb]].map((conditions) => ({
    conditions,
    policy: 'urgent',
  }));
  expect(
    withTeam({ intakes: [intake('a', { routes })] }).definitions.intakes[0]?.['routes'],
  ).toMatchObject([{ matchers: ['priority=~"P4|P5"'] }, { matchers: ['team="db"'] }]);
});

it('a route that no time is left for is not written', () => {
  const rest = { zone: 'UTC', windows: [{ startMinute: 60, minutes: 7 * 24 * 60 - 60 }] };
  const routes = [
    { conditions: [], hours: hoursFrom(0), policy: 'urgent' },
    { conditions: [], hours: hoursFrom(0), policy: null },
    { conditions: [], hours: rest, policy: null },
    { conditions: [], policy: 'urgent' },
  ];
  expect(
    withTeam({ intakes: [intake('a', { routes })] }).definitions.intakes[0]?.['routes'],
  ).toEqual([
    { escalation: 'urgent', active_time_intervals: ['intake.a-hours'], continue: true },
    { escalation: '', mute_time_intervals: ['intake.a-hours'] },
  ]);
});

it('an intake that pages nobody on purpose gets no note from the writer', () => {
  const routes = [{ conditions: [], policy: null }];
  const maintenance = [{ from: 0, to: MINUTE }];
  const intakes = [intake('a', { routes, maintenance, isQuiet: true }), intake('b', { routes })];
  const { notes } = withTeam({ intakes });
  expect(notes.flatMap(({ subject }) => (subject?.kind === 'intake' ? [subject.id] : []))).toEqual([
    'b',
  ]);
});
