/** The content of the Status cell of an alert or a group: who has it or is paged for it, and what keeps it from reaching people. */

import { unreachedSentence } from '#base/lib/text/failure-text.ts';
import type { AlertDetails } from '#service/api/alert-details.ts';
import { knownAuthor } from '../../../components/account/author.tsx';
import { Button } from '../../../components/button.tsx';
import { Fires } from '../../../components/checks/fires.tsx';
import { Icon } from '../../../components/icon.tsx';
import { Mark } from '../../../components/mark.tsx';
import { escalate } from '../../../components/notifications/escalate.ts';
import { narrowed, type Scope } from '../../../components/notifications/selection.ts';
import { Time } from '../../../components/time/time.tsx';
import { counted } from '../../../core/counted.ts';
import { hourText } from '../../../core/days.ts';
import { channelName, receiverText } from '../../../core/integrations.ts';
import { namesText } from '../../../core/names.ts';
import { momentText, now } from '../../../core/time.ts';
import { acksOf, AckTerms, targetOf } from '../actions/acks.tsx';
import './progress.css';
import { isSameName, withUserFirst } from './needs.ts';
import { isMuted, standingCounts, type Ack, type Row } from './rows.ts';

/** A row has room for this many names. */
const NAMES_MAX = 2;

interface ProgressProps {
  readonly rows: readonly Row[];
  /** The details that are loaded for these rows. */
  readonly details: readonly AlertDetails[];
}

interface OwnersProps extends Pick<ProgressProps, 'rows'> {
  /** Names the group that `rows` stand for, if they do. */
  readonly findScope: () => Scope | undefined;
}

/** The cell has room for two lines. The first line says who acts, and the second line says what is wrong. */
export function Progress({ details, findScope, rows }: ProgressProps & OwnersProps) {
  const acks = acksOf(rows);
  const escalations = details.flatMap(({ escalation }) => escalation ?? []);
  const troubles = troublesOf({ details, rows });
  const lines = [
    acks.length > 0 && <Owners key="owners" rows={rows} findScope={findScope} />,
    escalations.length > 0 && <Paging key="paging" escalations={escalations} />,
  ].filter(Boolean);
  // The end of a line may be cut, so a page for the user comes first.
  const user = knownAuthor();
  if (escalations.some(({ paging }) => paging?.some((name) => isSameName(name, user))))
    lines.reverse();
  if (
    lines.length === 0 &&
    !details.some(({ reachesNobody }) => reachesNobody?.isOnPurpose === false)
  )
    lines.push(<Destination key="destination" rows={rows} details={details} />);
  if (troubles.length === 0)
    return (
      <>
        {lines.map((line, index) => (
          <p key={index}>{line}</p>
        ))}
      </>
    );
  const freeLines = lines.length > 0 ? 1 : 2;
  return (
    <>
      {lines.length > 0 && <p>{lines}</p>}
      <p>
        {troubles.length > freeLines ? (
          <BriefTroubles troubles={troubles} />
        ) : (
          troubles.map(({ full }) => full)
        )}
      </p>
    </>
  );
}

/** One thing that is wrong with an alert or a group. */
export interface Trouble {
  /** The problem with its names and reasons. It can take a whole line. */
  readonly full: preact.ComponentChild;
  /** The problem in two or three words. */
  readonly brief: string;
  /** The tooltip that explains `brief`. */
  readonly title: string;
}

/** Names several problems on one line. Three problems may not fit, so the line then begins with their number. */
function BriefTroubles({ troubles }: { readonly troubles: readonly Trouble[] }) {
  return (
    <span class="ink-bad" title={troubles.map(({ title }) => title).join('\n')}>
      <Icon name="warning" /> {troubles.length > 2 && `${troubles.length} problems: `}
      {troubles.map(({ brief }) => brief).join(', ')}
    </span>
  );
}

function Owners({ findScope, rows }: OwnersProps) {
  const acks = acksOf(rows);
  const [first] = acks;
  if (first === undefined) return null;
  if (rows.some(({ standing }) => standing === 'held'))
    return <Held rows={rows} findScope={findScope} />;
  const share = rows.length === 1 ? 'it' : acks.length === rows.length ? 'all' : acks.length;
  return (
    <span class="acked" title={first.comment}>
      <Mark tone="good" icon="check" title="Acknowledged">
        {`${ownersText(acks)} ${share}`}
      </Mark>{' '}
      {rows.length === 1 ? (
        <AckTerms {...first} />
      ) : (
        acks.every(({ comment }) => comment === first.comment) && <bdi>{first.comment}</bdi>
      )}{' '}
    </span>
  );
}

