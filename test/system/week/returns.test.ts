/** A week on call: alerts that heal and return. `week.ts` describes the team and the ledgers. */

import { expect, test } from 'vitest';
import { host, play } from './week.ts';

test('an alert heals after 3 minutes and returns 20 minutes later: Ana is paged at once', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:03': (week) => week.heals(host(1)),
    '03:23': (week) => week.fires(host(1)),
    '03:25': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:23 ana']);
  expect(ledger).toContain('03:23:30 ana SMS');
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:03:00 > HostDown node-1 heals
    03:03:00 #ops edit 1  [RESOLVED] HostDown on node-1 | Resolved
    03:05:30 ana ntfy 2   [RESOLVED] HostDown on node-1 | 1 alert is resolved. | The problem was: No answer to ping
    03:23:00 > HostDown node-1 fires
    03:23:00 #ops edit 1  [FIRING:1] HostDown on node-1
    03:23:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | The alert has returned. | If it flaps, open "More actions" and acknowledge with a duration. | Escalation ops, step 1.
    03:23:30 ana SMS      FIRING HostDown on node-1: No answer to ping. The alert has returned. If it flaps, open the link and acknowledge with a duration. | Ack: LINK | Reply CODE to acknowledge
    03:23:30 #ops post 2  [FIRING:1] HostDown on node-1 | No answer to ping | The alert has returned. | If it flaps, open "More actions" and acknowledge with a duration. | <LINK|More actions>
    "
  `);
});

test('Ana is paged for the return also while Slack is down', async () => {
  const { ledger, woken } = await play({
    '02:59': (week) => week.slackGoesDown(),
    '03:00': (week) => week.fires(host(1)),
    '03:03': (week) => week.heals(host(1)),
    '03:23': (week) => week.fires(host(1)),
    '03:25': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:23 ana']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:59:00 > Slack goes down
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:03:00 > HostDown node-1 heals
    03:05:30 ana ntfy 2   [RESOLVED] HostDown on node-1 | 1 alert is resolved. | The problem was: No answer to ping
    03:23:00 > HostDown node-1 fires
    03:23:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | The alert has returned. | If it flaps, open "More actions" and acknowledge with a duration. | Escalation ops, step 1.
    03:23:30 ana SMS      FIRING HostDown on node-1: No answer to ping. The alert has returned. If it flaps, open the link and acknowledge with a duration. | Ack: LINK | Reply CODE to acknowledge
    "
  `);
});

