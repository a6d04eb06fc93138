/** Reads the incidents, pages and flaps of both periods of a review in one pass, and gives them their latest names and teams. */

import { incidentOfRequest } from '#base/lib/text/responder-summary.ts';
import { labelValue } from '#commands/labels.ts';
import type { AlertingState } from '#state/state.ts';
import { answerOf, durationMsOf, endingOf, isTestPage, type Firing } from '../incidents/firing.ts';
import type { Incident } from '../incidents/incident.ts';
import { readFirings } from '../incidents/read-firings.ts';
import type { SentPage } from '../incidents/sent-pages.ts';
import { Noise } from '../noise.ts';
import type { Question } from '../reader/question.ts';
import type { HistoryReader } from '../reader/reader.ts';
import type { Recording } from '../recording/recording.ts';
import { PastOwners } from '../shifts/past-owners.ts';
import type { Served } from '../shifts/served-shifts.ts';
import type { CountedFiring, Span } from './counted.ts';
import type { Facts, Scope } from './figures.ts';
import { INTERRUPTION_MS } from './interruptions.ts';

/** `latest` is the state at the end of the history; null if it is unknown. */
export async function readFacts(
  recording: Recording,
  reading: Pick<Question, 'isQuick' | 'journal' | 'onProgress'>,
  { current, hoursZone, previous }: Scope,
  { names, schedules }: Served,
  latest: AlertingState | null,
): Promise<{
  readonly facts: Omit<Facts, 'outages' | 'teams' | 'unknown'>;
  readonly reader: HistoryReader;
}> {
  const owners = new PastOwners(latest, names);
  const noise = new Noise(['check'], null);
  const firings: CountedFiring[] = [];
  const sent: SentPage[] = [];
  /** A page itself names only its first alerts, so its firings supply the other names. */
  const alertnames = new Map<SentPage, Set<string>>();
  const countFor = ({ labels }: Firing, pages: readonly SentPage[]): void => {
    for (const page of pages)
      alertnames.getOrInsert(page, new Set()).add(labelValue(labels, 'alertname'));
  };
  const reader = await readFirings(recording, {
    ...reading,
    // The first pages of a period may belong to an interruption that began just before it.
    range: {
      from: recording.clock.pointAt(previous.from - INTERRUPTION_MS),
      to: recording.clock.pointAt(current.to - 1),
    },
    tables: owners.hasTeams ? ['config', 'definitions'] : ['config'],
    alertFilter: null,
    // A thin file has no state of alerts. That state only supplies carried firings, which a review does not count.
    needsOnlyIncidents: true,
    onStart: ({ state }, { at, index }) => owners.take(state, { at, index: index - 1 }),
    onEntry(entry) {
      if (entry.after !== null) owners.take(entry.after.state, entry);
    },
    onEvent(event, from) {
      if (event.at >= current.from && (event.what === 'firing' || event.what === 'resolved'))
        noise.take(event, from);
    },
    onPage(page) {
      // A page by hand has a group of its own, so a test page lists no other alert.
      if (!page.alerts.some(({ labels, summary }) => isTestPage(labels, summary))) sent.push(page);
    },
    onFiring(firing) {
      if (incidentOfRequest(firing.labels) === null) countFor(firing, firing.pages);
    },
    onIncident(incident) {
      // A page to a responder counts for the alert that began the incident.
      for (const { pages } of incident.responders) countFor(incident.first, pages);
      if (!incident.firings.some(({ isUrgent }) => isUrgent)) return;
      const span = spanOf(incident);
      for (const firing of incident.firings) firings.push(countedOf(firing, owners, span));
    },
  });
  const pages = sent.map((page) => ({
    person: names.person(page.person, owners.indexAt(page.at)),
    nameThen: page.person,
    at: page.at,
    zone: hoursZone ?? page.zone,
    isDelivered: page.result === 'delivered',
    alertnames: [
      ...page.alerts.flatMap(({ labels }) =>
        incidentOfRequest(labels) === null ? labelValue(labels, 'alertname') : [],
      ),
      ...(alertnames.get(page) ?? []),
    ],
    teams: owners.teamsOfPolicies(page.policies, page.at),
  }));
  const shifts = schedules.flatMap(({ name: schedule, shifts: served }) =>
    served.flatMap(({ endsAt, people, startsAt }) =>
      owners
        .teamsOfSchedule(schedule, { from: startsAt, to: endsAt })
        .flatMap((part) => people.map((person) => ({ ...part, person, schedule }))),
    ),
  );
  return { facts: { firings, pages, shifts, noise: noise.rows }, reader };
}

function spanOf({ end, first: { startedAt } }: Incident): Span {
  const durationMs = durationMsOf({ end, startedAt });
  const ending = end && endingOf(end.cause);
  return {
    firedAt: startedAt,
    // An expiry is no recovery, so an incident with an expired alert is not resolved.
    resolvedAt: durationMs === null || ending === 'expired' ? null : startedAt + durationMs,
    hasRecovered: ending === 'resolved',
    hasExpired: ending === 'expired',
  };
}

function countedOf(firing: Firing, owners: PastOwners, incident: Span): CountedFiring {
  const { acknowledged, labels, policies, reassignments, startedAt } = firing;
  const added = reassignments.filter(({ isNewPolicy }) => isNewPolicy).map(({ policy }) => policy);
  const firstPolicies = policies.filter((name) => !added.includes(name));
  return {
    alertnames: [labelValue(labels, 'alertname')],
    timedFrom: Math.min(firing.timedFrom ?? startedAt, acknowledged?.at ?? Infinity),
    isUrgent: firing.isUrgent,
    dips: firing.dips,
    answer: answerOf(firing),
    hasAnyAnswer: answerOf(firing) !== 'unanswered',
    acknowledgedAt: acknowledged?.at ?? null,
    acknowledgedBy: acknowledged?.by ?? null,
    incident,
    policies: policies.map((name) => ({
      name,
      team: owners.teamsOfPolicies([name], startedAt)[0],
    })),
    teams: owners.teamsOfPolicies(policies, startedAt),
    firstTeams: owners.teamsOfPolicies(firstPolicies, startedAt),
    reassignments: reassignments.map(({ acknowledgedAt, at, policy }) => ({
      at,
      team: owners.teamsOfPolicies([policy], startedAt)[0],
      acknowledgedAt,
    })),
  };
}
