/** Random histories in which definitions of every kind come, change and go, among readings, reloads and faults. */

import * as fc from 'fast-check';
import type { Command } from '../../../src/commands/command.ts';
import type { Config, Receiver } from '../../../src/commands/config/config.ts';
import type {
  DefinitionChange,
  DefinitionKind,
  WrittenRoute,
} from '../../../src/commands/config/definitions.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import {
  check,
  config,
  expressionCheck,
  heartbeat,
  interval,
  matchers,
  receiver,
  route,
} from '../../support/scenario-config.ts';
import { define, ownRoute, put, remove } from '../../support/scenario-definitions.ts';
import type { Answer, Scenario } from '../../support/scenario.ts';

const CHECKS = ['A', 'B', 'C'];
const RECEIVERS = ['x', 'y'];
const SERIES = ['s.a.cpu', 's.b.cpu', 's.c.cpu', 's.a.load'];

const one = fc.constantFrom;
const some = <Item>(item: fc.Arbitrary<Item>, maxLength: number, minLength = 0) =>
  fc.array(item, { minLength, maxLength });

const checks = fc
  .record({
    name: one(...CHECKS),
    series: one('s.*.cpu', 's.*.cpu', 's.a.*', 's.b.cpu', 's.never.cpu'),
    for: one('0s', '0s', '1m'),
    above: one(50, 90),
    form: fc.nat(7),
  })
  .map(({ form, ...sketch }) => {
    const { name, series } = sketch;
    if (form < 2) return check(sketch);
    if (form === 2) return check({ ...sketch, labels: { team: 'db' } });
    if (form === 3) return check({ name, series, missing: sketch.above === 50 ? '1m' : '3m' });
    if (form === 4) return expressionCheck({ ...sketch, value: 'max(series, 1m)' });
    if (form === 5) return expressionCheck({ ...sketch, above: { warning: 50, critical: 90 } });
    const cpu = form === 6 ? 's.<host>.cpu' : series;
    return expressionCheck({ ...sketch, series: { cpu }, value: 'max(cpu)' });
  });

const heartbeats = fc
  .record({ name: one('H', 'I'), interval: one('1m', '3m'), grace: one('1s') })
  .chain((sketch) => one(heartbeat(sketch), heartbeat({ ...sketch, labels: { team: 'db' } })));

function routes(depth: number): fc.Arbitrary<WrittenRoute> {
  const given = {
    receiver: one('sure', 'sure', 'web', 'paced', 'flaky', ...RECEIVERS),
    matchers: one(matchers(), matchers('series=~"s.a.*"')),
    continue: fc.boolean(),
    groupBy: one(['...'], ['series'], []),
    groupWaitMs: one(0, 20_000),
    groupIntervalMs: one(60_000, 240_000),
    escalation: one('', 'ops'),
    muteIntervals: one([], [], ['past']),
    labels: one([], ['kind', 'own']),
    routes: depth === 0 ? one([]) : some(routes(depth - 1), 1),
  };
  return fc.record(given, { requiredKeys: [] }).map(ownRoute);
}

const DIGEST = { limit: 1, perMs: 180_000, except: [] };

const receivers = fc
  .tuple(
    one(...RECEIVERS),
    one([true], [true, false], [false, true]),
    one<Partial<Receiver>[]>(
      {},
      { digest: DIGEST },
      { resolvesAlways: true },
      ...['web', ...RECEIVERS].map((to) => ({ fallback: { receiver: to, afterMs: 20_000 } })),
    ),
  )
  .map(([name, flags, promises]) => ({ ...receiver(name, ...flags), ...promises }));

const PAST = interval('past', { years: [[1999, 1999]] });

const changes: fc.Arbitrary<DefinitionChange> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.tuple(checks, some(routes(1), 2)).map(([it, own]) => put(it, ...own)),
  },
  {
    weight: 2,
    arbitrary: fc.tuple(heartbeats, some(routes(0), 1)).map(([it, own]) => put(it, ...own)),
  },
  { weight: 2, arbitrary: receivers.map((each) => put(each)) },
  { weight: 3, arbitrary: one(...CHECKS.map((name) => remove('checks', name))) },
  one(
    put(PAST),
    remove('time_intervals', 'past'),
    remove('heartbeats', 'H'),
    ...RECEIVERS.map((name) => remove('receivers', name)),
  ),
);

/** `sure` is promised every end in all of them. */
export const FILE = config({
  route: route({
    interval: '2m',
    routes: [route({ to: 'sure', when: ['team=db'], interval: '2m' })],
  }),
  receivers: [
    receiver('team'),
    receiver('web'),
    { ...receiver('sure'), resolvesAlways: true },
    { ...receiver('paced'), digest: DIGEST },
    { ...receiver('flaky'), fallback: { receiver: 'web', afterMs: 20_000 } },
  ],
  escalations: [
    { name: 'ops', steps: ['web', 'team'].map((to) => ({ notify: [to], waitMs: 90_000 })) },
  ],
  checks: [
    check({ name: 'File', series: 's.*.load' }),
    check({ name: 'Quiet', series: 's.c.*', missing: '2m' }),
  ],
});

