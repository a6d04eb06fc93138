/** A real node keeps its journal whole through crashes, stops and the loss of its files, and puts no secret into it. */

import { readdir, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { PLANTED, plantedItems } from '../../../io/config/planted-secrets.ts';
import { isJournalWhole, journalEvents, journalText } from '../../../support/journal-files.ts';
import { listenOnNewPort } from '../../../support/listen.ts';
import { configFile, isReady, scratch, start, until } from '../program.ts';

const LEAST = { route: { receiver: 'nobody' }, receivers: [{ name: 'nobody' }] };

it('records each entry once, and rebuilds the same events from the log', async () => {
  const folder = await scratch();
  const config = await configFile(folder, stringify(LEAST));
  const dataDir = path.join(folder, 'data');
  const runUntil = async (signal: NodeJS.Signals, alertname: string): Promise<void> => {
    const node = await start({ config, dataDir });
    await until(() => isReady(node));
    await node.post('/api/v2/alerts', [{ labels: { alertname } }]);
    const { appliedIndex } = (await node.get('/tocsin/v1/status')) as { appliedIndex: number };
    await until(() => isJournalWhole(dataDir, appliedIndex));
    const metrics = async () => (await fetch(node.url('/metrics'))).text();
    await until(async () => /^tocsin_journal_bytes [1-9]/m.test(await metrics()));
    await node.kill(signal);
    expect(node.log.filter((line) => /"warn".*journal/.test(line))).toEqual([]);
  };

  await runUntil('SIGKILL', 'BeforeCrash');
  await runUntil('SIGTERM', 'BeforeStop');
  const journal = path.join(dataDir, 'journal');
  expect((await readdir(journal)).join()).not.toContain('.open');
  const recorded = await journalEvents(dataDir);
  expect(recorded.filter((line) => line.includes(' events.firing '))).toHaveLength(2);

  await rm(journal, { recursive: true });
  await runUntil('SIGTERM', 'AfterLoss');
  expect((await journalEvents(dataDir)).slice(0, recorded.length)).toEqual(recorded);
}, 180_000);

it('holds no secret of the configuration', async () => {
  const server = createServer((_, response) => void response.writeHead(400).end());
  onTestFinished(() => server.close().closeAllConnections());
  const folder = await scratch();
  const mock = `http://127.0.0.1:${await listenOnNewPort(server)}/`;
  // Pushover has a fixed address, which cannot lead to the mock.
  const planted = plantedItems(mock).filter((each) => each.path[1] !== 'pushover_configs');
  const itemsOf = (section: string) =>
    planted.filter((each) => each.section === section).map(({ item }) => item);
  await writeFile(path.join(folder, 'own.tmpl'), `{{ define "own" }}${PLANTED}{{ end }}`);
  const whole = {
    ...LEAST,
    templates: ['own.tmpl'],
    receivers: [...LEAST.receivers, ...itemsOf('receivers')],
    heartbeats: itemsOf('heartbeats'),
    intakes: itemsOf('intakes'),
  };
  const config = await configFile(folder, stringify(whole));
  const dataDir = path.join(folder, 'data');
  const node = await start({ config, dataDir });
  await until(() => isReady(node));
  await node.define('receivers/defined', { webhook_configs: [{ url: `${mock}?${PLANTED}` }] });
  const { appliedIndex } = (await node.get('/tocsin/v1/status')) as { appliedIndex: number };
  await until(() => isJournalWhole(dataDir, appliedIndex));
  await node.kill('SIGKILL');

  const text = await journalText(dataDir);
  expect(text).toContain('slack_configs');
  expect(text).toContain('receivers/defined');
  expect(text.match(new RegExp(`.{0,80}${PLANTED}`, 'g'))).toBeNull();
}, 180_000);
