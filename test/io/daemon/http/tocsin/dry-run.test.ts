/** The dry run of a change of a definition, and the words in which a form shows its warnings. */

import { expect, it } from 'vitest';
import { formOf } from '../../../../../src/io/config/forms/form.ts';
import type { ChangeWarnings } from '../../../../../src/io/service/api/definitions.ts';
import { warningOf } from '../../../../../src/io/web/views/definitions/warnings/words.ts';
import { Company, person, weekly } from '../people/company.ts';

const dryRun = (company: Company, path: string, body: object) =>
  company.ok<ChangeWarnings>('POST', `definitions/${path}/dry-run`, body);

it('gives the warnings of the write, also about firing alerts, and changes nothing', async () => {
  const company = await Company.open();
  await company.put('escalations/db', { steps: [{ notify: ['ana'] }] });
  await company.put('subscriptions/db', { matchers: ['team="db"'], escalation: 'db' });
  const body = JSON.stringify([{ labels: { alertname: 'Down', team: 'db' } }]);
  await company.harness.request('/api/v2/alerts', { method: 'POST', body });
  const before = JSON.stringify(company.harness.node.view());
  const definition = { urgency: 'low', steps: [{ notify: ['ben'] }] };
  const { warnings } = await dryRun(company, 'escalations/db', { definition, name: 'data' });
  expect((await dryRun(company, 'subscriptions/db', { definition: null })).warnings).not.toEqual(
    [],
  );
  expect(JSON.stringify(company.harness.node.view())).toBe(before);
  expect(warnings.map((each) => warningOf(each, formOf('escalations')).title)).toEqual([
    'Urgency',
    'Step 1',
  ]);
  expect(await company.ok('PUT', 'definitions/escalations/db', definition)).toMatchObject({
    warnings,
  });
});

it('does not blame a change for a warning that the stored definition has too', async () => {
  const company = await Company.open();
  await company.put('heartbeats/job', { cron: '* 3 * * *', grace: '1m' });
  expect(
    await dryRun(company, 'heartbeats/job', { definition: { cron: '* 3 * * *', grace: '2m' } }),
  ).toEqual({
    warnings: [],
    existing: [expect.stringContaining('every minute')],
  });
});

it('warns about a policy also on an installation with many series', async () => {
  const company = await Company.open();
  await company.put('escalations/db', { steps: [{ notify: ['ana'] }] });
  const names = Array.from({ length: 51_000 }, (_, i) => `s${i}`);
  const [ids, values] = [Int32Array.from(names, (_, i) => -1 - i), new Float64Array(names.length)];
  company.harness.node.fold([{ kind: 'observe', source: 'carbon', names, ids, values }]);
  expect(company.harness.node.view().state.facts.seriesCount).toBe(names.length);
  const definition = { steps: [{ notify: ['ben'] }] };
  expect((await dryRun(company, 'escalations/db', { definition })).warnings.join()).toContain(
    'step 1',
  );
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
    const { warnings } = await dryRun(company, `${kind}/new`, { definition });
    const shown = warningOf(warnings[0] ?? '', formOf(kind));
    expect([shown.title, shown.remedy?.label]).toEqual([title, button]);
    expect(shown.text).not.toMatch(/_|otherwise|hint|: (?:true|low)/);
  },
);
