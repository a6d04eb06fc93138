/** The oracle finds real faults, and takes nothing from the product. */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { SEED } from '../../support/seed.ts';
import { episodesOfRelease05, episodesOfRelease06, lifeOf } from './generate.ts';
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
      'a person who is away was paged',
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
];

/** Not every life shows every fault, so at most this many lives are played. */
const LIVES_MAX = 20;

test.for(RELEASES)(
  'the oracle finds each of the four ways in which reducer version %i keeps a page back',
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

test('the oracle and the generator import nothing from the product', () => {
  const files = [
    'episode',
    'field-episodes',
    'generate',
    'life',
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
