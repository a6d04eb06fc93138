/**
 * The page of one incident. Its head says what is wrong and who acts, and works without the history. The sections below
 * it render the document that the history returns.
 */

import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { capitalized } from '#base/lib/text/capitalized.ts';
import {
  INCIDENT_ID_EXAMPLE,
  parseIncidentAddress,
  type IncidentAddress,
} from '#base/lib/text/incident-id.ts';
import { incidentMarkdown } from '#service/api/incident-markdown.ts';
import type { IncidentDocument } from '#service/api/incident.ts';
import { Button, ButtonLink } from '../../../components/button.tsx';
import { Command } from '../../../components/command.tsx';
import { copyText } from '../../../components/copy-text.ts';
import { Empty, Loading, Outages, Problem } from '../../../components/notices.tsx';
import { IncidentGraph } from '../../../components/plots/incident-graph.tsx';
import { showError } from '../../../components/show-error.ts';
import { serverUrl } from '../../../core/address.ts';
import { resource } from '../../../core/api.ts';
import { useData } from '../../../core/data.ts';
import { pastPoint, pastUrl } from '../../../core/past.ts';
import { read, RequestError } from '../../../core/request.ts';
import { go, linkTo } from '../../../core/router.ts';
import { inPageZone, now, zoneName, zoneOffsetAt } from '../../../core/time.ts';
import { Before } from '../../alerts/detail/before.tsx';
import { Buttons, mayAct } from './buttons.tsx';
import { About, Heading, subjectOfAlert } from './heading.tsx';
import { RETURN_MS, useLiveState } from './live-state.ts';
import { People } from './people.tsx';
import './page.css';
import { useRefreshing } from './refreshing.ts';
import { Members, Notes, Timeline } from './sections.tsx';
import { Status } from './status.tsx';

const MINUTE_MS = 60_000;
/** Ends each sentence that says why the page lacks the document of the incident. */
const PARTIAL =
  'this page shows only the alert of the link, and the alerts that are paged with it. There may be more. ';

export function IncidentPage({ address }: { readonly address: string }) {
  // The page replaces the address of the link with the id of the incident, which must not load the page again. The id
  // can change, if the history had not yet recorded the newest firing.
  const [found, setFound] = useState({ link: '', ids: [] as readonly string[] });
  const opened = found.ids.includes(address) ? found.link : address;
  const ids = opened === found.link ? found.ids : [];
  useLayoutEffect(() => {
    if (ids[0] !== undefined) go(linkTo(['incidents', ids[0]]), { replace: true });
  }, [address, ids[0]]);
  const parsed = parseIncidentAddress(opened);
  if (parsed === null) {
    return (
      <div class="page">
        <h1>Incident</h1>
        <Empty title="This is not the address of an incident">
          <p>
            An address looks like <code>{INCIDENT_ID_EXAMPLE}</code>. The link may have been cut
            off.
          </p>
          <ButtonLink href={linkTo(['incidents'])}>Show all incidents</ButtonLink>
        </Empty>
      </div>
    );
  }
  // The document tells the whole incident, so it would mix later events with the state of a past instant.
  if (pastPoint !== null) {
    return (
      <div class="page">
        <h1>Incident</h1>
        <Empty title="This page tells the whole incident, and not one instant">
          <a class="button plain" href={pastUrl(null)}>
            Open the incident in the present
          </a>
        </Empty>
      </div>
    );
  }
  return (
    <Incident
      key={opened}
      address={opened}
      {...parsed}
      onFound={(id) => setFound({ link: opened, ids: [id, ...ids] })}
    />
  );
}

interface IncidentProps extends IncidentAddress {
  readonly address: string;
  readonly onFound: (id: string) => void;
}

