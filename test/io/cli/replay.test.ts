import { createHash } from 'node:crypto';
import { cp, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { crc32 } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import type { SetSilence } from '../../../src/commands/notifications/silences.ts';
import { linesOf } from '../../../src/io/cli/history/replay-print.ts';
import { replay, replayCommand, type ReplayArgs } from '../../../src/io/cli/history/replay.ts';
import { Output } from '../../../src/io/cli/shared/render-output.ts';
import { toLogEntry } from '../../../src/io/daemon/node/consensus/entries.ts';
import { parseAlertQuery, type AlertQuery } from '../../../src/io/replay/timeline/alert-filter.ts';
import type { TimelineEvent } from '../../../src/io/replay/timeline/timeline-event.ts';
import { openSnapshotStore } from '../../../src/io/storage/snapshots/open.ts';
import { encodeBatch } from '../../../src/log/codec.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { changedPages } from '../../../src/projections/fold/state/store/paged-table.ts';
import { emptyTable } from '../../../src/projections/fold/state/store/table.ts';
import { HASH_MARK, token } from '../../support/accounts.ts';
import { check, config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';
import { Captured, flipByte, Leaving, record, temporaryFolder } from './recording.ts';
import { slowClock } from './slow-clock.ts';

const SECRET = 'hunter2-in-the-settings';

const EVERYTHING = {
  from: null,
  to: null,
  alert: null,
  format: 'table',
  color: false,
} as const;

async function replayed(directory: string, args: Partial<ReplayArgs> = {}) {
  const stdout = new Captured();
  const stderr = new Captured();
  const code = await replay({ directory, ...EVERYTHING, ...args }, { stdout, stderr });
  const lines = stdout.lines.filter((line) => line !== '2026-01-05 (UTC)');
  return { code, lines, talk: stderr.text };
}

async function moments(directory: string, args: Partial<ReplayArgs> = {}) {
  const { lines } = await replayed(directory, { ...args, format: 'jsonl' });
  return lines.map((line) => JSON.parse(line) as Readonly<Record<string, unknown>>).slice(0, -1);
}

function alert(text: string): AlertQuery {
  const parsed = parseAlertQuery(text);
  if (!parsed.ok) throw new Error(parsed.message);
  return parsed.value;
}

/**
 * A notification that needed two attempts, a silence, a push, a leader that crashed, and a resolved
 * alert.
 */
function incident(): Scenario {
  const secret = receiver('team');
  const integrations = secret.integrations.map((each) => ({
    ...each,
    settings: JSON.stringify({ url: `https://example.com/${SECRET}` }),
  }));
  const scenario = new Scenario({
    config: config({
      checks: [check({ for: '1m', series: 'servers.*.cpu' })],
      route: route({ wait: '10s', interval: '1m' }),
      receivers: [{ ...secret, integrations }],
    }),
  });
  scenario.answers('team', 503, 'ok');
  scenario.reading('servers.a.cpu', 10).at('0:05').reading('servers.a.cpu', 99);
  scenario.at('2:00').silence('s1', ['series=servers.b.cpu'], { until: '5:30' });
  scenario.reading('servers.b.cpu', 95).at('4:00').push({ alertname: 'Pushed' });
  scenario.at('5:00').reading('servers.a.cpu', 5).dies().at('6:00').leads('node-2').at('7:00');
  return scenario;
}

describe('the time line', () => {
  test('shows an incident line by line, from the reading that breached to the notification', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log, snapshotsAt: [4, 9, 20] });

    const { code, lines, talk } = await replayed(folder, { format: 'wide' });

    const shown = lines.map((line) => line.replace(/ {2,}/g, '  ').replace('2026-01-05T00:', ''));
    expect(shown).toEqual([
      'INDEX  TIME  WHAT  WHO/ALERT  DETAIL',
      '2  00:00.000Z  config  tocsin.yml  1 check, 1 receiver, 1 route, 0 inhibition rules, 0 time intervals, 0 monitors, actor: unknown',
      '4  00:05.000Z  breach  HighCpu{series="servers.a.cpu"}  99 is above 90; fires at 2026-01-05T00:01:05.000Z if it lasts',
      '5  01:05.000Z  firing  HighCpu{series="servers.a.cpu"}  value 99 [a81378ab9c173a34]',
      '6  01:15.000Z  notify  team/webhook[0]  first notification; 1 firing; {}:{alertname="HighCpu"}',
      '7  01:15.000Z  attempt  team/webhook[0]  try 1 by node-1, notification 6.0',
      '8  01:15.000Z  outcome  team/webhook[0]  retry 503 (0 ms, try 1 of notification 6.0; next try at 2026-01-05T00:01:15.286Z)',
      '9  01:15.286Z  attempt  team/webhook[0]  try 2 by node-1, notification 6.0',
      '10  01:15.286Z  outcome  team/webhook[0]  delivered 200 (0 ms, try 2 of notification 6.0)',
      '11  02:00.000Z  silence  alice  series="servers.b.cpu" until 2026-01-05T00:05:30.000Z, silence s1, actor: unknown',
      '12  02:00.000Z  breach  HighCpu{series="servers.b.cpu"}  95 is above 90; fires at 2026-01-05T00:03:00.000Z if it lasts',
      '13  02:15.000Z  withhold  team/webhook[0]  nothing new, repeat interval not elapsed; 1 firing; {}:{alertname="HighCpu"}',
      '14  03:00.000Z  firing  HighCpu{series="servers.b.cpu"}  value 95 [e186961a13e78957]',
      '15  03:15.000Z  withhold  team/webhook[0]  nothing new, repeat interval not elapsed; 1 firing; 1 muted by silence s1 of alice; {}:{alertname="HighCpu"}',
      '16  04:00.000Z  firing  Pushed  pushed by Prometheus [6fcfca35462293c7]',
      '17  04:10.000Z  notify  team/webhook[0]  first notification; 1 firing; {}:{alertname="Pushed"}',
      '18  04:10.000Z  attempt  team/webhook[0]  try 1 by node-1, notification 17.0',
      '19  04:10.000Z  outcome  team/webhook[0]  delivered 200 (0 ms, try 1 of notification 17.0)',
      '20  04:15.000Z  withhold  team/webhook[0]  nothing new, repeat interval not elapsed; 1 firing; 1 muted by silence s1 of alice; {}:{alertname="HighCpu"}',
      '21  05:00.000Z  resolved  HighCpu{series="servers.a.cpu"}  recovered [a81378ab9c173a34]',
      '22  05:30.000Z  expired  alice  silence s1: its time was over',
      '22  06:00.000Z  gap  -  Tocsin recorded nothing for 1m: it was not running, or had no leader, for all or part of that time',
      '22  06:00.000Z  leader  node-2  leads from here on, term 1, after 1m without a leader',
      '23  06:00.000Z  withhold  team/webhook[0]  nothing new, repeat interval not elapsed; 1 firing; {}:{alertname="Pushed"}',
      '23  06:00.000Z  notify  team/webhook[0]  new alerts added; 1 firing; 1 resolved; {}:{alertname="HighCpu"}',
      '24  06:00.000Z  attempt  team/webhook[0]  try 1 by node-2, notification 23.0',
      '25  06:00.000Z  outcome  team/webhook[0]  delivered 200 (0 ms, try 1 of notification 23.0)',
      '26  06:10.000Z  withhold  team/webhook[0]  nothing new, repeat interval not elapsed; 1 firing; {}:{alertname="Pushed"}',
      '27  06:15.000Z  withhold  team/webhook[0]  nothing new, repeat interval not elapsed; 1 firing; {}:{alertname="HighCpu"}',
    ]);
    expect(talk).toMatch(
      /replayed 27 entries \(4 readings\) in \d+\.\d s; 3 of 3 root hashes match\n$/,
    );
    expect(code).toBe(0);
  });

  test('is the same from each snapshot that it can begin with', async () => {
    const folder = await temporaryFolder();
    const { log } = incident();
    await record(folder, { batches: log, snapshotsAt: log.map((_, i) => i + 1) });
    const all = await moments(folder);

    for (let from = 2; from <= log.length; from += thorough(1, 4)) {
      const range = { from: { kind: 'index', index: from } } as const;
      const { talk } = await replayed(folder, { ...range, isVerbose: true });
      expect(talk).toContain(`the state was taken from the snapshot at ${from - 1}\n`);
      const count = log.length - from + 1;
      expect(talk).toContain(`replayed ${count} ${count === 1 ? 'entry' : 'entries'} `);
      const shown = await moments(folder, range);
      // The end of a silence is shown at the first entry after it, with the time of the end.
      expect(shown).toEqual(all.filter(({ index }) => Number(index) >= from));
    }
  });

  test('includes both ends of a range, given as times or as indexes', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log });
    const at = (text: string) => ({ kind: 'time', at: Date.parse(text) }) as const;

    const shown = await moments(folder, {
      from: at('2026-01-05T00:01:15.000Z'),
      to: at('2026-01-05T00:02:00.000Z'),
    });

    expect(shown.map(({ index, what }) => `${String(index)} ${String(what)}`)).toEqual([
      '6 notify',
      '7 attempt',
      '8 outcome',
      '9 attempt',
      '10 outcome',
      '11 silence',
      '12 breach',
    ]);
  });

  test('shows a decision that came too late as ignored, not as a notification', async () => {
    const folder = await temporaryFolder();
    const scenario = new Scenario({ config: config({ route: route({ wait: '10s' }) }) });
    scenario.push({ alertname: 'Disk' }).dies().at('0:10');
    const twice: readonly Command[] = scenario.decisions();
    scenario.commit(...twice);
    scenario.commit(...twice);
    await record(folder, { batches: scenario.log });

    const shown = await moments(folder);

    expect(shown.map(({ index, what }) => `${String(index)} ${String(what)}`)).toEqual([
      '2 config',
      '3 firing',
      '4 notify',
      '5 ignored',
    ]);
  });

  test('names each of two notifications that were decided at one instant', async () => {
    const folder = await temporaryFolder();
    const scenario = new Scenario();
    scenario.push({ alertname: 'A' }).push({ alertname: 'B' }).at('1:00');
    await record(folder, { batches: scenario.log });

    const shown = await moments(folder);

    const ids = (what: string) => shown.filter((each) => each['what'] === what);
    expect(ids('notify').map(({ notification }) => notification)).toEqual(['5.0', '5.1']);
    expect(ids('attempt').map(({ notification }) => notification)).toEqual(['5.0', '5.1']);
    expect(new Set(ids('outcome').map(({ firing }) => JSON.stringify(firing))).size).toBe(2);
  });

  test('shows an edited silence, a replaced one and one that was ended by hand', async () => {
    const folder = await temporaryFolder();
    const scenario = new Scenario();
    scenario.silence('s1', ['team=web'], { until: '10:00' });
    scenario.at('1:00').silence('s2', ['team=web'], { edits: 's1', from: '0:00', until: '20:00' });
    scenario.at('2:00').silence('s3', ['team=db'], { edits: 's1', until: '20:00' });
    scenario.at('3:00').unsilence('s3');
    await record(folder, { batches: scenario.log });

    const { lines } = await replayed(folder);

    expect(lines.slice(2).map((line) => line.split(/ {2,}/).slice(2).join(' | '))).toEqual([
      'silence | alice | team="web" until 00:10:00, silence s1, actor: unknown',
      'silence | alice | team="web" until 00:20:00, silence s1, edited, actor: unknown',
      'expired | alice | silence s1: replaced, actor: unknown',
      'silence | alice | team="db" until 00:20:00, silence s3, replaces s1, actor: unknown',
      'expired | alice | silence s3: by hand, actor: unknown',
    ]);
  });

  test('shows the authenticated actor next to the name that the client gave', async () => {
    const folder = await temporaryFolder();
    const scenario = new Scenario();
    const silence: SetSilence = {
      kind: 'silence',
      id: '',
      freshId: 's1',
      matchers: [{ name: 'team', op: '=', value: 'web' }],
      startsAt: 0,
      endsAt: Date.parse('2026-01-05T00:10:00Z'),
      createdBy: 'bob',
      comment: 'actor: user root',
      annotations: [],
      actor: { kind: 'user', name: 'ann' },
    };
    scenario.at('1:00').append(silence);
    const token = { kind: 'token', name: 'deploy' } as const;
    scenario.at('2:00').append({ kind: 'expireSilence', id: 's1', actor: token });
    const address = { kind: 'address', name: '10.0.0.7' } as const;
    const removal = { action: 'removeMember', subject: 'node-2', detail: 'b' } as const;
    scenario.at('3:00').append({ kind: 'admin', ...removal, actor: address });
    await record(folder, { batches: scenario.log });

    const { lines } = await replayed(folder);
    const shown = (await moments(folder)).slice(-3);

    expect(lines.slice(-3).map((line) => line.split(/ {2,}/).slice(2).join(' | '))).toEqual([
      'silence | bob | team="web" until 00:10:00, silence s1, actor: user ann: actor: user root',
      'expired | bob | silence s1: by hand, actor: token deploy',
      'admin | address 10.0.0.7 | asked to remove a member: node-2 (b)',
    ]);
    expect(shown).toMatchObject([
      { what: 'silence', createdBy: 'bob', actor: { kind: 'user', name: 'ann' } },
      { what: 'expired', createdBy: 'bob', actor: token },
      { what: 'admin', ...removal, actor: address },
    ]);
  });

  test('shows the end of a silence when nothing else happens, under its own time', async () => {
    const folder = await temporaryFolder();
    const scenario = new Scenario();
    scenario.silence('s1', ['team=web'], { until: '5:00' }).at('7:00').reading('servers.a.cpu', 1);
    await record(folder, { batches: scenario.log });

    const { lines } = await replayed(folder);

    expect(lines.at(-1)).toMatch(/^4 +00:05:00 {2}expired +alice .*time was over$/);
  });
});

