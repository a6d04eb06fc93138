/** The dry run of a change of a definition, and the words in which a form shows its warnings. */

import { expect, it } from 'vitest';
import { formOf } from '../../../../../src/io/config/forms/form.ts';
import type { ChangeWarnings } from '../../../../../src/io/service/api/definitions.ts';
import { warningOf } from '../../../../../src/io/web/views/definitions/warnings/words.ts';
import { warningsIn, withSentences } from '../../../../support/warnings.ts';
import { Company, person, weekly } from '../people/company.ts';

const dryRun = (company: Company, path: string, body: object) =>
  company.ok<ChangeWarnings>('POST', `definitions/${path}/dry-run`, body);

/** Adds the series `s0` to `s50999`, which are more than a dry run may copy. Each has the value 1. */
function addManySeries({ harness: { node } }: Company): void {
  const names = Array.from({ length: 51_000 }, (_, i) => `s${i}`);
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  const values = Float64Array.from(names, () => 1);
  node.fold([{ kind: 'observe', source: 'carbon', names, ids, values }]);
  expect(node.view().state.facts.seriesCount).toBe(names.length);
}

it('gives the warnings of the write, also about firing alerts, and changes nothing', async () => {
  const company = await Company.open();
  await company.put('escalations/db', { steps: [{ notify: ['ana'] }] });
  await company.put('subscriptions/db', { matchers: ['team="db"'], escalation: 'db' });
  const body = JSON.stringify([{ labels: { alertname: 'Down', team: 'db' } }]);
  await company.harness.request('/api/v2/alerts', { method: 'POST', body });
  const before = JSON.stringify(company.harness.node.view());
  const definition = { urgency: 'low', steps: [{ notify: ['ben'] }] };
  const { warningParts = [] } = await dryRun(company, 'escalations/db', {
    definition,
    name: 'data',
  });
  expect(warningsIn(await dryRun(company, 'subscriptions/db', { definition: null }))).not.toEqual(
    [],
  );
  expect(JSON.stringify(company.harness.node.view())).toBe(before);
  expect(warningParts.map((each) => warningOf(each, formOf('escalations')).title)).toEqual([
    'Urgency',
    'Step 1',
  ]);
  expect(await company.ok('PUT', 'definitions/escalations/db', definition)).toMatchObject({
    warningParts,
  });
});

it('does not blame a change for a warning that the stored definition has too', async () => {
  const company = await Company.open();
  await company.put('heartbeats/job', { cron: '* 3 * * *', grace: '1m' });
  expect(
    await dryRun(company, 'heartbeats/job', { definition: { cron: '* 3 * * *', grace: '2m' } }),
  ).toEqual({
    existingParts: [
      expect.objectContaining({ path: 'cron', detail: expect.stringContaining('every minute') }),
    ],
  });
});

it('warns about a policy also on an installation with many series', async () => {
  const company = await Company.open();
  await company.put('escalations/db', { steps: [{ notify: ['ana'] }] });
  addManySeries(company);
  const definition = { steps: [{ notify: ['ben'] }] };
  expect(warningsIn(await dryRun(company, 'escalations/db', { definition })).join()).toContain(
    'step 1',
  );
});

it('works out what the edit of a check does, however many series the check does not match', async () => {
  const company = await Company.open();
  await company.put('subscriptions/all', { matchers: ['severity="critical"'], escalation: 'ops' });
  const check = { series: 's5099?', above: 0, severity: 'critical' };
  await company.put('checks/Load', check);
  addManySeries(company);
  const definition = { ...check, routes: [{ receiver: 'team' }] };

  const answer = await dryRun(company, 'checks/Load', { definition });

  expect(warningsIn(answer).join()).toContain('"ops"');
  expect(answer).toEqual({
    warningParts: withSentences(await company.put('checks/Load', definition)),
  });
});

it('says so if the old or the new pattern of a check matches too many series for a dry run', async () => {
  const company = await Company.open();
  await company.put('checks/Narrow', { series: 's1', above: 5 });
  await company.put('checks/Wide', { series: 's*', above: 5 });
  addManySeries(company);

  for (const [name, definition] of [
    ['Narrow', { series: 's*', above: 5 }],
    ['Wide', { series: 's*', above: 6 }],
    ['Wide', { series: 's1', above: 5 }],
    ['Wide', null],
  ] as const) {
    expect(await dryRun(company, `checks/${name}`, { definition })).toEqual({
      warningParts: [
        expect.objectContaining({
          path: '',
          detail: expect.stringContaining('has not worked out'),
        }),
      ],
      isIncomplete: true,
    });
  }
});

it('says why a draft would be refused', async () => {
  const answer = await dryRun(await Company.open(), 'schedules/new', {
    definition: weekly('nobody'),
  });
  expect(answer.refusal).toContain('"nobody"');
});

const [rotation] = (weekly('ana') as { rotations: object[] }).rotations;
const url = 'http://127.0.0.1:1/';

it.each([
  ['heartbeats', { cron: '* 3 * * *', grace: '1m' }, 'Cron line', 'Use 0 3 * * *'],
  ['people', person('new', { login: 'x' }), 'User name for signing in', undefined],
  [
    'people',
    { webhook_configs: [{ url }, { url, after: '5m', urgency: 'low' }] },
    'Webhook 2, Only for urgency',
    'Clear this field',
  ],
  [
    'schedules',
    { rotations: [rotation, { ...rotation, people: ['ben'] }] },
    'Rotation 2',
    undefined,
  ],
  [
    'subscriptions',
    { matchers: ['a="b"'], escalation: 'db' },
    'Alerts with these labels',
    undefined,
  ],
] as const)(
  'a warning about %s names its field, and no key (%#)',
  async (kind, definition, title, button) => {
    const company = await Company.open();
    await company.put('escalations/db', { steps: [{ notify: ['ana'] }] });
    await company.put('subscriptions/rest', {
      matchers: ['a!=""'],
      escalation: 'db',
      otherwise: true,
    });
    const { warningParts = [] } = await dryRun(company, `${kind}/new`, { definition });
    const shown = warningOf(warningParts[0]!, formOf(kind));
    expect([shown.title, shown.remedy?.label]).toEqual([title, button]);
    expect(shown.text).not.toMatch(/_|otherwise|hint|: (?:true|low)/);
  },
);
