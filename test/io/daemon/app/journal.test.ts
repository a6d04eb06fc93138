/** The recording, the repair and the retention of a node's journal, on a real log and real files. */

import { appendFile, cp, readdir, rm, utimes, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { readingsIn } from '../../../../src/commands/command.ts';
import { DAY_MS, HOUR_MS } from '../../../../src/io/base/lib/time/durations.ts';
import { journalRetentionFor, parseRetention } from '../../../../src/io/cli/shared/flag-values.ts';
import { JournalFolder } from '../../../../src/io/daemon/app/journal/folder.ts';
import { LiveRecorder } from '../../../../src/io/daemon/app/journal/live.ts';
import { NodeJournal } from '../../../../src/io/daemon/app/journal/node-journal.ts';
import { rebuild } from '../../../../src/io/daemon/app/journal/rebuild.ts';
import { Repair } from '../../../../src/io/daemon/app/journal/repair.ts';
import { applyRetention, bytesOf } from '../../../../src/io/daemon/app/journal/retention.ts';
import { listJournal, type JournalFile } from '../../../../src/io/replay/journal/files.ts';
import type { Stretch } from '../../../../src/io/replay/journal/stretches.ts';
import { decodeBatch, encodeBatch } from '../../../../src/log/codec.ts';
import { Projection } from '../../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../../src/projections/fold/state/initial.ts';
import { DAMAGES } from '../../../support/file-damage.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { isJournalWhole, journalEvents } from '../../../support/journal-files.ts';
import { record, temporaryFolder } from '../../cli/recording.ts';
import { scenarioWith, FILE } from '../../replay/incident.ts';
import { writeJournal } from '../../replay/journal/journals.ts';

/** Four days, with an incident on each day. The second incident has 100 alerts. */
const SCENARIO = scenarioWith();
for (const [day, count] of [1, 100, 1, 1].entries()) {
  const all = (value: number) =>
    Object.fromEntries(Array.from({ length: count }, (_, i) => [`servers.s${i}.cpu`, value]));
  if (day > 0) SCENARIO.wait('25h');
  SCENARIO.readings(all(95)).wait('4m').readings(all(20)).wait('2m');
}
const LAST = SCENARIO.log.length;
const MIDDLE = LAST >> 1;

const PROJECTION = new Projection(INITIAL_STATE);
/** Each entry of the log, with the states before and after it. */
const ENTRIES = SCENARIO.log.map((data, i) => {
  const before = PROJECTION.state;
  const applied = PROJECTION.applyExpanding(i + 1, decodeBatch(data));
  return { ...applied, index: i + 1, term: 1, before, after: PROJECTION.state };
});

const ignore = (): undefined => undefined;
const logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };

const DEFAULTS = {
  journalRetentionMs: 400 * DAY_MS,
  now: SCENARIO.now,
  retentionBytes: 20e9,
  queueBytesMax: Infinity,
  dayBytesMax: Infinity,
};

/** Returns the parts of a journal, over a data directory that has the whole log. */
async function site(changes: Partial<typeof DEFAULTS> = {}, segments = {}) {
  const directory = await temporaryFolder();
  const log = await record(directory, {
    batches: SCENARIO.log,
    snapshotsAt: [MIDDLE],
    ...segments,
  });
  const options = { ...DEFAULTS, ...changes, dataDirectory: directory, clusterId: 'cluster' };
  const clock = new HandClock(SCENARIO.now);
  const problems: string[] = [];
  const asked: Stretch[] = [];
  const warnings: string[] = [];
  const modules = {
    clock,
    log,
    logger: { ...logger, warn: (text: string) => void warnings.push(text) },
    onProblem: (text: string) => void problems.push(text),
  };

  /** Starts as a node does whose snapshot is at `startIndex`. */
  const startAt = (startIndex: number, flags: Partial<typeof DEFAULTS> = {}) => {
    const start = { index: startIndex, term: 1, at: ENTRIES[startIndex - 1]?.batch.at ?? 0 };
    const live = new LiveRecorder(
      { ...options, start, recordedIndex: 0, chainAt: (index) => log.chainAt(index) },
      { ...modules, leaderOf: () => null, onHole: ignore },
    );
    const repair = new Repair(
      { ...options, ...flags },
      {
        ...modules,
        live,
        folder: new JournalFolder(directory, modules),
        now: () => options.now,
        fetchFromMembers: (hole) => Promise.resolve(void asked.push(hole)).then(() => false),
        rebuild: (order) => rebuild(order, ignore),
      },
    );
    const fold = async (from = 1, to = LAST): Promise<void> => {
      for (const entry of ENTRIES.slice(from - 1, to))
        live.folded(entry, (name) => PROJECTION.seriesId(name));
      await live.flush();
    };
    const settle = async (): Promise<void> => {
      while ((await repair.round()) === 0) continue;
    };
    return { entries: ENTRIES, fold, live, repair, settle };
  };
  const files = async () => (await listJournal([directory])).files;
  return { asked, clock, directory, files, log, modules, problems, startAt, warnings };
}

