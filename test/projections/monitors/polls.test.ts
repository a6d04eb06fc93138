import { describe, expect, it } from 'vitest';
import type { Monitor } from '../../../src/commands/config/config.ts';
import type { RuleGroup } from '../../../src/commands/config/rule-groups.ts';
import { monitorStatus } from '../../../src/io/service/queries/sources/monitors.ts';
import { decodeBatch } from '../../../src/log/codec.ts';
import { membersOf, shareOf } from '../../../src/projections/fold/state/config/placement.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { POLL_FAILURES_MAX } from '../../../src/projections/fold/state/tables/polls.ts';
import { ruleMonitors } from '../../support/rule-groups.ts';
import { config } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

function monitor(name: string, others: Partial<Monitor> = {}): Monitor {
  return { name, type: 'tcp', intervalMs: 1_000, timeoutMs: 1_000, settings: '{}', ...others };
}

function groups(count: number): readonly RuleGroup[] {
  return Array.from({ length: count }, (_, i) => ({
    id: i.toString(16).padStart(16, '0'),
    name: `g${i}`,
    file: 'rules.yml',
    intervalMs: 1_000,
    queryOffsetMs: 0,
    limit: 0,
    rules: ruleMonitors('10s', { name: `r${i}` })[0]?.ruleGroups?.[0]?.rules ?? [],
  }));
}

function among(...voters: readonly string[]) {
  return { leader: 'n1', pollers: { voters, learners: ['new'] } };
}

describe('the placement', () => {
  const many = Array.from({ length: 900 }, (_, i) => monitor(`db${i}`, { pollFrom: 'any' }));

  it('gives each voter about the same share, and a learner none', () => {
    const shares = ['n1', 'n2', 'n3', 'new'].map((name) =>
      shareOf(name, many, among('n1', 'n2', 'n3')),
    );
    expect(shares.map(({ length }) => Math.round(length / 100))).toEqual([3, 3, 3, 0]);
    expect(new Set(shares.flat()).size).toBe(shares.flat().length);
    expect(shares.flat()).toHaveLength(900);
  });

  it('moves only the monitors of a lost member, to all others', () => {
    const moves = many.map((each) =>
      [among('n1', 'n2', 'n3'), among('n1', 'n3')].map((at) => membersOf(each, at)).join('>'),
    );
    expect([...new Set(moves)].sort()).toEqual(['n1>n1', 'n2>n1', 'n2>n3', 'n3>n3']);
  });

  it('places each rule group by itself', () => {
    const prom = monitor('prom', { type: 'prometheus', pollFrom: 'any', ruleGroups: groups(20) });
    const placement = among('n1', 'n2');
    expect(membersOf(prom, placement)).toEqual(['n1', 'n2']);
    const shares = ['n1', 'n2'].flatMap((name) => shareOf(name, [prom], placement));
    const ids = shares.flatMap(({ ruleGroups = [] }) => ruleGroups.map(({ id }) => id));
    expect(ids.sort()).toEqual(groups(20).map(({ id }) => id));
  });

  it('uses the leader by default, and every member for all', () => {
    expect(membersOf(monitor('db'), among('n2'))).toEqual(['n1']);
    expect(membersOf(monitor('db'), { ...among('n2'), leader: null })).toEqual([]);
    expect(membersOf(monitor('db', { pollFrom: 'all' }), among('n2'))).toEqual(['n2', 'new']);
  });
});

describe('the status of a monitor', () => {
  const lastAt = ({ log }: Scenario): number => decodeBatch(log.at(-1)!).at;

  function scenarioWith(db: Monitor, reducers = REDUCERS_MAX) {
    const scenario = new Scenario({ config: config({ monitors: [db] }), reducers });
    return {
      scenario,
      status: () => monitorStatus(scenario.state, db, 'n1'),
      report: (node: string, part: string, problem: string | null) =>
        scenario.append({ kind: 'polls', node, results: [{ monitor: 'db', part, problem }] }),
      hears: (...voters: string[]) => scenario.append({ kind: 'pollers', voters, learners: [] }),
      observe: () =>
        scenario.append({
          kind: 'observe',
          source: 'db',
          names: ['db.up'],
          ids: Int32Array.of(-1),
          values: Float64Array.of(1),
        }),
    };
  }

  it('has the time of its last readings, from version 8', () => {
    const now = scenarioWith(monitor('db'));
    const before = scenarioWith(monitor('db'), 7);
    expect(now.status().lastPollAt).toBeNull();
    now.observe();
    expect(now.status().lastPollAt).toBe(lastAt(now.scenario));
    expect(before.observe().state.polls.size).toBe(0);
  });

  it('keeps the start of a failure through another problem and another member', () => {
    const { scenario, observe, report, status } = scenarioWith(monitor('db'));
    const since = lastAt(report('n1', '', 'answered 502'));
    scenario.wait('5m');
    report('n2', '', 'answered 503');
    observe();
    expect(status()).toMatchObject({ problem: 'answered 503', failingSince: since });
    report('n2', '', null);
    expect(status()).toMatchObject({ members: ['n1'], problem: null, failingSince: null });
  });

  it('names the member that fails, until it is lost', () => {
    const { hears, report, status } = scenarioWith(monitor('db', { pollFrom: 'all' }));
    hears('n1', 'n2');
    report('n2', 'n2', 'ECONNREFUSED');
    report('n1', 'n1', null);
    expect(status()).toMatchObject({ members: ['n1', 'n2'], problem: 'from n2: ECONNREFUSED' });
    hears('n1');
    expect(status()).toMatchObject({ members: ['n1'], problem: null });
    report('n2', 'n2', 'ECONNREFUSED');
    expect(status().problem).toBeNull();
  });

  it('has a limit of failures, and ends with its rule groups and its monitor', () => {
    const db = monitor('db', { type: 'prometheus', pollFrom: 'any', ruleGroups: groups(40) });
    const { scenario, hears, report, status } = scenarioWith(db);
    hears('n1');
    for (const { id, name } of groups(40)) report('n1', id, `${name} failed`);
    expect(status().problem).toBe('g0 failed');
    scenario.config(
      config({ monitors: [{ ...db, ruleGroups: groups(40).slice(POLL_FAILURES_MAX) }] }),
    );
    expect(status().problem).toBeNull();
    scenario.config(config({}));
    expect(scenario.state.polls.size).toBe(0);
    expect(scenario.state.facts.pollers).toBeUndefined();
  });
});
