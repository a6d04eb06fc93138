/** The parts that the tree and the outcome share: the matchers of a route, and a receiver or person with its health. */

import type { ListedRoute, RoutingAnswer } from '#service/api/routing.ts';
import { Mark } from '../../components/mark.tsx';
import { filterText } from '../../core/filters.ts';
import { receiverText } from '../../core/integrations.ts';
import { failureText, recipientsOf } from '../../core/recipients.ts';
import { linkTo } from '../../core/router.ts';

export function Matchers({ route: { matchers, parent } }: { readonly route: ListedRoute }) {
  if (parent === null) return <span>Default route</span>;
  if (matchers.length === 0) return <span>Any labels</span>;
  return (
    <span class="labels">
      {matchers.map((matcher, i) => (
        <bdi key={i} class="label">
          {filterText(matcher)}
        </bdi>
      ))}
    </span>
  );
}

/** Returns false for a subscription that has only a policy. Its receiver is a placeholder. */
export function hasReceiver({ receiver }: ListedRoute): boolean {
  return receiverText(receiver) === receiver;
}

interface RecipientProps {
  readonly name: string;
  readonly routing: RoutingAnswer;
}

export function Recipient({ name, routing }: RecipientProps) {
  const recipient = recipientsOf(routing).get(name);
  return (
    <span class="recipient">
      <strong>
        <bdi>{name}</bdi>
      </strong>
      {recipient?.integrations.length === 0 && (
        <Mark tone="calm" icon="silences">
          has no channel
        </Mark>
      )}
      {recipient?.failing.map((failure) => (
        <a
          key={failure.integration}
          href={linkTo(['notifications'], { integration: failure.integration })}
        >
          <Mark tone="bad" icon="warning">
            {failureText(failure)}
          </Mark>
        </a>
      ))}
    </span>
  );
}
