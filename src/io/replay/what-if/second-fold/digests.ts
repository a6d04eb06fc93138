/**
 * Determines whether a recorded digest is kept, replaced or dropped in the second fold. As long as the states of both
 * folds are equal, it is kept as it was recorded.
 */

import type { Digest } from '#commands/notifications/decisions.ts';
import { decideDigests } from '#decisions/on-call/digest-decisions.ts';
import { digestTimer } from '#fold/alerting/on-call/digest-windows.ts';
import type { State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { changedTimers } from '#state/store/timers.ts';
import { contentKey } from '../../messages/message.ts';
import { sameTimerIn, type DecisionOutcome, type Options } from './decision-outcomes.ts';

export interface DigestOutcome extends Pick<DecisionOutcome, 'what'> {
  /** The command for the second fold; null if it gets none. */
  readonly digest: Digest | null;
}

export function digestOutcomeOf(
  recorded: Digest,
  at: number,
  { a, b }: { readonly a: State; readonly b: State },
  options: Options,
): DigestOutcome {
  const { integration, tick } = recorded;
  if (get(a.digests, integration)?.endsAt !== tick) return { what: 'without effect', digest: null };
  const own =
    sameTimerIn(b, a, digestTimer(integration)) === null
      ? undefined
      : decideDigest(b, integration, at, options);
  if (own === undefined) return { what: 'dropped', digest: null };
  const decided = decideDigest(a, integration, at, options);
  if (decided === undefined || textOf(decided, contentKey) !== textOf(own, contentKey))
    return { what: 'replaced', digest: own };
  const isAsRecorded =
    own.tick === tick &&
    textOf(decided, ({ group }) => group) === textOf(own, ({ group }) => group);
  return { what: 'kept', digest: isAsRecorded ? recorded : own };
}

function textOf({ groups }: Digest, text: (part: Digest['groups'][number]) => string): string {
  return JSON.stringify(groups.map(text));
}

/** Returns the digest that an integration would get at the time `at`, whether or not its window has ended. */
function decideDigest(
  state: State,
  integration: string,
  at: number,
  options: Options,
): Digest | undefined {
  const flushTimers = changedTimers({}, [{ key: digestTimer(integration), at, set: true }]);
  return runToCompletion(
    decideDigests({ ...state, flushTimers }, at, { ...options, groupsMax: 1 }),
  )[0];
}
