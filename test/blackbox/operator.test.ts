/** What a node tells its operator when something is refused or not known. */

import { expect, it } from 'vitest';
import { configFile, isReady, scratch, start, until, type Daemon } from './program.ts';

const CONFIG = "route: {receiver: nobody, group_by: ['...']}\nreceivers: [{name: nobody}]\n";

function alerts(count: number): readonly object[] {
  return Array.from({ length: count }, (_, i) => ({ labels: { alertname: `A${i}` } }));
}

function logged({ log }: Daemon, text: string): readonly unknown[] {
  return log.filter((line) => line.includes(text)).map((line): unknown => JSON.parse(line));
}

it('a refusal by max_alerts is logged with the limit, the count and the remedy', async () => {
  const folder = await scratch();
  const config = await configFile(folder, `max_alerts: 2\n${CONFIG}`);
  const daemon = await start({ config, dataDir: `${folder}/data` });
  await until(() => isReady(daemon));

  expect((await daemon.post('/api/v2/alerts', alerts(5))).status).toBe(429);

  await until(() => logged(daemon, 'input refused').length > 0);
  expect(logged(daemon, 'input refused')).toMatchObject([
    { limit: 'max_alerts', count: 3, hint: expect.stringContaining('raise max_alerts') as string },
  ]);
});
