/** One entry of the tab Events. It is a single event, or a repeated event that expands to list its occurrences. */

import { useState } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import type { IconName } from '../../../components/icon.tsx';
import { Labels } from '../../../components/labels.tsx';
import { Mark, type Tone } from '../../../components/mark.tsx';
import { incidentLinkAt } from '../../../components/notifications/incident-link.ts';
import { Time } from '../../../components/time/time.tsx';
import { watchedLink } from '../../../core/attention.ts';
import { counted } from '../../../core/counted.ts';
import { nounOf } from '../../../core/nouns.ts';
import { linkTo } from '../../../core/router.ts';
import { toneOfSeverity } from '../../../core/tones.ts';
import { alertsOf, isOfPage, timesText, type Repeats, type HistoryEvent } from './repeats.ts';
import { headlineOf, nameOf, pageOf, textOf } from './sentences.ts';

const LOOKS: Readonly<Record<string, readonly [Tone, IconName]>> = {
  fired: ['bad', 'firing'],
  resolved: ['good', 'check'],
  closed: ['good', 'check'],
  expired: ['warn', 'question'],
  replaced: ['calm', 'edit'],
  delivered: ['good', 'notifications'],
  failed: ['bad', 'warning'],
  'given up': ['bad', 'cross'],
  unconfirmed: ['warn', 'question'],
  uncertain: ['warn', 'question'],
  unanswered: ['warn', 'question'],
  paged: ['bad', 'firing'],
  refused: ['bad', 'warning'],
  disconnected: ['bad', 'warning'],
  reconnected: ['good', 'check'],
  unreachable: ['bad', 'warning'],
  reachable: ['good', 'check'],
  escalated: ['warn', 'up'],
  created: ['calm', 'plus'],
  changed: ['calm', 'edit'],
  renamed: ['calm', 'edit'],
  deleted: ['calm', 'cross'],
  silenced: ['calm', 'silences'],
  acknowledged: ['good', 'person'],
  'taken over': ['good', 'person'],
  note: ['info', 'edit'],
  reassigned: ['warn', 'right'],
  'next step requested': ['warn', 'up'],
};

/** These kinds of events can happen long after their alerts have ended, so their time does not find the incident. */
const WITHOUT_INCIDENT = new Set([
  'noted',
  'withdrawn',
  'stopped',
  'replaced',
  'dropped',
  'lonePage',
  'intakeEvent',
]);

const REPEATS_STEP = 50;

interface EntryProps {
  readonly repeats: Repeats;
  /** For failed attempts: whether their integration has delivered since. */
  readonly isOver: boolean;
  /** The time from which the server can show past states; null if that is unknown. */
  readonly logFrom: string | null;
}

export function Entry({ isOver, logFrom, repeats }: EntryProps) {
  const page = pageOf(repeats);
  const event = page?.event ?? repeats[0];
  const [shown, setShown] = useState(0);
  const { subject } = event;
  const alerts = new Set(repeats.flatMap(({ fingerprint }) => fingerprint ?? [])).size;
  const labels = Object.fromEntries(
    Object.entries(event.labels ?? {}).filter(([label, value]) =>
      repeats.every((each) => each.labels?.[label] === value),
    ),
  );
  const countText = page === null ? timesText(repeats) : counted(repeats.length, 'event');
  const link = linkOf(event);
  const name = <bdi>{page?.name ?? nameOf(event)}</bdi>;
  return (
    <li>
      <Instant event={repeats[0]} logFrom={logFrom} />
      <div>
        <p>
          <Word event={event} /> {event.what === 'definition' && `${nounOf(event.kind ?? '')} `}
          {event.otherName !== undefined && (
            <>
              <bdi>{event.otherName}</bdi> to{' '}
            </>
          )}
          <strong>{link === null || subject === '' ? name : <a href={link}>{name}</a>}</strong>
          {page?.headline || event.isSentence ? ': ' : ' '}
          <bdi class="soft">{page?.headline ?? headlineOf(event, isOver)}</bdi>
        </p>
        {page === null && event.labels && event.what !== 'intakeEvent' && (
          <Labels labels={labels} without={['alertname']} />
        )}
        {repeats.length > 1 && (
          <details
            onToggle={({ currentTarget }) => setShown(currentTarget.open ? REPEATS_STEP : 0)}
          >
            <summary>
              {alerts > 1 ? `${counted(alerts, 'alert')}, up to this time` : countText}
            </summary>
            <ol>
              {repeats.slice(0, shown).map((each, position) => (
                <li key={position}>
                  <Instant event={each} logFrom={logFrom} /> <Word event={each} />{' '}
                  {page !== null && !isOfPage(each) && (
                    <>
                      <bdi>{nameOf(each)}</bdi>
                      {each.isSentence ? ': ' : ' '}
                    </>
                  )}
                  <bdi class="soft">{textOf(each)}</bdi>
                  {alerts > 1 && each.labels && (
                    <Labels labels={each.labels} without={Object.keys(labels)} />
                  )}
                </li>
              ))}
            </ol>
            {shown < repeats.length && (
              <Button onClick={() => setShown(shown + REPEATS_STEP)}>Show earlier ones</Button>
            )}
          </details>
        )}
      </div>
      <IncidentLink {...event} />
    </li>
  );
}

function IncidentLink(event: HistoryEvent) {
  const [fingerprint] = alertsOf(event);
  if (fingerprint === undefined || event.at === null || WITHOUT_INCIDENT.has(event.what))
    return null;
  return (
    <a class="to-incident" href={incidentLinkAt(Date.parse(event.at), fingerprint)}>
      Incident
    </a>
  );
}

function Word({ event }: { readonly event: HistoryEvent }) {
  const word = event.label;
  const [tone, icon] = LOOKS[word] ?? ['calm', 'dot'];
  const severity = word === 'fired' ? toneOfSeverity(event.labels?.['severity'] ?? '') : 'calm';
  return (
    <Mark tone={severity === 'calm' ? tone : severity} icon={icon}>
      {word}
    </Mark>
  );
}

/** Renders the time of an event as a link that shows the state at that time, if the log still has that state. */
function Instant({
  event,
  logFrom,
}: Pick<EntryProps, 'logFrom'> & { readonly event: HistoryEvent }) {
  if (event.at === null) return <Time at={null} />;
  if (logFrom !== null && Date.parse(event.at) < Date.parse(logFrom)) {
    return (
      <span class="instant">
        <Time at={event.at} as="second" />
      </span>
    );
  }
  return (
    <a class="instant" href={`?at=${event.at}${linkOf(event) ?? linkTo(['alerts'])}`}>
      <Time at={event.at} as="second" />
    </a>
  );
}

function linkOf(event: HistoryEvent): string | null {
  const { id = '', what } = event;
  if (what === 'silence' || what === 'expired') return linkTo(['silences', id]);
  if (what === 'intakeEvent' || what === 'intakeRefusal')
    return watchedLink('intakes', event.subject);
  if (what === 'config') return linkTo(['cluster']);
  if (what === 'definition') {
    return event.change === 'deleted' ? null : watchedLink(event.kind ?? '', event.name);
  }
  if (event.result === 'retry') return linkTo(['notifications'], { integration: event.subject });
  const [first] = alertsOf(event);
  return first === undefined ? null : linkTo(['alerts', first]);
}
