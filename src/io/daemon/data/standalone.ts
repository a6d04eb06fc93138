/**
 * `--standalone`, for a permanent loss of the majority: this node's data becomes that of a cluster
 * of one. docs/runbooks.md has the procedure.
 *
 * Promise: it is refused while the cluster runs; it takes effect once each time that the flag is
 * added to the command line, however often the process restarts, also during the recovery; it logs
 * what may be missing.
 */

import type { Clock, Logger } from '../../ports/system.ts';
import type { ClusterJoiner } from '../cluster/cluster-joiner.ts';
import { EXIT } from '../process/exit.ts';
import { StartupError } from '../process/startup-error.ts';
import type { Storage } from './storage.ts';

/** Returns the cluster of one, or null when there was nothing to do. */
export async function forceNewCluster(
  storage: Storage,
  joiner: Pick<ClusterJoiner, 'findReachableMember'>,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): Promise<string | null> {
  const { clusterId, file } = storage;
  if (clusterId === null) {
    const message =
      '--standalone requires the data of a member, but this data directory has none. ' +
      'Point --data-dir at the directory of a member, or start without --standalone.';
    throw new StartupError(message, EXIT.usage);
  }
  const { isStandalone, others } = file.facts;
  if (storage.isRecovering) {
    // The process ended in the middle of it: the cluster id in the log is already final.
    logger.warn('standalone: completed an interrupted recovery', { clusterId });
  } else if (isStandalone) {
    logger.warn('already standalone: remove the --standalone flag', { clusterId });
    return null;
  } else if (others.length === 0) {
    logger.warn('standalone has no effect: the cluster has one member', { clusterId });
    return null;
  }
  const reachable = storage.isRecovering ? null : await joiner.findReachableMember();
  if (reachable !== null) {
    const message =
      `--standalone is for a cluster that has lost its majority, but this one is available: the member at ` +
      `${reachable} reports a leader. Start without --standalone, or stop the other members first.`;
    throw new StartupError(message);
  }
  const result = await storage.forkAsSingleNode(clusterId);
  if (!result.ok) throw new StartupError(result.message, result.exit);
  const { clusterId: recovered, lastAt, lastIndex } = result.recovered;
  const last = lastAt === null ? 'an unknown time' : new Date(lastAt).toISOString();
  const minutes = lastAt === null ? '?' : Math.round((clock.now() - lastAt) / 60_000);
  logger.warn('standalone: a new cluster of one goes on from the data of this node', {
    clusterId: recovered,
    before: clusterId,
    lastIndex,
    lastEntryAt: last,
    mayMiss: `any entries that other members committed after entry ${lastIndex} (${last}, ${minutes} min ago)`,
    hint: 'to rejoin, start the other members with an empty data directory and --join',
  });
  return recovered;
}
