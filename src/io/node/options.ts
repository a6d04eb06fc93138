/** What a node is made of: its settings, and the ports that it uses. */

import type { ApplyConfig } from '../../commands/config.ts';
import type { Log } from '../../log/log.ts';
import type { LocalTimeIn } from '../../projections/suppressors/muting.ts';
import type { Build } from '../../projections/reducers.ts';
import type { State } from '../../projections/state.ts';
import type { Steps } from '../../projections/store/steps.ts';
import type { NodeObserver } from '../ports/node.ts';
import type { Notifier } from '../ports/notifier.ts';
import type { PeerListView } from '../ports/peer-list.ts';
import type { Vitals } from '../ports/status.ts';
import type { Clock, Logger, Random } from '../ports/system.ts';
import type { Transport } from '../ports/transport.ts';
import type { SnapshotStore } from '../ports/snapshots.ts';
import type { UpgradeOptions } from './cluster/upgrade.ts';
import type { HousekeepingOptions } from './storage/housekeeping.ts';

/** The configuration file of this process. */
export interface NodeConfiguration {
  /** Hex hash of the configuration that the file has for a cluster in this state. */
  readonly hash: (state: State) => string;
  /**
   * The command that applies it; null when the state has just this one. `announced` is the hash that the
   * log has of this node's file.
   */
  readonly commandFor: (state: State, announced: string | null) => ApplyConfig | null;
  /** Why a command of this file would break a definition of the API, as far as only its reader can tell; or null. */
  readonly refusalOf?: (command: ApplyConfig, state: State) => Steps<string | null>;
  /** Called when that command is refused, so that the applied configuration stays. */
  readonly onRefused?: (message: string) => void;
  /** Called again and again while the log has the hash of the file, which it never has of a refused one. */
  readonly onAnnounced?: (state: State) => void;
}

export interface NodeOptions extends HousekeepingOptions, UpgradeOptions {
  readonly name: string;
  /** Rises with every start of this node. */
  readonly incarnation: number;
  /** The version of the program, for display. */
  readonly version: string;
  /** The simulator runs several builds; all others use this one. */
  readonly build?: Build;
  /** The address of this node; a function, because a port of 0 is known only once it is bound. */
  readonly addresses: () => { readonly http: string; readonly peer: string };
  /** The link to this cluster in notifications if the configuration has no external URL. */
  readonly externalUrl: () => string;
  /** Length of one tick of consensus. */
  readonly tickMs: number;
  /** Holds all flushes after this node became leader, as Alertmanager's `--dispatch.start-delay`. */
  readonly startDelayMs: number;
  /** How many notifications are sent to one integration at once; {@link SENDS_PER_INTEGRATION} when left out. */
  readonly sendConcurrency?: number;
  /** Notifications under way to all integrations together, at most. */
  readonly sendsMax?: number;
  /** Lowers the limit of each queue of input and of entries to this many bytes. */
  readonly queueBytesMax?: number;
  readonly configuration: NodeConfiguration;
}

export interface NodeModules {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly log: Log;
  readonly snapshots: SnapshotStore;
  readonly transport: Transport;
  readonly notifiers: ReadonlyMap<string, Notifier>;
  readonly localTimeIn: LocalTimeIn;
  readonly observer: NodeObserver;
  readonly vitals: Vitals;
  /** The last survey of the list of peers; null or left out without a list. */
  readonly peerList?: () => PeerListView | null;
  /** Called once when the node cannot continue; the process must end. */
  readonly onFailure: (error: Error) => void;
}
