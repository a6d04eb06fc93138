/**
 * The lines that the banner has only above the list of alerts. Failing channels come first, because real alerts reach nobody.
 * The other lines say that alerts may be missing: they are deferred or no longer reported, a check matches nothing or has
 * no value, an intake refuses events, or a monitor or a Prometheus rule fails.
 */

import type { BannerLine } from '../../components/banner-lines.tsx';
import { expiredAlerts, failingIntegrations, troubles, watchedLink } from '../../core/attention.ts';
import { counted } from '../../core/counted.ts';
import { channelName } from '../../core/integrations.ts';
import { applied } from '../../core/live.ts';
import { pastPoint } from '../../core/past.ts';
import { linkTo } from '../../core/router.ts';
import { failedText } from '../../core/time.ts';

const NAMED_MAX = 3;

export function warningLines(): readonly BannerLine[] {
  return [...failingLines(), ...deferredLines(), ...expiredLines(), ...unwatchedLines()];
}

/** A channel with an obstacle is left out, because `unreachableLines` reports its cause. */
function failingLines(): readonly BannerLine[] {
  const failing = failingIntegrations.value?.withoutObstacle ?? failingIntegrations.value;
  if (failing === undefined || failing.count === 0) return [];
  const links = failing.first
    .slice(0, NAMED_MAX)
    .map(({ failingSince, integration, isIdle, reason, receiver }) => (
      <a key={integration} href={linkTo(['notifications'], { integration })}>
        <bdi>{receiver}</bdi>'s {channelName(integration)} {failedText(failingSince, isIdle)} (
        <bdi>{reason}</bdi>)
      </a>
    ));
  const isOne = failing.count === 1;
  const text = isOne ? <>{links}.</> : `${failing.count} channels failed to deliver.`;
  const details = (
    <>
      {!isOne && links}
      {failing.count > links.length && (
        <a href={linkTo(['notifications'])}>and {failing.count - links.length} more</a>
      )}
      <p>Messages may not arrive. Correct the channel, and send a test.</p>
    </>
  );
  return [{ key: 'failing', tone: 'bad', text, details }];
}

/** Deferred alerts would fire if there were capacity for them. */
function deferredLines(): readonly BannerLine[] {
  const count = pastPoint === null ? (applied.value?.deferred ?? 0) : 0;
  if (count === 0) return [];
  const text = (
    <>
      {counted(count, 'alert is', 'alerts are')} deferred for lack of room, so nobody is notified.{' '}
      <a href={linkTo(['alerts'], { filter: '{@state="deferred"}' })}>Show all that wait</a>
    </>
  );
  return [{ key: 'deferred', tone: 'bad', text, isAnnounced: true }];
}

/** Expired alerts have left the list only because their sender fell silent. */
function expiredLines(): readonly BannerLine[] {
  if (expiredAlerts.value === undefined) return [];
  const { alerts, count } = expiredAlerts.value;
  const named = alerts.names.slice(0, NAMED_MAX);
  const text = `${counted(count, 'alert is no longer reported by its sender', 'alerts are no longer reported by their sender')}.`;
  const details = (
    <p>
      <bdi>{named.join(', ')}</bdi>
      {alerts.count > named.length && ' and others'}.{' '}
      {count === 1 ? 'Its problem' : 'Their problems'} may remain. Check that the sender, such as
      Prometheus, still runs.{' '}
      <a href={linkTo(['incidents'], { show: 'events' })}>Show the events</a>
    </p>
  );
  return [{ key: 'expired', tone: 'warn', text, details }];
}

function unwatchedLines(): readonly BannerLine[] {
  return troubles.value.map(({ count, names, tab, words }) => {
    const named = [...new Set(names)].slice(0, NAMED_MAX);
    const text = (
      <span class="unwatched">
        {words}:
        {named.map((name) => [
          ' ',
          <a
            key={name}
            href={tab === 'checks' ? linkTo(['checks'], { q: name }) : watchedLink(tab, name)}
          >
            <bdi>{name}</bdi>
          </a>,
        ])}{' '}
        {count > named.length && <a href={watchedLink(tab)}>show all</a>}
      </span>
    );
    const details = 'Alerts may be missing. Press a name to see the cause.';
    return { key: words, tone: 'warn', text, details };
  });
}
