/** Unknown is not healthy: an instance without a value, or that was not evaluated since an edit, is `ok` in no view. */

import { describe, expect, it } from 'vitest';
import { definitionCommand } from '../../../../../src/io/cli/client/definition.ts';
import { status } from '../../../../../src/io/cli/client/status.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { ITEM_SCHEMAS } from '../../../../../src/io/service/api/definitions.ts';
import { explanationSchema } from '../../../../../src/io/service/api/notifications.ts';
import { instancesSchema } from '../../../../../src/io/service/api/watched.ts';
import { Captured } from '../../../cli/recording.ts';
import { openHarness, type ApiHarness } from '../harness.ts';

function apply(harness: ApiHarness, sections: string): void {
  const source = `route: {receiver: team}\nreceivers: [{name: team}]\n${sections}`;
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([{ kind: 'config', ...read.command }]);
}

/** The check `C` with these keys. */
const checks = (keys: string): string => `checks: [{name: C, ${keys}}]`;

async function harnessWith(sections: string): Promise<ApiHarness> {
  const harness = await openHarness();
  apply(harness, sections);
  return harness;
}

function pass(harness: ApiHarness, seconds: number): void {
  harness.clock.advance(seconds * 1_000);
  harness.node.fold([{ kind: 'clock' }]);
}

async function send(harness: ApiHarness, ...lines: readonly string[]): Promise<void> {
  await harness.post('/tocsin/v1/observations', lines.join('\n'));
  pass(harness, 2);
}

const read = async (harness: ApiHarness, path: string): Promise<unknown> =>
  (await harness.get(`/tocsin/v1${path}`)).json();

const instancesOf = async (harness: ApiHarness) =>
  instancesSchema.parse(await read(harness, '/instances?check=C&readings=false'));

/** The state of each instance of `C`, after a comparison with the counts of the check and of all checks. */
async function states(harness: ApiHarness): Promise<readonly string[]> {
  const { instances, status: own } = await instancesOf(harness);
  const count = instances.filter(({ state }) => state === 'no-data').length;
  expect(own.unknown?.count ?? 0).toBe(count);
  const { text } = await harness.get('/metrics');
  expect(/^tocsin_check_unknown_instances\{check="C"\} (\d+)/m.exec(text)?.[1] ?? '0').toBe(
    `${count}`,
  );
  return instances.map(({ state, unknown }) => unknown?.cause ?? state);
}

const reasons = async (harness: ApiHarness) =>
  (await instancesOf(harness)).instances.map(({ unknown }) => unknown?.reason);

async function printed(
  harness: ApiHarness,
): Promise<{ listed: string; warnings: readonly string[] }> {
  const io = { stdout: new Captured(), stderr: new Captured(), finish: () => undefined };
  const flags = ['--url', harness.url, '--timeout', '1m'];
  await definitionCommand(io).parseAsync(['ls', '-o', 'wide', ...flags], { from: 'user' });
  const listed = io.stdout.lines.join('\n');
  await status({ url: harness.url, timeout: 60_000, output: 'table' }, io);
  return { listed, warnings: io.stderr.lines };
}

