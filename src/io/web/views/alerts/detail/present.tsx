/**
 * The timeline of an alert that is in the list. It adds what the present state says: whether the alert has reached
 * anybody, what mutes it, and what happens next.
 */

import { useEffect, useRef } from 'preact/hooks';
import { authorText } from '#base/lib/text/author-text.ts';
import { unreachedText } from '#base/lib/text/failure-text.ts';
import type { AlertDetails } from '#service/api/alert-details.ts';
import type { ExplainedAlert } from '#service/api/notifications.ts';
import { Labels } from '../../../components/labels.tsx';
import { resource } from '../../../core/api.ts';
import { useData } from '../../../core/data.ts';
import { integrationName } from '../../../core/integrations.ts';
import { namesText } from '../../../core/names.ts';
import { linkTo } from '../../../core/router.ts';
import { Routes } from './routes.tsx';
import { Step } from './step.tsx';
import { Timeline, useAlertHistory } from './timeline.tsx';
import { WhyNot } from './why-not.tsx';

/** The timeline begins this long before the alert, so that it has the breach, and a firing just before this firing. */
const LEAD_MS = 3_600_000;

interface PresentProps {
  readonly fingerprint: string;
  /** When the alert began, in epoch milliseconds of the wall clock. */
  readonly since: number;
  /** When the alert's first note was written, by the same clock. NaN if the alert has no note. */
  readonly notedAt: number;
  /** Undefined until it is loaded, and for a pending alert. */
  readonly alert: ExplainedAlert | undefined;
  readonly details: AlertDetails | undefined;
}

export function PresentTimeline({ alert, details, fingerprint, notedAt, since }: PresentProps) {
  // Notes outlast a brief recovery, so they can be older than the alert.
  const history = useAlertHistory(fingerprint, Math.min(since, notedAt || Infinity) - LEAD_MS);
  useRefreshAfterChange(alert && changeKeyOf(alert, details), history.refresh);
  const isMuted = alert?.groups.every(({ blocker }) => blocker?.kind === 'muted');
  // The state forgets a notification after a day, and a reload may begin a new group.
  const wasNotified = history.value?.stories[0]?.lines.some(
    ({ until, what }) => what === 'notified' && Date.parse(until) >= since,
  );
  return (
    <Timeline
      history={history}
      heading={alert && headingOf(alert, details, wasNotified === true)}
      details={
        <>
          {alert && <Routes {...alert} />}
          <WhyNot fingerprint={fingerprint} since={since} groups={alert?.groups ?? []} />
        </>
      }
    >
      {alert && <Muting {...alert} />}
      {alert?.state === 'firing' && !isMuted && <Next alert={alert} details={details} />}
    </Timeline>
  );
}

/** Returns a text that changes whenever the history of the alert may have a new line. */
function changeKeyOf(alert: ExplainedAlert, details: AlertDetails | undefined): string {
  const { ack, groups, notifications, silencedBy, state } = alert;
  const decisions = groups.map(({ last }) => last?.index);
  const deliveries = notifications.map(({ id, status, tries }) => [id, status, tries]);
  return JSON.stringify([state, ack, silencedBy, decisions, deliveries, details?.notes]);
}

/** Calls `refresh` whenever `key` changes. An undefined key is not loaded yet. */
function useRefreshAfterChange(key: string | undefined, refresh: () => void): void {
  const previous = useRef(key);
  useEffect(() => {
    if (previous.current !== undefined && previous.current !== key) refresh();
    previous.current = key;
  }, [key]);
}

