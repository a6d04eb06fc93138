/** The history tools give the same answers from segments by series, and say what a damaged block has cost. */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { PreviewQuery } from '../../../src/io/base/ports/preview.ts';
import { configCommand } from '../../../src/io/cli/history/config.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { logCommand } from '../../../src/io/cli/history/log.ts';
import { commandsSchema, readingsSchema } from '../../../src/io/cli/history/replay-documents.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { verifyCommand } from '../../../src/io/cli/history/verify.ts';
import { storeSegment } from '../../../src/io/daemon/app/older-log/segment.ts';
import { Previewer } from '../../../src/io/replay/preview/previewer.ts';
import { readingsOf } from '../../../src/io/replay/readings/readings.ts';
import { RecentReader } from '../../../src/io/replay/readings/recent.ts';
import { identityOf, seriesIn } from '../../../src/io/replay/readings/series-identity.ts';
import {
  limitedTo,
  openRecording,
  type Recording,
} from '../../../src/io/replay/recording/recording.ts';
import { previewQueryOf } from '../../../src/io/service/queries/checks/preview-query.ts';
import { SeriesFile, sourceOf } from '../../../src/log/by-series/file.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { BROTLI } from '../../log/by-series/segments.ts';
import { check, config } from '../../support/scenario-config.ts';
import { put } from '../../support/scenario-definitions.ts';
import { Scenario } from '../../support/scenario.ts';
import { warningsIn } from '../../support/warnings.ts';
import { copiesOf, packBySeries, record, temporaryFolder } from '../cli/recording.ts';
import { ask } from './incident.ts';

const HOSTS = 300;
const MINUTES = 24;
/** In this minute, `servers.h7.cpu` and `servers.h280.cpu` are forgotten. Two new series then get their ids. */
const FORGOTTEN_IN = 12;
const RELOAD_IN = 5;

const scenario = new Scenario({ config: config({ checks: [check({ above: 100 })] }) });
const began = scenario.now;
const snapshotsAt: number[] = [];
for (let minute = 1; minute <= MINUTES; minute++) {
  scenario.at(`${minute}:00`);
  if (minute === FORGOTTEN_IN) scenario.forgets('servers.h7.cpu', 'servers.h280.cpu');
  const nameOf = (host: number): string =>
    `servers.${minute >= FORGOTTEN_IN && [7, 280].includes(host) ? 'new' : 'h'}${host}.cpu`;
  const hosts = Array.from({ length: HOSTS }, (_, i) => (minute % 3 === 0 ? HOSTS - 1 - i : i));
  scenario.readings(Object.fromEntries(hosts.map((it) => [nameOf(it), (it + 13 * minute) % 100])));
  // Each of these entries has a reload, and a reading of the block that `withDamagedBlock` damages. There are two
  // reloads, because the next snapshot would give back the last one.
  for (const above of minute === RELOAD_IN ? [101, 102] : []) {
    const reading = { names: [], ids: Int32Array.of(299), values: Float64Array.of(1) };
    const file = { origin: 'tocsin.yml', source: '', externalUrl: null };
    scenario.append(
      { kind: 'observe', source: 'carbon', ...reading },
      { kind: 'config', ...file, config: config({ checks: [check({ above })] }) },
    );
  }
  if (minute % 4 === 2) scenario.push({ alertname: 'Down', minute: String(minute) });
  if (minute % 5 === 0) snapshotsAt.push(scenario.log.length);
}

const SKETCH = { batches: scenario.log, snapshotsAt, segmentBytesMax: 16_000 };
const plain = copiesOf((folder) => record(folder, SKETCH));
const bySeries = copiesOf(async (folder) => packBySeries(await record(folder, SKETCH)));
const mixed = copiesOf(async (folder) =>
  packBySeries(await record(folder, SKETCH), (sequence) => sequence % 3 !== 0),
);

async function opened(folder: string): Promise<Recording> {
  const result = await openRecording(folder);
  if (!result.ok) throw new Error(result.message);
  onTestFinished(() => result.recording.close());
  return limitedTo(result.recording, scenario.log.length);
}