const files = one<Config[]>(
  FILE,
  { ...FILE, route: { ...FILE.route, receiver: 'web' } },
  { ...FILE, route: { ...FILE.route, groupBy: ['series'], escalation: 'ops' } },
  {
    ...FILE,
    checks: [check({ name: 'C', series: 's.*.cpu' })],
    receivers: [...FILE.receivers, receiver('y')],
  },
);

export function reload(model: Config): Command {
  return { kind: 'config', origin: 'tocsin.yml', source: '', externalUrl: null, config: model };
}

/** A command as it is for the state before its entry. */
type Drawn = (scenario: Scenario) => Command;

function known(scenario: Scenario, name: string): readonly number[] {
  return [...rowsOf(scenario.state.series)].flatMap(([id, each]) => (each === name ? [id] : []));
}

function readings(names: readonly string[], value: number): Command {
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  return {
    kind: 'observe',
    source: 'carbon',
    names,
    ids,
    values: Float64Array.from(names, () => value),
  };
}

const fixed = (commands: fc.Arbitrary<Command>): fc.Arbitrary<Drawn> =>
  commands.map((command) =>
    Object.assign(() => command, { [fc.toStringMethod]: () => fc.stringify(command) }),
  );

const defines = fc
  .uniqueArray(changes, { minLength: 1, maxLength: 2, selector: ({ name }) => name })
  .map((all) => define(...all));

const commands: fc.Arbitrary<Drawn> = fc.oneof(
  { weight: 8, arbitrary: fixed(defines) },
  {
    weight: 6,
    arbitrary: fixed(
      fc
        .tuple(fc.subarray(SERIES, { minLength: 1 }), one(1, 70, 99, 99))
        .map(([names, value]) => readings(names, value)),
    ),
  },
  { weight: 2, arbitrary: fixed(files.map(reload)) },
  fixed(
    one<Command[]>(
      ...(['success', 'fail'] as const).map(
        (signal) =>
          ({ kind: 'ping', heartbeat: 'H', signal, exitStatus: null, output: '' }) as const,
      ),
      { kind: 'room', rows: 3 },
      { kind: 'room', rows: 1_000 },
    ),
  ),
  one(...SERIES).map((name): Drawn => (scenario) => ({
    kind: 'forgetSeries',
    ids: Int32Array.from(known(scenario, name)),
    knownUntil: scenario.now,
  })),
);

export type Step =
  | { readonly entry: readonly Drawn[] }
  /** Folded between the next decision and its fold. */
  | { readonly overtakes: Command }
  | { readonly wait: string }
  | { readonly gap: string }
  | { readonly fails: string; readonly answers: readonly Answer[] };

export const histories: fc.Arbitrary<readonly Step[]> = fc.array(
  fc.oneof(
    { weight: 10, arbitrary: fc.record({ entry: some(commands, 3, 1) }) },
    { weight: 5, arbitrary: fc.record({ wait: one('1s', '31s', '31s', '70s', '4m') }) },
    { weight: 2, arbitrary: fc.record({ overtakes: defines }) },
    fc.record({ gap: one('5s', '2m') }),
    fc.record({
      fails: one('sure', 'paced', 'flaky', ...RECEIVERS),
      answers: some(one<Answer[]>(503, 503, 'hangs', 'unreadable'), 4, 1),
    }),
  ),
  { minLength: 10, maxLength: 40, size: 'max' },
);

export function play(scenario: Scenario, steps: readonly Step[]): Scenario {
  scenario.append(define(...RECEIVERS.map((name) => put(receiver(name))), put(PAST)));
  for (const step of steps) {
    if ('entry' in step) scenario.append(...step.entry.map((drawn) => drawn(scenario)));
    else if ('overtakes' in step) scenario.decidesWhile(() => scenario.commit(step.overtakes));
    else if ('wait' in step) scenario.wait(step.wait);
    else if ('gap' in step) scenario.dies().wait(step.gap).leads('node-2');
    else scenario.answers(step.fails, ...step.answers);
  }
  return scenario;
}

/** Ends all faults. */
export function calmed(scenario: Scenario): Scenario {
  for (const name of ['sure', 'paced', 'flaky', ...RECEIVERS]) scenario.answers(name);
  return scenario.dies().leads('node-1').append({ kind: 'room', rows: 1_000 });
}

export function deleteAll(scenario: Scenario, ...kinds: readonly DefinitionKind[]): Scenario {
  const all = [...entries(scenario.state.definitions)].filter(([, { kind }]) =>
    kinds.includes(kind),
  );
  return scenario.append(define(...all.map(([, { kind, name }]) => remove(kind, name))));
}
