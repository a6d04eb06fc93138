/** The tab List of Incidents. Its address has the parameters of `GET /history/incidents`, so other views can link to it. */

import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { isPageByHand } from '#base/lib/text/alert-names.ts';
import { isTestSummary } from '#base/lib/text/test-page.ts';
import type { FoundIncidents, IncidentRow } from '#service/api/incidents.ts';
import { answerDelayText } from '#service/api/shown-span.ts';
import { Button } from '../../../components/button.tsx';
import { DownloadLink } from '../../../components/download.tsx';
import { Icon } from '../../../components/icon.tsx';
import { Mark } from '../../../components/mark.tsx';
import { Empty, Loading, Outages, Problem } from '../../../components/notices.tsx';
import { endingText } from '../../../components/notifications/ending-text.ts';
import { PastNotes } from '../../../components/notifications/past-notes.tsx';
import { submitWith } from '../../../components/submit.ts';
import { Time } from '../../../components/time/time.tsx';
import { resource } from '../../../core/api.ts';
import { counted } from '../../../core/counted.ts';
import { useData } from '../../../core/data.ts';
import { parseFilters } from '../../../core/filters.ts';
import { namesText } from '../../../core/names.ts';
import { linkTo, setQuery, type Route } from '../../../core/router.ts';
import { inPageZone, spanText } from '../../../core/time.ts';
import { UNRESOLVED } from '../review/links.ts';
import './list.css';

/** The number of incidents in the first request, and in each further request. */
const LIMITS = [50, 250, 1_000];
const CSV_LIMIT = 1_000;
const WEEKDAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];

/** The terms that have no field of their own, each with the words of the button that removes it. */
const LINKED_TERMS: Readonly<Record<string, (value: string) => string>> = {
  filter: (matchers) => matchers,
  fingerprint: () => 'One alert',
  like: () => 'Alike alerts',
  policy: (name) => `Policy ${name}`,
  ended: (value) => (value === 'true' ? 'Ended' : 'Still firing'),
  ending: (endings) => (endings === UNRESOLVED.join(', ') ? 'Not resolved' : `Ending: ${endings}`),
  weekday: (days) => `Paged on ${days.replace(/[1-7]/g, (day) => WEEKDAYS[+day - 1] ?? day)}`,
  hour: (hours) =>
    hours === '0-23'
      ? 'Paged at any hour'
      : `Paged ${hours.replace(/(\d+)(?:-(\d+))?/g, hoursText)}`,
};
const TERMS = ['text', 'person', 'urgency', 'answer', 'tz', ...Object.keys(LINKED_TERMS)];

function hoursText(_: string, first: string, last = first): string {
  return `${first.padStart(2, '0')}:00–${last.padStart(2, '0')}:59`;
}

interface IncidentsProps extends Pick<Route, 'query'> {
  readonly range: Readonly<Record<'from' | 'to', string>>;
  /** How often the user has asked for a refresh. */
  readonly reads: number;
  /** Receives the search field, which the key `/` focuses. */
  readonly field: { current: HTMLInputElement | null };
}

