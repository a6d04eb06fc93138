/** A reload of an unchanged file while a group waits for its first notification. */

import { writeFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { configFile, scratch, start } from '../program.ts';

const FILE = 'route: {receiver: team, group_wait: 1h}\nreceivers: [{name: team}]\n';

test('a reload restarts group_wait only if the file is edited', { timeout: 120_000 }, async () => {
  const folder = await scratch();
  const config = await configFile(folder, FILE);
  const daemon = await start({ config, dataDir: `${folder}/data` });
  /** Reloads, and returns the log index of the configuration. The timers of all groups restart with a new index. */
  const reload = async (): Promise<number> => {
    expect((await daemon.post('/-/reload', {})).status).toBe(200);
    return ((await daemon.get('/tocsin/v1/status')) as { configIndex: number }).configIndex;
  };
  const before = await reload();
  expect((await daemon.post('/api/v2/alerts', [{ labels: { alertname: 'Down' } }])).ok).toBe(true);

  expect(await reload()).toBe(before);

  await writeFile(config, FILE.replace('1h', '2h'));
  expect(await reload()).toBeGreaterThan(before);
});
