/**
 * The queue between inputs and the log: proposals wait here for the next entry.
 *
 * Promise: the queue is bounded by bytes, so with a slow disk inputs get `busy` and memory does not
 * grow; one entry has as many proposals as fit, so that they share one sync. Proposals of the node
 * itself are never refused and go first: a queue full of inputs must not prevent an outcome or a
 * decision. New names of series have their own part of the queue, and an entry has only a few of
 * them, so that known series, alerts and decisions do not wait for them.
 */

import type { Command } from '../../../commands/command.ts';
import type { Observe } from '../../../commands/observe.ts';
import { bytesOf, ENTRY_BYTES, ENTRY_COMMANDS } from '../../../commands/entry-size.ts';
import type { FirstAttempts } from '../../../projections/next-commands.ts';
import type { OnReadingsLost, Proposed } from '../../ports/ingest.ts';
import { namesIn } from './reading-parts.ts';

export interface Proposal {
  readonly commands: readonly Command[];
  readonly bytes: number;
  /** Monotonic milliseconds when it came. */
  readonly since: number;
  /** Absent for offered readings, whose sender does not wait. */
  readonly settle?: ((result: Proposed) => void) | undefined;
  /** For those: the callback that counts lost readings. */
  readonly offered?: Offered;
  /** For decisions: what their entry ends with. */
  readonly firstAttempts?: FirstAttempts | undefined;
}

export interface Offered {
  readonly readings: Observe;
  readonly lost: OnReadingsLost;
  /** Called when they are folded here, or lost. */
  readonly settled?: ((isFolded: boolean) => void) | undefined;
}

/** Answers the proposer with the outcome. */
export function settleProposal({ offered, settle }: Proposal, result: Proposed): void {
  settle?.(result);
  if (!result.ok) {
    const { code, message: sample } = result;
    offered?.lost({ code, count: offered.readings.ids.length, sample });
  }
  offered?.settled?.(result.ok);
}

/** Bytes that may wait: about a second of the fastest input. */
const WAITING_BYTES_MAX = 64 * 1024 * 1024;
/**
 * Less with a small limit of the history, because waiting proposals are written even at that limit.
 */
export const WAITING_PART = 1 / 16;
const WAITING_BYTES_MIN = 1024 * 1024;
/** The part of the queue for new names. */
const NAMES_PART = 1 / 4;

/** The bytes that may wait with a given limit of the history. */
export function waitingBytesMaxFor(retentionBytes: number): number {
  const part = Math.floor(retentionBytes * WAITING_PART);
  return Math.min(WAITING_BYTES_MAX, Math.max(WAITING_BYTES_MIN, part));
}
/** Inputs of one kind, in their order. */
class Inputs {
  readonly #bytesMax: number;
  #waiting: Proposal[] = [];
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** False when it is full. */
  push(proposal: Proposal): boolean {
    if (this.#bytes + proposal.bytes > this.#bytesMax && !this.isEmpty) return false;
    this.#waiting.push(proposal);
    this.#bytes += proposal.bytes;
    return true;
  }

  /** As many from the front as `countOf` gives. */
  take(countOf: (waiting: readonly Proposal[]) => number): readonly Proposal[] {
    const taken = this.#waiting.splice(0, countOf(this.#waiting));
    for (const { bytes } of taken) this.#bytes -= bytes;
    return taken;
  }

  takeOlderThan(since: number): readonly Proposal[] {
    const [oldest] = this.#waiting;
    if (oldest === undefined || oldest.since >= since) return [];
    const isOld = (each: Proposal): boolean => each.settle !== undefined && each.since < since;
    const old = this.#waiting.filter(isOld);
    if (old.length === 0) return [];
    this.#waiting = this.#waiting.filter((each) => !isOld(each));
    for (const { bytes } of old) this.#bytes -= bytes;
    return old;
  }
}

export class ProposalQueue {
  /**
   * Proposals of the node itself; few: outcomes of attempts in progress, and one turn of decisions.
   */
  #own: Proposal[] = [];
  readonly #inputs: Inputs;
  /** Inputs that bring new names of series. */
  readonly #names: Inputs;

  constructor(bytesMax = WAITING_BYTES_MAX) {
    this.#inputs = new Inputs(bytesMax * (1 - NAMES_PART));
    this.#names = new Inputs(bytesMax * NAMES_PART);
  }

