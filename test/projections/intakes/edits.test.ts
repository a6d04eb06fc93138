/** What an edit of an intake does to its open alerts. */

import { describe, expect, it } from 'vitest';
import { labelValue } from '../../../src/commands/labels.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { edited } from '../reload/site.ts';
import { BASE, KEY, Tools, ZABBIX } from './tools.ts';

const RENAMED = edited(ZABBIX, ['zabbix', 'monitoring']);
const opened = (owner: 'file' | 'API'): Tools =>
  new Tools(owner).sends('trigger', 'disk').at('1:00');

describe.each(['file', 'API'] as const)('an edit by the %s', (owner) => {
  it.each([
    ['the key', edited(ZABBIX, [KEY, `new-${KEY}`])],
    [
      'the labels and the severity',
      edited(ZABBIX, ['routes', 'labels: {team: web}, severity: info, routes']),
    ],
  ])('of %s changes nothing that people get', (_, item) => {
    expect(opened(owner).intakes(item).at('45:00').got()).toEqual(opened(owner).at('45:00').got());
  });

  it('keeps the alerts and the escalation of a new name with the old key', () => {
    const site = opened(owner).intakes(RENAMED).at('11:00');
    expect(site.firing().map(({ labels }) => labelValue(labels, 'intake'))).toEqual(['monitoring']);
    expect(site.got('ben')).toEqual(['10:00 ben-push: disk']);
    expect(site.got().join()).not.toContain('-disk');
    expect([...entries(site.state.intakes)]).toMatchObject([['monitoring', { open: 1 }]]);
    site.sends('close', 'disk', { intake: 'monitoring' }).at('30:00');
    expect(site.firing()).toEqual([]);
    expect(site.got('ben').at(-1)).toContain('-disk');
  });

  it('keeps the acknowledgement through a rename', () => {
    const site = opened(owner).sends('acknowledge', 'disk').intakes(RENAMED).at('45:00');
    expect(site.got('ana')).toEqual(['0:00 ana-push: disk']);
  });

  it('ends the alerts of a removed intake, and says that they have not recovered', () => {
    const site = opened(owner).intakes().at('11:00');
    expect([...entries(site.state.alerts)].map(([, each]) => each.unrecovered)).toEqual(['edited']);
    expect([site.state.intakes.size, site.state.intakeAlerts.size]).toEqual([0, 0]);
    expect(site.got('chat')).toEqual(['0:00 chat-room: disk', '5:00 chat-room: -disk']);
    expect(site.got('ben')).toEqual([]);
  });

  it('applies a shorter and a longer close_after to open alerts', () => {
    const lasting = (span: string): string =>
      edited(ZABBIX, ['routes', `close_after: ${span}, routes`]);
    const answered = opened(owner).sends('acknowledge', 'disk', { user: 'ana' });
    expect(answered.intakes(lasting('2m')).at('2:01').firing()).toEqual([]);
    const site = opened(owner).intakes(lasting('2m')).intakes(lasting('1h'));
    expect(site.at('59:00').firing()).toHaveLength(1);
  });

  it('pages for an open alert once its intake has a policy, whatever the name of the alert', () => {
    const site = new Tools(owner, [`{name: zabbix, key: ${KEY}}`]);
    site
      .sends('trigger', 'disk', { labels: { alertname: 'Disk' } })
      .at('1:00')
      .intakes(ZABBIX);
    expect(site.at('2:00').got('ana')).toEqual(['1:00 ana-push: disk']);
  });
});

it('changes nothing that people get if the file takes over an intake of the API', () => {
  const site = opened('API').reload(`${BASE}intakes: [${ZABBIX}]\n`).at('45:00');
  expect(site.got()).toEqual(opened('API').at('45:00').got());
  expect(site.state.facts.replaced).toBeUndefined();
});
