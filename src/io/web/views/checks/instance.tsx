/**
 * One instance of a check in the list: a line with its value, the age of that value and a small plot. Opening the line
 * shows the full evaluation.
 */

import { numberText } from '#base/lib/graph/numbers.ts';
import { hasUnitOfReadings, linesOf, type Line } from '#base/lib/graph/thresholds.ts';
import type { EvaluationAnswer } from '#service/api/evaluations.ts';
import type { Points } from '#service/api/watched.ts';
import { Evaluation, Value } from '../../components/checks/evaluation.tsx';
import { Fires } from '../../components/checks/fires.tsx';
import { InstanceMark } from '../../components/checks/instance-state.tsx';
import { Plot } from '../../components/plots/plot.tsx';
import { Gauge, Sparkline } from '../../components/plots/sparkline.tsx';
import { Time } from '../../components/time/time.tsx';
import { inPageZone, now } from '../../core/time.ts';
import { Entry } from '../definitions/list/listing.tsx';

interface InstanceProps {
  readonly evaluation: EvaluationAnswer;
  /** The recent points of each series, by series name. */
  readonly points: ReadonlyMap<string, Points>;
  readonly isOnly: boolean;
  /** Whether the readings have been loaded. */
  readonly isRead: boolean;
}

export function Instance({ evaluation, isOnly, isRead, points }: InstanceProps) {
  const { inputs, levels, name, readAt, state, unknown, value } = evaluation;
  const title = name === '' ? 'All series together' : name;
  const [input] = inputs;
  const single = inputs.length === 1 && input?.series === 1;
  const own = single ? points.get(input.readings[0]?.series ?? '') : undefined;
  const limits = linesOf(levels);
  const isDrawn = hasUnitOfReadings(evaluation);
  const lines = isDrawn ? limits : [];
  const line = (
    <>
      <span class="lead">
        <InstanceMark
          state={state}
          unknown={unknown}
          severity={levels.findLast((level) => level.state === 'firing')?.labels['severity']}
        />
      </span>
      <span class="subject">
        <bdi class="title">{title}</bdi>
        <Remarks {...evaluation} />
      </span>
      <span class="drawing">
        {own !== undefined && (isDrawn || limits.length === 0) ? (
          <Sparkline points={own} lines={lines} to={now.peek()} />
        ) : (
          value !== null && <Gauge value={value} lines={limits} />
        )}
      </span>
      <span class="numbers">
        {(isRead || value !== null) && <Value of={value} />}
        <span class="soft small">{readAt !== null && <Time at={readAt} />}</span>
      </span>
    </>
  );
  const hasPlot = own !== undefined && own.at.length > 0;
  return (
    <Entry id={title} isOnly={isOnly} line={line}>
      <div class={hasPlot ? 'halves' : 'spread'}>
        <Evaluation evaluation={evaluation} {...(single ? {} : { points })} />
        {hasPlot && <LastHour points={own} lines={lines} since={levels[0]?.since ?? null} />}
      </div>
    </Entry>
  );
}

/**
 * The small print of an instance: which level is firing or pending, why the instance is unknown, and the values of its
 * inputs if it has several.
 */
function Remarks({ inputs, levels, unknown }: EvaluationAnswer) {
  const firing = levels.findLast(({ state }) => state === 'firing');
  const pending = levels.findLast(({ state }) => state === 'pending');
  const values = inputs.map(({ name, readings: [first], series }) => {
    if (series > 1) return `${name}: ${series.toLocaleString('en')} series`;
    const value = first === undefined || first.isStale ? null : first.value;
    return `${name}: ${value === null ? 'no value' : numberText(value)}`;
  });
  return (
    <span class="remarks soft small">
      {firing !== undefined && (
        <span>
          {firing.severity ?? 'in breach'}, began <Time at={firing.since} />
        </span>
      )}
      {pending !== undefined && (
        <span>
          {pending.severity} <Fires at={pending.firesAt} />
        </span>
      )}
      {unknown !== undefined && <span>{inPageZone(unknown.reason)}</span>}
      {(inputs.length > 1 || inputs[0]?.series !== 1) && <span>{values.join(', ')}</span>}
    </span>
  );
}

interface LastHourProps {
  readonly points: Points;
  readonly lines: readonly Line[];
  /** When the breach began, or null if there is none. */
  readonly since: string | null;
}

function LastHour({ lines, points: { at, values }, since }: LastHourProps) {
  const to = Math.max(now.peek(), at.at(-1) ?? 0);
  const series = [{ name: '', at, min: values, max: values, last: values }];
  const span = since === null ? null : { from: Date.parse(since), to: null, title: 'began' };
  return (
    <figure class="definition">
      <figcaption>Readings of the last hour</figcaption>
      <Plot from={at[0] ?? to} {...{ lines, series, span, to }} />
    </figure>
  );
}
