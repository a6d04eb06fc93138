/** Lists recent entries of the audit trail: who did what, and when. */

import type { AuditAction, AuditAnswer } from '#service/api/administration.ts';
import { Time } from '../../components/time/time.tsx';
import { access } from '../../core/access.ts';
import { resource } from '../../core/api.ts';
import { watchedLink } from '../../core/attention.ts';
import { useData } from '../../core/data.ts';
import { nounOf } from '../../core/nouns.ts';
import { linkTo } from '../../core/router.ts';
import { momentText } from '../../core/time.ts';
import { objectText } from './audit-text.ts';

const WORDS: Readonly<Record<AuditAction, string>> = {
  createSilence: 'silenced alerts',
  updateSilence: 'changed a silence',
  expireSilence: 'ended a silence',
  acknowledge: 'acknowledged',
  unacknowledge: 'ended the acknowledgement of',
  escalate: 'escalated',
  note: 'wrote a note on',
  withdrawNote: 'withdrew a note on',
  reassign: 'reassigned',
  page: 'paged',
  closePage: 'closed the page to',
  closeAlert: 'closed the alert',
  createOverride: 'overrode a schedule',
  cancelOverride: 'cancelled an override',
  createCalendarLink: 'created a calendar link',
  revokeCalendarLink: 'revoked a calendar link',
  forgetSender: 'forgot the sender',
  forgetSeries: 'forgot',
  applyConfig: 'applied a configuration',
  createDefinition: 'created',
  updateDefinition: 'changed',
  deleteDefinition: 'deleted',
  addMember: 'added the member',
  removeMember: 'removed the member',
  transferLeadership: 'transferred leadership',
  acceptClock: 'accepted the clock',
  backup: 'took a backup',
  finalizeUpgrade: 'finalized an upgrade',
  endSessions: 'ended the sessions of',
  invite: 'invited',
  redeemInvitation: 'used the invitation for',
  changePassword: 'changed the password of',
  changeRole: 'changed the role of',
  endAccount: 'ended the account of',
  createToken: 'made the token',
  revokeToken: 'revoked the token',
  forceNewCluster: 'began a new cluster out of a copy',
  mergeCluster: 'merged into this cluster from',
};

/** The channels through which a person answers a notification, by the kind of the actor. */
const CHANNELS: Readonly<Record<string, string>> = {
  link: 'by a link',
  slack: 'in Slack',
  telegram: 'in Telegram',
  pushover: 'in Pushover',
  sms: 'by SMS',
  call: 'in a call',
};

function originText({
  actor,
  createdBy,
}: Pick<AuditAnswer['events'][number], 'actor' | 'createdBy'>): string {
  const channel = CHANNELS[actor?.kind ?? ''];
  if (channel !== undefined) return `, ${channel}`;
  return createdBy && actor ? `, from ${actor.name}` : '';
}

/** Renders the subject `checks/HighLoad` as "the check HighLoad", with a link unless the definition was deleted. */
function DefinitionSubject({
  formerSubject,
  isGone,
  subject,
}: {
  readonly subject: string;
  /** Present after a rename, which then reads "the check Load to HighLoad". */
  readonly formerSubject: string | undefined;
  readonly isGone: boolean;
}) {
  const [kind = ''] = subject.split('/');
  const name = subject.slice(kind.length + 1);
  const text = <bdi>{name}</bdi>;
  return (
    <>
      the {nounOf(kind)} {formerSubject && <bdi>{formerSubject.slice(kind.length + 1)} to </bdi>}
      {isGone ? text : <a href={watchedLink(kind, name)}>{text}</a>}
    </>
  );
}

/** An event of the timeline that has the details of an audited action. */
interface Recorded {
  readonly index: number;
  readonly what: string;
  readonly subject?: string;
  readonly shortText?: string;
  readonly actor?: unknown;
  readonly changes?: readonly string[] | null;
  readonly id?: string;
  /** Only for an absence: who is away. `person` is then the cover. */
  readonly away?: string;
  readonly person?: string;
  readonly startsAt?: string | null;
  readonly endsAt?: string | null;
}

/** Returns the request for the recorded details of the listed edits and overrides, or null if none is listed. */
function historyPath(events: AuditAnswer['events']) {
  const indexes = events
    .filter(({ action }) => /^(?:updateDefinition|applyConfig)$|Override$/.test(action))
    .map(({ index }) => index);
  if (indexes.length === 0) return null;
  const range = { from: String(Math.min(...indexes)), to: String(Math.max(...indexes)) };
  const what = 'config,definition,override,cancel';
  return resource('/history/timeline', {
    query: { ...range, what, newest: 'true', texts: 'true', quick: 'true' },
  });
}

/** Returns what an edit has changed, or the dates of an override. Returns the empty string if the history does not say. */
function recordedText(found: Recorded | undefined): string {
  const { actor, changes, endsAt, shortText = '', startsAt } = found ?? {};
  if (startsAt && endsAt) return ` (${momentText(startsAt)} until ${momentText(endsAt)})`;
  if (!changes || shortText === '') return '';
  // The sentence ends with whoever has acted, and the line already begins with that name.
  return `: ${actor ? shortText.slice(0, shortText.lastIndexOf(', by ')) : shortText}`;
}

/** Renders nothing unless the user has the `admin` scope. */
export function Audit() {
  const path = access.value?.scopes.includes('admin')
    ? resource('/audit', { query: { limit: 20 } })
    : null;
  const { value } = useData(path, ['silences', 'acks', 'overrides', 'members', 'config']);
  const history: readonly Recorded[] = useData(historyPath(value?.events ?? [])).value ?? [];
  if (value === null || value.events.length === 0) return null;
  return (
    <section class="card">
      <h2>What people did</h2>
      <ol class="audit">
        {value.events
          .filter(({ rename, subject }) => subject !== rename?.from)
          .map((event) => (
            <Line key={event.id} event={event} history={history} />
          ))}
      </ol>
    </section>
  );
}

interface LineProps {
  readonly event: AuditAnswer['events'][number];
  readonly history: readonly Recorded[];
}

function Line({ event, history }: LineProps) {
  const { action, actor, at, createdBy, index, rename, subject } = event;
  const recorded = history.find(
    (each) =>
      each.index === index && (each.what === 'config' || (each.id ?? each.subject) === subject),
  );
  // A member of a later release may know more actions.
  let verb = WORDS[action as AuditAction] ?? action;
  if (rename !== undefined) verb = 'renamed';
  else if (recorded?.away !== undefined)
    verb =
      action === 'createOverride'
        ? `entered that ${recorded.away} is away, with the cover`
        : `ended the absence of ${recorded.away}, with the cover`;
  return (
    <li>
      <Time at={at} />
      <span>
        <strong>
          <bdi>{createdBy || actor?.name || actor?.kind || 'somebody'}</bdi>
        </strong>{' '}
        {verb}{' '}
        <span class="soft">
          {action.endsWith('Silence') ? (
            <a href={linkTo(['silences', subject])}>{subject.slice(0, 8)}</a>
          ) : action.endsWith('Definition') ? (
            <DefinitionSubject
              subject={subject}
              formerSubject={rename?.from}
              isGone={action === 'deleteDefinition'}
            />
          ) : (
            <bdi>{recorded?.away === undefined ? objectText(event) : recorded.person}</bdi>
          )}
          <bdi>{recordedText(recorded)}</bdi>
          {originText({ actor, createdBy })}
        </span>
      </span>
    </li>
  );
}
