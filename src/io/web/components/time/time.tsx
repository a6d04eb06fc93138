/** Renders a time relative to now, such as "5m ago", with the exact time in the tooltip. */

import { computed } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { dateTimeText, now, relativeText, zoneName } from '../../core/time.ts';

interface TimeProps {
  /** The time, in epoch milliseconds or as RFC 3339. Null if it is unknown. */
  readonly at: number | string | null;
  /** `exact` shows the date and time instead of the relative time. */
  readonly as?: 'relative' | 'exact';
}

export function Time({ at, as = 'relative' }: TimeProps) {
  const ms = (typeof at === 'string' ? Date.parse(at) : at) ?? NaN;
  // Computed signals re-render a time only when its text changes, not on every tick of the clock. A page may have
  // hundreds of times.
  const exact = useMemo(() => computed(() => exactText(ms)), [ms]);
  const relative = useMemo(() => computed(() => relativeText(ms, now.value)), [ms]);
  if (!Number.isFinite(ms)) return <span class="soft">–</span>;
  return (
    <time dateTime={new Date(ms).toISOString()} title={`${exact.value} ${zoneName()}`}>
      {as === 'exact' ? exact : relative}
    </time>
  );
}

function exactText(ms: number): string {
  return Number.isFinite(ms) ? dateTimeText(ms) : '';
}
