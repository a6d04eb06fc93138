/**
 * The field, the text and the button with which a form shows the server's errors and warnings about a definition. The
 * record is `form-messages.txt`. A reworded message may change a text in the record, but never a field or a button.
 */

import { expect, it } from 'vitest';
import { detailOf, partsOf } from '../../../src/io/base/lib/text/form-messages.ts';
import type { FormKind, FormMessage } from '../../../src/io/base/ports/forms.ts';
import { formOf } from '../../../src/io/config/forms/form.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { INTEGRATIONS } from '../../../src/io/connectors/notify/registry.ts';
import {
  loginWarnings,
  teamGroupWarnings,
} from '../../../src/io/daemon/app/config/login-warnings.ts';
import { tokenTeamWarnings } from '../../../src/io/daemon/app/config/token-teams.ts';
import type { WebSettings } from '../../../src/io/daemon/http/auth/web-settings.ts';
import { waysInWarnings } from '../../../src/io/daemon/http/sign-in/ways-in.ts';
import type { ChangeWarnings } from '../../../src/io/service/api/definitions.ts';
import { PROBLEM_JSON, type ProblemParts } from '../../../src/io/service/api/problems.ts';
import { CHECK_FORM } from '../../../src/io/web/views/definitions/editor/check-form.ts';
import { problemsOf } from '../../../src/io/web/views/definitions/editor/problems.ts';
import { faultOf } from '../../../src/io/web/views/definitions/forms/faults.ts';
import { warningOf, warningsIn } from '../../../src/io/web/views/definitions/warnings/words.ts';
import { Company, person, weekly } from '../daemon/http/people/company.ts';

type Kind = FormKind | 'checks';
/** A draft, or null for a deletion, with the new name of a rename. */
type Change = readonly [path: `${Kind}/${string}`, definition: object | null, name?: string];

const url = 'http://127.0.0.1:1/';
const turn = { people: ['ana'], start: '2024-03-05T12:00', shift: '1w' };
const sms = {
  account_sid: `AC${'0'.repeat(32)}`,
  auth_token: 'x',
  from: '+4915112345678',
  to: '+4915112345679',
};
const daily = { interval: '1d', grace: '1h' };
const check = { series: 'a.*', above: 1 };

const REFUSED: readonly Change[] = [
  ...INTEGRATIONS.map(({ schema }): Change => [
    'receivers/x',
    { [`${schema.type}_configs`]: [{}] },
  ]),
  ...(['heartbeats', 'intakes', 'schedules', 'escalations', 'subscriptions'] as const).map(
    (kind): Change => [`${kind}/x`, {}],
  ),
  ['checks/x', { series: 'a.*' }],
  ['checks/x', { ...check, for: 'long', routes: [{ receiver: 'teem' }] }],
  ['people/x', { webhook_configs: [{ url: 'nonsense', http_config: { proxy_url: '::' } }] }],
  ['people/x', { webhook_configs: [{ url, after: '5m' }] }],
  ['people/x', { webhook_configs: [{ url, urgency: 'low' }] }],
  ['people/ana', {}],
  ['people/x', person('ana')],
  ['people/primary', person('x')],
  ['receivers/x', { deliver_within: '2m', colour: 'red' }],
  ['receivers/x', { slack_configs: [{ api_url: url, fields: [{}], actions: [{}] }] }],
  ['heartbeats/x', { ...daily, labels: { 'a b': [] } }],
  ['heartbeats/x', { ...daily, key: 'the-key-of-the-job-0123456789' }],
  ['heartbeats/Joined', daily],
  ['schedules/x', { rotations: [] }],
  ['schedules/x', { rotations: [{ people: [''] }] }],
  ['schedules/primary', { ...weekly('ana'), backs_up: 'filed' }],
  ['escalations/x', { steps: [{ notify: ['team', 'nobody'] }, { notify: [] }] }],
];

