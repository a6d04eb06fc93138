/** The warning about a check, a heartbeat or an intake that would page another team than its owner. */

import { expect, it } from 'vitest';
import type { ChangeWarnings } from '../../../../../src/io/service/api/definitions.ts';
import { warningsIn } from '../../../../support/warnings.ts';
import { Company } from '../people/company.ts';

/** Search takes the alerts with its label, and platform is the catch-all. The team docs owns no policy. */
async function openCompany(): Promise<Company> {
  const company = await Company.open();
  for (const team of ['search', 'platform', 'docs']) await company.put(`teams/${team}`, {});
  for (const team of ['search', 'platform'])
    await company.put(`escalations/${team}`, { team, steps: [{ notify: ['ana'] }] });
  await company.put('subscriptions/search', { matchers: ['team="search"'], escalation: 'search' });
  const matchers = ['severity="critical"'];
  await company.put('subscriptions/rest', { matchers, escalation: 'platform', otherwise: true });
  return company;
}

const check = { team: 'search', series: 'search.*.queue', above: 9, severity: 'critical' };
const heartbeat = { team: 'search', interval: '1h', grace: '5m', severity: 'critical' };
const intake = { team: 'search', key: 'the-key-of-the-intake-0123456789' };
const labels = { team: 'search' };
const OF_PLATFORM = 'the policy "platform" of the team "platform"';

it.each([
  ['checks', check, OF_PLATFORM],
  ['checks', { ...check, labels }, undefined],
  ['checks', { ...check, labels: { team: 'serach' } }, OF_PLATFORM],
  ['checks', { ...check, routes: [{ escalation: 'search' }] }, undefined],
  ['checks', { ...check, labels, routes: [{ escalation: 'platform' }] }, OF_PLATFORM],
  ['checks', { ...check, routes: [{ escalation: 'ops' }] }, 'the policy "ops"'],
  ['checks', { ...check, series: { queue: '<team>.queue' }, value: 'queue' }, undefined],
  ['checks', { ...check, severity: undefined, above: { warning: 5, critical: 9 } }, OF_PLATFORM],
  ['checks', { ...check, team: 'platform' }, undefined],
  ['checks', { ...check, team: undefined }, undefined],
  ['checks', { ...check, team: 'docs' }, OF_PLATFORM],
  ['checks', { ...check, team: 'docs', routes: [{ escalation: 'ops' }] }, undefined],
  ['heartbeats', heartbeat, OF_PLATFORM],
  ['heartbeats', { ...heartbeat, labels }, undefined],
  ['intakes', intake, OF_PLATFORM],
  ['intakes', { ...intake, labels }, undefined],
  ['intakes', { ...intake, labels: { team: '{{ .team }}' } }, undefined],
  ['intakes', { ...intake, labels, routes: [{ escalation: 'platform' }] }, OF_PLATFORM],
])('saving %s warns if only another team would be paged (%#)', async (kind, definition, paged) => {
  const company = await openCompany();
  const path = `${kind}/new`;

  const planned = await company.ok<ChangeWarnings>('POST', `definitions/${path}/dry-run`, {
    definition,
  });
  const warnings = await company.put(path, definition);

  expect(/^team: .* would go to (.*?), and /m.exec(warnings.join('\n'))?.[1]).toBe(paged);
  expect(warningsIn(planned)).toEqual(warnings);
});

it('proposes no label if the own routes would still page the other team', async () => {
  const company = await openCompany();

  const warnings = await company.put('checks/Queue', {
    ...check,
    routes: [{ escalation: 'platform' }],
  });

  expect(warnings.join()).toContain('(hint: name a policy of the owner in routes)');
});

it('names the label that is missing, and leaves the labels as they were written', async () => {
  const company = await openCompany();

  const warnings = await company.put('checks/Queue', check);

  expect(warnings.join()).toContain('add the label team="search"');
  expect(await company.definition('checks/Queue')).not.toHaveProperty('labels');
});
