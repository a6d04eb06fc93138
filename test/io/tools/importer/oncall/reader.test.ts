/** Tests how OnCall's users, escalation chains, integrations and routes are read. */

import { describe, expect, it } from 'vitest';
import type { Account, Intake } from '../../../../../src/io/tools/importer/account.ts';
import { EXAMPLE } from './example.ts';
import type { MockChain, MockIntegration } from './mock.ts';
import { changing, notesOf, readOnCall, refusing } from './read.ts';

const MINUTE = 60_000;
const page = (user: string, important = false) => ({
  type: 'notify_persons',
  persons_to_notify: [user],
  important,
});
const wait = (minutes: number) => ({ type: 'wait', duration: minutes * 60 });
const chain = (id: string, ...steps: MockChain['steps']): MockChain => ({ id, name: id, steps });

const example = readOnCall(EXAMPLE);

function rulesOf({ people }: Account, id: string): readonly string[] | undefined {
  return people
    .find((person) => person.id === id)
    ?.rules.map(({ afterMs, method }) => `${method} ${afterMs / MINUTE}`);
}

/** Describes each step of the first policy by its targets and by the minutes of its wait. */
function stepsOf({ policies }: Account): readonly string[] | undefined {
  return policies[0]?.steps.map(
    ({ targets, waitMs }) =>
      `${targets.map(({ id }) => id).join('+')} ${waitMs === null ? 'end' : waitMs / MINUTE}`,
  );
}

function routesOf({ routes }: Pick<Intake, 'routes'>): readonly string[] {
  return routes.map(
    ({ conditions, policy }) =>
      `${conditions.map(({ label, operator, value }) => label + operator + value).join(',')} -> ${policy}`,
  );
}

describe('the users of OnCall', () => {
  it('are read from all pages, with their Slack id in either form', async () => {
    const asList = changing('users', (user) => ({
      ...user,
      slack: [user['slack']].filter(Boolean),
    }));
    for (const { people } of [await readOnCall({ pageSize: 2 }), await readOnCall({}, asList)]) {
      expect(people.map(({ email }) => email)).toEqual(EXAMPLE.users.map(({ email }) => email));
      expect(people.flatMap(({ slackId }) => slackId ?? [])).toEqual(['U0ANA']);
    }
  });

  it('get their rules with the waits added up, and e-mail if they have no rule', async () => {
    const account = await readOnCall({});
    expect(rulesOf(account, 'UANA')).toEqual(['chat 0', 'sms 5', 'call 15']);
    expect(account.people[0]?.rules.map(({ address }) => address)).toEqual([null, null, null]);
    expect(account.people[2]?.rules).toEqual([
      { method: 'email', address: 'chloe@example.com', afterMs: 0 },
    ]);
  });

  it('get the sets of rules by which steps page them', async () => {
    const account = await example;
    expect(rulesOf(account, 'UFARID')).toEqual(['sms 0', 'email 0']);
    expect(rulesOf(account, 'UANA')).toEqual(['chat 0', 'call 0', 'sms 5', 'call 15']);
    expect(notesOf(account)).toMatch(/approximated UANA: .* both sets/);
    expect(notesOf(account)).not.toMatch(/UFARID|UBEN/);
    expect(notesOf(account)).toMatch(/dropped account: .*shift_notice/);
  });

  it('get e-mail and a note if their only rule is of an unknown kind', async () => {
    const account = await readOnCall({
      users: [{ ...EXAMPLE.users[0]!, rules: ['notify_by_webhook'] }],
    });
    expect(rulesOf(account, 'UANA')).toEqual(['email 0']);
    expect(notesOf(account)).toMatch(/action UANA: .*notify_by_webhook/);
  });

  it('are not read with a wrong token', async () => {
    await expect(readOnCall({ token: 'another' })).rejects.toThrow(/API token/);
  });

  it.each(['personal_notification_rules', 'integrations', 'routes'])(
    'come with a note if the token may not read %s',
    async (path) => {
      const account = await readOnCall({ ...EXAMPLE, schedules: [] }, refusing(path));
      expect(account.people).toHaveLength(6);
      expect(notesOf(account)).toMatch(/action account: The token may not read/);
    },
  );
});

