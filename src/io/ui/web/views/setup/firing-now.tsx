/** Names the firing alerts that will page if the user saves a subscription. */

import { useState } from 'preact/hooks';
import type { SubscriptionPreview } from '../../../../api/routing.ts';
import { Note } from '../../components/signs.tsx';
import { usePolling } from '../../core/data.ts';
import { request } from '../definitions/editor/requests.ts';
import { useAnswer } from '../definitions/editor/use-answer.ts';

const PAUSE_MS = 250;
const SHOWN_MAX = 5;

/** `subscription` has the unsaved keys. Give this component a new `key` when they change, so that it shows no old answer. */
export function FiringNow({ subscription }: { readonly subscription: object }) {
  const [round, setRound] = useState(0);
  const { isBusy, value } = useAnswer(`${round}`, PAUSE_MS, (signal) =>
    request<SubscriptionPreview>('POST', 'tocsin/v1/subscription-preview', {
      body: { subscription, onlyFiring: true },
      signal,
    }),
  );
  usePolling(() => setRound((before) => before + 1), !isBusy);
  const names = value?.newlyPaging?.map((name) => name || 'no name');
  if (names === undefined) return null;
  return (
    <Note tone="warn">
      These alerts are firing, and will page after you save:{' '}
      <bdi>{names.slice(0, SHOWN_MAX).join(', ')}</bdi>
      {names.length > SHOWN_MAX && ' and more'}.
    </Note>
  );
}
