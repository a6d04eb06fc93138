/** A request for help belongs to its incident. The responders' phones are a mock of ntfy. */

import { expect, test } from 'vitest';
import { incidentAddress } from '../../../../src/io/base/lib/text/incident-id.ts';
import { fingerprintOf } from '../../../projections/on-call/scenario.ts';
import { configFile, Receiver, scratch, start, until } from '../program.ts';

test('a request for help ends with its incident, and tells the responder why it has ended', async () => {
  const folder = await scratch();
  const ntfy = await Receiver.listen();
  const people = ['ana', 'ben', 'cy', 'dee'].map(
    (name) => `{name: ${name}, ntfy_configs: [{api_url: '${ntfy.url}', topic: ${name}}]}`,
  );
  const config = await configFile(
    folder,
    `
trouble_alerts: false
route: {receiver: chat, escalation: ops, group_by: [alertname], group_wait: 0s, group_interval: 1s}
receivers: [{name: chat}]
people: [${people.join(', ')}]
escalations: [{name: ops, steps: [{notify: [ana], wait: 1h}]}]`,
  );
  const node = await start({ config, dataDir: `${folder}/data` });
  const host = (instance: string) => ({ alertname: 'EdgeDown', instance });
  const push = (labels: object, more = {}) => node.post('/api/v2/alerts', [{ labels, ...more }]);
  const resolve = (labels: object) => push(labels, { endsAt: new Date().toISOString() });
  const messagesTo = (name: string) =>
    ntfy.notifications
      .filter(({ topic }) => topic === name)
      .map(({ title, message }) => `${title}\n${message}`);
  const message = async (name: string, n: number) => {
    await until(() => messagesTo(name).length >= n);
    return messagesTo(name)[n - 1];
  };
  const openPages = async () =>
    (await node.get('/tocsin/v1/pages')).pages.map(({ to }) => to).sort();
  await push(host('web-1'));
  const incident = incidentAddress(Date.now(), fingerprintOf(host('web-1')));
  await push(host('web-2'));
  const ask = async (to: string) => {
    const body = { to, incident, author: 'ana', summary: 'EdgeDown on 2 hosts: join the call' };
    return (await (await node.post('/tocsin/v1/pages', body)).json()).fingerprint;
  };
  const cancel = (page: string, author: string) =>
    node.post('/tocsin/v1/alerts/close', { alerts: [page], author });
  await node.post('/tocsin/v1/alerts/notes', {
    incident,
    author: 'ana',
    text: 'The uplink is down',
  });

  // The page says what is wrong, who asks, and what is known.
  await ask('ben');
  expect(await message('ben', 1)).toMatch(
    /^\[FIRING:1\] Page from ana to ben: EdgeDown on 2 hosts.*\n[^]*Note from ana: The uplink is down/,
  );

  const linkPage = async () => {
    const [link] = /\/ack\/\w+/.exec(
      JSON.stringify(ntfy.notifications.find(({ topic }) => topic === 'ben')),
    );
    return (await fetch(node.url(link))).text();
  };
  expect(await linkPage()).toContain('The uplink is down');
  expect(await linkPage()).not.toContain('alertname=');

  // A cancellation is no recovery.
  const [toCy, toDee] = await Promise.all(['cy', 'dee'].map(ask));
  await Promise.all([message('cy', 1), message('dee', 1)]);
  await cancel(toCy, 'ana');
  await cancel(toDee, 'ben');
  expect(await message('cy', 2)).toMatch(
    /^\[CLOSED\] ana no longer needs your help\. The incident still fires\.\nThe request was: EdgeDown on 2 hosts/,
  );
  expect(await message('dee', 2)).toContain('ben has closed the request of ana for your help.');

  // The incident outlasts the alert that it is named after.
  await resolve(host('web-1'));
  await until(async () => {
    const { firing } = await node.get(`/tocsin/v1/history/incidents/${incident}`);
    return firing?.length === 1;
  });
  expect(await openPages()).toEqual(['ben']);
  await resolve(host('web-2'));
  expect(await message('ben', 2)).toMatch(
    /^\[RESOLVED\] The incident is over, and ana no longer needs your help\./,
  );
  expect(await linkPage()).toContain('The incident is over');
  expect(await openPages()).toEqual([]);

  // The alert returns to its incident, and ben has not answered. The cancelled requests stay closed.
  await push(host('web-2'));
  await expect.poll(openPages, { timeout: 6_000 }).toEqual(['ben']);
  expect(await message('ben', 3)).toMatch(
    /^\[FIRING:1\] Page from ana to ben: EdgeDown on 2 hosts/,
  );
}, 60_000);
