/** Lists the most recent pings of one heartbeat, each with its kind, its duration and the end of the job's output. */

import type { PingAnswer } from '#service/api/definitions.ts';
import { Mark } from '../../components/mark.tsx';
import { Problem } from '../../components/notices.tsx';
import { Time } from '../../components/time/time.tsx';
import { resource } from '../../core/api.ts';
import { runTimeText } from '../../core/time.ts';
import { usePolledData } from './data.ts';

const MARKS = {
  success: { tone: 'good', icon: 'check', children: 'success' },
  fail: { tone: 'bad', icon: 'cross', children: 'failure' },
  start: { tone: 'info', icon: 'right', children: 'start' },
  log: { tone: 'calm', icon: 'info', children: 'log' },
} as const;

/** The number of characters shown of a run id. The first group of a UUID is enough to tell runs apart. */
const RUN_ID_SHOWN = 8;

export function RecentPings({ name }: { readonly name: string }) {
  const { problem, value } = usePolledData(resource('/heartbeats/{name}', { name }));
  const pings = value?.status.pings ?? [];
  return (
    <figure class="definition recent-pings">
      <figcaption>Last pings</figcaption>
      <Problem message={problem} />
      {value !== null && pings.length === 0 && (
        <p class="soft small">No ping has been recorded yet.</p>
      )}
      <ol>
        {pings.map((ping, i) => (
          <PingLine key={i} {...ping} />
        ))}
      </ol>
    </figure>
  );
}

function PingLine({ at, durationMs, exitStatus, kind, output, runId }: PingAnswer) {
  return (
    <li>
      <Mark {...MARKS[kind]} /> <Time at={at} as="second" />{' '}
      {durationMs !== null && <span>ran {runTimeText(durationMs)} </span>}
      {exitStatus !== null && <span>exit status {exitStatus} </span>}
      {runId !== null && (
        <span class="soft small" title={runId}>
          run {runId.slice(0, RUN_ID_SHOWN)}{' '}
        </span>
      )}
      {output.trim() !== '' && <pre>{output.trimEnd()}</pre>}
    </li>
  );
}
