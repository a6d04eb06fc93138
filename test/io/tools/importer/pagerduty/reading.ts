/** Runs the reader against the mock, optionally with changed answers. */

import type { Account } from '../../../../../src/io/tools/importer/account.ts';
import { PAGERDUTY } from '../../../../../src/io/tools/importer/pagerduty/pagerduty.ts';
import { readFrom } from '../support/read-from.ts';
import { serveVendor, type MockAnswer, type MockRequest } from '../support/vendor-server.ts';
import { EXAMPLE, NOW } from './example.ts';
import { mockPagerDuty, type MockAccount } from './mock.ts';

/** Returns another answer than the mock's, or undefined to let the mock answer. It may also change the query. */
export type Change = (request: MockRequest) => MockAnswer | undefined;

/** Reads the example company, with the given parts replaced. */
export async function read(parts: Partial<MockAccount> = {}, change?: Change): Promise<Account> {
  const mock = mockPagerDuty({ ...EXAMPLE, ...parts });
  const server = await serveVendor((request) => change?.(request) ?? mock(request));
  try {
    return await readFrom(PAGERDUTY, server.url, EXAMPLE.token, NOW);
  } finally {
    await server.close();
  }
}

export function refusing(path: RegExp, status = 403): Change {
  return (request) =>
    path.test(request.path) ? { status, body: { error: { message: 'No' } } } : undefined;
}

/** Returns the level, the subject and the detail of each note whose text has the words. */
export function notesAbout({ notes }: Account, words: string): string[] {
  return notes
    .filter(({ text }) => text.includes(words))
    .map(({ level, subject, detail }) => [level, subject?.name, detail].filter(Boolean).join(': '));
}

export function withId<T extends { readonly id: string }>(items: readonly T[], id: string): T {
  const item = items.find((each) => each.id === id);
  if (item === undefined) throw new Error(`nothing has the id ${id}`);
  return item;
}