describe.each([
  ['a plain check', "series: 'h.*.cpu'", 'series: h..*.cpu'],
  [
    'a single pattern',
    "series: 'h.*.cpu', value: series * 1",
    'series: h.*.cpu, value: (series*1)',
  ],
  [
    'named inputs',
    "series: {x: 'h.<host>.cpu'}, value: x",
    'series: {y: h.<host>.cpu}, value: (y)',
  ],
])('an instance of %s', (_, keys, respelled) => {
  const hasSteps = keys.includes('<host>');
  const above = (limit: number, more = ''): string => checks(`${keys}, above: ${limit}${more}`);

  it('is not evaluated from an edit until its own next reading', async () => {
    const harness = await harnessWith(above(95));
    await send(harness, 'h.a.cpu 90.95', 'h.b.cpu 1');
    expect(await states(harness)).toEqual(['ok', 'ok']);
    apply(harness, above(89));
    expect(await states(harness)).toEqual(['not-evaluated', 'not-evaluated']);
    const since = 'not evaluated since the check was edited at 2024-03-05T12:00:02';
    expect((await reasons(harness))[0]).toContain(since);
    const { checks: explained, hint } = explanationSchema.parse(
      await read(harness, '/explain?alert=alertname%3DC'),
    );
    expect(hint).toMatch(
      /0 firing, 0 pending; 2 of 2 instances unknown, such as .*: not evaluated/,
    );
    expect(explained?.[0]?.instances[0]?.text).toContain(`does not fire: ${since}`);
    expect(JSON.stringify(explained)).not.toContain('no reading is');
    await send(harness, 'h.a.cpu 88');
    expect(await states(harness)).toEqual(['not-evaluated', 'ok']);
    await send(harness, 'h.b.cpu 90');
    expect(await states(harness)).toEqual(['firing', 'ok']);
  });

  it('is not evaluated when its check is new, and its series is not', async () => {
    const harness = await harnessWith('');
    await send(harness, 'h.a.cpu 99');
    apply(harness, above(95));
    expect(await states(harness)).toEqual(['not-evaluated']);
    expect((await reasons(harness))[0]).toContain('since the check was created at');
    await send(harness, 'h.a.cpu 1');
    expect(await states(harness)).toEqual(['ok']);
  });

  it('stays ok through changes that do not affect what is evaluated', async () => {
    const harness = await harnessWith(above(95));
    await send(harness, 'h.a.cpu 1');
    for (const sections of [
      above(95),
      above(95, ', annotations: {note: new}, for: 1m'),
      `checks: [{name: First, series: 'h.*.cpu', below: 0}, {name: C, ${keys}, above: 95}]`,
      checks(`above: 95.0, stale_after: 600s, ${respelled}`),
    ]) {
      apply(harness, sections);
      expect([sections, ...(await states(harness))]).toEqual([sections, 'ok']);
      pass(harness, 2);
    }
  });

  it.each([
    ['10m', 600, ''],
    ['4s', 4, ', stale_after: 4s'],
    ['2h', 7_200, ', stale_after: 2h'],
  ])('has no value when its series stops for longer than %s', async (text, seconds, more) => {
    // Named inputs keep their last value only if `stale_after` is written.
    const harness = await harnessWith(above(95, hasSteps ? `, stale_after: ${text}` : more));
    await send(harness, 'h.a.cpu 1', 'h.b.cpu 1');
    pass(harness, seconds - 2);
    expect(await states(harness)).toEqual(['ok', 'ok']);
    pass(harness, seconds / 2);
    await send(harness, 'h.a.cpu 1');
    expect(await states(harness)).toEqual(['no-value', 'ok']);
    expect((await reasons(harness))[0]).toContain(`is older than stale_after (${text})`);
  });

  it('keeps its alert through an edit, and when its series stops', async () => {
    const harness = await harnessWith(above(95, ', for: 1m'));
    await send(harness, 'h.a.cpu 99');
    apply(harness, above(89, ', for: 1m'));
    expect(await states(harness)).toEqual(['pending']);
    // With steps, `for` counts only steps that have a value.
    for (let i = 0; hasSteps && i < 7; i++) {
      pass(harness, 8);
      await send(harness, 'h.a.cpu 99');
    }
    pass(harness, 3_600);
    expect(await states(harness)).toEqual(['firing']);
  });
});

it('an instance of named inputs has no value once its steps close in silence', async () => {
  const harness = await harnessWith(checks("series: {x: 'h.<host>.cpu'}, value: x, above: 95"));
  await send(harness, 'h.a.cpu 1');
  pass(harness, 290);
  expect(await states(harness)).toEqual(['ok']);
  pass(harness, 10);
  expect(await states(harness)).toEqual(['no-value']);
  expect(await reasons(harness)).toEqual([
    expect.stringMatching(/x has no point in the step.*write stale_after/),
  ]);
});