describe('an escalation chain', () => {
  it('adds up its waits, and waits before each round if it begins with a wait', async () => {
    const steps = [
      wait(1),
      page('UANA'),
      page('UBEN'),
      wait(5),
      { type: 'wait', duration: null },
      page('UDEV'),
      wait(30),
      { type: 'repeat_escalation' },
    ];
    const account = await readOnCall({ chains: [chain('F', ...steps)] });
    expect(account.policies[0]).toMatchObject({ firstDelayMs: MINUTE, rounds: 6, urgency: 'high' });
    expect(stepsOf(account)).toEqual(['UANA 0', 'UBEN 10', 'UDEV 31']);
  });

  it('follows the positions of its steps, and not their order in the answer', async () => {
    const reversed = changing('escalation_policies', (step) => ({
      ...step,
      position: -Number(step['position']),
    }));
    const account = await readOnCall(
      { chains: [chain('F', page('UANA'), wait(5), page('UBEN'))] },
      reversed,
    );
    expect(stepsOf(account)).toEqual(['UBEN 5', 'UANA end']);
  });

  it.each([
    [0, 'before step 1'],
    [2, 'before step 3'],
    [4, 'after the final wait'],
  ])('needs attention if OnCall hides the step at position %i', async (position, place) => {
    const chains = [chain('F', page('UDEV'), wait(30), page('UANA'), wait(5), page('UBEN'))];
    const hiding = changing('escalation_policies', (step) =>
      step['position'] === position ? null : step,
    );
    const notes = notesOf(await readOnCall({ chains }, hiding));
    expect(notes.match(/(?<=action F: A step may be missing.*\().*(?=\))/g)).toEqual([place]);
    expect(notes).toMatch(/action account: .*the last or the only step/);
    expect(notesOf(await readOnCall({ chains }))).not.toContain(' F: ');
  });

  it('takes the steps after a repeat only after six rounds', async () => {
    const account = await readOnCall({
      chains: [chain('F', page('UANA'), wait(5), { type: 'repeat_escalation' }, page('UBEN'))],
    });
    expect(stepsOf(account)).toEqual([...Array<string>(6).fill('UANA 5'), 'UBEN end']);
  });

  it('pages the members of a team, and the schedule that fills a Slack user group', async () => {
    const { policies } = await example;
    expect(policies[0]?.steps[1]?.targets.map(({ id }) => id)).toEqual(['UANA', 'UBEN', 'UCHLOE']);
    expect(policies[1]?.steps[1]?.targets).toEqual([
      { kind: 'schedule', id: 'SPLATFORM', name: 'Platform primary' },
    ]);
  });

  it.each([
    [
      { type: 'notify_person_next_each_time', persons_to_notify_next_each_time: ['UDEV', 'UEMMA'] },
      /approximated F: .*round robin/,
      ['UANA 0', 'UDEV+UEMMA 5', 'UBEN end'],
    ],
    [{ type: 'resolve' }, /approximated F: A step resolves/, ['UANA end']],
    [
      {
        type: 'notify_if_time_from_to',
        notify_if_time_from: '09:00:00Z',
        notify_if_time_to: '18:00:00Z',
      },
      /action F: .*at night.*09:00 to 18:00 UTC/,
    ],
    [{ type: 'notify_if_num_alerts_in_window' }, /action F: .*first alert/],
    [{ type: 'notify_user_group', group_to_notify: 'GOTHER' }, /action F: .*Slack user group/],
    [{ type: 'notify_whole_channel' }, /action F: .*Slack channel/],
    [{ type: 'notify_team_members', team_to_notify: 'TEMPTY' }, /action F: .*no member/],
    [{ type: 'trigger_webhook', action_to_trigger: 'WH1' }, /action F: .*webhook/],
    [{ type: 'declare_incident' }, /dropped F: .*incident/],
    [
      { type: 'notify_on_call_from_schedule', notify_on_call_from_schedule: null },
      /dropped F: .*deleted/,
    ],
    [{ type: null }, /dropped F: A step names nobody/],
    [{ type: 'send_pigeon' }, /action F: .*does not know.*step 2: send_pigeon/],
  ])('reports the step %j', async (step, note, steps = ['UANA 5', 'UBEN end']) => {
    const account = await readOnCall({
      chains: [chain('F', page('UANA'), step, wait(5), page('UBEN'))],
    });
    expect(notesOf(account)).toMatch(note);
    expect(stepsOf(account)).toEqual(steps);
  });
});

