/** An edit that moves a running shift says so, and its dry run offers a version that leaves the shift alone. */

import { describe, expect, test } from 'vitest';
import { detailOf } from '../../../../../src/io/base/lib/text/form-messages.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import type { OnCallPreview } from '../../../../../src/io/service/api/forms.ts';
import { movedShiftWarnings } from '../../../../../src/io/service/queries/on-call/moved-shifts.ts';
import { runToCompletion } from '../../../../../src/projections/fold/state/store/interruptible.ts';
import { warningsIn } from '../../../../support/warnings.ts';
import { NOON, openHarness } from '../harness.ts';

const FILE = {
  route: { receiver: 'team' },
  receivers: [{ name: 'team' }],
  people: ['ana', 'ben', 'cem', 'dia', 'eve'].map((name, i) => ({
    name,
    webhook_configs: [{ url: `http://127.0.0.1:1/${i}` }],
  })),
};
/** At `NOON`, on Tuesday 5 March 2024, the eighth shift has run for three hours. It is the shift of ben. */
const ROTATION = { people: ['ana', 'ben', 'cem'], start: '2024-01-16T10:00', shift: '1w' };
const NEXT = '2024-03-12T10:00';
const ENDING = { ...ROTATION, end: NEXT };
const APPENDED = { ...ROTATION, people: [...ROTATION.people, 'dia'] };

const scheduleOf = (...rotations: object[]) => ({ location: 'Europe/Berlin', rotations });
const onlyOn = (day: string) => ({ time_intervals: [{ weekdays: [day], location: 'Etc/UTC' }] });
/** Reads a list such as `ana ben+cem`, in which a plus joins the people of a shared shift. */
const turns = (text: string) =>
  text.split(' ').map((turn) => (turn.includes('+') ? turn.split('+') : turn));

function commandOf(source: string) {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return read.command;
}

async function open(...rotations: object[]) {
  const harness = await openHarness();
  harness.node.fold([{ kind: 'config', ...commandOf(JSON.stringify(FILE)) }]);
  /** Saves a definition, and returns the warnings. */
  const save = async (body: unknown, path = 'schedules/primary'): Promise<readonly string[]> => {
    const init = { method: 'PUT', body: JSON.stringify(body) };
    const answer = await harness.request(`/tocsin/v1/definitions/${path}`, init);
    if (answer.status > 201) throw new Error(answer.text);
    return warningsIn(answer.json());
  };
  const preview = async (definition: object, kind = 'schedules', name = 'primary') =>
    (
      await harness.post('/tocsin/v1/on-call-preview', { kind, name, definition })
    ).jsonOrDetail() as OnCallPreview;
  await save(onlyOn('tuesday'), 'time_intervals/days');
  await save(scheduleOf(...rotations));
  return { harness, preview, save };
}

describe('a definition', () => {
  test.each([
    ['appends a person', scheduleOf(APPENDED), `"dia" .*end: ${NEXT}, .*start: ${NEXT}`],
    ['moves the start', scheduleOf({ ...ROTATION, start: '2024-01-17T10:00' }), '"ana"'],
    ['changes the shift length', scheduleOf({ ...ROTATION, shift: '2w' }), '"ana"'],
    ['changes the zone', { location: 'America/Denver', rotations: [ROTATION] }, '"ana" .*override'],
    ['ends the rotation', scheduleOf({ ...ROTATION, end: '2024-03-01T10:00' }), 'nobody'],
  ])('that %s gets the same warning in the dry run and when saved', async (_, draft, rest) => {
    const { preview, save } = await open(ROTATION);
    const { movedShifts } = await preview(draft);
    const [warning] = await save(draft);
    expect(warning).toMatch(new RegExp(`schedule "primary" from "ben" to ${rest}`));
    expect(movedShifts).toMatchObject([{ schedule: 'primary', from: ['ben'], warning }]);
  });

  test('of a time interval gets a warning about the schedule that uses the interval', async () => {
    const days = { ...ROTATION, people: ['dia'], active_time_intervals: ['days'] };
    const { preview, save } = await open(days, ROTATION);
    const { movedShifts } = await preview(onlyOn('friday'), 'time_intervals', 'days');
    expect(movedShifts).toMatchObject([{ schedule: 'primary', from: ['dia'], to: ['ben'] }]);
    expect(await save(onlyOn('friday'), 'time_intervals/days')).toEqual([movedShifts[0]?.warning]);
  });

  test.each([
    ['changes later shifts', ROTATION, { ...ROTATION, people: turns('dia ben eve') }],
    ['fills a gap', { ...ROTATION, start: NEXT }, ROTATION],
    [
      'reorders a shared shift',
      { ...ROTATION, people: turns('ana+ben') },
      { ...ROTATION, people: turns('ben+ana') },
    ],
  ])('that only %s gets no warning and no second rotation', async (_, stored, edited) => {
    const { preview, save } = await open(stored);
    expect(await preview(scheduleOf(edited))).toMatchObject({ movedShifts: [], deferred: null });
    expect(await save(scheduleOf(edited))).toEqual([]);
  });
});

