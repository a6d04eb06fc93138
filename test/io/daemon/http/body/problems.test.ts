/** An error of Tocsin's own API is an object with a code. An error of API v2 is a JSON string, unless the client asks for more. */

import { expect, test } from 'vitest';
import { openClient } from '../hosted-graphite/client.ts';

const SHARD = `
route: {receiver: up}
receivers: [{name: up, forward_configs: [{urls: ['http://127.0.0.1:1/api/v2/alerts']}]}]
shard: {name: a, of: [a, b]}
`;
const BOTH = 'application/json, application/problem+json';

async function acknowledgeUnknown(accept, file?) {
  const { harness } = await openClient(file);
  return harness.request('/tocsin/v1/acks', {
    method: 'POST',
    headers: { Accept: accept, 'Content-Type': 'application/json' },
    body: JSON.stringify({ author: 'ann', alerts: ['0123456789abcdef'] }),
  });
}

test('API v2 gives a client that does not ask for more a JSON string', async () => {
  const { harness } = await openClient();

  const { headers, json } = await harness.request('/api/v2/nothing');

  expect(headers.get('Content-Type')).toBe('application/json');
  expect(json()).toBe('route not found: GET /api/v2/nothing');
});

test.for(['*/*', 'application/json', BOTH])(
  'a client that accepts %s gets the sentence and its code',
  async (accept) => {
    const answer = await acknowledgeUnknown(accept);

    expect(answer.status).toBe(404);
    expect(answer.headers.get('Content-Type')).toBe('application/problem+json');
    expect(answer.json()).toEqual({ detail: 'none of these alerts is firing', code: 'not-firing' });
  },
);

test('a shard names the notifying cluster', async () => {
  const answer = await acknowledgeUnknown('*/*', SHARD);

  expect(answer.json()).toEqual({ detail: expect.stringContaining('Send the request there') });
});

test.for([
  ['busy', 'not-applied'],
  ['stopping', 'not-applied'],
  ['not-leader', 'not-applied'],
  ['over-limit', 'not-applied'],
  ['memory', 'not-applied'],
  ['failed', 'not-applied'],
  ['indeterminate', undefined],
] as const)('a proposal that ends as %s gives the code %s', async ([ending, code]) => {
  const { harness } = await openClient();
  harness.node.refusal = { ok: false, code: ending, message: 'why' };

  const answer = await harness.request('/api/v2/alerts', {
    method: 'POST',
    headers: { Accept: BOTH, 'Content-Type': 'application/json' },
    body: JSON.stringify([{ labels: { alertname: 'Down' } }]),
  });

  expect(answer.json()).toEqual({ detail: expect.stringMatching(/: why$/), code });
});

test.for(['/tocsin/v1/nothing', '/tocsin/v1/finalize'])(
  'GET %s gives the code unknown-route',
  async (path) => {
    const { harness } = await openClient();

    const answer = await harness.request(path);

    expect(answer.json()).toMatchObject({ code: 'unknown-route' });
  },
);
