/** The second line of an incident's page. It says who is paged and who has the alerts, the worst part first. */

import type { ComponentChildren } from 'preact';
import { isPageByHand } from '#base/lib/text/alert-names.ts';
import { listText, oneLine } from '#base/lib/text/message-words.ts';
import type { IncidentDocument } from '#service/api/incident.ts';
import { answerDelayText } from '#service/api/shown-span.ts';
import { knownAuthor } from '../../../components/account/author.tsx';
import { Icon, type IconName } from '../../../components/icon.tsx';
import type { Tone } from '../../../components/mark.tsx';
import { afterText, endingText } from '../../../components/notifications/ending-text.ts';
import { Time } from '../../../components/time/time.tsx';
import { counted } from '../../../core/counted.ts';
import { namesText } from '../../../core/names.ts';
import { spanText } from '../../../core/time.ts';
import { AckTerms } from '../../alerts/actions/acks.tsx';
import { withUserFirst } from '../../alerts/list/needs.ts';
import { troublesOf } from '../../alerts/list/progress.tsx';
import { isMuted, type Row } from '../../alerts/list/rows.ts';
import { askedIn, type LiveState } from './live-state.ts';

/** A sentence names at most this many people, and counts the others. */
const NAMES_MAX = 3;

export function Status({
  incident,
  live,
}: {
  readonly incident: IncidentDocument | null;
  readonly live: LiveState;
}) {
  const { details, isLoading, responders, rows } = live;
  const withStanding = (kind: Row['standing']): readonly Row[] =>
    rows.filter(({ standing }) => standing === kind);
  const open = withStanding('open');
  const held = withStanding('held');
  const owned = withStanding('acknowledged');
  const waiting = responders.filter(({ standing }) => standing === 'open');
  const troubles = troublesOf({
    rows,
    details: [...rows, ...responders].flatMap(({ alert }) => details.get(alert.fingerprint) ?? []),
  });
  const share = (some: readonly unknown[]): string =>
    rows.length === 1 ? 'it' : counted(some.length, 'alert');
  const asked = (some: readonly Row[]): string =>
    peopleText(some.flatMap((row) => askedIn(row, details)));
  const failed = incident?.people.filter(({ failedAt }) => failedAt !== null) ?? [];
  const hasEnded = rows.length === 0 && incident !== null && incident.ending !== null;
  return (
    <div class="standing">
      {open.length > 0 && <Unanswered rows={open} live={live} />}
      {troubles.map(({ brief, full }) => (
        <p key={brief}>{full}</p>
      ))}
      {waiting.length > 0 && (
        <Line tone="warn" icon="up">
          No answer yet from <bdi>{asked(waiting)}</bdi>, asked to help{' '}
          <Time at={waiting[0]?.since ?? null} />.
        </Line>
      )}
      {held.length > 0 && (
        <Line tone="warn" icon="pause">
          Nobody has looked at {share(held)}. Paging is on hold, because{' '}
          <bdi>{peopleText(held.flatMap(({ ack }) => ack?.author ?? []))}</bdi> acknowledged a
          similar alert.
        </Line>
      )}
      {owned.length > 0 && (
        <Owners rows={owned} total={incident && Math.max(incident.alertCount, rows.length)} />
      )}
      <Muted rows={rows} />
      {incident !== null && !isLoading && <StillFiring incident={incident} rows={rows} />}
      {hasEnded && responders.length > 0 && (
        <Line tone="warn" icon="person">
          The request for help to <bdi>{asked(responders)}</bdi> is still open, although the
          incident has ended. End the request under People.
        </Line>
      )}
      {failed.slice(0, NAMES_MAX).map((each) => (
        <Unreached key={each.person} {...each} />
      ))}
      {hasEnded && <Ended {...incident} />}
      {rows.length === 0 && !hasEnded && live.problem === null && (
        <p class="soft">{isLoading ? 'Loading…' : 'No alert of this incident fires now.'}</p>
      )}
    </div>
  );
}

interface LineProps {
  readonly tone: Tone;
  readonly icon: IconName;
  readonly children: ComponentChildren;
}

function Line({ children, icon, tone }: LineProps) {
  return (
    <p class={`part tone-${tone}`}>
      <Icon name={icon} />
      <span>{children}</span>
    </p>
  );
}

function peopleText(names: readonly string[]): string {
  return namesText(withUserFirst(names, knownAuthor()), NAMES_MAX);
}

/** Counts the muted alerts. The lines just above have counted the acknowledged and held alerts, so these are "also" muted, and come first. */
function Muted({ rows }: { readonly rows: readonly Row[] }): ComponentChildren {
  const muted = rows.filter(isMuted);
  const wordsOf = ({ standing, state }: Row): string =>
    standing === state ? state : `also ${state}`;
  return [...new Set(muted.map(wordsOf))].sort().map((words) => {
    const { length } = muted.filter((row) => wordsOf(row) === words);
    const some = words.startsWith('also')
      ? counted(length, 'of these alerts is', 'of these alerts are')
      : counted(length, 'alert is', 'alerts are');
    return (
      <Line key={words} tone="calm" icon="silences">
        {rows.length === 1 ? 'It is' : some} {words}.
      </Line>
    );
  });
}

