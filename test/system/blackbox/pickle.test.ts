/** The pickle port of the real program, with Debian's carbon-relay as its sender. */

import { once } from 'node:events';
import net from 'node:net';
import { expect, it } from 'vitest';
import { hasCarbon, startRelay } from '../../io/daemon/metrics/carbon.ts';
import { configFile, Receiver, scratch, start, until } from './program.ts';

it.runIf(hasCarbon)(
  'the readings that carbon-relay sends as pickle raise alerts',
  async () => {
    const folder = await scratch();
    const receiver = await Receiver.listen();
    const config = await configFile(
      folder,
      `
route: {receiver: team, group_by: ['...'], group_wait: 0s}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]
checks: [{name: Hot, series: 'room.*.heat', above: 90, annotations: {value: '{{ $value }}'}}]
`,
    );
    const flags = ['--pickle', '127.0.0.1:0'];
    const daemon = await start({ config, dataDir: `${folder}/data`, flags });
    const relay = net.connect(await startRelay(daemon.addresses.pickle ?? ''), '127.0.0.1');
    await once(relay, 'connect');

    await until(() => {
      const now = Math.floor(Date.now() / 1_000);
      relay.write(`room.cellar.heat 12 ${now}\nroom.café.heat 97.5 ${now}\n`);
      return receiver.notifications.length > 0;
    });

    relay.destroy();
    expect(receiver.notifications[0]?.alerts).toMatchObject([
      { labels: { series: 'room.café.heat' }, annotations: { value: '97.5' } },
    ]);
  },
  120_000,
);
