/** Loads the present state of an incident's alerts. It comes from the node's state, so it never waits for the history. */

import { useMemo, useRef } from 'preact/hooks';
import type { IncidentAddress } from '#base/lib/text/incident-id.ts';
import { ownerKey } from '#base/lib/text/listed-alerts.ts';
import type { EscalationAnswer } from '#service/api/acks.ts';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import type { IncidentDocument } from '#service/api/incident.ts';
import { knownAuthor } from '../../../components/account/author.tsx';
import { equalTo } from '../../../components/matchers/equal-to.ts';
import { resource } from '../../../core/api.ts';
import { useData, usePolling } from '../../../core/data.ts';
import { filterText } from '../../../core/filters.ts';
import { now } from '../../../core/time.ts';
import { FOR_ROWS, patchFor } from '../../alerts/list/data.ts';
import { ASKED_MAX, useDetails, type DetailsByAlert } from '../../alerts/list/details.ts';
import { isSameName } from '../../alerts/list/needs.ts';
import { rowOf, type Row } from '../../alerts/list/rows.ts';

/** An alert that fires again within this time rejoins its incident. */
export const RETURN_MS = 30 * 60_000;

/** A longer matcher is left out of a request, because a URL has a limit. The answer then has some more alerts. */
const MATCHER_MAX = 200;

export interface LiveState {
  /** The alerts of the incident that fire now. */
  readonly rows: readonly Row[];
  /** The open pages by hand that have added a responder. */
  readonly responders: readonly Row[];
  /** In a storm, only a sample of the alerts has details. */
  readonly details: DetailsByAlert;
  /** Whether `rows` may still lack alerts, because a request is under way. */
  readonly isLoading: boolean;
  readonly problem: string | null;
}

/** Without the document, the alerts that are paged together with the alert of the link stand for the incident. */
export function useLiveState(incident: IncidentDocument | null, link: IncidentAddress): LiveState {
  const { group, isKnown } = useGroup(incident === null ? link.fingerprint : null);
  const members = useMemo(() => {
    if (incident !== null) return candidatesOf(incident, link);
    // Until the group is known, Acknowledge would take only one alert of a storm.
    return isKnown ? (group?.alerts ?? [link.fingerprint]) : [];
  }, [incident, group, isKnown]);
  // A storm has too many fingerprints for a URL. The labels that its alerts share select them, and maybe others too.
  const isStorm = members.length > ASKED_MAX;
  const filter = isStorm
    ? equalTo(incident?.labels ?? group?.groupLabels ?? {})
        .map(filterText)
        .filter(({ length }) => length <= MATCHER_MAX)
    : [];
  const alerts = useData(
    isStorm ? resource('/api/v2/alerts', { query: { ...FOR_ROWS, filter } }) : pathOf(members),
    TOPICS,
    (_, changed) => (isStorm ? patchFor(changed, filter) : null),
  );
  // A new value changes the summary of an alert, but causes no event.
  usePolling(alerts.refresh, !isStorm);
  const asked =
    incident?.responders.flatMap((each) => (each.endedAt === null ? each.fingerprint : [])) ?? [];
  const pages = useData(pathOf(asked.slice(-ASKED_MAX)), TOPICS);
  const isNeeded = members.length + asked.length > 0;
  const rows = useMemo(() => rowsAmong(alerts.value, members), [alerts.value, members]);
  const responders = useMemo(() => rowsAmong(pages.value, asked), [pages.value, incident]);
  const details = useDetails(
    useMemo(
      () => [
        ...responders.map((row) => [row]),
        ...(isStorm ? byOwner(rows) : rows.map((row) => [row])),
      ],
      [rows, responders],
    ),
  );
  return {
    rows,
    responders,
    details,
    isLoading: !isKnown || (members.length > 0 && alerts.isOld),
    problem: isNeeded ? (alerts.problem ?? pages.problem) : null,
  };
}

function rowsAmong(
  alerts: readonly AlertAnswer[] | null,
  fingerprints: readonly string[],
): readonly Row[] {
  const wanted = new Set(fingerprints);
  return (alerts ?? []).filter((alert) => wanted.has(alert.fingerprint)).map(rowOf);
}

/** Finds the escalation that has an alert. `isKnown` is false until the node has answered, or the request has failed. */
function useGroup(fingerprint: string | null): {
  group?: EscalationAnswer | undefined;
  isKnown: boolean;
} {
  const path = fingerprint && resource('/escalations', { query: { alerts: true, fingerprint } });
  const { error, value } = useData(path || null, ['escalations', 'alerts']);
  // An acknowledgement ends the escalation, but its alerts must stay on the page.
  const last = useRef<EscalationAnswer | undefined>(undefined);
  const own = value?.filter(({ alerts }) => alerts?.includes(fingerprint ?? '')) ?? [];
  last.current = own.find(({ urgency }) => urgency !== 'low') ?? own[0] ?? last.current;
  return { group: last.current, isKnown: !path || value !== null || error !== undefined };
}

/** Returns the names of the people whom a responder's page asks for help. */
export function askedIn({ alert }: Row, details: DetailsByAlert): readonly string[] {
  const { notifying = [], paging = [] } = details.get(alert.fingerprint)?.escalation ?? {};
  const names = [...paging, ...notifying];
  return names.length > 0 ? names : [alert.labels['to'] ?? ''];
}

/** Only a person who was asked may answer a responder's page. Otherwise the request would look answered, and stop paging. */
export function isUserAsked(row: Row, details: DetailsByAlert): boolean {
  return askedIn(row, details).some((name) => isSameName(name, knownAuthor()));
}

const TOPICS = ['alerts', 'silences', 'config'] as const;

function pathOf(fingerprint: readonly string[]) {
  if (fingerprint.length === 0) return null;
  return resource('/alerts', { query: { fingerprint: fingerprint.toSorted(), ...FOR_ROWS } });
}

/** Returns the alerts that belong to the incident if they fire now: its firing alerts, and the alerts that can still return. */
function candidatesOf(incident: IncidentDocument, link: IncidentAddress): readonly string[] {
  const at = now.peek();
  const members = incident.alerts
    .filter(({ endedAt, ending }) => ending === null || at - Date.parse(endedAt ?? '') < RETURN_MS)
    .map(({ fingerprint }) => fingerprint);
  // A new link may open the alert's previous incident, until the history has recorded the present firing.
  const isNew =
    at - link.at < RETURN_MS &&
    incident.responders.every(({ fingerprint }) => fingerprint !== link.fingerprint);
  return [...new Set([...incident.firing, ...members, ...(isNew ? [link.fingerprint] : [])])];
}

/** Groups the rows by their policies. Each group gets its own sample of details, so a reassigned alert is not missed. */
function byOwner(rows: readonly Row[]): readonly (readonly Row[])[] {
  const groups = new Map<string, Row[]>();
  for (const row of rows) {
    const key = ownerKey(row.alert);
    if (groups.get(key)?.push(row) === undefined) groups.set(key, [row]);
  }
  return [...groups.values()];
}
