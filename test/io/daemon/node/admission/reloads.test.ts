/** A reload is refused before it is proposed if its rows would not fit, and never if it adds none. */

import { expect, test } from 'vitest';
import type { Command } from '../../../../../src/commands/command.ts';
import type {
  ApplyConfig,
  Config,
  StateLimits,
} from '../../../../../src/commands/config/config.ts';
import type { Define, DefinitionChange } from '../../../../../src/commands/config/definitions.ts';
import type { Proposed } from '../../../../../src/io/base/ports/ingest.ts';
import {
  Admission,
  type AdmissionModules,
} from '../../../../../src/io/daemon/node/admission/admission.ts';
import type { MemoryBudget } from '../../../../../src/io/daemon/node/admission/memory-budget.ts';
import { requireFoldable } from '../../../../../src/io/daemon/node/proposals/foldable.ts';
import { Projection } from '../../../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../../../../src/projections/fold/state/reducers.ts';
import { DEFAULT_STATE_LIMITS } from '../../../../../src/projections/fold/state/state-limits.ts';
import type { State } from '../../../../../src/projections/fold/state/state.ts';
import { freezeStates } from '../../../../../src/projections/fold/state/transaction.ts';
import { NO_BREACHES } from '../../../../../src/projections/views/memory/breach-bytes.ts';
import { HandClock } from '../../../../support/hand-clock.ts';
import {
  check,
  config,
  expressionCheck,
  receiver,
  route,
} from '../../../../support/scenario-config.ts';
import { define, ownRoute, put, remove } from '../../../../support/scenario-definitions.ts';
import { configCommand, pushed, START } from '../world.ts';
import { budgetWith } from './budget.ts';

const ALERTS = 5_000;
const SERIES = 20_000;
const BY_NAME = config();
const BY_INSTANCE = config({ route: route({ by: ['instance'] }) });

function fileOf(model: Config, limits: Partial<StateLimits> = {}): ApplyConfig {
  return { ...configCommand(model), limits: { ...DEFAULT_STATE_LIMITS, ...limits } };
}

function stormWith(model: Config): Projection {
  freezeStates(false);
  const projection = new Projection(INITIAL_STATE);
  const alerts = Array.from({ length: ALERTS }, (_, i) => ({
    alertname: 'Down',
    instance: `${i}`,
  }));
  const names = Array.from({ length: SERIES }, (_, i) => `web-${i}`);
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  const values = new Float64Array(SERIES);
  projection.apply(1, {
    at: START,
    commands: [
      { kind: 'reducers', version: REDUCERS_MAX },
      fileOf(model),
      pushed(START, ...alerts),
      { kind: 'observe', source: '', names, ids, values },
    ],
  });
  freezeStates(true);
  return projection;
}

const fewGroups = stormWith(BY_NAME);
const manyGroups = stormWith(BY_INSTANCE);

function admissionOf(
  state: State | (() => State),
  budget: MemoryBudget,
  append: AdmissionModules['append'],
): Admission {
  return new Admission(
    {
      clock: new HandClock(0),
      budget,
      state: typeof state === 'function' ? state : () => state,
      time: () => ({ at: START, offsetMs: 0 }),
      seriesId: () => -1,
      onRefused: () => undefined,
    },
    { isPruning: () => false, append, offer: () => false },
  );
}

const HEAP_BYTES = 100 * 1024 * 1024;

/** The answer to a reload, where heaps of 100 MiB are so full. */
async function reload(
  { state }: Projection,
  file: ApplyConfig | Define,
  { own = 10, garbage = 0, others = 10, asked = [] as string[], breaches = NO_BREACHES } = {},
): Promise<string> {
  let proposals = 0;
  const budget = budgetWith(
    {
      vitals: {
        heapPercent: () => own,
        measureHeap: (when) => {
          asked.push(when);
          const usedPercent = when === 'now' ? own + garbage : own;
          return Promise.resolve({ usedPercent, limitBytes: HEAP_BYTES });
        },
      },
      peers: () => [{ name: 'n2', heapPercent: others }],
    },
    breaches,
  );
  const admission = admissionOf(state, budget, () =>
    Promise.resolve({ ok: true, index: ++proposals, at: START }),
  );
  const result = await admission.admit([file]);
  expect(proposals).toBe(result.ok ? 1 : 0);
  return result.ok ? 'proposed' : result.message;
}

