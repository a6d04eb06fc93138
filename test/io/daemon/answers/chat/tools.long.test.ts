/** What the tools of a real node say about the answers from a chat, and about the connection over which they arrive. */

import { expect, it } from 'vitest';
import { configFile, scratch, start, tocsin, until } from '../../../../system/blackbox/program.ts';
import { started } from './adapter.ts';
import { SlackMock } from './slack-mock.ts';
import { TelegramMock } from './telegram-mock.ts';

it('shows a connection that is down, and names the channel of an answer', async () => {
  const slack = await started(new SlackMock());
  const folder = await scratch();
  const config = await configFile(
    folder,
    `route: {receiver: team, group_wait: 0s}
receivers: [{name: team, slack_configs: [{${slack.keys()}}]}]`,
  );
  slack.intercept = ({ method }) =>
    method === 'apps.connections.open' ? { body: { ok: false, error: 'invalid_auth' } } : undefined;
  const node = await start({ config, dataDir: `${folder}/n1`, name: 'n1' });
  const ask = (...words: readonly string[]) => tocsin(...words, '--url', node.url(''));
  const metricIs = (count: number): Promise<void> =>
    until(async () => {
      const metrics = await (await fetch(node.url('/metrics'))).text();
      return metrics.includes(`\ntocsin_answer_connections_down ${count}\n`);
    });

  // While Slack refuses the socket's token, every tool says that answers cannot arrive.
  await metricIs(1);
  expect((await ask('status')).stdout).toContain('answers to team/slack[0] cannot arrive');
  expect(await ask('check', 'receiver', 'team')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('answers cannot arrive'),
  });

  slack.intercept = () => undefined;
  await metricIs(0);
  expect((await ask('status')).stdout).not.toContain('cannot arrive');
  expect(await ask('check', 'receiver', 'team')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('answers can arrive'),
  });

  await node.post('/api/v2/alerts', [{ labels: { alertname: 'Down' } }]);
  const message = await slack.until(() =>
    slack.messages.find(({ body }) => JSON.stringify(body).includes('Down')),
  );
  const { replies } = slack.press(message, 'Acknowledge', { id: 'U2', username: 'zoe' });
  await slack.until(() => replies[0]);
  for (const words of [['explain', 'Down'], ['report'], ['replay']]) {
    expect((await ask(...words)).stdout).toMatch(/zoe.* in Slack/);
  }
});

it('keeps the value of a check in an edited message, and knows that only the poll fails', async () => {
  const telegram = await started(new TelegramMock());
  const folder = await scratch();
  const config = await configFile(
    folder,
    `route: {receiver: team, group_wait: 0s}
receivers: [{name: team, telegram_configs: [{${telegram.keys()}}]}]
checks: [{name: Load, series: load, above: 5}]`,
  );
  telegram.intercept = ({ method }) =>
    method === 'getUpdates' ? { body: '<html>Sign in</html>' } : undefined;
  const node = await start({ config, dataDir: `${folder}/n1`, name: 'n1' });
  const ask = (...words: readonly string[]) => tocsin(...words, '--url', node.url(''));
  await node.carbon('load 9 -1\n');
  await telegram.until(() => telegram.messages[0]);
  await ask('alert', 'ack', 'alertname=Load', '--author', 'zoe');
  const edit = await telegram.until(() => telegram.callsOf('editMessageText')[0]);
  expect(JSON.stringify(edit)).toMatch(/Value 9\b.*threshold 5\b.*Acknowledged.*zoe/);

  await expect
    .poll(() => node.get('/tocsin/v1/status'))
    .toMatchObject({ attention: { downConnections: [{ integration: 'team/telegram[0]' }] } });
  const { code, stdout } = await ask('check', 'receiver', 'team', '-o', 'json');
  expect(code).toBe(1);
  expect(JSON.parse(stdout).deliveries).toContainEqual(
    expect.objectContaining({ wayBack: expect.objectContaining({ problem: expect.any(String) }) }),
  );
});
