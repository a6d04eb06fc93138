/**
 * Draws readings and thresholds as a tree of SVG elements. The browser renders the tree with preact, and `markup.ts`
 * prints it for a report or an image. Times are epoch milliseconds.
 *
 * Horizontal positions are percentages, so a drawing can stretch while its text keeps its size. Colours are CSS
 * variables in attributes, because the content security policies allow no inline style.
 */

import { dateText } from '../text/date-text.ts';
import {
  localTimeText,
  percentIn,
  timeTicks,
  valueTicks,
  type Extent,
  type OffsetAt,
} from './axes.ts';
import { numberText } from './numbers.ts';
import type { Line } from './thresholds.ts';

/** The most series of one graph. A reader cannot tell more lines apart. */
export const GRAPH_SERIES_MAX = 5;

/** The readings of one series, as columns of equal length, oldest first. Intervals without a reading are left out. */
export interface GraphSeries extends Readonly<
  Record<'at' | 'last' | 'max' | 'min', readonly number[]>
> {
  /** The name for the legend. A series with an empty name has no entry there. */
  readonly name: string;
}

export interface Graph {
  readonly from: number;
  readonly to: number;
  readonly series: readonly GraphSeries[];
  readonly lines: readonly Line[];
  /** The time that is shaded, with a word for its start, such as `fired`. `to` is null if it has not ended. */
  readonly span: {
    readonly from: number;
    readonly to: number | null;
    readonly title: string;
  } | null;
  readonly zone: { readonly name: string; readonly offsetAt: OffsetAt };
  /** The present time. A screen gives it, and gets dates like `Tue 5 Jan`. A report leaves it out, and gets `2027-01-05`. */
  readonly now?: number;
  /** The height in pixels, legend included. By default, the graph grows with its legend. */
  readonly height?: number;
  /** The width in pixels for which the texts are laid out. The graph also stretches to a greater width. */
  readonly width: number;
}

export interface SvgNode {
  readonly tag: string;
  readonly attributes: Readonly<Record<string, number | string>>;
  /** A string is plain text. */
  readonly children: readonly (SvgNode | string)[];
}

/** The width of a graph on a phone, for a caller that does not know the reader's screen. */
export const PHONE_WIDTH = 330;

/** Heights in pixels: of a row of text, and of the area with the readings. */
const ROW = 18;
const AREA = 170;
/** Widths in pixels: of a digit, and of an average character in the name of a series. */
const DIGIT = 7;
const NAME_CHARACTER = 6.2;
const COLOURS = ['info', 'good', 'violet', 'teal', 'calm'].map((name) => `var(--${name}-mark)`);
/** With fewer readings than this, each reading is also drawn as a dot. */
const FEW = 40;
/** A pause between two readings is a gap if it is this many times as long as the usual pause of their series. */
const GAP_FACTOR = 2.5;
/** The shortest range of a graph, and the number of intervals into which a range is divided. */
const RANGE_MS_MIN = 30_000;
const STEPS = 300;
/** Keeps a text legible where a line crosses it. */
const HALO = {
  stroke: 'var(--surface)',
  'stroke-width': 3,
  'stroke-linejoin': 'round',
  'paint-order': 'stroke',
};

/** Returns the length of the intervals in which to read a range. The log is quickest to read in whole minutes. */
export function stepMsOf(rangeMs: number): number {
  const unit = rangeMs / STEPS > 30_000 ? 60_000 : 1_000;
  return Math.max(1, Math.ceil(rangeMs / STEPS / unit)) * unit;
}

/** Maps a time to percent of the width, and a value to pixels from the top. */
interface Scales {
  readonly x: (at: number) => number;
  readonly y: (value: number) => number;
  /** The left edge of the area with the readings, in percent. */
  readonly left: number;
  /** The lower edge of that area, in pixels. */
  readonly bottom: number;
}

