/**
 * The analysis of `tocsin tune`: runs one what-if for each value of a setting, and counts what one check did in each. The
 * what-ifs share the fold of the record.
 */

import { alertTitle } from '#base/lib/text/alert-title.ts';
import { printable } from '#base/lib/text/characters.ts';
import { counted } from '#base/lib/text/counted.ts';
import type { Config } from '#commands/config/config.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelValue } from '#commands/labels.ts';
import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { get } from '#state/store/table.ts';
import { allChecks, levelsOf } from '#views/conditions/check-of-alert.ts';
import { ChangeRefused } from './changes.ts';
import type { LongerFor } from './later-pushes.ts';
import { CheckCounts } from './results/check-counts.ts';
import { deferredSentence } from './results/deferrals.ts';
import type { Differences } from './results/differences.ts';
import type { Episode } from './results/episodes.ts';
import type { WhatIfMessage } from './results/messages.ts';
import { rulesNamed } from './rule-edits.ts';
import { addedForNote, longerForOf, pushedRowOf } from './tune-pushed.ts';
import { alertSourcesIn, type TunedName } from './tuned-name.ts';
import type { WhatIf, WhatIfModules, WhatIfOptions } from './what-if.ts';

/** A setting that can be tuned. */
export interface Knob {
  /** The flag of `tocsin tune`, without its leading dashes. */
  readonly flag: string;
  /** True for a setting of one check, heartbeat or intake; false for a setting of the root route. */
  readonly isOfCheck: boolean;
  /** Returns the path of the setting in the configuration file, as `--set` accepts it. */
  readonly pathOf: (check: string) => string;
  /** Returns the value that `config` has for the setting, or '' if it has none. */
  readonly valueOf: (config: Config, check: string, level?: string) => string;
  /** Whether each level of a check has a separate value. */
  readonly isOfLevel?: boolean;
}

export interface TuneQuery extends TunedName {
  /** The name of the check, heartbeat, intake, Prometheus rule or pushed alert whose firings are counted. */
  readonly check: string;
  readonly level: string | undefined;
  readonly knob: Knob;
  readonly values: readonly string[];
  /** The range in epoch milliseconds. A bound is infinite where the range is open. */
  readonly start: number;
  readonly end: number;
  /** For a pushed alert: the `for` that its rule has now, if the user has given it. */
  readonly currentForMs: number | undefined;
}

/** One what-if of `tocsin tune`. */
export interface Trial
  extends Pick<WhatIfModules, 'onBegin' | 'onTransitions'>, Pick<WhatIfOptions, 'knownAnswers'> {
  /** The change, such as `checks.Latency.for=5s`, or null for no change. */
  readonly setting: string | LongerFor | null;
}

interface TrialResult {
  readonly run: WhatIf;
  readonly differences: Differences;
}

/** The most what-ifs that share one fold of the record, because each holds a state. Further values need a further fold. */
const TRIALS_AT_ONCE_MAX = 6;

export interface TuneCallbacks {
  /** Runs the what-ifs with one fold of the record, and yields their results in order. */
  readonly runWhatIfs: (trials: readonly Trial[]) => AsyncIterable<TrialResult>;
  /** Receives remarks for the user that do not belong in a row. */
  readonly onNotes: (notes: readonly string[]) => Promise<void>;
}

/** The result for one value. The schema `values` in cli/shared/documents.ts describes the fields. */
export interface TuneRow {
  readonly value: string;
  readonly isNow: boolean;
  readonly firings: number;
  readonly delivered: Record<string, number>;
  readonly notFired: number;
  readonly longestMs: number;
  readonly endedDeferred: number;
  readonly delayMs: number | null;
}

export interface TuneResult {
  /** Empty if the state in the range is unknown, or if the proof of `lastRun` failed. */
  readonly rows: readonly TuneRow[];
  /** The last what-if that ran. It shows whether its proof failed, and how much of the range is known. */
  readonly lastRun: WhatIf;
  /** The values with which a recorded notification has still not been sent at the end of the range. */
  readonly waiting: readonly string[];
  /** The most quiet series that one of the what-ifs has left out. */
  readonly seriesLeftOut: number;
}

/**
 * Returns a row for the recorded value, followed by a row for each of `query.values`.
 * Throws `ChangeRefused` if the check or the level does not exist.
 */
