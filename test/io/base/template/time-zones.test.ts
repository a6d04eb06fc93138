/** Time zones in templates against those of Go, which reads the tz database of the machine. */

import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { machineZone, machineZoneName } from '../../../../src/io/base/lib/time/machine-zone.ts';
import { timeZones, zonesWith } from '../../../../src/io/base/lib/time/template-zones.ts';
import { readZoneFile } from '../../../../src/io/base/lib/time/zone-file.ts';
import { dataFromJson } from '../../../../src/io/base/template/data-json.ts';
import { Templates } from '../../../../src/io/base/template/templates.ts';
import { amtoolRenderings } from './amtool.ts';
import { SAMPLE } from './sample.ts';

/** One of each kind: with names in English, with names of their own, with numbers, and aliases. */
const zones = (
  'UTC Etc/GMT+5 US/Pacific America/New_York America/Phoenix America/Sao_Paulo America/St_Johns ' +
  'Africa/Cairo Africa/Johannesburg Africa/Lagos Africa/Nairobi Asia/Dubai Asia/Hong_Kong ' +
  'Asia/Jakarta Asia/Jerusalem Asia/Kolkata Asia/Kathmandu Asia/Manila Asia/Seoul Asia/Shanghai ' +
  'Asia/Singapore Asia/Tokyo Australia/Adelaide Australia/Lord_Howe Australia/Sydney ' +
  'Europe/Berlin Europe/Dublin Europe/Istanbul Europe/Lisbon Europe/London Europe/Moscow ' +
  'Pacific/Auckland Pacific/Honolulu'
).split(' ');

/** Winter, summer, and the last second before Europe changes. */
const TIMES = ['2026-01-15T12:00:00Z', '2026-07-15T12:00:00Z', '2026-03-29T00:59:59Z'];

const sample = JSON.parse(SAMPLE) as { readonly alerts: readonly object[] };
const data = JSON.stringify({
  ...sample,
  alerts: TIMES.map((startsAt) => ({ ...sample.alerts[0], startsAt })),
});

describe('time zones of templates', () => {
  it('have the names and offsets that Go has', () => {
    const cases = zones.map(
      (zone) =>
        `{{ range .Alerts }}{{ .StartsAt | tz "${zone}" | date "01-02 15:04 MST -0700" }}\n{{ end }}`,
    );
    const theirs = amtoolRenderings(cases, { program: 'amtool-later', data });
    const templates = Templates.parse([]);
    const context = { nowMs: 0, zones: timeZones };
    const differing = cases.flatMap((text, i) => {
      const ours = templates.text(text, dataFromJson(data), context);
      const rendering = theirs[i];
      const expected = rendering?.ok === true ? rendering.text : rendering?.why;
      return ours === expected ? [] : [{ zone: zones[i], ours, expected }];
    });
    expect(differing).toEqual([]);
  });

  it('change on the minute of the clock change', () => {
    const offsets = (zone: string, time: string): readonly unknown[] => {
      const change = Date.parse(time) / 1_000;
      return [change - 1, change, change + 59].map((at) => timeZones.at(zone, at));
    };
    const cet = { offsetSeconds: 3_600, abbreviation: 'CET' };
    const cest = { offsetSeconds: 7_200, abbreviation: 'CEST' };
    expect(offsets('Europe/Berlin', '2026-03-29T01:00:00Z')).toEqual([cet, cest, cest]);
    expect(offsets('Europe/Berlin', '2026-10-25T01:00:00Z')).toEqual([cest, cet, cet]);
    // Newfoundland changed its clocks a minute after midnight.
    expect(offsets('America/St_Johns', '2006-04-02T03:31:00Z')).toMatchObject([
      { offsetSeconds: -12_600 },
      { offsetSeconds: -9_000 },
      { offsetSeconds: -9_000 },
    ]);
  });

  it('are refused by names that no zone has', () => {
    expect(timeZones.at('Mars/Olympus', 0)).toBeUndefined();
  });
});

const FILES = '/usr/share/zoneinfo';

describe.skipIf(!existsSync(`${FILES}/Asia/Tokyo`))('the zone of the machine', () => {
  it.each([
    ['Asia/Tokyo', '21:00 JST Asia/Tokyo'],
    [':Asia/Tokyo', '21:00 JST Asia/Tokyo'],
    [`${FILES}/Asia/Tokyo`, `21:00 JST ${FILES}/Asia/Tokyo`],
    [`:${FILES}/Europe/Berlin`, `13:00 CET ${FILES}/Europe/Berlin`],
    ...['', ':', 'JST-9', '+09:00', 'Mars/Olympus', 'Asia', '/nowhere', import.meta.filename].map(
      (tz) => [tz, '12:00 UTC UTC'],
    ),
  ])('with TZ=%s is the one that Go has', (tz, expected) => {
    const text =
      '{{ with (index .Alerts 0).StartsAt.Local }}{{ .Format "15:04 MST" }} {{ .Location }}{{ end }}';
    const context = { nowMs: 0, zones: zonesWith(machineZone(tz)) };
    expect(Templates.parse([]).text(text, dataFromJson(data), context)).toBe(expected);
  });

  it('has the offsets of its file, also in years that only its last rule covers', () => {
    const instants = [2024, 2050].flatMap((year) =>
      Array.from({ length: 53 }, (_, week) => Date.UTC(year, 0, 1 + 7 * week, week % 4) / 1_000),
    );
    const change = Date.parse('2050-03-27T01:00:00Z') / 1_000;
    for (const zone of [
      'Europe/Berlin',
      'Europe/Dublin',
      'America/St_Johns',
      'Australia/Lord_Howe',
      'Asia/Kathmandu',
    ]) {
      const all = [...instants, change - 1, change];
      const rules = readZoneFile(readFileSync(`${FILES}/${zone}`));
      expect(all.map((at) => rules?.(at))).toEqual(all.map((at) => timeZones.at(zone, at)));
    }
  });

  it('is not read from a file that is cut off', () => {
    const bytes = readFileSync(`${FILES}/Europe/Berlin`);
    for (const length of [0, 5, 44, 100])
      expect(readZoneFile(bytes.subarray(0, length))).toBeNull();
  });

  it.each(['Asia/Tokyo', 'America/New_York'])('gets a name by the content of %s', (zone) => {
    const name = machineZoneName(Date.UTC(2026, 0), machineZone(`${FILES}/${zone}`)) ?? '';
    const offsets = (of: string): readonly unknown[] =>
      TIMES.map((time) => timeZones.at(of, Date.parse(time) / 1_000)?.offsetSeconds);
    expect(offsets(name)).toEqual(offsets(zone));
  });
});