/** Returns a text such as `ana has` or `ana and ben have`. */
function ownersText(acks: readonly Ack[]): string {
  const authors = [...new Set(acks.map(({ author }) => author))];
  return `${namesText(authors, NAMES_MAX)} ${authors.length > 1 ? 'have' : 'has'}`;
}

/** Counts held alerts apart from acknowledged alerts, because nobody has looked at a held alert. */
function Held({ findScope, rows }: OwnersProps) {
  const heldRows = rows.filter(({ standing }) => standing === 'held');
  const held = acksOf(heldRows);
  const byHand = acksOf(rows.filter(({ standing }) => standing === 'acknowledged'));
  const [end] = held.flatMap(({ expiresAt }) => expiresAt ?? []).toSorted();
  const authors = namesText([...new Set(held.map(({ author }) => author))], NAMES_MAX);
  const parts = [
    ...(byHand.length > 0 ? [`${ownersText(byHand)} ${byHand.length}`] : []),
    `${rows.length > 1 ? `${held.length} ` : ''}held${end === undefined ? '' : ` until ${endText(Date.parse(end))}`}`,
  ];
  return (
    <span class="held">
      <Mark
        tone="warn"
        icon="pause"
        title={`Nobody has acknowledged a held alert. It pages nobody for now, because of the acknowledgement of a similar alert by ${authors}.`}
      >
        {parts.join(' · ')}
      </Mark>{' '}
      <span class="changes">
        <Button
          name={`Escalate ${counted(held.length, 'held alert')}`}
          needs="silence"
          onClick={() =>
            escalate(
              targetOf(
                heldRows,
                narrowed(findScope(), { name: '@acked', operator: '=', value: 'held' }),
              ),
            )
          }
        >
          Escalate
        </Button>
      </span>{' '}
    </span>
  );
}

/** Names the day only if the time of day alone would be ambiguous. */
function endText(at: number): string {
  return at - now.value < 12 * 3_600_000 ? hourText(at) : momentText(at);
}

type Escalation = NonNullable<AlertDetails['escalation']>;

/** Names everybody whom the escalations page or notify quietly, and the step that comes soonest. */
function Paging({ escalations }: { readonly escalations: readonly Escalation[] }) {
  const { endsAt, name, next, nextAt, step, urgency } = escalations.reduce((a, b) =>
    b.nextAt < a.nextAt ? b : a,
  );
  const user = knownAuthor();
  const paging = [...new Set(escalations.flatMap((each) => each.paging ?? []))];
  const quiet = [...new Set(escalations.flatMap((each) => each.notifying ?? []))];
  const isQuiet = urgency === 'low';
  const isUser = (each: string): boolean => isSameName(each, user);
  const text = (names: readonly string[]): string =>
    namesText(withUserFirst(names, user), NAMES_MAX);
  const named = isQuiet ? quiet : paging;
  const isRepeat = next.length > 0 && next.every((each) => named.includes(each));
  const onlyQuiet = quiet.filter((each) => !paging.includes(each));
  return (
    <span title={`Step ${step} of the policy ${name}. Next: ${next.join(', ') || 'nobody'}`}>
      {paging.some(isUser) ? (
        <Mark tone="info" icon="person">{`paging ${text(paging)}`}</Mark>
      ) : (
        <>
          <Icon name={isQuiet && paging.length === 0 ? 'notifications' : 'up'} />{' '}
          {paging.length > 0 && <bdi>paging {text(paging)},</bdi>}
        </>
      )}{' '}
      {onlyQuiet.length > 0 && <bdi>quiet message to {text(onlyQuiet)}, </bdi>}
      {endsAt !== undefined ? (
        'ends'
      ) : isRepeat ? (
        'again'
      ) : (
        <>
          {paging.length + quiet.length > 0 ? 'then' : 'escalates to'} <bdi>{text(next)}</bdi>
        </>
      )}{' '}
      {isQuiet && !endsAt && (paging.length > 0 || quiet.length === 0) && 'quietly '}
      <Time at={endsAt ?? nextAt} />{' '}
    </span>
  );
}

