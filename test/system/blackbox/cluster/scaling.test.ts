/** The example of docs/guides/scaling.md, with the real relay. */

import { expect, it } from 'vitest';
import { freePort } from '../../../support/ports.ts';
import { hasTool } from '../../../support/tools.ts';
import { Receiver, until } from '../program.ts';
import { fileOfPage, send, startRelay, startWith, written } from './sharded.ts';

it.skipIf(!hasTool('carbon-c-relay'))('alerts of two shards make one notification', async () => {
  const inbox = await Receiver.listen();
  const routes = await fileOfPage('notifier.yml', {
    'http://127.0.0.1:9095/': inbox.url,
    'group_wait: 30s, group_interval: 5m': 'group_wait: 0s, group_interval: 1s',
  });
  const notifier = await startWith(await written(routes), 'notifier');
  const shard = async (name: string): Promise<string> => {
    const file = await fileOfPage('a.yml', {
      'name: a,': `name: ${name},`,
      '127.0.0.1:9093': notifier.addresses.http,
      'for: 1m': 'for: 1s',
    });
    return (await startWith(await written(file), name)).addresses.carbon;
  };
  const [a, b, port] = await Promise.all([shard('a'), shard('b'), freePort()]);
  const changes = { ':2003 ': `:${port} `, '127.0.0.1:2103=': `${a}=`, '127.0.0.1:2203=': `${b}=` };
  await startRelay(await written(await fileOfPage('relay.conf', changes)), port);

  const series = Array.from({ length: 20 }, (_, n) => `servers.web${n + 1}.cpu`);
  await send(port, Object.fromEntries(series.map((name) => [name, 97])));
  await until(() => inbox.notifications.at(-1)?.alerts.length === series.length);
  const alerts = inbox.notifications.at(-1)?.alerts ?? [];
  expect(alerts.map(({ labels }) => labels['series'] ?? '').toSorted()).toEqual(series.toSorted());
});
