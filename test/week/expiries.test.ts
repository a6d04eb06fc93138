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
    03:00:30 ana ntfy 5   [FIRING:1] HostDown on node-1 | HostDown on node-1: No answer to ping | Escalation ops, step 1. Acknowledge: LINK
    03:00:30 ana SMS      FIRING HostDown on node-1: No answer to ping | Ack: LINK | Reply CODE to acknowledge
    03:00:30 #ops post 1  [FIRING:1] HostDown on node-1 | HostDown on node-1: No answer to ping | <LINK|Acknowledge>
    03:02:00 > ben presses Acknowledge in Slack, and reads: Acknowledged by ben.
    03:02:00 #ops edit 1  [FIRING:1] HostDown on node-1 | Acknowledged by ben
    03:20:00 > HostDown node-1 fires
    03:32:00 ana ntfy 5   [FIRING:1] HostDown on node-1 | HostDown on node-1: No answer to ping | ben had it, but the acknowledgement ran out. | Escalation ops, step 1. Acknowledge: LINK
    03:32:00 ana SMS      FIRING HostDown on node-1: No answer to ping. ben had it, but the acknowledgement ran out. | Ack: LINK | Reply CODE to acknowledge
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
