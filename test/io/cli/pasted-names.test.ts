/** The name of a series can be pasted into each command that takes one, whatever characters it has. */

import { describe, expect, it } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { logCommand } from '../../../src/io/cli/history/log.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { parseAlertOrSeries } from '../../../src/io/replay/timeline/alert-filter.ts';
import { check, config } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { ask, recorded } from '../replay/incident.ts';

const NAMES = ['k.plain', 'k.q[0]', 'k.{a,b}', 'k.a]', 'k.sum(a, b)', 'k.cpu;host=a'];

function history(): Promise<string> {
  const checks = ['k.*', 'k.*;host=*'].map((series) => check({ name: 'High', series }));
  const scenario = new Scenario({ config: config({ checks }) });
  scenario.readings(Object.fromEntries([...NAMES, 'k.other'].map((name) => [name, 99])));
  return recorded(scenario.at('1:00'));
}

describe.each(NAMES)('%s', (name) => {
  it('selects its readings, its rows, its events and its story', async () => {
    const folder = await history();
    for (const [command, ...args] of [
      [logCommand, folder, '--series', name],
      [snapshotCommand, 'show', folder, 'now', '--table', 'alerts', '--where', name],
      [replayCommand, folder, '--alert', name],
      [replayCommand, folder, name],
      [explainCommand, folder, name],
    ] as const) {
      const { text } = await ask(command, ...args, '-o', 'json');
      // The output also repeats the argument, so look for the name as the value of `series`.
      const [, ...values] = text.split(/"series"[:,] ?/);
      expect(values.map((value) => value.slice(0, name.length + 2))).toContain(`"${name}"`);
      expect(text).not.toMatch(/"series": ?"k.other"|"series","k.other"/);
    }
  });
});

it('a text that is neither a pattern nor a name is a usage error of tocsin log', async () => {
  const { code, talk } = await ask(logCommand, await history(), '--series', 'k.[a');
  expect(talk).toContain("is no pattern: '[' is never closed");
  expect(code).toBe(2);
});

it.each(['High {host="a"}', 'High, host=a', 'High Cpu{host=~"a|b"}', 'High host="a"'])(
  'the mistyped matchers %s are an error, and not a name that selects nothing',
  (text) => {
    expect(parseAlertOrSeries(text)).toMatchObject({
      ok: false,
      message: expect.stringContaining('at character'),
    });
  },
);

it.each(['Load >= 4', 'Disk full, web-1', 'k.cpu;query=a,b=c'])('%s is a name', (text) => {
  expect(parseAlertOrSeries(text)).toMatchObject({ value: { series: text } });
});
