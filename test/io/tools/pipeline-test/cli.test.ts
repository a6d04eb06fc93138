/** `tocsin test`: passing tests, the text of a failure, and errors in a file of tests. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { testCommand } from '../../../../src/io/cli/check/test.ts';
import { Captured, temporaryFolder } from '../../cli/recording.ts';

const HERE = 'test/io/tools/pipeline-test';
const CONFIG = path.resolve(HERE, 'tocsin.yml');

async function run(...args: readonly string[]) {
  const io = { stdout: new Captured(), stderr: new Captured(), codes: [] as number[] };
  const command = testCommand({ ...io, finish: (code) => io.codes.push(code) }).exitOverride();
  await command.parseAsync(args, { from: 'user' });
  return { code: io.codes[0], out: io.stdout.text, talk: io.stderr.text };
}

/** A file with these tests; each begins in the first column. */
async function file(...tests: readonly string[]): Promise<string> {
  const at = path.join(await temporaryFolder(), 'tests.yml');
  const items = tests.map((each) => `  - ${each.trim().replaceAll('\n', '\n    ')}\n`);
  await writeFile(at, `config: ${CONFIG}\ntests:\n${items.join('')}`);
  return at;
}

const FAILING = `
name: a <full> disk
interval: 10s
series: {servers.a.disk.root.free_percent: '50x6 5x6', servers.a.cpu: '95x2'}
alerts: [{at: 10s, labels: {alertname: InstanceDown}}]
people: [{at: 0s, silence: alertname="InstanceDown", by: ann}]
receivers: {web-pager: {down: [0s, 1h]}}
end: 90s
expect:
  pages:
    - {to: db-pager, at: 62s..65s, firing: [DiskLow]}
    - {to: web-pager, firing: [HighCpu]}
    - {to: ops-chat, firing: [InstanceDown]}
  none: [{to: ops-chat, firing: [DiskLow]}]
  withheld: [{to: db-pager, at: 80s, by: silence}]`;
const PASSING = `
name: nobody
expect: {none: [{}]}`;

