/**
 * The warnings above the list of alerts. People who cannot be reached and failing channels come first, because real
 * alerts reach nobody. The next warning says that buttons or replies do not work. The other warnings say that alerts may
 * be missing: they are deferred or no longer reported, a check matches nothing or has no value, an intake refuses
 * events, or a monitor or a Prometheus rule fails.
 */

import { Details } from '../../components/details.tsx';
import { Icon } from '../../components/icon.tsx';
import { lazy } from '../../components/lazy.tsx';
import {
  downConnections,
  expiredAlerts,
  failingIntegrations,
  troubles,
  unreachable,
  watchedLink,
} from '../../core/attention.ts';
import { counted } from '../../core/counted.ts';
import { channelName } from '../../core/integrations.ts';
import { applied } from '../../core/live.ts';
import { pastPoint } from '../../core/past.ts';
import { linkTo } from '../../core/router.ts';
import { failedText } from '../../core/time.ts';
import './warnings.css';

const UnreachableWarning = lazy(
  async () => (await import('../../components/notifications/unreachable.tsx')).UnreachableWarning,
);
const DownConnections = lazy(async () => (await import('./down-connections.tsx')).DownConnections);

const NAMED_MAX = 3;

export function Warnings({ isMinor }: { readonly isMinor: boolean }) {
  return (
    <>
      {unreachable.value !== undefined && <UnreachableWarning />}
      <FailingChannels />
      {downConnections.value.length > 0 && <DownConnections />}
      <Deferred />
      <NoLongerReported />
      <Unwatched isMinor={isMinor} />
    </>
  );
}

/** The warning about deferred alerts, which would fire if there were capacity for them. */
function Deferred() {
  const count = pastPoint === null ? (applied.value?.deferred ?? 0) : 0;
  if (count === 0) return null;
  return (
    <div class="problem" role="alert">
      <Icon name="warning" />
      <span>
        {counted(count, 'alert is', 'alerts are')} deferred for lack of room, so nobody is notified.{' '}
        <a href={linkTo(['alerts'], { filter: '{@state="deferred"}' })}>Show all that wait</a>
      </span>
    </div>
  );
}

/** The warning about alerts that have left the list only because their sender fell silent. */
function NoLongerReported() {
  if (expiredAlerts.value === undefined) return null;
  const { alerts, count } = expiredAlerts.value;
  const named = alerts.names.slice(0, NAMED_MAX);
  return (
    <div class="unwatched" role="status">
      <Icon name="warning" />
      <div>
        <strong>
          {counted(
            count,
            'alert is no longer reported by its sender',
            'alerts are no longer reported by their sender',
          )}
          .
        </strong>
        <Details>
          <p>
            <bdi>{named.join(', ')}</bdi>
            {alerts.count > named.length && ' and others'}.{' '}
            {count === 1 ? 'Its problem' : 'Their problems'} may remain. Check that the sender, such
            as Prometheus, still runs.{' '}
            <a href={linkTo(['incidents'], { show: 'events' })}>Show the events</a>
          </p>
        </Details>
      </div>
    </div>
  );
}

/** A channel with an obstacle is left out, because {@link UnreachableWarning} reports its cause. */
function FailingChannels() {
  const failing = failingIntegrations.value?.withoutObstacle ?? failingIntegrations.value;
  if (failing === undefined || failing.count === 0) return null;
  const named = failing.first.slice(0, NAMED_MAX);
  const [first] = named;
  return (
    // This is no live region, because a screen reader would then announce each change of a duration.
    <section class="undelivered" aria-label="Failing channels">
      <Icon name="warning" />
      <div>
        <strong>
          {failing.count === 1 && first ? (
            <bdi>
              {first.receiver}'s {channelName(first.integration)}
            </bdi>
          ) : (
            counted(failing.count, 'channel')
          )}{' '}
          failed to deliver.
        </strong>
        <Details>
          {named.map(({ failingSince, integration, isIdle, reason, receiver }) => (
            <a key={integration} href={linkTo(['notifications'], { integration })}>
              <bdi>{receiver}</bdi>'s {channelName(integration)} {failedText(failingSince, isIdle)}{' '}
              (<bdi>{reason}</bdi>)
            </a>
          ))}
          {failing.count > named.length && (
            <a href={linkTo(['notifications'])}>and {failing.count - named.length} more</a>
          )}
        </Details>
      </div>
    </section>
  );
}

/** `isMinor` says that alerts are firing. The warning then has no background, so that it does not outshine them. */
function Unwatched({ isMinor }: { readonly isMinor: boolean }) {
  if (troubles.value.length === 0) return null;
  return (
    <div class={isMinor ? 'unwatched minor' : 'unwatched'} role="status">
      <Icon name="warning" />
      <ul>
        {troubles.value.map(({ count, names, tab, words }) => {
          const named = [...new Set(names)].slice(0, NAMED_MAX);
          return (
            <li key={words}>
              <strong>{words}:</strong>
              {named.map((name) => (
                <a
                  key={name}
                  href={tab === 'checks' ? linkTo(['checks'], { q: name }) : watchedLink(tab, name)}
                >
                  <bdi>{name}</bdi>
                </a>
              ))}
              {count > named.length && <a href={watchedLink(tab)}>show all</a>}
            </li>
          );
        })}
      </ul>
    </div>
  );
}
