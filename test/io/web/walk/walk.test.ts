/**
 * Walks through the whole web interface of the sample company, and fails on each error that a user would meet. A new
 * view, tab, link or button needs no edit here. CONTRIBUTING.md says what the walk does, and how to read a failure.
 */

import { expect, it, onTestFinished } from 'vitest';
import { thorough } from '../../../support/thorough.ts';
import { CHROMIUM, openBrowser } from '../browser.ts';
import { ALL_KINDS, startSample, type Role } from './sample.ts';
import { Screen } from './screen.ts';
import { partsOf } from './shapes.ts';
import { addressesInTables } from './tables.ts';
import { Walker, type Bounds, type Findings } from './walker.ts';

interface Walk extends Bounds {
  readonly role: Role;
  readonly width: number;
  /** The walk must open at least this many different dialogs. That is about two thirds of the dialogs that it finds. */
  readonly dialogsMin: number;
  /** Whether the walk also opens each view and tab as it was an hour ago. */
  readonly showsPast?: boolean;
}

const WALKS = thorough<readonly Walk[]>(
  [
    // The sample has four teams.
    { role: 'admin', width: 1280, addressesPerShape: 4, depth: 3, dialogsMin: 25, showsPast: true },
    { role: 'admin', width: 390, addressesPerShape: 1, depth: 3, dialogsMin: 25 },
    { role: 'responder', width: 1280, addressesPerShape: 1, depth: 3, dialogsMin: 12 },
    { role: 'responder', width: 390, addressesPerShape: 1, depth: 3, dialogsMin: 12 },
  ],
  [
    { role: 'admin', width: 1280, addressesPerShape: 1, depth: 1, dialogsMin: 20 },
    { role: 'responder', width: 390, addressesPerShape: 1, depth: 0, dialogsMin: 0 },
  ],
);

const REQUESTS_OF_ALL_ROLES = [
  'POST /tocsin/v1/preview',
  'POST /tocsin/v1/schedule-preview',
  'POST /tocsin/v1/subscription-preview',
  'POST /api/v2/silences',
];

it.skipIf(CHROMIUM === '')(
  'no screen of the sample has an error, and no save without an edit changes anything',
  { timeout: thorough(2_400_000, 900_000) },
  async () => {
    const sample = await startSample();
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const present = await addressesInTables(browser, sample.url);
    expect(present).toEqual(expect.arrayContaining(['#/alerts', '#/on-call?show=people']));

    for (const walk of WALKS) {
      const title = `${walk.role} at ${walk.width} pixels`;
      const past = walk.showsPast ? present.map((address) => `?at=-1h${address}`) : [];
      const addresses = [...present, ...past];
      const screen = await Screen.open(browser, sample, walk.role, walk.width);
      const walker = new Walker(screen, sample, await sample.readStored(), walk);
      const found = await walker.walk(addresses);
      await screen.close();
      expect
        .soft(
          found.failures.map((each) => `${title}, ${each}`),
          title,
        )
        .toEqual([]);
      expect
        .soft(missedIn(found, walk, addresses), `what the ${title} has not reached`)
        .toEqual([]);
    }
  },
);

/** Returns what a walk should have reached, and has not. Without this, a walk that sees nothing would pass. */
function missedIn(found: Findings, walk: Walk, addresses: readonly string[]): readonly string[] {
  const edited = new Set([...found.opened].map((each) => partsOf(each).query.get('edit')));
  const saves = ALL_KINDS.map((kind) => `PUT /tocsin/v1/definitions/${kind}/`);
  // A responder may change no definition.
  const requests = [...REQUESTS_OF_ALL_ROLES, ...(walk.role === 'admin' ? saves : [])];
  const answered = [...found.requests];
  return [
    ...addresses.filter((each) => !found.opened.has(each)),
    ...([...found.opened].some((each) => /^#\/incidents\/./.test(each)) ? [] : ['an incident']),
    ...ALL_KINDS.filter((kind) => !edited.has(kind)).map((kind) => `an editor of ${kind}`),
    ...requests.filter((start) => !answered.some((each) => each.startsWith(start))),
    ...(found.dialogs.size < walk.dialogsMin
      ? [`${walk.dialogsMin - found.dialogs.size} more dialogs`]
      : []),
  ];
}
