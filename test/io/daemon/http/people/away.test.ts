/** A person who is away, an override that replaces one person, and a person who joins the rotations. */

import { describe, expect, it } from 'vitest';
import type { OnCallPreview } from '../../../../../src/io/service/api/forms.ts';
import type { PageList } from '../../../../../src/io/service/api/pages.ts';
import type { AwayAnswer, LeaveAnswer } from '../../../../../src/io/service/api/people/absences.ts';
import type { OnCallAnswer } from '../../../../../src/io/service/api/schedules.ts';
import { override } from '../../../../support/schedules.ts';
import { warningsIn, withSentences } from '../../../../support/warnings.ts';
import { Company, day, shiftsText, weekly } from './company.ts';

const HOLIDAY = { startsAt: day(3), endsAt: day(17), cover: 'dan', author: 'ana' };

const away = (company: Company, more: object = {}) =>
  company.ok<AwayAnswer>('POST', 'people/ana/away', { ...HOLIDAY, ...more });

/** Stores the holiday as release 0.5.0 did: one override for each shift. Returns the id of the first override. */
function storeAsOverrides({ harness }: Company): string {
  const at = (days: number): number => Date.parse(day(days));
  const absence = { person: 'ana', startsAt: at(3), endsAt: at(17) };
  harness.node.fold([
    { ...override('first', 'dan', at(3), at(7)), absence },
    { ...override('second', 'dan', at(14), at(17)), schedule: 'secondary', absence },
  ]);
  return 'first';
}

