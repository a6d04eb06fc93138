/** A week on call: what a page says. `week.ts` describes the team and the ledgers. */

import { expect, test } from 'vitest';
import { disk, host, hosts, play, type Week } from './week.ts';

const INHIBITION = {
  sections:
    'inhibit_rules: [{source_matchers: [severity=critical], target_matchers: [severity=warning], equal: [instance]}]',
};
const CHECK = {
  sections: "checks: [{name: DiskFull, series: '*.disk', above: {warning: 80, critical: 95}}]",
};
const JOB = { sections: "heartbeats: [{name: backup, cron: '30 2 * * *', grace: 30m}]" };

test('Ben has host 1, and host 2 fails: the page names host 2 first, and says who has host 1', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) => week.presses('ben', 'Acknowledge'),
    '03:10': (week) => week.fires(host(2)),
    '03:16': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:10 ana', '03:15 ana call']);
  expect(ledger).toContain('on node-2: No answer to ping. ben has acknowledged node-1.');
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:02:00 > ben presses Acknowledge in Slack, and reads: Acknowledged by ben.
    03:02:00 #ops edit 1  [FIRING:1] HostDown on node-1 | Acknowledged by ben
    03:02:10 ana ntfy 2   [ACKNOWLEDGED] ben has it: HostDown on node-1 | This message needs no answer.
    03:10:00 > HostDown node-2 fires
    03:10:30 ana ntfy 5   [FIRING:2] HostDown on node-2 | No answer to ping | ben has acknowledged node-1. | Escalation ops, step 1.
    03:10:30 ana SMS      FIRING (2) HostDown on node-2: No answer to ping. ben has acknowledged node-1. | Ack: LINK | Reply CODE to acknowledge
    03:10:30 #ops post 2  [FIRING:2] HostDown on node-2 | No answer to ping | ben has acknowledged node-1. | <LINK|More actions> | 1 of 2 alerts acknowledged by ben
    03:15:30 ana call     This is Tocsin. 2 alerts are firing. HostDown on node-2: No answer to ping. ben has acknowledged node-1. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    "
  `);
});

test('twelve hosts fail at once: one page has the alert, the count, the first hosts and the summary', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(...hosts(1, 12)),
    '03:06': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:05 ana call']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires, and 11 more
    03:00:30 ana ntfy 5   [FIRING:12] HostDown on node-1, node-2, node-3 and 9 more | No answer to ping | Affected: node-1, node-2, node-3, node-4, node-5, node-6, node-7, node-8, node-9, node-10, node-11, node-12. | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING (12) HostDown on node-1, node-2, node-3, node-4, node-5 and 7 more: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:12] HostDown on node-1, node-2, node-3 and 9 more | No answer to ping | Affected: node-1, node-2, node-3, node-4, node-5, node-6, node-7, node-8, node-9, node-10, node-11, node-12. | <LINK|More actions>
    03:05:30 ana call     This is Tocsin. 12 alerts are firing. HostDown on node-1, node-2, node-3 and 9 more: No answer to ping. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    "
  `);
});

