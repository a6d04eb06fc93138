/** A week on call: a subscription pages, and the route of #ops has no policy. `week.ts` describes the team and the ledgers. */

import { expect, test } from 'vitest';
import { disk, play, type Week } from './week.ts';

const SUBSCRIPTION = {
  sections: 'subscriptions: [{name: on-call, matchers: [severity=critical], escalation: ops}]',
  postsAcknowledgements: true,
};
const removePolicyOfRoute = (week: Week): void =>
  week.editsFile('escalation: ops, routes', 'routes');

test('#ops still reads what is wrong and where, but gets no link that could stop the escalation', async () => {
  const { ledger, woken } = await play(
    {
      '02:50': removePolicyOfRoute,
      '03:00': (week) => week.fires(disk('critical')),
      '03:02': (week) => week.repliesBySms('ana'),
      '03:20': (week) => week.heals(disk('critical')),
      '03:26': null,
    },
    SUBSCRIPTION,
  );
  expect(woken).toEqual(['03:00 ana']);
  expect(ledger).toContain(
    '#ops post 1  [FIRING:1] DiskFull on db-1 (critical) | Disk is over 95% full',
  );
  expect(ledger).not.toContain('<LINK|');
  expect(ledger).toContain('[ACKNOWLEDGED:1] DiskFull on db-1 (critical)');
  expect(ledger).toContain('#ops edit 1  [RESOLVED] DiskFull on db-1 (critical)');
});

test("an alert that no policy pages keeps Alertmanager's texts", async () => {
  const { ledger } = await play(
    {
      '02:50': removePolicyOfRoute,
      '03:00': (week) => week.fires(disk('warning')),
      '03:01': null,
    },
    SUBSCRIPTION,
  );
  expect(ledger).toMatch(/#ops post 1 {2}\[FIRING:1\] DiskFull \(db-1 warning\)\n$/);
});

test("the catch-all reads why it is woken for another team's alert, and one reply stops the pages", async () => {
  const { ledger, woken } = await play(
    {
      '02:50': removePolicyOfRoute,
      '03:00': (week) => week.fires(disk('critical')),
      '03:02': (week) => week.repliesBySms('ana'),
      '03:40': null,
    },
    {
      policy: '\n  - {name: payments, steps: [{notify: [former]}]}',
      schedule:
        '{name: former, rotations: [{people: [dia], start: 2020-01-06T00:00, end: 2020-02-03T00:00, shift: 1w}]}',
      sections: `subscriptions:
  - {name: rest, matchers: [severity=critical], escalation: ops, otherwise: true}
  - {name: payments, matchers: [alertname=DiskFull], escalation: payments}`,
    },
  );
  expect(woken).toEqual(['03:00 ana']);
  expect(ledger).toMatch(/ana SMS .*You get this because payments could not be reached/);
});

test('a warning goes only to the chat, and the same problem pages when it becomes critical', async () => {
  const { ledger, woken } = await play(
    {
      '02:50': (week) =>
        week.editsFile(
          'route: {receiver: team, group_by: [alertname], escalation: ops, routes: []}\nreceivers:',
          'route: {receiver: nobody, group_by: [alertname]}\nreceivers:\n  - {name: nobody}',
        ),
      '03:00': (week) => week.fires(disk('warning')),
      '04:00': (week) => week.fires(disk('critical')),
      '04:01': null,
    },
    {
      policy: `
  - {name: rest, urgency: low, steps: [{notify: [secondary]}]}
  - {name: chat-only, urgency: low, steps: [{notify: [team], wait: 4h}]}`,
      sections: `subscriptions:
  - {name: rest, matchers: [severity=warning], escalation: rest, otherwise: true}
  - {name: warnings, matchers: [alertname=DiskFull, severity=warning], escalation: chat-only}
  - {name: pages, matchers: [alertname=DiskFull, severity=critical], escalation: ops}`,
    },
  );
  const ofWarning = ledger.split('\n').filter((line) => /^03:\S+ [^>]/.test(line));
  expect(ofWarning).toEqual([expect.stringMatching(/^03:00:30 #ops post 1 .*DiskFull on db-1/)]);
  expect(woken).toEqual(['04:00 ana']);
});

test.each([
  ['steps: [{notify: [cem], wait: 1m}]', 'payments has not answered'],
  [
    'urgency: low, steps: [{notify: [team], wait: 4h}]',
    'the chat of payments could not be reached',
  ],
])('the catch-all of a policy with %s reads that %s', async (keys, reason) => {
  const { ledger } = await play(
    {
      '02:50': removePolicyOfRoute,
      '02:55': (week) => week.slackGoesDown(),
      '03:00': (week) => week.fires(disk('critical')),
      '03:12': null,
    },
    {
      policy: `
  - {name: payments, ${keys}}
  - {name: rest, ${keys.includes('low') ? 'urgency: low, ' : ''}steps: [{notify: [ana], wait: 4h}]}`,
      sections: `subscriptions:
  - {name: rest, matchers: [severity=critical], escalation: rest, otherwise: true}
  - {name: payments, matchers: [alertname=DiskFull], escalation: payments}`,
    },
  );
  expect(ledger).toMatch(new RegExp(`ana ntfy .*You get this because ${reason}\\.`));
});
