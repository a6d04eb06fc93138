/** No command passes a control character of a user's text to the terminal. */

import { describe, expect, test } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { incidentsCommand } from '../../../src/io/cli/history/incidents.ts';
import { logCommand } from '../../../src/io/cli/history/log.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { Output } from '../../../src/io/cli/shared/render-output.ts';
import { FORMATS, listLines } from '../../../src/io/cli/shared/render-table.ts';
import { intake, trigger } from '../../support/intake-commands.ts';
import { config, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { Captured, record, temporaryFolder } from './recording.ts';

const TEXT = 'a\u009b2J\u202e\u001b[2J\r\u007f\u2066\u200f';
const RAW = /(?!\n)[\p{Cc}\p{Bidi_Control}]/u;

describe('a list', () => {
  const printed = async (format: (typeof FORMATS)[number]): Promise<string> => {
    const stdout = new Captured();
    const columns = [{ title: 'NAME', text: () => TEXT }];
    await new Output(stdout).lines(listLines('alerts', columns, [{ name: TEXT } as never], format));
    return stdout.text;
  };

  test.each(FORMATS)('is escaped in the format %s', async (format) => {
    expect(await printed(format)).toContain('a\\u009b2J\\u202e\\u001b');
    expect(await printed(format)).not.toMatch(RAW);
  });

  test('keeps its value in JSON', async () => {
    expect(JSON.parse(await printed('jsonl'))).toEqual({ name: TEXT });
  });
});

test('data keeps its bytes, except on a terminal', async () => {
  const pipe = new Captured();
  const terminal = new Captured({ isTTY: true });
  for (const stream of [pipe, terminal]) await new Output(stream).data(TEXT);
  expect(pipe.text).toBe(TEXT);
  expect(terminal.text).not.toMatch(RAW);
});

test('the history tools escape the id and the summary of an alert', async () => {
  const scenario = new Scenario({
    config: config({ route: route({ by: 'all' }), intakes: [intake('nms')] }),
  });
  const forged = `${TEXT}\nforged`;
  scenario.append(trigger('nms', forged, forged)).at('5:00');
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.log });
  for (const [command, ...args] of [
    [replayCommand, folder],
    [replayCommand, folder, '-o', 'json'],
    [logCommand, folder],
    [logCommand, folder, '-o', 'json'],
    [logCommand, folder, '-o', 'md'],
    [explainCommand, folder, 'nms'],
    [incidentsCommand, folder, '-o', 'json'],
    [noiseCommand, folder, '--group-by', 'intake_id'],
    [reportCommand, folder],
  ] as const) {
    const stdout = new Captured();
    const io = { stdout, stderr: stdout, finish: () => undefined };
    await command(io).exitOverride().parseAsync(args, { from: 'user' });
    expect(stdout.text).toContain('u009b2J');
    expect(stdout.text).not.toMatch(RAW);
    expect(stdout.text).not.toMatch(/^forged/m);
  }
});
