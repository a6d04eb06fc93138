/**
 * `tocsin replay A --against B` folds two recorded logs and prints how their decisions differ. A typical use is to
 * compare a cluster with its shadow.
 *
 * Both directories are only read. The differences go to stdout, and everything else goes to stderr. The exit code is 0
 * only if both logs are complete and have the same notifications.
 */

import { EXIT, type ExitCode } from '#base/exit.ts';
import { counted } from '#base/lib/text/counted.ts';
import { durationText } from '#base/lib/time/durations.ts';
import { preciseSpanText, spanText, timeText } from '#base/lib/time/time-text.ts';
import { INTAKE_ID_LABEL, INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelsText, labelValue, type Labels } from '#commands/labels.ts';
import type { Muted } from '#commands/notifications/decisions.ts';
import { isShadowCluster } from '#log/cluster-id.ts';
import { epochOf } from '#log/epoch.ts';
import { compare, LATE_MS_MAX, type Comparison, type Difference } from '#replay/against/compare.ts';
import { Decisions, type Decision } from '#replay/against/decisions.ts';
import { alertsOnlyIn, type Content, type Span } from '#replay/messages/message.ts';
import { endOf } from '#replay/recording/range.ts';
import { openRecording, type Recording } from '#replay/recording/recording.ts';
import { AlertFilter, type AlertQuery } from '#replay/timeline/alert-filter.ts';
import { Replay } from '#replay/timeline/run.ts';
import { reasonWithoutRecovery } from '#service/queries/wording/endings.ts';
import { alertName, readableReason } from '#service/queries/wording/names.ts';
import { labelsObject } from '#views/views.ts';
import type { Terminals } from '../shared/command-io.ts';
import { fitLine } from '../shared/render-cells.ts';
import { Output } from '../shared/render-output.ts';
import {
  cellLines,
  tableLines,
  terminalWidth,
  type Column,
  type Format,
} from '../shared/render-table.ts';
import type { Summary } from './replay-print.ts';
import { Progress } from './replay-progress.ts';
import { closingLines, exitOf, summaryOf } from './replay-summary.ts';

export interface AgainstArgs {
  readonly a: string;
  readonly b: string;
  readonly isVerbose?: boolean | undefined;
  /** The range from the flags, in epoch milliseconds. A null bound extends as far as the logs can be compared. */
  readonly from: number | null;
  readonly to: number | null;
  readonly alert: AlertQuery | null;
  readonly toleranceMs: number;
  /** Whether the logs are allowed to come from two unrelated clusters. */
  readonly isOtherCluster: boolean;
  readonly format: Format;
}

/** Compares the two directories, and returns the exit code. */
export async function replayAgainst(args: AgainstArgs, terminals: Terminals): Promise<ExitCode> {
  const stderr = new Output(terminals.stderr);
  const recordings: Recording[] = [];
  try {
    // Open both directories before folding either, so that a wrong path is reported at once.
    for (const directory of [args.a, args.b]) {
      const opened = await openRecording(directory);
      if (!opened.ok) return await stderr.fail(EXIT[opened.code], opened.message);
      recordings.push(opened.recording);
    }
    const [first, second] = recordings;
    if (first === undefined || second === undefined) return EXIT.refused;
    const relation = relationOf(first.clusterId, second.clusterId);
    if (relation === 'unrelated' && !args.isOtherCluster) {
      return await stderr.fail(EXIT.usage, unrelated(first, second));
    }
    if (relation !== 'same') await stderr.lines([`note: ${otherClusters(first, second)}`]);
    const resolved = { ...args, to: await commonEnd(recordings, args.to) };
    const a = await read('A', first, resolved, terminals);
    const b = await read('B', second, resolved, terminals);
    return await report(a, b, resolved, terminals);
  } finally {
    for (const recording of recordings) await recording.close();
  }
}

/** The time allowed between the timestamp of an entry and its arrival on the disk of a member. */
const WRITE_MS = 1_000;

/**
 * Fixes the end of each log, and returns the end of the range to compare. If a log grew during this call, the range
 * ends shortly before the call began. Otherwise the newest entries of one log would be missing from the other only
 * because it was read earlier.
 */
async function commonEnd(
  recordings: readonly Recording[],
  to: number | null,
): Promise<number | null> {
  const began = Date.now();
  let isGrowing = false;
  for (const recording of recordings) {
    const { at } = await endOf(recording);
    isGrowing ||= at >= began && at <= Date.now() + WRITE_MS;
  }
  return isGrowing ? Math.min(to ?? Infinity, began - WRITE_MS) : to;
}

type Relation = 'same' | 'shadow' | 'unrelated';

