/** A schedule with the key `backs_up`. */

import { describe, expect, it } from 'vitest';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { withSentences } from '../../../../support/warnings.ts';
import { Company, day, weekly } from './company.ts';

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
});

describe('a schedule with backs_up', () => {
  it('takes the next person if an override puts its person on call in the primary schedule', async () => {
    const company = await withBackup();
    const answer = await company.override('primary', ['ben'], 1, 2);
    expect(answer).toEqual({
      id: answer.id,
      backups: [
        {
          name: 'secondary',
          shifts: [expect.objectContaining({ people: ['cem'], passedOver: ['ben'] })],
        },
      ],
    });
    expect(await company.shifts('secondary', 7)).toBe('0 ben, 1 cem, 2 ben');
  });

  it('takes nobody who is away or relieved, and keeps the person with a warning if nobody is left', async () => {
    const company = await withBackup();
    await company.override('primary', ['ben'], 1, 4);
    const absence = { startsAt: day(2), endsAt: day(3), cover: 'dan', author: 'cem' };
    expect(await company.ok('POST', 'people/cem/away', absence)).toMatchObject({
      warningParts: withSentences([
        expect.stringMatching(/^"ben" is their own backup, .*nobody else in the rotation/),
      ]),
    });
    expect(await company.shifts('secondary', 7)).toBe('0 ben, 1 cem, 2 ben, 3 cem, 4 ben');
  });

  it('passes over a cover, a successor, and the person of its own override', async () => {
    const company = await withBackup();
    await company.ok('POST', 'people/ben/away', { endsAt: day(1), cover: 'ana', author: 'ben' });
    expect(await company.override('secondary', ['ana'], 2, 3)).toMatchObject({
      warningParts: withSentences([
        expect.stringMatching(/^"ana" is on call in "primary" .*takes the next person/),
      ]),
    });
    expect(await company.shifts('secondary', 7)).toBe('0 cem, 1 ben, 2 cem, 3 ben');
    expect(await company.ok('POST', 'people/cem/leave', { successor: 'ben' })).toMatchObject({
      warningParts: expect.not.arrayContaining(
        withSentences([expect.stringContaining('own backup, first on 2024-03-12')]),
      ),
    });
    expect(await company.shifts('secondary', 14)).toMatch(/ 7 ana$/);
  });

  it('is named before a leaver hands over, if a third person gains its shifts', async () => {
    const leave = async (successor: string) =>
      (await withBackup()).ok('POST', 'people/cem/leave', { successor, dryRun: true });
    expect(await leave('ben')).toMatchObject({
      warningParts: expect.arrayContaining(
        withSentences([
          expect.stringMatching(
            /"secondary" has "ana" on call, and not "ben", .*first on 2024-03-12/,
          ),
        ]),
      ),
    });
    expect(JSON.stringify(await leave('dan'))).not.toContain('on call, and not');
  });

  it('is offered where somebody is their own backup', async () => {
    expect(await (await Company.open()).override('primary', ['ben'], 1, 2)).toMatchObject({
      warningParts: withSentences([
        expect.stringContaining('add `backs_up: primary` to the schedule "secondary"'),
      ]),
      backupOffers: [{ schedule: 'secondary', backsUp: 'primary' }],
    });
  });
});
