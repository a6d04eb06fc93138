/**
 * The "why" panel, which explains why the notifications of an alert were sent or not. For each receiver, it lists
 * the start of the alert, each notification and attempt, and what happens next.
 */

import type { ComponentChildren } from 'preact';
import type { SilenceAnswer } from '../../../../../api/alertmanager.ts';
import type {
  ExplainedAlert,
  ExplainedGroup,
  ExplanationAnswer,
  NotificationAnswer,
} from '../../../../../api/notifications.ts';
import { answerText, isUndelivered } from '../../../../../lib/text/failure-text.ts';
import { authorText } from '../../../../../lib/text/author-text.ts';
import { Icon, type IconName } from '../../../components/icon.tsx';
import { Labels } from '../../../components/labels.tsx';
import type { Tone } from '../../../components/mark.tsx';
import { Problem } from '../../../components/notices.tsx';
import { bareReasonText } from '../../../components/notifications/delivery-status.tsx';
import { Time } from '../../../components/time/time.tsx';
import { counted } from '../../../core/counted.ts';
import { useData, type Data } from '../../../core/data.ts';
import { channelName, integrationName, receiverText } from '../../../core/integrations.ts';
import { capitalized } from '../../../core/plain-text.ts';
import { linkTo } from '../../../core/router.ts';
import { inPageZone } from '../../../core/time.ts';
import { AckTerms } from '../actions/acks.tsx';
import { isOfGroup, runsOf, type Run } from './why-steps.ts';

export function Why({ value, problem }: Data<ExplanationAnswer>) {
  const alert = value?.alerts[0];
  return (
    <section class="why" aria-label="Why">
      <Problem message={problem} />
      {value === null && problem === null && <p class="soft">Asking the log…</p>}
      {value !== null && alert === undefined && (
        <p class="soft">The alert has ended. Its history is below.</p>
      )}
      {alert?.groups.length === 0 && <p>It belongs to no group yet, so nobody is notified.</p>}
      {alert?.groups.map((group) => (
        <GroupStory key={`${group.route} ${group.group}`} alert={alert} group={group} />
      ))}
      {alert !== undefined && <Earlier {...alert} />}
    </section>
  );
}

interface GroupStoryProps {
  readonly alert: ExplainedAlert;
  readonly group: ExplainedGroup;
}

/** Renders the story of the alert in one group: past events in order, then the current state, then what comes next. */
function GroupStory({ alert, group }: GroupStoryProps) {
  const { last } = group;
  const startsAt = alert.startsAt ?? '';
  const own = alert.notifications.filter((each) => isOfGroup(each, group));
  const runs = runsOf(own);
  const steps = (isBefore: boolean) =>
    runs
      .filter(({ first }) => (first.decidedAt ?? '') < startsAt === isBefore)
      .map((run) => (
        <RunStep
          key={run.first.id}
          {...run}
          namesReceiver={run.first.receiver !== group.receiver}
        />
      ));
  const { kind, notified = [] } = group.blocker ?? {};
  // Show the last decision only if it came after the alert began. An earlier decision says nothing about this alert.
  const isLastNew =
    last !== null && (last.at ?? '') >= startsAt && !own.some(({ index }) => index === last.index);
  return (
    <div class="story">
      <h3>
        <span>
          <Heading alert={alert} group={group} />
        </span>
      </h3>
      <ol>
        {steps(true)}
        <Step icon="alerts" at={alert.startsAt}>
          <strong>Began to fire.</strong> The {routeName(group)} groups it as{' '}
          {Object.keys(group.labels).length === 0 ? 'a whole' : <Labels labels={group.labels} />}
        </Step>
        {steps(false)}
        {isLastNew && (
          <Step icon="pause" at={last.at}>
            Nothing sent: {decisionText(last, alert.page !== undefined)}
          </Step>
        )}
        <Muting alert={alert} group={group} />
        <Escalation alert={alert} group={group} />
        <Next group={group} isRepeated={kind !== 'muted' && notified.length > 0 && !alert.ack} />
      </ol>
    </div>
  );
}

/**
 * Lists notifications that were sent through groups to which the alert no longer belongs, because a reload changed the
 * routes.
 */
function Earlier({ groups, notifications }: ExplainedAlert) {
  const others = notifications.filter((each) => !groups.some((group) => isOfGroup(each, group)));
  if (others.length === 0) return null;
  return (
    <div class="story">
      <h3>By an earlier configuration</h3>
      <ol>
        {runsOf(others).map((run) => (
          <RunStep key={run.first.id} {...run} namesReceiver />
        ))}
      </ol>
    </div>
  );
}

