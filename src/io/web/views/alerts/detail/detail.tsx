/** The panel with the details of one alert, shown below its row. */

import { unreachedSentence } from '#base/lib/text/failure-text.ts';
import type { AlertDetails } from '#service/api/alert-details.ts';
import { Button, ButtonLink } from '../../../components/button.tsx';
import { Fact } from '../../../components/fact.tsx';
import { Icon } from '../../../components/icon.tsx';
import { Labels } from '../../../components/labels.tsx';
import { lazy } from '../../../components/lazy.tsx';
import { Problem } from '../../../components/notices.tsx';
import { incidentLinkOfAlert } from '../../../components/notifications/incident-link.ts';
import { Time } from '../../../components/time/time.tsx';
import { resource } from '../../../core/api.ts';
import { useData, usePolling } from '../../../core/data.ts';
import { namesText } from '../../../core/names.ts';
import { pastPoint } from '../../../core/past.ts';
import { linkTo } from '../../../core/router.ts';
import { inPageZone } from '../../../core/time.ts';
import { untilMorning } from '../actions/ack-form.tsx';
import { AckTerms } from '../actions/acks.tsx';
import { ActionButtons } from '../actions/action-buttons.tsx';
import './detail.css';
import { SendTo } from '../actions/send-to.tsx';
import { isUnacked, type Row } from '../list/rows.ts';
import { Annotations, splitAnnotations } from './annotations.tsx';
import { OriginFacts, OriginValues, Waiting } from './origin.tsx';
import { PresentTimeline } from './present.tsx';
import { useWallTime } from './wall-time.ts';

const Before = lazy(async () => (await import('./before.tsx')).Before);

interface AlertDetailProps {
  readonly row: Row;
  /** Undefined until the details are loaded, and for a pending alert. */
  readonly details: AlertDetails | undefined;
}

export function AlertDetail({ row, details }: AlertDetailProps) {
  const { ack, alert, since } = row;
  const wallTimeOf = useWallTime();
  const { fingerprint, labels } = alert;
  const explanation = useData(resource('/explain', { query: { alert: fingerprint } }), [
    'alerts',
    'pending',
    'notifications',
    'silences',
    'config',
    'acks',
    'escalations',
  ]);
  // Poll as well, because a decision that notifies nobody changes none of these topics.
  usePolling(explanation.refresh, pastPoint === null);
  const pending = row.pending && (explanation.value?.pending[0] ?? row.pending);
  const origin = pending ?? explanation.value?.alerts[0]?.origin ?? null;
  const stale = explanation.value?.alerts[0]?.stale;
  const { noDataSince } = explanation.value?.alerts[0] ?? {};
  const { links, others, texts } = splitAnnotations(alert);
  const [silence] = alert.status.silencedBy;
  // A plain acknowledgement ends when the alert resolves, so it gives no rest from an alert that keeps returning.
  const morning =
    pastPoint === null && details?.keepsReturning && isUnacked(row) && untilMorning([row]);
  const unreached = details?.reachesNobody?.isOnPurpose === false ? details.reachesNobody : null;
  return (
    <div class="detail">
      <h2 class="hidden-text">Details</h2>
      <section class="about">
        {(texts.length > 0 ? texts : [details?.breach ?? details?.job]).map(
          (text) =>
            text && (
              <p key={text} class="lead annotation" dir="auto">
                {text}
              </p>
            ),
        )}
        <p class="outlinks">
          {row.pending === null && (
            <a href={incidentLinkOfAlert(alert)}>
              <Icon name="incidents" />
              Open the incident
            </a>
          )}
          {links.map(([title, url]) => (
            <a key={title} href={url} target="_blank" rel="noreferrer">
              <Icon name="link" />
              {title}
            </a>
          ))}
        </p>
        <div class="bar">
          <ActionButtons rows={[row]} details={details}>
            {silence !== undefined ? (
              <ButtonLink href={linkTo(['silences', silence])}>Show the silence</ButtonLink>
            ) : (
              morning && (
                <Button kind="primary" needs="silence" onClick={morning.run}>
                  {morning.title}
                </Button>
              )
            )}
          </ActionButtons>
        </div>
        {unreached !== null && (
          <div class="unreached">
            <p>
              <strong>This alert reaches nobody.</strong> {unreachedSentence(unreached)}.
            </p>
            {unreached.emptySchedule === undefined ? (
              <SendTo labels={labels} kind="plain" />
            ) : (
              <a
                class="button plain changes"
                href={linkTo(['on-call', unreached.emptySchedule], { override: 'new' })}
              >
                Put somebody on call
              </a>
            )}
          </div>
        )}
        <dl class="facts">
          {ack !== null && (
            <Fact name={ack.held ? 'held' : 'acknowledged'}>
              {ack.held && 'Nobody has acknowledged this alert. A similar alert was acknowledged '}
              by <bdi>{ack.author}</bdi>
              {!ack.held && (
                <>
                  {' '}
                  <Time at={ack.at} />
                </>
              )}
              , <AckTerms {...ack} />
            </Fact>
          )}
          {details?.teams?.map((team) => (
            <Fact key={team} name="team">
              <a href={linkTo(['on-call'], { show: 'teams', team })}>{team}</a>
            </Fact>
          ))}
          {details?.reassigned !== undefined && (
            <Fact name="reassigned">
              to <bdi>{details.reassigned.to}</bdi> by <bdi>{details.reassigned.author}</bdi>{' '}
              <Time at={details.reassigned.at} />
            </Fact>
          )}
          {details?.isWithCatchAll && details.reassigned === undefined && (
            <Fact name="catch-all">
              The catch-all has this alert too, because the alert's team did not answer or could not
              be reached.
            </Fact>
          )}
          {details?.escalation?.notifying !== undefined && (
            <Fact name="low urgency">
              Quiet messages go to <bdi>{namesText(details.escalation.notifying)}</bdi>.
              {details.escalation.paging?.length === 0 && ' Nobody is paged.'}
            </Fact>
          )}
          {stale !== undefined && <Fact name="stale">{inPageZone(stale)}</Fact>}
          {noDataSince && (
            <Fact name="no data">
              since <Time at={noDataSince} as="second" /> <span class="soft">(</span>
              <Time at={noDataSince} />
              <span class="soft">)</span>
            </Fact>
          )}
          <Annotations annotations={others} />
          {origin !== null && <OriginFacts origin={origin} />}
        </dl>
      </section>
      <div class="reasons">
        <Problem message={explanation.problem} />
        {pending !== null && (
          <section class="waiting" aria-label="Why">
            <Waiting {...pending} />
          </section>
        )}
        <PresentTimeline
          fingerprint={fingerprint}
          since={wallTimeOf(since)}
          notedAt={wallTimeOf(Date.parse(details?.notes?.[0]?.at ?? ''))}
          alert={pending === null ? explanation.value?.alerts[0] : undefined}
          details={details}
        />
        {origin !== null && (
          <OriginValues origin={origin} fingerprint={fingerprint} since={wallTimeOf(since)} />
        )}
      </div>
      <section class="more">
        <Before alert={alert} />
        <dl class="facts">
          <Fact name="since">
            <Time at={since} as="second" />
          </Fact>
          <Fact name="labels">
            <Labels labels={labels} />
          </Fact>
        </dl>
      </section>
    </div>
  );
}
