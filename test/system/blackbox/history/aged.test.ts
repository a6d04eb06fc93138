/** The aged installation of the benchmarks, at its smallest size. */

import { expect, it } from 'vitest';
import { timeText } from '../../../../src/io/base/lib/time/time-text.ts';
import { listJournal } from '../../../../src/io/replay/journal/files.ts';
import type { Stories } from '../../../../src/io/service/api/stories.ts';
import { AGED_DEFAULTS, writeInstallation } from '../../../../src/io/tools/sample/installation.ts';
import { Receiver, scratch, start, until } from '../program.ts';

const SMALLEST = {
  days: 0.25,
  tickDays: 0.02,
  denseHours: 0.1,
  busyHours: 0.005,
  series: 30,
  stormAlerts: 8,
};

it('a node on the aged installation tells who was paged as the ledger does, and pages again', async () => {
  const receiver = await Receiver.listen();
  const options = { ...AGED_DEFAULTS, ...SMALLEST, port: Number(new URL(receiver.url).port) };
  const { configFile, dataDir, ledger } = await writeInstallation(await scratch(), options);
  const { files } = await listJournal([dataDir]);
  const { fingerprint, firedAt, pages, resolvedAt } = ledger.oldIncident;

  const node = await start({ config: configFile, dataDir });
  const question = `alert=${fingerprint}&to=${timeText(resolvedAt ?? 0)}`;
  const standing = await node.getWhenReady('/api/v2/alerts?filter=severity=info');
  const { stories } = (await node.get(`/tocsin/v1/history/explain?${question}`)) as Stories;
  await node.post('/tocsin/v1/pages', { to: 'search-on-call', summary: 'Wake up', author: 'ana' });
  await until(() => JSON.stringify(receiver.notifications).includes('Wake up'));

  expect(files[0]?.base.index).toBe(0);
  expect(files.at(-1)?.reach.at).toBe(ledger.endsAt - 1);
  expect(standing).toHaveLength(120);
  expect(ledger.fiveFirings).toHaveLength(5);
  expect(ledger.storm.firings.filter((each) => each.pages.length > 0)).toHaveLength(4);
  expect(ledger.departures).not.toEqual([]);
  expect(pages.length).toBeGreaterThanOrEqual(2);
  expect(stories).toMatchObject([{ lastFiredAt: timeText(firedAt) }]);
  const notified = stories[0]?.lines.filter(({ what }) => what === 'notified') ?? [];
  expect(new Set(notified.map((line) => line.receiver))).toEqual(
    new Set(['payments-chat', ...pages.map(({ person }) => person)]),
  );
});
