/** An edit of a Prometheus rule is no recovery. */

import { describe, expect, it } from 'vitest';
import type { Monitor } from '../../../src/commands/config/config.ts';
import type { ReplicaStatus } from '../../../src/commands/input/evaluation.ts';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import { isOver } from '../../../src/projections/fold/alerting/life-cycle/successors.ts';
import { ruleIndexOf } from '../../../src/projections/fold/sources/prometheus/definitions.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { evaluationCommands } from '../../../src/projections/views/prometheus/changes.ts';
import { checkState } from '../../support/invariants/state.ts';
import { span } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { acknowledge, fileOf, firing, keyOf, resolutions } from '../life-cycle/scenario.ts';

type Pairs = Readonly<Record<string, string>>;

const RULE = {
  monitor: 'prom',
  url: 'a',
  group: 'hosts',
  name: 'Down',
  expr: 'up == 0',
  for: '20s',
  keep: '0s',
  labels: { severity: 'page' } as Pairs,
  external: {} as Pairs,
};
type Sketch = Partial<typeof RULE>;
const listOf = (pairs: Pairs) => labelsFrom(Object.entries(pairs));

/** Monitor and group are those of the first rule. Ids are made as for a rule file. */
function monitorOf(sketches: readonly Sketch[]): Monitor {
  const { external, group, monitor, url } = { ...RULE, ...sketches[0] };
  const seen: string[] = [];
  const rules = sketches.map((sketch) => {
    const { expr, keep, name, ...rule } = { ...RULE, ...sketch };
    const labels = listOf(rule.labels);
    const key = fingerprint([monitor, group, name, ...labels]);
    const id = fingerprint([key, String(seen.filter((each) => each === key).length)]);
    seen.push(key);
    return {
      id,
      name,
      expr,
      labels,
      annotations: [],
      forMs: span(rule.for),
      keepFiringMs: span(keep),
    };
  });
  const times = { intervalMs: 10_000, queryOffsetMs: 0, limit: 0 };
  const ruleGroups = [
    { id: fingerprint([monitor, group]), name: group, file: 'r.yml', ...times, rules },
  ];
  const settings = JSON.stringify({ url: [url], external_labels: listOf(external) });
  return {
    name: monitor,
    type: 'prometheus',
    intervalMs: 10_000,
    timeoutMs: 1_000,
    settings,
    ruleGroups,
  };
}

class RuleScenario extends Scenario {
  constructor(...rules: readonly Sketch[]) {
    super({ config: { ...fileOf(''), monitors: [monitorOf(rules)] } });
  }

  edits(...rules: readonly Sketch[]): this {
    checkState(this.wait('1s').config({ ...fileOf(''), monitors: [monitorOf(rules)] }).state);
    return this;
  }

  /** One evaluation after ten seconds; `results` has the samples of each query, or an error. */
  evaluates(
    results: (expr: string) => readonly Pairs[] | string,
    replicas?: readonly ReplicaStatus[],
  ): this {
    const placed = [...ruleIndexOf(this.wait('10s').state).rules.values()];
    const rules = placed.map(({ externalLabels, rule }) => {
      const result = results(rule.expr);
      const own = [...externalLabels, ...rule.labels, 'alertname', rule.name];
      const alerts = (typeof result === 'string' ? [] : result).map((sample) => {
        const labels = labelsFrom([
          ...Object.entries(sample),
          ...own.flatMap((name, i) => (i % 2 === 0 ? [[name, own[i + 1] ?? ''] as const] : [])),
        ]);
        return [fingerprint(labels), { labels, annotations: [], value: '1' }] as const;
      });
      const error = typeof result === 'string' ? result : null;
      return {
        rule: rule.id,
        error,
        tookMs: 0,
        generatorUrl: null,
        alerts: new Map(alerts),
        ...(replicas && { replicas }),
      };
    });
    const outcome = { group: placed[0]?.group.id ?? '', at: this.now, isAnswered: true, rules };
    checkState(this.append(...runToCompletion(evaluationCommands(this.state, outcome))).state);
    return this;
  }

  has(samples: readonly Pairs[], times = 1): this {
    for (let i = 0; i < times; i++) this.evaluates(() => samples);
    return this;
  }

  causes(): readonly string[] {
    return this.timeline('resolved').map((line) => line.split(': ').at(-1) ?? '');
  }
}

const A = { host: 'a' };
const B = { host: 'b' };

