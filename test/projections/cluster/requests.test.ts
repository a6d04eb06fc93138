/**
 * Inputs that a node forwards to the leader again because no answer came: each takes effect once.
 */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { LIMITS } from '../../../src/commands/limits.ts';
import { encodeBatch } from '../../../src/log/codec.ts';
import { isDone } from '../../../src/projections/fold/admin/cluster/requests.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { fold, pageBytes } from '../../support/scenario-fold.ts';
import { NEW_CLUSTER } from '../../support/scenario-fold.ts';
import { Scenario } from '../../support/scenario.ts';

const NOON = 1_900_000_000_000;

const request = (sequence: number, settledBelow = 0, incarnation = 1, node = 'b'): Command => ({
  kind: 'request',
  node,
  incarnation,
  sequence,
  settledBelow,
});

/** New names in the table of series show whether an input took effect. */
const input = (name: string): Command => ({
  kind: 'observe',
  source: 'carbon',
  names: [name],
  ids: Int32Array.of(-1),
  values: Float64Array.of(1),
});

const forget: Command = { kind: 'forgetMember', node: 'b' };

const member: Command = {
  kind: 'member',
  node: 'b',
  name: 'b',
  peer: '',
  http: '',
  version: '',
  reducersMax: 1,
  configHash: '',
};

/** The inputs that took effect. */
function taken(scenario: Scenario): readonly string[] {
  return Array.from(rowsOf(scenario.state.series), ([, name]) => name);
}

function rowOf(scenario: Scenario, node = 'b') {
  return get(scenario.state.requests, node);
}

describe('a request', () => {
  it('that comes twice, in one entry or in two, takes effect once', () => {
    const scenario = new Scenario({ config: null });
    scenario.append(request(1), input('x'), request(1), input('y'));
    scenario.append(request(1), input('z'));
    expect(taken(scenario)).toEqual(['x']);
  });

  it('that comes twice affects nothing else: inputs before it and after the next one take effect', () => {
    const scenario = new Scenario({ config: null }).append(request(1), input('x'));
    scenario.append(input('own'), request(1), input('x2'), input('x3'), request(2), input('y'));
    expect(taken(scenario)).toEqual(['x', 'own', 'y']);
  });

  it('overtaken by a later one takes effect, and then never again', () => {
    const scenario = new Scenario({ config: null });
    scenario.append(request(5, 3), input('five')).append(request(3, 3), input('three'));
    scenario.append(request(5, 3), input('again')).append(request(3, 3), input('again'));
    scenario.append(request(4, 4), input('four'));
    expect(taken(scenario)).toEqual(['five', 'three', 'four']);
    expect(rowOf(scenario)).toEqual({ incarnation: 1, settledBelow: 6, applied: [] });
  });

  it('for which no client waits any more is ignored', () => {
    const scenario = new Scenario({ config: null }).append(request(9, 8), input('nine'));
    scenario.append(request(7, 5), input('seven'));
    expect(taken(scenario)).toEqual(['nine']);
    expect(rowOf(scenario)).toEqual({ incarnation: 1, settledBelow: 8, applied: [9] });
  });

  it('of an earlier incarnation of its node is ignored; a new incarnation counts from the beginning', () => {
    const scenario = new Scenario({ config: null }).append(request(1, 1), input('first life'));
    scenario.append(request(1, 1, 2), input('second life'));
    scenario.append(request(2, 1, 1), input('late'));
    expect(taken(scenario)).toEqual(['first life', 'second life']);
    expect(rowOf(scenario)).toEqual({ incarnation: 2, settledBelow: 2, applied: [] });
  });

  it('for which no client waits still shows a new incarnation, and that the earlier one has ended', () => {
    const scenario = new Scenario({ config: null }).append(request(1, 1), input('first life'));
    scenario.append(request(4, 5, 2), input('given up')).append(request(2, 1, 1), input('late'));
    expect(taken(scenario)).toEqual(['first life']);
    expect(rowOf(scenario)).toEqual({ incarnation: 2, settledBelow: 5, applied: [] });
  });

  it('of one node is independent of the same number of another one', () => {
    const scenario = new Scenario({ config: null });
    scenario.append(request(1, 1, 1, 'b'), input('of b'), request(1, 1, 1, 'c'), input('of c'));
    expect(taken(scenario)).toEqual(['of b', 'of c']);
  });

  it('is done once it is folded, or once no client waits for it', () => {
    const scenario = new Scenario({ config: null }).append(request(9, 8, 2), input('nine'));
    const done = (sequence: number, incarnation: number) =>
      isDone(rowOf(scenario), { sequence, incarnation });
    expect([done(7, 2), done(8, 2), done(9, 2), done(10, 2)]).toEqual([true, false, true, false]);
    expect([done(99, 1), done(1, 3)]).toEqual([true, false]);
    expect(isDone(undefined, { sequence: 1, incarnation: 1 })).toBe(false);
  });

  it('that is a repetition changes nothing at all', () => {
    const scenario = new Scenario({ config: null }).append(request(4, 2), input('x'));
    const before = scenario.state;
    scenario.append(request(4, 2), input('y'));
    scenario.append(request(4, 1), input('y'));
    expect(scenario.state).toBe(before);
  });
});

