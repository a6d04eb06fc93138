/** Runs the reader of OnCall against its mock. */

import type { Account } from '../../../../../src/io/tools/importer/account.ts';
import { ONCALL } from '../../../../../src/io/tools/importer/oncall/oncall.ts';
import { readFrom } from '../support/read-from.ts';
import { serveVendor, type MockAnswer, type MockRequest } from '../support/vendor-server.ts';
import { EXAMPLE, NOW } from './example.ts';
import { onCallMock, type MockAccount } from './mock.ts';

/** Changes an answer of the mock, as another version of OnCall, or a weaker token, would. */
export type Variation = (answer: MockAnswer, request: MockRequest) => MockAnswer;

/** Reads an account that has the example's users, and otherwise only the given parts. */
export async function readOnCall(
  parts: Partial<MockAccount>,
  vary: Variation = (answer) => answer,
): Promise<Account> {
  const mock = onCallMock({
    token: EXAMPLE.token,
    users: EXAMPLE.users,
    schedules: [],
    chains: [],
    integrations: [],
    ...parts,
  });
  const server = await serveVendor((request) => vary(mock(request), request));
  try {
    return await readFrom(ONCALL, server.url, EXAMPLE.token, NOW);
  } finally {
    await server.close();
  }
}

export function refusing(path: string): Variation {
  return (answer, request) =>
    request.path.includes(path) ? { status: 403, body: { detail: 'Forbidden' } } : answer;
}

/** Changes each item of the list at `path`. An item for which `change` returns null is left out. */
export function changing(
  path: string,
  change: (item: Record<string, unknown>) => object | null,
): Variation {
  return (answer, request) => {
    if (request.path.replace(/\/$/, '') !== `/api/v1/${path}`) return answer;
    const body = answer.body as { results: Record<string, unknown>[] };
    return {
      ...answer,
      body: { ...body, results: body.results.flatMap((item) => change(item) ?? []) },
    };
  };
}

/** Returns one line for each note, with its level, its subject, its text and its detail. */
export function notesOf({ notes }: Pick<Account, 'notes'>): string {
  return notes
    .map(
      ({ detail, level, subject, text }) =>
        `${level} ${subject?.id ?? 'account'}: ${text} (${detail ?? ''})`,
    )
    .join('\n');
}