describe.each<[string, Sketch, readonly Pairs[]]>([
  ['another label', { labels: { severity: 'ticket' } }, [A]],
  ['a further label', { labels: { severity: 'page', team: 'db' } }, [A]],
  ['no label', { labels: {} }, [A]],
  ['another name', { name: 'Dead' }, [A]],
  ['another group', { group: 'nodes' }, [A]],
  ['another monitor', { monitor: 'thanos' }, [A]],
  ['external labels', { external: { env: 'prod' } }, [A]],
  ['a URL that adds a label', { url: 'b' }, [{ ...A, cluster: 'eu' }]],
  [
    'a query with more labels',
    { expr: 'other' },
    [
      { ...A, disk: '1' },
      { ...A, disk: '2' },
    ],
  ],
  ['a query without labels', { expr: 'count(up == 0)' }, [{}]],
  [
    'all but its query',
    { monitor: 'm', group: 'g', name: 'N', labels: { a: 'b' }, external: { c: 'd' } },
    [A],
  ],
])('a rule with %s', (_, edit, samples) => {
  it('goes on firing with its start, and each alert is resolved once at the recovery', () => {
    const scenario = new RuleScenario({}).has([A], 4);
    const [{ startsAt } = { startsAt: 0 }] = scenario.firing();
    scenario.edits({ ...edit, for: '1h' }).evaluates(() => 'timeout');
    expect(scenario.firing()).toHaveLength(1);
    scenario.has(samples);
    expect(scenario.firing().map((each) => each.startsAt)).toEqual(samples.map(() => startsAt));
    expect(resolutions(scenario.has(samples, 3))).toEqual([]);
    const resolved = resolutions(scenario.has([], 4));
    expect(
      resolved.filter((each) => each === 'team {alertname="Down", host="a", severity="page"}'),
    ).toHaveLength(1);
    expect(new Set(resolved).size).toBe(resolved.length);
    expect(scenario.causes().at(-1)).toBe('recovered');
    expect([...entries(scenario.state.alerts)].every(([, alert]) => isOver(alert))).toBe(true);
  });

  it('keeps the time of a pending alert', () => {
    const scenario = new RuleScenario({ for: '40s' }).has([A], 3).edits({ ...edit, for: '40s' });
    expect(scenario.has(samples).firing()).toEqual([]);
    expect(scenario.has(samples).firing()).toHaveLength(samples.length);
    expect(scenario.state.labelSets.size).toBe(samples.length);
  });
});

it('passes each alert to its own successor only, with its acknowledgement', () => {
  const scenario = new RuleScenario({}).has([A, B, { host: 'c' }], 4);
  acknowledge(scenario, { alertname: 'Down', ...A, severity: 'page' });
  scenario.edits({ name: 'Dead' }).has([A, B, { host: 'd' }]);
  expect(firing(scenario).map((each) => /host="(.)"/.exec(each)?.[1])).toEqual(['a', 'b']);
  expect(scenario.causes().toSorted()).toEqual(['check changed', 'replaced', 'replaced']);
  const isAcknowledged = (sample: Pairs) =>
    get(scenario.state.acks, keyOf({ alertname: 'Dead', ...sample, severity: 'page' })) !==
    undefined;
  expect([A, B].map(isAcknowledged)).toEqual([true, false]);
});

it('survives two edits before a result, and an edit that is taken back', () => {
  const scenario = new RuleScenario({}).has([A], 4);
  scenario
    .edits({ labels: { severity: 'ticket' } })
    .edits({ labels: { severity: 'ticket' }, name: 'Dead' })
    .has([A], 2);
  scenario.edits({}).has([A], 2).edits({ name: 'Dead' }).edits({}).has([A], 2);
  expect(firing(scenario)).toEqual(['{alertname="Down", host="a", severity="page"}']);
  expect(scenario.causes()).toEqual(['replaced', 'replaced']);
  expect(resolutions(scenario)).toEqual([]);
});

it('changes nothing when rules that differ only in their queries change places, or the first is removed', () => {
  const results = (expr: string) => [{ host: expr }, { host: 'both' }];
  const scenario = new RuleScenario({ expr: 'x' }, { expr: 'y' })
    .evaluates(results)
    .evaluates(results)
    .evaluates(results);
  scenario.edits({ expr: 'y' }, { expr: 'x' }).evaluates(results);
  expect(scenario.causes()).toEqual([]);
  scenario.edits({ expr: 'x' }).evaluates(results);
  expect(scenario.causes()).toEqual(['check changed']);
  expect(firing(scenario).map((each) => /host="(\w+)"/.exec(each)?.[1])).toEqual(['both', 'x']);
});

