/** A schedule with the key `backs_up`. */

import { describe, expect, it } from 'vitest';
import { readConfig } from '../../../src/io/config/read.ts';
import { Company, weekly } from './company.ts';

const SECONDARY = { ...weekly('ben', 'cem', 'ana'), backs_up: 'primary' };

async function withBackup(): Promise<Company> {
  const company = await Company.open();
  await company.put('schedules/secondary', SECONDARY);
  return company;
}

describe('the key backs_up', () => {
  it.each([
    ['third', 'fourth', 'fourth'],
    ['third', 'ana', 'ana'],
    ['third', 'third', 'cannot back up itself'],
    ['third', 'secondary', 'a schedule that is backed up cannot have this key'],
    ['primary', 'filed', 'a schedule that is backed up cannot have this key'],
  ])('of %s is refused if it names %s', async (name, other, text) => {
    const company = await withBackup();
    const definition = { ...weekly('dan'), backs_up: other };
    const [status, body] = await company.send('PUT', `definitions/schedules/${name}`, definition);
    expect([status, JSON.stringify(body)]).toEqual([400, expect.stringContaining(text)]);
  });

  it('is refused in a file, at its place, if it forms a chain', () => {
    const schedules = [
      { name: 'a', ...weekly('ana') },
      { name: 'b', ...weekly('ana'), backs_up: 'a' },
      { name: 'c', ...weekly('ana'), backs_up: 'b' },
    ];
    const file = { route: { receiver: 'r' }, receivers: [{ name: 'r' }], schedules };
    const people = [{ name: 'ana', webhook_configs: [{ url: 'http://127.0.0.1:1/' }] }];
    expect(readConfig(JSON.stringify({ ...file, people }), { file: 'tocsin.yml' })).toMatchObject({
      problems: [{ path: 'schedules[2].backs_up' }],
    });
  });

  it('follows a rename of the schedule that it names, and prevents its deletion', async () => {
    const company = await withBackup();
    await company.ok('POST', 'definitions/schedules/primary/rename', { name: 'first' });
    expect(await company.definition('schedules/secondary')).toMatchObject({ backs_up: 'first' });
    await company.ok('DELETE', 'definitions/escalations/ops');
    expect(await company.send('DELETE', 'definitions/schedules/first')).toEqual([
      409,
      expect.stringContaining('is used by the schedule "secondary"'),
    ]);
  });

  it('is refused, and left out of the form, until the upgrade is finalized', async () => {
    const company = await Company.open(11);
    const [status, body] = await company.send('PUT', 'definitions/schedules/secondary', SECONDARY);
    expect([status, JSON.stringify(body)]).toEqual([409, expect.stringContaining('finalize')]);
    expect(JSON.stringify(await company.ok('GET', 'forms/schedules'))).not.toContain('backs_up');
  });
});