let liveEvents: readonly string[] | undefined;

/** Expects the same events as in a journal that was recorded without any disturbance. */
async function expectWhole(directory: string): Promise<void> {
  if (liveEvents === undefined) {
    const undisturbed = await site();
    await undisturbed.startAt(0).fold();
    liveEvents = await journalEvents(undisturbed.directory);
    expect(liveEvents.filter((line) => line.includes(' events.firing '))).toHaveLength(103);
  }
  expect(await isJournalWhole(directory, LAST)).toBe(true);
  expect(await journalEvents(directory)).toEqual(liveEvents);
}

describe('recording', () => {
  it('pauses when its queue is full, resumes, and leaves the hole to the repair', async () => {
    const { clock, directory, problems, startAt } = await site({ queueBytesMax: 100_000 });
    const { fold, repair, settle } = startAt(0);
    await fold(1, LAST - 1);
    clock.advance(1_000);
    await fold(LAST);
    await repair.round();
    expect(problems).toEqual(['entries arrive faster than they can be recorded']);
    expect(repair.coverage).toMatchObject({ holes: [{ to: LAST - 1 }], isRepairPending: true });
    await settle();
    expect(repair.coverage).toMatchObject({ holes: [], isRepairPending: false });
    await expectWhole(directory);
  });

  it('leaves an entry to the repair if its events alone exceed the limit of the queue', async () => {
    const { clock, directory, problems, startAt } = await site({ queueBytesMax: 6e6 });
    const { entries, fold, live, settle } = startAt(0);
    const storm = entries.find(({ transitions }) =>
      transitions.some(({ kind }) => kind === 'firing'),
    );
    const transitions = Array(30_000).fill(storm.transitions.find(({ kind }) => kind === 'firing'));
    await fold(1, storm.index - 1);

    live.folded({ ...storm, transitions }, () => -1);
    await live.flush();
    clock.advance(1_000);
    await fold(storm.index + 1);
    await settle();

    expect(problems).toEqual(['one entry changes too many alerts to be recorded at once']);
    await expectWhole(directory);
  });

  it('queues half a million readings of plain checks in 64 MB, and leaves no hole', async () => {
    const { problems, startAt } = await site({ queueBytesMax: 64e6 });
    const { entries, fold, live } = startAt(0);
    const large = entries.find(({ batch }) => readingsIn(batch.commands) === 100);
    const commands = Array(5_000).fill(large.batch.commands).flat();
    await fold(1, large.index - 1);
    live.folded({ ...large, batch: { ...large.batch, commands } }, () => -1);
    await fold(large.index + 1);
    expect([problems, live.flushed?.index]).toEqual([[], LAST]);
  });

  it('pauses longer after each failed write', async () => {
    const { clock, directory, startAt } = await site();
    const { fold, live, settle } = startAt(0);
    await writeFile(path.join(directory, 'journal'), 'not a folder');
    for (const [i, pauseMs] of [1_000, 2_000, 4_000].entries()) {
      await fold(i + 1, i + 1);
      expect(live.pausedForMs).toBe(pauseMs);
      clock.advance(pauseMs);
    }
    await rm(path.join(directory, 'journal'));
    await fold(4);
    await settle();
    await expectWhole(directory);
  });

  it('claims none of the entries that an installed snapshot skips', async () => {
    const { directory, startAt } = await site();
    const { entries, fold, live, settle } = startAt(0);
    await fold(1, 3);
    live.replaced({ index: MIDDLE, term: 1, at: entries[MIDDLE - 1]?.batch.at ?? 0 });
    await live.flush();
    await fold(MIDDLE + 1);
    await settle();
    await expectWhole(directory);
  });
});

it('a query ends at the entry that was applied before the flush, whatever is applied meanwhile', async () => {
  let index = 7;
  const node = { view: () => ({ index, at: 1_000 * index }) } as never;
  const modules = { clock: new HandClock(SCENARIO.now), logger, node };
  const journal = new NodeJournal({ ...DEFAULTS, dataDirectory: '' }, modules, undefined as never);
  const history = journal.attach({ ask: (query) => Promise.resolve(query as never) });

  const asked = history.ask({ url: '/' }, new AbortController().signal);
  index++;

  expect(await asked).toMatchObject({ until: { appliedIndex: 7, appliedAt: 7_000 } });
});

