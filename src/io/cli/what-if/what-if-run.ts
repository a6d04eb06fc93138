/** Runs one what-if over a range. `tocsin what-if`, `tocsin tune` and `tocsin bisect` share this code. */

import { EXIT, type ExitCode } from '#base/exit.ts';
import type { Parsed } from '#base/lib/parsed.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import { INTEGRATION_TYPES } from '#config/sections/receivers.ts';
import { clampNotes, rangeIn, type WrittenRange } from '#replay/reader/written-range.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { touches } from '#replay/recording/unknown.ts';
import type { AlertFilter } from '#replay/timeline/alert-filter.ts';
import { ChangeRefused, type RequestedChange } from '#replay/what-if/changes.ts';
import type { QuietSeriesFinder } from '#replay/what-if/quiet-series/quiet-series.ts';
import { IdealReceivers, RecordedReceivers } from '#replay/what-if/receivers.ts';
import type { Differences } from '#replay/what-if/results/differences.ts';
import { TooManyMessages } from '#replay/what-if/results/messages.ts';
import { SharedReplay } from '#replay/what-if/shared-replay.ts';
import { warmUpOf } from '#replay/what-if/warm-up.ts';
import {
  AFTER_MS,
  WhatIf,
  withEarlyAnswers,
  type WhatIfModules,
  type WhatIfOptions,
} from '#replay/what-if/what-if.ts';
import { sentenceOf } from '../history/range-options.ts';
import { inRecording } from '../history/recorded-range.ts';
import { CommandFailed } from '../shared/command-failed.ts';
import type { Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { timeAt, type WhatIfQuery } from './what-if-options.ts';

/** A range in epoch milliseconds. A bound is infinite where the range is open. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

export interface WhatIfRun
  extends
    Span,
    Pick<WhatIfModules, 'onBegin' | 'onTransitions'>,
    Pick<WhatIfOptions, 'knownAnswers'> {
  readonly wanted: readonly RequestedChange[];
  /** How receivers respond in the simulation. By default they respond as recorded. */
  readonly outcomes?: Pick<WhatIfQuery, 'model' | 'outages'>;
  /**
   * How long before the range the simulation starts, in milliseconds. The default follows from the waiting times in the
   * configurations.
   */
  readonly warmUpMs?: number | undefined;
  readonly toleranceMs: number;
  readonly includesAllTypes?: boolean;
  /** Only notifications to this receiver, and about these alerts, are compared. */
  readonly receiver?: string | undefined;
  readonly alertFilter?: AlertFilter | undefined;
  /** If this is set, the what-if may leave out quiet series. It is then much faster, but compares no root hashes. */
  readonly finder?: QuietSeriesFinder | undefined;
  /** `pass` is set during the search for quiet series, which precedes the fold. */
  readonly onProgress: (index: number, pass?: string) => void;
}

export interface WhatIfResult {
  readonly run: WhatIf;
  readonly differences: Differences;
  readonly receivers: RecordedReceivers;
}

export async function whatIfOver(recording: Recording, options: WhatIfRun): Promise<WhatIfResult> {
  const { end, finder, onProgress, start, wanted } = options;
  const warmUpMs = options.warmUpMs ?? (await warmUpOf(recording, start, wanted));
  const folded = { from: start - warmUpMs, to: end + AFTER_MS };
  for (;;) {
    const quiet = await finder?.find(folded, [wanted], onProgress);
    const result = await withEarlyAnswers((knownAnswers) =>
      prepareWhatIf(recording, { ...options, warmUpMs, quiet, knownAnswers })(),
    );
    if (!result.run.isRefuted) return result;
  }
}

/** What differs between what-ifs that share the fold of the record. */
type Variant = Pick<WhatIfRun, 'wanted' | 'knownAnswers' | 'onBegin' | 'onTransitions'>;

/**
 * Yields the result of a what-if for each variant, in order, and folds the record only once. If a variant is refused, the
 * results of the earlier variants are yielded before the error is thrown. The caller must run a variant again if its
 * result has `missedAnswers`, or if it `isRefuted`.
 */
