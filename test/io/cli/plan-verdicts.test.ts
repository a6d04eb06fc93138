/** What the verdict and the sections of `tocsin plan` say where a reader could be misled, and how the command reports errors. */

import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { askTool } from '../../../src/io/cli/history/ask-tool.ts';
import { planCommand } from '../../../src/io/cli/what-if/plan.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { define } from '../../support/scenario-definitions.ts';
import { ask, recorded, scenarioWith } from '../replay/incident.ts';
import { edited, history, planOf, reload, SITE, written } from './plan-site.ts';
import { Captured } from './recording.ts';

const CPU = { 'servers.a.cpu': 95 };

describe('an alert that has paged before the range, and still fires', () => {
  const plan = async (...edits: readonly (readonly [string, string])[]) => {
    const folder = await recorded(history().readings(CPU).at('59:00').readings(CPU));
    return planOf(folder, edited(SITE, ...edits), '--from', '2026-01-05T00:58:00Z');
  };

  test.for(['above: 300', 'above: 300, labels: {team: storage}'])('is lost with %s', async (to) => {
    expect(await plan(['above: 90', to])).toMatchObject({
      code: 1,
      summary: '1 firing alert would stop paging.',
    });
  });

  test('is not lost with a longer for, because it is still in breach', async () => {
    expect((await plan(['for: 1m', 'for: 30m'])).firing.lostCount).toBe(0);
  });
});

describe('a pattern that matches no series', () => {
  const verdictOf = async (from: string, to: string) => {
    const file = await written(edited(SITE, [from, to]));
    const { code, lines } = await ask(planCommand, await recorded(history()), file);
    return [code, lines[0]];
  };

  test('fails the plan if the check pages and has series now', async () => {
    expect(await verdictOf('*.disk', '*.dsik')).toEqual([
      1,
      'FAIL: 1 paging check would lose its series.',
    ]);
  });

  test.for([
    ['*.swap', '*.swpa'],
    ['checks:\n', 'checks:\n  - {name: New, series: soon, above: 1, severity: critical}\n'],
  ])('is otherwise a warning, which the verdict counts: %j', async ([from, to]) => {
    expect(await verdictOf(from, to)).toEqual([
      0,
      'WARNING: no lost page was found, but read the 1 new warning below.',
    ]);
  });
});

describe('an item that a file of definitions no longer has', () => {
  const QUEUE = { series: 'servers.*.disk', above: 50 };
  const fileWith = (...names: readonly string[]) =>
    JSON.stringify({ checks: names.map((name) => ({ name, ...QUEUE })) });
  const notesOf = async (file: string, base?: string) => {
    const scenario = history();
    for (const name of ['Old', 'Kept']) {
      const context = { applied: scenario.state.config.command, classicNames: false };
      const { definition } = readDefinition('checks', name, JSON.stringify(QUEUE), context);
      scenario.append(define({ kind: 'checks', name, expected: null, definition }));
    }
    const flags = base === undefined ? [] : ['--base', await written(base)];
    return (await planOf(await recorded(scenario.at('41:00')), file, ...flags)).notes;
  };

  test('is named with --base, unless it is already deleted', async () => {
    expect(await notesOf(fileWith('Kept'), fileWith('Kept', 'Old', 'Gone'))).toEqual([
      expect.stringMatching(/no longer has checks\/Old, but it stays.*definition rm checks Old/),
    ]);
  });

  test('gets one general note without --base, if the file adds an item', async () => {
    expect(await notesOf(fileWith('Kept'))).toEqual([]);
    expect(await notesOf(fileWith('New', 'Newer'))).toEqual([
      expect.stringContaining('deletes nothing'),
    ]);
  });
});

test('the page of a new check is shown, although it makes another page wait for a bundle and lapse', async () => {
  const file = `route: {receiver: none, escalation: urgent, group_by: [alertname, series], group_wait: 1s, group_interval: 10s}
receivers: [{name: none}]
people: [{name: ana, ntfy_configs: [{api_url: 'http://127.0.0.1:1/', topic: ana}]}]
escalations: [{name: urgent, steps: [{notify: [ana], wait: 1h}]}]
checks:
  - {name: HighCpu, series: 'cpu.*', above: 90}\n`;
  const withCheck = `${file}  - {name: DiskFull, series: disk, above: 90}\n`;
  const play = (source: string) => {
    const scenario = scenarioWith(source).at('1:00').readings({ disk: 95 });
    scenario.at('1:05').readings({ 'cpu.a': 95, 'cpu.b': 95, 'cpu.c': 95, 'cpu.d': 95 });
    scenario.at('1:10').readings({ 'cpu.e': 95 }).at('1:30').readings({ 'cpu.e': 0 });
    return scenario.at('9:00').readings({ disk: 95 });
  };
  const folder = await recorded(play(file));
  const path = await written(withCheck);

  const plan = await ask(planCommand, folder, path);
  const whatIf = await ask(whatIfCommand, folder, '--config', path);

  // A real run with the new check confirms that the page about cpu.e is never sent.
  const sentWith = (source: string) => JSON.stringify(play(source).notifications);
  expect([file, withCheck].map((each) => sentWith(each).includes('cpu.e'))).toEqual([true, false]);
  expect(whatIf.text).toContain('given up, after 0 attempts');
  expect(plan.text).toContain('DiskFull disk would have reached ana');
});

