/** A week on call: shifts end, and the team changes. `week.ts` describes the team and the ledgers. */

import { expect, test } from 'vitest';
import { host, play } from './week.ts';

test('the shift changes while nobody has answered: Ben is paged, and Ana is left alone', async () => {
  const { ledger, woken } = await play({
    '08:57': (week) => week.fires(host(1)),
    '09:10': null,
  });
  expect(woken).toEqual(['08:57 ana', '09:00 ben', '09:05 ben call']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    08:57:00 > HostDown node-1 fires
    08:57:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    08:57:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    08:57:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    09:00:00 ben ntfy 5   [HAND-OVER] [FIRING:1] HostDown on node-1 | No answer to ping | Hand-over: you are now on call for this. Escalation ops, step 1.
    09:00:00 ben SMS      [HAND-OVER] FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    09:05:00 ben call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    "
  `);
});

test('a colleague is appended to the rotation in mid-week: the edit says who loses the shift, and who gets it', async () => {
  const { ledger, woken } = await play(
    {
      '02:30': (week) => week.changesTeam(['ana', 'ben', 'cem', 'dia', 'eli']),
      '03:00': (week) => week.fires(host(1)),
      '03:02': null,
    },
    { people: ['ana', 'ben', 'cem', 'dia'] },
  );
  expect(woken).toEqual(['03:00 ana']);
  expect(ledger).toContain('"primary" from "ben" to "ana"');
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:30:00 > the file is reloaded with the team ana, ben, cem, dia, eli
    02:30:00 > warning: this change moves the running shift of the schedule "primary" from "ben" to "ana" (hint: to leave the shift with "ben", keep the old rotation with end: 2024-03-06T09:00, and put the change into a new rotation with start: 2024-03-06T09:00)
    02:30:00 > warning: this change moves the running shift of the schedule "secondary" from "cem" to "ben" (hint: to leave the shift with "cem", keep the old rotation with end: 2024-03-06T09:00, and put the change into a new rotation with start: 2024-03-06T09:00)
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    "
  `);
});

test('a colleague has left the team: her link and her code do nothing', async () => {
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:01': (week) => week.changesTeam(['ben', 'cem', 'dia', 'eli']),
    '03:02': (week) => week.usesLink('ana'),
    '03:03': (week) => week.repliesBySms('ana'),
    '03:08': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:01 cem', '03:06 cem call']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:01:00 > the file is reloaded with the team ben, cem, dia, eli
    03:01:00 > warning: this change moves the running shift of the schedule "primary" from "ana" to "cem"
    03:01:00 > warning: this change moves the running shift of the schedule "secondary" from "ben" to "dia" (hint: to leave the shift with "ben", keep the old rotation with end: 2024-03-06T09:00, and put the change into a new rotation with start: 2024-03-06T09:00)
    03:01:00 cem ntfy 5   [HAND-OVER] [FIRING:1] HostDown on node-1 | No answer to ping | Hand-over: you are now on call for this. Escalation ops, step 1.
    03:01:00 cem SMS      [HAND-OVER] FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:02:00 > ana uses the link, and gets the status 410
    03:03:00 > ana replies with the code, and reads: Nothing changed: this number is no longer in the configuration for replies by SMS.
    03:06:00 cem call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    "
  `);
});

test('an edit of the steps says so if step 1 no longer pages Ana', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.changesSteps('[{notify: [ana], wait: 5m}, {notify: [cem]}]'),
    '03:01': (week) => week.changesSteps('[{notify: [primary, dia]}]'),
    '03:02': (week) => week.changesSteps('[{notify: [secondary], wait: 5m}, {notify: [primary]}]'),
  });
  expect(ledger.match(/^\S+(?= > warning)/gm)).toEqual(['03:02:00']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > the file is reloaded with the steps [{notify: [ana], wait: 5m}, {notify: [cem]}]
    03:01:00 > the file is reloaded with the steps [{notify: [primary, dia]}]
    03:02:00 > the file is reloaded with the steps [{notify: [secondary], wait: 5m}, {notify: [primary]}]
    03:02:00 > warning: after this change, step 1 of the policy "ops" pages "ben" instead of "ana" and "dia" (hint: tell these people, because an edit of steps sends no shift notice)
    "
  `);
});

