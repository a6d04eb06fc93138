/**
 * Keeps the number of entries low on a leader that ingests readings. Each entry costs every member messages, a sync and
 * a fold, however little it holds.
 *
 * - The members pass on their carbon readings at the same moments. The leader waits {@link GATHER_MS} for the readings of
 *   all members, so that they share one entry. Any other input ends that wait.
 * - In a flood, a leader would append its next entry as soon as the previous entry is committed. The entries would fill
 *   all cores, and each stage of a decision would wait for a core. So inputs are held back for {@link GAP_MS} after an
 *   entry with many readings.
 */

import { readingsIn, type Batch, type Command } from '#commands/command.ts';
import { CARBON } from '#commands/input/observe.ts';
import type { ProposerModules } from './proposer-modules.ts';

const GATHER_MS = 25;
const GAP_MS = 15;
/** A full command. An ordinary stream never fills a command, so it holds back no other input. */
const MANY_READINGS = 8_192;

type EntryPaceModules = Pick<ProposerModules, 'clock' | 'leadership'>;

export class EntryPace {
  readonly #modules: EntryPaceModules;
  readonly #flush: () => void;
  #cancelGap: (() => void) | null = null;
  #isGathering = false;

  /** `flush` makes entries or requests from the queued input. */
  constructor(modules: EntryPaceModules, flush: () => void) {
    this.#modules = modules;
    this.#flush = flush;
  }

  /** Whether inputs and outcomes are being held back. They still go out with an entry that carries a decision. */
  get isHolding(): boolean {
    return this.#cancelGap !== null;
  }

  /** Whether the leader waits for the readings of other members. It flushes at the end of that wait. */
  get isGathering(): boolean {
    return this.#isGathering;
  }

  /** Called when these commands have been queued. Flushes at once, or when the readings of all members are due. */
  queued(commands: readonly Command[]): void {
    const { clock, leadership } = this.#modules;
    const mayWait = leadership.isLeading() && leadership.isCluster() && commands.every(isTrickle);
    if (!mayWait) return this.#flush();
    if (this.#isGathering) return;
    this.#isGathering = true;
    clock.after(GATHER_MS, () => {
      this.#isGathering = false;
      this.#flush();
    });
  }

  proposed(batch: Batch): void {
    if (readingsIn(batch.commands) < MANY_READINGS) return;
    this.#cancelGap?.();
    this.#cancelGap = this.#modules.clock.after(GAP_MS, () => {
      this.#cancelGap = null;
      this.#flush();
    });
  }
}

/** Whether a command has a few carbon readings of known series. No client and no later reading waits for them. */
function isTrickle(command: Command): boolean {
  if (command.kind !== 'observe' || command.source !== CARBON) return false;
  return command.names.length === 0 && command.ids.length < MANY_READINGS;
}
