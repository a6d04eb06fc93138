/** The removal of a running member loses none of the readings that its carbon port has taken. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { tocsin, until } from '../program.ts';
import { PATIENCE_MS, Site, statusOf } from './site.ts';

it(
  'a member that is removed delivers every line that it has taken',
  async () => {
    const site = await Site.open();
    const [n1, , n3] = await site.three();
    await n1.define('checks/High', { series: 'load.*', above: 1, for: '1h' });
    const socket = connect(Number(n3.addresses.carbon.split(':').at(-1)), '127.0.0.1');
    socket.on('error', () => undefined).resume();
    await once(socket, 'connect');

    const removal = tocsin('members', 'remove', 'n3', '--url', n1.url(''), '--timeout', '1m');
    let sent = 0;
    for (; socket.writable && !socket.readableEnded; await sleep(200)) {
      socket.write(`load.s${sent++} 2\n`);
    }

    expect(await removal).toMatchObject({ code: 0 });
    await until(async () => (await statusOf(n3)).troubles?.[0]?.kind === 'removed');
    // Carbon has no acknowledgement, so the line that is sent just as the port closes may be lost.
    expect((await statusOf(n1)).tables.series).toBeGreaterThanOrEqual(sent - 1);
  },
  PATIENCE_MS,
);
