/** A week on call: a later step says who has not answered. `week.ts` describes the team and the ledgers. */

import { expect, test } from 'vitest';
import { host, play } from './week.ts';

const THREE_STEPS = {
  steps: '[{notify: [ana], wait: 5m}, {notify: [ben], wait: 10m}, {notify: [cem], wait: 30m}]',
};

/** Returns the time, the reader and the sentence of each SMS that says who has not answered. */
function sentencesIn(ledger: string): readonly string[] {
  const found = ledger.matchAll(/^(\d\d:\d\d):\d\d (\w+) SMS .*\. ([^.]* not answered[^.]*)\./gm);
  return Array.from(found, ([, at, reader, sentence]) => `${at} ${reader}: ${sentence}`);
}

test('step 3 names both people, with the time that holds for both, and round 2 names the last person', async () => {
  const { ledger } = await play(
    { '03:00': (week) => week.fires(host(1)), '03:46': null },
    THREE_STEPS,
  );
  expect(sentencesIn(ledger)).toEqual([
    '03:05 ben: ana has not answered for 5 minutes',
    '03:15 cem: ana, ben have not answered for 10 minutes',
    '03:45 ana: cem has not answered for 30 minutes',
  ]);
});

test('a step that pages Ana again names her to Ben, and not to herself', async () => {
  const steps = '[{notify: [ana], wait: 5m}, {notify: [ana, ben], wait: 30m}]';
  const { ledger } = await play(
    { '03:00': (week) => week.fires(host(1)), '03:06': null },
    { steps },
  );
  expect(sentencesIn(ledger)).toEqual(['03:05 ben: ana has not answered for 5 minutes']);
});

test('the time counts from the first page, although a new host has paged Ana since', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:08': (week) => week.fires(host(2)),
    '03:16': null,
  });
  expect(sentencesIn(ledger)).toEqual(['03:15 ben: ana has not answered for 15 minutes']);
});

test('Ana has pressed Escalate: no later step says that she has not answered', async () => {
  const { ledger } = await play(
    {
      '03:00': (week) => week.fires(host(1)),
      '03:02': (week) => week.presses('ana', 'Escalate'),
      '03:13': null,
    },
    THREE_STEPS,
  );
  expect(sentencesIn(ledger)).toEqual(['03:12 cem: ben has not answered for 10 minutes']);
});

test('Ana has acknowledged one of two alerts: step 2 says only that', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1), host(2)),
    '03:02': (week) =>
      week.posts('/tocsin/v1/acks', { filter: 'instance="node-1"', author: 'ana' }),
    '03:16': null,
  });
  expect(ledger).toMatch(/03:15:30 ben SMS .* ana has acknowledged node-1/);
  expect(ledger).not.toContain('not answered');
});

test("Ana's page has failed: no message says that she has not answered", async () => {
  const { ledger } = await play(
    {
      '02:59': (week) => week.twilioAnswers(400, { code: 21_610 }),
      '03:00': (week) => week.fires(host(1)),
      '03:10': null,
    },
    { hasOnlySms: true, steps: '[{notify: [ana], wait: 5m}, {notify: [team], wait: 30m}]' },
  );
  expect(ledger).toMatch(/#ops post .* Escalation ops, step 2/);
  expect(ledger).not.toContain('not answered');
});

test('after a hand-over, step 2 names only the person who is on call now', async () => {
  const { ledger } = await play(
    { '08:55': (week) => week.fires(host(1)), '09:20': null },
    { steps: '[{notify: [primary], wait: 15m}, {notify: [eli], wait: 30m}]' },
  );
  expect(ledger).toMatch(/09:00:00 ben SMS +\[HAND-OVER\]/);
  expect(sentencesIn(ledger)).toEqual(['09:10 eli: ben has not answered for 11 minutes']);
});

test('an SMS that the summary fills keeps its summary and its code, and leaves the sentence out', async () => {
  const summary = `${'The disk is full. '.repeat(8)}Free it.`;
  const { ledger } = await play({
    '03:00': (week) => week.fires({ ...host(1), annotations: { summary } }),
    '03:16': null,
  });
  expect(ledger).toMatch(/ben SMS .* Free it\. \| Ack: LINK \| Reply CODE/);
  expect(ledger).toMatch(/ben ntfy .* ana has not answered for 15 minutes/);
});
