/** What the tools that read the record say about checks with expressions, captures, levels and policies. */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { testCommand } from '../../../src/io/cli/check/test.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportTo } from '../../../src/io/cli/history/export.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { report } from '../../../src/io/cli/history/report.ts';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { bisectCommand } from '../../../src/io/cli/what-if/bisect.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import type { Scenario } from '../../support/scenario.ts';
import { Captured, temporaryFolder } from '../cli/recording.ts';
import { ask, scenarioWith, incident as plainIncident, recorded } from './incident.ts';

const FILE = `
route: {receiver: chat, group_by: ['...'], group_wait: 1s, group_interval: 10m, repeat_interval: 10m}
receivers:
  - {name: chat, webhook_configs: [{url: 'http://127.0.0.1:1/chat', send_resolved: false}]}
  - {name: shopteam, webhook_configs: [{url: 'http://127.0.0.1:1/web', send_resolved: false}]}
checks:
  - name: ErrorRatio
    series: {failed: 'shop.<dc>.node*.failed', served: 'orders;dc=<dc>'}
    value: sum(failed) / avg(served, 10s)
    above: 0.05
    for: 20s
    routes: [{receiver: shopteam}]
  - {name: HighLoad, series: 'machines.*.load', above: {warning: 8, critical: 16}, cooldown: 2m}
  - {name: Slow, series: 'machines.*.latency', above: 100, for: 2 of 3}
`;

/**
 * The ratio of one data centre is high from 1:00 to 2:00. The load of a machine is critical at 0:30, and high again during
 * its cooldown. One reading is slow.
 */
function incident(): Scenario {
  const scenario = scenarioWith(FILE);
  for (let seconds = 10; seconds <= 180; seconds += 10) {
    scenario.at(`${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`).readings({
      'shop.lisbon.node1.failed': seconds >= 60 && seconds < 120 ? 9 : 1,
      'shop.lisbon.node2.failed': 1,
      'shop.zurich.node1.failed': 1,
      'orders;dc=lisbon': 100,
      'orders;dc=zurich': 100,
      'machines.hulk.load': { 30: 20, 40: 20, 70: 9, 80: 9 }[seconds] ?? 1,
      'machines.hulk.latency': seconds === 70 ? 200 : 1,
    });
  }
  return scenario;
}

const SCENARIO = incident();
const at = (clock: string): string => `2026-01-05T00:${clock}Z`;

async function written(folder: string, name: string, text: string): Promise<string> {
  const file = path.join(folder, '..', name);
  await writeFile(file, text);
  return file;
}

function reloaded(scenario: Scenario, source: string): Scenario {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return scenario.append({ kind: 'config', ...read.command });
}

