/**
 * The sentences that releases have stored in their logs and journals, and that the history tools read. Such a sentence has
 * no other form, so never edit the stored texts of this test.
 */

import { expect, it } from 'vitest';
import { memberChangeOf } from '../../../src/io/replay/report/member-changes.ts';
import { reloadLine } from '../../../src/io/replay/story/definitions.ts';
import { detailText, type EventOf } from '../../../src/io/replay/timeline/timeline-event.ts';

const POSITION = { at: 0, index: 1, actor: null };

it('tells a merge of clusters from a join, although both have the action addMember', () => {
  const textOf = (detail: string): string | undefined =>
    memberChangeOf({ ...POSITION, what: 'admin', action: 'addMember', subject: 'b', detail })?.text;
  const merge = 'merged at 2026-01-05T09:00:00.000Z: 2 silences';
  expect([textOf(merge), textOf('10.0.0.2:9094')]).toEqual([merge, '10.0.0.2:9094 joined']);
});

it('finds the changes of one check among the changes of a reload', () => {
  const changes = [
    'check Load: above 90 → above 80',
    'check Load{team="web"}: above 90 → above 99',
    'check Loader: above 1 → above 2',
  ];
  const event = { ...POSITION, what: 'config', changes } as unknown as EventOf<'config'>;
  expect(reloadLine(event, 'Load')?.text).toBe(
    'its check Load was changed: above 90 → above 80; {team="web"}: above 90 → above 99',
  );
});

it('does not repeat the name of a definition in its changes', () => {
  const changes = ['check Load: above 90 → above 80'];
  const event = {
    ...POSITION,
    what: 'definition',
    kind: 'checks',
    name: 'Load',
    change: 'changed',
    changes,
  };
  expect(detailText(event as unknown as EventOf<'definition'>)).toBe(
    'changed: above 90 → above 80, actor: unknown',
  );
});
