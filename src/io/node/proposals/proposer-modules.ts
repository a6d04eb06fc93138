/** What the proposer needs from the other parts of a node. */

import type { Batch } from '../../../commands/command.ts';
import type { Build } from '../../../projections/reducers.ts';
import type { State } from '../../../projections/state.ts';
import type { Input, NodeId } from '../../../raft/types.ts';
import type { Proposed } from '../../ports/ingest.ts';
import type { Clock } from '../../ports/system.ts';
import type { Channel } from '../../ports/transport.ts';
import type { GapDetector } from '../time/gap-detector.ts';
import type { ProposalQueue } from './proposals.ts';
import type { Frame } from '../consensus/wire.ts';

export type Refusal = Extract<Proposed, { ok: false }>;

/** What this node is just now. */
export interface LeadershipView {
  /** Why it takes nothing, or null. */
  readonly refusal: () => Refusal | null;
  /** Consensus has made it the leader. */
  readonly isLeader: () => boolean;
  /** Its first entry is also in the log: only then it proposes what others wait for. */
  readonly isLeading: () => boolean;
  readonly leader: () => NodeId | null;
  readonly isCluster: () => boolean;
  /** Ticks since it was started. */
  readonly tick: () => number;
}

export interface ProposerModules {
  readonly queue: ProposalQueue;
  /** Lowers the limit of the requests of other members that wait. */
  readonly forwardedBytesMax?: number;
  readonly clock: Clock;
  /** What it can fold: nothing else is proposed. */
  readonly build: Pick<Build, 'reducersMax'>;
  readonly gapDetector: GapDetector;
  readonly state: () => State;
  /** How far the clock that clients go by is ahead of log time. */
  readonly offsetMs: () => number;
  readonly leadership: LeadershipView;
  /** Keeps what the data of an entry decodes to, for the fold. */
  readonly keepDecoded: (data: Uint8Array, batch: Batch) => void;
  /** The index that consensus gives to the next proposed entry. */
  readonly nextIndex: () => number;
  /** Gives consensus an input. */
  readonly step: (input: Input) => void;
  /** A ref that nothing else given to consensus has. */
  readonly newRef: () => number;
  readonly send: (to: NodeId, frame: Frame, channel: Channel) => void;
}
