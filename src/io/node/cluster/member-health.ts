/**
 * Whether the members answer. Only the leader exchanges messages with all of them all the time, so
 * it reports its view to the others once a second.
 *
 * Promise: a member is `up` only on recent evidence. Without a recent report of the present leader
 * the others are `unknown`, or `down` once their own periodic frames have stopped. A member whose
 * build does not read the report gets none.
 */

import type { NodeId, RaftStatus } from '../../../raft/types.ts';
import type { MemberStatus } from '../../ports/status.ts';
import type { Clock } from '../../ports/system.ts';
import { MEMBERS_LEVEL, type Frame } from '../consensus/wire.ts';

export interface MemberHealthModules {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly raft: () => Pick<RaftStatus, 'id' | 'lastIndex' | 'leader' | 'peers'>;
  /** When the last frame of a member arrived here, in monotonic milliseconds; null before the first. */
  readonly heardAtMs: (node: NodeId) => number | null;
  readonly framesLevel: (node: NodeId) => number | null;
  readonly send: (to: NodeId, frame: Frame) => void;
}

export type Contact = Pick<MemberStatus, 'health' | 'lag' | 'silentMs'>;

type Report = Extract<Frame, { kind: 'members' }>;
type Progress = Report['members'][number];

const REPORT_TICKS = 10;
/** Three reports are missing. */
const REPORT_AGE_TICKS_MAX = 3 * REPORT_TICKS;
/** The member has then missed ten heartbeats. */
const UP_TICKS_MAX = 20;
/** A member that is silent for this long can be replaced. */
const DOWN_TICKS = 50;
/** Followers hear each other every 50 ticks, in reports of fitness; two of these are missing. */
const DOWN_UNREPORTED_TICKS = 120;
/** A new leader has had an answer of every running member by then. */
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
    const { framesLevel, send } = this.#modules;
    const members = this.#ownView();
    for (const { node } of members) {
      if ((framesLevel(node) ?? 0) >= MEMBERS_LEVEL) send(node, { kind: 'members', members });
    }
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

  /** Empty unless this node leads. */
  #ownView(): readonly Progress[] {
    const { id, lastIndex, leader, peers } = this.#modules.raft();
    if (leader !== id) return [];
    return Object.entries(peers).map(([node, { match, ticksSinceContact }]): Progress => {
      const silentMs = Math.round(ticksSinceContact * this.#tickMs);
      const lag = Math.max(0, lastIndex - match);
      if (match > 0) return { node, lag, silentMs };
      // Consensus counts from the election, which must not make a dead member look alive again.
      const heardAtMs = this.#modules.heardAtMs(node);
      const longestMs =
        heardAtMs === null ? silentMs : Math.max(silentMs, this.#sinceMs(heardAtMs));
      const isAnswering = longestMs <= FIRST_ANSWER_TICKS * this.#tickMs;
      return { node, lag: isAnswering ? lag : null, silentMs: longestMs };
    });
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
