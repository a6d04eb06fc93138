/** The history tools on a data directory whose journal is whole, damaged, incomplete or thin, with and without its log. */

import { rm } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { rewrite } from '../../../../src/io/daemon/app/journal/folder.ts';
import { rebuild } from '../../../../src/io/daemon/app/journal/rebuild.ts';
import { listJournal, type JournalFile } from '../../../../src/io/replay/journal/files.ts';
import { DAMAGES } from '../../../support/file-damage.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import { record, temporaryFolder } from '../../cli/recording.ts';
import { scenarioWith } from '../incident.ts';
import { writeJournal } from './journals.ts';

/** Four days. On each day, the server with the number of that day is busy for four minutes. */
const SCENARIO = scenarioWith();
const DAY_ENDS = [0, 1, 2, 3].map((day) => {
  if (day > 0) SCENARIO.wait('25h');
  const series = `servers.s${day}.cpu`;
  SCENARIO.readings({ [series]: 95 }).wait('4m');
  return SCENARIO.readings({ [series]: 20 }).wait('2m').log.length;
});
const [, , THIRD_DAY_END = 0, LAST = 0] = DAY_ENDS;
const SECOND = 'series="servers.s1.cpu"';

/** Writes a data directory with a whole journal. `dropLog` deletes the log of the first three days. */
async function site() {
  const directory = await temporaryFolder();
  const log = await record(directory, {
    batches: SCENARIO.log,
    snapshotsAt: [THIRD_DAY_END],
    segmentBytesMax: 100,
  });
  const order = { dataDirectory: directory, clusterId: 'cluster', dayBytesMax: Infinity };
  await rebuild({ ...order, from: 1, fromAt: 0, to: LAST }, () => undefined);
  const { files } = await listJournal([directory]);
  return {
    directory,
    secondDay: files[1] as JournalFile,
    dropLog: () => log.prune(THIRD_DAY_END),
    run: (tool: string, ...args: readonly string[]) => inProcess(tool, directory, ...args),
  };
}

it.for([
  ['explain', SECOND],
  ['explain', 'HighCpu', '--why-not', 'chat', '--full'],
  ['noise', '--group-by', 'series,receiver'],
] as const)('%s %s prints the same after the log is deleted', async ([tool, ...args]) => {
  const { dropLog, run } = await site();
  const before = await run(tool, ...args);
  await dropLog();

  expect(before).toMatchObject({ code: 0, stdout: expect.stringContaining('servers.s1.cpu') });
  expect(await run(tool, ...args)).toMatchObject({ code: 0, stdout: before.stdout });
});

it('a report of a range that only the journal has lists its notifications, and says what it lacks', async () => {
  const { dropLog, run } = await site();
  await dropLog();

  const { code, stderr, stdout } = await run('report', '--to', String(DAY_ENDS[1]), '-o', 'md');

  expect(code).toBe(0);
  expect(stdout).toMatch(/servers\.s1\.cpu[^]*Not listed: the root hash/);
  expect(stdout).toContain('web-pager');
  expect(stderr).toContain('only the journal has the end of this range');
});

describe.each(Object.entries(DAMAGES))('a file that is %s', (name, damage) => {
  it('is replaced by the log', async () => {
    const { run, secondDay } = await site();
    const before = await run('explain', SECOND);
    await damage(secondDay.path);

    expect(await run('explain', SECOND)).toMatchObject({ code: 0, stdout: before.stdout });
  });

  it('is never read as a quiet day once the log is deleted', async () => {
    const { dropLog, run, secondDay } = await site();
    await dropLog();
    await damage(secondDay.path);
    const code = name === 'missing' ? 3 : 5;

    for (const tool of ['noise', 'report']) {
      const stderr = expect.stringContaining('unknown:');
      expect({ tool, ...(await run(tool)) }).toMatchObject({ tool, code, stderr });
    }
    expect(await run('explain', SECOND)).toMatchObject({ code });
    expect(await run('explain', 'HighCpu', '--to', String(DAY_ENDS[0]))).toMatchObject({ code: 0 });
  });
});

it('a thin day comes from the log, and without the log it is reported as unknown', async () => {
  const { dropLog, run, secondDay } = await site();
  const before = await run('explain', SECOND);
  await rewrite(secondDay, 'brief');

  expect(await run('explain', SECOND)).toMatchObject({ code: 0, stdout: before.stdout });
  await dropLog();
  expect(await run('explain', SECOND)).toMatchObject({
    code: 3,
    stdout: expect.stringContaining('was notified · the reason is not known'),
    stderr: expect.stringContaining('unknown:'),
  });
});

it('a report about an unknown day claims nothing, and gives the times of the hole', async () => {
  const { dropLog, run, secondDay } = await site();
  await dropLog();
  await rm(secondDay.path);
  const range = ['--from', '2026-01-06T01:00', '--to', '2026-01-06T01:20'];

  const { code, stdout } = await run('report', ...range, '-o', 'md');

  expect(code).toBe(3);
  expect(stdout).toMatch(/the state is not known from 2026-01-05T\S+ to 2026-01-06T/);
  expect(stdout).not.toMatch(/Nobody was notified|nothing was lost|alerts fired/);
});

it('a report names an alert that had resolved before its range', async () => {
  const { run } = await site();
  const range = ['--from', '2026-01-06T01:10:05', '--to', '2026-01-06T01:11'];
  expect((await run('report', ...range, '-o', 'md')).stdout).toContain(
    '| resolved: HighCpu on servers.s1.cpu |',
  );
});

it('the time between a backup and its restore is unknown, and the times around it are known', async () => {
  const { directory, run, secondDay } = await site();
  await rm(`${directory}/journal`, { recursive: true });
  const order = { dataDirectory: directory, dayBytesMax: Infinity, fromAt: 0 };
  const backupIndex = secondDay.reach.index;
  await rebuild({ ...order, clusterId: 'cluster', from: 1, to: backupIndex }, () => undefined);
  await rebuild({ ...order, clusterId: 'next', from: backupIndex + 1, to: LAST }, () => undefined);
  const lost = ['--from', '2026-01-06T12:00', '--to', '2026-01-06T13:00'];

  expect(await run('noise', ...lost)).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('the cluster was restored or recovered; what it did from'),
  });
  expect(await run('noise', '--to', String(secondDay.base.index))).toMatchObject({ code: 0 });
  expect(await run('explain', 'HighCpu', '--from', '2026-01-08')).toMatchObject({ code: 0 });
  expect((await run('explain', SECOND)).stdout).toContain('web-pager was notified');
});

describe('tocsin verify', () => {
  it('accepts the journal of the log, and finds a damaged file', async () => {
    const { run, secondDay } = await site();
    const { code, stdout } = await run('verify', '-o', 'json');
    await DAMAGES['cut short']?.(secondDay.path);

    expect(code).toBe(0);
    expect(JSON.parse(stdout).stores[0].journal).toMatchObject({ comparedEntries: LAST });
    expect(await run('verify', '--no-replay')).toMatchObject({ code: 5 });
  });

  it('finds a journal that tells another story than the log', async () => {
    const { directory, run } = await site();
    await rm(`${directory}/journal`, { recursive: true });
    await writeJournal(directory, scenarioWith().readings({ 'servers.x.cpu': 95 }).wait('4m').log);

    expect(await run('verify')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('a journal differs from its log'),
    });
  });
});