test('Eli leaves the team during her override: Ana is told that the shift is hers again', async () => {
  const override = { person: 'eli', endsAt: '2024-03-06T06:00:00Z', author: 'eli' };
  const { ledger } = await play(
    {
      '02:30': (week) => week.posts('/tocsin/v1/schedules/primary/overrides', override),
      '03:00': (week) => week.changesTeam(['ben', 'ana']),
      '03:10': (week) => week.changesTeam(['ben', 'eli', 'ana']),
    },
    { people: ['ben', 'eli', 'ana'], person: 'shift_notice: 1h' },
  );
  expect(ledger).toMatch(/03:00:00 ana SMS .* The shifts of ana in that time apply again/);
  expect(ledger).toMatch(/03:10:00 ana SMS .* eli takes over .* The shifts of ana .* do not apply/);
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:30:00 > POST /tocsin/v1/schedules/primary/overrides {"person":"eli","endsAt":"2024-03-06T06:00:00Z","author":"eli"}
    02:30:00 eli ntfy 2   [SHIFT] eli in primary | New override: eli is on call in primary from Wed 2024-03-06 02:30 until Wed 2024-03-06 06:00 (UTC).
    02:30:00 ana ntfy 2   [SHIFT] ana in primary | New override: eli takes over in primary from Wed 2024-03-06 02:30 until Wed 2024-03-06 06:00 (UTC). The shifts of ana in that time do not apply.
    02:30:00 eli SMS      New override: eli is on call in primary from Wed 2024-03-06 02:30 until Wed 2024-03-06 06:00 (UTC).
    02:30:00 ana SMS      New override: eli takes over in primary from Wed 2024-03-06 02:30 until Wed 2024-03-06 06:00 (UTC). The shifts of ana in that time do not apply.
    03:00:00 > the file is reloaded with the team ben, ana
    03:00:00 ana ntfy 2   [SHIFT] ana in primary | Override cancelled: eli no longer takes over in primary from Wed 2024-03-06 02:30 until Wed 2024-03-06 06:00 (UTC). The shifts of ana in that time apply again.
    03:00:00 ana SMS      Override cancelled: eli no longer takes over in primary from Wed 2024-03-06 02:30 until Wed 2024-03-06 06:00 (UTC). The shifts of ana in that time apply again.
    03:10:00 > the file is reloaded with the team ben, eli, ana
    03:10:00 eli ntfy 2   [SHIFT] eli in primary | New override: eli is on call in primary from Wed 2024-03-06 02:30 until Wed 2024-03-06 06:00 (UTC).
    03:10:00 ana ntfy 2   [SHIFT] ana in primary | New override: eli takes over in primary from Wed 2024-03-06 02:30 until Wed 2024-03-06 06:00 (UTC). The shifts of ana in that time do not apply.
    03:10:00 eli SMS      New override: eli is on call in primary from Wed 2024-03-06 02:30 until Wed 2024-03-06 06:00 (UTC).
    03:10:00 ana SMS      New override: eli takes over in primary from Wed 2024-03-06 02:30 until Wed 2024-03-06 06:00 (UTC). The shifts of ana in that time do not apply.
    "
  `);
});

test('Ana has acknowledged alerts before her shift ends: the notice to Ben names them, without markup', async () => {
  const odd = { labels: { alertname: 'Odd!Name' }, annotations: {} };
  const { ledger } = await play(
    {
      '07:30': (week) => week.fires(host(1), odd),
      '07:32': (week) =>
        week.posts('/tocsin/v1/acks', { filter: '{alertname=~".+"}', author: 'ana' }),
      '07:59': (week) => week.fires(host(2)),
      '08:00:10': null,
    },
    { person: 'shift_notice: 1h' },
  );
  expect(/08:00:00 ben SMS +(.*)/.exec(ledger)?.[1]).toMatchInlineSnapshot(
    `"Upcoming shift: ben is on call in primary from Wed 2024-03-06 09:00 until Wed 2024-03-13 09:00 (UTC). Acknowledged and still firing: HostDown on node-1; Odd Name."`,
  );
  expect(ledger).toMatch(/ben ntfy 2 .* Acknowledged and still firing: HostDown on node-1;/);
});

test('Ana has an acknowledged alert when her shift ends: Ben and the team hear of it, and Ben is not paged', async () => {
  const { ledger } = await play(
    {
      '08:30': (week) => week.fires(host(1)),
      '08:32': (week) =>
        week.posts('/tocsin/v1/acks', { filter: '{alertname=~".+"}', author: 'ana' }),
      '09:10': null,
    },
    { announce: '{people: true, receiver: team}' },
  );
  expect(ledger.slice(ledger.indexOf('09:00:00 '))).toMatchInlineSnapshot(`
    "09:00:00 ben ntfy 2   [SHIFT] ben in primary | Shift started: ben is on call in primary from Wed 2024-03-06 09:00 until Wed 2024-03-13 09:00 (UTC). Acknowledged and still firing: HostDown on node-1.
    09:00:00 ben SMS      Shift started: ben is on call in primary from Wed 2024-03-06 09:00 until Wed 2024-03-13 09:00 (UTC). Acknowledged and still firing: HostDown on node-1.
    09:00:00 #ops post 2  [SHIFT] primary | Shift started: ben is on call in primary from Wed 2024-03-06 09:00 until Wed 2024-03-13 09:00 (UTC). Acknowledged and still firing: HostDown on node-1.
    "
  `);
});

test('an edit gives step 1 to Dia while Ana is being paged: Dia is paged at once, and only once', async () => {
  const steps = '[{notify: [dia], wait: 15m}, {notify: [secondary], wait: 30m}]';
  const { ledger, woken } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) => week.changesSteps(steps),
    '03:09': (week) => week.changesSteps(steps),
    '03:16': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:02 dia', '03:07 dia call', '03:15 ben']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:02:00 > the file is reloaded with the steps [{notify: [dia], wait: 15m}, {notify: [secondary], wait: 30m}]
    03:02:00 > warning: after this change, step 1 of the policy "ops" pages "dia" instead of "ana" (hint: tell these people, because an edit of steps sends no shift notice)
    03:02:00 dia ntfy 5   [HAND-OVER] [FIRING:1] HostDown on node-1 | No answer to ping | Hand-over: you are now on call for this. Escalation ops, step 1.
    03:02:00 dia SMS      [HAND-OVER] FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:07:00 dia call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    03:09:00 > the file is reloaded with the steps [{notify: [dia], wait: 15m}, {notify: [secondary], wait: 30m}]
    03:15:30 ben ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 2.
    03:15:30 ben SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    "
  `);
});