/**
 * Returns how two cluster ids are related. A recovered cluster keeps its id with a later epoch, and counts as the same
 * cluster. A shadow has a separate id.
 */
function relationOf(a: string | null, b: string | null): Relation {
  if (a === null || b === null) return 'unrelated';
  if (epochOf(a).origin === epochOf(b).origin) return 'same';
  return [a, b].some(isShadowCluster) ? 'shadow' : 'unrelated';
}

function unrelated(a: Recording, b: Recording): string {
  return (
    `A is of cluster ${a.clusterId ?? '(unknown)'} and B of cluster ${b.clusterId ?? '(unknown)'}, ` +
    'and neither is a shadow: their notifications are unrelated ' +
    '(hint: if both received the same input, --other-cluster compares them anyway)'
  );
}

function otherClusters(a: Recording, b: Recording): string {
  return (
    `A is of cluster ${a.clusterId ?? '(unknown)'} and B of cluster ${b.clusterId ?? '(unknown)'}; ` +
    'whether both received the same input is not recorded'
  );
}

async function report(
  a: Side,
  b: Side,
  args: AgainstArgs,
  terminals: Terminals,
): Promise<ExitCode> {
  const stderr = new Output(terminals.stderr);
  const { toleranceMs } = args;
  const range: Span = {
    // The comparison starts where both logs are known.
    from: Math.max(args.from ?? 0, knownSince(a.run), knownSince(b.run)),
    to: args.to ?? Infinity,
  };
  const unknown = { a: spansOf(a.run), b: spansOf(b.run) };
  const isCommon = range.from <= Math.min(range.to, a.run.endedAt, b.run.endedAt);
  // If the logs do not overlap, compare nothing. An event that only one log could have recorded is not a difference.
  const scope = { range: isCommon ? range : NEVER, toleranceMs, unknown };
  const comparison = compare(a.decisions, b.decisions, scope);
  await new Output(terminals.stdout).lines(linesOf(comparison, { a, b, range }, args));
  const closing = { isVerbose: args.isVerbose, hasProof: true };
  for (const side of [a, b])
    await stderr.lines(closingLines(side.run, side.tookMs, closing).map(of(side)));
  await stderr.lines([
    ...(isCommon ? [comparedLine(range)] : [NOTHING_IN_COMMON]),
    ...undecidedLines(comparison),
    ...(isCommon && comparison.same + comparison.differences.length === 0 ? [NO_NOTIFICATION] : []),
    ...beyondTheEnd(comparison, a, b, toleranceMs),
    verdict(comparison, toleranceMs),
  ]);
  const exits = [exitOf(a.run), exitOf(b.run)];
  for (const exit of [EXIT.corrupt, EXIT.refused]) if (exits.includes(exit)) return exit;
  if (exits.includes(EXIT.unknown) || comparison.undecided > 0 || !isCommon) return EXIT.unknown;
  return comparison.differences.length === 0 ? EXIT.ok : EXIT.refused;
}

const NEVER: Span = { from: Infinity, to: -Infinity };

/** Returns the time from which a log is known, or Infinity if no part of it is. */
function knownSince({ unknownOfAll, beganAt }: Replay): number {
  const beginning = unknownOfAll.find(({ cause }) => cause === 'before the log');
  if (beginning === undefined) return beganAt;
  // Start one millisecond later, because the last unknown entry has the time `toAt`.
  return beginning.to === null ? Infinity : beginning.toAt + 1;
}

function spansOf({ unknownOfAll }: Replay): readonly Span[] {
  return unknownOfAll
    .filter(({ cause }) => cause !== 'after the log')
    .map(({ cause, fromAt, to, toAt }) => ({
      from: cause === 'before the log' ? -Infinity : fromAt,
      to: to === null ? Infinity : toAt,
    }));
}

function comparedLine({ from, to }: Span): string {
  return `compared from ${timeText(from)}${to === Infinity ? ' on' : ` to ${timeText(to)}`}`;
}

const NOTHING_IN_COMMON = 'unknown: the logs do not overlap in the range: nothing was compared';

function undecidedLines({ undecided }: Comparison): readonly string[] {
  if (undecided === 0) return [];
  return [
    `unknown: ${counted(undecided, 'notification is', 'notifications are')} too close to ` +
      'an unknown part of the other log to be compared',
  ];
}

const NO_NOTIFICATION = 'note: neither log has a notification in that time';

interface Side {
  readonly name: 'A' | 'B';
  readonly directory: string;
  readonly run: Replay;
  readonly decisions: Decisions;
  readonly tookMs: number;
}

const of =
  ({ name }: Pick<Side, 'name'>) =>
  (line: string): string =>
    `${name}: ${line}`;

