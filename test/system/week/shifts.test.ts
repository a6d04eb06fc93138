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
      '03:11': null,
    },
    { people: ['ben', 'eli', 'ana'], person: 'shift_notice: 1h' },
  );
  expect(ledger).toMatch(
    /03:00:05 ana SMS +You are on call now in primary, at least until Wed 6 Mar 06:00/,
  );
  expect(ledger).toMatch(
    /03:10:05 ana SMS +You are no longer on call in primary, from now until Wed 6 Mar 06:00/,
  );
  expect(ledger).toMatchInlineSnapshot(`
    "
    02:30:00 > POST /tocsin/v1/schedules/primary/overrides {"person":"eli","endsAt":"2024-03-06T06:00:00Z","author":"eli"}
    02:30:05 eli ntfy 2   [SHIFT] Changes for eli | You are on call now in primary, until Wed 6 Mar 06:00 (UTC), in place of ana.
    02:30:05 ana ntfy 2   [SHIFT] Changes for ana | You are no longer on call in primary, from now until Wed 6 Mar 06:00 (UTC); eli takes over.
    02:30:05 eli SMS      You are on call now in primary, until Wed 6 Mar 06:00 (UTC), in place of ana.
    02:30:05 ana SMS      You are no longer on call in primary, from now until Wed 6 Mar 06:00 (UTC); eli takes over.
    03:00:00 > the file is reloaded with the team ben, ana
    03:00:05 ana ntfy 2   [SHIFT] Changes for ana | You are on call now in primary, at least until Wed 6 Mar 06:00 (UTC), in place of eli. | Your shifts have changed: 7 new, 3 no longer yours. | New: secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00, in place of eli. | New: primary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00, in place of eli. | No longer yours: secondary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00; ben takes over. | No longer yours: primary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00; ben takes over. | New: secondary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00, in place of ben. | New: primary from Wed 27 Mar 09:00 until Wed 3 Apr 09:00, in place of ben. | New: secondary from Wed 17 Apr 09:00 until Wed 24 Apr 09:00, in place of eli. | New: primary from Wed 24 Apr 09:00 until Wed 1 May 09:00, in place of eli. | No longer yours: secondary from Wed 24 Apr 09:00 until Wed 1 May 09:00; ben takes over.
    03:00:05 ben ntfy 2   [SHIFT] Changes for ben | Your shifts have changed: 5 new, 2 no longer yours. | New: secondary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00 (UTC), in place of ana. | New: primary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00, in place of ana. | No longer yours: secondary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00; ana takes over. | No longer yours: primary from Wed 27 Mar 09:00 until Wed 3 Apr 09:00; ana takes over. | New: secondary from Wed 27 Mar 09:00 until Wed 3 Apr 09:00, in place of eli. | New: primary from Wed 3 Apr 09:00 until Wed 10 Apr 09:00, in place of eli. | New: secondary from Wed 24 Apr 09:00 until Wed 1 May 09:00, in place of ana.
    03:00:05 ana SMS      You are on call now in primary, at least until Wed 6 Mar 06:00 (UTC). | Your shifts have changed: 7 new, 3 no longer yours. | New: secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00. | And 8 more: see your calendar.
    03:00:05 ben SMS      Your shifts have changed: 5 new, 2 no longer yours. | New: secondary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00 (UTC). | New: primary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00. | And 5 more: see your calendar.
    03:10:00 > the file is reloaded with the team ben, eli, ana
    03:10:05 eli ntfy 2   [SHIFT] Changes for eli | You are on call now in primary, until Wed 6 Mar 06:00 (UTC), in place of ana. | Your shifts have changed: 7 new. | New: secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00, in place of ana. | New: primary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00, in place of ana. | New: secondary from Wed 27 Mar 09:00 until Wed 3 Apr 09:00, in place of ben. | New: primary from Wed 3 Apr 09:00 until Wed 10 Apr 09:00, in place of ben. | New: secondary from Wed 17 Apr 09:00 until Wed 24 Apr 09:00, in place of ana. | New: primary from Wed 24 Apr 09:00 until Wed 1 May 09:00, in place of ana.
    03:10:05 ana ntfy 2   [SHIFT] Changes for ana | You are no longer on call in primary, from now until Wed 6 Mar 06:00 (UTC); eli takes over. | Your shifts have changed: 3 new, 7 no longer yours. | No longer yours: secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00; eli takes over. | No longer yours: primary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00; eli takes over. | New: secondary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00, in place of ben. | New: primary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00, in place of ben. | No longer yours: secondary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00; ben takes over. | No longer yours: primary from Wed 27 Mar 09:00 until Wed 3 Apr 09:00; ben takes over. | No longer yours: secondary from Wed 17 Apr 09:00 until Wed 24 Apr 09:00; eli takes over. | No longer yours: primary from Wed 24 Apr 09:00 until Wed 1 May 09:00; eli takes over. | New: secondary from Wed 24 Apr 09:00 until Wed 1 May 09:00, in place of ben.
    03:10:05 ben ntfy 2   [SHIFT] Changes for ben | Your shifts have changed: 2 new, 5 no longer yours. | No longer yours: secondary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00 (UTC); ana takes over. | No longer yours: primary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00; ana takes over. | New: secondary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00, in place of ana. | New: primary from Wed 27 Mar 09:00 until Wed 3 Apr 09:00, in place of ana. | No longer yours: secondary from Wed 27 Mar 09:00 until Wed 3 Apr 09:00; eli takes over. | No longer yours: primary from Wed 3 Apr 09:00 until Wed 10 Apr 09:00; eli takes over. | No longer yours: secondary from Wed 24 Apr 09:00 until Wed 1 May 09:00; ana takes over.
    03:10:05 eli SMS      You are on call now in primary, until Wed 6 Mar 06:00 (UTC). | Your shifts have changed: 7 new. | New: secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00. | And 5 more: see your calendar.
    03:10:05 ana SMS      You are no longer on call in primary, from now until Wed 6 Mar 06:00 (UTC). | Your shifts have changed: 3 new, 7 no longer yours. | No longer yours: secondary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00. | And 8 more: see your calendar.
    03:10:05 ben SMS      Your shifts have changed: 2 new, 5 no longer yours. | No longer yours: secondary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00 (UTC). | No longer yours: primary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00. | And 5 more: see your calendar.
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
    `"Upcoming shift: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC). Acknowledged and still firing: HostDown on node-1; Odd Name."`,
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
    "09:00:00 ben ntfy 2   [SHIFT] ben in primary | Shift started: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC). Acknowledged and still firing: HostDown on node-1.
    09:00:00 ben SMS      Shift started: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC). Acknowledged and still firing: HostDown on node-1.
    09:00:00 #ops post 2  [SHIFT] primary | Shift started: ben is on call in primary from Wed 6 Mar 09:00 until Wed 13 Mar 09:00 (UTC). Acknowledged and still firing: HostDown on node-1.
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

test('Ben is away for two weeks, and Dia joins the turns: each change gives each person one quiet push', async () => {
  const away = {
    startsAt: '2024-03-11T00:00:00Z',
    endsAt: '2024-03-25T00:00:00Z',
    cover: 'cem',
    author: 'ben',
  };
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.posts('/tocsin/v1/people/ben/away', away),
      '04:00': (week) => week.addsToTurns('dia'),
      '05:00': null,
    },
    { isGuided: true, people: ['ana', 'ben', 'cem'], showsSetup: true },
  );
  expect(woken).toEqual([]);
  const afterSetup = ledger
    .slice(0, ledger.indexOf('03:00:00 >'))
    .match(/\w+ ntfy 2(?=.*Changes for)/g);
  expect(afterSetup?.toSorted()).toEqual(['ana ntfy 2', 'ben ntfy 2', 'cem ntfy 2']);
  expect(ledger).toMatch(/03:02:00 ana ntfy 2 .* secondary from /);
  expect(ledger.slice(ledger.indexOf('03:00:00 >'))).toMatchInlineSnapshot(`
    "03:00:00 > POST /tocsin/v1/people/ben/away {"startsAt":"2024-03-11T00:00:00Z","endsAt":"2024-03-25T00:00:00Z","cover":"cem","author":"ben"}
    03:02:00 cem ntfy 2   [SHIFT] Changes for cem | Your shifts have changed: 2 new, 1 no longer yours. | New: secondary from Mon 11 Mar 00:00 until Wed 13 Mar 09:00 (UTC), in place of ben. | New: primary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00, in place of ben. | No longer yours: secondary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00; ana takes over.
    03:02:00 ben ntfy 2   [SHIFT] Changes for ben | Your shifts have changed: 2 no longer yours. | No longer yours: secondary from Mon 11 Mar 00:00 until Wed 13 Mar 09:00 (UTC); cem takes over. | No longer yours: primary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00; cem takes over.
    03:02:00 ana ntfy 2   [SHIFT] Changes for ana | New shift: you are on call in secondary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00 (UTC), in place of cem.
    04:00:00 > dia is added under Change the turns
    04:02:00 dia ntfy 2   [SHIFT] Changes for dia | Your shifts have changed: 4 new. | New: secondary from Wed 13 Mar 09:00 until Wed 20 Mar 09:00 (UTC), in place of ana. | New: primary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00, in place of cem. | New: secondary from Wed 10 Apr 09:00 until Wed 17 Apr 09:00, in place of ana. | New: primary from Wed 17 Apr 09:00 until Wed 24 Apr 09:00, in place of ana.
    04:02:00 cem ntfy 2   [SHIFT] Changes for cem | Your shifts have changed: 4 new, 4 no longer yours. | No longer yours: primary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00 (UTC); dia takes over. | New: secondary from Wed 20 Mar 09:00 until Wed 27 Mar 09:00, in place of ana. | New: primary from Wed 27 Mar 09:00 until Wed 3 Apr 09:00, in place of ana. | No longer yours: secondary from Wed 3 Apr 09:00 until Wed 10 Apr 09:00; ben takes over. | No longer yours: primary from Wed 10 Apr 09:00 until Wed 17 Apr 09:00; ben takes over. | New: secondary from Wed 17 Apr 09:00 until Wed 24 Apr 09:00, in place of ben. | New: primary from Wed 24 Apr 09:00 until Wed 1 May 09:00, in place of ben. | No longer yours: secondary from Wed 24 Apr 09:00 until Wed 1 May 09:00; ana takes over.
    04:02:00 ana ntfy 2   [SHIFT] Changes for ana | Your shifts have changed: 3 new, 4 no longer yours. | No longer yours: secondary from Wed 13 Mar 09:00 until Wed 27 Mar 09:00 (UTC). | No longer yours: primary from Wed 27 Mar 09:00 until Wed 3 Apr 09:00; cem takes over. | New: secondary from Wed 27 Mar 09:00 until Wed 3 Apr 09:00, in place of ben. | New: primary from Wed 3 Apr 09:00 until Wed 10 Apr 09:00, in place of ben. | No longer yours: secondary from Wed 10 Apr 09:00 until Wed 17 Apr 09:00; dia takes over. | No longer yours: primary from Wed 17 Apr 09:00 until Wed 24 Apr 09:00; dia takes over. | New: secondary from Wed 24 Apr 09:00 until Wed 1 May 09:00, in place of cem.
    04:02:00 ben ntfy 2   [SHIFT] Changes for ben | Your shifts have changed: 2 new, 4 no longer yours. | No longer yours: secondary from Wed 27 Mar 09:00 until Wed 3 Apr 09:00 (UTC); ana takes over. | No longer yours: primary from Wed 3 Apr 09:00 until Wed 10 Apr 09:00; ana takes over. | New: secondary from Wed 3 Apr 09:00 until Wed 10 Apr 09:00, in place of cem. | New: primary from Wed 10 Apr 09:00 until Wed 17 Apr 09:00, in place of cem. | No longer yours: secondary from Wed 17 Apr 09:00 until Wed 24 Apr 09:00; cem takes over. | No longer yours: primary from Wed 24 Apr 09:00 until Wed 1 May 09:00; cem takes over.
    "
  `);
});

test('Ben takes over while Ana has an acknowledged alert: the notice to Ben names the alert', async () => {
  const override = { person: 'ben', endsAt: '2024-03-06T06:00:00Z', author: 'ben' };
  const { ledger } = await play(
    {
      '02:30': (week) => week.fires(host(1)),
      '02:32': (week) =>
        week.posts('/tocsin/v1/acks', { filter: '{alertname=~".+"}', author: 'ana' }),
      '03:00': (week) => week.posts('/tocsin/v1/schedules/primary/overrides', override),
      '03:01': null,
    },
    { person: 'shift_notice: 1h' },
  );
  expect(ledger.slice(ledger.indexOf('03:00:05 '))).toMatchInlineSnapshot(`
    "03:00:05 ben ntfy 2   [SHIFT] Changes for ben | You are on call now in primary, until Wed 6 Mar 06:00 (UTC), in place of ana. Acknowledged and still firing: HostDown on node-1.
    03:00:05 ana ntfy 2   [SHIFT] Changes for ana | You are no longer on call in primary, from now until Wed 6 Mar 06:00 (UTC); ben takes over.
    03:00:05 ben SMS      You are on call now in primary, until Wed 6 Mar 06:00 (UTC), in place of ana. Acknowledged and still firing: HostDown on node-1.
    03:00:05 ana SMS      You are no longer on call in primary, from now until Wed 6 Mar 06:00 (UTC); ben takes over.
    "
  `);
});

test('Ben takes the rest of the shift before his own: the notice does not say that he is free at 09:00', async () => {
  const cover = { person: 'ben', endsAt: '2024-03-06T09:00:00Z', author: 'ben' };
  const { ledger } = await play(
    {
      '02:30': (week) => week.posts('/tocsin/v1/schedules/primary/overrides', cover),
      '02:31': null,
    },
    { person: 'shift_notice: 1h' },
  );
  expect(ledger).toMatch(
    /ben SMS +You are on call now in primary, at least until Wed 6 Mar 09:00 /,
  );
});