test('a fourth host fails, and later the first heals: each message begins with that host', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(...hosts(1, 3)),
    '03:03': (week) => week.fires(host(4)),
    '03:07': (week) => week.heals(host(1)),
    '03:12': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:05 ana', '03:05 ana call']);
  expect(ledger).toContain('FIRING (4) HostDown on node-4');
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires, and 2 more
    03:00:30 ana ntfy 5   [FIRING:3] HostDown on node-1, node-2, node-3 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING (3) HostDown on node-1, node-2, node-3: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:3] HostDown on node-1, node-2, node-3 | No answer to ping | <LINK|More actions>
    03:03:00 > HostDown node-4 fires
    03:05:30 ana ntfy 5   [FIRING:4] HostDown on node-4 | No answer to ping | Also firing: node-1, node-2, node-3. | Escalation ops, step 1.
    03:05:30 ana SMS      FIRING (4) HostDown on node-4: No answer to ping. Also firing: node-1, node-2, node-3. | Ack: LINK | Reply CODE to acknowledge
    03:05:30 ana call     This is Tocsin. 4 alerts are firing. HostDown on node-1, node-2, node-3, node-4: No answer to ping. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    03:05:30 #ops post 2  [FIRING:4] HostDown on node-4 | No answer to ping | Also firing: node-1, node-2, node-3. | <LINK|More actions>
    03:07:00 > HostDown node-1 heals
    03:07:00 #ops edit 1  [FIRING:2] HostDown on node-2, node-3 | 1 of 3 alerts resolved
    03:07:00 #ops edit 2  [FIRING:3] HostDown on node-4 | 1 of 4 alerts resolved
    03:10:30 ana ntfy 2   [UPDATE] HostDown on node-1 is resolved; 3 other alerts remain | Still open: node-2, node-3, node-4. | Escalation ops, step 1.
    "
  `);
});

test('a critical alert of Prometheus falls back to a warning: one sentence says so', async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.fires(disk('critical'), disk('warning')),
      '03:02': (week) => week.repliesBySms('ana'),
      '03:08': (week) => week.heals(disk('critical')),
      '03:12': null,
    },
    INHIBITION,
  );
  expect(woken).toEqual(['03:00 ana']);
  expect(ledger).toContain('fell from critical to warning');
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > DiskFull db-1 critical fires, and 1 more
    03:00:30 ana ntfy 5   [FIRING:1] DiskFull on db-1 (critical) | Disk is over 95% full | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING DiskFull on db-1 (critical): Disk is over 95% full | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] DiskFull on db-1 (critical) | Disk is over 95% full | <LINK|More actions>
    03:02:00 > ana replies with the code, and reads: Acknowledged by ana.
    03:02:00 #ops edit 1  [FIRING:1] DiskFull on db-1 (critical) | Acknowledged by ana
    03:08:00 > DiskFull db-1 critical heals
    03:08:00 #ops edit 1  [RESOLVED] DiskFull on db-1 (critical) | Resolved
    03:10:30 ana ntfy 2   [DOWNGRADED] DiskFull on db-1 fell from critical to warning | The problem is not over.
    03:10:30 #ops post 2  [DOWNGRADED] DiskFull on db-1 fell from critical to warning | Disk is over 80% full | ana has it. | <LINK|Acknowledge> | Acknowledged by ana
    "
  `);
});

test('a check falls from critical to warning: one sentence says so', async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) =>
        week.posts('/tocsin/v1/observations', [{ series: 'db-1.disk', value: 97 }]),
      '03:04': (week) =>
        week.posts('/tocsin/v1/observations', [{ series: 'db-1.disk', value: 85 }]),
      '03:08': null,
    },
    CHECK,
  );
  expect(woken).toEqual(['03:00 ana', '03:05 ana', '03:05 ana call']);
  expect(ledger).toContain('fell from critical to warning');
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > POST /tocsin/v1/observations [{"series":"db-1.disk","value":97}]
    03:00:30 ana ntfy 5   [FIRING:1] DiskFull on db-1.disk (critical) | Value 97 is above the threshold 95 | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING DiskFull on db-1.disk (critical): Value 97 is above the threshold 95 | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] DiskFull on db-1.disk (critical) | Value 97 is above the threshold 95 | <LINK|More actions>
    03:04:00 > POST /tocsin/v1/observations [{"series":"db-1.disk","value":85}]
    03:04:00 #ops edit 1  [RESOLVED] DiskFull on db-1.disk (critical) | Resolved
    03:05:30 ana ntfy 5   [DOWNGRADED] DiskFull on db-1.disk fell from critical to warning | Value 85 is above the threshold 80 | Escalation ops, step 1.
    03:05:30 ana SMS      DOWNGRADED DiskFull on db-1.disk fell from critical to warning: Value 85 is above the threshold 80 | Ack: LINK | Reply CODE to acknowledge
    03:05:30 ana call     This is Tocsin. 1 alert is firing. DiskFull on db-1.disk (warning): Value 85 is above the threshold 80. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    03:05:30 #ops post 2  [DOWNGRADED] DiskFull on db-1.disk fell from critical to warning | Value 85 is above the threshold 80 | <LINK|More actions>
    "
  `);
});

test('a disk warning under a policy of low urgency: a quiet message, and no call', async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.fires(disk('warning')),
      '03:14': null,
    },
    { policy: 'urgency: low' },
  );
  expect(woken).toEqual([]);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > DiskFull db-1 warning fires
    03:00:30 ana ntfy 2   [FIRING:1] DiskFull on db-1 (warning) | Disk is over 80% full | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING DiskFull on db-1 (warning): Disk is over 80% full | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] DiskFull on db-1 (warning) | Disk is over 80% full | <LINK|More actions>
    "
  `);
});