const WARNED: readonly Change[] = [
  ['escalations/db', { urgency: 'low', steps: [{ notify: ['ben'] }] }],
  ['escalations/x', { steps: [{ notify: ['team'], wait: '5m' }, { notify: ['ana'] }] }],
  ['escalations/x', { urgency: 'low', steps: [{ notify: ['caller'] }] }],
  ['subscriptions/db', { matchers: ['team="db"'], receiver: 'team' }],
  ['subscriptions/x', { matchers: ['team="db"', 'a="b"'], escalation: 'db' }],
  ['subscriptions/x', { matchers: ['b="b"'], escalation: 'db' }],
  ['subscriptions/x', { matchers: ['a="c"'], escalation: 'db' }],
  ['subscriptions/web', { matchers: ['team="web"'], escalation: 'db' }],
  ['heartbeats/x', { cron: '* 3 * * *', grace: '1m' }],
  ['heartbeats/x', { cron: '* * 3 * *', grace: '1m' }],
  ['heartbeats/x', { cron: '*/90 */13 * * *', grace: '1m' }],
  ['heartbeats/open', daily, 'renamed'],
  ['heartbeats/x', { ...daily, team: 'web', labels: { team: 'db' } }],
  ['checks/x', { ...check, series: 'a.*;t=*', exclude: ['a.b'] }],
  ['intakes/x', { key: 'the-key-of-the-tool-0123456789', mapping: { id: '.id' } }],
  ['people/x', person('x', { login: 'x' })],
  ['people/x', { webhook_configs: [{ url }, { url, after: '5m', urgency: 'low' }] }],
  ['people/x', { twilio_configs: [{ ...sms, type: 'call' }], shift_notice: '1h' }],
  ['people/x', { twilio_configs: [{ ...sms, to: sms.from }] }],
  ['people/dan', null],
  ['receivers/x', { labels: { name: 'y' } }],
  ['schedules/primary', weekly('ben', 'ana')],
  ['schedules/secondary', weekly('ana', 'ben')],
  ['schedules/x', { rotations: [turn, { ...turn, people: ['ben'] }] }],
  ['schedules/x', { rotations: [turn, { ...turn, start: '2204-03-05T12:00' }] }],
  ['schedules/x', { rotations: [{ ...turn, people: ['ana', []] }] }],
  [
    'schedules/x',
    { location: 'Asia/Tokyo', rotations: [{ ...turn, active_time_intervals: ['day'] }] },
  ],
];

const REFUSED_WITH_PROVIDER: readonly Change[] = [
  ['people/x', { ntfy_configs: [{ topic: 'pages', token: 'tk_x' }] }],
];

/** Opens a company whose file names a server of ntfy. */
async function openWithProvider(): Promise<Company> {
  const company = await Company.open();
  const source = `global: {ntfy_api_url: '${url}'}\nroute: {receiver: team}\nreceivers: [{name: team}]`;
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (read.ok) company.harness.node.fold([{ kind: 'config', ...read.command }]);
  return company;
}

async function openCompany(): Promise<Company> {
  const company = await Company.open();
  const times = [{ start_time: '00:00', end_time: '23:59' }];
  const stored = {
    'people/caller': { twilio_configs: [{ ...sms, type: 'call' }] },
    'teams/web': { people: ['ben'] },
    'escalations/db': { steps: [{ notify: ['ana'] }] },
    'escalations/web': { team: 'web', steps: [{ notify: ['ben'] }] },
    'subscriptions/db': { matchers: ['team="db"'], escalation: 'db' },
    'subscriptions/web': { matchers: ['team="web"', 'b=""', 'a=""'], escalation: 'web' },
    'subscriptions/rest': { matchers: ['a="c"'], escalation: 'ops', otherwise: true },
    'subscriptions/more': { matchers: ['a="d"'], escalation: 'ops', otherwise: true },
    'heartbeats/job': { ...daily, key: 'the-key-of-the-job-0123456789' },
    'heartbeats/open': daily,
    'checks/Joined': { series: { a: 'a', b: 'b' }, value: 'a + b', above: 1 },
    'time_intervals/day': { time_intervals: [{ times }] },
    'schedules/third': { ...weekly('ben', 'cem'), backs_up: 'primary' },
  };
  for (const [path, definition] of Object.entries(stored)) await company.put(path, definition);
  const body = JSON.stringify(
    ['Down', 'Slow'].map((alertname) => ({ labels: { alertname, team: 'db' } })),
  );
  await company.harness.request('/api/v2/alerts', { method: 'POST', body });
  await company.ok('POST', 'acks', { filter: '{alertname="Slow"}', author: 'dan' });
  return company;
}

/** Returns the warnings that depend on the web configuration file, each with the kind of its form. */
function warningsOfWebSettings() {
  const grants = [{ by: 'email', value: 'ana@example.com', scopes: ['read'] }];
  const settings = {
    users: new Map([['ana', { hasDefaultScopes: true, scopes: ['admin'] }]]),
    tokens: new Map([['hash', { name: 'ci', teams: ['web'] }]]),
    oidc: null,
    proxyAuth: { groupsHeader: null, grants },
  } as unknown as WebSettings;
  const ana = {
    name: 'ana',
    login: 'ana',
    email: 'ana@example.com',
    groups: null,
    integrations: [],
  };
  return [
    ['people', loginWarnings([ana], settings)],
    ['teams', teamGroupWarnings([{ name: 'web', people: [], groups: ['web'] }], settings)],
    ['teams', tokenTeamWarnings([{ kind: 'teams', name: 'web', definition: null }], settings)],
    ['people', waysInWarnings(settings, ana)],
    ['people', waysInWarnings(settings, { name: 'ben', email: null, groups: null })],
  ] as const;
}

