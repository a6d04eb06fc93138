/**
 * Admission control. All input passes through these stages on its way from the node to the proposer:
 *
 *     commands: shed → table limits → growth check, for a configuration or a definition → proposer
 *     readings: shed → series limit → waiting names → memory reservation → proposer
 *
 * A limit refuses only new rows, never updates of existing rows. So a firing alert is refreshed and a known series is
 * evaluated, however many new alerts and series arrive. Refused input is counted under the name of its limit, and the
 * answer names that limit.
 */

import type { OnReadingsLost, Proposed } from '#base/ports/ingest.ts';
import type { Command } from '#commands/command.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import type { Define } from '#commands/config/definitions.ts';
import type { Observe } from '#commands/input/observe.ts';
import type { Refusal } from '../proposals/proposer-modules.ts';
import { inParts } from '../proposals/reading-parts.ts';
import { refuse, type AdmissionContext, type Admitted } from './context.ts';
import { refusalOfDefinitions } from './definitions.ts';
import { checkSeries, refusalByFold, reportLeftOut } from './new-series.ts';
import { refusalOfIgnored, refusalOfReload } from './reloads.ts';
import { createTableLimits, type TableLimit } from './table-limits.ts';

export interface AdmissionModules {
  /** Whether the history exceeds its size limit and old parts are being deleted. */
  readonly isPruning: () => boolean;
  /** Whether the rest of the disk must be left for alerts and notifications. */
  readonly isDiskFull?: () => boolean;
  /** Called when readings are refused for one of these two reasons. */
  readonly onNoRoom?: () => void;
  /** Proposes admitted commands. */
  readonly append: (commands: readonly Command[]) => Promise<Proposed>;
  /** Queues admitted readings. */
  readonly offer: (readings: Observe, lost: OnReadingsLost) => boolean;
}

/**
 * The refusal while the history is over its limit. Only readings are refused, because later readings replace them,
 * whereas nothing replaces a lost alert.
 */
export const OVER_RETENTION: Refusal = {
  ok: false,
  code: 'busy',
  message:
    'retention limit exceeded; readings are rejected until old segments are deleted (--retention)',
};

export const DISK_FULL: Refusal = {
  ok: false,
  code: 'busy',
  message: "this node's disk is nearly full; readings are rejected until it has free space again",
};

/**
 * The longest time that pushed alerts are held while history is deleted or the heap is measured. The delay slows down
 * their senders.
 */
const HELD_MS_MAX = 800;
const HELD_CHECK_MS = 20;

export class Admission {
  readonly #context: AdmissionContext;
  readonly #modules: AdmissionModules;
  readonly #limits = createTableLimits();
  /** Settles when the hold ends. All held alerts await this one promise, so they keep their order. */
  #held: Promise<void> | null = null;
  /**
   * Each reload waits for the previous reload. Estimating their growth takes varying time, which could otherwise
   * reorder them.
   */
  #lastReload: Promise<unknown> = Promise.resolve();

  constructor(context: AdmissionContext, modules: AdmissionModules) {
    this.#context = context;
    this.#modules = modules;
  }

  /**
   * Proposes the part of `commands` that is within the limits. If anything was left out, the result is the refusal of
   * that part.
   */
  async admit(commands: readonly Command[]): Promise<Proposed> {
    if (commands.some(({ kind }) => kind === 'alerts' || kind === 'intake')) {
      if (this.#mustHold()) this.#held ??= this.#hold();
      if (this.#held !== null) await this.#held;
    } else if (commands[0]?.kind === 'silence' && this.#context.budget.awaitsCollection()) {
      await (this.#held ??= this.#hold());
    }
    const all = commands.map((command) => this.#reserve(command));
    const refusal = all.find((each) => each.refusal !== null)?.refusal ?? null;
    const admitted = all.flatMap(({ command }) => command ?? []);
    const config = admitted.find((command) => command.kind === 'config');
    const define = admitted.find((command) => command.kind === 'define');
    let result: Proposed;
    if (refusal !== null && admitted.length === 0) result = refusal;
    else if (define !== undefined) result = await this.#define(define, admitted);
    else if (config === undefined) result = await this.#modules.append(admitted);
    else result = await this.#reload(config, admitted);
    for (const { release } of all) release?.();
    if (!result.ok) return result;
    const byFold = (command: Command): Refusal | null =>
      command.kind === 'observe' ? refusalByFold(command, this.#context) : null;
    return refusal ?? admitted.flatMap((each) => byFold(each) ?? [])[0] ?? result;
  }

  /**
   * Admits readings for which no caller waits. Returns false if none is accepted. Refused readings are reported to
   * `lost`.
   */
  admitReadings(readings: Observe, lost: OnReadingsLost): boolean {
    const { offer } = this.#modules;
    const count = readings.ids.length;
    const shed = this.#refusalForRoom() ?? this.shed(count);
    if (shed !== null) {
      reportLeftOut({ ...shed, leftOut: count }, lost);
      return false;
    }
    const { command, refusal } = checkSeries(readings, this.#context);
    if (refusal !== null) {
      reportLeftOut(refusal, lost);
      return command !== null && offer(command, lost);
    }
    let isAccepted = false;
    for (const part of inParts(readings)) isAccepted = offer(part, lost) || isAccepted;
    return isAccepted;
  }

  /**
   * If memory is so low that this node accepts no input, counts `count` inputs as refused and returns the refusal.
   * Otherwise returns null.
   */
  shed(count: number): Refusal | null {
    if (this.#context.budget.pressure !== 'critical') return null;
    const message = 'this node is low on memory and rejects all input';
    return refuse(this.#context, 'memory', count, message);
  }

  /** Returns the refusal of readings for which the disk or the size in `--retention` has no room, or else null. */
  #refusalForRoom(): Refusal | null {
    const { isDiskFull, isPruning, onNoRoom } = this.#modules;
    const refusal = isDiskFull?.() === true ? DISK_FULL : isPruning() ? OVER_RETENTION : null;
    if (refusal !== null) onNoRoom?.();
    return refusal;
  }

  #reserve(command: Command): Admitted {
    const limit = this.#limits[command.kind] as TableLimit<Command> | undefined;
    if (limit === undefined) return { command, refusal: null };
    const refusal =
      (command.kind === 'observe' ? this.#refusalForRoom() : null) ??
      this.shed(limit.inputs?.(command) ?? 1);
    return refusal === null ? limit.reserve(command, this.#context) : { command: null, refusal };
  }

  /** Proposes all `commands`, or none of them if `config` is refused. */
  #reload(config: ApplyConfig, commands: readonly Command[]): Promise<Proposed> {
    const result = this.#lastReload.then(async () => {
      const refusal = await refusalOfReload(config, this.#context);
      const appended = refusal ?? (await this.#modules.append(commands));
      if (!appended.ok) return appended;
      return (await refusalOfIgnored(config, appended.index, this.#context)) ?? appended;
    });
    this.#lastReload = result.catch(() => undefined);
    return result;
  }

  async #define(define: Define, commands: readonly Command[]): Promise<Proposed> {
    return (await refusalOfDefinitions(define, this.#context)) ?? this.#modules.append(commands);
  }

  #mustHold(): boolean {
    return this.#modules.isPruning() || this.#context.budget.awaitsCollection();
  }

  async #hold(): Promise<void> {
    for (let heldMs = 0; heldMs < HELD_MS_MAX; heldMs += HELD_CHECK_MS) {
      await new Promise<void>((resolve) => this.#context.clock.after(HELD_CHECK_MS, resolve));
      if (!this.#mustHold()) break;
    }
    this.#held = null;
  }
}
