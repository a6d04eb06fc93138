/** What the parts that follow a list of peers get from the daemon or the simulator. */

import type { JoinRequest } from '../../ports/membership.ts';
import type { PeerListNetwork } from '../../ports/peer-list.ts';
import type { Clock, Logger, Random } from '../../ports/system.ts';
import type { PeerAddress } from '../../ports/transport.ts';
import type { BootstrapRecord } from './bootstrap.ts';

export interface PeerListOptions {
  readonly addresses: readonly string[];
  /**
   * How many nodes create a cluster together. `listed`: the addresses are a list of peers, and name
   * them. Null: this node has no vote, and only answers surveys.
   */
  readonly expect: number | 'listed' | null;
  /** The peer port is disabled and one peer is listed, which orders this node to run alone. */
  readonly isOrder: boolean;
  readonly isShadow: boolean;
  /** Nodes with different labels never join each other. */
  readonly label?: string;
  /** The cluster for which this node has last set its data aside. */
  readonly mergesInto?: string | undefined;
  /** This node as others may reach it. */
  readonly self: () => JoinRequest;
}

/** The part of `node.json` that is read here. */
export interface PeerListFacts {
  readonly clusterId: string | null;
  readonly others: readonly PeerAddress[];
  readonly bootstrap?: BootstrapRecord | undefined;
  /** The last list that named other nodes; empty or absent once it has no consequence. */
  readonly wantedList?: readonly string[] | undefined;
}

export interface PeerListModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: Random;
  readonly network: PeerListNetwork;
  readonly store: {
    readonly facts: PeerListFacts;
    /** Changes `facts` at once, and is durable when it resolves. */
    change(changes: { bootstrap: BootstrapRecord } | { wantedList: string[] }): Promise<void>;
  };
}
