/** The commands with which a person defines an intake, sees its status and closes its alerts, on the real program. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { configFile, scratch, start, tocsin } from './program.ts';

const KEY = '0123456789abcdef0123456789abcdef';

it('a person applies an intake, sees that it is full, and closes its alert', async () => {
  const folder = await scratch();
  const config = await configFile(folder, 'route: {receiver: none}\nreceivers: [{name: none}]\n');
  const daemon = await start({ config, dataDir: path.join(folder, 'data') });
  await daemon.getWhenReady('/tocsin/v1/intakes');
  const run = (...words: string[]) => tocsin(...words, '--url', daemon.url(''));
  const file = path.join(folder, 'definitions.yml');
  // The intake comes before the receiver that it needs.
  const intake = `{name: zabbix, key: ${KEY}, max_open: 1, routes: [{receiver: ops}]}`;
  await writeFile(file, `intakes: [${intake}]\nreceivers: [{name: ops}]\n`);
  expect(await run('definition', 'apply', file)).toMatchObject({ code: 0 });
  const { stdout: exported } = await run('definition', 'export');
  expect(exported).not.toContain(KEY);
  await writeFile(file, exported);
  expect(await run('definition', 'apply', file)).toMatchObject({ code: 0 });

  const event = {
    alert_uid: '4711',
    title: 'Disk {{ 1 }}\nis \u001B[31mfull',
    message: 'Host: db-1',
  };
  expect((await daemon.post(`/in/webhook/${KEY}`, event)).status).toBe(200);
  expect((await daemon.post(`/in/webhook/${KEY}-stale`, event)).status).toBe(401);
  await daemon.post('/api/v2/alerts', [{ labels: { alertname: 'Pushed' } }]);

  expect((await run('definition', 'ls', 'intakes')).stdout).toMatch(/zabbix .* FULL +1 open/);
  const status = await run('status');
  const list = await run('alert', 'ls');
  expect(status.stdout).toContain('1 intake is at max_open, and refuses new alerts: zabbix');
  expect(status).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('at 127.0.0.1, which sends an unknown key'),
    stderr: expect.not.stringContaining('a key that no intake has'),
  });
  expect(status.stdout).toMatch(/firing: .*Disk \{\{ 1 \}\}/);
  expect(list.stdout).toMatch(/Disk \{\{ 1 \}\}.*full \(zabbix, critical, db-1\)/);
  expect((await run('alert', 'ls', '-o', 'csv')).stdout).not.toContain('(zabbix, critical');
  expect(status.stdout + list.stdout).not.toContain('\u001B');
  expect(await run('alert', 'close', 'alertname=~".+"')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^[0-9a-f]{16}\n$/),
    stderr: expect.stringContaining('was not closed: it was pushed'),
  });
  expect(await run('alert', 'close', 'Pushed')).toMatchObject({ code: 1, stdout: '' });
});
