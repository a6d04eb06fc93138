/** The fields for the period of a silence: buttons for common durations, and time fields for any other period. */

import { useId, useState } from 'preact/hooks';
import { TimeField } from '../../components/time/time-field.tsx';
import { momentText, now, spanText, zoneName } from '../../core/time.ts';

/**
 * The period of a silence, given by a duration or by an end. A null start means the moment when the silence is saved.
 */
export type Span = { readonly startsAt: number | null } & (
  | { readonly ms: number }
  | { readonly endsAt: number }
);

/**
 * Returns the end of the period in epoch milliseconds. If the silence has already begun, a duration counts from now.
 */
export function endOf(span: Span, nowMs: number): number {
  return 'ms' in span ? Math.max(span.startsAt ?? nowMs, nowMs) + span.ms : span.endsAt;
}

const HOUR_MS = 3_600_000;
const HOURS = [0.5, 1, 2, 4, 8, 24, 72, 168];

interface SpanFieldsProps {
  readonly span: Span;
  readonly onChange: (span: Span) => void;
}

export function SpanFields({ span, onChange }: SpanFieldsProps) {
  const [isLater, setLater] = useState(span.startsAt !== null);
  const hint = useId();
  const startsAt = span.startsAt ?? now.value;
  const endsAt = endOf(span, now.value);
  const morning = nextMorning(now.value);
  return (
    <fieldset class="span">
      <legend>For</legend>
      <div class="choice wraps">
        {HOURS.map((hours) => (
          <button
            key={hours}
            type="button"
            aria-pressed={'ms' in span && span.ms === hours * HOUR_MS}
            onClick={() => onChange({ startsAt: span.startsAt, ms: hours * HOUR_MS })}
          >
            {spanText(hours * HOUR_MS)}
          </button>
        ))}
        <button
          type="button"
          aria-pressed={'endsAt' in span && span.endsAt === morning}
          onClick={() => onChange({ startsAt: span.startsAt, endsAt: morning })}
        >
          until 9:00
        </button>
      </div>
      <div class="times">
        {isLater ? (
          <label class="field">
            <span>From</span>
            <TimeField at={startsAt} onChange={(at) => onChange({ ...span, startsAt: at })} />
          </label>
        ) : (
          <div class="field">
            <span id={`${hint}-from`}>From</span>
            <button
              type="button"
              class="input"
              aria-describedby={`${hint}-from`}
              onClick={() => setLater(true)}
            >
              now
            </button>
          </div>
        )}
        <label class="field">
          <span>Until</span>
          <TimeField
            aria-describedby={hint}
            aria-invalid={endsAt <= startsAt}
            at={endsAt}
            onChange={(at) => onChange({ startsAt: span.startsAt, endsAt: at })}
          />
        </label>
      </div>
      <p id={hint} class={endsAt <= startsAt ? 'wrong small' : 'soft small'}>
        {endsAt <= startsAt
          ? 'It would end before it begins.'
          : `Ends ${momentText(endsAt)} ${zoneName()}, after ${spanText(endsAt - startsAt)}.`}
      </p>
    </fieldset>
  );
}

/**
 * Returns the next 09:00 in this browser's time zone that is more than an hour away. That is when work usually starts.
 */
function nextMorning(nowMs: number): number {
  const morning = new Date(nowMs);
  morning.setHours(9, 0, 0, 0);
  if (morning.getTime() <= nowMs + HOUR_MS) morning.setDate(morning.getDate() + 1);
  return morning.getTime();
}