describe('the time line of one alert', () => {
  test('has its breach, its transitions, the decisions of its groups, its notifications, its silences', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log });
    const said = (each: readonly Readonly<Record<string, unknown>>[]) =>
      each.map(({ index, what }) => `${String(index)} ${String(what)}`);

    const byMatchers = await moments(folder, { alert: alert('series="servers.b.cpu"') });
    const byFingerprint = await moments(folder, { alert: alert('e186961a13e78957') });
    const byName = await moments(folder, { alert: alert('Pushed') });

    expect(said(byMatchers)).toEqual([
      '12 breach',
      '14 firing',
      '15 withhold',
      '20 withhold',
      '22 expired',
      '22 gap',
      '22 leader',
      '23 notify',
      '24 attempt',
      '25 outcome',
      '27 withhold',
    ]);
    expect(byFingerprint).toEqual(byMatchers);
    expect(said(byName)).toEqual([
      '16 firing',
      '17 notify',
      '18 attempt',
      '19 outcome',
      '22 gap',
      '22 leader',
      '23 withhold',
      '26 withhold',
    ]);
  });

  test('continues from a snapshot taken in the middle of it', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log, snapshotsAt: [15] });
    const subject = alert('series=~".*b.cpu"');
    const all = await moments(folder, { alert: subject });

    const shown = await moments(folder, { alert: subject, from: { kind: 'index', index: 16 } });

    expect(shown).toEqual(all.filter(({ index }) => Number(index) >= 16));
  });

  test('of an alert that never fired is empty, and says so', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log });

    const { code, lines, talk } = await replayed(folder, { alert: alert('Nobody') });

    expect(lines.filter((line) => !line.includes(' gap '))).toHaveLength(1);
    expect(talk).toContain('no matching alert fired in the replayed range');
    expect(code).toBe(0);
  });
});

