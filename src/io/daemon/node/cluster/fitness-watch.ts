/**
 * Transfers leadership away from a leader that cannot do its work, to a member that can.
 *
 * Members report their fitness every few seconds. A leader with a problem immediately requests new reports and uses
 * only these, because older reports cannot show whether the other members have the same problem.
 *
 * Guarantees:
 * - The whole cluster makes at most one such transfer a minute, because members report when the last transfer was.
 * - There is no transfer while all members are equally fit.
 * - A failed transfer is not retried for 15 seconds.
 */

import type { NodeObserver } from '#base/ports/node.ts';
import type { Fitness, FitnessReport, TransferReason, Vitals } from '#base/ports/status.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { NodeId, RaftStatus } from '#raft/types.ts';
import type { Frame } from '../consensus/wire.ts';
import { PROBE_MS_MAX, type ReceiverProbes } from '../delivery/receiver-probes.ts';
import {
  isSettled,
  mayTransfer,
  chooseSuccessor,
  fitnessProblems,
  type Pauses,
  type TransferDecision,
} from './fitness.ts';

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
  /** Whether `node` has a connection to this node. */
  readonly isConnected: (node: NodeId) => boolean;
  readonly send: (to: NodeId, frame: Frame) => void;
  /** Transfers leadership. Resolves to whether the transfer succeeded. */
  readonly transfer: (to: NodeId) => Promise<boolean>;
}

export interface FitnessOptions {
  readonly incarnation: number;
  readonly hasAccounts?: boolean;
}

/** How often members report their fitness without a request. */
const REPORT_TICKS = 50;
/** How often a leader checks its own fitness while it is not waiting for reports. */
const CONCERN_TICKS = 5;
/** An older report is not shown, because its member is down. */
const REPORT_AGE_MS_MAX = 20_000;
/** The number of lag samples whose median is reported, so that a single stall has no effect. */
const LAG_SAMPLES = 5;
/** A voter that has sent no frame for this long is not asked, because it could not become leader. */
const SILENT_TICKS = 10;
/** The timeout of a round. A member answers once all its test connections have succeeded or failed. */
const ROUND_MS_MAX = PROBE_MS_MAX + 500;
/** The time between the starts of two rounds while a decision awaits confirmation. */
const ROUND_EVERY_MS = 1_000;
/**
 * The pause after a round that found no better leader. It doubles each time, because a receiver that is down for all
 * members may stay down for long.
 */
const PAUSE_MS = { min: 1_000, max: 15_000 };
/**
 * Each incarnation has this many round numbers. An incarnation can be as large as a time in milliseconds, and its
 * product with this number must stay a safe integer.
 */
const ROUNDS_PER_LIFE = 2 ** 10;

type FitnessFrame = Extract<Frame, { kind: 'fitnessReport' }>;

interface Report {
  readonly fitness: Fitness;
  readonly hasAccounts: boolean;
  readonly atMs: number;
}

