/** The port through which members exchange frames. */

import type { JoinAnswer, JoinRequest } from './membership.ts';

/** How urgent a frame is: control frames never wait behind bulk ones. */
export type Channel = 'control' | 'bulk';

/** Where a member listens for its peers, as HOST:PORT. */
export interface PeerAddress {
  readonly nodeId: string;
  readonly address: string;
}

/**
 * Sends frames to the other members. Frames may be lost, duplicated, delayed and reordered; a
 * received frame is complete, and comes from the member that it names.
 */
export interface Transport {
  /** Sets the receiver of incoming frames. Called once, before the first frame is sent. */
  attach(receiver: PeerReceiver): void;
  /** Never throws and never waits: frames that cannot be sent are dropped. */
  send(to: string, frame: Uint8Array, channel: Channel): void;
  /**
   * The level of frames that the process of a member reads, as its hello gives it; null while none of its
   * processes is connected to this node.
   */
  framesLevel(nodeId: string): number | null;
  /** Sets the members to connect to; replaces the previous list. */
  setPeers(peers: readonly PeerAddress[]): void;
}

/** Why a frame was refused. */
export interface FrameProblem {
  readonly problem: string;
  /** No correct member sends such a frame: the connection must end. */
  readonly isAbsurd: boolean;
}

/** The node as its transport sees it. */
export interface PeerReceiver {
  /**
   * The receiver owns `frame` from now on. `incarnation` is that of the sender when it opened the
   * connection. Returns why the frame was refused, or null. Never throws.
   */
  onFrame(from: string, frame: Uint8Array, incarnation: number): FrameProblem | null;
  /** A connection to `to` was lost, or cannot be opened. */
  onUnreachable(to: string): void;
  /**
   * The member `by` refuses this process: it saw a later start of this node, or another process.
   */
  onOutdated(by: string): void;
  /** Why `nodeId` may not connect to this cluster (it was removed from it), or null. */
  refusalFor(nodeId: string): string | null;
  /** A node asks to become a member, or a member announces its address. Never rejects. */
  onJoin(applicant: JoinRequest): Promise<JoinAnswer>;
}
