/**
 * Points of a log as people write them: each has one meaning, or the refusal says what to write.
 */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { timeTextIn } from '../../../src/io/base/lib/time/time-text.ts';
import { zoneNamed } from '../../../src/io/base/lib/time/zone.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { withAges } from '../../../src/io/cli/shared/ages.ts';
import { assumptionOf, parsePoint, type Clock } from '../../../src/io/replay/recording/point.ts';
import { config } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { Captured, record, temporaryFolder } from './recording.ts';

const BERLIN: Clock = { now: Date.parse('2026-07-05T10:00:00Z'), zone: 'Europe/Berlin' };
const NO_ZONE: Clock = { ...BERLIN, zone: null };

function pointOf(text: string, clock: Clock): unknown {
  const parsed = parsePoint(text, clock);
  if (!parsed.ok) return `${parsed.message} (${parsed.hint})`;
  return parsed.value.kind === 'time' ? new Date(parsed.value.at).toISOString() : parsed.value;
}

describe('a point of the log', () => {
  test.each([
    ['1200', { kind: 'index', index: 1200 }],
    ['#1200', { kind: 'index', index: 1200 }],
    ['config:3', { kind: 'config', number: 3 }],
    ['silence:2a6e', { kind: 'silence', id: '2a6e' }],
    ['now', '2026-07-05T10:00:00.000Z'],
    ['-2h', '2026-07-05T08:00:00.000Z'],
    ['now-1h30m', '2026-07-05T08:30:00.000Z'],
    ['@1767582000', '2026-01-05T03:00:00.000Z'],
    ['@1767582000123ms', '2026-01-05T03:00:00.123Z'],
    ['2026-01-05T03:00:00+01:00', '2026-01-05T02:00:00.000Z'],
    ['2026-01-05 03:00:10.5', '2026-01-05T02:00:10.500Z'],
    ['2026-01-05', '2026-01-04T23:00:00.000Z'],
    ['Tuesday 3am', '2026-06-30T01:00:00.000Z'],
    ['sunday', '2026-07-04T22:00:00.000Z'],
    ['11:59', '2026-07-05T09:59:00.000Z'],
    ['09:59:10Z', '2026-07-05T09:59:10.000Z'],
    ['2026-01-05 03:00:00 UTC', '2026-01-05T03:00:00.000Z'],
    ['2026-01-05 03:00:00 +0200', '2026-01-05T01:00:00.000Z'],
    ['2026-01-05 03:00:00 -05:30', '2026-01-05T08:30:00.000Z'],
    ['2026-01-05 03:00:00.25+02', '2026-01-05T01:00:00.250Z'],
    ['2026-01-05 03:00:00 GMT+0200', '2026-01-05T01:00:00.000Z'],
    ['2026-01-05 03:00:00,250', '2026-01-05T02:00:00.250Z'],
    ['2026-01-05 03:00:00.123456789 +0200 EET m=+0.01', '2026-01-05T01:00:00.123Z'],
    ['2026/01/05 03:00:00', '2026-01-05T02:00:00.000Z'],
    ['Mon 2026-01-05 03:00:00 UTC', '2026-01-05T03:00:00.000Z'],
    ['[05/Jan/2026:03:00:00 +0200]', '2026-01-05T01:00:00.000Z'],
    ['Mon, 05 Jan 2026 03:00:00 GMT', '2026-01-05T03:00:00.000Z'],
    ['Mon Jan  5 03:00:00 UTC 2026', '2026-01-05T03:00:00.000Z'],
    ['Mon Jan  5 03:00:00 PM UTC 2026', '2026-01-05T15:00:00.000Z'],
    ['Mon Jan 5 03:00:00 2026 +0200', '2026-01-05T01:00:00.000Z'],
    ['Jul  4 03:00:00', '2026-07-04T01:00:00.000Z'],
    ['yesterday 3am UTC', '2026-07-04T03:00:00.000Z'],
  ])('%s', (text, point) => {
    expect(pointOf(text, BERLIN)).toEqual(point);
  });

  test.each([
    ['12:01', 'in the future (write now, or 2026-07-04T12:01 for yesterday)'],
    ['2026-03-29T02:30', 'did not exist in Europe/Berlin'],
    ['2026-10-25T02:30', 'write 2026-10-25T02:30+02:00 or 2026-10-25T02:30+01:00'],
    ['2026-02-30', 'there is no such day'],
    ['2026-01-05T24:00', 'there is no such day or time'],
    ['2026-01-05 03:00:00 CST', 'write an offset such as +0100'],
    ['09:00 yesterday', 'write the day first, such as "yesterday 09:00"'],
    ['9am Monday', 'write the day first, such as "monday 9am"'],
    ['30/Feb/2026:03:00:00 +0100', 'there is no such day'],
    ['2026-01-05 03:00:00 +2500', 'there is no such offset'],
    ['0', 'the first entry is 1'],
    ['config:0', 'write config:3'],
    ['silence:', 'names no silence'],
    ['@1767582000123', 'write @1767582000123ms'],
    ['1767582000s', 'is not a point in the log'],
    ['', 'is not a point in the log'],
  ])('%s is refused', (text, sentence) => {
    expect(pointOf(text, BERLIN)).toContain(sentence);
  });

  test('a date from syslog is in the last year, if that is nearer', () => {
    const clock = { now: Date.parse('2027-01-02T10:00:00Z'), zone: null };
    expect(pointOf('Dec 31 23:00:00', clock)).toBe('2026-12-31T23:00:00.000Z');
  });

  test('the answer states what the text left open', () => {
    const assumed = (text: string, clock: Clock): string | null => {
      const parsed = parsePoint(text, clock);
      return parsed.ok ? assumptionOf(text, parsed.value, clock) : 'refused';
    };
    expect(assumed('09:30', NO_ZONE)).toBe(
      '09:30 is read as 2026-07-05T09:30:00.000Z; --tz reads local times',
    );
    expect(assumed('2026-01-05', BERLIN)).toBe('2026-01-05 is read as 2026-01-04T23:00:00.000Z');
    for (const text of ['09:30', '-2h', '12', '2026-01-05T03:00Z']) {
      expect(assumed(text, BERLIN)).toBeNull();
    }
  });

  test('a time that was printed in any zone is read as the same time', async () => {
    const zones = ['UTC', 'Europe/Berlin', 'Asia/Kathmandu', 'America/St_Johns', 'Pacific/Apia'];
    const times = fc.integer({ min: 1, max: 4_000_000_000_000 });
    await fc.assert(
      fc.property(times, fc.constantFrom(...zones), (at, zone) => {
        expect(parsePoint(timeTextIn(at, zone), NO_ZONE)).toMatchObject({ value: { at } });
      }),
    );
  });

  test('a zone is given by its name, or is that of this machine', () => {
    expect(zoneNamed('local')).toEqual(expect.any(String));
    expect(zoneNamed('Mars')).toBeNull();
  });

  test('an age among arguments is not taken for a flag', () => {
    expect(withAges(['show', 'dir', '-2h30m', '-o', '--tz'])).toEqual([
      'show',
      'dir',
      'now-2h30m',
      '-o',
      '--tz',
    ]);
  });
});

