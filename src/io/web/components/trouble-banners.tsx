/**
 * The banner's lines about Tocsin itself: one for each trouble of the member that serves this page, and one for members that
 * are down. Without them, all views would look normal even if nothing is being sent.
 */

import { PAGING_ALONE } from '#base/lib/text/failure-tolerance.ts';
import type { TroubleAnswer } from '#service/api/status.ts';
import { access } from '../core/access.ts';
import { applied } from '../core/live.ts';
import { linkTo } from '../core/router.ts';
import type { BannerLine } from './banner-lines.tsx';
import { manualLink } from './help.tsx';

/**
 * For each kind of trouble, the sentence of its line, and its section in the runbooks. The sentence is null if it would
 * only repeat the server's description of the problem, which then takes its place.
 */
const KINDS: Readonly<Record<string, readonly [sentence: string | null, section: string]>> = {
  'no-leader': [null, 'a-member-has-no-leader'],
  removed: [null, 'a-member-was-removed'],
  'etcd-unreachable': ['New members may not find this cluster.', 'etcd-is-unreachable'],
  'etcd-other-cluster': ['New members may not join this cluster.', 'etcd-names-another-cluster'],
  'refused-sender': ['A sender is refused, so alerts may be missing.', 'a-sender-is-refused'],
  'readings-dropped': ['Readings are dropped, so checks may not fire.', 'readings-are-dropped'],
  'input-refused': [null, 'a-limit-refuses-input'],
  'secret-file': [
    'A secret is unusable, so pages or polls may fail.',
    'the-file-of-a-secret-is-unusable',
  ],
  'disk-space': ['This member lacks disk space.', 'a-member-lacks-disk-space'],
  'backup-failed': ['The daily backup has failed.', 'a-backup-has-failed'],
  'accounts-flag-missing': [
    'This member takes alerts from anybody.',
    'a-member-runs-without-accounts',
  ],
};

export function ownTroubleLines(): readonly BannerLine[] {
  const troubles = applied.value?.troubles ?? [];
  const others = troubles.filter((trouble) => !isAboutCluster(trouble));
  return [...troubles.filter(isAboutCluster), ...others].map((trouble) => {
    const { consequence, kind, problem, remedy } = trouble;
    const [sentence, section] = KINDS[kind] ?? [null];
    const text = sentence ?? <bdi>{problem}</bdi>;
    // The sentence about a refused sender already gives the consequence, and the remedy is written for the command line.
    const isRefusal = kind === 'refused-sender';
    const details = (
      <>
        <p>
          {sentence !== null && <bdi>{problem}</bdi>} {!isRefusal && `${consequence} ${remedy}`}
        </p>
        <p class="bar">
          {isAboutCluster(trouble) && <a href={linkTo(['cluster'])}>Show the members</a>}
          {isRefusal &&
            access.value?.hasAccounts === true &&
            access.value.scopes.includes('admin') && (
              <a href={linkTo(['on-call'], { show: 'people' })}>Tokens</a>
            )}
          <a href={manualLink({ page: 'runbooks', ...(section && { section }) })}>Runbook</a>
        </p>
      </>
    );
    const tone = kind.startsWith('etcd') || kind === 'backup-failed' ? 'warn' : 'bad';
    return { key: kind, tone, text, details, isAnnounced: true };
  });
}

/** Whether the trouble says all that {@link memberLines} would say. */
function isAboutCluster({ kind }: TroubleAnswer): boolean {
  return kind === 'no-leader' || kind === 'removed';
}

/** Returns the line for members that are down, and for the first seconds without a leader. */
export function memberLines(): readonly BannerLine[] {
  if (applied.value === null) return [];
  const { down, leader, member, troubles = [] } = applied.value;
  if ((leader !== null && down.length === 0) || troubles.some(isAboutCluster)) return [];
  const isOne = down.length === 1;
  const text = (
    <>
      {leader === null && `${member} is not part of a working cluster, so pages may be late. `}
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
    </>
  );
  const details = `Tocsin works fully only while most members are up. ${PAGING_ALONE} Start or replace each member that is down.`;
  return [{ key: 'members', tone: 'bad', text, details, isAnnounced: true }];
}
