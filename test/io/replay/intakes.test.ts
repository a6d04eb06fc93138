/** Intakes in the tools that read a log: replay, explain, report, what-ifs and exports. */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { keyHashOf } from '../../../src/io/base/lib/key-hash.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { configCommand } from '../../../src/io/cli/history/config.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { messageCommand } from '../../../src/io/cli/history/message.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { verifyCommand } from '../../../src/io/cli/history/verify.ts';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { parseMatchers } from '../../../src/io/config/matcher-text.ts';
import { explain } from '../../../src/io/service/queries/explain/explain.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { BASE, Tools, ZABBIX } from '../../projections/intakes/tools.ts';
import type { Scenario } from '../../support/scenario.ts';
import { temporaryFolder } from '../cli/recording.ts';
import { ask, recorded } from './incident.ts';
import { eventfulHalfHour, FILE, KEY, MARKUP, says, site, WITH_KEY_FILE } from './intake-site.ts';

let folder = '';
let halfHour: ReturnType<typeof eventfulHalfHour> | undefined;

async function recordHalfHour(): Promise<void> {
  halfHour ??= eventfulHalfHour();
  const { scenario, snapshotAt } = halfHour;
  folder = await recorded(scenario, [snapshotAt]);
}

test("the history of an intake's alert names no lost readings, and calls a warning no refusal", async () => {
  const scenario = site().at('1:00').sends('trigger', 'private-disk', says('private disk is full'));
  const losses = [{ reason: 'queue-full', count: 32 }];
  scenario.append({ kind: 'lost', node: 'n1', withinMs: 60_000, losses });
  const refusal = 'accepted, but a page can be lost';
  scenario.append({ kind: 'intake', intake: 'zabbix', format: 'opsgenie', events: [], refusal });

  const { lines } = await ask(explainCommand, await recorded(scenario), 'intake_id=private-disk');

  expect(lines.join('\n')).toContain('a page can be lost');
  expect(lines.join('\n')).not.toMatch(/readings lost|refused/);
});

