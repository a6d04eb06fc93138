/** What people get when a tool opens, repeats, acknowledges and closes alerts through an intake. */

import { describe, expect, it } from 'vitest';
import { labelValue } from '../../../src/commands/labels.ts';
import { auditEvents } from '../../../src/projections/fold/state/audit.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { deferredAlerts } from '../../../src/projections/views/sources/registry.ts';
import { edited, modelOf } from '../reload/site.ts';
import { BASE, KEY, Tools, ZABBIX } from './tools.ts';

const warning = { labels: { severity: 'warning' } };
const item = (host: string) => ({ labels: { intake_id: 'group', alertname: 'Disk', host } });

describe.each(['file', 'API'] as const)('an intake of the %s', (owner) => {
  it('pages at once and alone for each id, and tells of a close at once', () => {
    const site = new Tools(owner).sends('trigger', 'disk').at('0:10').sends('trigger', 'cpu');
    site.at('1:00').sends('close', 'disk').at('11:00');
    expect(site.got()).toEqual([
      '0:00 ana-push: disk',
      '0:00 chat-room: disk',
      '0:10 ana-push: cpu',
      '0:10 chat-room: cpu',
      '1:00 ana-push: -disk',
      '1:00 chat-room: -disk',
      '3:10 ana-call: cpu',
      '10:10 ben-push: cpu',
    ]);
  });

  it('keeps an alert until close_after has passed without a trigger', () => {
    const site = new Tools(owner, [edited(ZABBIX, ['routes', 'close_after: 1h, routes'])]);
    site.sends('trigger', 'disk').wait('40m').sends('trigger', 'disk').wait('59m');
    expect(site.firing()).toHaveLength(1);
    site.wait('61s');
    expect([...entries(site.state.alerts)].map(([, each]) => each.unrecovered)).toEqual([
      'expired',
    ]);
    expect(site.state.intakeAlerts.size).toBe(0);
  });

  it('pages nobody for a repeat, which keeps the acknowledgement and the labels', () => {
    const site = new Tools(owner).sends('trigger', 'disk', { annotations: { summary: '90 %' } });
    site.at('1:00').sends('acknowledge', 'disk', { user: 'ben' }).at('2:00');
    site.sends('trigger', 'disk', { ...warning, annotations: { summary: '95 %' } }).at('50:00');
    expect(site.got('ana')).toEqual(['0:00 ana-push: disk', '1:10 ana-push: disk (acknowledged)']);
    expect(site.firing().map(({ annotations }) => annotations)).toEqual([['summary', '95 %']]);
    expect([...entries(site.state.acks)].map(([, { author }]) => author)).toEqual(['ben']);
  });

  it.each([true, false])('pages at once for a higher severity; acknowledged before: %s', (acks) => {
    const site = new Tools(owner).sends('trigger', 'disk', warning).at('1:00');
    if (acks) site.sends('acknowledge', 'disk');
    site.at('2:00').sends('trigger', 'disk').at('2:30');
    expect(site.got()).toEqual([
      '0:00 ana-push: disk(warning)',
      '0:00 chat-room: disk(warning)',
      ...(acks ? ['1:10 ana-push: disk(warning) (acknowledged)'] : []),
      '2:00 ana-push: disk',
      '2:00 chat-room: disk',
    ]);
    site.sends('close', 'disk').at('30:00');
    expect(site.got('chat').slice(2)).toEqual(['2:30 chat-room: -disk -disk(warning)']);
    expect(site.firing()).toEqual([]);
  });

  it('pages for a higher severity that takes another route', () => {
    const routes = "[{matchers: ['severity=critical'], escalation: ops}, {receiver: mail}]";
    const site = new Tools(owner, [`{name: zabbix, key: ${KEY}, routes: ${routes}}`]);
    site.sends('trigger', 'disk', warning).at('2:00').sends('trigger', 'disk').at('4:00');
    site.sends('close', 'disk').at('30:00');
    expect(site.got('ana')).toEqual(['2:00 ana-push: disk', '4:00 ana-push: -disk']);
    expect(site.got('mail')).toEqual([
      '0:00 mail-box: disk(warning)',
      '5:00 mail-box: -disk(warning)',
    ]);
  });

  it('pages at once for a return after an acknowledgement and a close', () => {
    const site = new Tools(owner).sends('trigger', 'disk').at('0:30').sends('acknowledge', 'disk');
    site.at('1:00').sends('close', 'disk').at('1:30').sends('trigger', 'disk').at('2:00');
    expect(site.got('ana')).toEqual([
      '0:00 ana-push: disk',
      '0:40 ana-push: disk (acknowledged)',
      '1:00 ana-push: -disk',
      '1:30 ana-push: disk',
    ]);
  });

  it('lets group_interval limit the messages of an alert that flaps, and still climbs', () => {
    const site = new Tools(owner);
    for (let i = 0; i < 60; i++)
      site.sends('trigger', 'disk').wait('20s').sends('close', 'disk').wait('10s');
    expect(site.got('chat').length).toBeLessThanOrEqual(14);
    expect(site.got('ben')).not.toEqual([]);
  });

  it('pages again when the sender withdraws its acknowledgement', () => {
    const site = new Tools(owner).sends('trigger', 'disk').at('1:00').sends('acknowledge', 'disk');
    expect([...entries(site.state.acks)].map(([, { author }]) => author)).toEqual(['zabbix']);
    site.at('2:00').sends('unacknowledge', 'disk').at('2:30');
    expect(site.got('ana')).toEqual([
      '0:00 ana-push: disk',
      '1:10 ana-push: disk (acknowledged)',
      '2:00 ana-push: disk',
    ]);
  });

  it.each(['close', 'acknowledge', 'unacknowledge', 'update'] as const)(
    'leaves nothing behind for %s of an id that is not open',
    (action) => {
      const site = new Tools(owner).sends(action, 'disk');
      const { acks, alerts, intakeAlerts, intakes } = site.state;
      expect([acks.size, alerts.size, intakeAlerts.size]).toEqual([0, 0, 0]);
      expect(get(intakes, 'zabbix')).toMatchObject({ open: 0, lastEvent: { effect: 'not open' } });
      expect(site.sends('trigger', 'disk').got('ana')).toEqual(['0:00 ana-push: disk']);
    },
  );

  it('pages for an update that raises the severity, and keeps the other labels and the text', () => {
    const site = new Tools(owner).sends('trigger', 'disk', {
      labels: { severity: 'warning', team: 'db' },
      annotations: { summary: 'full' },
    });
    site.at('1:00').sends('update', 'disk', { labels: { severity: 'info' } });
    site.at('2:00').sends('update', 'disk', { labels: { severity: 'critical' } });
    expect(site.at('2:30').got('ana')).toEqual([
      '0:00 ana-push: disk(warning)',
      '2:00 ana-push: disk',
    ]);
    expect(site.firing()).toMatchObject([
      { annotations: ['summary', 'full'], labels: expect.arrayContaining(['db']) },
    ]);
  });

  it('changes only the annotations that an update names', () => {
    const site = new Tools(owner).sends('trigger', 'disk', {
      annotations: { summary: 'a', url: 'b' },
    });
    site.sends('update', 'disk', { annotations: { summary: 'c' } });
    expect(site.firing()[0]?.annotations).toEqual(['summary', 'c', 'url', 'b']);
  });

  it("ignores a close that precedes the latest start by the sender's clock", () => {
    const site = new Tools(owner).sends('trigger', 'disk', { senderAt: 1_000 });
    site.sends('trigger', 'disk', { senderAt: 3_000 }).sends('close', 'disk', { senderAt: 2_000 });
    expect(site.firing()).toHaveLength(1);
    expect(site.sends('close', 'disk', { senderAt: 3_000 }).firing()).toEqual([]);
  });

  it('tells at once of each new item of a list, in the group of its incident', () => {
    const site = new Tools(owner)
      .sends('trigger', '1', item('a'))
      .at('1:00')
      .sends('trigger', '2', item('b'));
    expect(site.at('1:30').got('chat')).toEqual(['0:00 chat-room: a', '1:00 chat-room: a b']);
  });

  it('keeps two items apart that have the same labels', () => {
    const site = new Tools(owner).sends('trigger', '1', item('a')).sends('trigger', '2', item('a'));
    expect(site.firing()).toHaveLength(2);
    site.sends('close', '1');
    expect(site.firing().map(({ origin }) => origin?.intakeId)).toEqual(['2']);
  });

  it('lets a person close an alert, records who did, and opens it again at the next trigger', () => {
    const site = new Tools(owner)
      .sends('trigger', 'disk')
      .at('1:00')
      .closesByHand('disk')
      .at('12:00');
    expect(site.got('chat')).toEqual(['0:00 chat-room: disk', '1:00 chat-room: -disk']);
    expect(site.got('ben')).toEqual([]);
    expect([...entries(site.state.alerts)]).toMatchObject([
      [expect.any(String), { closedBy: { author: 'ana' } }],
    ]);
    expect(auditEvents(site.state, { before: Infinity, limit: 1 })).toMatchObject([
      { action: 'closeAlert', createdBy: 'ana' },
    ]);
    expect(site.sends('trigger', 'disk').firing()).toHaveLength(1);
  });

  it('marks the alert from before a rise of severity as closed too, so that no message reports a recovery', () => {
    const site = new Tools(owner)
      .sends('trigger', 'disk', warning)
      .at('1:00')
      .sends('trigger', 'disk');
    const ends = [...entries(site.at('2:00').closesByHand('disk').state.alerts)].map(
      ([, alert]) => alert,
    );
    const closed = { unrecovered: 'closed', closedBy: { author: 'ana' } };
    expect(ends).toMatchObject([closed, closed]);
  });

  it('does not count the time without a leader towards close_after', () => {
    const site = new Tools(owner, [edited(ZABBIX, ['routes', 'close_after: 10m, routes'])]);
    site.sends('trigger', 'disk').at('2:00').dies().at('32:00').leads('other').at('39:00');
    expect(
      [...entries(site.state.intakeAlerts)].map(([, row]) => site.clock(row.triggeredAt)),
    ).toEqual(['0:00']);
    expect(site.firing()[0]?.unreportedSince).toBeUndefined();
    expect(site.sends('acknowledge', 'disk', { user: 'ben' }).at('41:00').firing()).toEqual([]);
  });

  it('lets the tree decide without routes, where an acknowledgement holds no other problem', () => {
    const base = edited(
      BASE,
      ['  receiver: chat', '  receiver: chat\n  escalation: ops'],
      ['{name: ops,', '{name: ops, ack_hold: 1h,'],
    );
    const site = new Tools(owner, [`{name: zabbix, key: ${KEY}}`], base).sends('trigger', 'disk');
    site
      .at('1:00')
      .sends('acknowledge', 'disk', { user: 'ana' })
      .at('2:00')
      .sends('trigger', 'cpu');
    expect(site.at('6:00').got('ana-push')[0]).toBe('0:30 ana-push: disk');
    expect(site.got('ana-push')[1]).toMatch(/cpu/);
    expect(site.state.acks.size).toBe(1);
  });

  it('shares no route with a heartbeat of the same name, nor with a pushed alert', () => {
    const base = `${BASE}heartbeats: [{name: zabbix, interval: 1m, grace: 0s, labels: {intake: zabbix}, routes: [{receiver: mail, group_wait: 0s}]}]\n`;
    const site = new Tools(owner, [ZABBIX], base).sends('trigger', 'disk');
    site
      .push({ alertname: 'A', intake: 'zabbix', intake_id: 'pushed', severity: 'critical' })
      .at('2:00');
    expect(site.got()).toEqual([
      '0:00 ana-push: disk',
      '0:00 chat-room: disk',
      '0:30 chat-room: pushed',
      '1:00 mail-box: ()',
    ]);
  });
});

it('defers an alert at max_alerts, and fires it with its newest text once there is room', () => {
  const site = new Tools('file').config(modelOf(`${BASE}intakes: [${ZABBIX}]`), { maxAlerts: 1 });
  site
    .sends('trigger', 'disk')
    .sends('trigger', 'cpu')
    .sends('trigger', 'gone')
    .sends('close', 'gone');
  site.sends('trigger', 'cpu', { annotations: { summary: 'newest' } });
  expect([deferredAlerts(site.state), get(site.state.intakes, 'zabbix')?.open]).toEqual([1, 2]);
  site.at('1:00').sends('close', 'disk').wait('2h');
  expect(
    site.firing().map((each) => [labelValue(each.labels, 'intake_id'), each.annotations]),
  ).toEqual([['cpu', ['summary', 'newest']]]);
});
