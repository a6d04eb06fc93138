/**
 * Whether a configuration may be proposed. Every member folds a committed one, at once and at each
 * start, so one that does not fit would crash them all, again and again.
 *
 * Promise: a configuration is refused only if it enlarges the state beyond `max_alerts` or the memory
 * of a member, and the refusal names the reason and the remedy. One that keeps all groups and timers
 * and adds or changes no check is never refused.
 */

import type { ApplyConfig } from '../../../commands/config.ts';
import { growthBy, type Growth } from '../../../projections/config/reload-growth.ts';
import { hasRule } from '../../../projections/rules.ts';
import { DEFAULT_STATE_LIMITS } from '../../../projections/state-limits.ts';
import type { State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { finishedInTurns } from '../../lib/turns.ts';
import type { Refusal } from '../proposals/proposer-modules.ts';
import type { AdmissionContext } from './context.ts';
import { HARMLESS_BYTES, type Shortfall } from './memory-budget.ts';

const MIB = 1024 * 1024;

export async function refusalOfReload(
  command: ApplyConfig,
  context: AdmissionContext,
): Promise<Refusal | null> {
  const { budget, clock } = context;
  const state = context.state();
  const growth = await finishedInTurns(clock, growthBy(command.config, state));
  const overLimit = tooManyGroups(command, state, growth);
  if (overLimit !== null) return { ok: false, code: 'over-limit', message: overLimit };
  // A collection can take seconds, and most reloads fit beside the garbage.
  if (isSmall(growth) || (await budget.shortfall(growth, 'now')) === null) return null;
  const shortfall = await budget.shortfall(growth, 'collected');
  if (shortfall === null) return null;
  return { ok: false, code: 'memory', message: tooLarge(state, growth, shortfall) };
}

/** Whether a configuration is admitted however full the heaps are. */
export function* isHarmless(command: ApplyConfig, state: State): Steps<boolean> {
  const growth = yield* growthBy(command.config, state);
  return isSmall(growth) && tooManyGroups(command, state, growth) === null;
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

function tooLarge(state: State, growth: Growth, shortfall: Shortfall): string {
  const { bytes, freeBytes } = shortfall;
  const [what, remedy] = causeOf(state, growth, shortfall);
  return (
    `this configuration would ${what}, which takes about ${Math.ceil(bytes / MIB)} MiB more, and a member has ` +
    `${Math.floor(freeBytes / MIB)} MiB free: ${remedy}, or raise --max-old-space-size in NODE_OPTIONS or the memory limit of the container`
  );
}