describe('tocsin test', () => {
  test('passes the examples, and the tests in this folder', async () => {
    const files = [`${HERE}/design.yml`, `${HERE}/behaviour.yml`, 'examples/tests.yml'];

    const { code, out, talk } = await run(...files);

    expect(out).toMatch(/^(ok {4}.*\n)+13 passed\n$/);
    expect(talk).toBe('');
    expect(code).toBe(0);
  });

  test('shows the expected next to the actual notifications, with reasons', async () => {
    const at = await file(FAILING, PASSING);

    const { code, out } = await run(at);

    expect(out.split('\n').map((line) => line.replace(/ {2,}/g, '  '))).toEqual([
      `FAIL  a <full> disk  (${at}:3)`,
      '  EXPECTED  ACTUAL  WHY IT FAILS',
      '  1m2s..1m5s db-pager firing DiskLow  1m12s db-pager first notification firing DiskLow  7s too late',
      '  web-pager firing HighCpu  -  decided at 1m22s, 7 attempts failed: retry: the receiver is down',
      '  ops-chat firing InstanceDown  -  InstanceDown fired from 10s; the alert is muted by silence #1 of ann on alertname="InstanceDown"',
      '  -  1m12s ops-chat first notification firing DiskLow  not expected',
      '  none: ops-chat firing DiskLow  1m12s ops-chat first notification firing DiskLow  not allowed',
      '  withheld: db-pager by silence at 1m20s  1m12s first notification  not so',
      'ok  nobody',
      '1 failed, 1 passed',
      '',
    ]);
    expect(code).toBe(1);
  });

  test('--run takes those with a matching name, --config another configuration', async () => {
    const at = await file(FAILING, PASSING);
    const other = path.join(await temporaryFolder(), 'other.yml');
    await writeFile(other, 'route: {receiver: x}\nreceivers: [{name: x}]\n');

    expect(await run(at, '--run', '^no')).toMatchObject({
      code: 0,
      out: 'ok    nobody\n1 passed\n',
    });
    expect(await run(at, '--run', 'xyz')).toMatchObject({ code: 2, out: '' });
    const replaced = await run(at, '--config', other);
    expect(replaced.code).toBe(2);
    expect(replaced.talk).toContain('there is no receiver "db-pager" (hint: defined are: x)');
  });

  test('TAP has each difference, and JUnit is XML whatever a name holds', async () => {
    const at = await file(FAILING, PASSING);

    const tap = (await run(at, '-o', 'tap')).out.split('\n');
    const junit = (await run(at, '-o', 'junit')).out;

    expect(tap.slice(0, 3)).toEqual(['TAP version 14', '1..2', `not ok 1 - ${at}: a <full> disk`]);
    expect(tap).toContain(`ok 2 - ${at}: nobody`);
    expect(tap).toContainEqual(expect.stringMatching(/^ {4}- \{"expected":"1m2s..1m5s db-pager/));
    expect(junit).toContain('<testsuites tests="2" failures="1"');
    expect(junit).toContain('name="a &lt;full&gt; disk"');
    expect(junit).not.toContain('<full>');
  });

  test.each([
    ['', /:1:1: the file is empty \(hint: add config/],
    ['config: x.yml\ntests: []', /:2:8: tests: is empty \(hint: add/],
    ['tests: [{name: a, expect: {none: [{}]}}]', /config: is missing \(hint: .*--config/],
    [
      'config: x.yml\ntests: [{name: a, expect: {none: [{}]}}]',
      /:1:9: config: .*x.yml: there is no/,
    ],
    [
      'rule_files: [a.yml]\ntests: [{input_series: []}]',
      /:1:13: .*Prometheus's.*promtool test rules/,
    ],
  ])('names what is missing in a file: %s', async (text, problem) => {
    const at = path.join(await temporaryFolder(), 'tests.yml');
    await writeFile(at, text);
    const { code, talk } = await run(at);
    expect(talk).toMatch(problem);
    expect(talk.trimEnd().split('\n')).toHaveLength(1);
    expect(code).toBe(2);
  });

  test('with errors in a file no test runs; each error has its line and the fix', async () => {
    const at = await file(`
name: x
start: 2026-03-29T02:30 Europe/Berlin
intervall: 10s
series: {a.b: '1+2'}
people: [{at: 1m}, {at: 2m, silence: a=b, expire: a=b}]
receivers: {web-pager: {down: [1m]}}
expect:
  pages: [{at: 5m..3m, reason: first notificatio}]`);
    const names = await file(`
name: x
series: {'a;b': '1'}
people: [{at: 3m, expire: a=b}]
expect: {pages: [{to: db-page}]}`);

    const { code, out, talk } = await run(at, names, 'nowhere.yml');

    const lines = talk.trimEnd().split('\n');
    const placed = lines.map((line) => line.replace(/^error: .*?([\w-]+\.yml:\d+):\d+: /, '$1 '));
    expect(placed).toEqual([
      expect.stringMatching(/^tests.yml:4 tests\[0\]\.start: .* did not exist in Europe\/Berlin/),
      'tests.yml:5 tests[0].intervall: unknown key (hint: did you mean "interval"?)',
      expect.stringMatching(/^tests.yml:6 .*"1\+2" is not a sample \(hint: write/),
      expect.stringMatching(/^tests.yml:7 tests\[0\]\.people\[0\]: says nothing .*hint/),
      expect.stringMatching(/^tests.yml:7 tests\[0\]\.people\[1\]\.expire: cannot be used with/),
      expect.stringMatching(/^tests.yml:8 .*\.down: needs the beginning and the end .*hint/),
      expect.stringMatching(/^tests.yml:10 .*\.at: "5m..3m" ends before it begins/),
      expect.stringMatching(/^tests.yml:10 .*did you mean "first notification"/),
      expect.stringMatching(/^tests.yml:4 .*is not the name of a series/),
      expect.stringMatching(/^tests.yml:5 .*no silence has these matchers/),
      expect.stringMatching(/^tests.yml:6 .*there is no receiver "db-page" .*"db-pager"/),
      expect.stringMatching(/^nowhere.yml:1 there is no such file/),
    ]);
    expect(out).toBe('');
    expect(code).toBe(2);
  });
});
