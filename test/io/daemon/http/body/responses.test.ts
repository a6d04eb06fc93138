/** Long lists are made in parts, so that nothing else waits for them. */

import { Hono } from 'hono';
import { expect, it } from 'vitest';
import { jsonList } from '../../../../../src/io/daemon/http/body/responses.ts';
import type { HttpEnv } from '../../../../../src/io/daemon/http/env.ts';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import { RequestWork } from '../../../../../src/io/daemon/http/server/request-work.ts';

it('a list of long rows is made and written in small parts, and is complete in the end', async () => {
  const row = { text: 'x'.repeat(60_000) };
  let made = 0;
  function* rows(): Generator<object> {
    for (let i = 0; i < 100; i++) {
      made++;
      yield row;
    }
  }
  const work = new RequestWork({ bytesInFlight: () => undefined, overLimit: () => undefined });
  const app = new Hono<HttpEnv>()
    .use((c, next) => {
      c.set('work', work);
      return next();
    })
    .get('/', (c) => jsonList(c, rows()));
  const reader = (await app.request('/')).body?.getReader();
  const chunks: Uint8Array[] = [];
  for (;;) {
    const { done, value } = (await reader?.read()) ?? { done: true, value: undefined };
    if (done || value === undefined) break;
    chunks.push(value);
    // Two of these rows fill a part, and one part is made ahead.
    if (chunks.length === 1) expect(made).toBeLessThanOrEqual(6);
  }
  expect(Math.max(...chunks.map(({ length }) => length))).toBe(HTTP_LIMITS.writeBytes);
  expect(JSON.parse(Buffer.concat(chunks).toString())).toEqual(Array(100).fill(row));
});
