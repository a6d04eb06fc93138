/**
 * The notifications that would have been sent without each silence and each reload of a range: one
 * what-if for each.
 *
 * Promise: only changes that were made in the range are evaluated. Before them both sides are the
 * same, so the answer does not depend on where a store begins.
 */

import { fileCommandOf } from '../../../projections/definitions/lists.ts';
import type { LocalTimeIn } from '../../../projections/suppressors/muting.ts';
import type { Recording } from '../recording/recording.ts';
import { ChangeRefused, type Wanted } from '../what-if/changes.ts';
import { deferredSentence, lacksMemory } from '../what-if/results/deferrals.ts';
import { TooManyMessages } from '../what-if/results/messages.ts';
import { RecordedReceivers } from '../what-if/receivers.ts';
import { WhatIf } from '../what-if/what-if.ts';
import type { Facts } from './facts.ts';

export interface WithoutOptions {
  readonly localTimeIn: LocalTimeIn;
  /** Integration types that this build can send. */
  readonly senders: ReadonlySet<string>;
  readonly onProgress: (index: number) => void;
}

export interface Without {
  readonly kind: 'silence' | 'config';
  /** The id of the silence, or the index of the configuration. */
  readonly target: string;
  readonly at: number;
  /** Notifications that were delivered, and that would have been. */
  readonly was: number;
  readonly would: number;
  /** Notifications that only one side has, and those at another time. */
  readonly onlyWas: number;
  readonly onlyWould: number;
  readonly moved: number;
  /** Why there is no answer; null where there is one. */
  readonly problem: string | null;
}

/** Each costs two folds of the range. */
const QUERIES_MAX = 12;
/** Notifications that are closer together count as simultaneous. */
const TOLERANCE_MS = 1_000;

export async function withoutEach(
  recording: Recording,
  facts: Facts,
  options: WithoutOptions,
): Promise<readonly Without[]> {
  const answers: Without[] = [];
  for (const query of queriesIn(facts).slice(0, QUERIES_MAX)) {
    answers.push(await answerTo(query, { recording, facts, options }));
  }
  return answers;
}

/** Changes beyond the limit, which get no what-if. */
export function changesBeyondLimit(facts: Facts): number {
  return Math.max(0, queriesIn(facts).length - QUERIES_MAX);
}

type Query = Pick<Without, 'kind' | 'target' | 'at'> & { readonly wanted: Wanted };

function queriesIn({ beganAt, configurations, silences }: Facts): readonly Query[] {
  const queries: Query[] = [];
  for (const { from, id } of silences.values()) {
    if (from <= beganAt) continue;
    queries.push({
      kind: 'silence',
      target: id,
      at: from,
      wanted: { kind: 'without silence', id },
    });
  }
  for (const { at, before, index } of configurations) {
    // Without its first configuration a cluster sends no notifications.
    if (before === null) continue;
    const wanted = {
      kind: 'without config',
      index,
      before: fileCommandOf({ command: before }),
    } as const;
    queries.push({ kind: 'config', target: String(index), at, wanted });
  }
  return queries.sort((a, b) => a.at - b.at);
}

interface Context {
  readonly recording: Recording;
  readonly facts: Facts;
  readonly options: WithoutOptions;
}

async function answerTo(
  { wanted, ...about }: Query,
  { facts, options, recording }: Context,
): Promise<Without> {
  const { localTimeIn, onProgress, senders } = options;
  const nothing = { was: 0, would: 0, onlyWas: 0, onlyWould: 0, moved: 0 };
  const range = { from: facts.beganAt, to: facts.endedAt, warmUpMs: 0, toleranceMs: TOLERANCE_MS };
  const receivers = new RecordedReceivers();
  const run = new WhatIf(
    recording,
    { wanted: [wanted], ...range, senders, onProgress },
    { localTimeIn, receivers },
  );
  try {
    const { receivers: counts } = await run.run();
    if (run.fault !== null) return { ...about, ...nothing, problem: run.fault };
    const deferred = run.deferred.find(lacksMemory);
    if (deferred !== undefined) {
      return { ...about, ...nothing, problem: `without it (B), ${deferredSentence(deferred)}` };
    }
    const sum = (of: (each: (typeof counts)[number]) => number): number =>
      counts.reduce((total, each) => total + of(each), 0);
    return {
      ...about,
      was: sum(({ a }) => a),
      would: sum(({ b }) => b),
      onlyWas: sum(({ onlyA }) => onlyA),
      onlyWould: sum(({ onlyB }) => onlyB),
      moved: sum(({ earlierB, laterB }) => earlierB + laterB),
      problem: null,
    };
  } catch (error) {
    if (!(error instanceof ChangeRefused) && !(error instanceof TooManyMessages)) throw error;
    return { ...about, ...nothing, problem: error.message };
  }
}
