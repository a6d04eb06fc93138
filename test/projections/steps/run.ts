/** Folds the points of a life through the real projection, and records when the alert of its check begins and ends. */

import type { Command } from '../../../src/commands/command.ts';
import type { Config } from '../../../src/commands/config/config.ts';
import { timesField } from '../../../src/commands/input/observe.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { nextTimer } from '../../../src/projections/fold/state/store/timers.ts';
import { config, expressionCheck, type ExpressionSketch } from '../../support/scenario-config.ts';

/** All times are seconds since the start of the life. */
export interface Arrival {
  readonly series: string;
  readonly value: number;
  readonly stamp: number;
  readonly at: number;
  readonly isPolled?: boolean;
}

export interface Page {
  readonly kind: 'firing' | 'resolved';
  readonly at: number;
}

export interface Run {
  readonly check: ExpressionSketch;
  /** In the order of arrival. */
  readonly arrivals: readonly Arrival[];
  readonly end: number;
  /** The periods in which Tocsin is down. */
  readonly outages?: readonly (readonly [from: number, to: number])[];
  /** The run begins at reducer version 9, and is finalized at this time. */
  readonly upgradeAt?: number;
  /** The reducer version at which the run begins, if it is not the default. */
  readonly reducers?: number;
}

const START = Date.parse('2026-01-05T00:00:00Z');
const msOf = (seconds: number): number => START + Math.round(seconds * 1_000);

export function pagesOf(run: Run): Page[] {
  return pagesUnder(config({ expressionChecks: [expressionCheck(run.check)] }), run);
}

/** Returns the pages of all checks of a configuration. */
export function pagesUnder(
  model: Config,
  { arrivals, end, outages = [], reducers, upgradeAt }: Omit<Run, 'check'>,
): Page[] {
  const projection = new Projection(INITIAL_STATE);
  const pages: Page[] = [];
  let index = 0;
  let now = msOf(Math.min(arrivals[0]?.at ?? 0, upgradeAt ?? Infinity) - 1);
  const append = (...commands: Command[]): void => {
    for (const { kind } of projection.apply(++index, { at: now, commands })) {
      if (kind === 'firing' || kind === 'resolved') pages.push({ kind, at: (now - START) / 1_000 });
    }
  };
  const waitUntil = (seconds: number): void => {
    for (let due; (due = nextTimer(projection.state.foldTimers)) < msOf(seconds);) {
      now = Math.max(now, due);
      append({ kind: 'clock' });
    }
    now = msOf(seconds);
  };
  append(
    { kind: 'reducers', version: reducers ?? (upgradeAt === undefined ? REDUCERS_MAX : 9) },
    { kind: 'config', origin: 'life', source: '', externalUrl: null, config: model },
  );
  const events: (readonly [at: number, act: () => void])[] = outages.map(([from, to]) => [
    from,
    () => {
      now = msOf(to);
      append({ kind: 'lead', node: 'n1', previousAt: msOf(from) });
    },
  ]);
  if (upgradeAt !== undefined)
    events.push([upgradeAt, () => append({ kind: 'reducers', version: REDUCERS_MAX })]);
  const byTime = new Map<number, Arrival[]>();
  for (const each of arrivals)
    (byTime.get(each.at) ?? byTime.set(each.at, []).get(each.at))!.push(each);
  for (const [at, points] of byTime) events.push([at, () => append(observed(projection, points))]);
  for (const [at, act] of events.sort((a, b) => a[0] - b[0])) {
    if (msOf(at) > now) waitUntil(at);
    act();
  }
  if (msOf(end) > now) waitUntil(end);
  return pages;
}

function observed(projection: Projection, points: readonly Arrival[]): Command {
  const names = [...new Set(points.map(({ series }) => series))].filter(
    (name) => projection.seriesId(name) < 0,
  );
  const idOf = (name: string): number =>
    names.includes(name) ? -1 - names.indexOf(name) : projection.seriesId(name);
  return {
    kind: 'observe',
    source: 'carbon',
    names,
    ids: Int32Array.from(points, ({ series }) => idOf(series)),
    values: Float64Array.from(points, ({ value }) => value),
    ...timesField(points.map(({ stamp }) => msOf(stamp))),
    ...(points[0]?.isPolled === true && { replaces: true }),
  };
}
