/** A week on call: who answers a page, and how. `week.ts` describes the team and the ledgers. */

import { expect, test } from 'vitest';
import { host, play } from './week.ts';

test('Ana acknowledges by button: no call, nothing for Ben, and the channel shows who has it', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) => week.presses('ana', 'Acknowledge'),
    '04:00': null,
  });
  expect(woken).toEqual(['03:00 ana']);
  expect(ledger).toContain('Acknowledged by ana');
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:02:00 > ana presses Acknowledge in Slack, and reads: Acknowledged by ana.
    03:02:00 #ops edit 1  [FIRING:1] HostDown on node-1 | Acknowledged by ana
    "
  `);
});

test('Ana acknowledges by SMS: no call, nothing for Ben, and the channel shows who has it', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) => week.repliesBySms('ana'),
    '04:00': null,
  });
  expect(woken).toEqual(['03:00 ana']);
  expect(ledger).toContain('Acknowledged by ana');
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:02:00 > ana replies with the code, and reads: Acknowledged by ana.
    03:02:00 #ops edit 1  [FIRING:1] HostDown on node-1 | Acknowledged by ana
    "
  `);
});

test('Ana acknowledges by link: no call, nothing for Ben, and the channel shows who has it', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) => week.usesLink('ana'),
    '04:00': null,
  });
  expect(woken).toEqual(['03:00 ana']);
  expect(ledger).toContain('Acknowledged by ana');
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:02:00 > ana uses the link, and gets the status 200
    03:02:00 #ops edit 1  [FIRING:1] HostDown on node-1 | Acknowledged by ana
    "
  `);
});

test('Ana acknowledges through the API: no call, nothing for Ben, and the channel shows who has it', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) =>
      week.posts('/tocsin/v1/acks', { filter: 'alertname=HostDown', author: 'ana' }),
    '04:00': null,
  });
  expect(woken).toEqual(['03:00 ana']);
  expect(ledger).toContain('Acknowledged by ana');
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:02:00 > POST /tocsin/v1/acks {"filter":"alertname=HostDown","author":"ana"}
    03:02:00 #ops edit 1  [FIRING:1] HostDown on node-1 | Acknowledged by ana
    "
  `);
});

test('Ana acknowledges with a key in the call: nothing for Ben', async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.fires(host(1)),
      '03:06': (week) => week.pressesKey('ana', '1'),
      '04:00': null,
    },
    { hasOnlySms: false },
  );
  expect(woken).toEqual(['03:00 ana', '03:05 ana call']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:05:30 ana call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    03:06:00 > ana presses 1 in the call, and hears: Acknowledged by ana.
    03:06:00 #ops edit 1  [FIRING:1] HostDown on node-1 | Acknowledged by ana
    "
  `);
});

test('nobody answers: push and SMS, the call, then Ben, round after round', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '04:10': null,
  });
  expect(woken).toEqual([
    '03:00 ana',
    '03:05 ana call',
    '03:15 ben',
    '03:20 ben call',
    '03:45 ana',
    '03:50 ana call',
    '04:00 ben',
    '04:05 ben call',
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
    03:20:30 ben call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. ana has not answered for 20 minutes. Escalation ops, step 2. Press 1 to acknowledge. Press 2 to escalate.
    03:45:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | ben has not answered for 30 minutes. | Escalation ops, step 1, round 2.
    03:45:30 ana SMS      FIRING HostDown on node-1: No answer to ping. ben has not answered for 30 minutes. | Ack: LINK | Reply CODE to acknowledge
    03:50:30 ana call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. ben has not answered for 35 minutes. Escalation ops, step 1, round 2. Press 1 to acknowledge. Press 2 to escalate.
    04:00:30 ben ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | ana has not answered for 15 minutes. | Escalation ops, step 2, round 2.
    04:00:30 ben SMS      FIRING HostDown on node-1: No answer to ping. ana has not answered for 15 minutes. | Ack: LINK | Reply CODE to acknowledge
    04:05:30 ben call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. ana has not answered for 20 minutes. Escalation ops, step 2, round 2. Press 1 to acknowledge. Press 2 to escalate.
    "
  `);
});