test('one group for each alert is refused while any member lacks the memory for it', async () => {
  const file = fileOf(BY_INSTANCE);
  const refusal = /groups in place of 1, .* has 3 MiB free: group by fewer labels/;
  expect(await reload(fewGroups, file)).toBe('proposed');
  expect(await reload(fewGroups, file, { own: 77 })).toMatch(refusal);
  expect(await reload(fewGroups, file, { others: 77 })).toMatch(refusal);
});

test('windows on the known series are refused while a member lacks the memory for them', async () => {
  const windowed = (series: string): ApplyConfig =>
    fileOf(
      config({
        expressionChecks: [expressionCheck({ series, value: 'avg(series, 5m)', above: 1 })],
      }),
    );
  expect(await reload(fewGroups, windowed('web-1*'))).toBe('proposed');
  expect(await reload(fewGroups, windowed('web-1*'), { others: 70 })).toMatch(
    /would start windows and instances .* has 10 MiB free: let them watch fewer series/,
  );
  expect(await reload(fewGroups, windowed('web-1'), { others: 95 })).toBe('proposed');
});

test.each([
  ['does not wait for a collection if it fits beside the garbage', 10, ['now']],
  ['is not refused for garbage', 80, ['now', 'collected']],
])('a large reload %s', async (_, garbage, moments) => {
  const asked: string[] = [];
  expect(await reload(fewGroups, fileOf(BY_INSTANCE), { garbage, asked })).toBe('proposed');
  expect(asked).toEqual(moments);
});

test('a reload that is taken back during its estimate is applied before the one that takes it back', async () => {
  const proposed: unknown[] = [];
  const heap = { usedPercent: 0, limitBytes: HEAP_BYTES };
  const budget = budgetWith({
    vitals: {
      heapPercent: () => 0,
      measureHeap: () => new Promise((resolve) => setImmediate(() => resolve(heap))),
    },
  });
  const admission = admissionOf(fewGroups.state, budget, ([file]) =>
    Promise.resolve({ ok: true, index: proposed.push(file), at: START }),
  );
  const files = [fileOf(BY_INSTANCE), fileOf(BY_NAME)];

  await Promise.all(files.map((file) => admission.admit([file])));

  expect(proposed).toEqual(files);
});

test('more groups than max_alerts are refused, unless the same file raises it', async () => {
  expect(await reload(fewGroups, fileOf(BY_INSTANCE, { maxAlerts: 100 }))).toContain(
    'max_alerts allows 100: group by fewer labels, or raise max_alerts',
  );
  expect(await reload(fewGroups, fileOf(BY_INSTANCE, { maxAlerts: ALERTS }))).toBe('proposed');
});

test('as many other groups are refused only if they do not fit beside the old ones', async () => {
  const file = fileOf(config({ route: route({ by: ['instance', 'alertname'] }) }));
  expect(await reload(manyGroups, file, { own: 90 })).toBe('proposed');
  expect(await reload(manyGroups, file, { own: 96 })).toContain('other groups in place of 5000');
});

test('a `missing` check for all series is refused while memory is short', async () => {
  const file = fileOf(config({ checks: [check({ series: '*', missing: '5m' })] }));
  expect(await reload(fewGroups, file, { own: 79 })).toContain('set 20000 timers');
});

test.each([
  ['another period', REDUCERS_MAX, '7m', 'set 20000 timers'],
  ['the same period', REDUCERS_MAX, '5m', 'proposed'],
  ['the same period under version 5, which sets all timers again', 5, '5m', 'set 20000 timers'],
])(
  'a full heap has no capacity for old and new timers: %s',
  async (_, version, missing, answer) => {
    const watching = (period: string): ApplyConfig =>
      fileOf(config({ checks: [check({ series: '*', missing: period })] }));
    const projection = new Projection({ ...fewGroups.state, reducers: { version } });
    projection.apply(2, { at: START, commands: [watching('5m')] });

    expect(await reload(projection, watching(missing), { own: 90 })).toBe('proposed');
    expect(await reload(projection, watching(missing), { own: 98 })).toContain(answer);
  },
);

test.each<[string, ApplyConfig]>([
  ['raises a limit', fileOf(BY_INSTANCE, { maxSeries: 5_000_000 })],
  ['lowers a limit below what there is', fileOf(BY_INSTANCE, { maxAlerts: 10 })],
  ['repairs a receiver', fileOf({ ...BY_INSTANCE, receivers: [receiver('team', true, true)] })],
  ['makes fewer groups', fileOf(BY_NAME)],
  ['watches one series', fileOf(config({ checks: [check({ series: 'web-1', missing: '5m' })] }))],
])('a reload that %s is proposed although all heaps are full', async (_, file) => {
  expect(await reload(manyGroups, file, { own: 99, others: 99 })).toBe('proposed');
});

