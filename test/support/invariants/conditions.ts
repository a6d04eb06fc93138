/**
 * Checks invariant 15 of `state.ts`: tracks, instances and alerts agree with one another and with the configuration.
 *
 * A series has a track for exactly the inputs that match it. An instance lists exactly the series whose tracks name it,
 * has at least one series unless it has no captures, and is listed by its check. A level fires exactly while its alert
 * fires.
 */

/* oxlint-disable walks/interruptible -- Tests and the simulator call these, and no node does. */

import { fingerprint } from '../../../src/commands/labels.ts';
import {
  checkWithId,
  expressionChecksOf,
  labelsOfLevel,
} from '../../../src/projections/fold/sources/conditions/compiled-checks.ts';
import {
  instanceKey,
  rowOfSeries,
  sharedRowsOf,
} from '../../../src/projections/fold/sources/conditions/instance-rows.ts';
import { rowsOfState } from '../../../src/projections/fold/sources/conditions/instance-series.ts';
import { waitsForSharedRow } from '../../../src/projections/fold/sources/conditions/named-instances.ts';
import { offsetOfWindow } from '../../../src/projections/fold/sources/legacy/buckets.ts';
import { HOLES } from '../../../src/projections/fold/sources/legacy/header.ts';
import {
  endOfSection,
  hasPointTimes,
  pointsAt,
} from '../../../src/projections/fold/sources/windows/layout.ts';
import type { Samples } from '../../../src/projections/fold/sources/windows/samples.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { itemsOf } from '../../../src/projections/fold/state/store/sorted-list.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { instancesOf } from '../../../src/projections/views/conditions/views.ts';

export function* faultsOfConditions(state: State): Generator<string> {
  yield* differences('the tracks', tracksOfChecks(state), storedTracks(state));
  yield* differences('the lists of instances', listedByTracks(state), storedLists(state));
  yield* faultsOfAlerts(state);
}

function* differences(
  what: string,
  expected: Iterable<string>,
  stored: Iterable<string>,
): Generator<string> {
  const left = new Set(expected);
  for (const each of stored) if (!left.delete(each)) yield `${what} have ${each} in excess`;
  for (const each of left) yield `${what} lack ${each}`;
}

function* tracksOfChecks(state: State): Generator<string> {
  const checks = expressionChecksOf(state);
  if (checks.byId.size === 0) return;
  for (const [id, name] of rowsOf(state.series)) {
    for (const [{ check, formula, id: checkId }, input] of checks.feedsOf(name)) {
      const pattern = formula.inputs[input];
      if (pattern === undefined) continue;
      const key = check.isNamed
        ? instanceKey(checkId, ...rowOfSeries(formula, input, name))
        : 'its own';
      yield [id, checkId, input, pattern.windows.length, key].join('/');
    }
  }
}

function* storedTracks(state: State): Generator<string> {
  for (const [id, tracks] of rowsOf(state.tracks)) {
    if (tracks.length === 0) yield `an empty row ${id}`;
    for (const { checkId, input, instance, samples } of tracks) {
      const key = typeof instance === 'string' ? instance : 'its own';
      yield [id, checkId, input, windowsIn(samples), key].join('/');
    }
  }
}

function windowsIn(samples: Samples): number {
  let count = 0;
  if (!hasPointTimes(samples)) {
    while (offsetOfWindow(count) < samples.length) count++;
    return count;
  }
  for (
    let at = endOfSection(samples, HOLES);
    at < pointsAt(samples);
    at = endOfSection(samples, at)
  )
    count++;
  return count;
}

function* listedByTracks(state: State): Generator<string> {
  for (const { check, id } of expressionChecksOf(state).byId.values()) {
    if (check.isNamed) yield `row ${instanceKey(id, [])}`;
  }
  for (const [id, tracks] of rowsOf(state.tracks)) {
    for (const { checkId, input, instance } of tracks) {
      if (typeof instance !== 'string') continue;
      const { formula } = checkWithId(expressionChecksOf(state), checkId);
      yield `row ${instance}`;
      yield `series ${id} of input ${input} in ${instance}`;
      for (const name of sharedRowsOf(formula, get(state.instances, instance)?.captures ?? [])) {
        yield `row ${instanceKey(checkId, ...name)}`;
        yield `${instance} in ${instanceKey(checkId, ...name)}`;
      }
    }
  }
}

function* storedLists(state: State): Generator<string> {
  for (const [key, row] of entries(state.instances)) {
    yield `row ${instanceKey(row.checkId, row.captures, row.sharedInput)}`;
    for (const each of itemsOf(row.instances)) yield `${each} in ${key}`;
    for (const [input, list] of row.series.entries()) {
      let last = -1;
      for (const id of itemsOf(list)) {
        yield id > last ? `series ${id} of input ${input} in ${key}` : `${id} out of order`;
        last = id;
      }
    }
  }
}

function* faultsOfAlerts(state: State): Generator<string> {
  const firing = new Set<string>();
  for (const view of instancesOf(state)) {
    for (const { isInBreach, isOverdue, level, phase } of view?.instance.alerts ?? []) {
      if (view === undefined) continue;
      const key = fingerprint(labelsOfLevel(view.compiled, view.values, level));
      const name = `level ${level} of ${view.compiled.check.name} ${view.values.join()}`;
      if (level >= view.compiled.check.levels.length) yield `there is no ${name}`;
      const waits = phase === 'firing' ? !isInBreach : isInBreach && isOverdue !== true;
      const isLeft =
        'captures' in view.instance && waitsForSharedRow(rowsOfState(state), view.instance);
      if (waits && !isLeft && view.instance.wakeAt === 0)
        yield `${name} is ${phase} and has no timer`;
      if (phase !== 'firing') continue;
      firing.add(key);
      // A push with the same labels replaces the alert's origin with null, and may resolve the alert.
      const alert = get(state.alerts, key);
      if (alert?.resolved === true && alert.origin !== null) yield `the alert of ${name} has ended`;
    }
  }
  for (const [key, { origin, resolved }] of entries(state.alerts)) {
    if (origin?.kind === 'expression' && !resolved && !firing.has(key)) {
      yield `alert ${key} of ${origin.check} belongs to no level that fires`;
    }
  }
}
