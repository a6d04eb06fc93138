/** Lists a person's pages from the journal, which keeps them long after the state has dropped their notifications. */

import { useState } from 'preact/hooks';
import type { RecordedPages } from '#service/api/history.ts';
import type { NotificationAnswer } from '#service/api/notifications.ts';
import { Button } from '../../components/button.tsx';
import { Loading, Problem } from '../../components/notices.tsx';
import { DeliveryStatus } from '../../components/notifications/delivery-status.tsx';
import { Time } from '../../components/time/time.tsx';
import { resource } from '../../core/api.ts';
import { counted } from '../../core/counted.ts';
import { useData } from '../../core/data.ts';
import { channelName } from '../../core/integrations.ts';
import { linkTo } from '../../core/router.ts';
import { inPageZone } from '../../core/time.ts';

/** The number of pages in the first request, and in each further request. */
const LIMITS = [20, 100, 500, 2_500];

interface EarlierPagesProps {
  readonly person: string;
  /** The notifications that are listed above. Their pages are left out here. */
  readonly recent: readonly NotificationAnswer[];
}

export function EarlierPages({ person, recent }: EarlierPagesProps) {
  const [step, setStep] = useState(0);
  const { isOld, problem, refresh, value } = useData(
    resource('/history/pages', { query: { person, limit: LIMITS[step] } }),
  );
  const pages = value?.pages.filter((page) => recent.every(({ id }) => id !== page.notification));
  return (
    <section class="card parts">
      <h2>Earlier pages</h2>
      {pages?.length === 0 && !value?.more && <p class="soft">No earlier page is recorded.</p>}
      <ul class="lines">
        {pages?.map((page) => (
          <Page key={page.notification} {...page} />
        ))}
      </ul>
      {value?.unknown.map((text) => (
        <p key={text} class="soft small">
          Not known: {inPageZone(text)}
        </p>
      ))}
      <Problem message={problem} onRetry={refresh} />
      {isOld && problem === null && <Loading />}
      {!isOld && value?.more && (
        <p>
          {step + 1 < LIMITS.length ? (
            <Button onClick={() => setStep(step + 1)}>Show older pages</Button>
          ) : (
            <a href={linkTo(['incidents'], { show: 'events', kind: 'sent', range: '1y' })}>
              Find older pages among the events
            </a>
          )}
        </p>
      )}
    </section>
  );
}

function Page({
  alertCount,
  alerts: [alert],
  at,
  integration,
  policy,
  reason,
  result,
}: RecordedPages['pages'][number]) {
  return (
    <li>
      <span>
        {alert && (
          <a href={linkTo(['alerts', alert.fingerprint])}>
            <bdi>{alert.labels['alertname'] ?? 'Alert'}</bdi>
          </a>
        )}{' '}
        <bdi>{alert && alertCount === 1 ? alert.summary : counted(alertCount, 'alert')}</bdi>
      </span>
      <DeliveryStatus status={result} uncertain={false} />
      <p class="soft small">
        <Time at={at} as="second" /> · {channelName(integration)} · {reason}
        {policy !== undefined && (
          <>
            {' '}
            · <bdi>{policy}</bdi>
          </>
        )}
      </p>
    </li>
  );
}
