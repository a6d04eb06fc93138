/** `tocsin log` prints the commands of a log and the readings of series, says what the log lacks, and shows no secret. */

import { readdir, readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { logCommand } from '../../../src/io/cli/history/log.ts';
import { commandsSchema, readingsSchema } from '../../../src/io/cli/history/replay-documents.ts';
import { FORMATS } from '../../../src/io/cli/shared/render-table.ts';
import { ROW_KINDS } from '../../../src/io/replay/entries/entry-rows.ts';
import { Fold } from '../../../src/io/replay/recording/fold.ts';
import { decodeBatch, encodeBatch } from '../../../src/log/codec.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { rowAt } from '../../../src/projections/fold/state/store/paged-table.ts';
import { EMPTY_CONFIG, encodeConfState } from '../../../src/raft/confchange.ts';
import { commandsOf, KINDS } from '../../commands/arbitraries.ts';
import { LOGS, readLogs, statesOf } from '../../released/pinned-logs.ts';
import { credentials, HASH_MARK } from '../../support/accounts.ts';
import type { Scenario } from '../../support/scenario.ts';
import { ask, scenarioWith, incident, recorded } from '../replay/incident.ts';
import { Captured, flipByte, Leaving, record, temporaryFolder } from './recording.ts';

const log = (...args: readonly string[]) => ask(logCommand, ...args);
const time = (clock: string): string => `2026-01-05T00:${clock}Z`;

async function commands(...args: readonly string[]) {
  const { code, talk, text } = await log(...args, '-o', 'json');
  return { code, talk, ...commandsSchema.parse(JSON.parse(text)) };
}

async function readings(folder: string, pattern: string, ...args: readonly string[]) {
  const { code, talk, text } = await log(folder, '--series', pattern, ...args, '-o', 'json');
  const document = readingsSchema.parse(JSON.parse(text));
  const values = document.readings.map(({ series, value }) => `${series} ${value}`);
  return { code, talk, values, ...document };
}

async function written(batches: readonly Uint8Array[], snapshotsAt: readonly number[] = []) {
  const folder = await temporaryFolder();
  return { folder, log: await record(folder, { batches, snapshotsAt }) };
}

/** Two series that report each minute for twenty minutes. The value of `a.cpu` is the minute. */
function steady(): Scenario {
  const scenario = scenarioWith();
  for (let i = 1; i <= 20; i++) scenario.at(`${i}:00`).readings({ 'a.cpu': i, 'b.cpu': -i });
  return scenario;
}

describe('the commands', () => {
  test('are all printed, in the order of the log', async () => {
    const scenario = incident();
    const found = await commands(await recorded(scenario));
    const expected = scenario.log.flatMap((bytes, i) =>
      decodeBatch(bytes).commands.map(({ kind }) => `${i + 1} ${kind}`),
    );
    expect(found.commands.map(({ index, kind }) => `${index} ${kind}`)).toEqual(expected);
    expect(found).toMatchObject({ code: 0, talk: '' });
  });

  test('are selected by kind and range', async () => {
    const folder = await recorded(incident(), [4]);
    const range = ['--from', time('01:12'), '--to', time('02:00')];
    const { lines } = await log(folder, '--kind', 'observe', '--kind', 'silence,ack', ...range);
    expect(lines).toMatchInlineSnapshot(`
      [
        "INDEX | TIME | KIND | CONTENT",
        "5 | 01:12 | observe | source=carbon readings=1",
        "9 | 02:00 | silence | freshId=s-1 matchers=[alertname="InstanceDown"] startsAt=02:00 endsAt=10:00 createdBy=alice",
      ]
    `);
    await expect(log(folder, '--kind', 'firing')).rejects.toThrow(/the kinds are ack, admin/);
  });

  test("include Raft's own entries, and name an entry that cannot be read", async () => {
    const { folder, log: store } = await written(scenarioWith().log);
    const voters = encodeConfState({ ...EMPTY_CONFIG, voters: ['n1', 'n2'] });
    const first = store.lastIndex + 1;
    const entries = [2, 3, 9].map((type, i) => ({ term: 2, index: first + i, type, data: voters }));
    await store.append({ entries });
    const { code, lines, talk } = await log(folder, '--from', String(first));
    expect(lines.slice(1)).toEqual([
      `${first} | - | newLeader | term=2`,
      `${first + 1} | - | membership | voters=[n1, n2]`,
    ]);
    expect(talk).toMatch(`unreadable: entry ${first + 2} cannot be read: it has type 9`);
    expect(code).toBe(1);

    const data = encodeBatch({ at: Date.parse(time('09:00')), commands: [{ kind: 'clock' }] });
    const later = [2, 1].map((type, i) => ({ term: 3, index: first + 3 + i, type, data }));
    await store.append({ entries: later });
    const found = await commands(folder, '--from', time('08:00'));
    expect(found.commands.map(({ kind }) => kind)).toEqual(['newLeader', 'clock']);
  });

  const sampled = async (...kinds: readonly Command['kind'][]) => {
    const samples = kinds.map((kind) => fc.sample(commandsOf(kind), { seed: 1, numRuns: 1 }));
    const all = (await Promise.all(samples)).flat();
    return (await written([encodeBatch({ at: 1, commands: all })])).folder;
  };

  test('of the kind note include the notes on past incidents', async () => {
    const found = await commands(await sampled('note', 'ack', 'lateNote'), '--kind', 'note');
    expect(found.commands.map(({ kind }) => kind)).toEqual(['note', 'lateNote']);
  });

  test('have a short request in a table, and a hint on fingerprints', async () => {
    const folder = await sampled('request', 'ack');
    const { talk, text } = await log(folder, '--kind', 'request,ack');
    expect(text).toMatch(/request +node=.{1,8} sequence=\d+\n/);
    expect(talk).toContain('tocsin replay');
    expect((await log(folder, '-o', 'wide')).text).toContain('incarnation=');
  });

  test('lack requests and flushes without news in the default table, which a note counts', async () => {
    const scenario = scenarioWith().push({ alertname: 'Disk' }, { until: '1:00:00' }).at('12:00');
    scenario.commit(...(await fc.sample(commandsOf('request'), { seed: 1, numRuns: 1 })));
    const folder = await recorded(scenario);
    const { lines, talk } = await log(folder);
    expect(lines.filter((line) => /flush|request/.test(line))).toEqual([
      '4 | 00:05 | flush | Disk, 1 firing · notify chat/webhook[0]: first notification',
    ]);
    expect(talk).toMatch(/^note: left out \d+ flushes without news and 1 request \(hint: --kind/);
    expect((await log(folder, '--kind', 'flush')).text).toMatch(/skip \S+: nothing new/);
    for (const format of ['wide', 'csv', 'jsonl']) {
      const all = await log(folder, '-o', format);
      expect(all.text).toMatch(/nothing new[^]*request/);
      expect(all.talk).toBe('');
    }
  });

  test('are all named in the manual', async () => {
    const page = await readFile('docs/reference/log.md', 'utf8');
    expect(ROW_KINDS.filter((kind) => !page.includes(`\`${kind}\``))).toEqual([]);
  });

  test('fit a terminal', async () => {
    const stdout = Object.assign(new Captured({ isTTY: true }), { columns: 60 });
    const io = { stdout, stderr: new Captured(), finish: () => undefined };
    await logCommand(io).parseAsync([await recorded(incident())], { from: 'user' });
    expect(stdout.text).toContain('matchers=[alertname="InstanceDown"]');
    expect(stdout.lines.filter((line) => line.length > 60)).toEqual([]);
  });

  test('end quietly, and without reading on, when the reader leaves', async () => {
    const batch = encodeBatch({ at: Date.parse(time('00:00')), commands: [{ kind: 'clock' }] });
    const { folder } = await written(Array.from({ length: 5_000 }, () => batch));
    const stderr = new Captured();
    const finish = vi.fn<() => void>();
    const checkpoint = vi.fn<() => undefined>();
    const io = { stdout: new Leaving(), stderr, finish, checkpoint };
    await logCommand(io).parseAsync([folder], { from: 'user' });
    expect([stderr.text, finish.mock.calls]).toEqual(['', [[0]]]);
    expect(checkpoint.mock.calls.length).toBeLessThan(1_000);
  });
});

describe('the readings of a series', () => {
  test('have their name, their value and their own time', async () => {
    const scenario = steady().at('21:00').reading('a.cpu', 0.5, '20:30');
    const folder = await recorded(scenario);
    const { lines } = await log(folder, '--series', 'a.*', '--from', time('20:00'));
    expect(lines).toMatchInlineSnapshot(`
      [
        "INDEX | TIME | SERIES | VALUE | OWN TIME | SOURCE",
        "22 | 20:00 | a.cpu | 20 | - | carbon",
        "23 | 21:00 | a.cpu | 0.5 | 20:30 | carbon",
      ]
    `);
    expect((await readings(folder, '*')).talk).toContain('no reading of a series that matches');
  });

  test('take one line each on a terminal, under their date', async () => {
    const scenario = scenarioWith().at('21:00').reading('servers.web1.cpu', 0.5, '20:30');
    scenario.wait('24h').reading('servers.web1.cpu', 97, '20:40');
    const stdout = Object.assign(new Captured({ isTTY: true }), { columns: 80 });
    const io = { stdout, stderr: new Captured(), finish: () => undefined };
    await logCommand(io).parseAsync([await recorded(scenario), '--series', '*.*.*'], {
      from: 'user',
    });
    expect(
      stdout.lines.map((line) => line.replace(/^\d+ +(?=00:)/, '').replace(/ +/g, ' ')),
    ).toEqual([
      'INDEX TIME SERIES VALUE OWN TIME SOURCE',
      '2026-01-05 (UTC)',
      '00:21:00.000 servers.web1.cpu 0.5 00:20:30.000 carbon',
      '2026-01-06 (UTC)',
      '00:21:00.000 servers.web1.cpu 97 2026-01-05T00:20:40.000Z carbon',
    ]);
  });

  test.for(['web1', '*WEB1*', 'web1.cpu'])('are suggested for %s', async (word) => {
    const scenario = scenarioWith().readings({ 'servers.web1.cpu': 1, 'servers.web2.cpu': 2 });
    const { talk } = await readings(await recorded(scenario), word);
    expect(talk).toContain('try --series servers.web1.cpu)');
  });

  test('stay numbers in CSV', async () => {
    const folder = await recorded(scenarioWith().reading('a', -1.5e-7));
    expect((await log(folder, '--series', 'a', '-o', 'csv')).text).toContain(',a,-0.00000015,');
  });

  test('are named by snapshots, without a fold, also before the first snapshot', async () => {
    const scenario = steady();
    const folder = await recorded(scenario, [scenario.log.length - 3], scenario.log.length - 4);
    const folds = vi.spyOn(Fold.prototype, 'entry');
    const all = await readings(folder, 'a.cpu');
    expect(all.values.length).toBeGreaterThan(4);
    expect(all.summary.unnamedReadings).toBe(0);
    expect(await readings(folder, '*.cpu', '--from', time('20:00'))).toMatchObject({
      code: 0,
      values: ['a.cpu 20', 'b.cpu -20'],
    });
    expect(folds).not.toHaveBeenCalled();
    folds.mockRestore();
  });

  test('keep their own series when ids are reused, wherever the snapshots are', async () => {
    const scenario = scenarioWith();
    const sent: string[] = [];
    for (const [i, name] of ['a', 'b', 'c', 'a'].entries()) {
      for (const value of [10 * i, 10 * i + 1]) {
        scenario.wait('1m').readings({ [`${name}.load`]: value, 'all.load': value });
        sent.push(`${name}.load ${value}`, `all.load ${value}`);
      }
      scenario.wait('1m').forgets(`${name}.load`);
    }
    const last = scenario.log.length;
    for (const snapshotsAt of [[], [last], [last - 10, last - 1], [last - 7, last - 6]]) {
      const found = await readings(await recorded(scenario, snapshotsAt), '*.load');
      expect(found).toMatchObject({ code: 0, values: sent });
    }
  });

  test.for([
    '575f8a6d/series-forgetting',
    'bbe85f4c/conditions-point-times',
    '044f716f/sim-every-source',
  ])('in the logs of %s have the names that the fold gives them', async (file) => {
    const logs = readLogs(path.join(LOGS, `${file}.msgpack.br`)).slice(0, 6);
    let count = 0;
    for (const { entries } of logs) {
      const states = [INITIAL_STATE, ...statesOf(entries)];
      const expected = entries.flatMap((bytes, i) =>
        decodeBatch(bytes).commands.flatMap((command) => {
          if (command.kind !== 'observe') return [];
          const { generations, series } = states[i] ?? INITIAL_STATE;
          return [...command.ids].flatMap((id, n) => {
            const isStale = id >= 0 && (rowAt(generations, id) ?? 0) > (command.generation ?? 0);
            const name = id < 0 ? command.names[-1 - id] : rowAt(series, id);
            const isWanted = !isStale && name?.split('.').length === 3;
            return isWanted ? `${name} ${command.values[n]}` : [];
          });
        }),
      );
      const { folder } = await written(entries, [entries.length >> 2]);
      expect((await readings(folder, '*.*.*')).values).toEqual(expected);
      count += expected.length;
    }
    expect(count).toBeGreaterThan(0);
  });

  test('are counted as unknown if neither a snapshot nor the log names their series', async () => {
    const scenario = steady();
    const found = await readings(
      await recorded(scenario, [], scenario.log.length - 4),
      'a.cpu',
      '--from',
      time('20:00'),
    );
    expect(found).toMatchObject({ code: 3, values: [], summary: { unnamedReadings: 2 } });
    expect(found.talk).toContain('the series of 2 readings cannot be named');
  });

  test('are the same in an export, and in directories that complete each other', async () => {
    const scenario = steady();
    const whole = await recorded(scenario, [8]);
    const cut = await recorded(scenario, [8], scenario.log.length - 4);
    const out = path.join(await temporaryFolder(), 'export');
    const from = ['--from', time('10:00')];
    await ask(exportCommand, whole, '--with-secrets', '--out', out, ...from);
    const { values } = await readings(whole, 'a.cpu', ...from);
    expect(values).toHaveLength(11);
    expect(await readings(out, 'a.cpu')).toMatchObject({ code: 0, values });
    expect(await readings(`${cut},${whole}`, 'a.cpu', ...from)).toMatchObject({ code: 0, values });
  });
});

describe('what the log lacks', () => {
  test('is unknown before and after the log, but only if the range reaches there', async () => {
    const scenario = steady();
    const whole = await recorded(scenario);
    const cut = await recorded(scenario, [], scenario.log.length - 4);
    for (const [folder, range, code, talk] of [
      [cut, [], 3, /^unknown: entries 1 to \d+ are not in this log; the gap ends at 2026/],
      [cut, ['--to', '2'], 3, /^unknown: entries 1 to \d+ are not/],
      [cut, ['--from', time('20:00')], 0, /^$/],
      [whole, ['--from', time('21:00')], 3, /^unknown: nothing is recorded after entry \d+ \(/],
      [whole, ['--to', '2026-01-04T00:00:00Z'], 3, /^unknown: the log begins at 2026-01-05/],
      [whole, ['--from', time('19:00'), '--to', time('59:00')], 0, /^$/],
    ] as const) {
      const found = await commands(folder, ...range);
      expect([range, found.code, found.talk]).toEqual([range, code, expect.stringMatching(talk)]);
    }
  });

  test.for(['damaged', 'deleted'])(
    'is named if a segment is %s, and later entries follow',
    async (how) => {
      const scenario = incident();
      const folder = await recorded(scenario);
      const segments = path.join(folder, 'log');
      const names = (await readdir(segments)).filter((name) => name.endsWith('.log')).sort();
      await (how === 'damaged' ? flipByte(segments, 2) : rm(path.join(segments, names[2] ?? '')));
      const found = await commands(folder);
      expect(found.code).toBe(5);
      expect(found.talk).toMatch(/^(damaged: .*\n)+unknown: entr.* not in this log/);
      expect(found.commands.at(-1)?.index).toBe(scenario.log.length);
    },
  );
});

/** Each of these fields, and every field below it, can hold a secret. */
const SECRET_FIELDS = `
  config.source config.config config.templates config.externalUrl config.routeLabels
  define.changes.definition linkKey.key signIn.id signIn.issuer signIn.email signIn.groups signOut.id
  password.hash
  calendarLink.id revokeCalendarLink.id issueCode.id issueCode.to issueCode.sealed tryCode.id tryCode.attempt
  answer.id answer.copy.receipt answer.refusal.sender outcome.detail outcome.receipt
  connections.connections.problem polls.results.problem evaluation.results.error evaluation.results.generatorUrl
  alerts.alerts.generatorUrl intake.events.url intake.refusal ping.output ping.outputEnd imported.group`
  .trim()
  .split(/\s+/);

/** Replaces each string of a command with `<ITS.PATH>`, wherever the command's schema accepts that. */
function withPlantedPaths(original: Command): Command {
  const command = structuredClone(original);
  const plant = (owner: Record<string, unknown>, where: string): void => {
    for (const [key, value] of Object.entries(owner)) {
      const field = Array.isArray(owner) ? where : `${where}.${key}`;
      if (typeof value === 'object' && value !== null) plant(value as typeof owner, field);
      if (typeof value !== 'string') continue;
      owner[key] = `<${field}>`;
      try {
        decodeBatch(encodeBatch({ at: 1, commands: [command] }));
      } catch {
        owner[key] = value;
      }
    }
  };
  plant(command as never, command.kind);
  return command;
}

test('no format shows a secret of any kind of command', async () => {
  const samples = KINDS.map((kind) =>
    fc.sample(commandsOf(kind), { seed: 1, numRuns: kind === 'config' ? 4 : 8 }),
  );
  const planted = (await Promise.all(samples)).flat().map(withPlantedPaths);
  // No path can be planted in a hexadecimal hash.
  planted.push(...credentials('ana', 'p1'));
  const secretsIn = (text: string) =>
    SECRET_FIELDS.filter((field) => new RegExp(`<${field}(\\\\?>|\\.)`).test(text));
  expect(secretsIn(JSON.stringify(planted))).toEqual(SECRET_FIELDS);
  const { folder } = await written(planted.map((each) => encodeBatch({ at: 1, commands: [each] })));

  const kinds = (await commands(folder)).commands.map(({ kind }) => kind);
  expect(new Set(kinds)).toEqual(new Set(KINDS));
  for (const format of FORMATS) {
    const { talk, text } = await log(folder, '-o', format);
    expect(text).toContain('<silence.comment');
    expect(secretsIn(text + talk)).toEqual([]);
    expect(text + talk).not.toContain(HASH_MARK);
  }
});
