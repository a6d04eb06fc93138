/** The drawing of readings and thresholds as SVG. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { timeTicks, valueTicks } from '../../../../src/io/base/lib/graph/axes.ts';
import { drawGraph, type Graph, type SvgNode } from '../../../../src/io/base/lib/graph/graph.ts';
import { svgFile } from '../../../../src/io/base/lib/graph/markup.ts';
import { offsetAt } from '../../../../src/io/base/lib/time/zone.ts';
import { SEED } from '../../../support/seed.ts';
import { thorough } from '../../../support/thorough.ts';

const MINUTE = 60_000;
const HOUR = 3_600_000;
const START = Date.UTC(2027, 0, 3, 7);
const inBerlin = (at: number) => offsetAt(at, 'Europe/Berlin');

/** A series with one reading in each minute. Null stands for a minute without a reading. */
function seriesOf(name: string, values: readonly (number | null)[]) {
  const at = values.flatMap((value, i) => (value === null ? [] : START + i * MINUTE));
  const last = values.filter((value) => value !== null);
  return { name, at, min: last, max: last, last };
}

const draw = (graph: Partial<Graph>) =>
  drawGraph({
    from: START,
    to: START + 10 * MINUTE,
    series: [],
    lines: [],
    span: null,
    zone: { name: 'Europe/Berlin', offsetAt: inBerlin },
    width: 360,
    ...graph,
  });

const nodesOf = (node: SvgNode): readonly SvgNode[] => [
  node,
  ...node.children.flatMap((child) => (typeof child === 'string' ? [] : nodesOf(child))),
];
const textsOf = (root: SvgNode) =>
  nodesOf(root)
    .filter(({ tag }) => tag !== 'title')
    .flatMap(({ children }) => children.filter((child) => typeof child === 'string'));
const linesIn = (root: SvgNode) =>
  nodesOf(root).flatMap(({ attributes }) =>
    attributes['class'] === 'series' ? String(attributes['d']) : [],
  );

/** Fails unless the text is well-formed XML. Returns the names of its elements. */
function elementsOf(xml: string): ReadonlySet<string> {
  const open = [] as string[];
  const names = new Set<string>();
  const token = /<(\w+)(?: [\w-]+="(?:[^"<&]|&#\d+;)*")*>|<\/(\w+)>|[^<&]+|&#\d+;/gy;
  let length = 0;
  let unmatched = 0;
  for (const [whole, begun, ended] of xml.matchAll(token)) {
    length += whole.length;
    if (begun !== undefined) names.add(begun);
    if (begun !== undefined) open.push(begun);
    if (ended !== undefined && open.pop() !== ended) unmatched++;
  }
  expect([xml.slice(length), open, unmatched]).toEqual(['', [], 0]);
  expect(xml.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/u);
  return names;
}

it('shows the thresholds, the marks and the times of the reader, and says the same in words', () => {
  const graph = draw({
    series: [seriesOf('cpu.a', [10, 20, 95, 97.3, 30])],
    lines: [{ value: 90, title: 'critical above 90', tone: 'bad' }],
    span: { from: START + 2 * MINUTE, to: START + 4 * MINUTE, title: 'fired' },
  });

  expect(textsOf(graph).join('|')).toBe(
    'fired|ended|0|20|40|60|80|100|critical above 90|08:02|08:04|08:06|08:08|2027-01-03, Europe/Berlin|cpu.a|',
  );
  expect(graph.attributes['aria-label']).toBe(
    'Readings from 2027-01-03 08:00:00 to 2027-01-03 08:10:00, Europe/Berlin. cpu.a: from 10 to 97.3, last 30. critical above 90',
  );
});

it('draws a reading at a threshold on the line of that threshold', () => {
  const lines = [{ value: 90, title: 'above 90', tone: 'bad' }] as const;
  const graph = draw({ series: [seriesOf('a', [10, 90])], lines });

  const rule = nodesOf(graph).find(({ attributes }) => attributes['stroke'] === 'var(--bad-mark)');
  const [, low = 0, , high = 0] = linesIn(graph)[0]!.slice(1).split(/[L ]/).map(Number);

  expect(Math.abs(high - Number(rule?.attributes['y1']))).toBeLessThanOrEqual(0.5);
  expect(low).toBeGreaterThan(high);
});

