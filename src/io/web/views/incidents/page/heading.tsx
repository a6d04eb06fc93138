/** The parts of an incident's page that say what is wrong: its title and facts, and its summary and links. */

import type { IncidentDocument } from '#service/api/incident.ts';
import { Icon } from '../../../components/icon.tsx';
import { Mark, SEVERITY_ICONS } from '../../../components/mark.tsx';
import { titleOf } from '../../../components/notifications/alert-title.ts';
import { Time } from '../../../components/time/time.tsx';
import { safeUrl } from '../../../core/address.ts';
import { counted } from '../../../core/counted.ts';
import { now, spanText } from '../../../core/time.ts';
import { toneOfSeverity } from '../../../core/tones.ts';
import { splitAnnotations } from '../../alerts/detail/annotations.tsx';
import type { Row } from '../../alerts/list/rows.ts';
import { teamLink } from '../../definitions/kinds.ts';

/** The part of the document that a single firing alert can supply too. */
type Subject = Pick<
  IncidentDocument,
  | 'title'
  | 'severity'
  | 'teams'
  | 'startedAt'
  | 'endedAt'
  | 'summary'
  | 'description'
  | 'links'
  | 'alertCount'
  | 'firingCount'
>;

/** Describes a firing alert, as one of `count` alerts. It stands for the incident while the history has not answered. */
export function subjectOfAlert({ alert, severity }: Row, count: number): Subject {
  const others = count > 1 ? ` and ${counted(count - 1, 'other alert')}` : '';
  const {
    links,
    texts: [summary = '', description = ''],
  } = splitAnnotations(alert);
  return {
    title: titleOf(alert.labels, alert.annotations) + others,
    severity,
    teams: alert.teams ?? [],
    startedAt: alert.startsAt,
    endedAt: null,
    summary,
    description,
    links: links.map(([title, url]) => ({
      kind: title === 'Runbook' ? 'runbook' : title === 'Dashboard' ? 'dashboard' : 'source',
      url,
    })),
    alertCount: count,
    firingCount: count,
  };
}

export function Heading(props: Subject & { readonly isFiring: boolean }) {
  const { alertCount, endedAt, firingCount, isFiring, severity, startedAt, teams, title } = props;
  const tone = toneOfSeverity(severity);
  const start = Date.parse(startedAt);
  return (
    <div class="titled">
      <h1 title={title}>
        <bdi>{title}</bdi>
      </h1>
      <p class="soft">
        {severity !== '' && (
          <Mark tone={tone} icon={SEVERITY_ICONS[tone]}>
            {severity}
          </Mark>
        )}
        {teams.map((team) => (
          <a key={team} href={teamLink(team)}>
            <bdi>{team}</bdi>
          </a>
        ))}
        {isFiring && <strong>firing for {spanText(Math.max(0, now.value - start))}</strong>}
        <span>
          {isFiring && 'since '}
          <Time at={start} as="minute" {...(isFiring && { day: now.value })} />
          {!isFiring && endedAt !== null && (
            <>
              {' to '}
              <Time at={endedAt} as="minute" day={start} />
            </>
          )}
        </span>
        {firingCount > alertCount && <span>fired {counted(firingCount, 'time')}</span>}
      </p>
    </div>
  );
}

const LINK_TITLES = { runbook: 'Runbook', dashboard: 'Dashboard', source: 'Source' } as const;

/** While an alert fires, `row` is such an alert. Its present texts replace the texts with which the incident began. */
export function About({ row, ...subject }: Subject & { readonly row: Row | undefined }) {
  const { alertCount, links, title } = subject;
  const live = row?.alert.annotations;
  const summary = live ? (live['summary'] ?? live['message'] ?? '') : subject.summary;
  const description = live ? (live['description'] ?? '') : subject.description;
  const urls = links.flatMap(({ kind, url }) => {
    const href = safeUrl(url);
    return href === null ? [] : { href, kind };
  });
  return (
    <>
      {!title.includes(summary) && (
        <p class="gist" dir="auto" title={summary}>
          {alertCount > 1 && <span class="soft">{row ? 'One firing alert' : 'First alert'}: </span>}
          {summary}
        </p>
      )}
      {description !== '' && description !== summary && (
        <p class="written soft" dir="auto">
          {description}
        </p>
      )}
      {urls.length > 0 && (
        <p class="outlinks">
          {urls.map(({ href, kind }) => (
            <a key={href} href={href} target="_blank" rel="noreferrer">
              <Icon name="link" />
              {LINK_TITLES[kind]}
            </a>
          ))}
        </p>
      )}
    </>
  );
}
