/** The committed logs of 575f8a6d use the features of that release. `logs.test.ts` folds the other logs too. */

import path from 'node:path';
import { assert, expect, it } from 'vitest';
import { routeOfGroup } from '../../src/projections/fold/state/match/routing.ts';
import type { State } from '../../src/projections/fold/state/state.ts';
import { entries as rowsOf } from '../../src/projections/fold/state/store/table.ts';
import { LOGS, readLogs, rootsOf, statesOf } from './pinned-logs.ts';

/** Features of reducer version 10, each with a file of logs that uses it, and with the trace that it leaves in a state. */
const FEATURES: readonly (readonly [
  feature: string,
  file: string,
  isUsed: (state: State) => boolean,
])[] = [
  [
    'holds',
    'on-call-ack-holds',
    ({ groups }) => [...rowsOf(groups)].some(([, { ackHolds }]) => ackHolds !== undefined),
  ],
  [
    'subscriptions',
    'definitions-subscriptions',
    (state) =>
      [...rowsOf(state.groups)].some(
        ([, group]) => routeOfGroup(state, group).route.subscription !== undefined,
      ),
  ],
  ['intakes', 'intakes-events', ({ intakeAlerts }) => [...rowsOf(intakeAlerts)].length > 0],
  ['obstacles', 'notifications-failures', ({ obstacles }) => [...rowsOf(obstacles)].length > 0],
  [
    'steps',
    'steps-rules',
    ({ instances }) => [...rowsOf(instances)].some(([, { progress }]) => progress !== undefined),
  ],
];

it.for(FEATURES)(
  'a log of 575f8a6d has %s, and keeps its root hashes',
  ([feature, file, isUsed]) => {
    const logs = readLogs(path.join(LOGS, '575f8a6d', `${file}.msgpack.br`));
    const log = logs.find(({ entries }) =>
      [...statesOf(entries)].some((state) => state.reducers.version === 10 && isUsed(state)),
    );
    assert(log !== undefined, `no log in ${file} has ${feature}`);
    expect(rootsOf(statesOf(log.entries))).toEqual(log.roots);
  },
);
