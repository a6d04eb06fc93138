/** A team's chat in step 1: who answers through its link, and that no view takes the chat for somebody on call. */

import { expect, it } from 'vitest';
import { ackUrlOf } from '../../../../../src/io/base/lib/ack-links.ts';
import { readerZone, timeText } from '../../../../../src/io/base/lib/text/reader-time.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { warningsIn } from '../../../../support/warnings.ts';
import { basic, KEY, openSite, type Client } from '../accounts/site.ts';
import { HOOK } from './company.ts';

/** Pages a policy whose step 1 has a schedule and a chat. ana is on call from `start` on. */
async function paged(start = '2020-01-06T09:00') {
  const site = await openSite();
  const { harness, node, ok, send } = site;
  const webhook_configs = HOOK.webhook_configs.map((each) => ({
    ...each,
    send_acknowledged: true,
  }));
  const rotations = [{ people: ['ana'], start, shift: '1w' }];
  await ok(KEY, 'PUT definitions/receivers/room', { webhook_configs });
  await ok(KEY, 'PUT definitions/schedules/east', { location: 'Asia/Tokyo', rotations });
  await ok(KEY, 'PUT definitions/schedules/first', { location: 'Europe/Berlin', rotations });
  await ok(KEY, 'PUT definitions/escalations/pay', {
    steps: [{ notify: ['first', 'room'], wait: '15m' }],
  });
  node.fold([{ kind: 'linkKey', key: 'the key' }]);
  const opened = await ok(KEY, 'POST pages', { to: 'pay', summary: 'Cards fail', author: 'cem' });
  node.decide();
  const { state } = node.view();
  const links = new Map(
    [...entries(state.notifications)].map(([id, row]) => [
      row.receiver,
      ackUrlOf(state, '', id, row),
    ]),
  );
  return {
    ...site,
    opened,
    show: async (client: Client) => (await send(client, `GET ${links.get('room')}`)).text,
    post: (client: Client, body: string, to = 'room') =>
      harness.request(links.get(to) ?? '', {
        method: 'POST',
        headers: { ...client, 'content-type': 'application/x-www-form-urlencoded' },
        body,
      }),
    authors: async () =>
      ((await send(KEY, 'GET acks')).json() as { author: string }[]).map(({ author }) => author),
  };
}

it('a signed-in reader answers under their own name, except through the link of another person', async () => {
  const { authors, join, post, show } = await paged();
  const ben = await join('ben', 'responder');
  expect(await show(ben)).toContain('Acknowledge as ben');
  expect(await show(basic('ben'))).toContain('Acknowledge as ben');
  expect((await post({ ...ben, origin: 'https://other.example' }, 'needsName=true')).status).toBe(
    400,
  );
  await post(ben, 'needsName=true&name=ana');
  expect(await authors()).toEqual(['ben']);
  await post(ben, 'action=take', 'ana');
  expect(await authors()).toEqual(['ana']);
});

it('a guest and a viewer give a name that is marked, and a program answers as the receiver', async () => {
  const { authors, join, post, show } = await paged();
  expect(await show({})).not.toContain('as room');
  expect((await post({}, 'needsName=true&name=+')).status).toBe(400);
  await post({}, '');
  expect(await authors()).toEqual(['room']);
  expect((await post({}, 'action=take&name=<b>ana')).text).not.toContain('<b>');
  expect(await authors()).toEqual(['<b>ana (via room)']);
  await post(await join('ben', 'viewer'), 'action=take&name=ben');
  expect(await authors()).toEqual(['ben (via room)']);
});

it('a reader can undo only their own acknowledgement', async () => {
  const { authors, post } = await paged();
  expect((await post({}, '', 'ana')).text).toContain('Undo my acknowledgement');
  expect((await post({}, 'action=unacknowledge&name=ana')).status).toBe(409);
  expect(await authors()).toEqual(['ana']);
  await post({}, 'action=unacknowledge', 'ana');
  expect(await authors()).toEqual([]);
});

