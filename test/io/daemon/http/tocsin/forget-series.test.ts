/** A host that has left: what the API and the command line say about its alert, and how a person forgets its series. */

import { PassThrough } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { LIMITS } from '../../../../../src/commands/limits.ts';
import { alertCommand } from '../../../../../src/io/cli/client/alert.ts';
import { seriesCommand } from '../../../../../src/io/cli/client/series.ts';
import { urgentAlertLines } from '../../../../../src/io/cli/client/urgent-alerts.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import type { AlertDetails } from '../../../../../src/io/service/api/alert-details.ts';
import { forgottenSchema } from '../../../../../src/io/service/api/forgetting.ts';
import { rowsOf } from '../../../../../src/projections/fold/state/store/paged-table.ts';
import { Captured } from '../../../cli/recording.ts';
import { NOON, openHarness, type ApiResponse, type ApiHarness } from '../harness.ts';

const MINUTE = 60_000;
const time = (minutes: number): string => new Date(NOON + minutes * MINUTE).toISOString();
const PLAIN = "series: '*.disk', above: 90";
const SINGLE = "series: '*.disk', above: {critical: 90}";
const NAMED = "series: {disk: '<host>.disk', size: '<host>.size'}, value: disk * size, above: 90";
const TOTAL = "series: {disk: 'a.*'}, value: max(disk), above: 90";

