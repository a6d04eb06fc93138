/** Opsgenie's own client for Node.js uses an intake of a real node. */

import { expect, it } from 'vitest';
import { opsgenieClient } from './opsgenie-sdk.ts';
import { acknowledgers, firingAlerts, KEYS, teamWithNode } from './team.ts';

it.for(['backup', 'backups/db-1/nightly', 'disk /var is full'])(
  'creates, acknowledges and closes the alert with the alias "%s"',
  async (alias) => {
    const { team, node } = await teamWithNode();
    const sdk = opsgenieClient(node, KEYS.scripts);

    const { requestId } = await sdk.create({
      alias,
      message: 'The backup has failed',
      priority: 'P1',
      tags: ['nightly', 'db'],
      responders: [{ type: 'team', name: 'storage' }],
      details: { exit_status: '2' },
    });
    expect(await sdk.requestStatus(requestId)).toMatchObject({
      data: { success: true, isSuccess: true, alertId: alias },
    });
    expect(await firingAlerts(node)).toMatchObject([
      {
        labels: { intake_id: alias, severity: 'critical', tags: 'db,nightly', team: 'storage' },
        annotations: { summary: 'The backup has failed', exit_status: '2' },
      },
    ]);
    expect(await team.sms(1)).toEqual([expect.stringMatching(/^FIRING .*The backup has failed/)]);

    await sdk.act('acknowledge', alias, { user: 'mia' });
    await sdk.act('addNote', alias, { note: 'The disk is full' });
    expect(await acknowledgers(node)).toEqual(['mia']);

    await sdk.act('close', alias);
    expect(await firingAlerts(node)).toEqual([]);
    await expect.poll(async () => (await team.sms(2)).at(-1)).toMatch(/^RESOLVED /);
  },
);

it('closes an alert without an alias by the id that the status of its request gives', async () => {
  const { node } = await teamWithNode();
  const sdk = opsgenieClient(node, KEYS.scripts);
  const { requestId } = await sdk.create({ message: 'The first problem' });
  await sdk.create({ message: 'The second problem' });

  const { data } = await sdk.requestStatus(requestId);
  await sdk.act('close', String(data?.['alertId']));

  expect(await firingAlerts(node)).toMatchObject([
    { annotations: { summary: 'The second problem' } },
  ]);
});

it('pings a heartbeat', async () => {
  const { node } = await teamWithNode('heartbeats: [{name: sync, interval: 1h, grace: 1m}]');
  const sdk = opsgenieClient(node, KEYS.scripts);

  await sdk.ping('sync');

  expect(await node.get('/tocsin/v1/heartbeats/sync')).toMatchObject({
    status: { pings: [{ kind: 'success' }] },
  });
  await expect(sdk.ping('other')).rejects.toMatchObject({ httpStatusCode: 404 });
});

it('gets an error that it can read for a wrong key, and for an alert without a message', async () => {
  const { node } = await teamWithNode();

  await expect(
    opsgenieClient(node, 'f'.repeat(32)).create({ message: 'Lost' }),
  ).rejects.toMatchObject({ httpStatusCode: 401, message: expect.stringContaining('key') });
  await expect(opsgenieClient(node, KEYS.scripts).create({ alias: 'a' })).rejects.toMatchObject({
    httpStatusCode: 400,
    message: expect.stringContaining('message'),
  });
});
