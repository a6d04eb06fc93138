/** Every flag that takes a time has one syntax, and every command that prints a time has `--tz`. */

import { PassThrough } from 'node:stream';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { commandList } from '../../../src/io/cli/command-list.ts';
import { askTool } from '../../../src/io/cli/history/ask-tool.ts';
import { runTool } from '../../../src/io/cli/node-tools.ts';
import { withSubcommands } from '../../../src/io/cli/shared/subcommands.ts';
import { periodOf, timeParser, withLocalTimes } from '../../../src/io/cli/shared/time-flags.ts';
import { parseRange, type RangeTexts } from '../../../src/io/replay/reader/written-range.ts';
import { NOON, openHarness } from '../daemon/http/harness.ts';
import { incident, recorded } from '../replay/incident.ts';
import { Captured } from './recording.ts';

const BERLIN = 'Europe/Berlin';
const iso = (at: number): string => new Date(at).toISOString().replace(':00.000Z', 'Z');

afterEach(() => void vi.useRealTimers().unstubAllEnvs());

function setNow(time: string): number {
  vi.useFakeTimers({ now: Date.parse(time), toFake: ['Date'] });
  return Date.now();
}

describe('a time that looks ahead', () => {
  // In Berlin, it is noon on the Saturday before the clocks are put back.
  test.each([
    ['end', '18:00', '2026-10-24T16:00Z'],
    ['end', '9:00', '2026-10-25T08:00Z'],
    ['end', '09:00Z', '2026-10-25T09:00Z'],
    ['end', '24:00', '2026-10-24T22:00Z'],
    ['end', 'tomorrow 12:00', '2026-10-25T11:00Z'],
    ['end', 'today', '2026-10-24T22:00Z'],
    ['end', '2026-10-26', '2026-10-25T23:00Z'],
    ['last day', '2026-10-26', '2026-10-26T23:00Z'],
    ['end', '2h', '2026-10-24T12:00Z'],
    ['end', '2026-10-26 10:00+0530', '2026-10-26T04:30Z'],
    ['end', '2026-10-26 10:00:00 +0530', '2026-10-26T04:30Z'],
    ['start', 'today', '2026-10-23T22:00Z'],
    ['start', '-1d', '2026-10-23T10:00Z'],
    ['start', '2027-03-28T02:30', '2027-03-28T01:00Z'],
    ['start', '@1767582000', '2026-01-05T03:00Z'],
    ['end', 'Monday 9am', '2026-10-26T08:00Z'],
    ['end', 'saturday 18:00', '2026-10-24T16:00Z'],
    ['end', 'saturday 12:00', '2026-10-31T11:00Z'],
    ['past', 'saturday 22:00', '2026-10-17T20:00Z'],
    ['last day', 'friday', '2026-10-30T23:00Z'],
    ['past', 'friday 03:00', '2026-10-23T01:00Z'],
    ['from', '2h', '2026-10-24T08:00Z'],
    ['past', '18:00', '2026-10-23T16:00Z'],
    ['past', '09:00', '2026-10-24T07:00Z'],
  ] as const)('as %s, %s is %s', (role, text, expected) => {
    const now = setNow('2026-10-24T10:00Z');
    expect(iso(timeParser(role)(text).at(BERLIN, now))).toBe(expected);
  });

  test('in the hour that the clocks repeat, the next 02:30 is not a day away', () => {
    const now = setNow('2026-10-25T02:15+01:00');
    expect(iso(timeParser('end')('02:30').at(BERLIN, now))).toBe('2026-10-25T01:30Z');
  });

  test.each(['soon', '1200', '0', '25:00', '2026-02-30T10:00Z', '10:00+25:00', '1969-01-01', ''])(
    '"%s" is refused with a hint',
    (text) => expect(() => timeParser('end')(text)).toThrow('write '),
  );

  test('an end follows its start, and a note says that UTC was assumed', () => {
    setNow('2026-10-24T10:00Z');
    const flags = { start: timeParser('start')('22:00Z'), end: timeParser('end')('11:00') };
    expect(periodOf(flags)).toEqual({
      startsAt: '2026-10-24T22:00:00.000Z',
      endsAt: '2026-10-25T11:00:00.000Z',
      notes: ['note: --end 11:00 is read as 2026-10-25T11:00:00.000Z; --tz reads local times'],
    });
  });

  test('a weekday as the end follows the start, and notes give both dates', () => {
    setNow('2026-10-24T10:00Z');
    const start = timeParser('start')('friday 18:00');
    const end = timeParser('end')('monday 08:00');
    expect(periodOf({ start, end, tz: BERLIN }).notes).toEqual([
      'note: --start friday 18:00 is read as 2026-10-30T17:00:00.000Z',
      'note: --end monday 08:00 is read as 2026-11-02T07:00:00.000Z',
    ]);
  });

  test('with --tz, a note says that a time which has just passed is read as tomorrow', () => {
    setNow('2026-10-20T18:05+02:00');
    const notesFor = (text: string) => periodOf({ end: timeParser('end')(text), tz: BERLIN }).notes;

    expect(notesFor('18:00')).toEqual([
      'note: --end 18:00 is read as 2026-10-21T18:00:00.000+02:00',
    ]);
    expect(notesFor('19:00')).toEqual([]);
  });
});

