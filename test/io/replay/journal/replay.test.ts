/** Which source answers `tocsin replay`, and what the command says where the journal lacks something. */

import { rm } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { replaySchema } from '../../../../src/io/cli/history/replay-documents.ts';
import { replayCommand } from '../../../../src/io/cli/history/replay.ts';
import { runTool } from '../../../../src/io/cli/node-tools.ts';
import { rewrite } from '../../../../src/io/daemon/app/journal/folder.ts';
import { listJournal } from '../../../../src/io/replay/journal/files.ts';
import { toolLineSchema } from '../../../../src/io/service/api/history.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { foldWithoutFreezing, inProcess } from '../../../system/blackbox/in-process.ts';
import { Captured, copiesOf, record, temporaryFolder } from '../../cli/recording.ts';
import { scenarioWith } from '../incident.ts';
import { dropUnfired, writeJournal } from './journals.ts';
import { timelineOf } from './same-timeline.ts';

/** Four days. On each day, one server fires, and the breach of another server ends before it fires. */
const SCENARIO = scenarioWith();
const [, , THIRD_DAY_END = 0] = [0, 1, 2, 3].map((day) => {
  if (day > 0) SCENARIO.wait('25h');
  const series = `servers.s${day}.cpu`;
  SCENARIO.readings({ [series]: 95, 'servers.spike.cpu': 95 }).wait('5s');
  SCENARIO.readings({ 'servers.spike.cpu': 20 }).wait('3m');
  return SCENARIO.readings({ [series]: 20 }).wait('2m').log.length;
});

/** Writes a data directory with a whole journal. `dropLog` deletes the log of the first three days. */
async function site({ log: batches }: Scenario = SCENARIO) {
  const directory = await temporaryFolder();
  const snapshotsAt = [THIRD_DAY_END];
  const log = await record(directory, { batches, snapshotsAt, segmentBytesMax: 300 });
  await writeJournal(directory, batches);
  const [, secondDay] = (await listJournal([directory])).files;
  return {
    directory,
    secondDay: secondDay!,
    dropLog: () => log.prune(THIRD_DAY_END),
    replay: (...flags: readonly string[]) => timelineOf(directory, ...flags),
  };
}

/** Runs a replay whose stdout is a terminal. */
async function atTerminal(...args: readonly string[]) {
  const stdout = new Captured({ isTTY: true });
  const stderr = new Captured();
  let code = -1;
  const io = { stdout, stderr, finish: (exit: number) => void (code = exit) };
  await replayCommand(io).parseAsync([...args, '--no-color'], { from: 'user' });
  return { code, rows: [...stdout.lines, ''], notes: stderr.lines };
}

describe('a range that the log no longer has', () => {
  it('comes from the journal with --no-prove, and on a terminal', async () => {
    const { directory, dropLog, replay } = await site();
    const { answer } = await replay();
    const ofOneAlert = await replay('s1');
    expect((await atTerminal(directory)).notes).toEqual([expect.stringMatching(/^from the log/)]);
    await dropLog();

    const source = expect.stringMatching(/^from the journal: read 4 days in .* only --prove/);
    expect(await replay('--no-prove')).toEqual({ answer, source });
    expect(await replay('s1', '--no-prove')).toEqual({ answer: ofOneAlert.answer, source });
    expect(await atTerminal(directory)).toEqual({ code: 0, rows: answer.rows, notes: [source] });
  });

  it('stays unknown for a script, which gets a hint', async () => {
    const { directory, dropLog, replay } = await site();
    await dropLog();

    const { answer, source } = await replay();

    expect([answer.code, source]).toEqual([3, expect.stringMatching(/^from the log: replayed/)]);
    expect(answer.notes.at(-1)).toContain('--no-prove reads the timeline from the journal');
    for (const flags of [['--prove'], ['--full'], ['-o', 'json']])
      expect(await atTerminal(directory, ...flags)).toMatchObject({ code: 3 });
  });

  it("comes from a node's journal if its client has a terminal", async () => {
    const { directory, dropLog } = await site();
    await dropLog();
    const exitOf = async (columns: number | undefined, ...flags: readonly string[]) => {
      const node = { directory, lastIndex: SCENARIO.log.length, columns };
      const lines = (await runTool(['replay', ...flags], node).text()).trimEnd().split('\n');
      return toolLineSchema.parse(JSON.parse(lines.at(-1)!));
    };

    expect(await exitOf(100)).toEqual({ exit: 0 });
    expect(await exitOf(100, '--prove')).toEqual({ exit: 3 });
    expect(await exitOf(undefined)).toEqual({ exit: 3 });
    expect(await exitOf(undefined, '--no-prove')).toEqual({ exit: 0 });
  });
});

type Site = Awaited<ReturnType<typeof site>>;

