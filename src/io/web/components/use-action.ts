/** Runs what a button does, and keeps whether it is still running and why it has failed. */

import { useState } from 'preact/hooks';
import { messageOf } from '../core/data.ts';

/** An error in what the user has typed. Its message is shown as it is. */
export class InputError extends Error {}

interface Action {
  readonly isBusy: boolean;
  /** Why the last run failed, or null. */
  readonly problem: string | null;
  /** Starts `work`, unless the previous work is still running. */
  readonly run: (work: () => Promise<unknown>) => void;
  /** Shows a problem that did not come from `run`. Null clears the problem. */
  readonly fail: (problem: string | null) => void;
}

export function useAction(): Action {
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<string | null>(null);
  const run: Action['run'] = (work) => {
    if (isBusy) return;
    setBusy(true);
    setProblem(null);
    void work()
      .catch((error: unknown) =>
        setProblem(error instanceof InputError ? error.message : messageOf(error)),
      )
      .finally(() => setBusy(false));
  };
  return { isBusy, problem, run, fail: setProblem };
}