test('further checks are refused if the breaches of the known series would not fit', async () => {
  const checks = ['A', 'B', 'C'].map((name) => check({ name, series: 'web-*', above: 9 }));
  const file = fileOf(config({ checks }));
  expect(await reload(fewGroups, file, { own: 60 })).toBe('proposed');
  expect(await reload(fewGroups, file, { own: 75 })).toMatch(
    /let more checks breach .* has 5 MiB free: let them watch fewer series, or raise/,
  );

  const projection = new Projection(fewGroups.state);
  projection.apply(2, { at: START, commands: [file] });
  const stricter = checks.map(({ name }) => check({ name, series: 'web-*', above: 5 }));
  const answer = await reload(projection, fileOf(config({ checks: stricter })), { own: 99 });
  expect(answer).toBe('proposed');
});

test('groups do not get the memory that is reserved for breaches', async () => {
  const worst = 18 * 1024 * 1024;
  const answer = (present: number): Promise<string> =>
    reload(fewGroups, fileOf(BY_INSTANCE), { own: 60, breaches: { present, worst, largest: 150 } });
  expect(await answer(0)).toContain('group by fewer labels');
  expect(await answer(worst)).toBe('proposed');
});

test('a reload that changes no group copies no alert', () => {
  const projection = new Projection(manyGroups.state);
  projection.apply(2, { at: START + 1, commands: [fileOf(BY_INSTANCE)] });
  expect(projection.state.alerts === manyGroups.state.alerts).toBe(true);
});

test('a definition is held to the memory of a reload, and its deletion to none', async () => {
  const windowed = put(expressionCheck({ series: 'web-1*', value: 'avg(series, 5m)', above: 1 }));
  expect(await reload(fewGroups, define(windowed))).toBe('proposed');
  expect(await reload(fewGroups, define(windowed), { others: 70 })).toMatch(
    /this definition would start windows/,
  );
  expect(await reload(fewGroups, define(remove('checks', 'A')), { own: 99 })).toBe('proposed');
});

test('all definitions together have a limited length', async () => {
  const long = (_: unknown, i: number): DefinitionChange => {
    const { definition, ...change } = put(receiver(`r${i}`));
    return { ...change, definition: definition && { ...definition, text: 'x'.repeat(65_536) } };
  };
  const ofCount = (length: number) => reload(fewGroups, define(...Array.from({ length }, long)));
  expect(await ofCount(256)).toBe('proposed');
  expect(await ofCount(257)).toMatch(/at most 16777216 characters/);
});

test('a reload that a definition overtakes is reported as refused', async () => {
  const projection = new Projection(INITIAL_STATE);
  let index = 0;
  const fold = (...commands: readonly Command[]): Promise<Proposed> => {
    projection.apply(++index, { at: START, commands });
    return Promise.resolve({ ok: true, index, at: START });
  };
  const team = BY_NAME.receivers;
  await fold(
    { kind: 'reducers', version: REDUCERS_MAX },
    fileOf(config({ receivers: [...team, receiver('web')] })),
  );
  const overtaking = define(put(check({ name: 'Load' }), ownRoute({ receiver: 'web' })));
  const admission = admissionOf(
    () => projection.state,
    budgetWith({}),
    (commands) => fold(overtaking, ...commands),
  );
  const refusal = { ok: false, message: expect.stringMatching(/"web".*"Load"/) as unknown };
  expect(await admission.admit([fileOf(BY_NAME)])).toMatchObject(refusal);
  expect(await admission.admit([fileOf(BY_NAME)])).toMatchObject(refusal);
  expect(index).toBe(2);
});

test.each<[string, Define]>([
  ['is changed twice', define(put(check({})), put(check({})))],
  ['exactly one model', define({ ...put(check({})), name: 'Other' })],
  ['exactly one model', define({ ...put(check({})), kind: 'monitors' })],
  ['has over 0 routes', define(put(receiver('web'), ownRoute()))],
  ['checks/', define(put(check({ series: '{' })))],
  ['checks/', define(put(expressionCheck({ series: 'a', value: 'avg(', above: 1 })))],
  [
    'matcher',
    define(put(check({}), ownRoute({ matchers: [{ name: 'a', op: '=~', value: '(' }] }))),
  ],
])('a definition that cannot be folded is malformed: %s', (message, command) => {
  expect(() => requireFoldable([command], { reducersMax: REDUCERS_MAX })).toThrow(message);
});
