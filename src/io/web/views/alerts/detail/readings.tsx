/** Shows the readings around the breach of an alert, as text and as a plot. */

import { useMemo } from 'preact/hooks';
import { stepMsOf } from '#base/lib/graph/graph.ts';
import { numberText } from '#base/lib/graph/numbers.ts';
import type { Line } from '#base/lib/graph/thresholds.ts';
import type { ReadingsAnswer } from '#service/api/history.ts';
import { Problem } from '../../../components/notices.tsx';
import { Plot } from '../../../components/plots/plot.tsx';
import { Time } from '../../../components/time/time.tsx';
import { resource } from '../../../core/api.ts';
import { useData } from '../../../core/data.ts';
import { pastPoint } from '../../../core/past.ts';
import { inPageZone, now } from '../../../core/time.ts';

interface ReadingsProps {
  readonly series: string;
  readonly lines: readonly Line[];
  /** When the alert began, in epoch milliseconds of the wall clock. */
  readonly since: number;
}

/** The minimum time shown before the breach. Normally that time is half as long as the time since the breach. */
const BEFORE_MIN_MS = 5 * 60_000;

export function Readings({ lines, series, since }: ReadingsProps) {
  const path = useMemo(() => {
    const to = now.peek();
    const from = since - Math.max(BEFORE_MIN_MS, (to - since) / 2);
    return resource('/readings', {
      query: {
        series,
        from: new Date(from).toISOString(),
        // On a page that shows the past, the range ends at that time. Otherwise it extends to the present.
        to: pastPoint === null ? null : new Date(to).toISOString(),
        step: `${stepMsOf(to - from) / 1_000}s`,
      },
    });
  }, [series, since]);
  const { value, problem, refresh } = useData(path);
  // Show when the readings were loaded. They are loaded only once, while the value of the alert keeps changing.
  const readAt = useMemo(() => now.peek(), [path]);
  return (
    <figure class="readings">
      <figcaption>
        <code>{series}</code>
        {value !== null && value.at.length > 0 && (
          <span class="soft">
            {wordsOf(value)}
            {pastPoint === null && (
              <>
                , loaded <Time at={readAt} />
              </>
            )}
          </span>
        )}
      </figcaption>
      {value === null && problem === null && <p class="soft">Loading the readings…</p>}
      <Problem message={problem} onRetry={refresh} />
      {value?.at.length === 0 && <p class="soft">The log has no reading of that time.</p>}
      {value !== null && value.at.length > 0 && (
        <Plot
          from={value.from}
          to={value.to}
          series={[{ ...value, name: '' }]}
          lines={lines}
          span={{ from: since, to: null, title: 'began' }}
        />
      )}
      {value?.unknown?.map((text) => (
        <p key={text} class="soft small">
          {inPageZone(text)}
        </p>
      ))}
    </figure>
  );
}

/** Summarizes the plot in words, for its caption. */
function wordsOf({ last, max, min }: ReadingsAnswer): string {
  const [least, greatest] = [min, max].map((all, index) =>
    all.reduce((a, b) => (index === 0 ? Math.min(a, b) : Math.max(a, b))),
  );
  return `${pastPoint === null ? 'latest' : 'then'} ${numberText(last.at(-1) ?? 0)}, from ${numberText(least ?? 0)} to ${numberText(greatest ?? 0)}`;
}
