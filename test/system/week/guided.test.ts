/** A week on call with nothing but the defaults of `tocsin init` and the guided setup. `week.ts` describes the ledgers. */

import { expect, test } from 'vitest';
import { TEST_PAGE_SUMMARY } from '../../../src/io/base/lib/text/test-page.ts';
import { disk, play, type Alert } from './week.ts';

const GUIDED = { isGuided: true };
const ONLY_PUSH = { isGuided: true, hasNoTwilio: true };

const alert = (alertname: string, labels: Readonly<Record<string, string>> = {}): Alert => ({
  labels: { alertname, instance: 'db-1', ...labels },
  annotations: { summary: 'Something is wrong' },
});

test('Ana acknowledges an alert in staging: the same alert in production still pages', async () => {
  const down = (env: string): Alert => alert('HostDown', { severity: 'critical', env });
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.fires(down('staging')),
      '03:02': (week) => week.repliesBySms('ana'),
      '03:10': (week) => week.fires(down('production')),
      '03:16': (week) => week.pressesKey('ana', '1'),
      '03:40': null,
    },
    GUIDED,
  );
  expect(woken).toEqual(['03:00 ana', '03:10 ana', '03:15 ana call']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:00:00 ben ntfy 2   [SHIFT] ben in primary | Upcoming shift: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    02:00:00 cem ntfy 2   [SHIFT] cem in secondary | Upcoming shift: cem is on call in secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    03:00:00 > HostDown db-1 critical staging fires
    03:00:05 ana ntfy 5   [FIRING:1] HostDown on db-1 (critical, staging) | Something is wrong | Escalation on-call, step 1.
    03:00:05 ana SMS      FIRING HostDown on db-1 (critical, staging): Something is wrong | Ack: LINK | Reply CODE to acknowledge
    03:02:00 > ana replies with the code, and reads: Acknowledged by ana.
    03:10:00 > HostDown db-1 critical production fires
    03:10:05 ana ntfy 5   [FIRING:2] HostDown on db-1 env=production (critical) | Something is wrong | You have acknowledged db-1 env=staging. | Escalation on-call, step 1.
    03:10:05 ana SMS      FIRING (2) HostDown on db-1 env=production (critical): Something is wrong. You have acknowledged db-1 env=staging. | Ack: LINK | Reply CODE to acknowledge
    03:15:05 ana call     This is Tocsin. 2 alerts are firing. HostDown on db-1 env=production (critical): Something is wrong. You have acknowledged db-1 env=staging. Escalation on-call, step 1. Press 1 to acknowledge. Press 2 to escalate.
    03:16:00 > ana presses 1 in the call, and hears: Acknowledged by ana.
    "
  `);
});

test('staging and production fail in the same minute: the page names both', async () => {
  const down = (env: string): Alert => alert('HostDown', { severity: 'critical', env });
  const { ledger } = await play(
    {
      '03:00': (week) => week.fires(down('staging'), down('production')),
      '03:01': null,
    },
    GUIDED,
  );
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:00:00 ben ntfy 2   [SHIFT] ben in primary | Upcoming shift: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    02:00:00 cem ntfy 2   [SHIFT] cem in secondary | Upcoming shift: cem is on call in secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    03:00:00 > HostDown db-1 critical staging fires, and 1 more
    03:00:05 ana ntfy 5   [FIRING:2] HostDown on db-1 env=production, db-1 env=staging (critical) | Something is wrong | Escalation on-call, step 1.
    03:00:05 ana SMS      FIRING (2) HostDown on db-1 env=production, db-1 env=staging (critical): Something is wrong | Ack: LINK | Reply CODE to acknowledge
    "
  `);
});