export function drawGraph(graph: Graph): SvgNode {
  const series = graph.series.slice(0, GRAPH_SERIES_MAX).map(finitePart);
  const lines = graph.lines.filter(({ value }) => Number.isFinite(value));
  const legendHeight = series.filter(({ name }) => name !== '').length * ROW;
  const height = graph.height ?? AREA + 3 * ROW + legendHeight;
  const bottom = height - 2 * ROW - legendHeight;
  const times = timeExtentOf(graph, series);
  const values = valueExtentOf(series, lines);
  const within = (percent: number): number => Math.max(0, Math.min(100, percent));
  const ticks = valueTicks(values);
  const width = Math.max(PHONE_WIDTH, graph.width);
  const labelsWidth = 8 + DIGIT * Math.max(0, ...ticks.map(([, label]) => label.length));
  const left = hundredths((100 * labelsWidth) / width);
  const x = (at: number): number =>
    hundredths(left + (within(percentIn(at, times)) * (100 - left)) / 100);
  const y = (value: number): number =>
    hundredths(bottom - (within(percentIn(value, values)) * (bottom - ROW)) / 100);
  const scales = { x, y, left, bottom };
  const [first, last] = times.map((at) => localTimeText(at, graph.zone.offsetAt));
  const dayText = (at: number): string =>
    graph.now === undefined
      ? localTimeText(at, graph.zone.offsetAt).slice(0, 10)
      : dateText(at + graph.zone.offsetAt(at), 'day', graph.now);
  const days = [...new Set(times.map(dayText))].join(' to ');
  const description = [
    `Readings from ${first} to ${last}, ${graph.zone.name}`,
    ...series.map((each) => `${each.name && `${each.name}: `}${rangeText(each)}`),
    ...lines.map(({ title }) => title),
  ].join('. ');
  const area = { width: '100%', height, viewBox: `0 0 100 ${height}`, preserveAspectRatio: 'none' };
  const root = { class: 'graph', width: '100%', height, 'font-size': 11, fill: 'var(--soft)' };
  return node('svg', { ...root, role: 'img', 'aria-label': printable(description) }, [
    ...ticks.map(([value]) => rule(left, y(value), { stroke: 'var(--line)' })),
    ...spanNodes(graph, times, scales),
    rule(left, bottom, { stroke: 'var(--calm-mark)' }),
    ...lines.map(({ tone, value }) =>
      rule(left, y(value), {
        stroke: `var(--${tone}-mark)`,
        ...(tone === 'good' && { 'stroke-dasharray': '4 4' }),
      }),
    ),
    // The first series is drawn last, so that it lies on top.
    node(
      'svg',
      { ...area, 'aria-hidden': 'true' },
      series.map((each, i) => seriesNode(each, i, scales)).toReversed(),
    ),
    ...ticks.map(([value, label]) =>
      text(label, { x: `${left}%`, dx: -6, y: y(value) + 4, 'text-anchor': 'end' }),
    ),
    ...thresholdLabels(lines, scales),
    ...timeTicks(times, graph.zone.offsetAt, width < 640 ? 5 : 10).flatMap(([at, label]) => [
      upright(x(at), [bottom, bottom + 4], { stroke: 'var(--calm-mark)' }),
      text(label, { x: `${x(at)}%`, y: bottom + 15, 'text-anchor': 'middle' }),
    ]),
    text(`${days}, ${graph.zone.name}`, { x: '100%', y: bottom + 31, 'text-anchor': 'end' }),
    ...legendNodes(series, bottom + 2 * ROW, Math.floor((width - 20) / NAME_CHARACTER)),
  ]);
}

/** Sums up a series in words, such as `from 12 to 97.3, last 95`. */
function rangeText({ last, max, min }: GraphSeries): string {
  const newest = last.at(-1);
  if (newest === undefined) return 'no readings';
  const least = Math.min(...min);
  const greatest = Math.max(...max);
  return `from ${numberText(least)} to ${numberText(greatest)}, last ${numberText(newest)}`;
}

/** Drops the intervals that have a number which cannot be drawn. */
function finitePart(series: GraphSeries): GraphSeries {
  const columns = [series.at, series.min, series.max, series.last];
  const [at = [], min = [], max = [], last = []] = columns.map((column) =>
    column.filter((_, i) => columns.every((each) => Number.isFinite(each[i]))),
  );
  return { ...series, at, min, max, last };
}

