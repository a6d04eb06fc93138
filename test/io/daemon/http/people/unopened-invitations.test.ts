/** Whoever puts a person on call is warned if that person has never opened their invitation. */

import { expect, it } from 'vitest';
import { account, invite } from '../../../../support/accounts.ts';
import { warningsIn } from '../../../../support/warnings.ts';
import { Company, day, weekly } from './company.ts';

/** Ana has opened her invitation, and has a second link for a new password. Ben and Dan are only invited. Cem has no account. */
async function openCompany(): Promise<Company> {
  const company = await Company.open();
  const invitations = ['ana', 'ben', 'dan'].map((name) => invite(name, `to-${name}`));
  company.harness.node.fold([...account('ana', 'first'), ...invitations]);
  return company;
}

const [rotation] = weekly('dan').rotations;
const ended = { ...rotation, start: '2023-01-03T12:00', end: '2023-06-06T12:00' };
const span = { startsAt: day(1), endsAt: day(2), author: 'ana' };

it.each([
  ['PUT', 'definitions/schedules/new', weekly('dan', ['ana', 'ben'], 'cem'), '"ben", "dan" have'],
  ['PUT', 'definitions/schedules/new', weekly('ana', 'cem'), undefined],
  [
    'PUT',
    'definitions/schedules/new',
    { rotations: [...weekly('ana').rotations, ended] },
    undefined,
  ],
  ['POST', 'definitions/schedules/new/dry-run', { definition: weekly('dan') }, '"dan" has'],
  ['PUT', 'definitions/escalations/new', { steps: [{ notify: ['ana', 'dan'] }] }, '"dan" has'],
  ['PUT', 'definitions/escalations/new', { steps: [{ notify: ['primary'] }] }, '"ben" has'],
  ['POST', 'schedules/primary/overrides', { ...span, person: 'dan' }, '"dan" has'],
  ['POST', 'schedules/primary/overrides', { ...span, person: 'cem' }, undefined],
  ['POST', 'people/ana/away', { ...span, cover: 'dan', dryRun: true }, '"dan" has'],
  ['POST', 'people/cem/leave', { successor: 'dan', dryRun: true }, '"dan" has'],
  ['POST', 'people/ana/leave', { dryRun: true }, '"ben" has'],
])('%s %s names who has never opened their invitation (%#)', async (method, path, body, who) => {
  const company = await openCompany();

  const warnings = warningsIn(await company.ok(method, path, body));

  expect(/("\w+"(?:, "\w+")* ha\w+) never opened/.exec(warnings.join())?.[1]).toBe(who);
});
