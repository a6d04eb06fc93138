/** The work for many silences, routes and alerts at once, counted in uses of matchers and in yields. */

import * as fc from 'fast-check';
import { RE2Set } from 're2js';
import { describe, expect, it, vi } from 'vitest';
import type { Command } from '../../src/commands/command.ts';
import { labelsFrom } from '../../src/commands/labels.ts';
import type { Matcher } from '../../src/commands/matchers.ts';
import {
  activeTargetsOf,
  inhibitionRulesOf,
} from '../../src/projections/decisions/suppressors/inhibition-rules.ts';
import { sourcesOf } from '../../src/projections/decisions/suppressors/inhibition-sources.ts';
import { Projection } from '../../src/projections/fold/projection.ts';
import { IndexPart, MatcherIndex } from '../../src/projections/fold/state/match/matcher-index.ts';
import { matchesAll } from '../../src/projections/fold/state/match/matching.ts';
import { routesOf, routingOf } from '../../src/projections/fold/state/match/routing.ts';
import { runToCompletion } from '../../src/projections/fold/state/store/interruptible.ts';
import { check, config, inhibit, matchers, route } from '../support/scenario-config.ts';
import { NEW_CLUSTER } from '../support/scenario-fold.ts';
import { Scenario } from '../support/scenario.ts';

const LABELS = labelsFrom([
  ['instance', 'web-7'],
  ['job', 'node'],
]);

let uses = 0;

/** Matchers that count how often they are evaluated. */
function counted(texts: readonly string[]): readonly Matcher[] {
  return matchers(...texts).map(({ name, op, value }) => ({
    name,
    value,
    get op() {
      uses++;
      return op;
    },
  }));
}

function partOf(length: number, textsOf: (i: number) => readonly string[]): IndexPart<number> {
  return new IndexPart(Array.from({ length }, (_, i) => [i, counted(textsOf(i))] as const));
}

describe('an index of matchers', () => {
  it('takes expressions whose quoted text lasts to their end', () => {
    const index = runToCompletion(MatcherIndex.of([partOf(9, (i) => [`instance=~\\Qweb-${i}`])]));
    expect(index.matching(LABELS)).toEqual([7]);
  });

  it.each<[string, (i: number) => readonly string[]]>([
    ['share an equality', (i) => ['job=node', `instance=~.*[-][${i}]${i === 7 ? '' : '.'}`]],
    ['share an expression', (i) => ['job=~.+', `instance=~.*-${i}`]],
    ['are negative', (i) => [`instance!~(x${i}|${i === 7 ? 'db' : 'web'}).*`]],
  ])('does not test lists one by one that %s', (_, textsOf) => {
    const index = runToCompletion(MatcherIndex.of([partOf(200, textsOf)]));
    uses = 0;
    expect(index.matching(LABELS)).toEqual([7]);
    expect(uses).toBeLessThan(10);
  });

  it('tests many lists once for an alert, however many decisions and requests ask', () => {
    const index = runToCompletion(
      MatcherIndex.of([partOf(200, (i) => [`job=~[n${i}]${i === 7 ? '.+' : ''}`, `zone!=${i}`])]),
    );
    const ask = (): readonly number[] => {
      uses = 0;
      Array.from(index.lookInto(LABELS));
      return index.matching(LABELS);
    };
    expect(ask()).toEqual([7]);
    expect(ask()).toEqual([7]);
    expect(uses).toBe(0);
  });

  it('pauses between alerts for lists without an expression', () => {
    const index = runToCompletion(MatcherIndex.of([partOf(2_000, (i) => [`instance!=x${i}`])]));
    let most = 0;
    uses = 0;
    for (let i = 0; i < 50; i++) {
      const labels = labelsFrom([['instance', `web-${i}`]]);
      for (const _ of index.lookInto(labels)) uses = 0;
      index.matching(labels);
      most = Math.max(most, uses);
    }
    expect(most).toBeLessThan(20_000);
  });

  it('compiles only the expressions near a changed part again, however many there are', () => {
    const part = (n: number) => partOf(40, (i) => [`l${n}_${i % 10}=~[${n}][${i}].`]);
    const parts = Array.from({ length: 16 }, (_, n) => part(n));
    runToCompletion(MatcherIndex.of(parts));
    const added = vi.spyOn(RE2Set.prototype, 'add');
    runToCompletion(MatcherIndex.of(parts.with(3, part(99))));
    const count = added.mock.calls.length;
    added.mockRestore();
    expect(count).toBeLessThanOrEqual(160);
  });
});

