/** Explains to a user why a node that lags behind cannot serve reads yet. */

import type { NodeStatus } from '../../ports/status.ts';

export function lagText({ appliedIndex, commitIndex, leader }: NodeStatus): string {
  if (leader === null) return 'no leader is known';
  if (appliedIndex < commitIndex)
    return `applied ${appliedIndex} of ${commitIndex} committed entries`;
  // A follower knows only of the committed entries that it has received.
  return `applied up to entry ${appliedIndex}; the leader ${leader} may have committed more`;
}