function decisionText(
  { mutedBy, verdicts }: NonNullable<ExplainedGroup['last']>,
  isPage: boolean,
): string {
  if (mutedBy.length > 0) return 'this alert is muted';
  if (verdicts.length === 0) return isPage ? 'no step is due' : 'the receiver has no channel';
  return [...new Set(verdicts.map(({ reason }) => reason))]
    .join('; ')
    .replaceAll(/\bintegration/g, 'channel');
}

function routeName({ routeMatchers }: ExplainedGroup) {
  const own = routeMatchers.replace(/^\{\}\/?/, '');
  if (own === '') return 'root route';
  const [, subscription] = /^\{subscription="(.*)"\}$/s.exec(own) ?? [];
  if (subscription !== undefined) return <bdi>subscription {subscription}</bdi>;
  return (
    <>
      route{' '}
      <bdi class="label">{own.split(/(?<=\}\/)/).map((level) => [level, <wbr key={level} />])}</bdi>
    </>
  );
}

const CONFIGURATION = linkTo(['cluster'], { show: 'file' });

/** The heading of a group's story. A page by hand has no receiver, so its outcome already names its policy. */
function Heading(props: GroupStoryProps) {
  const { policy } = props.group;
  return (
    <>
      <Outcome {...props} />
      {policy !== undefined && policy !== props.alert.page?.to && (
        <>
          {' '}
          (policy <bdi>{policy}</bdi>)
        </>
      )}
    </>
  );
}

/** Names the receiver and the blocker that the server found, with a link to the cause. */
function Outcome({ alert, group }: GroupStoryProps) {
  const { blocker, policy } = group;
  const receiver = (
    <bdi>
      {alert.page !== undefined && policy === alert.page.to ? policy : receiverText(group.receiver)}
    </bdi>
  );
  const deliveries = (words: string) => <a href={linkTo(['notifications'])}>{words}</a>;
  if (blocker === undefined) return <>Ended: its group notifies {receiver}</>;
  if (blocker.kind === 'notified') return <>Notified: {receiver}</>;
  if (blocker.kind === 'muted') {
    return (
      <>
        <MuteCause {...alert} />: not sent to {receiver}
      </>
    );
  }
  if (blocker.notified.length > 0) {
    return (
      <>
        {deliveries('Notified in part')}: {receiver}
      </>
    );
  }
  switch (blocker.kind) {
    case 'no integrations':
      // A subscription without a receiver is meant to notify only through its policy.
      if (receiverText(group.receiver) !== group.receiver) return <>Notifies through {receiver}</>;
      return (
        <>
          {policy === undefined ? 'Nobody is notified' : 'Only its escalation notifies'}: {receiver}{' '}
          has <a href={CONFIGURATION}>no channel</a>
        </>
      );
    case 'queued':
    case 'failed':
      return (
        <>
          {deliveries('Not delivered yet')} to {receiver}
        </>
      );
    case 'unconfirmed':
      return (
        <>
          {deliveries('Tried')}: {receiver}; delivery is not confirmed
        </>
      );
    case 'refused':
      return (
        <>
          {deliveries('Refused')} by {receiver}
        </>
      );
    case 'group wait':
      return <>Not notified yet: {receiver}</>;
    default:
      return (
        <>
          Not notified: {receiver}; <bdi>{inPageZone(blocker.shortText ?? blocker.text)}</bdi>
        </>
      );
  }
}

/** Renders a link to the first cause that mutes the alert. The list below the heading has all causes. */
function MuteCause(alert: ExplainedAlert) {
  const [[silence], [inhibitor]] = [alert.silencedBy, alert.inhibitors];
  if (silence !== undefined) return <a href={linkTo(['silences', silence])}>Silenced</a>;
  return inhibitor === undefined ? (
    <>
      Muted by <a href={CONFIGURATION}>a time interval</a>
    </>
  ) : (
    <>
      Inhibited by <AlertLink {...inhibitor} of={alert} />
    </>
  );
}

type Inhibitor = ExplainedAlert['inhibitors'][number];

/**
 * Renders a link to an inhibiting alert. A higher level of the same check has the same name, so it is identified by its
 * severity.
 */
function AlertLink({ fingerprint, labels, of }: Inhibitor & { readonly of: ExplainedAlert }) {
  const isLevel = of.origin?.evaluation?.levels.some((level) => level.fingerprint === fingerprint);
  return (
    <a href={linkTo(['alerts', fingerprint])}>
      {isLevel && 'its higher level '}
      <bdi>{labels[isLevel ? 'severity' : 'alertname'] ?? fingerprint}</bdi>
    </a>
  );
}

