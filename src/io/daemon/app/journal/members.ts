/** Connects the journal of a node to the other members: it serves them, fetches from them, and delays readiness. */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import type { JournalPeers } from '#base/ports/journal-copies.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { NodeModules } from '../../node/options.ts';
import { fetchHole } from './fetch.ts';
import { journalBytesOf } from './limits.ts';
import type { NodeJournal } from './node-journal.ts';
import { JournalServer } from './serve.ts';

/** After this time, a new member reports that it is ready although it still copies, so that no rollout hangs. */
const COPY_WAIT_MS_MAX = 5 * MINUTE_MS;
/** The part of the journal's share of the disk that is fetched before retention is applied again. */
const FETCHED_PART = 1 / 8;

interface Options {
  readonly dataDirectory: string;
  readonly retentionBytes: number;
  readonly clusterId: string;
  /**
   * Whether the node joins its cluster without data. Only such a node waits for its copy. Otherwise all members could be
   * unready at once after a common crash, and a load balancer would pass no alerts to them.
   */
  readonly isJoining: boolean;
}

interface Modules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly journal: Pick<NodeJournal, 'fetchFromMembers' | 'flush' | 'isAwaited' | 'status'>;
  readonly peers: () => JournalPeers;
}

/** Lets the journal fetch from members, and returns the modules that the node needs. */
export function shareJournal(
  { clusterId, dataDirectory, isJoining, retentionBytes }: Options,
  { clock, journal, logger, peers }: Modules,
): Required<Pick<NodeModules, 'isAwaitingJournal' | 'serveJournal'>> {
  const bytesMax = journalBytesOf(retentionBytes) * FETCHED_PART;
  journal.fetchFromMembers = (hole) =>
    fetchHole(hole, { bytesMax, clusterId, dataDirectory, logger, peers: peers() });
  const server = new JournalServer({ dataDirectory, flush: () => journal.flush() }, clock);
  const waitEndMs = clock.monotonicMs() + COPY_WAIT_MS_MAX;
  journal.isAwaited = () =>
    isJoining && clock.monotonicMs() < waitEndMs && journal.status().isRepairPending;
  return {
    serveJournal: (member, request) => server.serve(member, request),
    isAwaitingJournal: journal.isAwaited,
  };
}
