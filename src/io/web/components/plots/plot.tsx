/**
 * Plots readings over time, together with the thresholds of a check. This file is loaded only when a plot is shown,
 * because the plotting library is larger than the rest of the page.
 */

import { signal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import UPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import type { Line } from '#base/lib/graph/thresholds.ts';
import type { ReadingsAnswer } from '#service/api/history.ts';
import { theme, zone } from '../../core/settings.ts';
import './plot.css';

interface PlotProps {
  readonly readings: Pick<ReadingsAnswer, 'from' | 'to' | 'at' | 'min' | 'max' | 'last'>;
  readonly lines: readonly Line[];
  /** The start of the breach, in epoch milliseconds. It is marked with a vertical line. */
  readonly markedAt: number;
}

const HEIGHT = 190;

/** Whether the operating system is in dark mode. A canvas keeps its colours, so a change must draw the plot again. */
const darkMode = matchMedia('(prefers-color-scheme: dark)');
const isSystemDark = signal(darkMode.matches);
darkMode.addEventListener('change', ({ matches }) => (isSystemDark.value = matches));

export function Plot({ readings, lines, markedAt }: PlotProps) {
  const box = useRef<HTMLDivElement>(null);
  const [colours, isUtc] = [theme.value, zone.value === 'utc'];
  useEffect(() => {
    const element = box.current;
    if (element === null) return undefined;
    const plot = new UPlot(
      optionsOf(element, { lines, markedAt, isUtc, ...readings }),
      [
        readings.at.map((ms) => ms / 1_000),
        [...readings.max],
        [...readings.min],
        [...readings.last],
      ],
      element,
    );
    const observer = new ResizeObserver(() => {
      if (element.clientWidth > 0) plot.setSize({ width: element.clientWidth, height: HEIGHT });
    });
    observer.observe(element);
    return () => {
      observer.disconnect();
      plot.destroy();
    };
  }, [readings, lines, markedAt, colours, isSystemDark.value, isUtc]);
  return <div ref={box} class="plot" aria-hidden="true" />;
}

interface Drawn {
  readonly lines: readonly Line[];
  readonly markedAt: number;
  readonly isUtc: boolean;
  readonly from: number;
  readonly to: number;
  readonly at: readonly number[];
}

/**
 * For a range shorter than this, the axis labels include seconds. Otherwise the same minute would appear several times.
 */
const FINE_MS = 12 * 60_000;

/** With fewer readings than this, each reading is also drawn as a dot. */
const FEW = 40;

function optionsOf(
  element: HTMLElement,
  { lines, markedAt, isUtc, from, to, at }: Drawn,
): UPlot.Options {
  const style = getComputedStyle(element);
  const colour = (name: string): string => {
    // A canvas does not support `light-dark`, so the colour is read from an element.
    element.style.color = `var(${name})`;
    return style.color;
  };
  const font = `11px ${style.fontFamily}`;
  const axis = { stroke: colour('--soft'), font, grid: { stroke: colour('--line'), width: 1 } };
  const stroke = colour('--info-mark');
  return {
    width: element.clientWidth,
    height: HEIGHT,
    tzDate: (seconds) =>
      isUtc ? UPlot.tzDate(new Date(seconds * 1_000), 'UTC') : new Date(seconds * 1_000),
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      // Start shortly before the first reading, instead of showing an empty stretch.
      x: { min: Math.max(from, (at[0] ?? from) - (to - from) / 50) / 1_000, max: to / 1_000 },
      y: { range: (_, least, greatest) => rangeOf(least, greatest, lines) },
    },
    axes: [
      {
        ...axis,
        ticks: { show: false },
        size: 26,
        space: 60,
        values: to - from < FINE_MS ? '{HH}:{mm}:{ss}' : '{HH}:{mm}',
      },
      { ...axis, ticks: { show: false }, size: 52 },
    ],
    series: [
      {},
      // Two invisible series, the maximum and the minimum of each interval, bound the shaded band.
      { stroke: 'transparent', points: { show: false } },
      { stroke: 'transparent', points: { show: false } },
      { stroke, width: 1.5, points: { show: at.length < FEW, size: 5, fill: stroke } },
    ],
    bands: [{ series: [1, 2], fill: `${stroke}33` }],
    hooks: {
      draw: [
        (plot) => {
          const { ctx, bbox } = plot;
          ctx.save();
          ctx.lineWidth = devicePixelRatio;
          ctx.textAlign = 'left';
          ctx.textBaseline = 'bottom';
          ctx.font = `${11 * devicePixelRatio}px ${style.fontFamily}`;
          for (const { title, tone, value } of lines) {
            const y = Math.round(plot.valToPos(value, 'y', true));
            ctx.strokeStyle = ctx.fillStyle = colour(`--${tone}`);
            ctx.setLineDash(tone === 'good' ? [4 * devicePixelRatio, 4 * devicePixelRatio] : []);
            line(ctx, bbox.left, y, bbox.left + bbox.width, y);
            ctx.fillText(title, bbox.left + 6 * devicePixelRatio, y - 4 * devicePixelRatio);
          }
          const x = Math.round(plot.valToPos(markedAt / 1_000, 'x', true));
          if (x > bbox.left) {
            ctx.strokeStyle = colour('--soft');
            ctx.setLineDash([2 * devicePixelRatio, 3 * devicePixelRatio]);
            line(ctx, x, bbox.top, x, bbox.top + bbox.height);
          }
          ctx.restore();
        },
      ],
    },
  };
}

function line(ctx: CanvasRenderingContext2D, x1: number, y1: number, x2: number, y2: number): void {
  ctx.beginPath();
  ctx.moveTo(x1, y1);
  ctx.lineTo(x2, y2);
  ctx.stroke();
}

/** Returns the range of the y axis. It always includes the thresholds, even if the readings are far from them. */
function rangeOf(least: number, greatest: number, lines: readonly Line[]): [number, number] {
  const values = [least, greatest, ...lines.map(({ value }) => value)].filter(Number.isFinite);
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const margin = (high - low) * 0.12 || Math.abs(high) * 0.1 || 1;
  return [low >= 0 ? Math.max(0, low - margin) : low - margin, high + margin];
}