describe('a range that needs the log', () => {
  async function incident(): Promise<string> {
    const scenario = new Scenario();
    scenario.at('2:00').silence('2a6e-1', ['team=web'], { until: '20:00' });
    scenario.at('3:00').silence('2a6f-1', ['team=db'], { until: '20:00' });
    scenario.at('9:00').config(config());
    const folder = await temporaryFolder();
    await record(folder, { batches: scenario.log });
    return folder;
  }

  async function replayed(folder: string, ...args: readonly string[]) {
    const stdout = new Captured();
    const stderr = new Captured();
    let exit = -1;
    const command = replayCommand({ stdout, stderr, finish: (code) => (exit = code) });
    await command.exitOverride().parseAsync([folder, '-o', 'jsonl', ...args], { from: 'user' });
    const events = stdout.lines.map((line) => JSON.parse(line) as { readonly what: string });
    return { exit, what: events.map(({ what }) => what).slice(0, -1), talk: stderr.text };
  }

  test('config:N and silence:ID are the places where they were made', async () => {
    const folder = await incident();
    const shown = await replayed(folder, '--from', 'silence:2a6f', '--to', 'config:2');
    expect(shown).toMatchObject({ exit: 0, what: ['silence', 'config'] });
    const around = await replayed(folder, '--around', 'silence:2a6f', '--within', '1m');
    expect(around).toMatchObject({ exit: 0, what: ['silence', 'silence'] });
  });

  test('a time of day ends a range after its start, also if only the log knows the start', async () => {
    const shown = await replayed(await incident(), '--from', 'silence:2a6e', '--to', '00:04');
    expect(shown).toMatchObject({ exit: 0, what: ['silence', 'silence'] });
  });

  test.each([
    [['--from', 'silence:2a6'], 'several silences begin with 2a6'],
    [['--from', 'silence:77'], 'no silence 77 was created in this log'],
    [['--to', 'config:9'], 'the log has config:1 to config:2'],
    [['--from', 'config:2', '--to', 'config:1'], '--from is after --to'],
    [['--around', '1795868000'], 'written @1795868000'],
  ])('%j is refused', async (args, sentence) => {
    const shown = await replayed(await incident(), ...args);
    expect(shown.talk).toContain(sentence);
    expect(shown).toMatchObject({ exit: 2, what: [] });
  });
});
