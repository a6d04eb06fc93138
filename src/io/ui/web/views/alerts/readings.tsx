/** The readings around the breach of an alert, as text and as a plot. */

import type { ComponentType } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { ReadingsAnswer } from '../../../../api/history.ts';
import type { ExplainedAlert } from '../../../../api/notifications.ts';
import { Time } from '../../components/time.tsx';
import { withQuery } from '../../core/address.ts';
import { useData } from '../../core/data.ts';
import { asked } from '../../core/past.ts';
import { now } from '../../core/time.ts';
import type { Line, Plot } from '../../components/plot.tsx';

type Origin = NonNullable<ExplainedAlert['origin']>;

interface ReadingsProps {
  readonly origin: Origin;
  /** Epoch milliseconds. */
  readonly since: number;
}

/** The time before the breach is half as long as the time after it, but at least this long. */
const BEFORE_MIN_MS = 5 * 60_000;
const STEPS = 300;

export function Readings({ origin, since }: ReadingsProps) {
  const { series } = origin;
  const path = useMemo(() => {
    const to = now.peek();
    const from = since - Math.max(BEFORE_MIN_MS, (to - since) / 2);
    const step = Math.max(1, Math.ceil((to - from) / STEPS / 1_000));
    return withQuery('tocsin/v1/readings', {
      series,
      from: new Date(from).toISOString(),
      // A page of the past ends at its time; one of the present goes on.
      to: asked === null ? null : new Date(to).toISOString(),
      step: `${step}s`,
    });
  }, [series, since]);
  const { value, problem } = useData<ReadingsAnswer>(path);
  // The log is read once, while the value of the alert goes on changing.
  const readAt = useMemo(() => now.peek(), [path]);
  const lines = useMemo(() => linesOf(origin), [JSON.stringify(origin)]);
  const Chart = usePlot();
  return (
    <figure class="readings">
      <figcaption>
        <code>{series}</code>
        {value !== null && value.at.length > 0 && (
          <span class="soft">
            {wordsOf(value)}
            {asked === null && (
              <>
                , read <Time at={readAt} />
              </>
            )}
          </span>
        )}
      </figcaption>
      {problem !== null && <p class="soft">{problem}</p>}
      {value?.at.length === 0 && <p class="soft">The log has no reading of that time.</p>}
      {value !== null && value.at.length > 0 && Chart !== null && (
        <Chart readings={value} lines={lines} markedAt={since} />
      )}
    </figure>
  );
}

/** The same data as text for screen readers. */
function wordsOf({ last, max, min }: ReadingsAnswer): string {
  const format = new Intl.NumberFormat('en', { maximumSignificantDigits: 5 });
  const number = (value: number): string => format.format(value);
  const [least, greatest] = [min, max].map((all, index) =>
    all.reduce((a, b) => (index === 0 ? Math.min(a, b) : Math.max(a, b))),
  );
  return `${asked === null ? 'latest' : 'then'} ${number(last.at(-1) ?? 0)}, from ${number(least ?? 0)} to ${number(greatest ?? 0)}`;
}

function linesOf({ limits }: Origin): readonly Line[] {
  if (limits === null) return [];
  const { high, low, recoverHigh, recoverLow } = limits;
  return [
    { value: high, title: 'breach above', isLimit: true },
    { value: low, title: 'breach below', isLimit: true },
    { value: recoverHigh === high ? null : recoverHigh, title: 'recovers', isLimit: false },
    { value: recoverLow === low ? null : recoverLow, title: 'recovers', isLimit: false },
  ].flatMap(({ value, ...line }) => (value === null ? [] : [{ ...line, value }]));
}

function usePlot(): ComponentType<Parameters<typeof Plot>[0]> | null {
  const [loaded, setLoaded] = useState<typeof Plot | null>(null);
  useEffect(() => {
    import('../../components/plot.tsx').then(
      (module) => setLoaded(() => module.Plot),
      // The text above it has the same content.
      () => undefined,
    );
  }, []);
  return loaded;
}