it.each<readonly [string, (site: Site) => Promise<unknown>, string]>([
  ['a hole', ({ secondDay }) => rm(secondDay.path), 'are not in this log'],
  ['a thin day', ({ secondDay }) => rewrite(secondDay, 'brief'), 'no space for all events'],
  [
    'a day without routine events',
    ({ secondDay }) => rewrite(secondDay, 'no routine'),
    'the decisions that found nothing new, of 2026-01-06',
  ],
  ['left-out breaches', ({ directory }) => dropUnfired(directory), 'about 3 breaches'],
])('the log makes up for %s, and without the log the answer says so', async (_, thin, words) => {
  const made = await site();
  const { answer } = await made.replay('--full');
  await thin(made);

  expect((await made.replay('--full', '--no-prove')).answer).toEqual(answer);
  await made.dropLog();
  const { code, notes, rows } = (await made.replay('--no-prove')).answer;
  expect([code, notes[0]]).toEqual([3, expect.stringMatching(`^unknown: .*${words}`)]);
  expect(rows.join('\n')).toMatch(/firing +HighCpu on servers.s2.cpu/);
});

it('left-out breaches do not concern a question that hides breaches', async () => {
  const { directory, dropLog, replay } = await site();
  const { answer } = await replay('--what', 'firing,outcome');
  await dropUnfired(directory);
  await dropLog();

  expect((await replay('--what', 'firing,outcome', '--no-prove')).answer).toEqual(answer);
  const { stdout } = await inProcess('replay', directory, '--no-prove', '-o', 'json');
  expect(replaySchema.parse(JSON.parse(stdout)).summary).toMatchObject({
    entries: SCENARIO.log.length,
    readings: 16,
    lastIndex: SCENARIO.log.length,
    journal: { days: 3, leftOut: { breaches: 3, daysWithoutRoutine: [] } },
  });
});

it('words find an alert that never fired in the journal', async () => {
  const { dropLog, replay } = await site();
  await dropLog();

  const { rows } = (await replay('SPIKE', '--no-prove')).answer;

  expect(rows.filter((row) => / (breach|recovered) /.test(row))).toEqual(
    Array.from({ length: 8 }, () => expect.stringContaining('HighCpu on servers.spike.cpu')),
  );
});

it('an export has no journal, so --no-prove replays its log', async () => {
  const { directory } = await site();
  const exported = `${await temporaryFolder()}/export`;
  await inProcess(
    'export',
    directory,
    '--from',
    String(THIRD_DAY_END + 2),
    '--with-secrets',
    '--out',
    exported,
  );

  const { answer, source } = await timelineOf(exported, '--no-prove');

  expect([answer.code, source]).toEqual([0, expect.stringMatching(/^from the log/)]);
  expect(answer).toEqual((await timelineOf(exported)).answer);
});

it('the journal names the outage in which the range ends', async () => {
  const scenario = scenarioWith().leads('n1').at('1:00').push({ alertname: 'Down' }).at('2:00');
  const { replay } = await site(scenario.dies().at('10:00').leads('n2'));

  const { answer } = await replay('--to', '2026-01-05T00:05:00Z', '--no-prove');

  expect(answer.notes).toEqual([expect.stringMatching(/^outage: Tocsin recorded nothing from/)]);
  expect(answer).toEqual((await replay('--to', '2026-01-05T00:05:00Z')).answer);
});

it('the time that a restore has lost is unknown to both sources', async () => {
  const { directory, replay, secondDay } = await site();
  await rm(`${directory}/journal`, { recursive: true });
  const to = secondDay.reach.index;
  await writeJournal(directory, SCENARIO.log, { to });
  await writeJournal(directory, SCENARIO.log, { from: to + 1, clusterId: 'next' });

  const { answer } = await replay('--no-prove');

  expect([answer.code, answer.notes[0]]).toEqual([3, expect.stringContaining('was restored')]);
  expect(answer).toEqual((await replay()).answer);
});

describe('a range with many readings', () => {
  const scenario = scenarioWith().readings({ 'servers.spike.cpu': 95 }).wait('1s');
  const points = Array.from({ length: 5_000 }, (_, i) => [`unwatched.${i % 10}`, 1] as const);
  scenario.readings({ 'servers.spike.cpu': 20 }).wait('2m').points(points).points(points);
  const log = [...scenario.log, ...Array.from({ length: 100 }, () => scenario.log.at(-1)!)];
  const busy = copiesOf(async (folder) => {
    await record(folder, { batches: log });
    await writeJournal(folder, log);
  });

  it('comes from the journal on a terminal, and a script learns of --no-prove before the wait', async () => {
    foldWithoutFreezing();
    const directory = await busy();
    const both = new Captured();
    const io = { stdout: both, stderr: both, finish: () => undefined };

    await replayCommand(io).parseAsync([directory], { from: 'user' });

    expect(both.lines[0]).toMatch(/^hint: this range has many readings.* --no-prove/);
    expect(both.lines.at(-1)).toMatch(/^from the log/);
    expect((await atTerminal(directory)).notes).toEqual([expect.stringMatching(/^from the jour/)]);
    expect((await atTerminal(directory, '--to', '2')).notes[0]).toMatch(/^from the log/);
  });

  it('is not folded for the sake of left-out breaches', async () => {
    const directory = await busy();
    await dropUnfired(directory);

    expect(await timelineOf(directory, '--no-prove')).toMatchObject({
      answer: { code: 3, notes: [expect.stringMatching(/about 1 breach .* --prove shows them/)] },
      source: expect.stringMatching(/^from the journal: /),
    });
  });
});

it('--no-prove is refused with --against', async () => {
  expect(await inProcess('replay', '/data', '--no-prove', '--against', '/other')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('leave out --no-prove'),
  });
});
