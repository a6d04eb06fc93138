/** What the tab Events says about deliveries and about the ends of alerts. */

import { expect, it } from 'vitest';
import {
  textsOfEvent,
  type TimelineEvent,
} from '../../../../src/io/replay/timeline/timeline-event.ts';
import {
  groupRepeats,
  ownTimeText,
} from '../../../../src/io/web/views/incidents/events/repeats.ts';
import { UNANSWERED_DETAILS } from '../../../../src/projections/fold/alerting/notifications/deliveries.ts';

const EVENT = { index: 1, at: null, subject: 'ben/ntfy[0]', text: '' };

const textsOf = (fields: object) => textsOfEvent({ index: 1, at: 0, ...fields } as TimelineEvent);
const ALERT = { fingerprint: '5b7e528e099d90c5', labels: ['alertname', 'Load'] };

it.each([
  ['recovered', 'resolved'],
  ['pushed', 'resolved'],
  ['expired', 'expired'],
  ['series forgotten', 'expired'],
  ['page expired', 'expired'],
  ['closed', 'closed'],
  ['check changed', 'ended'],
  ['released', 'ended'],
  ['replaced', 'replaced'],
])('labels the end of an alert with the cause "%s" as %s', (cause, word) => {
  expect(textsOf({ ...ALERT, what: 'resolved', cause }).label).toBe(word);
});

it('counts only messages with the same content as repeats', () => {
  const delivery = (fields: object) => {
    const event = {
      what: 'outcome',
      result: 'delivered',
      group: 'g',
      firing: [],
      resolved: [],
      nextTryAt: 0,
      ...fields,
    };
    return { ...event, ...textsOf(event), ...EVENT };
  };
  const page = delivery({ firing: ['a'] });
  const resolutions = [
    { resolved: ['a'], unrecovered: ['a'] },
    { resolved: ['a'] },
    { resolved: ['b'] },
  ];
  const groups = groupRepeats([...resolutions.map(delivery), page, page]);
  expect([...groups.values()].map(({ length }) => length)).toEqual([1, 1, 1, 2]);
});

it('counts the same step of a later round as a repeat, but not the next step', () => {
  const keyOf = (round: number, step: number) =>
    textsOf({ what: 'step', group: 'g', round, step, reached: [], nextAt: 0 }).mergeKey;
  expect(keyOf(2, 1)).toBe(keyOf(1, 1));
  expect(keyOf(1, 2)).not.toBe(keyOf(1, 1));
});

it('says that the service, and not the person, accepted a message', () => {
  const event = { what: 'accepted', group: '', firing: ['a'], resolved: [] };
  expect(textsOf(event).shortText).toBe(
    'was sent a message about 1 firing alert; the service accepted the message, and had not yet confirmed its delivery',
  );
});

it('does not say that the author of an override has used the login of whoever handed it over', () => {
  const event = {
    what: 'override',
    people: ['eli'],
    startsAt: 0,
    endsAt: 1,
    comment: '',
    author: 'eli',
  };
  const savedBy = (name: string) => textsOf({ ...event, actor: { kind: 'user', name } }).shortText;
  expect(savedBy('ana')).toMatch(/, by ana \(its author is eli\)$/);
  expect(savedBy('eli')).toMatch(/, by eli$/);
});

it('gives the sentence of a page by hand its own time if the entry shows a later event', () => {
  const page = { ...EVENT, what: 'page', at: '2026-01-05T12:21:00.000Z' };
  const step = { ...EVENT, what: 'step', at: '2026-01-05T12:31:00.000Z' };
  expect(ownTimeText(page, [page])).toBe('');
  expect(ownTimeText(page, [step, page])).toBe(' (at 2026-01-05T12:21:00.000Z)');
});

it('never says that a person refused a message', () => {
  const event = {
    what: 'outcome',
    result: 'rejected',
    nextTryAt: 0,
    group: '',
    firing: ['a'],
    resolved: [],
  };
  expect(textsOf({ ...event, status: 0, detail: `${UNANSWERED_DETAILS[0]}CA1` })).toMatchObject({
    label: 'unanswered',
    shortText: 'did not answer a call about 1 firing alert',
  });
  expect(textsOf({ ...event, status: 401, detail: '' }).shortText).toBe(
    'did not get a message about 1 firing alert (401)',
  );
});

