/** A person who is away, an override that replaces one person, and a person who joins the rotations. */

import { describe, expect, it } from 'vitest';
import { OVERRIDES_PER_SCHEDULE_MAX } from '../../../src/commands/on-call/overrides.ts';
import type { OnCallPreview } from '../../../src/io/api/forms.ts';
import type { AwayAnswer } from '../../../src/io/api/people/absences.ts';
import { override } from '../../support/schedules.ts';
import { NOON } from '../harness.ts';
import { Company, day, shiftsText, weekly } from './company.ts';

const HOLIDAY = { startsAt: day(3), endsAt: day(17), cover: 'dan', author: 'ana' };

const away = (company: Company, more: object = {}) =>
  company.ok<AwayAnswer>('POST', 'people/ana/away', { ...HOLIDAY, ...more });

describe('an absence', () => {
  it('replaces the person and nobody else in every schedule, in one entry', async () => {
    const company = await Company.open();
    const { index } = company;
    const { overrides, warnings } = await away(company);
    expect(company.index).toBe(index + 1);
    expect(await company.shifts('primary')).toBe('0 ana, 3 dan, 7 ben, 14 cem');
    expect(await company.shifts('secondary')).toBe('0 ben, 7 cem, 14 dan, 17 ana');
    expect([overrides.map(({ schedule }) => schedule), warnings]).toEqual([
      ['primary', 'secondary'],
      [],
    ]);
  });

  it('also replaces the person within earlier overrides, and keeps their colleagues', async () => {
    const company = await Company.open();
    await company.override('primary', ['cem'], 4, 5);
    await company.override('filed', ['ana', 'ben'], 1, 9);
    await away(company);
    expect(await company.shifts('primary', 8)).toBe('0 ana, 3 dan, 4 cem, 5 dan, 7 ben');
    expect(await company.shifts('filed')).toBe('0 fay, 1 ana+ben, 3 ben+dan, 9 fay');
  });

  it('shows the resulting calendar in a dry run, and changes nothing', async () => {
    const company = await Company.open();
    const { index } = company;
    const { overrides, schedules } = await away(company, { dryRun: true });
    expect(schedules.map(({ name, shifts }) => `${name}: ${shiftsText(shifts)}`)).toEqual([
      'primary: 3 dan, 7 ben, 14 cem',
      'secondary: 3 ben, 7 cem, 14 dan',
    ]);
    expect([overrides.map(({ id }) => id), company.index]).toEqual([[null, null], index]);
  });

  it('warns where the cover is their own backup, and of policies that name the person', async () => {
    const company = await Company.open();
    await company.put('escalations/direct', { steps: [{ notify: ['ana'] }] });
    expect((await away(company, { cover: 'ben' })).warnings).toEqual([
      expect.stringMatching(
        /^"ben" is their own backup, first on 2024-03-08: .*"primary" and "secondary".*"ops"/,
      ),
      expect.stringMatching(/^the policy "direct" names "ana" directly/),
    ]);
  });

  it('warns if the cover is away too, but not of an absence at another time', async () => {
    const company = await Company.open();
    await company.ok('POST', 'people/cem/away', { ...HOLIDAY, startsAt: day(8), endsAt: day(10) });
    const warningsUntil = async (days: number) =>
      (await away(company, { cover: 'cem', endsAt: day(days), dryRun: true })).warnings;
    expect(await warningsUntil(7)).toEqual([]);
    expect(await warningsUntil(12)).toEqual([
      expect.stringMatching(/^"cem" may be away too: .*"secondary".* 2024-03-13T12:00/),
    ]);
  });

  it('causes a warning when an edit puts the person on call while they are away', async () => {
    const company = await Company.open();
    await away(company, { endsAt: day(12), comment: 'skiing' });
    // After this edit, the override of the absence no longer lies on a turn of ana.
    expect(
      (await company.put('schedules/primary', weekly('ben', 'cem', 'ana'))).join(),
    ).not.toContain('is away');
    const definition = weekly('cem', 'ana', 'ben');
    const warning = expect.stringMatching(
      /^"ana" is away from 2024-03-08T12:00 until 2024-03-17T12:00, but is on call in "secondary" from 2024-03-12T12:00 until 2024-03-17T12:00 .*enter the absence again/,
    );
    const draft = { kind: 'schedules', name: 'secondary', definition };
    expect(await company.ok('POST', 'on-call-preview', draft)).toMatchObject({
      absenceWarnings: [warning],
    });
    expect(await company.put('schedules/secondary', definition)).toContainEqual(warning);
    await away(company, { endsAt: day(12) });
    expect(await company.ok('POST', 'on-call-preview', draft)).not.toHaveProperty(
      'absenceWarnings',
    );
  });

  it('follows a rename of the person', async () => {
    const company = await Company.open();
    await away(company);
    await company.ok('POST', 'definitions/people/ana/rename', { name: 'anna' });
    expect(await company.put('schedules/third', weekly('anna'))).toContainEqual(
      expect.stringMatching(/^"anna" is away .* "third" from 2024-03-08T12:00/),
    );
  });

  it('leaves the past as it was', async () => {
    const company = await Company.open();
    company.desk.clock.advance(2 * 86_400_000);
    expect((await away(company, { startsAt: day(0) })).overrides[0]?.startsAt).toBe(day(2));
  });

  it('creates no override if one schedule has no room', async () => {
    const company = await Company.open();
    company.desk.node.fold(
      Array.from({ length: OVERRIDES_PER_SCHEDULE_MAX }, (_, i) => ({
        ...override(`o${i}`, 'cem', NOON, NOON + 60_000),
        schedule: 'secondary',
      })),
    );
    const { index } = company;
    const [status] = await company.send('POST', 'people/ana/away', HOLIDAY);
    expect([status, company.index]).toEqual([429, index]);
  });

  it.each([
    ['ana', { cover: undefined }, 400, 'cover must be a text'],
    ['ana', { cover: 'ana' }, 400, 'cover is the person who is away'],
    ['ana', { cover: 'team' }, 400, 'cover: unknown person "team"'],
    ['ana', { endsAt: day(2) }, 400, 'give an end after'],
    ['ana', { endsAt: day(500) }, 400, 'over 400 days'],
    ['ana', { dryrun: true }, 400, 'unknown key "dryrun"'],
    ['eve', {}, 404, 'unknown person "eve"'],
  ])('of %s with %j is refused', async (name, more, status, text) => {
    const company = await Company.open();
    const { index } = company;
    const answer = await company.send('POST', `people/${name}/away`, { ...HOLIDAY, ...more });
    expect([...answer, company.index]).toEqual([status, expect.stringContaining(text), index]);
  });

  it('gets 409 until the upgrade is finalized', async () => {
    const [status] = await (await Company.open(10)).send('POST', 'people/ana/away', HOLIDAY);
    expect(status).toBe(409);
  });
});

