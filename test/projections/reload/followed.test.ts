/** Reloads while a service has accepted a message and has not reported its end. */

import { expect, it } from 'vitest';
import { confirmedAlerts } from '../../../src/projections/fold/alerting/notifications/followed.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { keyOf } from '../life-cycle/scenario.ts';
import { critical, edited, EVERYTHING, FILE, renamed, Site } from './site.ts';

const A = critical('A');
const B = critical('B');
const APART = edited(FILE, ['{name: chat,', '{name: chat, deliver_within: 5m, fallback: mail,']);
const TOGETHER = edited(APART, ['group_by: [alertname]', 'group_by: [severity]']);

/** Reports the end of the message to the chat room with this position. */
function report(site: Site, position: number, result: 'delivered' | 'rejected'): Site {
  const notification = site.messages.filter(({ to }) => to === 'chat-room')[position]?.id ?? '';
  const answer = { status: 0, detail: '', tookMs: 0 };
  return site.append({ kind: 'outcome', notification, try: 1, result, ...answer });
}

const accepting = (file: string) => new Site(file).answers('chat', 'accepted', 'accepted');

function reached({ state }: Site): readonly string[] {
  const groups = [...entries(state.groups)].map(([, group]) => group);
  return [A, B]
    .filter((labels) =>
      groups.some((each) => confirmedAlerts(each.told['chat/webhook[0]']).includes(keyOf(labels))),
    )
    .map(({ alertname }) => alertname);
}

it.each([
  [0, 1],
  [1, 0],
])('after a merge, message %i is delivered and message %i still falls back', (good, bad) => {
  const site = accepting(APART).push(A).push(B).at('0:30').reload(TOGETHER);
  expect(reached(site)).toEqual([]);
  report(site.at('1:00'), good, 'delivered');
  expect(reached(site)).toEqual([['A', 'B'][good]]);
  report(site.at('2:00'), bad, 'rejected').at('9:00');
  expect(site.ledger('mail')).toEqual(['2:00 mail-box fallback: A B']);
});

it('after a merge, no fallback is used if all messages are delivered', () => {
  const site = accepting(APART).push(A).push(B).at('0:30').reload(TOGETHER);
  report(report(site, 1, 'delivered'), 0, 'delivered').at('9:00');
  expect([reached(site), site.ledger('mail')]).toEqual([['A', 'B'], []]);
});

it.each([
  ['delivered', []],
  ['rejected', ['2:00 mail-box fallback: A', '2:00 mail-box fallback: B']],
] as const)(
  'after a split and a rename, each group learns that the message is %s',
  (end, mails) => {
    const site = accepting(edited(TOGETHER, ['group_wait: 0s', 'group_wait: 5s']))
      .push(A)
      .push(B);
    site.at('0:30').reload(renamed(APART, EVERYTHING));
    report(site.at('2:00'), 0, end).at('9:00');
    expect(site.ledger('mail')).toEqual(mails);
    expect(site.ledger('chat')).toHaveLength(1);
  },
);