const OUTCOMES: Readonly<Record<NotificationAnswer['status'], readonly [IconName, Tone, string]>> =
  {
    delivered: ['check', 'good', 'delivered'],
    owed: ['warning', 'warn', 'not delivered yet'],
    trying: ['refresh', 'info', 'being sent'],
    rejected: ['cross', 'bad', 'refused by the receiver'],
    unconfirmed: ['question', 'warn', 'accepted, and not confirmed'],
    replaced: ['pause', 'calm', 'not delivered, and no longer due'],
  };

/** The words for reasons that would mislead in front of a recipient, as in "Taken over to ana". */
const REASON_WORDS: Readonly<Record<string, string>> = {
  'covered by acknowledgement': 'Quiet message about the hold',
  'taken over': 'Notice of the take-over',
  'acknowledgement ended': 'Notice of the end of the acknowledgement',
};

function RunStep(run: Run & { readonly namesReceiver?: boolean }) {
  const { count, first, isUncertain, last, lastResult, namesReceiver = false, tries } = run;
  const { integration, nextTryAt, status } = last;
  const [icon, tone, outcome] = OUTCOMES[status];
  // The service had accepted an unanswered call or a lost SMS, so nobody has refused it.
  const words = isUndelivered(lastResult) ? 'reached nobody' : outcome;
  return (
    <Step icon={icon} tone={tone} at={first.decidedAt}>
      <strong>{REASON_WORDS[first.reason] ?? capitalized(bareReasonText(first))}</strong>
      <OnCall {...run} /> {namesReceiver && first.onCall ? 'to' : 'by'}{' '}
      <bdi>{namesReceiver ? integrationName(integration) : channelName(integration)}</bdi>: {words}
      {tries > count && ` after ${tries} tries`}
      {count > 1 && (
        <>
          {' '}
          ({count} notifications, the last <Time at={last.decidedAt} />)
        </>
      )}
      {isUncertain && (status === 'delivered' ? ', perhaps twice' : '; it may have arrived')}
      {status !== 'delivered' && lastResult !== '' && (
        <p class="result">
          <bdi>{answerText(lastResult)}</bdi>
          {nextTryAt !== null && (
            <>
              ; next try <Time at={nextTryAt} />
            </>
          )}
        </p>
      )}
    </Step>
  );
}

/**
 * Renders the on-call context of a run: its escalation step, the failed integration that it is a fallback for, or its
 * digest.
 */
function OnCall({ first, last }: Run) {
  const { digest, fallbackFor, round = 1, schedule, step, urgency } = first.onCall ?? {};
  const lastRound = last.onCall?.round ?? round;
  const notes = [
    ...(lastRound > round
      ? [`rounds ${round} to ${lastRound}`]
      : round > 1
        ? [`round ${round}`]
        : []),
    ...(schedule === undefined ? [] : [`on call in ${schedule}`]),
    ...(urgency === 'low' ? ['a quiet message'] : []),
  ];
  return (
    <>
      {step !== undefined &&
        (first.reason === 'escalation step' ? <strong> {step}</strong> : ` in step ${step}`)}
      {notes.length > 0 && ` (${notes.join(', ')})`}
      {fallbackFor !== undefined && ` for ${fallbackFor}`}
      {digest !== undefined && ` of ${counted(digest.groups, 'group')}`}
    </>
  );
}

