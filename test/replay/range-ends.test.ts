/** The ends of a range in every tool: beyond the log, and in a log that grows while it is read. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { bisectCommand } from '../../src/io/cli/bisect.ts';
import { exportCommand } from '../../src/io/cli/export.ts';
import { noiseCommand } from '../../src/io/cli/noise.ts';
import { replayCommand } from '../../src/io/cli/replay.ts';
import { reportCommand } from '../../src/io/cli/report.ts';
import { tuneCommand } from '../../src/io/cli/tune.ts';
import { ask, FILE, incident, recorded } from './incident.ts';

test.for(['99999', '2030-01-01T00:00:00Z'])('--to %s ends with the log', async (to) => {
  const folder = await recorded(incident(), [9]);
  const [a, b] = [path.join(folder, '../a.yml'), path.join(folder, '../b.yml')];
  await writeFile(a, FILE);
  await writeFile(b, FILE.replace('above: 90', 'above: 99'));
  for (const [command, ...flags] of [
    [replayCommand],
    [replayCommand, '--set', 'checks.HighCpu.for=15s'],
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
  expect(await ask(exportCommand, folder, '--to', to, '--out', out)).toMatchObject({ code: 0 });
});

test('--against takes a tolerance of over an hour', async () => {
  const folder = await recorded(incident());

  const { code, talk } = await ask(replayCommand, folder, '--against', folder, '--tolerance', '2h');

  expect(talk).toContain('0 later than 2h');
  expect(code).toBe(0);
});
