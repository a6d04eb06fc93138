/** The lines of notifications in the why panel. */

import { expect, it } from 'vitest';
import { UNDELIVERED_DETAIL } from '../../src/commands/notifications/delivery.ts';
import type { NotificationAnswer } from '../../src/io/api/notifications.ts';
import { isUndelivered } from '../../src/io/lib/text/failure-text.ts';
import { runsOf } from '../../src/io/ui/web/views/alerts/detail/why-steps.ts';

const [HOOK, MAIL] = ['team/webhook[0]', 'team/email[0]'];
const at = (minute: number): string => new Date(minute * 60_000).toISOString();

function sent(status: NotificationAnswer['status'], more: Partial<NotificationAnswer> = {}) {
  const about = { group: 'g', receiver: 'team', integration: HOOK, firing: ['a'] };
  const course = { reason: 'first notification', tries: 2, lastResult: '503', uncertain: false };
  return { ...about, ...course, status, decidedAt: at(11), ...more } as NotificationAnswer;
}

it('tells a message that did not reach the phone from a message that was refused', () => {
  expect(isUndelivered(`rejected: ${UNDELIVERED_DETAIL}: no-answer`)).toBe(true);
  expect(isUndelivered('rejected 400: invalid number')).toBe(false);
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