describe('the repair', () => {
  it('builds a missing journal from the log, the last day first', async () => {
    const { directory, files, startAt } = await site();
    const { repair, settle } = startAt(LAST);
    await repair.round();
    expect(await files()).toMatchObject([{ reach: { index: LAST } }]);
    await settle();
    await expectWhole(directory);
  });

  const cases = Object.keys(DAMAGES).flatMap((name) => [
    ['a closed', name],
    ['the open', name],
  ]);
  it.each(cases)('replaces %s file that is %s', async (which, damage) => {
    const { clock, directory, files, startAt } = await site();
    const { fold, live, settle } = startAt(0);
    await fold();
    await settle();
    await DAMAGES[damage]?.((await files()).at(which === 'the open' ? -1 : 1)?.path ?? '');
    await settle();
    await live.flush();
    clock.advance(60_000);
    await settle();
    await expectWhole(directory);
  });

  it("reports the time of the cluster's first entry as its start, and not midnight", async () => {
    const directory = await temporaryFolder();
    const later = SCENARIO.log.map((data) => {
      const batch = decodeBatch(data);
      return encodeBatch({ ...batch, at: batch.at + 7 * HOUR_MS });
    });
    const { directory: own, startAt } = await site();
    await record(directory, { batches: later.slice(0, 3) });
    const order = { from: 1, fromAt: 0, to: 3, clusterId: 'cluster', dayBytesMax: Infinity };
    await rebuild({ ...order, dataDirectory: directory }, ignore);
    await cp(path.join(directory, 'journal'), path.join(own, 'journal'), { recursive: true });
    const { repair } = startAt(0);
    await repair.round();
    expect(repair.coverage?.reach?.fromAt).toBe((ENTRIES[0]?.batch.at ?? 0) + 7 * HOUR_MS);
  });

  it('closes the torn file of a crash, and removes its temporary file', async () => {
    const { directory, files, startAt } = await site();
    await startAt(0).fold(1, LAST - 2);
    const torn = (await files()).at(-1)?.path ?? '';
    await appendFile(torn, 'half of a block');
    await writeFile(`${torn}.tmp`, '');
    await utimes(`${torn}.tmp`, 0, 0);
    await startAt(LAST).settle();
    expect((await readdir(path.dirname(torn))).join()).not.toMatch(/\.open|\.tmp/);
    await expectWhole(directory);
  });

  it("covers a hole that has only Raft's own entries", async () => {
    const { directory, log, startAt } = await site();
    const { fold, live, settle } = startAt(0);
    await fold();
    await log.append({ entries: [{ term: 2, index: LAST + 1, type: 2, data: new Uint8Array() }] });
    live.replaced({ index: LAST + 1, term: 2, at: live.flushed?.at ?? 0 });
    await live.flush();
    await settle();
    expect(await isJournalWhole(directory, LAST + 1)).toBe(true);
  });

  it('records what a pruned log still has, and asks ever less often for the rest', async () => {
    const { asked, clock, log, startAt } = await site({}, { segmentBytesMax: 1_000 });
    await log.prune(MIDDLE);
    const { repair, settle } = startAt(LAST);
    for (let seconds = 0; seconds < 100; seconds += 5) {
      await settle();
      clock.advance(5_000);
    }
    const reach = { from: MIDDLE + 1, to: LAST };
    expect(repair.coverage).toMatchObject({ reach, holes: [], isRepairPending: false });
    expect(asked.filter(({ to }) => to === MIDDLE)).toHaveLength(3);
  });
});

