/** Runs a reader against saved responses. It opens no socket, reads no clock, and writes no file. */

import type { z } from 'zod';
import { shellQuoted } from '#base/lib/text/text.ts';
import type { Account } from '../account.ts';
import { distinctNotes } from '../notes.ts';
import { ImportFailure, type Vendor } from '../vendor.ts';
import { readJsonFile } from './files.ts';
import { Gaps } from './gaps.ts';
import {
  answerFile,
  completeResponses,
  FORMAT,
  indexFile,
  indexSchema,
} from './response-folders.ts';
import { ABSENT, responseSchema, isSuccess, NOT_ALLOWED, parseBody } from './response.ts';
import { sourceOver } from './source.ts';
import { statusText } from './vendor-client.ts';

export interface SavedAccount {
  readonly account: Account;
  readonly fetchedAt: number;
  /** The vendor's ids of the items whose key was the token of the import. The responses were saved without that key. */
  readonly tokenRemovedFrom: ReadonlySet<string>;
}

interface CompleteFetch {
  /** The folder of the responses. */
  readonly answers: string;
  readonly apiUrl: string;
  readonly fetchedAt: number;
}

/** Finds the latest complete fetch in `folder`. Throws {@link ImportFailure} if there is none that this build can read. */
export function completeFetch(vendor: Vendor, folder: string): CompleteFetch {
  const answers = completeResponses(folder);
  const index = answers === null ? null : readJsonFile(indexSchema, indexFile(answers));
  if (answers === null || index === null) {
    throw new ImportFailure(
      `${folder} has no complete fetch from ${vendor.title}. To start or finish one, run: ${fetchCommand(vendor, folder)}`,
    );
  }
  if (index.format > FORMAT) {
    throw new ImportFailure(
      `${answers} was saved by a later version of Tocsin, in format ${index.format}. Use that version.`,
    );
  }
  return { answers, apiUrl: index.apiUrl, fetchedAt: Date.parse(index.fetchedAt) };
}

/** Reads the account from the latest complete fetch in `folder`. Rejects with {@link ImportFailure}. */
export async function readSaved(vendor: Vendor, folder: string): Promise<SavedAccount> {
  const { answers, apiUrl, fetchedAt } = completeFetch(vendor, folder);
  const tokenRemovedFrom = new Set<string>();
  const gaps = new Gaps();
  const parsed = async <T>(
    schema: z.ZodType<T>,
    request: string,
    mayBeRefused: boolean,
  ): Promise<T | null> => {
    const file = answerFile(answers, request);
    const answer = readJsonFile(responseSchema, file);
    for (const id of answer?.tokenRemovedFrom ?? []) tokenRemovedFrom.add(id);
    const body = answer !== null && isSuccess(answer) ? parseBody(schema, answer) : null;
    if (body?.ok) return body.value;
    if (!mayBeRefused)
      throw new ImportFailure(
        body === null
          ? `there is no saved answer to GET ${request}. Either ${file} was removed, or another version of Tocsin made the fetch. Convert with that version, or fetch again: ${fetchCommand(vendor, folder)}`
          : `${file}: unexpected answer to GET ${request}: ${body.message}`,
      );
    if (answer === null || !ABSENT.includes(answer.status)) gaps.hide(request);
    // The reader's own note is enough for a refusal that the plan or the token explains.
    if (answer === null) gaps.noteUnsaved();
    else if (body !== null) gaps.leaveOut(`GET ${request}: ${body.message}`);
    else if (!NOT_ALLOWED.includes(answer.status))
      gaps.leaveOut(`GET ${request} ${statusText(answer)}`);
    return null;
  };
  const read = await vendor.read(sourceOver({ apiUrl, fetchedAt, gaps, parsed }));
  const account = { ...read, notes: [...read.notes, ...distinctNotes(gaps.notes)] };
  return { account, fetchedAt, tokenRemovedFrom };
}

function fetchCommand({ name }: Vendor, folder: string): string {
  return `tocsin import ${name} --api-url URL --token-file FILE --save ${shellQuoted(folder)}`;
}
