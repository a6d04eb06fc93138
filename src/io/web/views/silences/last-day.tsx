/**
 * Shows what a silence would have muted in the last 24 hours. The data comes from the log, so it is loaded only on
 * request.
 */

import { useEffect, useState } from 'preact/hooks';
import { Button } from '../../components/button.tsx';
import { Problem } from '../../components/notices.tsx';
import { counted } from '../../core/counted.ts';
import { messageOf } from '../../core/data.ts';
import { filtersText, type Filter } from '../../core/filters.ts';
import { readTimeline, type TimelineAnswer } from '../../core/timeline.ts';
import { alertsText } from './parts.tsx';

const EVENTS_MAX = 10_000;
const NAMED_MAX = 6;

export function LastDay({ filters }: { readonly filters: readonly Filter[] }) {
  const alert = filtersText(filters);
  const [asked, setAsked] = useState<string | null>(null);
  const [found, setFound] = useState<TimelineAnswer | string | null>(null);
  useEffect(() => {
    setFound(null);
    if (asked === null) return undefined;
    const abort = new AbortController();
    const query = { what: 'firing,notify', from: '-24h', alert: asked, limit: EVENTS_MAX };
    readTimeline(query, abort.signal).then(setFound, (error: unknown) => {
      if (!abort.signal.aborted) setFound(messageOf(error));
    });
    return () => abort.abort();
  }, [asked]);
  if (asked !== alert) {
    return (
      <p>
        <Button kind="quiet" icon="history" onClick={() => setAsked(alert)}>
          And in the last 24 hours?
        </Button>
      </p>
    );
  }
  if (found === null) return <p class="soft">Reading the log of the last 24 hours…</p>;
  if (typeof found === 'string') return <Problem message={found} />;
  return <Sums {...found} />;
}

function Sums({ events, more, unknown }: TimelineAnswer) {
  const names = new Map<string, Set<string>>();
  const alerts = new Set<string>();
  let notifications = 0;
  for (const event of events) {
    if (event.what === 'notify') notifications++;
    if (event.what !== 'firing') continue;
    const fingerprint = String(event['fingerprint']);
    const labels = event['labels'] as Readonly<Record<string, string>>;
    const name = labels['alertname'] ?? '';
    alerts.add(fingerprint);
    names.set(name, (names.get(name) ?? new Set()).add(fingerprint));
  }
  const most = [...names].sort(([, a], [, b]) => b.size - a.size).slice(0, NAMED_MAX);
  return (
    <div class="last-day">
      <p>
        <strong>In the last 24 hours</strong> it would have kept {alertsText(alerts.size)} out of{' '}
        {counted(notifications, 'notification')}
        {more && ', and of more than can be counted here'}.
      </p>
      <p class="labels">
        {most.map(([name, { size }]) => (
          <span key={name} class="label">
            <bdi>{name}</bdi> <span class="name">{size}</span>
          </span>
        ))}
      </p>
      {unknown.length > 0 && <p class="soft small">Not known: {unknown.join('; ')}.</p>}
    </div>
  );
}
