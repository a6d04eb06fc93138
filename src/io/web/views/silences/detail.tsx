/**
 * The page of one silence. It shows the alerts that match, what the silence has muted, and the buttons that change
 * it.
 */

import { authorText } from '#base/lib/text/author-text.ts';
import type { SilenceDetails } from '#service/api/silences.ts';
import { Button, ButtonLink } from '../../components/button.tsx';
import { Loading, Problem } from '../../components/notices.tsx';
import { Time } from '../../components/time/time.tsx';
import { resource } from '../../core/api.ts';
import { counted } from '../../core/counted.ts';
import { useData } from '../../core/data.ts';
import { parseFilters } from '../../core/filters.ts';
import { linkTo } from '../../core/router.ts';
import { now, spanText } from '../../core/time.ts';
import { againLink, alertsLink, extend } from './actions.ts';
import { AlertRows } from './alert-rows.tsx';
import { ExpireButton } from './expire.tsx';
import { Matchers, StateMark } from './parts.tsx';
import { MatchedAlerts } from './preview.tsx';

const HOUR_MS = 3_600_000;

export function SilenceDetail({ id }: { readonly id: string }) {
  const path = resource('/silences/{id}', { id });
  const { value, problem, refresh } = useData(path, ['silences', 'alerts']);
  if (value === null) return problem === null ? <Loading /> : <Problem message={problem} />;
  const { comment, createdBy, matchers, startsAt, status, user } = value;
  return (
    <article class="page">
      <a class="way-back" href={linkTo(['silences'])}>
        ← Silences
      </a>
      <div class="bar">
        <h1>{comment === '' ? 'No reason given' : comment}</h1>
        <StateMark {...value} />
      </div>
      <Matchers matchers={matchers} />
      <Lifetime {...value} />
      <div class="bar changes silence-tools">
        {status.state === 'expired' ? (
          <ButtonLink icon="refresh" needs="silence" href={againLink(value)}>
            Silence again
          </ButtonLink>
        ) : (
          <>
            {[1, 4, 24].map((hours) => (
              <Button
                key={hours}
                needs="silence"
                onClick={() => void extend([value], hours * HOUR_MS).then(refresh)}
              >
                +{hours}h
              </Button>
            ))}
            <ButtonLink icon="edit" needs="silence" href={linkTo(['silences', id, 'edit'])}>
              Edit
            </ButtonLink>
            <ExpireButton kind="danger" silences={[value]} onDone={refresh} />
          </>
        )}
      </div>
      <p class="soft">
        By <bdi>{authorText(createdBy, user)}</bdi>, {status.state === 'active' ? 'since' : 'from'}{' '}
        <Time at={startsAt} as="minute" />
      </p>
      <div class="halves">
        <Silenced {...value} />
        {status.state !== 'expired' && <Matching {...value} />}
      </div>
    </article>
  );
}

/** A progress bar that shows how much of the silence's duration has elapsed. */
function Lifetime({ endsAt, startsAt, status }: SilenceDetails) {
  const from = Date.parse(startsAt);
  const to = Date.parse(endsAt);
  const percent = Math.min(100, Math.max(0, (100 * (now.value - from)) / Math.max(1, to - from)));
  const words = {
    active: `ends in ${spanText(to - now.value)}`,
    pending: `begins in ${spanText(from - now.value)}`,
    expired: `ended after ${spanText(to - from)}`,
  } as const;
  return (
    <div class="lifetime">
      <progress aria-label="Time that is over" max={100} value={Math.round(percent)} />
      <strong>{words[status.state]}</strong>
      <span class="soft">
        {status.state === 'pending' && (
          <>
            <Time at={startsAt} as="minute" /> until{' '}
          </>
        )}
        <Time at={endsAt} as="minute" />
      </span>
    </div>
  );
}

function Silenced({ latest, withheld }: SilenceDetails) {
  return (
    <section class="card">
      <h2>Silenced so far</h2>
      {withheld === null ? (
        <p class="soft">
          At that time, Tocsin did not count what a silence muted. The log has every silenced
          notification: <code>tocsin replay</code> shows them.
        </p>
      ) : (
        <>
          <p class="figure">
            <strong>{withheld.alerts.toLocaleString('en')}</strong>{' '}
            {withheld.alerts === 1 ? 'alert' : 'alerts'}
            {withheld.notifications !== null &&
              ` in ${counted(withheld.notifications, 'notification')}`}
          </p>
          {withheld.alerts === 0 ? (
            <p class="soft">It has not stopped any notification yet.</p>
          ) : (
            <AlertRows
              rows={latest.map(({ fingerprint, firstAt, labels, lastAt }) => ({
                fingerprint,
                labels: labelsOf(labels),
                note: (
                  <>
                    <Time at={firstAt} />
                    {lastAt !== firstAt && (
                      <>
                        {' '}
                        to <Time at={lastAt} />
                      </>
                    )}
                  </>
                ),
              }))}
            />
          )}
          {withheld.alerts > latest.length && (
            <p class="soft small">Only the latest {latest.length} are listed.</p>
          )}
        </>
      )}
    </section>
  );
}

/**
 * Parses the labels of a silenced alert, which the server keeps as a string because the alert itself may be gone. A
 * string that was truncated cannot be parsed, and is shown as it is.
 */
function labelsOf(text: string): Readonly<Record<string, string>> {
  const parsed = parseFilters(text);
  if (!parsed.ok) return { labels: text };
  return Object.fromEntries(parsed.filters.map(({ name, value }) => [name, value]));
}

function Matching(silence: SilenceDetails) {
  const { alerts, matching } = silence;
  return (
    <section class="card">
      <h2>Matches now</h2>
      <p class="figure">
        <strong>{(matching ?? 0).toLocaleString('en')}</strong> firing{' '}
        {matching === 1 ? 'alert' : 'alerts'}
      </p>
      <MatchedAlerts alerts={alerts} />
      {alerts.length > 0 && (
        <p>
          <a href={alertsLink(silence)}>Show them among the alerts</a>
        </p>
      )}
    </section>
  );
}