test('Ana presses Escalate: Ben is paged at once, and her own call is cancelled', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) => week.presses('ana', 'Escalate'),
    '03:10': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:02 ben', '03:07 ben call']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:02:00 > ana presses Escalate in Slack, and reads: Escalated to ben.
    03:02:00 ben ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | ana has escalated this to you. | Escalation ops, step 2.
    03:02:00 ben SMS      FIRING HostDown on node-1: No answer to ping. ana has escalated this to you. | Ack: LINK | Reply CODE to acknowledge
    03:07:00 ben call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. ana has escalated this to you. Escalation ops, step 2. Press 1 to acknowledge. Press 2 to escalate.
    "
  `);
});

test('Ben takes over in the morning: he becomes the owner, and Ana is told', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) => week.repliesBySms('ana'),
    '07:00': (week) => week.presses('ben', 'Take over'),
    '07:10': null,
  });
  expect(woken).toEqual(['03:00 ana']);
  expect(ledger).toContain('ben has taken over from you');
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:02:00 > ana replies with the code, and reads: Acknowledged by ana.
    03:02:00 #ops edit 1  [FIRING:1] HostDown on node-1 | Acknowledged by ana
    07:00:00 > ben presses Take over in Slack, and reads: Taken over by ben from ana.
    07:00:00 ana ntfy 2   [TAKEN OVER:1] HostDown on node-1 | ben has taken over from you. Later pages still go to whoever is on call. | No answer to ping
    07:00:00 ana SMS      TAKEN OVER HostDown on node-1: No answer to ping. ben has taken over from you. Later pages still go to whoever is on call.
    07:00:00 #ops edit 1  [FIRING:1] HostDown on node-1 | Acknowledged by ben
    "
  `);
});

test("Pushover's siren stops when somebody else acknowledges", async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.fires(host(1)),
      '03:02': (week) => week.presses('ben', 'Acknowledge'),
      '03:20': null,
    },
    { push: 'pushover' },
  );
  expect(woken).toEqual(['03:00 ana']);
  expect(ledger).toContain('03:02:00 ana siren    stops');
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana Pushover 2 [FIRING:1] HostDown on node-1 | No answer to ping | Acknowledge: LINK | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:02:00 > ben presses Acknowledge in Slack, and reads: Acknowledged by ben.
    03:02:00 ana siren    stops
    03:02:00 #ops edit 1  [FIRING:1] HostDown on node-1 | Acknowledged by ben
    03:02:10 ana Pushover -1 [ACKNOWLEDGED] ben has it: HostDown on node-1 | This message needs no answer.
    "
  `);
});

test('Ben acknowledges with a comment: the team reads it in Slack, as text', async () => {
  const ack = { filter: '{alertname="HostDown"}', author: 'ben', comment: 'On it,\n<!channel>' };
  const { ledger } = await play(
    {
      '03:00': (week) => week.fires(host(1)),
      '03:02': (week) => week.posts('/tocsin/v1/acks', ack),
    },
    { postsAcknowledgements: true },
  );
  expect(ledger).toMatch(/#ops post 2 .* Comment: On it, &lt;!channel&gt;/);
  expect(ledger).toMatch(/#ops edit 1 .* Acknowledged by ben; comment: On it, &lt;!channel&gt;/);
});

test('Ana hands an alert to Cem of another team: she pages him by hand, and he takes over', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) => week.repliesBySms('ana'),
    '03:03': (week) =>
      week.posts('/tocsin/v1/pages', { to: 'cem', summary: 'node-1 is yours', author: 'ana' }),
    '03:04': (week) => week.repliesBySms('cem'),
    '03:05': (week) => week.presses('cem', 'Take over', 1),
    '03:30': (week) => week.heals(host(1)),
    '04:30': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:03 cem']);
  expect(ledger).toMatch(/03:05:00 ana ntfy 2 .*cem has taken over from you/);
  expect(ledger).toMatch(/cem ntfy 2 +\[RESOLVED] HostDown on node-1/);
});
