/** Definitions that move between the API and the file. */

import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { Command } from '../../../src/commands/command.ts';
import type { DefinitionKind } from '../../../src/commands/config/definitions.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { configOf as appliedIn } from '../../../src/projections/fold/state/match/routing.ts';
import { define } from '../../support/scenario-definitions.ts';
import { Scenario } from '../../support/scenario.ts';

const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:1/'}]";

/** The file, with one more item. */
function file(kind?: DefinitionKind, item = ''): Command {
  const items = { receivers: [`{name: team, ${HOOK}}`, `{name: web, ${HOOK}}`] } as Record<
    string,
    string[]
  >;
  if (kind !== undefined) (items[kind] ??= []).push(`{name: X, ${item}}`);
  const sections = Object.entries(items).map(([key, list]) => `${key}: [${list.join(', ')}]`);
  const route = "route: {receiver: team, group_wait: 0s, routes: [{matchers: ['a=b']}]}";
  const read = readConfig([route, ...sections].join('\n'), { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return { kind: 'config', ...read.command };
}

function put(scenario: Scenario, kind: DefinitionKind, item: string): Scenario {
  const context = { applied: appliedIn(scenario.state).command, classicNames: false };
  const read = readDefinition(kind, 'X', JSON.stringify(parse(`{${item}}`)), context);
  if (!read.ok) throw new Error(read.message);
  return scenario.append(define({ kind, name: 'X', expected: 0, definition: read.definition }));
}

function defined(kind: DefinitionKind, item: string): Scenario {
  return put(new Scenario({ config: null }).append(file()), kind, item);
}

const ROUTES =
  "routes: [{receiver: web, matchers: ['z!=1', 'a!=2'], group_by: [b, a], labels: {l: m}}]";

/** A kind, a definition of the API, the same in other words, and a different one. */
const CASES: readonly (readonly [DefinitionKind, string, string, string])[] = [
  [
    'checks',
    "series: 'a.*', above: 5, for: 60s",
    "for: 1m, above: 5.0, series: 'a.*', keep_firing_for: 0s, no_data: keep",
    "series: 'a.*', above: 6, for: 60s",
  ],
  [
    'checks',
    "series: {p: 'a.<h>', q: 'b.<h>'}, value: 'avg(p,60s)/q', above: 5",
    "series: {q: 'b.<h>', p: 'a.<h>'}, value: '(avg(p, 1m) / q)', above: 5",
    "series: {p: 'a.<h>', q: 'b.<h>'}, value: 'max(p,60s)/q', above: 5",
  ],
  [
    'checks',
    `series: a, above: 5, ${ROUTES}`,
    "series: a, above: 5, routes: [{labels: {l: m}, group_by: [a, b], group_wait: 0s, matchers: ['a != \"2\"', 'z!=1'], receiver: web}]",
    `series: a, above: 5, ${ROUTES.replace('web', 'team')}`,
  ],
  [
    'checks',
    `series: a, above: 5, ${ROUTES}`,
    `${ROUTES}, series: a, above: 5`,
    `series: a, above: 5, ${ROUTES.replace('l: m', 'l: n')}`,
  ],
  [
    'heartbeats',
    "cron: '0 3 * * *', grace: 60m",
    "grace: 1h, cron: '0  3 * * *'",
    `cron: '0 3 * * *', grace: 1h, ${ROUTES}`,
  ],
  [
    'monitors',
    "tcp: {address: '127.0.0.1:1', interval: 60s}",
    "tcp: {interval: 1m, address: '127.0.0.1:1'}",
    "tcp: {address: '127.0.0.1:2', interval: 60s}",
  ],
  ['receivers', HOOK, HOOK.replace('}', ', send_resolved: true}'), HOOK.replace(':1', ':2')],
  [
    'time_intervals',
    "time_intervals: [{weekdays: ['monday']}]",
    "time_intervals: [{weekdays: ['Monday:monday']}]",
    "time_intervals: [{weekdays: ['friday']}]",
  ],
];

describe('a reload that takes a name over', () => {
  it.each(CASES)('records only a different definition: %s %s', (kind, ofApi, same, other) => {
    const replacedBy = (item: string): unknown =>
      defined(kind, ofApi).append(file(kind, item)).state.facts.replaced?.first;
    expect([ofApi, same, other].map(replacedBy)).toEqual([
      undefined,
      undefined,
      [{ kind, name: 'X' }],
    ]);
  });

  it('keeps that record until another file is applied', () => {
    const other = file('receivers', HOOK.replace(':1', ':2'));
    const scenario = defined('receivers', HOOK).append(other).append(other);
    expect(scenario.state.facts.replaced?.count).toBe(1);
    expect(scenario.append(file()).state.facts.replaced).toBeUndefined();
  });
});

const SOURCES = [
  ['checks', "series: 'a.*', above: 5"],
  ['checks', "series: {p: 'a.<h>'}, value: 'max(p, 1m)', above: {warning: 5, critical: 8}"],
  ['heartbeats', 'interval: 30m, grace: 1m'],
] as const;

function send(scenario: Scenario, kind: DefinitionKind, isWell: boolean): Scenario {
  return kind === 'checks'
    ? scenario.reading('a.b', isWell ? 0 : 9)
    : scenario.ping('X', isWell ? 'success' : 'fail');
}

const reasons = (scenario: Scenario): readonly string[] =>
  scenario.notifications.map(({ integration, reason }) => `${integration} ${reason}`);

it.each(SOURCES)('an acknowledged alert moves into the file unnoticed: %s %s', (kind, keys) => {
  const item = `${keys}, ${ROUTES}`;
  const history = (moves: boolean): readonly unknown[] => {
    const scenario = send(defined(kind, item), kind, false).at('1:00');
    const alerts = scenario.firing().map(({ fingerprint }) => fingerprint);
    scenario.append({
      kind: 'ack',
      alerts,
      author: 'ana',
      comment: '',
      durationMs: null,
      before: 1e6,
    });
    scenario
      .at('2:00')
      .append(moves ? file(kind, item) : file())
      .at('20:00');
    const acknowledged = scenario.state.acks.size;
    send(scenario, kind, true).at('40:00');
    return [reasons(scenario), acknowledged, scenario.notified().at(-1)];
  };
  const told = ['web/webhook[0] first notification', 'web/webhook[0] all alerts resolved'];
  expect(history(true)).toEqual(history(false));
  expect(history(true)[0]).toEqual(told);
});

it.each(SOURCES)(
  'a silenced alert moves out of the file without a resolution: %s %s',
  (kind, keys) => {
    const item = `${keys}, ${ROUTES}`;
    const scenario = send(new Scenario({ config: null }).append(file(kind, item)), kind, false).at(
      '1:00',
    );
    scenario
      .silence('s', ['alertname="X"'], { until: '1:00:00' })
      .at('7:00')
      .append(file())
      .at('10:00');
    send(put(scenario, kind, item), kind, false)
      .at('11:00')
      .unsilence('s')
      .at('30:00');
    expect(scenario.notified().filter((line) => line.includes('resolved'))).toEqual([]);
    expect(scenario.firing()).not.toEqual([]);
  },
);