describe('a node with many requests at once', () => {
  it('has a limited number of remembered requests; beyond it the oldest counts as done', () => {
    const scenario = new Scenario({ config: null });
    // Number 1 is in progress all the time.
    const last = LIMITS.requestsRemembered + 1;
    for (let sequence = 2; sequence <= last; sequence++) scenario.append(request(sequence, 1));
    expect(rowOf(scenario)?.settledBelow).toBe(1);
    expect(rowOf(scenario)?.applied).toHaveLength(LIMITS.requestsRemembered);

    scenario.append(request(last + 2, 1));
    expect(rowOf(scenario)).toEqual({
      incarnation: 1,
      settledBelow: last + 1,
      applied: [last + 2],
    });
    scenario
      .append(request(1, 1), input('too late'))
      .append(request(last + 1, 1), input('in time'));
    expect(taken(scenario)).toEqual(['in time']);
  });
});

describe('a node that is removed', () => {
  it('loses its remembered requests; what it still forwards takes effect and is not remembered', () => {
    const scenario = new Scenario({ config: null }).append(member).append(request(1), input('x'));
    scenario.append(forget).append(request(2), input('y'));
    expect(taken(scenario)).toEqual(['x', 'y']);
    expect([...entries(scenario.state.requests)]).toEqual([]);
  });
});

describe('a counter of folded commands', () => {
  const fresh = () => new Projection(NEW_CLUSTER);

  it('gets the same batch object when nothing in it is a repetition', () => {
    const projection = fresh();
    const batch = { at: NOON, commands: [input('x'), request(1), input('y')] };
    expect(projection.fold(1, batch).batch).toBe(batch);
  });

  it('gets the batch without repetitions', () => {
    const projection = fresh();
    projection.fold(1, { at: NOON, commands: [request(1)] });
    const lead: Command = { kind: 'lead', node: 'a', previousAt: 0 };
    const commands = [lead, request(1), input('x'), request(2), input('y'), request(1), input('z')];
    expect(projection.fold(2, { at: NOON, commands }).batch).toEqual({
      at: NOON,
      commands: [lead, commands[3], commands[4]],
    });
  });
});

describe('a log with repetitions', () => {
  const alert = (host: string): Command => ({
    kind: 'alerts',
    source: 'Prometheus',
    alerts: [
      {
        labels: labelsFrom([['host', host]]),
        annotations: [],
        startsAt: 0,
        endsAt: NOON + 60_000,
        generatorUrl: '',
      },
    ],
  });
  const commands = fc.array(fc.constantFrom(input('x'), input('y'), alert('a'), alert('b')), {
    minLength: 1,
    maxLength: 3,
  });
  const requests = fc.array(fc.tuple(fc.constantFrom('b', 'c'), commands), { minLength: 1 });

  it('folds to the state of a log without them', async () => {
    await fc.assert(
      fc.property(requests, fc.array(fc.tuple(fc.nat(), fc.nat())), (each, repetitions) => {
        const asked = each.map(([node, inner], i): readonly Command[] => [
          request(i + 1, 1, 1, node),
          ...inner,
        ]);
        const repeated = asked.map((bundle) => [...bundle]);
        for (const [what, where] of repetitions) {
          // A repetition comes after the original, in any entry.
          const from = what % asked.length;
          const to = from + (where % (asked.length - from));
          repeated[to]?.push(...(asked[from] ?? []));
        }
        const log = (entries: readonly (readonly Command[])[]) =>
          entries.map((inner, i) => encodeBatch({ at: NOON + i, commands: inner }));
        const once = fold(log(asked)).state;
        expect(pageBytes(fold(log(repeated)).state)).toEqual(pageBytes(once));
      }),
    );
  });
});
