/** A week on call: an acknowledgement runs out. `week.ts` describes the team and the ledgers. */

import { expect, test } from 'vitest';
import { host, play, type Week } from './week.ts';

const benTakesHost1 = (week: Week): Promise<void> =>
  week.posts('/tocsin/v1/acks', { filter: '{instance="node-1"}', author: 'ben', duration: '20m' });

test('Ben forgets an alert until ack_timeout: each channel says that he had it', async () => {
  const { ledger, woken } = await play(
    {
      '03:00': (week) => week.fires(host(1)),
      '03:02': (week) => week.presses('ben', 'Acknowledge'),
      '03:20': (week) => week.fires(host(1)),
      '03:38': null,
    },
    { sections: 'ack_timeout: 30m' },
  );
  expect(woken).toEqual(['03:00 ana', '03:32 ana', '03:37 ana call']);
  expect(ledger.match(/ben had it, but the acknowledgement ran out/g)).toHaveLength(3);
  expect(ledger).toMatchInlineSnapshot(`
    "
    03:00:00 > HostDown node-1 fires
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | Escalation ops, step 1.
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | No answer to ping | <LINK|More actions>
    03:02:00 > ben presses Acknowledge in Slack, and reads: Acknowledged by ben.
    03:02:00 #ops edit 1  [FIRING:1] HostDown on node-1 | Acknowledged by ben
    03:02:10 ana ntfy 2   [ACKNOWLEDGED] ben has it: HostDown on node-1 | This message needs no answer.
    03:20:00 > HostDown node-1 fires
    03:32:00 ana ntfy 5   [FIRING:1] HostDown on node-1 | No answer to ping | ben had it, but the acknowledgement ran out. | Escalation ops, step 1.
    03:32:00 ben ntfy 2   [FIRING:1] HostDown on node-1 | Your acknowledgement ran out. Pages go to whoever is on call. | No answer to ping
    03:32:00 ana SMS      FIRING HostDown on node-1: No answer to ping. ben had it, but the acknowledgement ran out. | Ack: LINK | Reply CODE to acknowledge
    03:32:00 ben SMS      FIRING HostDown on node-1: No answer to ping. Your acknowledgement ran out. Pages go to whoever is on call.
    03:32:00 #ops edit 1  [FIRING:1] HostDown on node-1
    03:37:00 ana call     This is Tocsin. 1 alert is firing. HostDown on node-1: No answer to ping. ben had it, but the acknowledgement ran out. Escalation ops, step 1. Press 1 to acknowledge. Press 2 to escalate.
    "
  `);
});

test('an acknowledgement runs out during a dip: the page for the return says so', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': benTakesHost1,
    '03:15': (week) => week.heals(host(1)),
    '03:25': (week) => week.fires(host(1)),
    '03:26': null,
  });
  expect(ledger).toMatch(/03:25:\d\d ana SMS .* ben had it, but the acknowledgement ran out/);
});

test('a page about two hosts names the host whose acknowledgement ran out', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:02': benTakesHost1,
    '03:23': (week) => week.fires(host(2)),
    '03:26': null,
  });
  expect(ledger).toMatch(/03:25:30 ana SMS .* ben had node-1, but the acknowledgement ran out/);
});

test('the sentence is gone after a later answer, and after a recovery', async () => {
  const start = { '03:00': (week: Week) => week.fires(host(1)), '03:02': benTakesHost1 };
  const answered = await play({
    ...start,
    '03:23': (week) => week.repliesBySms('ana'),
    '03:25': (week) => week.presses('ana', 'Unacknowledge'),
  });
  const recovered = await play({
    ...start,
    '03:23': (week) => week.heals(host(1)),
    '03:33': (week) => week.fires(host(1)),
    '03:34': null,
  });
  for (const { ledger } of [answered, recovered])
    expect(ledger.match(/ana SMS .*/g)?.map((sms) => sms.includes('ran out'))).toEqual([
      false,
      true,
      false,
    ]);
});

const cemTakesOver = {
  '03:00': (week: Week) => week.fires(host(1)),
  '03:02': (week: Week) => week.repliesBySms('ana'),
  '03:03': (week: Week) =>
    week.posts('/tocsin/v1/acks', {
      filter: '{instance="node-1"}',
      author: 'cem',
      duration: '20m',
      take: true,
    }),
};
const linesTo = (person: string, ledger: string): readonly string[] =>
  ledger.split('\n').filter((line) => line.startsWith(`${person} `, '00:00:00 '.length));

test('Cem takes over and is not on call: he hears quietly of the expiry and of the resolution', async () => {
  const { ledger, woken } = await play({
    ...cemTakesOver,
    '03:26': (week) => week.heals(host(1)),
    '03:40': null,
  });
  expect(woken).toEqual(['03:00 ana', '03:23 ana']);
  expect(linesTo('cem', ledger)).toMatchInlineSnapshot(`
    [
      "03:23:00 cem ntfy 2   [FIRING:1] HostDown on node-1 | Your acknowledgement ran out. Pages go to whoever is on call. | No answer to ping",
      "03:23:00 cem SMS      FIRING HostDown on node-1: No answer to ping. Your acknowledgement ran out. Pages go to whoever is on call.",
      "03:30:30 cem ntfy 2   [RESOLVED] HostDown on node-1 | 1 alert is resolved. | The problem was: No answer to ping",
    ]
  `);
});

test('the alert resolves while Cem has it, and then flaps: he gets one resolution', async () => {
  const { ledger } = await play({
    ...cemTakesOver,
    '03:04': (week) => week.heals(host(1)),
    '03:07': (week) => week.fires(host(1)),
    '03:12': (week) => week.heals(host(1)),
    '03:40': null,
  });
  expect(linesTo('cem', ledger)).toEqual([
    expect.stringMatching(/^03:05:30 cem ntfy 2 +.RESOLVED/),
  ]);
});

test('Ana is on call and her own acknowledgement runs out: she gets the page and the resolution once', async () => {
  const { ledger } = await play(
    {
      '03:00': (week) => week.fires(host(1)),
      '03:02': (week) => week.repliesBySms('ana'),
      '03:23': (week) => week.heals(host(1)),
      '03:40': null,
    },
    { sections: 'ack_timeout: 20m' },
  );
  expect(ledger.match(/(?<=ana ntfy )\d +\S+/g)).toEqual([
    '5   [FIRING:1]',
    '5   [FIRING:1]',
    '2   [RESOLVED]',
  ]);
});

test('the page that ends the snooze of Ana calls her "You", and #ops reads her name', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:01': (week) => week.usesLinkFor('ana', '10m'),
    '03:04': (week) => week.fires(host(2)),
    '03:06': (week) => week.usesLinkFor('ana', '2m'),
    '03:12': null,
  });
  expect(ledger).toMatch(/03:05:30 ana SMS .* You have acknowledged node-1/);
  expect(ledger).toMatch(/03:05:30 #ops post .* ana has acknowledged node-1/);
  expect(ledger).toMatch(/ana SMS .* You had \S+, but the acknowledgement ran out/);
});
