/** Lists what a person was notified of in the last 24 hours, and whether each message arrived. Earlier pages follow. */

import type { DefinitionItem } from '#service/api/definitions.ts';
import type { NotificationAnswer } from '#service/api/notifications.ts';
import { Problem } from '../../components/notices.tsx';
import { DeliveryStatus, reasonText } from '../../components/notifications/delivery-status.tsx';
import { Time } from '../../components/time/time.tsx';
import { resource } from '../../core/api.ts';
import { counted } from '../../core/counted.ts';
import { useData } from '../../core/data.ts';
import { channelName } from '../../core/integrations.ts';
import { linkTo } from '../../core/router.ts';
import { channelsOf } from '../definitions/sentences.ts';
import { EarlierPages } from './earlier-pages.tsx';

/** The number of notifications that are listed. The tab Deliveries has the older ones. */
const LISTED_MAX = 10;
/** The reasons of the notices that say who has taken an alert. */
const NOT_PAGES = ['acknowledged', 'reassigned'];
/** More notifications are fetched than listed, because the list leaves out these notices. */
const FETCHED_MAX = 5 * LISTED_MAX;

export function RecentPages({ item: { definition, name } }: { readonly item: DefinitionItem }) {
  const { problem, value: all } = useData(
    resource('/notifications', {
      query: {
        receiver: name,
        status: 'owed,trying,unconfirmed,delivered,rejected',
        limit: FETCHED_MAX,
      },
    }),
    ['notifications', 'config'],
  );
  const value = all && all.filter(({ reason }) => !NOT_PAGES.includes(reason)).slice(0, LISTED_MAX);
  // A notification has only the labels of its group, which may lack the name of the alert.
  const fingerprint = [...new Set(value?.flatMap(({ firing }) => firing.slice(0, 1)))];
  const alerts = useData(
    fingerprint.length === 0 ? null : resource('/alerts', { query: { fingerprint } }),
  ).value;
  const channels = channelsOf(definition);
  const row = (each: NotificationAnswer) => {
    const { decidedAt, firing, groupLabels, id, integration, resolved } = each;
    const alert = alerts?.find((one) => one.fingerprint === firing[0]);
    const count = firing.length + resolved.length;
    const subject = groupLabels['alertname'] ?? alert?.labels['alertname'];
    const channel = channels.find(({ key }) => integration === `${name}/${key}`);
    return (
      <li key={id}>
        <span>
          <a href={linkTo(['notifications', id], { receiver: name })}>
            <bdi>{subject ?? (count === 0 ? 'Notice' : counted(count, 'alert'))}</bdi>
          </a>{' '}
          {count === 1 && <bdi>{alert?.annotations['summary']}</bdi>}
          {count > 1 && subject !== undefined && counted(count, 'alert').replace(' ', '\u00a0')}
        </span>
        <DeliveryStatus {...each} />
        <p class="soft small">
          <Time at={decidedAt} /> · {channel?.title ?? channelName(integration)} ·{' '}
          {reasonText(each)}
        </p>
      </li>
    );
  };
  return (
    <>
      <section class="card parts">
        <h2>Recent pages</h2>
        <Problem message={problem} />
        {value?.length === 0 && (
          <p class="soft">
            <bdi>{name}</bdi> was not paged in the last 24 hours.
          </p>
        )}
        <ul class="lines">{value?.map(row)}</ul>
        {value?.length === LISTED_MAX && (
          <a href={linkTo(['notifications'], { receiver: name })}>
            Show all deliveries of the last 24 hours
          </a>
        )}
      </section>
      {value !== null && <EarlierPages key={name} person={name} recent={value} />}
    </>
  );
}