test('Ana acknowledges and dozes off: she is paged again after four hours, and then Ben', async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.fires(disk('critical')),
      '03:02': (week) => week.usesLink('ana'),
      '07:20': null,
    },
    ONLY_PUSH,
  );
  expect(woken).toEqual(['03:00 ana', '07:02 ana', '07:17 ben']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:00:00 ben ntfy 2   [SHIFT] ben in primary | Upcoming shift: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    02:00:00 cem ntfy 2   [SHIFT] cem in secondary | Upcoming shift: cem is on call in secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    03:00:00 > DiskFull db-1 critical fires
    03:00:05 ana ntfy 5   [FIRING:1] DiskFull on db-1 (critical) | Disk is over 95% full | Escalation on-call, step 1.
    03:02:00 > ana uses the link, and gets the status 200
    07:02:00 ana ntfy 5   [FIRING:1] DiskFull on db-1 (critical) | Disk is over 95% full | You had it, but the acknowledgement ran out. | Escalation on-call, step 1.
    07:17:00 ben ntfy 5   [FIRING:1] DiskFull on db-1 (critical) | Disk is over 95% full | ana had it, but the acknowledgement ran out. | Escalation on-call, step 2.
    "
  `);
});

test('error, an unknown severity and a missing severity page', async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.fires(alert('Errors', { severity: 'error' })),
      '03:01': (week) => week.fires(alert('Unknown', { severity: 'wake-me' })),
      '03:02': (week) => week.fires(alert('Missing')),
      '03:03': (week) => week.fires(alert('Shouted', { severity: 'CRITICAL' })),
      '03:04': null,
    },
    ONLY_PUSH,
  );
  expect(woken).toEqual(['03:00 ana', '03:01 ana', '03:02 ana', '03:03 ana']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:00:00 ben ntfy 2   [SHIFT] ben in primary | Upcoming shift: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    02:00:00 cem ntfy 2   [SHIFT] cem in secondary | Upcoming shift: cem is on call in secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    03:00:00 > Errors db-1 error fires
    03:00:05 ana ntfy 5   [FIRING:1] Errors on db-1 (error) | Something is wrong | Escalation on-call, step 1.
    03:01:00 > Unknown db-1 wake-me fires
    03:01:05 ana ntfy 5   [FIRING:1] Unknown on db-1 (wake-me) | Something is wrong | Escalation on-call, step 1.
    03:02:00 > Missing db-1 fires
    03:02:05 ana ntfy 5   [FIRING:1] Missing on db-1 | Something is wrong | Escalation on-call, step 1.
    03:03:00 > Shouted db-1 CRITICAL fires
    03:03:05 ana ntfy 5   [FIRING:1] Shouted on db-1 (CRITICAL) | Something is wrong | Escalation on-call, step 1.
    "
  `);
});

test('warnings let Ana sleep, and Watchdog and info do not reach her', async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.fires(disk('warning')),
      '03:01': (week) => week.fires(alert('Shouted', { severity: 'WARN' })),
      '03:02': (week) => week.fires(alert('Watchdog'), alert('Note', { severity: 'Info' })),
      '03:03': (week) => week.toolSends('trigger', '4711', { labels: { severity: 'minor' } }),
      '06:00': null,
    },
    GUIDED,
  );
  expect(woken).toEqual([]);
  expect(ledger).not.toMatch(/ana (?:SMS|call)/);
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:00:00 ben ntfy 2   [SHIFT] ben in primary | Upcoming shift: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    02:00:00 cem ntfy 2   [SHIFT] cem in secondary | Upcoming shift: cem is on call in secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    03:00:00 > DiskFull db-1 warning fires
    03:00:05 ana ntfy 2   [FIRING:1] DiskFull on db-1 (warning) | Disk is over 80% full | Escalation can-wait, step 1.
    03:01:00 > Shouted db-1 WARN fires
    03:01:05 ana ntfy 2   [FIRING:1] Shouted on db-1 (WARN) | Something is wrong | Escalation can-wait, step 1.
    03:02:00 > Watchdog db-1 fires, and 1 more
    03:03:00 > zabbix sends trigger 4711
    03:03:00 ana ntfy 2   [FIRING:1] Alert (zabbix, minor) | 1 alert is firing. | Labels: intake_id=4711 | Escalation can-wait, step 1.
    "
  `);
});

test('a gap in a schedule is announced without a sound', async () => {
  const rotation = '{people: [fay], start: 2024-01-24T09:00, end: 2024-03-08T09:00, shift: 1w}';
  const sections = `
people: [{name: fay, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
schedules: [{name: office, gaps: {warn_before: 2d}, rotations: [${rotation}]}]`;
  const { ledger, woken } = await play({ '09:05': null }, { ...GUIDED, sections });
  expect(woken).toEqual([]);
  expect(ledger).toMatch(/ben ntfy 2 .*Nobody is on call in the schedule office/);
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:00:00 ben ntfy 2   [SHIFT] ben in primary | Upcoming shift: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    02:00:00 cem ntfy 2   [SHIFT] cem in secondary | Upcoming shift: cem is on call in secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    09:00:05 ben ntfy 2   [FIRING:1] TocsinScheduleGap on schedule=office | Nobody is on call in the schedule office from Fri 2024-03-08 09:00 on (UTC) | To fill the gap, add a rotation, or run \`tocsin oncall override\`. | Escalation can-wait, step 1.
    "
  `);
});

test('the test page of the setup goes only to its person, although it has no severity', async () => {
  const page = { to: 'cem', summary: 'Test page', author: 'ana' };
  const { woken } = await play(
    { '03:00': (week) => week.posts('/tocsin/v1/pages', page), '03:04': null },
    GUIDED,
  );
  expect(woken).toEqual(['03:00 cem']);
});

