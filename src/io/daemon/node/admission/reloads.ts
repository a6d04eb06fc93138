/**
 * Decides whether a configuration may be proposed. Every member folds a committed configuration immediately and again
 * at each start, so a configuration that does not fit would crash all members repeatedly.
 *
 * A configuration is refused only if it breaks a definition of the API, or grows the state beyond `max_alerts` or a
 * member's memory. The refusal names the reason and the remedy. A configuration always fits if it keeps all groups and
 * timers, and adds or changes no check.
 */

import { runInTurns } from '#base/lib/turns.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { definitionsIn, refusalOfFile, withRemaining } from '#fold/admin/definitions/refusals.ts';
import { DEFAULT_STATE_LIMITS } from '#state/state-limits.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { growthBy, type Growth } from '#views/memory/reload-growth.ts';
import type { Refusal } from '../proposals/proposer-modules.ts';
import type { AdmissionContext } from './context.ts';
import { HARMLESS_BYTES, type Shortfall } from './memory-budget.ts';

const MIB = 1024 * 1024;

export async function refusalOfReload(
  command: ApplyConfig,
  context: AdmissionContext,
): Promise<Refusal | null> {
  const { clock } = context;
  const state = context.state();
  const clash = await runInTurns(
    clock,
    clashOf(command, state, context.refusalOfFile, context.time().at),
  );
  if (clash !== null) return { ok: false, code: 'malformed', message: clash };
  const growth = await runInTurns(clock, growthOf(command, state));
  const { limits } = command;
  return refusalOfGrowth({ subject: 'configuration', limits, state, growth }, context);
}

/**
 * Returns a refusal if the fold ignored the configuration that was committed at `index`, otherwise null. That happens
 * if a conflicting definition was committed first.
 */
export async function refusalOfIgnored(
  { config }: ApplyConfig,
  index: number,
  context: AdmissionContext,
): Promise<Refusal | null> {
  const state = context.state();
  if (state.config === null || state.config.index >= index) return null;
  const why = await runInTurns(
    context.clock,
    refusalOfFile(definitionsIn(state, context.time().at), config),
  );
  const message = why ?? 'a definition of the API was changed at the same time; reload again';
  return { ok: false, code: 'malformed', message };
}

interface Change {
  readonly subject: 'configuration' | 'definition';
  readonly limits: ApplyConfig['limits'];
  readonly state: State;
  readonly growth: Growth;
}

export async function refusalOfGrowth(
  change: Change,
  { budget }: AdmissionContext,
): Promise<Refusal | null> {
  const { growth } = change;
  const overLimit = tooManyGroups(change);
  if (overLimit !== null) return { ok: false, code: 'over-limit', message: overLimit };
  // Measure without a garbage collection first. A collection can take seconds, and most reloads fit even with the
  // garbage.
  if (isSmall(growth) || (await budget.shortfall(growth, 'now')) === null) return null;
  const shortfall = await budget.shortfall(growth, 'collected');
  if (shortfall === null) return null;
  return { ok: false, code: 'memory', message: tooLarge(change, shortfall) };
}

/** Whether a configuration would be admitted no matter how full the heaps are. */
export function* isHarmless(
  command: ApplyConfig,
  state: State,
  refusalOf?: AdmissionContext['refusalOfFile'],
): Interruptible<boolean> {
  if ((yield* clashOf(command, state, refusalOf)) !== null) return false;
  const growth = yield* growthOf(command, state);
  const change = { subject: 'configuration', limits: command.limits, state, growth } as const;
  return isSmall(growth) && tooManyGroups(change) === null;
}

/** Returns why a configuration would be refused no matter how empty the heaps are, or null. */
export function* refusalWithoutMemory(
  command: ApplyConfig,
  state: State,
  now: number,
): Interruptible<string | null> {
  const clash = yield* clashOf(command, state, undefined, now);
  if (clash !== null) return clash;
  const growth = yield* growthOf(command, state);
  return tooManyGroups({ subject: 'configuration', limits: command.limits, state, growth });
}

/** Returns why a configuration file conflicts with the definitions of the API, or null if it does not. */
function* clashOf(
  command: ApplyConfig,
  state: State,
  refusalOf: AdmissionContext['refusalOfFile'],
  now?: number,
): Interruptible<string | null> {
  const why = yield* refusalOfFile(definitionsIn(state, now), command.config);
  return why !== null || refusalOf === undefined ? why : yield* refusalOf(command, state);
}

/** Estimates how a configuration file grows the state. The checks of the API are kept, so they free no memory. */
function growthOf({ config }: ApplyConfig, state: State): Interruptible<Growth> {
  const applied = state.config?.command.config;
  return growthBy(applied?.defined === undefined ? config : withRemaining(config, applied), state);
}

function isSmall({ breaches, bytes, foldBytes }: Growth): boolean {
  return Math.max(breaches.worst, bytes, foldBytes) <= HARMLESS_BYTES;
}

function tooManyGroups({ growth: { groups }, limits, state, subject }: Change): string | null {
  const { maxAlerts } = limits ?? DEFAULT_STATE_LIMITS;
  if (groups <= Math.max(maxAlerts, state.groups.size)) return null;
  return (
    `this ${subject} would make ${groups} groups of the present alerts, and max_alerts allows ${maxAlerts}: ` +
    'group by fewer labels, or raise max_alerts'
  );
}

function causeOf(
  state: State,
  { groups, isOfTracks, timers }: Growth,
  shortfall: Shortfall,
): readonly [string, string] {
  if (isOfTracks) {
    return [
      'start windows and instances of checks on the known series',
      'let them watch fewer series, use fewer windows',
    ];
  }
  if (shortfall.isForBreaches === true) {
    return ['let more checks breach on the known series at once', 'let them watch fewer series'];
  }
  return groups <= state.groups.size && timers > 0
    ? [`set ${timers} timers of missing checks`, 'let them watch fewer series']
    : [
        `put the present alerts into ${groups} other groups in place of ${state.groups.size}`,
        'group by fewer labels, reload when fewer alerts fire',
      ];
}

function tooLarge({ growth, state, subject }: Change, shortfall: Shortfall): string {
  const { bytes, freeBytes } = shortfall;
  const [what, remedy] = causeOf(state, growth, shortfall);
  return (
    `this ${subject} would ${what}, which takes about ${Math.ceil(bytes / MIB)} MiB more, and a member has ` +
    `${Math.floor(freeBytes / MIB)} MiB free: ${remedy}, or raise --max-old-space-size in NODE_OPTIONS or the memory limit of the container`
  );
}
