/**
 * "This has happened before": how many incidents an alert had in 90 days, how long they lasted, who had the last
 * incident, and what was noted. If the alert's labels are new, it describes the alike alerts.
 */

import { isPageByHand } from '#base/lib/text/alert-names.ts';
import type { FoundIncidents } from '#service/api/incidents.ts';
import { equalTo } from '../../../components/matchers/equal-to.ts';
import { Problem } from '../../../components/notices.tsx';
import { PastNotes } from '../../../components/notifications/past-notes.tsx';
import { Time } from '../../../components/time/time.tsx';
import { resource, type QueryAt, type Resource } from '../../../core/api.ts';
import { counted } from '../../../core/counted.ts';
import { useData } from '../../../core/data.ts';
import { filtersText } from '../../../core/filters.ts';
import { pastPoint } from '../../../core/past.ts';
import { linkTo } from '../../../core/router.ts';
import { now, spanText } from '../../../core/time.ts';
import type { Row } from '../list/rows.ts';
import './before.css';

const DAYS = 90;
const DAY_MS = 86_400_000;
/** The last owner and the notes come from this many of the newest incidents. */
const INCIDENTS_MAX = 25;
const NOTES_SHOWN = 3;
/** The most words of a summary that an alike alert must share. */
const WORDS_MAX = 20;

type Terms = { readonly [Name in keyof QueryAt<'/history/incidents'>]?: string };

type Alert = Pick<Row['alert'], 'annotations' | 'fingerprint' | 'labels'>;

interface BeforeProps {
  readonly alert: Alert;
  /** On the page of an incident: when that incident began. The 90 days then end just before this time. */
  readonly startedAt?: string;
}

export function Before({ alert, startedAt }: BeforeProps) {
  const range = rangeBefore(startedAt);
  const days = startedAt === undefined ? `the last ${DAYS} days` : `the ${DAYS} days before`;
  const ownTerms = { fingerprint: alert.fingerprint, ended: 'true' };
  const own = useData(pathOf({ ...ownTerms, ...range }));
  const alikeTerms = own.value?.count === 0 ? alikeTermsOf(alert) : null;
  const alike = useData(alikeTerms && pathOf({ ...alikeTerms, ...range }));
  const { isOld, problem, refresh, value } = alikeTerms === null ? own : alike;
  if (problem !== null)
    return <Problem message={`Earlier incidents are not known: ${problem}`} onRetry={refresh} />;
  if (value === null || isOld) return null;
  const { count, incidents, medianMs, unknown } = value;
  const caveat = unknown.length > 0 && `A part of these ${DAYS} days is not recorded.`;
  if (count === 0) {
    return (
      <p class="before soft">
        {caveat
          ? `No earlier incident is known in ${days}. ${caveat}`
          : `This is new: no earlier incident has ended in ${days}.`}
      </p>
    );
  }
  const [newest] = incidents;
  const owned = incidents.find(({ lastOwner }) => lastOwner !== null);
  const noted = incidents.find(({ notes }) => notes.length > 0);
  const list = {
    ...(startedAt === undefined ? { range: `${DAYS}d` } : range),
    ...(alikeTerms ?? ownTerms),
  };
  return (
    <section class="before card">
      <h3>{alikeTerms ? 'Alike alerts have fired before' : 'This has happened before'}</h3>
      <p>
        {alikeTerms ? 'These labels are new. Alike alerts had' : 'This alert had'}{' '}
        {caveat && 'at least '}
        <strong>{counted(count, 'incident')}</strong> in {days}
        {count === 1 ? ', ' : ', most recently '}
        {newest !== undefined && (
          <a href={linkTo(['incidents', newest.address])} title="Open this incident">
            <Time at={newest.startedAt} />
          </a>
        )}
        .{' '}
        {medianMs !== null && (
          <>
            That {count > 1 && 'usually '}lasted <strong>{spanText(medianMs)}</strong>.{' '}
          </>
        )}
        {owned !== undefined && (
          <>
            <strong>
              <bdi>{owned.lastOwner}</bdi>
            </strong>{' '}
            had it last.{' '}
          </>
        )}
        {caveat && <span class="soft">{caveat}</span>}
      </p>
      {noted && <PastNotes notes={noted.notes.slice(-NOTES_SHOWN)} />}
      <a href={linkTo(['incidents'], list)}>Show {counted(count, 'earlier incident')}</a>
    </section>
  );
}

/** Returns the 90 days before a time, or else the last 90 days. */
function rangeBefore(time: string | undefined): Pick<Terms, 'from' | 'to'> {
  if (time === undefined && pastPoint === null) return { from: `-${DAYS}d` };
  // On a page that shows the past, the clock stands still, so the range does not change.
  const end = time === undefined ? now.peek() : Date.parse(time);
  const from = new Date(end - DAYS * DAY_MS).toISOString();
  return time === undefined ? { from } : { from, to: new Date(end - 1).toISOString() };
}

function pathOf(terms: Terms): Resource<FoundIncidents> {
  return resource('/history/incidents', {
    query: { ...terms, by: 'incident', limit: INCIDENTS_MAX },
  });
}

/** Returns the terms that find the alike alerts, or null if no alert can be like this alert. */
function alikeTermsOf({ annotations, labels }: Alert): Terms | null {
  const terms = { like: filtersText(equalTo(labels)), ended: 'true' };
  const name = labels['alertname'];
  // Pages by hand, and most alerts of an intake, share one name whatever their problem is. Their summary must agree too.
  if (name !== labels['intake'] && !isPageByHand(labels)) return terms;
  const words = annotations['summary']?.match(/\S+/g)?.slice(0, WORDS_MAX);
  return words === undefined ? null : { ...terms, text: words.join(' ') };
}
