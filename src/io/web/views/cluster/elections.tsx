/**
 * Shows on a timeline which member was the leader when. The data comes from the log, so it is loaded only on request.
 */

import { useState } from 'preact/hooks';
import type { NodeStatusAnswer } from '#service/api/status.ts';
import { Button } from '../../components/button.tsx';
import { Problem } from '../../components/notices.tsx';
import { Time } from '../../components/time/time.tsx';
import { messageOf } from '../../core/data.ts';
import { now, spanText } from '../../core/time.ts';
import { readTimeline, type TimelineAnswer } from '../../core/timeline.ts';

const RANGES = [
  { title: '1 hour', from: '-1h' },
  { title: '24 hours', from: '-24h' },
  { title: '7 days', from: '-7d' },
] as const;
const ELECTIONS_MAX = 200;

const TONES = ['info', 'good', 'warn', 'calm'] as const;

interface Leadership {
  readonly node: string;
  readonly term: number;
  readonly from: number;
  /** When the leadership ended, or the present time if it goes on. Null if it has ended at an unknown time. */
  readonly to: number | null;
  readonly leaderlessMs: number;
}

type Present = Pick<NodeStatusAnswer, 'leader' | 'term'>;

export function Elections({ leader, term }: Present) {
  const [range, setRange] = useState<string | null>(null);
  const [found, setFound] = useState<TimelineAnswer | string | null>(null);
  const ask = async (from: string): Promise<void> => {
    setRange(from);
    setFound(null);
    try {
      setFound(await readTimeline({ what: 'leader', newest: 'true', from, limit: ELECTIONS_MAX }));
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
        {found !== null && typeof found === 'object' && (
          <>
            <Leaderships {...found} ledTerm={leader === null ? null : term} />
            {found.unknown.map((text) => (
              <p key={text} class="soft small">
                {text}
              </p>
            ))}
          </>
        )}
      </div>
    </section>
  );
}

interface LeadershipsProps extends TimelineAnswer {
  /** The term of the present leader, or null if this member knows no leader. */
  readonly ledTerm: number | null;
}

function Leaderships({ events, ledTerm, more }: LeadershipsProps) {
  const leaderships = events.toReversed().map((event, position, all): Leadership => {
    const next = all[position + 1];
    // The time without a leader before the next election belongs to no leadership.
    const end = next?.at ? Date.parse(next.at) - Number(next['leaderlessMs']) : null;
    return {
      node: String(event['node']),
      term: Number(event['term']),
      from: Date.parse(event.at ?? ''),
      to: event['term'] === ledTerm ? now.value : end,
      leaderlessMs: Number(event['leaderlessMs']),
    };
  });
  if (leaderships.length === 0) return <p>The log shows no election in this time.</p>;
  const nodes = [...new Set(leaderships.map(({ node }) => node))].sort();
  return (
    <>
      <div class="reigns" aria-hidden="true">
        {leaderships.map(({ from, node, term, to }) => (
          <span
            key={term}
            class={`tone-${TONES[nodes.indexOf(node) % TONES.length]}`}
            style={{ flexGrow: Math.max(1, (to ?? now.value) - from) }}
          >
            {node}
          </span>
        ))}
      </div>
      <ol class="audit">
        {leaderships.toReversed().map(({ from, leaderlessMs, node, term, to }) => (
          <li key={term}>
            <Time at={from} as="second" />
            <span>
              <strong>{node}</strong>{' '}
              {to === null
                ? 'became the leader'
                : `${term === ledTerm ? 'has led' : 'led'} for ${spanText(to - from)}`}{' '}
              <span class="soft small">
                term {term}
                {leaderlessMs >= 1_000 && `, after ${spanText(leaderlessMs)} without a leader`}
              </span>
            </span>
          </li>
        ))}
      </ol>
      {more && <p class="soft small">Only the newest {ELECTIONS_MAX} elections are shown.</p>}
    </>
  );
}