describe('a range of the history', () => {
  function rangeOf(texts: RangeTexts, zone = BERLIN): string {
    const read = parseRange(texts, { now: Date.parse('2026-10-26T10:00Z'), zone });
    if (!read.ok) return read.message;
    const { from, to } = read.value.range;
    return [from, to].map((end) => (end?.kind === 'time' ? iso(end.at) : 'open')).join(' ');
  }

  test.each([
    ['2h', '1h ago', '2026-10-26T08:00Z 2026-10-26T09:00Z'],
    ['yesterday 03:00', 'today', '2026-10-25T02:00Z 2026-10-25T23:00Z'],
    ['2026-10-23', '2026-10-24', '2026-10-22T22:00Z 2026-10-23T22:00Z'],
    // This day has 25 hours.
    ['2026-10-25', '2026-10-25', '2026-10-24T22:00Z 2026-10-25T22:59:59.999Z'],
    ['yesterday 12:00', 'yesterday', '2026-10-25T11:00Z 2026-10-25T22:59:59.999Z'],
    ['today', 'today', '2026-10-25T23:00Z open'],
    ['2026-10-23T00:00', '2026-10-23T00:00', '2026-10-22T22:00Z 2026-10-22T22:00Z'],
    ['yesterday 03:00', '04:00', '2026-10-25T02:00Z 2026-10-25T03:00Z'],
    ['2026-10-20 22:00', '2am', '2026-10-20T20:00Z 2026-10-21T00:00Z'],
    ['2026-10-20 03:00:00 UTC', '23:00 UTC', '2026-10-20T03:00Z 2026-10-20T23:00Z'],
    ['2026-10-02 18:00', 'monday 08:00', '2026-10-02T16:00Z 2026-10-05T06:00Z'],
    ['2026-10-02 18:00', 'monday', '2026-10-02T16:00Z 2026-10-04T22:00Z'],
    ['friday', 'friday', '2026-10-22T22:00Z 2026-10-23T21:59:59.999Z'],
    ['09:00', '17:00', '2026-10-26T08:00Z 2026-10-26T16:00Z'],
    ['today', 'yesterday', '--from is after --to'],
  ])('from %s to %s', (from, to, expected) => {
    expect(rangeOf({ from, to })).toBe(expected);
  });

  test('the review of one day ends at midnight, because it excludes its end', () => {
    expect(rangeOf({ from: 'yesterday', to: 'yesterday', excludesEnd: true })).toBe(
      '2026-10-24T22:00Z 2026-10-25T23:00Z',
    );
  });

  test('a day whose midnight the clocks skip begins when they change', () => {
    expect(rangeOf({ from: '2026-09-06' }, 'America/Santiago')).toBe('2026-09-06T04:00Z open');
  });
});

test('--tz changes the times of a table, but no label, comment, JSON or CSV', () => {
  const time = '2026-01-05T03:00:00.000Z';
  const rows = [{ startsAt: time, comment: time, labels: { createdAt: time } }];

  expect(withLocalTimes(rows, { tz: BERLIN, output: 'table' })).toEqual([
    { ...rows[0], startsAt: '2026-01-05T04:00:00.000+01:00' },
  ]);
  for (const output of ['json', 'jsonl', 'csv'])
    expect(withLocalTimes(rows, { tz: BERLIN, output })).toBe(rows);
});

test('a silence ends at 18:00, and the lists show local times', async () => {
  const { url } = await openHarness();
  const day = iso(setNow(iso(NOON))).slice(0, 10);
  const run = async (line: string): Promise<string> => {
    const [name = '', ...args] = line.split(' ');
    const io = { stdout: new Captured(), stderr: new Captured(), finish: () => undefined };
    const command = await commandList(io, io.finish)[name]?.();
    await command?.parseAsync([...args, '--url', url, '--timeout', '1m'], { from: 'user' });
    return io.stdout.text;
  };

  await run('silence add Other --end 18:00 --tz Asia/Kolkata -c upgrade');
  await run('alert add Down --start 2h');

  expect(await run('silence ls')).toContain(`${day}T12:30:00.000Z`);
  expect(await run('silence ls --tz Asia/Kolkata')).toContain(`${day}T18:00:00.000+05:30`);
  expect(await run('alert ls --tz Asia/Kolkata')).toContain(`${day}T15:30:00.000+05:30`);
});

test('a node gets --since, and the zone of TOCSIN_TZ', async () => {
  const history = incident();
  const node = { directory: await recorded(history), lastIndex: history.log.length };
  const harness = await openHarness();
  let asked: readonly string[] = [];
  harness.askHistory = ({ url }) => {
    asked = new URL(url, 'http://past').searchParams.getAll('arg');
    const { body, status } = runTool(asked, node);
    return Promise.resolve({ ok: true, status, headers: {}, body: body ?? new ReadableStream() });
  };
  const io = { stdout: new Captured(), stderr: new Captured() };
  vi.stubEnv('TOCSIN_TZ', BERLIN);

  await askTool(
    ['incidents', '--since', '2026-01-05', '--until=2026-01-05', '--url', harness.url],
    io,
  );

  expect(asked.at(-1)).toBe(`--tz=${BERLIN}`);
  expect(io.stdout.text).toMatch(/^2026-01-05.*\+01:00/m);
});

test('each command that takes a time has --tz', { timeout: 60_000 }, async () => {
  const io = { stdout: new PassThrough(), stderr: new PassThrough(), finish: () => undefined };
  const loaded = await Promise.all(Object.values(commandList(io, io.finish)).map((load) => load()));

  const without = loaded
    .flatMap(withSubcommands)
    .filter(({ options }) => options.some(({ flags }) => /<(?:time|point)>/.test(flags)))
    .filter(({ options }) => !options.some(({ envVar }) => envVar === 'TOCSIN_TZ'));

  expect(without.map((each) => each.name())).toEqual([]);
});
