/** The ends of a range in every tool: beyond the log, and in a log that grows while it is read. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { bisectCommand } from '../../../src/io/cli/what-if/bisect.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { whatIfOver } from '../../../src/io/cli/what-if/what-if-run.ts';
import { openRecording } from '../../../src/io/replay/recording/recording.ts';
import { record, temporaryFolder } from '../cli/recording.ts';
import { ask, FILE, incident, recorded } from './incident.ts';

test.for(['99999', '2030-01-01T00:00:00Z'])('--to %s ends with the log', async (to) => {
  const folder = await recorded(incident(), [9]);
  const a = path.join(folder, '../a.yml');
  const b = path.join(folder, '../b.yml');
  await writeFile(a, FILE);
  await writeFile(b, FILE.replace('above: 90', 'above: 99'));
  for (const [command, ...flags] of [
    [replayCommand],
    [whatIfCommand, '--set', 'checks.HighCpu.for=15s'],
    [noiseCommand],
    [reportCommand, '-o', 'json'],
    [tuneCommand, '--check', 'HighCpu', '--for', '5s'],
    [bisectCommand, a, b, '--expect', 'to=web-pager'],
  ] as const) {
    const whole = await ask(command, folder, ...flags);
    const { code, lines, talk } = await ask(command, folder, ...flags, '--from', '0', '--to', to);

    expect({ code, lines }).toEqual({ code: whole.code, lines: whole.lines });
    expect(lines).not.toEqual([]);
    expect(talk.includes('so the range ends with the log')).toBe(to === '99999');
  }
  const out = path.join(folder, '../export');
  expect(
    await ask(exportCommand, folder, '--to', to, '--with-secrets', '--out', out),
  ).toMatchObject({ code: 0 });
});

test('every read of a growing log ends where the first one did', async () => {
  const folder = await temporaryFolder();
  const { log: batches } = incident();
  const log = await record(folder, { batches: batches.slice(0, 10) });
  const opened = await openRecording(folder);
  if (!opened.ok) throw new Error(opened.message);
  const { recording } = opened;
  onTestFinished(() => recording.close());
  const tried = async (): Promise<number> => {
    const asked = { wanted: [], start: -Infinity, end: Infinity, toleranceMs: 0 };
    const { run } = await whatIfOver(recording, { ...asked, onProgress: () => undefined });
    return run.replay.tally.lastIndex;
  };

  const first = await tried();
  const entries = batches.map((data, i) => ({ term: 1, index: i + 1, type: 1, data }));
  await log.append({ entries: entries.slice(10) });

  expect([first, await tried()]).toEqual([10, 10]);
});

test('--against leaves out what a running node appended between the reads of both logs', async () => {
  const scenario = incident();
  const earlier = await recorded(scenario);
  const later = await recorded(scenario.push({ alertname: 'Disk' }).at('12:05'));
  const stopped = await ask(replayCommand, earlier, '--against', later);
  vi.useFakeTimers({ toFake: ['Date'], now: scenario.now - 1 });
  onTestFinished(() => void vi.useRealTimers());

  const running = await ask(replayCommand, earlier, '--against', later);

  expect([stopped.code, running.code]).toEqual([1, 0]);
  expect(running.talk).toContain('to 2026-01-05T00:12:03.999Z');
});

test('--against takes a tolerance of over an hour', async () => {
  const folder = await recorded(incident());

  const { code, talk } = await ask(replayCommand, folder, '--against', folder, '--tolerance', '2h');

  expect(talk).toContain('0 later than 2h');
  expect(code).toBe(0);
});
