/** `tocsin explain` of a series that raised no alert, and what `explain` folds. */

import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { collectStories, explain } from '../../../src/io/replay/story/explain.ts';
import { SEARCH_LIMITS } from '../../../src/io/replay/story/series/scan.ts';
import { storiesSchema } from '../../../src/io/service/api/stories.ts';
import { explain as explainState } from '../../../src/io/service/queries/explain/explain.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { evaluationAt, instancesOf } from '../../../src/projections/views/conditions/views.ts';
import { matchers } from '../../support/scenario-config.ts';
import type { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';
import { ask, configOf, recorded, scenarioWith } from './incident.ts';
import { ALL, recordingOf, writeJournal } from './journal/journals.ts';

const DISK = 'servers.db3.disk';
const FULL = { name: 'DiskFull', series: 'servers.*.disk' };

function fileWith(...checks: object[]): string {
  const receivers = [{ name: 'ops', webhook_configs: [{ url: 'http://127.0.0.1:1/' }] }];
  const heartbeats = [{ name: 'backup', interval: '1d', grace: '1h' }];
  return JSON.stringify({ route: { receiver: 'ops' }, receivers, heartbeats, checks });
}

/** Sends one value a minute. */
function send(scenario: Scenario, values: readonly number[], series = DISK): Scenario {
  for (const value of values) scenario.wait('1m').reading(series, value);
  return scenario;
}

const watched = (check: object, values: readonly number[]) =>
  send(scenarioWith(fileWith({ ...FULL, ...check })), values);

function reload(scenario: Scenario, ...checks: object[]): Scenario {
  const source = fileWith(...checks);
  const file = { origin: 'tocsin.yml', source, externalUrl: null, config: configOf(source) };
  return scenario.wait('10s').append({ kind: 'config', ...file });
}

const time = (clock: string): string => `2026-01-05T00:${clock}Z`;

async function journaled(
  scenario: Scenario,
  snapshotsAt: number[] = [],
  cutBefore: number | null = null,
) {
  const folder = await recorded(scenario, snapshotsAt, cutBefore);
  await writeJournal(folder, scenario.log);
  return folder;
}

/** Returns the lines after the error, with short times. */
async function toldIn(folder: string, ...flags: string[]): Promise<string> {
  const { code, talk } = await ask(explainCommand, folder, ...flags);
  expect([code, talk]).toEqual([1, expect.stringMatching(/^error: no alert /)]);
  return talk.replace(/.*\n/, '').replaceAll(/2026-01-05T00:|\.000Z/g, '');
}

const told = async (scenario: Scenario, ...flags: string[]) =>
  toldIn(await journaled(scenario), ...flags);

async function seriesIn(folder: string, ...flags: string[]) {
  const { text } = await ask(explainCommand, folder, ...flags, '-o', 'json');
  return storiesSchema.parse(JSON.parse(text)).series;
}

describe('the three causes of a missing page', () => {
  const site = send(watched({ above: 95 }, [80, 94, 90]), [99], 'servers.db1.disk_pct');
  const NAMES = [DISK, 'servers.db1.disk_pct', 'servers.db4.disk'];

  it('get three answers, with a journal and without, and with --why-not', async () => {
    const folder = await journaled(site);
    const answers = [] as string[];
    for (const name of NAMES) answers.push(await toldIn(folder, name));
    expect(answers.join('\n')).toBe(`\
3 readings of the series servers.db3.disk arrived, from 01:00 to 03:00: lowest 80, highest 94, last 90
The check DiskFull (above 95) matches the series
  The highest reading was 94 at 02:00: 1 short of the threshold
To list the readings, an admin can run: tocsin log --series servers.db3.disk

1 reading of the series servers.db1.disk_pct arrived, at 04:00: 99
No check matched the series in this range
Similar patterns of checks: servers.*.disk (DiskFull)
To list the readings, an admin can run: tocsin log --series servers.db1.disk_pct

No reading of the series servers.db4.disk arrived in this range
Tocsin did not know the series at the end of the range: it has never arrived, or was forgotten, which happens after series_expiry without a reading
The check DiskFull (above 95) matches the series
Similar series that have arrived: servers.db3.disk
If the series is being sent, search the output of each node for "readings dropped", which gives the reason
`);
    const plain = await recorded(site);
    for (const [i, name] of NAMES.entries())
      expect(await toldIn(plain, name, '--why-not', 'ops')).toBe(answers[i]);
  });

  it('are in the JSON', async () => {
    const folder = await journaled(site);
    const nearest = { value: 94, at: time('02:00.000'), distance: 1 };
    expect(await seriesIn(folder, DISK)).toMatchObject({
      hasArrived: true,
      readings: { count: 3, min: 80, max: 94, last: 90 },
      checks: [{ name: 'DiskFull', from: null, to: null, nearest }],
    });
    expect(await seriesIn(folder, 'servers.db4.disk')).toMatchObject({ hasArrived: false });
  });

  it.each([
    [`alertname=${DISK}`, /have arrived\nThe check DiskFull \(above 95\) matches/],
    ['series=servers.db1.disk_pct', /have arrived\nNo check matches the series\nSimilar patterns/],
    ['alertname=servers.db4.disk', /^Tocsin does not know the series .*\nThe check DiskFull/],
  ])('are told apart by the present state too: %s', (matcher, hint) => {
    const at = { state: site.state, now: site.now, localTimeIn };
    const answer = runToCompletion(explainState(at, { matchers: matchers(matcher) }, 'data'));
    expect(answer.hint).toMatch(hint);
  });
});

describe('how near a series came', () => {
  const AVERAGE = { above: 95, value: 'avg(series, 3m)' };

  it.each<readonly [object, number[], string]>([
    [
      { below: 5 },
      [80, 5.5, 90],
      'The lowest reading was 5.5 at 02:00: 0.5 short of the threshold',
    ],
    [{ outside: [5, 95] }, [80, 6, 90], 'The nearest reading was 6 at 02:00: 1 short'],
    [
      { above: 95, for: '5m' },
      [95],
      'for 5m) matches the series\n  The highest reading was 95 at 01:00: exactly',
    ],
    [{ above: { warning: 85, critical: 95 } }, [84], '1 short of the threshold of warning'],
    [
      AVERAGE,
      [80, 80, 81, 99, 99, 80],
      'The highest value of avg(series, 3m) was 93 at 05:00: 2 short',
    ],
    [{ missing: '5m' }, [1, 1], 'The longest time without a reading was 1m'],
    [{ missing: '5m' }, [], 'as missing only after a first reading'],
    [{ when: 'max(series, 2m) > 95' }, [80, 90, 85], 'never true; max(series, 2m) was 80 to 90'],
    [
      { above: 95, when: 'min(series, 3m) > 50' },
      [1, 99],
      'was 1\n  The highest reading was 99 at 02:00: 4 beyond',
    ],
    [
      { above: 95, when: 'min(series, 2m) > 50' },
      [1, 99, 1, 60, 70],
      'while "when" was true was 70',
    ],
    [
      { above: 95, exclude: ['servers.db3.*'] },
      [99],
      'excludes the series servers.db3.disk by the pattern servers.db3.*',
    ],
  ])('to the check %j with the readings %j', async (check, values, text) => {
    expect(await told(watched(check, values), DISK)).toContain(text);
  });

  it('counts the readings before the range that a window still had', async () => {
    const text = await told(watched(AVERAGE, [80, 80, 79, 99, 70]), DISK, '--from', time('03:30'));
    expect(text).toMatch(/^2 readings .* was 86 at 04:00: 9 short/s);
  });

  it('sees each point of a poll, except the newest, which the next poll may replace', async () => {
    const points = [10, 10, 40, 10, 10, 10, 90].map(
      (value, i) => [DISK, value, `${i + 1}:00`] as const,
    );
    const scenario = watched(AVERAGE, []).at('7:00').points(points, { replaces: true });
    expect(await told(scenario, DISK)).toContain('avg(series, 3m) was 20 at');
  });

  it('is the highest value that the node has computed, also across outages', async () => {
    const step = fc.record({
      value: fc.nat(90),
      waitS: fc.integer({ min: 5, max: 90 }),
      isDown: fc.nat(9),
    });
    const steps = fc.array(step, { minLength: 6, maxLength: 25 });
    const windows = fc.constantFrom('avg', 'min', 'median');
    const property = fc.property(steps, windows, async (all, window) => {
      const scenario = watched({ above: 95, value: `${window}(series, 3m)` }, []);
      const seen = all.map(({ isDown, value, waitS }) => {
        if (isDown === 0) scenario.dies().wait('4m').restarts();
        const { now: at, state } = scenario.wait(`${waitS}s`).reading(DISK, value);
        const view = [...instancesOf(state)].find(Boolean)!;
        return {
          at,
          ...runToCompletion(evaluationAt(state, view, at)).resultOf(view.compiled.formula),
        };
      });
      const { stories } = await explain(recordingOf(scenario.log), {
        query: { kind: 'matchers', matchers: matchers(`series=${DISK}`) },
        range: ALL,
        text: DISK,
        whyNot: null,
        onProgress: () => undefined,
      });
      const values = seen.map(({ value }) => value).filter(Number.isFinite);
      expect(stories.series?.checks[0]?.nearest?.value ?? -Infinity).toBeCloseTo(
        Math.max(...values),
      );
    });
    await fc.assert(property, { numRuns: thorough(300, 15), endOnFailure: true });
  });

  it('takes the other inputs of its own host, and says how to ask for the alert', async () => {
    const series = { bad: 'web.<host>.bad', all: 'web.<host>.all' };
    const scenario = scenarioWith(
      fileWith({ name: 'Errors', series, value: 'bad / all', above: 0.5 }),
    );
    for (const bad of [1, 2, 4, 3])
      scenario
        .wait('1m')
        .readings({ 'web.a.bad': bad, 'web.a.all': 10, 'web.b.bad': 9, 'web.b.all': 10 });
    expect(await told(scenario.wait('3m'), 'web.a.bad')).toMatch(
      /bad \/ all was 0.4 at 03:00: 0.1 short.*\n.* tocsin explain 'alertname="Errors",host="a"'/,
    );
  });

  it('compares each reading with the check of its time', async () => {
    const scenario = send(scenarioWith(fileWith()), [99]);
    send(reload(scenario, { ...FULL, above: 100 }), [97]);
    send(reload(scenario, { ...FULL, above: 95 }), [90]);
    expect(await told(send(reload(scenario), [98]), DISK)).toContain(`highest 99, last 98
The check DiskFull (above 100) matched the series from 01:10 until 02:20
  The highest reading was 97 at 02:10: 3 short of the threshold
The check DiskFull (above 95) matched the series from 02:20 until 03:30
  The highest reading was 90 at 03:20: 5 short of the threshold
`);
  });
});

describe('a series', () => {
  it('may have its tags in any order, whether it fired or not', async () => {
    const scenario = scenarioWith(fileWith({ name: 'Cpu', series: 'cpu;dc=*;host=*', above: 9 }));
    const folder = await journaled(
      send(send(scenario, [2], 'cpu;dc=x;host=a'), [10], 'cpu;dc=x;host=b'),
    );
    expect(await toldIn(folder, 'cpu;host=a;dc=x')).toContain('was 2 at 01:00: 7 short');
    expect((await ask(explainCommand, folder, 'cpu;host=b;dc=x')).text).toContain('still fires');
  });

  it.each([
    [
      [DISK, '--from', time('02:30')],
      /^No reading .* arrived in this range\n.* has arrived earlier/,
    ],
    [
      ['a.b', '--to', time('02:30')],
      /^No reading .* arrived in this range\n.* arrived after this range/,
    ],
    [['servers.db3.dsik'], /Similar series that have arrived: servers.db3.disk/],
    [['db3'], /readings of servers.db3.disk arrived|servers.db3.disk.* arrived/i],
    [['db'], /These series contain the word: servers.db3.disk/],
    [['db4'], /If db4 is a host: no series that Tocsin knows has that word/],
    [['DiskFul'], /did you mean DiskFull\?/],
    [['backup.duration_ms'], /is not known.*\nTocsin computes this series itself/],
  ])('that is asked for as %j is not called unwatched', async (flags, text) => {
    expect(await told(send(watched({ above: 95 }, [1, 2]), [1, 1], 'a.b'), ...flags)).toMatch(text);
  });

  /** The only reading of the disk is followed by many segments with another series. */
  function aged(): Scenario {
    const scenario = watched({ above: 95 }, [94]);
    for (let i = 0; i < 300; i++) scenario.wait('10s').reading('a.b', i);
    return scenario;
  }

  it('is not known to have been silent where the log is deleted', async () => {
    const folder = await journaled(aged(), [280], 280);
    const old = await toldIn(folder, DISK, '--to', time('05:00'));
    expect(old).toMatch(
      /is not known.*\nThe log does not have the readings of this range\nThe check/,
    );
    expect(await toldIn(folder, DISK)).toMatch(
      /is not known.*\nThe log does not have the readings before/,
    );
    expect(await seriesIn(folder, DISK)).toMatchObject({ hasArrived: null });
  });

  it('is searched only in the newest part of a large log, unless --full is given', async () => {
    const { bytes } = SEARCH_LIMITS;
    onTestFinished(() => void (SEARCH_LIMITS.bytes = bytes));
    SEARCH_LIMITS.bytes = 8_000;
    const folder = await journaled(aged(), [], 1);
    expect(await toldIn(folder, DISK)).toMatch(/is not known.*\nOnly the readings since .* --full/);
    expect(await toldIn(folder, DISK, '--full')).toContain('was 94 at 01:00');
    expect(await toldIn(folder, DISK, '--to', time('05:00'))).toContain('was 94 at 01:00');
  });
});

describe('explain folds the end of the range', () => {
  const isFolded = async (scenario: Scenario, ...flags: string[]): Promise<boolean> => {
    const { code, talk } = await ask(
      explainCommand,
      await journaled(scenario),
      ...flags,
      '--verbose',
    );
    expect(code).toBe(0);
    return talk.includes('replayed');
  };

  it.each<readonly [string, object, number[], boolean]>([
    ['has resolved', {}, [99, 99, 99, 1], false],
    ['has recovered before it fired', {}, [99, 1], false],
    ['has resolved under a window', { value: 'max(series, 1m)' }, [99, 99, 99, 1, 1], false],
    ['fires', {}, [99, 99, 99], true],
    ['is pending again', {}, [99, 99, 99, 1, 99], true],
    [
      'has recovered under a window, whose last value is shown',
      { value: 'max(series, 1m)' },
      [99, 1],
      true,
    ],
  ])('for an alert that %s (%j, %j): %s', async (_, check, values, folds) => {
    expect(await isFolded(watched({ above: 95, for: '90s', ...check }, values), DISK)).toBe(folds);
  });

  it('not for words that are no name, before they have been searched for', async () => {
    const scenario = watched({ above: 95 }, Array<number>(50).fill(1));
    const recording = recordingOf(scenario.log, [await journaled(scenario)]);
    const read = vi.spyOn(recording, 'read');
    const query = { kind: 'matchers', matchers: matchers('alertname=db3') } as const;
    const options = { query, text: 'db3', range: ALL, whyNot: null, onProgress: () => undefined };
    const collected = await collectStories(recording, options);
    const before = read.mock.calls.length;
    const { reader } = await collected.finish();
    expect([collected.isFound, reader.replays.length]).toEqual([false, 1]);
    expect(read.mock.calls.length).toBeGreaterThan(before);
  });
});

it('keeps the exit code 2 for words that are no valid matchers, and still explains the series', async () => {
  const name = 'servers./var.disk';
  const folder = await recorded(send(watched({ above: 95 }, []), [80], name));

  const series = await ask(explainCommand, folder, name);
  const slip = await ask(explainCommand, folder, 'host~web.example.com');

  expect([series.code, slip.code]).toEqual([2, 2]);
  expect(series.talk).toMatch(/^error: no alert has this name\n[^]*15 short of the threshold/);
  expect(slip.talk).toMatch(/^error: .* in a matcher .*\nNo reading of the series/);
});

it('does not know the readings of a range after the log, even if a window reaches back into the log', async () => {
  const folder = await recorded(watched({ value: 'avg(series, 10m)', above: 95 }, [1, 2]));

  const { code, talk } = await ask(explainCommand, folder, DISK, '--from', time('05:00'));

  expect([code, talk]).toEqual([3, expect.stringContaining('not known whether one arrived')]);
});