test('a policy of low urgency starts no siren', async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.fires(disk('warning')),
      '03:14': null,
    },
    { policy: 'urgency: low', push: 'pushover' },
  );
  expect(woken).toEqual([]);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > DiskFull db-1 warning fires
    03:00:30 ana Pushover -1 [FIRING:1] DiskFull on db-1 (warning) | Disk is over 80% full | Acknowledge: LINK | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING DiskFull on db-1 (warning): Disk is over 80% full | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] DiskFull on db-1 (warning) | Disk is over 80% full | <LINK|More actions>
    "
  `);
});

test('a manager pages the schedule by hand: each channel says who asked, and why', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) =>
      week.posts('/tocsin/v1/pages', {
        to: 'primary',
        author: 'maria',
        summary: 'Customers cannot pay',
      }),
    '03:06': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:05 ana call']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > POST /tocsin/v1/pages {"to":"primary","author":"maria","summary":"Customers cannot pay"}
    03:00:00 ana ntfy 5   [FIRING:1] Page from maria to primary | Customers cannot pay | Escalation primary, step 1.
    03:00:00 ana SMS      FIRING Page from maria to primary: Customers cannot pay | Ack: LINK | Reply CODE to acknowledge
    03:05:00 ana call     This is Tocsin. 1 alert is firing. Page from maria to primary: Customers cannot pay. Escalation primary, step 1. Press 1 to acknowledge. Press 2 to escalate.
    "
  `);
});

test('a nightly job reports a failure: the page has its output', async () => {
  const { ledger, woken } = await play(
    {
      '02:40': (week) => week.posts('/ping/backup/fail', 'disk full'),
      '02:47': (week) => week.posts('/ping/backup', ''),
      '02:52': null,
    },
    JOB,
  );
  expect(woken).toEqual(['02:40 ana', '02:45 ana call']);
  expect(ledger).toContain('backup failed: disk full');
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:40:00 > POST /ping/backup/fail "disk full"
    02:40:30 ana ntfy 5   [FIRING:1] backup failed | disk full | Escalation ops, step 1.
    02:40:30 ana SMS      FIRING backup failed: disk full | Ack: LINK | Reply CODE to acknowledge
    02:40:30 #ops post 1  [FIRING:1] backup failed | disk full | <LINK|More actions>
    02:45:30 ana call     This is Tocsin. 1 alert is firing. backup failed: disk full. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    02:47:00 > POST /ping/backup ""
    02:47:00 #ops edit 1  [RESOLVED] backup | Resolved
    02:50:30 ana ntfy 2   [RESOLVED] backup | 1 alert is resolved.
    "
  `);
});

test('a nightly job is late: the page says since when', async () => {
  const { ledger, woken } = await play(
    {
      '03:06': null,
    },
    JOB,
  );
  expect(woken).toEqual(['03:00 ana', '03:05 ana call']);
  expect(ledger).toContain('backup is late: it was due at 02:30 UTC');
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:30 ana ntfy 5   [FIRING:1] backup is late | It was due at 02:30 UTC (31 minutes ago) | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING backup is late: it was due at 02:30 UTC (31 minutes ago) | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] backup is late | It was due at 02:30 UTC (31 minutes ago) | <LINK|More actions>
    03:05:30 ana call     This is Tocsin. 1 alert is firing. backup is late: it was due at 02:30 UTC (36 minutes ago). Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    "
  `);
});

const EXPIRED = 'HostDown on node-1 is no longer reported by its sender. The problem may remain';

test('Prometheus stops pushing: no message calls the alert resolved', async () => {
  const { ledger } = await play({ '03:00': (week) => week.firesOnce(host(1)), '03:52': null });
  expect(ledger).toContain(`ana ntfy 2   [EXPIRED] ${EXPIRED}`);
  expect(ledger).not.toMatch(/resolved/i);
});

test('the series of a firing check is forgotten: no message calls the alert resolved', async () => {
  const { ledger } = await play(
    {
      '03:00': (week) =>
        week.posts('/tocsin/v1/observations', [{ series: 'db-1.disk', value: 97 }]),
      '03:12': (week) => week.forgetsSeries(),
      '03:20': null,
    },
    { sections: `${CHECK.sections}\nseries_expiry: 10m` },
  );
  expect(ledger).toMatch(/ana ntfy 2 +\[EXPIRED\] DiskFull on db-1.disk .* The problem may remain/);
  expect(ledger).not.toMatch(/resolved/i);
});