test('an alert returns after Ben was paged too: both are paged at once', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:17': (week) => week.heals(host(1)),
    '03:37': (week) => week.fires(host(1)),
    '03:39': null,
  });
  expect(woken).toEqual([
    '03:00 ana',
    '03:05 ana call',
    '03:15 ben',
    '03:37 ana',
    '03:37 ben',
    '03:37 ana call',
  ]);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:05:30 ana call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    03:15:30 ben ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | ana has not answered for 15 minutes. | Escalation ops, step 2.
    03:15:30 ben SMS      FIRING HostDown on node-1: No answer to ping. ana has not answered for 15 minutes. | Ack: LINK | Reply CODE to acknowledge
    03:17:00 > HostDown node-1 heals
    03:17:00 #ops edit 1  [RESOLVED] HostDown on node-1 | Resolved
    03:20:30 ana ntfy 2   [RESOLVED] HostDown on node-1 | 1 alert is resolved. | The problem was: No answer to ping
    03:20:30 ben ntfy 2   [RESOLVED] HostDown on node-1 | 1 alert is resolved. | The problem was: No answer to ping
    03:37:00 > HostDown node-1 fires
    03:37:00 #ops edit 1  [FIRING:1] HostDown on node-1
    03:37:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | The alert has returned. | If it flaps, open "More actions" and acknowledge with a duration. | Escalation ops, step 1.
    03:37:30 ben ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | The alert has returned. | If it flaps, open "More actions" and acknowledge with a duration. | Escalation ops, step 2.
    03:37:30 ana SMS      FIRING HostDown on node-1: No answer to ping. The alert has returned. If it flaps, open the link and acknowledge with a duration. | Ack: LINK | Reply CODE to acknowledge
    03:37:30 ben SMS      FIRING HostDown on node-1: No answer to ping. The alert has returned. If it flaps, open the link and acknowledge with a duration. | Ack: LINK | Reply CODE to acknowledge
    03:37:30 ana call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. The alert has returned. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    03:37:30 #ops post 2  [FIRING:1] HostDown on node-1 | No answer to ping | The alert has returned. | If it flaps, open "More actions" and acknowledge with a duration. | <LINK|More actions>
    "
  `);
});

test('an alert that keeps flapping climbs to Ben', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:04': (week) => week.heals(host(1)),
    '03:20': (week) => week.fires(host(1)),
    '03:24': (week) => week.heals(host(1)),
    '03:40': (week) => week.fires(host(1)),
    '03:44': (week) => week.heals(host(1)),
    '04:00': (week) => week.fires(host(1)),
    '04:04': null,
  });
  expect(woken).toEqual([
    '03:00 ana',
    '03:20 ana',
    '03:21 ana call',
    '03:40 ana',
    '03:40 ana call',
    '04:00 ana',
    '04:00 ana call',
    '04:03 ben',
  ]);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:04:00 > HostDown node-1 heals
    03:04:00 #ops edit 1  [RESOLVED] HostDown on node-1 | Resolved
    03:05:30 ana ntfy 2   [RESOLVED] HostDown on node-1 | 1 alert is resolved. | The problem was: No answer to ping
    03:20:00 > HostDown node-1 fires
    03:20:00 #ops edit 1  [FIRING:1] HostDown on node-1
    03:20:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | The alert has returned. | If it flaps, open "More actions" and acknowledge with a duration. | Escalation ops, step 1.
    03:20:30 ana SMS      FIRING HostDown on node-1: No answer to ping. The alert has returned. If it flaps, open the link and acknowledge with a duration. | Ack: LINK | Reply CODE to acknowledge
    03:20:30 #ops post 2  [FIRING:1] HostDown on node-1 | No answer to ping | The alert has returned. | If it flaps, open "More actions" and acknowledge with a duration. | <LINK|More actions>
    03:21:30 ana call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. The alert has returned. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    03:24:00 > HostDown node-1 heals
    03:24:00 #ops edit 1  [RESOLVED] HostDown on node-1 | Resolved
    03:24:00 #ops edit 2  [RESOLVED] HostDown on node-1 | Resolved
    03:25:30 ana ntfy 2   [RESOLVED] HostDown on node-1 | 1 alert is resolved. | The problem was: No answer to ping
    03:40:00 > HostDown node-1 fires
    03:40:00 #ops edit 1  [FIRING:1] HostDown on node-1
    03:40:00 #ops edit 2  [FIRING:1] HostDown on node-1
    03:40:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | The alert has returned. | If it flaps, open "More actions" and acknowledge with a duration. | Escalation ops, step 1.
    03:40:30 ana SMS      FIRING HostDown on node-1: No answer to ping. The alert has returned. If it flaps, open the link and acknowledge with a duration. | Ack: LINK | Reply CODE to acknowledge
    03:40:30 ana call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. The alert has returned. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    03:40:30 #ops post 3  [FIRING:1] HostDown on node-1 | No answer to ping | The alert has returned. | If it flaps, open "More actions" and acknowledge with a duration. | <LINK|More actions>
    03:44:00 > HostDown node-1 heals
    03:44:00 #ops edit 1  [RESOLVED] HostDown on node-1 | Resolved
    03:44:00 #ops edit 2  [RESOLVED] HostDown on node-1 | Resolved
    03:44:00 #ops edit 3  [RESOLVED] HostDown on node-1 | Resolved
    03:45:30 ana ntfy 2   [RESOLVED] HostDown on node-1 | 1 alert is resolved. | The problem was: No answer to ping
    04:00:00 > HostDown node-1 fires
    04:00:00 #ops edit 1  [FIRING:1] HostDown on node-1
    04:00:00 #ops edit 2  [FIRING:1] HostDown on node-1
    04:00:00 #ops edit 3  [FIRING:1] HostDown on node-1
    04:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | The alert has returned. | If it flaps, open "More actions" and acknowledge with a duration. | Escalation ops, step 1.
    04:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping. The alert has returned. If it flaps, open the link and acknowledge with a duration. | Ack: LINK | Reply CODE to acknowledge
    04:00:30 ana call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. The alert has returned. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    04:00:30 #ops post 4  [FIRING:1] HostDown on node-1 | No answer to ping | The alert has returned. | If it flaps, open "More actions" and acknowledge with a duration. | <LINK|More actions>
    04:03:30 ben ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | ana has not answered for 3 minutes. | Escalation ops, step 2.
    04:03:30 ben SMS      FIRING HostDown on node-1: No answer to ping. ana has not answered for 3 minutes. | Ack: LINK | Reply CODE to acknowledge
    "
  `);
});

