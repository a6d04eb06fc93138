/** Every way in which a person can act asks `mayAct`, and commits nothing of an action that it refuses. */

import { createHash } from 'node:crypto';
import { describe, expect, it, onTestFinished } from 'vitest';
import { OPEN } from '../../../../src/io/daemon/http/auth/web-settings.ts';
import { ROUTES } from '../../../../src/io/daemon/http/route-table.ts';
import { CONFIG, paged } from '../answers/chat-rig.ts';
import { ANA, PhoneHarness } from '../answers/phone/phone-harness.ts';

describe('a route whose own scope is too weak', () => {
  /** `:fingerprint` in a path, and `FINGERPRINT` in a body, stand for an open page by hand. */
  const ALERTS = { alerts: ['FINGERPRINT'], author: 'ben' };
  const REQUESTS: Readonly<Record<string, object | null>> = {
    'POST /tocsin/v1/acks': ALERTS,
    'POST /tocsin/v1/acks/withdraw': { ...ALERTS, acknowledgedBy: 'ben' },
    'DELETE /tocsin/v1/acks/:fingerprint': null,
    'POST /tocsin/v1/escalations/next': ALERTS,
    'POST /tocsin/v1/alerts/notes': { ...ALERTS, text: 'looking' },
    'POST /tocsin/v1/alerts/notes/withdraw': { ...ALERTS, text: 'looking' },
    'POST /tocsin/v1/alerts/reassign': { ...ALERTS, to: 'ops' },
    'POST /tocsin/v1/alerts/close': ALERTS,
    'POST /tocsin/v1/pages': { to: 'ana', summary: 'help', author: 'ben' },
    'DELETE /tocsin/v1/pages/:fingerprint': null,
    'POST /tocsin/v1/schedules/:name/overrides': {},
    'DELETE /tocsin/v1/schedules/:name/overrides/:id': null,
    'POST /tocsin/v1/people/:name/away': {},
    'DELETE /tocsin/v1/people/:name/away/:id': null,
    'POST /tocsin/v1/calendar-links': { schedule: 'week', author: 'ben' },
    'DELETE /tocsin/v1/calendar-links/:id': null,
    'POST /tocsin/v1/series/forget': { match: 'a.*', author: 'ben' },
    'PUT /tocsin/v1/me/channels': { channels: [] },
    'POST /tocsin/v1/me/channels/verify': { code: '123456' },
    'POST /tocsin/v1/me/channels/test': {},
    'POST /api/v2/silences': {},
    'DELETE /api/v2/silence/:id': null,
    'POST /v2/alerts/muted': { ids: [], duration: 5 },
    'DELETE /v2/alerts/muted': { ids: [] },
    'PUT /tocsin/v1/definitions/checks/:name': { series: 'a.*', above: 1 },
    'DELETE /tocsin/v1/definitions/checks/:name': null,
  };

  it('is listed in this test if it takes an action', () => {
    const actions = Object.keys(ROUTES).filter((route) => ROUTES[route]?.scope === 'silence');
    // These two routes share their handler with the routes of /v2/alerts/muted.
    const shared = ['POST /v2/alerts/:id/muted', 'DELETE /v2/alerts/:id/muted'];
    expect(actions.filter((route) => !(route in REQUESTS))).toEqual(shared);
  });

  it.for(Object.entries(REQUESTS))('still answers 403: %s', async ([route, body]) => {
    const { harness } = await PhoneHarness.open();
    const page = await harness.post('/tocsin/v1/pages', REQUESTS['POST /tocsin/v1/pages']);
    const { fingerprint } = page.json() as { fingerprint: string };
    const digest = createHash('sha256').update('secret').digest('hex');
    harness.use({ ...OPEN, tokens: new Map([[digest, { name: 'viewer', scopes: ['read'] }]]) });
    // Let the token pass the check of the route, so that only `mayAct` is left to refuse it.
    const row = ROUTES[route] as { scope: string };
    const { scope } = row;
    row.scope = 'read';
    onTestFinished(() => void (row.scope = scope));
    const [method = '', path = ''] = route.split(' ');
    const { index } = harness.node.view();

    const answer = await harness.request(
      path.replace(':fingerprint', fingerprint).replaceAll(':', ''),
      {
        method,
        headers: { authorization: 'Bearer secret' },
        body: body && JSON.stringify(body).replace('FINGERPRINT', fingerprint),
      },
    );

    expect([answer.status, answer.jsonOrDetail()]).toEqual([
      403,
      `token viewer is not authorized: scope ${scope} is required`,
    ]);
    expect(harness.node.view().index).toBe(index);
  });
});

describe('a refusal stops an answer', () => {
  it('by a link, if its recipient has left', async () => {
    const phone = await PhoneHarness.open();
    await phone.fire('A');
    phone.configure('', (source) =>
      source.replaceAll(/\bana\b/g, 'cem').replace(ANA, '+15005550077'),
    );
    const [link = ''] = /\/ack\/\w+/.exec(phone.twilio.textsTo(ANA).join()) ?? [];
    expect((await phone.harness.request(link, { method: 'POST' })).status).toBe(410);
    expect(await phone.acks()).toEqual([]);
  });

  it('in a chat, by a stranger', async () => {
    const rig = await paged(CONFIG.replace('interactive: true', '$&, known_people_only: true'));
    expect(await rig.press(0, 'Acknowledge', { userId: 'U9', userName: 'eve' })).toBe(
      'Nothing changed: only people in the configuration can answer here. Ask an administrator to add your slack_id, or use the web interface.',
    );
    expect(rig.node.view().state.acks.size).toBe(0);
  });

  it('by SMS, from the phone of a receiver', async () => {
    const phone = await PhoneHarness.open();
    phone.configure('known_people_only: true', (source) => source.replace(']\npeople: [', ', '));
    await phone.fire('A');
    await phone.lead();
    expect(await phone.text(ANA, phone.twilio.codeOf(ANA))).toContain(
      'Nothing changed: only people in the configuration can answer here. Use the web interface.',
    );
    expect(await phone.acks()).toEqual([]);
  });
});
