/**
 * Finds the overrides that a schedule needs in Tocsin. A vendor may override one rotation among several, while an
 * override here replaces everybody. So the people of an override come from the vendor's computed shifts.
 */

import type { Period } from '../account.ts';
import { cut, differences, type Coverage, type Stretch } from './coverage.ts';

/** Returns each of the vendor's stretches within the `periods` that the rotations do not give by themselves. */
export function overridesWithin(
  periods: readonly Period[],
  vendor: Coverage,
  tocsin: Coverage,
): readonly Stretch[] {
  return periods.flatMap((period) => {
    const ours = cut(tocsin, period);
    return cut(vendor, period).filter(
      (stretch) => differences([stretch], cut(ours, stretch)).next().done !== true,
    );
  });
}

/**
 * Adds what the vendor's overrides cover after `end`, where there are no computed shifts. An override that runs past
 * `end` stays one override if it has the same people on both sides.
 */
export function withLaterOverrides(
  found: readonly Stretch[],
  overrides: readonly Stretch[],
  end: number,
): readonly Stretch[] {
  const all = [...found];
  for (const { from, people, to } of overrides.filter((each) => each.to > end)) {
    const before = all.findIndex(
      (each) => from < end && each.to === end && each.people.join() === people.join(),
    );
    const continued = all[before];
    if (continued === undefined) all.push({ from: Math.max(from, end), to, people });
    else all[before] = { ...continued, to };
  }
  return all;
}
