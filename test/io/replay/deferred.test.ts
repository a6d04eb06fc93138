/** What the tools that read the record say about alerts that are deferred (docs/internals/adr/0041). */

import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportTo } from '../../../src/io/cli/history/export.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { report } from '../../../src/io/cli/history/report.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { openRecording } from '../../../src/io/replay/recording/recording.ts';
import { reportSchema } from '../../../src/io/service/api/report.ts';
import { whatIfSchema } from '../../../src/io/service/api/what-if.ts';
import { Scenario } from '../../support/scenario.ts';
import { Captured, temporaryFolder } from '../cli/recording.ts';
import { ask, recorded } from './incident.ts';

function apply(scenario: Scenario, maxAlerts: number, above = 5, name = 'Hi'): Scenario {
  const source = `
max_alerts: ${maxAlerts}
route: {receiver: ok, group_by: [series], group_wait: 2s}
receivers: [{name: ok, webhook_configs: [{url: 'http://127.0.0.1:1/ok'}]}]
checks: [{name: ${name}, series: 's.*', above: ${above}, for: 10s}]
`;
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return scenario.append({ kind: 'config', ...read.command });
}

const STORM = { 's.0': 9, 's.1': 9, 's.2': 9, 's.3': 9, 's.4': 9 };

/** Two alerts fire at 0:10. Of the deferred ones, s.2 recovers, s.3 fires after a reload, and s.4 stays. */
function storm(): Scenario {
  const scenario = apply(new Scenario({ config: null }), 2).readings(STORM);
  scenario.at('1:00').reading('s.2', 1).at('2:00');
  return apply(scenario, 3).at('3:00').reading('other', 1);
}

describe('a redacted export', () => {
  test('follows a reload that changes only a limit', async () => {
    const out = path.join(await temporaryFolder(), 'incident');
    const stdout = new Captured();
    const stderr = new Captured();
    const range = { from: null, to: null };
    const args = { directory: await recorded(storm()), range, out, keptLabels: [] };
    expect(await exportTo(args, { stdout, stderr })).toBe(0);
    const { lines } = await ask(replayCommand, out, '--what', 'firing');
    expect(lines.filter((line) => line.includes('firing'))).toHaveLength(3);
  });

  test('has no other field of a reload in its range', async () => {
    const secret = 'hunter2';
    const scenario = storm();
    const applied = scenario.state.config?.command;
    if (applied === undefined) throw new Error('there is no configuration');
    scenario.append({
      ...applied,
      kind: 'config',
      origin: `${secret}.yml`,
      externalUrl: `http://${secret}`,
      templates: [{ name: `${secret}.tmpl`, text: secret }],
      actor: { kind: 'user', name: secret },
    });
    const out = path.join(await temporaryFolder(), 'incident');
    const stdout = new Captured();
    const stderr = new Captured();
    const range = { from: null, to: null };
    const args = { directory: await recorded(scenario), range, out, keptLabels: [] };
    expect(await exportTo(args, { stdout, stderr })).toBe(0);
    const opened = await openRecording(out);
    if (!opened.ok) throw new Error(opened.message);
    const texts: string[] = [];
    for await (const item of opened.recording.read({})) {
      if (item.kind === 'entry') texts.push(Buffer.from(item.entry.data).toString('latin1'));
    }
    await opened.recording.close();
    expect(texts.join().match(/hunter2[.\w]*/g)).toBeNull();
  });
});

async function reported(
  scenario: Scenario,
  output: 'md' | 'json',
  clock?: string,
): Promise<string> {
  const stdout = new Captured();
  const stderr = new Captured();
  const at = Date.parse(`2026-01-05T00:${clock ?? ''}Z`);
  const range = { from: clock === undefined ? null : ({ kind: 'time', at } as const), to: null };
  await report({ directory: await recorded(scenario), range, output }, { stdout, stderr });
  return stdout.text;
}

function notNotifiedIn(text: string): readonly string[] {
  const section =
    text.split('\n## ').find((each) => each.startsWith('Who was not notified,')) ?? '';
  return section
    .replaceAll('\\', '')
    .split('\n')
    .filter((line) => line.includes('deferred'));
}

