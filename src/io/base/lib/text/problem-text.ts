/** Says what is wrong according to one alert. The alerts of heartbeats and intakes, and a page by hand, have their own wording. */

import type { Heartbeat } from '#commands/input/heartbeats.ts';
import { labelValue, sameLabels } from '#commands/labels.ts';
import { heartbeatsOf } from '#fold/sources/heartbeats/definitions.ts';
import { dueAtOf } from '#fold/sources/heartbeats/outages.ts';
import type { NotifiedAlert, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { alertTexts } from '../../template/alert-texts.ts';
import type { KeyValues } from '../../template/data.ts';
import { isOfIntake } from './alert-places.ts';
import { pageHeadline } from './alert-title.ts';
import type { DescribedBreach } from './breach-text.ts';
import { intakeProblem, isNamedBySummary } from './intake-text.ts';
import { oneLine, sentence } from './message-words.ts';
import { timeText } from './reader-time.ts';

/** An alert of a notification. */
export interface DescribedAlert extends NotifiedAlert {
  /** Present if a check raises the alert. */
  readonly breach?: DescribedBreach;
  /** Since when the series of a firing alert have had no reading. Present once that has lasted for `stale_after`. */
  readonly noDataSince?: number;
  /** Words that name the silent series of a fleet, such as `No data from web4 since 03:00 UTC (6 minutes ago)`. */
  readonly silentMembers?: string;
  /** A sentence that says what has happened to the series of the alert, if anything has. */
  readonly note?: string;
}

export interface Problem {
  /** Words such as `backup failed`, which replace the name and the place of the alert. Absent for most alerts. */
  readonly headline?: string;
  /** What is wrong, on one line. Empty if the alert does not say. */
  readonly text: string;
  /** The annotations that `headline` and `text` do not show. */
  readonly annotations: KeyValues;
}

/** A problem is cut to this many characters. The summary of a page by hand always fits. */
export const PROBLEM_MAX = 1_024;
/** How much of a failed job's output the problem shows. The output of a job usually ends with the error. */
const OUTPUT_MAX = 120;

/** `now` is the time from which words such as `31 minutes ago` count. Times of day are in `zone`. */
export function problemOf(
  alert: DescribedAlert,
  state: State | undefined,
  now: number,
  zone: string,
): Problem {
  const all = alertTexts(alert);
  const name = labelValue(alert.labels, 'alertname');
  if (isNamedBySummary(alert.labels)) return intakeProblem(alert.labels, all);
  const heartbeat = state && heartbeatsOf(state).get(name);
  if (heartbeat !== undefined && sameLabels(heartbeat.labels, alert.labels))
    return jobProblem(alert, all, heartbeat, { now, state, zone });
  const headline = pageHeadline(alert.labels, all);
  if (headline !== undefined)
    return { headline, text: oneLine(all['summary'] ?? '', PROBLEM_MAX), annotations: {} };
  const sources = alert.breach ? ['summary'] : ['summary', 'description', 'message', 'criteria'];
  const source = sources.find((each) => (all[each] ?? '').trim() !== '') ?? '';
  const { [source]: text = alert.breach?.text ?? '', ...annotations } = all;
  // An intake gives an item without any text a summary that only repeats the item's name and instance.
  const fillers = [name, `${name} on ${labelValue(alert.labels, 'instance')}`];
  if (isOfIntake(alert.labels) && fillers.includes(text)) return { text: '', annotations };
  const whole = alert.silentMembers ? `${sentence(text.trim())} ${alert.silentMembers}` : text;
  return { text: oneLine(whole, PROBLEM_MAX), annotations };
}

function jobProblem(
  alert: DescribedAlert,
  {
    output = '',
    output_end: end = output,
    reason,
    summary = '',
    tocsin_outage: outage = '',
    ...annotations
  }: KeyValues,
  heartbeat: Heartbeat,
  {
    now,
    state,
    zone,
  }: { readonly now: number; readonly state: State | undefined; readonly zone: string },
): Problem {
  const { graceMs, name } = heartbeat;
  const problem = (words: string, text: string, more: KeyValues = {}): Problem => ({
    headline: `${oneLine(name)} ${words}`,
    text: oneLine([text, outage, summary].filter((each) => each !== '').join('; '), PROBLEM_MAX),
    annotations: { ...more, ...annotations },
  });
  if (alert.resolved) return { headline: oneLine(name), text: '', annotations: {} };
  if (reason === 'failed') {
    const whole = oneLine(end, 2 * PROBLEM_MAX);
    if (whole.length <= OUTPUT_MAX) return problem('failed', whole);
    const lastLine = oneLine(end.trimEnd().split('\n').at(-1) ?? '', OUTPUT_MAX);
    return problem('failed', lastLine, { output: whole });
  }
  const stored = state && get(state.heartbeats, name);
  // If the job has pinged since the decision, its row no longer has the times that made it overdue.
  const row = stored?.down?.reason === reason ? stored : undefined;
  const since = row && (reason === 'late' ? dueAtOf(heartbeat, row) : row.started?.at);
  const time = timeText(since || alert.startsAt - graceMs, now, zone);
  if (reason !== 'late') return problem('has not finished', `it started at ${time}`);
  const lastRun = row?.lastPingAt ? { 'last run': timeText(row.lastPingAt, now, zone) } : {};
  return problem('is late', `it was due at ${time}`, lastRun);
}
