/** Keeps asking the server which firing alerts will page if the user saves the setup's subscription. */

import { useState } from 'preact/hooks';
import { usePolling } from '../../core/data.ts';
import { previewSubscription } from '../definitions/editor/requests.ts';
import { useAnswer } from '../definitions/editor/use-answer.ts';
import { NewlyPaging } from '../definitions/newly-paging.tsx';
import type { Definition } from '../definitions/words.ts';

const PAUSE_MS = 250;

/** `subscription` has the unsaved keys. Give this component a new `key` when they change, so that it shows no old answer. */
export function FiringNow({ subscription }: { readonly subscription: Definition }) {
  const [round, setRound] = useState(0);
  const { isBusy, value } = useAnswer(`${round}`, PAUSE_MS, (signal) =>
    previewSubscription(subscription, signal),
  );
  usePolling(() => setRound((before) => before + 1), !isBusy);
  return <NewlyPaging preview={value} />;
}
