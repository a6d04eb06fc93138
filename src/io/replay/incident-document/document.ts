/** Reads the document of one incident, which its page, its Markdown and `tocsin report ID` render. */

import { helpTexts, webUrl } from '#base/lib/text/alert-links.ts';
import { headlineOf } from '#base/lib/text/alert-title.ts';
import { countedWithCommas } from '#base/lib/text/counted.ts';
import { HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { timeOrNull, timeText } from '#base/lib/time/time-text.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import type { Config } from '#commands/config/config.ts';
import { labelPairs, labelValue } from '#commands/labels.ts';
import type { IncidentDocument } from '#service/api/incident.ts';
import { SEVERITY_RANKS, severityOf } from '#service/api/severity.ts';
import { teamOfPaged } from '#service/queries/alerts/alert-teams.ts';
import type { AlertingState } from '#state/state.ts';
import { combinedFiring, commonLabels, distinctNotes } from '../incidents/combined.ts';
import { endingOf, PAGES_MAX, textsOf, type Firing } from '../incidents/firing.ts';
import { graphOf } from '../incidents/graph.ts';
import { addressOf, type Incident } from '../incidents/incident.ts';
import { AFTERMATH_MS, Members, type Member } from '../incidents/members.ts';
import type { Reading } from '../incidents/read-incidents.ts';
import { answerJson, endJson, noteJson } from '../incidents/rows.ts';
import { incidentTitle } from '../incidents/title.ts';
import { HistoryReader } from '../reader/reader.ts';
import type { Recording } from '../recording/recording.ts';
import { AlertNames } from '../report/alert-names.ts';
import type { EventOf, TimelineEvent } from '../timeline/timeline-event.ts';
import { unknownText } from '../timeline/unknown-events.ts';
import { isChange, tellChanges } from './changes.ts';
import { LonePageLines } from './lone-pages.ts';
import { firstDeliveryOf, peopleOf, requestsOf, responderOf, type Request } from './people.ts';
import { IncidentTimeline, TIMELINE_SECTIONS } from './timeline.ts';

/** The most alerts that a document lists with their labels. */
const ALERTS_MAX = 200;
/** The most notes in a document. It keeps the newest notes. */
const NOTES_MAX = 100;
/** The reading begins this long before the incident, to find the changes before it, the alerts that inhibit it, and outages during its breach. */
const LEAD_MS = HOUR_MS;
/** The range of the full report begins this long before the incident, and ends this long after it. */
const REPORT_MARGIN_MS = 10 * MINUTE_MS;

export async function incidentDocument(
  recording: Recording,
  incident: Incident,
  reading: Reading,
): Promise<IncidentDocument> {
  const { end, firings, first, isCarried, responders } = incident;
  const members = new Members(incident);
  const timeline = new IncidentTimeline(incident, members);
  const requests = requestsOf(incident);
  const { breachedAt, fired, lastConfig, reader, state } = await readEvents(
    recording,
    incident,
    members,
    timeline,
    requests,
    reading,
  );
  const latest = members.all.map((member) => member.latest);
  const { dips, pages, policies } = combinedFiring(incident);
  const [answer = null] = firings
    .flatMap((each) => each.acknowledged ?? [])
    .sort((a, b) => a.at - b.at);
  const { description, summary } = textsOf(first);
  const beganAt = breachedAt ?? first.seenAt;
  const endedAt = end?.at ?? Infinity;
  const unknown = reader.unknown.filter(
    ({ fromAt, to, toAt }) => fromAt <= endedAt && (to === null || toAt >= first.seenAt),
  );
  const outages = reader.outages.filter(
    ({ from, to }) => Date.parse(from) <= endedAt && Date.parse(to) >= beganAt,
  );
  return {
    schema: 'tocsin.incident/1',
    id: addressOf(incident),
    isCarried,
    title: incidentTitle(incident, members),
    summary,
    description,
    severity: severityAmong(latest),
    teams: [...new Set(policies.flatMap((name) => (state && teamOfPaged(state, name)) ?? []))],
    policies,
    labels: Object.fromEntries(labelPairs(commonLabels(incident))),
    links: linksOf(first, fired),
    breachedAt: timeOrNull(breachedAt ?? 0),
    startedAt: timeText(first.startedAt),
    timedFrom: timeOrNull(first.timedFrom ?? 0),
    firstPagedAt: firstDeliveryOf(pages),
    acknowledged: answerJson(answer),
    ...endJson(end),
    endings: endingsOf(latest),
    knownUntil: timeText(end?.at ?? reader.endsAt),
    alertCount: latest.length,
    firingCount: firings.length + dips,
    alerts: alertsOf(members),
    firing: latest.flatMap((firing) => (firing.end === null ? firing.fingerprint : [])),
    people: peopleOf(pages, timeline),
    responders: requests.map((request) => responderOf(request, timeline)),
    notes: distinctNotes([...firings, ...responders])
      .slice(-NOTES_MAX)
      .map(noteJson),
    timeline: timeline.lines.worded(),
    graph: await graphOf(recording, incident, lastConfig),
    unknown: [
      ...unknown.map(unknownText),
      ...([...reader.filesRead].some(({ detail }) => detail === 'pages') ? [ONLY_PAGES] : []),
      ...(firings.some((each) => each.pages.length >= PAGES_MAX) ? [TOO_MANY_PAGES] : []),
    ],
    ...(outages.length > 0 && { outages }),
    fullReport: fullReportOf(beganAt, endedAt, reader.endsAt),
  };
}

const ONLY_PAGES =
  'to save space, the journal has kept the pages of this time, but no other messages and no failed attempts';
const TOO_MANY_PAGES = `the list of people counts only the first ${countedWithCommas(PAGES_MAX, 'page')} of a firing`;

interface Read {
  readonly reader: HistoryReader;
  /** The event that began the incident; undefined if the history lacks it. */
  fired?: EventOf<'firing'>;
  /** When the breach of that event began; undefined if the alert did not wait. */
  breachedAt?: number;
  /** The first known state of the incident's time. It has the configuration and the definitions. */
  state?: AlertingState | null;
  /** The configuration at the end of the incident, or the newest configuration while an alert fires. */
  lastConfig?: Config | undefined;
}

/** Passes the events of the incident's time to its timeline, and to the timelines of its requests for help. */
async function readEvents(
  recording: Recording,
  { end, first }: Incident,
  members: Members,
  timeline: IncidentTimeline,
  requests: readonly Request[],
  reading: Reading,
): Promise<Read> {
  const { clock } = recording;
  const ends = [end, ...requests.map(({ page }) => page.end)];
  const lastAt = Math.max(...ends.map((each) => each?.at ?? Infinity));
  const reader = new HistoryReader(recording, {
    ...reading,
    range: {
      from: clock.pointAt(first.seenAt - LEAD_MS),
      to: lastAt === Infinity ? null : clock.pointAt(lastAt + AFTERMATH_MS),
    },
    alertFilter: null,
    sections: TIMELINE_SECTIONS,
    tables: ['config', 'definitions', 'silences'],
    needsOnlyIncidents: true,
  });
  const read: Read = { reader };
  const changes: TimelineEvent[] = [];
  let state: AlertingState | null = null;
  const lone = new LonePageLines(members, {
    from: first.seenAt - LEAD_MS,
    to: first.seenAt + LEAD_MS,
  });
  await reader.read((event) => {
    lone.take(event);
    if (event.what === 'firing') timeline.rememberAlert(event);
    if (event.at < first.seenAt && isChange(event)) changes.push(event);
    if (event.at < first.seenAt) return;
    if (changes.length > 0) tellChanges(changes.splice(0), timeline.lines);
    state = reader.state ?? state;
    read.state ??= state;
    if (event.at <= (end?.at ?? Infinity)) read.lastConfig = state?.config?.command.config;
    const annex = reader.annexOf(event);
    timeline.take(event, annex, state);
    for (const request of requests) request.timeline.take(event, annex, state);
    if (event.what !== 'firing' || event.at !== first.seenAt) return;
    if (event.fingerprint !== first.fingerprints[0]) return;
    read.fired = event;
    if (annex?.breach?.lastedMs) read.breachedAt = event.at - annex.breach.lastedMs;
  });
  for (const page of reader.amendments?.lonePages ?? []) lone.take(page);
  lone.addTo(timeline.lines, reader.outages, read.state ?? null);
  return read;
}

function severityAmong(firings: readonly Firing[]): string {
  const words = new Set(firings.map(({ labels }) => labelValue(labels, 'severity')));
  const rank = (word: string): number => SEVERITY_RANKS[severityOf(word)];
  return [...words].filter(Boolean).sort((a, b) => rank(a) - rank(b))[0] ?? '';
}

function linksOf({ labels, source }: Firing, fired: Read['fired']): IncidentDocument['links'] {
  const texts = {
    ...helpTexts(alertTexts({ ...source, labels })),
    source: fired?.generatorUrl ?? '',
  };
  return (['runbook', 'dashboard', 'source'] as const).flatMap((kind) => {
    const url = webUrl(texts[kind]);
    return url === null ? [] : { kind, url: url.href };
  });
}

function endingsOf(firings: readonly Firing[]): IncidentDocument['endings'] {
  const ends = firings.flatMap(({ end }) => end ?? []);
  const byEnding = Map.groupBy(ends, ({ cause }) => endingOf(cause));
  return Object.fromEntries([...byEnding].map(([ending, same]) => [ending, same.length]));
}

function alertsOf({ all }: Members): IncidentDocument['alerts'] {
  const hasEnded = ({ latest }: Member): number => Number(latest.end !== null);
  const listed = all.toSorted((a, b) => hasEnded(a) - hasEnded(b)).slice(0, ALERTS_MAX);
  const names = new AlertNames(
    listed.map(({ latest }) => ({
      ...latest,
      headline: headlineOf(latest.labels, textsOf(latest)),
    })),
  );
  return listed.map(({ firings, first, latest: { end, fingerprint, labels } }) => ({
    fingerprint,
    labels: Object.fromEntries(labelPairs(labels)),
    title: names.one(fingerprint),
    startedAt: timeText(first.startedAt),
    ...endJson(end),
    firings,
  }));
}

/** The range has no end if the history does not reach far enough beyond the incident yet. */
function fullReportOf(beganAt: number, endedAt: number, knownUntil: number): string {
  const minute = (at: number): string => `${timeText(at).slice(0, 16)}:00Z`;
  const to = endedAt + REPORT_MARGIN_MS;
  return `tocsin report --from ${minute(beganAt - REPORT_MARGIN_MS)}${to > knownUntil ? '' : ` --to ${minute(to)}`} --out full-report.html`;
}
