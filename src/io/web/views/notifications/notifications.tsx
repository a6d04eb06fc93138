/**
 * The Notifications view, and its tab Deliveries. That tab lists notifications with their receivers, reasons and
 * results, and shows the state of each channel.
 */

import { Empty, Loading, Problem } from '../../components/notices.tsx';
import { resource } from '../../core/api.ts';
import { useData } from '../../core/data.ts';
import { integrationName } from '../../core/integrations.ts';
import { pastPoint } from '../../core/past.ts';
import { setQuery, type Route } from '../../core/router.ts';
import { editorOf, NewButton, OnlyNow, SectionHead } from '../definitions/section.tsx';
import { Integrations } from './integrations.tsx';
import { Item } from './item.tsx';
import './notifications.css';
import { Receivers, TimeIntervals } from './receivers.tsx';

const LIMIT = 200;

const TABS = [
  // This tab omits replaced notifications. While a receiver fails, every decision replaces one, and they would fill the
  // list.
  { name: 'latest', title: 'Latest', status: 'owed,trying,unconfirmed,delivered,rejected' },
  { name: 'waiting', title: 'Waiting', status: 'owed,trying,unconfirmed' },
  { name: 'refused', title: 'Not delivered', status: 'rejected' },
  { name: 'delivered', title: 'Delivered', status: 'delivered' },
  { name: 'replaced', title: 'Replaced', status: 'replaced' },
] as const;

const LISTS = [
  { kind: 'receivers', List: Receivers },
  { kind: 'time_intervals', List: TimeIntervals },
] as const;

export function Notifications({ path, query }: Route) {
  const editor = editorOf(query);
  if (editor !== null) return editor;
  const list = LISTS.find(({ kind }) => kind === query.get('show'));
  if (list === undefined) return <Deliveries path={path} query={query} />;
  return (
    <div class="page">
      <SectionHead view="Notifications" tab={list.kind}>
        <NewButton kind={list.kind} />
      </SectionHead>
      {pastPoint === null ? <list.List query={query} /> : <OnlyNow />}
    </div>
  );
}

function Deliveries({ path, query }: Route) {
  const tab = TABS.find(({ name }) => name === query.get('show')) ?? TABS[0];
  const integration = query.get('integration');
  const receiver = query.get('receiver');
  const chosen = integration === null ? receiver : integrationName(integration);
  const people = useData('/on-call', ['config']).value?.people ?? [];
  const list = resource('/notifications', {
    query: {
      status: tab.status,
      integration,
      receiver,
      limit: LIMIT,
    },
  });
  const { value, problem, isOld, refresh } = useData(list, ['notifications']);
  return (
    <div class="page">
      <SectionHead view="Notifications" tab="deliveries" />
      <Integrations chosen={integration} people={people} />
      <div class="bar">
        <div class="choice wraps statuses" role="group" aria-label="Status">
          {TABS.map(({ name, title }) => (
            <button
              key={name}
              type="button"
              aria-pressed={name === tab.name}
              onClick={() => setQuery({ show: name === 'latest' ? null : name })}
            >
              {title}
            </button>
          ))}
        </div>
        {chosen !== null && (
          <button
            type="button"
            class="label chosen"
            aria-label={`Show other receivers than ${chosen}, too`}
            onClick={() => setQuery({ integration: null, receiver: null })}
          >
            <span class="name">to</span> <bdi>{chosen}</bdi> ×
          </button>
        )}
        <span class="end soft small">Last 24 hours, newest first</span>
      </div>
      <Problem message={problem} onRetry={refresh} />
      {value === null && problem === null && <Loading />}
      {value?.length === 0 && !isOld && (
        <Empty title="None">
          {tab.name === 'latest' && chosen === null
            ? 'Nobody was notified in the last 24 hours.'
            : 'This node has no such notification. Older and very large ones are only in the log.'}
        </Empty>
      )}
      {path[0] !== undefined && value?.some(({ id }) => id === path[0]) === false && (
        <p class="soft">Notification {path[0]} is not among these: it may be replaced or older.</p>
      )}
      <ul class="framed">
        {value?.map((notification) => (
          <Item
            key={notification.id}
            notification={notification}
            isOfPerson={people.includes(notification.receiver)}
            isOpen={path[0] === notification.id}
          />
        ))}
      </ul>
      {value?.length === LIMIT && (
        <p class="soft small">The newest {LIMIT} are shown: choose a receiver to see older ones.</p>
      )}
    </div>
  );
}
