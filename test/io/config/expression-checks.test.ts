/** Checks with expressions, named inputs and levels, as the reader takes and refuses them. */

import { describe, expect, it } from 'vitest';
import { readConfig } from '../../../src/io/config/read.ts';

/** The lines of the check begin at line 4 and column 5. */
function read(...lines: readonly string[]) {
  const head = 'route: {receiver: a}\nreceivers: [{name: a}]\nchecks:\n  - ';
  return readConfig(`${head}${lines.join('\n    ')}\n    name: C\n`, { file: 'f.yml' });
}

function configOf(...lines: readonly string[]) {
  const result = read(...lines);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.command.config;
}

describe('the reader', () => {
  it('keeps a check plain that only names defaults', () => {
    const config = configOf('series: a', 'above: 1', 'no_data: keep', 'stale_after: 1m');
    expect([config.checks.length, 'expressionChecks' in config]).toEqual([1, false]);
  });

  it.each([
    ['above: {high: 16, low: 8}'],
    ['below: {high: 1, low: 8}'],
    ['outside: {high: [0, 9], low: [1, 8]}'],
  ])('puts the farther threshold last: %s', (threshold) => {
    const [check] = configOf('series: a', threshold).expressionChecks ?? [];
    expect(check?.levels.map(({ severity }) => severity)).toEqual(['low', 'high']);
  });

  it.each([
    [['value: avg(series, 5x)', 'series: a', 'above: 1'], '4:24 5x is not a duration'],
    [["value: 'series + serie'", 'series: a', 'above: 1'], '4:22 serie is not an input'],
    [
      ['when: >-', '  series > 1', '  and series < 5', 'series: a'],
      '6:7 expected an operator, found "and"',
    ],
    [['value: avg(series, 2d)', 'series: a', 'above: 1'], '4:24 2d is out of range'],
    [['when: cpu > 1', 'series: {cpu: "*.cpu"}'], '4:11 cpu matches several series'],
    [
      ['when: sum(a / b)', 'series: {a: "*.a", b: "*.b"}'],
      '4:11 sum has two inputs with wildcards',
    ],
    [['series: {a: x.web<1>}', 'above: 1'], '4:19 web<1> is not a capture'],
    [['series: {a: x.<a>>}', 'above: 1'], '4:19 <a>> is not a capture'],
    [
      ['series: {a: x.<a>-<b>}', 'above: 1'],
      '4:19 <a>-<b> has several captures, so it is unclear where <a> ends',
    ],
    [['series: {a: x.<a>-*}', 'above: 1'], '4:19 <a>-* has both a capture and a wildcard'],
    [
      ['series: {a: "x;t=u;v={a,b}<c>"}', 'above: 1'],
      '4:26 {a,b}<c> has both a capture and a wildcard',
    ],
    [['series: {a: <a>.df-<a>}', 'above: 1'], '4:24 captures <a> twice'],
    [['series: {a: <x>.a, b: <y>.b}', 'when: a > b'], '4:17 lacks <y>'],
    [
      ['series: {a: <alertname>}', 'above: 1'],
      '4:17 <alertname> is a label that the check sets itself',
    ],
    [['series: {a: a, b: b}', 'above: 1'], '4:5 has a threshold and no value'],
    [['for: 4 of 3', 'series: a', 'above: 1'], '4:10 "4 of 3" is not possible'],
    [['above: {a: 1, b: 1}', 'series: a'], '4:22 equals the threshold of a'],
    [['outside: {a: [1, 5], b: [2, 6]}', 'series: a'], '4:29 crosses the threshold of a'],
    [
      ['severity: x', 'above: {a: 1}', 'series: a'],
      '4:15 severity cannot be set: it is the name of the level',
    ],
    [['value: series', 'missing: 1m', 'series: a'], '4:12 cannot be used with missing'],
  ])('refuses %j with %s', (lines, expected) => {
    const result = read(...lines);
    const problems = result.ok ? [] : result.problems;
    expect(problems.map(({ line, column, message }) => `${line}:${column} ${message}`)).toEqual([
      expected,
    ]);
  });
});
