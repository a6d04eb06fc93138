/**
 * The banner that says that this cluster is a shard. A shard looks like any other cluster, but silences and
 * acknowledgements belong on the notifying cluster.
 */

import { applied } from '../core/live.ts';

export function ShardBanner() {
  const shard = applied.value?.shard;
  if (shard === undefined) return null;
  return (
    <p class="stale lasting tone-info" style={{ fontWeight: 400 }} role="note">
      <strong>
        This is shard <bdi>{shard.name}</bdi>.
      </strong>{' '}
      It has only a part of the series, and silences and acknowledgements do not stop the alerts
      that it forwards. Add checks to the file that all shards share.{' '}
      <a href={shard.notifyingUrl}>Open the notifying cluster</a>
    </p>
  );
}
