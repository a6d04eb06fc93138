/**
 * Plots the values of a draft check, and shades the periods in which it would have fired. The user can drag the
 * thresholds like sliders. The scale stays fixed during a drag.
 */

import { useMemo, useRef, useState } from 'preact/hooks';
import { percentIn, timeTicks, valueTicks } from '#base/lib/graph/axes.ts';
import { numberText, roundStep, snapToStep } from '#base/lib/graph/numbers.ts';
import type { ReadingsAnswer } from '#service/api/history.ts';
import { zoneOffsetAt } from '../../../core/time.ts';
import { boundName, type Bound, type Extent } from './draft.ts';
import { extentOf } from './recorded.ts';
import './threshold-plot.css';

interface ThresholdPlotProps {
  /** The readings of each series. At least one series has a reading. */
  readonly readings: readonly ReadingsAnswer[];
  readonly bounds: readonly Bound[];
  /** The start and the end of each period in which the check would have fired, in epoch milliseconds. */
  readonly fired: readonly Extent[];
  /** The names of the lines that would have fired. */
  readonly firedLines: readonly string[];
  readonly isFiredOld: boolean;
  readonly onMove: (bound: Bound, value: number) => void;
}

type Slider = Bound & { readonly value: number };

const SPAN_MIN_MS = 30_000;
/** With fewer readings than this, each reading is also drawn as a dot. */
const FEW = 40;

export function ThresholdPlot(props: ThresholdPlotProps) {
  const { bounds, fired, firedLines, isFiredOld, onMove, readings } = props;
  const area = useRef<HTMLDivElement>(null);
  /**
   * The rectangle of the plot when the drag began. It is kept because a message above the plot may shift it during the
   * drag.
   */
  const [dragged, setDragged] = useState<DOMRect | null>(null);
  const setDragging = (isDragging: boolean): void =>
    setDragged((isDragging && area.current?.getBoundingClientRect()) || null);
  const sliders = bounds.filter((each): each is Slider => typeof each.value === 'number');
  const scale = useScale(readings, sliders, dragged !== null);
  const to = Math.max(...readings.map((each) => each.to));
  const first = Math.min(...readings.map(({ at }) => at[0] ?? to));
  const span: Extent = [Math.min(first, to - SPAN_MIN_MS), to];
  const lines = useMemo(
    () => readings.map((each, i) => <Line key={each.series} {...{ each, i, scale, span }} />),
    [readings, scale],
  );
  const [low, high] = scale;
  const step = roundStep((high - low) / 100);
  const top = (value: number): number => Math.max(0, Math.min(100, 100 - percentIn(value, scale)));
  const valueAt = (y: number): number => {
    const { bottom = 0, height = 1 } = dragged ?? area.current?.getBoundingClientRect() ?? {};
    const part = Math.max(0, Math.min(1, (bottom - y) / height));
    return snapToStep(low + part * (high - low), step);
  };
  return (
    <div class="threshold-plot">
      <div ref={area} class="area">
        <div aria-hidden="true">
          {valueTicks(scale).map(([value, text]) => (
            <div key={value} class="rule" style={{ top: `${top(value)}%` }}>
              <span>{text}</span>
            </div>
          ))}
          {timeTicks(span, zoneOffsetAt).map(([at, text]) => (
            <span key={at} class="hour" style={{ left: `${percentIn(at, span)}%` }}>
              {text}
            </span>
          ))}
        </div>
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
          <g class={isFiredOld ? 'fired old' : 'fired'}>
            {firingBands(fired, span).map(([x, end]) => (
              <g key={x}>
                <rect x={x} width={end - x} height="100" />
                <rect class="strip" x={x} width={end - x} y="98" height="2" />
              </g>
            ))}
          </g>
          {lines}
        </svg>
        {sliders.map((bound, i) => (
          <Threshold
            key={`${bound.level} ${bound.side}`}
            {...{ bound, scale, step, valueAt, setDragging }}
            top={top(bound.value)}
            position={i}
            isHighest={sliders.every(
              ({ side, value }) =>
                side !== bound.side ||
                (side === 'above' ? value <= bound.value : value >= bound.value),
            )}
            onMove={(value) => onMove(bound, value)}
          />
        ))}
      </div>
      <ul class="legend" aria-label="Plotted series">
        {readings.map(({ last, series }, i) => (
          <li key={series} class={`line-${i}`}>
            <code>{series || 'value'}</code>{' '}
            <span class="soft">{last.length > 0 ? numberText(last.at(-1) ?? 0) : 'no value'}</span>
            {firedLines.includes(series) && <strong class="has-fired"> fired</strong>}
          </li>
        ))}
        {fired.length > 0 && <li class="fires">would have fired</li>}
      </ul>
    </div>
  );
}

/**
 * Returns the range of the y axis, which includes the thresholds. It is kept as long as everything fits, so that a
 * slider stays where the user put it.
 */
