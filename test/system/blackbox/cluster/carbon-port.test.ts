/** When a starting node opens its TCP port for readings. */

import { expect, it } from 'vitest';
import { freePorts } from '../../../support/ports.ts';
import { isReady, until, type Daemon } from '../program.ts';
import { send } from './sharded.ts';
import { PATIENCE_MS, Site } from './site.ts';

function takesLines({ addresses }: Daemon): Promise<boolean> {
  return send(Number(addresses.carbon.split(':')[1]), {});
}

it(
  'a member of several listens once it is ready, and not before',
  { timeout: PATIENCE_MS },
  async () => {
    const site = await Site.open();
    const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
    const start = (i: number) => site.start(`n${i}`, '--peer', peers[i], '--peers', peers.join());
    const first = await start(0);
    expect(await takesLines(first)).toBe(false);

    const second = await start(1);
    for (const member of [first, second]) {
      await until(() => isReady(member));
      expect(await takesLines(member)).toBe(true);
    }

    await Promise.all([first.kill('SIGKILL'), second.kill('SIGKILL')]);
    expect(await takesLines(await start(0))).toBe(false);
  },
);

it(
  'a node whose list names only itself listens from its restart',
  { timeout: PATIENCE_MS },
  async () => {
    const site = await Site.open();
    const [peer] = (await freePorts(1)).map((port) => `127.0.0.1:${port}`);
    const start = () => site.start('n1', '--peer', peer, '--peers', peer);
    const first = await start();
    await until(() => isReady(first));
    await first.kill('SIGTERM');

    const again = await start();
    await until(() => isReady(again));

    expect(await takesLines(again)).toBe(true);
    expect(again.log.join()).not.toContain('carbon TCP ports');
  },
);
