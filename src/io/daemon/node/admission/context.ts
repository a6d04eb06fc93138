/** Declares what the stages of admission know about the node, and what they return. */

import type { LogTime, StateLimitName } from '#base/ports/node.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Command } from '#commands/command.ts';
import type { State } from '#state/state.ts';
import type { NodeConfiguration } from '../options.ts';
import type { Refusal } from '../proposals/proposer-modules.ts';
import type { MemoryBudget } from './memory-budget.ts';

export interface AdmissionContext {
  readonly clock: Clock;
  readonly budget: Pick<
    MemoryBudget,
    'awaitsCollection' | 'limitBytes' | 'pressure' | 'release' | 'reserve' | 'shortfall'
  >;
  readonly state: () => State;
  readonly time: () => LogTime;
  /** Returns the id of a series, or -1 for an unknown name. */
  readonly seriesId: (name: string) => number;
  readonly refusalOfFile?: NodeConfiguration['refusalOf'];
  /** Counts refused rows for the metrics. */
  readonly onRefused: (limit: StateLimitName, count: number) => void;
}

/** The result of admission: the part of a command that may be proposed, and the refusal for the rest. */
export interface Admitted {
  readonly command: Command | null;
  readonly refusal: Refusal | null;
  /** Releases the command's reservation. Call it when the command is folded or lost. */
  readonly release?: () => void;
}

/** Counts rows that a limit refuses, and returns the refusal for the client. */
export function refuse(
  { onRefused }: AdmissionContext,
  limit: StateLimitName,
  count: number,
  message: string,
): Refusal {
  onRefused(limit, count);
  return { ok: false, code: limit === 'memory' ? 'memory' : 'over-limit', message };
}

export function noMemoryFor(rows: string): string {
  return `a member is low on memory; new ${rows} are rejected`;
}
