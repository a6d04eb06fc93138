/**
 * Admission control: the path of all input from the node to the proposer.
 *
 *     commands: shed → table limits → growth check, for a configuration or a definition → proposer
 *     readings: shed → series limit → waiting names → memory reservation → proposer
 *
 * Promise: a limit refuses only new rows, never known ones, so a firing alert is refreshed and a known
 * series is evaluated however many new ones arrive. Refused input is counted under the name of its
 * limit, and its answer has that name.
 */

import type { Command } from '../../../commands/command.ts';
import type { ApplyConfig } from '../../../commands/config.ts';
import type { Define } from '../../../commands/definitions.ts';
import type { Observe } from '../../../commands/observe.ts';
import type { OnReadingsLost, Proposed } from '../../ports/ingest.ts';
import type { Refusal } from '../proposals/proposer-modules.ts';
import { inParts } from '../proposals/reading-parts.ts';
import { refuse, type AdmissionContext, type Admitted } from './context.ts';
import { refusalOfDefinitions } from './definitions.ts';
import { checkSeries, refusalByFold, reportLeftOut } from './new-series.ts';
import { refusalOfIgnored, refusalOfReload } from './reloads.ts';
import { createTableLimits, type TableLimit } from './table-limits.ts';

export interface AdmissionModules {
  /** Whether the history exceeds its limit and is being deleted. */
  readonly isCutting: () => boolean;
  /** Takes admitted commands. */
  readonly append: (commands: readonly Command[]) => Promise<Proposed>;
  /** Takes admitted readings. */
  readonly offer: (readings: Observe, lost: OnReadingsLost) => boolean;
}

/** Only readings are refused: later ones replace them, and nothing replaces an alert. */
const OVER_RETENTION: Refusal = {
  ok: false,
  code: 'busy',
  message:
    'retention limit exceeded; readings are rejected until old segments are deleted (--retention)',
};

/** The longest delay of alerts while history is deleted or the heap is measured; it slows their senders down. */
const HELD_MS_MAX = 800;
const HELD_CHECK_MS = 20;

export class Admission {
  readonly #context: AdmissionContext;
  readonly #modules: AdmissionModules;
  readonly #limits = createTableLimits();
  /** All alerts wait for the same promise, so that they keep their order. */
  #held: Promise<void> | null = null;
  /** Each reload waits for the one before, because their estimates take different times. */
  #lastReload: Promise<unknown> = Promise.resolve();

  constructor(context: AdmissionContext, modules: AdmissionModules) {
    this.#context = context;
    this.#modules = modules;
  }

  /** Appends the accepted part; if that is not all, the answer is the refusal of the rest. */
  async admit(commands: readonly Command[]): Promise<Proposed> {
    if (commands.some(({ kind }) => kind === 'alerts')) {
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

  /** Passes on readings whose sender does not wait; false if none is accepted. `lost` reports the refused ones. */
  admitReadings(readings: Observe, lost: OnReadingsLost): boolean {
    const { isCutting, offer } = this.#modules;
    const count = readings.ids.length;
    const shed = isCutting() ? OVER_RETENTION : this.shed(count);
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

  /** Refuses and counts `count` inputs if this node accepts none; otherwise returns null. */
  shed(count: number): Refusal | null {
    if (this.#context.budget.pressure !== 'critical') return null;
    const message = 'this node is low on memory and rejects all input';
    return refuse(this.#context, 'memory', count, message);
  }

  #reserve(command: Command): Admitted {
    const limit = this.#limits[command.kind] as TableLimit<Command> | undefined;
    if (limit === undefined) return { command, refusal: null };
    const refusal =
      command.kind === 'observe' && this.#modules.isCutting()
        ? OVER_RETENTION
        : this.shed(limit.inputs?.(command) ?? 1);
    return refusal === null ? limit.reserve(command, this.#context) : { command: null, refusal };
  }

  /** Appends all commands, or none if their configuration is refused. */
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
    return this.#modules.isCutting() || this.#context.budget.awaitsCollection();
  }

  async #hold(): Promise<void> {
    for (let heldMs = 0; heldMs < HELD_MS_MAX; heldMs += HELD_CHECK_MS) {
      await new Promise<void>((resolve) => this.#context.clock.after(HELD_CHECK_MS, resolve));
      if (!this.#mustHold()) break;
    }
    this.#held = null;
  }
}
