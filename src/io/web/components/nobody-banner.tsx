/** The banner that names the active alerts that reach nobody, and offers the way out. */

import { unreachedSentence } from '../../base/lib/text/failure-text.ts';
import type { ReachingNobody } from '../../service/api/status.ts';
import { watchedLink } from '../core/attention.ts';
import { counted } from '../core/counted.ts';
import { nounOf } from '../core/nouns.ts';
import { viewOfTab } from '../core/places.ts';
import { linkTo } from '../core/router.ts';
import { setup } from '../core/setup.ts';
import { manualLink } from './help.tsx';
import './nobody-banner.css';

const NAMED_MAX = 3;

interface Props {
  readonly found: ReachingNobody;
  /** The name of the current view. */
  readonly view: string;
}

export function NobodyBanner({ found, view }: Props) {
  const { alerts, count, hasCritical } = found;
  const named = alerts.names.slice(0, NAMED_MAX);
  const hasChannel = setup.value === null || (setup.value.receiver ?? setup.value.person) !== null;
  return (
    // This is no live region, because a screen reader would then announce each change of the count.
    <section
      class={hasCritical ? 'stale lasting unheard' : 'stale lasting unheard tone-warn'}
      aria-label="Alerts that reach nobody"
    >
      <p>
        <a href={linkTo(['alerts'], { reaches: 'nobody' })}>
          {counted(count, 'alert reaches', 'alerts reach')} nobody
        </a>
        : <bdi>{named.join(', ')}</bdi>
        {alerts.count > named.length && ' and others'}.{' '}
        <bdi class="cause">
          {hasChannel ? `${unreachedSentence(found)}.` : 'There is no channel yet.'}
        </bdi>
      </p>{' '}
      {hasChannel ? (
        <span class="ways">
          <WayOut {...found} />{' '}
          <a href={manualLink({ page: 'routing', section: 'alerts-that-reach-nobody' })}>
            Is that intended?
          </a>
        </span>
      ) : (
        view !== 'setup' && <a href={linkTo(['setup'])}>Set up paging</a>
      )}
    </section>
  );
}

function WayOut({
  emptySchedule,
  matchers,
  matchesNoSubscription,
  policy,
  source,
}: ReachingNobody) {
  if (emptySchedule !== undefined)
    return (
      <a href={linkTo(['on-call', emptySchedule], { override: 'new' })}>
        Put somebody on call with an override
      </a>
    );
  if (source !== null) {
    const noun = nounOf(source.kind);
    return <a href={watchedLink(source.kind, source.name)}>Choose whom the {noun} notifies</a>;
  }
  if (policy !== null) return <a href={watchedLink('escalations', policy)}>Open the policy</a>;
  if (matchers === null) return null;
  const edit = 'subscriptions';
  return (
    <>
      {matchesNoSubscription && (
        <>
          <a href={watchedLink(edit)}>Check the subscriptions</a>{' '}
        </>
      )}
      <a href={linkTo([viewOfTab(edit)], { edit, matchers })}>Create a subscription</a>
    </>
  );
}
