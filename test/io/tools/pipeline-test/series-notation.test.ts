/** The notation of series: the values are those that promtool reads, and what is written is read back. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  parseSamples,
  samplesText,
} from '../../../../src/io/tools/pipeline-test/series-notation.ts';
import { hasTool } from '../../../support/tools.ts';
import { temporaryFolder } from '../../cli/recording.ts';

const _ = null;

describe('the values of a series', () => {
  it.each([
    ['1 2.5 -3 .5 1e3', [1, 2.5, -3, 0.5, 1000]],
    ['-2+4x3', [-2, 2, 6, 10]],
    ['1-2x4', [1, -1, -3, -5, -7]],
    ['1x4', [1, 1, 1, 1, 1]],
    ['1 _x3 stale 2', [1, _, _, _, _, 2]],
    [' 5x0\n_ ', [5, _]],
    ['Inf NaN -inf 1', [_, _, _, 1]],
    ['010 09 1_000', [8, 9, 1000]],
    ['', []],
  ])('%s', (text, values) => {
    expect(parseSamples(text)).toEqual({ ok: true, value: values });
  });

  it.each(['1+2', 'x3', '1 x3', 'stalex3', '5%', '0x10x', '__', '1++2x3', '5x', '1,2', 'Infx2'])(
    'refuses %s with a hint',
    (text) => {
      expect(parseSamples(text)).toMatchObject({ ok: false, hint: expect.stringMatching(/write/) });
    },
  );

  it('refuses histograms, and more samples than a test can have', () => {
    expect(parseSamples('{{schema:1 sum:3}}')).toMatchObject({ ok: false });
    expect(parseSamples('1x99999999999')).toMatchObject({ ok: false });
    expect(parseSamples('_x99999999999')).toMatchObject({ ok: false });
  });

  it('are read back as they were written', async () => {
    const value = fc.oneof(fc.constant(null), fc.integer({ min: -2, max: 2 }), fc.double());
    const samples = fc.array(value.map((each) => (Number.isFinite(each) ? (each ?? 0) + 0 : null)));
    await fc.assert(
      fc.property(samples, (given) => {
        expect(parseSamples(samplesText(given))).toEqual({ ok: true, value: given });
      }),
    );
  });
});

const hasPromtool = hasTool('promtool');

it.skipIf(!hasPromtool)('promtool reads the same values', async () => {
  const number = fc.constantFrom('0', '7', '1.25', '.1', '1e2', '017', '3.', '2E-1');
  const sign = fc.constantFrom('', '-', '+');
  const count = fc.nat(4);
  const item = fc.oneof(
    fc.constantFrom('_', '_x2', '_x0'),
    fc.tuple(sign, number).map(([a, b]) => a + b),
    fc.tuple(sign, number, count).map(([a, b, n]) => `${a}${b}x${n}`),
    fc
      .tuple(sign, number, fc.constantFrom('+', '-'), number, count)
      .map(([a, b, c, d, n]) => `${a}${b}${c}${d}x${n}`),
  );
  const texts = await fc.sample(
    fc.array(item, { minLength: 1, maxLength: 6 }).map((items) => items.join(' ')),
    { numRuns: 60, seed: 1 },
  );
  const folder = await temporaryFolder();
  const file = path.join(folder, 'test.yml');
  // Longer than Prometheus looks back, so that no sample replaces the next one.
  const minutes = 10;
  const tests = texts.map((text) => {
    const samples = parseSamples(text);
    const expected = (samples.ok ? samples.value : []).map((value, i) => ({
      expr: 's',
      eval_time: `${i * minutes}m`,
      exp_samples: value === null ? [] : [{ labels: 's', value }],
    }));
    return {
      interval: `${minutes}m`,
      input_series: [{ series: 's', values: text }],
      promql_expr_test: expected,
    };
  });
  writeFileSync(file, JSON.stringify({ tests }));
  const run = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' });
  expect(run.status, `${run.stdout}${run.stderr}`).toBe(0);
});
