/**
 * The banners about Tocsin itself: one for each trouble of the member that serves this page, and one for members that
 * are down. Without them, all views would look normal even if nothing is being sent.
 */

import type { AppliedEvent } from '../../service/api/events.ts';
import type { TroubleAnswer } from '../../service/api/status.ts';
import { applied } from '../core/live.ts';
import { linkTo } from '../core/router.ts';
import { manualLink, type Place } from './help.tsx';

const RUNBOOKS: Readonly<Record<string, Place>> = {
  'no-leader': { page: 'runbooks', section: 'a-member-has-no-leader' },
  removed: { page: 'runbooks', section: 'a-member-was-removed' },
  'etcd-unreachable': { page: 'runbooks', section: 'etcd-is-unreachable' },
  'etcd-other-cluster': { page: 'runbooks', section: 'etcd-names-another-cluster' },
  'refused-sender': { page: 'runbooks', section: 'a-sender-is-refused' },
  'secret-file': { page: 'runbooks', section: 'the-file-of-a-secret-is-unusable' },
};

export function TroubleBanners() {
  if (applied.value === null) return null;
  const { troubles = [] } = applied.value;
  return (
    <>
      {!troubles.some(isAboutCluster) && <ClusterBanner {...applied.value} />}
      {troubles.map((trouble) => (
        <TroubleBanner key={trouble.kind} {...trouble} />
      ))}
    </>
  );
}

/** Whether the trouble says all that {@link ClusterBanner} would say. */
function isAboutCluster({ kind }: TroubleAnswer): boolean {
  return kind === 'no-leader' || kind === 'removed';
}

function TroubleBanner(trouble: TroubleAnswer) {
  const { consequence, kind, problem, remedy } = trouble;
  const tone = kind.startsWith('etcd') ? ' tone-warn' : '';
  return (
    <p class={`stale lasting own-trouble${tone}`} role="alert">
      <bdi>{problem}</bdi> {consequence} <span class="remedy">{remedy}</span>{' '}
      {isAboutCluster(trouble) && <a href={linkTo(['cluster'])}>Show the members</a>}{' '}
      <a href={manualLink(RUNBOOKS[kind] ?? { page: 'runbooks' })}>Runbook</a>
    </p>
  );
}

/**
 * The banner for members that are down, and for the first seconds without a leader. A member of an earlier build may
 * answer at the same address, and it does not send `down`.
 */
function ClusterBanner({ down = [], leader, member }: Partial<AppliedEvent>) {
  if (leader !== null && down.length === 0) return null;
  const isOne = down.length === 1;
  return (
    <p class={leader === null ? 'stale' : 'stale lasting'} role="alert">
      {leader === null &&
        `${member} is not part of a working cluster. Either it is cut off and what you see is old, or nobody is notified until most members work together again. `}
      {down.length > 0 && (
        <>
          {isOne ? 'Member' : 'Members'} <bdi>{down.join(', ')}</bdi>{' '}
          {leader === null
            ? `${isOne ? 'does' : 'do'} not answer it`
            : `${isOne ? 'is' : 'are'} down`}
          .{' '}
        </>
      )}
      <a href={linkTo(['cluster'])}>Show the members</a>
    </p>
  );
}
