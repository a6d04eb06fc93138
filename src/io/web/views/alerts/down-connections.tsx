/** The banner's line that says that buttons in a chat, or replies to an SMS, do not work. */

import type { BannerLine } from '../../components/banner-lines.tsx';
import { hasRefusedLogin } from '../../components/notifications/unreachable.tsx';
import { downConnections } from '../../core/attention.ts';
import { integrationName } from '../../core/integrations.ts';

/** A connection whose credentials are refused is left out, because `unreachableLines` reports it. */
export function downConnectionLines(): readonly BannerLine[] {
  const down = downConnections.value.filter(({ integration }) => !hasRefusedLogin(integration));
  if (down.length === 0) return [];
  const text = 'Some channels take no answers, so acknowledge here.';
  const details = down.map(({ integration, integrations, problem }) => (
    <p key={integration}>
      Answers to <bdi>{integrationName(integration)}</bdi>
      {integrations > 1 && ` and ${integrations - 1} more`} cannot arrive (<bdi>{problem}</bdi>).
    </p>
  ));
  return [{ key: 'answers', tone: 'bad', text, details }];
}