describe('an integration', () => {
  const chains = [
    chain('FA', page('UANA')),
    chain('FB', page('UBEN')),
    chain('FEMPTY'),
    chain('FSLACK', { type: 'notify_whole_channel' }),
  ];
  const readOne = async (parts: Partial<MockIntegration>) => {
    const account = await readOnCall({
      chains,
      integrations: [
        { id: 'C', name: 'Tool', type: 'alertmanager', key: 'k'.repeat(25), chain: 'FA', ...parts },
      ],
    });
    return { intake: account.intakes[0]!, notes: notesOf(account) };
  };
  const route = (term: string, to: string | null = 'FB') => ({
    routing_type: term.startsWith('{') ? 'jinja2' : 'regex',
    routing_regex: term,
    escalation_chain_id: to,
  });

  it('keeps its key and its path, and gives its heartbeat the default route', async () => {
    const account = await example;
    const [prometheus, scripts, mail] = account.intakes;
    expect(account.intakes).toHaveLength(3);
    expect(prometheus).toMatchObject({
      key: 'pRoMeThEuS0123456789abcde',
      path: '/integrations/v1/alertmanager/KEY/',
    });
    expect(prometheus?.oldUrl).toMatch(/^http:.*\/integrations\/v1\/alertmanager\/KEY\/$/);
    expect(scripts).not.toHaveProperty('advice');
    expect(mail).toMatchObject({ key: null, oldUrl: 'KEY@inbound.example.com' });
    expect(account.heartbeats).toMatchObject([
      {
        intake: 'CPROMETHEUS',
        intervalMs: null,
        routes: [{ conditions: [], policy: 'FCRITICAL' }],
      },
    ]);
    expect(notesOf(account)).toMatch(/dropped CPROMETHEUS: .*Slack channel/);
    expect(notesOf(account)).toMatch(/dropped CDIRECT: .*tocsin page/);
  });

  it.each([
    [{ type: 'inbound_email' }, /no e-mail/],
    [{ type: 'direct_paging' }, /tocsin page/],
    [{ type: 'webhook' }, /alert_uid/],
    [{ type: 'amazon_sns' }, /confirm/],
    [{ templates: { resolve_signal: '{{ payload.done }}' } }, /never close/],
    [{ templates: { web: { title: '{{ payload.name }}' } } }, /default text/],
  ])('gets advice for %j', async (parts, advice) => {
    expect((await readOne(parts)).intake.advice).toMatch(advice);
  });

  it.each([
    ['{{ payload.commonLabels.team == "db" }}', ['team=db']],
    [`{{payload["groupLabels"]['env']!='prod'}}`, ['env!=prod']],
    ['{{ payload.get("commonLabels", {}).get("env", "") in ["a.b", "c"] }}', ['env=~a\\.b|c']],
    [
      '{{ payload.alerts[0].labels.a == "1" and payload.labels.b not in ["2", "3"] or payload.commonLabels.c == "4" }}',
      ['a=1,b!~2|3', 'c=4'],
    ],
    ['.*\\"team\\": \\"(db|storage)\\".*', ['team=~db|storage', 'annotation_team=~db|storage']],
  ])('translates the route %s', async (term, conditions) => {
    const { intake } = await readOne({ routes: [route(term)] });
    expect(routesOf(intake)).toEqual([...conditions.map((each) => `${each} -> FB`), ' -> FA']);
  });

  it('turns a field of another body into a label, and keeps a missing severity from counting as critical', async () => {
    const { intake } = await readOne({
      type: 'webhook',
      routes: [route('{{ payload.severity == "critical" and payload.data.region == "eu" }}')],
    });
    expect(routesOf(intake)).toEqual(['severity=critical,data_region=eu -> FB', ' -> FA']);
    expect(intake).toMatchObject({
      severity: 'unknown',
      labels: { severity: '{{ .severity }}', data_region: '{{ .data.region }}' },
    });
  });

  it.each([
    '"receiver": "db"',
    '"team":"db"',
    '"team": "a|b"',
    '"team": "(?!db).*"',
    '{{ "team" in payload.commonLabels }}',
    '{{ payload.commonLabels.team | lower == "db" }}',
    '{{ payload.commonLabels.team == "this or that" }}',
    '{{ (payload.commonLabels.a == "1" or payload.commonLabels.b == "2") and payload.commonLabels.c == "3" }}',
    '{{ payload.receiver == "db" }}',
    '{{ labels.team == "db" }}',
  ])('reports the route %s, and lets no later route mute its alerts', async (term) => {
    const routes = [route('"a": "1"', null), route(term), route('"b": "2"', 'FEMPTY')];
    const { intake, notes } = await readOne({ chain: null, routes });
    expect(routesOf(intake)).toEqual([
      'a=1 -> null',
      'annotation_a=1 -> null',
      'b=2 -> FB',
      'annotation_b=2 -> FB',
      ' -> FB',
    ]);
    expect(notes).toContain(`Add the route by hand. (${term}, to FB)`);
    expect(notes).toMatch(/action C: .*no page is lost.*the default route/);
  });

  it('lets no later route mute the alerts of a lost chain', async () => {
    const { intake } = await readOne({
      routes: [route('"a": "1"', 'FSLACK'), route('"b": "2"', null)],
    });
    expect(routesOf(intake)).toEqual(['b=2 -> FA', 'annotation_b=2 -> FA', ' -> FA']);
  });

  it('leaves out a route whose chain is lost, and a muting route that may never have matched', async () => {
    const routes = [route('"a": "1"', 'FSLACK'), route('{{ payload.labels.b == "2" }}', null)];
    const { intake, notes } = await readOne({ routes });
    expect(routesOf(intake)).toEqual([' -> FA']);
    expect(notes.match(/action C: A route is left out/g)).toHaveLength(2);
    expect(notes).toMatch(/action FSLACK: No step/);
  });
});
