/** Gives the points to the fold, and reads the values of checks as the API shows them. */

import { readConfig } from '../../../src/io/config/read.ts';
import type { EvaluationAnswer } from '../../../src/io/service/api/evaluations.ts';
import { instancesOfCheck } from '../../../src/io/service/queries/checks/instances.ts';
import {
  checksNamed,
  type AnyCheck,
} from '../../../src/projections/fold/sources/conditions/check-census.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { BASE } from '../../io/config/reading.ts';
import { Scenario } from '../../support/scenario.ts';
import { STEP_SECONDS, type Delivery } from './points.ts';
import type { Values } from './windows.ts';

const STARTS_AT = '2026-01-05T00:00:00Z';

/** `checks` are items of the file. */
export function scenarioWith(checks: readonly object[]): Scenario {
  const read = readConfig(`${BASE}checks: ${JSON.stringify(checks)}`, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return new Scenario({ config: null, startsAt: STARTS_AT }).append({
    kind: 'config',
    ...read.command,
  });
}

/** The points arrive a second after the time of the newest point. Then a third of a step passes. */
export function deliver(
  scenario: Scenario,
  { points, step }: Pick<Delivery, 'points' | 'step'>,
): void {
  const timeOf = (at: number): number => Date.parse(STARTS_AT) + at * STEP_SECONDS * 1_000;
  scenario.until(timeOf(step) + 1_000);
  scenario.points(points.map((point) => [point.series, point.value, timeOf(point.step)]));
  scenario.wait(`${STEP_SECONDS / 3}s`);
}

function instancesOf({ now, state }: Scenario, name: string): readonly EvaluationAnswer[] {
  const check = checksNamed(state, name)[0] as AnyCheck;
  return runToCompletion(
    instancesOfCheck(state, check, { text: '', offset: 0, countMax: 100 }, now),
  ).items;
}

export function valuesOf(scenario: Scenario, name: string): Values {
  return Object.fromEntries(instancesOf(scenario, name).map((each) => [each.name, each.value]));
}

/** Returns the number of the step to which the value of a check's first instance belongs, if the check has steps. */
export function closedStepOf(scenario: Scenario, name: string): number | undefined {
  const step = instancesOf(scenario, name)[0]?.step;
  return step && (Date.parse(step.endsAt) - Date.parse(STARTS_AT)) / 1_000 / STEP_SECONDS - 1;
}
