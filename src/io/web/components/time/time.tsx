/** Renders a time, with the exact time in the tooltip. */

import { computed } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { exactText, momentText, now, relativeText } from '../../core/time.ts';

interface TimeProps {
  /** The time, in epoch milliseconds or as RFC 3339. Null if it is unknown. */
  readonly at: number | string | null;
  /** `relative` shows a text such as "5m ago". `minute` and `second` show the date, and the time of day with that precision. */
  readonly as?: 'relative' | 'minute' | 'second';
  /** A time on the day that the reader assumes. If `at` is on the same day, its date is left out. */
  readonly day?: number | string;
}

export function Time({ at, as = 'relative', day }: TimeProps) {
  const ms = (typeof at === 'string' ? Date.parse(at) : at) ?? NaN;
  // A computed signal re-renders a time only when its text changes, not on every tick of the clock. A page may have
  // hundreds of times.
  const relative = useMemo(() => computed(() => relativeText(ms, now.value)), [ms]);
  if (!Number.isFinite(ms)) return <span class="soft">–</span>;
  const isAssumed = day !== undefined && momentText(day, 'day') === momentText(ms, 'day');
  const text = as === 'relative' ? null : momentText(ms, as);
  return (
    <time dateTime={new Date(ms).toISOString()} title={exactText(ms)}>
      {(isAssumed ? text?.split(' ').at(-1) : text) ?? relative}
    </time>
  );
}
