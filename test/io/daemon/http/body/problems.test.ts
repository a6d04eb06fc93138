/** An error is a JSON string. Only a client that asks for `application/problem+json` gets its parts. */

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

test.for(['*/*', 'application/json', 'application/*'])(
  'a client that accepts %s gets the released string',
  async (accept) => {
    const { headers, text } = await acknowledgeUnknown(accept);

    expect(headers.get('Content-Type')).toBe('application/json');
    expect(text).toBe('"none of these alerts is firing"');
  },
);

test('a client that asks for the parts gets the sentence and its code', async () => {
  const answer = await acknowledgeUnknown(BOTH);

  expect(answer.status).toBe(404);
  expect(answer.headers.get('Content-Type')).toBe('application/problem+json');
  expect(answer.json()).toEqual({ detail: 'none of these alerts is firing', code: 'not-firing' });
});

test('a shard names the notifying cluster to such a client too', async () => {
  const answer = await acknowledgeUnknown(BOTH, SHARD);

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

    const answer = await harness.request(path, { headers: { Accept: BOTH } });

    expect(answer.json()).toMatchObject({ code: 'unknown-route' });
  },
);