it('gives a page by hand one entry, and its failed message another', () => {
  const page = { ...EVENT, fingerprint: 'a', labels: { alertname: 'TocsinPage' } };
  const message = { ...EVENT, what: 'outcome', firing: ['a'] };
  const groups = groupRepeats([
    { ...page, what: 'ack' },
    { ...message, result: 'rejected' },
    { ...message, result: 'delivered' },
    { ...EVENT, what: 'step', alerts: ['a'] },
    { ...page, what: 'firing' },
    { ...page, what: 'page' },
    { ...page, what: 'page', fingerprint: 'b' },
  ]);
  expect([...groups.values()].map(({ length }) => length)).toEqual([5, 1, 1]);
});

const ID = '3f2b8c1e-7a54-4d09-9b1c-5e6f7a8b9c0d';
const BY_ADDRESS = { author: 'ana', comment: '', actor: { kind: 'address', name: '127.0.0.1' } };
const BY_TOKEN = { actor: { kind: 'token', name: 'ci' } };
const GROUP = '3 {}/{team="db"}:{alertname="Load", host="a"}';
const CHECK = { what: 'definition', kind: 'checks', name: 'Load', changes: null, ...BY_TOKEN };
const SPAN = { startsAt: 1_000, endsAt: 2_000 };
const START = '1970-01-01T00:00:01.000Z';
const END = '1970-01-01T00:00:02.000Z';

it.each<[label: string, shortText: string, fields: object]>([
  ['acknowledged', 'ana acknowledged', { what: 'ack', ...ALERT, ...BY_ADDRESS, expiresAt: 0 }],
  [
    'acknowledged',
    'ana (with the token ci) acknowledged',
    { what: 'ack', ...ALERT, ...BY_ADDRESS, ...BY_TOKEN, expiresAt: 0 },
  ],
  ['note', 'ana wrote: hi', { what: 'noted', ...ALERT, ...BY_ADDRESS, text: 'hi' }],
  [
    'note withdrawn',
    'ana withdrew a note of ben',
    { what: 'withdrawn', ...ALERT, ...BY_ADDRESS, writtenBy: 'ben' },
  ],
  [
    'admin',
    'ana took a backup',
    {
      what: 'admin',
      action: 'backup',
      subject: '',
      detail: '',
      actor: { kind: 'user', name: 'ana' },
    },
  ],
  ['paged', 'ana paged ben', { what: 'page', ...ALERT, ...BY_ADDRESS, to: 'ben' }],
  ['closed', 'by ana', { what: 'resolved', ...ALERT, cause: 'closed', closedBy: BY_ADDRESS }],
  [
    'override',
    `ben from ${START} until ${END}, by ana`,
    { what: 'override', id: ID, people: ['ben'], ...SPAN, ...BY_ADDRESS },
  ],
  [
    'silenced',
    `ana (with the token ci) silenced a="b", from ${START} until ${END}: why`,
    {
      what: 'silence',
      id: ID,
      edits: null,
      matchers: [{ name: 'a', op: '=', value: 'b' }],
      createdBy: 'ana',
      comment: 'why',
      ...SPAN,
      ...BY_TOKEN,
    },
  ],
  [
    'silence ended',
    'the silence of ana ran out',
    { what: 'expired', id: ID, createdBy: 'ana', cause: 'its time was over' },
  ],
  ['created', 'by the token ci', { ...CHECK, change: 'created' }],
  ['renamed', 'by the token ci', { ...CHECK, change: 'created', otherName: 'Cpu' }],
  [
    'changed',
    'above 1 → 2, by the token ci',
    { ...CHECK, change: 'changed', changes: ['check Load: above 1 → 2'] },
  ],
  [
    'escalation ended',
    'ended after step 2: its alerts are muted (Load, host="a")',
    { what: 'stopped', group: GROUP, round: 1, step: 2, cause: 'muted' },
  ],
  [
    'failed',
    'did not get a message about 1 ended alert of Load, host="a" (503)',
    {
      what: 'outcome',
      result: 'retry',
      status: 503,
      detail: 'busy',
      nextTryAt: 0,
      group: GROUP,
      firing: [],
      resolved: ['a'],
      unrecovered: ['a'],
    },
  ],
])('has the label "%s" and the short text "%s"', (label, shortText, fields) => {
  expect(textsOf(fields)).toMatchObject({ label, shortText });
});