it('finds the successor that comes while keep_firing_for or a failing replica holds the alert', () => {
  const edit = { name: 'Dead', keep: '1m' };
  const kept = new RuleScenario({}).has([A], 4).edits(edit).has([], 2).has([A]);
  const replicas = [
    { id: 'aa', failures: 0 },
    { id: 'bb', failures: 1 },
  ];
  const held = new RuleScenario({})
    .has([A], 4)
    .edits({ name: 'Dead' })
    .evaluates(() => [], replicas)
    .has([A]);
  for (const scenario of [kept, held]) {
    expect(scenario.causes()).toEqual(['replaced']);
    expect([...entries(scenario.state.alertingRules)].map(([, row]) => row.edit)).toEqual([
      undefined,
    ]);
  }
});

it('links many alerts to many successors without their product', () => {
  const samples = (label: string) => Array.from({ length: 40 }, (_, i) => ({ [label]: String(i) }));
  const scenario = new RuleScenario({ for: '0s' })
    .has(samples('host'))
    .edits({ expr: 'other' })
    .has(samples('pod'));
  expect(scenario.firing()).toHaveLength(40);
  expect(
    [...entries(scenario.state.alerts)].flatMap(([, { replacedBy = [] }]) => replacedBy),
  ).toHaveLength(40);
});

describe('a rule goes on as the rule that is most like it', () => {
  const warning = { severity: 'warning' };
  const critical = { severity: 'critical' };
  const rule = (name: string, expr: string, labels: Pairs = warning) => ({ name, expr, labels });
  const results = (expr: string) => (expr.includes('99') ? [] : [expr.startsWith('b') ? B : A]);
  const cpu = rule('Cpu', 'c>80');
  const cases: Readonly<Record<string, readonly [readonly Sketch[], readonly Sketch[]]>> = {
    'shared labels': [
      [cpu],
      [rule('Cpu', 'c>99', critical), rule('Cpu', 'c>81', { ...warning, team: 'a' })],
    ],
    'the nearest threshold': [[cpu], [rule('Cpu', 'c>99'), rule('Cpu', 'c>79')]],
    'a similar query': [[cpu], [rule('Cpu', 'x99>80'), rule('Cpu', 'c>=80')]],
    'a split': [[cpu], [rule('CpuWarn', 'c>80'), rule('Cpu', 'c>99', critical)]],
    'a split with equal labels': [[cpu], [rule('CpuWarn', 'c>80'), rule('Cpu', 'c>99')]],
    'white space and comments': [[cpu], [rule('Load', 'c > 80 # busy\n')]],
    'white space in a string': [
      [rule('A', 'c{a="9 9"}')],
      [rule('B', 'c{a="99"}'), rule('C', 'c{ a="9 9" }')],
    ],
    'exchanged names': [
      [rule('A', 'a'), rule('B', 'b')],
      [rule('B', 'a'), rule('A', 'b')],
    ],
    'exchanged names with equal results': [
      [rule('A', 'a'), rule('B', 'c')],
      [rule('B', 'a'), rule('A', 'c')],
    ],
    'shifted thresholds': [
      [cpu, rule('Hot', 'c>90')],
      [rule('Cpu', 'c>90'), rule('Hot', 'c>95')],
    ],
    'a shared query': [
      [cpu, rule('Hot', 'c>80')],
      [rule('Cpu', 'c>80 or d'), rule('Warm', 'c>80')],
    ],
  };
  it.for(Object.entries(cases))('%s', ([, [before, after]]) => {
    for (const edited of [after, after.toReversed()]) {
      const scenario = new RuleScenario(...before);
      for (let i = 0; i < 4; i++) scenario.evaluates(results);
      scenario.edits(...edited).evaluates(results);
      expect(scenario.firing()).toHaveLength(before.length);
      expect(scenario.causes().filter((cause) => cause !== 'replaced')).toEqual([]);
      expect(resolutions(scenario.evaluates(results).evaluates(results))).toEqual([]);
      scenario.has([], 4);
      expect([...entries(scenario.state.alerts)].every(([, alert]) => isOver(alert))).toBe(true);
    }
  });
});

it.for([
  ['expired', 1],
  ['recovered', 5],
] as const)(
  'an alert ends as %s if a replica loses it after %i failures of the other',
  ([cause, lostAt]) => {
    const scenario = new RuleScenario({}).has([A], 4);
    for (let failures = 1; failures <= 5; failures++) {
      scenario.evaluates(
        () => (failures < lostAt ? [A] : []),
        [
          { id: 'aa', failures: 0 },
          { id: 'bb', failures },
        ],
      );
    }
    expect(scenario.causes()).toEqual([cause]);
  },
);

it('finds the successor of a rule that reads ALERTS and is edited during a restart', () => {
  const scenario = new RuleScenario({ expr: 'ALERTS' }).has([A], 4);
  scenario.dies().wait('5s').leads('node-1').edits({ expr: 'ALERTS', name: 'Dead' });
  expect(scenario.has([]).has([A], 14).causes()).toEqual(['replaced']);
});
