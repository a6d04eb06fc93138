/** Shows the server's forecast of who would be notified of an alert, and the routes that the alert takes. */

import type {
  Forecast,
  ForecastMessage,
  ListedRoute,
  RoutingAnswer,
  TakenRoute,
} from '#service/api/routing.ts';
import { Fact } from '../../components/fact.tsx';
import { Labels } from '../../components/labels.tsx';
import { Mark } from '../../components/mark.tsx';
import { NameLink } from '../../components/name-link.tsx';
import { channelName } from '../../core/integrations.ts';
import { recipientsOf } from '../../core/recipients.ts';
import { linkTo } from '../../core/router.ts';
import { spanText } from '../../core/time.ts';
import { hasReceiver, Matchers, Recipient } from './parts.tsx';

interface MessagesProps {
  readonly forecast: Forecast;
  readonly routing: RoutingAnswer;
}

export function Messages({ forecast, routing }: MessagesProps) {
  const { ack, endsAfterMs, isComplete, isFiring, messages } = forecast;
  return (
    <>
      <h2>Who would be notified</h2>
      <p class="soft small">
        {isFiring && 'This alert fires already. '}The forecast assumes that nobody answers, and that
        the other alerts keep firing.
      </p>
      {ack !== null && (
        <p>
          {ack.isHeld && 'The alert is held, because '}
          <bdi>{ack.author}</bdi> has acknowledged {ack.isHeld ? 'a similar alert' : 'this alert'}.
        </p>
      )}
      {messages.length === 0 ? (
        <Mark tone="warn" icon="warning">
          Nobody is notified
        </Mark>
      ) : (
        <dl class="facts forecast">
          {messages.map((message, i) => (
            <Message key={i} message={message} routing={routing} />
          ))}
        </dl>
      )}
      {!isComplete && <p class="soft small">The forecast ends after {spanText(endsAfterMs)}.</p>}
    </>
  );
}

interface MessageProps {
  readonly message: ForecastMessage;
  readonly routing: RoutingAnswer;
}

function Message({ message, routing }: MessageProps) {
  const { afterMs, integration, isQuiet, policy, receiver, step } = message;
  const isPage = !isQuiet && recipientsOf(routing).get(receiver)?.isPerson === true;
  return (
    <Fact name={afterMs < 1_000 ? 'At once' : `After ${spanText(afterMs)}`}>
      <Recipient name={receiver} routing={routing} />
      <p class="soft small">
        {isPage ? 'A page' : 'A message'} by {channelName(integration)}
        {isQuiet && ', without a sound'}
        {policy !== null && (
          <>
            , from step {step} of the policy <bdi>{policy}</bdi>
          </>
        )}
      </p>
    </Fact>
  );
}

interface TakenRoutesProps {
  readonly taken: readonly TakenRoute[];
  readonly routing: RoutingAnswer;
}

export function TakenRoutes({ routing, taken }: TakenRoutesProps) {
  // A route without a channel and a policy matters only if the alert has no better route.
  const notifying = taken.filter(
    ({ escalation, receiver }) =>
      escalation !== null || recipientsOf(routing).get(receiver)?.integrations.length !== 0,
  );
  return (
    <>
      <h2>Its routes</h2>
      <ul class="outcome">
        {(notifying.length > 0 ? notifying : taken).map((route) => (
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
  const isMuted = route.mutedBy.length > 0;
  return (
    <dl class="facts">
      {isMuted && (
        <Fact name="Muted">
          <Mark tone="warn" icon="silences">
            this route notifies nobody now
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
        </Fact>
      )}
      {hasReceiver(route) && (
        <Fact name="Receiver">
          <Recipient name={route.receiver} routing={routing} />
        </Fact>
      )}
      {route.escalation !== null && (
        <Fact name="Policy">
          <NameLink kind="escalations" name={route.escalation} />
        </Fact>
      )}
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