describe('an override that replaces one person', () => {
  it('keeps each colleague for exactly their own time', async () => {
    const company = await Company.open();
    await company.put(
      'schedules/shared',
      weekly(['ana', 'ben'], ['ana', 'cem'], 'ana', 'ben', 'ana'),
    );
    const answer = await company.override('shared', ['cem'], 0, 35, { replaces: 'ana' });
    expect(answer).toMatchObject({ overrides: [{ id: answer.id }, {}, {}] });
    expect(await company.shifts('shared', 35)).toBe('0 ben+cem, 7 cem, 21 ben, 28 cem');
  });

  it('is refused if that person has no shift', async () => {
    const body = { person: 'ben', replaces: 'dan', endsAt: day(9), author: 'ana' };
    expect(await (await Company.open()).send('POST', 'schedules/primary/overrides', body)).toEqual([
      400,
      '"dan" is not on call in this time',
    ]);
  });
});

describe('an edit of a schedule', () => {
  const JOINED = weekly('ben', 'cem', 'ana', 'dan');

  it('warns if it makes a joiner their own backup, also in its dry run', async () => {
    const company = await Company.open();
    await company.put('schedules/primary', weekly('ana', 'ben', 'cem', 'dan'));
    const draft = { kind: 'schedules', name: 'secondary', definition: JOINED };
    const { ownBackups } = await company.ok<OnCallPreview>('POST', 'on-call-preview', draft);
    expect(ownBackups).toEqual([{ person: 'dan', other: 'primary', policy: 'ops', from: day(21) }]);
    expect(await company.put('schedules/secondary', JOINED)).toEqual([
      expect.stringMatching(/^"dan" is their own backup, first on 2024-03-26/),
    ]);
  });

  it('does not warn if the rotations stay apart, or overlapped before', async () => {
    const company = await Company.open();
    await company.put('schedules/primary', weekly('ana', 'ben', 'cem', 'dan'));
    expect(await company.put('schedules/secondary', weekly('ben', 'cem', 'dan', 'ana'))).toEqual(
      [],
    );
    await company.put('schedules/secondary', JOINED);
    const announcing = { ...JOINED, announce: { people: true } };
    expect(await company.put('schedules/secondary', announcing)).toEqual([]);
  });

  it('does not warn of a last step that wakes the whole team', async () => {
    const company = await Company.open();
    const steps = [{ notify: ['primary'], wait: '15m' }, { notify: ['ana', 'ben', 'cem', 'dan'] }];
    await company.put('escalations/ops', { steps });
    expect(await company.put('schedules/primary', weekly('ana', 'ben', 'cem', 'dan'))).toEqual([]);
  });
});
