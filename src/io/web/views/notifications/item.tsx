/** One notification in the list. Its line expands to show the attempts and the message itself. */

import { useLayoutEffect, useRef } from 'preact/hooks';
import { answerText } from '#base/lib/text/failure-text.ts';
import type { NotificationAnswer } from '#service/api/notifications.ts';
import { Icon } from '../../components/icon.tsx';
import { Labels } from '../../components/labels.tsx';
import { equalTo } from '../../components/matchers/equal-to.ts';
import { Loading, Problem } from '../../components/notices.tsx';
import { DeliveryStatus, reasonText } from '../../components/notifications/delivery-status.tsx';
import { Time } from '../../components/time/time.tsx';
import { resource } from '../../core/api.ts';
import { watchedLink } from '../../core/attention.ts';
import { useData } from '../../core/data.ts';
import { filtersText } from '../../core/filters.ts';
import { channelName } from '../../core/integrations.ts';
import { go, linkTo, route } from '../../core/router.ts';
import { runTimeText } from '../../core/time.ts';

interface ItemProps {
  readonly notification: NotificationAnswer;
  readonly isOpen: boolean;
  readonly isOfPerson: boolean;
}

export function Item({ isOfPerson, isOpen, notification }: ItemProps) {
  const { decidedAt, groupLabels, id, integration, receiver } = notification;
  const line = useRef<HTMLButtonElement>(null);
  // Scroll to an item that starts out open, because a link may open a notification far down the list.
  useLayoutEffect(() => {
    if (isOpen) line.current?.scrollIntoView({ block: 'center' });
  }, []);
  const toggle = (): void => {
    const { query } = route.peek();
    go(linkTo(isOpen ? ['notifications'] : ['notifications', id], query), { replace: true });
  };
  return (
    <li class={isOpen ? 'notification open' : 'notification'}>
      <button ref={line} type="button" aria-expanded={isOpen} onClick={toggle}>
        <span class="when">
          <Icon name={isOpen ? 'down' : 'right'} />
          <Time at={decidedAt} />
        </span>
        <span class="state">
          <DeliveryStatus {...notification} />
        </span>
        <span class="who">
          <span>
            <strong>
              <bdi>{receiver}</bdi>
            </strong>{' '}
            <span class="soft small">{channelName(integration)}</span>
          </span>
          <span class="soft small">
            {reasonText(notification)} · {countText(notification)}
          </span>
        </span>
        <Labels labels={groupLabels} />
        <span class="soft small took">{tookText(notification)}</span>
      </button>
      {isOpen && <Details notification={notification} isOfPerson={isOfPerson} />}
    </li>
  );
}

function countText({ endings, firing, resolved, unnamed = [] }: NotificationAnswer): string {
  return Object.entries({
    firing: firing.length + unnamed.length,
    ...(endings ?? { resolved: resolved.length }),
  })
    .flatMap(([word, count]) => (count ? `${count} ${word}` : []))
    .join(', ');
}

function tookText({ attempts, tries }: NotificationAnswer): string {
  const last = attempts.at(-1);
  if (tries > 1) return `${tries} tries`;
  return last === undefined ? '' : runTimeText(last.tookMs);
}

function Details({ isOfPerson, notification }: Omit<ItemProps, 'isOpen'>) {
  const { attempts, firing, groupLabels, index, lastResult, nextTryAt, resolved, tries } =
    notification;
  // If there is only one alert, link to its page. A resolved alert is no longer in the list of alerts, but its page
  // still has its history.
  const [only, ...others] = [...firing, ...resolved];
  const filters = equalTo(groupLabels);
  return (
    <div class="details">
      <section>
        <h2>Attempts</h2>
        {attempts.length === 0 && (
          <p class="soft">{tries === 0 ? 'None yet.' : `${tries} so far. Last: ${lastResult}`}</p>
        )}
        <ol class="attempts">
          {attempts.map(({ node, result, startedAt, tookMs }, position) => (
            <li key={startedAt}>
              <span class="soft">{tries - attempts.length + position + 1}</span>
              <Time at={startedAt} as="second" day={startedAt ?? 0} />
              <span>{runTimeText(tookMs)}</span>
              <span>
                {answerText(result)} <span class="soft">(sent by {node})</span>
              </span>
            </li>
          ))}
        </ol>
        {nextTryAt !== null && (
          <p>
            Next try <Time at={nextTryAt} />
          </p>
        )}
        <p class="soft small">
          Decided by entry {index} of the log.{' '}
          {only !== undefined && others.length === 0 ? (
            <a href={linkTo(['alerts', only])}>This alert and its history</a>
          ) : (
            <a href={linkTo(['alerts'], { filter: filtersText(filters) })}>Alerts of this group</a>
          )}
          {' · '}
          <a href={`?at=${index}${linkTo(['alerts'])}`}>All alerts at that time</a>
          {' · '}
          <a href={watchedLink(isOfPerson ? 'people' : 'receivers', notification.receiver)}>
            About <bdi>{notification.receiver}</bdi>
          </a>
        </p>
      </section>
      <Message {...notification} />
    </div>
  );
}

/**
 * Renders the message of a notification. For a finished notification it is requested as of the entry that decided it,
 * because the current state may no longer have its alerts. A notification that a bundle carried shows that bundle.
 */
function Message({ bundle, id: ownId, status }: NotificationAnswer) {
  const id = bundle ?? ownId;
  const index = Number.parseInt(id, 10);
  const pathAt = (at: number | null) =>
    resource('/notifications/{id}/message', { id, query: { at } });
  const isOpen = status === 'owed' || status === 'trying';
  const then = useData(isOpen ? null : pathAt(index));
  const now = useData(isOpen || then.problem !== null ? pathAt(null) : null);
  const value = then.value ?? now.value;
  const { problem } = now;
  return (
    <section>
      <h2>Message</h2>
      {value === null && (problem === null ? <Loading /> : <Problem message={problem} />)}
      {value?.problem && <p class="soft">It cannot be shown: {value.problem}.</p>}
      {value?.messages.map(({ readable, text, to }, position) => (
        <figure key={position}>
          <figcaption class="soft small">
            to <bdi>{to}</bdi>
            {!value.isExact && ', made of the alerts as they are now'}
            {value.missing > 0 && `, without ${value.missing} that are forgotten`}
          </figcaption>
          <div class="readable" tabIndex={0} dir="auto">
            {readable.title !== '' && <strong>{readable.title}</strong>}
            {readable.text}
          </div>
          <details>
            <summary class="soft small">Request</summary>
            <pre tabIndex={0}>{text}</pre>
          </details>
        </figure>
      ))}
    </section>
  );
}