describe('a file', () => {
  const schedules = [{ name: 'primary', ...scheduleOf(ROTATION) }];
  const escalations = [{ name: 'ops', steps: [{ notify: ['primary'] }] }];
  const source = JSON.stringify({ ...FILE, schedules, escalations });
  const renamed = source.replaceAll('"ben"', '"bob"').replaceAll('primary', 'first');
  const warningsOf = (before: string, after: string) =>
    runToCompletion(
      movedShiftWarnings(commandOf(before).config, commandOf(after).config, NOON),
    ).map(detailOf);

  test('that only renames the person and the schedule gets no warning', () => {
    expect(warningsOf(source, renamed)).toEqual([]);
  });

  test('that renames and also moves the shift gets a warning with the new names', () => {
    expect(warningsOf(source, renamed.replace('"cem"]', '"cem","dia"]'))).toEqual([
      expect.stringContaining('"first" from "bob" to "dia"'),
    ]);
  });

  test('that removes the person on call gets no hint on how to keep the person on call', () => {
    const people = FILE.people.filter(({ name }) => name !== 'ben');
    const rotation = { ...ROTATION, people: ['ana', 'cem'] };
    const without = [{ name: 'primary', ...scheduleOf(rotation) }];
    const after = JSON.stringify({ ...FILE, people, schedules: without, escalations });
    expect(warningsOf(source, after)).toEqual([
      'this change moves the running shift of the schedule "primary" from "ben" to "cem"',
    ]);
  });

  test('that deletes a schedule gets a warning only if a policy notified the schedule', () => {
    const bare = JSON.stringify(FILE);
    expect(warningsOf(source, bare)).toEqual([expect.stringContaining('from "ben" to nobody')]);
    expect(warningsOf(JSON.stringify({ ...FILE, schedules }), bare)).toEqual([]);
  });
});