it('an inhibition rule is tested only while it has a source', () => {
  const inhibitRules = Array.from({ length: 200 }, (_, i) =>
    inhibit(`alertname=A${i}`, `job!=${i}`),
  );
  const scenario = new Scenario({ config: config({ inhibitRules }) });
  const rules = runToCompletion(
    inhibitionRulesOf(config({ inhibitRules }), scenario.state.reducers.version),
  );
  const targeting = (): readonly number[] => {
    const { counts } = runToCompletion(sourcesOf(scenario.state.alerts, rules));
    return runToCompletion(activeTargetsOf(rules, counts))
      .matching(LABELS)
      .map(({ position }) => position);
  };
  scenario.push({ alertname: 'A150' });
  expect(targeting()).toEqual([150]);
  scenario.wait('20m');
  scenario.push({ alertname: 'A7' });
  expect(targeting()).toEqual([7]);
});

describe('many routes', () => {
  const withRoutes = (length: number, textsOf: (i: number) => readonly string[]) => {
    const routes = Array.from({ length }, (_, i) => ({
      ...route(),
      matchers: counted(textsOf(i)),
    }));
    return config({ route: route({ routes }), checks: [check({ series: '*', above: 0 })] });
  };

  it('are found by the values that they demand', () => {
    const routing = routingOf(withRoutes(500, (i) => ['job=node', `instance=web-${499 - i}`]));
    uses = 0;
    expect(routesOf(routing, LABELS).map(({ index }) => index)).toEqual([493]);
    expect(uses).toBeLessThan(10);
  });

  it('give the same matches as testing each route in its order', async () => {
    const texts = String.raw`a=x a=y b=x a= a!=x a=~x|y b=~^(x|x\.y)$ b=~x| a=~x.* b!~x|y`.split(
      ' ',
    );
    const when = fc.array(fc.constantFrom(...texts), { minLength: 1, maxLength: 2 });
    const child = fc.record({ when, continue: fc.boolean() }).map(route);
    const value = fc.constantFrom('', 'x', 'y', 'x.y');
    await fc.assert(
      fc.property(fc.array(child, { minLength: 16 }), value, value, (routes, a, b) => {
        const labels = labelsFrom(Object.entries({ a, b }));
        const routing = routingOf(config({ route: route({ routes }) }));
        const all = routing.root.children.filter((node) => matchesAll(node.route.matchers, labels));
        const taken = all.filter((_, i) => all.slice(0, i).every((node) => node.route.continue));
        expect(routesOf(routing, labels)).toEqual(taken.length === 0 ? [routing.root] : taken);
      }),
    );
  });

  const names = Array.from({ length: 64 }, (_, i) => `n${i}`);
  const alert = { annotations: [], startsAt: 0, endsAt: 0, generatorUrl: '' };
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  it.each<Command>([
    {
      kind: 'alerts',
      source: '',
      alerts: names.map((name) => ({ ...alert, labels: ['a', name] })),
    },
    { kind: 'observe', source: '', names, ids, values: Float64Array.from(names, () => 1) },
  ])('are tested with pauses when one command $kind fires many alerts', (command) => {
    const projection = new Projection(NEW_CLUSTER);
    const file = { origin: '', source: '', externalUrl: null };
    const many = withRoutes(1_000, (i) => [`zone=~[${i % 100}]`]);
    projection.apply(1, { at: 1, commands: [{ kind: 'config', ...file, config: many }] });
    let most = 0;
    uses = 0;
    for (const _ of projection.foldInterruptibly(2, { at: 2, commands: [command] })) {
      [most, uses] = [Math.max(most, uses), 0];
    }
    expect(projection.state.alerts.size).toBe(64);
    expect(most).toBeLessThan(10_000);
  });
});