/** Says where alerts go that nobody has and that page nobody. It does not claim that they have arrived. */
function Destination({ details, rows }: ProgressProps) {
  const [first] = rows;
  if (first?.pending?.state === 'pending') return <Fires at={first.pending.firesAt} />;
  const dropped = details.find(({ reachesNobody }) => reachesNobody)?.reachesNobody;
  if (dropped !== undefined && details.every(({ reachesNobody }) => reachesNobody)) {
    return (
      <span class="soft" title={unreachedSentence(dropped)}>
        {dropped.matchesNoRoute ? 'not sent: no route to a channel' : 'dropped by its route'}
      </span>
    );
  }
  const detailsOf = new Map(details.map((each) => [each.fingerprint, each]));
  const names = [
    ...new Set(rows.flatMap((row) => destinationsOf(row, detailsOf.get(row.alert.fingerprint)))),
  ];
  const states = standingCounts(rows).filter(([, count]) => count < rows.length);
  const parts = [
    ...(names.length > 0 ? [`goes to ${namesText(names, NAMES_MAX)}`] : []),
    ...states.map(([state, count]) => `${count} ${state}`),
  ];
  return <bdi class="soft">{parts.join(' · ')}</bdi>;
}

/** Names the receivers of an alert that have a channel. If a receiver has no channel, the alert's policies stand in. */
function destinationsOf(row: Row, details: AlertDetails | undefined): readonly string[] {
  if (details === undefined || details.reachesNobody || isMuted(row)) return [];
  const { policies = [], receiversWithoutChannel = [], unstaffed } = details;
  const receivers = row.alert.receivers
    .filter(({ name }) => !receiversWithoutChannel.includes(name))
    .map(({ name }) => receiverText(name));
  if (receiversWithoutChannel.length === 0) return receivers;
  const staffed = policies.filter((name) => name !== unstaffed);
  return [...receivers, ...staffed.map((name) => `the policy ${name}`)];
}

export function troublesOf({ details, rows }: ProgressProps): readonly Trouble[] {
  const unreached = details.flatMap(({ reachesNobody: each }) =>
    each?.isOnPurpose === false ? each : [],
  );
  const isPart = rows.length > 1 && unreached.length < details.length;
  const failing = details.flatMap((each) => each.failing);
  const [failure] = failing;
  const others = new Set(failing.map(({ integration }) => integration)).size - 1;
  const unstaffed =
    unreached.find(({ emptySchedule }) => emptySchedule)?.policy ??
    details.find((each) => each.unstaffed && !each.reachesNobody)?.unstaffed;
  const noDataSince = details.find((each) => each.noDataSince)?.noDataSince;
  const reasons = new Set(failing.map((each) => `${each.integration} fails (${each.reason})`));
  const troubles: Trouble[] = [];
  if (unreached[0]) {
    const brief = isPart ? 'some reach nobody' : 'reaches nobody';
    const title = unreachedSentence(unreached[0]);
    const full = (
      <span key="nobody" title={title}>
        <Mark tone="bad" icon="warning">
          {brief}
        </Mark>{' '}
      </span>
    );
    troubles.push({ full, brief, title });
  }
  if (failure) {
    const title = [...reasons].join('\n');
    const full = (
      <span key="failing" class="ink-bad" title={title}>
        <Icon name="warning" /> <bdi>{failure.receiver}</bdi>'s {channelName(failure.integration)}{' '}
        {others > 0 ? `and ${others} more fail` : `fails (${failure.reason})`}{' '}
      </span>
    );
    troubles.push({ full, brief: others > 0 ? 'channels fail' : 'channel fails', title });
  }
  if (unstaffed) {
    const full = (
      <span key="unstaffed" class="ink-bad">
        <Icon name="warning" /> nobody is on call in <bdi>{unstaffed}</bdi>{' '}
      </span>
    );
    troubles.push({ full, brief: 'nobody on call', title: `Nobody is on call in ${unstaffed}.` });
  }
  if (noDataSince) {
    const full = (
      <span key="data">
        <Icon name="question" /> last data <Time at={noDataSince} />
      </span>
    );
    const title = `Last data: ${momentText(Date.parse(noDataSince))}`;
    troubles.push({ full, brief: 'no data', title });
  }
  if (details.some(({ isStale }) => isStale)) {
    const full = (
      <span key="stale" title="Nothing confirms that the problem goes on.">
        <Icon name="question" /> stale: its rule has no result
      </span>
    );
    troubles.push({ full, brief: 'stale', title: 'The rule of the alert has no result.' });
  }
  return troubles;
}
