/**
 * The queue between inputs and the log: proposals wait here for the next entry.
 *
 * Promise: the queue is bounded by bytes, so with a slow disk inputs get `busy` and memory does not
 * grow; one entry has as many proposals as fit, so that they share one sync. Proposals of the node
 * itself are never refused and go first: a queue full of inputs must not prevent an outcome or a
 * decision. New names of series have their own part of the queue, and an entry has only a few of
 * them, so that known series, alerts and decisions do not wait for them. New names in breach
 * go before the others, and never stop them.
 */

import type { Command } from '../../../commands/command.ts';
import type { Observe } from '../../../commands/observe.ts';
import { bytesOf, ENTRY_BYTES, ENTRY_COMMANDS } from '../../../commands/entry-size.ts';
import type { FirstAttempts } from '../../../projections/next-commands.ts';
import type { OnReadingsLost, Proposed } from '../../ports/ingest.ts';
import { FEW_NAMES, namesInAll } from './reading-parts.ts';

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
/** Of that, the part for small proposals with names in breach: they find room when other names fill the rest. */
const BREACHES_PART = 1 / 16;
/** The bytes of such proposals in one request. */
const BREACHES_BYTES_MAX = 16 * 1024;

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

  get first(): Proposal | undefined {
    return this.#waiting[0];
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

  /** The first one that `isWanted`, wherever it stands. */
  takeOne(isWanted: (proposal: Proposal) => boolean): readonly Proposal[] {
    const position = this.#waiting.findIndex(isWanted);
    const taken = position < 0 ? [] : this.#waiting.splice(position, 1);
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
  /** Small ones of them that were advanced before they came. They are not paced. */
  readonly #breaches: Inputs;
  readonly #advanced = new WeakSet<Command>();
  /** Advanced proposals among `#names` take turns with the oldest ones. */
  #isTurnOfOldest = false;

  constructor(bytesMax = WAITING_BYTES_MAX) {
    this.#inputs = new Inputs(bytesMax * (1 - NAMES_PART));
    this.#names = new Inputs(bytesMax * NAMES_PART * (1 - BREACHES_PART));
    this.#breaches = new Inputs(bytesMax * NAMES_PART * BREACHES_PART);
  }

  get isEmpty(): boolean {
    return (
      this.#own.length === 0 &&
      this.#inputs.isEmpty &&
      this.#names.isEmpty &&
      this.#breaches.isEmpty
    );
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

  /** Lets readings go before other new names, whether they are queued already or about to be. */
  advance(readings: Observe): void {
    this.#advanced.add(readings);
  }

  /** The proposals of the node itself that fit in one entry. */
  takeOwn(): readonly Proposal[] {
    return this.#own.splice(0, Math.max(1, fitting(this.#own, ENTRY_BYTES)));
  }

  /**
   * Inputs, as many as fit in `bytesMax`; at least one if it is a whole entry. Those with new names come last,
   * with about `names.max` of them; none for 0, and none beside others if they may be deferred. A few
   * names in breach count as others.
   */
  takeInputs(
    bytesMax: number,
    names: { readonly max: number; readonly mayDefer: boolean },
  ): readonly Proposal[] {
    const isWhole = bytesMax >= ENTRY_BYTES;
    const keptBytes = this.#breaches.isEmpty ? 0 : BREACHES_BYTES_MAX;
    const known = this.#inputs.take((waiting) => {
      return Math.max(isWhole ? 1 : 0, fitting(waiting, bytesMax - keptBytes));
    });
    const breachBytes = Math.min(keptBytes, bytesMax - bytesIn(known));
    const breaches = this.#breaches.take((waiting) => {
      return Math.min(fitting(waiting, breachBytes), fewNames(waiting, FEW_NAMES));
    });
    const taken = breaches.length === 0 ? known : [...known, ...breaches];
    if (names.max === 0 || (names.mayDefer && taken.length > 0)) return taken;
    const mustTake = isWhole && taken.length === 0;
    const named = this.#takePaced(bytesMax - bytesIn(taken), names.max, mustTake);
    return named.length === 0 ? taken : [...taken, ...named];
  }

  #takePaced(freeBytes: number, namesMax: number, mustTake: boolean): readonly Proposal[] {
    // Nothing overtakes a breach, whose series it may have a later reading of.
    const before = this.#breaches.first?.since ?? Infinity;
    const advanced = this.#isTurnOfOldest
      ? []
      : this.#names.takeOne(
          (each) =>
            this.#isAdvanced(each) && each.since < before && (mustTake || each.bytes <= freeBytes),
        );
    if (advanced.length > 0) {
      this.#isTurnOfOldest = true;
      return advanced;
    }
    const oldest = this.#names.take((waiting) => {
      const few = Math.min(fitting(waiting, freeBytes), fewNames(waiting, namesMax));
      const front = waiting.slice(0, Math.max(mustTake ? 1 : 0, few));
      return front.filter(({ since }) => since < before).length;
    });
    if (oldest.length > 0) this.#isTurnOfOldest = false;
    return oldest;
  }

  /** Removes and returns inputs whose sender has waited since before `since`. */
  takeOlderThan(since: number): readonly Proposal[] {
    return [this.#inputs, this.#breaches, this.#names].flatMap((each) => each.takeOlderThan(since));
  }

  /** Removes and returns the inputs that bring new names. */
  takeNames(): readonly Proposal[] {
    return [this.#breaches, this.#names].flatMap((each) => each.take(({ length }) => length));
  }

  /** Removes and returns everything, for a node that stops proposing. */
  takeAll(): readonly Proposal[] {
    const own = this.#own;
    this.#own = [];
    return [...own, ...this.#inputs.take(({ length }) => length), ...this.takeNames()];
  }

  #push(proposal: Proposal): boolean {
    const names = namesInAll(proposal.commands);
    if (names === 0) return this.#inputs.push(proposal);
    const isSmall = names <= FEW_NAMES && proposal.bytes <= BREACHES_BYTES_MAX;
    if (isSmall && this.#isAdvanced(proposal) && this.#breaches.push(proposal)) return true;
    return this.#names.push(proposal);
  }

  #isAdvanced({ commands }: Proposal): boolean {
    return commands.some((command) => this.#advanced.has(command));
  }
}

/** Whether commands bring more than a few new names of series: such requests are paced. */
export function bringsNames(commands: readonly Command[]): boolean {
  return namesInAll(commands) > FEW_NAMES;
}

function bytesIn(proposals: readonly Proposal[]): number {
  return proposals.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** How many from the front bring no more names than one entry should; one at least. */
function fewNames(proposals: readonly Proposal[], namesMax: number): number {
  let names = 0;
  for (const [i, { commands }] of proposals.entries()) {
    names += namesInAll(commands);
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
