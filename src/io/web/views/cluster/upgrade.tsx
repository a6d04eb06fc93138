/**
 * The notice about an upgrade that is not finalized. It shows the versions, that members can still go back, and when
 * and how the upgrade is finalized.
 */

import type { NodeStatusAnswer } from '#service/api/status.ts';
import { Icon } from '../../components/icon.tsx';
import { Time } from '../../components/time/time.tsx';

export function Upgrade({ upgrade }: Pick<NodeStatusAnswer, 'upgrade'>) {
  if (!upgrade.canGoBack) return null;
  const { availableVersion, command, finalizeAt, reducerVersion, waitingFor } = upgrade;
  const isPossible = waitingFor.every(({ reason }) => reason === 'manual');
  return (
    <p class="health tone-info">
      <Icon name="info" />
      <span>
        <strong>The upgrade is not finalized: members can still go back</strong> to a release that
        has reducer version {reducerVersion}, which is in force. Version {availableVersion} is
        available.{' '}
        {finalizeAt === null ? (
          <>
            It is not finalized automatically while{' '}
            <bdi>{waitingFor.map(({ message }) => message).join(', ')}</bdi>.
          </>
        ) : (
          <>
            It is finalized automatically <Time at={finalizeAt} /> (
            <Time at={finalizeAt} as="minute" />
            ).
          </>
        )}{' '}
        To finalize it {isPossible ? 'now' : 'once all members run the new release'}, run{' '}
        <code>{command}</code>.
      </span>
    </p>
  );
}
