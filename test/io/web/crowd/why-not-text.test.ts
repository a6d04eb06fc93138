/** The sentences with which an open alert answers why somebody was not paged. */

import { expect, it } from 'vitest';
import {
  blockerText,
  shortBlockerText,
  stageOf,
  type Blocker,
} from '../../../../src/io/service/queries/why-not/blocker.ts';
import { whyNotSentences } from '../../../../src/io/web/views/alerts/detail/why-not-text.ts';

function sentences(receiver: string, blocker: Blocker): readonly string[] {
  const text = blockerText(blocker, { time: () => '03:00' });
  const shortText = shortBlockerText(blocker, () => '03:00');
  const answer = { receiver, kind: blocker.kind, stage: stageOf(blocker), text, shortText };
  return whyNotSentences(answer, ['chat'], [], receiver === 'ana');
}

it.each<[string, Blocker, string]>([
  [
    'ana',
    { kind: 'notified', at: 0, detail: 'with entry 15 (step 1)' },
    'ana was notified at 03:00.',
  ],
  [
    'ana',
    { kind: 'no route', receivers: ['chat'] },
    'ana was not paged: this alert has no policy, and goes to chat.',
  ],
  [
    'ana',
    { kind: 'withheld', reason: 'nobody is on call' },
    'ana was not paged: nobody is on call.',
  ],
  [
    'ana',
    { kind: 'not reached', receiver: 'ana', why: 'ben acknowledged first' },
    'ana was not paged: ben acknowledged first.',
  ],
  [
    'mail',
    { kind: 'no route', receivers: ['chat'] },
    'mail was not notified: no route of this alert leads there; the alert goes to chat.',
  ],
  [
    'mail',
    { kind: 'no integrations', receiver: 'mail' },
    'mail was not notified: mail has no channel.',
  ],
  [
    'mail',
    { kind: 'group wait', decidesAt: 0 },
    'mail was not notified: the alert waits for the next message of its group at 03:00.',
  ],
  [
    'mail',
    { kind: 'no route', receivers: ['(subscription db)'] },
    'mail was not notified: no route of this alert leads there; the alert goes to the subscription db.',
  ],
  [
    'mail',
    { kind: 'muted', causes: ['silence 3f2b8c1e-7a54-4d09-9b1c-5e6f7a8b9c0d of ben on team="db"'] },
    'mail was not notified: the alert is muted by silence of ben on team="db".',
  ],
])('answers for %s with %j', (receiver, blocker, sentence) => {
  expect(sentences(receiver, blocker)).toEqual([sentence]);
});

it('says that a person is off call by the field of the answer, and not by its sentence', () => {
  const answer = {
    receiver: 'ana',
    kind: 'not reached',
    stage: 'escalation',
    text: 'ana was not reached: step 2 has not come',
    shortText: 'step 2 has not come',
  } as const;
  expect(
    whyNotSentences({ ...answer, shortText: 'reworded', awaitsStep: true }, [], [], true),
  ).toEqual(['ana was not paged: ana is not on call for this alert now.']);
  expect(whyNotSentences(answer, [], [], true)).toEqual([
    'ana was not paged: step 2 has not come.',
  ]);
});
