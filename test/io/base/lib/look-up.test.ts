/** Look-ups behind a resolver that answers when the test says so. */

import type { LookupAddress } from 'node:dns';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { sharedLookUp } from '../../../../src/io/base/lib/net/look-up.ts';

function resolver() {
  let now = 0;
  const asked: ((answer: LookupAddress[] | Promise<never>) => void)[] = [];
  const lookUp = sharedLookUp(
    () => new Promise((resolve) => asked.push(resolve)),
    () => now,
  );
  return {
    asked,
    find: () =>
      new Promise<unknown>((resolve) => {
        lookUp('hook.test', {}, (error, address) => resolve(error?.code ?? address));
      }),
    /** Answers the latest question with an address, or with the code of an error. */
    answer: async (afterMs: number, text: string): Promise<void> => {
      now += afterMs;
      asked.at(-1)?.(
        text.startsWith('E')
          ? Promise.reject(Object.assign(new Error(text), { code: text }))
          : [{ address: text, family: 4 }],
      );
      await nextTurn();
    },
    pass: (ms: number) => (now += ms),
  };
}

describe('a name', () => {
  it('is looked up once for all who wait for it', async () => {
    const { asked, find, answer } = resolver();
    const found = Array.from({ length: 1_000 }, find);
    await answer(5_000, '127.0.0.2');
    expect(new Set(await Promise.all(found))).toEqual(new Set(['127.0.0.2']));
    expect(asked).toHaveLength(1);
  });

  it('whose answer was slow has it at once, until the resolver gives another', async () => {
    const { find, answer } = resolver();
    void find();
    await answer(5_000, '127.0.0.2');
    expect(await find()).toBe('127.0.0.2');
    await answer(10_000, 'EAI_AGAIN');
    expect(await find()).toBe('127.0.0.2');
    await answer(5_000, '127.0.0.3');
    expect(await find()).toBe('127.0.0.3');
    await answer(5_000, 'ENOTFOUND');
    const [found] = await Promise.all([find(), answer(5_000, 'ENOTFOUND')]);
    expect(found).toBe('ENOTFOUND');
  });

  it.each([
    ['quick', 5, 0],
    ['long ago', 5_000, 600_000],
  ])('whose answer was %s waits for a new one', async (_, tookMs, agoMs) => {
    const { find, answer, pass } = resolver();
    void find();
    await answer(tookMs, '127.0.0.2');
    pass(agoMs);
    const [found] = await Promise.all([find(), answer(5, '127.0.0.3')]);
    expect(found).toBe('127.0.0.3');
  });
});
