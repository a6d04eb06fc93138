/** Names the kinds of definitions in sentences. */

import { isKind, KINDS } from '#commands/config/kinds.ts';

/** Returns the noun for a kind that the server has named. A newer server may know more kinds than this page. */
export function nounOf(kind: string): string {
  return isKind(kind) ? KINDS[kind].noun : 'definition';
}
