/** What the report may call exact, and how an import goes on after one item of the vendor is refused or misshapen. */

import { readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Account } from '../../../../../src/io/tools/importer/account.ts';
import { ONCALL } from '../../../../../src/io/tools/importer/oncall/oncall.ts';
import { OPSGENIE } from '../../../../../src/io/tools/importer/opsgenie/opsgenie.ts';
import { PAGERDUTY } from '../../../../../src/io/tools/importer/pagerduty/pagerduty.ts';
import { fetchResponses } from '../../../../../src/io/tools/importer/source/live.ts';
import { readSaved } from '../../../../../src/io/tools/importer/source/saved.ts';
import type { Vendor } from '../../../../../src/io/tools/importer/vendor.ts';
import { convert } from '../../../../../src/io/tools/importer/write/convert.ts';
import { temporaryFolder } from '../../../cli/recording.ts';
import * as onCallExample from '../oncall/example.ts';
import { onCallMock } from '../oncall/mock.ts';
import { notesOf } from '../oncall/read.ts';
import type { MockAccount as OpsgenieAccount } from '../opsgenie/description.ts';
import { exampleAccount } from '../opsgenie/example.ts';
import { opsgenieMock } from '../opsgenie/mock.ts';
import * as pagerDutyExample from '../pagerduty/example.ts';
import { mockPagerDuty, type MockAccount, type MockService } from '../pagerduty/mock.ts';
import { textBelow } from '../support/files.ts';
import { virtualAccess } from '../support/read-from.ts';
import { serveVendor, type Mock, type MockAnswer } from '../support/vendor-server.ts';

interface Site {
  readonly vendor: Vendor;
  readonly token: string;
  readonly now: number;
  readonly mock: Mock;
}

function opsgenie(parts: Partial<OpsgenieAccount> = {}): Site {
  const example = exampleAccount();
  const schedules = example.schedules.map((each) => ({ ...each, rotations: [] }));
  return { ...example, vendor: OPSGENIE, mock: opsgenieMock({ ...example, schedules, ...parts }) };
}

/** The account has one service, whose intake has the id `S/SI0`. */
function pagerDuty(service: Partial<MockService> = {}, parts: Partial<MockAccount> = {}): Site {
  const { EXAMPLE, NOW } = pagerDutyExample;
  const integrations = [{ name: 'API', type: 'events_api_v2', key: 'a'.repeat(32) }];
  const services = [{ id: 'S', name: 'Shop', policy: 'PPAYMENTS', integrations, ...service }];
  const schedules = EXAMPLE.schedules.slice(0, 1);
  const mock = mockPagerDuty({ ...EXAMPLE, schedules, services, ...parts });
  return { vendor: PAGERDUTY, token: EXAMPLE.token, now: NOW, mock };
}

/** The account has no Slack, and one schedule. */
function onCall(): Site {
  const { EXAMPLE, NOW } = onCallExample;
  const users = EXAMPLE.users.map((user) => ({ ...user, slackId: '' }));
  const schedules = EXAMPLE.schedules.slice(1, 2);
  const mock = onCallMock({ ...EXAMPLE, users, schedules, pageSize: 50 });
  return { vendor: ONCALL, token: EXAMPLE.token, now: NOW, mock };
}

function answering(site: Site, asked: RegExp, answer: MockAnswer): Site {
  return { ...site, mock: (request) => (asked.test(request.path) ? answer : site.mock(request)) };
}

/** Sets fields in every object of the answers that has the id. A heartbeat of Opsgenie has only a name. */
function withFields(site: Site, id: string, fields: object): Site {
  const change = (_: string, value: Record<string, unknown> | null): unknown => {
    const isReference = String(value?.['type']).endsWith('_reference');
    return (value?.['id'] ?? value?.['name']) === id && !isReference
      ? { ...value, ...fields }
      : value;
  };
  const mock: Mock = async (request) => {
    const answer = await site.mock(request);
    return { ...answer, body: JSON.parse(JSON.stringify(answer.body), change) };
  };
  return { ...site, mock };
}

async function fetched({ mock, now, token, vendor }: Site): Promise<string> {
  const server = await serveVendor(mock);
  onTestFinished(() => server.close());
  const folder = await temporaryFolder();
  await fetchResponses(virtualAccess(vendor, server.url, token, now), folder);
  return folder;
}

