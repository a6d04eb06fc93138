/** Words why a notification did not arrive, for a sentence or a table cell: an attempt failed, or the alert reaches nobody. */

import { capitalized } from './capitalized.ts';

/** The most characters of a reason. A receiver may answer with a whole page. */
const REASON_MAX = 60;

/**
 * Returns the status code in `lastResult`, such as `503` for `retry 503: busy`. Without an error status, returns the
 * start of the detail, such as `connection refused`.
 */
export function failureReason(lastResult: string): string {
  const [, result = '', status = '', detail = ''] =
    /^(\w+)(?: (\d+))?(?:: ([^]*))?$/.exec(lastResult) ?? [];
  if (Number(status) >= 300) return status;
  const text = (detail || status || (result === 'unknown' ? 'no answer' : lastResult)).trim();
  const line = text.replace(/\s+/g, ' ');
  return line.length > REASON_MAX ? `${line.slice(0, REASON_MAX).toWellFormed()}…` : line;
}

/** Removes the word `retry` from `lastResult`, which a person would take for an instruction: `503: busy` remains. */
export function answerText(lastResult: string): string {
  return lastResult.replace(/^retry:? /, '');
}

/** Says why an alert reaches nobody. `receiver` and `policy` belong to the alert's route. */
export function unreachedText(cause: {
  readonly receiver: string;
  readonly policy: string | null;
  readonly matchesNoSubscription?: true | undefined;
  readonly emptySchedule?: string | undefined;
}): string {
  if (cause.emptySchedule !== undefined)
    return `nobody is on call in any step of the policy ${cause.policy}`;
  const ofRoute =
    cause.policy === null
      ? `the receiver ${cause.receiver} has no channel`
      : `no step of the policy ${cause.policy} has a channel`;
  return cause.matchesNoSubscription ? `no subscription matches, and ${ofRoute}` : ofRoute;
}

/** Returns {@link unreachedText} as a sentence without its full stop. */
export function unreachedSentence(cause: Parameters<typeof unreachedText>[0]): string {
  return capitalized(unreachedText(cause));
}
