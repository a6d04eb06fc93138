/** Runs the reader against the mock without a socket or a file, so that a test of one rule takes only milliseconds. */

import type { Account } from '../../../../../src/io/tools/importer/account.ts';
import { OPSGENIE } from '../../../../../src/io/tools/importer/opsgenie/opsgenie.ts';
import { Gaps } from '../../../../../src/io/tools/importer/source/gaps.ts';
import type { Source } from '../../../../../src/io/tools/importer/vendor.ts';
import type { Mock } from '../support/vendor-server.ts';
import type { MockAccount } from './description.ts';
import { exampleAccount } from './example.ts';
import { opsgenieMock } from './mock.ts';

/** Reads the example, with some parts replaced. Its schedules have no rotations, because timelines take time. */
export function read(
  changes: Partial<MockAccount> = {},
  wrap = (mock: Mock): Mock => mock,
): Promise<Account> {
  const example = exampleAccount();
  const schedules = example.schedules.map((schedule) => ({ ...schedule, rotations: [] }));
  const account = { ...example, schedules, ...changes };
  const mock = wrap(opsgenieMock(account));
  const headers = { authorization: `GenieKey ${account.token}` };
  const getIfAllowed: Source['getIfAllowed'] = async (schema, target, query = {}) => {
    const { origin, pathname: path, searchParams } = new URL(target, 'http://opsgenie.invalid');
    for (const [key, value] of Object.entries(query)) searchParams.set(key, String(value));
    const { status, body } = await mock({
      method: 'GET',
      path,
      query: searchParams,
      headers,
      origin,
    });
    return status === 200 ? schema.parse(JSON.parse(JSON.stringify(body))) : null;
  };
  const from = account.now - (account.now % 60_000);
  return OPSGENIE.read({
    year: { from, to: from + 365 * 86_400_000 },
    gaps: new Gaps(),
    getIfAllowed,
    get: async (schema, target, query) =>
      (await getIfAllowed(schema, target, query)) ??
      Promise.reject(new Error(`${target} is refused`)),
    each: (_, items, readOne) => Promise.all(items.map(readOne)),
  });
}

/** Returns the notes about the item with this id, each as `LEVEL: TEXT (DETAIL)`. */
export function notesOf({ notes }: Account, id: string): string[] {
  return notes
    .filter(({ subject }) => subject?.id === id)
    .map(({ level, text, detail }) => `${level}: ${text}${detail ? ` (${detail})` : ''}`);
}
