/** How the guided setup computes rotations, addresses and links. */

import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { DEMO_COMMAND, startCommand } from '../../../../src/io/daemon/app/process/start-command.ts';
import type { Reach } from '../../../../src/io/service/api/forms.ts';
import { likelyUrl } from '../../../../src/io/web/views/definitions/node-url.ts';
import {
  localCommandText,
  openingFlags,
  prometheusLines,
  restartText,
} from '../../../../src/io/web/views/setup/addresses.ts';
import { URGENT, WARNINGS } from '../../../../src/io/web/views/setup/matchers.ts';
import { androidLink, serverOf } from '../../../../src/io/web/views/setup/ntfy.ts';
import { ownDefinitions } from '../../../../src/io/web/views/setup/own.ts';
import { lastHandOver, scheduleOf, turnsOf } from '../../../../src/io/web/views/setup/rotation.ts';
import { selectorFor, selectorIn } from '../../../../src/io/web/views/setup/selector.ts';

const wall = (text: string): number => Date.parse(`${text}Z`);
const ROTATION = { people: ['ana', 'ben', 'cy'], start: '2026-03-02T09:00', shift: '1w' };

test.each([
  ['2026-03-09T08:59', '1w', '2026-03-02T09:00'],
  ['2026-03-09T09:00', '1w', '2026-03-09T09:00'],
  ['2026-03-15T23:00', '2w', '2026-03-09T09:00'],
  ['2026-03-12T08:00', '1d', '2026-03-11T09:00'],
])('at %s, a new rotation with shifts of %s starts at %s', (now, shift, start) => {
  expect(lastHandOver({ weekday: 1, time: '09:00' }, shift, wall(now))).toBe(wall(start));
});

test('a stored rotation is rewritten from its running shift, also after the clocks have changed', () => {
  const schedule = { location: 'Europe/Berlin', rotations: [ROTATION] };
  const turns = turnsOf(schedule, Date.parse('2026-03-30T07:30Z'));
  expect(turns && scheduleOf(turns)).toEqual({
    location: 'Europe/Berlin',
    rotations: [{ people: ['ben', 'cy', 'ana'], start: '2026-03-30T09:00', shift: '1w' }],
  });
});

test('a rotation that has ended does not keep the setup from editing the schedule', () => {
  const rotations = [{ ...ROTATION, people: ['dan'], end: '2026-03-09T09:00' }, ROTATION];
  expect(turnsOf({ rotations }, wall('2026-03-10T00:00'))?.people).toEqual(['ben', 'cy', 'ana']);
});

test.each([
  ['two rotations', [ROTATION, ROTATION]],
  ['a shared shift', [{ ...ROTATION, people: [['ana', 'ben']] }]],
  ['an empty turn', [{ ...ROTATION, people: ['ana', [], 'ben'] }]],
  ['an end', [{ ...ROTATION, end: '2027-01-01T00:00' }]],
  ['a start in the future', [{ ...ROTATION, start: '2027-01-01T00:00' }]],
])('a schedule with %s is not edited', (_, rotations) => {
  expect(turnsOf({ rotations }, wall('2026-04-01T00:00'))).toBeNull();
});

const LOCAL: Reach = {
  externalUrl: 'http://127.0.0.1:9093/ops',
  linkProblem: 'url',
  isUrlPublic: false,
  machine: '192.0.2.7',
  machines: ['192.0.2.7'],
  httpPort: 9093,
  isHttpLocal: true,
  carbonPort: 2003,
  isCarbonLocal: true,
};

test('the suggested flags name the machine, and keep the path prefix', () => {
  expect(restartText(undefined, openingFlags(LOCAL))).toBe(
    '--http :9093 --external-url http://192.0.2.7:9093/ops',
  );
});

test('other programs get an address in the network only if the node listens there', () => {
  const page = 'http://127.0.0.1:9093/ops/';
  expect(likelyUrl(LOCAL, page)).toBe('http://127.0.0.1:9093/ops');
  expect(likelyUrl({ ...LOCAL, isHttpLocal: false }, page)).toBe('http://192.0.2.7:9093/ops');
  const open = { ...LOCAL, isHttpLocal: false, linkProblem: null };
  const external = (externalUrl: string): string => likelyUrl({ ...open, externalUrl }, page);
  expect(external('http://pager.example:9093/ops')).toBe('http://pager.example:9093/ops');
  expect(external('https://proxy.example/ops')).toBe('http://192.0.2.7:9093/ops');
  expect(likelyUrl(open, 'https://proxy.example/ops/')).toBe('https://proxy.example/ops');
});

