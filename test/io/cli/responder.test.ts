/** `tocsin page --incident`, against a node whose history knows the incident, does not know it, or is busy. */

import { expect, it } from 'vitest';
import { fingerprint } from '../../../src/commands/labels.ts';
import { incidentAddress } from '../../../src/io/base/lib/text/incident-id.ts';
import { pageCommand } from '../../../src/io/cli/client/page.ts';
import type { HistoryAnswer } from '../../../src/io/daemon/http/history-port.ts';
import type { PageList } from '../../../src/io/service/api/pages.ts';
import { onCall } from '../../projections/on-call/scenario.ts';
import { NOON, openHarness, type ApiHarness } from '../daemon/http/harness.ts';
import { ask } from '../replay/incident.ts';

const ALERT = { alertname: 'HostDown', host: 'web1' };
const ID = incidentAddress(NOON, fingerprint(Object.entries(ALERT).flat()));
const BUSY: HistoryAnswer = { ok: false, status: 429, message: 'the history is busy' };

async function nodeWith(history: () => HistoryAnswer): Promise<ApiHarness> {
  const harness = await openHarness({}, onCall());
  await harness.post('/api/v2/alerts', [{ labels: ALERT }]);
  harness.askHistory = async () => history();
  return harness;
}

const page = ({ url }: { readonly url: string }, ...args: readonly string[]) =>
  ask(pageCommand, 'ben', '--url', url, '--author', 'ana', ...args);

const pagesOf = async (harness: ApiHarness) =>
  ((await harness.get('/tocsin/v1/pages')).json() as PageList).pages;

const answered = (status: number, json: object): HistoryAnswer => ({
  ok: true,
  status,
  headers: {},
  body: Response.json(json).body!,
});
const missing = (code: string) => () => answered(404, { code, detail: 'no such incident' });

it("sends the incident's title and its id, for any address of a member", async () => {
  const harness = await nodeWith(() => answered(200, { id: ID, title: 'HostDown on 62 hosts' }));
  await page(harness, '--incident', incidentAddress(NOON + 60_000, '0'.repeat(16)));
  expect(await pagesOf(harness)).toMatchObject([
    { labels: { incident: ID }, summary: 'HostDown on 62 hosts' },
  ]);
});

it('pages for an unknown id only with a summary, and tells the user in both cases', async () => {
  const harness = await nodeWith(missing('incident-unknown'));

  const without = await page(harness, '--incident', ID);
  const withSummary = await page(harness, 'Help', '--incident', ID);

  expect([without.code, withSummary.code]).toEqual([1, 0]);
  expect(without.talk).toContain('nobody was paged: no such incident');
  expect(withSummary.talk).toContain('warning: the page was sent, but no incident shows it');
  expect(await pagesOf(harness)).toMatchObject([{ summary: 'Help' }]);
});

it("puts the incident's title before the user's request", async () => {
  const harness = await nodeWith(() => answered(200, { id: ID, title: 'HostDown on 62 hosts' }));
  await page(harness, 'Check the switch', '--incident', ID);
  expect(await pagesOf(harness)).toMatchObject([
    { summary: 'HostDown on 62 hosts: Check the switch' },
  ]);
});

it('pages if the history has a hole at the time of the id', async () => {
  const harness = await nodeWith(missing('incident-not-recorded'));
  expect((await page(harness, '--incident', ID)).code).toBe(0);
});

it('names the alert in the id if the history is busy', async () => {
  const harness = await nodeWith(() => BUSY);

  const { code, talk } = await page(harness, '--incident', ID);

  expect([code, talk]).toEqual([0, 'Pages ben now. Nobody else is next.\n']);
  expect(await pagesOf(harness)).toMatchObject([
    { labels: { incident: ID }, summary: 'HostDown on web1', author: 'ana' },
  ]);
});

it('refuses a malformed id, and says how to write an id', async () => {
  const harness = await nodeWith(() => BUSY);
  await expect(page(harness, '--incident', '412')).rejects.toThrow('write an id such as');
  expect(await pagesOf(harness)).toEqual([]);
});
