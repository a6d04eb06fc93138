/**
 * The banner's line that says that this cluster is a shard. A shard looks like any other cluster, but silences and
 * acknowledgements belong on the notifying cluster.
 */

import { applied } from '../core/live.ts';
import type { BannerLine } from './banner-lines.tsx';

export function shardLines(): readonly BannerLine[] {
  const shard = applied.value?.shard;
  if (shard === undefined) return [];
  const text = (
    <>
      This is shard <bdi>{shard.name}</bdi>.{' '}
      <a href={shard.notifyingUrl}>Open the notifying cluster</a>
    </>
  );
  const details =
    'It has only a part of the series, and silences and acknowledgements do not stop the alerts that it forwards. Add checks to the file that all shards share.';
  return [{ key: 'shard', tone: 'info', text, details }];
}
