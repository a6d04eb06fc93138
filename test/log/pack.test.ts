/**
 * The encoder writes the same bytes as msgpackr with sorted keys, which wrote all earlier stores.
 */

import * as fc from 'fast-check';
import { Packr } from 'msgpackr/pack';
import { expect, it } from 'vitest';
import { EncodedRows, pack, packInParts } from '../../src/log/pack.ts';

const packr = new Packr({
  useRecords: false,
  variableMapSize: true,
  moreTypes: false,
  int64AsType: 'number',
});

const key = fc.oneof(
  fc.string({ unit: 'grapheme', maxLength: 8 }).filter((text) => text !== '__proto__'),
  fc.constantFrom('7', '10', '007', '4294967294', '4294967295', '12.0', '', 'constructor'),
);
/**
 * Around each length at which the header of a text grows, and where the encoder uses TextEncoder.
 */
const long = fc
  .tuple(
    fc.constantFrom(30, 31, 32, 85, 160, 161, 255, 256, 70_000),
    fc.constantFrom('a', 'é', '€'),
  )
  .map(([length, unit]) => unit.repeat(length));
const whole = fc
  .tuple(
    fc.constantFrom(0, 0x20, 0x80, 0x100, 0x8000, 0x1_0000, 2 ** 31, 2 ** 32, 2 ** 47),
    fc.nat(1),
  )
  .chain(([border, below]) => fc.constantFrom(border - below, below - border));

const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(null, true, false, -0),
    whole,
    fc.integer(),
    fc.double({ noNaN: true }),
    fc.string({ unit: 'grapheme' }),
    long,
    fc.uint8Array(),
    fc.constantFrom(256, 65_536).map((length) => new Uint8Array(length)),
    fc.array(tie('value')),
    fc.dictionary(key, tie('value'), { maxKeys: 20, noNullPrototype: true }),
  ),
}));

/** The same data with sorted keys. */
function sorted(data: unknown): unknown {
  if (data === null || typeof data !== 'object' || data instanceof Uint8Array) return data;
  if (Array.isArray(data)) return data.map(sorted);
  const source = data as Readonly<Record<string, unknown>>;
  const names = Object.keys(source).sort();
  return Object.fromEntries(names.map((name) => [name, sorted(source[name])]));
}

function asMaps(data: unknown): unknown {
  if (data === null || typeof data !== 'object' || data instanceof Uint8Array) return data;
  if (Array.isArray(data)) return data.map(asMaps);
  return new Map(Object.entries(data).map(([name, each]) => [name, asMaps(each)]));
}

it('writes what msgpackr writes of the same data with sorted keys', async () => {
  await fc.assert(
    fc.property(value, (data) => {
      const bytes = Buffer.from(pack(data)).toString('hex');
      expect(bytes).toBe(packr.pack(sorted(data)).toString('hex'));
      expect(Buffer.from(pack(asMaps(data))).toString('hex')).toBe(bytes);
    }),
    { numRuns: 500 },
  );
});

it('writes rows beside their keys as an object that has them', async () => {
  await fc.assert(
    fc.property(fc.dictionary(key, value, { maxKeys: 40, noNullPrototype: true }), (data) => {
      const keys = Object.keys(data).sort();
      const rows = keys.map((name) => data[name]);
      const bytes = Buffer.from(pack(new EncodedRows(keys, rows))).toString('hex');
      expect(bytes).toBe(Buffer.from(pack(data)).toString('hex'));
    }),
  );
});

it('refuses values that have no encoding, and writes the next value correctly', () => {
  expect(() => pack(['text', undefined])).toThrow('a value of type undefined cannot be stored');
  expect([...pack(1)]).toEqual([1]);
});

it('the parts of a value with long lists are its bytes, whatever is packed between them', async () => {
  const length = fc.constantFrom(0, 128, 129, 256, 1_024, 1_025, 2_049);
  await fc.assert(
    fc.property(value, length, length, (inner, items, rows) => {
      const keys = Array.from({ length: rows }, (_, i) => i);
      const nested = [inner, new EncodedRows(keys, keys), keys];
      const all = {
        a: Array.from({ length: items }, (_, i) => (i % 127 === 0 ? nested : i)),
        z: 1,
      };
      const parts = Array.from(packInParts(all), (part) => {
        pack('another value');
        return part;
      });
      expect(Buffer.concat(parts).equals(pack(all))).toBe(true);
    }),
    { numRuns: 40 },
  );
});