describe('a report', () => {
  const WHY = 'deferred: the max_alerts limit was reached';

  test('lists deferred alerts among those of which nobody was notified', async () => {
    const text = await reported(storm(), 'md');
    expect(notNotifiedIn(text)).toEqual([
      `| 00:00:10 – 00:01:00 | all | Hi on s.2 | ${WHY}; the breach ended, and nobody was notified | 1 breach |`,
      `| 00:00:10 – 00:02:00 | all | Hi on s.3 | ${WHY}; fired when capacity was free | 1 breach |`,
      `| from 00:00:10 on | all | Hi on s.4 | ${WHY}; not fired by the end of the range | 1 breach |`,
    ]);
    expect(text).toContain('| alerts held back | 3 |');
  });

  test('lists those that were deferred before its range', async () => {
    expect(notNotifiedIn(await reported(storm(), 'md', '02:30'))).toEqual([
      expect.stringMatching(
        /Hi.* \| deferred earlier: the max_alerts limit .* not fired by the end/,
      ),
    ]);
    const { deferred } = reportSchema.parse(JSON.parse(await reported(storm(), 'json', '02:30')));
    expect(deferred).toMatchObject([{ labels: { series: 's.4' }, isCarried: true, to: null }]);
  });

  test('ends a deferral with the reload that removes its check', async () => {
    const rows = notNotifiedIn(await reported(apply(storm(), 3, 50, 'Other').at('4:00'), 'md'));
    expect(rows.at(-1)).toMatch(
      /00:00:10 – 00:03:00 .* Hi on s.4 .* a reload changed or removed its check/,
    );
  });
});

describe('a what-if', () => {
  const LOWER = ['--set', 'checks.Hi.above=5'];

  /** Nothing is in breach, so the leader never gives more than its first room. */
  function quiet(maxAlerts: number, rows: number): Promise<string> {
    const scenario = apply(new Scenario({ config: null }), maxAlerts, 50);
    scenario.append({ kind: 'room', rows }).readings(STORM);
    return recorded(scenario.at('3:00').reading('other', 1));
  }

  test('says how many alerts only B defers, and that a leader may have granted more capacity', async () => {
    const folder = await quiet(100, 10);
    const { lines, talk } = await ask(whatIfCommand, folder, ...LOWER);
    expect(lines[0]).toContain('2 in B; 2 would differ; only B defers 3 alerts (memory)');
    expect(talk).toMatch(/note: only B defers 3 alerts \(memory\).* may have granted more/);
    const json = await ask(whatIfCommand, folder, ...LOWER, '-o', 'json');
    const text = json.lines.join('').replaceAll(' | ', '');
    expect(whatIfSchema.pick({ deferred: true }).parse(JSON.parse(text))).toEqual({
      deferred: [{ limit: 'memory', alerts: 3 }],
    });
    const tuned = await ask(tuneCommand, folder, '--check', 'Hi', '--above', '5');
    expect(tuned.talk).toContain('with 5, only B defers 3 alerts (memory)');
  });

  test('does not say that nothing would differ where B has no memory for any alert', async () => {
    const { code, lines } = await ask(whatIfCommand, await quiet(100, 0), ...LOWER);
    expect(lines[0]).toContain('whether anything would differ is not known');
    expect(code).toBe(3);
  });

  test('names max_alerts, which no leader raises', async () => {
    const { talk } = await ask(whatIfCommand, await quiet(2, 1_000), ...LOWER);
    expect(talk).toContain('only B defers 3 alerts (max_alerts)');
    expect(talk).not.toContain('may have given');
  });

  test('does not count what the record deferred as well', async () => {
    const folder = await recorded(storm());
    const { code, lines, talk } = await ask(whatIfCommand, folder, '--set', 'checks.Hi.above=6');
    expect(lines[0]).toBe('notifications: 3 in A, 3 in B; nothing would differ');
    expect(talk).not.toContain('defers');
    expect(code).toBe(0);
  });
});

