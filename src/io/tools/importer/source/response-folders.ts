/**
 * Keeps the responses of a vendor on disk, in the folder of an import.
 *
 * A fetch writes into `answers.unfinished`, which becomes `answers` once the fetch is complete. So `answers` always has
 * one complete fetch. Both folders have `index.json`, and one JSON file for each request.
 */

import { existsSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { sha256 } from './files.ts';

/** The version of the layout of these files. Raise it if an earlier build would misread them. */
export const FORMAT = 1;

export const indexSchema = z.object({
  format: z.number(),
  vendor: z.string(),
  apiUrl: z.url(),
  fetchedAt: z.iso.datetime(),
  /** Only an unfinished fetch has this hash. It shows whether a later command reads with the same address and token. */
  accessHash: z.string().optional(),
});

export type Index = z.infer<typeof indexSchema>;

export const ANSWER_FOLDERS = {
  complete: 'answers',
  unfinished: 'answers.unfinished',
  /** Has the earlier responses during the moment in which a new fetch replaces them. */
  replaced: 'answers.replaced',
} as const;

export function indexFile(answers: string): string {
  return path.join(answers, 'index.json');
}

/** Returns the file for a request's response. Its name begins with the request's path, so that a person can find it. */
export function answerFile(answers: string, request: string): string {
  const words = request.replace(/\?.*/, '').match(/[\w-]+/g) ?? [];
  return path.join(
    answers,
    `${words.join('_').slice(0, 120)}_${sha256(request).slice(0, 16)}.json`,
  );
}

export function unfinishedResponses(folder: string): string {
  return path.join(folder, ANSWER_FOLDERS.unfinished);
}

/** Returns the folder with the latest complete fetch, or null if no fetch was completed. */
export function completeResponses(folder: string): string | null {
  const candidates = [ANSWER_FOLDERS.complete, ANSWER_FOLDERS.replaced];
  return candidates.map((name) => path.join(folder, name)).find((each) => existsSync(each)) ?? null;
}

/** Marks the unfinished fetch as complete. If the process dies meanwhile, the earlier responses still count. */
export function replaceResponses(folder: string): void {
  const complete = path.join(folder, ANSWER_FOLDERS.complete);
  const replaced = path.join(folder, ANSWER_FOLDERS.replaced);
  if (existsSync(complete)) {
    removeResponses(replaced);
    renameSync(complete, replaced);
  }
  renameSync(unfinishedResponses(folder), complete);
  removeResponses(replaced);
}

export function removeResponses(answers: string): void {
  rmSync(answers, { recursive: true, force: true });
}