export async function tryValues(
  query: TuneQuery,
  { runWhatIfs, onNotes }: TuneCallbacks,
): Promise<TuneResult> {
  const { check, currentForMs, end, isPushed, knob, level, start, values } = query;
  const delaysPushes = isPushed && knob.isOfCheck;
  if (currentForMs !== undefined && !delaysPushes) {
    throw new ChangeRefused(
      '--current-for is only for trying --for on a pushed alert (hint: leave out --current-for)',
    );
  }
  const longerFors = new Map(
    delaysPushes ? values.map((each) => [each, longerForOf(query, each)]) : [],
  );
  if (delaysPushes && currentForMs === undefined) await onNotes([addedForNote(check)]);
  let path = pathIn(query.likelyConfig, query);
  const rows: TuneRow[] = [];
  const waiting: string[] = [];
  let seriesLeftOut = 0;
  /** The counts of the first row, which has no change. */
  let recorded: CheckCounts | undefined;
  const recordedValues = new Set<string>();
  // The check may be deleted through the API before the range ends. Its last version is used then.
  let lastWithDefinition: Config | undefined;
  const rememberDefinition = ({ config, definitions }: State): void => {
    const keys = (['checks', 'heartbeats', 'intakes'] as const).map((kind) =>
      definitionKey(kind, check),
    );
    if (keys.some((key) => get(definitions, key) !== undefined)) {
      lastWithDefinition = config?.command.config;
    }
  };

  /** The answers for the second run of each value that needs one. */
  const knownAnswers = new Map<string | null, Trial['knownAnswers']>();

  /** Returns the what-if for `value`. Null means no change. */
  const trialOf = (value: string | null): Trial & { readonly counts: CheckCounts } => {
    const counts = new CheckCounts(check, start, isPushed);
    return {
      counts,
      knownAnswers: knownAnswers.get(value),
      setting: value === null ? null : (longerFors.get(value) ?? `${path}=${value}`),
      onBegin: (state) => {
        counts.begin(state);
        if (value !== null) return;
        rememberDefinition(state);
        const first = state.config?.command.config;
        if (first !== undefined) recordedValues.add(knob.valueOf(first, check, level));
      },
      onTransitions: (at, transitions, after) => {
        if (at > end) return;
        counts.take(at, transitions);
        if (value !== null || after.config === null) return;
        if (!transitions.some(({ kind }) => kind === 'config' || kind === 'definition')) return;
        rememberDefinition(after);
        // Among the values set before the range, only the last was in force during the range.
        if (at < start) recordedValues.clear();
        recordedValues.add(knob.valueOf(after.config.command.config, check, level));
      },
    };
  };

  /** Adds the row for a what-if that has an answer. */
  const addRow = async (
    value: string | null,
    counts: CheckCounts,
    { differences, run }: TrialResult,
  ): Promise<void> => {
    seriesLeftOut = Math.max(seriesLeftOut, run.seriesLeftOut);
    const atEnd = run.stateOfB?.config?.command.config;
    const config = countChecksNamed(atEnd, check) > 0 ? atEnd : (lastWithDefinition ?? atEnd);
    const named = countChecksNamed(config, check);
    if (
      config === undefined ||
      (!isPushed && named === 0 && rulesNamed(config, check).length === 0)
    ) {
      throw new ChangeRefused(`there is no check ${check} at the end of the range`);
    }
    // The first run needs no path, and reveals whether the name belongs to a Prometheus rule.
    if (value === null) path = pathIn(config, query);
    if (value === null && knob.isOfLevel === true) requireLevel(config, query);
    if (value === null && named > 1) await onNotes([sharedNameNote(named, query)]);
    const messages = run.messages.b.filter((message) => isCounted(message, query));
    const isOpen = differences.overdue.some(({ a }) => a !== null && isCounted(a, query));
    if (value !== null && isOpen) waiting.push(value);
    recorded ??= counts;
    const notes = [
      ...onlyInNotes(counts, recorded, 'would also have fired'),
      ...onlyInNotes(recorded, counts, 'would not have fired'),
      ...run.deferred.map(deferredSentence),
      ...endedDeferredNotes(counts),
    ];
    await onNotes(notes.map((note) => `with ${value ?? 'no change'}, ${note}`));
    const row = {
      value: value ?? knob.valueOf(config, check, level),
      isNow: value === null,
      firings: counts.firings,
      delivered: countByReceiver(messages),
      notFired: counts.notFired,
      longestMs: counts.longestMs,
      endedDeferred: counts.endedDeferred,
      delayMs: medianDelayMs(messages),
    };
    const extraMs = longerFors.get(value ?? '')?.extraMs ?? 0;
    rows.push(delaysPushes ? pushedRowOf(row, query, extraMs, recorded.pushedMs) : row);
  };

  const all = [null, ...values];
  let lastRun: WhatIf | undefined;
  while (lastRun === undefined || rows.length < all.length) {
    const first = rows.length;
    const pathOfTrials = path;
    const trials = all.slice(first, first + TRIALS_AT_ONCE_MAX).map(trialOf);
    let position = first;
    for await (const result of runWhatIfs(trials)) {
      lastRun = result.run;
      if (lastRun.isRefuted) break;
      const value = all[position] ?? null;
      const { counts } = trials[position - first] as (typeof trials)[number];
      if (!hasAnswer(lastRun)) {
        seriesLeftOut = Math.max(seriesLeftOut, lastRun.seriesLeftOut);
        return { lastRun, rows: [], waiting, seriesLeftOut };
      }
      // The rows are added in order. So if a value needs a second run, the later values run again with it.
      if (lastRun.missedAnswers !== undefined) knownAnswers.set(value, lastRun.missedAnswers);
      else if (position === rows.length) await addRow(value, counts, result);
      position++;
      // If `likelyConfig` has misled, the values are tried again with the right path.
      if (path !== pathOfTrials) break;
    }
  }
  // A check has no value while it does not exist.
  recordedValues.delete('');
  if (recordedValues.size > 1) {
    const texts = [...recordedValues].join(' and ');
    await onNotes([`the value changed in the range: the first row is what happened with ${texts}`]);
  }
  return { lastRun, rows, waiting, seriesLeftOut };
}

