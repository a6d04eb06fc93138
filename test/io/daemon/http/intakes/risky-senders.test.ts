/** An intake warns if a request shows that the settings of its sender can lose a page. */

import { expect, it } from 'vitest';
import { intakeStatus } from '../../../../../src/io/service/queries/sources/intakes.ts';
import { KEY, mapping } from '../../../connectors/intakes/fixtures.ts';
import type { ApiHarness } from '../harness.ts';
import { ALERTS, ENQUEUE, genie, lastRefusal, open, openIds, WEBHOOK } from './harness.ts';

type Send = (harness: ApiHarness) => Promise<unknown>;

const link = (query: string): string => `https://zabbix.example.com/tr_events.php?${query}`;

const zabbix =
  (alias: string, query: string): Send =>
  (harness) =>
    genie(harness, ALERTS, { alias, message: 'Down', details: { Problem: link(query) } });

const event =
  (dedup_key: string, summary: string, more: object = {}): Send =>
  (harness) =>
    harness.post(ENQUEUE, {
      routing_key: KEY,
      event_action: 'trigger',
      dedup_key,
      payload: { summary, severity: 'critical', source: 'db-1' },
      ...more,
    });

const gatus =
  (more: object = {}): Send =>
  (harness) =>
    harness.post(WEBHOOK, {
      alert_uid: 'web/Shop',
      title: 'Shop is down',
      state: 'alerting',
      ...more,
    });

const OLD_QUERY = 'triggerid=22391&eventid=4711#&eventid=22391';
const oldZabbix = zabbix('22391', OLD_QUERY);

it.each<readonly [string, Send, string]>([
  ["Zabbix with the trigger's id", oldZabbix, 'event_id'],
  [
    "the same in PagerDuty's format",
    event('22391', 'Down', { links: [{ href: link(OLD_QUERY) }] }),
    'event_id',
  ],
  ['a service of Nagios', event('db-1/disk', 'disk on db-1: full'), 'tocsin-event'],
  ['a host of Nagios', event('db-1', 'db-1 is DOWN: no answer'), 'tocsin-event'],
  [
    'an old command with the new script',
    event('db-1', 'db-1 is DOWN: ', { changed: '' }),
    'tocsin-event',
  ],
  ['Netdata', event('db-1/disk_space._/usage', 'db-1 is critical: usage = 99%'), 'tocsin-event'],
  ["Uptime Kuma in PagerDuty's format", event('Uptime Kuma/7', 'Down'), 'Uptime Kuma'],
  ['Gatus', gatus(), 'Gatus'],
])('warns of %s, and opens the alert', async (_, send, word) => {
  const harness = await open();
  await send(harness);
  expect(openIds(harness)).toHaveLength(1);
  expect(lastRefusal(harness)).toMatch(new RegExp(`^accepted, but .*${word}.*docs/guides/`));
  expect(intakeStatus(harness.node.view().state, 'zabbix', 0)?.lastRefusal?.isWarning).toBe(true);
});

it.each<readonly [string, Send]>([
  ['Zabbix with its defaults', zabbix('4711', 'triggerid=22391&eventid=4711')],
  ['Nagios with a start', event('db-1/disk', 'disk on db-1: full', { changed: '1799118000' })],
  [
    'a service of Nagios that was never OK',
    event('db-1/disk', 'disk on db-1: full', { changed: '0' }),
  ],
  ["a user's own call of the script", event('raid/db-1', 'The RAID of db-1 is degraded')],
  ['Gatus with a start', gatus({ changed: 'now' })],
])('does not warn of %s', async (_, send) => {
  const harness = await open();
  await send(harness);
  expect([openIds(harness).length, lastRefusal(harness)]).toEqual([1, undefined]);
});

it.each([
  [{}, expect.stringContaining('healthchecks')],
  [{ changed: '{{ now.UnixMilli }}' }, undefined],
])('warns of healthchecks only if its mapping lacks `changed`: %j', async (more, warning) => {
  const harness = await open({ mapping: mapping({ id: '{{ .code }}', ...more }) });
  await harness.post(WEBHOOK, { code: '31365bce', name: 'Backup', status: 'down' });
  expect(lastRefusal(harness)).toEqual(warning);
});

it('never lets a warning hide a refusal', async () => {
  const harness = await open();
  await oldZabbix(harness);
  await harness.post(WEBHOOK, '[]');
  harness.clock.advance(60_000);
  await oldZabbix(harness);
  expect(lastRefusal(harness)).toContain('not a JSON object');
});
