/** Declares the options and modules that the daemon or the simulator passes to the peer-list classes. */

import type { JoinRequest } from '#base/ports/membership.ts';
import type { PeerListNetwork } from '#base/ports/peer-list.ts';
import type { Clock, Logger, Random } from '#base/ports/system.ts';
import type { PeerAddress } from '#base/ports/transport.ts';
import type { BootstrapRecord } from './bootstrap.ts';

export interface PeerListOptions {
  readonly addresses: readonly string[];
  /**
   * How many nodes create a cluster together. With `listed`, `addresses` is a peer list that names these nodes. With
   * null, this node does not vote on creating a cluster and only answers surveys.
   */
  readonly expect: number | 'listed' | null;
  /** True if the peer port is disabled and exactly one peer is listed. That forces this node to continue alone. */
  readonly forcesRecovery: boolean;
  readonly isShadow: boolean;
  /** Nodes with different labels never join each other. */
  readonly label?: string;
  /** The id of the cluster that this node last set its data aside to merge into. */
  readonly mergesInto?: string | undefined;
  /** Returns the id, name and advertised addresses of this node. */
  readonly self: () => JoinRequest;
}

/** The fields of `node.json` that the peer-list classes read. */
export interface PeerListFacts {
  readonly clusterId: string | null;
  readonly others: readonly PeerAddress[];
  /** Whether the data comes from a backup, and the node has not decided yet to found the restored cluster. */
  readonly isRestored?: boolean | undefined;
  readonly bootstrap?: BootstrapRecord | undefined;
  /** The latest peer list that named other nodes. Emptied once it can no longer cause a forced recovery. */
  readonly wantedList?: readonly string[] | undefined;
  /** The latest recovery that this node began. `reason` is empty for `--standalone`. */
  readonly recovery?: { readonly from: string; readonly reason: string } | undefined;
}

export interface PeerListModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: Random;
  readonly network: PeerListNetwork;
  readonly store: {
    readonly facts: PeerListFacts;
    /** Updates `facts` immediately. The change is durable when the promise resolves. */
    change(changes: { bootstrap: BootstrapRecord } | { wantedList: string[] }): Promise<void>;
  };
}
