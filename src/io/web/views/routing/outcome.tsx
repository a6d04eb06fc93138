/** Says who would be notified on each route that an alert takes, and what would mute the alert. */

import type { ListedPolicy, ListedRoute, RoutingAnswer, TakenRoute } from '#service/api/routing.ts';
import { Fact } from '../../components/fact.tsx';
import { Labels } from '../../components/labels.tsx';
import { Mark } from '../../components/mark.tsx';
import { NameLink } from '../../components/name-link.tsx';
import { recipientsOf } from '../../core/recipients.ts';
import { linkTo } from '../../core/router.ts';
import { spanText } from '../../core/time.ts';
import { hasReceiver, Matchers, Recipient } from './parts.tsx';

interface OutcomeProps {
  readonly taken: readonly TakenRoute[];
  readonly routing: RoutingAnswer;
}

export function Outcome({ routing, taken }: OutcomeProps) {
  return (
    <>
      <h2>Who would be notified</h2>
      <ul class="outcome">
        {taken.map((route) => (
          <li key={route.id}>
            <Taken route={route} routing={routing} />
          </li>
        ))}
      </ul>
    </>
  );
}

interface TakenProps {
  readonly route: TakenRoute;
  readonly routing: RoutingAnswer;
}

function Taken({ route, routing }: TakenProps) {
  const policy = routing.escalations.find(({ name }) => name === route.escalation);
  const isMuted = route.mutedBy.length > 0;
  return (
    <dl class="facts">
      {isMuted && (
        <Fact name="Muted">
          <Mark tone="warn" icon="silences">
            nobody is notified now
          </Mark>
          {route.mutedBy.map((cause) => (
            <p key={cause.kind + cause.subject}>
              <Cause {...cause} />
            </p>
          ))}
        </Fact>
      )}
      {route.subscription !== undefined && (
        <Fact name="Subscription">
          <NameLink kind="subscriptions" name={route.subscription} />
          {route.yieldedBy !== undefined && (
            <p class="soft small">
              It takes the alert in place of the catch-all <bdi>{route.yieldedBy.join(', ')}</bdi>.
            </p>
          )}
          {route.isBesideTeam && (
            <p class="soft small">
              This catch-all takes the alert too, because the alert's team cannot be reached now.
            </p>
          )}
        </Fact>
      )}
      {hasReceiver(route) && (
        <Fact name="Receiver">
          <Recipient name={route.receiver} routing={routing} hasTypes />
        </Fact>
      )}
      {policy && (
        <Fact name="Policy">
          <bdi>{policy.name}</bdi>, until somebody acknowledges
          <Steps policy={policy} routing={routing} />
        </Fact>
      )}
      <Fact name="When">
        {route.groupWaitMs === 0 ? 'At once' : `After ${spanText(route.groupWaitMs)}`} in a new
        group, and within {spanText(route.groupIntervalMs)} in an existing group.
        {hasReceiver(route) &&
          ` The receiver is reminded every ${spanText(route.repeatIntervalMs)}.`}
      </Fact>
      <Fact name="Group">
        {Object.keys(route.group).length > 0 ? <Labels labels={route.group} /> : 'No labels'}
      </Fact>
      <Fact name="Route">
        <Matchers route={{ ...route, matchers: matchersAlong(route, routing) }} />
        {route.ownRouteOf !== null && (
          <p class="soft small">
            This is an own route of {route.isOfIntake && 'the intake '}
            <bdi>{route.ownRouteOf}</bdi>. A pushed alert with the same labels would use only the
            routing tree.
          </p>
        )}
      </Fact>
    </dl>
  );
}

function Cause({ kind, subject }: TakenRoute['mutedBy'][number]) {
  if (kind === 'silence') return <a href={linkTo(['silences', subject])}>A silence matches.</a>;
  if (kind === 'inhibition')
    return <a href={linkTo(['alerts', subject])}>A firing alert inhibits this alert.</a>;
  return (
    <>
      The present time is {subject.startsWith('outside ') ? '' : 'in '}
      <bdi>{subject}</bdi>.
    </>
  );
}

/** Returns the matchers of a route and of all its parents, because an alert must satisfy them all. */
function matchersAlong(
  { matchers, parent }: ListedRoute,
  routing: RoutingAnswer,
): ListedRoute['matchers'] {
  const above = routing.routes.find(({ id }) => id === parent);
  return above === undefined ? matchers : [...matchersAlong(above, routing), ...matchers];
}

interface StepsProps {
  readonly policy: ListedPolicy;
  readonly routing: RoutingAnswer;
}

/** Lists the steps of a policy with the people who are on call now. */
function Steps({ policy: { steps }, routing }: StepsProps) {
  return (
    <ol class="policy-steps">
      {steps.map(({ notify, recipients, waitMs }, i) => {
        const schedules = notify.filter((name) => !recipientsOf(routing).has(name));
        const isLast = i === steps.length - 1;
        return (
          <li key={i}>
            {recipients.map((name) => (
              <Recipient key={name} name={name} routing={routing} hasTypes />
            ))}
            {recipients.length === 0 && (
              <Mark tone="warn" icon="warning">
                nobody
              </Mark>
            )}
            <p class="soft small">
              {schedules.length > 0 && (
                <>
                  The step notifies whoever is on call in <bdi>{schedules.join(', ')}</bdi>.{' '}
                </>
              )}
              {!isLast &&
                (recipients.length === 0
                  ? 'The next step follows at once.'
                  : `The next step follows after ${spanText(waitMs ?? 0)}.`)}
            </p>
          </li>
        );
      })}
    </ol>
  );
}