describe('tocsin tune', () => {
  const TUNE = ['--check', 'Hi', '--for', '5m'];

  test('counts a breach that ends while it is deferred apart from those that end before `for`', async () => {
    const folder = await recorded(storm());
    const { lines, talk } = await ask(tuneCommand, folder, ...TUNE);
    expect(lines.slice(1)).toEqual([
      '10s | 3 | ok 3 | 12s | - | - | now',
      '5m | - | - | - | 1 | 1m | -',
    ]);
    expect(talk).toContain('note: with no change, 1 deferred alert never fired');
    expect(talk).not.toContain('with 5m, 1 deferred');
    const json = await ask(tuneCommand, folder, ...TUNE, '-o', 'jsonl');
    expect(json.lines.map((line): unknown => JSON.parse(line))).toMatchObject([
      { notFired: 0, endedDeferred: 1 },
      { notFired: 1, endedDeferred: 0 },
    ]);
  });

  test('knows the breaches that began before its range', async () => {
    const from = ['--from', '2026-01-05T00:00:30Z'];
    const { lines, talk } = await ask(tuneCommand, await recorded(storm()), ...TUNE, ...from);
    expect(lines[1]).toMatch(/ - \| - \| now$/);
    expect(lines[2]).toMatch(/ 1 \| 1m \| -$/);
    expect(talk).toContain('with no change, 1 deferred alert never fired');
  });

  test('knows those that were deferred before its warm-up', async () => {
    const scenario = storm().at('6:00:00').reading('s.4', 1).at('6:10:00').reading('other', 1);
    const from = ['--from', '2026-01-05T05:30:00Z'];
    const { lines, talk } = await ask(tuneCommand, await recorded(scenario), ...TUNE, ...from);
    expect(lines[1]).toMatch(/ - \| - \| now$/);
    expect(talk).toContain('with no change, 1 deferred alert never fired');
  });
});

describe('the time that an alert is deferred', () => {
  const SPLIT = '= 10s for + 1m50s deferred + 2s group wait';

  async function explained(series: string, ...flags: readonly string[]) {
    const folder = await recorded(storm(), [4]);
    const answer = await ask(explainCommand, folder, `series=${series}`, ...flags);
    return { code: answer.code, text: answer.lines.join('\n') };
  }

  test('is no part of `for`, also where the breach began before the range', async () => {
    expect((await explained('s.3')).text).toContain(SPLIT);
    expect((await explained('s.3', '--from', '2026-01-05T00:00:05Z')).text).toContain(SPLIT);
    expect((await explained('s.3', '--from', '2026-01-05T00:01:30Z')).text).toContain(SPLIT);
    for (const from of [undefined, '01:30']) {
      expect(await reported(storm(), 'md', from)).toMatch(
        /for 10\S*s, deferred 1m50s, group wait 2/,
      );
    }
  });

  test('is no part of `for` in a what-if', async () => {
    const flags = ['--set', 'route.group_wait=20s', '-o', 'jsonl'];
    const { lines } = await ask(whatIfCommand, await recorded(storm()), ...flags);
    expect(lines.at(-1)).toContain('"forMs":10000,"deferredMs":110000');
  });

  test('is known to a what-if that begins while the alert is deferred', async () => {
    const flags = ['--set', 'route.group_wait=20s', '-o', 'jsonl'];
    const range = ['--from', '2026-01-05T00:01:30Z', '--warm-up', '0s'];
    const { lines } = await ask(whatIfCommand, await recorded(storm()), ...flags, ...range);
    expect(lines.at(-1)).toContain('"forMs":10000,"deferredMs":110000');
  });

  test('is explained where the alert is deferred throughout the range', async () => {
    const flags = ['--from', '2026-01-05T00:02:30Z', '--why-not', 'ok'];
    const { code, text } = await explained('s.4', ...flags);
    expect(text).toContain('9 is above 5 (before the range)');
    expect(text).toContain('why not ok: deferred: max_alerts leaves no capacity');
    expect(code).toBe(0);
  });

  test('is not claimed for a breach that waits for `for` throughout the range', async () => {
    const range = ['--from', '2026-01-05T00:00:02Z', '--to', '2026-01-05T00:00:08Z'];
    const { code, text } = await explained('s.4', ...range);
    expect(text).toContain('9 is above 5 (before the range)');
    expect(text).not.toContain('deferred');
    expect(code).toBe(0);
  });
});