test('a host leaves: later pages say since when it has sent nothing, and the last says who forgot it', async () => {
  const { ledger } = await play(
    {
      '03:00': (week) =>
        week.posts('/tocsin/v1/observations', [{ series: 'db-1.disk', value: 97 }]),
      '03:20': (week) =>
        week.posts('/tocsin/v1/observations', [{ series: 'db-2.disk', value: 97 }]),
      '03:22': (week) => week.posts('/tocsin/v1/series/forget', { match: 'db-2.*', author: 'ben' }),
      '03:27': (week) =>
        week.posts('/tocsin/v1/series/forget', { match: 'db-1.disk', author: 'ben' }),
      '03:28': (week) => week.opensLink('ana'),
      '03:32': null,
    },
    CHECK,
  );
  expect(ledger).not.toMatch(/resolved/i);
  expect(ledger).toContain(
    '03:15:30 ben SMS      FIRING DiskFull on db-1.disk (critical): Value 97 is above the threshold 95. No data since 03:00 UTC (16 minutes ago).',
  );
  expect(ledger).toMatch(/03:20:30 ana call .* No data for db-1.disk since 03:00 UTC/);
  expect(ledger).toContain('1 of 2 alerts ended, series forgotten by ben');
  expect(ledger).toContain(
    'ana ntfy 2   [ENDED] DiskFull on db-1.disk (critical) was ended by ben, who told Tocsin to forget its series. The problem may remain.',
  );
});

test('a fleet loses a host: the page names the host', async () => {
  const reports = (names: readonly string[]) => (week: Week) =>
    week.posts(
      '/tocsin/v1/observations',
      names.map((name) => ({ series: `${name}.load`, value: 1 })),
    );
  const minutes = Array.from({ length: 10 }, (_, i) => [
    `03:0${i}`,
    reports(i < 5 ? ['web1', 'web2', 'web3'] : ['web1', 'web2']),
  ]);
  const { ledger } = await play(Object.fromEntries(minutes), {
    sections:
      "checks: [{name: TooFewHosts, series: {load: 'web*.load'}, value: count(load), below: 3}]",
  });
  expect(ledger).toMatch(
    /ana SMS +FIRING TooFewHosts: Value 2 is below the threshold 3, computed as count\(load\)\. No data from web3 since 03:04 UTC/,
  );
});

test('the check of a firing alert is removed: no message calls the alert resolved', async () => {
  const { ledger } = await play(
    {
      '03:00': (week) =>
        week.posts('/tocsin/v1/observations', [{ series: 'db-1.disk', value: 97 }]),
      '03:02': (week) => week.changesSections(''),
      '03:03': (week) => week.opensLink('ana'),
      '03:04': (week) => week.repliesBySms('ana'),
      '03:10': null,
    },
    CHECK,
  );
  expect(ledger).toMatch(
    /ana ntfy 2 +\[ENDED\] DiskFull on db-1.disk \(critical\) was ended by a change of the configuration. The problem may remain/,
  );
  expect(ledger).not.toMatch(/resolved/i);
});

test('a job was due during an outage of Tocsin: each channel says that it may have succeeded', async () => {
  const { ledger } = await play(
    { '02:50': (week) => week.endsOutageSince('02:20'), '03:26': null },
    JOB,
  );
  const messages = ledger.split('\n').filter((line) => line.includes('backup is late'));
  expect(messages).toHaveLength(4);
  for (const message of messages)
    expect(message).toContain(
      'could not receive pings for 30 minutes, so the job may have succeeded',
    );
});

test('a job that has run before is late: the details say when it last ran', async () => {
  const { ledger } = await play(
    { '02:05': (week) => week.posts('/ping/sync', ''), '02:18': null },
    { sections: 'heartbeats: [{name: sync, interval: 10m, grace: 1m}]' },
  );
  expect(ledger).toMatch(/ana ntfy 5 .* sync is late \| .* Last run: 02:05 UTC \(12 minutes ago\)/);
});

const NO_RECOVERY = 'No recovery was reported. | The problem was: No answer to ping';

test.each([
  ['heals', 2, `${EXPIRED}. | ${NO_RECOVERY} | No longer firing: node-2.`],
  ['fires', 2, `HostDown on node-2 | No answer to ping | ${EXPIRED}.`],
  ['fires', 3, `Also firing: node-2. | ${EXPIRED}.`],
] as const)('host 1 expires, and a host %s (%i): both are named', async (verb, number, text) => {
  const { ledger } = await play(
    {
      '03:00': (week) => week.firesOnce(host(1)),
      '03:00:10': (week) => week.fires(host(2)),
      '03:06': (week) => week[verb](host(number)),
      '03:12': null,
    },
    { steps: '[{notify: [primary], wait: 7m}]' },
  );
  expect(ledger).toContain(text);
});

test('the sender of host 1 falls silent, and host 2 heals: the update says which host is not reported', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.firesOnce(host(1)),
    '03:00:10': (week) => week.fires(host(2)),
    '03:03': (week) => week.heals(host(2)),
    '03:07': null,
  });
  expect(ledger).toMatch(/node-2 is resolved.* \| The sender no longer reports node-1,/);
});

