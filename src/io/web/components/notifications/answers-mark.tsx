/** Marks an integration whose answers from a chat or a phone cannot arrive. */

import { downConnections } from '../../core/attention.ts';
import { Mark } from '../mark.tsx';

/**
 * Renders a mark if the connection of one of the integrations with these keys is down. Of the integrations that share
 * a connection, the server names only the first, so the mark of the first integration counts the others.
 */
export function AnswersMark({ keys }: { readonly keys: readonly string[] }) {
  const down = downConnections.value.find(({ integration }) => keys.includes(integration));
  if (down === undefined) return null;
  const others = down.integrations - 1;
  return (
    <Mark tone="bad" icon="warning" title={down.problem}>
      {others > 0 ? `answers to this and ${others} more cannot arrive` : 'answers cannot arrive'}
    </Mark>
  );
}