test('nobody answers a test page: the last message says that the test has ended', async () => {
  const page = { to: 'cem', summary: TEST_PAGE_SUMMARY, author: 'ana' };
  const { ledger } = await play(
    { '03:00': (week) => week.posts('/tocsin/v1/pages', page), '03:20': null },
    ONLY_PUSH,
  );
  expect(ledger).toContain(
    '[EXPIRED] Page from ana to cem was a test, and has ended without an answer. | This message needs no answer.\n',
  );
  expect(ledger).not.toMatch(/resolved|problem/i);
});

test('Ben comes on call, and hears of the alert that Ana has acknowledged', async () => {
  const { ledger, woken } = await play(
    {
      '07:00': (week) => week.fires(disk('critical')),
      '07:02': (week) => week.repliesBySms('ana'),
      '11:04': null,
    },
    GUIDED,
  );
  expect(woken).toEqual(['07:00 ana', '11:02 ben']);
  expect(ledger).toMatch(/09:00:00 ben ntfy 2 .*Acknowledged and still firing: DiskFull on db-1/);
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:00:00 ben ntfy 2   [SHIFT] ben in primary | Upcoming shift: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    02:00:00 cem ntfy 2   [SHIFT] cem in secondary | Upcoming shift: cem is on call in secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    07:00:00 > DiskFull db-1 critical fires
    07:00:05 ana ntfy 5   [FIRING:1] DiskFull on db-1 (critical) | Disk is over 95% full | Escalation on-call, step 1.
    07:00:05 ana SMS      FIRING DiskFull on db-1 (critical): Disk is over 95% full | Ack: LINK | Reply CODE to acknowledge
    07:02:00 > ana replies with the code, and reads: Acknowledged by ana.
    09:00:00 ben ntfy 2   [SHIFT] ben in primary | Shift started: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC). Acknowledged and still firing: DiskFull on db-1 (critical).
    09:00:00 cem ntfy 2   [SHIFT] cem in secondary | Shift started: cem is on call in secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC). Acknowledged and still firing: DiskFull on db-1 (critical).
    11:02:00 ben ntfy 5   [FIRING:1] DiskFull on db-1 (critical) | Disk is over 95% full | ana had it, but the acknowledgement ran out. | Escalation on-call, step 1.
    11:02:00 ana ntfy 2   [FIRING:1] DiskFull on db-1 (critical) | Your acknowledgement ran out. Pages go to whoever is on call. | Disk is over 95% full
    11:02:00 ben SMS      FIRING DiskFull on db-1 (critical): Disk is over 95% full. ana had it, but the acknowledgement ran out. | Ack: LINK | Reply CODE to acknowledge
    "
  `);
});

test('Twilio refuses the token: the push message pages, and `delivery_failures` tells Ana of the failing channels', async () => {
  const { ledger } = await play(
    {
      '02:55': (week) => week.twilioAnswers(401, { code: 20003, message: 'Authenticate' }),
      '03:00': (week) => week.fires(disk('critical')),
      '03:02': (week) => week.usesLink('ana'),
      '03:20': null,
    },
    { ...GUIDED, sections: 'delivery_failures: {severity: warning}' },
  );
  expect(ledger).toMatch(/03:00:05 ana ntfy 5 .*DiskFull/);
  expect(ledger).toMatch(
    /03:05:\d\d ana ntfy 2 .*Tocsin could not reach .*Twilio refuses the credentials/,
  );
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:00:00 ben ntfy 2   [SHIFT] ben in primary | Upcoming shift: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    02:00:00 cem ntfy 2   [SHIFT] cem in secondary | Upcoming shift: cem is on call in secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC).
    02:55:00 > Twilio answers every request with 401
    03:00:00 > DiskFull db-1 critical fires
    03:00:05 ana ntfy 5   [FIRING:1] DiskFull on db-1 (critical) | Disk is over 95% full | Escalation on-call, step 1.
    03:02:00 > ana uses the link, and gets the status 200
    03:05:10 ana ntfy 2   [FIRING:10] TocsinDeliveryFailing on ana's SMS, ana's Call, ben's SMS and 7 more (warning) | Tocsin could not reach ana's SMS: Twilio refuses the credentials as wrong or revoked. To fix it, replace the auth_token… | The last attempt failed, or the channel refuses messages, as after STOP. \`tocsin status\` and the web interface say why. A message or a test that gets through ends this alert. | Escalation can-wait, step 1.
    "
  `);
});

test('a page by hand to the primary schedule climbs to somebody else, also while the backup covers', async () => {
  const cover = { person: 'ben', endsAt: '2024-03-06T05:00:00Z', author: 'ben' };
  const page = { to: 'primary', summary: 'Customers cannot pay', author: 'support' };
  const { woken } = await play(
    {
      '02:30': (week) => week.posts('/tocsin/v1/schedules/primary/overrides', cover),
      '03:00': (week) => week.posts('/tocsin/v1/pages', page),
      '03:12': null,
    },
    ONLY_PUSH,
  );
  expect(woken).toEqual(['03:00 ben', '03:10 cem']);
});
