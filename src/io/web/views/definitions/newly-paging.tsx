/**
 * Names the firing alerts that will notify people if the user saves a subscription. The note does not say "page", because
 * a policy of low urgency sends only quiet messages.
 */

import type { SubscriptionPreview } from '#service/api/routing.ts';
import { NameList, Note } from '../../components/signs.tsx';

/** Shows nothing if there is no such alert, or while `preview` is null. */
export function NewlyPaging({ preview }: { readonly preview: SubscriptionPreview | null }) {
  if (preview?.newlyPaging === undefined) return null;
  const names = preview.newlyPaging.map((name) => name || 'no name');
  return (
    <Note tone="warn">
      These alerts are firing, and will notify people after you save: <NameList names={names} />.
    </Note>
  );
}