describe('an absence', () => {
  it('replaces the person and nobody else in every schedule, in one entry', async () => {
    const company = await Company.open();
    const { index } = company;
    const answer = await away(company);
    const { overrides } = answer;
    const warnings = warningsIn(answer);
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
    expect(warningsIn(await away(company, { cover: 'ben' }))).toEqual([
      expect.stringMatching(
        /^"ben" is their own backup, first on 2024-03-08: .*"primary" and "secondary".*"ops"/,
      ),
      expect.stringMatching(/^the policy "direct" names "ana" directly, so the cover/),
    ]);
  });

  it('is named before a page by hand to the person, which still goes to that person', async () => {
    const company = await Company.open();
    await company.put('escalations/direct', { steps: [{ notify: ['ana'] }] });
    await away(company, { startsAt: day(0) });
    const { targets } = await company.ok<PageList>('GET', 'pages?courses=true');
    expect(Object.fromEntries(targets.map((each) => [each.name, each.course?.text]))).toMatchObject(
      {
        ana: 'Pages ana now. Nobody else is next. ana is away, and dan is the cover.',
        direct: 'Pages dan now. Nobody else is next.',
      },
    );
  });

  it('warns that an earlier absence of the person stays', async () => {
    const company = await Company.open();
    await away(company);
    expect(warningsIn(await away(company, { cover: 'fay' }))).toEqual([
      expect.stringMatching(
        /^"ana" is away .* already, with the cover "dan"; .* overlap, "fay" is the cover/,
      ),
    ]);
    expect(await company.shifts('primary', 14)).toContain('fay');
    expect(await company.shifts('primary', 14)).not.toContain('dan');
  });

  it('shows only the changed schedules when the cover leaves', async () => {
    const company = await Company.open();
    await away(company);
    const left = await company.ok<LeaveAnswer>('POST', 'people/dan/leave', { successor: 'fay' });
    expect(left.schedules.map(({ name }) => name)).toEqual(['primary', 'secondary']);
  });

  it('warns if the cover is away too, with or without a shift, but not if they are back by then', async () => {
    const company = await Company.open();
    await company.ok('POST', 'people/dan/away', {
      ...HOLIDAY,
      cover: 'fay',
      startsAt: day(8),
      endsAt: day(10),
    });
    const warningsUntil = async (days: number) =>
      warningsIn(await away(company, { endsAt: day(days), dryRun: true }));
    expect(await warningsUntil(8)).toEqual([]);
    expect(await warningsUntil(12)).toEqual([
      expect.stringMatching(/^"dan" is away from 2024-03-13T12:00\+00:00 until 2024-03-15T12:00/),
    ]);
  });

  it("passes a shift on to the cover's cover, whichever absence was entered first", async () => {
    const company = await Company.open();
    const ofDan = (from: number) => ({
      ...HOLIDAY,
      cover: 'fay',
      startsAt: day(from),
      endsAt: day(from + 1),
    });
    await company.ok('POST', 'people/dan/away', ofDan(4));
    await away(company);
    const { overrides } = await company.ok<AwayAnswer>('POST', 'people/dan/away', ofDan(6));
    expect(await company.shifts('primary', 8)).toBe('0 ana, 3 dan, 4 fay, 5 dan, 6 fay, 7 ben');
    expect(overrides).toMatchObject([{ schedule: 'primary', people: ['fay'], startsAt: day(6) }]);
  });

  it('is refused if the covers would form a circle at one time', async () => {
    const company = await Company.open();
    await away(company);
    await company.ok('POST', 'people/dan/away', { ...HOLIDAY, cover: 'fay' });
    const statusFrom = async (days: number) =>
      (
        await company.send('POST', 'people/fay/away', {
          ...HOLIDAY,
          cover: 'ana',
          startsAt: day(days),
          endsAt: day(20),
        })
      )[0];
    expect([await statusFrom(16), await statusFrom(17)]).toEqual([409, 200]);
  });

  it('holds after an edit gives the person a shift, and the edit says so', async () => {
    const company = await Company.open();
    const { id, overrides } = await away(company, { startsAt: day(8), endsAt: day(12) });
    expect([id, overrides]).toEqual([expect.any(String), []]);
    const definition = weekly('ben', 'ana', 'cem');
    const warning = expect.stringMatching(
      /^"ana" is away from 2024-03-13T12:00\+00:00 until 2024-03-17T12:00.*"dan" takes their shift in "primary"/,
    );
    const draft = { kind: 'schedules', name: 'primary', definition };
    expect(await company.ok('POST', 'on-call-preview', draft)).toMatchObject({
      absenceParts: withSentences([warning]),
    });
    expect(await company.put('schedules/primary', definition)).toContainEqual(warning);
    expect(await company.shifts('primary')).toBe('0 ben, 7 ana, 8 dan, 12 ana, 14 cem');
    expect(await company.ok('POST', 'on-call-preview', draft)).not.toHaveProperty(
      'absenceWarnings',
    );
  });

  it('keeps neither the colleagues nor the cover in a shift that an edit changes', async () => {
    const company = await Company.open();
    await company.put('schedules/shared', weekly(['ana', 'ben']));
    await away(company);
    await company.put('schedules/shared', weekly(['ana', 'cem']));
    await company.put('schedules/primary', weekly('cem'));
    expect(await company.shifts('shared')).toBe('0 ana+cem, 3 cem+dan, 17 ana+cem');
    expect(await company.shifts('primary')).toBe('0 cem');
    const { schedules } = await company.ok<OnCallAnswer>('GET', 'on-call?schedule=primary');
    expect(schedules[0]?.overrides).toEqual([]);
  });

  it('holds after an override is cancelled, but yields to a later override that names the person', async () => {
    const company = await Company.open();
    const { id } = await company.override('primary', ['cem'], 3, 4);
    await away(company);
    await company.ok('DELETE', `schedules/primary/overrides/${id}`);
    const warnings = [expect.stringMatching(/^"ana" is away .* until 2024-03-22T12:00/)];
    const { index } = company;
    expect(await company.override('primary', ['ana'], 5, 6, { dryRun: true })).toEqual({
      id: '',
      warningParts: withSentences(warnings),
    });
    expect(company.index).toBe(index);
    expect(await company.override('primary', ['ana'], 5, 6)).toMatchObject({
      warningParts: withSentences(warnings),
    });
    expect(await company.shifts('primary', 7)).toBe('0 ana, 3 dan, 4 dan, 5 ana, 6 dan');
  });

  it('gives back one shift if its override is cancelled, and all shifts if it is ended', async () => {
    const company = await Company.open();
    const { id, overrides } = await away(company);
    const path = `schedules/primary/overrides/${overrides[0]?.id}`;
    const { schedules } = await company.ok<OnCallAnswer>('GET', 'on-call?schedule=primary');
    expect(schedules[0]?.overrides).toMatchObject([
      { id: overrides[0]?.id, people: ['dan'], absence: { id, person: 'ana' } },
    ]);
    await company.ok('DELETE', path);
    expect((await company.send('DELETE', path))[0]).toBe(404);
    expect(await company.shifts('primary')).toBe('0 ana, 7 ben, 14 cem');
    expect(await company.shifts('secondary')).toContain('14 dan');
    expect(await company.ok('GET', 'people/ana/away')).toMatchObject([{ id, cover: 'dan' }]);
    expect((await company.send('DELETE', `people/ben/away/${id}`))[0]).toBe(404);
    await company.ok('DELETE', `people/ana/away/${id}`);
    expect(await company.shifts('secondary')).toBe('0 ben, 7 cem, 14 ana');
    expect(await company.ok('GET', 'people/ana/away')).toEqual([]);
  });

  it('points out what the person keeps of a shift', async () => {
    expect((await away(await Company.open())).partlyCovered).toEqual([
      { schedule: 'primary', startsAt: day(0), endsAt: day(3) },
      { schedule: 'secondary', startsAt: day(17), endsAt: day(21) },
    ]);
  });

  it('follows a rename of the person, the cover and the schedule, and passes to the successor of the cover', async () => {
    const company = await Company.open();
    const { overrides } = await away(company);
    for (const [path, name] of [
      ['people/ana', 'anna'],
      ['people/dan', 'daniel'],
      ['schedules/primary', 'first'],
    ])
      expect(
        JSON.stringify(await company.ok('POST', `definitions/${path}/rename`, { name })),
      ).not.toContain('no cover');
    expect(await company.shifts('first', 7)).toBe('0 anna, 3 daniel');
    await company.ok('POST', 'people/daniel/leave', { successor: 'fay' });
    expect(await company.shifts('first', 7)).toBe('0 anna, 3 fay');
    await company.ok('DELETE', `schedules/first/overrides/${overrides[0]?.id}`);
    expect(await company.shifts('first', 7)).toBe('0 anna');
  });

  it('leaves the person on call, with a warning, if the cover is deleted', async () => {
    const company = await Company.open();
    await away(company);
    expect(JSON.stringify(await company.ok('GET', 'definitions/people/dan/dependents'))).toContain(
      'ana will stay on call while away',
    );
    expect(await company.ok('DELETE', 'definitions/people/dan')).toMatchObject({
      warningParts: withSentences([expect.stringMatching(/^"ana" is away .*no cover is left/)]),
    });
    expect(await company.shifts('primary', 7)).toBe('0 ana');
  });

  it('from before the upgrade covers a new shift once it is entered again, without being ended', async () => {
    const company = await Company.open();
    storeAsOverrides(company);
    expect(await company.put('schedules/third', weekly('ana'))).toContainEqual(
      expect.stringContaining('keep the absence, and enter it again'),
    );
    await away(company);
    expect(await company.shifts('third', 7)).toBe('0 ana, 3 dan');
    expect(await company.shifts('primary')).toBe('0 ana, 3 dan, 7 ben, 14 cem');
  });

  it('from before the upgrade consists of overrides, and can be listed and ended', async () => {
    const company = await Company.open();
    const id = storeAsOverrides(company);
    expect(await company.shifts('primary')).toBe('0 ana, 3 dan, 7 ben, 14 cem');
    expect(await company.put('schedules/third', weekly('ana'))).toContainEqual(
      expect.stringMatching(/^"ana" is away .* but is on call in "third" .*enter it again/),
    );
    expect(await company.ok('GET', 'people/ana/away')).toMatchObject([
      { id, cover: 'dan', endsAt: day(17) },
    ]);
    await company.ok('DELETE', `people/ana/away/${id}`);
    expect(await company.shifts('secondary')).toBe('0 ben, 7 cem, 14 ana');
  });

  it('leaves the past as it was', async () => {
    const company = await Company.open();
    company.harness.clock.advance(2 * 86_400_000);
    expect((await away(company, { startsAt: day(0) })).overrides[0]?.startsAt).toBe(day(2));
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
    expect(ownBackups).toEqual([
      {
        person: 'dan',
        other: 'primary',
        policy: 'ops',
        from: day(21),
        offer: { schedule: 'secondary', backsUp: 'primary' },
      },
    ]);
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
