/** Carries requests for files of the journal, and their answers, between members. The daemon reads and writes the files. */

import type { NodeId } from '../../../raft/types.ts';
import type {
  JournalPeers,
  JournalPiece,
  JournalRequest,
  ServeJournal,
} from '../../ports/journal-copies.ts';
import type { Clock } from '../../ports/system.ts';
import type { Transport } from '../../ports/transport.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import type { MemberHealth } from '../cluster/member-health.ts';
import type { Peers } from '../consensus/peers.ts';
import type { RaftDriver } from '../consensus/raft-driver.ts';
import { JOURNAL_LEVEL, type Frame } from '../consensus/wire.ts';

/** Frames can be lost, so a request is repeated after this time, until it has been sent `TRIES_MAX` times. */
const REPEAT_MS = 1_000;
const TRIES_MAX = 8;

export interface JournalFramesModules {
  readonly clock: Clock;
  readonly cluster: Pick<ClusterView, 'others'>;
  readonly health: Pick<MemberHealth, 'contactOf'>;
  readonly lifecycle: { readonly isRunning: () => boolean };
  readonly peers: Pick<Peers, 'send'>;
  readonly raft: Pick<RaftDriver, 'status'>;
  readonly transport: Pick<Transport, 'framesLevel'>;
  readonly serveJournal?: ServeJournal;
}

export class JournalFrames implements JournalPeers {
  readonly #modules: JournalFramesModules;
  /** The requests that wait for their answers, by their numbers. */
  readonly #waiting = new Map<number, (piece: JournalPiece) => void>();
  /** The members for which an answer is being prepared. Their further requests are dropped meanwhile. */
  readonly #served = new Set<NodeId>();
  #lastRef = 0;

  constructor(modules: JournalFramesModules) {
    this.#modules = modules;
  }

  members(): readonly NodeId[] {
    const { cluster, raft } = this.#modules;
    const { config, leader } = raft.status();
    const rankOf = (node: NodeId): number => (this.#canRead(node) ? Number(node === leader) : 2);
    // A node that is still catching up may not know this node yet. It would drop each request, and this node would wait.
    const caughtUp = cluster.others().filter((node) => !config.confState.promote.includes(node));
    return caughtUp.toSorted((a, b) => rankOf(a) - rankOf(b));
  }

  async ask(member: NodeId, request: JournalRequest): Promise<JournalPiece | null> {
    const { clock, peers } = this.#modules;
    const ref = ++this.#lastRef;
    let piece: JournalPiece | null = null;
    for (let tries = 0; piece === null && tries < TRIES_MAX && this.#mayAnswer(member); tries++) {
      piece = await new Promise<JournalPiece | null>((resolve) => {
        const cancel = clock.after(REPEAT_MS, () => resolve(null));
        this.#waiting.set(ref, (answer) => {
          cancel();
          resolve(answer);
        });
        if (this.#canRead(member))
          peers.send(member, { kind: 'wantJournal', ref, ...request }, 'control');
      });
    }
    this.#waiting.delete(ref);
    return piece;
  }

  onFrame(from: NodeId, frame: Extract<Frame, { kind: 'journal' | 'wantJournal' }>): void {
    if (frame.kind === 'journal') return this.#waiting.get(frame.ref)?.(frame);
    const { peers, serveJournal } = this.#modules;
    if (serveJournal === undefined || this.#served.has(from)) return;
    this.#served.add(from);
    void serveJournal(from, frame).then((piece) => {
      this.#served.delete(from);
      if (this.#canRead(from))
        peers.send(from, { kind: 'journal', ref: frame.ref, ...piece }, 'bulk');
    });
  }

  /** A member that has not connected yet is waited for, because a new node may ask before all members know of it. */
  #mayAnswer(node: NodeId): boolean {
    const { health, lifecycle, transport } = this.#modules;
    if (!lifecycle.isRunning() || health.contactOf(node).health === 'down') return false;
    return transport.framesLevel(node) === null || this.#canRead(node);
  }

  #canRead(node: NodeId): boolean {
    return (this.#modules.transport.framesLevel(node) ?? 0) >= JOURNAL_LEVEL;
  }
}