describe('the proof', () => {
  test('names the two snapshots between which another fold began to differ, and the rows', async () => {
    const folder = await temporaryFolder();
    const { log } = incident();
    await record(folder, {
      batches: log,
      snapshotsAt: [4, 12, 16],
      disturb: (state, index) => {
        if (index < 12) return state;
        // A fold that forgot the second breach, which entry 12 brings.
        return { ...state, breaches: changedPages(state.breaches, [[1, null]]) };
      },
    });

    const { code, talk } = await replayed(folder);

    expect(code).toBe(1);
    expect(talk).toContain('differs: the root hash at the snapshot of index 12');
    expect(talk).toContain(
      'the difference arose after entry 4, which is proven, and no later than entry 12; ' +
        'entry 12 is the first in between that writes the differing rows',
    );
    expect(talk).toMatch(/breaches 1: recorded nothing, replayed \{"1":\{"since":/);
    expect(talk).toContain('differs: the root hash at the snapshot of index 16');
    expect(talk).toContain('1 of 3 root hashes match');
  });

  test('shows no text of a configuration that differs', async () => {
    const folder = await temporaryFolder();
    await record(folder, {
      batches: incident().log,
      snapshotsAt: [3],
      disturb: (state) => ({ ...state, config: state.config && { ...state.config, at: 1 } }),
    });

    const { code, talk } = await replayed(folder);

    expect(code).toBe(1);
    expect(talk).toContain('config config: recorded "<not shown>", replayed "<not shown>"');
    expect(talk).not.toContain(SECRET);
  });

  test('shows no hash of a token that differs', async () => {
    const folder = await temporaryFolder();
    await record(folder, {
      batches: new Scenario().append(token('ci')).log,
      snapshotsAt: [3],
      disturb: (state) => ({ ...state, tokens: emptyTable() }),
    });

    const { talk } = await replayed(folder);

    expect(talk).toContain('tokens ci: recorded nothing, replayed "<not shown>"');
    expect(talk).not.toContain(HASH_MARK);
  });

  test('detects a snapshot folder that belongs to another log', async () => {
    const here = await temporaryFolder();
    const there = await temporaryFolder();
    await record(here, { batches: incident().log });
    const other = new Scenario({ config: config({ checks: [check()] }) });
    other.reading('servers.x.cpu', 91).at('3:00');
    await record(there, { batches: other.log, snapshotsAt: [2] });
    await rm(path.join(here, 'snapshots'), { recursive: true });
    await cp(path.join(there, 'snapshots'), path.join(here, 'snapshots'), { recursive: true });

    const { code, talk } = await replayed(here);

    expect(code).toBe(1);
    expect(talk).toContain('differs: the chain hash at the snapshot of index 2');
    expect(talk).toContain('the snapshot belongs to another log');
  });

  test('says that there was nothing to compare with', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log });

    const { code, talk } = await replayed(folder);

    expect(talk).toContain('there was no snapshot to compare with');
    expect(code).toBe(0);
  });
});