test('the title of the firing alerts does not deny an alert that would begin to fire', async () => {
  const file = await written(edited(SITE, ['above: 95', 'above: 5']));

  const { text } = await ask(planCommand, await recorded(history()), file);

  expect(text).toContain(
    'No alert fires without the edits, but 1 would fire with them\n  DiskFull on servers.a.disk would begin to fire',
  );
});

test.for(['for: 2m', 'for: 0s'])('a renamed check with %s loses no page', async (to) => {
  const file = edited(SITE, ['HighCpu', 'CpuHigh'], ['for: 1m', to]);

  const plan = await planOf(await recorded(history()), file);

  expect(plan).toMatchObject({ code: 0, history: { lostIncidents: [] } });
});

test.for(['above: 90', "value: 'avg(series, 1m)', above: 90"])(
  'a renamed check with a longer for loses no page while its values change: %s',
  async (condition) => {
    const site = edited(SITE, ['above: 90', condition]);
    const scenario = scenarioWith(site);
    for (let i = 0; i < 60; i++) {
      const value = i >= 10 && i < 40 ? 92 + i / 10 : 20;
      scenario.wait('15s').readings({ 'servers.a.cpu': value });
    }
    const file = edited(site, ['HighCpu', 'CpuHigh'], ['for: 1m', 'for: 2m']);

    const plan = await planOf(await recorded(scenario), file);

    expect(plan).toMatchObject({ code: 0, history: { lostIncidents: [], newIncidents: [] } });
    expect(plan.history?.differences).toBeGreaterThan(0);
  },
);

test('two renamed checks with one breach lose no page if they fire in another order', async () => {
  const busy = "{name: Busy, series: 'servers.*.cpu', above: 80, for: 0s, severity: warning}";
  const site = edited(SITE, ['checks:\n', `checks:\n  - ${busy}\n`]);
  const file = edited(site, ['HighCpu', 'CpuHigh'], ['Busy', 'Loaded'], ['for: 0s', 'for: 3m']);

  expect((await planOf(await recorded(history(site)), file)).history?.lostIncidents).toEqual([]);
});

describe('a check that is renamed while its condition changes', () => {
  const planWith = async (condition: string, ...edits: readonly (readonly [string, string])[]) => {
    const site = edited(SITE, ["series: 'servers.*.cpu', above: 90", condition]);
    const scenario = scenarioWith(site);
    for (let i = 0; i < 80; i++) {
      const value = i >= 10 && i < 60 ? Math.min(99, 80 + i / 2) : 20;
      scenario.wait('15s').readings({ 'servers.a.cpu': value, 'servers.b.cpu': 20 });
    }
    return planOf(await recorded(scenario), edited(site, ['HighCpu', 'CpuHigh'], ...edits));
  };
  const PLAIN = "series: 'servers.*.cpu', above: 90";
  const WINDOW = "series: 'servers.*.cpu', value: 'avg(series, 1m)', above: 90";
  const CAPTURE = "series: {cpu: 'servers.<host>.cpu'}, value: 'avg(cpu, 1m)', above: 90";

  test.for([
    [PLAIN, 'above: 90', 'above: 93'],
    [PLAIN, 'above: 90', 'above: 86'],
    [PLAIN, PLAIN, WINDOW],
    [WINDOW, 'series, 1m', 'series, 3m'],
    [CAPTURE, 'above: 90', 'above: 93'],
  ] as const)('loses no page that it still sends: %j', async ([condition, from, to]) => {
    const plan = await planWith(condition, [from, to]);

    expect(plan).toMatchObject({ code: 0, history: { lostIncidents: [], newIncidents: [] } });
    expect(plan.history.differences).toBeGreaterThan(0);
  });

  test.for([
    ['above: 90', 'above: 100'],
    [PLAIN, "series: 'servers.b.cpu', above: 10"],
    ['above: 90', 'below: 100'],
  ] as const)('loses the page that it no longer sends: %j', async (edit) => {
    expect((await planWith(PLAIN, edit)).history.lostIncidents).toHaveLength(1);
  });

  test('loses the page about one host, although it now pages about another host', async () => {
    const plan = await planWith(CAPTURE, ['avg(cpu, 1m)', '115 - avg(cpu, 1m)']);

    expect(plan.history.lostIncidents).toHaveLength(1);
  });

  test('loses no page if another check keeps the old name', async () => {
    const namesake = "{name: HighCpu, series: 'lab.*.cpu', above: 90, labels: {team: lab}}";

    const plan = await planWith(
      PLAIN,
      ['above: 90', 'above: 93'],
      ['checks:\n', `checks:\n  - ${namesake}\n`],
    );

    expect(plan.history.lostIncidents).toEqual([]);
  });

  test('is not taken for a new check that fires earlier, if only its for changes', async () => {
    const added =
      "{name: Busy, series: 'servers.*.cpu', above: 80, severity: critical, labels: {team: lab}}";

    const plan = await planWith(
      PLAIN,
      ['for: 1m', 'for: 3m'],
      ['checks:\n', `checks:\n  - ${added}\n`],
      ['  routes:\n', `  routes:\n    - {matchers: ['team="lab"'], receiver: storage-chat}\n`],
    );

    expect(plan.history).toMatchObject({ lostIncidents: [], newIncidents: [] });
  });
});