function Incident({ address, at, fingerprint, onFound }: IncidentProps) {
  const data = useData(resource('/history/incidents/{id}', { id: address }));
  const { error, problem, refresh, value: incident } = data;
  const live = useLiveState(incident, { at, fingerprint });
  const row = live.rows.find(({ alert }) => alert.fingerprint === fingerprint) ?? live.rows[0];
  useRefreshing(data, row !== undefined || (incident !== null && canChange(incident)));
  useEffect(() => {
    if (incident !== null) onFound(incident.id);
  }, [incident?.id]);
  // An alert that began after the minute of the address may belong to a later incident.
  const isOfAddress = row !== undefined && row.since < at + 2 * MINUTE_MS;
  const failure = failureOf(error);
  const standsIn = row !== undefined && (isOfAddress || (problem !== null && !failure.isMissing));
  const subject = incident ?? (standsIn ? subjectOfAlert(row, live.rows.length) : null);
  useEffect(() => {
    document.title = `${subject?.title ?? 'Incident'} · Tocsin`;
  }, [subject?.title]);
  if (subject === null) {
    if (problem === null || (live.isLoading && live.problem === null)) return <Loading />;
    return <NotShown {...{ fingerprint, problem }} {...failure} onRetry={refresh} />;
  }
  const id = incident?.id ?? address;
  const link = new URL(location.pathname + linkTo(['incidents', id]), location.href).href;
  return (
    <div class="page incident">
      <section class="card head" aria-label="Incident">
        <Heading {...subject} isFiring={row !== undefined} />
        <Status incident={incident} live={live} />
        <Problem message={live.problem} />
        <div class="bar doing">
          {mayAct() && (
            <Buttons
              address={id}
              title={subject.title}
              linked={fingerprint}
              hasHistory={incident !== null && problem === null}
              live={live}
              onChange={refresh}
            />
          )}
          {/* After the end, the postmortem is the main thing left to do. */}
          {incident !== null && row === undefined && (
            <CopyMarkdown incident={incident} kind="plain" />
          )}
        </div>
        {incident === null && problem === null && (
          <p class="caveat tone-calm">The rest of the incident is still loading, so {PARTIAL}</p>
        )}
        <About {...subject} row={row} />
        <div class="bar sharing">
          <Button kind="quiet" icon="copy" onClick={() => void copyText('the link', link)}>
            Copy link
          </Button>
          {incident !== null && row !== undefined && (
            <CopyMarkdown incident={incident} kind="quiet" />
          )}
        </div>
      </section>
      {problem !== null && (
        <p class="caveat tone-warn">
          {failure.isMissing ? 'The history has not recorded this incident' : failure.title}, so{' '}
          {incident === null ? PARTIAL : 'newer alerts and events may be missing. '}
          {failure.canRetry && <span class="small">({inPageZone(problem)}) </span>}
          <Button onClick={refresh}>Try again</Button>
        </p>
      )}
      {incident === null ? (
        problem === null && <Loading />
      ) : (
        <>
          <Caveats {...incident} />
          <IncidentGraph graph={incident.graph} />
          <div class="columns">
            <People incident={incident} live={live} />
            <Notes incident={incident} onChange={refresh} />
            <Timeline incident={incident} />
            <Members incident={incident} />
          </div>
          <Earlier {...incident} />
          <details class="full-report">
            <summary>The command for the full report</summary>
            <Command name="the command" text={incident.fullReport} />
          </details>
        </>
      )}
    </div>
  );
}

interface CopyMarkdownProps {
  readonly incident: IncidentDocument;
  readonly kind: 'plain' | 'quiet';
}

function CopyMarkdown({ incident, kind }: CopyMarkdownProps) {
  const copy = (): void => {
    const options = {
      url: serverUrl('').replace(/\/$/, ''),
      zone: { name: zoneName(), offsetAt: zoneOffsetAt },
    };
    // The page's own copy of the document can be many seconds old, and a postmortem would keep its mistakes.
    const current = read(resource('/history/incidents/{id}', { id: incident.id }));
    const markdown = current.then((document) => incidentMarkdown(document, options));
    copyText('the incident as Markdown', markdown).catch(showError);
  };
  return (
    <Button kind={kind} icon="copy" onClick={copy}>
      Copy as Markdown
    </Button>
  );
}

/** Returns whether an alert can still join or leave the incident, or a responder can still answer. */
function canChange({ endedAt, ending, responders }: IncidentDocument): boolean {
  const isRecent = now.peek() - Date.parse(endedAt ?? '') < RETURN_MS;
  return ending === null || isRecent || responders.some((each) => each.endedAt === null);
}

/** Says whether the alert that began the incident has fired before. In a storm, any listed alert may stand for that alert. */
function Earlier({ alerts, id, startedAt, summary }: IncidentDocument) {
  const first = alerts.find(({ fingerprint }) => id.endsWith(fingerprint)) ?? alerts[0];
  if (first === undefined) return null;
  return <Before alert={{ ...first, annotations: { summary } }} startedAt={startedAt} />;
}

function Caveats({ isCarried, outages, unknown }: IncidentDocument) {
  return (
    <>
      {isCarried && (
        <p class="caveat tone-calm">
          This incident began before the history does, so its first alerts, pages and notes may be
          missing.
        </p>
      )}
      {unknown.map((text) => (
        <p key={text} class="caveat tone-calm">
          Not known: {inPageZone(text)}
        </p>
      ))}
      <Outages outages={outages} />
    </>
  );
}

/** Why the history has not returned the incident. */
interface Failure {
  readonly title: string;
  /** Whether the history has answered, and has no such incident. */
  readonly isMissing: boolean;
  /** Whether the request itself has failed, so that the same request may succeed later. */
  readonly canRetry: boolean;
}

function failureOf(error: unknown): Failure {
  const parts = error instanceof RequestError ? error.parts : null;
  if (parts?.code === 'incident-unknown')
    return { title: 'There is no such incident', isMissing: true, canRetry: false };
  if (parts?.code === 'incident-not-recorded')
    return { title: 'The history does not reach this incident', isMissing: true, canRetry: false };
  return { title: 'The history has not answered', isMissing: false, canRetry: true };
}

interface NotShownProps extends Failure {
  readonly fingerprint: string;
  readonly problem: string;
  readonly onRetry: () => void;
}

function NotShown({ canRetry, fingerprint, onRetry, problem, title }: NotShownProps) {
  return (
    <div class="page incident">
      <h1>Incident</h1>
      <Empty title={title}>
        <p>{capitalized(inPageZone(problem))}</p>
        {canRetry && <Button onClick={onRetry}>Try again</Button>}{' '}
        <ButtonLink href={linkTo(['incidents'])}>Show all incidents</ButtonLink>{' '}
        <ButtonLink href={linkTo(['alerts', fingerprint])}>Show the alert</ButtonLink>
      </Empty>
    </div>
  );
}
