/** The alert of a link that has no row in the list, and the warning of deferred alerts. */

import type { ExplanationAnswer } from '../../../../api/notifications.ts';
import { Labels } from '../../components/labels.tsx';
import { Icon } from '../../components/icon.tsx';
import { Time } from '../../components/time.tsx';
import { withQuery } from '../../core/address.ts';
import { counted } from '../../core/counted.ts';
import { useData } from '../../core/data.ts';
import { applied } from '../../core/live.ts';
import { asked } from '../../core/past.ts';
import { linkTo } from '../../core/router.ts';
import { History } from './history.tsx';
import { Waiting } from './origin.tsx';

/** The alert of a link. */
export function NotFiring({ fingerprint }: { readonly fingerprint: string }) {
  const { value } = useData<ExplanationAnswer>(
    withQuery('tocsin/v1/explain', { alert: fingerprint }),
    ['alerts', 'pending'],
  );
  const [pending] = value?.pending ?? [];
  const [ended] = value?.alerts.filter(({ state }) => state === 'resolved') ?? [];
  const labels = (pending ?? ended)?.labels;
  return (
    <section class="card gone">
      {pending !== undefined ? (
        <Waiting {...pending} />
      ) : (
        <p>
          The alert of this link does not fire.
          {ended !== undefined && (
            <>
              {' '}
              It was resolved <Time at={ended.endsAt} />.
            </>
          )}
        </p>
      )}
      {labels !== undefined && <Labels labels={labels} />}
      <History fingerprint={fingerprint} isFirst />
    </section>
  );
}

/** Alerts that would fire if there were capacity. */
export function Deferred() {
  const count = asked === null ? (applied.value?.deferred ?? 0) : 0;
  if (count === 0) return null;
  return (
    <div class="problem" role="alert">
      <Icon name="warning" />
      <span>
        {counted(count, 'alert is', 'alerts are')} deferred for lack of room, so nobody is notified.{' '}
        <a href={linkTo(['alerts'], { filter: '{@state="deferred"}' })}>Show all that wait</a>
      </span>
    </div>
  );
}
