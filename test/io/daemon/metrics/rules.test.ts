/**
 * The published rules for Prometheus: each fires in its situation, and uses metrics that a node
 * has.
 */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { createMetrics, type Metrics } from '../../../../src/io/daemon/metrics/metrics.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { InstantNode } from '../../../support/instant-node.ts';
import { config, route } from '../../../support/scenario-config.ts';
import { hasTool } from '../../../support/tools.ts';
import { StandingClock } from '../../connectors/monitors/world.ts';
import { configCommand, pushed, START } from '../node/world.ts';

const folder = path.resolve(import.meta.dirname, '../../../../examples/prometheus');
const rules = readFileSync(path.join(folder, 'tocsin-rules.yml'), 'utf8');
const stories = readFileSync(path.join(folder, 'tocsin-rules-test.yml'), 'utf8');

const hasPromtool = hasTool('promtool');

function metricsOf(node: InstantNode, integrations: readonly string[]): Metrics {
  const metrics = createMetrics({
    version: '0.1.0',
    revision: '',
    integrations,
    dropReasons: ['queue-full'],
    limits: ['items'],
    connectionReasons: { refused: ['certificate'], closed: ['room'] },
  });
  metrics.watch(node);
  metrics.watchMonitors(() => []);
  return metrics;
}

test('a node that decides nothing, lacks an integration and refuses all input shows all three', async () => {
  // given
  const clock = new HandClock(START);
  const node = new InstantNode(clock);
  const metrics = metricsOf(node, ['email']);
  const figures = async (): Promise<readonly string[]> =>
    (await metrics.text()).match(/^tocsin_(?:group_tick|integrations|refusing)_\w+ .*/gm) ?? [];
  expect((await figures()).map((line) => line.split(' ')[1])).toEqual(['0', '0', '0']);
  // when
  await node.propose([configCommand(config({ route: route({ wait: '30s' }) }))]);
  await node.propose([pushed(START, { alertname: 'Down' })]);
  clock.advance(100_000);
  node.shed = () => 'this node is low on memory and rejects all input';
  // then
  expect(await figures()).toEqual([
    'tocsin_group_tick_overdue_seconds 70',
    'tocsin_integrations_unsupported 1',
    'tocsin_refusing_all_input 1',
  ]);
});

test('the rules name only metrics that /metrics has', async () => {
  const metrics = metricsOf(new InstantNode(new StandingClock()), ['webhook']);
  const shown = new Set(
    [...(await metrics.text()).matchAll(/^# TYPE (\w+)/gm)].map(([, name]) => name),
  );
  const named = [...rules.matchAll(/\btocsin_\w+/g)].map(([name]) => name);
  expect(named.length).toBeGreaterThan(9);
  expect(named.filter((name) => !shown.has(name))).toEqual([]);
});

test('each alert has a state in which it fires', () => {
  const alerts = [...rules.matchAll(/- alert: (\w+)/g)].map(([, name = '']) => name);
  expect(alerts.filter((name) => !stories.includes(`alertname="${name}"`))).toEqual([]);
});

test.skipIf(!hasPromtool).each([
  ['check', 'rules', 'tocsin-rules.yml'],
  ['test', 'rules', 'tocsin-rules-test.yml'],
])('promtool %s %s %s', (...args) => {
  const run = spawnSync('promtool', args, { cwd: folder, encoding: 'utf8' });
  expect(run.status, `${run.stdout}${run.stderr}`).toBe(0);
});
