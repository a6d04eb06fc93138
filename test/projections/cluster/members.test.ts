/** The members of the cluster, the removed members, and the reducer version. */

import { describe, expect, it } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import { LIMITS } from '../../../src/commands/limits.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import {
  UnsupportedReducerVersion,
  REDUCERS_MAX,
  reducerVersionOf,
} from '../../../src/projections/fold/state/reducers.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { compareStrings } from '../../../src/projections/fold/state/store/compare-strings.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import {
  pagesOf,
  sizesOf,
  stateFrom,
} from '../../../src/projections/fold/state/tables/snapshot-pages.ts';
import { pageBytes, reloaded } from '../../support/scenario-fold.ts';
import { Scenario } from '../../support/scenario.ts';

const member = (node: string, changed: Partial<Extract<Command, { kind: 'member' }>> = {}) =>
  ({
    kind: 'member',
    node,
    name: `name-of-${node}`,
    peer: `${node}:9095`,
    http: `${node}:9093`,
    version: '0.1.0',
    reducersMax: 1,
    configHash: 'c0ffee',
    ...changed,
  }) satisfies Command;

const forget = (node: string): Command => ({ kind: 'forgetMember', node });

describe('a member', () => {
  it('is listed with its announcement, and since when', () => {
    const scenario = new Scenario({ config: null }).at('1:00').append(member('a'));
    expect(membersOf(scenario.state)).toEqual([
      {
        node: 'a',
        name: 'name-of-a',
        peer: 'a:9095',
        http: 'a:9093',
        version: '0.1.0',
        reducersMax: 1,
        configHash: 'c0ffee',
        since: scenario.now,
        removed: false,
        removedAt: 0,
      },
    ]);
  });

  it('that moved or was upgraded announces it, and keeps its identity and its time', () => {
    const scenario = new Scenario({ config: null }).append(member('a'));
    const { now } = scenario;
    scenario.at('2:00').append(member('a', { peer: 'elsewhere:9095', version: '0.2.0' }));
    expect(membersOf(scenario.state)).toMatchObject([
      { node: 'a', peer: 'elsewhere:9095', version: '0.2.0', since: now },
    ]);
  });

  it('is listed by name, and by id where two have the same name', () => {
    const scenario = new Scenario({ config: null });
    scenario.append(
      member('c', { name: 'x' }),
      member('b', { name: 'z' }),
      member('a', { name: 'z' }),
    );
    expect(membersOf(scenario.state).map(({ node }) => node)).toEqual(['c', 'a', 'b']);
  });
});

describe('a member that is removed', () => {
  it('is no longer listed, is recognised, and cannot rejoin under its id', () => {
    const scenario = new Scenario({ config: null }).append(member('a'), member('b')).at('1:00');
    scenario.append(forget('a')).append(member('a', { name: 'back again' }));
    expect(membersOf(scenario.state).map(({ node }) => node)).toEqual(['b']);
    expect([isRemoved(scenario.state, 'a'), isRemoved(scenario.state, 'b')]).toEqual([true, false]);
    expect(get(scenario.state.members, 'a')).toMatchObject({
      name: 'name-of-a',
      removedAt: scenario.now,
    });
    expect(scenario.timeline('ignored')).toEqual(['1:00 ignored member: a was removed for good']);
  });

  it('twice, or without having been a member: nothing changes', () => {
    const scenario = new Scenario({ config: null })
      .append(member('a'))
      .append(forget('a'))
      .at('1:00');
    const before = scenario.state;
    scenario.append(forget('a'), forget('nobody'));
    expect(scenario.state).toBe(before);
    expect(scenario.timeline('ignored')).toEqual([
      '1:00 ignored forgetMember: a was removed before',
      '1:00 ignored forgetMember: there is no nobody',
    ]);
  });

  it('is remembered as one of a limited number', () => {
    const scenario = new Scenario({ config: null });
    const nodes = Array.from({ length: LIMITS.removedMembers + 2 }, (_, i) => `node-${i}`);
    for (const node of nodes) scenario.append(member(node)).wait('1s').append(forget(node));
    scenario.append(member('stays'));
    expect(nodes.filter((node) => !isRemoved(scenario.state, node))).toEqual(['node-0', 'node-1']);
    expect(scenario.state.members.size).toBe(LIMITS.removedMembers + 1);
  });
});