async function read(
  name: Side['name'],
  recording: Recording,
  { a, b, alert, from, to, toleranceMs }: AgainstArgs,
  { stderr }: Terminals,
): Promise<Side> {
  await new Output(stderr).lines([...recording.notes, ...recording.remarks].map(of({ name })));
  const began = performance.now();
  const progress = new Progress(stderr, recording, { kind: 'time', at: to ?? Infinity });
  const range = {
    from: from === null ? null : ({ kind: 'time', at: from } as const),
    to: to === null ? null : ({ kind: 'time', at: to } as const),
  };
  const alertFilter = alert === null ? null : new AlertFilter(alert);
  const onProgress = (index: number): void => progress.at(index);
  // Read a margin around the range, because the same event may fall inside the range in one log and just outside it in
  // the other.
  const marginMs = Math.max(LATE_MS_MAX, toleranceMs);
  const decisions = new Decisions();
  const run = new Replay(recording, {
    range,
    marginMs,
    alertFilter,
    onProgress,
    onStart: (state) => decisions.begin(state),
  });
  await decisions.read(run);
  progress.clear();
  const directory = name === 'A' ? a : b;
  return { name, directory, run, decisions, tookMs: performance.now() - began };
}

/** Returns a note if some differences exist only because one log ends before the other. */
function beyondTheEnd(
  { differences }: Comparison,
  a: Side,
  b: Side,
  toleranceMs: number,
): readonly string[] {
  const [shorter, longer] = a.run.endedAt <= b.run.endedAt ? [a, b] : [b, a];
  const end = shorter.run.endedAt;
  const count = differences.filter(
    ({ what, at }) => what === `only in ${longer.name}` && at > end + toleranceMs,
  ).length;
  if (count === 0) return [];
  return [
    `note: ${count} of them ${count === 1 ? 'is' : 'are'} later than the last entry of ` +
      `${shorter.name}; --to ${timeText(end)} leaves them out`,
  ];
}

/** Returns the summary line, such as `12 notifications the same, 1 only in A, 2 only in B, 0 later than 30s`. */
function verdict({ same, onlyInA, onlyInB, later }: Comparison, toleranceMs: number): string {
  const counts = [
    `${counted(same, 'notification')} the same`,
    `${onlyInA} only in A`,
    `${onlyInB} only in B`,
    `${later} later than ${durationText(toleranceMs)}`,
  ];
  return counts.join(', ');
}

interface Sides {
  readonly a: Side;
  readonly b: Side;
  readonly range: Span;
}

function* linesOf(
  comparison: Comparison,
  sides: Sides,
  { format, toleranceMs }: AgainstArgs,
): Generator<string> {
  const labels: LabelsOf = (fingerprint) =>
    sides.a.decisions.labels.get(fingerprint) ?? sides.b.decisions.labels.get(fingerprint) ?? null;
  const { differences } = comparison;
  if (format === 'table' || format === 'wide') {
    const width = format === 'table' ? terminalWidth() : undefined;
    const lines = differences.length === 0 ? [] : tableLines(columnsFor(labels), differences);
    yield* lines.map((line) => fitLine(line, width));
    return;
  }
  if (format === 'csv' || format === 'md') {
    yield* cellLines(columnsFor(labels), differences, format);
    return;
  }
  const rows = differences.map((difference) => JSON.stringify(jsonOf(difference, labels)));
  const summary = summaryFor(comparison, sides, toleranceMs);
  if (format === 'json') {
    yield `{"schema":"tocsin.against/1","differences":[${rows.join(',\n')}],"summary":${JSON.stringify(summary)}}`;
    return;
  }
  yield* rows;
  yield JSON.stringify({ what: 'summary', schema: 'tocsin.against/1', ...summary });
}

type LabelsOf = (fingerprint: string) => Labels | null;

function columnsFor(labels: LabelsOf): readonly Column<Difference>[] {
  return [
    { title: 'TIME', text: ({ at }) => timeText(at) },
    { title: 'WHAT', text: ({ what }) => what },
    { title: 'WHO', text: ({ notification }) => notification.integration },
    { title: 'GROUP', text: ({ notification }) => notification.group },
    { title: 'ALERTS', text: ({ notification }) => alertsText(notification, labels) },
    {
      title: 'WHY',
      text: (difference) => whyText(difference, labels, spanText),
      csvText: (difference) => whyText(difference, labels, preciseSpanText),
    },
  ];
}

/** The number of alerts listed for one notification. It may have thousands, and the first few identify it. */
const ALERTS_SHOWN = 3;

