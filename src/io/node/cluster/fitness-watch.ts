/**
 * Makes a leader that cannot work transfer leadership to a member that can.
 *
 * Members report their fitness every few seconds. A leader with a problem requests new reports at
 * once and uses only those, because figures from before the problem do not show whether the other
 * members have it too.
 *
 * Promise: at most one transfer a minute in the whole cluster, whichever member leads, because
 * members report when the last one was; none while all members are alike; a failed transfer is not
 * repeated for 15 seconds. A member whose build does not read these frames gets none, and is never
 * chosen.
 */

import type { NodeId, RaftStatus } from '../../../raft/types.ts';
import type { NodeObserver } from '../../ports/node.ts';
import type { Fitness, FitnessReport, TransferReason, Vitals } from '../../ports/status.ts';
import type { Clock, Logger } from '../../ports/system.ts';
import {
  isSettled,
  mayTransfer,
  successor,
  troublesOf,
  type Pauses,
  type TransferDecision,
} from './fitness.ts';
import { PROBE_MS_MAX, type ReceiverProbes } from '../delivery/receiver-probes.ts';
import { FITNESS_LEVEL, type Frame } from '../consensus/wire.ts';

export interface FitnessModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly vitals: Vitals;
  readonly observer: NodeObserver;
  readonly probes: ReceiverProbes;
  readonly raft: () => RaftStatus;
  readonly leads: () => boolean;
  readonly others: () => readonly NodeId[];
  readonly nameOf: (node: NodeId) => string;
  readonly framesLevel: (node: NodeId) => number | null;
  readonly send: (to: NodeId, frame: Frame) => void;
  /** Resolves to whether leadership moved. */
  readonly transfer: (to: NodeId) => Promise<boolean>;
}

export interface FitnessOptions {
  readonly incarnation: number;
}

/** How often members report their fitness without a request. */
const REPORT_TICKS = 50;
/** How often a leader checks itself, while it has no open request to the others. */
const CONCERN_TICKS = 5;
/** Older reports are not shown: the member is down, or now runs an earlier build. */
const REPORT_AGE_MS_MAX = 20_000;
/** The median of this number of values is not changed by a single stall. */
const LAG_SAMPLES = 5;
/** A voter without a frame for this time gets no request, because it could not become leader. */
const SILENT_TICKS = 10;
/** The time limit for an answer: a member answers when its connections are made or have failed. */
const ROUND_MS_MAX = PROBE_MS_MAX + 500;
/** From the beginning of a round to that of the next one, while a decision waits to be confirmed. */
const ROUND_EVERY_MS = 1_000;
/**
 * The pause after a round without a result, doubled each time, because a receiver that is down for
 * all members may stay down for long.
 */
const PAUSE_MS = { min: 1_000, max: 15_000 };
/** An incarnation counts from a time in milliseconds, and their product must stay a whole number. */
const ROUNDS_PER_LIFE = 2 ** 10;

type FitnessFrame = Extract<Frame, { kind: 'fitnessReport' }>;

interface Report {
  readonly fitness: Fitness;
  readonly atMs: number;
}

/**
 * A transfer because of fitness, or an attempt at one: the leader of a term counts its attempts.
 */
interface LastTransfer {
  readonly term: number;
  readonly tries: number;
  readonly atMs: number;
}

interface Round {
  readonly number: number;
  readonly startedAtMs: number;
  readonly asked: readonly NodeId[];
  readonly answers: Map<NodeId, Fitness>;
  /** The receivers that this node itself cannot reach; null while it tests them. */
  unreachable: readonly string[] | null;
}

export class FitnessWatch {
  readonly #options: FitnessOptions;
  readonly #modules: FitnessModules;
  readonly #reports = new Map<NodeId, Report>();
  readonly #lagsMs: number[] = [];
  #ticks = 0;
  #lastTransfer: LastTransfer | null = null;
  #isTransferring = false;
  #round: Round | null = null;
  #rounds = 0;
  #nextRoundAtMs = -Infinity;
  #pauseMs = PAUSE_MS.min;
  #decisions: readonly (TransferDecision | null)[] = [];
  /** The problems of the last round of requests. */
  #concern = '';