function harnessWith(check: string): Promise<ApiHarness> {
  const text = `route: {receiver: team}\nreceivers: [{name: team}]\nchecks: [{name: Full, ${check}}]`;
  const read = readConfig(text, { file: 'c.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return openHarness({}, read.command.config);
}

async function report(
  harness: ApiHarness,
  values: Readonly<Record<string, number>>,
): Promise<void> {
  const readings = Object.entries(values).map(([series, value]) => ({ series, value }));
  expect((await harness.post('/tocsin/v1/observations', readings)).status).toBe(200);
}

function wait(harness: ApiHarness, minutes: number): void {
  for (let i = 0; i < minutes; i++) {
    harness.clock.advance(MINUTE);
    harness.node.fold([{ kind: 'clock' }]);
  }
}

/** The host `a` reports a full disk at noon, and then leaves. The host `b` is healthy. It is now 12:20. */
async function afterHostLeft(check: string): Promise<ApiHarness> {
  const harness = await harnessWith(check);
  await report(harness, { 'a.disk': 95, 'a.size': 1, 'b.disk': 5, 'b.size': 1 });
  wait(harness, 20);
  return harness;
}

async function firing(harness: ApiHarness): Promise<readonly AlertDetails[]> {
  return (await harness.get('/tocsin/v1/alerts/details')).json() as readonly AlertDetails[];
}

const forget = (harness: ApiHarness, body: object): Promise<ApiResponse> =>
  harness.post('/tocsin/v1/series/forget', { author: 'ana', ...body });

const seriesOf = (harness: ApiHarness): readonly string[] =>
  Array.from(rowsOf(harness.node.view().state.series), ([, name]) => name);

async function run(harness: ApiHarness, args: readonly string[], typed?: string): Promise<string> {
  const io = { stdout: new Captured(), stderr: new Captured(), codes: [] as number[] };
  const finish = (code: number): void => void io.codes.push(code);
  const stdin = Object.assign(new PassThrough().end(typed), { isTTY: typed !== undefined });
  const command =
    args[0] === 'ls' ? alertCommand({ ...io, finish }) : seriesCommand({ ...io, finish }, stdin);
  await command.parseAsync([...args, '--url', harness.url], { from: 'user' });
  return `${io.stdout.text}${io.stderr.text}exit ${io.codes.join()}`;
}

describe.each([
  // A plain check knows only the period of five minutes in which a reading without a timestamp came.
  ['a plain check', PLAIN, 5, ['a.size', 'b.disk', 'b.size']],
  ['a single pattern', SINGLE, 0, ['a.size', 'b.disk', 'b.size']],
  ['named inputs', NAMED, 0, ['b.disk', 'b.size']],
  ['a total', TOTAL, 0, ['b.disk', 'b.size']],
])('the alert of %s', (_, check, minute, remaining) => {
  it('says since when it has had no data, from stale_after until its series reports again', async () => {
    const harness = await harnessWith(check);
    await report(harness, { 'a.disk': 95, 'a.size': 1 });
    wait(harness, 10);
    expect((await firing(harness)).map(({ noDataSince }) => noDataSince)).toEqual([undefined]);
    wait(harness, 6);
    const noDataSince = time(minute);
    expect(await firing(harness)).toMatchObject([{ noDataSince }]);
    const explained = await harness.get('/tocsin/v1/explain?alert=alertname%3DFull');
    expect(explained.json()).toMatchObject({ alerts: [{ noDataSince }] });
    expect(await run(harness, ['ls', '-o', 'wide'])).toMatch(
      new RegExp(`NO-DATA-SINCE.*\\n.*Z +${noDataSince}`),
    );
    expect(await urgentAlertLines({ url: harness.url, timeout: 5_000 })).toContain(
      `firing: Full (no data since ${noDataSince}) (see tocsin alert ls)`,
    );
    await report(harness, { 'a.disk': 96 });
    expect((await firing(harness)).map((each) => each.noDataSince)).toEqual([undefined]);
  });

  it('ends when its own series are forgotten, and fires anew when they return', async () => {
    const harness = await afterHostLeft(check);
    const alert = (await firing(harness))[0]?.fingerprint;
    expect((await forget(harness, { alert })).json()).toMatchObject({
      series: 4 - remaining.length,
      endedCount: 1,
      ended: [{ fingerprint: alert }],
      warnings: [],
    });
    expect(seriesOf(harness)).toEqual(remaining);
    wait(harness, 12);
    expect(await firing(harness)).toEqual([]);
    await report(harness, { 'a.disk': 95, 'a.size': 1 });
    wait(harness, 2);
    expect(await firing(harness)).toMatchObject([{ fingerprint: alert }]);
    expect((await forget(harness, { alert })).text).toContain('still gets data');
  });
});

it('a plain check takes the time from the timestamp of the last point', async () => {
  const harness = await harnessWith(PLAIN);
  for (const minute of [0, 1, 2]) {
    await harness.post('/tocsin/v1/observations', `a.disk 95 ${NOON / 1_000 + 60 * minute}`);
    wait(harness, 1);
  }
  wait(harness, 20);
  expect(await firing(harness)).toMatchObject([{ noDataSince: time(2) }]);
});

it('a series that instances share neither counts as data of an alert, nor is forgotten with it', async () => {
  const harness = await afterHostLeft(
    "series: {disk: '<host>.disk', size: b.size}, value: disk * size, above: 90",
  );
  await report(harness, { 'b.size': 1 });
  await forget(harness, { alert: (await firing(harness))[0]?.fingerprint });
  expect(seriesOf(harness)).toEqual(['a.size', 'b.disk', 'b.size']);
});

it('the command says what it forgot and which alerts ended, and the audit says who did it', async () => {
  const harness = await afterHostLeft("series: '*.disk', missing: 5m");
  expect(await run(harness, ['forget', 'a.*', '--author', 'ana'])).toMatch(
    /^forgot 2 series, and ended 1 alert:\n {2}Full.*a\.disk.*\nexit 0$/,
  );
  expect(await firing(harness)).toHaveLength(1);
  const events = Array.from(rowsOf(harness.node.view().state.audit), ([, event]) => event);
  expect(events.at(-1)).toMatchObject({
    action: 'forgetSeries',
    subject: 'a.*',
    detail: '2 series',
    createdBy: 'ana',
    actor: { kind: 'address' },
  });
});

it('the command says that nothing matches, and that a series still reports', async () => {
  const harness = await afterHostLeft(PLAIN);
  expect(await run(harness, ['forget', 'a.dsk'])).toMatch(
    /no series matches a.dsk; similar series: a.disk.*\nexit 1/,
  );
  await report(harness, { 'b.disk': 5 });
  expect(await run(harness, ['forget', 'b.*'])).toMatch(
    /^forgot 2 series, and ended no alert\nwarning: b.disk had a reading in the last 10m.*\nexit 0/,
  );
});

it.each([
  [[], undefined, /add --yes.*\nexit 1/, 4],
  [[], 'n\n', /\[y\/N\] error: nothing was forgotten/, 4],
  [[], '', /\[y\/N\] error: nothing was forgotten/, 4],
  [[], 'y\n', /forgot 4 series/, 0],
  [['--yes'], undefined, /forgot 4 series/, 0],
])(
  'a pattern that matches every series, with the flags %j and the answer %j',
  async (flags, typed, text, left) => {
    const harness = await afterHostLeft(PLAIN);
    expect(await run(harness, ['forget', '*.*', ...flags], typed)).toMatch(text);
    expect(seriesOf(harness)).toHaveLength(left);
  },
);

it('a series that a check requires is kept', async () => {
  const harness = await afterHostLeft('series: a.disk, missing: 5m');
  const answer = forgottenSchema.parse((await forget(harness, { match: 'a.*' })).json());
  expect(answer).toMatchObject({ series: 1, endedCount: 0 });
  expect(answer.warnings).toEqual([expect.stringContaining('a.disk cannot be forgotten')]);
  expect((await forget(harness, { match: 'a.disk' })).status).toBe(409);
});

it('forgets more series than fit into one command', async () => {
  const harness = await afterHostLeft(PLAIN);
  const count = LIMITS.forgottenPerCommand + 5;
  const names = Array.from({ length: count }, (_, i) => `h${i}.disk`);
  await report(harness, Object.fromEntries(names.map((name, i) => [name, i % 41 === 33 ? 95 : 5])));
  const answer = forgottenSchema.parse((await forget(harness, { match: 'h*.disk' })).json());
  expect([answer.series, answer.endedCount, answer.ended.length]).toEqual([count, 200, 100]);
  expect(seriesOf(harness)).toHaveLength(4);
});

it('a command that comes late leaves alone the series that has taken over an id', async () => {
  const harness = await afterHostLeft(PLAIN);
  const ids = Int32Array.of(harness.node.seriesId('a.disk'));
  await forget(harness, { match: 'a.disk' });
  await report(harness, { 'c.disk': 95 });
  expect(harness.node.seriesId('c.disk')).toBe(ids[0]);
  const byHand = { subject: 'a.disk', generation: 0, author: 'ben', actor: null };
  harness.node.fold([{ kind: 'forgetSeries', ids, knownUntil: harness.clock.now(), byHand }]);
  expect(seriesOf(harness)).toContain('c.disk');
});

it.each([
  [{}, 400, 'give either match or alert'],
  [{ match: 'a.*', alert: 'f' }, 400, 'give either match or alert'],
  [{ match: '' }, 400, 'match is empty'],
  [{ match: 'a.{b' }, 400, 'not a series pattern'],
  [{ match: 'a.*', author: ' ' }, 400, 'author is empty'],
  [{ alert: 'f' }, 404, 'no firing alert'],
])('refuses %j', async (body, status, words) => {
  const harness = await afterHostLeft(PLAIN);
  expect(await forget(harness, body)).toMatchObject({
    status,
    text: expect.stringContaining(words) as string,
  });
});

describe('a host whose series have paths of different depths', () => {
  const DISK = 'c.web-7.df.free';
  const LOAD = 'c.web-7.load.load.short';
  const TAGGED = 'c.web-7.up;dc=a';
  const OTHER = 'c.web-70.df.free';

  async function withHost(): Promise<ApiHarness> {
    const harness = await harnessWith(PLAIN);
    await report(harness, { [DISK]: 1, [LOAD]: 1, [TAGGED]: 1, [OTHER]: 1 });
    wait(harness, 20);
    return harness;
  }

  it.each([
    ['c.web-7.*.*', `2 series below c.web-7 are left: ${LOAD}`, 'exit 0'],
    ['c.web-7', `3 series below c.web-7 are left: ${DISK}`, 'exit 1'],
  ])('is told what %s leaves, and how to forget it', async (pattern, left, exit) => {
    const output = await run(await withHost(), ['forget', pattern]);
    for (const part of [left, TAGGED, "forget --recursive 'c.web-7'", exit])
      expect(output).toContain(part);
  });

  it('is forgotten by one command, which asks before it forgets every series', async () => {
    const harness = await withHost();
    expect(await run(harness, ['forget', '--recursive', 'c'])).toContain('nothing was forgotten');
    expect(await run(harness, ['forget', '--recursive', 'c.web-7'])).toBe(
      'forgot 3 series, and ended no alert\nexit 0',
    );
    expect(seriesOf(harness)).toEqual([OTHER]);
  });
});

describe('a name with characters that are special in a pattern', () => {
  async function harnessOf(names: readonly string[]): Promise<ApiHarness> {
    const harness = await harnessWith(PLAIN);
    await report(harness, Object.fromEntries(names.map((name) => [name, 50])));
    return harness;
  }

  it.each([
    ['k.queue[0].lag', 'k.queue0.lag'],
    ['k.{a,b}', 'k.a'],
    ['k.{a}', 'k.a'],
    ['k.*', 'k.a'],
    ['k.<host>', 'k.a'],
    ['k.a]', 'k.a'],
    ['k.cpu;host=a', 'k.cpu;dc=x;host=a'],
  ])('%s is found, and is forgotten without %s', async (name, other) => {
    const harness = await harnessOf([name, other]);
    const found = await harness.get(`/tocsin/v1/series?match=${encodeURIComponent(name)}`);
    expect(found.json()).toMatchObject({ series: expect.arrayContaining([name]) });
    const said = await run(harness, ['forget', name]);
    expect(said).toContain('forgot 1 series');
    expect(said.includes(`as a pattern it also matches ${other}`)).toBe(name !== 'k.a]');
    expect(seriesOf(harness)).toEqual([other]);
  });

  it('is also the start of a path', async () => {
    const harness = await harnessOf(['q[12].lag', 'q[12].size;dc=x', 'q[12]0.lag', 'q1.lag']);
    await forget(harness, { match: 'q[12]', recursive: true });
    expect(seriesOf(harness)).toEqual(['q[12]0.lag', 'q1.lag']);
  });

  it.each(['k.cpu', 'k.q[12]'])('%s with a tag is the start of a path too', async (path) => {
    const otherHost = `${path};host=a.example.com`;
    const harness = await harnessOf([`${path};host=a`, `${path}.idle;host=a`, otherHost]);
    await forget(harness, { match: `${path};host=a`, recursive: true });
    expect(seriesOf(harness)).toEqual([otherHost]);
  });

  it('forgets series with further tags below a path without special characters', async () => {
    const harness = await harnessOf(['k.io;host=a', 'k.io.read;dev=x;host=a', 'k.io;host=b']);
    await forget(harness, { match: 'k.io;host=a', recursive: true });
    expect(seriesOf(harness)).toEqual(['k.io;host=b']);
  });

  it('forgets no other series when the command is repeated', async () => {
    const harness = await harnessOf(['k.queue0.lag', 'k.other']);
    expect(await run(harness, ['forget', 'k.queue[0].lag'])).toMatch(
      /no series is named[^]*exit 1/,
    );
    expect(seriesOf(harness)).toHaveLength(2);
  });

  it('is not found for the form of a check, which would read it as a pattern', async () => {
    const harness = await harnessOf(['q[0]']);
    const found = await harness.get('/tocsin/v1/series?match=q[0]&patternOnly=true');
    expect(found.json()).toMatchObject({ count: 0 });
  });
});