/** Returns the range of the time axis. It starts shortly before the first reading or mark, so that no space is wasted. */
function timeExtentOf({ from, span, to }: Graph, series: readonly GraphSeries[]): Extent {
  const first = Math.min(span?.from ?? to, ...series.map(({ at }) => at[0] ?? to));
  return [Math.min(Math.max(from, first - (to - first) / 50), to - RANGE_MS_MIN), to];
}

/** Returns the range of the value axis. It includes the thresholds, even if the readings are far from them. */
function valueExtentOf(series: readonly GraphSeries[], lines: readonly Line[]): Extent {
  const values = [
    ...series.flatMap(({ at, max, min }) =>
      at.length > 0 ? [Math.min(...min), Math.max(...max)] : [],
    ),
    ...lines.map(({ value }) => value),
  ];
  const [low, high] = values.length > 0 ? [Math.min(...values), Math.max(...values)] : [0, 0];
  const size = Math.max(Math.abs(low), Math.abs(high));
  // Values that differ only by the noise of floating point count as constant.
  const isConstant = high - low <= size * 1e-10;
  const margin = size < 1e-290 ? 1 : isConstant ? size / 10 : high / 7 - low / 7;
  return [
    Math.max(low >= 0 ? 0 : -Number.MAX_VALUE, low - margin),
    Math.min(Number.MAX_VALUE, high + margin),
  ];
}

/** Draws a line through the last value of each interval, and a band between the minimum and the maximum. */
function seriesNode({ at, last, max, min }: GraphSeries, index: number, { x, y }: Scales): SvgNode {
  const points = (run: readonly number[], values: readonly number[]): readonly string[] =>
    run.map((i) => `${x(at[i] ?? 0)} ${y(values[i] ?? 0)}`);
  const runs = runsOf(at);
  const band = runs
    .filter((run) => run.some((i) => min[i] !== max[i]))
    .map((run) => `M${[...points(run, max), ...points(run, min).toReversed()].join('L')}Z`);
  const line = runs.map((run) => `M${points(run, last).join('L')}`);
  const dotted = runs.filter((run) => at.length < FEW || run.length === 1).flat();
  const dots = points(dotted, last).map((point) => `M${point}h0`);
  const colour = COLOURS[index] ?? '';
  const stroke = { fill: 'none', stroke: colour, 'vector-effect': 'non-scaling-stroke' };
  return node('g', { 'stroke-linecap': 'round', 'stroke-linejoin': 'round' }, [
    node('path', { d: band.join(''), fill: colour, opacity: 0.2 }),
    node('path', { class: 'series', d: line.join(''), ...stroke, 'stroke-width': 1.5 }),
    node('path', { d: dots.join(''), ...stroke, 'stroke-width': 4 }),
  ]);
}

/** Splits the positions in `at` into runs without a gap. */
function runsOf(at: readonly number[]): readonly (readonly number[])[] {
  const pauses = at.slice(1).map((time, i) => time - (at[i] ?? 0));
  const usual = pauses.toSorted((a, b) => a - b)[(pauses.length - 1) >> 1] ?? 0;
  const runs: number[][] = [];
  for (const i of at.keys()) {
    if (i === 0 || (pauses[i - 1] ?? 0) > usual * GAP_FACTOR) runs.push([]);
    runs.at(-1)?.push(i);
  }
  return runs;
}

/** Shades the span, and marks each of its ends that lies within the range. */
function spanNodes({ span }: Graph, [from, to]: Extent, { bottom, x }: Scales): readonly SvgNode[] {
  if (span === null) return [];
  const left = x(span.from);
  const right = x(Math.max(span.from, span.to ?? to));
  const mark = (percent: number, title: string, isTitleLeft: boolean): readonly SvgNode[] => [
    upright(percent, [2, bottom], { stroke: 'var(--soft)', 'stroke-dasharray': '2 3' }),
    text(title, {
      x: `${percent}%`,
      dx: isTitleLeft ? -4 : 4,
      y: 11,
      'text-anchor': isTitleLeft ? 'end' : 'start',
    }),
  ];
  // A title stands outside the span, unless the edge of the graph leaves no space there.
  const isStartInside = left < 12;
  const isEndInside = right > 88;
  const isCrowded = (isStartInside || isEndInside) && right - left < 14;
  const width = `${hundredths(right - left)}%`;
  const shade = { fill: 'var(--bad-mark)', opacity: 0.09 };
  return [
    node('rect', { x: `${left}%`, width, y: ROW, height: bottom - ROW, ...shade }),
    ...(span.from >= from ? mark(left, span.title, !isStartInside) : []),
    ...(span.to !== null && span.to <= to
      ? mark(right, isCrowded ? '' : 'ended', isEndInside)
      : []),
  ];
}

