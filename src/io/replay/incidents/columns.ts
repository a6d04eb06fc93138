/** The columns of a list of incidents, for a terminal and for CSV. */

import { secondsCell } from '#base/lib/text/csv.ts';
import { preciseSpanText, spanText, timeTextIn } from '#base/lib/time/time-text.ts';
import type { IncidentAnswer } from '#service/api/incidents.ts';

interface IncidentColumn {
  readonly title: string;
  readonly text: (incident: IncidentAnswer) => string;
}

export function incidentColumns(zone: string | null, isCsv: boolean): readonly IncidentColumn[] {
  const spanBetween = (from: string, to: string | null): string => {
    const ms = msBetween(from, to);
    return ms === null ? '' : (isCsv ? preciseSpanText : spanText)(ms);
  };
  return [
    { title: 'STARTED', text: ({ startedAt }) => timeTextIn(Date.parse(startedAt), zone) },
    { title: 'LASTED', text: ({ endedAt, startedAt }) => spanBetween(startedAt, endedAt) },
    { title: 'END', text: ({ ending }) => ending ?? 'still fires' },
    { title: 'ALERT', text: ({ title }) => title },
    { title: 'PAGED', text: (incident) => pagedText(incident, !isCsv && incident.isCarried) },
    { title: 'ANSWER', text: ({ answer }) => answer },
    {
      title: 'TO-ACK',
      text: ({ acknowledged, startedAt }) => spanBetween(startedAt, acknowledged?.at ?? null),
    },
    { title: 'LAST-OWNER', text: ({ lastOwner }) => lastOwner ?? '' },
    { title: 'FINGERPRINT', text: ({ fingerprint }) => fingerprint },
    { title: 'NOTE', text: ({ notes }) => notes.at(-1)?.text ?? '' },
    ...(isCsv ? SECONDS_COLUMNS : []),
  ];
}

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

function pagedText({ pages }: IncidentAnswer, mayLackPages: boolean): string {
  const delivered = pages.filter(({ result }) => result === 'delivered');
  const names = pages.map(({ person }) =>
    delivered.some((page) => page.person === person) ? person : `${person}?`,
  );
  return [...(mayLackPages ? ['…'] : []), ...new Set(names)].join(', ');
}