export function Incidents({ field, query, range, reads }: IncidentsProps) {
  const address = query.toString();
  // The step applies only to the search for which the user has asked for more.
  const [more, setMore] = useState({ address, step: 0 });
  const step = more.address === address ? more.step : 0;
  const terms = {
    by: 'incident',
    ...Object.fromEntries(TERMS.map((name) => [name, query.getAll(name)])),
  };
  const { isOld, problem, refresh, value } = useData(
    resource('/history/incidents', { query: { ...terms, ...range, limit: LIMITS[step] } }),
  );
  useEffect(() => {
    if (reads > 0) refresh();
  }, [reads]);
  const csv = { ...terms, ...range, limit: CSV_LIMIT, csv: true, bom: true };
  // While more incidents load, the list stays. After other terms, the former list would mislead.
  const found = isOld && step === 0 ? null : value;
  return (
    <>
      <Terms query={query} field={field} />
      <LinkedTerms query={query} />
      <Problem message={problem} onRetry={refresh} />
      {found === null ? problem === null && <Loading /> : <Found {...found} />}
      {found !== null &&
        found.count > found.incidents.length &&
        (step + 1 < LIMITS.length || isOld ? (
          <Button onClick={() => isOld || setMore({ address, step: step + 1 })}>
            {isOld ? 'Loading…' : `Show more (${found.count - found.incidents.length} left)`}
          </Button>
        ) : (
          <p class="soft">To see the older incidents, choose other times or narrow the search.</p>
        ))}
      {found !== null && found.count > 0 && (
        <DownloadLink path={resource('/history/incidents', { query: csv })} file="incidents.csv">
          {found.count > CSV_LIMIT
            ? `Download the newest ${counted(CSV_LIMIT, 'incident')} as CSV`
            : 'Download as CSV'}
        </DownloadLink>
      )}
    </>
  );
}

function Terms({ field, query }: Pick<IncidentsProps, 'field' | 'query'>) {
  const people = query.getAll('person').join(', ');
  const words = query.get('text') ?? '';
  const [text, setText] = useState(words);
  const [person, setPerson] = useState(people);
  useLayoutEffect(() => setText(words), [words]);
  useLayoutEffect(() => setPerson(people), [people]);
  const search = (more: Readonly<Record<string, string>> = {}): void => {
    // Matchers have quotes. Any other text is searched for, also if it has an equals sign.
    const isFilter = text.includes('"') && parseFilters(text).ok;
    if (isFilter) setText('');
    setQuery({
      ...(isFilter ? { filter: text.trim(), text: null } : { text: text.trim() }),
      // A link may name several people, who stay until the user edits the field.
      ...(person !== people && { person: person.trim() }),
      ...more,
    });
  };
  const choice = (name: string, title: string, options: Readonly<Record<string, string>>) => (
    <select
      class="input"
      aria-label={title}
      value={query.get(name) ?? ''}
      onChange={({ currentTarget }) => search({ [name]: currentTarget.value })}
    >
      {Object.entries(options).map(([value, words]) => (
        <option key={value} value={value}>
          {words}
        </option>
      ))}
    </select>
  );
  return (
    <form class="bar incident-terms" onSubmit={submitWith(() => search())}>
      <label class="search">
        <Icon name="search" />
        <input
          ref={field}
          aria-label="Words or matchers"
          placeholder='Words, also from notes, or team="db"'
          enterkeyhint="search"
          value={text}
          onInput={({ currentTarget }) => setText(currentTarget.value)}
        />
      </label>
      <input
        class="input"
        aria-label="Person"
        placeholder="Person"
        autocapitalize="off"
        value={person}
        onInput={({ currentTarget }) => setPerson(currentTarget.value)}
      />
      {choice('urgency', 'Urgency', { '': 'Any urgency', high: 'High urgency' })}
      {choice('answer', 'Answer', {
        '': 'Any answer',
        acknowledged: 'Acknowledged',
        held: 'Held',
        unanswered: 'Unanswered',
      })}
      <Button type="submit">Search</Button>
    </form>
  );
}

function LinkedTerms({ query }: Pick<Route, 'query'>) {
  const terms = Object.entries(LINKED_TERMS).filter(([name]) => query.has(name));
  if (terms.length === 0) return null;
  return (
    <div class="bar linked-terms" role="group" aria-label="Remove a condition">
      {terms.map(([name, wordsOf]) => (
        <button key={name} type="button" class="label" onClick={() => setQuery({ [name]: null })}>
          <bdi>{wordsOf(query.getAll(name).join(', '))}</bdi>
          <Icon name="cross" />
        </button>
      ))}
    </div>
  );
}

