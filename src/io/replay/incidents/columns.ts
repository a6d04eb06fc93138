/** The columns of a list of incidents, for a terminal and for CSV. */

import { secondsCell } from '#base/lib/text/csv.ts';
import { preciseSpanText, spanText, timeTextIn } from '#base/lib/time/time-text.ts';
import type { IncidentRow } from '#service/api/incidents.ts';
import { shownMsBetween } from '#service/api/shown-span.ts';

interface IncidentColumn {
  readonly title: string;
  readonly text: (row: IncidentRow) => string;
}

export function incidentColumns(zone: string | null, isCsv: boolean): readonly IncidentColumn[] {
  const spanBetween = (from: string | null, to: string | null): string => {
    if (from === null || to === null) return '';
    return isCsv ? preciseSpanText(msBetween(from, to) ?? 0) : spanText(shownMsBetween(from, to));
  };
  return [
    { title: 'STARTED', text: ({ startedAt }) => timeTextIn(Date.parse(startedAt), zone) },
    { title: 'LASTED', text: ({ endedAt, startedAt }) => spanBetween(startedAt, endedAt) },
    { title: 'END', text: ({ ending }) => ending ?? 'still fires' },
    { title: 'INCIDENT', text: ({ title }) => title },
    { title: 'PAGED', text: (incident) => pagedText(incident, !isCsv && incident.isCarried) },
    { title: 'ANSWER', text: ({ answer }) => answer },
    {
      title: 'TO-ACK',
      text: ({ acknowledged, timedFrom }) => spanBetween(timedFrom, acknowledged?.at ?? null),
    },
    { title: 'LAST-OWNER', text: ({ lastOwner }) => lastOwner ?? '' },
    { title: 'POLICY', text: ({ policies }) => policies.join(', ') },
    { title: 'FIRINGS', text: ({ firingCount }) => String(firingCount) },
    // `tocsin report` takes the address also where the id is not known.
    { title: 'ID', text: ({ address }) => address },
    { title: 'NOTE', text: ({ notes }) => notes.at(-1)?.text ?? '' },
    ...(isCsv ? CSV_COLUMNS : []),
  ];
}

/** The columns that only CSV has. */
const CSV_COLUMNS: readonly IncidentColumn[] = [
  {
    title: 'LASTED-SECONDS',
    text: ({ endedAt, startedAt }) => secondsCell(msBetween(startedAt, endedAt)),
  },
  {
    title: 'TO-ACK-SECONDS',
    text: ({ acknowledged, timedFrom }) =>
      secondsCell(msBetween(timedFrom, acknowledged?.at ?? null)),
  },
  { title: 'ALERTS', text: ({ alertCount }) => String(alertCount) },
  { title: 'BEGAN-EARLIER', text: ({ isCarried }) => String(isCarried) },
];

function msBetween(from: string | null, to: string | null): number | null {
  return from === null || to === null ? null : Math.max(0, Date.parse(to) - Date.parse(from));
}

function pagedText({ pages }: IncidentRow, mayLackPages: boolean): string {
  const delivered = pages.filter(({ result }) => result === 'delivered');
  const names = pages.map(({ person }) =>
    delivered.some((page) => page.person === person) ? person : `${person}?`,
  );
  return [...(mayLackPages ? ['…'] : []), ...new Set(names)].join(', ');
}
