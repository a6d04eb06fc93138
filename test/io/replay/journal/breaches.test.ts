/** Breaches that never fired: a flood only counts them, retention drops them, and an alert that fires keeps its start. */

import { rm, writeFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { timeline as timelineAnswer } from '../../../../src/io/daemon/app/history/event-queries.ts';
import type { QueryContext } from '../../../../src/io/daemon/app/history/past.ts';
import { rewrite } from '../../../../src/io/daemon/app/journal/folder.ts';
import { rebuild } from '../../../../src/io/daemon/app/journal/rebuild.ts';
import { BURST } from '../../../../src/io/replay/journal/breach-allowance.ts';
import { encodeChunk } from '../../../../src/io/replay/journal/chunks.ts';
import { closedForm, listJournal, loadChunks } from '../../../../src/io/replay/journal/files.ts';
import { verifyJournal } from '../../../../src/io/replay/verify/journal.ts';
import { journalEvents, journalText } from '../../../support/journal-files.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import { record, temporaryFolder } from '../../cli/recording.ts';
import { scenarioWith, FILE } from '../incident.ts';
import {
  ALL,
  dropUnfired,
  recordingOf,
  reportIn,
  storiesIn,
  timelineIn,
  writeJournal,
} from './journals.ts';

const CHECKS = {
  plain: "{name: HighCpu, series: 'servers.*.cpu', above: 90, for: 1m}",
  expression: "{name: HighCpu, series: 'servers.*.cpu', value: series * 1, above: 90, for: 1m}",
};
/** With this allowance of a day, an hour has room for 25 breaches. */
const SMALL = { dayBytesMax: 60_000 };
const REAL = 'servers.real.cpu';
const OF_REAL = { kind: 'matchers', matchers: [{ name: 'series', op: '=', value: REAL }] } as const;

function scenarioOf(check: string = CHECKS.plain): Scenario {
  return scenarioWith(FILE.replace(/\{name: HighCpu.*/, check));
}

function all(count: number, value: number, prefix = 's'): (readonly [string, number])[] {
  return Array.from({ length: count }, (_, i) => [`servers.${prefix}${i}.cpu`, value]);
}

/** Lets 40 series spike three times. After the first spike, one further series begins a breach that fires. */
function hovering(check?: string): {
  readonly scenario: Scenario;
  readonly realBeganIndex: number;
} {
  const scenario = scenarioOf(check);
  const spike = (): Scenario =>
    scenario.points(all(40, 95)).wait('5s').points(all(40, 20)).wait('5s');
  const realBeganIndex = spike().reading(REAL, 97).log.length;
  spike();
  spike().wait('3m').reading(REAL, 20).wait('2m');
  return { scenario, realBeganIndex };
}

async function journalOf(scenario: Scenario, writing: Parameters<typeof writeJournal>[2] = SMALL) {
  const directory = await temporaryFolder();
  await writeJournal(directory, scenario.log, writing);
  return { directory, recorded: recordingOf(scenario.log, [directory]) };
}

const seriesOf = (events: readonly Record<string, string>[], what: string): readonly string[] =>
  events.filter((event) => event['what'] === what).map((event) => event['series']!);

describe.each(Object.entries(CHECKS))('beyond the allowance, for the %s check', (_, check) => {
  const { scenario, realBeganIndex } = hovering(check);
  const replayed = recordingOf(scenario.log);

  it('each recorded breach has its end, and the other breaches are counted', async () => {
    const { recorded } = await journalOf(scenario);
    const timeline = await timelineIn(recorded);

    expect(seriesOf(timeline, 'recovered')).toHaveLength(25);
    expect(seriesOf(timeline, 'breach')).toEqual([...seriesOf(timeline, 'recovered'), REAL]);
    expect((await storiesIn(recorded)).breachesLeftOut).toBe(3 * 40 - 25);
    expect(await verifyJournal(recorded, true)).toMatchObject({ differences: [] });
  });

  it('the alert that fires has the history that a replay gives, also across a restart and in a later range', async () => {
    const { directory, recorded } = await journalOf(scenario, { ...SMALL, to: realBeganIndex + 1 });
    await writeJournal(directory, scenario.log, { ...SMALL, from: realBeganIndex + 2 });
    const linesIn = async (...args: Parameters<typeof storiesIn>) =>
      (await storiesIn(...args)).stories[0]?.lines.map(({ at, latency, text, what }) => ({
        at,
        latency,
        text,
        what,
      }));
    const later = { from: { kind: 'index', index: realBeganIndex + 1 }, to: null } as const;

    const lines = await linesIn(recorded, ALL, OF_REAL);

    expect(lines).toEqual(await linesIn(replayed, ALL, OF_REAL));
    expect(lines?.[0]).toMatchObject({ what: 'breach', text: '97 is above 90' });
    expect((await linesIn(recorded, later, OF_REAL))?.[0]).toEqual(lines?.[0]);
  });

  it('History has the start of the breach that fired, once', async () => {
    const startsIn = async (recording: typeof replayed) =>
      (await timelineIn(recording))
        .filter((event) => event['what'] === 'breach' && event['series'] === REAL)
        .map(({ index: _index, ...event }) => event);

    expect(await startsIn((await journalOf(scenario)).recorded)).toEqual(await startsIn(replayed));
    expect(await startsIn(replayed)).toHaveLength(1);
  });

  it('retention drops the recorded breaches that never fired, with their labels and rows', async () => {
    const { directory, recorded } = await journalOf(scenario, {});
    await dropUnfired(directory);

    const isOfSpike = (event: Record<string, string>) => /\.s\d/.test(event['series'] ?? '');
    const kept = (await timelineIn(replayed)).filter((event) => !isOfSpike(event));
    expect(await timelineIn(recorded)).toEqual(kept);
    expect(await journalText(directory)).not.toMatch(/servers\.s\d/);
    expect(await storiesIn(recorded, ALL, OF_REAL)).toEqual({
      ...(await storiesIn(replayed, ALL, OF_REAL)),
      breachesLeftOut: 3 * 40,
    });
    expect(await verifyJournal(recorded, true)).toMatchObject({ differences: [] });
  });
});

it('a flood records only a burst of breaches, however large the allowance is', async () => {
  const count = BURST.breaches + 7;
  const scenario = scenarioOf().points(all(count, 95)).wait('1s').points(all(count, 20));

  const timeline = await timelineIn((await journalOf(scenario, {})).recorded);

  expect(seriesOf(timeline, 'breach')).toHaveLength(BURST.breaches);
  expect(seriesOf(timeline, 'recovered')).toEqual(seriesOf(timeline, 'breach'));
});

it('breaches that begin and end within one entry are recorded or left out in pairs', async () => {
  const spikes = Array.from({ length: 60 }, (_, i) => ['servers.a.cpu', i % 2 ? 20 : 95] as const);

  const timeline = await timelineIn((await journalOf(scenarioOf().points(spikes))).recorded);

  expect(seriesOf(timeline, 'breach')).toHaveLength(25);
  expect(seriesOf(timeline, 'recovered')).toHaveLength(25);
});

it('a deferred alert keeps the start of its breach, and its end', async () => {
  const scenario = scenarioOf();
  scenario.config(scenario.state.config!.command.config, { maxAlerts: 1 });
  scenario.points(all(30, 95)).wait('5s').points(all(30, 20));
  scenario
    .points(all(3, 95, 'late'))
    .wait('2m')
    .points(all(3, 20, 'late'))
    .wait('1m');
  const { recorded } = await journalOf(scenario);

  const { deferred } = await reportIn(recorded);

  expect(deferred).toHaveLength(2);
  expect(deferred).toEqual((await reportIn(recordingOf(scenario.log))).deferred);
  expect(seriesOf(await timelineIn(recorded), 'breach')).toHaveLength(25 + 3);
});

it('a breach that reaches into the next file keeps both its events when retention drops the others', async () => {
  const scenario = scenarioOf().points(all(3, 95)).wait('5s').points(all(2, 20));
  const { directory, recorded } = await journalOf(scenario, {});
  const from = scenario.log.length + 1;
  // The entry that ends the old breach of the series also begins a new breach.
  scenario
    .wait('5s')
    .points([...all(3, 20), ...all(3, 95)])
    .wait('5s')
    .points(all(3, 20))
    .wait('5s');
  await writeJournal(directory, scenario.log, { from });

  await dropUnfired(directory);

  const timeline = await timelineIn(recorded);
  expect(seriesOf(timeline, 'breach')).toEqual(['servers.s2.cpu']);
  expect(seriesOf(timeline, 'recovered')).toEqual(['servers.s2.cpu']);
  expect(await journalText(directory)).toMatch(/\["\w{16}",null\]/);
});

it('hovering series do not make their day thin, also after a restart', async () => {
  // Long random names make each breach much larger than the usual breach.
  const scenario = scenarioOf();
  const names = (hour: number) =>
    Array.from(
      { length: 25 },
      () => `servers.${hour}-${Array.from({ length: 4 }, () => crypto.randomUUID()).join('')}.cpu`,
    );
  for (let hour = 0; hour < 8; hour++) {
    const own = names(hour);
    for (const value of [95, 20]) scenario.points(own.map((name) => [name, value])).wait('5s');
    scenario.wait('1h');
  }
  const { directory } = await journalOf(scenario);
  const from = scenario.log.length + 1;
  await writeJournal(directory, scenario.reading(REAL, 97).wait('3m').log, { ...SMALL, from });

  const { files } = await listJournal([directory]);
  expect(files[0]?.bytes).toBeGreaterThan(SMALL.dayBytesMax);
  expect(files.map(({ detail }) => detail)).toEqual(['full', 'full']);
});

describe('in a data directory', () => {
  const { scenario, realBeganIndex } = hovering();

  async function site(last = scenario.log.length) {
    const directory = await temporaryFolder();
    const batches = scenario.log.slice(0, last);
    const log = await record(directory, { batches, snapshotsAt: [last], segmentBytesMax: 100 });
    const order = { ...SMALL, dataDirectory: directory, clusterId: 'cluster' };
    await rebuild({ ...order, from: 1, fromAt: 0, to: last }, () => undefined);
    const [file] = (await listJournal([directory])).files;
    const run = (tool: string, ...args: readonly string[]) => inProcess(tool, directory, ...args);
    return { directory, file: file!, log, run };
  }

  it('a rebuild records what the live recording does', async () => {
    const live = await journalOf(scenario);
    expect(await journalEvents((await site()).directory)).toEqual(
      await journalEvents(live.directory),
    );
  });

  it('the tools say how many breaches were left out, and count the range as known', async () => {
    const { run } = await site();
    const sentence = 'the journal has left out about 95 breaches of this range';

    expect(await run('explain', `series="${REAL}"`)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(sentence),
    });
    expect((await run('explain', 'series="servers.s39.cpu"')).stderr).toContain(
      'fired or has a recorded breach',
    );
    expect(await run('report', '-o', 'md')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(sentence),
    });
  });

  it.each([
    ['newest=true', 95],
    ['newest=false', 95],
    ['newest=true&what=firing&alert=HighCpu', undefined],
    ['newest=false&without=breach&alert=HighCpu', undefined],
  ])(
    'the timeline with %s has no unknown part, and breachesLeftOut is %s',
    async (query, count) => {
      const { recorded } = await journalOf(scenario);
      const asked = { onProgress: (): void => undefined } as QueryContext;

      const answer = await timelineAnswer(recorded, {
        asked,
        query: new URLSearchParams(query),
        range: ALL,
      });

      const lastLine = (await answer.text()).trim().split('\n').at(-1) ?? '';
      const end = JSON.parse(lastLine) as Record<string, unknown>;
      expect([end['unknown'], end['breachesLeftOut']]).toEqual([[], count]);
    },
  );

  it('explain finds a left-out breach that is still pending', async () => {
    const { run } = await site(realBeganIndex + 1);

    expect(await run('explain', `series="${REAL}"`, '--full')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('97 is above 90'),
    });
  });

  it('the thinnest file still has the incident, with the start of its breach', async () => {
    const { file, log, run } = await site();
    await rewrite(file, 'pages');
    expect(await run('verify')).toMatchObject({ code: 0 });
    await log.prune(scenario.log.length);

    expect(JSON.parse((await run('incidents', '-o', 'json')).stdout).incidents).toMatchObject([
      { labels: { series: REAL }, ending: 'resolved' },
    ]);
    expect((await run('explain', `series="${REAL}"`)).stdout).toContain('97 is above 90');
  });

  it('verify finds breaches that are missing without being counted', async () => {
    const { file, run } = await site();
    expect(await run('verify')).toMatchObject({ code: 0 });
    const chunks = await loadChunks(file, (name) => name !== 'events.breach');
    await rm(file.path);
    const parts = chunks.map(({ reach, sections }) => encodeChunk(reach, sections));
    await writeFile(file.path, closedForm(file, parts).bytes);

    expect(await run('verify')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('the number of breaches'),
    });
  });
});
