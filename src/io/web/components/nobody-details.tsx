/** The details of the banner about alerts that reach nobody: their names, the cause, and the way out. */

import { unreachedSentence } from '#base/lib/text/failure-text.ts';
import type { ReachingNobody } from '#service/api/status.ts';
import { watchedLink } from '../core/attention.ts';
import { nounOf } from '../core/nouns.ts';
import { viewOfTab } from '../core/places.ts';
import { linkTo } from '../core/router.ts';
import { manualLink } from './help.tsx';

const NAMED_MAX = 3;

export function NobodyDetails(found: ReachingNobody) {
  const named = found.alerts.names.slice(0, NAMED_MAX);
  return (
    <>
      <p>
        <bdi>{named.join(', ')}</bdi>
        {found.alerts.count > named.length && ' and others'}
        {/* The status has only the cause of the most urgent alert, which it names first. */}
        {named.length > 1 && (
          <>
            . The cause for <bdi>{named[0]}</bdi>
          </>
        )}
        : <bdi>{unreachedSentence(found)}.</bdi>
      </p>
      <p class="bar">
        <WayOut {...found} />{' '}
        <a href={manualLink({ page: 'routing', section: 'alerts-that-reach-nobody' })}>
          Is that intended?
        </a>
      </p>
    </>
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