/** Says who is paged for the alerts that nobody has acknowledged, and who is next. */
function Unanswered({ live, rows }: { readonly live: LiveState; readonly rows: readonly Row[] }) {
  const escalations = rows.flatMap(
    ({ alert }) => live.details.get(alert.fingerprint)?.escalation ?? [],
  );
  const paging = escalations.flatMap((each) => each.paging ?? []);
  const quiet = escalations.flatMap((each) => each.notifying ?? []);
  const what = live.rows.length === 1 ? 'it' : counted(rows.length, 'alert');
  if (paging.length === 0) {
    return (
      <Line tone={rows.some(({ tone }) => tone === 'bad') ? 'bad' : 'warn'} icon="firing">
        Nobody has acknowledged {what}.{' '}
        {quiet.length > 0 && <bdi>Quiet messages go to {peopleText(quiet)}.</bdi>}
      </Line>
    );
  }
  const { next, nextAt } = escalations
    .filter((each) => each.paging?.length)
    .reduce((a, b) => (b.nextAt < a.nextAt ? b : a));
  const isRepeat = next.every((name) => paging.includes(name));
  return (
    <Line tone="bad" icon="firing">
      Paging <bdi>{peopleText(paging)}</bdi>
      {live.rows.length > 1 && ` for ${what}`}
      {next.length > 0 && (
        <>
          , <bdi>{isRepeat ? 'again' : `then ${peopleText(next)}`}</bdi> <Time at={nextAt} />
        </>
      )}
      .
    </Line>
  );
}

/** If only some alerts of the incident still fire, names these alerts by the labels that tell them apart. */
function StillFiring({
  incident,
  rows,
}: {
  readonly incident: IncidentDocument;
  readonly rows: readonly Row[];
}) {
  const { alertCount, labels: shared } = incident;
  if (rows.length === 0 || rows.length >= alertCount) return null;
  const names = rows.slice(0, NAMES_MAX).map(({ alert, name }) => {
    const own = Object.entries(alert.labels).filter(([label]) => !(label in shared));
    return oneLine(own.map(([, value]) => value).join(' ') || name);
  });
  return (
    <Line tone="warn" icon="firing">
      {rows.length.toLocaleString('en')} of {counted(alertCount, 'alert')} still{' '}
      {rows.length === 1 ? 'fires' : 'fire'}: <bdi>{listText(names.sort(), rows.length)}</bdi>.
    </Line>
  );
}

/** `total` is the number of the incident's alerts, including the ended alerts. It is null while it is unknown. */
function Owners({ rows, total }: { readonly rows: readonly Row[]; readonly total: number | null }) {
  const acks = rows.flatMap(({ ack }) => ack ?? []);
  const names = peopleText(acks.map(({ author }) => author)).replace(/^you\b/, 'You');
  const isOne = acks.every(({ author }) => author === acks[0]?.author) && names !== 'You';
  const count = `${rows.length === total ? 'all ' : ''}${counted(rows.length, 'alert')}`;
  const [expiresAt] = acks.flatMap((ack) => ack.expiresAt ?? []).toSorted();
  return (
    <Line tone="info" icon="person">
      <bdi>{names}</bdi> {isOne ? 'has' : 'have'} {total === 1 ? 'it' : count}.
      {expiresAt !== undefined && (
        <>
          {' '}
          The acknowledgement <AckTerms comment="" expiresAt={expiresAt} />.
        </>
      )}
    </Line>
  );
}

/** Says that failed attempts have prevented or delayed a person's first page. */
function Unreached({ failedAt, pagedAt, person }: IncidentDocument['people'][number]) {
  if (failedAt === null) return null;
  const later = pagedAt && ` at first. A page got through ${afterText(failedAt, pagedAt)}`;
  return (
    <Line tone={pagedAt === null ? 'bad' : 'warn'} icon="warning">
      <bdi>{person}</bdi> could not be reached{later}.
    </Line>
  );
}

function Ended(incident: IncidentDocument) {
  const { acknowledged, alertCount, endedAt, ending, endings, people, startedAt } = incident;
  // A replaced alert goes on in its successor, which has its own ending.
  const unrecovered = alertCount - (endings['resolved'] ?? 0) - (endings['replaced'] ?? 0);
  const wasMissed = acknowledged === null && people.some((each) => each.failedAt && !each.pagedAt);
  const isGood = ending === 'resolved' && !wasMissed;
  return (
    <Line tone={isGood ? 'good' : 'calm'} icon={isGood ? 'check' : 'question'}>
      {endedAt === null
        ? 'The end of this incident is not known.'
        : endingText(ending, startedAt, endedAt)}{' '}
      {alertCount > 1 &&
        unrecovered > 0 &&
        `${counted(unrecovered, 'alert')} ended without a recovery. `}
      {ending === 'expired' &&
        !isPageByHand(incident.labels) &&
        'A source stopped reporting, so the problem may have remained. '}
      {acknowledged === null ? (
        people.length > 0 && 'Nobody acknowledged.'
      ) : (
        <>
          <bdi>{acknowledged.by}</bdi> acknowledged{' '}
          {answerDelayText(incident, acknowledged.at, spanText)}.
        </>
      )}
    </Line>
  );
}
