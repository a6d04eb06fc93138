/**
 * Answers of a third-party program, recorded in test/support/recorded, so that a comparison with it is quick
 * and runs on every machine. The program is asked only what has no recording; the long run asks it
 * everything. `TOCSIN_RECORD=1 npm test -- FILE` records the answers of a test file anew.
 */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import { thorough } from './thorough.ts';
import { hasTool, isRecording } from './tools.ts';

const TESTS = path.resolve(import.meta.dirname, '..');

/** By file: the answer as JSON for each digest of a query. */
const recordings = new Map<string, Map<string, string>>();

export interface Oracle<Answer> {
  readonly program: string;
  /** Everything besides the query that the answer depends on. */
  readonly context?: unknown;
  readonly ask: (queries: readonly string[]) => readonly Answer[];
  /** The part of an answer that is recorded. */
  readonly kept: (answer: Answer) => Answer;
}

export function recordedAnswers<Answer>(
  queries: readonly string[],
  oracle: Oracle<Answer>,
): readonly Answer[] {
  const { complete, open } = lookUp(queries, oracle);
  return complete(open.length === 0 ? [] : oracle.ask(open));
}

/** The same for a program that runs as a server. */
export async function recordedAnswersAsync<Answer>(
  queries: readonly string[],
  oracle: Omit<Oracle<Answer>, 'ask'> & {
    readonly ask: (queries: readonly string[]) => Promise<readonly Answer[]>;
  },
): Promise<readonly Answer[]> {
  const { complete, open } = lookUp(queries, oracle);
  return complete(open.length === 0 ? [] : await oracle.ask(open));
}

/** The program must be asked the `open` queries. `complete` takes its answers, and gives the answers to all queries. */
function lookUp<Answer>(
  queries: readonly string[],
  { context, kept, program }: Omit<Oracle<Answer>, 'ask'>,
) {
  const name = path.relative(TESTS, expect.getState().testPath ?? '').replace(/\.test\.ts$/, '');
  const file = path.join(TESTS, 'support/recorded', `${name.replaceAll(path.sep, '-')}.tsv`);
  const recording = recordings.get(file) ?? read(file);
  recordings.set(file, recording);
  const prefix = createHash('sha256').update(JSON.stringify([program, context]));
  const digestOf = (query: string) => prefix.copy().update(query).digest('base64url').slice(0, 8);
  const open = queries.filter((query) => thorough(true, !recording.has(digestOf(query))));
  if (open.length > 0 && !hasTool(program)) {
    const fix = `On Debian, TOCSIN_RECORD=1 npm test -- test/${name}.test.ts records them`;
    throw new Error(`${program} is needed for ${open.length} cases. ${fix}`);
  }
  const complete = (answers: readonly Answer[]): readonly Answer[] => {
    const asked = new Map(open.map((query, i) => [query, answers[i] as Answer]));
    if (isRecording) {
      for (const [query, answer] of asked) {
        recording.set(digestOf(query), JSON.stringify(kept(answer)));
      }
      write(file, recording);
    }
    return queries.map(
      (query) => asked.get(query) ?? (JSON.parse(recording.get(digestOf(query)) ?? '') as Answer),
    );
  };
  return { open, complete };
}

/** Each line has an answer, and after a tab the digests of the queries that get it. */
function read(file: string): Map<string, string> {
  if (isRecording || !existsSync(file)) return new Map();
  const rows = readFileSync(file, 'utf8').trimEnd().split('\n');
  return new Map(
    rows.flatMap((row) => {
      const [answer = '', digests = ''] = row.split('\t');
      return digests.split(' ').map((digest) => [digest, answer] as const);
    }),
  );
}

function write(file: string, recording: ReadonlyMap<string, string>): void {
  const digests = new Map<string, string[]>();
  for (const [digest, answer] of recording) {
    digests
      .set(answer, digests.get(answer) ?? [])
      .get(answer)
      ?.push(digest);
  }
  const rows = [...digests].map(([answer, all]) => `${answer}\t${all.join(' ')}\n`);
  writeFileSync(file, rows.join(''));
}