test('the lines for Prometheus have the scheme, the prefix and the credentials', () => {
  expect(parse(prometheusLines('https://pager.example/ops', null)).alerting.alertmanagers).toEqual([
    {
      static_configs: [{ targets: ['pager.example:443'] }],
      scheme: 'https',
      path_prefix: '/ops',
      authorization: { credentials_file: '/etc/prometheus/tocsin.token' },
    },
  ]);
});

test.each([
  [' ntfy.example ', 'https://ntfy.example'],
  ['http://ntfy.example:8080/', 'http://ntfy.example:8080'],
  ['https://ntfy.example/topic', null],
  ['https://ana:secret@ntfy.example', null],
  ['ftp://ntfy.example', null],
])('the server "%s" is read as %s', (typed, server) => {
  expect(serverOf(typed)).toBe(server);
});

test('the link for Android asks for plain HTTP only if the server uses it', () => {
  expect(androidLink({ server: 'https://ntfy.example', name: 't' })).toBe('ntfy://ntfy.example/t');
});

const FLAGS = '--http :9093 --external-url http://192.0.2.7:9093/ops';

test.each([
  [
    '/t/main.js start --http 127.0.0.1:9093 --name=a',
    {},
    `node /t/main.js start --name=a ${FLAGS}`,
  ],
  ['/bin/tocsin start --external-url=http://localhost', { PATH: '/bin' }, `tocsin start ${FLAGS}`],
  ['/t/main.js start', { _: './bin/tocsin' }, `./bin/tocsin start ${FLAGS}`],
  ['/t/.bin/tocsin start', { npm_command: 'exec' }, `npx tocsin start ${FLAGS}`],
  [
    '/t/start.mjs demo --name a',
    { npm_lifecycle_event: 'start' },
    `npm start -- --name a ${FLAGS}`,
  ],
  ['/t/main.js start', { [DEMO_COMMAND]: '["tocsin","demo"]' }, `tocsin demo ${FLAGS}`],
  [
    '/bin/tocsin alertmanager --web.listen-address=127.0.0.1:9093',
    {},
    '/bin/tocsin alertmanager --web.listen-address :9093 --web.external-url http://192.0.2.7:9093/ops',
  ],
])(
  'the command that restarts "%s" keeps its directory and its other flags',
  (line, env, command) => {
    const own = {
      argv: ['/node', ...line.split(' ')],
      argv0: 'node',
      env,
      pid: 7,
      cwd: () => '/my ops',
    };
    expect(restartText(startCommand(own), openingFlags(LOCAL))).toBe(`cd '/my ops' && ${command}`);
    expect(restartText(startCommand({ ...own, pid: 1 }), openingFlags(LOCAL))).toMatch(/^--/);
  },
);

test.each([
  ['shell', 'tocsin start', 'tocsin'],
  ['shell', 'npx tocsin demo', "cd '/my ops' && npx tocsin"],
  ['shell', 'npm start -- --name start', "cd '/my ops' && node dist/io/bundle/main.js"],
  ['systemd', '/usr/bin/tocsin start', 'sudo -u tocsin tocsin'],
  ['container', 'tocsin start', 'docker exec tocsin tocsin'],
] as const)(
  'a node of a %s, started by "%s", gets --accounts and an admin',
  (by, line, program) => {
    const started = { by, directory: '/my ops', words: line.split(' '), variables: [] };
    expect(restartText(started, openingFlags(LOCAL), true)).toContain(`${FLAGS} --accounts`);
    expect(
      localCommandText({ reach: LOCAL, started }, 'https://proxy.example/ops/', [
        'invite',
        'Ana $L',
      ]),
    ).toBe(`${program} invite 'Ana $L' --url http://127.0.0.1:9093/ops`);
  },
);

