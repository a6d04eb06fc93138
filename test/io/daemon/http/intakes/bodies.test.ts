/** An intake reads a body with one clear meaning, however the sender has encoded or wrapped it. */

import { deflateSync, gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { KEY } from '../../../connectors/intakes/fixtures.ts';
import type { ApiHarness } from '../harness.ts';
import {
  ENQUEUE,
  lastRefusal,
  open,
  openAlerts,
  openIds,
  pagerDutyEvent,
  WEBHOOK,
} from './harness.ts';

const FORM = 'application/x-www-form-urlencoded';
const TITLE = 'Störung: a&b + 90%';
const FIELDS = { alert_uid: 'shop', title: TITLE };
const JSON_TEXT = JSON.stringify(FIELDS);
const FORM_TEXT = new URLSearchParams(FIELDS).toString();

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const part = (name: string, value: string): string =>
  `--b0\r\nContent-Type: text/plain\r\nContent-Disposition: form-data; name=${name}\r\n\r\n${value}\r\n`;
const MULTIPART = `${part('"alert_uid"', 'shop')}${part('title', TITLE)}--b0--\r\n`;

function post(
  harness: ApiHarness,
  body: string | Buffer,
  type = 'application/json',
  path = WEBHOOK,
) {
  const headers = { 'content-type': type };
  return harness.request(path, {
    method: 'POST',
    headers,
    body: new Uint8Array(Buffer.from(body)),
  });
}

const summaries = (harness: ApiHarness) =>
  openAlerts(harness).map(({ annotations, id }) => [id, annotations['summary']]);

describe('a body', () => {
  it.each<[string, string | Buffer, string?]>([
    ['a form', FORM_TEXT, FORM],
    ['a form that claims to be JSON', FORM_TEXT],
    ['a form in Latin-1', FORM_TEXT.replace('%C3%B6', '%F6'), `${FORM}; charset=ISO-8859-1`],
    ['a form with few escapes', 'alert_uid=shop&&title=Störung: a%26b %2B 90%\n', FORM],
    ['a multipart form', MULTIPART, 'multipart/form-data; boundary=b0'],
    ['JSON that claims to be a form', JSON_TEXT, FORM],
    ['JSON in a field', `alert=${encodeURIComponent(JSON_TEXT)}`, FORM],
    ['JSON in one of several fields', `token=1&payload=${encodeURIComponent(JSON_TEXT)}`, FORM],
    ['unescaped JSON in a field', `payload=${JSON_TEXT}`, FORM],
    ['JSON in a part', `${part('"payload"', JSON_TEXT)}--b0--`, 'multipart/form-data; boundary=b0'],
    ['URL-encoded JSON', encodeURIComponent(JSON_TEXT), FORM],
    ['JSON in a string', JSON.stringify(JSON_TEXT)],
    ['JSON in two strings', JSON.stringify(JSON.stringify(JSON_TEXT))],
    ['JSON in a list', `[${JSON_TEXT}]`],
    ['JSON in single quotes', `'${JSON_TEXT}'`],
    ['JSON with escaped quotes', JSON_TEXT.replaceAll('"', '\\"')],
    ['declared Latin-1', latin1(JSON_TEXT), 'application/json; charset=iso-8859-1'],
    ['UTF-8 with an unknown charset', JSON_TEXT, 'text/plain; charset=ansi'],
    ['UTF-8 with a mark, declared as Latin-1', `\uFEFF${JSON_TEXT}`, 'text/plain; charset=latin1'],
    ['declared UTF-16 with a mark', utf16(`\uFEFF${JSON_TEXT}`), 'text/plain; charset=utf-16'],
    ['UTF-8 with a byte order mark', `\uFEFF${JSON_TEXT}\r\n`],
    ['UTF-16 with a byte order mark', utf16(`\uFEFF${JSON_TEXT}\r\n`)],
    ['UTF-16BE', utf16(JSON_TEXT).swap16(), 'application/json; charset=utf-16be'],
    ['a form in UTF-16', utf16(`\uFEFF${FORM_TEXT}`), FORM],
  ])('opens its alert if it is %s', async (_, body, type) => {
    const harness = await open();
    expect((await post(harness, body, type)).text).toBe('OK');
    expect(summaries(harness)).toEqual([['shop', TITLE]]);
    await post(harness, 'alert_uid=shop&state=ok', FORM);
    expect(openIds(harness)).toEqual([]);
  });

  it.each<[string | Buffer, string, string?]>([
    ['a\r\n\tb\\n\\"c\\" \\u00e4', 'a\r\n\tb\n"c" ä'],
    ['C:\\Windows\\temp\\new is \\"full\\"', 'C:\\Windows\\temp\\new is "full"'],
    ['C:\\users', 'C:\\users'],
    ["it\\'s\\ndown", "it's\ndown"],
    [latin1('5 \x80 \x96 \x93ok\x94'), '5 € – “ok”', 'text/plain; charset="windows-1252"'],
    [latin1('\xd1\xe1\xee\xe9'), 'Сбой', 'application/json;charset=windows-1251'],
    [latin1('\x95\x5c'), '表', 'application/json; charset=Shift_JIS'],
    [latin1('Störung'), 'St\uFFFDrung'],
    [Buffer.from('Störung ä').subarray(0, -1), 'Störung \uFFFD'],
  ])('keeps the text of a template (%#)', async (written, expected, type) => {
    const harness = await open();
    const pieces = ['{"title": "t", "message": "', written, '"}'].map((each) => Buffer.from(each));
    await post(harness, Buffer.concat(pieces), type);
    expect(openAlerts(harness)[0]?.annotations['description']).toBe(expected);
  });

  it('shows that the last character of a form field is incomplete', async () => {
    const harness = await open();
    await post(harness, 'title=t&message=a%82', `${FORM}; charset=Shift_JIS`);
    expect(openAlerts(harness)[0]?.annotations['description']).toBe('a\uFFFD');
  });

  it.each([
    ['deflate', deflateSync(JSON_TEXT)],
    ['GZIP', gzipSync(JSON_TEXT)],
    ['UTF-8', Buffer.from(JSON_TEXT)],
  ])('is read with the Content-Encoding %s', async (packing, body) => {
    const harness = await open();
    const headers = { 'content-encoding': packing };
    await harness.request(WEBHOOK, { method: 'POST', headers, body: new Uint8Array(body) });
    expect(summaries(harness)).toEqual([['shop', TITLE]]);
  });

  it('that is a form keeps ids apart that differ in an escape such as %u4e00', async () => {
    const harness = await open();
    for (const id of ['db-%u4e00', 'db-%u4f00'])
      await post(harness, `alert_uid=${id}&title=Down`, FORM);
    expect(openIds(harness).toSorted()).toEqual(['db-%u4e00', 'db-%u4f00']);
  });

  it('that is a form with the fields of an alert is not replaced by JSON in a field', async () => {
    const harness = await open();
    const json = encodeURIComponent('{"alert_uid": "a", "state": "ok"}');
    await post(harness, `alert_uid=a&title=Down&payload=${json}&message=${json}`, FORM);
    const payload = encodeURIComponent('{"summary": "Full"}');
    const event = `routing_key=${encodeURIComponent(KEY)}&event_action=trigger&dedup_key=b`;
    await post(harness, `${event}&payload=${payload}`, FORM, ENQUEUE);
    expect(Object.fromEntries(summaries(harness))).toEqual({ a: 'Down', b: 'Full' });
  });

  it("that is a form of one field opens an alert at OnCall's URL", async () => {
    const harness = await open();
    await post(harness, 'title=Down', FORM, `/integrations/v1/formatted_webhook/${KEY}/`);
    expect(summaries(harness)).toEqual([['fresh-1', 'Down']]);
  });

  it.each([
    ['{"alert_uid": "shop", "title": "a=b&c', FORM],
    ['{"alert_uid": "shop", "title": "a\nb"', FORM],
    ['payload={"alert_uid": "shop"', FORM],
    [`payload=${encodeURIComponent('{"alert_uid": "shop"')}`, FORM],
    [JSON.stringify('{"alert_uid": "shop"'), FORM],
    ['{alert_uid: shop, title: Shop is down}', FORM],
    ['The shop is down', FORM],
    ['[{"labels": {"alertname": "Down"}}]', FORM],
    [MULTIPART.slice(0, -12), 'multipart/form-data; boundary=b0'],
  ])('gets 400 if it is cut off or unclear: %j', async (body, type) => {
    const harness = await open();
    expect((await post(harness, body, type)).status).toBe(400);
    expect([openIds(harness), lastRefusal(harness)]).toEqual([[], expect.stringContaining('JSON')]);
  });

  it('that is not JSON is refused with the place of the error, and is not quoted', async () => {
    const harness = await open();
    await post(harness, '{"title": "raw\nbreak",\n "größe": hunter2}');
    expect(lastRefusal(harness)).toBe(
      'the body is not JSON, at line 3, column 11 (hint: check its quotes, commas and brackets)',
    );
  });

  it('of PagerDuty is parsed only once if its key is known', async () => {
    const harness = await open();
    const body = JSON.stringify(pagerDutyEvent('trigger', 'a'));
    const parse = vi.spyOn(JSON, 'parse');
    onTestFinished(() => parse.mockRestore());
    await post(harness, body, 'application/json', ENQUEUE);
    expect(parse.mock.calls.filter(([text]) => text === body)).toHaveLength(1);
    expect(openIds(harness)).toEqual(['a']);
  });

  it('gets 413 if it has too many fields, or can never fit into memory', async () => {
    const harness = await open({}, { bodyBytesMax: 500_000 });
    const answer = await harness.post(WEBHOOK, { alerts: Array(10_000).fill({ status: 'ok' }) });
    expect([answer.status, lastRefusal(harness)]).toEqual([413, expect.stringContaining('memory')]);
    expect((await post(harness, 'a=1&'.repeat(2_000), FORM)).text).toContain('over 1024 fields');
  });
});
