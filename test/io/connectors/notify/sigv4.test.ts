/**
 * Signatures for AWS, compared with those of Amazon's own library in recorded requests of
 * Alertmanager.
 */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { signed } from '../../../../src/io/connectors/notify/sns/sigv4.ts';
import type { RecordedNotification } from './alertmanager-recording.ts';
import type { SunkRequest } from './sink.ts';

const RECORDED = new URL('alertmanager-requests.json', import.meta.url);
const recorded = JSON.parse(readFileSync(RECORDED, 'utf8')) as readonly RecordedNotification[];

const requests = recorded.flatMap(({ requests: byCase }) =>
  Object.entries(byCase).flatMap(([name, sent]) =>
    name.startsWith('sns') ? sent.map((request) => [name, request] as const) : [],
  ),
);

test('there are requests of each kind to compare with', () => {
  expect(requests).toHaveLength(9);
});

test.each(requests)('%s has the same signature', async (_name, { method, url, headers, body }) => {
  const { authorization = '', 'x-amz-date': time = '' } = headers;
  const [, region = ''] = /\/([^/]+)\/sns\/aws4_request/.exec(authorization) ?? [];
  const credentials = { accessKey: 'AKID', secretKey: 'secret', sessionToken: '' };
  const atMs = Date.parse(time.replace(/^(....)(..)(..T..)(..)/, '$1-$2-$3:$4:'));

  const ours = await signed(
    { method, url: new URL(url), headers: signedHeaders(headers, body), body: Buffer.from(body) },
    credentials,
    { region, service: 'sns', atMs },
  );

  expect(ours['authorization']).toBe(authorization);
});

/** The headers that the library signs; the tested code adds the time and the host. */
function signedHeaders(
  headers: SunkRequest['headers'],
  body: string,
): Readonly<Record<string, string>> {
  const { authorization = '' } = headers;
  const names = (/SignedHeaders=([^,]+)/.exec(authorization)?.[1] ?? '').split(';');
  const all = { ...headers, 'content-length': String(Buffer.byteLength(body)) };
  return Object.fromEntries(
    Object.entries(all).filter(([name]) => names.includes(name) && name !== 'x-amz-date'),
  );
}
