/** The warning that buttons in a chat, or replies to an SMS, do not work. */

import { Details } from '../../components/details.tsx';
import { Icon } from '../../components/icon.tsx';
import { hasRefusedLogin } from '../../components/notifications/unreachable.tsx';
import { downConnections } from '../../core/attention.ts';
import { integrationName } from '../../core/integrations.ts';

/** A connection whose credentials are refused is left out, because `UnreachableWarning` reports it. */
export function DownConnections() {
  const down = downConnections.value.filter(({ integration }) => !hasRefusedLogin(integration));
  if (down.length === 0) return null;
  return (
    <section class="undelivered" aria-label="Answers that cannot arrive">
      <Icon name="warning" />
      <div>
        <strong>Some channels take no answers, so acknowledge here.</strong>
        <Details>
          {down.map(({ integration, integrations, problem }) => (
            <p key={integration}>
              Answers to <bdi>{integrationName(integration)}</bdi>
              {integrations > 1 && ` and ${integrations - 1} more`} cannot arrive (
              <bdi>{problem}</bdi>).
            </p>
          ))}
        </Details>
      </div>
    </section>
  );
}