test('a maintenance silence ends while the alert still fires: step 1', async () => {
  const { ledger, woken } = await play({
    '02:50': (week) =>
      week.posts('/api/v2/silences', {
        matchers: [{ name: 'instance', value: 'node-1', isRegex: false }],
        startsAt: '2024-03-06T02:50:00Z',
        endsAt: '2024-03-06T04:00:00Z',
        createdBy: 'cem',
        comment: 'maintenance',
      }),
    '03:00': (week) => week.fires(host(1)),
    '04:04': null,
  });
  expect(woken).toEqual(['04:00 ana']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:50:00 > POST /api/v2/silences {"matchers":[{"name":"instance","value":"node-1","isRegex":false}],"startsAt":"2024-03-06T02:50:00Z","endsAt":"2024-03-06T04:00:00Z","createdBy":"cem","comment":"maintenance"}
    03:00:00 > HostDown node-1 fires
    04:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    04:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    04:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    "
  `);
});

test('a script pushes an alert without a start while Slack is down: only a real return pages again', async () => {
  const { woken } = await play({
    '02:59': (week) => week.slackGoesDown(),
    '03:00': (week) => week.firesWithoutStart(host(1)),
    '03:07': (week) => week.firesWithoutStart(host(1)),
    '03:12': (week) => week.heals(host(1)),
    '03:23': (week) => week.firesWithoutStart(host(1)),
    '03:24': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:05 ana call', '03:23 ana', '03:23 ana call']);
});

test('the page of a return says so on each channel, also after an acknowledgement', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) => week.repliesBySms('ana'),
    '03:03': (week) => week.heals(host(1)),
    '03:13': (week) => week.fires(host(1)),
    // Prometheus pushes a firing alert again and again.
    '03:15': (week) => week.firesWithoutStart(host(1)),
    '03:19': null,
  });
  const returns = ledger.split('\n').filter((line) => line.includes('The alert has returned.'));
  expect(returns.map((line) => line.slice(0, 21).trim())).toEqual([
    '03:13:30 ana ntfy 5',
    '03:13:30 ana SMS',
    '03:13:30 #ops post 2',
    '03:18:30 ana call',
  ]);
});

test('a host returns together with a new host: the page says which, and a later round does not repeat that', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:03': (week) => week.heals(host(1)),
    '03:13': (week) => week.fires(host(1), host(2)),
    '04:00': null,
  });
  const sms = ledger.split('\n').filter((line) => line.includes('ana SMS'));
  expect(sms.map((line) => /returned|again/.test(line))).toEqual([false, true, false]);
  expect(sms[1]).toContain('Firing again: node-1.');
});

test('the page of a return says how to get quiet, and Ana sleeps after she follows it', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) => week.repliesBySms('ana'),
    '03:04': (week) => week.heals(host(1)),
    '03:10': (week) => week.fires(host(1)),
    '03:12': (week) => week.usesLinkFor('ana', '4h'),
    '03:14': (week) => week.heals(host(1)),
    '03:20': (week) => week.fires(host(1)),
    '03:40': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:10 ana']);
  expect(ledger.match(/^\S+ ana \S+(?=.*acknowledge with a duration)/gm)).toEqual([
    '03:10:30 ana ntfy',
    '03:10:30 ana SMS',
  ]);
});

test.each([
  ['within group_wait', '03:00:10', '03:00:13'],
  ['and its group is forgotten', '03:00:10', '03:04'],
])(
  'an alert dips before anybody has heard of it, %s: its first page does not call it a return',
  async (_, heals, returns) => {
    const { ledger } = await play({
      '03:00': (week) => week.fires(host(1)),
      [heals]: (week) => week.heals(host(1)),
      [returns]: (week) => week.fires(host(1)),
      '03:05': null,
    });
    expect(ledger).toMatch(/ana SMS +FIRING HostDown/);
    expect(ledger).not.toMatch(/returned|flaps/);
  },
);

test('Ana reads that an alert has returned, but Ben, who takes over the shift, does not', async () => {
  const { ledger } = await play({
    '08:45': (week) => week.fires(host(1)),
    '08:47': (week) => week.heals(host(1)),
    '08:55': (week) => week.fires(host(1)),
    '09:01': null,
  });
  expect(ledger).toMatch(/ana SMS .* The alert has returned/);
  expect(ledger).toMatch(/ben SMS +\[HAND-OVER\]/);
  expect(ledger).not.toMatch(/ben .*returned/);
});

test('an alert dips during a snooze: the page at the end of the snooze does not call it a return', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:01': (week) => week.usesLinkFor('ana', '10m'),
    '03:02:00': (week) => week.heals(host(1)),
    '03:02:03': (week) => week.fires(host(1)),
    '03:12': null,
  });
  expect(ledger).toMatch(/03:11:00 ana SMS .* ran out/);
  expect(ledger).not.toMatch(/ana .*returned/);
});
