/** Finds the periods of a range in which each check matched a series. An edit of its condition begins a new period. */

import type { Config } from '#commands/config/config.ts';
import type { Configured } from '#service/queries/explain/defined-names.ts';
import {
  checksMatching,
  checkText,
  SERIES_CHECKS_MAX,
  type AskedSeries,
  type ParsedCheck,
} from '#service/queries/explain/explained-series.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import type { EntryPosition } from '../../journal/chunks.ts';
import { sectionsOf, type Question } from '../../reader/question.ts';
import { HistoryReader } from '../../reader/reader.ts';
import type { Recording } from '../../recording/recording.ts';

export interface Period {
  readonly compiled: ParsedCheck;
  /** The configuration at the start of the period. */
  readonly config: Config;
  /** The entries that began and ended the period, in log time. Null stands for the start or the end of the range. */
  readonly from: EntryPosition | null;
  to: EntryPosition | null;
  /** Whether the check was added at `from`, so that its windows began empty. */
  readonly isNew: boolean;
}

/** Returns the newest periods, oldest first, and the number of the other periods. */
export async function periodsOf(
  recording: Recording,
  asked: AskedSeries,
  question: Pick<Question, 'onProgress' | 'range'>,
): Promise<{ readonly periods: readonly Period[]; readonly more: number }> {
  const periods: Period[] = [];
  let open = new Map<string, Period>();
  let more = 0;
  const others = new WeakSet();
  let last: Config | undefined;
  const follow = (state: Configured | null | undefined, entry: EntryPosition | null): void => {
    const config = state?.config?.command.config;
    if (!state || config === undefined || config === last) return;
    const before = open;
    const from = last === undefined ? null : entry;
    const names = new Set(Array.from(before.values(), ({ compiled }) => compiled.check.name));
    [open, last] = [new Map<string, Period>(), config];
    for (const compiled of runToCompletion(checksMatching(state, asked, others))) {
      const key = checkText(compiled);
      const isNew = from !== null && !names.has(compiled.check.name);
      const known = open.get(key) ?? before.get(key);
      const period = known ?? { compiled, config, from, to: null, isNew };
      if (known === undefined) periods.push(period);
      open.set(key, period);
    }
    for (const [key, period] of before) if (!open.has(key)) period.to = entry;
    for (; periods.length > SERIES_CHECKS_MAX; more++) {
      const ended = periods.findIndex(({ to }) => to !== null);
      // If no period has ended, `ended` is -1, which drops the last period.
      periods.splice(ended, 1);
    }
  };
  const reader: HistoryReader = new HistoryReader(recording, {
    ...question,
    tables: ['config'],
    sections: sectionsOf(['config', 'definition']),
    alertFilter: null,
    onStart: ({ state }) => follow(last === undefined ? state : null, null),
    onEntry: ({ after }) => follow(after?.state, reader.cursor.last),
  });
  await reader.read(() => undefined);
  // A range without entries has only a last state.
  follow(reader.state, reader.cursor.last);
  return { periods, more };
}
