/** Words the last refusal of an intake. That record can also be a warning about a request that was accepted. */

/** How the reason of a refusal begins if it is only a warning. */
export const WARNING_START = 'accepted, but ';

export function isWarning(reason: string): boolean {
  return reason.startsWith(WARNING_START);
}

/** Returns words that can follow `a request was`. */
export function refusalText(reason: string): string {
  return isWarning(reason) ? reason : `refused: ${reason}`;
}
