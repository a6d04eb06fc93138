/**
 * The warnings above the list of alerts. People who cannot be reached and failing channels come first, because real
 * alerts reach nobody. The next warning says that buttons or replies do not work. The other warnings say that alerts may
 * be missing: they are deferred or no longer reported, a check matches nothing or has no value, an intake refuses
 * events, or a monitor or a Prometheus rule fails.
 */

import { Icon } from '../../components/icon.tsx';
import {
  hasRefusedLogin,
  UnreachableWarning,
} from '../../components/notifications/unreachable.tsx';
import {
  downConnections,
  expiredAlerts,
  failingIntegrations,
  troubles,
  watchedLink,
} from '../../core/attention.ts';
import { counted } from '../../core/counted.ts';
import { channelName, integrationName } from '../../core/integrations.ts';
import { applied } from '../../core/live.ts';
import { pastPoint } from '../../core/past.ts';
import { linkTo } from '../../core/router.ts';
import { failedText } from '../../core/time.ts';
import './warnings.css';

const NAMED_MAX = 3;

export function Warnings({ isMinor }: { readonly isMinor: boolean }) {
  return (
    <>
      <UnreachableWarning />
      <FailingChannels />
      <DownConnections />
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
      <p>
        <strong>
          {counted(
            count,
            'alert is no longer reported by its sender',
            'alerts are no longer reported by their sender',
          )}
          :
        </strong>{' '}
        <bdi>{named.join(', ')}</bdi>
        {alerts.count > named.length && ' and others'}.{' '}
        {count === 1 ? 'Its problem' : 'Their problems'} may remain. Check that the sender, such as
        Prometheus, still runs. <a href={linkTo(['history'])}>Show the history</a>
      </p>
    </div>
  );
}

/** A channel with an obstacle is left out, because {@link UnreachableWarning} reports its cause. */
function FailingChannels() {
  const failing = failingIntegrations.value?.withoutObstacle ?? failingIntegrations.value;
  if (failing === undefined || failing.count === 0) return null;
  const named = failing.first.slice(0, NAMED_MAX);
  return (
    // This is no live region, because a screen reader would then announce each change of a duration.
    <section class="undelivered" aria-label="Failing channels">
      <Icon name="warning" />
      <ul>
        {named.map(({ failingSince, integration, isIdle, reason, receiver }) => (
          <li key={integration}>
            <a href={linkTo(['notifications'], { integration })}>
              <strong>
                <bdi>{receiver}</bdi>'s {channelName(integration)}{' '}
                {failedText(failingSince, isIdle)}
              </strong>{' '}
              (<bdi>{reason}</bdi>)
            </a>
          </li>
        ))}
        {failing.count > named.length && (
          <li>
            <a href={linkTo(['notifications'])}>and {failing.count - named.length} more</a>
          </li>
        )}
      </ul>
    </section>
  );
}

/** A connection whose credentials are refused is left out, because {@link UnreachableWarning} reports it. */
function DownConnections() {
  const down = downConnections.value.filter(({ integration }) => !hasRefusedLogin(integration));
  if (down.length === 0) return null;
  return (
    <section class="undelivered" aria-label="Answers that cannot arrive">
      <Icon name="warning" />
      <ul>
        {down.slice(0, NAMED_MAX).map(({ integration, integrations, problem }) => (
          <li key={integration}>
            <strong>
              Answers to <bdi>{integrationName(integration)}</bdi>
              {integrations > 1 && ` and ${integrations - 1} more`} cannot arrive
            </strong>{' '}
            (<bdi>{problem}</bdi>). Acknowledge here instead.
          </li>
        ))}
        {down.length > NAMED_MAX && <li>and {down.length - NAMED_MAX} more connections</li>}
      </ul>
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
