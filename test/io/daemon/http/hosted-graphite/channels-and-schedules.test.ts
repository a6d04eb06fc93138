import { describe, expect, test } from 'vitest';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { FILE, HOOK, LOAD, openClient } from './client.ts';

describe('notification channels', () => {
  test('each type is a receiver, whose secret stays and never reads back', async () => {
    const { create, harness, get, ok } = await openClient();
    const url = HOOK.destination;
    const destinations = {
      email: 'a@example.test, b@example.test',
      msteams: url,
      opsgenie: 's3cr3t',
      pagerduty: 's3cr3t',
      slack: url,
      victorops: `${url}/ops`,
      webhook: url,
    };
    for (const [type, destination] of Object.entries(destinations)) {
      const id = await create('notifications', { type, description: type, destination });
      const shown = { type, description: type, id, auto_resolve: false };
      const read = await get(`notification/${id}/`);
      expect(read).toEqual({ ...shown, destination: type === 'email' ? destination : '<secret>' });
      await ok('PUT', `notifications/${id}/`, { ...(read as object), description: `my ${type}` });
    }
    const stored = harness.node.view().state.config?.command.config.receivers.slice(2) ?? [];
    expect(
      stored
        .flatMap(({ integrations }) =>
          integrations.map(
            (each) => `${each.type} ${each.sendResolved} ${each.settings.includes('s3cr3t')}`,
          ),
        )
        .sort(),
    ).toEqual([
      'email true false',
      'msteamsv2 true true',
      'opsgenie true true',
      'pagerduty false true',
      'slack true true',
      'victorops false true',
      'webhook true true',
    ]);
    expect(
      JSON.stringify([await get('notifications'), await get('/tocsin/v1/receivers')]),
    ).not.toContain('s3cr3t');
    expect(await get('notifications/?type=email&descriptions=my+slack&max=1')).toMatchObject({
      notifications: [{ type: 'email' }],
      next_page: 2,
    });
  });

  test('mistakes are refused without the destination', async () => {
    const { create, send } = await openClient(FILE.replace(/global.*/, ''));
    const id = await create('notifications', HOOK);
    const mistakes: readonly (readonly [object, number, string])[] = [
      [{ description: 'hook' }, 409, 'exists already'],
      [{ description: 'team' }, 409, 'configuration file'],
      [{ type: 'fax' }, 400, 'type: must be one of'],
      [{ destination: 's3cr3t' }, 400, 'destination: must be'],
      [{ destination: 'http://127.0.0.1:1/{{ .Status }}' }, 400, 'cannot contain {{'],
      [{ destination: '<secret>' }, 400, 'destination: is required'],
      [{ type: 'email', destination: 'a@example.test' }, 400, 'smtp_smarthost and smtp_from'],
    ];
    for (const [fields, code, words] of mistakes) {
      const { status, text } = await send('POST', 'notifications/', {
        ...HOOK,
        description: 'new',
        ...fields,
      });
      expect([status, text, text.includes('s3cr3t')]).toEqual([
        code,
        expect.stringContaining(words),
        false,
      ]);
    }
    expect((await send('PUT', `notifications/${id}/`, { type: 'email' })).status).toBe(400);
  });

  test('a rename changes all users, and one in use is not deleted', async () => {
    const { create, get, ok, send } = await openClient();
    const channel = await create('notifications', HOOK);
    const schedule = await create('schedules', { name: 'night', start_time: '1:00', duration: 5 });
    const named = { notification_channels: [channel, 'web'], scheduled_mutes: [schedule] };
    const id = await create('alerts', { ...LOAD, ...named });
    const routes = [{ routes: [{ receiver: 'hook', active_time_intervals: ['night'] }] }];
    await ok('PUT', '/tocsin/v1/checks/Other', { series: 'x', above: 1, routes });
    await ok('PUT', `notifications/${channel}/`, { description: 'hook 2' });
    await ok('PUT', `schedules/${schedule}/`, { name: 'night 2' });
    expect(await get(`alerts/${id}/`)).toMatchObject(named);
    expect(await get(`schedules/${schedule}/`)).toMatchObject({
      alerts: [id],
      start_time: '01:00',
    });
    expect(await get('/tocsin/v1/checks/Other')).toHaveProperty('definition.routes', [
      { routes: [{ receiver: 'hook 2', active_time_intervals: ['night 2'] }] },
    ]);
    const paths = [`notifications/${channel}/`, `schedules/${schedule}/`];
    for (const path of paths) expect((await send('DELETE', path)).status).toBe(409);
    await ok('DELETE', '/tocsin/v1/checks/Other');
    await ok('PUT', `alerts/${id}/`, { notification_channels: [], scheduled_mutes: [] });
    for (const path of paths) await ok('DELETE', path);
  });

  test.each([
    ['state_change', 'alerting . . . recovered alerting .'],
    [['every', 1], 'alerting . alerting . recovered . alerting'],
  ])('a webhook with %j', async (notification_type, story) => {
    const { create, harness, get, observe, pass } = await openClient();
    const info = '{{ $value }} {{{ "x" \\ \n<b>&';
    await create('notifications', HOOK);
    await create('alerts', {
      ...LOAD,
      name: '404',
      info,
      notification_type,
      notification_channels: ['hook'],
    });
    const bodies: unknown[] = [];
    const told: string[] = [];
    // A reading, and the seconds until the next decision.
    for (const [value, seconds] of [
      [9, 0],
      [9, 30],
      [9, 30],
      [9, 5],
      [2, 3],
      [9, 5],
      [9, 60],
    ] as const) {
      await observe({ 'load.a': value });
      pass(seconds);
      harness.node.decide();
      const [id] =
        [...entries(harness.node.view().state.notifications)].find(
          ([, row]) => row.status === 'owed',
        ) ?? [];
      if (id === undefined) {
        told.push('.');
        continue;
      }
      const { messages } = (await get(`/tocsin/v1/notifications/${id}/message`)) as {
        messages: { text: string }[];
      };
      bodies.push(JSON.parse(messages[0]?.text ?? ''));
      told.push((bodies.at(-1) as { status: string }).status);
      const attempt = { notification: id, try: 1 };
      harness.node.fold([
        { kind: 'attempt', ...attempt, node: 'n1' },
        { kind: 'outcome', ...attempt, result: 'delivered', status: 200, detail: '', tookMs: 1 },
      ]);
    }
    expect(told.join(' ')).toBe(story);
    const backoff_minutes = notification_type === 'state_change' ? false : 1;
    const common = {
      name: '404',
      criteria: 'above 5',
      graph: '',
      metric: 'load.a',
      backoff_minutes,
      info,
    };
    expect(bodies).toContainEqual({ ...common, value: 9, status: 'alerting' });
    expect(bodies).toContainEqual({ ...common, value: 2, status: 'recovered' });
  });
});