describe('a damaged or incomplete directory', () => {
  test('a flipped byte is named with file and offset; the entries around it are shown', async () => {
    const folder = await temporaryFolder();
    const { log } = incident();
    await record(folder, { batches: log, snapshotsAt: [15, 20], segmentBytesMax: 2_000 });
    const file = await flipByte(path.join(folder, 'log'), 1);

    const { code, lines, talk } = await replayed(folder);

    expect(code).toBe(5);
    expect(talk).toMatch(new RegExp(`damaged: .*/log/${file} at byte \\d+: `));
    const kinds = lines.slice(1).map((line) => line.split(/ {2,}/)[2]);
    expect(kinds.slice(0, 2)).toEqual(['config', 'breach']);
    expect(kinds).toContain('damage');
    expect(kinds).toContain('snapshot');
    // After the snapshot, transitions are known again.
    expect(kinds.slice(kinds.indexOf('snapshot'))).toContain('resolved');
    expect(lines.join('\n')).toMatch(/entries \d+ to \d+ are missing/);
    expect(talk).toContain('root hashes match');
  });

  test('without a snapshot after the damage, the recorded entries are shown without transitions', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log, segmentBytesMax: 2_000 });
    await flipByte(path.join(folder, 'log'), 1);

    const { code, lines } = await replayed(folder);

    const kinds = lines.slice(1).map((line) => line.split(/ {2,}/)[2] ?? '');
    const after = kinds.slice(kinds.indexOf('gap'));
    expect(after).toContain('outcome');
    expect(after).not.toContain('resolved');
    expect(code).toBe(5);
  });

  test('a log cut by retention begins with its oldest snapshot', async () => {
    const folder = await temporaryFolder();
    const log = await record(folder, {
      batches: incident().log,
      snapshotsAt: [12, 20],
      segmentBytesMax: 1_000,
    });
    await log.prune(13);
    expect(log.firstIndex).toBeGreaterThan(1);
    expect(log.firstIndex).toBeLessThanOrEqual(13);

    const { code, lines, talk } = await replayed(folder);

    expect(talk).toContain('the state was taken from the snapshot at 12');
    expect(talk).toContain('1 of 1 root hashes match');
    // The range is everything, which includes the part that the log no longer contains.
    expect(lines[1]).toMatch(/^1 +- +gap +- +the log begins at entry \d+; the state is not known/);
    expect(code).toBe(3);
  });

  test('a damaged snapshot store is named, and what its files still hold is used', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log, snapshotsAt: [10] });
    const snapshots = path.join(folder, 'snapshots');
    await writeFile(path.join(snapshots, 'CURRENT'), 'rotten');

    const { code, lines, talk } = await replayed(folder);

    expect(lines.join('\n')).toContain('first notification');
    expect(talk).toContain(`damaged: ${snapshots}: LevelDB's CURRENT is damaged`);
    // The chunks that the files still contain are valid: their hashes prove them.
    expect(talk).toContain('1 of 1 root hashes match');
    expect(code).toBe(5);
  });

  test.each([
    [
      'missing',
      async (folder: string) => path.join(folder, 'nowhere'),
      'there is no such directory',
    ],
    ['empty', async (folder: string) => folder, 'there is no log'],
    [
      'with an empty log folder',
      async (folder: string) => {
        await mkdir(path.join(folder, 'log'));
        return folder;
      },
      'the log is empty',
    ],
  ])('a directory that is %s is said in a sentence', async (_, make, sentence) => {
    const folder = await temporaryFolder();

    const { code, lines, talk } = await replayed(await make(folder));

    expect(talk).toContain(`${sentence}, so there is nothing to replay`);
    expect(talk).toContain('tocsin start --data-dir');
    expect(lines).toEqual([]);
    expect(code).toBe(1);
  });

  test('a log of a newer format is refused with the version', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log });
    await raiseFormat(path.join(folder, 'log'));

    const { code, talk } = await replayed(folder);

    expect(talk).toContain('was written in log format 3; this program reads up to 2: use a newer');
    expect(code).toBe(5);
  });

  test('a snapshot of a newer fold is compared, but a replay never begins with it', async () => {
    const folder = await temporaryFolder();
    const reducerVersion = REDUCERS_MAX + 1;
    await record(folder, { batches: incident().log, snapshotsAt: [10], reducerVersion });

    const whole = await replayed(folder, { format: 'wide' });
    const part = await replayed(folder, { format: 'wide', from: { kind: 'index', index: 12 } });

    expect(whole.talk).toContain('1 of 1 root hashes match');
    expect(whole.code).toBe(0);
    expect(part.talk).toContain(
      `snapshot 10: it has reducer version ${reducerVersion}, but this build has`,
    );
    expect(part.talk).toContain('use a newer tocsin');
    expect(part.lines).toHaveLength(whole.lines.length - 9);
    expect(part.code).toBe(5);
  });

  test('entries of consensus are skipped; after one of an unknown type the state is unknown', async () => {
    const folder = await temporaryFolder();
    const { log: batches } = incident();
    const log = await record(folder, { batches });
    const next = batches.length + 1;
    const noop = toLogEntry({ term: 2, index: next, type: 'noop', data: new Uint8Array() });
    const members = toLogEntry({
      term: 2,
      index: next + 1,
      type: 'config',
      data: new Uint8Array(),
    });
    await log.append({ entries: [noop, members] });

    const before = await replayed(folder);
    await log.append({ entries: [{ ...noop, index: next + 2, type: 9 }] });
    const after = await replayed(folder);

    expect(before.code).toBe(0);
    expect(after.code).toBe(1);
    expect(after.talk).toContain(`entry ${next + 2} cannot be folded: it has type 9`);
    const words = (lines: readonly string[]) => lines.map((line) => line.replace(/ +/g, ' '));
    expect(words(after.lines.slice(0, -2))).toEqual(words(before.lines));
  });
});

