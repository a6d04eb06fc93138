/** The banner's line that counts the active alerts that reach nobody. */

import { reachingNobody } from '../core/attention.ts';
import { counted } from '../core/counted.ts';
import { linkTo, route } from '../core/router.ts';
import { setup } from '../core/setup.ts';
import type { BannerLine } from './banner-lines.tsx';
import { lazy } from './lazy.tsx';

const NobodyDetails = lazy(async () => (await import('./nobody-details.tsx')).NobodyDetails);

export function nobodyLines(): readonly BannerLine[] {
  const found = reachingNobody.value;
  if (found === undefined) return [];
  const hasChannel = setup.value === null || (setup.value.receiver ?? setup.value.person) !== null;
  const text = (
    <>
      <a href={linkTo(['alerts'], { reaches: 'nobody' })}>
        {counted(found.count, 'alert reaches', 'alerts reach')} nobody
      </a>
      {hasChannel ? '.' : ': there is no channel yet. '}
      {!hasChannel && route.value.path[0] !== 'setup' && (
        <a href={linkTo(['setup'])}>Set up paging</a>
      )}
    </>
  );
  const details = hasChannel && <NobodyDetails {...found} />;
  return [{ key: 'nobody', tone: found.hasCritical ? 'bad' : 'warn', text, details }];
}
