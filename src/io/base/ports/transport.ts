/** The port through which members exchange frames. */

import type { JoinAnswer, JoinRequest } from './membership.ts';

/** The connection that a frame uses. Control frames never wait behind bulk frames. */
export type Channel = 'control' | 'bulk';

/** Where a member listens for its peers, as HOST:PORT. */
export interface PeerAddress {
  readonly nodeId: string;
  readonly address: string;
}

/**
 * Sends frames to the other members. Frames may be lost, duplicated, delayed and reordered. But a received frame is
 * complete, and comes from the member that it names.
 */
export interface Transport {
  /** Sets the receiver of incoming frames. Called once, before the first frame is sent. */
  attach(receiver: PeerReceiver): void;
  /** Sends a frame, or drops it if it cannot be sent. Never throws and never waits. */
  send(to: string, frame: Uint8Array, channel: Channel): void;
  /**
   * Returns the frames level from a member's hello, which says what kinds of frames it can read. Null while the member
   * is not connected to this node.
   */
  framesLevel(nodeId: string): number | null;
  /** Sets the members to connect to; replaces the previous list. */
  setPeers(peers: readonly PeerAddress[]): void;
}

/** Why a frame was refused. */
export interface FrameProblem {
  readonly problem: string;
  /** True if no correct member would send such a frame. The connection must then be closed. */
  readonly isAbsurd: boolean;
}

/** The node as its transport sees it. */
export interface PeerReceiver {
  /**
   * Handles a frame, whose bytes now belong to the receiver. `incarnation` is the incarnation with which `from` opened
   * the connection. Returns why the frame was refused, or null. Never throws.
   */
  onFrame(from: string, frame: Uint8Array, incarnation: number): FrameProblem | null;
  /** Called when a connection to `to` was lost or cannot be opened. */
  onUnreachable(to: string): void;
  /**
   * Called when the member `by` refuses this process, because it has seen a later start of this node or another process
   * with the same id.
   */
  onOutdated(by: string): void;
  /** Called with the message of a peer that has refused this node. */
  onRefused(message: string): void;
  /** Returns a refusal message if `nodeId` was removed from this cluster and must not connect, otherwise null. */
  refusalFor(nodeId: string): string | null;
  /** Called when a node asks to become a member, or when a member announces its address. Never rejects. */
  onJoin(applicant: JoinRequest): Promise<JoinAnswer>;
}