describe('while a node is running', () => {
  test('a replay writes nothing, and shows what the node appends meanwhile', async () => {
    const folder = await temporaryFolder();
    const { log: batches } = incident();
    const log = await record(folder, { batches, snapshotsAt: [10] });
    const held = await openSnapshotStore({ folder: path.join(folder, 'snapshots') });
    if (!held.ok) throw new Error(held.message);
    const before = await hashOf(path.join(folder, 'log'));

    const { code, talk } = await replayed(folder);

    expect(await hashOf(path.join(folder, 'log'))).toBe(before);
    expect(talk).not.toContain('no snapshots to compare with');
    expect(talk).toContain('1 of 1 root hashes match');
    expect(code).toBe(0);
    const data = encodeBatch({ at: Date.parse('2026-01-05T00:08:00Z'), commands: [] });
    await log.append({ entries: [{ term: 1, index: batches.length + 1, type: 1, data }] });
    expect((await replayed(folder)).talk).toContain(`replayed ${batches.length + 1} entries`);
    await held.store.close();
  });
});

describe('output', () => {
  test('JSON is one document with all fields; JSON lines are the same timeline events', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log, snapshotsAt: [10] });

    const { lines } = await replayed(folder, { format: 'json' });
    const document = JSON.parse(lines.join('\n')) as {
      readonly moments: readonly Readonly<Record<string, unknown>>[];
      readonly summary: unknown;
    };

    expect(document.moments).toEqual(await moments(folder));
    expect(document.moments[1]).toEqual({
      index: 4,
      at: '2026-01-05T00:00:05.000Z',
      what: 'breach',
      check: 'HighCpu',
      series: 'servers.a.cpu',
      value: 99,
      condition: 'above 90',
      firesAt: '2026-01-05T00:01:05.000Z',
      fingerprint: 'a81378ab9c173a34',
      labels: { alertname: 'HighCpu', series: 'servers.a.cpu' },
    });
    expect(document.summary).toMatchObject({
      entries: 27,
      readings: 4,
      roots: { compared: 1, matched: 1 },
      differences: [],
      damages: [],
    });
  });

  test('of an empty range is still a document', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log });

    const { lines, talk } = await replayed(folder, {
      format: 'json',
      from: { kind: 'time', at: Date.parse('2026-01-05T09:00:00Z') },
    });

    expect(JSON.parse(lines.join('\n'))).toMatchObject({
      moments: [{ what: 'gap', cause: 'after the log' }],
    });
    expect(talk).not.toContain('damaged');
  });

  test('no format shows a secret of the configuration', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log, snapshotsAt: [10] });

    for (const format of ['table', 'json', 'jsonl'] as const) {
      const { lines, talk } = await replayed(folder, { format });
      expect(lines.join('\n') + talk).not.toContain(SECRET);
    }
  });

  test('a series name cannot send control sequences to the terminal', async () => {
    const folder = await temporaryFolder();
    const scenario = new Scenario({ config: config({ checks: [check({ series: '**' })] }) });
    scenario.reading('evil\u001b[2J\nname', 99);
    await record(folder, { batches: scenario.log });

    const { lines } = await replayed(folder);

    expect(lines.join('')).toContain('evil');
    expect(lines.join('')).not.toContain('\u001b');
  });

  test('exits with 0 when the reader closes it', async () => {
    const folder = await temporaryFolder();
    const scenario = new Scenario({ config: config({ checks: [check()] }) });
    for (let i = 0; i < 2_000; i++) scenario.commit(...crossing(i));
    await record(folder, { batches: scenario.log });
    const stdout = new Leaving();

    const code = await replay(
      { directory: folder, ...EVERYTHING },
      { stdout, stderr: new Captured() },
    );

    expect(code).toBe(0);
    expect(stdout.pieces).toBe(2);
  });

  test('of an endless time line ends when the reader closes it', async () => {
    async function* endless(): AsyncGenerator<TimelineEvent> {
      for (let index = 1; ; index++) {
        const lead = { previousAt: 0, leaderlessMs: 0 };
        yield { index, at: index, what: 'leader', node: 'node-1', term: index, ...lead };
      }
    }
    const out = new Output(new Leaving());

    await out.lines(linesOf(endless(), () => ({}), { format: 'table', isColored: false }));

    expect(out.isClosed).toBe(true);
  });

  test('a bar and colours are for terminals only', async () => {
    slowClock();
    const folder = await temporaryFolder();
    const scenario = new Scenario({ config: config({ checks: [check()] }) });
    for (let i = 0; i < 200; i++) scenario.commit(...crossing(i));
    await record(folder, { batches: scenario.log });
    const run = async (isTTY: boolean, color: boolean) => {
      const stdout = new Captured({ isTTY });
      const stderr = new Captured({ isTTY });
      await replay({ directory: folder, ...EVERYTHING, color }, { stdout, stderr });
      return { stdout: stdout.text, stderr: stderr.text };
    };

    const onTerminal = await run(true, true);
    const plain = await run(true, false);
    const piped = await run(false, true);

    expect(onTerminal.stderr).toContain('\r[');
    expect(onTerminal.stdout).toContain('\u001b[31m');
    expect(plain.stdout).not.toContain('\u001b');
    for (const character of ['\r', '\u001b']) {
      expect(piped.stderr + piped.stdout).not.toContain(character);
    }
  });
});

