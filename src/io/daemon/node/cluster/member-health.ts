/**
 * Tracks whether each member is up. Only the leader exchanges messages with all members constantly, so it reports its
 * view to the others once a second.
 *
 * A member is `up` only on recent evidence. Without a recent report from the current leader, the other members are
 * `unknown`, or `down` once their own periodic frames have stopped.
 */

import type { MemberStatus } from '#base/ports/status.ts';
import type { Clock } from '#base/ports/system.ts';
import type { NodeId, RaftStatus } from '#raft/types.ts';
import type { Frame } from '../consensus/wire.ts';

export interface MemberHealthModules {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly raft: () => Pick<RaftStatus, 'id' | 'lastIndex' | 'leader' | 'peers'>;
  /** Returns when the last frame from `node` arrived, in monotonic milliseconds. Null before its first frame. */
  readonly heardAtMs: (node: NodeId) => number | null;
  /** Whether `node` has a connection to this node. */
  readonly isConnected: (node: NodeId) => boolean;
  readonly send: (to: NodeId, frame: Frame) => void;
}

export type Contact = Pick<MemberStatus, 'health' | 'lag' | 'silentMs'>;

type Report = Extract<Frame, { kind: 'members' }>;
type Progress = Report['members'][number];

const REPORT_TICKS = 10;
/** The leader's report is ignored once three later reports have failed to arrive. */
const REPORT_AGE_TICKS_MAX = 3 * REPORT_TICKS;
/** A member that is silent for longer is no longer `up`. It has then missed ten heartbeats. */
const UP_TICKS_MAX = 20;
/** A member that is silent for longer is `down`, and can be replaced. */
const DOWN_TICKS = 50;
/**
 * Without a report from the leader, a member is `down` after this much silence. Followers send each other a fitness
 * report every 50 ticks, so two of them are then missing.
 */
const DOWN_UNREPORTED_TICKS = 120;
/** Every running member answers a new leader within this time. */
const FIRST_ANSWER_TICKS = 10;

export class MemberHealth {
  readonly #tickMs: number;
  readonly #modules: MemberHealthModules;
  readonly #startedAtMs: number;
  #ticks = 0;
  #report: (Report & { readonly from: NodeId; readonly atMs: number }) | null = null;

  constructor(tickMs: number, modules: MemberHealthModules) {
    this.#tickMs = tickMs;
    this.#modules = modules;
    this.#startedAtMs = modules.clock.monotonicMs();
  }

  tick(): void {
    if (++this.#ticks % REPORT_TICKS !== 0) return;
    const members = this.#ownView();
    for (const { node } of members) this.#modules.send(node, { kind: 'members', members });
  }

  onReport(from: NodeId, report: Report): void {
    if (from !== this.#modules.raft().leader) return;
    this.#report = { ...report, from, atMs: this.#modules.clock.monotonicMs() };
  }

  contactOf(node: NodeId): Contact {
    const { id, leader } = this.#modules.raft();
    const view = leader === id ? this.#ownView() : this.#reportedView();
    const progress = view.find((each) => each.node === node);
    const { lag = null, silentMs = null } = progress ?? {};
    if (node === id || node === leader) return { health: 'up', lag, silentMs };
    if (silentMs === null) {
      const heardAtMs = this.#modules.heardAtMs(node) ?? this.#startedAtMs;
      const isDown = this.#sinceMs(heardAtMs) > DOWN_UNREPORTED_TICKS * this.#tickMs;
      return { health: isDown ? 'down' : 'unknown', lag, silentMs };
    }
    if (silentMs > DOWN_TICKS * this.#tickMs) return { health: 'down', lag, silentMs };
    const isUp = lag !== null && silentMs <= UP_TICKS_MAX * this.#tickMs;
    return { health: isUp ? 'up' : 'unknown', lag, silentMs };
  }

  /**
   * Returns {@link contactOf} for the status, where a member whose connection has just closed is `unknown`, and not `up`.
   * The leader needs two seconds to notice the silence. An operator who stops a member, and asks at once, would otherwise
   * be told that one more member may fail. If the connection stays closed, the leader's report counts again, because
   * only the link between two followers may be cut.
   */
  shownContactOf(node: NodeId): Contact {
    const { heardAtMs, isConnected, raft } = this.#modules;
    const contact = this.contactOf(node);
    if (contact.health !== 'up' || node === raft().id || isConnected(node)) return contact;
    const hasJustClosed =
      this.#sinceMs(heardAtMs(node) ?? -Infinity) <= DOWN_UNREPORTED_TICKS * this.#tickMs;
    return hasJustClosed ? { ...contact, health: 'unknown' } : contact;
  }

  /** Returns for how long `node` is known to have been silent. During an election, that is what this node knew before. */
  silenceMs(node: NodeId): number {
    if (node === this.#modules.raft().id) return 0;
    return this.contactOf(node).silentMs ?? this.#sinceHeardMs(node);
  }

  /**
   * Whether this node leads, or its leader reports that it is not down. To know a leader is not enough, because a
   * firewall may let frames through in only one direction.
   */
  isHeardByLeader(): boolean {
    const { id, leader } = this.#modules.raft();
    if (leader === null) return false;
    if (leader === id) return true;
    return (this.contactOf(id).silentMs ?? Infinity) <= DOWN_TICKS * this.#tickMs;
  }

  /** Returns the leader's view of the other members. Empty unless this node leads. */
  #ownView(): readonly Progress[] {
    const { id, lastIndex, leader, peers } = this.#modules.raft();
    if (leader !== id) return [];
    return Object.entries(peers).map(([node, { match, ticksSinceContact }]): Progress => {
      const silentMs = Math.round(ticksSinceContact * this.#tickMs);
      const lag = Math.max(0, lastIndex - match);
      if (match > 0 && ticksSinceContact <= DOWN_TICKS) return { node, lag, silentMs };
      // Raft counts the silence only from the election, and in ticks, which fall behind on a busy machine. Use the last
      // frame too, so that an election does not make a dead member look alive.
      const longestMs = Math.max(silentMs, this.#sinceHeardMs(node));
      const knowsLag = match > 0 || longestMs <= FIRST_ANSWER_TICKS * this.#tickMs;
      return { node, lag: knowsLag ? lag : null, silentMs: longestMs };
    });
  }

  /** Returns the time since this node or the last leader that reported has heard `node`. It is 0 if neither has. */
  #sinceHeardMs(node: NodeId): number {
    const heard = [this.#modules.heardAtMs(node), this.#reportedHeardAtMs(node)];
    const known = heard.filter((atMs) => atMs !== null);
    return known.length === 0 ? 0 : this.#sinceMs(Math.max(...known));
  }

  /** Returns when the previous leader last heard `node`. A new member may never have heard a dead member itself. */
  #reportedHeardAtMs(node: NodeId): number | null {
    const report = this.#report;
    const silentMs = report?.members.find((each) => each.node === node)?.silentMs;
    return report === null || silentMs === undefined ? null : report.atMs - silentMs;
  }

  #reportedView(): readonly Progress[] {
    const report = this.#report;
    if (report === null || report.from !== this.#modules.raft().leader) return [];
    return this.#sinceMs(report.atMs) > REPORT_AGE_TICKS_MAX * this.#tickMs ? [] : report.members;
  }

  #sinceMs(atMs: number): number {
    return Math.round(this.#modules.clock.monotonicMs() - atMs);
  }
}