function useScale(
  readings: readonly ReadingsAnswer[],
  sliders: readonly Slider[],
  isHeld: boolean,
) {
  const kept = useRef<Extent | null>(null);
  const values = [...(extentOf(readings) ?? []), ...sliders.map(({ value }) => value)];
  const least = Math.min(...values);
  const greatest = Math.max(...values);
  const margin = Math.max(greatest - least, Math.abs(greatest) / 20) / 4 || 1;
  const [low, high] = kept.current ?? [0, 0];
  const edge = (high - low) / 50;
  const fits = least >= low + edge && greatest <= high - edge && margin * 16 > high - low;
  if (kept.current === null || !(isHeld || fits))
    kept.current = [least - margin, greatest + margin];
  return kept.current;
}

interface ThresholdProps {
  readonly bound: Slider;
  readonly scale: Extent;
  readonly step: number;
  readonly top: number;
  readonly position: number;
  readonly isHighest: boolean;
  readonly valueAt: (clientY: number) => number;
  readonly setDragging: (isDragging: boolean) => void;
  readonly onMove: (value: number) => void;
}

function Threshold(props: ThresholdProps) {
  const { bound, isHighest, onMove, position, scale, setDragging, step, top, valueAt } = props;
  const { level, side, value } = bound;
  /** The vertical distance between the pointer and the line during a drag, and otherwise null. */
  const grip = useRef<number | null>(null);
  const least = snapToStep(scale[0], step);
  const greatest = snapToStep(scale[1], step);
  const byKey: Readonly<Record<string, number>> = {
    ArrowUp: value + step,
    ArrowRight: value + step,
    ArrowDown: value - step,
    ArrowLeft: value - step,
    PageUp: value + 10 * step,
    PageDown: value - 10 * step,
    Home: least,
    End: greatest,
  };
  return (
    <div
      class={isHighest ? 'threshold' : 'threshold lower'}
      style={{ top: `${top}%` }}
      role="slider"
      tabIndex={0}
      aria-label={boundName(bound)}
      aria-orientation="vertical"
      aria-valuemin={Math.min(least, value)}
      aria-valuemax={Math.max(greatest, value)}
      aria-valuenow={value}
      onKeyDown={(event) => {
        const next = byKey[event.key];
        if (next === undefined) return;
        event.preventDefault();
        onMove(snapToStep(next, step));
      }}
      onPointerDown={({ button, clientY, currentTarget, pointerId }) => {
        if (button !== 0) return;
        const { height, y } = currentTarget.getBoundingClientRect();
        grip.current = clientY - y - height / 2;
        currentTarget.setPointerCapture(pointerId);
        setDragging(true);
      }}
      onPointerMove={({ clientY }) => {
        if (grip.current !== null) onMove(valueAt(clientY - grip.current));
      }}
      onLostPointerCapture={() => {
        grip.current = null;
        setDragging(false);
      }}
    >
      {/* The handles are staggered, so that each can be grabbed even if the lines are close together. */}
      <span class="grip" style={{ left: `${2 + (position % 4) * 17}%` }}>
        <svg viewBox="0 0 8 12" aria-hidden="true">
          <path d="M4 0l4 4.500H0zM4 12l4-4.500H0z" />
        </svg>
        <bdi>{level ?? side}</bdi> {value}
      </span>
    </div>
  );
}

interface LineProps {
  readonly each: ReadingsAnswer;
  readonly i: number;
  readonly scale: Extent;
  readonly span: Extent;
}

/** Draws one series: a line through the last value of each interval, and a band between the minimum and the maximum. */
function Line({ each: { at, last, max, min }, i, scale, span }: LineProps) {
  const points = (values: readonly number[]): readonly string[] =>
    values.map((value, j) => `${percentIn(at[j] ?? 0, span)},${100 - percentIn(value, scale)}`);
  const line = points(last);
  return (
    <g class={`line-${i}`}>
      <polygon points={[...points(max), ...points(min).toReversed()].join(' ')} />
      <polyline points={line.join(' ')} />
      {at.length < FEW && <path d={line.map((point) => `M${point}h0`).join('')} />}
    </g>
  );
}

/**
 * Converts the firing periods to percent of the width. Overlapping periods are merged, and short ones are widened to be
 * visible.
 */
function firingBands(fired: readonly Extent[], span: Extent): readonly Extent[] {
  const all: [number, number][] = [];
  for (const [from, to] of fired.toSorted((a, b) => a[0] - b[0])) {
    const x = Math.max(0, Math.min(99.7, percentIn(from, span)));
    const end = Math.min(100, Math.max(x + 0.3, percentIn(to, span)));
    const last = all.at(-1);
    if (last !== undefined && x <= last[1]) last[1] = Math.max(last[1], end);
    else all.push([x, end]);
  }
  return all;
}
