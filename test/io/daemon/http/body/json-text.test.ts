/** JSON that is written as text equals the result of `JSON.stringify`. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { localTimeIn } from '../../../../../src/io/base/lib/time/zone.ts';
import { alertList } from '../../../../../src/io/daemon/http/alertmanager/alert-rows.ts';
import { ByFingerprint } from '../../../../../src/io/daemon/http/alertmanager/by-fingerprint.ts';
import {
  labelsJson,
  textJson,
  textsJson,
} from '../../../../../src/io/daemon/http/body/json-text.ts';
import { collectGarbage } from '../../../../support/garbage.ts';
import { World } from '../../node/world.ts';

/** Any UTF-16 units, including lone surrogates, often with characters that must be escaped. */
const text = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.array(fc.integer({ min: 0, max: 0xffff })).map((units) => String.fromCharCode(...units)),
  fc
    .array(fc.constantFrom('"', '\\', '\n', '\u0000', '\u007f', '\u2028', '\ud800', 'é', '}'))
    .map((parts) => parts.join('')),
);

it('writes any text as JSON.stringify does', async () => {
  await fc.assert(
    fc.property(text, fc.array(text), (one, some) => {
      expect(textJson(one)).toBe(JSON.stringify(one));
      expect(textsJson(some)).toBe(JSON.stringify(some));
    }),
  );
});

it('writes labels as an object, whatever their names', async () => {
  const name = fc.oneof(text, fc.constantFrom('__proto__', 'constructor', '1'));
  await fc.assert(
    fc.property(fc.uniqueArray(fc.tuple(name, text), { selector: ([key]) => key }), (pairs) => {
      const read = JSON.parse(labelsJson(pairs.flat())) as object;
      const wanted = JSON.parse(JSON.stringify(Object.fromEntries(pairs))) as object;
      expect(new Map(Object.entries(read))).toEqual(new Map(Object.entries(wanted)));
    }),
  );
});

it('gives alerts by fingerprint, however many there are', async () => {
  const digits = fc.stringMatching(/^[0-9a-f]{16}$/);
  await fc.assert(
    fc.property(fc.uniqueArray(digits, { maxLength: 50 }), fc.boolean(), (some, isMany) => {
      const many = isMany
        ? Array.from({ length: 2_000 }, (_, i) => (i * 7_919).toString(16).padStart(16, '0'))
        : [];
      const all = [...new Set([...some, ...many])];
      const sorted = new ByFingerprint();
      for (const fingerprint of all) sorted.add(fingerprint);
      expect([...sorted.sorted()]).toEqual(all.toSorted());
    }),
    { numRuns: 50 },
  );
});

it('a list that is being read holds little more than a reference for each alert', async () => {
  const world = await new World().start();
  await world.push(...Array.from({ length: 1_000 }, (_, i) => ({ alertname: 'A', n: `${i}` })));
  const moment = { state: world.state, now: world.clock.now(), localTimeIn, externalUrl: '' };
  const all = (): boolean => true;
  const query = {
    hasRegexMatchers: false,
    wantsLabels: all,
    wantsReceivers: all,
    wantsStatus: all,
  };
  const before = await collectGarbage();
  const lists = Array.from({ length: 100 }, () => alertList(moment, query));
  for (const list of lists) while (list.next().value !== '[');
  expect(((await collectGarbage()) - before) / (lists.length * 1_000)).toBeLessThan(40);
});