function Found({ count, incidents, medianMs, outages, unknown }: FoundIncidents) {
  const isComplete = unknown.length === 0;
  return (
    <>
      {unknown.map((text) => (
        <p key={text} class="caveat tone-calm incidents-found">
          Not known: {inPageZone(text)}
        </p>
      ))}
      <Outages outages={outages} />
      {count === 0 ? (
        <Empty title={isComplete ? 'No incidents' : 'Not known'}>
          {isComplete
            ? 'No incident of this range matches the search.'
            : 'No matching incident is recorded, but the history does not cover this whole range.'}
        </Empty>
      ) : (
        <>
          <p class="soft incidents-found" role="status">
            {!isComplete && 'At least '}
            {counted(count, 'incident')}
            {incidents.filter(({ endedAt }) => endedAt !== null).length > 1 &&
              medianMs !== null &&
              `, which usually lasted ${spanText(medianMs)}`}
          </p>
          <ol class="card entries incidents" aria-label="Incidents">
            {incidents.map((incident) => (
              <Incident key={`${incident.fingerprint} ${incident.startedAt}`} {...incident} />
            ))}
          </ol>
        </>
      )}
    </>
  );
}

function Incident(incident: IncidentRow) {
  const { ending, notes, policies, startedAt, summary, title } = incident;
  return (
    <li>
      <span class="instant">
        <Time at={startedAt} as="minute" />
      </span>
      <div>
        <h2>
          <a href={linkTo(['incidents', incident.address])}>
            <bdi>{title}</bdi>
          </a>
        </h2>
        {ending === null && (
          <Mark tone="bad" icon="critical">
            still fires
          </Mark>
        )}
        {ending === 'expired' && (
          <Mark tone="warn" icon="warning">
            expired
          </Mark>
        )}
        {policies.length > 0 && (
          <Mark tone="calm" icon="person" title="Policy">
            {policies.join(', ')}
          </Mark>
        )}
        {!title.includes(summary) && (
          <p>
            <bdi>{summary}</bdi>
          </p>
        )}
        <p class="soft small">{sentencesOf(incident).join(' ')}</p>
        <PastNotes notes={notes} />
      </div>
    </li>
  );
}

/** Says who was paged, who answered, and how the incident ended. */
function sentencesOf(incident: IncidentRow): readonly string[] {
  const { acknowledged, answer, endedAt, ending, isCarried, lastOwner, pages } = incident;
  const { alertCount, firingCount, isUrgent, policies, startedAt } = incident;
  const isTest = isPageByHand(incident.labels) && isTestSummary(incident.summary);
  // A quiet policy pages nobody on purpose, so its sentence must not read like a failure.
  const unpaged =
    !isUrgent && policies.length > 0 ? 'Nobody was paged.' : 'No page reached anybody.';
  const reached = pages.filter(({ result }) => result === 'delivered').map(({ person }) => person);
  const paged = pages.map(({ person }) =>
    reached.includes(person) ? person : `${person} (unconfirmed)`,
  );
  const firstOwner = acknowledged?.by ?? (answer === 'held' ? lastOwner : null);
  return [
    isCarried && 'Began earlier, so its first pages and notes may be missing.',
    firingCount > alertCount &&
      `${alertCount === 1 ? 'Fired' : `${counted(alertCount, 'alert')} fired`} ${counted(firingCount, 'time')}.`,
    paged.length > 0 ? `Paged ${namesText([...new Set(paged)])}.` : !isCarried && unpaged,
    answer === 'held' &&
      `Held under the acknowledgement of ${acknowledged ? 'an alike alert' : lastOwner}.`,
    acknowledged !== null &&
      `Acknowledged by ${acknowledged.by} ${answerDelayText(incident, acknowledged.at, spanText)}.`,
    answer === 'unanswered' && paged.length > 0 && 'Nobody acknowledged.',
    lastOwner !== firstOwner && `${lastOwner} had it last.`,
    endedAt !== null && endingText(ending, startedAt, endedAt),
    ending === 'expired' && !isTest && 'The problem may remain.',
    ending === 'unknown' && 'Its end is not known.',
  ].filter((sentence) => sentence !== false);
}