async function plotOf(recording: Recording, name: string, stepMs = 60_000) {
  const series = await identityOf(recording, name, seriesIn(scenario.state, name), scenario.now);
  const caches = { begins: new Map(), found: new Map() };
  const options = { ...caches, committedIndex: Infinity, onProgress: (): void => undefined };
  return readingsOf(recording, { series, from: began, to: scenario.now, stepMs }, options);
}

async function previewOf(recording: Recording, series: string) {
  const { definition, name } = put(check({ series, above: 60 }));
  if (definition === null) throw new Error('nothing to preview');
  const asked = { others: [], warnings: [], name, definition, from: '-1d', to: undefined };
  const query = runToCompletion(previewQueryOf(scenario.state, asked)) as PreviewQuery;
  const { log, now } = scenario;
  const moment = { appliedIndex: log.length, now, offsetMs: 0, listenedAt: now };
  const result = await new Previewer().preview(recording, query, { ...moment, elapsedMs: () => 0 });
  if (!result.ok) throw new Error(result.message);
  return result.preview;
}

async function logOf(folder: string, series: string, ...flags: readonly string[]) {
  const { code, talk, text } = await ask(
    logCommand,
    folder,
    '--series',
    series,
    ...flags,
    '-o',
    'json',
  );
  return { code, talk, ...readingsSchema.parse(JSON.parse(text)) };
}

describe.for([
  ['all closed segments', bySeries],
  ['some segments', mixed],
] as const)('with %s by series', ([, packed]) => {
  it.for([
    ['servers.h5.cpu'],
    ['servers.*7.cpu'],
    ['servers.new280.cpu', '--from', '2026-01-05T00:06:30Z', '--to', '2026-01-05T00:17:00Z'],
    ['servers.h{1,2,290}.cpu', '--from', '9', '--to', '21'],
    ['servers.h290.cpu', '--from', '12', '--to', '31'],
  ])('log --series %s prints the same', async ([series = '', ...flags]) => {
    const expected = await logOf(await plain(), series, ...flags);

    expect(expected.readings.length).toBeGreaterThan(4);
    expect(await logOf(await packed(), series, ...flags)).toEqual(expected);
  });

  it('explain says the same about a series without an alert', async () => {
    const expected = await ask(explainCommand, await plain(), 'servers.h5.cpu');

    expect(expected.talk).toContain(`${MINUTES} readings`);
    expect((await ask(explainCommand, await packed(), 'servers.h5.cpu')).talk).toBe(expected.talk);
  });

  it('plots, recent readings and previews are the same', async () => {
    const present = { appliedIndex: scenario.log.length, now: scenario.now };
    const series = [{ name: 'servers.h5.cpu', id: 5, generation: 0 }];
    const answersOf = async (recording: Recording) => ({
      plots: [
        await plotOf(recording, 'servers.h5.cpu'),
        await plotOf(recording, 'servers.h290.cpu', 30_000),
        await plotOf(recording, 'servers.new7.cpu'),
      ],
      recent: await new RecentReader().read(recording, { series }, present, () => undefined),
      previews: [
        await previewOf(recording, 'servers.h2?.cpu'),
        await previewOf(recording, 'servers.*7.cpu'),
      ],
    });

    const expected = await answersOf(await opened(await plain()));

    expect(expected.plots[0]?.at).toHaveLength(MINUTES);
    expect(expected.previews.map(({ alerts }) => alerts.length > 9)).toEqual([true, true]);
    expect(await answersOf(await opened(await packed()))).toEqual(expected);
  });
});

/** Damages the block with the ids 256 to 299 in the second segment. Returns the folder, and the segment's range. */
async function withDamagedBlock() {
  const folder = await bySeries();
  const [from = 0, next = 0] = (await opened(folder)).segments.slice(1);
  const file = path.join(folder, 'log', `0000000002-${String(from).padStart(16, '0')}.logz`);
  const bytes = new Uint8Array(await readFile(file));
  const at = Number((await SeriesFile.open(sourceOf(bytes), BROTLI))?.blocksAt[1]);
  await writeFile(file, bytes.with(at + 9, Number(bytes[at + 9]) ^ 1));
  const what = `a block of readings is damaged, so entries ${from} to ${next - 1} lack the readings of the series with the ids 256 to 299`;
  return { folder, what, damage: `${file} at byte ${at}: ${what}` };
}