/** Returns the path of the setting, which depends on whether the name belongs to a Prometheus rule in `config`. */
function pathIn(config: Config | undefined, { check, knob, level }: TuneQuery): string {
  const isRule =
    config !== undefined &&
    countChecksNamed(config, check) === 0 &&
    rulesNamed(config, check).length > 0;
  if (isRule && knob.isOfCheck) return `rules.${check}.${knob.flag.replaceAll('-', '_')}`;
  return knob.pathOf(check) + (level === undefined ? '' : `.${level}`);
}

function hasAnswer(run: WhatIf): boolean {
  return run.fault === null && run.stateOfB !== null;
}

/** Counts the checks, heartbeats and intakes named `check`. */
function countChecksNamed(config: Config | undefined, check: string): number {
  if (config === undefined) return 0;
  return alertSourcesIn(config).filter(({ name }) => name === check).length;
}

/**
 * Throws unless `level` names a level of the check, or the check has no levels and `level` is undefined.
 * Replacing all levels by a single threshold would test a different check.
 */
function requireLevel(config: Config, { check, level }: TuneQuery): void {
  const named = allChecks(config).find(({ name }) => name === check);
  const levels = (named === undefined ? [] : levelsOf(named)).flatMap(
    ({ severity }) => severity ?? [],
  );
  if (level === undefined ? levels.length === 0 : levels.includes(level)) return;
  throw new ChangeRefused(
    levels.length === 0
      ? `${check} has no levels (hint: leave out --level)`
      : `${check} has the levels ${levels.join(', ')} (hint: name one with --level)`,
  );
}

function sharedNameNote(checks: number, { check, knob }: TuneQuery): string {
  const values = knob.isOfCheck ? 'the values come from the first check, and ' : '';
  return `${checks} checks have the name ${check}: ${values}the alerts of all are counted`;
}

/** The most alerts that a note names. */
const NAMED_ALERTS_MAX = 3;

/** Names the alerts that fired in `counts`, but never in `other`. */
function onlyInNotes({ fired }: CheckCounts, other: CheckCounts, what: string): readonly string[] {
  if (fired === null || other.fired === null) return [];
  const only = [...fired].filter(([key]) => other.fired?.has(key) === false);
  if (only.length === 0) return [];
  const named = only.slice(0, NAMED_ALERTS_MAX).map(([, labels]) => alertTitle(labels, {}));
  const more = only.length > named.length ? ` and ${only.length - named.length} more` : '';
  return [`${printable(named.join(', '))}${more} ${what}`];
}

function endedDeferredNotes({ endedDeferred }: CheckCounts): readonly string[] {
  if (endedDeferred === 0) return [];
  const why = 'the breach lasted for `for`, and ended while its alert was deferred';
  return [`${counted(endedDeferred, 'deferred alert')} never fired: ${why}`];
}

/** Whether the message was delivered within the range and contains an alert of the check. */
function isCounted({ alerts, endedAt, result }: WhatIfMessage, query: TuneQuery): boolean {
  if (result !== 'delivered' || endedAt < query.start || endedAt > query.end) return false;
  return alerts.some(({ labels }) =>
    ['alertname', INTAKE_LABEL].some((label) => labelValue(labels, label) === query.check),
  );
}

function countByReceiver(messages: readonly WhatIfMessage[]): Record<string, number> {
  const counts = new Map<string, number>();
  for (const { receiver } of messages) counts.set(receiver, (counts.get(receiver) ?? 0) + 1);
  return Object.fromEntries([...counts].sort(([a], [b]) => compareStrings(a, b)));
}

/** Returns the median time from a breach to the delivery of its first notification, or null if none was delivered. */
function medianDelayMs(messages: readonly WhatIfMessage[]): number | null {
  const notified = new Set<Episode>();
  const delays = messages.flatMap(({ decidedAt, endedAt, episodes, reason }) => {
    const episode = episodes.findLast(({ from }) => from <= decidedAt);
    if (episode === undefined) return [];
    // If a route notifies only through its policy, a step is the first notification.
    const isFirstStep =
      reason === 'escalation step' &&
      !episode.isCarried &&
      !episodes.some((each) => notified.has(each));
    for (const each of episodes) notified.add(each);
    return reason === 'first notification' || isFirstStep ? [endedAt - episode.breachedAt] : [];
  });
  return delays.sort((a, b) => a - b)[delays.length >> 1] ?? null;
}
