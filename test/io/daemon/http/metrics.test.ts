/** `/metrics`: the names on which dashboards depend, and what changes the values. */

import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import type { Outcome } from '../../../../src/commands/notifications/delivery.ts';
import type { Notification } from '../../../../src/projections/fold/state/state.ts';
import { collectGarbage } from '../../../support/garbage.ts';
import { receiver } from '../../../support/scenario-config.ts';
import { hasTool } from '../../../support/tools.ts';
import { NOON, openHarness, type ApiHarness } from './harness.ts';

async function scrape(harness: ApiHarness): Promise<string> {
  const answer = await harness.get('/metrics');
  expect(answer.status).toBe(200);
  expect(answer.headers.get('content-type')).toContain('version=0.0.4');
  return answer.text;
}

const hasPromtool = hasTool('promtool');

describe('GET /metrics', () => {
  it('every contract name and every label set exists from the first scrape', async () => {
    const harness = await openHarness();
    const text = await scrape(harness);
    for (const line of [
      'tocsin_observations_applied_total 0',
      'tocsin_observations_dropped_total{reason="queue-full"} 0',
      'tocsin_raft_role{role="leader"} 1',
      'tocsin_raft_role{role="follower"} 0',
      'tocsin_raft_term 1',
      'tocsin_raft_commit_index 1',
      'tocsin_raft_applied_index 1',
      'tocsin_notifications_total{integration="webhook",outcome="delivered"} 0',
      'tocsin_notifications_total{integration="webhook",outcome="retry"} 0',
      'tocsin_notifications_total{integration="webhook",outcome="rejected"} 0',
      'tocsin_notifications_total{integration="webhook",outcome="unknown"} 0',
      'tocsin_notification_alerts_omitted_total{limit="body-bytes"} 0',
      'tocsin_notifications_unreadable_total{integration="webhook"} 0',
      'tocsin_leadership_transfers_total{reason="receivers"} 0',
      'tocsin_leadership_transfers_total{reason="descriptors"} 0',
      'tocsin_leadership_transfers_total{reason="disk"} 0',
      'tocsin_leadership_transfers_total{reason="event loop"} 0',
      'tocsin_append_seconds_count 0',
      'tocsin_snapshot_seconds_count 0',
      'tocsin_alerts{state="firing"} 0',
      'tocsin_silences{state="active"} 0',
      'tocsin_config_last_reload_successful 0',
    ]) {
      expect(text).toContain(`\n${line}\n`);
    }
  });

  it('a member shows its figures of fitness, as far as it has them', async () => {
    const harness = await openHarness();
    expect(await scrape(harness)).not.toContain('tocsin_member_sync_seconds{');
    const unreachable = ['team/webhook[0]', 'team/webhook[1]'];
    harness.node.fitness = {
      syncMs: 250,
      lagMs: 12,
      descriptorsFree: 9,
      unreachable,
      heapPercent: 61,
      ageMs: 0,
    };
    const text = await scrape(harness);
    for (const line of [
      'tocsin_member_sync_seconds{member="n1"} 0.25',
      'tocsin_member_event_loop_lag_seconds{member="n1"} 0.012',
      'tocsin_member_free_descriptors{member="n1"} 9',
      'tocsin_member_unreachable_integrations{member="n1"} 2',
    ]) {
      expect(text).toContain(`\n${line}\n`);
    }
    const syncMs = null;
    const descriptorsFree = null;
    harness.node.fitness = { ...harness.node.fitness, syncMs, descriptorsFree };
    expect(await scrape(harness)).not.toMatch(/tocsin_member_(sync_seconds|free_descriptors)\{/);
  });

  it('the metrics of Alertmanager that rules and dashboards use exist under the same names', async () => {
    const harness = await openHarness({}, { receivers: [receiver('team', true, false)] });
    await harness.post('/api/v2/alerts', [
      { labels: { alertname: 'Fires' } },
      { labels: { alertname: 'Over' }, endsAt: new Date(NOON - 1).toISOString() },
      {},
    ]);
    const text = await scrape(harness);
    for (const line of [
      'alertmanager_alerts_received_total{status="firing",version="v2"} 1',
      'alertmanager_alerts_received_total{status="resolved",version="v2"} 1',
      'alertmanager_alerts_invalid_total{version="v2"} 1',
      'alertmanager_alerts{state="active"} 1',
      'alertmanager_cluster_failed_peers 0',
      'alertmanager_cluster_members 1',
      'alertmanager_config_hash 1',
      'alertmanager_config_last_reload_successful 0',
      'alertmanager_dispatcher_aggregation_groups 1',
      'alertmanager_integrations 2',
      'alertmanager_notifications_total{integration="webhook"} 0',
      'alertmanager_notifications_failed_total{integration="webhook",reason="serverError"} 0',
      'alertmanager_silences{state="active"} 0',
      `process_start_time_seconds ${Math.round(performance.timeOrigin) / 1_000}`,
    ]) {
      expect(text).toContain(`\n${line}\n`);
    }
  });

  it.each([
    ['retry 503, retry 503, delivered 200', 2, []],
    ['retry 503, rejected 400', 2, ['clientError']],
    ['rejected 401', 1, ['authError']],
    ['retry 503, retry 429', 2, ['rateLimited']],
    ['retry 502', 1, ['serverError']],
    ['retry 0', 1, ['other']],
    ['unknown 0', 1, ['contextDeadlineExceeded']],
  ])('Alertmanager counts one notification after %s and the next tick', async (...row) => {
    const [history, failedAttempts, reasons] = row;
    const harness = await openHarness({}, { receivers: [receiver('team')] });
    const { clock, metrics, node } = harness;
    let notification = '';
    node.onApplied(({ at, index }, applied) => {
      const transitions = applied.transitions.map(({ transition }) => transition);
      notification ||= transitions.find((each) => each.kind === 'notification')?.id ?? '';
      metrics.applied({ index, batch: { at, commands: [] }, transitions });
    });
    await harness.post('/api/v2/alerts', [
      { labels: { alertname: 'A' }, endsAt: '2099-01-01T00:00:00Z' },
    ]);
    clock.advance(30_000);
    node.decide();
    const attempts = history.split(', ').map((each) => each.split(' '));
    for (const [i, [result, status]] of attempts.entries()) {
      const attempt = { notification, try: i + 1 };
      const ended = { result: result as Outcome['result'], status: Number(status), tookMs: 5 };
      node.fold([
        { kind: 'attempt', ...attempt, node: 'n1' },
        { kind: 'outcome', ...attempt, ...ended, detail: 'error 500' },
      ]);
    }
    clock.advance(300_000);
    node.decide();

    const lines = (await scrape(harness)).match(/^alertmanager_notif\w+_total\{.*\} [1-9]\d*$/gm);
    expect(lines).toEqual([
      'alertmanager_notifications_total{integration="webhook"} 1',
      ...reasons.map(
        (reason) =>
          `alertmanager_notifications_failed_total{integration="webhook",reason="${reason}"} 1`,
      ),
      `alertmanager_notification_requests_total{integration="webhook"} ${attempts.length}`,
      `alertmanager_notification_requests_failed_total{integration="webhook"} ${failedAttempts}`,
    ]);
  });

  it('a silenced alert is suppressed from the tick of its group', async () => {
    const harness = await openHarness({}, { receivers: [receiver('team')] });
    const alerts = ['A', 'B', 'C'].map((alertname) => ({ labels: { alertname } }));
    await harness.post('/api/v2/alerts', alerts);
    await harness.post('/api/v2/silences', {
      matchers: [{ name: 'alertname', value: 'A', isRegex: false }],
      startsAt: new Date(NOON).toISOString(),
      endsAt: new Date(NOON + 3_600_000).toISOString(),
      createdBy: 'ann',
      comment: 'known',
    });
    harness.clock.advance(30_000);
    harness.node.decide();
    expect(await scrape(harness)).toContain(
      'alertmanager_alerts{state="active"} 2\nalertmanager_alerts{state="suppressed"} 1\n',
    );
  });

  it('karma finds a version of Alertmanager that it can talk to', async () => {
    const harness = await openHarness();
    const [, major, minor] =
      /^alertmanager_build_info\{.*version="(\d+)\.(\d+)\.\d+".*\} 1$/m.exec(
        await scrape(harness),
      ) ?? [];
    expect([Number(major), Number(minor)]).toEqual([0, 28]);
  });

  it.skipIf(!hasPromtool)('promtool reports no problem', async () => {
    const harness = await openHarness();
    const { status, stderr } = spawnSync('promtool', ['check', 'metrics'], {
      input: await scrape(harness),
    });
    expect(stderr.toString()).toBe('');
    expect(status).toBe(0);
  });

  it('rows of the state are counted by status', async () => {
    const harness = await openHarness({}, { receivers: [receiver('team')] });
    await harness.post('/api/v2/alerts', [
      { labels: { alertname: 'Fires' } },
      { labels: { alertname: 'Over' }, endsAt: new Date(NOON - 1).toISOString() },
      {},
    ]);
    harness.clock.advance(30_000);
    harness.node.decide();
    const text = await scrape(harness);
    for (const line of [
      'tocsin_alerts{state="firing"} 1',
      'tocsin_alerts{state="resolved"} 1',
      'tocsin_notifications{status="owed"} 1',
      'tocsin_alerts_received_total 2',
      'tocsin_alerts_invalid_total 1',
    ]) {
      expect(text).toContain(`\n${line}\n`);
    }
  });

  it('readings, attempts, appends, snapshots and reloads change their metrics', async () => {
    const harness = await openHarness();
    const { metrics } = harness;
    const ids = Int32Array.of(-1, -1, -1);
    const values = Float64Array.of(1, 2, 3);
    const notification = '7.0';
    const outcome = {
      kind: 'outcome',
      notification,
      try: 1,
      status: 503,
      detail: '',
      tookMs: 5,
    } as const;
    const failed = { ...outcome, result: 'retry' } as const;
    const row = { integration: 'team/a/webhook[0]', status: 'owed' } as Notification;
    metrics.applied({
      index: 8,
      batch: {
        at: NOON,
        commands: [
          { kind: 'observe', source: 'carbon', names: ['a'], ids, values },
          failed,
          { ...outcome, notification: '6.0', result: 'delivered' },
        ],
      },
      // The fold used the first outcome and ignored the second.
      transitions: [{ kind: 'notification', id: notification, row, detail: '', outcome: failed }],
    });
    metrics.appended(0.003);
    metrics.watchDrops(() => ({ 'queue-full': 4, 'bad-line': 1 }));
    metrics.readingsDropped('queue-full', 2);
    metrics.configReloaded(true, NOON);
    metrics.configReloaded(false, NOON + 1);
    const text = await scrape(harness);
    for (const line of [
      'alertmanager_notification_requests_failed_total{integration="webhook"} 1',
      'tocsin_observations_applied_total 3',
      'tocsin_notifications_total{integration="webhook",outcome="retry"} 1',
      'tocsin_notifications_total{integration="webhook",outcome="delivered"} 0',
      'tocsin_append_seconds_bucket{le="0.005"} 1',
      'tocsin_append_seconds_bucket{le="0.002"} 0',
      'tocsin_observations_dropped_total{reason="queue-full"} 6',
      'tocsin_observations_dropped_total{reason="bad-line"} 1',
      'tocsin_config_last_reload_successful 0',
      `tocsin_config_last_reload_success_timestamp_seconds ${NOON / 1000}`,
    ]) {
      expect(text).toContain(`\n${line}\n`);
    }
  });
});

it('the state of the last scrape does not stay in memory', async () => {
  const harness = await openHarness();
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'A' } }]);
  await harness.get('/metrics');
  const scraped = new WeakRef(harness.node.view().state);
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'B' } }]);
  harness.clock.advance(10_000);
  // A compiler thread may hold it for a moment.
  await expect.poll(() => collectGarbage().then(() => scraped.deref() === undefined)).toBe(true);
});
