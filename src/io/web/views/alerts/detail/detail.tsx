/** The panel with the details of one alert, shown below its row. */

import { unreachedSentence } from '../../../../base/lib/text/failure-text.ts';
import type { AlertDetails } from '../../../../service/api/alert-details.ts';
import type { ExplanationAnswer } from '../../../../service/api/notifications.ts';
import { Button, ButtonLink } from '../../../components/button.tsx';
import { Fact } from '../../../components/fact.tsx';
import { Icon } from '../../../components/icon.tsx';
import { Labels } from '../../../components/labels.tsx';
import { lazy } from '../../../components/lazy.tsx';
import { equalTo } from '../../../components/matchers/equal-to.ts';
import { showMessage } from '../../../components/messages.tsx';
import { Problem } from '../../../components/notices.tsx';
import { closePage, escalate } from '../../../components/notifications/escalate.ts';
import { Time } from '../../../components/time/time.tsx';
import { safeUrl, withQuery } from '../../../core/address.ts';
import { useData, usePolling } from '../../../core/data.ts';
import { filtersText } from '../../../core/filters.ts';
import { pastPoint } from '../../../core/past.ts';
import { linkTo } from '../../../core/router.ts';
import { inPageZone } from '../../../core/time.ts';
import { editLink } from '../../definitions/kinds.ts';
import { AckButtons } from '../actions/ack-buttons.tsx';
import { AckTerms } from '../actions/acks.tsx';
import { CloseButton } from '../actions/close-button.tsx';
import { ForgetButton } from '../actions/forget-button.tsx';
import { NoteButtons } from '../actions/note-buttons.tsx';
import './detail.css';
import { SilenceButton } from '../actions/silence-button.tsx';
import { canClose, type Row } from '../list/rows.ts';
import { Annotations } from './annotations.tsx';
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
  const { annotations, fingerprint, generatorURL, labels } = alert;
  // Show no Source link if it would lead back here, as it does for the alert of a check.
  const source = generatorURL.endsWith(`#/alerts/${fingerprint}`) ? null : safeUrl(generatorURL);
  const explanation = useData<ExplanationAnswer>(
    withQuery('tocsin/v1/explain', { alert: fingerprint }),
    ['alerts', 'pending', 'notifications', 'silences', 'config', 'acks', 'escalations'],
  );
  // Poll as well, because a decision that notifies nobody changes none of these topics.
  usePolling(explanation.refresh, pastPoint === null);
  const pending = row.pending && (explanation.value?.pending[0] ?? row.pending);
  const origin = pending ?? explanation.value?.alerts[0]?.origin ?? null;
  const stale = explanation.value?.alerts[0]?.stale;
  const { groups = [], noDataSince, page } = explanation.value?.alerts[0] ?? {};
  const canChange = pastPoint === null && pending === null;
  const unreached = details?.reachesNobody?.isOnPurpose === false ? details.reachesNobody : null;
  return (
    <div class="detail">
      <h2 class="hidden-text">Details</h2>
      <section class="about">
        {unreached !== null && (
          <div class="unreached">
            <p>
              <strong>This alert reaches nobody.</strong> {unreachedSentence(unreached)}.
            </p>
            {unreached.emptySchedule === undefined ? (
              <SendTo labels={labels} kind="primary" />
            ) : (
              <a
                class="button primary changes"
                href={linkTo(['on-call', unreached.emptySchedule], { override: 'new' })}
              >
                Put somebody on call
              </a>
            )}
          </div>
        )}
        <div class="bar">
          <AckButtons rows={[row]} morning={details?.keepsReturning ? 'first' : 'second'} />
          {canChange && groups.some(({ policy }) => policy !== undefined) && (
            <Button icon="up" needs="silence" onClick={() => escalate([fingerprint])}>
              Escalate
            </Button>
          )}
          {canChange && page !== undefined && (
            <Button icon="cross" needs="silence" onClick={() => closePage(fingerprint, page.to)}>
              Close page
            </Button>
          )}
          <NoteButtons rows={[row]} present={details?.policies} />
          <SilenceButton rows={[row]} />
          <CloseButton rows={[row]} />
          {canChange && noDataSince && <ForgetButton alert={row.alert} />}
          {source !== null && (
            <a class="button plain" href={source} target="_blank" rel="noreferrer">
              <Icon name="link" />
              {canClose(row) ? 'Open in the tool' : 'Source'}
            </a>
          )}
          <Button icon="copy" onClick={() => void copyLink(fingerprint)}>
            Copy link
          </Button>
          {unreached === null && page === undefined && <SendTo labels={labels} kind="plain" />}
        </div>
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
          {details?.reassigned !== undefined && (
            <Fact name="reassigned">
              to <bdi>{details.reassigned.to}</bdi> by <bdi>{details.reassigned.author}</bdi>{' '}
              <Time at={details.reassigned.at} />
            </Fact>
          )}
          {details?.isWithCatchAll && details.reassigned === undefined && (
            <Fact name="catch-all">
              The catch-all has this alert too, because the alert's team could wake nobody.
            </Fact>
          )}
          {details?.escalation?.notifying !== undefined && (
            <Fact name="low urgency">
              Quiet messages go to <bdi>{details.escalation.notifying.join(', ') || 'nobody'}</bdi>.
              {details.escalation.paging?.length === 0 && ' Nobody is paged.'}
            </Fact>
          )}
          {stale !== undefined && <Fact name="stale">{inPageZone(stale)}</Fact>}
          {noDataSince && (
            <Fact name="no data">
              since <Time at={noDataSince} as="exact" /> <span class="soft">(</span>
              <Time at={noDataSince} />
              <span class="soft">)</span>
            </Fact>
          )}
          <Annotations annotations={annotations} />
          {origin !== null && <OriginFacts origin={origin} />}
          <Fact name="since">
            <Time at={since} as="exact" />{' '}
            <span class="soft age">
              (<Time at={since} />)
            </span>
          </Fact>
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
          <Fact name="labels">
            <Labels labels={labels} />
          </Fact>
        </dl>
      </section>
    </div>
  );
}

interface SendToProps {
  readonly labels: Readonly<Record<string, string>>;
  readonly kind: 'primary' | 'plain';
}

/** The link to a new subscription for alerts with the same name and severity. An alert with neither offers all its labels. */
function SendTo({ kind, labels }: SendToProps) {
  if (pastPoint !== null) return null;
  const all = equalTo(labels);
  const alike = all.filter(({ name }) => name === 'alertname' || name === 'severity');
  const matchers = filtersText(alike.length > 0 ? alike : all);
  return (
    <ButtonLink kind={kind} icon="notifications" href={editLink('subscriptions', { matchers })}>
      Send alerts like this to…
    </ButtonLink>
  );
}

async function copyLink(fingerprint: string): Promise<void> {
  const link = new URL(linkTo(['alerts', fingerprint]), location.href).href;
  try {
    await navigator.clipboard.writeText(link);
    showMessage('The link is copied.');
  } catch {
    // Browsers allow clipboard access only over HTTPS. Show the link instead, so that the user can copy it.
    showMessage(link);
  }
}
