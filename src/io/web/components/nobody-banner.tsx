/** The banner that counts the active alerts that reach nobody. */

import type { ReachingNobody } from '#service/api/status.ts';
import { counted } from '../core/counted.ts';
import { linkTo } from '../core/router.ts';
import { setup } from '../core/setup.ts';
import { Details } from './details.tsx';
import { lazy } from './lazy.tsx';

const NobodyDetails = lazy(async () => (await import('./nobody-details.tsx')).NobodyDetails);

interface Props {
  readonly found: ReachingNobody;
  /** The name of the current view. */
  readonly view: string;
}

export function NobodyBanner({ found, view }: Props) {
  const { count, hasCritical } = found;
  const hasChannel = setup.value === null || (setup.value.receiver ?? setup.value.person) !== null;
  return (
    // This is no live region, because a screen reader would then announce each change of the count.
    <section
      class={hasCritical ? 'stale lasting' : 'stale lasting tone-warn'}
      aria-label="Alerts that reach nobody"
    >
      <a href={linkTo(['alerts'], { reaches: 'nobody' })}>
        {counted(count, 'alert reaches', 'alerts reach')} nobody
      </a>
      {hasChannel ? '.' : ': there is no channel yet. '}
      {hasChannel ? (
        <Details key={view}>
          <NobodyDetails {...found} />
        </Details>
      ) : (
        view !== 'setup' && <a href={linkTo(['setup'])}>Set up paging</a>
      )}
    </section>
  );
}