  get isEmpty(): boolean {
    return this.#own.length === 0 && this.#inputs.isEmpty && this.#names.isEmpty;
  }

  get hasOwn(): boolean {
    return this.#own.length > 0;
  }

  /** Whether the node itself proposes more than outcomes, for which no receiver waits. */
  get hasUrgent(): boolean {
    return this.#own.some(({ commands }) => commands.some(({ kind }) => kind !== 'outcome'));
  }

  /** Queues what the node itself proposes. */
  addOwn(proposal: Omit<Proposal, 'bytes' | 'offered'>): void {
    const { commands, since, settle, firstAttempts } = proposal;
    this.#own.push({ commands, bytes: bytesOf(commands), since, settle, firstAttempts });
  }

  /** Queues an input; returns false when the queue is full. */
  add(commands: readonly Command[], since: number, settle?: Proposal['settle']): boolean {
    const proposal = { commands, bytes: bytesOf(commands), since };
    return this.#push(settle === undefined ? proposal : { ...proposal, settle });
  }

  /** Queues offered readings; returns false when the queue is full. */
  addOffered(offered: Offered, since: number): boolean {
    return this.#push(offeredProposal(offered, since));
  }

  /** The proposals of the node itself that fit in one entry. */
  takeOwn(): readonly Proposal[] {
    return this.#own.splice(0, Math.max(1, fitting(this.#own, ENTRY_BYTES)));
  }

  /**
   * Inputs, as many as fit in `bytesMax`; at least one if it is a whole entry. Those with new names come last,
   * with about `names.max` of them; none for 0, and none beside others if they may be deferred.
   */
  takeInputs(
    bytesMax: number,
    names: { readonly max: number; readonly mayDefer: boolean },
  ): readonly Proposal[] {
    const isWhole = bytesMax >= ENTRY_BYTES;
    const taken = this.#inputs.take((waiting) => {
      return Math.max(isWhole ? 1 : 0, fitting(waiting, bytesMax));
    });
    if (names.max === 0 || (names.mayDefer && taken.length > 0)) return taken;
    const freeBytes = bytesMax - taken.reduce((sum, { bytes }) => sum + bytes, 0);
    const mustTake = isWhole && taken.length === 0;
    const named = this.#names.take((waiting) => {
      return Math.max(
        mustTake ? 1 : 0,
        Math.min(fitting(waiting, freeBytes), fewNames(waiting, names.max)),
      );
    });
    return named.length === 0 ? taken : [...taken, ...named];
  }

  /** Removes and returns inputs whose sender has waited since before `since`. */
  takeOlderThan(since: number): readonly Proposal[] {
    return [...this.#inputs.takeOlderThan(since), ...this.#names.takeOlderThan(since)];
  }

  /** Removes and returns the inputs that bring new names. */
  takeNames(): readonly Proposal[] {
    return this.#names.take((waiting) => waiting.length);
  }

  /** Removes and returns everything, for a node that stops proposing. */
  takeAll(): readonly Proposal[] {
    const own = this.#own;
    this.#own = [];
    const all = (waiting: readonly Proposal[]): number => waiting.length;
    return [...own, ...this.#inputs.take(all), ...this.#names.take(all)];
  }

  #push(proposal: Proposal): boolean {
    return (bringsNames(proposal.commands) ? this.#names : this.#inputs).push(proposal);
  }
}

/** Whether commands bring new names of series: such are proposed a few at a time. */
export function bringsNames(commands: readonly Command[]): boolean {
  return commands.some((command) => namesIn(command) > 0);
}

/** How many from the front bring no more names than one entry should; one at least. */
function fewNames(proposals: readonly Proposal[], namesMax: number): number {
  let names = 0;
  for (const [i, { commands }] of proposals.entries()) {
    for (const command of commands) names += namesIn(command);
    if (names > namesMax && i > 0) return i;
  }
  return proposals.length;
}

/** A proposal of offered readings. */
export function offeredProposal(offered: Offered, since: number): Proposal {
  const commands = [offered.readings];
  return { commands, bytes: bytesOf(commands), since, offered };
}

/** How many from the front fit. */
function fitting(proposals: readonly Proposal[], bytesMax: number): number {
  let bytes = 0;
  let commands = 0;
  for (const [i, proposal] of proposals.entries()) {
    bytes += proposal.bytes;
    commands += proposal.commands.length;
    if (bytes > bytesMax || commands > ENTRY_COMMANDS) return i;
  }
  return proposals.length;
}