it('breaks a line at a gap, but not at a single missed reading', () => {
  const values = [1, 2, null, 3, 4, null, null, null, 5, 6];

  const [line = ''] = linesIn(draw({ series: [seriesOf('a', values)] }));

  expect(line.split('M').map((run) => run && run.split('L').length)).toEqual(['', 4, 2]);
});

it('draws five series at most, and shortens long names to the part that differs', () => {
  const names = [1, 2, 3, 4, 5, 6, 7].map(
    (host) => `${'long.'.repeat(20)}host${host}${'.x'.repeat(40)}`,
  );

  const graph = draw({ series: names.map((name) => seriesOf(name, [1, 2])) });

  expect(linesIn(graph)).toHaveLength(5);
  const shown = textsOf(graph).filter((text) => text.length < 60 && text.includes('host'));
  expect(shown.map((text) => /host(\d)/.exec(text)?.[1]).join('')).toBe('12345');
});

it('keeps hostile names as text', () => {
  const name = '"><script>&amp;]]>\u0000\ud800\u202e';
  const lines = [{ value: 1, title: name, tone: 'bad' }] as const;

  const file = svgFile(draw({ series: [seriesOf(name, [1])], lines }));

  expect(elementsOf(file)).not.toContain('script');
  expect(file).toContain('&#34;&#62;&#60;script&#62;&#38;amp;]]&#62;\uFFFD\uFFFD\uFFFD<');
});

it.each([
  [99.991, 99.9935, '99.991 99.9915 99.992 99.9925 99.993 99.9935'],
  [0, 3e9, '0 1B 2B 3B'],
  [-1e-9, 2.5e-9, '-1e-9 0 1e-9 2e-9'],
])('labels the values from %d to %d as %s', (low, high, labels) => {
  const ticks = valueTicks([low - (high - low) / 100, high + (high - low) / 100]);

  expect(ticks.map(([, label]) => label).join(' ')).toBe(labels);
});

it('puts the ticks at round times on both sides of a change of the clocks', () => {
  const midnight = Date.UTC(2027, 2, 27, 23);

  const ticks = timeTicks([midnight - 9 * HOUR, midnight + 15 * HOUR], inBerlin);

  expect(ticks.map(([at, label]) => `${(at - midnight) / HOUR} ${label}`)).toEqual([
    '-6 18:00',
    '0 28 Mar',
    '5 06:00',
    '11 12:00',
  ]);
});

it('gives well-formed XML with finite coordinates for any input', async () => {
  const value = fc.oneof(fc.double(), fc.integer({ min: -3, max: 3 }));
  const time = fc.oneof(
    fc.integer({ min: 0, max: 4e12 }),
    fc.integer({ min: START, max: START + HOUR }),
  );
  const name = fc.string({ unit: fc.oneof(fc.string({ unit: 'binary' }), fc.string()) });
  const series = fc
    .tuple(name, fc.array(fc.tuple(time, value, value, value)))
    .map(([text, rows]) => {
      const column = (i: number) => rows.toSorted(([a], [b]) => a - b).map((row) => row[i]!);
      return { name: text, at: column(0), min: column(1), max: column(2), last: column(3) };
    });
  const graphs = fc.record({
    from: time,
    to: time,
    width: fc.nat(3_000),
    series: fc.array(series, { maxLength: 6 }),
    lines: fc.array(fc.record({ value, title: name, tone: fc.constant('bad' as const) })),
    span: fc.option(fc.record({ from: time, to: fc.option(time), title: name })),
  });
  await fc.assert(
    fc.property(graphs, (graph) => {
      const root = draw(graph);
      elementsOf(svgFile(root));
      const geometry = nodesOf(root).map(({ attributes }) => ({ ...attributes, 'aria-label': '' }));
      expect(JSON.stringify(geometry)).not.toMatch(/NaN|Infinity|null|"(?:width|height)":"?-/);
    }),
    { seed: SEED, numRuns: thorough(5_000, 200) },
  );
});