/**
 * The latest attempt to transfer leadership because of fitness. `tries` counts the attempts of the leader in `term`.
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
  /** The integrations that this node itself cannot reach. Null while it is still testing them. */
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
  /** The leader's problems at the last check, as a string for detecting changes. */
  #concern = '';

  constructor(options: FitnessOptions, modules: FitnessModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /** Returns this node's own fitness. */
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

  /** Returns a member's latest report, or null if it has sent none recently. */
  reportOf(node: NodeId): FitnessReport | null {
    const report = this.#reports.get(node);
    const ageMs = Math.round(this.#nowMs() - (report?.atMs ?? -Infinity));
    return report === undefined || ageMs > REPORT_AGE_MS_MAX ? null : { ...report.fitness, ageMs };
  }

  /** Whether a member has recently reported that it runs with `--accounts`. */
  hasAccounts(node: NodeId): boolean {
    return this.reportOf(node) !== null && this.#reports.get(node)?.hasAccounts === true;
  }

  /** Whether this node is waiting for the answers to a fitness request. */
  get isAsking(): boolean {
    return this.#round !== null;
  }

  /** Called on every tick. `lateMs` is how late the event loop ran the tick. */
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
      this.#evaluateRound(this.#round);
    }
  }

  /** Handles a frame about fitness. Returns false for any other frame. */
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

  /**
   * Sends this node's fitness to all members. Besides the regular reports, this is called when a value that they depend
   * on has changed.
   */
  reportToAll(): void {
    const others = this.#modules.others();
    for (const node of this.#reports.keys()) if (!others.includes(node)) this.#reports.delete(node);
    for (const to of others) this.#report(to, 0, this.own());
  }

  #report(to: NodeId, round: number, fitness: Fitness): void {
    const { lastTransfer, ...own } = { ...fitness, lastTransfer: this.#lastTransfer };
    const agoMs = lastTransfer === null ? 0 : Math.round(this.#nowMs() - lastTransfer.atMs);
    this.#modules.send(to, {
      kind: 'fitnessReport',
      round,
      ...own,
      ...(this.#options.hasAccounts === true && { hasAccounts: true }),
      lastTransfer:
        lastTransfer === null
          ? null
          : { term: lastTransfer.term, tries: lastTransfer.tries, agoMs },
    });
  }

  #receiveReport(from: NodeId, frame: FitnessFrame) {
    const { descriptorsFree, heapPercent, lastTransfer, lagMs, round, syncMs, unreachable } = frame;
    const fitness = { syncMs, lagMs, descriptorsFree, unreachable, heapPercent };
    const nowMs = this.#nowMs();
    this.#reports.set(from, { fitness, hasAccounts: frame.hasAccounts === true, atMs: nowMs });
    // Ignore a transfer with a future term, which would hide every real transfer.
    const isPast = lastTransfer !== null && lastTransfer.term <= this.#modules.raft().term;
    if (isPast && isLater(lastTransfer, this.#lastTransfer)) {
      this.#lastTransfer = { ...lastTransfer, atMs: nowMs - lastTransfer.agoMs };
    }
    const asked = this.#round;
    if (asked?.number === round && asked.asked.includes(from)) asked.answers.set(from, fitness);
  }

  /** Answers the leader's request for this member's fitness. */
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
  // The leader's decision to transfer

  #resetRounds(): void {
    this.#pauseMs = PAUSE_MS.min;
    this.#decisions = [];
    this.#concern = '';
    this.#nextRoundAtMs = -Infinity;
  }

  #considerRound(): void {
    const own = this.own();
    const problems = fitnessProblems(own);
    if (problems.length === 0) {
      this.#resetRounds();
      return;
    }
    // Sort the integrations. Attempts fail in any order, but the set of unreachable integrations stays the same.
    const concern = JSON.stringify([problems, own.unreachable.toSorted()]);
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
    // If the term is still the term of the last transfer, that transfer has failed.
    return this.#lastTransfer.term === this.#modules.raft().term
      ? { sinceTransferMs: Infinity, sinceFailureMs: sinceMs }
      : { sinceTransferMs: sinceMs, sinceFailureMs: Infinity };
  }

  #askOthers(): void {
    const { probes, raft, send } = this.#modules;
    const { config, peers } = raft();
    const asked = config.confState.voters.filter((node) => {
      return (
        (peers[node]?.ticksSinceContact ?? Infinity) < SILENT_TICKS &&
        this.#modules.isConnected(node)
      );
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

  #evaluateRound({ answers, startedAtMs, unreachable }: Round): void {
    this.#round = null;
    const own = { ...this.own(), ...(unreachable === null ? {} : { unreachable }) };
    const others = [...answers].map(([node, fitness]) => ({ node, fitness }));
    const decision = chooseSuccessor(own, others);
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
    // Report the transfer before the successor leads, so that it does not transfer leadership again within a minute.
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
