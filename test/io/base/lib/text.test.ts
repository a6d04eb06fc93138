import { isUtf8 } from 'node:buffer';
import { gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeText, toUtf8Stream, utf8Problem } from '../../../../src/io/base/lib/text/text.ts';

const TEXT = 'site: 🔔\ncity: München\n';
const utf16 = (text: string) => Buffer.from(text, 'utf16le');

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte order mark', Buffer.from(`\uFEFF${TEXT}`)],
  ['UTF-16LE', utf16(`\uFEFF${TEXT}`)],
  ['UTF-16BE', utf16(`\uFEFF${TEXT}`).swap16()],
  ['UTF-16LE without a mark', utf16(TEXT)],
  ['UTF-16BE without a mark', utf16(TEXT).swap16()],
])('%s is read', (_, bytes) => {
  expect(decodeText(bytes)).toEqual({ ok: true, value: TEXT });
});

test('a byte of Windows-1252 is refused with its place, also after a replacement character', () => {
  const bytes = Buffer.concat([Buffer.from('\uFEFFa: \uFFFD\n🔔: M'), Buffer.of(0xfc, 0x6e)]);
  expect(decodeText(bytes)).toMatchObject({
    message: 'is not UTF-8: byte 0xFC may be Windows-1252 or Latin-1',
    line: 2,
    column: 5,
  });
});

test.each([
  ['it is UTF-32', Buffer.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0)],
  ['it is UTF-32', Buffer.of(0, 0, 0, 0x61)],
  ['it is gzip', gzipSync(TEXT)],
  ['it is damaged UTF-16', utf16('\uFEFFab').subarray(0, -1)],
])('other encodings are refused by name: %s', (cause, bytes) => {
  expect(decodeText(bytes)).toMatchObject({ ok: false, message: `is not UTF-8: ${cause}` });
});

test('the column of a problem is that of the first invalid byte, after a text of any length', () => {
  const high = fc
    .uint8Array({ min: 0x80, minLength: 1, maxLength: 6 })
    .filter((bytes) => !isUtf8(bytes));
  fc.assert(
    fc.property(fc.constantFrom('a', 'ü', '🔔'), fc.nat(5_000), high, (character, count, tail) => {
      const bytes = Buffer.concat([Buffer.from(`x${character.repeat(count)}`), tail]);
      const column = Array.from(bytes.toString()).indexOf('\uFFFD') + 1;
      expect(utf8Problem(bytes)).toMatchObject({ line: 1, column });
    }),
    { seed: 1, numRuns: 200 },
  );
});

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-16LE', utf16(`\uFEFF${TEXT}`)],
  ['UTF-16BE', utf16(`\uFEFF${TEXT}`).swap16()],
])('a stream of %s is read byte by byte', (_, bytes) => {
  const convert = toUtf8Stream();
  expect(Buffer.concat([...bytes].map((byte) => convert(Buffer.of(byte)))).toString()).toBe(TEXT);
});