describe('the timeline', () => {
  test('has the breaches of expression checks, with what each waits for', async () => {
    const flags = ['--what', 'breach,recovered', '--from', at('00:55'), '--full'];
    const { lines } = await ask(replayCommand, await recorded(SCENARIO), ...flags);

    expect(
      lines.slice(1).map((line) => line.replace(/^\d+ \| |series="[^"]*"(?:, )?/g, '')),
    ).toEqual([
      '01:00 | breach | ErrorRatio{dc="lisbon"} | 0.1 is above 0.05; fires at 01:20 if it lasts',
      '01:10 | breach | HighLoad{severity="warning"} | 9 is above 8; fires at 02:50, after its cooldown, if it lasts',
      '01:10 | breach | Slow{} | 200 is above 100; fires if enough readings are in breach',
      '01:20 | recovered | Slow{} | before it fired',
      '01:30 | recovered | HighLoad{severity="warning"} | before it fired',
    ]);
  });

  test('names the keys that a reload changes, also where a check becomes plain', async () => {
    const scenario = scenarioWith(FILE);
    for (let i = 1; i <= 6; i++) {
      const failed = i < 6 ? 0 : 9;
      scenario.wait('10s').readings({ 'shop.a.node1.failed': failed, 'orders;dc=a': 9 });
    }
    const changed = FILE.replace('ErrorRatio', 'Ratio')
      .replace('critical: 16', 'critical: 20')
      .replace('2 of 3', '5s');
    const folder = await recorded(reloaded(scenario.at('1:15'), changed));

    const { text } = await ask(replayCommand, folder, '--from', at('01:12'), '-o', 'jsonl');

    expect(text).toContain('check Slow: for 2 of 3 → 5s');
    expect(text).toContain(
      'check HighLoad: above 8 (warning), above 16 (critical) → above 8 (warning), above 20 (critical)',
    );
    expect(text).toMatch(/"what":"recovered","check":"ErrorRatio","series":"".*"isByReload":true/);
  });
});

describe('tocsin explain', () => {
  const explained = async (...flags: readonly string[]) =>
    ask(explainCommand, await recorded(SCENARIO), ...flags);
  const MIDDLE = ['--from', at('01:05'), '--to', at('01:15')];

  test('has the value of each input when the alert fired', async () => {
    const { lines } = await explained('ErrorRatio');

    expect(lines[3]).toContain('21s after it began = 20s for + 1s group wait');
    expect(lines.slice(5)).toEqual([
      ' | when it fired:',
      ' | step: the 10s before 01:30',
      ' | failed: shop.lisbon.node1.failed = 9 at 01:20',
      ' | failed: shop.lisbon.node2.failed = 1 at 01:20',
      ' | served: orders;dc=lisbon = 100 at 01:20',
      ' | sum(failed) = 10',
      ' | avg(served, 10s) = 100',
      ' | sum(failed) / avg(served, 10s) = 0.1',
      ' | firing: 0.1 is above 0.05',
    ]);
  });

  test.for([
    [['ErrorRatio', ...MIDDLE], 'pending, fires at 01:20 if the breach lasts'],
    [['HighLoad', ...MIDDLE], 'pending, fires at 02:50, after its cooldown, if the breach lasts'],
    [['Slow', ...MIDDLE], 'pending, fires if enough readings are in breach'],
    [['Slow'], 'the breach ended at 01:20, before enough readings were in breach'],
    [
      ['severity=warning'],
      'inhibited by HighLoad{series="machines.hulk.load", severity="critical"}',
    ],
  ] as const)('says why nobody was notified of %j', async ([flags, why]) => {
    expect((await explained(...flags, '--why-not', 'chat')).lines.at(-1)).toContain(why);
  });

  test.for([
    ['alertname=ErrorRatio,dc=zurich', 'does not fire: 0.01 is not above 0.05'],
    ['ErorRatio', 'did you mean ErrorRatio?'],
  ] as const)('says what is known of %s, which has no story', async ([alert, known]) => {
    const { code, talk } = await explained(alert);

    expect(talk).toContain(known);
    expect(code).toBe(1);
  });
});

describe('a what-if', () => {
  test.for([
    [['--set', 'checks.ErrorRatio.for=5m'], 'B: ErrorRatio is pending, fires at 06:00'],
    [['--without', 'check:HighLoad'], 'B: HighLoad machines.hulk.load does not fire'],
    [
      ['--set', 'checks.Slow.for=0s'],
      'only B | chat/webhook[0] | Slow machines.hulk.latency firing',
    ],
  ] as const)('takes %j', async ([flags, line]) => {
    const { code, lines } = await ask(whatIfCommand, await recorded(SCENARIO), ...flags);

    expect(lines.join('\n')).toContain(line);
    expect(code).toBe(1);
  });

  test('fills the windows of a new check from the readings long before its range', async () => {
    const scenario = scenarioWith(FILE);
    for (let hour = 1; hour <= 8; hour++) scenario.at(`${hour}:00:00`).reading('jobs', 1);
    const folder = await recorded(scenario.at('8:30:00').reading('other', 1));
    const file = await written(
      folder,
      'new.yml',
      `${FILE}  - {name: Many, series: jobs, value: 'sum(series, 12h)', above: 7}`,
    );

    const { lines } = await ask(
      whatIfCommand,
      folder,
      '--config',
      file,
      '--from',
      '2026-01-05T07:30:00Z',
    );

    expect(lines.join('\n')).toMatch(/08:00:01.* only B .* Many jobs firing/);
  });

  test.for([
    [['HighLoad', '--level', 'critical', '--above', '25'], '16 | 2', '25 | 1'],
    [['HighLoad', '--level', 'warning', '--recover', '0'], '8 | 2', '0 | 2'],
    [['HighLoad', '--cooldown', '10s'], '2m | 2', '10s | 3'],
    [['HighLoad', '--keep-firing-for', '1m'], '0s | 2', '1m | 2'],
    [['Slow', '--for', '1 of 3'], '2 of 3 | -', '1 of 3 | 1'],
  ] as const)('tunes %j', async ([flags, ...firings]) => {
    const { lines } = await ask(tuneCommand, await recorded(SCENARIO), '--check', ...flags);

    expect(lines.slice(1).map((line) => line.split(' | ', 2).join(' | '))).toEqual(firings);
  });

  test('gives a policy to a plain check in the log of an earlier release', async () => {
    const folder = await recorded(plainIncident(), [3, 9]);

    const { code, lines } = await ask(
      tuneCommand,
      folder,
      '--check',
      'HighCpu',
      '--for',
      '1 of 1,2 of 2',
    );

    expect(lines.slice(1).map((line) => line.split(' | ', 2).join(' | '))).toEqual([
      '10s | 2',
      '1 of 1 | 2',
      '2 of 2 | -',
    ]);
    expect(code).toBe(0);
  });

  test('proves itself on snapshots, and begins with the windows of one', async () => {
    const flags = ['--from', at('01:15'), '--warm-up', '1s', '--set', 'checks.ErrorRatio.for=30s'];
    const { lines, talk } = await ask(whatIfCommand, await recorded(SCENARIO, [17, 30]), ...flags);

    expect(lines.join('\n')).toMatch(/later B .*ErrorRatio.*10s later/);
    expect(talk).toMatch(/proof: .*1 of 1/);
  });

  test('does not tune a threshold without its level', async () => {
    const { code, talk } = await ask(
      tuneCommand,
      await recorded(SCENARIO),
      '--check',
      'HighLoad',
      '--above',
      '25',
    );

    expect(talk).toContain('HighLoad has the levels warning, critical');
    expect(code).toBe(2);
  });

  test('bisects to the expression that loses a notification', async () => {
    const folder = await recorded(SCENARIO);
    const after = FILE.replace('sum(failed)', 'min(failed)').replace('2m', '3m');
    const files = [await written(folder, 'a.yml', FILE), await written(folder, 'b.yml', after)];

    const { lines } = await ask(bisectCommand, folder, ...files, '--expect', 'to=shopteam');

    expect(lines.slice(1)).toEqual([
      expect.stringContaining('checks.ErrorRatio.value: "sum(failed)'),
    ]);
  });
});

test('a report has the time that an alert was pending before its range, and the values of its inputs', async () => {
  const stdout = new Captured();
  const stderr = new Captured();
  const range = { from: { kind: 'time', at: Date.parse(at('01:05')) }, to: null } as const;

  await report({ directory: await recorded(SCENARIO), range, output: 'md' }, { stdout, stderr });

  expect(stdout.text).toContain(
    '| ErrorRatio on dc=lisbon | shopteam | 21s | for 20s, group wait 1s |',
  );
  expect(stdout.text).toMatch(/When it last fired: step: .*; failed: shop.lisbon.node1.failed = 9/);
});

describe('tocsin snapshot', () => {
  test('shows the pending instances of some alerts', async () => {
    const flags = [at('01:15'), '--where', 'alertname=~"ErrorRatio|HighLoad"'];
    const { lines } = await ask(
      snapshotCommand,
      'show',
      await recorded(SCENARIO),
      '-owide',
      ...flags,
    );

    expect(lines.filter((line) => / \| (?:pending|cooldown) \| /.test(line))).toEqual([
      'machines.hulk.load | warning | pending | 01:10 | 9 | {alertname="HighLoad"}',
      'machines.hulk.load | critical | cooldown | - | 9 | {alertname="HighLoad"}',
      'dc=lisbon | - | pending | 01:00 | 0.1 | {alertname="ErrorRatio"}',
    ]);
  });

  test('compares the alerts of instances, and leaves their windows out', async () => {
    const { lines } = await ask(
      snapshotCommand,
      'diff',
      await recorded(SCENARIO),
      at('00:55'),
      at('01:05'),
    );

    expect(lines.filter((line) => line.includes('→'))).toEqual([
      'ErrorRatio on dc=lisbon: ok → pending',
    ]);
  });
});

describe('tocsin test', () => {
  test('records all series of the instances that were in breach, and passes', async () => {
    const folder = await recorded(SCENARIO);
    const file = path.join(folder, '..', 'incident.yml');

    const { talk } = await ask(testCommand, '--record', folder, file);

    expect(talk).toContain('2 of 2 notifications of the record are in this test');
    expect((await readFile(file, 'utf8')).match(/\S*(?:lisbon|zurich)\S*(?=:)/g)).toEqual([
      'orders;dc=lisbon',
      'shop.lisbon.node1.failed',
      'shop.lisbon.node2.failed',
    ]);
    expect((await ask(testCommand, file)).code).toBe(0);
  });

  test.for([
    [
      "shop.a.node1.failed: '1x3', 'orders;dc=a': '100x3'",
      'dc=a: does not fire: 0.01 is not above 0.05',
    ],
    ["shop.a.node1.failed: '1x3', 'order;dc=a': '100x3'", 'matches nothing with orders;dc=<dc>'],
    ["shop.a.node1.failed: '1x2 9', 'orders;dc=a': '100x3'", 'ErrorRatio is pending, fires at 50s'],
  ] as const)('says why %s causes no notification', async ([series, why]) => {
    const folder = path.join(await temporaryFolder(), 'none');
    await written(folder, 'tocsin.yml', FILE);
    const pages = `[{to: shopteam, firing: ['{alertname="ErrorRatio", dc="a"}']}]`;
    const one = `{name: ratio, interval: 10s, series: {${series}}, expect: {pages: ${pages}}}`;

    const { code, text } = await ask(
      testCommand,
      await written(folder, 't.yml', `config: tocsin.yml\ntests: [${one}]`),
    );

    expect(text).toContain(why);
    expect(code).toBe(1);
  });
});

describe('a redacted export', () => {
  const NAMES =
    /ErrorRatio|HighLoad|Slow|shop|lisbon|zurich|node\d|failed|served|orders|machines|hulk|warning|critical/g;

  /** The events of the export, and all that its log and its states hold. */
  async function redacted(from: string | null, keptLabels: readonly string[]) {
    const out = path.join(await temporaryFolder(), 'incident');
    const stdout = new Captured();
    const stderr = new Captured();
    const range = {
      from: from === null ? null : ({ kind: 'time', at: Date.parse(at(from)) } as const),
      to: null,
    };
    const code = await exportTo(
      { directory: await recorded(SCENARIO), range, out, keptLabels },
      { stdout, stderr },
    );
    expect({ code, talk: stderr.text }).toMatchObject({ code: 0 });
    const events = await ask(replayCommand, out, '-o', 'jsonl');
    expect(events).toMatchObject({ code: 0 });
    const texts = [events.text];
    for (const point of from === null ? ['latest'] : ['previous', 'latest']) {
      const shown = await ask(snapshotCommand, 'show', out, point, '-o', 'jsonl');
      expect(shown.text).toContain('instance:');
      texts.push(shown.text);
    }
    return { out, events: events.text, names: [...new Set(texts.join().match(NAMES))].sort() };
  }

  // At 0:35 two levels fire; at 1:15 three alerts are pending.
  test.for([[null], ['00:35'], ['01:15']] as const)(
    'from %j has the same effects and no name',
    async ([from]) => {
      const { events, names } = await redacted(from, []);

      expect(events).toMatch(/"what":"firing".*"dc":"[a-z]+-\d+"/);
      expect(names).toEqual([]);
    },
  );

  test('keeps the values of a capture and the levels where their labels are kept', async () => {
    const { names, out } = await redacted('00:35', ['dc', 'severity']);

    expect(names).toEqual(['critical', 'lisbon', 'warning', 'zurich']);
    expect((await ask(explainCommand, out, 'dc=lisbon')).text).toContain(
      'was notified by webhook · first notification',
    );
  });
});
