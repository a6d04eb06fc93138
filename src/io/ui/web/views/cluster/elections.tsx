/**
 * Shows on a timeline which member was the leader when. The data comes from the log, so it is loaded only on request.
 */

import { useState } from 'preact/hooks';
import { Button } from '../../components/button.tsx';
import { Problem } from '../../components/notices.tsx';
import { Time } from '../../components/time/time.tsx';
import { messageOf } from '../../core/data.ts';
import { readTimeline, type TimelineAnswer } from '../../core/timeline.ts';
import { now, spanText } from '../../core/time.ts';

const RANGES = [
  { title: '1 hour', from: '-1h' },
  { title: '24 hours', from: '-24h' },
  { title: '7 days', from: '-7d' },
] as const;
const ELECTIONS_MAX = 200;

interface Leadership {
  readonly node: string;
  readonly term: number;
  readonly from: number;
  readonly to: number;
  readonly leaderlessMs: number;
}

export function Elections() {
  const [range, setRange] = useState<string | null>(null);
  const [found, setFound] = useState<TimelineAnswer | string | null>(null);
  const ask = async (from: string): Promise<void> => {
    setRange(from);
    setFound(null);
    try {
      setFound(await readTimeline({ what: 'leader', from, limit: ELECTIONS_MAX }));
    } catch (error) {
      setFound(messageOf(error));
    }
  };
  return (
    <section class="card elections">
      <div class="bar">
        <h2>Elections</h2>
        <span class="soft">Who led in the last</span>
        {RANGES.map(({ from, title }) => (
          <Button key={from} pressed={range === from} onClick={() => void ask(from)}>
            {title}
          </Button>
        ))}
      </div>
      <div aria-live="polite">
        {range !== null && found === null && <p class="soft">Reading the log…</p>}
        {typeof found === 'string' && <Problem message={found} />}
        {found !== null && typeof found === 'object' && <Leaderships {...found} />}
      </div>
    </section>
  );
}

function Leaderships({ events, more }: TimelineAnswer) {
  const leaderships = events.map((event, position): Leadership => {
    const next = events[position + 1]?.at;
    return {
      node: String(event['node']),
      term: Number(event['term']),
      from: Date.parse(event.at ?? ''),
      to: next === undefined || next === null ? now.value : Date.parse(next),
      leaderlessMs: Number(event['leaderlessMs']),
    };
  });
  if (leaderships.length === 0) return <p>None: the same member led all the time.</p>;
  const nodes = [...new Set(leaderships.map(({ node }) => node))].sort();
  return (
    <>
      <div class="reigns" aria-hidden="true">
        {leaderships.map(({ from, node, term, to }) => (
          <span
            key={term}
            class={`reign-${nodes.indexOf(node) % 4}`}
            style={{ flexGrow: Math.max(1, to - from) }}
          >
            {node}
          </span>
        ))}
      </div>
      <ol class="audit">
        {leaderships.toReversed().map(({ from, leaderlessMs, node, term, to }) => (
          <li key={term}>
            <Time at={from} as="exact" />
            <span>
              <strong>{node}</strong> led for {spanText(to - from)}{' '}
              <span class="soft small">
                term {term}
                {leaderlessMs > 0 && `, after ${spanText(leaderlessMs)} without a leader`}
              </span>
            </span>
          </li>
        ))}
      </ol>
      {more && <p class="soft small">There were more: choose a shorter time.</p>}
    </>
  );
}