describe('many members that are removed in one entry', () => {
  it('are dropped by their ids, whatever their order', () => {
    const scenario = new Scenario({ config: null });
    const nodes = Array.from({ length: LIMITS.removedMembers + 1 }, (_, i) => `node-${100 + i}`);
    scenario.append(...nodes.map((node) => member(node))).append(...nodes.toReversed().map(forget));
    expect(nodes.filter((node) => !isRemoved(scenario.state, node))).toEqual([nodes.at(-1)]);
  });
});

describe('the reducer version', () => {
  it('is 1 until the log switches it', () => {
    expect(reducerVersionOf(INITIAL_STATE)).toBe(1);
    const scenario = new Scenario({ config: null, reducers: 1 });
    const before = scenario.state;
    scenario.append({ kind: 'reducers', version: 1 });
    expect(scenario.state).toBe(before);
  });

  it('that this build does not have stops the fold at the entry that switches to it, and changes nothing', () => {
    const projection = new Projection(INITIAL_STATE);
    const commands: readonly Command[] = [
      member('a'),
      { kind: 'reducers', version: REDUCERS_MAX + 1 },
    ];
    const folding = () => projection.fold(17, { at: 1, commands });
    expect(folding).toThrow(UnsupportedReducerVersion);
    expect(folding).toThrow(
      `entry 17 of the log switches to version ${REDUCERS_MAX + 1} of the fold, and this build has ` +
        `version ${REDUCERS_MAX}: start a newer build`,
    );
    expect(projection.state).toBe(INITIAL_STATE);
  });

  it('only rises, and only to one that the build has', () => {
    const next = { reducersMax: 2 };
    const projection = new Projection(INITIAL_STATE, next);
    projection.fold(1, { at: 1, commands: [{ kind: 'reducers', version: 2 }] });
    const { state } = projection;
    expect(reducerVersionOf(state)).toBe(2);
    projection.fold(2, { at: 1, commands: [{ kind: 'reducers', version: 1 }] });
    expect(projection.state).toBe(state);
    const beyond = () =>
      projection.fold(3, { at: 1, commands: [{ kind: 'reducers', version: 3 }] });
    expect(beyond).toThrow('version 3 of the fold, and this build has version 2');
  });
});

describe('a snapshot', () => {
  it('restores members, requests and the version', () => {
    const scenario = new Scenario({ config: null }).append(member('a'), member('b'));
    scenario.append({ kind: 'request', node: 'b', incarnation: 3, sequence: 9, settledBelow: 4 });
    scenario.append(forget('a'));
    const state = { ...scenario.state, reducers: { version: 2 } };
    const again = reloaded(state);
    expect(again).toEqual(state);
    expect(pageBytes(again)).toEqual(pageBytes(state));
    expect(sizesOf(again)).toMatchObject({ members: 2, requests: 1 });
  });

  it('of a build without these tables is loaded with empty ones, and has the same pages', () => {
    const scenario = new Scenario({ reducers: 1 })
      .push({ alertname: 'Down' }, { until: '23:00:00' })
      .at('1:00');
    const pages = [...pagesOf(scenario.state)];
    expect(pages.filter(({ path }) => /^(?:members|requests|reducers)/.test(path))).toEqual([]);
    const again = stateFrom(pages);
    expect([...entries(again.members), ...entries(again.requests)]).toEqual([]);
    expect(reducerVersionOf(again)).toBe(1);
    expect(Object.keys(sizesOf(again))).not.toContain('members');
  });
});

function isRemoved(state: State, node: string): boolean {
  return get(state.members, node)?.removed === true;
}

/** Returns the members that are not removed, sorted by name and then by node id. */
function membersOf(state: State) {
  return [...entries(state.members)]
    .filter(([, member]) => !member.removed)
    .map(([node, member]) => ({ node, ...member }))
    .sort((a, b) => compareStrings(a.name, b.name) || compareStrings(a.node, b.node));
}