describe('retention', () => {
  it.each([0, LAST])('keeps no expired day after a start at index %i', async (index) => {
    const { files, startAt } = await site({ journalRetentionMs: DAY_MS });
    const { fold, settle } = startAt(index);
    await fold(index + 1);
    await settle();
    expect(new Set((await files()).map(({ day }) => day)).size).toBe(2);
  });

  it('does not rebuild what it has deleted for lack of space', async () => {
    const { asked, files, startAt } = await site({ retentionBytes: 16 });
    const { fold, settle } = startAt(0);
    await fold();
    await settle();
    expect(await files()).toHaveLength(1);
    expect(asked).toEqual([]);
  });

  it('warns when the size shortens the journal, also after a restart, but not when the age does', async () => {
    const { files, startAt, warnings } = await site({ retentionBytes: 16 * 13_000 });
    const { fold, live, repair, settle } = startAt(0);
    await fold();
    await live.close();
    await settle();
    expect((await files())[0]?.base.index).toBeGreaterThan(0);
    expect(repair.coverage?.isShortened).toBe(true);
    expect(warnings).toEqual(['journal shortened by its size']);
    const restarted = startAt(LAST);
    await restarted.settle();
    expect(restarted.repair.coverage?.isShortened).toBe(true);

    const aged = await site({ journalRetentionMs: DAY_MS });
    const node = aged.startAt(0);
    await node.fold();
    await node.settle();
    expect([node.repair.coverage?.isShortened, aged.warnings]).toEqual([false, []]);
  });

  it('extends a journal into the past while retention can still thin its files', async () => {
    const { directory, files, startAt } = await site();
    await startAt(LAST).settle();
    const [oldest, ...rest] = await files();
    await rm(oldest?.path ?? '');

    await startAt(LAST, { retentionBytes: 16 * bytesOf(rest) }).settle();

    expect(await isJournalWhole(directory, LAST)).toBe(true);
  });

  it('drops breaches, routine events, the detail of a storm and of other days, and only then the oldest day', async () => {
    const scenario = scenarioWith(`${FILE}heartbeats: [{name: job, interval: 30d, grace: 1h}]`);
    for (let i = 0; i < 60; i++) scenario.ping('job', 'success', crypto.randomUUID());
    for (const day of [0, 1, 2]) {
      for (const value of [95, 20])
        scenario
          .points(Array.from({ length: 300 }, (_, i) => [`servers.s${i}.cpu`, value]))
          .wait('2s');
      scenario.reading(`servers.day${day}.cpu`, 95).wait('4m');
      scenario.reading(`servers.day${day}.cpu`, 20).until(Date.UTC(2026, 0, 6 + day));
    }
    const directory = await temporaryFolder();
    const last = scenario.log.length;
    await writeJournal(directory, scenario.log, { to: last - 2 });
    // A further file of the last day is thin, so that day had a storm.
    await writeJournal(directory, scenario.log, { from: last - 1, dayBytesMax: 1 });
    const files = async () => (await listJournal([directory])).files;
    const stateOf = ({ detail, lacksUnfiredBreaches }: JournalFile): string =>
      detail === 'full' && lacksUnfiredBreaches ? 'no breaches' : detail;
    const steps: string[] = [];
    for (let kept = await files(); kept.length === 4;) {
      await applyRetention(kept, { expiredAt: 0, bytesMax: bytesOf(kept) - 1 });
      kept = await files();
      steps.push(kept.slice(0, -1).map(stateOf).join(', '));
    }
    expect(steps).toEqual([
      'no breaches, full, full',
      'no breaches, no breaches, full',
      'no breaches, no breaches, no breaches',
      'no routine, no breaches, no breaches',
      'no routine, no breaches, brief',
      'brief, no breaches, brief',
      'brief, brief, brief',
      'brief, brief',
    ]);
  });

  it.each([
    ['5GB', 400],
    ['14d,5GB', 400],
    ['120h', 400],
    ['7d', 400],
    ['15d', 400],
    ['500d,1TB', 500],
  ])('keeps the journal of --retention %s for %i days', (flag, days) => {
    expect(journalRetentionFor(parseRetention(flag).ms)).toBe(days * DAY_MS);
    expect(journalRetentionFor(parseRetention(flag).ms, 30 * DAY_MS)).toBe(30 * DAY_MS);
  });

  it('deletes nothing after a leap of the clock, and a new member still gets all days', async () => {
    const { directory, startAt } = await site({ now: SCENARIO.now + 3 * 365 * DAY_MS });
    const { fold, live, settle } = startAt(0);
    await fold();
    await live.close();
    await settle();
    await expectWhole(directory);

    await rm(path.join(directory, 'journal'), { recursive: true });
    await startAt(LAST).settle();
    await expectWhole(directory);
  });
});

describe('at the start', () => {
  const lastDiffers = [...SCENARIO.log.slice(0, -1), ...SCENARIO.log.slice(0, 1)];
  it.each([
    ['a later epoch of the same log', 0, 'cluster~1', SCENARIO.log, false],
    ['the log of another cluster', 4, 'other', SCENARIO.log, true],
    ['a log whose last entry differs', 1, 'cluster', lastDiffers, true],
    ['a shorter log of a single node', 1, 'cluster', SCENARIO.log.slice(0, -1), false],
    ['a shorter log of a member', 0, 'cluster', SCENARIO.log.slice(0, -1), true],
    ['a shorter log of a later epoch', 1, 'cluster~1', SCENARIO.log.slice(0, -1), true],
  ])('%s sets %i files aside', async (_, count, clusterId, batches, canCatchUp) => {
    const { clock, directory, files, modules, startAt } = await site();
    await startAt(0).fold();
    const log = await record(await temporaryFolder(), { batches, clusterId });
    await new JournalFolder(directory, { ...modules, log }).setAsideContradictions(0, canCatchUp);
    const aside = path.join(directory, `journal.aside-${clock.now()}`);
    expect(await readdir(aside).catch(() => [])).toHaveLength(count);
    expect(await files()).toHaveLength(4 - count);
  });
});