  constructor(options: FitnessOptions, modules: FitnessModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /** This node by its own figures. */
  own(): Fitness {
    const { probes, vitals } = this.#modules;
    const lags = this.#lagsMs.toSorted((a, b) => a - b);
    return {
      syncMs: vitals.syncMs(),
      lagMs: lags[Math.floor(lags.length / 2)] ?? 0,
      descriptorsFree: vitals.descriptorsFree(),
      unreachable: probes.failing(),
      heapPercent: vitals.heapPercent(),
    };
  }

  /** What a member reported last; null without a recent report. */
  reportOf(node: NodeId): FitnessReport | null {
    const report = this.#reports.get(node);
    const ageMs = Math.round(this.#nowMs() - (report?.atMs ?? -Infinity));
    return report === undefined || ageMs > REPORT_AGE_MS_MAX ? null : { ...report.fitness, ageMs };
  }

  /** Whether it waits for answers of the others. */
  get isAsking(): boolean {
    return this.#round !== null;
  }

  /** The event loop was late with this tick by so many milliseconds. */
  tick(lateMs: number): void {
    this.#lagsMs.push(Math.round(lateMs));
    if (this.#lagsMs.length > LAG_SAMPLES) this.#lagsMs.shift();
    this.#ticks++;
    if (this.#round === null && this.#ticks % CONCERN_TICKS !== 0) return;
    if (this.#ticks % REPORT_TICKS === 0) this.reportToAll();
    if (!this.#modules.leads()) {
      this.#round = null;
      this.#resetRounds();
    } else if (this.#isTransferring) {
      return;
    } else if (this.#round === null) {
      this.#considerRound();
    } else if (this.#isOver(this.#round)) {
      this.#judge(this.#round);
    }
  }

  /** Handles a frame about fitness; returns false for any other frame. */
  onFrame(from: NodeId, frame: Frame): boolean {
    if (frame.kind === 'fitnessRequest') {
      void this.#answerRequest(from, frame.round, frame.integrations);
      return true;
    }
    if (frame.kind !== 'fitnessReport') return false;
    this.#receiveReport(from, frame);
    return true;
  }

  // -------------------------------------------------------------------------------------------
  // Reports of members

  /** Also sent at once when a figure has changed on which others depend. */
  reportToAll(): void {
    const others = this.#modules.others();
    for (const node of this.#reports.keys()) if (!others.includes(node)) this.#reports.delete(node);
    for (const to of others) this.#report(to, 0, this.own());
  }

  #report(to: NodeId, round: number, fitness: Fitness): void {
    if (!this.#understands(to)) return;
    const { lastTransfer, ...own } = { ...fitness, lastTransfer: this.#lastTransfer };
    const agoMs = lastTransfer === null ? 0 : Math.round(this.#nowMs() - lastTransfer.atMs);
    this.#modules.send(to, {
      kind: 'fitnessReport',
      round,
      ...own,
      lastTransfer:
        lastTransfer === null
          ? null
          : { term: lastTransfer.term, tries: lastTransfer.tries, agoMs },
    });
  }

  #understands(node: NodeId): boolean {
    return (this.#modules.framesLevel(node) ?? 0) >= FITNESS_LEVEL;
  }

  #receiveReport(
    from: NodeId,
    { descriptorsFree, heapPercent, lastTransfer, lagMs, round, syncMs, unreachable }: FitnessFrame,
  ) {
    const fitness = { syncMs, lagMs, descriptorsFree, unreachable, heapPercent };
    const nowMs = this.#nowMs();
    this.#reports.set(from, { fitness, atMs: nowMs });
    // A transfer of a future term would hide every real one.
    const isPast = lastTransfer !== null && lastTransfer.term <= this.#modules.raft().term;
    if (isPast && isLater(lastTransfer, this.#lastTransfer)) {
      this.#lastTransfer = { ...lastTransfer, atMs: nowMs - lastTransfer.agoMs };
    }
    const asked = this.#round;
    if (asked?.number === round && asked.asked.includes(from)) asked.answers.set(from, fitness);
  }

  /** A leader requests the fitness of this member. */
  async #answerRequest(
    from: NodeId,
    round: number,
    integrations: readonly string[],
  ): Promise<void> {
    if (from !== this.#modules.raft().leader) return;
    const unreachable = await this.#modules.probes.probe(integrations);
    if (unreachable !== null) this.#report(from, round, { ...this.own(), unreachable });
  }

  // -------------------------------------------------------------------------------------------
  // Checks of the leader

  #resetRounds(): void {
    this.#pauseMs = PAUSE_MS.min;
    this.#decisions = [];
    this.#concern = '';
    this.#nextRoundAtMs = -Infinity;
  }

  #considerRound(): void {
    const own = this.own();
    const troubles = troublesOf(own);
    if (troubles.length === 0) {
      this.#resetRounds();
      return;
    }
    // Attempts fail in any order; the set of receivers that are down for all stays the same.
    const concern = JSON.stringify([troubles, own.unreachable.toSorted()]);
    if (concern !== this.#concern) {
      this.#concern = concern;
      this.#pauseMs = PAUSE_MS.min;
      this.#nextRoundAtMs = Math.min(this.#nextRoundAtMs, this.#nowMs() + PAUSE_MS.min);
    }
    if (this.#nowMs() >= this.#nextRoundAtMs && mayTransfer(this.#pauses())) this.#askOthers();
  }

  #pauses(): Pauses {
    if (this.#lastTransfer === null) return { sinceTransferMs: Infinity, sinceFailureMs: Infinity };
    const sinceMs = this.#nowMs() - this.#lastTransfer.atMs;
    // A node that still leads in the term of its transfer has not transferred leadership.
    return this.#lastTransfer.term === this.#modules.raft().term
      ? { sinceTransferMs: Infinity, sinceFailureMs: sinceMs }
      : { sinceTransferMs: sinceMs, sinceFailureMs: Infinity };
  }

  #askOthers(): void {
    const { probes, raft, send } = this.#modules;
    const { config, peers } = raft();
    const asked = config.confState.voters.filter((node) => {
      return (peers[node]?.ticksSinceContact ?? Infinity) < SILENT_TICKS && this.#understands(node);
    });
    if (asked.length === 0) return;
    const round: Round = {
      number: this.#options.incarnation * ROUNDS_PER_LIFE + (this.#rounds++ % ROUNDS_PER_LIFE),
      startedAtMs: this.#nowMs(),
      asked,
      answers: new Map(),
      unreachable: null,
    };
    this.#round = round;
    const integrations = probes.toProbe();
    for (const to of asked) send(to, { kind: 'fitnessRequest', round: round.number, integrations });
    void probes.probe(integrations).then((unreachable) => {
      round.unreachable = unreachable;
    });
  }

  #isOver({ answers, asked, startedAtMs, unreachable }: Round): boolean {
    const isLate = this.#nowMs() - startedAtMs >= ROUND_MS_MAX;
    return isLate || (unreachable !== null && answers.size === asked.length);
  }

  #judge({ answers, startedAtMs, unreachable }: Round): void {
    this.#round = null;
    const own = { ...this.own(), ...(unreachable === null ? {} : { unreachable }) };
    const others = [...answers].map(([node, fitness]) => ({ node, fitness }));
    const decision = successor(own, others);
    if (decision === null) {
      this.#nextRoundAtMs = this.#nowMs() + this.#pauseMs;
      this.#pauseMs = Math.min(2 * this.#pauseMs, PAUSE_MS.max);
      this.#decisions = [];
    } else if (isSettled(decision, this.#decisions)) {
      this.#resetRounds();
      void this.#transferTo(decision.to, decision.because, own);
    } else {
      this.#nextRoundAtMs = startedAtMs + ROUND_EVERY_MS;
      this.#decisions = [decision];
    }
  }

  async #transferTo(to: NodeId, because: TransferReason, own: Fitness): Promise<void> {
    const { logger, nameOf, observer, raft, transfer } = this.#modules;
    const { term } = raft();
    const tries = this.#lastTransfer?.term === term ? this.#lastTransfer.tries + 1 : 1;
    this.#lastTransfer = { term, tries, atMs: this.#nowMs() };
    this.#isTransferring = true;
    logger.warn('transferring leadership: another member is fitter to lead', {
      to: nameOf(to),
      because,
      ...own,
    });
    observer.transferring?.(because);
    // Sent before the successor leads, so that it does not transfer leadership again within a
    // minute.
    this.reportToAll();
    const moved = await transfer(to);
    this.#isTransferring = false;
    if (!moved)
      logger.warn('leadership transfer failed: this node remains the leader', { to: nameOf(to) });
  }

  #nowMs(): number {
    return this.#modules.clock.monotonicMs();
  }
}

function isLater(a: Omit<LastTransfer, 'atMs'>, b: Omit<LastTransfer, 'atMs'> | null): boolean {
  return b === null || a.term > b.term || (a.term === b.term && a.tries > b.tries);
}