const item = (name: string, definition: Record<string, unknown> = {}) => ({
  name,
  owner: 'api',
  version: 1,
  definition,
});
const policy = (name: string, whom: string, keys = {}) =>
  item(name, { steps: [{ notify: [whom] }], ...keys });
const subscription = (name: string, escalation: string, ...matchers: string[]) =>
  item(name, { escalation, matchers });

test.each(['cleo', 'db-shifts'])(
  'the setup finds its renamed definitions beside a policy that pages %s',
  (whom) => {
    const own = ownDefinitions({
      schedules: [item('db-shifts'), item('week')],
      policies: [
        policy('db', whom),
        policy('db-later', whom, { urgency: 'low' }),
        policy('later', 'week', { urgency: 'low' }),
        policy('ops', 'week', { ack_hold: '1h' }),
      ],
      subscriptions: [
        subscription('db', 'db', 'team="db"'),
        subscription('db-later', 'db-later', ...WARNINGS),
        subscription('ops', 'ops', 'team="web"', 'severity="critical"'),
        subscription('quiet', 'later', ...WARNINGS, 'env!="staging"'),
        subscription('urgent', 'ops', 'env != staging', URGENT[0].replace('!~', ' !~ '), URGENT[1]),
      ],
    });
    expect(own).toMatchObject({
      policy: { name: 'ops' },
      subscription: { name: 'urgent' },
      quietPolicy: { name: 'later' },
      quietSubscription: { name: 'quiet' },
    });
  },
);

test('the setup does not take over a policy that was made for other alerts', () => {
  const subscriptions = [subscription('db', 'db', 'team="db"')];
  const own = ownDefinitions({ schedules: [], policies: [policy('db', 'cleo')], subscriptions });
  expect(own.policy).toBeUndefined();
});

test.each([
  ['db', { ack_hold: '1h' }],
  ['on-call', {}],
])(
  "the setup does not pick another team's policy %s, although it pages a schedule",
  (name, keys) => {
    const own = ownDefinitions({
      schedules: [item('db-shifts')],
      policies: [policy(name, 'db-shifts', keys)],
      subscriptions: [subscription('db', name, 'team="db"', 'severity="critical"')],
    });
    expect(own.policy).toBeUndefined();
  },
);

test("the setup prefers the policy that it has just made to another team's policy", () => {
  const own = ownDefinitions({
    schedules: [item('db-shifts'), item('primary')],
    policies: [policy('on-call', 'db-shifts'), policy('on-call-2', 'primary', { setup: 'first' })],
    subscriptions: [],
  });
  expect(own).toMatchObject({ policy: { name: 'on-call-2' }, isSetupPolicy: true });
});

test('each run of the setup finds its own definitions by their marks, whatever they are called', () => {
  const ofTeam = { setup: 'team', team: 'payments' };
  const all = {
    schedules: [item('a'), item('b')],
    policies: [
      policy('on-call', 'b', { ...ofTeam, ack_hold: '1h' }),
      policy('later', 'cleo', { ...ofTeam, urgency: 'low' }),
      policy('ops', 'a', { setup: 'first', team: 'platform' }),
    ],
    subscriptions: [],
  };
  const payments = { run: 'team', policy: { name: 'on-call' }, quietPolicy: { name: 'later' } };
  const first = { run: 'first', policy: { name: 'ops' }, quietPolicy: undefined };
  const targets = [
    {},
    { team: 'platform' },
    { team: 'payments' },
    { schedule: 'b' },
    { team: 'new' },
  ];
  expect(targets.map((target) => ownDefinitions(all, target))).toMatchObject([
    first,
    first,
    payments,
    payments,
    { run: 'team', policy: undefined, quietPolicy: undefined },
  ]);
});

test.each([
  [['payments'], 'team="payments"'],
  [['pay.eu', 'billing'], 'team=~"pay\\\\.eu|billing"'],
])('the values %j select the alerts of a team by %s, and are read back', (values, matcher) => {
  expect(selectorFor('team', values)).toBe(matcher);
  expect(selectorIn([matcher])).toEqual({ label: 'team', values: values.join(', ') });
});

test.each([[['team=~"pay.*"']], [['team="a"', 'env="prod"']]])(
  'the fields of the setup do not rewrite the selector %j',
  (matchers) => {
    expect(selectorIn(matchers)).toBeNull();
  },
);
