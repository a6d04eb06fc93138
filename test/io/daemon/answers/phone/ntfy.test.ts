/** While phones cannot reach Tocsin, the button Acknowledge of ntfy answers through a second topic on its own server. */

import { expect, test } from 'vitest';
import { needsExternalUrl, usesAnswerTopic } from '../../../../../src/io/base/lib/answer-topic.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { acknowledgeButton, NtfyMock, pressAcknowledge } from '../../../../support/ntfy-mock.ts';
import { scratch, start } from '../../../../system/blackbox/program.ts';
import { acksOf, expectOnlyNewPressesCount, pageFor, teamFile } from './ntfy-team.ts';

const LOOPBACK = 'http://127.0.0.1:9093';
const OFFICE = 'http://10.0.0.7:9093';
const PUBLIC = 'https://tocsin.example.com';
const OUTSIDE = "api_url: 'https://ntfy.example.com'";
const INSIDE = "api_url: 'http://ntfy.internal'";

// This test only reads the configuration, and sends nothing.
test.each([
  [LOOPBACK, OUTSIDE, 'topic'],
  [LOOPBACK, INSIDE, 'topic'],
  [LOOPBACK, `${OUTSIDE}, http_config: {tls_config: {insecure_skip_verify: true}}`, 'topic'],
  [OFFICE, OUTSIDE, 'topic'],
  [OFFICE, INSIDE, 'link'],
  [PUBLIC, OUTSIDE, 'link'],
  [LOOPBACK, `${OUTSIDE}, token: tk`, 'link'],
  [LOOPBACK, `${OUTSIDE}, token_file: tk`, 'link'],
  [LOOPBACK, `${OUTSIDE}, http_config: {basic_auth: {username: u, password: p}}`, 'link'],
  [LOOPBACK, `${OUTSIDE}, http_config: {bearer_token: tk}`, 'link'],
  [LOOPBACK, `${OUTSIDE}, http_config: {http_headers: {X-Key: {secrets: [k]}}}`, 'link'],
  [LOOPBACK, "api_url: 'https://u:p@ntfy.example.com'", 'link'],
  [LOOPBACK, "api_url: 'https://ntfy.example.com/?auth=k'", 'link'],
])('with the external URL %s and %s, the button uses the %s', (externalUrl, keys, way) => {
  const source = `route: {receiver: team}\nreceivers: [{name: team, ntfy_configs: [{${keys}, topic: t}]}]`;
  const read = readConfig(source, { file: 'c.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const [channel] = read.command.config.receivers.flatMap(({ integrations }) => integrations);
  expect([usesAnswerTopic(channel, externalUrl), needsExternalUrl(channel, externalUrl)]).toEqual([
    way === 'topic',
    way === 'link',
  ]);
});

async function open() {
  const folder = await scratch();
  const ntfy = await NtfyMock.start();
  const options = { config: await teamFile(folder, ntfy.url), dataDir: `${folder}/data` };
  return { ntfy, pages: () => ntfy.pagesOf('ana'), startNode: () => start(options) };
}

test('a press during a restart acknowledges, and a forged or replayed message does nothing', async () => {
  const { ntfy, pages, startNode } = await open();
  const first = await startNode();
  const page = await pageFor(first, 'Down', pages);
  expect(acknowledgeButton(page).url).toMatch(new RegExp(`^${ntfy.url}/tocsin-answers-\\w{32}$`));
  await expect.poll(() => ntfy.subscriptions.size).toBe(1);
  expect(await first.kill('SIGTERM')).toBe(0);
  await pressAcknowledge(page);

  const node = await startNode();

  await expect.poll(() => acksOf(node)).toEqual(['ana Down']);
  await expectOnlyNewPressesCount(node, page, pages);
  expect(ntfy.pagesOf('ben')).toEqual([]);
});

test('a refused subscription is reported, and the subscription ends with the last open page', async () => {
  const { ntfy, pages, startNode } = await open();
  const node = await startNode();
  ntfy.refusal.ofSubscriptions = 403;
  await pressAcknowledge(await pageFor(node, 'Down', pages));
  await expect
    .poll(() => node.get('/tocsin/v1/attention'))
    .toMatchObject({
      downConnections: [
        { integration: 'ana/ntfy[0]', problem: expect.stringContaining('tocsin-answers-*') },
      ],
    });

  ntfy.refusal.ofSubscriptions = 0;
  await expect.poll(() => acksOf(node)).toEqual(['ana Down']);
  expect(ntfy.subscriptions.size).toBe(1);

  await node.post('/api/v2/alerts', [
    { labels: { alertname: 'Down' }, endsAt: new Date().toISOString() },
  ]);
  await expect.poll(() => ntfy.subscriptions.size).toBe(0);
  await expect.poll(() => node.get('/tocsin/v1/attention')).not.toHaveProperty('downConnections');
});
