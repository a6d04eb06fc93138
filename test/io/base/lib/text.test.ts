import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { decodeText, toUtf8Stream } from '../../../../src/io/base/lib/text/text.ts';

const TEXT = 'site: 🔔\ncity: München\n';
const utf16 = (text: string) => Buffer.from(text, 'utf16le');

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte order mark', Buffer.from(`\uFEFF${TEXT}`)],
  ['UTF-16LE', utf16(`\uFEFF${TEXT}`)],
  ['UTF-16BE', utf16(`\uFEFF${TEXT}`).swap16()],
])('%s is read', (_, bytes) => {
  expect(decodeText(bytes)).toEqual({ ok: true, value: TEXT });
});

test('a byte of Windows-1252 is refused with its place and a fix', () => {
  const bytes = Buffer.concat([Buffer.from('\uFEFFa: b\n🔔: M'), Buffer.of(0xfc, 0x6e)]);
  expect(decodeText(bytes)).toEqual({
    ok: false,
    message: 'is not UTF-8: it has an invalid byte',
    hint: 'save it as plain text in UTF-8',
    line: 2,
    column: 5,
    lossy: 'a: b\n🔔: M\uFFFDn',
  });
});

test('a replacement character in valid UTF-8 is read, because an export can have one', () => {
  expect(decodeText(Buffer.from('M\uFFFDnchen'))).toEqual({ ok: true, value: 'M\uFFFDnchen' });
});

test.each([
  ['UTF-16LE without a mark', utf16('a: b')],
  ['UTF-16BE without a mark', utf16('a: b').swap16()],
  ['UTF-32', Buffer.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0)],
  ['UTF-32 without a mark', Buffer.of(0, 0, 0, 0x61)],
  ['gzip', gzipSync(TEXT)],
])('%s is refused, and has no lossy text', (_, bytes) => {
  const text = decodeText(bytes);
  expect(text).toMatchObject({ ok: false, message: 'is not UTF-8: it has a zero byte', line: 1 });
  expect(text).not.toHaveProperty('lossy');
});

test('UTF-16 that is cut in a character is refused', () => {
  expect(decodeText(utf16('\uFEFFab').subarray(0, -1))).toMatchObject({ ok: false, column: 2 });
});

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-16LE', utf16(`\uFEFF${TEXT}`)],
  ['UTF-16BE', utf16(`\uFEFF${TEXT}`).swap16()],
])('a stream of %s is read byte by byte', (_, bytes) => {
  const convert = toUtf8Stream();
  expect(Buffer.concat([...bytes].map((byte) => convert(Buffer.of(byte)))).toString()).toBe(TEXT);
});
