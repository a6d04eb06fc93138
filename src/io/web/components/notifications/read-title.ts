/** Names the alerts of a finished request, whose answer lacks the annotations that a title can need. */

import { resource } from '../../core/api.ts';
import { counted } from '../../core/counted.ts';
import { read } from '../../core/request.ts';

/** Returns the title of a single alert, or the number of several alerts. If the alert cannot be read, it is only counted. */
export async function readTitle(fingerprints: readonly string[]): Promise<string> {
  const count = counted(fingerprints.length, 'alert');
  if (fingerprints.length !== 1) return count;
  const path = resource('/alerts', { query: { fingerprint: fingerprints } });
  // The code for titles is too large for the first load.
  return Promise.all([read(path), import('./alert-title.ts')]).then(
    ([[alert], { titleOf }]) => (alert ? titleOf(alert.labels, alert.annotations) : count),
    () => count,
  );
}
