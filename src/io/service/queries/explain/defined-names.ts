/** Finds the name that a query asks for, and the names that checks, heartbeats, intakes and rules give to alerts. */

import { nearestName } from '#base/lib/text/edit-distance.ts';
import type { Matcher } from '#commands/matchers.ts';
import { heartbeatsOf } from '#fold/sources/heartbeats/definitions.ts';
import { ruleIndexOf } from '#fold/sources/prometheus/definitions.ts';
import { intakesOf } from '#state/config/intakes.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { allChecks, type AnyCheck } from '#views/conditions/check-of-alert.ts';

/** The number of names that are compared with an unknown name between two yields. */
const NAMES_PER_YIELD = 64;

export function exactValue(matchers: readonly Matcher[], label: string): string | undefined {
  return matchers.find(({ name, op }) => name === label && op === '=')?.value;
}

/** A state of which only the configuration is read. A state from the journal lacks the series and the ids of checks. */
export type Configured = Pick<State, 'config'>;

export function checksIn({ config }: Configured): readonly AnyCheck[] {
  return config === null ? [] : allChecks(config.command.config);
}

export function definedNames(state: Configured): readonly string[] {
  return [
    ...checksIn(state).map(({ name }) => name),
    ...heartbeatsOf(state).keys(),
    ...intakesOf(state).keys(),
    ...Array.from(ruleIndexOf(state).rules.values(), ({ rule }) => rule.name),
  ];
}

/** Returns the defined name that is most similar to `name`, or null if none is similar. */
export function* nearestDefinedName(state: Configured, name: string): Interruptible<string | null> {
  const known = definedNames(state);
  const candidates: string[] = [];
  for (let i = 0; i < known.length; i += NAMES_PER_YIELD) {
    const near = nearestName(name, known.slice(i, i + NAMES_PER_YIELD));
    if (near !== null) candidates.push(near);
    yield;
  }
  return nearestName(name, candidates);
}