describe('scheduled mutes', () => {
  // The clock starts on a Tuesday at 12:00 UTC; each character is an hour.
  test.each([
    [{ start_time: '13:00', duration: 120 }, '.xx........................'],
    [{ start_time: '11:30', duration: 59.5 }, 'x..........................'],
    [{ start_time: '11:00', duration: 60 }, '.......................x...'],
    [{ start_time: '23:00', duration: 180, timezone: 'UTC+9' }, '..xxx......................'],
    [
      { start_time: '23:00', duration: 240, timezone: 'UTC-11', repeat: ['mon', 'tue'] },
      'xx....................xxxx.',
    ],
    [
      { start_time: '00:00', duration: 1440, timezone: 'UTC+14', repeat: ['thu'] },
      '......................xxxxx',
    ],
  ])('%j', async (fields, hours) => {
    const { create, get, pass } = await openClient();
    const scheduled_mutes = [await create('schedules', { name: 'S', ...fields })];
    const id = await create('alerts', { ...LOAD, scheduled_mutes });
    let muted = '';
    for (; muted.length < hours.length; pass(3_600)) {
      muted += ((await get(`alerts/${id}/muted/`)) as { muted: boolean }).muted ? 'x' : '.';
    }
    expect(muted).toBe(hours);
  });

  test('are searched, validated, and keep the receivers of the tree', async () => {
    const { create, get, send } = await openClient();
    const night = {
      name: 'night',
      start_time: '22:00',
      duration: 60,
      timezone: 'UTC+2',
      repeat: ['sat'],
    };
    const id = await create('schedules', night);
    await create('schedules', { name: 'once', start_time: '10:00', duration: 525_600 });
    const alert = await create('alerts', { ...LOAD, name: 'Web', scheduled_mutes: [id] });
    expect(await get('/tocsin/v1/checks/Web')).toMatchObject({
      definition: { routes: [{ receiver: 'web', mute_time_intervals: ['night'] }] },
    });
    for (const query of [
      'timezone=UTC+2',
      'repeat=sat&name=x',
      'duration=60',
      'start_time=22:00',
    ]) {
      const scheduled_mutes = [{ ...night, id, alerts: [alert] }];
      expect(await get(`schedules/?${query}`)).toEqual({ scheduled_mutes, next_page: false });
    }
    for (const fields of [
      { start_time: '24:00' },
      { duration: 0 },
      { timezone: 'UTC-13' },
      { repeat: ['x'] },
    ]) {
      const { status, text } = await send('PUT', `schedules/${id}/`, fields);
      expect([status, text]).toEqual([400, expect.stringContaining(Object.keys(fields).join())]);
    }
    expect((await send('PUT', `schedules/${id}/`, { name: 'once' })).status).toBe(409);
  });
});
