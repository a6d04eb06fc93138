/** `--sharding-config`: each cluster applies its own part of one configuration file. */

import { describe, expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { matcherText } from '../../../src/commands/matchers.ts';
import { problemText } from '../../../src/io/config/problems.ts';
import { divide, readOwnPart } from '../../../src/io/config/sharding/own-part.ts';
import { BASE, configOf } from './reading.ts';

const NOTIFIER = 'keep_checks: []\n';
const SHARD = `shard: {name: a, of: [a, b]}
route: {receiver: up}
receivers: [{name: up, forward_configs: [{urls: ['http://127.0.0.1:1']}]}]
`;

function read(shared: string, sharding: string, environment?: Record<string, string>) {
  const options = { file: 'tocsin.yml', environment: environment ?? null };
  return readOwnPart(shared, { file: 'sharding.yml', text: sharding }, options);
}

function partOf(shared: string, sharding: string): Config {
  const part = read(shared, sharding);
  if (!part.ok) throw new Error(part.problems.map(problemText).join('\n'));
  // Replay and what-if read the stored text again.
  expect(configOf(part.command.source)).toEqual(part.command.config);
  return part.command.config;
}

function checkNames({ checks, expressionChecks = [] }: Config): string[] {
  return [...checks, ...expressionChecks].map(({ name }) => name);
}

const SOURCES = `${BASE}
heartbeats: [{name: backup, interval: 1d, grace: 1h}]
monitors:
  - {name: shop.eu, http: {url: 'http://127.0.0.1:1'}}
  - {name: db, tcp: {address: '127.0.0.1:1', tls: true}, poll_from: all}
  - {name: here, host: {}}
  - {name: prom, prometheus: {url: 'http://127.0.0.1:1', rule_files: [a.yml]}}
  - name: plain
    graphite: {url: 'http://127.0.0.1:1', targets: ['lb*.a.b.rate', 'alias(sum(a.*), "all.a.b.errors")']}
  - {name: own, graphite: {url: 'http://127.0.0.1:1', series_prefix: a.b.c.d., targets: ['scale(a, 2)']}}
`;

describe('the place of a check', () => {
  it('passes exclude on to the shards', () => {
    const shared = `${BASE}checks: [{name: C, series: 'a.*', exclude: [a.b], above: 1}]`;
    expect(partOf(shared, SHARD).checks).toMatchObject([{ exclude: ['a.b'] }]);
  });

  it.each([
    ['servers.*.cpu', null],
    ["{t: 'rooms.<room>.celsius'}", null],
    ["{a: 'cpu;mode=user', b: 'cpu;host=*'}", null],
    ['web*.a.b.rate', null],
    ['tocsin.delivery_failures', null],
    ['prom.failing_rules', 'monitor prom'],
    ["'*.failing_rules'", 'monitor prom'],
    ['shop.eu.latency_ms', 'monitor shop.eu'],
    ["{up: 'db.cert_days;member=*'}", 'monitor db'],
    ["{used: 'host.<part>.used_percent'}", 'monitor here'],
    ["'{backup,restore}.duration_ms'", 'heartbeat backup'],
    ['lb1.a.b.rate', 'monitor plain'],
    ["'*1.a.b.r*'", 'monitor plain'],
    ['all.a.b.errors', 'monitor plain'],
    ['a.*.c.d.anything', 'monitor own'],
    ['tocsin.delivery_failures;integration=*', 'failed deliveries'],
    ["{a: 'x.y.<h>.errors', b: 'x.y.<h>.requests'}", 'several shards'],
    ["{a: 'servers.*.cpu'}", 'several shards'],
  ])('on %s', (series, why) => {
    const text = `${SOURCES}checks:\n  - name: A\n    series: ${series}\n`;
    const division = divide({ file: 'tocsin.yml', text }, null);
    const whyKept: unknown = why === null ? null : expect.stringContaining(why);
    expect(division).toMatchObject({ checks: [{ whyKept }] });
  });
});

describe('the parts', () => {
  it('have each check once, and all sources on the notifying cluster', () => {
    const shared = `${SOURCES}max_series: 4200100
checks:
  - {name: Cpu, series: 'servers.*.cpu', above: 90}
  - {name: Kept, series: 'servers.*.cpu', above: 95}
  - {name: RulesFailing, series: prom.failing_rules, above: 0, for: 5m}`;
    const keep = 'keep_checks: [Kept]\n';
    const notifier = partOf(shared, keep);
    const shard = partOf(shared, SHARD + keep);
    expect(notifier).toEqual(configOf(shared.replace(/.*name: Cpu.*\n/, '')));
    expect(checkNames(shard)).toEqual(['Cpu']);
    expect(shard).toMatchObject({
      monitors: [],
      receivers: [{ name: 'up' }],
      shard: { name: 'a' },
    });
    expect(shard.heartbeats).toBeUndefined();
    expect(read(shared, SHARD)).toMatchObject({ command: { limits: { maxSeries: 4_200_100 } } });
  });

  it('keep the text of every value', () => {
    const checks = `checks:
  - &first
    name: 4200100
    series: a.b
    above: 1e3
    recover: -.5
    labels: {a: 4200100, b: 1.10, c: no, d: 007, e: 0x1F, f: 12345678901234567890, g: 'null', on: 2024-01-01, '<<': '-'}
    annotations:
      text: |
        "two"  'lines' # {{ $value }}
        \\ é\u00a0
  - {<<: *first, name: Second}
`;
    const whole = configOf(BASE + checks);
    expect(partOf(BASE + checks, SHARD).checks).toEqual(whole.checks);
    expect(partOf(BASE + checks, 'keep_checks: [4200100, Second]')).toEqual(whole);
  });

  it('route the alerts of a sharded check by labels that no other check has', () => {
    const routes = 'routes: [{matchers: [x=y], labels: {a: b}}]';
    const { route } = partOf(
      `${BASE}checks:
  - {name: Load, series: a.b, above: {warning: 1, c.d: 2}, labels: {id: 4200100, text: "\\"\\\\,\\t\\n"}, ${routes}}
  - {name: Twin, series: a.c, above: 1, ${routes}}
  - {name: Twin, series: a.d, above: 1, severity: page}
  - {name: Twin, series: {v: a.e}, above: 1}`,
      NOTIFIER,
    );
    expect(route.routes.map(({ matchers }) => matchers.map(matcherText).join(' '))).toEqual([
      String.raw`alertname="Load" id="4200100" severity=~"c\\.d|warning" text="\"\\,\t\n" x="y"`,
      'alertname="Twin" series!="" severity="" x="y"',
    ]);
    expect(route.routes.filter(({ isOfDefinition }) => isOfDefinition)).toEqual([]);
  });

  it('give a shard no secret of the notifying cluster, and require none of it', () => {
    const shared = `route: {receiver: a}
receivers: [{name: a, pagerduty_configs: [{routing_key: '\${KEY}'}, {routing_key: s3cret}]}]`;
    expect(read(shared, NOTIFIER, {}).ok).toBe(false);
    const shard = read(shared, SHARD, {});
    expect(shard.ok).toBe(true);
    expect(JSON.stringify(shard)).not.toContain('s3cret');
  });

  const graphite = "{name: g, graphite: {url: 'http://127.0.0.1:1', targets: [a, 'scale(a, 2)']}}";
  const twoChecks =
    'checks:\n  - {name: A, series: {a: a, b: b}, when: a > b}\n  - {name: B, series: b}';
  it.each([
    [twoChecks, NOTIFIER, 'tocsin.yml:7:5: checks[1]: has no condition'],
    [twoChecks, SHARD, 'tocsin.yml:7:5: checks[1]: has no condition'],
    ['a: [', SHARD, 'tocsin.yml:5:'],
    ['shard: {name: a, of: [a]}', NOTIFIER, 'tocsin.yml:5:8: shard: cannot be in the file'],
    ['hosted_graphite: {metric_prefix: a}', SHARD, 'metric_prefix: cannot be used with shards'],
    [`monitors: [${graphite}]`, NOTIFIER, 'targets[1]: the names of its series are unknown'],
    ['', 'keep_checks: [A]', 'sharding.yml:1:15: keep_checks[0]: tocsin.yml has no check A'],
    ['', '', 'sharding.yml:1:1: the file is empty'],
    ['', 'route: {receiver: up}', 'sharding.yml:1:8: route: only a shard has this key'],
    ['', `${SHARD}checks: []`, 'sharding.yml:4:1: checks: unknown key'],
    ['', SHARD.replace('name: a', 'name: c'), 'sharding.yml:1:15: shard.name: c is not in "of"'],
  ])('are refused for %j with %j', (shared, sharding, problem) => {
    const part = read(BASE + shared, sharding);
    expect(part.ok ? [] : part.problems.map(problemText)).toEqual([
      expect.stringContaining(problem),
    ]);
  });
});
