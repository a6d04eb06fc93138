/**
 * Which configurations this node proposes. Every member folds a committed one, now and at each start, so one that does
 * not fit would end them all, again and again.
 *
 * Promise: a configuration is refused only if it enlarges the state beyond `max_alerts` or the memory of a member, and
 * the answer names the reason and the remedy. One that keeps all groups and timers and adds no check is never refused.
 * Rows that replace others enlarge the state only during the fold, and may take all of the heap for that time.
 */

import type { Command } from '../../../commands/command.ts';
import type { ApplyConfig } from '../../../commands/config.ts';
import type { BreachBytes } from '../../../projections/series/breach-bytes.ts';
import { hasRule } from '../../../projections/rules.ts';
import { growthBy, type Growth } from '../../../projections/config/reload-growth.ts';
import { DEFAULT_STATE_LIMITS } from '../../../projections/state-limits.ts';
import type { State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import type { Proposed } from '../../ports/ingest.ts';
import type { HeapMoment, HeapUse } from '../../ports/status.ts';
import type { Clock } from '../../ports/system.ts';
import { neededBytes } from './breach-room.ts';
import { HARMLESS_BYTES, SHORT_PERCENT } from './memory-watch.ts';
import { finishedInTurns } from '../../lib/turns.ts';

type Refusal = Extract<Proposed, { readonly ok: false }>;

interface Need {
  readonly bytes: number;
  readonly roomBytes: number;
  readonly isOfBreaches?: boolean;
}

export interface ReloadAdmissionModules {
  readonly clock: Clock;
  readonly state: () => State;
  /** Of this node; null when it is not measured. */
  readonly heap: (when: HeapMoment) => Promise<HeapUse | null>;
  /** How full the fullest heap of another voter is. Its size is taken to be that of this node. */
  readonly othersPercent: () => number;
  readonly breaches: () => Promise<BreachBytes>;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

const MIB = 1024 * 1024;

export class ReloadAdmission {
  readonly #modules: ReloadAdmissionModules;
  /** The answer to the last configuration. The next one waits for it, because estimates differ in length. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(modules: ReloadAdmissionModules) {
    this.#modules = modules;
  }

  /** Proposes all commands, or none if a configuration among them is refused. */
  propose(commands: readonly Command[]): Promise<Proposed> {
    const { propose } = this.#modules;
    const config = commands.find((command) => command.kind === 'config');
    if (config === undefined) return propose(commands);
    const result = this.#last.then(
      async () => (await this.#refusalOf(config)) ?? propose(commands),
    );
    this.#last = result.catch(() => undefined);
    return result;
  }

  /** Whether a configuration is admitted however full the heaps are. */
  *isHarmless(command: ApplyConfig): Steps<boolean> {
    const state = this.#modules.state();
    const growth = yield* growthBy(command.config, state);
    return isSmall(growth) && tooManyGroups(command, state, growth) === null;
  }

  async #refusalOf(command: ApplyConfig): Promise<Refusal | null> {
    const state = this.#modules.state();
    const growth = await finishedInTurns(this.#modules.clock, growthBy(command.config, state));
    const overLimit = tooManyGroups(command, state, growth);
    if (overLimit !== null) return { ok: false, code: 'over-limit', message: overLimit };
    if (isSmall(growth)) return null;
    // A collection can take seconds, and most reloads fit beside the garbage.
    if ((await this.#unmetNeed(growth, 'now')) === undefined) return null;
    const unmet = await this.#unmetNeed(growth, 'collected');
    if (unmet === undefined) return null;
    return { ok: false, code: 'memory', message: tooLarge(state, growth, unmet) };
  }

  async #unmetNeed(growth: Growth, when: HeapMoment): Promise<Need | undefined> {
    const heap = await this.#modules.heap(when);
    if (heap === null) return undefined;
    const { largest, present, worst } = await this.#modules.breaches();
    const usedPercent = Math.max(heap.usedPercent, this.#modules.othersPercent());
    const needed = neededBytes({ worst, largest }, heap.limitBytes);
    const after = {
      worst: worst + growth.breaches.worst,
      largest: largest + growth.breaches.largest,
    };
    const moreNeeded = neededBytes(after, heap.limitBytes) - needed;
    const roomUpTo = (percent: number, keptBytes = 0): number =>
      Math.max(HARMLESS_BYTES, ((percent - usedPercent) * heap.limitBytes) / 100 - keptBytes);
    const needs = [
      {
        bytes: growth.bytes + moreNeeded,
        roomBytes: roomUpTo(SHORT_PERCENT, needed - present),
        isOfBreaches: moreNeeded > growth.bytes,
      },
      { bytes: growth.foldBytes, roomBytes: roomUpTo(100) },
    ];
    return needs.find(({ bytes, roomBytes }) => bytes > roomBytes);
  }
}

function isSmall({ breaches, bytes, foldBytes }: Growth): boolean {
  return Math.max(breaches.worst, bytes, foldBytes) <= HARMLESS_BYTES;
}

function tooManyGroups({ limits }: ApplyConfig, state: State, { groups }: Growth): string | null {
  const { maxAlerts } = limits ?? DEFAULT_STATE_LIMITS;
  if (!hasRule(state, 'stateLimits') || groups <= Math.max(maxAlerts, state.groups.size))
    return null;
  return (
    `this configuration would make ${groups} groups of the present alerts, and max_alerts allows ${maxAlerts}: ` +
    'group by fewer labels, or raise max_alerts'
  );
}

function causeOf(state: State, { groups, timers }: Growth, need: Need): readonly [string, string] {
  if (need.isOfBreaches === true) {
    return ['let more checks breach on the known series at once', 'let them watch fewer series'];
  }
  return groups <= state.groups.size && timers > 0
    ? [`set ${timers} timers of missing checks`, 'let them watch fewer series']
    : [
        `put the present alerts into ${groups} other groups in place of ${state.groups.size}`,
        'group by fewer labels, reload when fewer alerts fire',
      ];
}

function tooLarge(state: State, growth: Growth, need: Need): string {
  const { bytes, roomBytes } = need;
  const [what, remedy] = causeOf(state, growth, need);
  return (
    `this configuration would ${what}, which takes about ${Math.ceil(bytes / MIB)} MiB more, and a member has ` +
    `room for ${Math.floor(roomBytes / MIB)} MiB: ${remedy}, or raise --max-old-space-size in NODE_OPTIONS`
  );
}
