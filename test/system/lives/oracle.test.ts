/** The oracle finds real faults, and takes nothing from the product. */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { SEED } from '../../support/seed.ts';
import {
  episodesOfRelease05,
  episodesOfRelease06,
  episodesOfRelease07,
  lifeOf,
} from './generate.ts';
import { CATCH_ALL, HOUR, MINUTE } from './life.ts';
import { noticeFailures } from './notices.ts';
import { Oracle, type Cause } from './oracle.ts';
import { play } from './play.ts';

/** A cluster at the reducer version of a release pages as that release did. */
const RELEASES: readonly (readonly [number, typeof episodesOfRelease05, readonly Cause[]])[] = [
  [
    11,
    episodesOfRelease05,
    [
      'a hold took another problem',
      'a team that can wake nobody kept the alert',
      'the answer to a bundle covered a problem that it did not name',
    ],
  ],
  [
    12,
    episodesOfRelease06,
    [
      'a hold took another problem',
      'a hold outlived the answered alerts',
      'a team that nobody hears kept the alert',
      'the answer to a bundle covered a problem that it did not name',
    ],
  ],
  [13, episodesOfRelease07, ['a hold took another problem']],
];

/** Not every life shows every fault, so at most this many lives are played. */
const LIVES_MAX = 20;

test.for(RELEASES)(
  'the oracle finds each way in which reducer version %i keeps a page back',
  async ([version, episodes, faults]) => {
    const missing = new Set(faults);
    for (let played = 0; played < LIVES_MAX && missing.size > 0; played++) {
      const life = lifeOf(SEED + played, episodes);

      const ledger = await play(life, version);

      for (const { cause } of new Oracle(life, ledger).failures()) missing.delete(cause);
    }
    expect([...missing]).toEqual([]);
  },
);

test('the oracle finds that reducer version 12 does not tell a woken person who took the alert', async () => {
  let causes = [];
  for (let played = 0; played < LIVES_MAX && causes.length === 0; played++) {
    const life = lifeOf(SEED + played);

    const ledger = await play(life, 12);

    causes = noticeFailures(life, ledger, new Oracle(life, ledger)).map(({ cause }) => cause);
  }
  expect(causes).toContain('a person who was paged was not told');
});

/**
 * An alert fires at 09:00, while lea's push messages and SMS are refused until `refusedUntil`. Returns the first failure if
 * she gets her first page `minutes` after the alert.
 */
function failureIfPagedAfter(minutes, refusedUntil) {
  const start = 9 * HOUR;
  const until = 9 * HOUR + 12 * MINUTE;
  const team = {
    name: CATCH_ALL,
    people: ['lea', 'ben'],
    changeOfShifts: 24 * HOUR,
    hasNightShift: true,
    hasChat: false,
    isUnheard: false,
  };
  const problem = { source: 'Prometheus', name: 'DiskFull', team: CATCH_ALL };
  const life = {
    seed: 0,
    from: 8 * HOUR,
    until,
    teams: [team],
    groupsByJob: false,
    withoutNumber: [],
    alerts: [{ problem, machine: 'db-1', labels: {}, firings: [{ from: start, until }] }],
    events: [
      {
        kind: 'refusal',
        at: 8 * HOUR,
        person: 'lea',
        channels: ['push', 'SMS'],
        until: refusedUntil,
      },
    ],
  };
  const call = {
    at: start + minutes * MINUTE,
    to: 'lea',
    channel: 'call',
    text: 'DiskFull on db-1',
    isPage: true,
    isRefused: false,
  };
  return new Oracle(life, { messages: [call], answers: [], reassignments: [] }).failures()[0]?.text;
}

test('a phone that works again while its call is due does not move the deadline', () => {
  const duringTheAlert = 9 * HOUR + 3 * MINUTE;
  const muchLater = 12 * HOUR;
  for (const refusedUntil of [duringTheAlert, muchLater]) {
    expect(failureIfPagedAfter(6, refusedUntil)).toBeUndefined();
    expect(failureIfPagedAfter(9, refusedUntil)).toMatch(
      /^nobody on call was paged .* within 480 s/,
    );
  }
});

test('a refusal that has ended before the alert allows no delay', () => {
  expect(failureIfPagedAfter(6, 9 * HOUR - MINUTE)).toMatch(
    /^nobody on call was paged .* within 120 s/,
  );
});

test('the oracle and the generator import nothing from the product', () => {
  const files = [
    'episode',
    'field-episodes',
    'generate',
    'life',
    'notices',
    'oracle',
    'reading',
    'rota',
    'shapes',
  ].map((name) => `./${name}.ts`);

  const imported = files.flatMap((file) => {
    const source = readFileSync(path.join(import.meta.dirname, file), 'utf8');
    return [...source.matchAll(/from '(.*)';/g)].map(([, name]) => name ?? '');
  });

  expect(new Set(imported.filter((name) => !files.includes(name)))).toEqual(
    new Set(['node:crypto']),
  );
});
