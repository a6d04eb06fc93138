/** Concurrent requests for the same list: it is made once, and each client gets all of it. */

import { Hono } from 'hono';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SharedLists } from '../../../../../src/io/daemon/http/body/shared-lists.ts';
import type { HttpEnv } from '../../../../../src/io/daemon/http/env.ts';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import { RequestWork } from '../../../../../src/io/daemon/http/server/request-work.ts';

const PART = 'x'.repeat(HTTP_LIMITS.writeBytes);

// A list is shared for a second, which a pause of this process must not end.
beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

/** A server of one list with this many chunks. */
function server(chunks: number) {
  const work = new RequestWork({ bytesInFlight: () => undefined, overLimit: () => undefined });
  const lists = new SharedLists();
  const it = { timesMade: 0, sources: [{}], text: '', fails: false };
  it.text = Array.from({ length: chunks }, (_, i) => `${i}${PART}`).join('');
  function* make(): Generator<string> {
    it.timesMade++;
    for (let i = 0; i < chunks; i++) {
      if (it.fails && i === 2) throw new Error('no');
      yield `${i}${PART}`;
    }
  }
  const app = new Hono<HttpEnv>()
    .use((c, next) => {
      c.set('work', work);
      return next();
    })
    .get('/', (c) => lists.answer(c, it.sources, make));
  const get = async (query = '') => (await app.request(`/${query}`)).body?.getReader();
  return { it, get };
}

type Reader = Awaited<ReturnType<ReturnType<typeof server>['get']>>;

async function rest(reader: Reader): Promise<string> {
  const chunks: Uint8Array[] = [];
  for (;;) {
    const { done, value } = (await reader?.read()) ?? { done: true, value: undefined };
    if (done || value === undefined) return Buffer.concat(chunks).toString();
    chunks.push(value);
  }
}

it('is made once for all clients that request it before it has ended', async () => {
  const { it, get } = server(10);
  const readers = await Promise.all([get(), get(), get()]);
  const texts = await Promise.all(readers.map(rest));
  expect(texts.every((text) => text === it.text)).toBe(true);
  expect(it.timesMade).toBe(1);
});

it('is made again for another query, another state, and after it was completed', async () => {
  const { it, get } = server(3);
  const first = await get();
  const other = await get('?filter=a');
  it.sources = [{}];
  const later = await get();
  expect(await Promise.all([first, other, later].map(rest))).toEqual(Array(3).fill(it.text));
  expect(it.timesMade).toBe(3);
  expect(await rest(await get())).toBe(it.text);
  expect(it.timesMade).toBe(4);
});

it('is made again for a request that comes a second later', async () => {
  const { it, get } = server(3);
  const first = await get();
  vi.advanceTimersByTime(HTTP_LIMITS.sharedMs);
  await Promise.all([first, await get()].map(rest));
  expect(it.timesMade).toBe(2);
});

it('is complete for a client that is far behind the others, and does not delay them', async () => {
  const { it, get } = server(2 * HTTP_LIMITS.sharedChunks);
  const fast = await get();
  const slow = await get();
  const begin = Buffer.from((await slow?.read())?.value ?? []).toString();
  expect((await rest(fast)) === it.text).toBe(true);
  expect(it.timesMade).toBe(1);
  expect(begin + (await rest(slow)) === it.text).toBe(true);
  expect(it.timesMade).toBe(2);
});

it('fails for all its readers if it cannot be made', async () => {
  const { it, get } = server(5);
  it.fails = true;
  const readers = [await get(), await get()];
  const ends = await Promise.allSettled(readers.map(rest));
  expect(ends.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
});