describe('a check', () => {
  const RATIO = checks(
    "series: {errors: 'web.<dc>.errors', total: 'requests;dc=<dc>'}, value: errors / total, above: 0.05",
  );

  it('whose instances each lack an input is marked in every view', async () => {
    const harness = await harnessWith(RATIO);
    await send(harness, 'web.eu.errors 90', 'requests;dc=EU 100');
    const reason = 'no value, because errors has no series (no_data: keep)';
    expect(ITEM_SCHEMAS.checks.parse(await read(harness, '/checks/C')).status).toEqual({
      series: 2,
      pending: 0,
      firing: 0,
      unknown: { count: 2, of: 2, instance: 'dc=EU', cause: 'no-value', reason },
    });
    expect(await read(harness, '/attention')).toMatchObject({
      unmatchedChecks: { count: 0 },
      unknownChecks: { count: 1, names: ['C'] },
    });
    expect((await harness.get('/metrics')).text.match(/^tocsin_\w+_unknown.*/gm)).toEqual([
      'tocsin_checks_unknown 1',
      'tocsin_instances_unknown 2',
      'tocsin_check_unknown{check="C"} 1',
      'tocsin_check_unknown_instances{check="C"} 2',
    ]);
    const { listed, warnings } = await printed(harness);
    expect(listed).toMatch(
      /C +file +\d+ +UNKNOWN .*such as dc=EU: no value, because errors has no/,
    );
    expect(warnings).toEqual([
      'warning: 1 check has no value: C (see tocsin definition ls checks)',
    ]);
    const page = (await harness.get('/status')).text;
    expect(page).toContain('No alert is firing, but values are unknown in 1 check.');
    expect(page).not.toContain('All quiet');
  });

  it('with one instance that divides by zero is not ok, and raises no warning', async () => {
    const harness = await harnessWith(RATIO);
    await send(
      harness,
      'web.eu.errors 0',
      'requests;dc=eu 9',
      'web.us.errors 0',
      'requests;dc=us 0',
    );
    expect(await states(harness)).toEqual(['no-value', 'ok']);
    const { listed, warnings } = await printed(harness);
    expect(listed).toMatch(
      /C +file +\d+ +unknown .*1 of 2 instances unknown, dc=us: .*division by zero/,
    );
    expect(warnings).toEqual([]);
  });

  it('names the window that has too few readings', async () => {
    const harness = await harnessWith(checks("series: a, value: 'rate(series, 5m)', above: 1"));
    await send(harness, 'a 1');
    expect((await reasons(harness))[0]).toContain(
      'a window has too few readings: rate(series, 5m)',
    );
  });

  it.each(['missing: 25h', "when: 'missing(series, 25h)'"])(
    'with %s is unknown before the first reading, and ok during a shorter silence',
    async (condition) => {
      const harness = await harnessWith(checks(`series: backup.done, ${condition}`));
      pass(harness, 3_600);
      expect(await states(harness)).toEqual(['not-evaluated']);
      await send(harness, 'backup.done 1');
      pass(harness, 20 * 3_600);
      expect(await states(harness)).toEqual(['ok']);
    },
  );

  it('of the API is unknown in the answer to its edit, and stays ok when it is saved unchanged or moves to the file', async () => {
    const harness = await harnessWith('');
    const put = async (above: number) => {
      const body = JSON.stringify({ series: 'a', above });
      const answer = await harness.request('/tocsin/v1/checks/C', { method: 'PUT', body });
      return ITEM_SCHEMAS.checks.parse(answer.json()).status.unknown?.cause;
    };
    await put(95);
    await send(harness, 'a 1');
    expect([await put(95), await put(89)]).toEqual([undefined, 'not-evaluated']);
    await send(harness, 'a 1');
    apply(harness, checks('series: a, above: 89'));
    expect(await states(harness)).toEqual(['ok']);
  });
});

describe('a monitor', () => {
  it('is unknown before its first poll, and again after its target has changed', async () => {
    const monitor = (path: string, interval = '1m'): string =>
      `monitors: [{name: site, http: {url: 'http://127.0.0.1:1/${path}', interval: ${interval}}}]`;
    const harness = await harnessWith(monitor('a'));
    const state = async () => /site +file +\d+ +(\w+)/.exec((await printed(harness)).listed)?.[1];
    expect(await state()).toBe('unknown');
    harness.node.fold([
      { kind: 'polls', node: 'n1', results: [{ monitor: 'site', part: '', problem: null }] },
    ]);
    apply(harness, monitor('a', '2m'));
    expect(await state()).toBe('ok');
    apply(harness, monitor('b'));
    expect(await state()).toBe('unknown');
  });
});