describe('an error', () => {
  /** Asks a mock on loopback that answers with `status`, or that hangs up if `status` is null. */
  async function askMock(status: number | null, ...flags: readonly string[]) {
    const server = createServer((request, response) => {
      if (status === null) request.socket.destroy();
      else response.writeHead(status, { connection: 'close' }).end('scope what-if is required');
    });
    onTestFinished(() => void server.close());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const stdout = new Captured();
    const stderr = new Captured();
    const args = ['plan', await written(SITE), '--url', url, ...flags];
    return { code: await askTool(args, { stdout, stderr }), text: stdout.text, talk: stderr.text };
  }

  test.for([401, 403])('with the status %i does not exit like a lost page', async (status) => {
    expect(await askMock(status)).toMatchObject({ code: 2, text: '' });
  });

  test.for([
    [403, 2, 'scope what-if is required', ['-o', 'md']],
    [null, 4, 'did not respond', ['--output=md']],
  ] as const)('with the status %s becomes the comment', async ([status, code, words, flags]) => {
    const asked = await askMock(status, ...flags);

    expect(asked).toMatchObject({ code, talk: expect.stringContaining(words) });
    expect(asked.text).toMatch(new RegExp(`^### ERROR: [^]*${words}`));
  });

  test('about a data directory or a file becomes the comment too', async () => {
    const folder = await recorded(history());
    const file = await written(SITE);

    for (const args of [
      [`${folder}/none`, file],
      [folder, `${file}.none`],
    ])
      expect(await ask(planCommand, ...args, '-o', 'md')).toMatchObject({
        code: 2,
        text: expect.stringMatching(/^### ERROR: [^]*none/),
      });
  });
});

test('a webhook that was removed in the range does not count as a new receiver that replaces another', async () => {
  const pager = `  - {name: pager, webhook_configs: [{url: 'http://127.0.0.1:1/pager'}]}\n`;
  const chat = `  - {name: chat, webhook_configs: [{url: 'http://127.0.0.1:1/chat'}]}\n`;
  const checks = `checks: [{name: HighCpu, series: 'servers.*.cpu', above: 90}]\n`;
  const routes = 'routes: [{receiver: chat, continue: true}, {receiver: pager}]';
  const scenario = scenarioWith(
    `route: {receiver: pager, ${routes}}\nreceivers:\n${pager}${chat}${checks}`,
  );
  scenario.at('1:00').readings(CPU).at('9:00').readings({ 'servers.a.cpu': 0 }).at('30:00');
  reload(scenario, `route: {receiver: pager}\nreceivers:\n${pager}${checks}`).at('40:00');
  const folder = await recorded(scenario);

  const { code } = await ask(
    whatIfCommand,
    folder,
    '--without',
    'receiver:pager',
    '--fail-if-lost',
  );

  expect(code).toBe(1);
});

test('a webhook that gets its former name back loses no page', async () => {
  const fileWith = (name: string) => `route: {receiver: ${name}}
receivers: [{name: ${name}, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
checks: [{name: HighCpu, series: 'servers.*.cpu', above: 90}]`;
  const calm = { 'servers.a.cpu': 0 };
  const scenario = scenarioWith(fileWith('pager'))
    .at('1:00')
    .readings(CPU)
    .at('9:00')
    .readings(calm);
  reload(scenario.at('20:00'), fileWith('beeper'))
    .at('21:00')
    .readings(CPU)
    .at('29:00')
    .readings(calm);

  const plan = await planOf(await recorded(scenario.at('50:00')), fileWith('pager'));

  expect(plan.verdict).toBe('ok');
});
