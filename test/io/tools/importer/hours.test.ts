/** Imports routes that depend on the time of day, and runs them through `tocsin test` and `tocsin check config`. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { testCommand } from '../../../../src/io/cli/check/test.ts';
import type { Account } from '../../../../src/io/tools/importer/account.ts';
import type { Conversion } from '../../../../src/io/tools/importer/conversion.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { ask } from '../../replay/incident.ts';
import type { Reference, TimeRestriction } from './opsgenie/description.ts';
import {
  condition,
  daily,
  named,
  NONE,
  routingRule,
  team,
  user,
  weekly,
} from './opsgenie/example.ts';
import { read as readOpsgenie } from './opsgenie/read.ts';
import { read as readPagerDuty } from './pagerduty/reading.ts';
import { converted, noted } from './write/accounts.ts';

/** The keys of a test of `tocsin test`. `pages` has every message that any person gets. */
type Situation = Readonly<Record<string, unknown>> & {
  readonly pages: readonly (Readonly<Record<string, unknown>> & { readonly to: string })[];
};

/** Expects that the situations go as they say, and that the configuration has no warning about routes. */
async function expectPages(
  { definitions }: Conversion,
  situations: readonly Situation[],
): Promise<void> {
  const folder = await temporaryFolder();
  const config = path.join(folder, 'tocsin.yml');
  const tests = path.join(folder, 'tests.yml');
  const head = {
    global: { smtp_from: 'tocsin@example.com', smtp_smarthost: '127.0.0.1:1' },
    route: { receiver: 'chat' },
    receivers: [{ name: 'chat', webhook_configs: [{ url: 'http://127.0.0.1:1/' }] }],
  };
  const all = situations.map(({ pages, ...inputs }) => {
    const others = definitions.people.filter(({ name }) => pages.every(({ to }) => to !== name));
    const none = others.map(({ name }) => ({ to: name }));
    const expected = { ...(pages.length > 0 && { pages }), none };
    return { name: JSON.stringify(inputs), end: '2m', ...inputs, expect: expected };
  });
  await writeFile(config, JSON.stringify({ ...head, ...definitions }));
  await writeFile(tests, JSON.stringify({ config, tests: all }));
  const { code, talk, text } = await ask(testCommand, tests);
  expect(code === 0 ? '' : text + talk).toBe('');
  const checked = await inProcess('check', 'config', config);
  expect(JSON.stringify(checked)).not.toMatch(/routes\[|time_intervals\[/);
}

const atOnce = (...people: string[]): Situation['pages'] => people.map((to) => ({ to, at: '1m' }));

describe("Opsgenie's routing rules with a time restriction", () => {
  const timed = (timeRestriction: TimeRestriction, notify: Reference, ...conditions: object[]) => ({
    ...routingRule(notify, ...conditions),
    isDefault: false,
    timeRestriction,
    timezone: 'Europe/Berlin',
  });
  const teamWith = (name: string, ...routingRules: Record<string, unknown>[]) => ({
    ...named(team(name)),
    members: [],
    routingRules,
  });
  const OPS = teamWith(
    'ops',
    timed(daily(22, 6), NONE, condition('priority', 'equals', 'P5')),
    timed(
      weekly(['friday', 18, 'monday', 6]),
      user('chloe'),
      condition('priority', 'equals', 'P1'),
    ),
    routingRule(user('dev'), condition('tags', 'contains', 'db')),
    timed(daily(18, 9), user('ana')),
    routingRule(user('ben')),
  );
  const imported = async (
    settings: object = {},
    heartbeats: Record<string, unknown>[] = [],
  ): Promise<Conversion> =>
    converted(
      await readOpsgenie({
        schedules: [],
        escalations: [],
        teams: [
          OPS,
          teamWith(
            'web',
            timed(weekly(['sunday', 20, 'monday', 12]), user('eve')),
            routingRule(NONE),
          ),
        ],
        integrations: [
          { id: 'i', name: 'tool', type: 'API', ownerTeam: named(team('ops')), ...settings },
        ],
        heartbeats,
      }),
      { email_configs: [{ send_resolved: true }] },
    );
  const trigger = (body: object = {}) => ({
    intake: 'tool',
    at: '1m',
    api: 'opsgenie',
    body: { message: 'Down', alias: 'a', ...body },
  });
  /** 2027-07-05 is a Monday in summer time. */
  const on = (day: number, time: string): string =>
    `2027-07-${String(4 + day).padStart(2, '0')}T${time} Europe/Berlin`;
  const alert = (start: string, body: object, ...people: string[]): Situation => ({
    start,
    intakes: [trigger(body)],
    pages: atOnce(...people),
  });

  it('page only the people of the first rule that matches at the time', async () => {
    const conversion = await imported();

    await expectPages(conversion, [
      alert(on(2, '08:55'), {}, 'ana'),
      alert(on(2, '08:59'), {}, 'ben'),
      alert(on(2, '17:59'), {}, 'ana'),
      alert(on(2, '02:00'), { tags: ['db'] }, 'dev'),
      alert(on(2, '02:00'), { priority: 'P5', tags: ['db'] }),
      alert(on(2, '07:00'), { priority: 'P5' }, 'ana'),
      alert(on(2, '12:00'), { priority: 'P5' }, 'ben'),
      alert(on(1, '05:00'), { priority: 'P1' }, 'chloe'),
      alert(on(6, '12:00'), { priority: 'P1', tags: ['db'] }, 'chloe'),
      alert(on(5, '12:00'), { priority: 'P1', tags: ['db'] }, 'dev'),
      alert(on(1, '07:00'), { priority: 'P1' }, 'ana'),
    ]);
    expect(noted(conversion, 'approximated', 'chooses again')).toEqual(['i']);
    expect(noted(conversion, 'action', 'no page is lost')).toEqual([]);
  });

  it('hand an open alert over when the hours change, unless it is acknowledged, and tell of its close', async () => {
    const close = { intake: 'tool', at: '30m', action: 'close', id: 'a' };
    const story = { start: on(2, '08:50'), end: '1h', intakes: [trigger(), close] };
    const closed = (to: string) => ({ to, at: '30m..35m', resolved: ['{intake="tool"}'] });

    await expectPages(await imported(), [
      {
        ...story,
        pages: [...atOnce('ana'), { to: 'ben', at: '10m..15m' }, closed('ana'), closed('ben')],
      },
      {
        ...story,
        people: [{ at: '2m', ack: 'intake="tool"', by: 'ana' }],
        pages: [...atOnce('ana'), closed('ana')],
      },
      {
        start: on(2, '17:50'),
        end: '1d',
        intakes: [trigger()],
        people: [{ at: '2m', ack: 'intake="tool"', by: 'ben' }],
        pages: atOnce('ben'),
      },
      {
        start: on(2, '05:50'),
        end: '1h',
        intakes: [trigger({ priority: 'P5' })],
        pages: [{ to: 'ana', at: '10m..15m' }],
      },
    ]);
  });

  it('apply to each team of an alert, and to the team that an alert names', async () => {
    const responders = (name: string) => ({ responders: [{ type: 'team', name }] });

    await expectPages(await imported({ responders: [team('web')] }), [
      alert(on(1, '08:00'), {}, 'ana', 'eve'),
      alert(on(1, '10:00'), {}, 'ben', 'eve'),
      alert(on(7, '19:00'), {}, 'ana'),
      alert(on(7, '21:00'), {}, 'ana', 'eve'),
      alert(on(1, '13:00'), {}, 'ben'),
    ]);
    await expectPages(await imported({ ownerTeam: undefined }), [
      alert(on(1, '08:00'), responders('ops'), 'ana'),
      alert(on(1, '10:00'), responders('ops'), 'ben'),
      alert(on(1, '10:00'), responders('web'), 'eve'),
      alert(on(1, '13:00'), responders('web')),
    ]);
  });

  it("keep their hours if only Opsgenie could read the priority from the tool's format", async () => {
    const intakes = [{ intake: 'tool', at: '1m', action: 'trigger', id: 'a' }];

    await expectPages(await imported({ type: 'Datadog' }), [
      { start: on(2, '12:00'), intakes, pages: atOnce('ben', 'dev') },
      { start: on(6, '02:00'), intakes, pages: atOnce('ana', 'chloe', 'dev') },
    ]);
  });

  it('apply to heartbeats', async () => {
    const backup = {
      name: 'backup',
      interval: 1,
      intervalUnit: 'hours',
      ownerTeam: named(team('ops')),
    };
    const pings = [{ heartbeat: 'backup', at: '1m', signal: 'fail' }];

    await expectPages(await imported({}, [backup]), [
      { start: on(2, '02:00'), pings, pages: atOnce('ana') },
      { start: on(2, '12:00'), pings, pages: atOnce('ben') },
    ]);
  });
});

it("PagerDuty's maintenance window is a note on the intake, and a disabled service has one note", async () => {
  const { notes } = converted(await readPagerDuty({ schedules: [] }));

  const about = (name: string) =>
    notes.filter(({ subject }) => subject?.kind === 'intake' && subject.name === name);
  expect(about('Postgres')).toContainEqual(
    expect.objectContaining({
      command:
        'tocsin silence add intake=postgres --start 2027-02-06T21:00:00Z --end 2027-02-07T01:00:00Z',
    }),
  );
  expect(about('Old shop')).toMatchObject([{ text: expect.stringContaining('disabled') }]);
});

describe("PagerDuty's support hours", () => {
  const imported = (during: string, outside: string): Promise<Account> => {
    const settings = {
      incident_urgency_rule: {
        type: 'use_support_hours',
        during_support_hours: { type: 'constant', urgency: during },
        outside_support_hours: { type: 'constant', urgency: outside },
      },
      support_hours: {
        time_zone: 'America/New_York',
        days_of_week: [1, 2, 3, 4, 7],
        start_time: '09:00:00',
        end_time: '17:30:00',
      },
    };
    const levels = [
      { targets: ['PANA'], minutes: 20 },
      { targets: ['PBEN'], minutes: 20 },
    ];
    const integrations = [{ name: 'API', type: 'events_api_v2', key: 'k'.repeat(32) }];
    return readPagerDuty({
      schedules: [],
      policies: [{ id: 'P', name: 'Team', levels }],
      services: [{ id: 'S', name: 'Shop', policy: 'P', integrations, settings }],
    });
  };
  /** Imports the service with one e-mail channel for each person, so that each page is one message. */
  const convertedWith = async (during: string, outside: string): Promise<Conversion> => {
    const account = await imported(during, outside);
    const rules = [{ method: 'email', address: null, afterMs: 0 } as const];
    return converted({ ...account, people: account.people.map((each) => ({ ...each, rules })) });
  };
  const alert = (time: string, severity: string, ...later: Situation['pages']): Situation => ({
    start: `2027-07-${time} America/New_York`,
    end: '38m',
    intakes: [
      {
        intake: 'shop',
        at: '1m',
        api: 'pagerduty',
        body: { event_action: 'trigger', payload: { summary: 'Down', source: 'a', severity } },
      },
    ],
    pages: [...atOnce('ana'), ...later],
  });
  const ESCALATED = { to: 'ben', at: '21m' };

  it('escalate only an alert that has high urgency at the time', async () => {
    await expectPages(await convertedWith('high', 'low'), [
      alert('06T02:00', 'critical'),
      alert('06T16:45', 'info', ESCALATED),
      alert('09T12:00', 'critical'),
      alert('11T12:00', 'critical', ESCALATED),
      alert('06T08:50', 'critical', { to: 'ana', at: '10m..15m' }, { to: 'ben', at: '30m..35m' }),
    ]);
  });

  it('follow the severity on one side, and do not restart an alert whose urgency stays the same', async () => {
    await expectPages(await convertedWith('high', 'severity_based'), [
      alert('06T02:00', 'warning'),
      alert('06T02:00', 'critical', ESCALATED),
      alert('06T12:00', 'warning', ESCALATED),
      alert('06T08:50', 'critical', ESCALATED),
    ]);
    await expectPages(await convertedWith('severity_based', 'low'), [
      alert('06T02:00', 'critical'),
      alert('06T12:00', 'critical', ESCALATED),
      alert('06T12:00', 'warning'),
      alert('06T08:50', 'warning'),
    ]);
  });
});