describe('a damaged block', () => {
  it('is named once by verify and by a replay, and no entry counts as missing', async () => {
    const { damage, folder } = await withDamagedBlock();

    const verified = await ask(verifyCommand, folder);
    const replayed = await ask(replayCommand, folder, '--prove');

    for (const { code, talk, text } of [verified, replayed]) {
      expect(code).toBe(5);
      expect(`${text}${talk}`.split(damage)).toHaveLength(2);
    }
    expect(verified.text + verified.talk).not.toContain('missing');
  });

  it('does not disturb a query about a series of another block', async () => {
    const { folder } = await withDamagedBlock();
    const intact = await plain();
    const recording = await opened(folder);
    const original = await opened(intact);

    expect(await logOf(folder, 'servers.h5.cpu')).toEqual(await logOf(intact, 'servers.h5.cpu'));
    expect(await plotOf(recording, 'servers.h5.cpu')).toEqual(
      await plotOf(original, 'servers.h5.cpu'),
    );
    expect(await previewOf(recording, 'servers.h5.cpu')).toEqual(
      await previewOf(original, 'servers.h5.cpu'),
    );
  });

  it('costs its series their readings in that segment, and each tool says so', async () => {
    const { damage, folder, what } = await withDamagedBlock();
    const all = await logOf(await plain(), 'servers.h{5,290}.cpu');

    const found = await logOf(folder, 'servers.h{5,290}.cpu');
    const plot = await plotOf(await opened(folder), 'servers.h290.cpu');
    const preview = await previewOf(await opened(folder), 'servers.h290.cpu');

    const lost = all.readings.filter(
      (each) => !found.readings.some((it) => it.index === each.index && it.series === each.series),
    );
    expect(lost.map(({ series }) => series)).toEqual(Array(3).fill('servers.h290.cpu'));
    expect(found.readings).toEqual(all.readings.filter((each) => !lost.includes(each)));
    expect(found.code).toBe(5);
    expect(found.talk).toContain(damage);
    expect(plot.at).toHaveLength(MINUTES - lost.length);
    expect(plot.damages).toEqual([expect.stringContaining(what)]);
    expect((await ask(explainCommand, folder, 'servers.h290.cpu')).talk).toContain(
      'or is damaged there',
    );
    expect(preview.truncated).toBe(true);
    expect(warningsIn(preview).join()).toMatch(/entry \d+ of the log is missing or damaged/);
  });

  it('leaves the other commands of the segment', async () => {
    const commandsIn = async (folder: string) => {
      const { text } = await ask(logCommand, folder, '--kind', 'alerts,flush', '-o', 'json');
      return commandsSchema.parse(JSON.parse(text)).commands;
    };
    expect(await commandsIn((await withDamagedBlock()).folder)).toEqual(
      await commandsIn(await plain()),
    );
  });

  it('leaves a configuration whose entry has lost a reading', async () => {
    const listedIn = async (folder: string) => (await ask(configCommand, 'log', folder)).text;
    expect(await listedIn((await withDamagedBlock()).folder)).toBe(await listedIn(await plain()));
  });

  it('costs nothing if the directory of another member is given too', async () => {
    const { folder } = await withDamagedBlock();
    const intact = await plain();

    const found = await logOf(`${folder},${intact}`, 'servers.h290.cpu');

    expect(found.code).toBe(0);
    expect(found.readings).toEqual((await logOf(intact, 'servers.h290.cpu')).readings);
  });
});

it('a copy of the older log keeps a segment by series as it is, and refuses a damaged block', async () => {
  const target = await temporaryFolder();
  const [from = 0, next = 0] = (await opened(await plain())).segments.slice(1);
  const name = `0000000002-${String(from).padStart(16, '0')}.logz`;
  const store = async (folder: string): Promise<Buffer> => {
    const file = path.join(target, 'arrived');
    const bytes = await readFile(path.join(folder, 'log', name));
    await writeFile(file, bytes);
    await storeSegment({ file, from, to: next - 1, sequence: null, chainsAt: [] }, () => undefined);
    return bytes;
  };

  expect(await store(await bySeries())).toEqual(await readFile(path.join(target, name)));
  await expect(store((await withDamagedBlock()).folder)).rejects.toThrow(
    /block of readings is damaged/,
  );
});
