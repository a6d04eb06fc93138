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

const page = ({ url }: ApiHarness, ...args: readonly string[]) =>
  ask(pageCommand, 'ben', '--url', url, '--author', 'ana', ...args);

const pagesOf = async (harness: ApiHarness) =>
  ((await harness.get('/tocsin/v1/pages')).json() as PageList).pages;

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
