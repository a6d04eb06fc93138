/** A leader whose file of a secret is unusable lets a member with a good file send the page. */

import { mkdir, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { Receiver, scratch, start, together, until, type Daemon } from '../program.ts';
import { PATIENCE_MS, push, statusOf } from './site.ts';

it(
  'a leader with an empty token file transfers leadership, and the page has the token',
  async () => {
    const folder = await scratch();
    const pager = await Receiver.listen();
    const config = `
route: {receiver: team, group_wait: 0s, group_interval: 1s, repeat_interval: 1s}
receivers:
  - name: team
    webhook_configs: [{url: '${pager.url}', http_config: {authorization: {credentials_file: token}}}]
`;
    const daemons: Daemon[] = [];
    for (const name of ['n1', 'n2', 'n3']) {
      // The names are relative, so each member reads the files in its own working directory.
      const cwd = `${folder}/${name}`;
      await mkdir(cwd);
      await writeFile(`${cwd}/tocsin.yml`, config);
      await writeFile(`${cwd}/token`, 'good');
      const flags = daemons.length === 0 ? [] : ['--join', daemons[0].addresses.peer];
      daemons.push(await start({ config: 'tocsin.yml', dataDir: 'data', name, flags, cwd }));
    }
    await together(daemons);
    await writeFile(`${folder}/n1/token`, '');

    await push(daemons, 'Down');

    const tokens = () => pager.notifications.map(({ headers }) => headers.authorization);
    await until(() => tokens().includes('Bearer good'));
    expect((await statusOf(daemons[1])).leader).not.toBe('n1');
  },
  PATIENCE_MS,
);