describe('the history', () => {
  beforeEach(recordHalfHour);

  const story = async (id: string, ...flags: readonly string[]) =>
    (await ask(explainCommand, folder, `intake_id=private-${id}`, ...flags)).lines.join('\n');

  test('says how each alert began and ended, and counts repeated triggers in one line', async () => {
    const disk = await story('disk');
    expect(disk).toContain('opened through the intake zabbix with the id "private-disk"');
    expect(disk.match(/repeated an open alert.*/g)).toEqual(['repeated an open alert | ×30']);
    expect(disk).toMatch(
      /sender's clock[^]*message is missing[^]*its sender closed it[^]*alert that was not open/,
    );
    expect(await story('fan')).toContain('ana closed it');
    expect(await story('b')).toContain('without a recovery: its intake was removed');
    expect(await story('link')).toMatch(
      /last trigger came at 20:00.*close_after \(20m\) ends it at 40:00/,
    );
    expect(await story('group')).toContain('tried to close an alert that was not open');
  });

  test('calls a rise of the severity neither an edit nor a recovery', async () => {
    const load = await story('load', '--why-not', 'ben');
    const replayed = await ask(replayCommand, folder, '--alert', 'intake_id=private-load');
    expect(load).toContain('why not ben: a rise of its severity has replaced the alert');
    expect(load).toContain('it expired, because no trigger came for close_after');
    expect(load + replayed.text).not.toMatch(/edit|alerts have resolved/);
  });

  test('calls no alert resolved that was closed, has expired, or has ended with its intake', async () => {
    const fan = await story('fan');
    const load = await story('load');
    expect(fan).toMatch(/, closed 05:00[^]*that it was closed · all alerts ended/);
    expect(load).toMatch(/, expired 26:00[^]*that it expired · all alerts ended/);
    expect(fan + load).not.toMatch(/resol/);
    expect(await story('b')).toContain(', ended 08:00');
    expect(await story('disk')).toContain('that it resolved · all alerts resolved');
    const { text } = await ask(reportCommand, folder, '-o', 'md');
    expect(text).toMatch(/\| closed: private \{\{.* \| all alerts ended \|/);
    expect(text).toMatch(/\| expired: private load.* \| all alerts ended \|/);
    expect(text).toMatch(/\| resolved: private disk.* \| all alerts resolved \|/);
    expect(text).not.toMatch(/resolved: private (?:load|\{)/);
    expect(text).toMatch(/private load.*, expired \d\d:/);
    expect(text).toMatch(/private \{\{.*, closed \d\d:/);
  });

  test('replay, --against and what-ifs say that such an alert has ended', async () => {
    const closed = site().sends('trigger', 'fan').at('1:00').closesByHand('fan').at('9:00');
    const data = await recorded(closed);
    const empty = await recorded(site().at('9:00').sends('close', 'x'));
    const timeline = await ask(replayCommand, data, '--what', 'notify');
    const whatIf = await ask(whatIfCommand, data, '--without', 'intake:zabbix');
    const against = await ask(replayCommand, data, '--against', empty);
    expect(timeline.text).toContain('is due · all alerts ended');
    expect(whatIf.text).toMatch(/ ended .*A: all alerts ended/);
    expect(against.text).toContain('zabbix fan ended');
    expect(timeline.text + whatIf.text + against.text).not.toContain('resolved');
  });

  test.each([
    ['LINK', 1, 'link'],
    ['link is down', 2, 'link'],
    ['load', 1, 'load'],
    ['disk', 1, 'disk'],
  ])('gives the fingerprint of the alert with "%s" in its summary', async (text, code, id) => {
    const answer = await ask(explainCommand, folder, text);
    expect(answer.code).toBe(code);
    expect(answer.talk).toMatch(new RegExp(`^  [0-9a-f]{16}  private ${id} is`, 'm'));
  });

  test('takes the headline that a message has for the alert of an intake', async () => {
    const answer = await ask(explainCommand, folder, 'private link is down (zabbix, critical)');
    expect(answer).toMatchObject({ code: 0, text: expect.stringContaining('private-link') });
  });

  test('reports a syntax error for words that are in no summary', async () => {
    const { code, talk } = await ask(explainCommand, folder, 'no such words');
    expect({ code, talk }).toMatchObject({
      code: 2,
      talk: expect.stringContaining('at character 1'),
    });
  });

  test('tells what the intake last got if no alert matches', async () => {
    const { talk } = await ask(explainCommand, folder, 'intake_id=private-unknown');
    expect(talk).toMatch(/"close" for the id "private-unknown".*was not open.*message is missing/);
  });

  test("names alerts by their summaries, and a sender's text stays text", async () => {
    const texts = async (...args: Parameters<typeof ask>) => (await ask(...args)).text;
    const markdown = await texts(reportCommand, folder, '-o', 'md');
    const html = await texts(reportCommand, folder, '-o', 'html');
    const table = await texts(explainCommand, folder, 'zabbix');
    const fan = await texts(explainCommand, folder, 'intake_id=private-fan');
    expect(markdown).toContain('| chat | private disk is full (zabbix, critical) |');
    expect(markdown).toContain('{{ 1 }} \\<script\\> \\|');
    expect(html).toContain('{{ 1 }} &');
    expect(html).not.toContain('<script> ');
    expect(table).toContain('private link is down');
    expect(markdown + html + table + fan).not.toMatch(/\p{Cc}\[31m|^next line/mu);
    const json = await texts(
      replayCommand,
      folder,
      '--what',
      'firing,notify',
      '--alert',
      'intake_id=private-fan',
      '-o',
      'json',
    );
    const [firing, notify] = JSON.parse(json).moments;
    expect(firing).toMatchObject({ annotations: { summary: MARKUP }, intake: { summary: MARKUP } });
    expect(await texts(messageCommand, folder, String(notify.index))).toContain('{{ 1 }}');
  });

  test('shows no key and no hash of a key, and --where selects open alerts', async () => {
    for (const { text } of [
      await ask(configCommand, 'log', folder, '-o', 'json'),
      await ask(configCommand, 'diff', folder),
      await ask(snapshotCommand, 'show', folder, '-o', 'json'),
      await ask(reportCommand, folder, '-o', 'json'),
    ]) {
      expect(text).toContain('grafana');
      for (const secret of [KEY, keyHashOf(KEY)]) expect(text).not.toContain(secret);
    }
    const where = ['--table', 'intakeAlerts', '--where', 'severity=warning'];
    const { text } = await ask(snapshotCommand, 'show', folder, ...where);
    expect(text).toContain('private-load');
    expect(text).not.toContain('private-disk');
  });
});

test('a report tells equal summaries apart by their hosts', async () => {
  const scenario = site();
  for (const host of ['db-1', 'db-2'])
    scenario.sends('trigger', `event-${host.at(-1)}`, { annotations: { summary: 'Down', host } });
  const { text } = await ask(reportCommand, await recorded(scenario.at('1:00')), '-o', 'md');
  for (const host of ['db-1', 'db-2'])
    expect(text).toContain(`| Down (zabbix, critical, ${host}) |`);
});

test('verify proves a log with intakes, and --against names the alert that only one log has', async () => {
  const a = site().sends('trigger', 'disk');
  const b = site().sends('trigger', 'disk');
  a.at('1:00').sends('trigger', 'fan');
  for (const scenario of [a, b]) scenario.at('10:00').sends('close', 'unknown');
  const data = await recorded(a, [a.log.length - 1]);
  expect((await ask(verifyCommand, data)).code).toBe(0);
  const { text } = await ask(replayCommand, data, '--against', await recorded(b));
  expect(text).toContain('zabbix fan');
  expect(text).not.toContain('zabbix disk');
});

describe('the explanation of a running node', () => {
  const explained = ({ now, state }: Scenario, query: string) => {
    const parsed = parseMatchers(query, false);
    const selector = { matchers: parsed.ok ? parsed.value : [] };
    return runToCompletion(explain({ state, now, localTimeIn }, selector, '/data'));
  };

  test.each<[string, (scenario: Tools) => unknown]>([
    [
      'close_after (20m) ends it at 2026-01-05T00:21:00',
      (scenario) => scenario.sends('trigger', 'a', says('', { severity: 'info' })),
    ],
    ['Then its sender closed it', (scenario) => scenario.sends('close', 'a')],
    ['Then ana closed it', (scenario) => scenario.closesByHand('a')],
    [
      'no trigger came for close_after',
      (scenario) => scenario.sends('acknowledge', 'a').at('20:01'),
    ],
    ['its intake was removed', (scenario) => scenario.reload(BASE)],
    ['was renamed', (scenario) => scenario.reload(FILE.replace('name: zabbix', 'name: new'))],
    [
      'has raised the severity',
      (scenario) => scenario.sends('trigger', 'a', says('', { severity: 'critical' })),
    ],
  ])('says "%s"', (text, act) => {
    const scenario = site().sends('trigger', 'a', says('', { severity: 'error' }));
    act(scenario.at('1:00'));
    const [alert] = explained(scenario, 'intake=zabbix,severity=error').alerts;
    expect(alert?.origin?.text).toContain(text);
  });

  test.each([
    ['alertname=zabbix', 'Its last event was "close" for the id "a"'],
    ['intake=zabbix', 'it tried to close an alert that was not open'],
    ['intake_id=a', 'The intake zabbix has no open alert'],
    ['intake=grafana', 'It has accepted no event'],
    ['intake=zabix', 'did you mean zabbix?'],
  ])('answers %s if no alert is open', (query, text) => {
    expect(explained(site().sends('close', 'a'), query).hint).toContain(text);
  });
});

describe('a what-if', () => {
  beforeEach(recordHalfHour);

  const whatIf = async (data: string, ...flags: readonly string[]) => {
    const { code, talk, text } = await ask(whatIfCommand, data, ...flags, '-o', 'json');
    expect(talk).not.toContain('error:');
    const { pages } = JSON.parse(text) as {
      pages: { a: Side | null; b: Side | null; integration: string }[];
    };
    return { code, pages, talk };
  };
  type Side = { firing: string[]; resolved: string[]; decidedAt: string };

  test('folds the events again under another close_after or policy', async () => {
    const shorter = await whatIf(folder, '--set', 'intakes.zabbix.close_after=5m');
    const lost = shorter.pages.filter(
      ({ b, integration }) => b === null && integration === 'ben/webhook[0]',
    );
    // An unanswered alert outlasts close_after, so only its end comes sooner.
    expect(lost.flatMap(({ a }) => a?.firing)).toEqual([]);
    expect(shorter.pages.flatMap(({ b }) => b?.resolved)).toContain(
      'zabbix "private load is high"',
    );
    const tuned = await ask(tuneCommand, folder, '--check', 'zabbix', '--close-after', '1h');
    expect(tuned.lines.map((line) => line.split(' | ')[0])).toEqual(['CLOSE-AFTER', '20m', '1h']);
    const sooner = await whatIf(folder, '--set', 'escalations.ops.steps.0.wait=2m');
    const gained = sooner.pages.filter(
      ({ a, integration }) => a === null && integration === 'ben/webhook[0]',
    );
    expect(gained.some(({ b }) => b?.resolved.join().includes('{{ 1 }}'))).toBe(true);
  });

  test('sends events to the new name of a key, and the close by a person follows', async () => {
    const file = path.join(await temporaryFolder(), 'new.yml');
    await writeFile(file, FILE.replace('name: zabbix', 'name: renamed'));
    const { pages } = await whatIf(folder, '--config', file, '--to', '2026-01-05T00:06:00Z');
    const ends = pages.flatMap(({ b }) =>
      b?.resolved.join().startsWith('renamed "private {{') ? [b.decidedAt] : [],
    );
    expect(new Set(ends)).toEqual(new Set(['2026-01-05T00:05:00.000Z']));
  });

  test.each(['mapping.summary=x', 'labels={team: x}', 'severity=info', 'max_open=1'])(
    'cannot try %s, and says so',
    async (setting) => {
      const { code, talk } = await whatIf(folder, '--set', `intakes.grafana.${setting}`);
      expect(talk).toMatch(/intakes\.grafana\.\w+ cannot be answered.*translated already/);
      expect(code).toBe(3);
    },
  );

  test('keeps a rename although it reads no key_file', async () => {
    const scenario = site(WITH_KEY_FILE).at('1:00').sends('trigger', 'a').at('2:00');
    scenario.reload(WITH_KEY_FILE.replace('name: zabbix', 'name: new')).at('15:00');
    const same = await whatIf(await recorded(scenario), '--set', 'route.repeat_interval=9h');
    expect(same).toMatchObject({ code: 0, pages: [] });
  });

  test.each(['file', 'API'] as const)('edits or leaves out an intake of the %s', async (owner) => {
    const scenario = owner === 'file' ? site() : site(BASE).intakes(ZABBIX);
    const data = await recorded(scenario.at('1:00').sends('trigger', 'a').at('15:00'));
    const without = await whatIf(data, '--without', 'intake:zabbix');
    expect(without.pages.map(({ b }) => b)).toEqual([null, null, null, null]);
    const rerouted = await whatIf(data, '--set', 'intakes.zabbix.routes.0.receiver=mail');
    expect(rerouted.pages.map(({ integration }) => integration).sort()).toEqual([
      'chat/webhook[0]',
      'mail/webhook[0]',
    ]);
  });
});

describe('a redacted export', () => {
  /** Exports the log, and returns all that the export holds. The command fails unless each entry has the same effect. */
  async function redacted(data: string, ...flags: readonly string[]) {
    const out = path.join(await temporaryFolder(), 'out');
    const { code, talk } = await ask(exportCommand, data, '--out', out, '--redact', ...flags);
    expect({ code, talk }).toMatchObject({ code: 0 });
    const files = (await readdir(out, { recursive: true, withFileTypes: true })).filter((each) =>
      each.isFile(),
    );
    const bytes = await Promise.all(
      files.map((each) => readFile(path.join(each.parentPath, each.name), 'latin1')),
    );
    const replayed = await ask(replayCommand, out, '-o', 'json');
    const state = await ask(snapshotCommand, 'show', out, '-o', 'json');
    return { out, text: replayed.text + state.text + bytes.join() };
  }

  test.for([[], ['--from', '2026-01-05T00:03:30Z']])(
    'has nothing of the senders, and the same rise %j',
    async (range) => {
      await recordHalfHour();
      const { out, text } = await redacted(folder, ...range);
      expect(text).toMatch(/"effect": ?"raised"/);
      expect(text).not.toMatch(new RegExp(`private|zabbix|grafana|is missing|${keyHashOf(KEY)}`));
      expect((await ask(whatIfCommand, out, '--set', 'route.repeat_interval=9h')).code).toBe(0);
    },
  );

  test.for([[], ['--keep', 'intake'], ['--keep', 'alertname'], ['--keep', 'severity']])(
    'follows a rename and a hold %j',
    async (flags) => {
      const source = FILE.replace('{name: ops,', '{name: ops, ack_hold: 1h,');
      const scenario = site(source).sends('trigger', 'private-a').at('1:00');
      scenario.sends('acknowledge', 'private-a').at('2:00').sends('close', 'private-a');
      scenario.at('3:00').sends('trigger', 'private-a').sends('trigger', 'private-b').at('4:00');
      scenario.reload(source.replace('name: zabbix', 'name: other')).at('5:00');
      const data = await recorded(scenario.closesByHand('private-b').at('20:00'));
      for (const range of [[], ['--from', '2026-01-05T00:02:30Z']]) {
        const { text } = await redacted(data, ...flags, ...range);
        expect(text).toContain('replacedBy');
        expect(text).not.toContain('private');
      }
    },
  );

  test('follows a rename through the API', async () => {
    const scenario = new Tools('API', [`{name: zabbix, key: ${KEY}, routes: [{escalation: ops}]}`]);
    scenario.sends('trigger', 'private-a').at('1:00');
    scenario.intakes(`{name: private-name, key: ${KEY}, routes: [{escalation: ops}]}`);
    const data = await recorded(scenario.at('15:00'));
    for (const range of [[], ['--from', '2026-01-05T00:00:30Z']]) {
      const { text } = await redacted(data, ...range);
      expect(text).toContain('replacedBy');
      expect(text).not.toMatch(/private|zabbix/);
    }
  });
});
