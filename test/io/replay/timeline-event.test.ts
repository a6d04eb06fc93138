/** The registry of timeline events. */

import { describe, expect, test } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import {
  EVENT_KINDS,
  EVENT_SCHEMAS,
  recordedEvents,
} from '../../../src/io/replay/timeline/timeline-event.ts';
import { decodeBatch } from '../../../src/log/codec.ts';
import { Scenario } from '../../support/scenario.ts';

test('no kind of event is defined twice', () => {
  expect(EVENT_SCHEMAS.map(({ shape }) => shape.what.value).toSorted()).toEqual(
    EVENT_KINDS.toSorted(),
  );
});

describe('where the state is not known', () => {
  test('a gap comes before the leader that ends it, and both are certain', () => {
    const { log } = new Scenario().at('0:05').dies().at('30:00').leads('n2');
    const events = log
      .flatMap((entry, i) => recordedEvents(i + 1, 2, decodeBatch(entry)))
      .slice(-2);
    expect(events).toMatchObject([{ what: 'gap' }, { what: 'leader', node: 'n2', term: 2 }]);
    expect(events.filter((event) => 'effectUnknown' in event)).toEqual([]);
  });

  test('notifications have ids only in an entry with one decision', () => {
    const flush = (group: string): Command => ({
      kind: 'flush',
      group,
      tick: 1,
      firing: [],
      resolved: [],
      muted: [],
      verdicts: [false, true, true].map((notify, i) => ({
        integration: `team/webhook[${i}]`,
        notify,
        reason: notify ? 'first notification' : 'every alert is muted',
      })),
    });
    const ids = (...commands: readonly Command[]): unknown =>
      recordedEvents(7, 1, { at: 1, commands }).map(
        (event) => 'notification' in event && event.notification,
      );
    expect(ids(flush('a'))).toEqual([null, '7.0', '7.1']);
    expect(ids(flush('a'), flush('b'))).toEqual(Array<null>(6).fill(null));
  });
});