/** Renders who has acknowledged the alert, and whom the escalation of its group notifies next. */
function Escalation({ alert: { ack }, group }: GroupStoryProps) {
  const { escalation, last, pausedEscalation: paused, policy } = group;
  const { name, nextAt = null, reached = [], round, step } = escalation ?? {};
  const { notified: names = [], tried } = escalation ?? {};
  const waiting = reached.filter(({ status }) => status === 'waiting');
  const isEmpty = last?.verdicts.some(({ reason }) => reason === 'nobody is on call');
  const link = (
    <a href={linkTo(['on-call'])}>
      <bdi>{name ?? policy}</bdi>
    </a>
  );
  const next = [
    ...waiting.map(({ dueAt, integration }) => ({
      at: dueAt,
      what: `Notifies ${integrationName(integration)}`,
    })),
    ...(nextAt === null ? [] : [{ at: nextAt, what: 'Next step' }]),
  ].toSorted((a, b) => (a.at ?? '').localeCompare(b.at ?? ''));
  return (
    <>
      {ack && (
        <Step icon={ack.held ? 'pause' : 'person'} tone={ack.held ? 'warn' : 'good'} at={ack.at}>
          <strong>{ack.held ? 'Held' : 'Acknowledged'}</strong> by <bdi>{ack.author}</bdi>,{' '}
          <AckTerms {...ack} />
          {ack.held && (
            <p class="soft small">
              The acknowledgement of a similar alert covers this alert. When the hold ends, this
              alert escalates, unless somebody has acknowledged it by hand.
            </p>
          )}
        </Step>
      )}
      {escalation === undefined && policy !== undefined && isEmpty && (
        <Step icon="warning" tone="bad">
          <strong>Nobody is on call</strong> in any step of {link}
        </Step>
      )}
      {paused !== undefined && (
        <Step icon="pending">
          <strong>Escalation paused</strong> after step {paused.step} of {link}, because its alerts{' '}
          {paused.cause === 'inhibited' ? 'are inhibited' : 'have resolved'}. It can resume; it ends{' '}
          <Time at={paused.until} />
        </Step>
      )}
      {escalation !== undefined && (
        <Step icon="up" tone="warn">
          <strong>{ack ? 'Other alerts of the group escalate' : 'Escalating'}</strong> by {link}:
          step {step} of round {round}; <bdi>{names.join(', ') || 'nobody'}</bdi> reached
          {tried !== undefined && (
            <>
              ; <bdi>{tried.join(', ')}</bdi> tried
            </>
          )}
        </Step>
      )}
      {next.map(({ at, what }) => (
        <Step key={what} icon="pending" isNext>
          {what} <Time at={at} />, unless somebody acknowledges
        </Step>
      ))}
    </>
  );
}

/** Renders the current reasons why the alert is muted. */
function Muting({ alert, group }: GroupStoryProps) {
  return (
    <>
      {alert.silencedBy.map((id) => (
        <SilenceStep key={id} id={id} />
      ))}
      {alert.inhibitors.map((inhibitor) => (
        <Step key={inhibitor.fingerprint} icon="pause">
          <strong>Inhibited</strong> by <AlertLink {...inhibitor} of={alert} />{' '}
          <Labels labels={inhibitor.labels} without={['alertname']} />
        </Step>
      ))}
      {group.mutedBy.map((name) => (
        <Step key={name} icon="pending">
          <strong>Muted</strong> {name.startsWith('outside ') ? 'outside of' : 'by'} the time
          interval <bdi>{name.replace(/^outside /, '')}</bdi>
        </Step>
      ))}
    </>
  );
}

function SilenceStep({ id }: { readonly id: string }) {
  const { value } = useData<SilenceAnswer>(`api/v2/silence/${encodeURIComponent(id)}`, [
    'silences',
  ]);
  return (
    <Step icon="silences">
      <strong>Silenced</strong>
      {value !== null && (
        <>
          {' '}
          by <bdi>{authorText(value.createdBy, value.user)}</bdi>, ends <Time at={value.endsAt} />:{' '}
          <a href={linkTo(['silences', id])}>
            <bdi>{value.comment}</bdi>
          </a>
        </>
      )}
    </Step>
  );
}

interface NextProps {
  readonly group: ExplainedGroup;
  readonly isRepeated: boolean;
}

function Next({ group: { blocker, nextFlush, told }, isRepeated }: NextProps) {
  const repeats = told.flatMap(({ repeatsAt }) => repeatsAt ?? []).toSorted();
  // The next flush sends nothing about a muted alert, and nothing to a receiver without a channel.
  if (nextFlush === null || blocker?.kind === 'muted' || blocker?.kind === 'no integrations')
    return null;
  return (
    <Step icon="pending" isNext>
      {blocker?.kind === 'group wait' ? 'The next message is due' : 'Any change is sent'}{' '}
      <Time at={nextFlush} />
      {isRepeated && repeats[0] !== undefined && (
        <>
          ; a reminder follows <Time at={repeats[0]} /> if nothing changes
        </>
      )}
    </Step>
  );
}

interface StepProps {
  readonly icon: IconName;
  readonly tone?: Tone;
  readonly at?: string | null;
  readonly isNext?: boolean;
  readonly children: ComponentChildren;
}

function Step({ icon, tone = 'calm', at, isNext = false, children }: StepProps) {
  return (
    <li class={isNext ? 'next' : undefined}>
      <span class={`step-icon tone-${tone}`}>
        <Icon name={icon} />
      </span>
      <div>{children}</div>
      <p class="when">{at && <Time at={at} />}</p>
    </li>
  );
}
