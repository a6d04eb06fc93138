/** The tabs Receivers and Time intervals. */

import { TestPanel } from '../../components/notifications/test-panel.tsx';
import { watchedLink } from '../../core/attention.ts';
import { linkTo } from '../../core/router.ts';
import {
  ChannelList,
  ChannelMarks,
  failingNames,
  useDeliveries,
} from '../definitions/list/channels.tsx';
import { DefinitionList, Row } from '../definitions/list/definition-list.tsx';
import { EditButton, Owner } from '../definitions/list/definition.tsx';
import { Entry, type TabProps } from '../definitions/list/listing.tsx';
import { channelsText, periodsOf, promisesOf } from '../definitions/sentences.ts';

export function Receivers({ query }: TabProps) {
  const deliveries = useDeliveries();
  const failing = failingNames(deliveries);
  const purpose = (
    <>
      A receiver is a place that notifications go to, such as a ticket system. Alerts reach it
      through a <a href={watchedLink('subscriptions')}>subscription</a>, a{' '}
      <a href={watchedLink('checks')}>check</a> or a <a href={linkTo(['routing'])}>route</a>. Add a
      team’s chat on the <a href={watchedLink('teams')}>team’s page</a>.
    </>
  );
  return (
    <DefinitionList kind="receivers" query={query} purpose={purpose} troubled={failing}>
      {(item) => (
        <Entry
          key={item.name}
          id={item.name}
          isBad={failing.includes(item.name)}
          line={
            <>
              <span class="subject">
                <span>
                  <bdi class="title">{item.name}</bdi> <Owner {...item} />
                </span>
                <span class="soft">{channelsText(item.definition)}</span>
              </span>
              <span class="counts">
                <ChannelMarks item={item} deliveries={deliveries} />
              </span>
            </>
          }
        >
          <div class="parts">
            <ChannelList item={item} deliveries={deliveries} />
            {promisesOf(item.definition).map((text) => (
              <p key={text}>{text}</p>
            ))}
            <div class="trying">
              <EditButton kind="receivers" {...item} />
              <TestPanel kind="receivers" name={item.name} version={item.version} />
            </div>
          </div>
        </Entry>
      )}
    </DefinitionList>
  );
}

export function TimeIntervals({ query }: TabProps) {
  const purpose =
    'A time interval says when a route, a subscription or a rotation is muted or active.';
  return (
    <DefinitionList kind="time_intervals" query={query} purpose={purpose}>
      {(item) => (
        <Row key={item.name} kind="time_intervals" item={item}>
          <p>{periodsOf(item.definition).join('; ') || 'Never'}</p>
        </Row>
      )}
    </DefinitionList>
  );
}
