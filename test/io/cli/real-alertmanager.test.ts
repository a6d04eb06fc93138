/** The commands for alerts and silences also work with a real Alertmanager, as amtool does. */

import { expect, test } from 'vitest';
import { ALERTMANAGER } from '../../support/tools.ts';
import { inProcess } from '../../system/blackbox/in-process.ts';
import { runAlertmanager } from '../daemon/http/alertmanager/oracle.ts';

const CONFIG = 'route: {receiver: team}\nreceivers: [{name: team}]\n';

test('each operation of API v2 works, and an error has its reason', async ({ skip }) => {
  const running = await runAlertmanager(CONFIG, ALERTMANAGER);
  if (running === null) return skip('Alertmanager is not installed');
  const run = (...args: readonly string[]) => inProcess(...args, '--url', running.address);

  expect(await run('alert', 'add', 'Down')).toMatchObject({ code: 0 });
  expect(await run('alert', 'ls', 'Down')).toEqual({
    code: 0,
    stdout: expect.stringMatching(/^Down +active/m),
    stderr: '',
  });
  const id = (await run('silence', 'add', 'host=db1', '-c', 'first')).stdout.trim();
  expect(await run('silence', 'update', id, '-c', 'second')).toMatchObject({ code: 0 });
  expect((await run('silence', 'ls', 'host=db1')).stdout).toContain('second');
  expect(await run('silence', 'expire', id)).toMatchObject({ code: 0 });

  expect(await run('alert', 'ls', '--receiver', '(')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('answered 400: failed to parse receiver'),
  });
});
