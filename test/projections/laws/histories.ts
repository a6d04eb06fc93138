/** Generated setups, and generated histories in which the host alpha has its problem all the time. */

import * as fc from 'fast-check';
import type { Driver } from './drivers.ts';
import { TICK_MS, World, type Setup } from './world.ts';

/** Moments with data after which every form has fired or ended, and the receivers know it. */
export const SETTLE_TICKS = 8;

const groupBy = fc.constantFrom(['...'], ['alertname'], [], ['severity', 'team']);
export const labels = fc.constantFrom<Setup['labels']>(
  {},
  { severity: 'warning' },
  { severity: 'critical' },
  { severity: 'warning', team: 'db' },
  { team: 'web' },
);
const ownRoutes = groupBy.map((by) => [{ receiver: 'own', group_by: by }]);

export function setups({ ownForms }: Driver): fc.Arbitrary<Setup> {
  const varying = fc.record({
    form: fc.nat(ownForms - 1),
    labels,
    routes: fc.oneof(fc.constant([]), ownRoutes),
    isInFile: fc.boolean(),
    groupBy,
    groupWait: fc.constantFrom('0s', '5s'),
  });
  const style = { hasIdleRoute: false, isReversed: false, isJson: false };
  return varying.map((each) => ({
    name: 'Load',
    summary: '',
    isLenient: false,
    ...style,
    ...each,
  }));
}

export const form = fc.nat(13);
const name = fc.constantFrom('Load', 'Busy', 'Slow');

/** No edit changes the name together with the condition: that is a new definition. */
const edits: fc.Arbitrary<Partial<Setup>> = fc.oneof(
  fc.record({ labels }),
  fc.record({ form }),
  fc.record({ name }),
  fc.record({ labels, form }),
  fc.record({ labels, name }),
  fc.record({ groupBy }),
  fc.record({ routes: ownRoutes }),
  fc.constantFrom({ summary: 'changed' }, { hasIdleRoute: true }, { isInFile: true }),
);

export type Step =
  | { readonly edit: Partial<Setup>; readonly isDuringDecision: boolean }
  | { readonly takeBack: true }
  | { readonly ticks: number; readonly isBetaBroken: boolean }
  | { readonly starveMs: number }
  | { readonly gapMs: number }
  | { readonly restart: true }
  | { readonly isShared: boolean };

const steps: fc.Arbitrary<Step> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ edit: edits, isDuringDecision: fc.boolean() }) },
  { weight: 4, arbitrary: fc.record({ ticks: fc.nat(5), isBetaBroken: fc.boolean() }) },
  { weight: 2, arbitrary: fc.constant({ takeBack: true as const }) },
  fc.record({ starveMs: fc.constantFrom(TICK_MS, 60_000, 660_000) }),
  fc.record({ gapMs: fc.constantFrom(2_000, 60_000, 1_200_000) }),
  fc.constant({ restart: true as const }),
  fc.record({ isShared: fc.boolean() }),
);

export interface History {
  readonly setup: Setup;
  /** Whether the alert begins under reducer version 8, before an upgrade. */
  readonly beginsInRelease: boolean;
  readonly steps: readonly Step[];
}

export function histories(driver: Driver): fc.Arbitrary<History> {
  return fc.record({
    setup: setups(driver),
    beginsInRelease: fc.boolean(),
    steps: fc.array(steps, { minLength: 1, maxLength: 12, size: 'max' }),
  });
}

export function worldOf(driver: Driver, { beginsInRelease, setup }: History): World {
  return new World(driver, setup, beginsInRelease ? 8 : undefined);
}

/** Alpha breaks, and then the steps happen. */
export function play(world: World, { beginsInRelease, steps: all }: History): World {
  world.run(1, []).run(SETTLE_TICKS, ['alpha']);
  if (beginsInRelease) world.upgrade();
  let previous = world.setup;
  const edit = (change: Partial<Setup>): void => {
    previous = world.setup;
    // A definition keeps its receivers: a route with another receiver does not carry what was told.
    const keepsReceivers = previous.routes.length === 0 ? { routes: [] } : {};
    // Nothing moves from the file to the API.
    const isInFile = previous.isInFile || change.isInFile === true;
    world.edit({ ...change, ...keepsReceivers, isInFile });
  };
  for (const step of all) {
    if ('edit' in step) {
      if (step.isDuringDecision) world.scenario.decidesWhile(() => edit(step.edit));
      else edit(step.edit);
    } else if ('takeBack' in step) edit(previous);
    else if ('ticks' in step)
      world.run(step.ticks, step.isBetaBroken ? ['alpha', 'beta'] : ['alpha']);
    else if ('starveMs' in step) world.starve(step.starveMs);
    else if ('gapMs' in step) world.failover(step.gapMs);
    else if ('restart' in step) world.scenario.restarts();
    else world.share('alpha', step.isShared);
  }
  world.share('alpha', false);
  return world;
}
