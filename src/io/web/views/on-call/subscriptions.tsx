/** The tab Subscriptions. Each row is a sentence that says which alerts go to whom. */

import { Fragment } from 'preact';
import { NameLink } from '../../components/name-link.tsx';
import { watchedLink } from '../../core/attention.ts';
import { linkTo } from '../../core/router.ts';
import { DefinitionList, Row } from '../definitions/list/definition-list.tsx';
import type { TabProps } from '../definitions/list/listing.tsx';
import { textsOf, timingText } from '../definitions/sentences.ts';
import { textOf, type Definition } from '../definitions/words.ts';

export function Subscriptions({ query }: TabProps) {
  const purpose = (
    <>
      A subscription sends the alerts with certain labels to a{' '}
      <a href={watchedLink('escalations')}>policy</a> or a{' '}
      <a href={watchedLink('receivers')}>receiver</a>. The alerts still take their{' '}
      <a href={linkTo(['routing'])}>routes</a> as well.
    </>
  );
  return (
    <DefinitionList kind="subscriptions" query={query} purpose={purpose}>
      {(item) => (
        <Row key={item.name} kind="subscriptions" item={item}>
          <Sentence subscription={item.definition} />
        </Row>
      )}
    </DefinitionList>
  );
}

function Sentence({ subscription }: { readonly subscription: Definition }) {
  const [policy, receiver] = [textOf(subscription['escalation']), textOf(subscription['receiver'])];
  const timing = timingText(subscription);
  return (
    <p>
      Alerts with{' '}
      {textsOf(subscription['matchers']).map((matcher, i) => (
        <Fragment key={i}>
          {i > 0 && ' and '}
          <bdi class="label">{matcher}</bdi>
        </Fragment>
      ))}{' '}
      go to{' '}
      {policy !== '' && (
        <>
          the policy <NameLink kind="escalations" name={policy} />
        </>
      )}
      {policy !== '' && receiver !== '' && ' and to '}
      {receiver !== '' && (
        <>
          the receiver <NameLink kind="receivers" name={receiver} />
        </>
      )}
      {timing && `, ${timing}`}
      {subscription['otherwise'] === true &&
        ', unless another subscription pages for them and can wake somebody'}
      .
    </p>
  );
}
