/** Renders the evaluation of one instance of a check: its state, and the values that led to that state. */

import type { ComponentChildren } from 'preact';
import { numberText } from '#base/lib/graph/numbers.ts';
import type { EvaluationAnswer } from '#service/api/evaluations.ts';
import type { Points } from '#service/api/watched.ts';
import { counted } from '../../core/counted.ts';
import { linkTo } from '../../core/router.ts';
import { inPageZone, now } from '../../core/time.ts';
import './evaluation.css';
import { Sparkline } from '../plots/sparkline.tsx';
import { Time } from '../time/time.tsx';
import { Fires } from './fires.tsx';
import { InstanceMark, type InstanceMarkProps } from './instance-state.tsx';

/** Renders a rounded value, with all digits in the tooltip. */
export function Value({ of }: { readonly of: number | null }) {
  if (of === null) return <span class="soft">no value</span>;
  return <strong title={String(of)}>{numberText(of)}</strong>;
}

interface EvaluationProps {
  readonly evaluation: EvaluationAnswer;
  /** The recent points of each series, by series name, for sparklines. */
  readonly points?: ReadonlyMap<string, Points>;
  /** The fingerprint of the alert that the page already shows. That alert gets no link. */
  readonly shown?: string;
}

export function Evaluation({ evaluation, points, shown }: EvaluationProps) {
  const { inputs, levels, terms, unknown, when } = evaluation;
  return (
    <div class="evaluation">
      <Part title={levels.length > 1 ? 'Levels' : 'Condition'}>
        {levels.toReversed().map((level) => (
          <Level
            key={level.fingerprint}
            {...level}
            unknown={unknown}
            isLinked={level.fingerprint !== shown}
          />
        ))}
      </Part>
      {terms.length > 0 && (
        <Part title="Expressions">
          {terms.map(({ text, value }, index) => (
            <li key={index}>
              <code>{text}</code>
              {when !== null && index === terms.length - 1 ? (
                <strong>{String(when)}</strong>
              ) : (
                <Value of={value} />
              )}
            </li>
          ))}
        </Part>
      )}
      <Part title={inputs.length > 1 ? 'Inputs' : 'Input'}>
        {inputs.map((input) => (
          <Input key={input.name} {...input} points={points} />
        ))}
      </Part>
    </div>
  );
}

function Part({
  title,
  children,
}: {
  readonly title: string;
  readonly children: ComponentChildren;
}) {
  return (
    <div>
      <p class="part">{title}</p>
      <ul aria-label={title}>{children}</ul>
    </div>
  );
}

type LevelProps = EvaluationAnswer['levels'][number] &
  Omit<InstanceMarkProps, 'severity'> & { readonly isLinked: boolean };

function Level(level: LevelProps) {
  const { fingerprint, firesAt, isLinked, reason, severity, state, text, threshold } = level;
  // The mark and the countdown name the state. Only `text` says why an alert is deferred.
  const because = state === 'deferred' ? text : (reason ?? text);
  const hasAlert = state !== 'ok' && state !== 'no-data';
  return (
    <li>
      <span>
        {severity !== null && <strong>{severity} </strong>}
        {threshold}
        {state === 'pending' && (
          <>
            {threshold !== '' && ' · '}
            <Fires at={firesAt} />
          </>
        )}
        {hasAlert && isLinked && (
          <>
            {' · '}
            <a href={linkTo(['alerts', fingerprint])}>Show the alert</a>
          </>
        )}
        <span class="soft small because">{inPageZone(because)}</span>
      </span>
      <InstanceMark state={state} unknown={level.unknown} severity={level.labels['severity']} />
    </li>
  );
}

function Input(
  input: EvaluationAnswer['inputs'][number] & { readonly points: EvaluationProps['points'] },
) {
  const { name, pattern, points, readings, series } = input;
  return (
    <li class="named">
      <span>
        <strong>{name}</strong> <code class="soft">{pattern}</code>
      </span>
      <span class="soft">
        {series === 1 ? '' : series === 0 ? 'no series' : counted(series, 'series', 'series')}
      </span>
      {readings.map((reading) => {
        const own = points?.get(reading.series);
        return (
          <p key={reading.series} class="member-reading">
            <code>{reading.series}</code>
            {series > 1 &&
              reading.windows.map(({ text, value }) => (
                <span key={text} class="soft small">
                  {text}: {value === null ? 'no value' : numberText(value)}
                </span>
              ))}
            {own !== undefined && <Sparkline points={own} to={now.peek()} />}
            <span class="soft small">
              {reading.isStale && 'stale, '}
              {!reading.isStale && reading.isInStep === false && 'no point in the step, '}
              {reading.readAt !== null && <Time at={reading.readAt} />}
            </span>
            <Value of={reading.value} />
          </p>
        );
      })}
      {series > readings.length && (
        <p class="member-reading soft small">
          and {(series - readings.length).toLocaleString('en')} more
        </p>
      )}
    </li>
  );
}
