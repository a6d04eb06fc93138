/** The history tools read and print the believed wall clock, while log time is hours ahead of it. */

import { describe, expect, it, vi } from 'vitest';
import { clockDetail, clockRecordOf } from '../../../../src/commands/cluster/clock-records.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../src/io/base/lib/time/durations.ts';
import { rebuild } from '../../../../src/io/daemon/app/journal/rebuild.ts';
import { journalOf } from '../../../../src/io/replay/reader/plan.ts';
import { correctionsOf, withTimes } from '../../../../src/io/replay/reader/times.ts';
import { BelievedClock } from '../../../../src/io/replay/recording/believed-clock.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import { record, temporaryFolder } from '../../cli/recording.ts';
import { scenarioWith } from '../incident.ts';
import { acknowledge, COMPANY, down } from '../incidents/company.ts';
import { recordingOf, writeJournal } from './journals.ts';

const SCHEDULE = `schedules: [{name: primary, rotations: [{people: [ana, ben], start: '2026-01-05T18:00', shift: 1d}]}]`;
/** The wall clock is corrected to this time, when log time is 22:00 of the same Tuesday. */
const CORRECTED_AT = Date.parse('2026-01-06T13:00:00Z');
/** Returns the log time at which the corrected clock shows a time. Log time runs one percent slower. */
const logTimeAt = (time: string): number =>
  CORRECTED_AT + 9 * HOUR_MS + 0.99 * (Date.parse(time) - CORRECTED_AT);

/** The record is worded as release 0.5.0 writes it after SIGUSR2. An alert pages ana at 14:01. */
async function site(source: 'journal' | 'log') {
  const scenario = scenarioWith(
    `ack_timeout: never\n${COMPANY.replace('group_interval: 3m', 'group_interval: 6h')}${SCHEDULE}`,
  ).until(CORRECTED_AT - MINUTE_MS);
  scenario.append({ kind: 'clock' }).dies();
  scenario.until(CORRECTED_AT + 9 * HOUR_MS - 5_000).leads('node-1');
  const detail = `node-1: ${-9 * HOUR_MS} ms ahead of log time`;
  scenario.wait('5s').append({ kind: 'admin', action: 'acceptClock', subject: 'id', detail });
  scenario.until(logTimeAt('2026-01-06T14:01:00Z')).push(down('a'));
  acknowledge(scenario.until(logTimeAt('2026-01-06T14:06:00Z')), down('a'), 'ana');
  scenario.until(logTimeAt('2026-01-07T06:00:00Z')).append({ kind: 'clock' });
  const directory = await temporaryFolder();
  const last = scenario.log.length;
  scenario.append({ kind: 'clock' });
  const sketch = { batches: scenario.log, snapshotsAt: [last], segmentBytesMax: 100 };
  const log = await record(directory, sketch);
  if (source === 'journal') {
    const order = { dataDirectory: directory, clusterId: 'cluster', dayBytesMax: Infinity };
    await rebuild({ ...order, from: 1, fromAt: 0, to: last + 1 }, () => undefined);
    await log.prune(last);
  }
  return async (command: string) => {
    const args = command.split(' ');
    const position = args[0] === 'config' ? 2 : 1;
    return (await inProcess(...args.toSpliced(position, 0, directory))).stdout;
  };
}

