/** The heading of the why panel, and its lines of notifications. */

import { expect, it } from 'vitest';
import type {
  ExplainedAlert,
  ExplainedGroup,
  NotificationAnswer,
} from '../../src/io/api/notifications.ts';
import { runsOf, verdictOf } from '../../src/io/ui/web/views/alerts/why-steps.ts';

const [HOOK, MAIL] = ['team/webhook[0]', 'team/email[0]'];
const at = (minute: number): string => new Date(minute * 60_000).toISOString();

function sent(status: NotificationAnswer['status'], more: Partial<NotificationAnswer> = {}) {
  const about = { group: 'g', receiver: 'team', integration: HOOK, firing: ['a'] };
  const course = { reason: 'first notification', tries: 2, lastResult: '503', uncertain: false };
  return { ...about, ...course, status, decidedAt: at(11), ...more } as NotificationAnswer;
}

const digest = { groups: 2, firing: 2, resolved: 0 };

type Case = readonly [string, Partial<ExplainedAlert>, Partial<ExplainedGroup>];

it.each<Case>([
  ['inhibited', { inhibitedBy: ['b'], notifications: [sent('owed')] }, {}],
  ['silenced', { silencedBy: ['s'], notifications: [sent('delivered')] }, {}],
  ['muted', {}, { mutedBy: ['night'] }],
  ['no integration', {}, { integrations: [] }],
  ['notified', { notifications: [sent('delivered')] }, {}],
  ['not delivered', { notifications: [sent('replaced'), sent('owed')] }, {}],
  ['refused', { notifications: [sent('rejected')] }, {}],
  ['notified in part', { notifications: [sent('delivered')] }, { integrations: [HOOK, MAIL] }],
  ['held', {}, { last: { verdicts: [{ reason: 'held for the digest' }] } as never }],
  ['notified', { notifications: [sent('delivered', { group: '', onCall: { digest } })] }, {}],
  // An earlier firing, and another receiver, were notified.
  ['waiting', { notifications: [sent('delivered', { decidedAt: at(5) })] }, {}],
  ['waiting', { notifications: [sent('delivered', { receiver: 'former' })] }, {}],
])('heads case %# as %s', (verdict, alert, group) => {
  const plain = { fingerprint: 'a', startsAt: at(10), silencedBy: [], inhibitedBy: [] };
  const route = { group: 'g', receiver: 'team', integrations: [HOOK], mutedBy: [], told: [] };
  expect(
    verdictOf(
      { ...plain, notifications: [], ...alert } as ExplainedAlert,
      { ...route, ...group } as ExplainedGroup,
    ),
  ).toBe(verdict);
});

it('makes one line of the notifications that fail, also between those to another integration', () => {
  const repeat = sent('delivered', { integration: MAIL, reason: 'repeat interval elapsed' });
  const failing = Array.from({ length: 20 }, () => [sent('replaced'), repeat]).flat();
  const runs = runsOf([...failing, sent('owed', { tries: 0, lastResult: '' })]);
  expect(runs).toMatchObject([
    { count: 21, tries: 40, lastResult: '503', last: { integration: HOOK, status: 'owed' } },
    { count: 20, last: { integration: MAIL } },
  ]);
  expect(runsOf([sent('replaced'), sent('delivered'), sent('owed')])).toHaveLength(3);
});
