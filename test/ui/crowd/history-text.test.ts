/** What the History view says about deliveries and about the ends of alerts. */

import { expect, it } from 'vitest';
import { acceptedText } from '../../../src/io/ui/web/views/history/messages.ts';
import { groupRepeats, wordOf } from '../../../src/io/ui/web/views/history/repeats.ts';

const EVENT = { index: 1, at: null, subject: 'ben/ntfy[0]', text: '' };

it.each([
  ['recovered', 'resolved'],
  ['pushed', 'resolved'],
  ['expired', 'expired'],
  ['series forgotten', 'expired'],
  ['page expired', 'expired'],
  ['closed', 'closed'],
  ['check changed', 'ended'],
  ['released', 'ended'],
])('labels the end of an alert with the cause "%s" as %s', (cause, word) => {
  expect(wordOf({ ...EVENT, what: 'resolved', cause })).toBe(word);
});

it('counts only messages with the same content as repeats', () => {
  const delivery = { ...EVENT, what: 'outcome', result: 'delivered', group: 'g' };
  const page = { ...delivery, firing: ['a'] };
  const resolution = { ...delivery, resolved: ['a'] };
  const groups = groupRepeats([{ ...resolution, unrecovered: ['a'] }, resolution, page, page]);
  expect([...groups.values()].map(({ length }) => length)).toEqual([1, 1, 2]);
});

it('says that the service, and not the person, accepted a message', () => {
  const event = { ...EVENT, what: 'accepted', integration: 'dev/twilio[0]', firing: ['a'] };
  expect(acceptedText(event)).toBe(
    'was sent 1 firing alert; the service accepted the message, and had not yet confirmed its delivery · twilio',
  );
});