const formFor = (path: string) => {
  const kind = path.split('/')[0] as Kind;
  return kind === 'checks' ? CHECK_FORM : formOf(kind);
};

/** Sends a request as the browser does. */
async function ask<T>(company: Company, method: string, path: string, body: unknown): Promise<T> {
  const headers = { Accept: PROBLEM_JSON };
  const request = { method, headers, body: JSON.stringify(body) };
  return (await company.harness.request(`/tocsin/v1/definitions/${path}`, request)).json() as T;
}

/** The place, the text and the button of one message. */
type Shown = readonly [place: string, text: string, ...button: string[]];

function shownErrors([path, draft]: Change, problems: readonly FormMessage[]): readonly Shown[] {
  return problemsOf({ message: '', parts: { problems } }).map((problem) => {
    if (problem.key === '') return ['above the form', problem.text];
    if (path.startsWith('checks/')) return [problem.key, problem.text];
    const fault = faultOf(formFor(path), draft, problem);
    return [fault.path.join('.'), fault.text];
  });
}

function shownWarning(path: string, parts: FormMessage): Shown {
  const { path: field, remedy, text, title } = warningOf(parts, formFor(path));
  const place = `${field.join('.') || 'above the form'} (${title})`;
  return remedy === undefined ? [place, text] : [place, text, JSON.stringify(remedy)];
}

interface Case {
  readonly heading: unknown;
  readonly messages: readonly FormMessage[];
  readonly show: (messages: readonly FormMessage[]) => readonly Shown[];
}

function caseOfWarnings(heading: unknown, path: string, messages: readonly FormMessage[]): Case {
  return { heading, messages, show: (all) => all.map((each) => shownWarning(path, each)) };
}

async function allCases(): Promise<readonly Case[]> {
  const company = await openCompany();
  const withProvider = await openWithProvider();
  const cases: Case[] = [];
  for (const change of [...REFUSED, ...REFUSED_WITH_PROVIDER]) {
    const asked = REFUSED.includes(change) ? company : withProvider;
    const { problems = [] } = await ask<ProblemParts>(asked, 'PUT', change[0], change[1]);
    cases.push({ heading: change, messages: problems, show: (all) => shownErrors(change, all) });
  }
  for (const change of WARNED) {
    const [path, definition, name] = change;
    const answer = await ask<ChangeWarnings>(company, 'POST', `${path}/dry-run`, {
      definition,
      name,
    });
    cases.push(caseOfWarnings(change, path, warningsIn(answer)));
  }
  for (const [kind, warnings] of warningsOfWebSettings())
    cases.push(caseOfWarnings(kind, kind, warnings.map(partsOf)));
  return cases;
}

it('shows each error and warning as recorded', async () => {
  const lines = (await allCases()).flatMap(({ heading, messages, show }) => [
    JSON.stringify(heading),
    ...show(messages).map((each) => `  ${each.join(' | ')}`),
  ]);
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('form-messages.txt');
});

it('keeps the field and the button of every message that is reworded', async () => {
  // These words look like a key and like a remedy, and must count as neither.
  const words = { detail: 'name: other words', message: 'name: other words', hint: "write 'x'" };
  const withoutText = ([place, , ...button]: Shown): readonly string[] => [place, ...button];
  for (const { messages, show } of await allCases()) {
    const reworded = messages.map((each) => ({ ...each, ...words }));
    expect(show(reworded).map(withoutText)).toEqual(show(messages).map(withoutText));
  }
});

it('shows the whole sentence of an error without parts above the form', () => {
  const message = 'Cron: is wrong; grace: is missing.';
  expect(problemsOf({ message, parts: {} })).toEqual([{ key: '', text: message }]);
});

it('sends a refusal with the same words in its sentence and in its parts, and sends no secret', async () => {
  const company = await Company.open();
  const definition = { webhook_configs: [{ url: 'hunter2' }, {}] };
  const refused = await ask<ProblemParts & { detail: string }>(
    company,
    'PUT',
    'people/x',
    definition,
  );
  const dryRun = await ask<ChangeWarnings>(company, 'POST', 'people/x/dry-run', { definition });
  const sentence = refused.detail;

  expect(refused.problems?.map(detailOf).join('; ')).toBe(sentence);
  expect(dryRun.refusal).toBe(sentence);
  expect(JSON.stringify(refused)).not.toContain('hunter2');
});