describe.for(['journal', 'log'] as const)('with only the %s', (source) => {
  it('a search finds the page at 14:01, and the review counts it as work', async () => {
    const run = await site(source);
    const range = '--from 2026-01-06T13:30 --to 2026-01-06T14:30';

    expect(JSON.parse(await run(`incidents ${range} --hour 14 -o jsonl`))).toMatchObject({
      startedAt: '2026-01-06T14:01:00.000Z',
      acknowledged: { at: '2026-01-06T14:06:00.000Z' },
    });
    expect(await run('incidents --from 2026-01-06T15:00 -o jsonl')).toContain(
      '"acknowledged":{"at":"2026-01-06T14:06:00.000Z"',
    );
    expect(await run(`noise ${range} --group-by hour -o csv`)).toContain('2026-01-06T14:00,1,');
    expect(await run(`explain Down ${range}`)).toContain('14:06:00');
    expect(await run(`report ${range} -o md`)).toContain('14:01:00');
    const review = JSON.parse(await run('review --from 2026-01-06 --to 2026-01-07 -o json')) as {
      people: unknown;
    };
    expect(review).toMatchObject({
      periods: { current: { from: '2026-01-06T00:00:00.000Z', unknown: [] } },
      people: [
        { person: 'ana', current: { working: 1, sleep: 0, onCallMs: 18 * HOUR_MS } },
        { person: 'ben', current: { onCallMs: 6 * HOUR_MS } },
      ],
    });
    expect(await run('config log')).toContain('2026-01-05T00:00:00.000Z');
  });
});

it('a what-if reads and prints the times of the wall clock', async () => {
  const run = await site('log');
  const range = '--from 2026-01-06T13:30 --to 2026-01-06T14:30';
  const answer = await run(`what-if ${range} --set route.group_wait=2m -o json`);
  expect(JSON.parse(answer)).toMatchObject({ a: { from: '2026-01-06T13:30:00.000Z' } });
  expect(answer).toContain('"2026-01-06T14:01:00.000Z"');
  expect(answer).not.toContain('T23:');
});

describe('in a journal of twenty days', () => {
  const dayAt = (day: number): number => CORRECTED_AT + day * DAY_MS;
  const hourOf = (day: number) =>
    ({
      from: { kind: 'time', at: dayAt(day) },
      to: { kind: 'time', at: dayAt(day) + HOUR_MS },
    }) as const;

  /** The clock is set back by ten minutes on the day 3. The recording has a checkpoint before each file that is read. */
  async function twentyDays() {
    const scenario = scenarioWith(COMPANY);
    for (let day = 0; day < 20; day++) {
      scenario.until(dayAt(day)).append({ kind: 'clock' });
      const detail = clockDetail('node-1', -10 * MINUTE_MS);
      if (day === 3)
        scenario.append({ kind: 'admin', action: 'acceptClock', subject: 'id', detail });
    }
    const directory = await temporaryFolder();
    await writeJournal(directory, scenario.log);
    return { ...recordingOf(scenario.log, [directory]), checkpoint: vi.fn<() => undefined>() };
  }

  it('a question about one hour reads the nearby and the newest days, and lists the files once', async () => {
    const whole = await twentyDays();
    const recording = await withTimes(whole, { range: hourOf(10) });
    expect(whole.checkpoint.mock.calls.length).toBeLessThanOrEqual(10);
    expect((await journalOf(recording, hourOf(10).to)).files).toBe(recording.journal?.files);
  });

  it.for([false, true])(
    'finds the offset of a range; only the log is read: %s',
    async (readsOnlyLog) => {
      const { clock } = await withTimes(await twentyDays(), { range: hourOf(3), readsOnlyLog });
      expect(clock.wallTimeOf(dayAt(3) + HOUR_MS)).toBeLessThan(dayAt(3) + 51 * MINUTE_MS);
    },
  );

  it('a plot lists only the newest files', async () => {
    const whole = await twentyDays();
    const recording = await withTimes(whole, { range: hourOf(19), readsOnlyLog: true });
    expect(whole.checkpoint.mock.calls.length).toBeLessThanOrEqual(4);
    expect(recording.journal).toBeUndefined();
  });
});

