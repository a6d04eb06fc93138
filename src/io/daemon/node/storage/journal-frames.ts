/**
 * Carries requests for the journal and for the older log, and their answers, between members. The daemon reads and writes
 * the files.
 */

import type {
  JournalPeers,
  JournalPiece,
  JournalRequest,
  ServeJournal,
} from '#base/ports/journal-copies.ts';
import type {
  OlderLogKeeper,
  OlderLogPeers,
  OlderLogPiece,
  OlderLogRequest,
} from '#base/ports/older-log.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Transport } from '#base/ports/transport.ts';
import type { NodeId } from '#raft/types.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import type { MemberHealth } from '../cluster/member-health.ts';
import type { SilentMembers } from '../cluster/silent-members.ts';
import type { Peers } from '../consensus/peers.ts';
import type { RaftDriver } from '../consensus/raft-driver.ts';
import type { Frame } from '../consensus/wire.ts';

/** Frames can be lost, so a request is repeated after this time, until it has been sent `TRIES_MAX` times. */
const REPEAT_MS = 1_000;
const TRIES_MAX = 8;

type Request = Extract<Frame, { kind: 'wantJournal' | 'wantOlderLog' }>;
type Answer = Extract<Frame, { kind: 'journal' | 'olderLog' }>;

export interface JournalFramesModules {
  readonly clock: Clock;
  readonly cluster: Pick<ClusterView, 'others'>;
  readonly health: Pick<MemberHealth, 'contactOf'>;
  readonly lifecycle: { readonly isRunning: () => boolean };
  readonly peers: Pick<Peers, 'send'>;
  readonly raft: Pick<RaftDriver, 'status'>;
  readonly silent: Pick<SilentMembers, 'isAway'>;
  readonly transport: Pick<Transport, 'framesLevel'>;
  readonly serveJournal?: ServeJournal;
  readonly olderLog?: Pick<OlderLogKeeper, 'serve'>;
}

export class JournalFrames implements JournalPeers, OlderLogPeers {
  readonly #modules: JournalFramesModules;
  /** The requests that wait for their answers, by their numbers. */
  readonly #waiting = new Map<number, (answer: Answer) => void>();
  /** The kinds of request that are being answered, with their members. Further such requests are dropped meanwhile. */
  readonly #served = new Set<string>();
  #lastRef = 0;

  constructor(modules: JournalFramesModules) {
    this.#modules = modules;
  }

  members(): readonly NodeId[] {
    const { cluster, raft, silent, transport } = this.#modules;
    const { config, leader } = raft.status();
    const rankOf = (node: NodeId): number =>
      transport.framesLevel(node) !== null ? Number(node === leader) : 2;
    // A node that is still catching up may not know this node yet. It would drop each request, and this node would wait.
    const caughtUp = cluster.others().filter((node) => !config.confState.promote.includes(node));
    return caughtUp
      .filter((node) => !silent.isAway(node))
      .toSorted((a, b) => rankOf(a) - rankOf(b));
  }

  async ask(member: NodeId, request: JournalRequest): Promise<JournalPiece | null> {
    const answer = await this.#ask(member, {
      kind: 'wantJournal',
      ref: ++this.#lastRef,
      ...request,
    });
    return answer?.kind === 'journal' ? answer : null;
  }

  askOlderLog(member: NodeId, request: OlderLogRequest): Promise<OlderLogPiece | null> {
    return this.#ask(member, { kind: 'wantOlderLog', ref: ++this.#lastRef, ...request });
  }

  onFrame(from: NodeId, frame: Answer | Request): void {
    if (frame.kind === 'journal' || frame.kind === 'olderLog')
      return this.#waiting.get(frame.ref)?.(frame);
    const key = `${frame.kind} ${from}`;
    if (this.#served.has(key)) return;
    this.#served.add(key);
    void this.#answerTo(from, frame).then((answer) => {
      this.#served.delete(key);
      if (answer !== undefined) this.#modules.peers.send(from, answer, 'bulk');
    });
  }

  async #answerTo(from: NodeId, request: Request): Promise<Answer | undefined> {
    const { olderLog, serveJournal } = this.#modules;
    const { ref } = request;
    return request.kind === 'wantJournal'
      ? serveJournal && { kind: 'journal', ref, ...(await serveJournal(from, request)) }
      : olderLog && { kind: 'olderLog', ref, ...(await olderLog.serve(from, request)) };
  }

  async #ask(member: NodeId, request: Request): Promise<Answer | null> {
    const { clock, health, lifecycle, peers } = this.#modules;
    let piece: Answer | null = null;
    for (let tries = 0; piece === null && tries < TRIES_MAX; tries++) {
      // Wait for a member that has not connected yet, because a new node may ask before all members know of it.
      if (!lifecycle.isRunning() || health.contactOf(member).health === 'down') break;
      piece = await new Promise<Answer | null>((resolve) => {
        const cancel = clock.after(REPEAT_MS, () => resolve(null));
        this.#waiting.set(request.ref, (answer) => {
          cancel();
          resolve(answer);
        });
        peers.send(member, request, 'control');
      });
    }
    this.#waiting.delete(request.ref);
    return piece;
  }
}
