/** The tab Subscriptions. Each row is a sentence that says which alerts go to whom. */

import { NameLink } from '../../components/name-link.tsx';
import { watchedLink } from '../../core/attention.ts';
import { namesText } from '../../core/names.ts';
import { linkTo } from '../../core/router.ts';
import { DefinitionList, Row } from '../definitions/list/definition-list.tsx';
import type { TabProps } from '../definitions/list/listing.tsx';
import { textsOf, timingText } from '../definitions/sentences.ts';
import { textOf, type Definition } from '../definitions/words.ts';
import { GAPS, URGENT, WARNINGS } from '../setup/matchers.ts';
import { spelled } from '../setup/own.ts';
import { selectorIn, valuesIn } from '../setup/selector.ts';
import { joined } from './names.tsx';

export function Subscriptions({ query }: TabProps) {
  const purpose = (
    <>
      A subscription sends the alerts with certain labels to a{' '}
      <a href={watchedLink('escalations')}>policy</a> or a{' '}
      <a href={watchedLink('receivers')}>receiver</a>. The alerts still take their{' '}
      <a href={linkTo(['routing'])}>routes</a> as well. The subscriptions of the guided setup leave
      out alerts that fire on purpose, such as Watchdog.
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
  const policy = textOf(subscription['escalation']);
  const receiver = textOf(subscription['receiver']);
  const timing = timingText(subscription);
  return (
    <p>
      <WhichAlerts matchers={textsOf(subscription['matchers'])} /> go to{' '}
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

/** The words for each list of matchers that the guided setup writes. */
const WORDS: readonly (readonly [matchers: readonly string[], words: string])[] = [
  [URGENT, 'Alerts above a warning'],
  [WARNINGS, 'Warnings'],
  [GAPS, 'Alerts about gaps in schedules'],
];

/** Names the alerts that satisfy all `matchers`, as the subject of a sentence. */
export function WhichAlerts({ matchers }: { readonly matchers: readonly string[] }) {
  const all = matchers.map(spelled);
  const [worded, words = 'Alerts'] =
    WORDS.find(([list]) => list.every((each) => all.includes(each))) ?? [];
  const others = all.filter((each) => !worded?.includes(each));
  const ofGaps = worded === GAPS ? selectorIn(others) : null;
  if (ofGaps?.label === 'schedule')
    return <bdi>Alerts about gaps in {namesText(valuesIn(ofGaps))}</bdi>;
  return (
    <>
      {words}
      {others.length > 0 && ' with '}
      {joined(others.map(matcherWords))}
    </>
  );
}

/** Shows a matcher. A regular expression that only lists values reads as `team="db" or "web"`. */
export function matcherWords(matcher: string) {
  const selector = selectorIn([matcher]);
  const values = selector && valuesIn(selector).map((value) => `"${value}"`);
  return <bdi class="label">{values ? `${selector.label}=${values.join(' or ')}` : matcher}</bdi>;
}