describe('the believed clock', () => {
  const AT = Date.parse('2026-01-06T00:00:00Z');
  const clockOf = (...events: Parameters<typeof correctionsOf>[0]) =>
    new BelievedClock(correctionsOf(events));
  const setBack = { at: AT, offsetMs: -9 * HOUR_MS };

  it('converts each log time there and back, also after the offset has faded', () => {
    const clock = clockOf(setBack);
    for (let at = AT; at < AT + 40 * DAY_MS; at += 7_654_321)
      expect(clock.logTimeOf(clock.wallTimeOf(at))).toBe(at);
    expect(clock.wallTimeOf(AT + 38 * DAY_MS)).toBe(AT + 38 * DAY_MS);
  });

  it('applies a correction from the start with the wrong clock, whose gap has not passed', () => {
    const start = { at: AT - 5_000, previousAt: AT - 9 * HOUR_MS - MINUTE_MS };
    const gap = { at: start.at, quietMs: start.at - start.previousAt };
    expect(clockOf(start, setBack).inWallTime(gap)).toEqual({
      at: start.at - 9 * HOUR_MS,
      quietMs: 55_000,
    });
  });

  it('keeps all other times if the clock was years behind for a minute', () => {
    const clock = clockOf(
      { at: AT, previousAt: AT - 1 },
      { at: AT + 100, offsetMs: -2_000 * DAY_MS },
      { at: AT + MINUTE_MS, offsetMs: 0 },
    );
    for (const at of [AT - HOUR_MS, AT + HOUR_MS])
      expect([clock.wallTimeOf(at), clock.logTimeOf(at)]).toEqual([at, at]);
  });

  it.for([0, AT - 5 * DAY_MS])(
    'keeps the times since a start after the time %d, if a later start with a slow clock is undone',
    (previousAt) => {
      const pagedAt = AT + HOUR_MS;
      const slowAt = AT + 2 * HOUR_MS;
      const clock = clockOf(
        { at: AT, previousAt },
        { at: slowAt, previousAt: slowAt - 1 },
        { at: slowAt + 100, offsetMs: -5 * HOUR_MS },
        { at: slowAt + MINUTE_MS, previousAt: slowAt + 100 },
        { at: slowAt + MINUTE_MS + 100, offsetMs: 0 },
      );
      expect([clock.wallTimeOf(pagedAt), clock.logTimeOf(pagedAt)]).toEqual([pagedAt, pagedAt]);
    },
  );

  it('corrects both starts if the clock is ahead at two starts within a day', () => {
    const againAt = AT + 3 * HOUR_MS;
    const clock = clockOf(
      { at: AT - HOUR_MS, previousAt: AT - 10 * HOUR_MS - MINUTE_MS },
      setBack,
      { at: againAt, previousAt: againAt - MINUTE_MS },
      { at: againAt + 100, offsetMs: 0 },
      { at: againAt + 5_000, offsetMs: -9 * HOUR_MS },
    );
    for (const at of [AT - MINUTE_MS, AT + MINUTE_MS, againAt + MINUTE_MS])
      expect(Math.abs(clock.wallTimeOf(at) - (at - 9 * HOUR_MS))).toBeLessThan(1_000);
  });

  it('reads a time at which the node was down as the moment of its next start', () => {
    const start = { at: AT + 1, previousAt: AT };
    const first = { at: AT - 5_000, previousAt: 0 };
    const clock = clockOf(first, setBack, start, { at: AT + 100, offsetMs: -8 * HOUR_MS });
    expect(clock.logTimeOf(AT - 8.5 * HOUR_MS)).toBe(start.at);
  });

  it('converts nothing after SIGUSR2 for a clock that was right, or was set forward', () => {
    const records = [-3, HOUR_MS].map((ms) =>
      clockRecordOf({ at: AT, action: 'acceptClock', detail: clockDetail('n1', ms) })!,
    );
    expect(clockOf(...records).isLogTime).toBe(true);
  });

  it('leaves the labels and annotations of users as they are', () => {
    const texts = { since: new Date(AT).toISOString() };
    const answer = { labels: texts, annotations: texts };
    expect(clockOf(setBack).inWallTime(answer)).toEqual(answer);
  });
});
