/** Real nodes with default flags, which page Ana and then Ben through ntfy, and the checks that both ntfy tests share. */

import { expect } from 'vitest';
import { acknowledgeButton, pressAcknowledge, type Push } from '../../../../support/ntfy-mock.ts';
import { configFile, until, type Daemon } from '../../../../system/blackbox/program.ts';

/** Writes the configuration file, and returns its path. Ana gets no bundles, so each alert pages her at once. */
export function teamFile(folder: string, ntfy: string): Promise<string> {
  const channel = (topic: string) => `ntfy_configs: [{api_url: '${ntfy}', topic: ${topic}}]`;
  return configFile(
    folder,
    `trouble_alerts: false
global: {resolve_timeout: 1h}
route: {receiver: team, escalation: urgent, group_by: [alertname], group_wait: 0s}
receivers: [{name: team}]
escalations: [{name: urgent, steps: [{notify: [ana], wait: 15m}, {notify: [ben], wait: 15m}]}]
people: [{name: ana, bundle: false, ${channel('ana')}}, {name: ben, ${channel('ben')}}]`,
  );
}

/** Fires an alert, and returns Ana's page for it. `pages` returns the pages that her phone has got. */
export async function pageFor(
  node: Daemon,
  alertname: string,
  pages: () => readonly Push[],
): Promise<Push> {
  await until(async () => (await node.post('/api/v2/alerts', [{ labels: { alertname } }])).ok);
  const page = () => pages().find(({ title }) => title?.includes(alertname));
  await until(() => page() !== undefined);
  return page() as Push;
}

/** Returns `AUTHOR ALERTNAME` for each acknowledgement, sorted. */
export async function acksOf(node: Daemon): Promise<readonly string[]> {
  const acks = (await node.getWhenReady('/tocsin/v1/acks')) as readonly {
    readonly author: string;
    readonly labels: { readonly alertname: string };
  }[];
  return acks.map(({ author, labels }) => `${author} ${labels.alertname}`).toSorted();
}

/**
 * Checks that a forged or a replayed message on the answer topic does nothing. Ana has already pressed the
 * button of `pressed`. All acknowledgements are withdrawn first, so that a replay could have an effect.
 */
export async function expectOnlyNewPressesCount(
  node: Daemon,
  pressed: Push,
  pages: () => readonly Push[],
): Promise<void> {
  const acks = (await node.getWhenReady('/tocsin/v1/acks')) as readonly { fingerprint: string }[];
  for (const { fingerprint } of acks)
    await node.getWhenReady(`/tocsin/v1/acks/${fingerprint}`, { method: 'DELETE' });
  const untouched = await pageFor(node, 'Untouched', pages);
  const last = await pageFor(node, 'Last', pages);
  const { body: token = '', url } = acknowledgeButton(untouched);
  const link = untouched.actions?.find(({ label }) => label === 'More actions')?.url ?? '';
  const altered = token.slice(0, -1) + (token.endsWith('a') ? 'b' : 'a');
  for (const body of [altered, link.slice(-token.length), 'acknowledge', '{"event": "é"'])
    expect((await fetch(url, { method: 'POST', body })).status).toBe(200);
  await pressAcknowledge(pressed);
  // The leader takes the messages in order, so this press shows that it has read all others.
  await pressAcknowledge(last);
  await expect.poll(() => acksOf(node)).toContain('ana Last');
  expect(await acksOf(node)).toEqual(['ana Last']);
  // Whoever reads the answer topic cannot use its tokens as links.
  expect((await fetch(node.url(`/ack/${token}`), { method: 'POST' })).status).toBe(404);
  for (const secret of [token, new URL(url).pathname])
    expect(node.log.join('\n')).not.toContain(secret);
}