describe('the dry run', () => {
  test.each([
    ['ana ben cem dia', 'cem dia ana ben'],
    ['ana ben dia cem', 'dia cem ana ben'],
    ['ana cem', 'cem ana'],
    ['ana dia cem', 'cem ana dia'],
    ['ana cem ben', 'ana cem ben'],
    ['ana ben+dia cem', 'cem ana ben+dia'],
    ['ana ben ana cem', 'ana cem ana ben'],
    ['dia eve', 'dia eve'],
  ])('continues the new list "%s" after the shift of ben as "%s"', async (edited, continued) => {
    const { preview, save } = await open(ROTATION);
    const { deferred } = await preview(scheduleOf({ ...ROTATION, people: turns(edited) }));
    expect(deferred).toEqual({
      definition: scheduleOf(ENDING, { ...ROTATION, people: turns(continued), start: NEXT }),
      from: '2024-03-12T09:00:00.000Z',
      movedShifts: [],
    });
    expect(await save(deferred?.definition)).toEqual([]);
  });

  const CONTINUATION = { ...ROTATION, people: turns('cem dia ana ben'), start: NEXT };

  test.each([
    ['ana ben cem eve', 'cem dia eve ana ben'],
    ['ana ben cem dia eve', 'cem dia eve ana ben'],
    ['ana ben', 'dia ana ben'],
    ['cem ben ana', 'ana dia cem ben'],
    ['eve', 'dia eve'],
  ])('merges a second edit in one shift, to "%s", into "%s"', async (edited, continued) => {
    const { preview } = await open(ENDING, CONTINUATION);
    const draft = scheduleOf({ ...ENDING, people: turns(edited) }, CONTINUATION);
    expect((await preview(draft)).deferred?.definition).toEqual(
      scheduleOf(ENDING, { ...CONTINUATION, people: turns(continued) }),
    );
  });

  test('leaves an edit of a rotation that has not begun as it is', async () => {
    const { preview } = await open(ENDING, CONTINUATION);
    const draft = scheduleOf(ENDING, { ...CONTINUATION, people: ['eve'] });
    expect(await preview(draft)).toEqual({ movedShifts: [], endedRotations: [], deferred: null });
  });

  test('ends a rotation in its first shift without a warning about people who had no turn', async () => {
    const young = { ...ROTATION, start: '2024-03-05T10:00' };
    const { preview, save } = await open(young);
    const { deferred } = await preview(scheduleOf({ ...young, people: turns('ben cem') }));
    expect(await save(deferred?.definition)).toEqual([]);
  });

  test('keeps the priority, intervals and end of a rotation that is off duty at the moment', async () => {
    const limits = { mute_time_intervals: ['days'], end: '2025-01-01T00:00' };
    const below = { ...ROTATION, people: ['eve'] };
    const { preview } = await open({ ...ROTATION, ...limits }, below);
    const { deferred } = await preview(scheduleOf({ ...APPENDED, ...limits }, below));
    expect(deferred?.definition).toEqual(
      scheduleOf({ ...limits, ...ENDING }, { ...CONTINUATION, ...limits }, below),
    );
  });

  test('keeps a chain whole when it splits the first rotation of the chain', async () => {
    const colleague = { ...ROTATION, people: ['eve'], together: true };
    const { preview, save } = await open(ROTATION, colleague);
    const { deferred, movedShifts } = await preview(scheduleOf(APPENDED, colleague));
    expect(movedShifts).toMatchObject([
      {
        from: ['ben', 'eve'],
        to: ['dia', 'eve'],
        warning: expect.stringContaining(`start: ${NEXT} and together: true`),
      },
    ]);
    expect(deferred?.definition).toEqual(
      scheduleOf(ENDING, { ...CONTINUATION, together: true }, colleague),
    );
    expect(await save(deferred?.definition)).toEqual([]);
  });

  test('merges a second edit into the continuation of the edited rotation of a chain', async () => {
    const joined = (each: object) => ({ ...each, together: true });
    const ending = joined({ ...ENDING, people: turns('ben cem ana') });
    const first = [ENDING, joined(CONTINUATION)];
    const { preview } = await open(...first, ending, joined(CONTINUATION));
    const draft = scheduleOf(
      ...first,
      { ...ending, people: turns('ben cem') },
      joined(CONTINUATION),
    );
    expect((await preview(draft)).deferred?.definition).toEqual(
      scheduleOf(...first, ending, joined({ ...CONTINUATION, people: turns('cem dia ben') })),
    );
  });

  test.each([[[[]]], [['ana', [], 'cem']]])(
    'does not delay an edit that fills the running empty turn of %j',
    async (people) => {
      const { preview } = await open({ ...ROTATION, people });
      expect(await preview(scheduleOf(ROTATION))).toMatchObject({
        movedShifts: [],
        deferred: null,
      });
    },
  );

  test('leaves the running turn empty if a person is appended', async () => {
    const people = ['ana', [], 'cem'];
    const { preview } = await open({ ...ROTATION, people });
    const { deferred } = await preview(scheduleOf({ ...ROTATION, people: [...people, 'dia'] }));
    expect(deferred?.definition).toEqual(
      scheduleOf({ ...ENDING, people }, { ...CONTINUATION, people: ['cem', 'dia', 'ana', []] }),
    );
  });

  test('finds the ended rotations by the clock of the schedule, and writes nothing', async () => {
    const { harness, preview } = await open(ROTATION);
    const { index } = harness.node.view();
    const ends = ['13:30', '12:30'].map((time) => ({ ...ROTATION, end: `2024-03-05T${time}` }));
    expect((await preview(scheduleOf(...ends))).endedRotations).toEqual([1]);
    expect(harness.node.view().index).toBe(index);
  });

  test('says what is wrong with a request', async () => {
    const { preview } = await open(ROTATION);
    expect(await preview({}, 'people')).toContain('the body must be');
    expect(await preview(scheduleOf({ ...ROTATION, people: ['x'] }))).toContain('people[0]');
    expect(await preview({ rotations: [null, APPENDED] })).toContain('rotations[0]');
    expect(await preview({ rotations: APPENDED })).toContain('rotations');
  });
});
