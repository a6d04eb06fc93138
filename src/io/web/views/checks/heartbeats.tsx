/**
 * The list of heartbeats. It shows when each job last pinged, when its next ping is due, and how a job sends a ping.
 */

import type { DefinitionItem } from '#service/api/definitions.ts';
import { Fact } from '../../components/fact.tsx';
import { Mark, type MarkProps } from '../../components/mark.tsx';
import { Time } from '../../components/time/time.tsx';
import { counted } from '../../core/counted.ts';
import { now } from '../../core/time.ts';
import { newHeartbeatKey, useKeysOnce } from '../definitions/intakes/new-keys.ts';
import { alertsLink, DefinitionText, Owner } from '../definitions/list/definition.tsx';
import { Entry, Listing, countPhrase, type TabProps } from '../definitions/list/listing.tsx';
import { PingCommand } from '../definitions/ping-command.tsx';
import { scheduleText } from '../definitions/words.ts';
import { usePolledData } from './data.ts';
import { RecentPings } from './recent-pings.tsx';

type Heartbeat = DefinitionItem<'heartbeats'>;

const REASONS: Readonly<Record<string, string>> = {
  late: 'no ping in time',
  failed: 'the job reported a failure',
  overrun: 'the job started and has not ended in time',
};

/** Returns whether a ping is overdue, but the heartbeat is still within its grace period. */
function isLate({ status: { dueAt, state } }: Heartbeat, at: number): boolean {
  return state !== 'down' && dueAt !== null && Date.parse(dueAt) < at;
}

function rankOf(heartbeat: Heartbeat): number {
  const { state } = heartbeat.status;
  if (state === 'down') return 0;
  if (isLate(heartbeat, now.peek())) return 1;
  return state === 'new' ? 2 : 3;
}

export function Heartbeats({ query }: TabProps) {
  const data = usePolledData('/heartbeats');
  useKeysOnce();
  return (
    <Listing
      noun="heartbeats"
      query={query}
      data={data}
      items={data.value}
      rankOf={rankOf}
      textOf={({ definition, name }) => `${name}\n${scheduleText(definition)}`}
      summary={(all) => [
        counted(all.length, 'heartbeat'),
        countPhrase(all, 'down', ({ status }) => status.state === 'down'),
        countPhrase(all, 'never pinged', ({ status }) => status.lastPingAt === null),
      ]}
      none={
        <>
          A heartbeat alerts when a job does not ping in time: add one here, or to{' '}
          <code>heartbeats</code> in the configuration.
        </>
      }
    >
      {(page) => (
        <ul class="framed watched">
          {page.map((heartbeat) => (
            <Entry
              key={heartbeat.name}
              id={heartbeat.name}
              isBad={heartbeat.status.state === 'down'}
              line={<Line {...heartbeat} />}
            >
              <Details {...heartbeat} />
            </Entry>
          ))}
        </ul>
      )}
    </Listing>
  );
}

const MARKS: Readonly<Record<Heartbeat['status']['state'] | 'late', MarkProps>> = {
  down: { tone: 'bad', icon: 'firing', children: 'down' },
  late: { tone: 'warn', icon: 'pending', children: 'late' },
  new: { tone: 'calm', icon: 'question', children: 'new' },
  up: { tone: 'good', icon: 'check', children: 'up' },
};

function Line(heartbeat: Heartbeat) {
  const { dueAt, firesAt = null, lastPingAt, reason, startedAt = null, state } = heartbeat.status;
  const late = isLate(heartbeat, now.value);
  return (
    <>
      <span class="lead">
        <Mark {...MARKS[late ? 'late' : state]} />
      </span>
      <span class="subject">
        <span>
          <bdi class="title">{heartbeat.name}</bdi> {scheduleText(heartbeat.definition)}{' '}
          <Owner {...heartbeat} />
        </span>
        {reason && <span class="bad">{REASONS[reason] ?? reason}</span>}
        {startedAt !== null && (
          <span class="soft small">
            a run started <Time at={startedAt} />
          </span>
        )}
      </span>
      <span class="numbers">
        <span>
          {lastPingAt === null ? (
            'never pinged'
          ) : (
            <>
              last ping <Time at={lastPingAt} />
            </>
          )}
        </span>
        <span class="soft small">
          due <Time at={dueAt} />
          {late && firesAt !== null && (
            <>
              , fires <Time at={firesAt} />
            </>
          )}
        </span>
      </span>
    </>
  );
}

function Details(heartbeat: Heartbeat) {
  const { definition, name, status } = heartbeat;
  const saved = newHeartbeatKey.value;
  const withKey = saved?.name === name ? { ...definition, key: saved.key } : definition;
  return (
    <>
      <div class="halves">
        <div>
          <dl class="facts">
            <Fact name="last ping">
              <Time at={status.lastPingAt} as="second" />
            </Fact>
            <Fact name="due">
              <Time at={status.dueAt} as="second" />
            </Fact>
            <Fact name="alert">
              {status.state === 'down' ? (
                <>
                  <a href={alertsLink(name)}>fires</a> until the job reports a success
                </>
              ) : (
                <>
                  fires <Time at={status.firesAt ?? null} /> without a ping
                </>
              )}
            </Fact>
          </dl>
          <PingCommand name={name} definition={withKey} isSaved />
        </div>
        <DefinitionText kind="heartbeats" {...heartbeat} />
      </div>
      <RecentPings name={name} />
    </>
  );
}
