/** How the list of notifications says that alerts have ended without a recovery. */

import { expect, it } from 'vitest';
import { readConfig } from '../../../../../src/io/config/read.ts';
import type { NotificationAnswer } from '../../../../../src/io/service/api/notifications.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { openHarness } from '../harness.ts';

const FILE = `route: {receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1m}
receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1:9/'}]}]`;

it('tells an alert that has expired from an alert that has recovered', async () => {
  const read = readConfig(FILE, { file: 'c.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const harness = await openHarness();
  harness.node.fold([{ kind: 'config', ...read.command }]);
  const pass = (ms: number): void => {
    harness.clock.advance(ms);
    harness.node.fold([{ kind: 'clock' }]);
    harness.node.decide();
    for (const [notification, { status }] of entries(harness.node.view().state.notifications)) {
      if (status !== 'owed') continue;
      const about = { notification, try: 1 };
      const answer = { result: 'delivered', status: 200, detail: '', tookMs: 1 } as const;
      harness.node.fold([{ kind: 'attempt', ...about, node: 'n1' }]);
      harness.node.fold([{ kind: 'outcome', ...about, ...answer }]);
    }
  };
  const endings = async (): Promise<unknown> => {
    const rows = (await harness.get('/tocsin/v1/notifications')).json() as NotificationAnswer[];
    const ends = rows.filter(({ reason }) => reason === 'all alerts resolved');
    return Object.fromEntries(ends.map((row) => [row.groupLabels['alertname'], row.endings]));
  };
  const [down, well] = ['Down', 'Well'].map((alertname) => ({ labels: { alertname } }));
  await harness.post('/api/v2/alerts', [down, well]);
  pass(1_000);
  await harness.post('/api/v2/alerts', [
    { ...well, endsAt: new Date(harness.clock.now()).toISOString() },
  ]);
  pass(6 * 60_000);
  expect(await endings()).toEqual({ Down: { expired: 1 }, Well: undefined });

  // The alert fires again and recovers. That is no evidence for the earlier notification.
  harness.clock.advance(1_000);
  await harness.post('/api/v2/alerts', [down]);
  harness.clock.advance(1_000);
  await harness.post('/api/v2/alerts', [
    { ...down, endsAt: new Date(harness.clock.now()).toISOString() },
  ]);
  expect(await endings()).toMatchObject({ Down: { ended: 1 } });
});