async function imported(site: Site): Promise<Account> {
  return (await readSaved(site.vendor, await fetched(site))).account;
}

/** Returns the notes about one item. An item without notes is exact. */
function notesFor({ notes }: Account, id: string): string {
  return notesOf({ notes: notes.filter(({ subject }) => subject?.id === id) });
}

describe('an unknown field', () => {
  // Each pair is the id of an item in the answers, and the id of the item that the report names for it.
  const all: [string, () => Site, Record<string, string>][] = [
    [
      'Opsgenie',
      opsgenie,
      {
        'u-ana': 'u-ana',
        's-platform': 's-platform',
        'e-payments': 'e-payments',
        'i-prometheus': 'i-prometheus',
        't-payments': 'i-cloudwatch',
        'nightly.backup': 'nightly.backup',
      },
    ],
    [
      'PagerDuty',
      pagerDuty,
      {
        PANA: 'PANA',
        'PANA-0': 'PANA',
        'PANA-sms': 'PANA',
        [pagerDutyExample.EXAMPLE.schedules[0]!.id]: pagerDutyExample.EXAMPLE.schedules[0]!.id,
        PPAYMENTS: 'PPAYMENTS',
        S: 'S/SI0',
        SI0: 'S/SI0',
      },
    ],
    [
      'OnCall',
      onCall,
      {
        UBEN: 'UBEN',
        NUDEV00: 'UDEV',
        SDATABASE: 'SDATABASE',
        OBASE: 'SDATABASE',
        FSUPPORT: 'FSUPPORT',
        EFSUPPORT1: 'FSUPPORT',
        CSCRIPTS: 'CSCRIPTS',
        RCSCRIPTS: 'CSCRIPTS',
      },
    ],
  ];

  it.each(all)('of any item of %s is named if it has a value', async (_, siteOf, subjects) => {
    const empty = {
      a: null,
      b: '',
      c: [],
      d: false,
      e: { f: null },
      g: { id: 'x', enabled: false },
    };
    const site = Object.keys(subjects).reduce(
      (before, id, i) => withFields(before, id, { ...empty, [`novel${i}`]: 'secret-value' }),
      siteOf(),
    );

    const account = await imported(site);

    for (const [i, subject] of Object.values(subjects).entries())
      expect(notesFor(account, subject)).toMatch(new RegExp(`^action .*"novel${i}"`, 'm'));
    expect(notesOf(account)).not.toMatch(/The field "(?![\w.]*novel)|secret-value/);
  });

  it('is named with its path, whereas the ordinary fields of a real service leave it exact', async () => {
    const ordinary = {
      description: 'The shop',
      html_url: 'https://example.com/services/S',
      created_at: '2020-01-01T00:00:00Z',
      last_incident_timestamp: '2026-01-01T00:00:00Z',
      alert_creation: 'create_alerts_and_incidents',
      teams: [{ id: 'T', type: 'team_reference', self: 'https://example.com/teams/T' }],
      response_play: null,
    };
    const incident_urgency_rule = { type: 'constant', urgency: 'high', unless: 'x' };

    const plain = await imported(pagerDuty({ settings: ordinary }));
    const odd = await imported(pagerDuty({ settings: { incident_urgency_rule } }));

    expect(notesFor(plain, 'S/SI0')).toBe('');
    expect(notesOf(plain)).toMatch(/action account: .*does not read .*Slack/);
    expect(notesFor(odd, 'S/SI0')).toContain('"incident_urgency_rule.unless" of a service');
  });
});

describe('an intake is not exact', () => {
  const hook = (id: string | undefined, type: string, active = true) => ({
    lists: {
      '/webhook_subscriptions': [{ id: 'W', description: 'Audit', active, filter: { id, type } }],
    },
  });
  const teams = [{ id: 'T', type: 'team_reference' }];

  it.each<[string, Site]>([
    [
      'catch_all.actions.escalation_policy',
      pagerDuty({ catchAllActions: { escalation_policy: 'P' } }),
    ],
    ['event rules', pagerDuty({}, { lists: { '/services/S/rules': [{ id: 'R' }] } })],
    ['"Audit"', pagerDuty({}, hook('S', 'service_reference'))],
    ['"Audit"', pagerDuty({ settings: { teams } }, hook('T', 'team_reference'))],
    ['"Audit"', pagerDuty({}, hook(undefined, 'account_reference'))],
    [
      '"Jira"',
      pagerDuty(
        {},
        { lists: { '/extensions': [{ id: 'X', name: 'Jira', extension_objects: [{ id: 'S' }] }] } },
      ),
    ],
    ['could not read', answering(pagerDuty(), /S\/rules/, { status: 403, body: {} })],
  ])('at PagerDuty, with a note that says %s', async (words, site) => {
    expect(notesFor(await imported(site), 'S/SI0')).toMatch(new RegExp(`^action .*${words}`));
  });

  it('at PagerDuty only for what is turned on, and belongs to its service', async () => {
    const lists = {
      ...hook('S', 'service_reference', false).lists,
      '/services/S/rules': [{ id: 'R', disabled: true }],
      '/extensions': [{ id: 'X', extension_objects: [{ id: 'OTHER' }] }],
    };
    const site = pagerDuty({ catchAllActions: { suppress: false, variables: [] } }, { lists });
    expect(notesFor(await imported(site), 'S/SI0')).toBe('');
  });

  const webhooks = (fields: object): Site =>
    answering(onCall(), /webhooks/, {
      status: 200,
      body: { results: [{ id: 'W', name: 'Audit', trigger_type: 'resolve', ...fields }] },
    });

  it.each<[RegExp, Site]>([
    [/^action [^\n]*alert_uid[^\n]*$/, webhooks({ integration_filter: ['CMAIL'] })],
    [/^action .*outgoing webhook.*Audit/, webhooks({})],
    [/Telegram/, withFields(onCall(), 'RCSCRIPTS', { telegram: { id: 'T', enabled: true } })],
    [/Slack.*default channel/, withFields(onCall(), 'UANA', { slack: { user_id: 'U0' } })],
    [
      /^action .*never close/,
      withFields(onCall(), 'CSCRIPTS', { templates: { grouping_key: '{{ payload.a }}' } }),
    ],
    [/^action .*alert_uid/, withFields(onCall(), 'CSCRIPTS', { type: 'webhook' })],
    [
      /^dropped .*default text/,
      withFields(onCall(), 'CSCRIPTS', { templates: { source_link: 'x' } }),
    ],
  ])('at OnCall if its notes match %s', async (words, site) => {
    expect(notesFor(await imported(site), 'CSCRIPTS')).toMatch(words);
  });

  it('at OnCall during its maintenance', async () => {
    const from = '2027-01-12T09:00:00Z';
    const to = '2027-01-12T12:00:00Z';
    const fields = {
      maintenance_mode: 'debug',
      maintenance_started_at: from,
      maintenance_end_at: to,
    };
    const { intakes } = await imported(withFields(onCall(), 'CSCRIPTS', fields));
    expect(intakes.flatMap(({ maintenance }) => maintenance ?? [])).toEqual([
      { from: Date.parse(from), to: Date.parse(to) },
    ]);
  });

  it("at Opsgenie if its team's integration sends messages about its alerts", async () => {
    const ownerTeam = { id: 't-payments', name: 'payments' };
    const integrations = exampleAccount().integrations.map((each) =>
      each.id === 'i-hook' ? { ...each, ownerTeam } : each,
    );
    const account = await imported(opsgenie({ integrations }));
    expect(notesFor(account, 'i-cloudwatch')).toContain('the integration "Audit hook"');
    expect(notesFor(account, 'i-prometheus')).toBe('');
  });
});

describe('the rest of an account is imported', () => {
  it.each<[string, MockAnswer]>([
    ['answered 422 (Unsupported)', { status: 422, body: { message: 'Unsupported' } }],
    ['answered 500', { status: 500, body: {} }],
    ['data: Invalid input', { status: 200, body: { data: 'none' } }],
  ])('after a request for one item ends with "%s"', async (words, answer) => {
    const site = answering(opsgenie(), /i-scripts|s-payments\/timeline/, answer);

    const account = await imported(site);

    expect(account.intakes).toHaveLength(4);
    expect(notesOf(account)).toMatch(/action account: .*GET \/v2\/integrations\/i-scripts/);
    expect(notesOf(account)).toContain(words);
    const { verdicts } = convert(account, {
      template: null,
      secretFor: (_, id) => id.padEnd(32, 'k'),
    });
    const unverified = verdicts.filter(({ range }) => range.from === range.to);
    expect(unverified.map(({ schedule }) => schedule)).toEqual([
      expect.stringContaining('payments'),
    ]);
  });

  it('unless so many requests fail that the vendor seems to be down', async () => {
    const down = answering(opsgenie(), /users\//, { status: 500, body: {} });
    await expect(fetched(down)).rejects.toMatchObject({ isTemporary: true });
  });

  it.each<[string, () => Site, string, string]>([
    ['Opsgenie', opsgenie, 'u-ana', 'fullName'],
    ['PagerDuty', pagerDuty, 'PANA', 'email'],
    ['OnCall', onCall, 'UANA', 'teams'],
  ])('without a misshapen field or item of %s', async (_, siteOf, id, field) => {
    const repaired = await imported(withFields(siteOf(), id, { [field]: 7 }));
    const lost = await imported(withFields(siteOf(), id, { id: 7 }));

    expect(notesFor(repaired, id)).toContain(`"${field}" of a user has an unexpected form`);
    expect(lost.people.map((each) => each.id)).toEqual(
      repaired.people.map((each) => each.id).filter((each) => each !== id),
    );
    expect(notesOf(lost)).toMatch(/action account: .*item \d+ of \S*users.*ana.*: id: /i);
  });

  it('and no misshapen route mutes an alert', async () => {
    const { intakes } = await imported(
      withFields(onCall(), 'RCPROMETHEUS0', { escalation_chain_id: 7 }),
    );
    expect(intakes[0]?.routes.map(({ policy }) => policy)).not.toContain(null);
  });
});

describe('the saved answers', () => {
  it('have the content of what must be rebuilt by hand', async () => {
    const example = exampleAccount();
    const policy = (id: string) => [{ id, name: id, enabled: true, filter: `filter of ${id}` }];
    const ofOpsgenie = opsgenie({
      alertPolicies: policy('raise'),
      teams: example.teams.map((team) => ({ ...team, notificationPolicies: policy('delay') })),
      integrations: example.integrations.map((each) => ({
        ...each,
        isAdvanced: true,
        url: `url of ${each.id}`,
      })),
      actions: { 'i-scripts': { ignore: ['action of i-scripts'] } },
    });
    const { id } = pagerDutyExample.EXAMPLE.orchestrations![0]!;
    const lists = {
      '/rulesets/R/rules': [{ id: 'rule of R' }],
      [`/event_orchestrations/${id}/router`]: [{ id: 'rule of the router' }],
    };
    const ofPagerDuty = pagerDuty({}, { rulesets: [{ id: 'R' }], lists });

    const saved = textBelow(await fetched(ofOpsgenie)) + textBelow(await fetched(ofPagerDuty));

    const contents = ['filter of raise', 'filter of delay', 'url of i-hook', 'action of i-scripts'];
    for (const content of [...contents, 'rule of R', 'rule of the router'])
      expect(saved).toContain(content);
  });

  it.each<[string, () => Site, RegExp]>([
    [
      'Opsgenie',
      () => opsgenie({ alertPolicies: [{ id: 'p', enabled: true }] }),
      /^v2_policies_p_|i-hook|i-nagios/,
    ],
    ['PagerDuty', pagerDuty, /^webhook_|^extensions|^services_S_rules|_(global|router|unrouted)_/],
    ['OnCall', onCall, /webhooks/],
  ])(
    'of a version that asked %s for less give the same items, and a note',
    async (_, siteOf, newer) => {
      const site = siteOf();
      const folder = await fetched(site);
      const whole = (await readSaved(site.vendor, folder)).account;
      const answers = path.join(folder, 'answers');
      for (const file of readdirSync(answers).filter((each) => newer.test(each)))
        rmSync(path.join(answers, file));

      const { account } = await readSaved(site.vendor, folder);

      expect({ ...account, notes: [] }).toEqual({ ...whole, notes: [] });
      expect(
        notesOf(account).match(/action account: Some requests have no saved answer/g),
      ).toHaveLength(1);
    },
  );
});

it.each([
  ['https://api.atlassian.com', true],
  ['https://example.atlassian.net/', true],
  ['https://proxy.example.com/jsm/ops/api/1/v1', true],
  ['https://api.eu.opsgenie.com', false],
])('whether the address %s belongs to Jira Service Management is %s', (url, isJira) => {
  const problem = OPSGENIE.problemOfUrl?.(new URL(url)) ?? '';
  expect(problem.includes('Jira Service Management')).toBe(isJira);
});
