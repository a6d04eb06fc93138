/** Finds the phase of each alert in two states, from the rows that differ between these states. */

import { fingerprint, type Labels } from '#commands/labels.ts';
import { expressionChecksOf, labelsOfLevel } from '#fold/sources/conditions/compiled-checks.ts';
import { alertLabels, checksOf } from '#state/match/checks.ts';
import { rowAt } from '#state/store/paged-table.ts';
import type { State } from '#state/tables.ts';
import type { Alert } from '#state/tables/alerts.ts';
import type { Instance, NamedInstance, Track } from '#state/tables/conditions.ts';
import type { OpenAlert } from '#state/tables/intakes.ts';
import type { LabelSet } from '#state/tables/prometheus.ts';
import { isDeferred, type Breach } from '#state/tables/series.ts';
import type { Change } from './snapshot-change.ts';

type Phase = readonly [labels: Labels, phase: string];

/** The labels and the phase of each alert that is pending, deferred or firing, by fingerprint. */
export type Phases = ReadonlyMap<string, Phase>;

/** Returns the phases on one side of `changes`. `state` is that side's state, of which only the names are read. */
export function phasesOf(
  changes: readonly Change[],
  side: 'before' | 'after',
  state: State,
): Phases {
  const phases = new Map<string, Phase>();
  for (const change of changes) {
    for (const found of phasesIn(change, change[side], state)) {
      const key = fingerprint(found[0]);
      // An alert with several sources fires if any source fires it.
      if (phases.get(key)?.[1] !== 'firing') phases.set(key, found);
    }
  }
  return phases;
}

/** Returns the alerts of one row that are pending, deferred or firing. */
export function phasesIn({ key, table }: Change, row: unknown, state: State): readonly Phase[] {
  if (row === undefined) return [];
  const series = (): string => rowAt(state.series, Number(key)) ?? `series ${key}`;
  switch (table) {
    case 'alerts':
      return (row as Alert).resolved ? [] : [[(row as Alert).labels, 'firing']];
    case 'breaches':
      return Object.entries(row as Readonly<Record<string, Breach>>).map(([id, breach]) => {
        const check = checksOf(state.config, state.facts).byId.get(Number(id))?.check;
        const labels = check ? alertLabels(check, series()) : unnamed(id, series());
        if (isDeferred(breach)) return [labels, 'deferred'];
        return [labels, breach.firesAt === 0 ? 'firing' : 'pending'];
      });
    case 'tracks':
      return (row as readonly Track[]).flatMap(({ checkId, instance }) =>
        typeof instance === 'string' ? [] : phasesOfLevels(state, checkId, instance, [series()]),
      );
    case 'instances': {
      const instance = row as NamedInstance;
      return phasesOfLevels(state, instance.checkId, instance, instance.captures);
    }
    case 'labelSets':
      return (row as LabelSet).alerts.map(({ phase }) => [(row as LabelSet).labels, phase]);
    case 'intakeAlerts':
      return [[(row as OpenAlert).labels, (row as OpenAlert).isDeferred ? 'deferred' : 'firing']];
    default:
      return [];
  }
}

function phasesOfLevels(
  state: State,
  checkId: number,
  { alerts }: Instance,
  values: readonly string[],
): readonly Phase[] {
  const compiled = expressionChecksOf(state).byId.get(checkId);
  return alerts
    .filter(({ phase }) => phase !== 'clear')
    .map(({ level, phase }) => [
      compiled ? labelsOfLevel(compiled, values, level) : unnamed(String(checkId), values.join()),
      phase,
    ]);
}

/** Returns labels for an alert whose check is unknown, because the page of the configuration is damaged. */
function unnamed(checkId: string, series: string): Labels {
  return ['alertname', `check ${checkId}`, 'series', series];
}