describe('the command line', () => {
  const parse = async (...args: readonly string[]) => {
    const io = { stdout: new Captured(), stderr: new Captured(), codes: [] as number[] };
    const command = replayCommand({ ...io, finish: (code) => io.codes.push(code) });
    command.exitOverride().configureOutput({ writeErr: (text) => void io.stderr.write(text) });
    await command.parseAsync(args, { from: 'user' });
    return io;
  };

  test('takes an index, a time and a span that counts back', async () => {
    const folder = await temporaryFolder();
    await record(folder, { batches: incident().log });

    const io = await parse(folder, '--from', '-90000d', '--to', '2026-01-05T01:01:15+01:00');
    const byIndex = await parse(folder, '--from=4', '--to', '5', '-o', 'jsonl');

    expect(io.stdout.lines.at(-1)).toMatch(/^8 /);
    expect(byIndex.stdout.lines).toHaveLength(3);
    expect(byIndex.codes).toEqual([0]);
  });

  test.each([
    [['x', '--from', 'soon'], 'is not a point in the log'],
    [['x', '--from', '2026-01-05T24:00'], 'there is no such day or time'],
    [['x', '--from', '2026-01-05T03:00', '--to', '2026-01-04'], '--from is after --to'],
    [['x', '--around', 'now', '--to', '5'], 'remove --from and --to'],
    [['x', '--within', '5m'], 'add --around POINT'],
    [['x', '--tz', 'Mars'], 'write a name such as Europe/Berlin'],
    [['x', '--to', '-2'], '"2" is not a duration'],
    [['x', '--alert', 'a=~"("'], 'is not a regular expression'],
    [['x', '-o', 'yaml'], 'Allowed choices are table, wide, json, jsonl, csv, md'],
    [[], "missing required argument 'data-dir'"],
  ])('refuses %j with the way to fix it', async (args, sentence) => {
    await expect(parse(...args)).rejects.toThrow(sentence);
  });
});

/** Two readings that cross, up and down. */
function crossing(i: number): readonly Command[] {
  const value = i % 2 === 0 ? 95 : 5;
  const names = i === 0 ? ['servers.a.cpu'] : [];
  const ids = Int32Array.from([i === 0 ? -1 : 0]);
  return [{ kind: 'observe', source: 'carbon', names, ids, values: Float64Array.from([value]) }];
}

/** Gives a segment the version of a format that is yet to come; version and CRC keep their places. */
async function raiseFormat(folder: string): Promise<void> {
  const name = (await readdir(folder)).find((each) => each.endsWith('.log')) ?? '';
  const bytes = await readFile(path.join(folder, name));
  bytes.writeUInt16LE(3, 8);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, 252)), 252);
  await writeFile(path.join(folder, name), bytes);
}

async function hashOf(folder: string): Promise<string> {
  const hash = createHash('sha256');
  for (const name of (await readdir(folder)).sort()) {
    hash.update(name).update(await readFile(path.join(folder, name)));
  }
  return hash.digest('hex');
}