/** Writes the words of each threshold above its line. Words that would overlap move down, as far as there is space. */
function thresholdLabels(lines: readonly Line[], scales: Scales): readonly SvgNode[] {
  const place = { x: `${scales.left}%`, dx: 4 };
  let y = ROW - 2;
  return lines
    .toSorted((a, b) => b.value - a.value)
    .flatMap(({ title, tone, value }) => {
      const above = scales.y(value) - 4;
      y = above >= y + 12 ? above : Math.max(y + 12, above + 16);
      // The style sheet of a report sets the colour of every `text`, but not of a `tspan`.
      const words = node('tspan', { fill: `var(--${tone})` }, [printable(title)]);
      return y > scales.bottom ? [] : node('text', { ...place, y, ...HALO }, [words]);
    });
}

function legendNodes(all: readonly GraphSeries[], top: number, length: number): readonly SvgNode[] {
  const names = all.map(({ name }) => name).filter((name) => name !== '');
  return all
    .map((series, i) => ({ ...series, fill: COLOURS[i] ?? '' }))
    .filter(({ name }) => name !== '')
    .flatMap(({ at, fill, name }, row) => {
      const y = top + row * ROW + 13;
      const remark = at.length === 0 ? 'no readings' : '';
      return [
        node('rect', { y: y - 6, width: 12, height: 4, rx: 2, fill }),
        node('text', { x: 18, y }, [
          node('title', {}, [printable(name)]),
          node('tspan', { fill: 'var(--ink)' }, [
            printable(shortName(name, names, length - remark.length)),
          ]),
          node('tspan', { dx: 8 }, [remark]),
        ]),
      ];
    });
}

/** Shortens a name to about `length` characters. It keeps the part in which the name begins to differ from the other names. */
function shortName(name: string, names: readonly string[], length: number): string {
  if (name.length <= length) return name;
  let shared = 0;
  while (shared < name.length && names.every((each) => each[shared] === name[shared])) shared++;
  const start = Math.max(0, Math.min(shared - Math.floor(length / 2), name.length - length));
  const end = start + length;
  return `${start > 0 ? '…' : ''}${name.slice(start, end).replace(/^\./, '')}${end < name.length ? '…' : ''}`;
}

/** Replaces the characters that XML forbids, and the characters that would reverse the text around them. */
function printable(words: string): string {
  return words.replaceAll(/[\p{Cc}\p{Cs}\p{Bidi_C}\uFFFE\uFFFF]/gu, '\uFFFD');
}

function hundredths(value: number): number {
  return Math.round(value * 100) / 100;
}

type Attributes = SvgNode['attributes'];

function node(tag: string, attributes: Attributes, children: SvgNode['children'] = []): SvgNode {
  return { tag, attributes, children };
}

function text(words: string, attributes: Attributes): SvgNode {
  return node('text', attributes, [printable(words)]);
}

/** Draws a horizontal line across the graph. It lies in the middle of a row of pixels, so that it is sharp. */
function rule(left: number, y: number, attributes: Attributes): SvgNode {
  const middle = Math.floor(y) + 0.5;
  return node('line', { x1: `${left}%`, x2: '100%', y1: middle, y2: middle, ...attributes });
}

function upright(percent: number, [y1, y2]: Extent, attributes: Attributes): SvgNode {
  return node('line', { x1: `${percent}%`, x2: `${percent}%`, y1, y2, ...attributes });
}
