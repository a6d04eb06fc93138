/**
 * The banners about the setup. One says that alerts reach nobody, or else that no alert could notify anybody: without
 * it, a new cluster would look as if it worked. The other marks the sample company.
 */

import { useEffect } from 'preact/hooks';
import { reachingNobody } from '../core/attention.ts';
import { useData } from '../core/data.ts';
import { pastPoint } from '../core/past.ts';
import { linkTo } from '../core/router.ts';
import { isSample, setup, showsFirstSteps } from '../core/setup.ts';
import { lazy } from './lazy.tsx';

const NobodyBanner = lazy(async () => (await import('./nobody-banner.tsx')).NobodyBanner);

/** Says that the node was started with `tocsin demo --sample`, so that nobody takes its incidents for real. */
export function SampleBanner() {
  if (!isSample(setup.value?.started)) return null;
  return (
    <p class="stale lasting tone-info" role="status">
      This is a sample company with an invented past.
    </p>
  );
}

export function SetupBanner({ view }: { readonly view: string }) {
  const { value } = useData(pastPoint === null ? '/setup' : null, ['config']);
  useEffect(() => {
    setup.value = value;
  }, [value]);
  if (reachingNobody.value !== undefined)
    return <NobodyBanner found={reachingNobody.value} view={view} />;
  if (setup.value === null || setup.value.canNotify || view === 'setup') return null;
  const hasChannel = (setup.value.receiver ?? setup.value.person) !== null;
  return (
    <p class="stale lasting tone-warn" role="status">
      Nobody can be notified yet:{' '}
      {hasChannel ? 'no check and no route leads to a channel' : 'there is no channel'}.{' '}
      {!(view === 'alerts' && showsFirstSteps.value) && (
        <a href={linkTo(['setup'])}>Set up paging</a>
      )}
    </p>
  );
}