/** Returns a heading that says why the alert is not reaching anybody, or undefined if all is as usual. */
function headingOf(alert: ExplainedAlert, details: AlertDetails | undefined, wasNotified: boolean) {
  const { ack, groups, notifications, startsAt } = alert;
  const [silence] = alert.silencedBy;
  const [inhibitor] = alert.inhibitors;
  if (silence !== undefined) return <a href={linkTo(['silences', silence])}>Silenced</a>;
  if (inhibitor !== undefined) {
    return (
      <>
        Inhibited by <AlertLink {...inhibitor} of={alert} />
      </>
    );
  }
  const own = notifications.filter(({ decidedAt }) => (decidedAt ?? '') >= (startsAt ?? ''));
  const isDelivered =
    own.some(({ status }) => status === 'delivered') ||
    groups.some(({ told }) => told.some((each) => each.asFiring && each.delivery === undefined));
  if (wasNotified || isDelivered || alert.state !== 'firing') return undefined;
  if (details?.reachesNobody) return `Nobody is notified: ${unreachedText(details.reachesNobody)}`;
  if (ack !== undefined) return undefined;
  if (own.some(({ status }) => status === 'unconfirmed')) return 'No delivery is confirmed yet';
  if (own.length > 0) return <a href={linkTo(['notifications'])}>Nobody has been reached yet</a>;
  const isOutOfHours = groups.some(({ mutedBy }) => mutedBy.length > 0);
  return isOutOfHours ? 'Muted by a time interval' : 'Nobody has been notified yet';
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

/** Renders the present reasons why the alert is muted. */
function Muting(alert: ExplainedAlert) {
  return (
    <>
      {alert.silencedBy.map((id) => (
        <SilenceStep key={id} id={id} />
      ))}
      {alert.inhibitors.map((inhibitor) => (
        <Step key={inhibitor.fingerprint} icon="pause" kind="next">
          it stays inhibited while <AlertLink {...inhibitor} of={alert} /> fires{' '}
          <Labels labels={inhibitor.labels} without={['alertname']} />
        </Step>
      ))}
      {/* The log stores `outside NAME` as a value of `mutedBy`, so that text never changes. No other field says the same. */}
      {[...new Set(alert.groups.flatMap(({ mutedBy }) => mutedBy))].map((name) => (
        <Step key={name} icon="pending" kind="next">
          a route is muted {name.startsWith('outside ') ? 'outside of' : 'during'} the time interval{' '}
          <bdi>{name.replace(/^outside /, '')}</bdi>
        </Step>
      ))}
    </>
  );
}

function SilenceStep({ id }: { readonly id: string }) {
  const { value } = useData(resource('/api/v2/silence/{id}', { id }), ['silences']);
  if (value === null) return null;
  return (
    <Step icon="silences" kind="next" at={value.endsAt}>
      the silence of <bdi>{authorText(value.createdBy, value.user)}</bdi> ends:{' '}
      <a href={linkTo(['silences', id])}>
        <bdi>{value.comment || 'open it'}</bdi>
      </a>
    </Step>
  );
}

interface NextProps {
  readonly alert: ExplainedAlert;
  readonly details: AlertDetails | undefined;
}

/** Renders what is due next, the soonest first. */
function Next({ alert: { ack, groups, notifications }, details }: NextProps) {
  const due = new Map<string, string | null>();
  for (const { integration, nextTryAt, status, tries } of notifications) {
    if (status === 'owed' && tries > 0)
      due.set(`Tocsin tries ${integrationName(integration)} again`, nextTryAt);
  }
  if (ack === undefined) {
    const { next = [], nextAt = null, urgency } = details?.escalation ?? {};
    const unless = 'unless somebody acknowledges, Tocsin';
    const verb = urgency === 'low' ? 'sends a quiet message to' : 'pages';
    if (next.length > 0) due.set(`${unless} ${verb} ${namesText(next)}`, nextAt);
    // A reassigned alert has left the escalations of its routes.
    const own = groups.filter(({ policy = '' }) => details?.policies?.includes(policy));
    for (const each of own.flatMap(({ escalation }) => escalation?.reached ?? [])) {
      if (each.status === 'waiting')
        due.set(`${unless} tries ${integrationName(each.integration)}`, each.dueAt);
    }
    const first = groups.find(({ blocker, last, policy }) =>
      policy === undefined ? blocker?.kind === 'group wait' : last === null,
    );
    if (first && !details?.reachesNobody) due.set('the next message is due', first.nextFlush);
  } else if (ack.expiresAt !== null) {
    due.set(`the ${ack.held ? 'hold' : 'acknowledgement'} ends`, ack.expiresAt);
  }
  return (
    <>
      {[...due]
        .toSorted(([, a], [, b]) => (a ?? '').localeCompare(b ?? ''))
        .map(([text, at]) => (
          <Step key={text} icon="pending" kind="next" at={at}>
            {text}
          </Step>
        ))}
    </>
  );
}