test('only the step that Ana has asked for says so, also in its call', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) => week.presses('ana', 'Escalate'),
    '03:50': null,
  });
  expect(ledger.match(/^\S+ \w+ \w+(?=.*ana has escalated this to you\.)/gm)).toEqual([
    '03:02:00 ben ntfy',
    '03:02:00 ben SMS',
    '03:07:00 ben call',
  ]);
});

test("the link's page says why a job failed, and that Escalate at the last step starts a new round", async () => {
  const { ledger } = await play(
    {
      '02:40': (week) => week.posts('/ping/backup/fail', 'disk full'),
      '02:41': (week) => week.opensLink('ana'),
      '02:57': (week) => week.opensLink('ana'),
      '02:58': (week) => week.opensLink('ben'),
    },
    JOB,
  );
  expect(ledger).toMatch(/02:41:00 .* backup failed: disk full .* Escalate to ben /);
  expect(ledger).toMatch(/02:57:00 .* Escalate: start a new round and page you again /);
  expect(ledger).toMatch(/02:58:00 .* Escalate: start a new round and page ana /);
});

test('a check falls to a warning that has another policy: no message reads like a new problem', async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) =>
        week.posts('/tocsin/v1/observations', [{ series: 'db-1.disk', value: 97 }]),
      '03:04': (week) =>
        week.posts('/tocsin/v1/observations', [{ series: 'db-1.disk', value: 85 }]),
      '03:12': null,
    },
    { ...CHECK, hasPolicyForWarnings: true },
  );
  expect(woken).toEqual(['03:00 ana']);
  expect(ledger).not.toMatch(/FIRING.*warning/);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > POST /tocsin/v1/observations [{"series":"db-1.disk","value":97}]
    03:00:30 ana ntfy 5   [FIRING:1] DiskFull on db-1.disk (critical) | Value 97 is above the threshold 95 | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING DiskFull on db-1.disk (critical): Value 97 is above the threshold 95 | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] DiskFull on db-1.disk (critical) | Value 97 is above the threshold 95 | <LINK|More actions>
    03:04:00 > POST /tocsin/v1/observations [{"series":"db-1.disk","value":85}]
    03:04:00 #ops edit 1  [RESOLVED] DiskFull on db-1.disk (critical) | Resolved
    03:05:30 ana ntfy 2   [DOWNGRADED] DiskFull on db-1.disk fell from critical to warning | Value 85 is above the threshold 80 | Escalation can-wait, step 1.
    03:05:30 ana ntfy 2   [DOWNGRADED] DiskFull on db-1.disk fell from critical to warning | The problem is not over.
    03:05:30 ana SMS      DOWNGRADED DiskFull on db-1.disk fell from critical to warning: Value 85 is above the threshold 80 | Ack: LINK | Reply CODE to acknowledge
    03:05:30 #ops post 2  [DOWNGRADED] DiskFull on db-1.disk fell from critical to warning | Value 85 is above the threshold 80 | <LINK|More actions>
    "
  `);
});

test.each([
  ['DOWNGRADED', 'a critical alert has just ended', '03:08', '03:08:01'],
  ['FIRING', 'the critical alert was too short to be notified', '03:00:10', '03:00:11'],
  ['FIRING', 'the critical alert ended ten minutes ago', '03:02', '03:12'],
])('a warning with its own policy reads %s if %s', async (word, _, healsAt, warnsAt) => {
  const { ledger } = await play(
    {
      '03:00': (week) => week.fires(disk('critical')),
      [healsAt]: (week) => week.heals(disk('critical')),
      [warnsAt]: (week) => week.fires(disk('warning')),
      '03:14': null,
    },
    { hasPolicyForWarnings: true },
  );
  expect(/ana SMS +(\w+) .*80% full/.exec(ledger)?.[1]).toBe(word);
});

test.each([
  [401, { code: 20_003 }, 'Twilio refuses the credentials as wrong or revoked. To fix it, replace'],
  [400, { message: '{{ 1 }}' }, 'its last attempt failed (rejected 400'],
])(
  'Twilio answers %i: the alert of delivery_failures gives the cause',
  async (status, body, cause) => {
    const { ledger } = await play(
      {
        '03:00': (week) => week.twilioAnswers(status, body),
        '03:01': (week) => week.fires(host(1)),
        '03:02': (week) => week.presses('ana', 'Acknowledge'),
        '03:08': null,
      },
      { sections: 'delivery_failures: {receiver: team}', hasOnlySms: true },
    );
    expect(ledger).toContain(`Tocsin could not reach ana's SMS: ${cause}`);
  },
);