function alertsText(
  { firing, resolved, unrecovered }: Content & Pick<Decision, 'unrecovered'>,
  labelsOf: LabelsOf,
  nameOf = shortName,
): string {
  const ended = new Set(unrecovered);
  const text = (fingerprint: string): string => {
    const labels = labelsOf(fingerprint);
    return labels === null ? fingerprint : nameOf(labels);
  };
  const all = [
    ...firing.map((fingerprint) => `${text(fingerprint)} firing`),
    ...resolved.map(
      (fingerprint) => `${text(fingerprint)} ${ended.has(fingerprint) ? 'ended' : 'resolved'}`,
    ),
  ];
  const rest = all.length - ALERTS_SHOWN;
  return [...all.slice(0, ALERTS_SHOWN), ...(rest > 0 ? [`${rest} more`] : [])].join(', ');
}

function shortName(labels: Labels): string {
  const name = labelValue(labels, 'alertname');
  if (name === '') return labelsText(labels);
  // Most alerts of an intake have the name of the intake, so only the id tells them apart.
  return name === labelValue(labels, INTAKE_LABEL)
    ? `${name} ${labelValue(labels, INTAKE_ID_LABEL)}`
    : name;
}

function whyText(
  { what, a, b, laterMs, instead, notification }: Difference,
  labels: LabelsOf,
  formatSpan: typeof spanText,
): string {
  if (a !== null && b !== null) return `by ${formatSpan(laterMs)}; ${reasonText(a)}`;
  const other = what === 'only in A' ? 'B' : 'A';
  if (instead === null) return `${other} decided nothing about it`;
  const { decidedAt: at, until, group, muted } = instead;
  const causes = causesOf(muted);
  const mutedText = causes.length === 0 ? '' : ` (${causes.join(', ')})`;
  const verb = instead.what === 'notify' ? `notified ${group}` : 'did not notify';
  const when = until === at ? timeText(at) : `${timeText(at)} to ${timeText(until)}`;
  const alerts = instead.what === 'notify' ? otherAlertsText(notification, instead, labels) : '';
  return `${other} ${verb} at ${when}: ${reasonText(instead)}${alerts}${mutedText}`;
}

function reasonText({ reason, unrecovered = [] }: Decision): string {
  return readableReason(unrecovered.length === 0 ? reason : reasonWithoutRecovery(reason));
}

/**
 * Describes how the other log's notification (`instead`) differs from `notification`: which alerts it lacks, and which
 * it adds.
 */
function otherAlertsText(notification: Decision, instead: Decision, labels: LabelsOf): string {
  const only = (word: string, one: Decision, other: Decision): string => {
    const text = alertsText({ ...one, ...alertsOnlyIn(one, other) }, labels, alertName);
    return text === '' ? '' : `, ${word} ${text}`;
  };
  return only('without', notification, instead) + only('with', instead, notification);
}

function causesOf(muted: readonly Muted[]): readonly string[] {
  return [...new Set(muted.flatMap(({ by }) => by))];
}

function jsonOf(
  { what, at, a, b, notification, laterMs, instead }: Difference,
  labels: LabelsOf,
): object {
  const { integration, group, firing, resolved } = notification;
  return {
    what,
    at: timeText(at),
    integration,
    group,
    firing,
    resolved,
    alerts: alertsJson(notification, labels),
    laterMs,
    a: a === null ? null : notificationJson(a),
    b: b === null ? null : notificationJson(b),
    instead:
      instead === null ? null : { ...insteadJson(instead), alerts: alertsJson(instead, labels) },
  };
}

function alertsJson({ firing, resolved }: Content, labels: LabelsOf): readonly object[] {
  return [...firing, ...resolved].map((fingerprint) => {
    const known = labels(fingerprint);
    return { fingerprint, labels: known === null ? null : labelsObject(known) };
  });
}

function notificationJson({ index, decidedAt: at, until, times, reason }: Decision) {
  return { index, at: timeText(at), until: timeText(until), times, reason };
}

function insteadJson({
  what,
  index,
  decidedAt: at,
  until,
  group,
  firing,
  resolved,
  muted,
  reason,
}: Decision) {
  const times = { at: timeText(at), until: timeText(until) };
  return { what, index, ...times, group, firing, resolved, muted, reason };
}

function summaryFor(
  { same, onlyInA, onlyInB, later, undecided }: Comparison,
  { a, b, range }: Sides,
  toleranceMs: number,
): Summary {
  const sideOf = ({ directory, run, tookMs }: Side): object => ({
    directory,
    ...summaryOf(run, tookMs),
  });
  return {
    same,
    onlyInA,
    onlyInB,
    later,
    undecided,
    toleranceMs,
    from: Number.isFinite(range.from) ? timeText(range.from) : null,
    to: range.to === Infinity ? null : timeText(range.to),
    a: sideOf(a),
    b: sideOf(b),
  };
}
