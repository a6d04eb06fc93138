/**
 * Graphite functions and operators on tags in a pattern. test/system/graphite compares the hints with the real
 * Graphite.
 */

import { describe, expect, it } from 'vitest';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { BASE, configOf, problemsOf, warningsOf } from './reading.ts';

const fileWith = (keys: object, rest = ''): string =>
  `${BASE}checks: [${JSON.stringify({ name: 'C', ...('missing' in keys ? {} : { above: 1 }), ...keys })}]\n${rest}`;

const polling = (target: string): string =>
  `monitors: [{name: g, graphite: {url: 'http://127.0.0.1:1', targets: [${JSON.stringify(target)}]}}]`;

describe('a pattern with the syntax of Graphite loads with a warning', () => {
  it.each<readonly [object, string]>([
    [{ series: 'sumSeries(web.*.rps)' }, "write series: {a: 'web.*.rps'} and value: 'sum(a)')"],
    [{ series: "seriesByTag('name=cpu','dc=eu')" }, "write series: 'cpu;dc=eu')"],
    [{ series: 'cpu;dc=~eu.*' }, "write series: 'cpu;dc=eu*')"],
    [{ series: 'cpu;host=*;dc!=eu' }, "write series: 'cpu;host=*' and exclude: ['cpu;dc=eu'])"],
    [
      { series: 'cpu;dc!=eu', exclude: ['cpu;a=b'] },
      "series: 'cpu;dc=*' and exclude: ['cpu;a=b', 'cpu;dc=eu']; this matches only series that have the tag dc",
    ],
    [
      { series: 'cpu{dc=~"eu|us",env!="test"}' },
      "write series: 'cpu;dc={eu,us}' and exclude: ['cpu;env=test'])",
    ],
    [{ series: 'cpu{dc="eu"}' }, "write series: 'cpu;dc=eu')"],
    [
      { series: 'offset(a.*,1)', when: 'series * 2 < 9' },
      "series: 'a.*' and value: 'series + 1' and when: '(series + 1) * 2 < 9')",
    ],
    [
      { series: { e: 'scale(e,2)', t: 't' }, value: 'e / t' },
      "write series: {e: 'e', t: 't'} and value: '(e * 2) / t')",
    ],
    [{ series: 'cpu;host=*', exclude: ['cpu;dc=~eu'] }, "write 'cpu;dc=eu*')"],
    // In these, an obvious translation would compute something else.
    [
      { series: { e: 'req;code!=200', t: 'req;code=*' }, value: 'sum(e) / sum(t)' },
      'list the wanted values',
    ],
    [{ series: 'cpu;dc=~eu*' }, 'write the wanted values as globs'],
    [{ series: "seriesByTag('name=~cpu.*')" }, 'poll the target'],
    [{ series: 'sumSeries(a.*,b.*)' }, 'poll the target'],
    [{ series: 'sumSeries(a.*)', missing: '5m' }, 'poll the target'],
    [{ series: 'holtWintersAberration(a)' }, 'poll the target'],
    [{ series: 'constructor(a)' }, 'poll the target'],
    [{ series: `${'scale('.repeat(40)}a${',2)'.repeat(40)}` }, 'poll the target'],
  ])('%j', (keys, hint) => {
    expect(warningsOf(fileWith(keys))).toEqual([expect.stringContaining(hint)]);
  });
});

it('a target that is no valid pattern is refused with the same hint', () => {
  expect(problemsOf(fileWith({ series: "movingAverage(a.*, '5min')" }))).toEqual([
    expect.stringMatching(
      /cannot call the Graphite function movingAverage.*series: 'a\.\*' and value: 'avg\(series, 5m\)'/,
    ),
  ]);
});

it('a function is named as the cause of a mistake in the expression', () => {
  const keys = { series: { e: 'sumSeries(*.e)', t: 't' }, value: 'e / t' };
  expect(problemsOf(fileWith(keys))).toEqual([
    expect.stringContaining("write series: {e: '*.e', t: 't'} and value: 'sum(e) / t')"),
  ]);
});

it.each(['jvm.gc(young).count', 'a.[!=]b', 'cpu;query=a=b', 'a.{b,c}', 'a~b'])(
  '%s gets no warning',
  (series) => {
    expect(warningsOf(fileWith({ series }))).toEqual([]);
  },
);

it('the name of a polled target gets no warning, in the file and in the API', () => {
  const warningsOfPut = (series: string, rest: string): number => {
    const applied = { config: configOf(BASE + rest), origin: 'tocsin.yml' };
    const read = readDefinition('checks', 'C', JSON.stringify({ series, above: 1 }), {
      applied,
      classicNames: false,
    });
    return read.ok ? read.warnings.length : -1;
  };
  for (const [series, target, count] of [
    ['sumSeries(web.*.rps)', 'sumSeries(web.*.rps)', 0],
    ['scale(web.a.rps,2)', 'scale(web.*.rps, 2)', 0],
    ['sumSeries(web.*.rps)', 'alias(sumSeries(web.*.rps), "rps")', 1],
    ['sumSeries(db.*.rps)', 'sumSeries(web.*.rps)', 1],
  ] as const) {
    const read = readConfig(fileWith({ series }, polling(target)), { file: 'tocsin.yml' });
    expect([read.ok && read.warnings.length, warningsOfPut(series, polling(target))]).toEqual([
      count,
      count,
    ]);
  }
});
