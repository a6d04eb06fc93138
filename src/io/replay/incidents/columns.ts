/** The columns of a list of incidents or firings, for a terminal and for CSV. */

import { secondsCell } from '#base/lib/text/csv.ts';
import { preciseSpanText, spanText, timeTextIn } from '#base/lib/time/time-text.ts';
import type { CountedUnit, ListedIncident } from '#service/api/incidents.ts';
import { shownMsBetween } from '#service/api/shown-span.ts';

interface IncidentColumn {
  readonly title: string;
  readonly text: (row: ListedIncident) => string;
}

export function incidentColumns(
  by: CountedUnit,
  zone: string | null,
  isCsv: boolean,
): readonly IncidentColumn[] {
  const spanBetween = (from: string, to: string | null): string => {
    if (by === 'incident' && !isCsv && to !== null) return spanText(shownMsBetween(from, to));
    const ms = msBetween(from, to);
    return ms === null ? '' : (isCsv ? preciseSpanText : spanText)(ms);
  };
  return [
    { title: 'STARTED', text: ({ startedAt }) => timeTextIn(Date.parse(startedAt), zone) },
    { title: 'LASTED', text: ({ endedAt, startedAt }) => spanBetween(startedAt, endedAt) },
    { title: 'END', text: ({ ending }) => ending ?? 'still fires' },
    { title: by === 'firing' ? 'ALERT' : 'INCIDENT', text: ({ title }) => title },
    { title: 'PAGED', text: (incident) => pagedText(incident, !isCsv && incident.isCarried) },
    { title: 'ANSWER', text: ({ answer }) => answer },
    {
      title: 'TO-ACK',
      text: ({ acknowledged, startedAt }) => spanBetween(startedAt, acknowledged?.at ?? null),
    },
    { title: 'LAST-OWNER', text: ({ lastOwner }) => lastOwner ?? '' },
    ...OWN_COLUMNS[by],
    { title: 'NOTE', text: ({ notes }) => notes.at(-1)?.text ?? '' },
    ...(isCsv ? [...SECONDS_COLUMNS, ...LAST_CSV_COLUMNS[by]] : []),
  ];
}

const OWN_COLUMNS: Readonly<Record<CountedUnit, readonly IncidentColumn[]>> = {
  firing: [{ title: 'FINGERPRINT', text: ({ fingerprint }) => fingerprint }],
  incident: [
    { title: 'POLICY', text: ({ policies }) => policies.join(', ') },
    { title: 'FIRINGS', text: ({ firingCount }) => String(firingCount) },
    // `tocsin report` takes the address also where the id is not known.
    { title: 'ID', text: ({ address = '' }) => address },
  ],
};

const LAST_CSV_COLUMNS: Readonly<Record<CountedUnit, readonly IncidentColumn[]>> = {
  firing: [{ title: 'INCIDENT-ID', text: ({ incidentId }) => incidentId ?? '' }],
  incident: [
    { title: 'ALERTS', text: ({ alertCount }) => String(alertCount) },
    { title: 'BEGAN-EARLIER', text: ({ isCarried }) => String(isCarried) },
  ],
};

/** The further columns of CSV, which give the durations as numbers. */
const SECONDS_COLUMNS: readonly IncidentColumn[] = [
  {
    title: 'LASTED-SECONDS',
    text: ({ endedAt, startedAt }) => secondsCell(msBetween(startedAt, endedAt)),
  },
  {
    title: 'TO-ACK-SECONDS',
    text: ({ acknowledged, startedAt }) =>
      secondsCell(msBetween(startedAt, acknowledged?.at ?? null)),
  },
];

function msBetween(from: string, to: string | null): number | null {
  return to === null ? null : Math.max(0, Date.parse(to) - Date.parse(from));
}

function pagedText({ pages }: ListedIncident, mayLackPages: boolean): string {
  const delivered = pages.filter(({ result }) => result === 'delivered');
  const names = pages.map(({ person }) =>
    delivered.some((page) => page.person === person) ? person : `${person}?`,
  );
  return [...(mayLackPages ? ['…'] : []), ...new Set(names)].join(', ');
}