it('after Undo, the button Escalate names the step that follows the repeated first page', async () => {
  const { node, ok, post } = await paged();
  const steps = [{ notify: ['first', 'room'], wait: '15m' }, { notify: ['ben'] }];
  await ok(KEY, 'PUT definitions/escalations/pay', { steps });
  await post({}, '', 'ana');
  node.decide();
  expect((await post({}, 'action=unacknowledge', 'ana')).text).toContain('Escalate to ben');
});

it('the chat is not among those who are paged', async () => {
  const { ok, opened } = await paged();
  expect(opened).toMatchObject({ course: { notifies: ['ana'] } });
  expect(JSON.stringify(await ok(KEY, 'GET alerts/details'))).toContain(
    '"next":["ana"],"paging":["ana"]',
  );
});

it('the chat does not hide that nobody is on call', async () => {
  const { ok, opened, show } = await paged('2099-01-05T09:00');
  expect(opened['warnings']).toEqual([expect.stringContaining('only a chat is notified')]);
  expect(await show({})).toContain('value="escalate"');
  expect(JSON.stringify(await ok(KEY, 'GET alerts/details'))).toContain('"reachesNobody"');
});

it('the chat reads times in the zone of its team', async () => {
  const zone = readerZone((await paged()).node.view().state, { escalation: 'pay' });
  const now = Date.parse('2027-01-04T22:30Z');
  expect(timeText(now + 3_600_000, now, zone)).toBe('2027-01-05 00:30 Berlin time (in 60 minutes)');
});

it('a policy that keeps only its chat warns of the catch-all, until the catch-all has the proposed matcher', async () => {
  const { ok } = await paged();
  const policy = (name: string) => ({ steps: [{ notify: [name] }] });
  const putCatchAll = (...matchers: string[]) =>
    ok(KEY, 'PUT definitions/subscriptions/rest', {
      matchers,
      escalation: 'others',
      otherwise: true,
    });
  const preview = async (draft: object) =>
    JSON.stringify(
      warningsIn(await ok(KEY, 'POST definitions/escalations/pay/dry-run', { definition: draft })),
    ).replaceAll('\\', '');
  await ok(KEY, 'PUT definitions/teams/core', { people: ['ana'] });
  await ok(KEY, 'PUT definitions/escalations/others', { ...policy('east'), team: 'core' });
  await ok(KEY, 'PUT definitions/subscriptions/pay', {
    matchers: ['team="pay"'],
    escalation: 'pay',
  });
  await putCatchAll('severity="warning"');
  expect(await preview(policy('room'))).toMatch(
    /catch-all "rest" of the team "core" also gets .* names no person .* team!="pay" to the subscription "rest"/,
  );
  expect(await preview({ ...policy('first'), urgency: 'low' })).toContain('"pay" has low urgency');
  expect(await preview(policy('first'))).not.toContain('catch-all');
  await putCatchAll('severity="warning"', 'team!="pay"');
  expect(await preview(policy('room'))).not.toContain('catch-all');
});

it('a quiet policy that keeps only its chat gets no warning', async () => {
  const { ok } = await paged();
  const quiet = (...notify: string[]) => ({ urgency: 'low', steps: [{ notify }] });
  await ok(KEY, 'PUT definitions/escalations/others', quiet('east'));
  await ok(KEY, 'PUT definitions/escalations/quiet', quiet('first', 'room'));
  const matchers = ['severity="warning"'];
  await ok(KEY, 'PUT definitions/subscriptions/rest', {
    matchers,
    escalation: 'others',
    otherwise: true,
  });
  await ok(KEY, 'PUT definitions/subscriptions/pay', {
    matchers: [...matchers, 'team="pay"'],
    escalation: 'quiet',
  });
  const answer = await ok(KEY, 'POST definitions/escalations/quiet/dry-run', {
    definition: quiet('room'),
  });
  expect(warningsIn(answer)).toEqual([]);
});
