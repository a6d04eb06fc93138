/** The URL of the monitor `dead-mans-switch` is a secret, and the URL of any other monitor is not. */

import { expect, test } from 'vitest';
import { redactedState } from '../../../../../src/io/cli/snapshot/snapshot-redact.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { redactSecrets } from '../../../../../src/io/config/redact.ts';
import { maskedDefinition } from '../../../../../src/io/replay/journal/masks.ts';
import { differingRow } from '../../../../../src/io/replay/journal/rows.ts';
import {
  changedTable,
  emptyTable,
  existing,
} from '../../../../../src/projections/fold/state/store/table.ts';
import { openHarness, type ApiHarness } from '../harness.ts';

const KEY = 'k3y-of-the-switch';
const URL = `http://127.0.0.1:1/ping/${KEY}?token=abcdef`;
const PROBE = "{name: shop, http: {url: 'http://127.0.0.1:1/health'}}";
const SWITCH = '/tocsin/v1/definitions/monitors/dead-mans-switch';

async function withMonitors(monitors: string): Promise<ApiHarness> {
  const harness = await openHarness();
  const source = `route: {receiver: team}\nreceivers: [{name: team}]\nmonitors: [${monitors}]\n`;
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([{ kind: 'config', ...read.command }]);
  return harness;
}

const save = (harness: ApiHarness, http: object) =>
  harness.request(SWITCH, { method: 'PUT', body: JSON.stringify({ http }) });

async function expectHidden(harness: ApiHarness): Promise<void> {
  const paths = ['definitions', 'definitions/monitors', 'config', 'status', 'audit'];
  const all = [SWITCH, '/api/v2/status', ...paths.map((path) => `/tocsin/v1/${path}`)];
  const answers = await Promise.all(all.map(harness.get));
  expect(answers.map(({ status }) => status)).toEqual(all.map(() => 200));
  const shown = answers.map(({ text }) => text).join();
  expect(shown).not.toContain(KEY);
  expect(shown).toContain('127.0.0.1:1/health');
  const { config, definitions } = redactedState(harness.node.view().state, redactSecrets);
  expect(JSON.stringify([config, definitions])).not.toContain(KEY);
}

test.each([
  `${PROBE}, {http: {url: '${URL}'}, name: dead-mans-switch}`,
  `${PROBE}, {name: dead-mans-switch, <<: {http: {url: '${URL}'}}}`,
])('no reader sees the URL in the file %s', async (monitors) => {
  await expectHidden(await withMonitors(monitors));
});

test('no reader sees the URL of a definition, and neither an edit nor a rename reveals or loses it', async () => {
  const harness = await withMonitors(PROBE);
  expect((await save(harness, { url: URL })).text).not.toContain(KEY);
  await expectHidden(harness);
  expect((await save(harness, { url: '<secret>', interval: '2m' })).status).toBe(200);
  const row = existing(harness.node.view().state.definitions, 'monitors/dead-mans-switch');
  expect(JSON.parse(row.text).http).toEqual({ url: URL, interval: '2m' });
  expect(maskedDefinition(row).text).not.toContain(KEY);
  expect((await harness.post(`${SWITCH}/rename`, { name: 'ping' })).status).toBe(409);
});

test('a journal of 0.7.0, which has the URL, still agrees with its log', async () => {
  const harness = await withMonitors(PROBE);
  await save(harness, { url: URL });
  const key = 'monitors/dead-mans-switch';
  const row = existing(harness.node.view().state.definitions, key);
  const recorded = (each: typeof row) =>
    [emptyTable(), changedTable(emptyTable(), new Map([[key, each]]))] as const;
  const replayed = recorded(maskedDefinition(row));
  expect(differingRow('definitions', recorded(row), replayed)).toBeNull();
  expect(differingRow('definitions', recorded({ ...row, version: 99 }), replayed)).toBe(key);
});