export async function* whatIfsOver(
  recording: Recording,
  options: Omit<WhatIfRun, keyof Variant | 'warmUpMs'>,
  variants: readonly Variant[],
): AsyncGenerator<WhatIfResult, void, undefined> {
  const { end, finder, onProgress, start } = options;
  const accepted: (Variant & { readonly warmUpMs: number })[] = [];
  let refusal: ChangeRefused | undefined;
  try {
    for (const each of variants)
      accepted.push({ ...each, warmUpMs: await warmUpOf(recording, start, each.wanted) });
  } catch (error) {
    if (!(error instanceof ChangeRefused)) throw error;
    refusal = error;
  }
  const longestMs = Math.max(0, ...accepted.map(({ warmUpMs }) => warmUpMs));
  const folded = { from: start - longestMs, to: end + AFTER_MS };
  const changes = accepted.map(({ wanted }) => wanted);
  const quiet = changes.length === 0 ? null : await finder?.find(folded, changes, onProgress);
  const isShared = accepted.length > 1;
  const shared = new SharedReplay(recording, { ...folded, quiet, isShared, onProgress });
  const runs = accepted.map((each) =>
    prepareWhatIf(recording, { ...options, ...each, quiet, shared }),
  );
  for (const run of runs) yield await run();
  if (refusal !== undefined) throw refusal;
}

/** Constructs a what-if, and returns the function that runs it. */
function prepareWhatIf(
  recording: Recording,
  options: WhatIfRun & Pick<WhatIfOptions, 'quiet' | 'warmUpMs'> & Pick<WhatIfModules, 'shared'>,
): () => Promise<WhatIfResult> {
  const { onBegin, onTransitions, outcomes, shared } = options;
  const receivers =
    outcomes?.model === 'ideal' ? new IdealReceivers() : new RecordedReceivers(outcomes?.outages);
  const run = new WhatIf(
    recording,
    {
      ...options,
      from: options.start,
      to: options.end,
      integrationTypes:
        options.includesAllTypes === true ? new AllIntegrationTypes() : INTEGRATION_TYPES,
    },
    {
      localTimeIn: recording.clock.calendar(localTimeIn),
      receivers,
      onBegin,
      onTransitions,
      shared,
    },
  );
  return async () => ({ run, differences: await run.run(), receivers });
}

export const PARTLY_UNKNOWN =
  'unknown: part of the range is not known, and nothing is counted there: tocsin replay says which';

export const STILL_WAITS =
  'a notification still waits (for, group_wait) at the end: it comes later, or never';

/** Returns `ok` if the whole range could be read and is known. Otherwise returns the exit code for the problem. */
export function coverageExitOf({ replay }: WhatIf, { end, start }: Span): ExitCode {
  if (replay.damages.length > 0) return EXIT.corrupt;
  if (replay.unreadable.length > 0 || replay.proof.differences.length > 0) return EXIT.refused;
  // Check the bounds here. The replay also reads outside the range, so it may have found entries although the range has
  // none.
  if (end < replay.knownAt || start > replay.endedAt) return EXIT.unknown;
  const range = {
    from: start === -Infinity ? null : ({ kind: 'time', at: start } as const),
    to: end === Infinity ? null : ({ kind: 'time', at: end } as const),
  };
  return replay.unknownOfAll.some((each) => touches(range, each)) ? EXIT.unknown : EXIT.ok;
}

/** A set that contains every integration type, for `--senders all`. */
class AllIntegrationTypes extends Set<string> {
  override has(): boolean {
    return true;
  }
}

/** Converts the range that the user wrote into times. Prints a note if the range had to be clamped to the log. */
export async function spanOf(
  recording: Recording,
  written: WrittenRange,
  stderr: Output,
): Promise<Span> {
  const range = orUsageError(await rangeIn(recording, written));
  await stderr.lines(clampNotes(written, range));
  const { from, to } = range;
  return {
    start: from === null ? -Infinity : orUsageError(await timeAt(recording, from)),
    end: to === null ? Infinity : orUsageError(await timeAt(recording, to)),
  };
}

/** Returns the parsed value, or ends the command of {@link inWhatIf} with a usage error. */
export function orUsageError<Value>(parsed: Parsed<Value>): Value {
  if (parsed.ok) return parsed.value;
  throw new CommandFailed(EXIT.usage, sentenceOf(parsed));
}

/** Like {@link inRecording}, but also prints the errors that end a what-if, and returns their exit code. */
export function inWhatIf(
  directory: string,
  terminals: Terminals,
  run: (recording: Recording) => Promise<ExitCode>,
): Promise<ExitCode> {
  return inRecording(directory, terminals, (recording) =>
    run(recording).catch((error: unknown) => {
      const stderr = new Output(terminals.stderr);
      const fail = terminals.fail ?? stderr.fail.bind(stderr);
      if (error instanceof CommandFailed) return fail(error.exit, error.message);
      if (!(error instanceof ChangeRefused) && !(error instanceof TooManyMessages)) throw error;
      return fail(EXIT.usage, error.message);
    }),
  );
}
