/**
 * Runs one what-if for each silence and each reload in a range, to show which notifications would have been sent
 * without it.
 *
 * Only changes made inside the range are evaluated. Both sides are equal before such a change, so the answer does not
 * depend on where a store begins.
 */

import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { fileCommandOf } from '#state/config/lists.ts';
import { stateAt } from '../reader/state-at.ts';
import { earliestKnown } from '../recording/range.ts';
import type { Recording } from '../recording/recording.ts';
import { ChangeRefused, type RequestedChange } from '../what-if/changes.ts';
import { RecordedReceivers } from '../what-if/receivers.ts';
import { deferredSentence, lacksMemory } from '../what-if/results/deferrals.ts';
import { TooManyMessages } from '../what-if/results/messages.ts';
import { WhatIf, withEarlyAnswers } from '../what-if/what-if.ts';
import type { ReportData } from './report-data.ts';

export interface WithoutOptions {
  readonly localTimeIn: LocalTimeIn;
  /** Integration types that this build can send. */
  readonly integrationTypes: ReadonlySet<string>;
  readonly onProgress: (index: number) => void;
}

export interface Without {
  readonly kind: 'silence' | 'config';
  /** The id of the silence, or the log index of the configuration. */
  readonly target: string;
  readonly at: number;
  /**
   * `was` is the number of notifications that were delivered. `would` is the number that would have been delivered without
   * the change.
   */
  readonly was: number;
  readonly would: number;
  /**
   * The numbers of notifications that only the record has, that only the what-if has, and that come at a different
   * time.
   */
  readonly onlyWas: number;
  readonly onlyWould: number;
  readonly moved: number;
  /** Why the what-if gave no answer; null if it gave one. */
  readonly problem: string | null;
}

/** The most what-ifs in a report. Each what-if folds the range twice. */
const QUERIES_MAX = 12;
/** Notifications that are no further apart than this count as simultaneous. */
const TOLERANCE_MS = 1_000;

export async function runWithoutEachChange(
  recording: Recording,
  facts: ReportData,
  options: WithoutOptions,
): Promise<readonly Without[]> {
  const answers: Without[] = [];
  for (const query of queriesIn(facts).slice(0, QUERIES_MAX)) {
    answers.push(await answerTo(query, { recording, facts, options }));
  }
  return answers;
}

/** Returns the number of changes that get no what-if because of `QUERIES_MAX`. */
export function changesBeyondLimit(facts: ReportData): number {
  return Math.max(0, queriesIn(facts).length - QUERIES_MAX);
}

type Query = Pick<Without, 'kind' | 'target' | 'at'>;

function queriesIn({ beganAt, configurations, silences }: ReportData): readonly Query[] {
  const queries: Query[] = [];
  for (const { from, id } of silences.values()) {
    if (from > beganAt) queries.push({ kind: 'silence', target: id, at: from });
  }
  for (const { at, before, index } of configurations) {
    // Skip the first configuration: without it, the cluster would send no notifications at all.
    if (before !== null) queries.push({ kind: 'config', target: String(index), at });
  }
  return queries.sort((a, b) => a.at - b.at);
}

/** Returns the change that a query asks about, or null if the log no longer has the state before it. */
async function changeOf(
  { at, kind, target }: Query,
  recording: Recording,
): Promise<RequestedChange | null> {
  const earliest = await earliestKnown(recording);
  if (earliest === null || recording.clock.logTimeOf(at) < earliest.at) return null;
  if (kind === 'silence') return { kind: 'without silence', id: target };
  // The journal's copy of the configuration cannot be folded, because its settings are masked.
  const index = Number(target);
  const config = (await stateAt(recording, { kind: 'index', index: index - 1 }))?.state.config;
  return config ? { kind: 'without config', index, before: fileCommandOf(config) } : null;
}

interface Context {
  readonly recording: Recording;
  readonly facts: ReportData;
  readonly options: WithoutOptions;
}

async function answerTo(about: Query, { facts, options, recording }: Context): Promise<Without> {
  const { localTimeIn, onProgress, integrationTypes } = options;
  const nothing = { was: 0, would: 0, onlyWas: 0, onlyWould: 0, moved: 0 };
  const wanted = await changeOf(about, recording);
  if (wanted === null)
    return { ...about, ...nothing, problem: 'the log no longer has the state before it' };
  const { clock } = recording;
  const from = clock.logTimeOf(facts.beganAt);
  const to = clock.logTimeOf(facts.endedAt);
  const range = { from, to, warmUpMs: 0, toleranceMs: TOLERANCE_MS };
  try {
    const { counts, run } = await withEarlyAnswers(async (knownAnswers) => {
      const whatIf = new WhatIf(
        recording,
        { wanted: [wanted], ...range, integrationTypes, knownAnswers, onProgress },
        { localTimeIn: clock.calendar(localTimeIn), receivers: new RecordedReceivers() },
      );
      return { run: whatIf, counts: (await whatIf.run()).receivers };
    });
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
