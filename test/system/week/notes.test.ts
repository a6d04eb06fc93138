/** A week on call: notes in pages, and an alert that goes to another team. `week.ts` describes the ledgers. */

import { expect, test } from 'vitest';
import { host, play } from './week.ts';

const TWO_TEAMS = {
  policy: '\n  - {name: payments, steps: [{notify: [dia], wait: 15m}, {notify: [eli], wait: 30m}]}',
  steps: '[{notify: [primary], wait: 15m}, {notify: [secondary], wait: 30m}]',
};
const NODE_1 = { filter: 'instance=~"node-1.*"', author: 'ana' };

test('Ana reassigns one of two alerts: Dia reads the note, and the answer of Ana covers only the other alert', async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.fires(host(1), host(2)),
      '03:02': (week) =>
        week.posts('/tocsin/v1/alerts/reassign', {
          ...NODE_1,
          to: 'payments',
          comment: 'It is your database.',
        }),
      '03:03': (week) => week.repliesBySms('ana'),
      '03:04': (week) => week.repliesBySms('dia'),
      '03:30': (week) => week.heals(host(1), host(2)),
      '04:00': null,
    },
    TWO_TEAMS,
  );
  expect(woken).toEqual(['03:00 ana', '03:02 dia']);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires, and 1 more
    03:00:30 ana ntfy 5   [FIRING:2] HostDown on node-1, node-2 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING (2) HostDown on node-1, node-2: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:2] HostDown on node-1, node-2 | No answer to ping | <LINK|More actions>
    03:02:00 > POST /tocsin/v1/alerts/reassign {"filter":"instance=~\\"node-1.*\\"","author":"ana","to":"payments","comment":"It is your database."}
    03:02:00 dia ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | ana has reassigned this to you. | Note from ana: It is your database. | Escalation payments, step 1.
    03:02:00 dia SMS      FIRING HostDown on node-1: No answer to ping. ana has reassigned this to you. Note from ana: It is your database. | Ack: LINK | Reply CODE to acknowledge
    03:03:00 > ana replies with the code, and reads: Acknowledged by ana.
    03:03:00 #ops edit 1  [FIRING:2] HostDown on node-1 | 1 of 2 alerts acknowledged by ana
    03:04:00 > dia replies with the code, and reads: Acknowledged by dia.
    03:04:00 #ops edit 1  [FIRING:2] HostDown on node-1, node-2 | Acknowledged by dia, ana
    03:04:10 ana ntfy 2   [ACKNOWLEDGED] dia has it: HostDown on node-1 | This message needs no answer.
    03:30:00 > HostDown node-1 heals, and 1 more
    03:30:00 #ops edit 1  [RESOLVED] HostDown on node-1, node-2 | Resolved
    03:30:30 ana ntfy 2   [RESOLVED] HostDown on node-1, node-2 | 2 alerts are resolved. | The problem was: No answer to ping
    03:32:00 dia ntfy 2   [RESOLVED] HostDown on node-1 | 1 alert is resolved. | The problem was: No answer to ping
    "
  `);
});

test('an answer to the first page says where the alert has gone', async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.fires(host(1)),
      '03:02': (week) => week.posts('/tocsin/v1/alerts/reassign', { ...NODE_1, to: 'payments' }),
      '03:03': (week) => week.repliesBySms('ana'),
      '03:04': (week) => week.presses('ben', 'Acknowledge'),
      '03:18': null,
    },
    TWO_TEAMS,
  );
  expect(woken).toEqual(['03:00 ana', '03:02 dia', '03:07 dia call', '03:17 eli']);
  expect(ledger).toContain(
    'reads: ana has reassigned this to payments. This message no longer answers for it.',
  );
});

test('a page says that its note is not the only one', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:01': (week) =>
      week.posts('/tocsin/v1/alerts/notes', { ...NODE_1, text: 'Do not restart it' }),
    '03:02': (week) => week.posts('/tocsin/v1/escalations/next', { ...NODE_1, comment: 'Yours' }),
    '03:03': null,
  });
  expect(ledger).toMatch(/ben SMS .* Note from ana \(the last of 2\): Yours/);
});

test('Ana escalates with a long comment: it is cut before the alert, the link or the code', async () => {
  const comment = `I have restarted it twice.\n${'No luck so far. '.repeat(100)}`;
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': (week) => week.posts('/tocsin/v1/escalations/next', { ...NODE_1, comment }),
    '03:03': null,
  });
  expect(ledger.split('\n').filter((line) => line.includes(' ben '))).toMatchInlineSnapshot(`
    [
      "03:02:00 ben ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | ana has escalated this to you. | Note from ana: I have restarted it twice. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck so far. No luck … | Escalation ops, step 2.",
      "03:02:00 ben SMS      FIRING HostDown on node-1: No answer to ping. ana has escalated this to you. Note from ana: I have restarted it twice. No luck so far. No luck so far. No luck so far. No l... | Ack: LINK | Reply CODE to acknowledge",
    ]
  `);
});

test('an SMS gives up no host for a note that does not fit anyway', async () => {
  const author = 'anastasia.konstantinova@engineering.example.com';
  const request = { filter: 'alertname=HostDown', author, comment: 'Перезапустила дважды' };
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1), host(2), host(3)),
    '03:02': (week) => week.posts('/tocsin/v1/escalations/next', request),
    '03:03': null,
  });
  expect(ledger).toContain('ben SMS      FIRING (3) HostDown on node-1, node-2, node-3: No answer');
});

test('Close with a comment does not say "Closed" if the alert was reassigned meanwhile', async () => {
  const { ledger } = await play(
    {
      '03:00': (week) => week.fires(host(1)),
      '03:02': (week) => week.posts('/tocsin/v1/alerts/reassign', { ...NODE_1, to: 'payments' }),
      '03:03': (week) => week.closesByLink('ana', 'It is a false alarm.'),
      '03:04': null,
    },
    TWO_TEAMS,
  );
  expect(ledger).toContain('ana presses Close, gets the status 410, and reads: Reassigned');
  expect(ledger).toMatch(/ana wrote just now.*It is a false alarm/s);
});
