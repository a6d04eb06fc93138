/** A receiver that updates its messages, such as Slack, while leaders come and go. */

import { expect, test } from 'vitest';
import { readConfig } from '../../../src/io/config/read.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { alert, threeMembers } from './cluster-by-hand.ts';

const SOURCE = `
route: {receiver: team, group_by: [alertname], group_wait: 1s, group_interval: 2s}
global: {resolve_timeout: 20s}
receivers:
- name: team
  slack_configs: [{app_token: t, update_message: true, send_resolved: true}]
  webhook_configs: [{url: 'http://hook.example.com'}]
`;

test('the next leader updates the message that the last one has posted', async () => {
  const read = readConfig(SOURCE, { file: 'c' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const { cluster, hosts } = await threeMembers({
    seed: 1,
    config: read.command.config,
    founder: NEWEST_BUILD,
    receivers: { answer: { status: 200 } },
  });
  const { notifications } = cluster.receivers;
  const messages = (): readonly string[] =>
    notifications
      .filter(({ integration }) => integration === 'team/slack[0]')
      .map((each) => each.message);
  const [leader] = hosts;

  await cluster.time.until(leader.process?.node.propose([alert('HighCpu')]) ?? Promise.reject());
  await cluster.time.run(5_000);
  expect(messages()).toHaveLength(1);
  cluster.kill(leader);
  // Nobody pushes the alert again, so that it ends by itself.
  await cluster.time.run(60_000);

  expect(notifications.map(({ integration }) => integration).sort()).toEqual([
    'team/slack[0]',
    'team/slack[0]',
    'team/webhook[0]',
    'team/webhook[0]',
  ]);
  expect(new Set(messages()).size).toBe(1);
});
